apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: { name: databases, namespace: flux-system }
spec:
  interval: 1m
  url: https://git.example.com/databases.git # replace with your repository
  ref: { branch: main } # replace with your branch
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: { name: rqdb, namespace: flux-system }
spec:
  interval: 10m
  path: ./deploy
  prune: true
  targetNamespace: db
  sourceRef: { kind: GitRepository, name: databases }
