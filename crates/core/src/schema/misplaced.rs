//! Finds settings that have the right name but the wrong place: an indent is missing, or a key is written with dots.

use serde_json::Value;

use super::{Reference, Setting};
use crate::diagnostic::{Code, Correction, Finding, pointer, pointer_keys};

/// Gives misplaced keys the correction that moves them. A similar name would only lead to the next finding.
pub(super) fn correct(mut findings: Vec<Finding>, values: &Value) -> Vec<Finding> {
    let mut groups = Vec::new();
    for finding in findings.iter_mut().filter(|finding| finding.code == Code::UnknownKey) {
        let Some(place) = place(finding, values) else { continue };
        groups.extend(place.rsplit_once('/').map(|(group, _)| group.to_owned()));
        *finding = finding.clone().with_correction(Correction::Move(place));
    }
    for finding in findings.iter_mut().filter(|finding| groups.contains(&finding.path)) {
        if values.pointer(&finding.path).is_some_and(Value::is_null) {
            finding.hint = Some("indent its settings below it".to_owned());
        }
    }
    findings
}

/// Returns the JSON pointer of the setting that an unknown key stands for.
fn place(finding: &Finding, values: &Value) -> Option<String> {
    let ((group, _), key) = (finding.path.rsplit_once('/')?, pointer_keys(&finding.path).last()?);
    let root = Reference::built_in().root();
    let section = pointer_keys(group).try_fold(root, |setting, key| setting.child(&key))?;
    if key.contains('.') {
        let keys: Vec<_> = key.split('.').collect();
        return below(&section, group, &keys).or_else(|| below(&Reference::built_in().root(), "", &keys));
    }
    let earlier = values.pointer(group)?.as_object()?.iter().take_while(|(name, _)| **name != key);
    let empty = earlier.filter(|(_, value)| value.is_null());
    empty.filter_map(|(name, _)| below(&section, group, &[name, &key])).last()
}

/// Returns the JSON pointer of the setting that some keys lead to, if they only pass through mappings.
fn below(section: &Setting<'_>, path: &str, keys: &[&str]) -> Option<String> {
    let [key, rest @ ..] = keys else { return Some(path.to_owned()) };
    below(&section.child(key).filter(|_| section.is_closed())?, &pointer(path, key), rest)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::read;

    #[test]
    fn a_misplaced_key_is_moved_and_not_renamed() {
        for (values, place) in [
            (json!({ "size": "20Gi" }), "/storage/size"),
            (json!({ "storage.size": "20Gi" }), "/storage/size"),
            (json!({ "storage": { "storage.size": "20Gi" } }), "/storage/size"),
            (json!({ "backup": { "schedule": "@daily" } }), "/backup/scheduled/schedule"),
            (json!({ "backup": { "scheduled": null, "keep": 3 } }), "/backup/scheduled/keep"),
        ] {
            let finding = read(&values).unwrap_err().pop().unwrap();
            assert_eq!(finding.correction, Some(Correction::Move(place.to_owned())), "{values}");
        }
    }

    #[test]
    fn both_hints_for_a_missing_indent_agree() {
        let findings = read(&json!({ "storage": null, "size": "20Gi" })).unwrap_err();
        let hints: Vec<_> = findings.iter().filter_map(|finding| finding.hint.as_deref()).collect();
        let moved = "did you mean \"storage.size\"? In YAML, indent `size:` below `storage:`";
        assert_eq!(hints, ["indent its settings below it", moved]);
    }
}
