# Changes that people make week by week: a name, values that both sides have, the old values and the new ones.
# The list was written before the table of harmless changes. Don't edit it to make a test pass.
- {name: a team label on all objects, new: {labels: {team: shop}}}
- {name: another cost center, old: {labels: {example.com/cost-center: "41"}}, new: {labels: {example.com/cost-center: "52"}}}
- {name: a label on the pods, new: {podLabels: {environment: production}}}
- {name: a label leaves the pods, old: {podLabels: {owner: anna}}}
- {name: an owner annotation on all objects, new: {annotations: {example.com/owner: shop@example.com}}}
- {name: an annotation on the pods, new: {podAnnotations: {example.com/ticket: OPS-1234}}}
- {name: a log parser for the pods, new: {podAnnotations: {fluentbit.io/parser: logfmt}}}
- {name: Karpenter leaves the pods alone, new: {podAnnotations: {karpenter.sh/do-not-disrupt: "true"}}}
- {name: a label on the client Service, new: {services: {client: {labels: {team: shop}}}}}
- {name: a sync wave for Argo CD, new: {annotations: {argocd.argoproj.io/sync-wave: "1"}}}
- {name: a higher memory limit, new: {resources: {limits: {memory: 2Gi}}}}
- {name: a higher memory request, new: {resources: {requests: {memory: 512Mi}}}}
- {name: a higher CPU request, new: {resources: {requests: {cpu: 500m}}}}
- {name: a lower CPU request, old: {resources: {requests: {cpu: 500m}}}, new: {resources: {requests: {cpu: 250m}}}}
- {name: the CPU limit goes, old: {resources: {limits: {cpu: 1}}}}
- name: twice the resources
  old: {resources: {requests: {cpu: 1, memory: 2Gi}, limits: {memory: 2Gi}}}
  new: {resources: {requests: {cpu: 2, memory: 4Gi}, limits: {memory: 4Gi}}}
- {name: more room for temporary files, new: {resources: {limits: {ephemeral-storage: 20Gi}}}}
- {name: a lower memory limit, old: {resources: {limits: {memory: 4Gi}}}, new: {resources: {limits: {memory: 2Gi}}}}
- {name: larger volumes, new: {storage: {size: 20Gi}}}
- {name: a toleration, new: {tolerations: [{key: dedicated, operator: Equal, value: databases, effect: NoSchedule}]}}
- name: a second toleration
  old: {tolerations: [{key: dedicated, operator: Exists}]}
  new: {tolerations: [{key: arm64, operator: Exists}, {key: dedicated, operator: Exists}]}
- {name: pods prefer different zones, new: {antiAffinity: {zone: soft}}}
- {name: a priority class, new: {priorityClassName: databases}}
- {name: Raft's debug log on, new: {rqlite: {raft: {logLevel: DEBUG}}}}
- {name: Raft's debug log off, old: {rqlite: {raft: {logLevel: DEBUG}}}}
- {name: snapshots more often, new: {rqlite: {raft: {snapshotThreshold: 4096}}}}
- {name: larger batches of queued writes, new: {rqlite: {writeQueue: {batchSize: 256}}}}
- {name: a restart, old: {revision: "1"}, new: {revision: "2"}}
- {name: five voters, new: {replicas: 5}}
- {name: three voters again, old: {replicas: 5}}
- {name: a pool of readers, new: {readers: {replicas: 2}}}
- {name: more readers, old: {readers: {replicas: 2}}, new: {readers: {replicas: 4}}}
- {name: fewer readers, old: {readers: {replicas: 4}}, new: {readers: {replicas: 2}}}
- name: the autoscaler may add more readers
  old: {readers: {autoscaling: {minReplicas: 2, maxReplicas: 4, targetCPUUtilizationPercentage: 70}}}
  new: {readers: {autoscaling: {minReplicas: 2, maxReplicas: 8, targetCPUUtilizationPercentage: 70}}}
- {name: a patch version, old: {image: {tag: 10.2.6}}, new: {image: {tag: 10.2.7}}}
- name: a minor version with backups
  both: {backup: {scheduled: {schedule: "0 2 * * *"}}}
  old: {image: {tag: 10.1.0}}
  new: {image: {tag: 10.2.7}}
- name: a patch version of the exporter
  old: {metrics: {exporter: {enabled: true, image: {tag: v0.7.0}}}}
  new: {metrics: {exporter: {enabled: true, image: {tag: v0.7.1}}}}
- {name: metrics for Prometheus, new: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true}}}}
- name: alerts
  old: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true}}}
  new: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true}, alerts: {enabled: true}}}
- name: another threshold of an alert
  old: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true}, alerts: {enabled: true}}}
  new: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true}, alerts: {enabled: true, thresholds: {diskUsed: 90}}}}
- name: the dashboard
  old: {metrics: {exporter: {enabled: true}}}
  new: {metrics: {exporter: {enabled: true}, dashboard: {enabled: true}}}
- name: fewer scrapes
  old: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true}}}
  new: {metrics: {exporter: {enabled: true}, podMonitor: {enabled: true, interval: 60s}}}
- {name: nightly backups, new: {backup: {scheduled: {schedule: "0 2 * * *"}}}}
- name: backups at another hour
  old: {backup: {scheduled: {schedule: "0 2 * * *"}}}
  new: {backup: {scheduled: {schedule: "30 4 * * *"}}}
- name: more backups are kept
  old: {backup: {scheduled: {schedule: "0 2 * * *"}}}
  new: {backup: {scheduled: {schedule: "0 2 * * *", keep: 14}}}
- name: uploads more often
  old: {backup: {automatic: {s3: {bucket: shop, path: db.gz, region: eu-west-1}}}}
  new: {backup: {automatic: {s3: {bucket: shop, path: db.gz, region: eu-west-1}, interval: 5m}}}
- name: one more user
  old: {auth: {probePassword: p, memberPassword: m, users: [{username: app, password: a, permissions: [query, execute]}]}}
  new:
    auth:
      probePassword: p
      memberPassword: m
      users: [{username: app, password: a, permissions: [query, execute]}, {username: reports, password: r, permissions: [query]}]
- name: a user gets another password
  old: {auth: {probePassword: p, memberPassword: m, users: [{username: app, password: a, permissions: [query, execute]}]}}
  new: {auth: {probePassword: p, memberPassword: m, users: [{username: app, password: b, permissions: [query, execute]}]}}
- name: one more client may connect
  old: {networkPolicy: {clients: [{podSelector: {matchLabels: {app: shop}}}]}}
  new: {networkPolicy: {clients: [{podSelector: {matchLabels: {app: shop}}}, {podSelector: {matchLabels: {app: reports}}}]}}
- {name: more time to start, new: {startupProbe: {failureThreshold: 600}}}
