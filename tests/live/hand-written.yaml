# A cluster with users and foreign keys that rqchart hasn't rendered. Its data is on the second claim.
apiVersion: v1
kind: Secret
metadata: { name: old }
stringData:
  users.json: '[{"username": "ada", "password": "old-password", "perms": ["all"]}, {"username": "*", "perms": ["ready"]}]'
---
apiVersion: v1
kind: ConfigMap
metadata: { name: old }
data: { ENABLE_FK: "true" }
---
apiVersion: v1
kind: Service
metadata: { name: old }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: old }
  ports: [{ name: http, port: 4001 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: old }
spec:
  replicas: 3
  serviceName: old
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: old } }
  template:
    metadata: { labels: { app: old } }
    spec:
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: db
          image: "@IMAGE@"
          args: [-auth, /users/users.json, -join-as, ada, -bootstrap-expect, "3", -disco-mode, dns, '-disco-config={"name": "old"}']
          envFrom: [{ configMapRef: { name: old } }]
          resources: { requests: { cpu: 10m } }
          readinessProbe: { httpGet: { path: /readyz, port: 4001 }, periodSeconds: 3 }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: dumps, mountPath: /dumps }
            - { name: rows, mountPath: /rqlite/file }
            - { name: users, mountPath: /users }
      volumes: [{ name: users, secret: { secretName: old } }]
  volumeClaimTemplates:
    - { metadata: { name: dumps }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
    - { metadata: { name: rows }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 2Gi } } } }
