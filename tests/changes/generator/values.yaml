# Values to try where the schema's examples don't do: they name nothing real, are too large for one node, or take minutes.
# A key is the end of a setting's JSON pointer, and the first key that fits is used. A key can also name a group of settings.
/readers/replicas: [0, 1, 2]
/replicas: [1, 2, 3, 4, 5]
/maxVoters: [1, 3, 7]
/minReplicas: [1, 2]
/maxReplicas: [2, 3]
/partition: [1, 2, 5]
/membership/recovery: [{ survivor: 0, attempt: a }, { survivor: 1, attempt: b }]
Seconds: [0, 1, 3, 10]
/requests/cpu: [5m, 20m]
/limits/cpu: [20m, 500m, "2"]
/requests/memory: [8Mi, 64Mi, 256Mi]
/limits/memory: [128Mi, 512Mi, 2Gi]
/requests/ephemeral-storage: [1Mi, 128Mi]
/limits/ephemeral-storage: [64Mi, 20Gi, 60Gi]
/resources:
  - { requests: { cpu: 10m, memory: 8Mi }, limits: { memory: 8Mi } }
  - { requests: { cpu: 20m, memory: 256Mi }, limits: { memory: 2Gi } }
/size: [1Gi, 20Gi]
/storageClassName: [standard, misspelt]
/snapshotWalSize: [64Ki, 16Mi]
/image/tag: [10.2.6, 10.2.7]
/fullnameOverride: [other]
/service/name: [other-readers]
/client/name: [other-client]
/headless/name: [other-headless]
/profiles/cpu: [/tmp/cpu, /srv/cpu]
/profiles/memory: [/tmp/memory, /srv/memory]
/profiles/trace: [/srv/trace]
/automatic/file: [{ dir: /rqlite/file/backups, name: copy.gz }]
/schedule: [0 0 2 1 *, null]

# The client of the checks is the user `drill`. The Secrets exist in each namespace.
/auth:
  - {}
  - { existingSecret: rqlite-users }
  - { users: [{ username: drill, password: drill, permissions: [all] }], probePassword: a, memberPassword: b, backupPassword: c }
/auth/existingSecret: [rqlite-users]
/auth/users:
  - [{ username: drill, password: drill, permissions: [all] }, { username: app, password: app, permissions: [query] }]
/tls/client/secretName: [tls-one]
/tls/node/secretName: [tls-one, tls-two, null]
/tls/client: [{ secretName: tls-one, mutual: true }]
/caSecretName: [tls-one]
/serverName: [rqdb-client]

/nodeSelector: [{ kubernetes.io/os: linux }, { example.com/pool: missing }]
/tolerations: [[{ key: example.com/database, operator: Exists }]]
/affinity:
  - nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - { weight: 1, preference: { matchExpressions: [{ key: example.com/pool, operator: Exists }] } }
  - nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{ matchExpressions: [{ key: example.com/pool, operator: Exists }] }]
/topologySpreadConstraints:
  - []
  - [{ topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway }]
  - [{ topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule }]
/networkPolicy/clients: [[{ podSelector: {} }]]
/networkPolicy/ingress: [[{ ports: [{ port: 8080 }] }]]
/egress/rules: [[{ to: [{ podSelector: {} }] }]]
/dnsConfig/options: [[{ name: ndots, value: "2" }]]
/autoscaling/behavior: [{ scaleDown: { stabilizationWindowSeconds: 600 } }]
/handler: [{ tcpSocket: { port: http } }, { httpGet: { path: /readyz, port: http } }, { httpGet: { path: /missing, port: http } }]
/readinessGates: [[{ conditionType: example.com/never }]]
/postStart: [{ exec: { command: ["true"] } }, { exec: { command: ["false"] } }]
/preStop: [{ exec: { command: [sleep, "1"] } }]
/extraArgs: [[-raft-log-level=DEBUG], [-raft-snap=16], [-raft-non-voter], [-raft-cluster-remove-shutdown], [-no-such-flag]]
/extraEnv: [[{ name: TZ, value: UTC }], [{ name: GOMAXPROCS, value: "1" }], [{ name: PATH, value: /missing }]]
/extraEnvFrom: [[{ configMapRef: { name: missing, optional: true } }]]
/extraVolumes: [[{ name: more, emptyDir: {} }]]
/extraVolumeMounts: [[{ name: tmp, mountPath: /more }], [{ name: tmp, mountPath: /rqlite/file/data }]]
/extraVolumeClaimTemplates: [[{ name: more, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }]]
/extraContainers:
  - [{ name: idle, image: localhost/busybox:1, command: [sh, -c, "trap exit TERM; sleep 9999 & wait"] }]
  - [{ name: crash, image: localhost/busybox:1, command: ["false"] }]
/extraInitContainers:
  - [{ name: hello, image: localhost/busybox:1, command: ["true"] }]
  - [{ name: tidy, image: localhost/busybox:1, command: [sh, -c, rm -rf /d/data], volumeMounts: [{ name: data, mountPath: /d }] }]
/extraObjects: [[{ apiVersion: v1, kind: ConfigMap, metadata: { name: own }, data: { a: b } }]]
/patches:
  - [{ kind: StatefulSet, merge: { spec: { template: { spec: { enableServiceLinks: true } } } } }]
  - [{ kind: Service, name: rqdb-headless, merge: { spec: { publishNotReadyAddresses: false } } }]
