# Each place that takes text from a user, named by a token of the form that the place takes. The tests put hostile text
# into all of them.
replicas: 3
membership:
  prune: true
image:
  registry: tagx01
  repository: rqlite
  tag: tagx02
  pullSecrets: [dnsx01]
storage:
  storageClassName: dnsx02
  labels:
    keyx01: labelx01
  annotations:
    keyx02: freex01
  volumeAttributesClassName: dnsx16
  selector:
    matchLabels:
      keyx21: labelx10
    matchExpressions:
      - key: keyx22
        operator: NotIn
        values: [labelx11]
  localVolumes:
    namePrefix: dnsx03
    pathPrefix: /pathx01
    nodes: [dnsx91, dnsx92, dnsx93]
services:
  client:
    name: servicex01
    type: LoadBalancer
    loadBalancerClass: keyx16
    appProtocol: keyx17
    labels:
      keyx03: labelx02
    annotations:
      keyx04: freex02
  headless:
    labels:
      keyx05: labelx03
    annotations:
      keyx06: freex03
  perPod:
    enabled: true
    appProtocol: keyx18
    annotations:
      keyx07: "freex04 {pod} freex05"
ingress:
  className: dnsx09
  hosts:
    - host: servicex03
      paths:
        - path: /api-pathx03
  tls:
    - secretName: dnsx10
      hosts: [servicex03]
  labels:
    keyx22: labelx12
  annotations:
    keyx23: freex24
gateway:
  httpRoute:
    parentRefs:
      - name: dnsx11
        namespace: dnsx12
        sectionName: dnsx13
    hostnames: [servicex04]
    paths:
      - path: /api-pathx04
    labels:
      keyx24: labelx13
    annotations:
      keyx25: freex26
  tlsRoute:
    parentRefs:
      - name: dnsx14
    hostnames: [servicex05]
    labels:
      keyx26: labelx14
    annotations:
      keyx27: freex28
networkPolicy:
  clients:
    - podSelector:
        matchLabels:
          keyx19: labelx09
        matchExpressions:
          - key: keyx20
            operator: In
            values: [labelx10]
  labels:
    keyx21: labelx11
topologySpreadConstraints:
  - topologyKey: keyx08
    matchLabelKeys: [keyx23]
nodeSelector:
  keyx09: labelx04
tolerations:
  - key: keyx10
    operator: Equal
    value: labelx05
affinity:
  nodeAffinity:
    fieldx01:
      - key: freex06
        values: [freex07, other, freex08]
priorityClassName: dnsx04
schedulerName: dnsx11
runtimeClassName: dnsx12
hostAliases:
  - ip: 10.0.0.1
    hostnames: [dnsx13.example.com] # a member of the cluster is refused
dnsConfig:
  searches: [dnsx14]
readinessGates:
  - conditionType: keyx20
startupProbe:
  handler:
    httpGet:
      path: freex09
      port: http
      httpHeaders:
        - name: freex10
          value: freex11
livenessProbe:
  handler:
    exec:
      command: [freex12, freex13]
lifecycle:
  preStop:
    exec:
      command: [freex47, freex48]
podSecurityContext:
  seccompProfile:
    type: Localhost
    localhostProfile: p-freex14
  appArmorProfile:
    type: Localhost
    localhostProfile: p-freex49
  sysctls:
    - name: kernel.shm_rmid_forced
      value: freex50
securityContext:
  capabilities:
    add: [freex15]
    drop: [freex16]
serviceAccount:
  name: dnsx05
  annotations:
    keyx11: freex17
labels:
  keyx12: labelx06
annotations:
  keyx13: freex18
podLabels:
  keyx14: labelx07
podAnnotations:
  keyx15: freex19
extraArgs: [-raft-log-level=flagx01]
extraEnv:
  - name: envx01
    value: freex20
  - name: FROM
    valueFrom:
      secretKeyRef:
        name: freex21
        key: freex22
extraEnvFrom:
  - prefix: envx02
    configMapRef:
      name: dnsx15
extraVolumes:
  - name: dnsx06
    hostPath:
      path: freex23
extraVolumeClaimTemplates:
  - name: dnsx17x
    labels:
      keyx24: labelx12
    annotations:
      keyx25: freex51
    spec:
      fieldx11: [freex52]
extraVolumeMounts:
  - name: dnsx06
    mountPath: /pathx02
    subPath: part # a path: what leaves the volume is refused
extraContainers:
  - name: dnsx07
    image: freex25
    fieldx02:
      - - [freex27, { fieldx03: freex29 }]
extraInitContainers:
  - name: dnsx08x
    args: ["prefix freex30", "freex31 suffix"]
    nothing: null
extraObjects:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: dnsx09
      namespace: dnsx10
      labels:
        keyx16: labelx09
      annotations:
        keyx17: freex32
      fieldx04: [freex33]
    data:
      fieldx05: freex34
    fieldx09: [[freex36, { fieldx10: freex38 }], null, 1.5]
patches:
  - kind: StatefulSet
    merge:
      metadata:
        annotations:
          keyx18: freex39
      spec:
        template:
          spec:
            containers:
              - name: rqlite
                env:
                  - name: prefix freex40 # merged by it, so it must be no other one
                    value: freex41
              - name: prefix freex42
                fieldx06: [freex43, { fieldx07: freex44 }]
  - kind: Service
    json:
      - op: add
        path: /metadata/annotations/keyx19
        value: freex45
      - op: add
        path: /metadata/fieldx
        value: { fieldx08: [freex46] }
nameOverride: labelx08
fullnameOverride: servicex02
auth: { openTo: all }
