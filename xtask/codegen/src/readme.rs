//! The table of settings in the chart's README.

use rqchart_core::internal::schema::{Reference, Setting};
use serde_json::{Value, json};

pub(super) fn table(reference: &Reference) -> String {
    let mut table = String::from("| setting | default | meaning | changing it |\n| --- | --- | --- | --- |\n");
    add_rows(&mut table, reference, reference.root(), &[]);
    table
}

/// Adds a row for each setting below a group. `[]` among its `keys` stands for the entries of a list.
fn add_rows(table: &mut String, reference: &Reference, group: Setting<'_>, keys: &[&str]) {
    // An optional group has defaults only once it is set.
    let wrap = |inner, key: &&str| if *key == "[]" { json!([inner]) } else { json!({ *key: inner }) };
    let filled = reference.filled(&keys.iter().rev().fold(json!({}), wrap));
    for name in group.names().filter(|name| *name != "global") {
        let (setting, keys) = (group.child(name).expect("the name comes from the schema"), [keys, &[name]].concat());
        let pointer = format!("/{}", keys.join("/")).replace("[]", "0");
        let default = filled.pointer(&pointer).unwrap_or(setting.default());
        let is_only_group = setting.is_closed() && default.as_object().is_some_and(|fields| !fields.is_empty());
        if !is_only_group {
            let path = keys.join(".").replace(".[]", "[]");
            let default = if group.requires(name) { "required".to_owned() } else { format!("`{default}`") };
            let effect = json!(reference.effect(&pointer));
            let (meaning, effect) =
                (setting.description().replace('|', "\\|"), Value::as_str(&effect).unwrap_or_default());
            table.push_str(&format!("| `{path}` | {default} | {meaning} | {effect} |\n"));
        }
        match setting.child("0").filter(|_| setting.accepts("array")) {
            Some(entry) => add_rows(table, reference, entry, &[keys.as_slice(), &["[]"]].concat()),
            None => add_rows(table, reference, setting, &keys),
        }
    }
}
