//! The command line of rqlited: the flags that are the same in every pod. `start.sh` adds the others.

use std::fmt::Display;

use super::access::{MEMBER_USER, USERS_PATH};
use super::backup::Purpose;
use super::certificates::tls_mount;
use super::generated::NODE_SERVER_NAME;
use super::{Access, Backup, Cdc, extensions, otlp};
use crate::diagnostic::pointer;
use crate::rqlited::{Flag, MIN_VERSION, Version, parse_millis};
use crate::settings::{Duration, Membership, Otlp, Rqlite, Tls, Values};

/// The flag that says how often rqlited runs `PRAGMA optimize`. Without it, rqlited does that once a day.
pub const AUTO_OPTIMIZE: &str = "auto-optimize-int";

/// Whether the value of a flag is an interval that means never.
pub fn is_never(interval: &str) -> bool {
    parse_millis(interval).is_some_and(|millis| millis <= 0.0)
}

/// An argument of rqlited.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Argument {
    /// The argument, such as `-raft-snap=16384`.
    pub text: String,
    /// The JSON pointer of the setting that it comes from.
    pub setting: String,
}

impl Argument {
    /// Returns the flag's name, without dashes.
    pub fn flag(&self) -> &str {
        flag_name(&self.text)
    }

    /// Returns the flag's value, if it has one.
    pub fn value(&self) -> Option<&str> {
        self.text.split_once('=').map(|(_, value)| value)
    }
}

/// Returns the name of the flag that an argument sets, without dashes.
pub fn flag_name(argument: &str) -> &str {
    split_flag(argument).0
}

/// Returns the name and the value of a flag. One without a value is true.
pub fn split_flag(argument: &str) -> (&str, &str) {
    let flag = argument.trim_start_matches('-');
    flag.split_once('=').unwrap_or((flag, "true"))
}

/// Returns the value of the last flag with a name, which is the one that rqlited uses.
pub fn flag_value<'a, T: AsRef<str> + ?Sized + 'a>(
    arguments: impl IntoIterator<Item = &'a T>,
    name: &str,
) -> Option<&'a str> {
    let flags = arguments.into_iter().map(|argument| split_flag(argument.as_ref()));
    flags.filter(|flag| flag.0 == name).last().map(|flag| flag.1)
}

/// Raft's timeouts, in milliseconds, and its thresholds in a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RaftTuning {
    pub(crate) heartbeat: u64,
    pub(crate) election: u64,
    pub(crate) lease: u64,
    /// How many log entries make a snapshot.
    pub(crate) snapshot_threshold: u64,
    /// Whether a leader hands over before it stops.
    pub(crate) steps_down_at_shutdown: bool,
}

impl RaftTuning {
    /// Reads the command line, because `extraArgs` can set these flags too. The last flag wins, as in rqlited, whose defaults
    /// (10.2.7) are used for the others.
    pub(crate) fn of(arguments: &[Argument]) -> Self {
        let value = |flag: &str| arguments.iter().rev().find(|argument| argument.flag() == flag)?.value();
        let millis = |flag: &str, default: u64| {
            let timeout = value(flag).and_then(Duration::new).map(|timeout| timeout.as_millis());
            timeout.filter(|millis| *millis > 0).unwrap_or(default)
        };
        Self {
            heartbeat: millis("raft-heartbeat-timeout", 1000),
            election: millis("raft-election-timeout", 1000),
            lease: millis("raft-leader-lease-timeout", 500),
            snapshot_threshold: value("raft-snap").and_then(|entries| entries.parse().ok()).unwrap_or(8192),
            steps_down_at_shutdown: value("raft-shutdown-stepdown") != Some("false"),
        }
    }
}

#[derive(Default)]
struct CommandLine(Vec<Argument>);

impl CommandLine {
    /// Adds a flag, if it has a value.
    fn flag(&mut self, setting: &str, flag: &str, value: Option<impl Display>) {
        if let Some(value) = value {
            self.0.push(Argument { text: format!("-{flag}={value}"), setting: setting.to_owned() });
        }
    }
}

/// Flags that the pods of the reader pool don't get.
///
/// Only a leader removes members and sends changes, and a reader never becomes leader; `-cdc-config` even stops a
/// non-voter. The advertised addresses belong to the per-pod Services, which readers don't have.
const NOT_FOR_READERS: &[&str] =
    &["cdc-config", "http-adv-addr", "raft-reap-node-timeout", "raft-reap-read-only-node-timeout"];

/// Returns the arguments for the reader pool.
pub(super) fn resolve_for_readers(values: &Values, access: &Access, version: Option<Version>) -> Vec<Argument> {
    let mut arguments = resolve(values, access, None, None, version);
    arguments.retain(|argument| !NOT_FOR_READERS.contains(&argument.flag()));
    arguments
}

/// Returns the flags that follow from settings, and then those of `extraArgs`.
pub(super) fn resolve(
    values: &Values,
    access: &Access,
    backup: Option<&Backup>,
    cdc: Option<&Cdc>,
    version: Option<Version>,
) -> Vec<Argument> {
    let mut line = CommandLine::default();
    membership_flags(&mut line, &values.membership);
    // start.sh replaces the placeholders, so the address is right for pods that `kubectl scale` adds, too.
    line.flag("/services/perPod/advertise", "http-adv-addr", values.services.per_pod.advertise.as_ref());
    access_flags(&mut line, &values.tls, access);
    if let Some(backup) = backup {
        backup_flags(&mut line, backup);
    }
    let version = version.filter(|version| *version >= MIN_VERSION);
    let is_known = |name: &str| Flag::find(name).zip(version).map(|(flag, version)| flag.is_known_to(version));
    let is_extra = |name: &str| values.extra_args.iter().any(|argument| flag_name(argument.as_str()) == name);
    // Each node would optimize by itself, and then choose other indexes.
    let never_optimizes = is_known(AUTO_OPTIMIZE) != Some(false) && !is_extra(AUTO_OPTIMIZE);
    rqlite_flags(&mut line, &values.rqlite, never_optimizes.then_some("0s"));
    let extensions = extensions::paths(values);
    line.flag("/rqlite/extensions", "extensions-path", (!extensions.is_empty()).then(|| extensions.join(",")));
    // start.sh passes this flag on to voters only, because a non-voter exits with it.
    let endpoint = if values.cdc.endpoint.is_some() { "/cdc/endpoint" } else { "/cdc/endpointSecret" };
    line.flag(endpoint, "cdc-config", cdc.map(|cdc| &cdc.path));
    // Without this user, followers never empty their queue of changes.
    let needs_user = access.authenticates && is_known("cdc-as") == Some(true) && !is_extra("cdc-as");
    line.flag(endpoint, "cdc-as", cdc.filter(|_| needs_user).map(|_| MEMBER_USER));
    otlp_flags(&mut line, &values.metrics.otlp);
    for (index, flag) in values.extra_args.iter().enumerate() {
        let setting = pointer("/extraArgs", &index.to_string());
        line.0.push(Argument { text: flag.to_string(), setting });
    }
    line.0
}

fn membership_flags(line: &mut CommandLine, membership: &Membership) {
    // rqlited exits if one of these times is 0.
    let grace = membership.grace.as_ref().filter(|grace| grace.as_millis() > 0);
    line.flag("/membership/grace", "raft-reap-node-timeout", grace);
    let reader_grace = membership.reader_grace.as_ref().filter(|grace| grace.as_millis() > 0);
    let (setting, reader_grace) = match reader_grace {
        Some(_) => ("/membership/readerGrace", reader_grace),
        None => ("/membership/grace", grace),
    };
    line.flag(setting, "raft-reap-read-only-node-timeout", reader_grace);
}

fn access_flags(line: &mut CommandLine, tls: &Tls, access: &Access) {
    if access.authenticates {
        let external = if access.auth.generate { "/auth/generate" } else { "/auth/existingSecret" };
        let setting = if access.users.is_some() { "/auth/users" } else { external };
        line.flag(setting, "auth", Some(format!("{USERS_PATH}/users.json")));
        line.flag(setting, "join-as", Some(MEMBER_USER));
    }
    for side in tls.sides() {
        let folder = tls_mount(&side).path;
        let group = format!("/tls/{}", side.name);
        let prefix = if side.name == "client" { "http" } else { side.name };
        let mut flag = |setting: &str, flag: &str, value: Option<String>| {
            line.flag(&format!("{group}/{setting}"), &format!("{prefix}-{flag}"), value);
        };
        flag("secretName", "cert", Some(format!("{folder}/tls.crt")));
        flag("secretName", "key", Some(format!("{folder}/tls.key")));
        flag("caSecretName", "ca-cert", Some(format!("{folder}/ca.crt")));
        flag("mutual", "verify-client", side.mutual.then(|| "true".to_owned()));
        flag("commonName", "verify-common-name", side.common_name.map(ToString::to_string));
    }
    match &tls.node {
        Some(node) if node.generate => {
            line.flag("/tls/node/generate", "node-verify-server-name", Some(NODE_SERVER_NAME));
        }
        Some(node) => line.flag("/tls/node/serverName", "node-verify-server-name", node.server_name.as_ref()),
        None => {}
    }
}

fn backup_flags(line: &mut CommandLine, backup: &Backup) {
    if let Some((setting, _)) = backup.uploads.first() {
        line.flag(setting, "auto-backup", Some(Purpose::Upload.file_path()));
    }
    // start.sh passes this flag on only to the pod that starts a new cluster.
    if let Some((setting, _)) = backup.begins_with.first() {
        line.flag(setting, "auto-restore", Some(Purpose::Restore.file_path()));
    }
}

fn rqlite_flags(line: &mut CommandLine, rqlite: &Rqlite, default_optimize_interval: Option<&str>) {
    let Rqlite { foreign_keys, extensions: _, database, raft, write_queue, http, cluster, profiles } = rqlite;
    let if_true = |is_set: bool| is_set.then_some(true);
    line.flag("/rqlite/foreignKeys", "fk", if_true(*foreign_keys));
    line.flag("/rqlite/database/maxReadOnlyConnections", "db-max-ro-conns", database.max_read_only_connections);
    line.flag("/rqlite/database/autoVacuumInterval", "auto-vacuum-int", database.auto_vacuum_interval.as_ref());
    let optimize_interval = database.auto_optimize_interval.as_ref().map(Duration::as_str);
    line.flag("/rqlite/database/autoOptimizeInterval", AUTO_OPTIMIZE, optimize_interval.or(default_optimize_interval));

    line.flag("/rqlite/raft/logLevel", "raft-log-level", raft.log_level);
    line.flag("/rqlite/raft/heartbeatTimeout", "raft-heartbeat-timeout", raft.heartbeat_timeout.as_ref());
    line.flag("/rqlite/raft/electionTimeout", "raft-election-timeout", raft.election_timeout.as_ref());
    line.flag("/rqlite/raft/leaderLeaseTimeout", "raft-leader-lease-timeout", raft.leader_lease_timeout.as_ref());
    line.flag("/rqlite/raft/commitTimeout", "raft-commit-timeout", raft.commit_timeout.as_ref());
    line.flag("/rqlite/raft/applyTimeout", "raft-apply-timeout", raft.apply_timeout.as_ref());
    line.flag("/rqlite/raft/snapshotThreshold", "raft-snap", raft.snapshot_threshold);
    let wal_bytes = raft.snapshot_wal_size.as_ref().map(|size| size.millis() / 1000);
    line.flag("/rqlite/raft/snapshotWalSize", "raft-snap-wal-size", wal_bytes);
    line.flag("/rqlite/raft/snapshotInterval", "raft-snap-int", raft.snapshot_interval.as_ref());
    line.flag("/rqlite/raft/shutdownStepdown", "raft-shutdown-stepdown", raft.shutdown_stepdown);

    line.flag("/rqlite/writeQueue/capacity", "write-queue-capacity", write_queue.capacity);
    line.flag("/rqlite/writeQueue/batchSize", "write-queue-batch-size", write_queue.batch_size);
    line.flag("/rqlite/writeQueue/timeout", "write-queue-timeout", write_queue.timeout.as_ref());
    line.flag("/rqlite/writeQueue/transactional", "write-queue-tx", if_true(write_queue.transactional));

    line.flag("/rqlite/http/allowOrigin", "http-allow-origin", http.allow_origin.as_ref());
    line.flag("/rqlite/cluster/connectTimeout", "cluster-connect-timeout", cluster.connect_timeout.as_ref());
    line.flag("/rqlite/cluster/compressSnapshots", "compress-snap-transport", if_true(cluster.compress_snapshots));
    line.flag("/rqlite/profiles/cpu", "cpu-profile", profiles.cpu.as_ref());
    line.flag("/rqlite/profiles/memory", "mem-profile", profiles.memory.as_ref());
    line.flag("/rqlite/profiles/trace", "trace-profile", profiles.trace.as_ref());
}

fn otlp_flags(line: &mut CommandLine, settings: &Otlp) {
    let Otlp { endpoint, interval, insecure, ca_secret_name, secret_name } = settings;
    line.flag("/metrics/otlp/endpoint", "otlp-endpoint", endpoint.as_ref());
    line.flag("/metrics/otlp/interval", "otlp-interval", interval.as_ref());
    line.flag("/metrics/otlp/insecure", "otlp-insecure", insecure.then_some(true));
    let ca = ca_secret_name.as_ref().map(|_| format!("{}/ca.crt", otlp::CA_PATH));
    line.flag("/metrics/otlp/caSecretName", "otlp-ca-cert", ca);
    for (flag, file) in [("otlp-cert", "tls.crt"), ("otlp-key", "tls.key")] {
        let path = secret_name.as_ref().map(|_| format!("{}/{file}", otlp::CERTIFICATE_PATH));
        line.flag("/metrics/otlp/secretName", flag, path);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::{Value, json};

    use super::*;
    use crate::rqlited::FLAGS;
    use crate::schema::{Dialect, generate};
    use crate::topology;

    /// Finds the settings whose schema names a flag. Returns each with its flag and an example value.
    fn settings_with_flags() -> Vec<(String, String, Value)> {
        fn walk(schema: &Value, root: &Value, at: &str, found: &mut Vec<(String, String, Value)>) {
            for (name, field) in schema["properties"].as_object().into_iter().flatten() {
                let at = pointer(at, name);
                let target = target(field, root);
                if let Some(flag) = field["x-rqchart"]["flag"].as_str() {
                    found.push((at.clone(), flag[1..].to_owned(), example(target, root)));
                }
                walk(target, root, &at, found);
            }
        }
        let (root, mut found) = (generate(Dialect::Draft2020), Vec::new());
        walk(&root, &root, "", &mut found);
        found
    }

    /// Follows a `$ref`.
    fn target<'a>(field: &'a Value, root: &'a Value) -> &'a Value {
        let either = field.pointer("/anyOf/0").unwrap_or(field);
        either["$ref"].as_str().map_or(either, |at| root.pointer(&at[1..]).expect("the schema has this definition"))
    }

    fn example(schema: &Value, root: &Value) -> Value {
        let first = |list: &Value| list.get(0).cloned();
        if let Some(example) = first(&schema["examples"]).or_else(|| first(&schema["enum"])) {
            return example;
        }
        if let Some(one) = schema["oneOf"].get(0) {
            return one["const"].clone();
        }
        let kind = schema["type"].as_str().or_else(|| schema["type"][0].as_str());
        match kind {
            Some("boolean") => json!(true),
            Some("integer") => json!(schema["minimum"].as_i64().unwrap_or(1).max(1)),
            // Its fields are alternatives, so none of them is required.
            None if schema["$ref"] == "#/$defs/Extension" => json!({ "builtin": "icu" }),
            Some("array") => json!([example(&schema["items"], root)]),
            Some("object") => {
                let required = schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
                required
                    .map(|name| (name.to_owned(), example(target(&schema["properties"][name], root), root)))
                    .collect()
            }
            _ => panic!("no example for {schema}"),
        }
    }

    /// Returns values in which one setting is set.
    fn values_with(pointer: &str, value: Value) -> Value {
        pointer.split('/').skip(1).collect::<Vec<_>>().into_iter().rev().fold(value, |inner, key| json!({ key: inner }))
    }

    fn resolved(values: &Value) -> Vec<Argument> {
        topology::resolved(values).voters.arguments.clone()
    }

    #[test]
    fn each_setting_sets_the_flag_that_its_schema_names() {
        let set_by_start_script = ["raft-non-voter"];
        for (setting, flag, value) in settings_with_flags() {
            let line = resolved(&values_with(&setting, value));
            let found = line.iter().any(|argument| argument.flag() == flag && argument.setting == setting);
            assert!(found || set_by_start_script.contains(&flag.as_str()), "{setting} does not set -{flag}: {line:?}");
        }
    }

    #[test]
    fn default_values_set_few_flags() {
        let defaults: Vec<_> = resolved(&json!({})).into_iter().map(|argument| argument.text).collect();
        assert_eq!(
            defaults,
            ["-raft-reap-node-timeout=5m", "-raft-reap-read-only-node-timeout=5m", "-auto-optimize-int=0s"]
        );
    }

    #[test]
    fn optimizing_is_turned_off_once_and_only_if_rqlited_knows_the_flag() {
        let intervals = |values: Value| {
            let arguments = resolved(&values).into_iter().filter(|argument| argument.flag() == AUTO_OPTIMIZE);
            arguments.map(|argument| argument.text).collect::<Vec<_>>()
        };
        assert_eq!(intervals(json!({ "image": { "tag": "custom" } })), ["-auto-optimize-int=0s"]);
        assert_eq!(intervals(json!({ "extraArgs": ["-auto-optimize-int=1h"] })), ["-auto-optimize-int=1h"]);
        assert_eq!(intervals(json!({ "image": { "tag": "8.29.0" } })).len(), 0);
    }

    #[test]
    fn the_schema_names_the_version_that_introduced_each_flag() {
        let schema = generate(Dialect::Draft2020).to_string();
        let since: BTreeMap<_, _> = FLAGS.iter().map(|flag| (flag.name, flag.since)).collect();
        for (_, flag, _) in settings_with_flags() {
            let since = since[flag.as_str()];
            let flag_annotation = format!("\"flag\":\"-{flag}\"");
            let (_, rest) = schema.split_once(&flag_annotation).expect("the flag was found in the schema");
            let annotation = rest.split_once('}').expect("the annotation ends with a brace").0;
            let old = since == Version { major: 8, minor: 0, patch: 0 };
            assert_eq!(annotation.contains(&format!("\"since\":\"{since}\"")), !old, "-{flag}: {annotation}");
        }
    }

    #[test]
    fn change_data_capture_has_a_user_where_rqlited_needs_one() {
        let users = json!({ "existingSecret": "users" });
        for (tag, auth, extra, expected) in [
            ("10.3.7", &users, json!([]), &["-cdc-as=rqchart-member"] as &[_]),
            ("10", &users, json!([]), &["-cdc-as=rqchart-member"]),
            ("10.4.0", &users, json!(["-cdc-as=mine"]), &["-cdc-as=mine"]),
            ("10.3.6", &users, json!([]), &[]),
            ("latest", &users, json!([]), &[]),
            ("10.3.7", &json!({}), json!([]), &[]),
        ] {
            let cdc = json!({ "endpoint": "https://example.com" });
            let line = resolved(&json!({ "image": { "tag": tag }, "auth": auth, "cdc": cdc, "extraArgs": extra }));
            let found: Vec<_> = line.iter().filter(|it| it.flag() == "cdc-as").map(|it| it.text.as_str()).collect();
            assert_eq!(found, expected, "{tag}");
        }
    }

    #[test]
    fn sizes_are_converted_to_bytes() {
        let line = resolved(&json!({ "rqlite": { "raft": { "snapshotWalSize": "4Mi" } } }));
        assert_eq!(line.last().unwrap().text, "-raft-snap-wal-size=4194304");
    }
}
