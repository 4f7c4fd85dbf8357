//! Replaces each `$ref` of a schema by its target.
//!
//! The result loads nothing, has no cycle and has a limited size. So it can be validated, explained and put into another schema
//! without further care.

use serde_json::{Map, Value};

/// The most bytes of JSON that a schema may grow to.
const MAX_BYTES: usize = 1 << 20;
/// The most schemas and references that may be inside each other.
const MAX_DEPTH: usize = 50;

/// The keywords whose value is a schema, or a list of schemas.
const WITH_SCHEMAS: [&str; 16] = [
    "additionalItems",
    "additionalProperties",
    "allOf",
    "anyOf",
    "contains",
    "contentSchema",
    "else",
    "if",
    "items",
    "not",
    "oneOf",
    "prefixItems",
    "propertyNames",
    "then",
    "unevaluatedItems",
    "unevaluatedProperties",
];
/// The keywords whose value has a schema for each name.
const WITH_NAMED_SCHEMAS: [&str; 4] = ["dependencies", "dependentSchemas", "patternProperties", "properties"];
/// The keywords that only references need.
const FOR_REFERENCES: [&str; 5] = ["$anchor", "$defs", "$id", "$ref", "definitions"];
/// The keywords that don't validate.
const ANNOTATIONS: [&str; 7] = ["$comment", "$schema", "default", "deprecated", "description", "examples", "title"];

/// Returns the schema without references, or why it is refused.
pub(super) fn resolve(root: &Value) -> Result<Value, String> {
    Resolver { root, bytes: 0 }.schema(root, 0)
}

struct Resolver<'a> {
    root: &'a Value,
    /// About the size of the result so far.
    bytes: usize,
}

impl Resolver<'_> {
    fn schema(&mut self, schema: &Value, depth: usize) -> Result<Value, String> {
        if depth > MAX_DEPTH {
            return Err(format!("it has more than {MAX_DEPTH} levels, or a $ref that leads back to itself"));
        }
        self.count(2)?;
        let keywords = match schema {
            Value::Object(keywords) => keywords,
            Value::Array(list) => return list.iter().map(|schema| self.schema(schema, depth + 1)).collect(),
            other => return self.copy(other),
        };
        let mut resolved = Map::new();
        for (key, value) in keywords.iter().filter(|(key, _)| !FOR_REFERENCES.contains(&key.as_str())) {
            self.count(key.len())?;
            let value = match (key.as_str(), value) {
                ("$dynamicRef" | "$recursiveRef", _) => return Err(format!("{key} isn't supported: use $ref")),
                ("$schema", _) if depth > 0 => continue,
                (key, _) if WITH_SCHEMAS.contains(&key) => self.schema(value, depth + 1)?,
                (key, Value::Object(named)) if WITH_NAMED_SCHEMAS.contains(&key) => self.named(named, depth + 1)?,
                _ => self.copy(value)?,
            };
            resolved.insert(key.clone(), value);
        }
        match keywords.get("$ref") {
            Some(reference) => Ok(join(resolved, self.target(reference, depth + 1)?)),
            None => Ok(resolved.into()),
        }
    }

    fn named(&mut self, schemas: &Map<String, Value>, depth: usize) -> Result<Value, String> {
        let entry = |(name, schema): (&String, &Value)| {
            self.count(name.len())?;
            Ok((name.clone(), self.schema(schema, depth)?))
        };
        schemas.iter().map(entry).collect::<Result<Map<_, _>, String>>().map(Value::Object)
    }

    fn target(&mut self, reference: &Value, depth: usize) -> Result<Value, String> {
        let Some(pointer) = reference.as_str().and_then(|it| it.strip_prefix('#')) else {
            return Err(format!(
                "the $ref {reference} leads out of this file, and rqchart loads nothing: copy that schema to $defs, and \
                 write \"#/$defs/NAME\""
            ));
        };
        let root = self.root;
        let target = root.pointer(pointer).filter(|it| it.is_object() || it.is_boolean());
        let missing = || format!("the $ref {reference} names no schema in this file: write it like \"#/$defs/NAME\"");
        self.schema(target.ok_or_else(missing)?, depth)
    }

    fn copy(&mut self, value: &Value) -> Result<Value, String> {
        self.count(value.to_string().len()).map(|()| value.clone())
    }

    fn count(&mut self, bytes: usize) -> Result<(), String> {
        self.bytes += bytes;
        if self.bytes > MAX_BYTES {
            return Err(format!("with its references, it is larger than {} MiB", MAX_BYTES >> 20));
        }
        Ok(())
    }
}

/// Joins the target of a reference and the keywords beside that reference.
fn join(mut beside: Map<String, Value>, target: Value) -> Value {
    match target {
        Value::Object(mut target) if beside.keys().all(|key| ANNOTATIONS.contains(&key.as_str())) => {
            target.extend(beside);
            target.into()
        }
        target => {
            if let Value::Array(all) = beside.entry("allOf").or_insert_with(|| Value::Array(Vec::new())) {
                all.push(target);
            }
            beside.into()
        }
    }
}
