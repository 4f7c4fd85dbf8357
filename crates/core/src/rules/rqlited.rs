//! Rules about the command line of rqlited, which exits if a flag is wrong.

use std::collections::BTreeMap;

use crate::diagnostic::{Blocker, Code, Finding, MAX_FINDINGS, Report, closest, dotted};
use crate::opt_outs::AUTO_VACUUM;
use crate::rqlited::{FLAGS, Flag, Kind, MIN_VERSION, Version};
use crate::settings::Duration;
use crate::topology::{AUTO_OPTIMIZE, Argument, RaftTuning, Topology, flag_name, is_never, lies_in};

/// The flags that the start script sets for each pod. A second value from `extraArgs` would override them.
const RESERVED_FLAGS: &[&str] = &[
    "node-id",
    "http-addr",
    "http-adv-addr",
    "raft-addr",
    "raft-adv-addr",
    "join",
    "join-attempts",
    "join-interval",
    "bootstrap-expect",
    "bootstrap-expect-timeout",
    "disco-mode",
    "disco-key",
    "disco-config",
    "raft-non-voter",
    "raft-cluster-remove-shutdown",
    "raft-remove-shutdown",
    "raft-reap-node-timeout",
    "raft-reap-read-only-node-timeout",
    "version",
];

/// The flags that probes, scripts and Services must know about, too, with the settings that set them everywhere.
const FLAGS_OF_SETTINGS: &[(&str, &str)] = &[
    ("auth", "auth.users or auth.existingSecret"),
    ("join-as", "auth.users or auth.existingSecret"),
    ("http-cert", "tls.client.secretName"),
    ("http-key", "tls.client.secretName"),
    ("http-ca-cert", "tls.client.caSecretName"),
    ("http-verify-client", "tls.client.mutual"),
    ("http-verify-common-name", "tls.client.commonName"),
    ("node-cert", "tls.node.secretName"),
    ("node-key", "tls.node.secretName"),
    ("node-ca-cert", "tls.node.caSecretName"),
    ("node-verify-client", "tls.node.mutual"),
    ("node-verify-common-name", "tls.node.commonName"),
    ("node-verify-server-name", "tls.node.serverName"),
];

/// The flags that change only the performance or the log of a node. No rule, no script and no other node depends on them,
/// and they don't change the answers of the database.
const TUNING_FLAGS: &[&str] = &[
    "db-max-ro-conns",
    "raft-log-level",
    "raft-snap",
    "raft-snap-wal-size",
    "write-queue-batch-size",
    "write-queue-capacity",
    "write-queue-timeout",
    "write-queue-tx",
];

/// The oldest version that the chart is tested with.
const MIN_TESTED_VERSION: Version = Version { major: 10, minor: 0, patch: 0 };
/// The newest version whose flags are in the table. Later ones can have more.
const NEWEST_KNOWN_VERSION: Version = Version { major: 10, minor: 3, patch: u32::MAX };

pub(super) fn version(topology: &Topology, findings: &mut Vec<Finding>) {
    let is_tried = |version: &Version| *version >= MIN_TESTED_VERSION && version.major <= NEWEST_KNOWN_VERSION.major;
    let Some(version) = topology.rqlite_version.filter(|version| !is_tried(version)) else { return };
    let message = if version > NEWEST_KNOWN_VERSION {
        too_new(version)
    } else if version < MIN_VERSION {
        format!("the chart needs rqlite {} or newer, and this looks like {version}", MIN_VERSION.major)
    } else {
        format!("the chart is tested with rqlite {}, not with {version}", MIN_TESTED_VERSION.major)
    };
    // A chart that was ported from Helm may still have the version of its application there.
    let hint = if topology.settings.image.tag.is_none() {
        "appVersion in Chart.yaml is the version of rqlite, not of your application. An extending chart needs none"
    } else {
        "see rqchart explain untried-version"
    };
    let warning = findings.warning(Code::UntriedVersion, "/image/tag", message);
    warning.hint(hint);
    if version < MIN_VERSION {
        warning.blocks(Blocker::Probable);
    }
}

pub(super) fn newer_version(topology: &Topology, findings: &mut Vec<Finding>) {
    let is_newer = |version: &Version| *version > NEWEST_KNOWN_VERSION && version.major == NEWEST_KNOWN_VERSION.major;
    let Some(version) = topology.rqlite_version.filter(is_newer) else { return };
    let tag = topology.settings.image.tag.as_ref().map_or_else(|| version.to_string(), ToString::to_string);
    let hint = format!("try it in your cluster: rqchart test --set-string image.tag={tag}");
    findings.warning(Code::UntriedVersion, "/image/tag", too_new(version)).hint(hint);
}

fn too_new(version: Version) -> String {
    format!("the chart knows rqlite up to {NEWEST_KNOWN_VERSION}, and this is {version}")
}

/// Whether an argument of rqlited sets a flag that the start script decides for each pod.
pub fn is_reserved_argument(argument: &str) -> bool {
    argument.starts_with('-') && RESERVED_FLAGS.contains(&flag_name(argument))
}

/// Whether an argument of rqlited can be changed without any effect on scripts, other nodes or the database's answers.
pub fn is_tuning_argument(argument: &str) -> bool {
    argument.starts_with('-') && TUNING_FLAGS.contains(&flag_name(argument))
}

fn extra_arguments(topology: &Topology) -> impl Iterator<Item = &Argument> {
    topology.voters.arguments.iter().filter(|argument| is_extra(argument))
}

fn is_extra(argument: &Argument) -> bool {
    argument.setting.starts_with("/extraArgs/")
}

pub(super) fn reserved_flags(topology: &Topology, findings: &mut Vec<Finding>) {
    for argument in extra_arguments(topology).filter(|argument| RESERVED_FLAGS.contains(&argument.flag())) {
        let name = argument.flag();
        let message = format!("the start script sets -{name} for each pod");
        findings.error(Code::ReservedArgument, &argument.setting, message).hint(match name {
            "raft-reap-node-timeout" | "raft-reap-read-only-node-timeout" => "set membership.grace",
            "raft-non-voter" => "set maxVoters",
            "raft-cluster-remove-shutdown" => {
                "set membership.grace: this flag removes a member at every restart, and drains would end the cluster"
            }
            _ => "remove it",
        });
    }
}

/// If probes and scripts don't know about such a flag, they fail, and the pod restarts forever.
pub(super) fn flags_of_settings(topology: &Topology, findings: &mut Vec<Finding>) {
    for argument in extra_arguments(topology) {
        let Some((name, setting)) = flag_of_setting(argument) else { continue };
        let message = format!("the pods' probes and scripts don't know about -{name}");
        findings.error(Code::ReservedArgument, &argument.setting, message).hint(format!("set {setting} instead"));
    }
}

fn flag_of_setting(argument: &Argument) -> Option<&'static (&'static str, &'static str)> {
    FLAGS_OF_SETTINGS.iter().find(|(name, _)| *name == argument.flag())
}

/// Whether one of the two rules above reports the argument. Its value doesn't matter then.
fn is_rejected(argument: &Argument) -> bool {
    RESERVED_FLAGS.contains(&argument.flag()) || (is_extra(argument) && flag_of_setting(argument).is_some())
}

/// These run outside of the Raft log, at other times in each pod.
pub(super) fn local_changes(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.cluster.replicas == 1 && topology.readers.is_none() {
        return;
    }
    let is_interval = |value: &str| Kind::Duration.takes(value) && !is_never(value);
    for argument in topology.voters.arguments.iter().filter(|argument| argument.value().is_some_and(is_interval)) {
        if argument.flag() == "auto-vacuum-int" && !topology.settings.allow_auto_vacuum {
            let hint = AUTO_VACUUM.hint("remove it, and send VACUUM as a write instead");
            findings.error(Code::InvalidValue, &argument.setting, AUTO_VACUUM.risk).hint(hint);
        } else if argument.flag() == AUTO_OPTIMIZE {
            let message =
                "each pod gets other statistics and chooses other indexes, so a write can give them different rows";
            let hint = "remove it, and send ANALYZE as a write now and then: rqchart shell -c ANALYZE";
            findings.warning(Code::InvalidValue, &argument.setting, message).hint(hint);
        }
    }
}

/// If a flag is set twice, rqlited uses the last value.
pub(super) fn repeated_flags(topology: &Topology, findings: &mut Vec<Finding>) {
    let arguments = &topology.voters.arguments;
    let mut first_places = BTreeMap::new();
    for (index, argument) in arguments.iter().enumerate() {
        let name = argument.flag();
        let first = *first_places.entry(name).or_insert(index);
        if first != index && !is_rejected(argument) {
            let message = format!("{} already sets -{name}", dotted(&arguments[first].setting));
            findings.error(Code::ReservedArgument, &argument.setting, message).hint("remove one of them");
        }
    }
}

/// Finds the arguments in a finished manifest with which rqlited doesn't start. The findings have no path.
pub fn check_command_line(words: &[&str], version: Option<Version>) -> Vec<Finding> {
    let (mut arguments, mut findings) = (Vec::new(), Vec::new());
    let mut words = words.iter();
    while let Some(word) = words.next() {
        if !word.starts_with('-') || word.starts_with("---") || flag_name(word).is_empty() {
            // Kubernetes replaces $(NAME) by the value of a variable.
            if !word.starts_with("$(") {
                let message = "rqlited doesn't start, because one of its arguments is not a flag";
                findings.error(Code::InvalidValue, "", message);
            }
            break;
        }
        let takes_next = !word.contains('=') && Flag::find(flag_name(word)).is_some_and(|flag| flag.kind != Kind::Bool);
        let value = if takes_next { words.next() } else { None };
        let text = value.map_or_else(|| (*word).to_owned(), |value| format!("{word}={value}"));
        arguments.push(Argument { text, setting: String::new() });
    }
    check_names(&arguments, version, &mut findings);
    check_values(arguments.iter().filter(|argument| !argument.text.contains("$(")), &mut findings);
    check_timeouts(&arguments, &mut findings);
    findings
}

pub(super) fn known_flags(topology: &Topology, findings: &mut Vec<Finding>) {
    check_names(&topology.voters.arguments, topology.rqlite_version, findings);
}

fn check_names(arguments: &[Argument], version: Option<Version>, findings: &mut Vec<Finding>) {
    let version = version.filter(|version| *version >= MIN_VERSION);
    for argument in arguments.iter().filter(|argument| !RESERVED_FLAGS.contains(&argument.flag())) {
        let name = argument.flag();
        let finding = |message| Finding::error(Code::UnknownFlag, &argument.setting, message);
        let Some(flag) = Flag::find(name) else {
            if let Some(version) = version.filter(|version| *version > NEWEST_KNOWN_VERSION) {
                let message = format!("-{name} is new, or rqlited {version} doesn't start with it");
                let hint = "see https://rqlite.io/docs/guides/config/ for all flags";
                findings.warning(Code::UntriedVersion, &argument.setting, message).blocks(Blocker::Probable).hint(hint);
                continue;
            }
            let finding = finding(format!("rqlited has no flag -{name}"));
            findings.push(match closest(name, FLAGS.iter().map(|flag| flag.name)) {
                Some(similar) => finding.with_hint(format!("did you mean -{similar}?")),
                None => finding.with_hint("see https://rqlite.io/docs/guides/config/ for all flags"),
            });
            if findings.len() > MAX_FINDINGS {
                return;
            }
            continue;
        };
        let Some(version) = version.filter(|version| !flag.is_known_to(*version)) else { continue };
        findings.push(match flag.removed.filter(|removed| *removed <= version) {
            Some(removed) => finding(format!("rqlited {version} has no -{name}; it was removed in {removed}"))
                .with_hint(flag.instead.map_or("remove it".to_owned(), |instead| format!("use -{instead}"))),
            None => finding(format!("rqlited {version} has no -{name}; it was added in {}", flag.since))
                .with_hint("remove it, or use a newer image.tag"),
        });
    }
}

/// Finds values that Go's package `flag` can't parse. rqlited then exits.
pub(super) fn flag_values(topology: &Topology, findings: &mut Vec<Finding>) {
    check_values(extra_arguments(topology).filter(|argument| !is_rejected(argument)), findings);
}

fn check_values<'a>(arguments: impl Iterator<Item = &'a Argument>, findings: &mut Vec<Finding>) {
    for argument in arguments {
        let Some(Flag { name, kind, .. }) = Flag::find(argument.flag()) else { continue };
        let finding = |message| Finding::error(Code::InvalidValue, &argument.setting, message);
        findings.push(match argument.value() {
            None if *kind == Kind::Bool => continue,
            Some(value) if kind.takes(value) => continue,
            None => finding(format!("-{name} has no value, so rqlited would use the next argument as its value"))
                .with_hint(format!("write -{name}= and then {}", kind.what())),
            Some(value) => finding(format!("rqlited doesn't start, because {value:?} is not valid for -{name}"))
                .with_hint(format!("use {}", kind.what())),
        });
    }
}

/// Checks what Raft requires of its timeouts.
pub(super) fn raft_timeouts(topology: &Topology, findings: &mut Vec<Finding>) {
    check_timeouts(&topology.voters.arguments, findings);
}

fn check_timeouts(arguments: &[Argument], findings: &mut Vec<Finding>) {
    const HEARTBEAT: &str = "raft-heartbeat-timeout";
    const ELECTION: &str = "raft-election-timeout";
    const LEASE: &str = "raft-leader-lease-timeout";
    let mut reject = |flags: &[&str], reason: String| {
        let argument = flags.iter().find_map(|flag| arguments.iter().find(|argument| argument.flag() == *flag));
        if let Some(argument) = argument {
            let message = format!("rqlited doesn't start, because {reason}");
            findings.error(Code::InvalidValue, &argument.setting, message);
        }
    };
    let RaftTuning { heartbeat, election, lease, .. } = RaftTuning::of(arguments);
    if election < heartbeat {
        let reason =
            format!("the election timeout, {election} ms, is shorter than the heartbeat timeout, {heartbeat} ms");
        reject(&[ELECTION, HEARTBEAT], reason);
    }
    if lease > heartbeat {
        let reason = format!("the leader lease, {lease} ms, is longer than the heartbeat timeout, {heartbeat} ms");
        reject(&[LEASE, HEARTBEAT], reason);
    }
    for (flag, min) in [(HEARTBEAT, 5), (ELECTION, 5), (LEASE, 5), ("raft-commit-timeout", 1), ("raft-snap-int", 5)] {
        let argument = arguments.iter().find(|argument| argument.flag() == flag);
        let millis = argument.and_then(Argument::value).and_then(Duration::new).map(|duration| duration.as_millis());
        // rqlited uses its default instead of 0.
        if millis.is_some_and(|millis| (1..min).contains(&millis)) {
            reject(&[flag], format!("this is less than {min} ms"));
        }
    }
}

/// rqlited exits if it can't read an extension or can't write a profile.
pub(super) fn paths(topology: &Topology, findings: &mut Vec<Finding>) {
    const IMAGE_EXTENSIONS: &str = "/opt/extensions";
    let pod = &topology.voters.pod;
    let user_mounts = pod.volume_mounts.iter().map(|mount| mount.mount_path.as_str());
    let extension_mounts = pod.mounts.iter().filter(|mount| mount.is_extension());
    let mounts: Vec<&str> = user_mounts.chain(extension_mounts.map(|mount| &*mount.path)).collect();
    let is_available = |path: &str, folder: &str| {
        let is_in_folder = lies_in(path, folder) && !lies_in(folder, path);
        is_in_folder || mounts.iter().any(|mount| lies_in(path, mount))
    };
    for argument in &topology.voters.arguments {
        let (folder, problem) = match argument.flag() {
            "extensions-path" => (IMAGE_EXTENSIONS, "is neither in rqlite's image nor on a volume"),
            "cpu-profile" | "mem-profile" | "trace-profile" => ("/tmp", "is a path that rqlited can't write to"),
            _ => continue,
        };
        let Some(value) = argument.value() else { continue };
        for path in value.split(',').filter(|path| !is_available(path, folder)) {
            let message = format!("{path} {problem}");
            let hint = format!("use a path in {folder} or in extraVolumeMounts");
            findings.error(Code::DanglingReference, &argument.setting, message).hint(hint);
        }
    }
}
