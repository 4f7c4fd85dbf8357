//! The variables with which Helm chooses its target. rqchart never follows them, so it checks that they name no other one.

use std::env;

use super::ContextArgs;
use crate::failure::Failure;
use crate::report;

/// They replace the context's server or user. Their values can be secret.
const ACCESS: [&str; 4] = ["HELM_KUBEAPISERVER", "HELM_KUBETOKEN", "HELM_KUBEASUSER", "HELM_KUBEASGROUPS"];

/// Returns a variable unless it is empty.
pub(crate) fn read(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

/// Fails if a variable names another target than the one that is used, and no flag decides. Each command that reaches a cluster calls it.
pub(crate) fn check_target(
    flags: &ContextArgs,
    context: impl FnOnce() -> Option<String>,
    namespace_flag: Option<&str>,
    namespace: &str,
) -> Result<(), Failure> {
    let mut conflicts = Vec::new();
    if flags.context.as_deref().is_none_or(str::is_empty) {
        conflicts.extend(other_context(context));
        conflicts.extend(ACCESS.into_iter().filter(|name| read(name).is_some()).map(|name| {
            format!("{name} is set, but rqchart ignores it and uses the kubeconfig. Unset it, or choose a context with --context")
        }));
    }
    conflicts.extend(other_namespace(namespace_flag, namespace));
    if conflicts.is_empty() {
        return Ok(());
    }
    conflicts.push("This command refuses to guess, so nothing was done".to_owned());
    Err(Failure::list(&conflicts))
}

/// Warns of another namespace, in a command that only renders.
///
/// Such a command changes no cluster. It also runs in plugins and post-renderers, for which Helm always sets the variable.
pub(crate) fn warn_of_namespace(flag: Option<&str>, used: &str) {
    if let Some(conflict) = other_namespace(flag, used) {
        report::warning(&conflict);
    }
}

fn other_namespace(flag: Option<&str>, used: &str) -> Option<String> {
    let named = read("HELM_NAMESPACE").filter(|named| named != used && flag.is_none_or(str::is_empty))?;
    Some(format!("HELM_NAMESPACE is {named}, but rqchart ignores it and uses the namespace {used}. Choose one with -n"))
}

fn other_context(used: impl FnOnce() -> Option<String>) -> Option<String> {
    let named = read("HELM_KUBECONTEXT")?;
    let used = match used() {
        Some(name) if name == named => return None,
        Some(name) => format!("the context {name}"),
        None => "no context".to_owned(),
    };
    Some(format!("HELM_KUBECONTEXT is {named}, but rqchart ignores it and uses {used}. Choose one with --context"))
}
