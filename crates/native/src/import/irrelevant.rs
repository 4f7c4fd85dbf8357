//! The table of all that can't matter for a new release. An import carries over or lists everything else.

use crate::objects::pattern::matches;

/// The place of a field and all fields in it. Spaces separate the parts, `|` alternatives, and `*` stands for any text. An entry
/// of a list is its name, or `-`.
///
/// A place begins with one of these:
///
/// - `flag` and `variable` of rqlited;
/// - `workload`, its `pod` template, and the `container` of rqlited;
/// - the `mount`, the `volume` and the `claim` of the database;
/// - a `service`;
/// - the `wrapper` around values of the official chart, such as a `HelmRelease`.
const TABLE: &[&str] = &[
    // The new pods find each other, and form a new cluster.
    "flag node-id|http-addr|http-adv-addr|raft-addr|raft-adv-addr|join|join-as|join-attempts|join-interval",
    "flag bootstrap-expect|bootstrap-expect-timeout|disco-mode|disco-key|disco-config|version",
    "variable NODE_ID|HTTP_ADDR|HTTP_ADV_ADDR|RAFT_ADDR|RAFT_ADV_ADDR|START_DELAY",
    "workload spec serviceName|selector|strategy|progressDeadlineSeconds",
    "service spec selector|clusterIP|clusterIPs|publishNotReadyAddresses",
    // These are read as a part of the command line.
    "variable DATA_DIR|ENABLE_FK|SQLITE_EXTENSIONS|CUSTOM_SQLITE_EXTENSIONS_PATH",
    "container command|args|workingDir",
    // These files are in the new Secret of the certificate.
    "flag http-key|http-ca-cert|node-key|node-ca-cert",
    // Names and paths that connect the parts of the old release. The new one has its own.
    "container name",
    "container ports * name|containerPort|protocol",
    "service spec ports * name|targetPort|protocol",
    "mount name|mountPath|subPath|subPathExpr",
    "volume name|persistentVolumeClaim",
    "pod|claim metadata name|namespace",
    "pod spec topologySpreadConstraints * labelSelector|matchLabelKeys",
    "pod spec restartPolicy",
    // Notes of Kubernetes and of deployment tools.
    "* apiVersion|kind|status",
    "* metadata uid|resourceVersion|generation|creationTimestamp|managedFields|selfLink",
    "claim metadata finalizers",
    "* metadata labels helm.sh/chart|app.kubernetes.io/version|app.kubernetes.io/managed-by",
    "* metadata annotations checksum/*|kubectl.kubernetes.io/restartedAt|kubectl.kubernetes.io/last-applied-configuration",
    "claim metadata annotations pv.kubernetes.io/*|volume.kubernetes.io/*|volume.beta.kubernetes.io/storage-provisioner",
    // Where the old chart comes from, and how it is installed.
    "wrapper metadata|operation",
    "wrapper spec chart|chartRef|repo|repoCA|repoCAConfigMap|authSecret|version|url|type|helmVersion|jobImage",
    "wrapper spec interval|timeout|install|upgrade|rollback|uninstall|test|maxHistory|driftDetection|failurePolicy|backOffLimit",
    "wrapper spec releaseName|targetNamespace|storageNamespace|createNamespace",
    "wrapper spec project|destination|syncPolicy|ignoreDifferences|revisionHistoryLimit|info",
    "wrapper spec source repoURL|chart|path|targetRevision",
    "wrapper spec source helm releaseName|version|passCredentials|skipCrds",
];

/// Whether the table has a field, or a field that contains it.
pub(super) fn contains(place: &[&str]) -> bool {
    let place = match place {
        ["container", "env", name, ..] => &["variable", name],
        _ => place,
    };
    TABLE.iter().any(|row| is_within(place, row))
}

/// Whether a place matches a pattern as in the table, or lies in a field that does.
pub(super) fn is_within(place: &[&str], pattern: &str) -> bool {
    let mut words = place.iter();
    pattern.split(' ').all(|part| words.next().is_some_and(|word| matches(part, word)))
}
