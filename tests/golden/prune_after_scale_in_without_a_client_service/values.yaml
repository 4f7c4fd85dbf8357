membership:
  grace: null
  prune: true
services:
  client:
    enabled: false
image:
  registry: mirror.example.com:5000
  tag: 10.2.6
  pullSecrets: [mirror]
tolerations:
  - key: dedicated
    operator: Equal
    value: storage
    effect: NoSchedule
nodeSelector:
  disk: ssd
