//! The variables with which Helm chooses its target. rqchart never follows them, so it tells if they name another one.

use std::env;

use crate::report;

/// Returns a variable unless it is empty.
pub(crate) fn read(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.is_empty())
}

/// Returns a sentence if `HELM_NAMESPACE` names another namespace than the one that is used. Call it only without `-n`.
pub(crate) fn other_namespace(used: &str) -> Option<String> {
    let named = read("HELM_NAMESPACE").filter(|named| named != used)?;
    Some(format!("HELM_NAMESPACE is {named}, but rqchart ignores it and uses the namespace {used}. Choose one with -n"))
}

/// The same for `HELM_KUBECONTEXT`. Call it only without `--context`.
pub(crate) fn other_context(used: Option<&str>) -> Option<String> {
    let named = read("HELM_KUBECONTEXT").filter(|named| Some(named.as_str()) != used)?;
    let used = used.map_or_else(|| "no context".to_owned(), |name| format!("the context {name}"));
    Some(format!("HELM_KUBECONTEXT is {named}, but rqchart ignores it and uses {used}. Choose one with --context"))
}

/// The same for the variables that replace the context's server or user. Their values can be secret.
pub(crate) fn other_access() -> impl Iterator<Item = String> {
    let names = ["HELM_KUBEAPISERVER", "HELM_KUBETOKEN", "HELM_KUBEASUSER", "HELM_KUBEASGROUPS"];
    names.into_iter().filter(|name| read(name).is_some()).map(|name| {
        format!("{name} is set, but rqchart ignores it and uses the kubeconfig. Unset it, or choose a context with --context")
    })
}

/// Warns if no flag names the namespace, and `HELM_NAMESPACE` names another than the one that is used.
pub(crate) fn warn_of_namespace(flag: Option<&str>, used: &str) {
    other_namespace(used).filter(|_| flag.is_none()).iter().for_each(|text| report::warning(text));
}
