# For Argo CD and Flux: reproducible manifests, and users in a Secret that you create yourself
# - The same values always render the same bytes, without random passwords or dates. So a sync without a change restarts
#   nothing.
# - The Secret with users isn't rendered. Create it with Sealed Secrets, External Secrets or SOPS; the pods wait for it.
#   rqlited reads it only at start, so change `revision` when you change the Secret.
# - You need no sync waves or hooks: the objects can be applied in any order, and the pods wait for each other.
# - With `prune`, members beyond the number of replicas in git are removed. So don't use an autoscaler or `kubectl scale`.
#   If you need an autoscaler, remove `prune` and let Argo CD ignore /spec/replicas of the StatefulSet
#   (ignoreDifferences, with RespectIgnoreDifferences=true).
# - A sync is healthy when the cluster accepts writes: Argo CD and Flux (`wait: true`) wait for the pods, which are Ready
#   when they know a leader.
# - Deleting the Application keeps the data: the PersistentVolumeClaims have annotations that forbid Argo CD to delete them.
replicas: 3
membership: { prune: true }
auth: { existingSecret: rqlite-users }
revision: "1"
# Render in CI into the folder that your Argo CD Application or Flux Kustomization watches:
# `rqchart template RELEASE -n NAMESPACE --preset gitops --output-dir DIR`
