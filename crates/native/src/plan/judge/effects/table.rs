//! The table of all changes whose effect is known. The first entry that matches counts.

use rqchart_core::plan::ConsequenceKind::{
    AuthChange, BecomesEphemeral, CaChange, ClientTlsChange, ContentsDeleted, DataLost, DisksStartEmpty,
    ExtensionAdded, ImmutableField, JoinWithChange, NodeTlsChange, NodeTlsRemoved, ObjectReplaced, PortChange,
    ReadersGone, RowsDiverge, SelectorChange, ServiceGone, StillUsed, UnrenderedChange, UnsupportedChange,
    UsersRemoved, VolumeAttributes, VolumeChange, VolumeExpansion, VolumeLeft, VolumeReplaced,
};

use super::{
    Effect, Field, backups, files, flags, metadata, network, pods, policies, readers, rule, scripts, secrets, sets,
};
use crate::objects::pattern::matches;
use Judge::{Always, AtStart, By, OneOf};

/// How an entry finds the effect of a change.
pub(super) enum Judge {
    /// The values don't matter.
    Always(Effect),
    /// The change is harmless if the field is removed, or gets one of these words. Kubernetes refuses others.
    OneOf(&'static str),
    /// A function decides by the old and the new value.
    By(fn(&Field<'_>) -> Effect),
    /// The same, for a field that pods get only when they start.
    AtStart(fn(&Field<'_>) -> Effect),
}

const HARMLESS: Judge = Always(Effect::Harmless);
const UNKNOWN: Judge = Always(Effect::Unknown);

/// The paths of a whole object.
const ADDED: &str = "(added)";
const REMOVED: &str = "(removed)";

const MONITORING: &str = "PodMonitor|ServiceMonitor|PrometheusRule";
const ROUTES: &str = "Ingress|HTTPRoute|TLSRoute|TCPRoute|GRPCRoute";
const FILES: &str = "ConfigMap|Secret";

/// Kinds, a path, and the effect of a change of that field or anything in it.
///
/// Spaces separate the parts of a path, and `|` alternatives. `*` stands for any text. Entries of lists are in brackets, and
/// flags count as fields of `args`. Three paths are short: `pod` is the pod template, `rqlited` the container of the
/// database, and `container` any other container that exists before and after.
#[rustfmt::skip]
const TABLE: &[(&str, &str, Judge)] = &[
    // Labels and annotations
    ("ServiceAccount", "metadata annotations|labels eks.amazonaws.com/*|iam.gke.io/*|azure.workload.identity/*", AtStart(unknown)),
    ("Service", "metadata annotations *internal*|*load-balancer-scheme|*load-balancer-type", By(network::internal_balancer)),
    ("Ingress", "metadata annotations *whitelist-source-range|*allowlist-source-range", By(network::allowed_addresses)),
    ("ConfigMap", "metadata labels grafana_dashboard", HARMLESS),
    ("StatefulSet", "metadata annotations rqchart/paused|rqchart/generated-secrets", HARMLESS),
    ("*", "metadata labels|annotations *", By(metadata::inert_key)),
    ("*", "pod metadata labels *", By(metadata::pod_label)),
    ("*", "pod metadata annotations rqchart/auth-checksum", By(files::users_are_visible)),
    ("*", "pod metadata annotations *", By(metadata::inert_key)),

    // StatefulSets
    ("StatefulSet", ADDED, By(readers::like_voters)),
    ("StatefulSet", REMOVED, Always(rule![ReadersGone])),
    ("StatefulSet", "spec replicas", By(sets::replicas)),
    ("StatefulSet", "spec updateStrategy type", OneOf("RollingUpdate|OnDelete")),
    ("StatefulSet", "spec updateStrategy rollingUpdate partition", HARMLESS),
    ("StatefulSet", "spec revisionHistoryLimit", HARMLESS),
    ("StatefulSet", "spec minReadySeconds", By(sets::short_wait)),
    ("StatefulSet", "spec persistentVolumeClaimRetentionPolicy whenDeleted|whenScaled", By(sets::retention)),
    ("StatefulSet", "spec ordinals start", By(sets::first_ordinal)),
    ("StatefulSet", "spec selector", Always(rule![SelectorChange])),
    ("StatefulSet", "spec serviceName|podManagementPolicy", Always(rule![ImmutableField])),
    ("StatefulSet", "spec volumeClaimTemplates", Always(rule![
        ImmutableField, VolumeExpansion, VolumeAttributes, VolumeChange, DisksStartEmpty, BecomesEphemeral, DataLost,
        JoinWithChange
    ])),
    ("HorizontalPodAutoscaler", ADDED, By(sets::scales_readers)),
    ("HorizontalPodAutoscaler", REMOVED, By(sets::scales_readers)),
    ("HorizontalPodAutoscaler", "spec minReplicas|maxReplicas|metrics|behavior", By(sets::scales_readers)),
    ("PodDisruptionBudget", ADDED, By(sets::budget)),
    ("PodDisruptionBudget", REMOVED, By(sets::no_budget)),
    ("PodDisruptionBudget", "spec maxUnavailable|minAvailable", By(sets::budget)),
    ("PodDisruptionBudget", "spec unhealthyPodEvictionPolicy", OneOf("IfHealthyBudget|AlwaysAllow")),
    ("PodDisruptionBudget", "spec selector", Always(rule![SelectorChange])),
    ("Deployment", ADDED, By(sets::pruner)),
    ("Deployment", REMOVED, By(sets::pruner)),
    ("Deployment", "spec replicas", By(sets::paused_pruner)),
    ("Deployment", "container env [REPLICAS] value", By(sets::pruner)),
    ("Deployment", "spec selector", Always(rule![ObjectReplaced])),

    // Pods
    ("*", "pod spec tolerations", By(pods::tolerates_more)),
    ("*", "pod spec affinity * preferredDuringSchedulingIgnoredDuringExecution", HARMLESS),
    ("StatefulSet", "pod spec affinity podAntiAffinity requiredDuringSchedulingIgnoredDuringExecution", By(pods::kept_apart)),
    ("*", "pod spec nodeSelector kubernetes.io/os", By(pods::needs_linux)),
    ("*", "pod spec topologySpreadConstraints", By(pods::same_hard_constraints)),
    ("*", "pod spec imagePullSecrets", By(pods::only_adds)),
    ("*", "pod spec terminationGracePeriodSeconds", By(pods::grows)),
    ("StatefulSet", "pod spec hostNetwork", Always(rule![UnsupportedChange])),
    ("StatefulSet", "pod spec securityContext runAsUser", By(pods::user)),
    ("*", "pod spec containers|volumes (order)", HARMLESS),
    ("StatefulSet", "pod spec containers [metrics]", By(pods::exporter)),
    ("StatefulSet", "pod spec volumes [data]", By(sets::data_volume)),
    ("*", "pod spec volumes [auth]", By(secrets::users)),
    ("*", "pod spec volumes [node-tls]|[client-tls]", By(secrets::certificates)),
    ("CronJob", "pod spec volumes [backups]", By(backups::store::volume)),
    ("CronJob", "pod spec volumes [remote]", By(backups::store::change)),
    ("StatefulSet", "pod spec volumes [init-sql]", By(scripts::init_sql)),
    ("CronJob", "pod spec volumes [tmp]", By(backups::store::folder)),
    ("CronJob", "pod spec containers|initContainers [backup]|[upload]", By(backups::store::container)),
    ("StatefulSet", "pod spec volumes [extension-*", Always(rule![ExtensionAdded, RowsDiverge])),
    ("*", "pod spec volumes *", By(pods::volume)),

    // Containers
    ("*", "rqlited image", By(pods::rqlite_image)),
    ("*", "container image", By(pods::other_image)),
    ("*", "rqlited|container imagePullPolicy", By(pods::pulls_if_missing)),
    ("CronJob", "container resources", By(backups::store::resources)),
    ("*", "rqlited|container resources", By(pods::more_resources)),
    ("*", "rqlited|container terminationMessagePolicy", OneOf("File|FallbackToLogsOnError")),
    ("*", "rqlited lifecycle preStop", By(pods::short_pause)),
    ("*", "rqlited startupProbe|livenessProbe|readinessProbe", By(pods::chart_probe)),
    ("*", "rqlited|container startupProbe|livenessProbe|readinessProbe failureThreshold|timeoutSeconds", By(pods::grows)),
    ("*", "rqlited|container volumeMounts|ports (order)", HARMLESS),
    ("*", "rqlited|container volumeMounts [/etc/rqlite-auth*", Always(rule![AuthChange, UsersRemoved])),
    ("*", "rqlited|container volumeMounts [/etc/rqlite-tls/node]", Always(rule![NodeTlsChange, NodeTlsRemoved])),
    ("*", "rqlited|container volumeMounts [/etc/rqlite-tls/client]", Always(rule![ClientTlsChange])),
    ("*", "rqlited volumeMounts [/etc/rqlite-extensions/*", Always(rule![ExtensionAdded, RowsDiverge])),
    ("*", "rqlited volumeMounts [/etc/rqlite-init]", By(scripts::init_sql)),
    ("CronJob", "container volumeMounts [/etc/rqlite-remote]", By(backups::store::change)),
    ("*", "rqlited volumeMounts [/rqlite/file]", Always(rule![UnsupportedChange])),
    ("*", "rqlited volumeMounts [/etc/rqlite-backup]", By(backups::no_longer_needed)),
    ("*", "rqlited env [RQCHART_THREAD_STACKS]", By(pods::large_stacks)),
    ("*", "rqlited env [RQCHART_BACKUP_*|[RQCHART_RESTORE_*", By(backups::no_longer_needed)),
    ("*", "rqlited securityContext runAsUser", By(pods::user)),
    ("*", "rqlited command", Always(rule![UnsupportedChange])),

    // Flags of rqlited
    ("*", "rqlited args -raft-log-level", By(flags::log_level)),
    ("*", "rqlited args -raft-snap|-raft-snap-wal-size|-db-max-ro-conns", By(flags::usual_number)),
    ("*", "rqlited args -write-queue-batch-size|-write-queue-capacity", By(flags::usual_number)),
    ("*", "rqlited args -raft-snap-int|-raft-apply-timeout|-cluster-connect-timeout", By(flags::usual_duration)),
    ("*", "rqlited args -write-queue-timeout|-auto-optimize-int", By(flags::usual_duration)),
    ("*", "rqlited args -raft-reap-node-timeout|-raft-reap-read-only-node-timeout", By(flags::enough_grace)),
    ("*", "rqlited args -auto-vacuum-int|-auto-restore|-cpu-profile|-mem-profile|-trace-profile", By(flags::removed)),
    ("*", "rqlited args -auto-backup", By(backups::uploads_end)),
    ("*", "rqlited args -auth", Always(rule![AuthChange, UsersRemoved])),
    ("*", "rqlited args -join-as", Always(rule![AuthChange, UsersRemoved])),
    ("*", "rqlited args -http-cert|-http-verify-client|-http-verify-common-name", By(flags::tls)),
    ("*", "rqlited args -node-cert|-node-verify-client|-node-verify-common-name", By(flags::tls)),
    ("*", "rqlited args -http-key|-http-ca-cert", Always(rule![ClientTlsChange])),
    ("*", "rqlited args -node-key|-node-ca-cert|-node-verify-server-name", Always(rule![NodeTlsChange, NodeTlsRemoved])),
    ("*", "rqlited args -fk", By(flags::foreign_keys)),
    ("*", "rqlited args -extensions-path", Always(rule![ExtensionAdded, RowsDiverge])),
    ("*", "rqlited args -cdc-as", By(flags::member_user)),
    ("*", "rqlited args *", By(flags::reserved)),

    // Files
    ("ConfigMap|Secret|ServiceAccount", ADDED, By(files::added)),
    ("ConfigMap|Secret|ServiceAccount", REMOVED, By(files::removed)),
    ("ConfigMap", "data cluster.env", By(scripts::cluster_env)),
    ("ConfigMap", "data *.sh", By(scripts::script)),
    ("ConfigMap", "data init.sql", By(scripts::init_sql)),
    ("ConfigMap", "data config.yml", AtStart(files::exporter_config)),
    ("ConfigMap", "data restore.json", By(flags::removed)),
    (FILES, "data|stringData backup.json", AtStart(backups::uploads)),
    ("Secret", "data|stringData users.json", AtStart(files::users)),
    ("Secret", "data|stringData probe-password|member-password|backup-password", By(files::password)),
    (FILES, "data|stringData|binaryData *", AtStart(files::unused_config)),
    ("Certificate", ADDED, Always(rule![NodeTlsChange, ClientTlsChange, CaChange])),
    ("Certificate", REMOVED, Always(rule![NodeTlsChange, NodeTlsRemoved, ClientTlsChange, CaChange])),
    ("Certificate", "spec issuerRef", Always(rule![CaChange])),
    ("Certificate", "spec dnsNames|ipAddresses", By(pods::only_adds)),

    // Backups and volumes
    ("CronJob", ADDED, By(backups::new_job)),
    ("CronJob", REMOVED, By(backups::job_ends)),
    ("CronJob", "spec schedule", By(backups::schedule)),
    ("CronJob", "spec suspend", By(backups::suspended)),
    ("CronJob", "spec timeZone|successfulJobsHistoryLimit|failedJobsHistoryLimit", HARMLESS),
    ("CronJob", "spec startingDeadlineSeconds", By(backups::later_deadline)),
    ("CronJob", "spec jobTemplate spec activeDeadlineSeconds", By(backups::later_deadline)),
    ("CronJob", "container env [KEEP] value", By(backups::keeps_more)),
    ("CronJob", "container env [JOB]", By(backups::job_name)),
    ("CronJob", "container env [FOLDER]|[RCLONE_S3_*|[RCLONE_CONFIG_STORE_*|[AWS_*", By(backups::store::bucket)),
    ("CronJob", "container env [ENCRYPTION_KEY]", By(backups::store::key)),
    ("Job", "pod", By(backups::binder)),
    ("PersistentVolumeClaim|PersistentVolume", ADDED, By(sets::new_volume)),
    ("PersistentVolumeClaim|PersistentVolume", REMOVED, Always(rule![VolumeLeft])),
    ("PersistentVolumeClaim", "spec", By(backups::store::claim)),
    ("PersistentVolume", "spec nodeAffinity", By(sets::pinned_volume)),
    ("PersistentVolume", "spec *", Always(rule![VolumeReplaced])),

    // Network
    ("Service", ADDED, By(network::new_service)),
    ("Service", REMOVED, Always(rule![ServiceGone, StillUsed, ReadersGone])),
    ("Service", "spec type", By(network::service_type)),
    ("Service", "spec externalIPs", By(network::external_addresses)),
    ("Service", "spec loadBalancerSourceRanges", By(network::source_ranges)),
    ("Service", "spec sessionAffinity", OneOf("None|ClientIP")),
    ("Service", "spec sessionAffinityConfig", HARMLESS),
    ("Service", "spec trafficDistribution", OneOf("PreferClose|PreferSameZone|PreferSameNode")),
    ("Service", "spec ports (order)", HARMLESS),
    ("Service", "spec ports * port", Always(rule![PortChange])),
    ("Service", "spec clusterIP|loadBalancerClass", Always(rule![ObjectReplaced])),
    ("Service", "spec selector|publishNotReadyAddresses", Always(rule![SelectorChange, UnsupportedChange])),
    (ROUTES, ADDED, By(network::new_route)),
    (ROUTES, REMOVED, By(network::route_ends)),
    (ROUTES, "spec rules|hostnames|parentRefs", By(network::more_hosts)),
    ("Ingress", "spec tls", By(network::ingress_tls)),
    ("NetworkPolicy", ADDED, UNKNOWN),
    ("NetworkPolicy", REMOVED, By(policies::removed)),
    ("NetworkPolicy", "spec ingress", By(policies::ingress)),
    ("NetworkPolicy", "spec egress", By(policies::egress)),
    ("NetworkPolicy", "spec policyTypes", By(policies::directions)),

    // Monitoring
    (MONITORING, ADDED, HARMLESS),
    (MONITORING, REMOVED, HARMLESS),
    (MONITORING, "spec|metadata", HARMLESS),

    // Objects that stand for others
    ("Namespace", ADDED, By(metadata::inert_object)),
    ("Namespace|CustomResourceDefinition", REMOVED, Always(rule![ContentsDeleted])),
    ("*", REMOVED, Always(rule![UnrenderedChange])),
];

fn unknown(_: &Field<'_>) -> Effect {
    Effect::Unknown
}

/// What the table has for a field.
pub(super) enum Lookup {
    Entry(&'static Judge),
    /// Only entries for fields in it.
    Below,
    Missing,
}

/// Looks up the field at a path. An empty path is the whole object.
pub(super) fn find(kind: &str, path: &[&str], field: &Field<'_>) -> Lookup {
    let path = match (path, field.old, field.new) {
        ([], None, _) => &[ADDED],
        ([], _, None) => &[REMOVED],
        _ => path,
    };
    let mut found = Lookup::Missing;
    for (_, pattern, judge) in TABLE.iter().filter(|(kinds, ..)| matches(kinds, kind)) {
        let mut parts = pattern.split(' ');
        if path.iter().all(|key| parts.next().is_some_and(|part| matches(part, key))) {
            if parts.next().is_none() {
                return Lookup::Entry(judge);
            }
            found = Lookup::Below;
        }
    }
    found
}
