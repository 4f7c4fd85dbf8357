# yaml-language-server: $schema=values.schema.json
# Every setting with its default. Generated from crates/core/src/settings by `cargo xtask codegen`.

# Number of pods. Use 3 or 5: the cluster works as long as more than half of its voters run. Pods beyond maxVoters hold
# all data and serve reads, but don't vote. If the leader fails, the other voters elect a new one within seconds
# (failover). Scale up or down with `rqchart apply`, which keeps the quorum.
replicas: 3

# How many pods vote, counted from pod 0. Voters elect the leader and confirm writes. Use an odd number: 5 voters
# survive the loss of any 2. A pod changes its role only when it joins the cluster again.
maxVoters: 5

# The order in which pods start.
# One of: ordered, parallel.
formation: ordered

# Stops all pods and scheduled backups, and silences the alerts. Volumes and members stay, and false starts the pods
# again. With ephemeral storage, all data is lost.
paused: false

# How members whose pods are gone leave the cluster.
membership:
  # How long a member may be away before the leader removes it. It joins again by itself when it returns. The time must
  # be longer than the restart of a node: without its members, a small cluster can't lose another one. null keeps
  # members forever.
  grace: "5m"
  # Like grace, for members without a vote: readers, and pods beyond maxVoters. null means the same as grace. After a
  # scale-in, readers leave the cluster after this time.
  readerGrace: null
  # After a scale-in, removes the members of deleted pods within about ten seconds. This renders a small Deployment that
  # knows `replicas`, so always scale through these values: a member beyond `replicas` that doesn't answer is removed.
  prune: false
  # Disaster recovery: rebuilds the cluster from the data of one pod, after a majority of the voters' disks is lost for
  # good. Rows that only the lost disks had are gone. `rqchart recover` does all this for you. By hand, apply this, then
  # delete that pod: the recovery starts when it restarts, and the other pods join it. Remove the setting when all pods
  # are Ready.
  recovery: null

# A pool of read-only pods: a second StatefulSet without votes, with its own size, volumes and Service.
readers:
  # Number of readers. 0 renders none, unless autoscaling is set. More readers don't slow down writes, but the leader
  # sends every row to each of them.
  replicas: 0
  # Lets Kubernetes choose the number of readers by their load (HorizontalPodAutoscaler). null turns this off. The
  # cluster needs the metrics API (metrics-server). Leave `replicas` unset: the StatefulSet then has no fixed number, so
  # applying the manifests again keeps the autoscaler's choice.
  autoscaling: null
  # The volumes of the readers. What is null here is taken from `storage`.
  storage:
    # Size of each volume. null means the same as in `storage`.
    size: null
    # The StorageClass. null means the same as in `storage`.
    storageClassName: null
    # What happens to the volumes of deleted readers. null means the same as in `storage`. A reader that comes back to
    # its old volume needs fewer rows from the leader.
    retention: null
    # Keeps the databases in the pods (emptyDir) instead of volumes. No data is lost with such a reader, but each new
    # one gets the whole database from the leader. null means the same as in `storage`.
    ephemeral: null
    # The VolumeAttributesClass. null means the same as in `storage`.
    volumeAttributesClassName: null
  # CPU and memory of each reader's rqlite container. They replace `resources` as a whole; null means the same.
  resources: null
  # The client Service of the readers. It reaches those that are Ready.
  service:
    # Renders the Service.
    enabled: true
    # Its name. null means the fullname with `-client`, or `-readers` for the readers.
    name: null
    # From where the Service can be reached.
    # One of: ClusterIP, NodePort, LoadBalancer.
    type: ClusterIP
    # The port of rqlite's HTTP API.
    port: 4001
    # The port on every node, for NodePort and LoadBalancer. null lets Kubernetes choose.
    nodePort: null
    # Whether traffic from outside can go to pods on other nodes. null means Kubernetes' default, Cluster.
    # One of: Cluster, Local.
    externalTrafficPolicy: null
    # Whether traffic from inside the cluster can go to pods on other nodes. null means Kubernetes' default, Cluster.
    # With Local, clients on a node without a pod get no answer.
    # One of: Cluster, Local.
    internalTrafficPolicy: null
    # Which pods Kubernetes prefers. null means no preference. `PreferClose` needs Kubernetes 1.31, the others 1.34.
    # One of: PreferClose, PreferSameZone, PreferSameNode.
    trafficDistribution: null
    # Whether all connections of a client go to the same pod.
    # One of: None, ClientIP.
    sessionAffinity: None
    # How long connections of a client go to the same pod, for `ClientIP`. null means Kubernetes' default, three hours.
    sessionAffinityTimeoutSeconds: null
    # Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    # One of: SingleStack, PreferDualStack, RequireDualStack.
    ipFamilyPolicy: null
    # The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    ipFamilies: []
    # The IP address inside the cluster. null lets Kubernetes choose. Kubernetes refuses to change it.
    clusterIP: null
    # Extra IP addresses of nodes that accept traffic for the Service. Your network must route them there.
    externalIPs: []
    # The load balancer implementation, for LoadBalancer. null means the cluster's default. Kubernetes refuses to change
    # it.
    loadBalancerClass: null
    # IP ranges from which the load balancer accepts connections. Empty means all. Not every cloud supports this.
    loadBalancerSourceRanges: []
    # Whether a LoadBalancer also gets a port on every node. null means yes. Load balancers that reach pods directly
    # don't need it.
    allocateLoadBalancerNodePorts: null
    # The port on every node where load balancers check whether it has a pod, for LoadBalancer with
    # externalTrafficPolicy Local. null lets Kubernetes choose.
    healthCheckNodePort: null
    # The protocol of the port, such as `http`, for load balancers and service meshes. null doesn't name one.
    appProtocol: null
    # Labels of the Service.
    labels: {}
    # Annotations of the Service, for example for a cloud's load balancer.
    annotations: {}
  # Limits how many readers can be evicted at once, for example by a node drain. null renders no PodDisruptionBudget.
  podDisruptionBudget:
    # How many readers may be unavailable, as a number or percentage. null, with minAvailable null too, means one.
    maxUnavailable: null
    # How many readers must stay available, as a number or percentage. Use it instead of maxUnavailable.
    minAvailable: null
    # Whether readers that aren't Ready can be evicted at any time. No quorum depends on them.
    # One of: IfHealthyBudget, AlwaysAllow.
    unhealthyPodEvictionPolicy: AlwaysAllow
  # Whether readers run on separate nodes and in separate zones. null means the same as `antiAffinity`.
  antiAffinity: null
  # Spreads the readers evenly over zones or nodes, independently of the voters. null means the same as
  # `topologySpreadConstraints`.
  topologySpreadConstraints: null
  # Labels that a node must have to run readers. null means the same as `nodeSelector`.
  nodeSelector: null
  # Taints that the readers tolerate. null means the same as `tolerations`.
  tolerations: null
  # A Kubernetes affinity. It replaces the one that antiAffinity generates. null means the same as `affinity`.
  affinity: null
  # The PriorityClass of the readers. null means the same as `priorityClassName`.
  priorityClassName: null
  # How readers are replaced after a change that needs a restart.
  updateStrategy:
    # Who replaces the pods.
    # One of: RollingUpdate, OnDelete.
    type: RollingUpdate
    # Replaces only pods with this number or a higher one. Use it for a canary: try an update on the last pods first.
    partition: 0
  # Extra labels for the readers, in addition to `podLabels`.
  podLabels: {}
  # Extra annotations for the readers, in addition to `podAnnotations`.
  podAnnotations: {}

# Settings of rqlited, the database server.
rqlite:
  # Makes SQLite enforce foreign keys. Existing rows aren't checked.
  foreignKeys: false
  # SQLite extensions that every node loads. If a table needs an extension that a node lacks, the node can't apply
  # writes to it. `sqliteai-vector` has the Elastic License 2.0, which isn't open source.
  extensions: []
  # Settings of SQLite.
  database:
    # How many reads a node serves at once. 0 means no limit, null means 256.
    maxReadOnlyConnections: null
    # How often each node returns unused space to the disk (VACUUM). It can renumber rowids, so several pods need
    # allowAutoVacuum. Writes wait meanwhile, and the disk needs room for two more copies of the database. null or 0s
    # means never.
    autoVacuumInterval: null
    # Accepts autoVacuumInterval with several pods. That is safe only if each table has an INTEGER PRIMARY KEY, or is
    # WITHOUT ROWID.
    allowAutoVacuum: false
    # How often each node updates SQLite's statistics for queries (PRAGMA optimize). Nodes do that at different times,
    # so a write without ORDER BY can give them different rows. null or 0s means never.
    autoOptimizeInterval: null
  # Timeouts and snapshots of Raft, the protocol that replicates the data.
  raft:
    # Which messages of Raft are logged. null means WARN.
    # One of: ERROR, WARN, INFO, DEBUG.
    logLevel: null
    # How long a follower waits for the leader's heartbeat before it calls an election. A failover takes at least this
    # long. Use more than the longest pause of network and disk, or leaders change without need. null means 1s.
    heartbeatTimeout: null
    # How long a candidate waits for votes. At least heartbeatTimeout. null means 1s.
    electionTimeout: null
    # How long a leader that can't reach a majority keeps leading. At most heartbeatTimeout. null or 0s means 500ms.
    leaderLeaseTimeout: null
    # How soon followers learn that a write is committed if no other write follows. null means 50ms.
    commitTimeout: null
    # How long the leader waits until a write is applied. A write that takes longer may still succeed. null means 10s.
    applyTimeout: null
    # After how many entries of the log a snapshot is stored and the log is cut. Writes wait meanwhile, but a shorter
    # log makes starts faster. null means 8192.
    snapshotThreshold: null
    # At which size of SQLite's write-ahead log (WAL) a snapshot is stored. 0 ignores the size, null means 4Mi.
    snapshotWalSize: null
    # How often a node checks whether a snapshot is due. null means 10s.
    snapshotInterval: null
    # Whether a leader hands over before it stops, which saves an election. null means yes.
    shutdownStepdown: null
  # Queued writes (`/db/execute?queue`). Clients don't wait for them, and what is in the queue is lost when its node
  # stops.
  writeQueue:
    # How many statements can wait. If the queue is full, clients wait. null means 1024.
    capacity: null
    # How many statements become one entry of the Raft log. null means 128.
    batchSize: null
    # How long to wait for more statements before a batch is written that isn't full. null means 50ms.
    timeout: null
    # Makes each batch a transaction, so that one failing statement undoes the whole batch.
    transactional: false
  # The HTTP API.
  http:
    # The origin whose web pages may call the API (Access-Control-Allow-Origin). null means none.
    allowOrigin: null
  # Traffic between nodes.
  cluster:
    # How long a node tries to connect to another one. null means 30s.
    connectTimeout: null
    # Compresses snapshots that are sent between nodes. All nodes must agree: while a change of this setting rolls
    # through the pods, no node can get a snapshot from another.
    compressSnapshots: false
  # Profiles of the running process, to investigate problems in rqlited.
  profiles:
    # A file for a CPU profile, written when rqlited stops. The container must be able to write to its folder, such as
    # /tmp.
    cpu: null
    # A file for a memory profile, written when rqlited stops.
    memory: null
    # A file for an execution trace. It grows as long as rqlited runs.
    trace: null

# Authentication: the users of the HTTP API. Without users, everyone who can reach the API has full access.
auth:
  # Generates the Secret `<fullname>-users`, with random passwords for `app` (execute, query, status), `admin` (all) and
  # the users of the pods. `rqchart apply` creates it once, and keeps it as long as the volumes. For other tools,
  # `rqchart secrets` writes it.
  generate: false
  # A Secret with all credentials, which `rqchart users` can make: `users.json` (rqlited's user file), `probe-password`
  # and `member-password` (without colons). The file needs the users `rqchart-probe` (permissions ready, status) and
  # `rqchart-member` (join, join-read-only, remove, cdc-hwm-update); with backup.scheduled also `rqchart-backup`
  # (backup) and the key `backup-password`. rqlited reads the Secret only at start. After a change, `rqchart apply`
  # restarts the pods; with other tools, change `revision`.
  existingSecret: null
  # Users with their passwords, instead of existingSecret. They are rendered as a Secret, so keep your values secret
  # too.
  users: []
  # Password of the user `rqchart-probe`, with which probes check the nodes. Required with `users`.
  probePassword: null
  # Password of the user `rqchart-member`, with which pods join and leave the cluster. Required with `users`.
  memberPassword: null
  # Password of the user `rqchart-backup`, with which the job of backup.scheduled downloads backups. Required if both
  # `users` and that job are set.
  backupPassword: null
  # What everyone may do without a password. It is only used with `users`.
  anonymous: []
  # Says that the database may run without a password, and who gets in. networkPolicy.clients outranks it. With null,
  # such a database admits only its namespace, and `rqchart apply` doesn't install it unasked.
  # One of: namespace, all.
  openTo: null

# TLS for the traffic with clients and between nodes.
tls:
  # TLS between clients and nodes (HTTPS). null means plain HTTP.
  client: null
  # TLS between nodes (Raft). null means none. Nodes with and without TLS can't talk to each other, so `rqchart apply`
  # stops all pods to turn it on or off. For other tools, `rqchart plan` prints the steps.
  node: null

# Metrics for Prometheus, alerts and a dashboard.
metrics:
  # A container in each pod that converts rqlited's JSON metrics (`/status`, `/debug/vars`) for Prometheus.
  exporter:
    # Adds the exporter to the pods.
    enabled: false
    # The image: `json_exporter` of the Prometheus community.
    image:
      # The registry, or a mirror of it. `image.pullSecrets` apply here too.
      registry: quay.io
      # The image's path within the registry.
      repository: prometheuscommunity/json-exporter
      # The version.
      tag: v0.7.0
      # Pins the exact image by its digest. The tag then has no effect.
      digest: null
      # When a node pulls the image.
      # One of: Always, IfNotPresent, Never.
      pullPolicy: IfNotPresent
    # The exporter's port.
    port: 7979
    # CPU and memory of the exporter.
    resources:
      # What must be free on a node to run the container.
      requests:
        # CPU in cores. null sets none.
        cpu: "10m"
        # Memory in bytes. null sets none.
        memory: "32Mi"
        # Local disk in bytes, for logs and temporary files such as uploads in /tmp. null sets none.
        ephemeral-storage: "16Mi"
      # What the container may use at most. Above the memory limit it is killed (OOMKilled). A CPU limit slows a Raft
      # leader down.
      limits:
        # CPU in cores. null sets none.
        cpu: null
        # Memory in bytes. null sets none.
        memory: "128Mi"
        # Local disk in bytes, for logs and temporary files such as uploads in /tmp. null sets none.
        ephemeral-storage: "64Mi"
    # Who can reach the exporter. Empty means everyone. It fetches any URL that it is asked for and, with `auth`, sends
    # it the password of `rqchart-probe`. So with `auth`, this is required: allow only Prometheus.
    scrapers: []
    # Accepts an exporter with a password and without `scrapers`. Whoever can reach it can get the password of
    # `rqchart-probe`.
    allowAnyScraper: false
    # Adds the annotations `prometheus.io/…` to the pods, which many Prometheus setups without the operator use. They
    # cover only the metrics of `/status`.
    scrapeAnnotations: false
  # A PodMonitor, with which the Prometheus operator finds the exporters.
  podMonitor:
    # Renders the PodMonitor. The cluster needs the operator's CRDs.
    enabled: false
    # How often Prometheus scrapes the pods.
    interval: "30s"
    # How long Prometheus waits for an answer. At most the interval.
    scrapeTimeout: "10s"
    # Labels of the PodMonitor. Many Prometheus installations only use monitors with a certain label, often `release`
    # with the name of their own release.
    labels: {}
    # Annotations of the PodMonitor.
    annotations: {}
    # Extra rules that change the labels of the pods before they are scraped. Alerts and dashboard need `namespace` and
    # `pod`.
    relabelings: []
    # Rules for the scraped metrics, for example to drop some.
    metricRelabelings: []
  # Sends metrics to an OpenTelemetry collector. It is built into rqlited from 10.3 on.
  otlp:
    # The collector's host and port for gRPC. null sends nothing.
    endpoint: null
    # How often metrics are sent. null means 30s.
    interval: null
    # Sends without TLS.
    insecure: false
    # A Secret with the CA certificate for the collector as `ca.crt`. null means the CAs in the image.
    caSecretName: null
    # A Secret with a client certificate for the collector, as `tls.crt` and `tls.key`.
    secretName: null
  # A PrometheusRule for the Prometheus operator, with alerts based on the exporter's metrics.
  alerts:
    # Renders the PrometheusRule. It needs the operator's CRDs in the cluster, and the exporter's metrics with the
    # labels `namespace` and `pod`.
    enabled: false
    # Labels of the PrometheusRule. Prometheus may select it by them.
    labels: {}
    # Annotations of the PrometheusRule.
    annotations: {}
    # Labels of each alert in addition to `severity`, for example to route it in Alertmanager.
    alertLabels: {}
    # The page with the runbooks. `#` and the alert's name are appended.
    runbookUrl: "https://github.com/rqchart/rqchart/blob/main/docs/operations.md"
    # Alerts to leave out.
    disabled: []
    # Limits at which alerts fire.
    thresholds:
      # `RqliteDiskFilling`: how full a volume may be.
      diskUsed: 80
      # `RqliteFollowerLagging`: how many committed entries of the log a node may lack.
      lag: 1000
      # `RqliteLeaderChanging`: how many changes of the leader in 15 minutes are normal.
      leaderChanges: 3
      # `RqliteRestarting`: how many restarts of a node in an hour are normal.
      restarts: 2
      # `RqliteWalLarge`: how large SQLite's write-ahead log (WAL) may be.
      walSize: "256Mi"
      # `RqliteBackupOld`: how old the last automatic backup may be, or the last one of a suspended schedule. Use more
      # than the interval of automatic backups.
      backupAge: "24h"
      # `RqliteCdcBacklog`: how many batches of changes may wait to be sent.
      cdcBacklog: 10000
    # Extra rules for the same group, in Prometheus' format.
    extraRules: []
  # A Grafana dashboard in a ConfigMap.
  dashboard:
    # Renders the dashboard.
    enabled: false
    # Labels of the ConfigMap, by which Grafana's sidecar finds it. If empty, it gets `grafana_dashboard: "1"`.
    labels: {}
    # Annotations of the ConfigMap, such as `grafana_folder`.
    annotations: {}

# Sends every change of a row to an HTTP endpoint, at least once (change data capture). The leader sends; all voters
# keep unsent changes on their disks.
cdc:
  # The URL that changes are sent to. null sends none, unless endpointSecret is set. Don't put credentials into it: it
  # is rendered into a ConfigMap.
  endpoint: null
  # A Secret with the URL, if it contains a user, password or token. rqlited reads it only at start. After a change,
  # `rqchart apply` restarts the pods; with other tools, change `revision`.
  endpointSecret: null
  # A name for this cluster in the sent changes, for receivers of several clusters.
  serviceId: null
  # Sends only the IDs of changed rows, without their content.
  rowIdsOnly: false
  # Sends only changes to tables whose names match this regular expression (RE2, as in Go). null sends all.
  tableFilter: null
  # TLS settings for an HTTPS endpoint.
  tls:
    # A Secret with the CA certificate for the endpoint as `ca.crt`. null means the CAs in the image.
    caSecretName: null
    # A Secret with a client certificate for the endpoint, as `tls.crt` and `tls.key`.
    secretName: null
    # The name in the endpoint's certificate, if it isn't the host in the URL.
    serverName: null
    # Accepts any certificate. Someone between the pods and the endpoint can then read and change the data.
    insecureSkipVerify: false
  # Maximum number of changes in a request. null means 10.
  maxBatchSize: null
  # How long to wait for more changes before a batch is sent that isn't full. null means 200ms.
  maxBatchDelay: null
  # How often the leader tells the other nodes what it has sent, so that they can delete it. A new leader repeats what
  # was sent since then. null means 1s.
  highWatermarkInterval: null
  # How long a request may take. null means 5s.
  transmitTimeout: null
  # After how many failures a batch is dropped, so that its changes are lost. null retries forever: while the endpoint
  # is down, the queue grows until the voters' disks are full.
  transmitMaxRetries: null
  # How the pauses between retries grow.
  # One of: linear, exponential.
  retryPolicy: linear
  # The first pause before a retry. null means 1s.
  minBackoff: null
  # The longest pause before a retry, for `exponential`. null means 30s.
  maxBackoff: null

# Change this text to restart the pods one after the other, for example after you changed a Secret that they read.
revision: null

# The container image of rqlite.
image:
  # The registry, or a mirror of it.
  registry: docker.io
  # The image's path within the registry.
  repository: rqlite/rqlite
  # The version of rqlite, with or without a digest: `10.2.7@sha256:…`. null means the chart's appVersion.
  tag: null
  # Pins the exact image by its digest. From the tag, rqchart then only reads the version.
  digest: null
  # When a node pulls the image.
  # One of: Always, IfNotPresent, Never.
  pullPolicy: IfNotPresent
  # Names of Secrets with credentials for the registry.
  pullSecrets: []

# The volumes that hold the database: one PersistentVolumeClaim (PVC) for each pod.
storage:
  # Size of each volume. Use eight times the size of the database, for its snapshots, the Raft log and repairs. To
  # resize the volumes of a running cluster, use `rqchart apply`.
  size: "10Gi"
  # The StorageClass. null means the cluster's default. An empty text binds to PersistentVolumes without a class.
  storageClassName: null
  # How nodes may mount a volume.
  accessModes: [ReadWriteOnce]
  # What happens to the volumes of deleted pods.
  retention:
    # When the StatefulSet is deleted.
    # One of: Retain, Delete.
    whenDeleted: Retain
    # When the pod is deleted by scaling in.
    # One of: Retain, Delete.
    whenScaled: Retain
  # Keeps the database in the pod (emptyDir) instead of a volume. If a pod is deleted, its copy of the data is lost.
  ephemeral: false
  # Labels of the PersistentVolumeClaims.
  labels: {}
  # Annotations of the PersistentVolumeClaims.
  annotations: {}
  # The VolumeAttributesClass, for example for the speed of the volumes. The volumes' provisioner must support it.
  volumeAttributesClassName: null
  # Which existing PersistentVolumes can be used, by their labels. null means any.
  selector: null
  # Fills new volumes with existing data, such as a VolumeSnapshot. All volumes start with the same data, including
  # those of replicas that you add later. The members' addresses are part of it, so it must come from a release with the
  # same name and namespace. To fill another cluster, load a backup instead.
  dataSourceRef: null
  # Renders PersistentVolumes on the node's own disk, one for each pod, for clusters that can't create volumes by
  # themselves.
  localVolumes: null

# Backups of the database, made by rqlited itself or by a scheduled job.
backup:
  # Uploads by rqlited itself: the leader writes the whole database to one place if it has changed. This is active if
  # s3, gcs or file is set. The backup is made in /tmp, so resources.limits.ephemeral-storage must have room for it.
  automatic:
    # Uploads to a bucket of Amazon S3 or a compatible store.
    s3: null
    # Uploads to a bucket of Google Cloud Storage.
    gcs: null
    # Writes to a folder in the leader's pod. Each pod has its own folder, which is empty if the pod never led. On the
    # database's own volume this helps against a mistaken DELETE, but not against a lost disk.
    file: null
    # How often the leader checks whether there are changes to upload. If the cluster is lost, so is everything written
    # since the last upload.
    interval: "15m"
    # Makes the backup smaller with VACUUM, which reads and writes the whole database.
    vacuum: false
    # Compresses the backup with gzip. Restoring detects that by itself.
    compress: true
    # Gives each backup its own name, with the time and `_` before the last part. Otherwise each backup overwrites the
    # one before. rqlited never deletes old backups: use a lifecycle rule of the bucket.
    timestamp: false
  # Turns the uploads of backup.automatic off, whatever it names. Set it in a clone, which would otherwise overwrite the
  # backup of its original.
  suspendAutomatic: false
  # A CronJob that downloads a backup, checks that it can be restored, and keeps the newest ones in an S3 bucket, in
  # another store or on a volume. It is rendered if it has a schedule.
  scheduled:
    # When the job runs, in cron format: minute, hour, day of the month, month, day of the week.
    schedule: null
    # The time zone of the schedule. null means that of the kube-controller-manager.
    timeZone: null
    # Pauses the schedule.
    suspend: false
    # How many backups to keep. Older ones are deleted only after a new one has passed its check.
    keep: 7
    # Keeps backups in a bucket of Amazon S3 or a compatible store, not on a volume.
    s3: null
    # Keeps backups in another store that rclone knows, such as Azure Blob Storage, Google Cloud Storage, SFTP, WebDAV
    # or B2.
    remote: null
    # Encrypts each backup for s3 or remote before it leaves the pod, in the format of rclone crypt. Its name then ends
    # with `.bin`.
    encryption: null
    # Where backups are kept without s3 or remote, as uncompressed files `<fullname>-<UTC time>.sqlite`.
    volume:
      # Size of the volume. Allow for `keep` + 2 backups of the database.
      size: "10Gi"
      # The StorageClass. null means the cluster's default. Kubernetes refuses to change it.
      storageClassName: null
      # How nodes may mount the volume. Kubernetes refuses to change this.
      accessModes: [ReadWriteOnce]
      # An existing PersistentVolumeClaim to use instead of a rendered one.
      existingClaim: null
    # CPU, memory and local disk of the job. It checks each backup in /tmp, so it needs ephemeral-storage for three
    # times the database, and five times with s3 or remote.
    resources:
      # What must be free on a node to run the container.
      requests:
        # CPU in cores. null sets none.
        cpu: "50m"
        # Memory in bytes. null sets none.
        memory: "64Mi"
        # Local disk in bytes, for logs and temporary files such as uploads in /tmp. null sets none.
        ephemeral-storage: "1Gi"
      # What the container may use at most. Above the memory limit it is killed (OOMKilled). A CPU limit slows a Raft
      # leader down.
      limits:
        # CPU in cores. null sets none.
        cpu: null
        # Memory in bytes. null sets none.
        memory: "512Mi"
        # Local disk in bytes, for logs and temporary files such as uploads in /tmp. null sets none.
        ephemeral-storage: "50Gi"
    # How late a job may still start. null means at any time.
    startingDeadlineSeconds: null
    # How long a job may take, including retries.
    activeDeadlineSeconds: 3600
    # How many successful jobs are kept, with their logs.
    successfulJobsHistoryLimit: 3
    # How many failed jobs are kept, with their logs.
    failedJobsHistoryLimit: 3

# Loads a backup into a new cluster. An existing cluster is never changed. Pod 0 restarts until it finds the backup, so
# for the first install it must exist.
restore:
  # Loads a backup from a bucket of Amazon S3 or a compatible store.
  s3: null
  # Loads a backup from a bucket of Google Cloud Storage.
  gcs: null
  # How long the download may take.
  timeout: "5m"
  # Starts the cluster empty if the download fails for any reason, even if the store is only unreachable for a moment.
  continueOnFailure: false

# SQL that runs once, before a new cluster starts: the schema and first rows. It never runs on a cluster that has data
# or restores a backup. If it fails, nothing of it is kept, and the cluster waits until you correct it.
initSql:
  # The statements, separated by semicolons, up to 100 kB. Everyone who can read ConfigMaps can read them.
  text: null
  # A ConfigMap with the statements.
  configMapName: null
  # A Secret with the statements.
  secretName: null
  # Their key in that ConfigMap or Secret.
  key: init.sql

# CPU and memory of each rqlite container.
resources:
  # What must be free on a node to run the container.
  requests:
    # CPU in cores. null sets none.
    cpu: "100m"
    # Memory in bytes. null sets none.
    memory: "128Mi"
    # Local disk in bytes, for logs and temporary files such as uploads in /tmp. null sets none.
    ephemeral-storage: "64Mi"
  # What the container may use at most. Above the memory limit it is killed (OOMKilled). A CPU limit slows a Raft leader
  # down.
  limits:
    # CPU in cores. null sets none.
    cpu: null
    # Memory in bytes. null sets none.
    memory: "1Gi"
    # Local disk in bytes, for logs and temporary files such as uploads in /tmp. null sets none.
    ephemeral-storage: "10Gi"

# The Kubernetes Services of the pods.
services:
  # The Service for clients. It reaches the pods that are Ready, and each of them takes reads and writes. Writes stop
  # during a failover, so clients should retry. Make writes idempotent, because one can be applied twice.
  client:
    # Renders the Service.
    enabled: true
    # Its name. null means the fullname with `-client`, or `-readers` for the readers.
    name: null
    # From where the Service can be reached.
    # One of: ClusterIP, NodePort, LoadBalancer.
    type: ClusterIP
    # The port of rqlite's HTTP API.
    port: 4001
    # The port on every node, for NodePort and LoadBalancer. null lets Kubernetes choose.
    nodePort: null
    # Whether traffic from outside can go to pods on other nodes. null means Kubernetes' default, Cluster.
    # One of: Cluster, Local.
    externalTrafficPolicy: null
    # Whether traffic from inside the cluster can go to pods on other nodes. null means Kubernetes' default, Cluster.
    # With Local, clients on a node without a pod get no answer.
    # One of: Cluster, Local.
    internalTrafficPolicy: null
    # Which pods Kubernetes prefers. null means no preference. `PreferClose` needs Kubernetes 1.31, the others 1.34.
    # One of: PreferClose, PreferSameZone, PreferSameNode.
    trafficDistribution: null
    # Whether all connections of a client go to the same pod.
    # One of: None, ClientIP.
    sessionAffinity: None
    # How long connections of a client go to the same pod, for `ClientIP`. null means Kubernetes' default, three hours.
    sessionAffinityTimeoutSeconds: null
    # Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    # One of: SingleStack, PreferDualStack, RequireDualStack.
    ipFamilyPolicy: null
    # The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    ipFamilies: []
    # The IP address inside the cluster. null lets Kubernetes choose. Kubernetes refuses to change it.
    clusterIP: null
    # Extra IP addresses of nodes that accept traffic for the Service. Your network must route them there.
    externalIPs: []
    # The load balancer implementation, for LoadBalancer. null means the cluster's default. Kubernetes refuses to change
    # it.
    loadBalancerClass: null
    # IP ranges from which the load balancer accepts connections. Empty means all. Not every cloud supports this.
    loadBalancerSourceRanges: []
    # Whether a LoadBalancer also gets a port on every node. null means yes. Load balancers that reach pods directly
    # don't need it.
    allocateLoadBalancerNodePorts: null
    # The port on every node where load balancers check whether it has a pod, for LoadBalancer with
    # externalTrafficPolicy Local. null lets Kubernetes choose.
    healthCheckNodePort: null
    # The protocol of the port, such as `http`, for load balancers and service meshes. null doesn't name one.
    appProtocol: null
    # Labels of the Service.
    labels: {}
    # Annotations of the Service, for example for a cloud's load balancer.
    annotations: {}
  # The Service that gives each pod its DNS name. Nodes find each other by it, so it includes pods that aren't Ready.
  headless:
    # Its name, which is part of every node's address. null means the fullname with `-headless`.
    name: null
    # Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    # One of: SingleStack, PreferDualStack, RequireDualStack.
    ipFamilyPolicy: null
    # The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    ipFamilies: []
    # Labels of the Service.
    labels: {}
    # Annotations of the Service.
    annotations: {}
  # One Service for each pod, to reach single nodes from outside.
  perPod:
    # Renders the Services.
    enabled: false
    # From where the Services can be reached.
    # One of: ClusterIP, NodePort, LoadBalancer.
    type: ClusterIP
    # The port of rqlite's HTTP API.
    port: 4001
    # The port on every node for pod 0, for NodePort and LoadBalancer. Each further pod has the next one. null lets
    # Kubernetes choose.
    firstNodePort: null
    # Whether traffic from outside can go to pods on other nodes. null means Kubernetes' default, Cluster.
    # One of: Cluster, Local.
    externalTrafficPolicy: null
    # Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    # One of: SingleStack, PreferDualStack, RequireDualStack.
    ipFamilyPolicy: null
    # The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    ipFamilies: []
    # The load balancer implementation, for LoadBalancer. null means the cluster's default. Kubernetes refuses to change
    # it.
    loadBalancerClass: null
    # IP ranges from which the load balancer accepts connections. Empty means all. Not every cloud supports this.
    loadBalancerSourceRanges: []
    # Whether a LoadBalancer also gets a port on every node. null means yes. Load balancers that reach pods directly
    # don't need it.
    allocateLoadBalancerNodePorts: null
    # The protocol of the port, such as `http`, for load balancers and service meshes. null doesn't name one.
    appProtocol: null
    # Whether a pod can be reached while it isn't Ready, for example to find out why.
    publishNotReadyAddresses: true
    # The address at which clients outside of Kubernetes reach a node. rqlite uses it in redirects and lists of nodes.
    # `{ordinal}` and `{pod}` become the pod's number and name: `db-{ordinal}.example.com:4001`. null means the pod's
    # address inside the cluster.
    advertise: null
    # Labels of the Services.
    labels: {}
    # Annotations of the Services. `{ordinal}` and `{pod}` become the pod's number and name: `db-{ordinal}.example.com`.
    annotations: {}

# An Ingress to the client Service. It is rendered if it has hosts.
ingress:
  # The IngressClass, which selects the ingress controller. null means the cluster's default.
  className: null
  # The Ingress's host names. Empty renders no Ingress. Without `auth`, everyone who can reach a host can read and write
  # everything.
  hosts: []
  # TLS certificates of the Ingress.
  tls: []
  # Labels of the Ingress.
  labels: {}
  # Annotations of the Ingress, for its controller.
  annotations: {}

# Gateway API routes to the client Service. The cluster needs the CRDs of the Gateway API.
gateway:
  # A route for Gateways that speak HTTP, with or without TLS. It is rendered if it has parentRefs. With `tls.client`,
  # the Gateway reaches rqlite only with a BackendTLSPolicy, which you can add to extraObjects.
  httpRoute:
    # The Gateways that use the route. Empty renders no HTTPRoute. Without `auth`, everyone who can reach one can read
    # and write everything.
    parentRefs: []
    # The route's host names, at most 16. Empty means all of the Gateway's.
    hostnames: []
    # The paths that lead to rqlite. Empty means all.
    paths: []
    # Labels of the route.
    labels: {}
    # Annotations of the route.
    annotations: {}
  # A route for Gateways that choose the target by the host name in the TLS handshake (SNI). It is rendered if it has
  # parentRefs. With `tls.client`, the listener must leave TLS to rqlite (mode Passthrough). Without it, the listener
  # must end TLS (mode Terminate).
  tlsRoute:
    # The Gateways that use the route. Empty renders no TLSRoute. Without `auth`, everyone who can reach one can read
    # and write everything.
    parentRefs: []
    # The route's host names, at least one.
    hostnames: []
    # Labels of the route.
    labels: {}
    # Annotations of the route.
    annotations: {}

# Which traffic to and from the pods is allowed. It has an effect only if the cluster's network plugin enforces
# NetworkPolicies.
networkPolicy:
  # Renders the NetworkPolicy. Without it, everyone who can reach a pod's Raft port can join the cluster.
  enabled: true
  # Who can reach rqlite's HTTP API, besides the pods themselves. Empty means everyone if the database has passwords,
  # and otherwise those of auth.openTo. List your ingress controller too. Traffic through a node port often comes from
  # the node's address.
  clients: []
  # Extra rules for incoming traffic, such as to the ports of extraContainers or of a service mesh.
  ingress: []
  # Rules for outgoing traffic.
  egress:
    # Allows all outgoing traffic. With false, the pods reach only each other, DNS and what `rules` allows: add the
    # store for backups and whatever else rqlite or its sidecars call.
    allowAll: true
    # The ports of the DNS server's pods, for UDP and TCP: 53 nearly everywhere, 5353 on OpenShift. With the wrong one,
    # the pods can't find each other.
    dnsPorts: [53, 5353]
    # Extra rules for outgoing traffic.
    rules: []
  # Labels of the policy.
  labels: {}

# The DNS domain of the Kubernetes cluster. It is needed for rendered addresses; the pods detect it by themselves.
clusterDomain: cluster.local

# Whether pods run on separate nodes and in separate zones.
antiAffinity:
  # Whether to run pods on separate nodes.
  # One of: none, soft, hard.
  host: soft
  # Whether to run pods in separate zones (`topology.kubernetes.io/zone`), at most one in each.
  # topologySpreadConstraints already distributes them evenly.
  # One of: none, soft, hard.
  zone: none

# Spreads the pods of this release evenly over zones or nodes. By default over zones, if possible.
topologySpreadConstraints: [{"topologyKey":"topology.kubernetes.io/zone","maxSkew":1,"whenUnsatisfiable":"ScheduleAnyway"}]

# Labels that a node must have to run the pods.
nodeSelector: {}

# Taints that the pods tolerate.
tolerations: []

# A Kubernetes affinity. It replaces the one that antiAffinity generates.
affinity: null

# The PriorityClass of the pods.
priorityClassName: null

# The scheduler that places the pods. null means Kubernetes' default.
schedulerName: null

# The RuntimeClass of the pods, for example for a sandbox. null means the node's default runtime.
runtimeClassName: null

# Extra entries for /etc/hosts in the pods.
hostAliases: []

# How pods resolve DNS names. The cluster's members find each other by name.
# One of: ClusterFirst, None.
dnsPolicy: ClusterFirst

# Extra settings for the pods' DNS resolver.
dnsConfig: {}

# Limits evictions: how many pods a node drain, for example, can evict at once. null renders no PodDisruptionBudget.
podDisruptionBudget:
  # How many pods may be unavailable. null, with minAvailable null too, means one if enough voters remain, otherwise
  # none.
  maxUnavailable: null
  # How many pods must stay available. Use it instead of maxUnavailable.
  minAvailable: null
  # Whether pods that aren't Ready can be evicted at any time.
  # One of: IfHealthyBudget, AlwaysAllow.
  unhealthyPodEvictionPolicy: IfHealthyBudget

# Gives a container time to start before livenessProbe applies. null renders no probe.
startupProbe:
  # Seconds before the first check. null means the chart's default.
  initialDelaySeconds: null
  # Seconds between two checks. null means the chart's default.
  periodSeconds: null
  # Seconds after which a check without an answer has failed. null means the chart's default.
  timeoutSeconds: null
  # How many checks must fail in a row. null means the chart's default.
  failureThreshold: null
  # A Kubernetes probe handler (`exec`, `httpGet`, `tcpSocket`, `grpc`) to use instead of the chart's.
  handler: null

# Restarts a container that doesn't answer, or that runs without being a member of the cluster. null renders no probe.
livenessProbe:
  # Seconds before the first check. null means the chart's default.
  initialDelaySeconds: null
  # Seconds between two checks. null means the chart's default.
  periodSeconds: null
  # Seconds after which a check without an answer has failed. null means the chart's default.
  timeoutSeconds: null
  # How many checks must fail in a row. null means the chart's default.
  failureThreshold: null
  # A Kubernetes probe handler (`exec`, `httpGet`, `tcpSocket`, `grpc`) to use instead of the chart's.
  handler: null

# Keeps clients away from a pod that knows no leader or lacks data. null renders no probe.
readinessProbe:
  # Seconds before the first check. null means the chart's default.
  initialDelaySeconds: null
  # Seconds between two checks. null means the chart's default.
  periodSeconds: null
  # Seconds after which a check without an answer has failed. null means the chart's default.
  timeoutSeconds: null
  # How many checks must fail in a row. null means the chart's default.
  failureThreshold: null
  # A Kubernetes probe handler (`exec`, `httpGet`, `tcpSocket`, `grpc`) to use instead of the chart's.
  handler: null

# Extra conditions that must be true before a pod is Ready. Other programs set them on the pod. With `formation:
# ordered`, the next pod waits for them too.
readinessGates: []

# How long a pod may take to stop before it is killed. rqlited uses this time to hand over leadership and store a
# snapshot, so a large database needs more.
terminationGracePeriodSeconds: 90

# What Kubernetes runs after the rqlite container has started and before it stops.
lifecycle: {}

# What `kubectl describe` shows about an rqlite container that has exited.
# One of: File, FallbackToLogsOnError.
terminationMessagePolicy: File

# How pods are replaced after a change that needs a restart. The default is a rolling update.
updateStrategy:
  # Who replaces the pods.
  # One of: RollingUpdate, OnDelete.
  type: RollingUpdate
  # Replaces only pods with this number or a higher one. Use it for a canary: try an update on the last pods first.
  partition: 0

# How long a pod must be Ready before the next one is replaced.
minReadySeconds: 0

# How many old versions of the pods' template are kept for `kubectl rollout undo`. null means 10, Kubernetes' default.
revisionHistoryLimit: null

# Whether the containers of a pod can see and signal each other's processes.
shareProcessNamespace: false

# false gives each pod its own user namespace, so its users aren't users of the node. The node and its file systems must
# support that.
hostUsers: true

# Security settings of the pods. The defaults meet the restricted Pod Security Standard.
podSecurityContext:
  # Refuses to run as root.
  runAsNonRoot: true
  # The user ID. The default is one that no user of the nodes has. null lets OpenShift choose. Elsewhere a number is
  # required, because the image only has the name of its user.
  runAsUser: 10050
  # The group ID. null leaves it to the image or OpenShift.
  runAsGroup: 10050
  # The group that owns the volumes.
  fsGroup: 10050
  # When Kubernetes gives a volume's files to that group.
  # One of: Always, OnRootMismatch.
  fsGroupChangePolicy: OnRootMismatch
  # Extra group IDs.
  supplementalGroups: []
  # Whether groups in the image's /etc/group count too. null means yes.
  # One of: Merge, Strict.
  supplementalGroupsPolicy: null
  # Kernel parameters for the pods. The kubelet must allow all but a few of them; a pod with one that isn't allowed
  # never starts.
  sysctls: []
  # Which system calls are allowed (seccomp).
  seccompProfile:
    # Which profile applies.
    # One of: RuntimeDefault, Localhost, Unconfined.
    type: RuntimeDefault
    # For Localhost: the path of the profile on the node.
    localhostProfile: null
  # Which files and capabilities AppArmor allows. null means the node's default.
  appArmorProfile: null
  # The SELinux context. null means the node's default.
  seLinuxOptions: null

# Security settings of the rqlite container. The defaults meet the restricted Pod Security Standard.
securityContext:
  # Whether a process can get more privileges than its parent.
  allowPrivilegeEscalation: false
  # Makes the image's file system read-only. rqlited writes only to its volume and /tmp.
  readOnlyRootFilesystem: true
  # Linux capabilities to add and drop.
  capabilities:
    # Capabilities to add.
    add: []
    # Capabilities to drop.
    drop: [ALL]
  # Overrides podSecurityContext for this container, unless it is null.
  runAsNonRoot: null
  # Overrides podSecurityContext for this container, unless it is null.
  runAsUser: null
  # Overrides podSecurityContext for this container, unless it is null.
  runAsGroup: null
  # Overrides podSecurityContext for this container, unless it is null.
  seccompProfile: null
  # Overrides podSecurityContext for this container, unless it is null.
  appArmorProfile: null
  # Overrides podSecurityContext for this container, unless it is null.
  seLinuxOptions: null

# The ServiceAccount of the pods. rqlite doesn't use the Kubernetes API, so it needs no RBAC permissions.
serviceAccount:
  # Renders the ServiceAccount. Otherwise it must exist.
  create: true
  # Its name. null means the fullname, or `default` if it isn't rendered.
  name: null
  # Its annotations, for example for a cloud's workload identity, such as IRSA on EKS.
  annotations: {}
  # Gives the pods a token for the Kubernetes API.
  automountToken: false

# Labels for every object.
labels: {}

# Annotations for every object.
annotations: {}

# Extra labels for the pods.
podLabels: {}

# Extra annotations for the pods.
podAnnotations: {}

# Extra command line flags for rqlited, one per entry, such as `-raft-log-level=INFO`. rqchart itself sets the flags for
# identity and membership, and most others have a setting.
extraArgs: []

# Extra environment variables for the rqlite container.
extraEnv: []

# ConfigMaps and Secrets whose keys all become environment variables of the rqlite container. extraEnv takes precedence.
extraEnvFrom: []

# Extra volumes for the pods.
extraVolumes: []

# Extra volumes that each pod gets for itself. storage.retention applies to them too.
extraVolumeClaimTemplates: []

# Extra volume mounts for the rqlite container.
extraVolumeMounts: []

# Extra containers in the same pod (sidecars).
extraContainers: []

# Extra containers that run before rqlite starts. One with `restartPolicy: Always` keeps running beside rqlite and stops
# after it.
extraInitContainers: []

# Extra Kubernetes objects, rendered and checked with the others. They get the release's namespace, labels and
# annotations unless they set their own.
extraObjects: []

# Changes to rendered objects, for fields that have no setting. They are applied last and in this order, but not to
# extraObjects. Fields that decide who the cluster's members are can't be changed; all others are checked as usual.
patches: []

# The value of the label app.kubernetes.io/name. null means the chart's name.
nameOverride: null

# The name of the StatefulSet, and the start of all other names. null means the release's name.
fullnameOverride: null
