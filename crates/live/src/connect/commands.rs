//! The commands that messages propose. They reach the same cluster as the caller.

use std::collections::BTreeSet;
use std::path::Path;

use rqchart::Manifest;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{KubeContext, quoted};

use crate::options::Options;

#[derive(Debug, Clone, Default)]
pub(crate) struct Commands {
    pub(crate) release: String,
    pub(crate) flags: String,
}

impl Commands {
    pub(crate) fn new(release: &str, namespace: &str, options: &Options) -> Self {
        let context = KubeContext::new(options.context.as_deref(), options.kubeconfig.as_deref());
        Self { release: release.to_owned(), flags: format!("-n {namespace}{}", context.flags()) }
    }

    pub(crate) fn kubectl(&self, arguments: &str) -> String {
        format!("kubectl {arguments} {}", self.flags)
    }

    /// Returns a command for an object that may be in another namespace.
    pub(crate) fn kubectl_in(&self, namespace: Option<&str>, arguments: &str) -> String {
        let Some(namespace) = namespace else { return self.kubectl(arguments) };
        let context = self.flags.splitn(3, ' ').nth(2).map_or_default(|flags| format!(" {flags}"));
        format!("kubectl {arguments} -n {}{context}", quoted(namespace))
    }

    /// Returns the command that fills some keys of a Secret or ConfigMap from files with their names, and keeps the others.
    pub(crate) fn set_keys(&self, kind: &str, name: &str, keys: &[impl AsRef<str>]) -> String {
        let patch = self.kubectl(&format!("patch {} {} --patch-file /dev/stdin", kind.to_lowercase(), quoted(name)));
        format!("kubectl {} --dry-run=client -o json | {patch}", create_from_files(kind, name, keys))
    }

    /// Returns the command that restarts workloads, if Kubernetes can restart one of them. Each has a kind and a name.
    pub(crate) fn restart<'a>(&self, workloads: impl Iterator<Item = (&'a str, &'a str)>) -> Option<String> {
        let workloads = workloads.filter(|(kind, _)| ["Deployment", "StatefulSet", "DaemonSet"].contains(kind));
        let names: BTreeSet<_> =
            workloads.map(|(kind, name)| quoted(&format!("{}/{name}", kind.to_lowercase()))).collect();
        (!names.is_empty()).then(|| self.kubectl(&format!("rollout restart {}", Vec::from_iter(names).join(" "))))
    }

    /// Returns the sentence with the command that stops a Job or a pod.
    pub(crate) fn way_to_stop(&self, workload: &Manifest) -> String {
        let delete = format!("delete {} {}", workload.group_kind().resource(), quoted(&workload.name));
        format!("To stop it halfway: {}", self.kubectl_in(workload.namespace.as_deref(), &delete))
    }

    /// Returns the command that gives up some nodes.
    pub(crate) fn give_up<'a>(&self, nodes: impl Iterator<Item = &'a str>) -> String {
        let flags: BTreeSet<_> = nodes.map(|node| format!("--lost-node {node} ")).collect();
        self.rqchart("recover", &flags.into_iter().collect::<String>())
    }

    /// Returns the commands that start a new cluster with the rows of one that can't go on.
    pub(crate) fn rescue(&self) -> String {
        let backup = self.rqchart("backup", "--without-leader -o rescued.sqlite");
        format!("{backup} && {}", self.rqchart("restore", "--from rescued.sqlite --start-over"))
    }

    pub(crate) fn restore_copy(&self, name: &str) -> String {
        self.rqchart("restore", &format!("--from-copy {}", quoted(name)))
    }

    pub(crate) fn restore_file(&self, file: &Path) -> String {
        self.rqchart("restore", &format!("--from {}", quoted(&file.to_string_lossy())))
    }

    /// Returns how to load the backup of a failed run. A change of the values can't repair its pods, because it would begin with
    /// another backup.
    pub(crate) fn load_advice(&self, file: &Path) -> String {
        let (delete, restore) = (self.rqchart("delete", ""), self.restore_file(file));
        format!(
            "If the pods don't come up, delete the release, and apply values that work: {delete}\n\
             When they run, load the backup: {restore}"
        )
    }

    pub(crate) fn rollback(&self, number: u32, is_only_for_application: bool) -> String {
        self.rqchart("rollback", &format!("{number}{}", if is_only_for_application { " --application" } else { "" }))
    }

    pub(crate) fn status(&self) -> String {
        self.rqchart("status", "")
    }

    pub(crate) fn status_rows(&self) -> String {
        self.rqchart("status", "--rows")
    }

    pub(crate) fn rebuild(&self, pod: &str) -> String {
        self.rqchart("recover", &format!("--rebuild {pod}"))
    }

    pub(crate) fn rqchart(&self, command: &str, arguments: &str) -> String {
        format!("rqchart {command} {} {} {arguments}", self.release, self.flags).trim_end().to_owned()
    }
}

/// Returns kubectl's arguments that create a Secret or ConfigMap from files with the names of its keys.
pub(crate) fn create_from_files(kind: &str, name: &str, keys: &[impl AsRef<str>]) -> String {
    let kind = if kind == "Secret" { "secret generic".to_owned() } else { kind.to_lowercase() };
    let files: String = keys.iter().map(|key| format!(" --from-file={}", quoted(key.as_ref()))).collect();
    format!("create {kind} {}{files}", quoted(name))
}
