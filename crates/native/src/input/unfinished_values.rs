//! Finds values that a pipeline hasn't finished: encrypted ones, references to a secret store, placeholders in secrets, and templates of Helm.

use std::cell::LazyCell;

use rqchart_core::internal::diagnostic::{Code, Finding, is_within, pointer};
use rqchart_core::internal::rules::elsewhere::{ENCRYPTED_VALUES, HELM_TEMPLATE, SECRET_PLACEHOLDER};
use rqchart_core::internal::schema::Reference;
use serde_json::Value;

use crate::findings::locate;
use crate::values::{Merged, secrets};

/// The key in which SOPS keeps its own data.
const SOPS: &str = "/sops";

/// Replaces the errors about such values by their cause, and adds a warning for each placeholder in a secret.
///
/// A valid value never becomes an error: a later tool may decrypt an extra object.
pub(crate) fn explain(findings: &mut Vec<Finding>, merged: &Merged<'_>) {
    let mut texts = Vec::new();
    collect(merged.values(), "", &mut texts);
    let secrets = LazyCell::new(|| secrets::find(merged.values(), Reference::built_in()));
    let is_encrypted = |path: &str| is_within(path, SOPS) || texts.iter().any(|it| it.0 == path && is_sops(it.1));
    let mut causes = Vec::new();
    let first_encrypted = texts.iter().find(|(_, text)| is_sops(text));
    let is_undecrypted = findings.iter().any(|it| it.is_error() && is_encrypted(&it.path));
    if let Some((path, _)) = first_encrypted.filter(|_| is_undecrypted) {
        findings.retain(|finding| !is_encrypted(&finding.path));
        causes.push(encrypted(path));
    }
    for (path, text) in texts.iter().filter(|(_, text)| !(is_undecrypted && is_sops(text))) {
        let has_error = findings.iter().any(|it| it.is_error() && it.path == *path);
        if has_error && is_vals(text) {
            findings.retain(|finding| finding.path != *path);
            causes.push(reference(path));
        } else if is_placeholder_at(path, text) && secrets.iter().any(|secret| is_within(path, secret)) {
            causes.push(placeholder(path));
        } else if !has_error && is_template_at(path, text) {
            causes.push(template(path));
        }
    }
    findings.extend(causes.into_iter().map(|finding| locate(finding, merged)));
}

/// Collects the texts that look unfinished, with their JSON pointers.
fn collect<'a>(value: &'a Value, path: &str, found: &mut Vec<(String, &'a str)>) {
    match value {
        Value::String(text) if is_placeholder(text) => found.push((path.to_owned(), text)),
        Value::Object(map) => map.iter().for_each(|(key, value)| collect(value, &pointer(path, key), found)),
        Value::Array(items) => {
            items.iter().enumerate().for_each(|(index, item)| collect(item, &format!("{path}/{index}"), found));
        }
        _ => {}
    }
}

fn is_sops(text: &str) -> bool {
    text.starts_with("ENC[AES256_GCM,")
}

fn is_vals(text: &str) -> bool {
    (text.starts_with("ref+") || text.starts_with("secretref+")) && text.contains("://")
}

/// Whether a text has the syntax of a shell, a template or a secret store. Random passwords rarely do.
fn is_placeholder(text: &str) -> bool {
    let is_name = |name: &str| name.len() > 1 && name.bytes().all(|it| it.is_ascii_uppercase() || it == b'_');
    let contains = |open: &str, close: &str| text.split_once(open).is_some_and(|(_, rest)| rest.contains(close));
    let is_between = |open: &str, close: &str| text.strip_prefix(open).is_some_and(|rest| rest.ends_with(close));
    contains("${", "}")
        || contains("{{", "}}")
        || [("$(", ")"), ("<", ">"), ("#{", "}#"), ("__", "__")].iter().any(|(open, close)| is_between(open, close))
        || text.strip_prefix('$').is_some_and(is_name)
        || is_sops(text)
        || is_vals(text)
}

/// Kubernetes, shells and operators expand variables and templates in containers and extra objects. There, only a variable that is
/// the whole value counts.
fn is_placeholder_at(path: &str, text: &str) -> bool {
    let is_setting = ["/auth/", "/backup/scheduled/remote/", "/cdc/"].iter().any(|parent| path.starts_with(parent));
    is_setting || text.starts_with("${") && text.ends_with('}')
}

/// Prometheus and injectors of secrets have templates in alerts and annotations. In containers, extra objects and SQL, another
/// program may read them too, so only the words of Helm count there.
fn is_template_at(path: &str, text: &str) -> bool {
    let is_for_others =
        ["/metrics/alerts/", "/global/"].iter().any(|it| path.starts_with(it)) || path.contains("nnotations/");
    let is_setting = ["/backup/", "/restore/", "/cdc/"].iter().any(|parent| path.starts_with(parent));
    let is_of_helm =
        |action: &str| [".Release.", ".Values.", ".Chart.", "include \""].iter().any(|it| action.contains(it));
    let mut actions = text.split("{{").skip(1).filter_map(|rest| rest.split_once("}}"));
    !is_for_others && actions.any(|(action, _)| is_setting || is_of_helm(action))
}

fn template(path: &str) -> Finding {
    let effect = if path.starts_with("/backup/") { ", and all releases with it back up to the same place" } else { "" };
    let finding = Finding::warning(Code::InvalidValue, path, format!("this template stays text{effect}"));
    finding.with_hint("write the text itself, or give each release its own with --set").with_rule(&HELM_TEMPLATE)
}

fn encrypted(path: &str) -> Finding {
    let finding = Finding::error(Code::InvalidValue, path, "these values are still encrypted with SOPS");
    finding.with_hint("decrypt them first: sops decrypt FILE | rqchart … -f -").with_rule(&ENCRYPTED_VALUES)
}

fn reference(path: &str) -> Finding {
    let finding = Finding::error(Code::InvalidValue, path, "this is a reference of vals, and not its value");
    finding.with_hint("resolve it first: vals eval -f FILE | rqchart … -f -").with_rule(&ENCRYPTED_VALUES)
}

fn placeholder(path: &str) -> Finding {
    let message = "this secret looks like a placeholder, but rqchart uses it as it is";
    let hint = "replace it before rqchart reads the values, or keep the secret in a Secret of your own";
    Finding::warning(Code::InvalidValue, path, message).with_hint(hint).with_rule(&SECRET_PLACEHOLDER)
}
