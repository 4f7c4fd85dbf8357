# Adds the plugin to Argo CD:
#   kubectl patch deployment argocd-repo-server -n argocd --patch-file repo-server.yaml
spec:
  template:
    spec:
      containers:
        - name: rqchart
          image: registry.example.com/argocd-rqchart # built from the Dockerfile here
          command: [/var/run/argocd/argocd-cmp-server]
          env:
            - { name: RQCHART_REGISTRIES, value: "" } # from which Applications may pull charts, such as registry.example.com/charts
            - { name: XDG_CACHE_HOME, value: /tmp/cache }
          securityContext:
            runAsNonRoot: true
            runAsUser: 999 # the sockets belong to this user
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          resources:
            requests: { cpu: 10m, memory: 64Mi }
            limits: { memory: 256Mi }
          volumeMounts:
            - { name: var-files, mountPath: /var/run/argocd }
            - { name: plugins, mountPath: /home/argocd/cmp-server/plugins }
            - { name: rqchart-tmp, mountPath: /tmp } # not that of another container, so that no plugin reads other repositories
      volumes:
        - { name: rqchart-tmp, emptyDir: {} }
