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
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 5
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: app
          image: "rqlite/rqlite:10.2.7"
          command:
            - sh
            - "-c"
            - |
              login=$(printf %s "$RQLITE_USER:$RQLITE_PASSWORD" | base64 | tr -d '\n')
              while :; do
                wget -q -O - --header "Authorization: Basic $login" "$RQLITE_URL/db/query?q=SELECT+count(*)+FROM+sqlite_schema"
                echo
                sleep 10
              done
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
