//! Chooses a setting of the schema, and a value for it.

use std::sync::LazyLock;

use rqchart_core::internal::schema::{Reference, Setting};
use rqchart_tests::simulated::acts::Random;
use serde_json::{Value, json};

use super::{excluded, yaml};

/// Few settings move data or members, but their plans have the most steps. So they are chosen more often.
const STRUCTURAL: [&str; 14] = [
    "/replicas",
    "/readers/replicas",
    "/maxVoters",
    "/formation",
    "/image/tag",
    "/storage/ephemeral",
    "/storage/storageClassName",
    "/storage/size",
    "/auth",
    "/tls/client/secretName",
    "/tls/node/secretName",
    "/rqlite/foreignKeys",
    "/nameOverride",
    "/fullnameOverride",
];

/// The JSON pointers of all settings that aren't excluded, each with values to try.
pub static ALL: LazyLock<Vec<(String, Vec<Value>)>> = LazyLock::new(|| {
    let mut found = Vec::new();
    collect(Reference::built_in().root(), "", &yaml(include_str!("values.yaml")), &mut found);
    found
});

pub fn random(random: &mut Random) -> (String, Value) {
    let structural = (random.below(12) == 0).then(|| *random.choose(&STRUCTURAL));
    let (pointer, values) = match structural {
        Some(wanted) => ALL.iter().find(|(pointer, _)| pointer == wanted).expect("it is a setting"),
        None => random.choose(&ALL),
    };
    (pointer.clone(), random.choose(values).clone())
}

fn collect(group: Setting<'_>, at: &str, table: &Value, found: &mut Vec<(String, Vec<Value>)>) {
    for name in group.names() {
        let (pointer, setting) = (format!("{at}/{name}"), group.child(name).unwrap());
        if excluded::is_setting(&pointer) {
            continue;
        }
        let listed = table.as_object().unwrap().iter().find(|(end, _)| pointer.ends_with(*end));
        let values = match listed {
            Some((_, values)) => values.as_array().unwrap().clone(),
            None if setting.example() == Some(&json!("90s")) => ["500ms", "2s", "10s", "1h"].map(Value::from).into(),
            None => setting.alternatives(),
        };
        if !values.is_empty() {
            found.push((pointer.clone(), values));
        }
        collect(setting, &pointer, table, found);
    }
}
