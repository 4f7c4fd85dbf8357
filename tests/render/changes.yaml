# Changes of the release `a` in `db`, with their consequences that aren't safe. plan_accounted.rs describes the fields.
# In pointers, POD is the spec of the pods and RQLITED their first container. No message may contain hunter2.
values:
  - &nightly {backup: {scheduled: {schedule: "0 2 * * *", keep: 30}}}
  - &uploads {backup: {automatic: {s3: {bucket: b, path: p, credentialsSecret: {name: keys}}}}}
  - &app {username: app, password: hunter2, permissions: [query, execute]}
  - &users {auth: {probePassword: p, memberPassword: m, users: [*app, {username: b, password: b, permissions: [query]}]}}
  - &shop {podSelector: {matchLabels: {app: shop}}}
  - &clients {networkPolicy: {clients: [*shop]}}
  - &open {auth: {openTo: all}}
  - &balancer {auth: {existingSecret: users}, services: {client: {type: LoadBalancer}}}
  - &local {storage: {storageClassName: local, localVolumes: {pathPrefix: /mnt/a-}}}
  - &exporter {metrics: {exporter: {enabled: true, allowAnyScraper: true}}}
  - &ca {apiVersion: v1, kind: ConfigMap, metadata: {name: ca}, data: {a: "1"}}
changes:
  # Labels and annotations
  - {is: safe, new: {podAnnotations: {acme.com/cost-center: "7", checksum/config: a, note: b}}}
  - {is: unknown-effect, says: "annotations[linkerd.io/inject]", new: {podAnnotations: {linkerd.io/inject: enabled, team: a}}}
  - {is: unknown-effect, new: {podAnnotations: {vault.hashicorp.com/agent-inject: "true"}}}
  - {is: unknown-effect, new: {podAnnotations: {k8s.v1.cni.cncf.io/networks: other}}}
  - {is: unknown-effect, new: {podAnnotations: {kubernetes.io/ingress-bandwidth: 1k}}}
  - {is: unknown-effect, new: {podLabels: {sidecar.istio.io/inject: "true"}}}
  - {is: unknown-effect, new: {podLabels: {aadpodidbinding: shop}}}
  - {is: unknown-effect, new: {annotations: {argocd.argoproj.io/hook: PreSync}}}
  - {is: unknown-effect, new: {annotations: {helm.sh/hook: pre-install}}}
  - {is: unknown-effect, new: {services: {client: {labels: {service.kubernetes.io/service-proxy-name: other}}}}}
  - {is: unknown-effect, says: "metadata.labels.app", both: *clients, new: {podLabels: {app: shop}}}
  - {is: new-warning unknown-effect, edit: [[StatefulSet/a, /spec/template/metadata/labels/rqchart~1pods-of, null]]}
  - {is: restart-needed unknown-effect, new: {serviceAccount: {annotations: {eks.amazonaws.com/role-arn: a}}}}
  - {is: unknown-effect, new: {revision: a, serviceAccount: {annotations: {eks.amazonaws.com/role-arn: a}}}}
  - {is: unknown-effect, edit: [[StatefulSet/a, /metadata/ownerReferences, [{apiVersion: v1, kind: ConfigMap, name: gone, uid: a}]]]}

  # Pods
  - {is: unknown-effect, says: resources, new: {resources: {requests: {memory: 8Mi}, limits: {memory: 8Mi}}}}
  - {is: unknown-effect, new: {resources: {limits: {cpu: 100m}}}}
  - {is: unknown-effect, new: {resources: {requests: {cpu: 64}}}}
  - {is: unknown-effect, new: {resources: {limits: {ephemeral-storage: 64Mi}}}}
  - {is: unknown-effect, edit: [[StatefulSet/a, RQLITED/resources, {limits: {memory: 512Gi}}]]}
  - {is: unknown-effect, edit: [[StatefulSet/a, RQLITED/resources/requests/nvidia.com~1gpu, 1]]}
  - {is: new-warning unknown-effect, old: {resources: {limits: {memory: 512Mi}}}, edit: [[StatefulSet/a, RQLITED/resources/limits/memory, 512Mi], [StatefulSet/a, RQLITED/resources/requests/memory, 1Gi]]}
  - {is: unknown-effect, says: nodeSelector, new: {nodeSelector: {zone: a}}}
  - {is: unknown-effect, old: {tolerations: [{key: a, operator: Exists}]}}
  - {is: unknown-effect, new: {tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 0}]}}
  - {is: stricter-placement, says: a node of its own, new: {antiAffinity: {host: hard}}}
  - {is: stricter-placement, says: a zone of its own, old: {antiAffinity: {host: hard}}, new: {antiAffinity: {host: hard, zone: hard}}}
  - {is: immutable-field stricter-placement, both: *nightly, new: {formation: parallel, antiAffinity: {host: hard}, nodeSelector: {kubernetes.io/os: linux}}}
  - {is: unknown-effect, new: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {}}]}}}}
  - {is: unknown-effect, new: {nodeSelector: {kubernetes.io/os: windows}}}
  - {is: safe, new: {antiAffinity: {host: none}, topologySpreadConstraints: []}}
  - {is: unknown-effect, new: {topologySpreadConstraints: [{topologyKey: rack, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]}}
  - {is: unknown-effect, new: {startupProbe: {failureThreshold: 1}}}
  - {is: unknown-effect, new: {terminationGracePeriodSeconds: 10}}
  - {is: unknown-effect, new: {minReadySeconds: 3600}}
  - {is: unknown-effect, new: {readinessGates: [{conditionType: example.com/never}]}}
  - {is: unknown-effect, says: "env[GOMEMLIMIT]", new: {extraEnv: [{name: GOMEMLIMIT, value: hunter2}]}}
  - {is: unknown-effect, says: (order), old: {extraEnv: [{name: A, value: a}, {name: B, value: $(A)}]}, new: {extraEnv: [{name: B, value: $(A)}, {name: A, value: a}]}}
  - {is: new-warning unknown-effect, edit: [[StatefulSet/a, RQLITED/env, [{name: PASSWORD, value: [hunter2]}]]]}
  - {is: unknown-effect, says: dnsPolicy, edit: [[StatefulSet/a, POD/dnsPolicy, Default]]}
  - {is: unknown-effect, edit: [[StatefulSet/a, /spec/persistentVolumeClaimRetentionPolicy/whenScaled, Retainx]]}
  - {is: new-warning unknown-effect, edit: [[Service/a-client, /spec/sessionAffinity, Sticky]]}
  - {is: unknown-effect, new: {extraInitContainers: [{name: tidy, image: busybox, volumeMounts: [{name: data, mountPath: /d}]}]}}
  - {is: unknown-effect, new: {extraContainers: [{name: metrics, image: busybox}]}}
  - {is: unknown-effect, new: {extraVolumes: [{name: more, secret: {secretName: missing}}]}}
  - {is: unknown-effect, edit: [[StatefulSet/a, POD/volumes/1/emptyDir, {sizeLimit: 1Ki}]]}
  - {is: new-error, edit: [[StatefulSet/a, POD/volumes/1, null]]}
  - {is: unknown-effect, new: {metrics: {exporter: {enabled: true, image: {tag: v9.9.9}}}}}
  - {is: unknown-effect, new: {metrics: {exporter: {enabled: true, resources: {requests: {memory: 1Mi}, limits: {memory: 1Mi}}}}}}
  - {is: safe, both: *users, new: *exporter}
  - {is: safe, old: *exporter}
  - {is: unknown-effect, new: *exporter, edit: [[ConfigMap/a-metrics, /data/config.yml, "modules: 1"]]}
  - {is: safe, both: {membership: {prune: true}}, new: {replicas: 5}}
  - {is: safe, new: {membership: {prune: true}}}
  - {is: unknown-effect, both: {membership: {prune: true}}, edit: [[Deployment/a-prune, RQLITED/env/1/value, "1"]]}

  # Images
  - {is: unknown-effect, new: {image: {registry: mirror.example.com}}}
  - {is: unknown-effect, old: {image: {tag: 10.2.6}}, new: {image: {repository: other/rqlite}}}
  - {is: unknown-effect, old: {image: {tag: 10.2.6}}, new: {image: {tag: 10.2.7-debug}}}
  - {is: unknown-effect, new: {image: {pullPolicy: Never}}}
  - is: unknown-effect
    both: {readers: {replicas: 1}}
    old: {image: {tag: 10.2.6}}
    edit: [[StatefulSet/a-readers, RQLITED/image, "docker.io/rqlite/rqlite:9.4.5"]]

  # Flags
  - {is: new-error unknown-effect, says: no flag -no-such-flag, edit: [[StatefulSet/a, RQLITED/args/-, -no-such-flag=hunter2]]}
  - {is: new-error unknown-effect, says: not a flag, edit: [[StatefulSet/a, RQLITED/args/-, hunter2]]}
  - {is: new-error unknown-effect, edit: [[StatefulSet/a, RQLITED/args/-, -raft-snap=many]]}
  - {is: new-error unknown-effect, edit: [[StatefulSet/a, RQLITED/args/-, -raft-heartbeat-timeout=5s]]}
  - {is: new-error, edit: [[StatefulSet/a, RQLITED/args/-, -raft-snap=many], [StatefulSet/a, RQLITED/args/-, -raft-snap=4096]]}
  - {is: unknown-effect, edit: [[StatefulSet/a, RQLITED/args/-, -raft-snap], [StatefulSet/a, RQLITED/args/-, "4096"]]}
  - {is: unknown-effect, edit: [[StatefulSet/a, RQLITED/args/-, -write-queue-capacity=-1]]}
  - {is: unknown-effect, says: "changing spec.template.spec.containers[rqlite].args.-write-queue-tx", new: {rqlite: {raft: {logLevel: DEBUG}, writeQueue: {transactional: true}}}}
  - {is: unknown-effect, new: {membership: {grace: 10s}}}
  - {is: safe, new: {membership: {grace: 1h}}}

  # Scripts and files
  - {is: unknown-effect, says: alive.sh, edit: [[ConfigMap/a-scripts, /data/alive.sh, exit 1]]}
  - {is: unknown-effect, edit: [[ConfigMap/a-scripts, /data/ask.sh, null]]}
  - {is: unknown-effect, edit: [[ConfigMap/a-scripts, /data/cluster.env, "SEEDS=1\nVOTERS=3\nMAX_VOTERS=5\nSET=a\nHEADLESS=a-headless\n"]]}
  - {is: unknown-effect, edit: [[ConfigMap/a-scripts, /data/cluster.env, "SEEDS=3\nVOTERS=3\nMAX_VOTERS=5\nSET=a\nHEADLESS=b\n"]]}
  - {is: unknown-effect, edit: [[ConfigMap/a-scripts, /data/cluster.env, "SEEDS=3\nVOTERS=3\nMAX_VOTERS=5\nSET=a\nHEADLESS=a-headless\nexit\n"]]}
  - {is: safe, new: {replicas: 7}}
  - {is: restart-needed unknown-effect, both: {extraObjects: [*ca], extraEnvFrom: [{configMapRef: {name: ca, optional: true}}]}, edit: [[ConfigMap/ca, /data/a, "2"]]}
  - {is: safe, both: {extraObjects: [*ca]}, edit: [[ConfigMap/ca, /data/a, "2"]]}
  - {is: unknown-effect, new: {cdc: {endpoint: "https://example.com"}}}

  # Users and TLS
  - {is: safe, both: {membership: {prune: true}}, old: *users, new: {auth: {probePassword: p, memberPassword: m, users: [*app, {username: b, password: b, permissions: [all]}]}}}
  - {is: protection-removed, says: a user is removed, both: *users, new: {auth: {users: [*app]}}}
  - {is: locked-out users-removed, says: without a password, both: *users, new: {auth: {anonymous: [query]}}}
  - {is: password-change, says: can't join, both: *users, new: {auth: {memberPassword: other}}}
  - {is: password-change, says: in any order, both: *users, new: {auth: {memberPassword: other, probePassword: another}}}
  - {is: unknown-effect, both: *users, old: {auth: {users: [*app]}}, new: {auth: {users: [{username: app, password: hunter2, permissions: [query]}]}}}
  - {is: unknown-effect, both: *users, edit: [[Secret/a-auth, /stringData/probe-password, hunter2]]}
  - {is: restart-needed unknown-effect, both: *users, edit: [[Secret/a-auth, /stringData/users.json, hunter2]]}
  - {is: locked-out users-removed, old: *users}
  - {is: protection-removed, old: {auth: {existingSecret: a}}, new: {auth: {existingSecret: b}}}
  - {is: client-tls-change client-tls-removed, old: {tls: {client: {secretName: a}}}}
  - {is: node-tls-change node-tls-removed, old: {tls: {node: {issuer: {name: a}}}}}
  - {is: unknown-effect, both: {tls: {node: {secretName: a, serverName: b}}}, new: {tls: {node: {serverName: c}}}}

  # Readers and budgets
  - {is: safe, both: {tls: {node: {issuer: {name: a}}}}, new: {readers: {replicas: 1}}}
  - {is: unknown-effect, both: {tls: {client: {secretName: a}}}, new: {readers: {replicas: 1}}}
  - {is: unknown-effect, new: {readers: {replicas: 1, nodeSelector: {pool: a}}}}
  - {is: unknown-effect, new: {readers: {replicas: 1, storage: {storageClassName: a}}}}
  - {is: unknown-effect, new: {readers: {replicas: 1, resources: {requests: {memory: 8Mi}, limits: {memory: 8Mi}}}}}
  - {is: protection-removed, new: {podDisruptionBudget: null}}
  - {is: protection-removed, edit: [[PodDisruptionBudget/a, /spec/maxUnavailable, 2]]}
  - {is: unknown-effect, edit: [[PodDisruptionBudget/a, /spec/maxUnavailable, 0]]}
  - {is: safe, old: {replicas: 1}}

  # Volumes
  - {is: safe, both: *local, new: {replicas: 5}}
  - {is: unknown-effect, both: *local, new: {storage: {localVolumes: {namePrefix: other}}}}
  - {is: stricter-placement, says: pinned to a node, both: *local, new: {storage: {localVolumes: {nodes: [a, b, c]}}}}
  - {is: volume-replaced, both: *local, old: {storage: {localVolumes: {nodes: [a, b, c]}}}, new: {storage: {localVolumes: {nodes: [a, b, d]}}}}

  # Backups
  - {is: fewer-backups, says: all but 1, both: *nightly, new: {backup: {scheduled: {keep: 1}}}}
  - {is: fewer-backups, says: suspended, both: *nightly, new: {backup: {scheduled: {suspend: true}}}}
  - {is: safe, both: *nightly, old: {backup: {scheduled: {suspend: true}}}}
  - {is: fewer-backups, says: less often, both: *nightly, new: {backup: {scheduled: {schedule: "@weekly"}}}}
  - {is: fewer-backups, says: less than a day, both: *nightly, new: {backup: {scheduled: {schedule: "* * * * *"}}}}
  - {is: safe, both: *nightly, new: {backup: {scheduled: {schedule: "@hourly"}}}}
  - {is: scheduled-backups-removed, says: scheduled backups end, old: *nightly}
  - {is: unknown-effect, both: *nightly, new: {backup: {scheduled: {activeDeadlineSeconds: 60}}}}
  - {is: backup-store, new: {backup: {scheduled: {schedule: "@daily", volume: {existingClaim: a}}}}}
  - {is: safe, both: *users, new: {auth: {backupPassword: b}, backup: {scheduled: {schedule: "@daily"}}}}
  - {is: backup-key, says: keep the Secret one, both: {backup: {scheduled: {schedule: "@daily", s3: {bucket: abc}}}}, old: {backup: {scheduled: {encryption: {secretName: one}}}}, new: {backup: {scheduled: {encryption: {secretName: two}}}}}
  - {is: init-sql-ignored, old: {initSql: {text: VACUUM}}, new: {initSql: {text: ANALYZE}}}
  - {is: resized-while-paused role-change, both: {paused: true, replicas: 7}, new: {maxVoters: 7}}
  - is: backup-encryption-removed
    both: {backup: {scheduled: {schedule: "@daily", s3: {bucket: a, credentialsSecret: {name: keys}}}}}
    old: {backup: {scheduled: {encryption: {secretName: key}}}}
  - is: backup-encryption-removed backup-store
    old: {backup: {scheduled: {schedule: "@daily", s3: {bucket: a, credentialsSecret: {name: keys}}, encryption: {secretName: key}}}}
    new: {backup: {scheduled: {schedule: "@daily"}}}
  - {is: automatic-backups-removed, says: automatic backups end, old: *uploads}
  - {is: automatic-backups-removed, says: automatic backups end, both: *uploads, new: {backup: {suspendAutomatic: true}}}
  - {is: fewer-backups, says: less often, both: *uploads, new: {backup: {automatic: {interval: 1h}}}}
  - {is: fewer-backups, says: only one, both: *uploads, old: {backup: {automatic: {timestamp: true}}}}
  - {is: unknown-effect, both: *uploads, new: {backup: {automatic: {s3: {bucket: other}}}}}
  - {is: unknown-effect, new: *uploads}

  # Network
  - {is: new-warning unknown-effect, says: port 4002, edit: [[NetworkPolicy/a, /spec/ingress/1, null]]}
  - {is: new-warning unknown-effect, says: DNS, edit: [[NetworkPolicy/a, /spec/egress, [{ports: [{port: 4001, endPort: 4002}]}]]]}
  - {is: network-policy-removed, edit: [[NetworkPolicy/a, /spec/ingress/-, {}]]}
  - {is: protection-removed, edit: [[NetworkPolicy/a, /spec/ingress/1/from/0/namespaceSelector, {}]]}
  - {is: network-policy-removed, edit: [[NetworkPolicy/a, /spec/policyTypes, [Egress]]]}
  - {is: network-policy-removed, old: {networkPolicy: {egress: {allowAll: false}}}}
  - {is: exposed, old: *clients}
  - {is: exposed, old: *clients, new: {networkPolicy: {clients: [*shop, {ipBlock: {cidr: 0.0.0.0/0}}]}}}
  - {is: unknown-effect, new: *clients}
  - {is: unknown-effect, old: {networkPolicy: {enabled: false}}}
  - {is: new-warning unknown-effect, says: matches no pods, edit: [[Service/a-client, /spec/selector/tier, db]]}
  - {is: new-warning unknown-effect, says: has no selector, edit: [[Service/a-client, /spec/selector, null]]}
  - {is: new-warning unknown-effect, says: HTTP port, edit: [[Service/a-client, /spec/ports/0/targetPort, raft]]}
  - {is: new-warning unknown-effect, says: HTTP port, edit: [[Service/a-client, /spec/ports/0/targetPort, 4002]]}
  - {is: new-warning unknown-effect, says: HTTP port, edit: [[Service/a-client, /spec/ports/0/protocol, UDP]]}
  - {is: new-warning unknown-effect, says: HTTP port, edit: [[StatefulSet/a, RQLITED/ports/0/containerPort, 4003]]}
  - {is: port-change, edit: [[Service/a-client, /spec/ports/0/port, 80]]}
  - {is: unknown-effect, new: {services: {client: {internalTrafficPolicy: Local}}}}
  - {is: open-to-outside, both: *open, new: {services: {client: {type: NodePort}}}}
  - {is: open-to-outside, both: *open, new: {services: {client: {externalIPs: [192.0.2.1]}}}}
  - {is: open-to-outside, both: *open, new: {services: {perPod: {enabled: true, type: LoadBalancer}}}}
  - {is: exposed, both: *balancer, old: {services: {client: {loadBalancerSourceRanges: [10.0.0.0/8]}}}}
  - {is: exposed, both: *balancer, old: {services: {client: {annotations: {networking.gke.io/load-balancer-type: Internal}}}}}
  - {is: open-to-outside, both: *open, new: {ingress: {hosts: [{host: db.example.com}]}}}
  - {is: access-change, both: *open, old: {ingress: {hosts: [{host: db.example.com}]}}}

  # Objects of others
  - is: safe
    add:
      - {apiVersion: v1, kind: Secret, metadata: {name: web}, stringData: {url: a-client}}
      - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, selector: {app: web}}}
      - {apiVersion: batch/v1, kind: Job, metadata: {name: web}, spec: {template: {spec: {containers: [{name: a, image: b}]}}}}
      - {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web}, spec: *shop}
      - {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: all, namespace: web}, spec: {podSelector: {}}}
      - {apiVersion: example.com/v1, kind: Topic, metadata: {name: orders}, spec: {partitions: 3}}
  - {is: unknown-effect, add: [{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: all}, spec: {podSelector: {}}}]}
  - {is: unknown-effect, add: [{apiVersion: v1, kind: ResourceQuota, metadata: {name: small}, spec: {hard: {pods: 1}}}]}
  - {is: unknown-effect, add: [{apiVersion: v1, kind: Namespace, metadata: {name: db, labels: {istio-injection: enabled}}}]}
  - {is: open-to-outside, add: [{apiVersion: v1, kind: Service, metadata: {name: door}, spec: {type: NodePort, ports: [{port: 4001}], selector: {rqchart/pods-of: a}}}]}
  - {is: open-to-outside, add: [{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: door}, spec: {defaultBackend: {service: {name: a-client, port: {number: 4001}}}}}]}
  - {is: unknown-effect, both: {auth: {existingSecret: users}}, add: [{apiVersion: v1, kind: Secret, metadata: {name: users}}]}
  - is: unknown-effect
    add:
      - apiVersion: batch/v1
        kind: Job
        metadata: {name: tidy}
        spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: b}], volumes: [{name: d, persistentVolumeClaim: {claimName: data-a-0}}]}}}
  - is: unknown-effect
    add:
      - apiVersion: v1
        kind: Pod
        spec: {containers: [{name: a, image: b}]}
        metadata: {name: debug, labels: {app.kubernetes.io/component: database, app.kubernetes.io/instance: a, app.kubernetes.io/name: rqlite}}
