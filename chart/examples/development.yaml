# One small pod for development on kind, minikube or k3s, not for data that you need to keep
# It uses the cluster's default StorageClass (standard, local-path). Deleting the StatefulSet deletes the volume.
# Connect with `kubectl port-forward service/RELEASE-client 4001`. To try out failures, use three replicas; a single node
# can run them too.
replicas: 1
auth: { openTo: namespace } # no password
storage:
  size: 1Gi
  retention: { whenDeleted: Delete }
resources:
  requests: { cpu: 10m, memory: 64Mi, ephemeral-storage: 16Mi }
  limits: { memory: 512Mi, ephemeral-storage: 1Gi }
