# Three voters on three Linux nodes, with passwords, mutual TLS between the pods and nightly backups
# It needs a node for each pod, and one more to replace a pod whose node is gone.
replicas: 3
# With `ordered`, Kubernetes doesn't create a deleted pod again while the node of an earlier pod is down.
formation: parallel
antiAffinity: { host: hard }
nodeSelector: { kubernetes.io/os: linux }
# `rqchart apply` creates these two Secrets once. For other tools, `rqchart secrets` writes them.
auth: { generate: true }
tls:
  node: { generate: true }
# These backups are on a volume, so they are lost with the Kubernetes cluster. For a bucket, see the example `s3-backup`.
backup:
  scheduled:
    schedule: "0 2 * * *"
