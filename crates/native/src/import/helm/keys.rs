//! The keys of the official Helm chart, with their defaults and what becomes of them.

use std::sync::OnceLock;

use serde_json::Value;

use super::draft::{Defaults, Draft};
use super::{access, backup, pods, traffic};
use crate::import::flags::RESTORE;
use crate::import::loss::Harm::{self, Data, Little, Operation};

/// A key of the official chart.
pub(super) struct Key {
    /// Its path, such as `image.tag`.
    pub(super) path: &'static str,
    /// Its default as JSON. Values that repeat it count as not set, because many users start with a copy of the whole file.
    default: &'static str,
    pub(super) rule: Rule,
}

/// What becomes of a key.
#[derive(Clone, Copy)]
pub(super) enum Rule {
    /// The setting has the same meaning here, with the name that the schema knows.
    Same,
    /// A function converts it, and reads the keys with [`Rule::Part`] that belong to it.
    With(fn(&mut Draft<'_>)),
    /// The same, also if the key isn't set, because the defaults differ.
    Always(fn(&mut Draft<'_>)),
    /// Converted together with another key.
    Part,
    /// There is nothing like it, with the reason or what to do instead.
    LeftOut(Harm, &'static str),
}

use Rule::{Always, LeftOut, Part, Same, With};

const fn key(path: &'static str, default: &'static str, rule: Rule) -> Key {
    Key { path, default, rule }
}

const PROBES: &str = "rqchart has probes of its own, which need their own times";
const ARCHITECTURES: &str = r#"{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":
    [{"matchExpressions":[{"key":"kubernetes.io/arch","operator":"In","values":["amd64","386","arm","arm64"]}]}]}}}"#;
const READINESS: &str = r#"{"periodSeconds":5,"timeoutSeconds":2,"initialDelaySeconds":3,"httpGet":{
    "scheme":"{{ .Values.config.tls.client.enabled | ternary \"HTTPS\" \"HTTP\" }}","path":"/readyz","port":"http",
    "httpHeaders":[{"name":"Authorization",
    "value":"{{ empty .Values.config.users | ternary \"\" .Release.rqlite.probeBasicAuthHeader }}"}]}}"#;

/// All keys of version 2.0.0, and two that only its templates know: `forcePathStyle` and `type`.
pub(super) const KEYS: &[Key] = &[
    key("replicaCount", "1", Always(pods::replicas)),
    key("readonly.replicaCount", "0", Always(readers)),
    key("nameOverride", "null", Same),
    key(
        "fullnameOverride",
        "null",
        LeftOut(Operation, "the new release needs other names as long as the old one exists"),
    ),
    key("image.repository", r#""docker.io/rqlite/rqlite""#, With(pods::image)),
    key("image.tag", "null", Always(pods::tag)),
    key("image.pullPolicy", "null", Same),
    key("image.pullSecrets", "[]", With(pods::pull_secrets)),
    key("useStaticPeers", "false", LeftOut(Little, "membership.recovery does this, after the loss of most disks")),
    key("networkPolicy.enabled", "true", Same),
    key("resources", r#"{"requests":{"cpu":"100m","memory":"128Mi"}}"#, Always(pods::resources)),
    key("updateStrategy", r#"{"type":"RollingUpdate"}"#, With(pods::update_strategy)),
    key("terminationGracePeriodSeconds", "15", With(pods::termination)),
    key(
        "podSecurityContext",
        r#"{"runAsUser":10050,"runAsGroup":10050,"fsGroup":10050,"fsGroupChangePolicy":"OnRootMismatch"}"#,
        Always(pods::security),
    ),
    key("securityContext", "{}", Same),
    key("serviceAccount.name", r#""""#, With(pods::service_account)),
    key("serviceAccount.create", "false", Part),
    key("serviceAccount.annotations", "{}", Same),
    key("persistence.enabled", "true", With(pods::ephemeral)),
    key("persistence.labels", "{}", Same),
    key("persistence.storageClassName", "null", Same),
    key("persistence.size", r#""10Gi""#, Same),
    key("persistence.accessModes", r#"["ReadWriteOnce"]"#, Same),
    key("nodeSelector", "{}", Same),
    key("tolerations", "[]", Same),
    key("affinity", ARCHITECTURES, With(pods::affinity)),
    key("topologySpreadConstraints", "[]", With(pods::spread)),
    key("podDisruptionBudget", "{}", Same),
    key("podLabels", "{}", Same),
    key("podAnnotations", "{}", With(pods::annotations)),
    key("extraArgs", r#"["-fk=true"]"#, Always(pods::arguments)),
    key("extraEnv", "[]", With(pods::variables)),
    key("extraFiles", "{}", With(pods::files)),
    key("readinessProbe", READINESS, LeftOut(Little, PROBES)),
    key("startupProbe", "{}", LeftOut(Little, PROBES)),
    key("livenessProbe", "{}", LeftOut(Little, PROBES)),
    key("service.type", r#""ClusterIP""#, With(traffic::service_type)),
    key("service.ipFamilyPolicy", "null", Same),
    key("service.ipFamilies", "[]", Same),
    key("service.clusterIP", "null", With(traffic::cluster_ip)),
    key("service.nodePort", "null", With(traffic::node_port)),
    key("service.port", "null", Always(traffic::port)),
    key("service.annotations", "{}", With(traffic::annotations)),
    key("ingress.enabled", "false", With(traffic::ingress)),
    key("ingress.ingressClassName", "null", Part),
    key("ingress.hosts", "[]", Part),
    key("ingress.path", r#""/""#, Part),
    key("ingress.pathType", r#""Prefix""#, Part),
    key("ingress.annotations", "{}", Part),
    key("ingress.extraLabels", "{}", Part),
    key("ingress.tls", "[]", Part),
    key("config.users", "[]", With(access::users)),
    key("config.tls.client.enabled", "false", With(access::client_tls)),
    key("config.tls.client.secretName", "null", Part),
    key("config.tls.client.mutual", "false", Part),
    key("config.tls.client.cert", r#""""#, Part),
    key("config.tls.client.key", r#""""#, Part),
    key("config.tls.client.ca", r#""""#, Part),
    key("config.tls.client.caSecretName", "null", Part),
    key("config.tls.node.enabled", "false", With(access::node_tls)),
    key("config.tls.node.secretName", "null", Part),
    key("config.tls.node.verifyServerName", "null", Part),
    key("config.tls.node.mutual", "false", Part),
    key("config.tls.node.insecureSkipVerify", "false", Part),
    key("config.tls.node.cert", r#""""#, Part),
    key("config.tls.node.key", r#""""#, Part),
    key("config.tls.node.ca", r#""""#, Part),
    key("config.tls.node.caSecretName", "null", Part),
    key("config.backup.autoBackup.enabled", "false", With(backup::automatic)),
    key("config.backup.autoBackup.interval", r#""1h""#, Part),
    key("config.backup.autoBackup.vacuum", "false", Part),
    key("config.backup.autoBackup.noCompress", "false", Part),
    key("config.backup.autoBackup.timestamp", "false", Part),
    key("config.backup.storage.accessKeyId", r#""""#, Part),
    key("config.backup.storage.secretAccessKey", r#""""#, Part),
    key("config.backup.storage.endpoint", "null", Part),
    key("config.backup.storage.bucket", r#""rqlite-bucket""#, Part),
    key("config.backup.storage.region", r#""us-east-1""#, Part),
    key("config.backup.storage.path", r#""backups/rqlite.sqlite.gz""#, Part),
    key("config.backup.storage.forcePathStyle", "false", Part),
    key("config.backup.storage.type", r#""s3""#, Part),
    key("config.backup.autoRestore.enabled", "false", LeftOut(Data, RESTORE)),
    key("config.backup.autoRestore.timeout", r#""5m""#, Part),
    key("config.backup.autoRestore.continueOnFailure", "false", Part),
];

pub(super) fn find(path: &str) -> Option<&'static Key> {
    KEYS.iter().find(|key| key.path == path)
}

/// Returns whether the official chart has a key such as `persistence` or `rqlite.replicaCount`.
pub fn has_key(path: &str) -> bool {
    let path = path.strip_prefix("rqlite.").unwrap_or(path);
    KEYS.iter().any(|key| key.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')))
}

pub(super) fn defaults() -> &'static Defaults {
    static DEFAULTS: OnceLock<Defaults> = OnceLock::new();
    let parse = |key: &Key| (key.path, serde_json::from_str(key.default).expect("a test reads all defaults"));
    DEFAULTS.get_or_init(|| KEYS.iter().map(parse).collect())
}

impl Key {
    pub(super) fn default(&self) -> &'static Value {
        &defaults()[self.path]
    }
}

/// Converts those keys that the user has changed.
pub(super) fn convert(draft: &mut Draft<'_>, is_included: impl Fn(&Key) -> bool) {
    for key in KEYS.iter().filter(|key| is_included(key)) {
        let is_changed = draft.is_changed(key.path);
        match key.rule {
            Rule::Always(convert) => convert(draft),
            Rule::With(convert) if is_changed => {
                draft.mark_read(key.path);
                convert(draft);
            }
            Rule::Same if is_changed => draft.copy(key.path),
            Rule::LeftOut(harm, reason) if is_changed => draft.leave_out(harm, key.path, reason),
            _ => {}
        }
    }
}

/// Lists the keys that the user has changed, and that no conversion has read.
pub(super) fn leave_out_unread(draft: &mut Draft<'_>, harm: Harm, reason: &str) {
    for key in KEYS {
        if draft.is_changed(key.path) && !draft.was_read(key.path) {
            draft.leave_out(harm, key.path, reason);
        }
    }
}

/// Converts the keys that `readonly` overrides, as far as readers have settings of their own.
fn readers(draft: &mut Draft<'_>) {
    let count = draft.get("readonly.replicaCount");
    if count == 0 || count.is_null() {
        // It can have any key, also those with secrets.
        return draft.convert_readers(|draft| leave_out_unread(draft, Little, "there are no readers"));
    }
    draft.set("readers.replicas", "readonly.replicaCount", count);
    draft.convert_readers(|draft| {
        let own: Vec<_> = ["resources", "service.port"].into_iter().filter(|path| draft.is_changed(path)).collect();
        // The official chart takes `config` only from the top level.
        convert(draft, |key| {
            own.contains(&key.path) || !matches!(key.rule, Rule::Always(_)) && !key.path.starts_with("config.")
        });
        leave_out_unread(draft, Operation, "readers share this setting with the other pods");
    });
}
