//! The commands that messages propose. They reach the same cluster as the caller.

use std::collections::BTreeSet;

use rqchart_core::plan::{KubeContext, quoted};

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

    /// Returns the command that fills some keys of a Secret or ConfigMap from files with their names, and keeps the others.
    pub(crate) fn set_keys(&self, kind: &str, name: &str, keys: &[impl AsRef<str>]) -> String {
        let patch = self.kubectl(&format!("patch {} {} --patch-file /dev/stdin", kind.to_lowercase(), quoted(name)));
        format!("kubectl {} --dry-run=client -o json | {patch}", create_from_files(kind, name, keys))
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

    pub(crate) fn status(&self) -> String {
        self.rqchart("status", "")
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
