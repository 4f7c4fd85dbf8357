# Three voters on three Linux nodes, which keep working when any one node fails
# It needs a node for each pod, and one more to replace a pod whose node is gone. The example `production` adds users, TLS and backups.
replicas: 3
# With `ordered`, Kubernetes doesn't create a deleted pod again while the node of an earlier pod is down.
formation: parallel
antiAffinity: { host: hard }
nodeSelector: { kubernetes.io/os: linux }
