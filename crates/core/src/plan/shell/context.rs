//! The flags that make kubectl and Helm reach another cluster than that of the current context.

use std::path::Path;

use super::quoted;

/// Chooses a cluster as kubectl's flags do. The default is the current context.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KubeContext {
    /// The context to use instead of the current one.
    pub name: Option<String>,
    /// The file to read instead of `$KUBECONFIG` or `~/.kube/config`.
    pub kubeconfig: Option<String>,
}

impl KubeContext {
    pub(in crate::plan) const CURRENT: &Self = &Self { name: None, kubeconfig: None };

    /// Creates it from the values of `--context` and `--kubeconfig`.
    pub fn new(name: Option<&str>, kubeconfig: Option<&Path>) -> Self {
        Self { name: name.map(str::to_owned), kubeconfig: kubeconfig.map(|file| file.display().to_string()) }
    }

    /// Returns the flags for kubectl and rqchart as shell words, each after a space.
    pub fn flags(&self) -> String {
        self.flags_with("--context")
    }

    pub(super) fn flags_with(&self, context: &str) -> String {
        let flags = [(context, &self.name), ("--kubeconfig", &self.kubeconfig)];
        flags.iter().filter_map(|(flag, value)| Some(format!(" {flag} {}", quoted(value.as_ref()?)))).collect()
    }
}
