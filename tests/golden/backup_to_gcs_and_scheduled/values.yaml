auth:
  users:
    - username: app
      password: a
      permissions: [query, execute]
  probePassword: p
  memberPassword: m
  backupPassword: b
backup:
  automatic:
    gcs:
      bucket: backups
      name: rqdb/db.sqlite.gz
      projectId: shop-1
      credentialsSecret:
        name: gcs
  scheduled:
    schedule: "30 3 * * *"
    timeZone: Europe/Berlin
    suspend: true
    keep: 14
    volume:
      size: 50Gi
      storageClassName: slow-hdd
      accessModes: [ReadWriteMany]
    resources:
      requests:
        cpu: 100m
        memory: 256Mi
        ephemeral-storage: 1Gi
      limits:
        cpu: 1
        memory: 1Gi
        ephemeral-storage: 30Gi
    startingDeadlineSeconds: 600
    activeDeadlineSeconds: 7200
    successfulJobsHistoryLimit: 1
    failedJobsHistoryLimit: 2
restore:
  gcs:
    bucket: backups
    name: rqdb/db.sqlite.gz
    credentialsSecret:
      name: gcs-reader
      key: reader.json
rqlite:
  extensions: [{ builtin: sqlean }]
schedulerName: custom-scheduler
