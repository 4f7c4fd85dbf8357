apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: { name: rqdb, namespace: argocd }
spec:
  project: default
  source:
    repoURL: https://git.example.com/databases.git # replace with your repository
    targetRevision: main # replace with your branch
    path: deploy
  destination: { server: https://kubernetes.default.svc, namespace: db }
  syncPolicy:
    automated: { prune: true }
    syncOptions: [CreateNamespace=true, ServerSideApply=true]
