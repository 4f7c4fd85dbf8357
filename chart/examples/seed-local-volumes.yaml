# Like `seed`, with PersistentVolumes pv0, pv1, … in /tmp/pv0, /tmp/pv1, … on the node, one for each replica
# Only for test clusters: these folders belong to root, so rqlited runs as root.
fullnameOverride: rqdb
replicas: 3
auth: { openTo: namespace } # no password
membership:
  grace: 90s
labels:
  app: rqlite
services:
  headless:
    name: rqlite
storage:
  size: 512Mi
  storageClassName: standard
  localVolumes:
    namePrefix: pv
    pathPrefix: /tmp/pv
podSecurityContext:
  runAsNonRoot: false
  runAsUser: 0
  runAsGroup: 0
  fsGroup: 0
