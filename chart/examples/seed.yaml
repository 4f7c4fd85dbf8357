# A StatefulSet `rqdb` with the headless Service `rqlite`, written out so that you can adapt it
fullnameOverride: rqdb
replicas: 3
auth: { openTo: namespace } # no password
maxVoters: 5 # from the sixth on, replicas have no vote
formation: ordered
membership:
  grace: 90s
terminationGracePeriodSeconds: 90
labels:
  app: rqlite
services:
  headless:
    name: rqlite
storage:
  size: 512Mi
  storageClassName: standard
  accessModes: [ReadWriteOnce]

# Adapt these to your environment, and storage.size above:
antiAffinity:
  host: soft
  zone: soft
clusterDomain: cluster.local
# services.perPod.enabled gives each pod its own Service for port 4001. From outside, that needs users or `openTo: all`.
