//! Stores states of the API server in one small file. Most of each state is the same, so each large value is stored once.

use std::io::Write as _;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use serde_json::{Value, json};

use crate::server::Server;

/// The keys of a revision in its Secret, and in its only further part. They are stored unpacked, so that their values can be shared.
const PACKED: [&str; 2] = ["revision.json.gz", "piece"];
/// The only key of a mapping that stands for an entry of the table.
const REFERENCE: &str = "$entry";

/// States of the API server, each with the name of its case.
pub type States = Vec<(String, Arc<Server>)>;

pub fn write(states: &States) -> Vec<u8> {
    let mut table = Vec::new();
    let states = states.iter().map(|(name, server)| json!([name, server.to_json()]));
    let root = share(states.collect(), &mut table);
    pack(&json!({ "root": root, "table": table }))
}

/// The content of a file. Building a state takes long, so each is built when it is needed.
pub struct Recording {
    /// The name of each case, and a state with references.
    states: Vec<(String, Value)>,
    table: Value,
}

impl Recording {
    pub fn read(file: &[u8]) -> Self {
        let mut content = unpack(file);
        let table = content["table"].take();
        let resolve =
            |value: &Value| value[REFERENCE].as_u64().map_or(value, |at| &table[usize::try_from(at).unwrap()]).clone();
        let states = resolve(&content["root"]).as_array().unwrap().iter().map(resolve).collect();
        Self { states: serde_json::from_value(states).unwrap(), table }
    }

    /// Returns the name of each state's case.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.states.iter().map(|(name, _)| name.as_str())
    }

    pub fn state(&self, index: usize) -> Arc<Server> {
        Server::from_json(expand(&self.states[index].1, &self.table))
    }
}

pub fn pack(value: &Value) -> Vec<u8> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
    packer.write_all(value.to_string().as_bytes()).unwrap();
    packer.finish().unwrap()
}

pub fn unpack(bytes: &[u8]) -> Value {
    std::io::read_to_string(GzDecoder::new(bytes)).unwrap().parse().unwrap()
}

fn packed_values(mapping: &mut Value) -> impl Iterator<Item = &mut Value> {
    let entries = mapping.as_object_mut().into_iter().flatten();
    entries.filter(|(key, _)| PACKED.contains(&key.as_str())).map(|(_, value)| value)
}

/// Moves the large parts of a value into a table.
fn share(mut value: Value, table: &mut Vec<Value>) -> Value {
    for packed in packed_values(&mut value) {
        *packed = unpack(&BASE64_STANDARD.decode(packed.as_str().unwrap()).unwrap());
    }
    let value = match value {
        Value::Array(list) => list.into_iter().map(|entry| share(entry, table)).collect(),
        Value::Object(map) => map.into_iter().map(|(key, entry)| (key, share(entry, table))).collect(),
        other => other,
    };
    let text = value.to_string();
    if text.len() < 100 {
        return value;
    }
    // Equal mappings can have their keys in another order.
    let known = table.iter().position(|entry| *entry == value && text.eq(&entry.to_string()));
    let index = known.unwrap_or_else(|| {
        table.push(value);
        table.len() - 1
    });
    json!({ REFERENCE: index })
}

fn expand(value: &Value, table: &Value) -> Value {
    if let Some(index) = value[REFERENCE].as_u64() {
        return expand(&table[usize::try_from(index).unwrap()], table);
    }
    let mut value = match value {
        Value::Array(list) => list.iter().map(|entry| expand(entry, table)).collect(),
        Value::Object(map) => map.iter().map(|(key, entry)| (key.clone(), expand(entry, table))).collect(),
        other => other.clone(),
    };
    for unpacked in packed_values(&mut value) {
        *unpacked = BASE64_STANDARD.encode(pack(unpacked)).into();
    }
    value
}
