//! The table of all rules: function, id, codes, `advice` if it never fails a command, and what it finds. `explain` and docs/codes.md show it.

use crate::diagnostic::{Code, Finding, Rule};
use crate::topology::Topology;

type Check = fn(&Topology, &mut Vec<Finding>);

/// Returns all rules.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    RULES.iter().map(|(rule, _)| rule).chain(elsewhere::ALL.iter().copied())
}

macro_rules! rules {
    ($($module:ident::$function:ident $id:literal [$($code:ident),+] $($advice:ident)? $summary:literal)*) => {
        /// The rules about values, in the order in which their findings are shown.
        pub(super) static RULES: &[(Rule, Check)] = &[$(
            (Rule { id: $id, codes: &[$(Code::$code),+], summary: $summary, is_advice: !stringify!($($advice)?).is_empty() }, super::$module::$function),
        )*];
    };
}

rules! {
    names::lengths "name-lengths" [NameTooLong]
        "A name of an object is longer than Kubernetes allows."
    names::same_service_names "service-names" [NameClash]
        "Two Services have the same name."
    names::like_a_url "name-like-url" [InvalidName]
        "The address of a pod begins with `http`, so rqlited takes it for a URL and exits."
    names::reserved_labels "reserved-labels" [ReservedName]
        "The values set a label that the chart's selectors use."
    cluster::voters "voter-count" [SingleVoter, EvenVoters]
        "The cluster has one voter, or an even number of them."
    cluster::grace "grace-time" [OutOfRange, GraceTooShort]
        "The grace is 0, or so short that an ordinary restart removes a member."
    cluster::scale_in "scale-in-members" [ScaleInManual]
        "Nothing removes the members whose pods a scale-in deletes."
    cluster::recovery "recovery-request" [OutOfRange, RecoveryAsked]
        "The values ask for a recovery, or name a survivor that isn't a voter."
    cluster::recovery_with_foreign_keys "recovery-foreign-keys" [RecoveryAsked]
        "This version of rqlite recovers without foreign keys, so deletes don't cascade."
    storage::ephemeral "ephemeral-voters" [EphemeralStorage]
        "Voters lose their data when their pods are deleted."
    storage::pause "pause-deletes-data" [EphemeralStorage, Contradiction]
        "A pause would delete the data with the pods."
    storage::size "storage-size" [InvalidQuantity]
        "A volume has the size 0."
    storage::access_modes "access-modes" [InvalidValue]
        "`ReadWriteOncePod` is combined with another access mode."
    storage::network_file_system "network-file-system" [InvalidValue]
        "The database is on a `ReadWriteMany` volume, which nearly always means a network file system."
    storage::local_volumes "local-volumes" [InvalidValue, MissingKey, Contradiction]
        "The local volumes have a wrong path, or don't fit the other settings of storage."
    storage::data_source "data-source" [UnusedValue, MissingKey, CopiedVolumes]
        "New volumes are copies of a snapshot, which has the data of one member and the addresses of all."
    storage::selector "volume-selector" [MissingKey, UnusedValue]
        "Kubernetes rejects a condition in the selector of volumes."
    disruption::both_limits "budget-limits" [DisruptionUnsafe]
        "A PodDisruptionBudget has both minAvailable and maxUnavailable."
    disruption::range "budget-range" [OutOfRange]
        "The readers' PodDisruptionBudget has a number that is too large for Kubernetes."
    disruption::quorum "budget-quorum" [DisruptionUnsafe]
        "The PodDisruptionBudget lets a node drain stop the cluster."
    disruption::blocked_drains "budget-drains" [DrainBlocked]
        "The PodDisruptionBudget lets no pod be evicted."
    readers::unused "unused-readers" [UnusedValue]
        "There are settings for readers, but no readers."
    readers::replicas "reader-replicas" [Contradiction]
        "A fixed number of readers would undo the autoscaler's changes."
    readers::autoscaling "reader-autoscaling" [OutOfRange, MissingKey]
        "The autoscaler has wrong limits, or nothing to measure."
    storage::readers_on_local_volumes "readers-on-local-volumes" [Contradiction]
        "A reader could take the local volume of a voter, whose pod then stays Pending."
    services::node_ports "node-ports" [UnusedValue, OutOfRange]
        "A node port is out of range, or its Service has a type without node ports."
    services::same_node_port "same-node-port" [NameClash]
        "Two Services have the same node port."
    services::traffic_policy "traffic-policy" [UnusedValue]
        "A Service of type ClusterIP has an externalTrafficPolicy."
    services::load_balancer "load-balancer-settings" [UnusedValue]
        "A Service has settings for a load balancer, but another type."
    services::health_check "health-check-port" [UnusedValue]
        "A Service has a port for health checks that nothing uses."
    services::session_affinity "session-affinity" [UnusedValue]
        "A Service has a timeout for session affinity, but no affinity."
    services::ip_families "ip-families" [NameClash, InvalidValue]
        "The IP families of a Service repeat, or don't fit its policy."
    services::cluster_ip "cluster-ip" [InvalidValue]
        "The address of a Service isn't of its first IP family."
    services::same_address "same-address" [NameClash]
        "Two Services have the same IP address."
    services::source_ranges "source-ranges" [InvalidValue]
        "A source range of a load balancer isn't a valid IP range."
    services::external_ips "external-ips" [InvalidValue]
        "An external IP can't lead to a node."
    services::traffic_distribution "traffic-distribution" [KubernetesTooOld]
        "This version of Kubernetes doesn't know the trafficDistribution."
    services::placeholders "placeholders" [UnknownPlaceholder]
        "A word in braces isn't a placeholder, and is kept as text."
    advertised::addresses "advertised-addresses" [NameClash, OutOfRange, InvalidValue]
        "The advertised addresses of the pods aren't valid, or don't differ."
    routes::backend "route-backend" [DanglingReference]
        "An Ingress or a route leads to the client Service, which is disabled."
    routes::plain_passwords "ingress-passwords" [PlainPasswords]
        "Clients send their passwords to the Ingress without encryption."
    routes::https_backend "https-backend" [Contradiction]
        "The pods only accept HTTPS, but most controllers connect with plain HTTP."
    routes::class "ingress-class" [Contradiction]
        "The class of the Ingress differs from that in its annotation."
    routes::hosts "ingress-hosts" [NameClash, UnusedValue]
        "A host of the Ingress is listed twice, or a certificate is for none of its hosts."
    routes::paths "route-paths" [InvalidValue]
        "Kubernetes rejects a path because it is ambiguous."
    routes::route_lists "route-lists" [OutOfRange, MissingKey]
        "A list of a route is too long, or a required one is empty."
    routes::parents "route-parents" [NameClash]
        "A route lists a Gateway twice, without the names of its listeners."
    routes::unrendered "unused-routes" [UnusedValue]
        "There are settings for a route that isn't rendered."
    routes::missing_apis "missing-apis" [ApiMissing]
        "The cluster lacks an API that the manifests use."
    policy::peer_kinds "policy-peers" [InvalidValue]
        "A peer of the NetworkPolicy is empty, or has both an IP block and selectors."
    policy::label_conditions "policy-selectors" [MissingKey, UnusedValue]
        "Kubernetes rejects a condition in a selector of the NetworkPolicy."
    policy::ip_blocks "policy-ip-blocks" [InvalidValue]
        "An IP block isn't valid, or an exception isn't inside it."
    policy::port_ranges "policy-port-ranges" [InvalidValue, OutOfRange]
        "A range of ports in the NetworkPolicy isn't valid."
    policy::blocked_ports "sidecar-ports-blocked" [BlockedPort]
        "The NetworkPolicy blocks a port of an extra container."
    mesh::ports "mesh-ports-blocked" [BlockedPort]
        "The NetworkPolicy blocks the port through which a service mesh sends the traffic."
    policy::unused_egress_rules "unused-egress-rules" [UnusedValue]
        "There are rules for egress, but all egress is allowed."
    policy::dns "dns-blocked" [BlockedPort]
        "The NetworkPolicy blocks DNS, so the pods can't find each other."
    network::dns "dns-settings" [MissingKey, OutOfRange]
        "Kubernetes rejects the settings of DNS."
    network::host_aliases "host-aliases" [ReservedName]
        "A host alias hides the name of a member."
    network::same_alias "same-host-alias" [NameClash]
        "Two host aliases have the same address, which server-side apply refuses."
    pod::termination "termination-time" [TerminationTooShort]
        "A pod may be killed before it has stored its snapshot."
    pod::pause "pre-stop-pause" [TerminationTooShort]
        "A preStop handler replaces the chart's pause by a shorter one, or by none."
    pod::patched_pause "patched-pre-stop" [TerminationTooShort]
        "A patch mentions preStop, so the chart's pause is left out."
    pod::lifecycle "lifecycle-handlers" [InvalidValue, OutOfRange]
        "Kubernetes rejects a postStart or preStop handler."
    pod::update_strategy "update-strategy" [UnusedValue]
        "A partition has no effect with the strategy OnDelete."
    probes::handlers "probe-handlers" [InvalidValue]
        "A probe has no handler, or more than one."
    probes::http_requests "probe-requests" [ProbeFails]
        "rqlited answers the HTTP request of a probe with an error."
    probes::read_connections "probe-connections" [ProbeFails]
        "Few read-only connections can fail probes and deadlock rqlited."
    probes::early_readiness "early-readiness" [EphemeralStorage]
        "Pods are Ready before they have the data, so an update can delete its last copies."
    health_checks::ingress "ingress-health-check" [ProbeFails]
        "The health check of a cloud's load balancer for the Ingress fails."
    health_checks::service "service-health-check" [ProbeFails]
        "The health check of Azure's load balancer for a Service fails."
    health_checks::readiness_gates "readiness-gates" [Contradiction]
        "A load balancer's readiness gate keeps ordered pods from starting."
    scheduling::own_zones "required-anti-affinity" [HardAntiAffinity]
        "Pods stay Pending if there are fewer zones than pods."
    scheduling::own_nodes "node-for-each-pod" [HardAntiAffinity] advice
        "Pods stay Pending if there are fewer nodes than pods. This doesn't fail `--strict`."
    scheduling::tolerations "toleration-fields" [InvalidValue]
        "Kubernetes rejects a toleration."
    scheduling::all_taints "tolerates-all-taints" [InvalidValue]
        "A toleration for every taint keeps a pod on a dead node."
    scheduling::unreachable_node "tolerates-unreachable" [InvalidValue]
        "A toleration of the taint `unreachable` without a time limit keeps a pod on a dead node."
    scheduling::topology_spread "spread-fields" [UnusedValue, ReservedName, NameClash]
        "Kubernetes rejects a topology spread constraint."
    scheduling::strict_spread "strict-spread" [HardAntiAffinity]
        "One ordered pod that can't be scheduled keeps all later ones from being created."
    security::non_root_user "non-root-user" [InvalidValue, MissingKey]
        "The kubelet won't start the pods while runAsNonRoot is true."
    security::openshift "openshift-ids" [InvalidValue]
        "The cluster has OpenShift's APIs, and OpenShift refuses pods with a fixed user or group."
    security::root_containers "root-containers" [Contradiction]
        "An extra container runs as root while runAsNonRoot is true."
    security::user_namespace "user-namespace" [OutOfRange]
        "An ID is outside of the 65,536 that a pod's user namespace has."
    security::profiles "security-profiles" [InvalidValue, MissingKey, UnusedValue]
        "A profile of seccomp or AppArmor is incomplete, or not allowed."
    security::privilege_escalation "privilege-escalation" [Contradiction]
        "A capability needs allowPrivilegeEscalation."
    security::volume_owner "volume-permissions" [VolumeOwner]
        "rqlited's user can't write to the volumes."
    security::sysctls "same-sysctl" [NameClash]
        "A sysctl is listed twice."
    security::service_account "service-account" [ReservedName, UnusedValue]
        "The ServiceAccount has a reserved name, or settings without an effect."
    access::users "user-settings" [Contradiction, MissingKey, UnusedValue, ReservedName]
        "The users and the passwords of the pods are incomplete, or contradict each other."
    access::hashed_passwords "hashed-password" [InvalidValue] advice
        "A password looks like a bcrypt hash, which rqlite takes literally."
    access::anonymous "anonymous-access" [OpenAccess]
        "The data can be read or changed without a password, although the database has users."
    access::namespace_without_policy "open-without-policy" [OpenAccess]
        "A database without a password has no NetworkPolicy, so all namespaces can reach it."
    exposure::without_password "exposed-without-users" [OpenAccess]
        "A Service, an Ingress, a route or a patch opens a database without a password to the outside."
    exposure::blocked "entrance-blocked" [BlockedPort]
        "`auth.openTo: namespace` keeps out the clients of a Service, an Ingress or a route."
    access::plain_passwords "service-passwords" [PlainPasswords]
        "A Service carries passwords out of the cluster without TLS."
    access::certificates "tls-certificates" [MissingKey, Contradiction, InvalidValue, OutOfRange, UnusedValue]
        "TLS has no certificate, or settings that cert-manager or rqlited refuses."
    backup::stores "backup-stores" [MissingKey, Contradiction]
        "Uploads or a restore have no store, or more than one."
    backup::folder_support "backup-folder-version" [UnknownFlag]
        "This version of rqlite can't write backups into a folder."
    backup::durations "backup-durations" [OutOfRange]
        "rqlited exits if the interval of uploads or the timeout of a restore is 0."
    backup::credentials "backup-credentials" [MissingKey]
        "A store other than Amazon's has no access keys."
    backup::path_style "backup-path-style" [MissingKey]
        "A store other than Amazon's probably needs forcePathStyle."
    backup::google_as_s3 "backup-google-as-s3" [InvalidValue]
        "Google Cloud Storage refuses the signatures of rqlited's S3 client."
    backup::folders "backup-folder" [InvalidValue, ReservedName, DanglingReference]
        "rqlited can't write into the folder for backups."
    backup::restored_upload "restore-of-upload" [RestoreOwnBackup]
        "The cluster restores the same object that it uploads."
    backup::scheduled_objects "scheduled-copies" [RestoreOwnBackup, NameClash]
        "An upload or a restore uses the objects of the scheduled backups."
    backup::startup_probe "restore-time" [Contradiction]
        "The startup probe doesn't wait for the download of the backup."
    backup::egress "backup-egress" [BlockedPort]
        "The NetworkPolicy blocks the store for backups."
    backup::room "backup-room" [InvalidQuantity]
        "The local disk or the volume for backups is too small for the database."
    schedule::job "backup-job" [MissingKey, UnusedValue, InvalidQuantity]
        "The settings of scheduled backups are incomplete, or have no effect."
    remote::store "backup-remote" [Contradiction, InvalidValue]
        "The store of rclone has a wrong type, path or option, or a secret among its options."
    remote::options "backup-remote-options" [InvalidValue, MissingKey]
        "rclone doesn't know the type of the store, a required option is missing, or an option is a secret."
    remote::host_key "backup-host-key" [MissingKey]
        "The backup job trusts any SFTP server."
    remote::token "backup-token" [InvalidValue]
        "The store replaces its OAuth token, and the backup job can't save the new one."
    remote::encryption "backup-encryption" [UnusedValue]
        "There is a key for encryption, but backups stay on a volume, where they aren't encrypted."
    remote::plain_uploads "backup-plain-upload" [OpenAccess]
        "Scheduled backups are encrypted, but the uploads of backup.automatic aren't."
    backup::extensions "backup-extensions" [DanglingReference]
        "The backup job can't reach an extension that it needs to check a backup."
    schedule::fields "schedule-fields" [InvalidValue]
        "Kubernetes rejects the schedule."
    schedule::days "schedule-days" [InvalidValue]
        "The schedule is for a day that never comes, such as 30 February."
    schedule::time_zone "schedule-time-zone" [InvalidValue]
        "The time zone of the schedule is unknown or not allowed."
    init_sql::source "init-sql-source" [Contradiction, UnusedValue, OutOfRange]
        "The SQL for the first start comes from several places, or is too long."
    init_sql::with_restore "init-sql-with-restore" [UnusedValue]
        "The SQL for the first start never runs, because a new cluster restores a backup."
    init_sql::with_uploads "init-sql-with-uploads" [Contradiction] advice
        "After the loss of all disks, the SQL for the first start runs again, although an upload has the rows. This doesn't fail `--strict`."
    init_sql::pragmas "init-sql-pragmas" [UnusedValue]
        "The SQL for the first start begins with a PRAGMA that rqlite sets itself."
    init_sql::hazards "init-sql-not-deterministic" [InvalidValue]
        "The SQL for the first start has a default or a trigger that gives each node another time or random value."
    init_sql::depth "init-sql-too-deep" [InvalidValue]
        "The SQL for the first start has a SELECT with so many terms that rqlited can overflow its stack."
    pod::resources "resource-amounts" [InvalidQuantity]
        "A request is larger than its limit, or Kubernetes rejects an amount."
    pod::memory "memory-limit" [InvalidQuantity]
        "The memory limit is so low that rqlited can stall or be killed."
    bytes::units "size-units" [InvalidQuantity]
        "A size has a missing or wrong unit, such as `1500m`, which means 1.5 bytes."
    images::registries "image-registry" [InvalidValue]
        "A repository begins with a registry, which is a setting of its own."
    images::digests "image-digest" [Contradiction]
        "An image has two different digests."
    images::tag_prefix "image-tag" [InvalidValue]
        "The tag begins with `v`, but those of rqlite's images don't."
    images::mirrors "public-registry" [Contradiction]
        "rqlite comes from a private registry, but another image of the release from a public one."
    rqlited::version "rqlite-version" [UntriedVersion]
        "The version of rqlite is too old for the chart, or has a newer major version."
    rqlited::newer_version "newer-rqlite" [UntriedVersion] advice
        "rqlite is newer than the chart knows, but has the same major version. This doesn't fail `--strict`."
    rqlited::reserved_flags "reserved-flags" [ReservedArgument]
        "extraArgs has a flag that the start script sets."
    rqlited::flags_of_settings "flags-of-settings" [ReservedArgument]
        "extraArgs has a flag that probes and scripts must know about, so it needs its setting."
    rqlited::repeated_flags "repeated-flags" [ReservedArgument]
        "A flag of rqlited is set twice."
    rqlited::known_flags "flag-names" [UnknownFlag, UntriedVersion]
        "This version of rqlited doesn't know a flag."
    rqlited::flag_values "flag-values" [InvalidValue]
        "rqlited can't parse the value of a flag."
    rqlited::local_changes "changes-outside-raft" [InvalidValue]
        "Each pod vacuums or optimizes its database by itself, so the pods can end up with different rows."
    rqlited::raft_timeouts "raft-timeouts" [InvalidValue]
        "Raft refuses these timeouts."
    rqlited::paths "flag-paths" [DanglingReference]
        "rqlited can't read an extension, or can't write a profile."
    extensions::files "extension-files" [InvalidValue, NameClash]
        "An extension has no source or several, or the file name of another one."
    kubernetes::fields "kubernetes-version" [KubernetesTooOld]
        "This version of Kubernetes rejects a field, or drops it."
    monitoring::exporter "exporter-needed" [UnusedValue]
        "Objects for monitoring are enabled without the exporter."
    monitoring::exposed_password "exporter-password" [OpenAccess]
        "The exporter can be made to send its password to any address."
    monitoring::scrape_durations "scrape-durations" [InvalidValue]
        "Prometheus rejects the interval or the timeout."
    monitoring::backup_age "backup-age-alert" [InvalidValue, Contradiction]
        "The alert on old backups allows less time than there is between two backups."
    monitoring::otlp "otlp-settings" [UnusedValue, Contradiction, InvalidValue]
        "rqlited rejects or ignores settings of OpenTelemetry."
    monitoring::egress "otlp-egress" [BlockedPort]
        "The NetworkPolicy blocks the OpenTelemetry collector."
    cdc::endpoint "cdc-endpoint" [UnusedValue, Contradiction, InvalidValue]
        "Change data capture has no valid endpoint, or two."
    cdc::tls "cdc-tls" [UnusedValue, Contradiction]
        "The TLS settings of change data capture have no effect, or contradict each other."
    cdc::table_filter "cdc-table-filter" [InvalidValue]
        "rqlited can't parse the regular expression for tables."
    cdc::retries "cdc-retries" [UnboundedQueue, UnusedValue, InvalidValue]
        "Changes are kept without a limit while the endpoint is down, or the settings for retries don't fit."
    cdc::durations "cdc-durations" [InvalidValue]
        "A duration of change data capture is 0, which rqlited takes for a missing one."
    cdc::versions "cdc-version" [UnknownFlag]
        "This version of rqlite lacks a setting of change data capture."
    cdc::user "cdc-followers" [UnboundedQueue]
        "Followers never learn which changes were delivered, so their disks fill."
    cdc::egress "cdc-egress" [BlockedPort]
        "The NetworkPolicy blocks the endpoint of change data capture."
    container::environment "env-variables" [ReservedName, InvalidValue]
        "A variable has a reserved or invalid name, or not exactly one value."
    container::entrypoint_variables "entrypoint-variables" [UnusedValue]
        "A variable is only read by the image's entrypoint, which the pods don't run."
    container::environment_sources "env-sources" [InvalidValue]
        "An entry of extraEnvFrom has not exactly one source."
    container::unique_names "pod-names" [ReservedName]
        "Two volumes or containers of a pod have the same name."
    container::ports "container-ports" [NameClash]
        "Two containers of a pod have the same port, or ports with the same name."
    container::mounts "volume-mounts" [DanglingReference, ReservedName, InvalidValue]
        "A mount has no volume, or hides files of the chart."
    objects::names "extra-object-names" [InvalidName]
        "An extra object has a name that its kind doesn't allow."
    objects::patches "patch-form" [MissingKey, InvalidValue, UnusedValue]
        "A patch is incomplete, or has fields that its operation doesn't use."
}

/// The rules that need the text of values, manifests or several releases. Other crates have their functions.
#[expect(missing_docs, reason = "each has a summary")]
pub mod elsewhere {
    use super::{Code, Rule};

    macro_rules! statics {
        ($($name:ident $id:literal [$code:ident] $summary:literal)*) => {
            $(pub static $name: Rule = Rule { id: $id, codes: &[Code::$code], summary: $summary, is_advice: false };)*
            pub(in crate::rules) static ALL: &[&Rule] = &[$(&$name),*];
        };
    }

    statics! {
        EMPTY_INPUT "empty-input" [MissingKey]
            "A pipe has only white space, or nothing for --set-file. So the command that writes into it has probably failed."
        UNREAD_VALUES "unread-values" [UnusedValue]
            "`lint` has taken a folder with values for the name of a release, and has checked only the defaults."
        UNREAD_CHART "unread-chart" [UnusedValue]
            "`lint` has taken the folder of a chart for the name of a release, and has checked the built-in chart."
        CHART_REFERENCE "chart-reference" [InvalidValue]
            "The key `chart` is empty, names no chart that can be loaded, or stands where it isn't allowed."
        GLOBAL_VALUES "global-values" [UnusedValue]
            "A key below `global`, such as `imageRegistry`, has an effect in other charts, but not in this one."
        HELM_TEMPLATE "helm-template" [InvalidValue]
            "A value has a template such as `{{ .Release.Name }}`, or a variable that no `tpl` fills in. It stays text."
        ENCRYPTED_VALUES "encrypted-values" [InvalidValue]
            "Values are still encrypted with SOPS, or are references of vals."
        SECRET_PLACEHOLDER "secret-placeholder" [InvalidValue]
            "A secret looks like a variable or a template that nothing has replaced, such as `${PASSWORD}`."
        INVALID_IMAGE "invalid-image" [InvalidManifest]
            "The image of a container can't be parsed, so its pods never start."
        UNUSABLE_ISSUER "unusable-issuer" [Contradiction]
            "A self-signed or ACME issuer signs the certificates of the pods."
        OLD_CHART "old-chart" [InvalidManifest]
            "A copy of the chart is older than a setting, and ignores it."
        OUTDATED_SCRIPTS "outdated-scripts" [InvalidManifest]
            "A chart of your own has scripts of an older rqchart, which have been corrected since."
        INCLUDE_INDENT "include-indent" [InvalidManifest]
            "A template includes another one whose lines don't get the indentation of that place, or whose last line break splits a line."
        CHART_DEPENDENCIES "chart-dependencies" [UnusedValue]
            "A chart of your own has `dependencies` or a folder `charts`, which only Helm installs."
        IGNORED_CHART_FIELD "ignored-chart-field" [UnusedValue]
            "The `Chart.yaml` of a chart of your own has `kubeVersion` or `deprecated`, which only Helm reads."
        UNUSED_FILE "unused-file" [UnusedValue]
            "A chart of your own has a file that nothing uses, a `throw` that never runs, or notes that can't be rendered."
        UNUSED_CONDITION "unused-condition" [UnusedValue]
            "A comment `when:` in a template has no effect, or has more than the name of one variable."
        QUOTES_IN_TEXT "quotes-in-text" [InvalidManifest]
            "A template has the filter `yaml` in the middle of a value, or in a file that isn't YAML, so its quotes become a part of the text."
        MISSING_VALUE "missing-value" [InvalidManifest]
            "A template joins or converts a value that is null or doesn't exist, and gets empty text. Its name may be misspelled."
        UNKNOWN_NAME "unknown-name" [InvalidManifest]
            "A template reads a name that it can never have, also in a condition or in a branch that isn't rendered."
        HELM_MEANING "helm-meaning" [InvalidManifest]
            "The same line gives another result in Helm, such as an empty storage class, `512.0`, or `default` on null."
        JOINED_VALUE "joined-value" [InvalidManifest]
            "YAML reads a value together with the text beside it: after `{{-` with its key, or two numbers as one."
        VALUE_IN_FILE "value-in-file" [InvalidManifest]
            "A template writes a value into a file of YAML or JSON, where it would need quotes, escapes or another indentation."
        INVALID_FILE "invalid-file" [InvalidManifest]
            "A YAML or JSON file in a ConfigMap or Secret of your chart can't be parsed, or repeats a key."
        SET_IN_LOOP "set-in-loop" [InvalidManifest]
            "A template sets a variable in a loop and reads it after the loop, where that value is gone."
        REMOVED_DEFAULTS "removed-defaults" [InvalidValue]
            "A key without a value, such as an empty `custom:`, removes defaults of the chart that Helm would keep."
        DROPPED_KEY "dropped-key" [InvalidValue]
            "A key below `custom` has no value and overrides no default. Helm would pass it to the templates, but rqchart removes it."
        LOST_DIGITS "lost-digits" [InvalidValue]
            "A value below `custom` is read as a number and loses digits, as in `tag: 1.10`."
        HOOK_ANNOTATION "hook-annotation" [InvalidManifest]
            "The annotations of a Helm hook have an unknown event, weight or policy, or the object can't be a hook."
        HOOK_IN_OTHER_TOOL "hook-in-other-tool" [InvalidManifest]
            "kubectl, Flux, Argo CD or Helm would run a hook at a time at which it fails or does harm."
        SHARED_BACKUPS "shared-backups" [NameClash]
            "Two releases upload to the same place, so each overwrites or deletes the other's backups."
    }
}
