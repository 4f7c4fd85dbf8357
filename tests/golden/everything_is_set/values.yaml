replicas: 5
maxVoters: 3
formation: parallel
membership:
  grace: 5m
  prune: true
image:
  registry: mirror.example.com
  repository: library/rqlite
  tag: 10.2.6
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
  pullSecrets: [mirror]
storage:
  size: 20Gi
  storageClassName: fast-ssd
  accessModes: [ReadWriteOncePod]
  retention:
    whenDeleted: Delete
    whenScaled: Delete
  labels:
    backup: daily
  annotations:
    example.com/snapshots: "true"
  volumeAttributesClassName: gold
  selector:
    matchLabels:
      disk: ssd
    matchExpressions:
      - key: zone
        operator: NotIn
        values: ["no"]
  dataSourceRef:
    apiGroup: snapshot.storage.k8s.io
    kind: VolumeSnapshot
    name: before-upgrade
  localVolumes:
    namePrefix: disk
    pathPrefix: /mnt/disks/rqlite
resources:
  requests:
    cpu: 1
    memory: 1Gi
    ephemeral-storage: 1Gi
  limits:
    cpu: 2000m
    memory: 2Gi
    ephemeral-storage: 4Gi
services:
  client:
    name: database
    type: NodePort
    port: 80
    nodePort: 30080
    externalTrafficPolicy: Cluster
    internalTrafficPolicy: Cluster
    trafficDistribution: PreferSameNode
    sessionAffinity: ClientIP
    sessionAffinityTimeoutSeconds: 600
    ipFamilyPolicy: RequireDualStack
    ipFamilies: [IPv6, IPv4]
    clusterIP: "fd00:10:96::80"
    externalIPs: [192.0.2.10]
    appProtocol: http
    labels:
      tier: front
    annotations:
      example.com/owner: Zoë
  headless:
    name: peers
    ipFamilyPolicy: PreferDualStack
    ipFamilies: [IPv4, IPv6]
    labels:
      tier: back
    annotations:
      example.com/dns: "yes"
  perPod:
    enabled: true
    type: LoadBalancer
    port: 4001
    firstNodePort: 30081
    externalTrafficPolicy: Local
    ipFamilyPolicy: SingleStack
    ipFamilies: [IPv4]
    loadBalancerClass: example.com/internal
    loadBalancerSourceRanges: [10.0.0.0/8, "2001:db8::/32"]
    allocateLoadBalancerNodePorts: true
    appProtocol: http
    publishNotReadyAddresses: true
    advertise: "{pod}.example.com:4001"
    labels:
      tier: each
    annotations:
      example.com/balancer: "0x10"
      external-dns.alpha.kubernetes.io/hostname: "{pod}.example.com,n{ordinal}.example.com"
ingress:
  className: nginx
  hosts:
    - host: db.example.com
      paths:
        - path: /db
        - path: /status
          pathType: Exact
    - host: "*.db.example.com"
  tls:
    - secretName: certificate
      hosts: [db.example.com, "*.db.example.com"]
  labels:
    tier: door
  annotations:
    cert-manager.io/cluster-issuer: "on"
gateway:
  httpRoute:
    parentRefs:
      - kind: ListenerSet
        name: public
        namespace: gateways
        sectionName: https
        port: 443
    hostnames: [db.example.com, "*.db.example.com"]
    paths:
      - path: /db
      - path: /status
        pathType: Exact
    labels:
      tier: http
    annotations:
      example.com/route: "1"
  tlsRoute:
    parentRefs:
      - name: public
    hostnames: [tls.example.com]
    labels:
      tier: tls
    annotations:
      example.com/route: "2"
networkPolicy:
  enabled: true
  clients:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchExpressions:
          - key: tier
            operator: NotIn
            values: [batch, "no"]
          - key: app
            operator: Exists
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/name: ingress-nginx
    - ipBlock:
        cidr: 10.0.0.0/8
        except: [10.1.0.0/16]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 9000
  egress:
    allowAll: false
    dnsPorts: [53]
    rules:
      - to:
          - ipBlock:
              cidr: 2001:db8::/32
        ports:
          - port: 443
          - protocol: UDP
            port: 8000
            endPort: 8010
  labels:
    tier: wall
clusterDomain: k8s.example.com
antiAffinity:
  host: none
  zone: none
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - key: disk
              operator: In
              values: ["no", ssd]
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 2
    whenUnsatisfiable: DoNotSchedule
    minDomains: 3
    nodeAffinityPolicy: Ignore
    nodeTaintsPolicy: Honor
    matchLabelKeys: [controller-revision-hash]
nodeSelector:
  disk: ssd
tolerations:
  - key: dedicated
    operator: Equal
    value: storage
    effect: NoExecute
    tolerationSeconds: 60
  - operator: Exists
priorityClassName: important
schedulerName: custom-scheduler
runtimeClassName: gvisor
hostAliases:
  - ip: 10.1.2.3
    hostnames: [vault.example.com, vault]
dnsPolicy: None
dnsConfig:
  nameservers: [10.96.0.10, "fd00::a"]
  searches: [svc.k8s.example.com]
  options:
    - name: ndots
      value: 2
    - name: use-vc
podDisruptionBudget:
  minAvailable: 4
  unhealthyPodEvictionPolicy: AlwaysAllow
startupProbe:
  periodSeconds: 2
  failureThreshold: 600
livenessProbe:
  initialDelaySeconds: 5
  periodSeconds: 20
  timeoutSeconds: 40
  failureThreshold: 4
readinessProbe:
  handler:
    exec:
      command: [sh, -c, "exit 0"]
readinessGates:
  - conditionType: example.com/balancer
terminationGracePeriodSeconds: 600
lifecycle:
  postStart:
    exec:
      command: [sh, -c, "exit 0"]
  preStop:
    sleep:
      seconds: 5
terminationMessagePolicy: FallbackToLogsOnError
updateStrategy:
  type: RollingUpdate
  partition: 2
minReadySeconds: 10
revisionHistoryLimit: 0
shareProcessNamespace: true
hostUsers: false
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 2000
  runAsGroup: 2000
  fsGroup: 2000
  fsGroupChangePolicy: Always
  supplementalGroups: [3000]
  supplementalGroupsPolicy: Strict
  sysctls:
    - name: net.ipv4.tcp_keepalive_time
      value: "60"
  appArmorProfile:
    type: Localhost
    localhostProfile: rqlite
  seLinuxOptions:
    user: system_u
    role: system_r
    type: container_t
    level: s0:c1,c2
  seccompProfile:
    type: Localhost
    localhostProfile: profiles/rqlite.json
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    add: [NET_BIND_SERVICE]
    drop: [ALL]
  runAsNonRoot: true
  runAsUser: 2001
  runAsGroup: 2001
  seccompProfile:
    type: RuntimeDefault
  appArmorProfile:
    type: RuntimeDefault
  seLinuxOptions:
    level: s0:c3,c4
serviceAccount:
  create: true
  name: rqlite-runner
  annotations:
    example.com/role: arn:aws:iam::1:role/rqlite
  automountToken: true
labels:
  team: storage
annotations:
  example.com/ticket: "012"
podLabels:
  sidecar.example.com/inject: "false"
podAnnotations:
  example.com/scrape: "true"
rqlite:
  foreignKeys: true
  extensions:
    - builtin: icu
    - path: /opt/extensions/sqlean.zip
    - configMap: { name: functions, key: crypto.so }
    - image:
        reference: registry.example.com/extensions:1
        path: /lib/geo.zip
        pullPolicy: Always
  database: { maxReadOnlyConnections: 64, autoVacuumInterval: 168h, autoOptimizeInterval: 0s }
  raft:
    logLevel: INFO
    heartbeatTimeout: 2s
    electionTimeout: 3s
    leaderLeaseTimeout: 1s
    commitTimeout: 20ms
    applyTimeout: 15s
    snapshotThreshold: 4096
    snapshotWalSize: 8Mi
    snapshotInterval: 30s
    shutdownStepdown: false
  writeQueue: { capacity: 2048, batchSize: 256, timeout: 100ms, transactional: true }
  http: { allowOrigin: "https://app.example.com" }
  cluster: { connectTimeout: 10s, compressSnapshots: true }
  profiles: { cpu: /tmp/cpu, memory: /tmp/memory, trace: /tmp/trace }
extraArgs: ["-node-no-verify=false"]
metrics:
  exporter:
    enabled: true
    image:
      registry: mirror.example.com
      repository: monitoring/json-exporter
      tag: "0.7"
      digest: sha256:89abcdef0123456789abcdef0123456789abcdef0123456789abcdef01234567
      pullPolicy: Always
    port: 9979
    resources:
      requests: { cpu: 20m, memory: 64Mi, ephemeral-storage: 32Mi }
      limits: { cpu: "1", memory: 256Mi, ephemeral-storage: 128Mi }
    scrapers:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring
    scrapeAnnotations: true
  podMonitor:
    enabled: true
    interval: 1m
    scrapeTimeout: 1500ms
    labels:
      release: prometheus
    annotations:
      example.com/by: "0"
    relabelings:
      - sourceLabels: [__meta_kubernetes_pod_node_name]
        targetLabel: node
    metricRelabelings:
      - sourceLabels: [__name__]
        regex: rqlite_memory_bytes
        action: drop
  alerts:
    enabled: true
    labels:
      release: prometheus
    annotations:
      example.com/by: "1"
    alertLabels:
      team: storage
    runbookUrl: https://wiki.example.com/rqlite
    disabled: [RqliteRestarting]
    thresholds:
      diskUsed: 70
      lag: 500
      leaderChanges: 5
      restarts: 4
      walSize: 1Gi
      backupAge: 12h
      cdcBacklog: 500
    extraRules:
      - record: rqlite:writes:rate5m
        expr: sum(rate(rqlite_http_executions_total[5m]))
  dashboard:
    enabled: true
    labels:
      grafana_dashboard: "yes"
    annotations:
      grafana_folder: databases
cdc:
  endpointSecret: { name: receiver, key: url }
  serviceId: "on"
  rowIdsOnly: true
  tableFilter: ^(orders|invoices)$
  tls:
    caSecretName: receiver-ca
    secretName: receiver-client
    serverName: changes.example.com
  maxBatchSize: 100
  maxBatchDelay: 1s
  highWatermarkInterval: 500ms
  transmitTimeout: 10s
  transmitMaxRetries: 1000
  retryPolicy: exponential
  minBackoff: 250ms
  maxBackoff: 1m
extraEnv:
  - name: TZ
    value: Europe/Berlin
  - name: TOKEN
    valueFrom:
      secretKeyRef:
        name: token
        key: value
extraEnvFrom:
  - prefix: AWS_
    secretRef:
      name: cloud
      optional: true
  - configMapRef:
      name: tuning
extraVolumes:
  - name: auth
    secret:
      secretName: users
  - name: cache
    emptyDir: {}
extraVolumeClaimTemplates:
  - name: dumps
    labels:
      backup: weekly
    annotations:
      example.com/class: "0x1"
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 5Gi
extraVolumeMounts:
  - name: dumps
    mountPath: /dumps
  - name: auth
    mountPath: /etc/auth
    readOnly: true
  - name: cache
    mountPath: /var/cache
    subPath: rqlite
    mountPropagation: HostToContainer
  - name: cache
    mountPath: /var/spool
    subPathExpr: $(TZ)
extraContainers:
  - name: exporter
    image: example.com/exporter:1
    args: [--listen=:9000, "no"]
    ports:
      - name: cached
        containerPort: 9000
    volumeMounts:
      - name: cache
        mountPath: /cache
extraInitContainers:
  - name: prepare
    image: busybox:1.37
    command: [sh, -c]
    args:
      - |
        echo prepare
        exit 0
nameOverride: database
fullnameOverride: everything
