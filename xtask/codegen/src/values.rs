//! `chart/values.yaml`: every setting with its default and description.

use rqchart::internal::yaml_string;
use rqchart_core::internal::schema::Reference;
use serde_json::Value;

pub(super) fn yaml(reference: &Reference) -> String {
    let mut text = String::from(
        "# yaml-language-server: $schema=values.schema.json\n\
         # Every setting with its default. Generated from crates/core/src/settings by `cargo xtask codegen`.\n",
    );
    let root = reference.root();
    for (name, _) in root.properties().filter(|(name, _)| *name != "global") {
        text.push('\n');
        write(&mut text, reference, name, 0);
    }
    text
}

fn write(text: &mut String, reference: &Reference, path: &str, indent: usize) {
    let setting = reference.find(path).expect("the path comes from the schema");
    let margin = " ".repeat(indent);
    for line in wrap(setting.description(), 118 - indent) {
        text.push_str(&format!("{margin}# {line}\n"));
    }
    let words: Vec<&str> = setting.options().map(|(word, _)| word).collect();
    if !words.is_empty() {
        text.push_str(&format!("{margin}# One of: {}.\n", words.join(", ")));
    }
    let name = path.rsplit('.').next().unwrap_or(path);
    match setting.default() {
        Value::Object(fields) if !fields.is_empty() => {
            text.push_str(&format!("{margin}{name}:\n"));
            for (child, _) in setting.properties() {
                write(text, reference, &format!("{path}.{child}"), indent + 2);
            }
        }
        value => text.push_str(&format!("{margin}{name}: {}\n", inline(value))),
    }
}

fn inline(value: &Value) -> String {
    match value {
        Value::String(text) => yaml_string(text),
        Value::Array(list) => format!("[{}]", list.iter().map(inline).collect::<Vec<_>>().join(", ")),
        other => other.to_string(),
    }
}

/// Breaks a text into lines of at most `width` bytes.
fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        let line = lines.last_mut().expect("there is always one");
        if !line.is_empty() && line.len() + 1 + word.len() > width {
            lines.push(word.to_owned());
        } else {
            line.push_str(if line.is_empty() { "" } else { " " });
            line.push_str(word);
        }
    }
    lines
}
