//! Checks that the rqlite container still starts rqlited as the chart and the scripts expect.

use rqchart_core::internal::diagnostic::{Severity, dotted};
use rqchart_core::internal::rules;
use rqchart_core::internal::topology::{HTTP_PORT, PodSet, RAFT_PORT, Topology, flag_name, lies_in};
use serde_json::Value;

use super::{CONTAINERS, Violation};
use crate::objects::views::{ContainerView, StatefulSetView, text};

/// The parts of the rqlite container that the cluster depends on.
pub(super) struct RqliteContainer {
    command: Value,
    /// Whether the command runs `start.sh`, which decides whether the pod starts a new cluster or joins one.
    runs_start_script: bool,
    /// The arguments that `start.sh` gets, in order.
    args: Vec<String>,
    mounts: Vec<Value>,
    /// Whether it declares the ports `http` and `raft` with the numbers that other objects use.
    has_ports: bool,
}

impl RqliteContainer {
    pub(super) fn new(set: StatefulSetView<'_>, topology: &Topology) -> Self {
        let container = set.template().container(&topology.names.container);
        let script = start_script(topology);
        let has_port = |(name, number): (&str, u16)| {
            container.ports().any(|port| port["name"] == name && port["containerPort"] == number)
        };
        Self {
            runs_start_script: ["command", "args"]
                .iter()
                .any(|key| container.json()[key].to_string().contains(&script)),
            args: start_script_args(container, &script),
            mounts: container.mounts().cloned().map(without_default).collect(),
            has_ports: [("http", HTTP_PORT), ("raft", RAFT_PORT)].into_iter().all(has_port),
            command: container.json()["command"].clone(),
        }
    }

    /// Compares the container with its state after a patch. Only what was right before can be a violation.
    pub(super) fn compare(&self, after: &Self, set: &PodSet, topology: &Topology, violations: &mut Vec<Violation>) {
        let name = &topology.names.container;
        let script = start_script(topology);
        let violation = |message: String| Violation::new(CONTAINERS, format!("the container {name:?} {message}"));
        if self.runs_start_script && !after.runs_start_script {
            let message = format!("must run {script}, which decides whether the pod starts a new cluster or joins one");
            violations.push(violation(message));
            return; // without the script, nothing reads the arguments
        }
        if self.command != after.command {
            let message =
                format!("has another command: it must start {script} with `exec`, or rqlited is never told to stop");
            violations.push(Violation { severity: Severity::Warning, ..violation(message) });
        }
        violations.extend(self.lost_arguments(after).map(violation).map(|violation| {
            violation.with_hint(format!("use extraArgs, or a JSON patch: `add` to {CONTAINERS}/0/args/-"))
        }));
        for (message, hint) in self.changed_arguments(after, set) {
            violations.push(violation(message).with_hint(hint));
        }
        for arg in after.args.iter().filter(|arg| !self.args.contains(arg) && rules::is_reserved_argument(arg)) {
            violations.push(violation(format!("has the argument {arg:?}, which the start script sets for each pod")));
        }
        violations.extend(self.changed_mounts(after, topology).into_iter().map(violation));
        if self.has_ports && !after.has_ports {
            let message = format!("must declare the ports of rqlited: http {HTTP_PORT} and raft {RAFT_PORT}");
            violations.push(violation(message));
        }
    }

    /// Returns the message for arguments that are missing after the patch.
    ///
    /// A patch can only replace the whole list, so a missing argument was probably forgotten. Whoever wants its default can
    /// write that.
    fn lost_arguments(&self, after: &Self) -> Option<String> {
        let is_kept =
            |arg: &&String| after.args.contains(arg) || is_flag(arg) && after.last_argument(flag_name(arg)).is_some();
        // Without the values, which may be secrets.
        let lost: Vec<_> =
            self.args.iter().filter(|arg| !is_kept(arg)).map(|arg| format!("-{}", flag_name(arg))).collect();
        (!lost.is_empty()).then(|| format!("loses {}: a patch replaces the whole list of arguments", lost.join(", ")))
    }

    /// Returns messages and hints for arguments with another value, unless only rqlited's own tuning depends on them.
    fn changed_arguments(&self, after: &Self, set: &PodSet) -> Vec<(String, String)> {
        // Reserved arguments are reported as added ones.
        let is_free = |arg: &str| rules::is_tuning_argument(arg) || rules::is_reserved_argument(arg);
        let mut found = Vec::new();
        for arg in self.args.iter().filter(|arg| is_flag(arg) && !is_free(arg)) {
            let flag = flag_name(arg);
            if after.last_argument(flag).is_some_and(|other| other != arg && !self.args.contains(other)) {
                let setting = set.arguments.iter().find(|argument| argument.flag() == flag);
                let hint = setting
                    .map_or("remove it from the patch".to_owned(), |found| format!("set {}", dotted(&found.setting)));
                found.push((format!("has another value of -{flag}, on which other parts of the release depend"), hint));
            }
        }
        found
    }

    /// Returns the argument that decides a flag: rqlited uses the last one.
    fn last_argument(&self, flag: &str) -> Option<&String> {
        self.args.iter().rfind(|arg| is_flag(arg) && flag_name(arg) == flag)
    }

    /// Returns messages for the chart's mounts that changed, and for new ones that hide scripts or database.
    fn changed_mounts(&self, after: &Self, topology: &Topology) -> Vec<String> {
        let pod = &topology.voters.pod;
        let content = |path: &str| match path {
            _ if path == pod.data_path => ", where the database is",
            _ if path == pod.scripts_path => ", where the scripts are",
            _ => "",
        };
        let mut messages = Vec::new();
        // Other writable mounts are only room for temporary files.
        let read_only = pod.mounts.iter().filter(|mount| mount.read_only).map(|mount| &*mount.path);
        for path in read_only.chain([pod.data_path]) {
            match (self.mount_at(path), after.mount_at(path)) {
                (Some(_), None) => messages.push(format!("has no volume at {path}{}", content(path))),
                (Some(before), Some(after)) if before != after => {
                    messages.push(format!("has another volume or subPath at {path}{}", content(path)));
                }
                _ => {}
            }
        }
        for mount in after.mounts.iter().filter(|mount| !self.mounts.contains(mount)) {
            let path = text(mount, "/mountPath").unwrap_or_default();
            let hidden = [pod.data_path, pod.scripts_path].into_iter().find(|own| path != *own && lies_in(path, own));
            if let Some(own) = hidden {
                messages.push(format!("mounts a volume at {path}, which hides files in {own}"));
            }
        }
        messages
    }

    fn mount_at(&self, path: &str) -> Option<&Value> {
        self.mounts.iter().find(|mount| text(mount, "/mountPath") == Some(path))
    }
}

fn is_flag(arg: &str) -> bool {
    arg.starts_with('-')
}

/// Returns the arguments after the script in the command line. A shell can pass them on as `"$@"`.
fn start_script_args(container: ContainerView<'_>, script: &str) -> Vec<String> {
    let words: Vec<&str> = container.command().chain(container.args()).collect();
    let direct = words.iter().position(|word| *word == script).map(|at| at + 1);
    // The first word after a shell's `-c` text is its $0.
    let through_shell = || words.iter().position(|word| word.contains(script) && word.contains("$@")).map(|at| at + 2);
    let first = direct.or_else(through_shell).unwrap_or(words.len());
    words.iter().skip(first).map(|word| (*word).to_owned()).collect()
}

/// Removes `readOnly: false` from a mount, because it is the default.
fn without_default(mut mount: Value) -> Value {
    if let Some(fields) = mount.as_object_mut().filter(|fields| fields.get("readOnly") == Some(&Value::Bool(false))) {
        fields.shift_remove("readOnly");
    }
    mount
}

fn start_script(topology: &Topology) -> String {
    format!("{}/start.sh", topology.voters.pod.scripts_path)
}
