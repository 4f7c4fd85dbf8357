---
# Source: shop/templates/app-config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: rqdb-app
  namespace: default
  labels:
    app.kubernetes.io/component: application
    app.kubernetes.io/instance: rqdb
    app.kubernetes.io/managed-by: rqchart
    app.kubernetes.io/name: shop
data:
  INTERVAL: "10"
  shop.sh: |
    #!/bin/sh
    # A stand-in for your application: it counts the orders. It exits if it can't do that at its start.
    login=$(printf %s "$RQLITE_USER:$RQLITE_PASSWORD" | base64 | tr -d '\n')
    count() {
      wget -q -O - --header "Authorization: Basic $login" "$RQLITE_URL/db/query?q=SELECT+count(*)+FROM+orders" | grep values
    }
    count || exit 1
    while sleep "$INTERVAL"; do count; done
---
# Source: shop/templates/app-deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rqdb-app
  namespace: default
  labels:
    app.kubernetes.io/component: application
    app.kubernetes.io/instance: rqdb
    app.kubernetes.io/managed-by: rqchart
    app.kubernetes.io/name: shop
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: application
      app.kubernetes.io/instance: rqdb
      app.kubernetes.io/name: shop
  template:
    metadata:
      labels:
        app.kubernetes.io/component: application
        app.kubernetes.io/instance: rqdb
        app.kubernetes.io/name: shop
      annotations:
        checksum/config: sha256-cc8252459c7d6fa7774b4ffd2d3767f420464d79a4e50717e02d570d8cb5913f
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 5
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: app
          command:
            - sh
            - "/etc/shop/shop.sh"
          image: "rqlite/rqlite:10.2.7"
          env:
            - name: RQLITE_URL
              value: "http://rqdb-client.default.svc:4001"
            - name: RQLITE_USER
              value: shop
            - name: RQLITE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: shop-users
                  key: user.shop.password
          resources:
            requests: { cpu: 10m, memory: 16Mi }
            limits: { memory: 64Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }

          envFrom:
            - configMapRef: { name: rqdb-app }
          volumeMounts:
            - { name: config, mountPath: /etc/shop }
      volumes:
        - name: config
          configMap: { name: rqdb-app }
---
# Source: shop/templates/app-migration.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: rqdb-migration
  namespace: default
  labels:
    app.kubernetes.io/component: application
    app.kubernetes.io/instance: rqdb
    app.kubernetes.io/managed-by: rqchart
    app.kubernetes.io/name: shop
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/component: application
        app.kubernetes.io/instance: rqdb
        app.kubernetes.io/managed-by: rqchart
        app.kubernetes.io/name: shop
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: migration
          # rqlite reports an error of SQL in an answer with the status 200.
          command:
            - sh
            - -ec
            - |
              login=$(printf %s "$RQLITE_USER:$RQLITE_PASSWORD" | base64 | tr -d '\n')
              answer=$(wget -q -O - --header "Authorization: Basic $login" --header "Content-Type: text/plain" \
                --post-data "$1" "$RQLITE_URL/db/execute?transaction")
              echo "$answer"
              case $answer in *'"error"'*) exit 1 ;; esac
            - migration
            - "CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)"
          image: "rqlite/rqlite:10.2.7"
          env:
            - name: RQLITE_URL
              value: "http://rqdb-client.default.svc:4001"
            - name: RQLITE_USER
              value: shop
            - name: RQLITE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: shop-users
                  key: user.shop.password
          resources:
            requests: { cpu: 10m, memory: 16Mi }
            limits: { memory: 64Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
