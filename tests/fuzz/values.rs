//! Targets for values: files, flags, edits, and the texts in settings.

use rqchart::Target;
use rqchart::internal::import::helm;
use rqchart::internal::values::{self, Layer, Merged};
use rqchart::internal::yaml_document;
use rqchart::rqchart_core::internal::diagnostic::pointer;
use serde_json::{Value, json};

fn read(text: &str) -> Merged<'_> {
    values::file("f", text.as_bytes())
}

/// Returns the JSON pointers of a value and of everything in it.
fn pointers(value: &Value, path: String) -> Vec<String> {
    let keys = value.as_object().into_iter().flatten().map(|(key, value)| (pointer(&path, key), value));
    let items =
        value.as_array().into_iter().flatten().enumerate().map(|(index, item)| (format!("{path}/{index}"), item));
    let mut all: Vec<_> = keys.chain(items).flat_map(|(path, value)| pointers(value, path)).collect();
    all.push(path);
    all
}

/// Values that were read can be written, and two readers get them back.
pub(crate) fn yaml(bytes: &[u8], _: [&str; 4]) {
    let merged = values::file("f", bytes);
    if merged.findings().is_empty() {
        let text = yaml_document(merged.values());
        let again = read(&text);
        assert_eq!((again.values(), again.findings()), (merged.values(), &[][..]));
        assert_eq!(serde_yaml::from_str::<Value>(&text).ok().as_ref(), Some(merged.values()));
    }
}

/// Every value that flags set can be located.
pub(crate) fn set(_: &[u8], [first, second, ..]: [&str; 4]) {
    let contents = vec![b"text".to_vec(); values::set_file_paths(second).len()];
    let file = Layer::SetFile { argument: second, contents: &contents };
    for flag in [Layer::Set(second), Layer::SetJson(second), Layer::SetString(second), Layer::SetLiteral(second), file]
    {
        let merged = values::merge(&[Layer::Set(first), flag]);
        if merged.findings().is_empty() {
            for path in pointers(merged.values(), String::new()) {
                assert!(path.is_empty() || merged.locate(&path).is_some(), "{path}");
            }
        }
    }
}

/// An edit adds no finding.
pub(crate) fn edit(_: &[u8], [text, path, value, from]: [&str; 4]) {
    let value: Option<Value> = value.parse().ok();
    let edited = values::edit(text, path, value.as_ref());
    let moved = values::move_then("f", text, path, from, |text, _| text.to_owned());
    for new in edited.iter().chain(&moved) {
        assert!(read(new).findings().len() <= read(text).findings().len());
    }
}

/// Quantities, durations, schedules, regular expressions, addresses and flags render, or have a finding.
pub(crate) fn texts(_: &[u8], [kind, text, other, _]: [&str; 4]) {
    let values = match kind {
        "q" => json!({ "storage": { "size": text }, "resources": { "requests": { "cpu": other, "memory": text } } }),
        "d" => json!({ "membership": { "grace": text }, "rqlite": { "raft": { "heartbeatTimeout": other } } }),
        "c" => {
            json!({ "backup": { "scheduled": { "schedule": text, "timeZone": other } }, "metrics": { "exporter": { "enabled": true }, "alerts": { "enabled": true } } })
        }
        "r" => json!({ "cdc": { "tableFilter": text, "endpoint": other } }),
        "i" => json!({ "networkPolicy": { "clients": [{ "ipBlock": { "cidr": text, "except": [other] } }] } }),
        _ => json!({ "extraArgs": [text], "image": { "tag": other } }),
    };
    if let Err(findings) = rqchart::render(values, &Target::default()) {
        assert_explained(&findings);
    }
}

fn assert_explained(findings: &rqchart::Findings) {
    let text = findings.to_string();
    assert!(text.contains("error[") && !text.contains("refused for an unknown reason"), "{text}");
}

/// Values become objects, or have an error.
pub(crate) fn render(_: &[u8], [text, ..]: [&str; 4]) {
    match rqchart::render(text, &Target::default()) {
        Ok(manifests) => assert!(manifests.objects().iter().any(|object| object.kind == "StatefulSet")),
        Err(findings) => assert_explained(&findings),
    }
}

/// Converted values of the official chart can be read.
pub(crate) fn import(_: &[u8], [text, ..]: [&str; 4]) {
    if let Ok(imported) = helm::convert(&read(text), None) {
        assert_eq!(read(&imported.values("rqchart import")).findings(), []);
    }
}
