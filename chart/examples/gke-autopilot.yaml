# For GKE Autopilot, which limits local disks to their requests
# Autopilot adds no node for preferred anti-affinity, and refuses required anti-affinity with less than 500m CPU. A spread
# constraint gives each pod a node without that minimum.
formation: parallel
antiAffinity: { host: none, zone: none }
topologySpreadConstraints:
  - { topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, minDomains: 3 }
  - { topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway }
# A pod may request 10Gi of local disk at most. That is room for one automatic upload, and for the exporter.
resources:
  requests: { ephemeral-storage: 9Gi }
  limits: { ephemeral-storage: 9Gi }
# The backup job holds three copies of the database, or five with s3 or remote. So it can check a database of 2Gi at most.
storage: { size: 2Gi }
backup:
  scheduled:
    schedule: "0 2 * * *"
    resources:
      requests: { ephemeral-storage: 10Gi }
      limits: { ephemeral-storage: 10Gi }
