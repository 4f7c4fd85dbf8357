//! Every code of a finding: its stable name, why it is reported, how to fix it, and examples.
//!
//! It is a part of the table of all ids. A test produces each code from its examples.

use super::code::codes;

codes! {
    InvalidUtf8 "invalid-utf8" {
        because "A values file is neither UTF-8 text, nor UTF-16 text with a byte order mark."
        fix "Save the file as UTF-8. Put values that need other bytes into a Secret."
        Error Command r"printf 'clusterDomain: \377' | rqchart lint -f -"
    }
    YamlSyntax "yaml-syntax" {
        because "A values file, or the JSON of --set-json, can't be parsed. Nothing after the reported position was read."
        fix "Check the reported line and the one before it for an unclosed bracket or quote, a tab, or wrong indentation."
        Error Values "replicas: [3\n"
    }
    YamlLimit "yaml-limit" {
        because "A values file is nested more than 100 levels deep, has more than a million values, or has more than 1,000 findings. Values that aliases repeat count too. Such files can exhaust memory."
        fix "No valid values need this. Find out where the file comes from."
        Error Command r"{ printf 'labels: '; printf '[%.0s' $(seq 101); } | rqchart lint -f -"
    }
    DuplicateKey "duplicate-key" {
        because "A mapping has the same key twice. Helm silently uses the last one; rqchart doesn't guess which one you meant."
        fix "Remove one of them."
        Error Values "replicas: 3\nreplicas: 5\n"
    }
    AmbiguousScalar "ambiguous-scalar" {
        because "YAML 1.1 (Helm, kubectl, Ansible) and YAML 1.2 read this unquoted value differently, for example `yes`, `012` or `1_000`."
        fix "Put it in quotes if it is text. Otherwise write what you mean, such as `true`, `10` or `1000`."
        Error Values "membership:\n  prune: yes\n"
    }
    UnsupportedYaml "unsupported-yaml" {
        because "A values file uses YAML features that have no meaning here: a custom tag, a key that isn't a string, or a merge key (`<<`) whose value isn't a mapping."
        fix "Remove the tag, put the key in quotes, or write the merged keys out."
        Error Values "labels: !team { team: data }\n"
    }
    NotAMapping "not-a-mapping" {
        because "The top level of the values is a list or a single value."
        fix "Write a mapping of keys, such as `replicas: 3`."
        Error Values "- replicas: 3\n"
    }
    SetSyntax "set-syntax" {
        because "An argument of --set or a related flag can't be parsed, or its result is probably not what you meant."
        fix "The syntax is Helm's: `a.b=1,list={x,y},list[0]=z`, with `\\` before a comma or dot that belongs to a key or value. For an empty list use `--set-json 'list=[]'`."
        Error Command "rqchart lint --set replicas"
        Warning Command "rqchart lint --set 'securityContext.capabilities.drop={}'"
    }
    InvalidLink "invalid-link" {
        because "A link can't be opened: it is incomplete or was changed, this rqchart doesn't know its version, or it is too large to come from rqchart."
        fix "Copy the whole link again, or ask for the values file."
        Error Command "rqchart lint --from-link v=9"
    }
    LeftOut "left-out" {
        because "A link has no secrets, and only the free texts that its sender has chosen, because browsers and chat programs keep links. This link leaves out some values. `apply` and `plan` refuse it, and other commands render without these values."
        fix "Ask the sender, and add the values with `-f` or `--set`. To go on without them, add `--allow left-out`."
        Warning Command "rqchart lint --from-link v=1,s=FcoxCoAwDAXQu_xZ6N5TCI7iEG3QglppUhVK7l46veVVvHQWFvgKKnp0-Y-i8d4n3jIrPAhmA9IVVTnAz3C9uienlUcS-VIOWKwB"
    }
    ScalarOverMap "scalar-over-map" {
        because "A later values file or flag replaces a mapping with a list or a single value, or the other way round. Helm drops one of the two; rqchart refuses."
        fix "To remove an earlier value, set its key to null."
        Error Command "rqchart lint --set image.tag=10.2.7 --set image=rqlite"
    }
    ListReplaced "list-replaced" {
        because "An index such as `--set list[2]=x` sets an entry of a list that doesn't exist yet, or leaves a gap in it."
        fix "Start at index 0, or write the whole list: `--set 'list={x,y}'`."
        Error Command "rqchart lint --set 'extraArgs[1]=-fk=true'"
    }
    UnknownKey "unknown-key" {
        because "There is no setting with this name."
        fix "Check the spelling: the hint names a similar setting if there is one. `rqchart show values` lists all settings."
        Error Values "replica: 3\n"
    }
    WrongType "wrong-type" {
        because "The value has the wrong type, for example text where a number is expected."
        fix "`rqchart explain SETTING` shows the type and an example."
        Error Values "replicas: three\n"
    }
    InvalidValue "invalid-value" {
        because "The value has the right type, but the setting doesn't accept it, alone or together with other settings."
        fix "The message names the expected form; `rqchart explain SETTING` has an example."
        Error Values "storage:\n  size: 10 gigabytes\n"
        Warning Values "backup:\n  scheduled: { schedule: \"@daily\", timeZone: Nowhere/Here }\n"
    }
    OutOfRange "out-of-range" {
        because "A number is smaller or larger than the setting allows, or a list is too long."
        fix "Stay within the limits that the message names."
        Error Values "replicas: 0\n"
        Warning Values "hostUsers: false\npodSecurityContext:\n  runAsUser: 100000\n"
    }
    MissingKey "missing-key" {
        because "A required key is missing."
        fix "Add the key that the message names."
        Error Values "tls:\n  client: {}\n"
        Warning Values "backup:\n  automatic:\n    s3: { bucket: copies, path: db.sqlite, endpoint: \"https://store.example.com\" }\n"
    }
    InvalidName "invalid-name" {
        because "Kubernetes or rqlited would refuse a name: that of the release, its namespace or an object, a label or annotation key, or a pod address that starts with `http`, which rqlited takes for a URL."
        fix "Names of releases and namespaces have at most 63 lower-case letters, digits and dashes. Keys have letters, digits, `-`, `_` and `.`, with at most one prefix before a `/`: `example.com/team`."
        Error Command "rqchart lint My_Database"
    }
    NameTooLong "name-too-long" {
        because "A name that is derived from the release name is longer than Kubernetes allows. A StatefulSet's name has at most 52 characters, because Kubernetes appends 11 to make a label of at most 63. A Service's name has at most 63."
        fix "Set fullnameOverride, or the name in the message, to something shorter."
        Error Values "fullnameOverride: a-database-of-the-department-for-very-long-descriptions\n"
    }
    NameClash "name-clash" {
        because "Two things of the same kind would have the same name, address or port, so one would overwrite or hide the other. That includes the backups of two releases in one bucket."
        fix "Rename one of them."
        Error Values "services:\n  client: { name: db }\n  headless: { name: db }\n"
        Warning Values "extraContainers:\n  - { name: proxy, image: envoy, ports: [{ name: http, containerPort: 8080 }] }\nnetworkPolicy: { ingress: [{}] }\n"
    }
    EvenVoters "even-voters" {
        because "An even number of voters survives no more failures than one voter fewer: 4 survive the loss of one, as 3 do. The extra voter is only one more node that can fail."
        fix "Use an odd number."
        Warning Values "replicas: 4\n"
    }
    SingleVoter "single-voter" {
        because "With one voter, every restart is an outage, and a lost disk is lost data."
        fix "This is fine for development. Otherwise use three."
        Warning Values "replicas: 1\n"
    }
    EphemeralStorage "ephemeral-storage" {
        because "The database is in an emptyDir, so a pod that is deleted or moved loses its copy. If a majority of the pods is lost at once, the data is gone."
        fix "Set storage.ephemeral to false, unless you can afford to lose the data."
        Warning Values "storage:\n  ephemeral: true\n"
    }
    CopiedVolumes "copied-volumes" {
        because "storage.dataSourceRef fills every new volume with the data of one member of a cluster. The members' names and addresses are part of that data, so a release with another name or namespace never elects a leader. Rows that this member hadn't received yet are missing."
        fix "Remove the setting when the pods are Ready, or replicas that you add later start with the same old data. Kubernetes accepts the change only for a new StatefulSet."
        Warning Values "storage:\n  dataSourceRef: { apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: monday }\n"
    }
    GraceTooShort "grace-too-short" {
        because "The leader removes a member that stays away for longer than membership.grace. An ordinary restart can take more than 60 s, above all where DNS caches for 30 s."
        fix "Use 90s or more."
        Warning Values "membership:\n  grace: 30s\n"
    }
    TerminationTooShort "termination-too-short" {
        because "rqlited stores a snapshot before it exits. A pod that is killed before that must restore its whole database at the next start, which takes minutes if it is large. And rqlited must keep serving for 3 s, until Services no longer send to it."
        fix "Allow 90 s, or more for a large database. Make sure that preStop takes 3 s, but only a small part of that time."
        Warning Values "terminationGracePeriodSeconds: 10\n"
    }
    ScaleInManual "scale-in-manual" {
        because "Nothing removes the members whose pods were deleted by scaling in. They remain voters, so each time fewer failures are enough to stop all writes."
        fix "Set membership.grace or membership.prune. Otherwise remove the members with `.remove` in the rqlite shell each time."
        Warning Values "membership:\n  grace: null\n"
    }
    RecoveryAsked "recovery-asked" {
        because "membership.recovery keeps the data of one pod and removes all other members when that pod starts. Use it only when a majority of the disks is lost for good."
        fix "Delete the pod that the message names, wait until all pods are Ready, then remove the setting. Each disk takes part in each attempt only once."
        Warning Values "membership:\n  recovery: { survivor: 2, attempt: \"2026-05-01\" }\n"
    }
    ReservedArgument "reserved-argument" {
        because "An entry of extraArgs sets a flag that rqchart sets itself: because it differs per pod (identity, addresses, joining, bootstrapping), because a setting has already set it, or because probes and scripts need to know it too (users, certificates). Changing it here breaks the cluster."
        fix "Use the setting that the hint names, or remove the entry."
        Error Values "extraArgs: [-bootstrap-expect=1]\n"
    }
    Contradiction "contradiction" {
        because "Two settings contradict each other, or one keeps the other from working."
        fix "Remove one of them, or add what the hint names."
        Error Values "tls:\n  client:\n    secretName: rqlite-tls\n    issuer: { name: internal }\n"
        Warning Values "auth: { existingSecret: users }\ntls:\n  client: { secretName: rqlite-tls }\ngateway:\n  httpRoute: { parentRefs: [{ name: public }] }\n"
    }
    RestoreOwnBackup "restore-own-backup" {
        because "restore names the object that backup.automatic writes. It doesn't exist before the first upload, so the first install can't download it. With restore.continueOnFailure, the cluster would start empty after any failed download and then overwrite the last backup. With backup.automatic.timestamp, uploads have other names and this one is never found. Or restore names a backup of backup.scheduled, whose job deletes the oldest ones."
        fix "Install without restore and add it after the first upload, or name a backup that is neither overwritten nor deleted."
        Warning Values "backup:\n  automatic:\n    s3: { bucket: copies, path: db.sqlite.gz }\nrestore:\n  s3: { bucket: copies, path: db.sqlite.gz }\n"
        Error Values "backup:\n  automatic:\n    s3: { bucket: copies, path: db.sqlite.gz }\nrestore:\n  continueOnFailure: true\n  s3: { bucket: copies, path: db.sqlite.gz }\n"
    }
    OpenAccess "open-access" {
        because "Anyone who can reach rqlite can do everything, or more than check its state."
        fix "Add users in auth, and allow only ready and status in auth.anonymous. The hint names the line that accepts the risk instead."
        Warning Values "networkPolicy: { enabled: false }\n"
        Error Values "services:\n  client: { type: LoadBalancer }\n"
    }
    PlainPasswords "plain-passwords" {
        because "An Ingress, a load balancer or a node port has no certificate, so passwords cross the network unencrypted."
        fix "Set a certificate in ingress.tls, or in tls.client for a Service. If TLS ends at a load balancer, set the annotation that your cloud uses for that."
        Warning Values "auth: { existingSecret: users }\ningress:\n  hosts: [{ host: db.example.com }]\n"
    }
    UnknownFlag "unknown-flag" {
        because "rqlited, or the version in image.tag, doesn't know a flag or its value. It would exit at once, in every pod, and at every restart."
        fix "Check the spelling: the hint names a similar flag if there is one. Otherwise remove the flag, or use a version that has it."
        Error Values "extraArgs: [-raft-timeout=1s]\n"
    }
    UntriedVersion "untried-version" {
        because "rqchart's failure tests (drills) were not run with this version of rqlite, and the pods' scripts may not work with it. rqchart doesn't know the flags of newer versions."
        fix "Leave image.tag unset, or try that version first with `rqchart test`. The versions that were tested are in docs/compatibility.md."
        Warning Values "image:\n  tag: 9.4.1\n"
    }
    ReservedName "reserved-name" {
        because "An extra environment variable, volume, container, label or user has a name that rqchart already uses."
        fix "Choose another name."
        Error Values "extraContainers:\n  - { name: rqlite, image: busybox }\n"
    }
    DisruptionUnsafe "disruption-unsafe" {
        because "The PodDisruptionBudget (PDB) allows more voters to be evicted at once than the cluster can lose: a node drain would stop all writes."
        fix "Remove podDisruptionBudget from your values. Its default fits the number of voters."
        Error Values "podDisruptionBudget:\n  maxUnavailable: 2\n"
    }
    DrainBlocked "drain-blocked" {
        because "The PodDisruptionBudget (PDB) allows no eviction. Draining a node that runs one of the pods blocks forever, and so does every node upgrade."
        fix "Remove podDisruptionBudget from your values, or allow one pod to be evicted."
        Warning Values "podDisruptionBudget:\n  minAvailable: 3\n"
    }
    VolumeOwner "volume-owner" {
        because "New volumes belong to root. Kubernetes gives them to the pods' group (fsGroup), but not folders on the node itself (hostPath). rqlited runs as another user and couldn't write to them, so the pods would exit at once."
        fix "Keep the default of podSecurityContext.fsGroup. For storage.localVolumes, create the folders first and give them to the pods' user, or run as root on a test cluster."
        Warning Values "podSecurityContext:\n  fsGroup: null\n"
    }
    KubernetesField "kubernetes-field" {
        because "Some settings go to Kubernetes unchanged, such as containers, volumes and an affinity. One of them has a field that Kubernetes 1.37 doesn't know, lacks a required field, or has a value of the wrong type. The API server or kubectl refuses the whole object."
        fix "Correct the field. `kubectl explain statefulset.spec.template.spec` shows all fields. If yours belongs to a newer Kubernetes, keep it."
        Warning Values "extraContainers:\n  - name: proxy\n    images: envoy\n"
    }
    SingleFault "single-fault" {
        because "A simulation of these values shows that a single failure or a routine operation stops all writes for long, leaves the cluster without a leader, or loses rows."
        fix "Three voters on separate nodes survive each of them. `rqchart simulate` plays the scenario in the message and explains the result."
        Warning Values "podDisruptionBudget: null\n"
    }
    ProbeFails "probe-fails" {
        because "A custom probe, or the health check of a load balancer, fails although the node is healthy. A load balancer asks for `/`, which rqlited answers with a redirect. The kubelet sends no password or certificate, and uses HTTP or HTTPS as the handler says. `/readyz` fails on every node while there is no leader, so as a liveness probe it restarts nodes during an election."
        fix "For a load balancer, see docs/traffic.md. Otherwise remove the handler: the chart's own probes have the credentials. Or set `scheme: HTTPS` if tls.client is set, allow ready in auth.anonymous, and use `/readyz?noleader`."
        Error Values "tls:\n  client: { secretName: rqlite-tls }\nstartupProbe:\n  handler: { httpGet: { path: \"/readyz?noleader\", port: http } }\n"
        Warning Values "livenessProbe:\n  handler: { httpGet: { path: /readyz, port: http } }\n"
    }
    HardAntiAffinity "hard-anti-affinity" {
        because "With `hard`, a replica that finds no node or zone of its own stays Pending forever. With `DoNotSchedule`, a pod stays Pending while its zone is down, and in an ordered formation no later pod is replaced meanwhile."
        fix "Use `soft`, or have at least as many nodes or zones as replicas. With `DoNotSchedule`, set formation to parallel."
        Warning Values "antiAffinity:\n  zone: hard\n"
    }
    InvalidQuantity "invalid-quantity" {
        because "An amount makes no sense here: a storage size of zero or without a unit, a limit below its request, a part of a byte (`m` is a thousandth, `M` a million), hundreds of CPUs, a limit in which rqlited can't start, or too little room for a backup."
        fix "Give sizes a unit, make limits at least as large as requests, and use whole bytes."
        Error Values "resources:\n  requests: { memory: 2Gi }\n  limits: { memory: 2G }\n"
        Warning Values "storage:\n  size: 1.3Gi\n"
    }
    UnusedValue "unused-value" {
        because "The setting has no effect together with the others."
        fix "Remove it, or set the one that it depends on."
        Error Values "services:\n  client: { nodePort: 30001 }\n"
        Warning Values "readers:\n  podLabels: { team: data }\n"
    }
    UnknownPlaceholder "unknown-placeholder" {
        because "A word in braces looks like a placeholder but isn't one, so it is kept as text."
        fix "Use `{ordinal}` for a pod's number and `{pod}` for its name."
        Warning Values "services:\n  perPod:\n    enabled: true\n    annotations: { example.com/host: \"{name}.example.com\" }\n"
    }
    KubernetesTooOld "kubernetes-too-old" {
        because "The setting needs a newer Kubernetes than the one that you render for (`--kube-version`). An older API server refuses the object or drops the field."
        fix "Remove the setting, or pass your cluster's version."
        Error Command "rqchart lint --kube-version 1.30 --set services.client.trafficDistribution=PreferClose"
        Warning Values "rqlite:\n  extensions:\n    - image: { reference: registry.example.com/extensions:1, path: /vec.so }\n"
    }
    ApiMissing "api-missing" {
        because "An object is of a kind that the cluster doesn't have, according to `--api-versions`. Without that flag, nothing is checked."
        fix "Install the operator or CRDs that provide the kind, or remove the setting that needs it."
        Error Command "rqchart lint --api-versions apps/v1 --set auth.existingSecret=users,gateway.httpRoute.parentRefs[0].name=public"
    }
    BlockedPort "blocked-port" {
        because "The NetworkPolicy blocks traffic that a setting needs: nobody can reach a port of extraContainers or of a service mesh, or the pods can't reach an endpoint or a store. Blocked DNS is an error, because then no pod finds another."
        fix "Add a rule to networkPolicy.ingress for the port (or remove the port if only the pod itself uses it), or to networkPolicy.egress.rules. For a service mesh, see docs/traffic.md."
        Warning Values "extraContainers:\n  - { name: exporter, image: exporter, ports: [{ containerPort: 9000 }] }\n"
        Error Values "networkPolicy:\n  egress: { allowAll: false, dnsPorts: [] }\n"
    }
    UnboundedQueue "unbounded-queue" {
        because "cdc.transmitMaxRetries isn't set, so rqlited retries forever. While the endpoint is down, changes queue up on the disk of every voter; a node with a full disk stops. From rqlite 10.3.7 on, the same happens with users but without `-cdc-as`, which the chart sets only if image.tag is a version."
        fix "Set a number of retries and accept that changes are lost after that. Or keep free space on the volumes and an alert on the queue."
        Warning Values "cdc: { endpoint: \"https://changes.example.com\" }\n"
    }
    PatchTarget "patch-target" {
        because "A patch names an object that isn't rendered: its kind or name is misspelt, or no setting renders it. Patches don't apply to extraObjects."
        fix "Check the hint for the names that are rendered."
        Error Values "patches:\n  - kind: Service\n    name: rqlite-reader\n    merge: {}\n"
    }
    PatchFailed "patch-failed" {
        because "A patch can't be applied: a JSON patch has a path that doesn't exist or a failing `test`, or an entry of a merged list lacks the key that identifies it."
        fix "Compare the path with the output of `rqchart template` without the patch."
        Error Values "patches:\n  - kind: StatefulSet\n    json: [{ op: remove, path: /spec/nothing }]\n"
    }
    PatchIdentity "patch-identity" {
        because "A patch changes something that the pods' scripts rely on: the names of objects, the StatefulSet's selector, Service or replicas, the command, arguments or mounts of the rqlite container, or how pods find each other. That can start a second cluster (split brain), lose members, data or passwords, or be refused by Kubernetes. Arguments are replaced as a whole list, so those that the patch leaves out are lost."
        fix "Use the setting that the hint names. Only wrapping the start script in another command is a warning."
        Error Values "patches:\n  - kind: StatefulSet\n    merge: { spec: { replicas: 5 } }\n"
        Warning Values "patches:\n  - kind: StatefulSet\n    json: [{ op: add, path: /spec/template/spec/containers/0/command/0, value: /bin/tini }]\n"
    }
    DanglingReference "dangling-reference" {
        because "An object refers to another object, volume, port or Service that doesn't exist, or that kustomize has renamed. In extraObjects this is a warning, because the target may exist outside of this release."
        fix "Correct the name, or add what it refers to."
        Error Values "extraVolumeMounts:\n  - { name: nowhere, mountPath: /mnt }\n"
        Warning Values "extraObjects:\n  - apiVersion: v1\n    kind: Service\n    metadata: { name: metrics }\n    spec:\n      selector: { app.kubernetes.io/name: rqlite }\n      ports: [{ port: 80, targetPort: metrics }]\n"
    }
    SelectorMismatch "selector-mismatch" {
        because "A selector doesn't match the pods that it is meant for. In extraObjects this is a warning, because it may be meant for pods outside of this release."
        fix "Use the labels that `rqchart template` gives the pods."
        Error Values "patches:\n  - kind: Service\n    name: rqlite-client\n    merge: { spec: { selector: { app: database } } }\n"
        Warning Values "extraObjects:\n  - apiVersion: v1\n    kind: Service\n    metadata: { name: metrics }\n    spec:\n      selector: { app: database }\n      ports: [{ port: 80 }]\n"
    }
    DuplicateObject "duplicate-object" {
        because "Two rendered objects have the same kind, namespace and name, or two parts of a pod have the same name. The second would overwrite the first. Only hooks of different events can share a name."
        fix "Rename one of them."
        Error Values "extraObjects:\n  - apiVersion: v1\n    kind: Service\n    metadata: { name: rqlite-client }\n    spec: { type: ExternalName, externalName: db.example.com }\n"
    }
    InvalidManifest "invalid-manifest" {
        because "A rendered document isn't a Kubernetes object: it isn't YAML, lacks apiVersion, kind, metadata.name or its namespace, or is larger than Kubernetes allows. In manifests of -f, it can also have an unknown field, a wrong type or a repeated entry, which server-side apply refuses."
        fix "Correct the object in its file, in extraObjects, or in the template of your own chart."
        Error Command "echo '{ apiVersion: v1, kind: Service }' > service.yaml && rqchart lint service.yaml"
    }
}
