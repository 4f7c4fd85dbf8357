# A cluster with many of the fields that people write. A test changes each of them.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  namespace: shop
  labels: { app: store, velero.io/exclude-from-backup: "false" }
  annotations: { reloader.stakater.com/auto: "true" }
spec:
  replicas: 3
  serviceName: store-peers
  podManagementPolicy: Parallel
  minReadySeconds: 5
  revisionHistoryLimit: 4
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 1 } }
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Delete }
  selector: { matchLabels: { app: store } }
  template:
    metadata:
      labels: { app: store, tier: data, backup.example.com/daily: "on" }
      annotations: { backup.velero.io/backup-volumes: rows, checksum/users: a1 }
    spec:
      serviceAccountName: store
      priorityClassName: databases
      terminationGracePeriodSeconds: 20
      nodeSelector: { pool: data }
      tolerations: [{ key: data, operator: Exists, effect: NoSchedule }]
      imagePullSecrets: [{ name: mirror }]
      hostAliases: [{ ip: 192.0.2.1, hostnames: [store.example] }]
      securityContext: { runAsUser: 1000, fsGroup: 10050 }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: store } } }
      topologySpreadConstraints:
        - { topologyKey: rack, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: store } } }
      initContainers: [{ name: owner, image: busybox, command: [chown, "1000", /rows] }]
      containers:
        - name: db
          image: rqlite/rqlite:9.4.5
          imagePullPolicy: Always
          args:
            - -fk=true
            - -auth=/users/users.json
            - -join-as=admin
            - -http-cert=/tls/tls.crt
            - -http-key=/tls/tls.key
            - -raft-snap=4096
            - -raft-reap-node-timeout=72h
            - -auto-backup=/users/backup.json
            - -disco-mode=dns
            - -bootstrap-expect=3
          env:
            - { name: TZ, value: UTC }
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: RQLITE_OLD, value: a }
          envFrom: [{ secretRef: { name: keys } }]
          ports: [{ name: http, containerPort: 4001, hostPort: 4001 }]
          resources: { requests: { cpu: 200m, memory: 1Gi }, limits: { memory: 2Gi } }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 7 }
          lifecycle: { preStop: { exec: { command: [sleep, "2"] } } }
          securityContext: { readOnlyRootFilesystem: false }
          volumeMounts:
            - { name: dumps, mountPath: /dumps }
            - { name: rows, mountPath: /rqlite/file }
            - { name: users, mountPath: /users, readOnly: true }
        - { name: copier, image: example.com/copier:1, args: [--every=1h] }
      volumes: [{ name: users, secret: { secretName: store-users } }]
  volumeClaimTemplates:
    - metadata: { name: dumps }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - metadata:
        name: rows
        labels: { recurring-job-group.longhorn.io/default: enabled }
        annotations: { example.com/snapshots: hourly }
      spec: { accessModes: [ReadWriteOnce], storageClassName: fast, resources: { requests: { storage: 80Gi } } }
---
apiVersion: v1
kind: Service
metadata:
  name: store
  namespace: shop
  labels: { app: store, monitored: "yes" }
  annotations: { external-dns.alpha.kubernetes.io/hostname: store.example }
spec:
  type: LoadBalancer
  loadBalancerSourceRanges: [192.0.2.0/24]
  externalTrafficPolicy: Local
  sessionAffinity: ClientIP
  selector: { app: store }
  ports: [{ name: http, port: 80, targetPort: http, nodePort: 30080 }]
---
apiVersion: v1
kind: Service
metadata: { name: store-peers, namespace: shop }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: store }
  ports: [{ name: raft, port: 4002, protocol: TCP }]
