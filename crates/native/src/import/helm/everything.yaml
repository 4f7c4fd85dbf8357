# Each key of the official chart with a value that isn't its default. A test changes each of them.
replicaCount: 3
nameOverride: store
fullnameOverride: store
image: { repository: mirror.example/rqlite, tag: 9.4.5, pullPolicy: Always, pullSecrets: [{ name: mirror }] }
useStaticPeers: true
networkPolicy: { enabled: false }
resources: { requests: { cpu: 200m }, limits: { memory: 2Gi } }
updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 1, maxUnavailable: 2 } }
terminationGracePeriodSeconds: 20
podSecurityContext: { runAsUser: 1000 }
securityContext: { readOnlyRootFilesystem: false }
serviceAccount: { create: true, name: store, annotations: { example.com/role: a } }
persistence: { enabled: false, labels: { backup: daily }, storageClassName: fast, size: 20Gi, accessModes: [ReadWriteOncePod] }
nodeSelector: { pool: data }
tolerations: [{ key: data, operator: Exists }]
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: { matchExpressions: [{ key: ssd, operator: Exists }] } }]
topologySpreadConstraints: [{ topologyKey: rack, maxSkew: 1, labelSelector: { matchLabels: { app: store } } }]
podDisruptionBudget: { maxUnavailable: 1 }
podLabels: { tier: data }
podAnnotations: { backup.velero.io/backup-volumes: storage }
extraArgs: [-fk=true, -raft-snap=4096, -raft-reap-node-timeout=72h, -join-attempts=9, -cdc-config=/config/extra/cdc.json]
extraEnv: [{ name: TZ, value: UTC }, { name: START_DELAY, value: "1" }]
extraFiles: { cdc.json: a }
readinessProbe: { periodSeconds: 7 }
startupProbe: { failureThreshold: 60 }
livenessProbe: { timeoutSeconds: 9 }
service:
  type: NodePort
  ipFamilyPolicy: SingleStack
  ipFamilies: [IPv4]
  clusterIP: 10.0.0.1
  nodePort: 30080
  port: 8080
  annotations: { example.com/name: store }
ingress:
  enabled: true
  ingressClassName: nginx
  hosts: [store.example]
  path: /db
  pathType: Exact
  annotations: { example.com/limit: "1" }
  extraLabels: { public: "yes" }
  tls: [{ secretName: store, hosts: [store.example] }]
readonly:
  replicaCount: 2
  resources: { limits: { memory: 1Gi } }
  persistence: { size: 5Gi }
  image: { tag: 9.4.4 }
  extraEnv: [{ name: TZ, value: CET }]
  service: { port: 8081 }
  ingress: { hosts: [readers.example] }
config:
  users: [{ username: ada, password: one, perms: [all] }]
  tls:
    client: { enabled: true, mutual: true, cert: two, key: three, ca: four, secretName: null, caSecretName: client-ca }
    node:
      { enabled: true, secretName: nodes, verifyServerName: store.example, mutual: true, insecureSkipVerify: true, cert: five, key: null, ca: six, caSecretName: null }
  backup:
    storage: { accessKeyId: seven, secretAccessKey: eight, endpoint: "https://s3.example", bucket: store, region: eu, path: store.gz, forcePathStyle: true, type: s3 }
    autoBackup: { enabled: true, interval: 5m, vacuum: true, noCompress: true, timestamp: true }
    autoRestore: { enabled: true, timeout: 9m, continueOnFailure: true }
