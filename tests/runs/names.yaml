# The values of names.rs, which replaces each word that begins with xx by a name, and VERSION by 1 or 2.
nameOverride: xxproduct
fullnameOverride: xxfull
serviceAccount: { name: xxaccount }
services:
  client: { name: xxclient }
  headless: { name: xxheadless }
networkPolicy:
  clients: [{ podSelector: { matchLabels: { app: other } } }]
extraObjects:
  - { apiVersion: v1, kind: ServiceAccount, metadata: { name: xxidentity } }
  - apiVersion: v1
    kind: ConfigMap
    metadata: { name: xxconfig }
    data: { xxfile: "echo VERSION" }
  - apiVersion: v1
    kind: Secret
    metadata: { name: xxsecret, annotations: { helm.sh/resource-policy: keep } }
    data: { xxkey: YWJVERSION }
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: xxclaim }
    spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  - apiVersion: v1
    kind: Service
    metadata: { name: xxservice }
    spec: { selector: { app: shop }, ports: [{ port: 80, targetPort: 808VERSION }] }
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: { name: xxingress }
    spec:
      rules:
        - host: vVERSION.example.com
          http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: xxservice, port: { number: 80 } } } }] }
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: { name: xxscaler }
    spec: { maxReplicas: 1VERSION, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: xxweb } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: xxweb }
    spec:
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec: &pod
          serviceAccountName: xxidentity
          containers:
            - name: xxcontainer
              image: example.com/xximage:VERSION
              env: [{ name: URL, value: "http://xxclient:4001" }]
          volumes:
            - { name: xxmount, configMap: { name: xxconfig } }
            - { name: xxvault, secret: { secretName: xxsecret } }
            - { name: xxdisk, persistentVolumeClaim: { claimName: xxclaim } }
  - apiVersion: batch/v1
    kind: CronJob
    metadata: { name: xxcron }
    spec:
      schedule: "VERSION * * * *"
      jobTemplate: { spec: { template: { spec: { <<: *pod, restartPolicy: Never } } } }
  - apiVersion: batch/v1
    kind: Job
    metadata: { name: xxhook, annotations: { helm.sh/hook: "pre-install,pre-upgrade" } }
    spec: { template: { spec: { restartPolicy: Never, containers: [{ name: app, image: "shop:VERSION" }] } } }
  # The API server in memory runs only one StatefulSet, so it gets nothing below this line.
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: xxcache }
    spec:
      serviceName: xxservice
      selector: { matchLabels: { app: cache } }
      template: { metadata: { labels: { app: cache } }, spec: *pod }
readers:
  replicas: 1
  service: { name: xxreads }
