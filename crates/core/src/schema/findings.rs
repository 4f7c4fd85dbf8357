//! Turns mistakes into findings.
//!
//! A mistake only says which rule of the schema a value breaks. A finding explains it in terms of settings: which key was probably
//! meant, which words or numbers are allowed, or what the value should look like.

use regex_lite::Regex;
use serde_json::Value;

use super::mistakes::{self, Mistake, Problem};
use super::validator::VALUES;
use super::{Reference, document};
use crate::diagnostic::{Code, Correction, Finding, closest, dotted};
use crate::settings::{Quantity, Registry, Repository, UploaderImage};
use crate::topology::{CDC_PERMISSION, MEMBER_USER};
use crate::url::split_scheme;

/// Checks values against the schema and returns the findings, in the order of the values.
pub(super) fn all(values: &Value) -> Vec<Finding> {
    let findings = mistakes::find(VALUES, values).into_iter().map(|mistake| finding(&mistake));
    super::misplaced::correct(findings.map(|finding| with_split_registry(finding, values)).collect(), values)
}

fn error(code: Code, path: &str, message: String) -> Finding {
    Finding::error(code, path, message)
}

/// Mirrors often have a path, which belongs to the repository.
fn with_split_registry(finding: Finding, values: &Value) -> Finding {
    let split = || {
        let image = finding.path.strip_suffix("/registry")?;
        let address = values.pointer(&finding.path)?.as_str()?;
        let address = split_scheme(address).1.trim_end_matches('/');
        let (registry, folder) = address.split_once('/').unwrap_or((address, ""));
        let repository = format!("{image}/repository");
        let of_uploader = UploaderImage::default().repository; // it has no defaults while its store is null
        let repository = values.pointer(&repository).or_else(|| Reference::built_in().defaults().pointer(&repository));
        let repository = repository.and_then(Value::as_str).unwrap_or(of_uploader.as_str());
        // The path can already end with the repository, or with its first part.
        let folder = folder.split([':', '@']).next()?.to_ascii_lowercase();
        let [mut path, name] = [&*folder, repository].map(|it| it.split_terminator('/').collect::<Vec<_>>());
        let shared = (0..=name.len()).rfind(|count| path.ends_with(&name[..*count]))?;
        path.extend(&name[shared..]);
        let (registry, path) = (Registry::new(registry)?, Repository::new(path.join("/"))?);
        let rest = if path.as_str() == repository { String::new() } else { format!(" and repository to {path}") };
        Some(format!("set registry to {registry}{rest}"))
    };
    match split() {
        Some(hint) => finding.with_hint(hint),
        None => finding,
    }
}

pub(super) fn finding(mistake: &Mistake<'_>) -> Finding {
    let Mistake { path, value, schema, root, problem } = mistake;
    match problem {
        Problem::UnknownKey(key) => unknown_key(mistake, key),
        Problem::MissingKey(key) => error(Code::MissingKey, path, format!("the key {key:?} is missing")),
        Problem::Type => wrong_type(mistake),
        Problem::Word => not_allowed(path, value, &mistakes::allowed_words(schema, root)),
        Problem::Range => out_of_range(path, value, schema),
        Problem::Form => wrong_form(mistake),
        Problem::TooFew(min) => {
            let entries = if *min == 1 { "entry" } else { "entries" };
            error(Code::InvalidValue, path, format!("needs at least {min} {entries}"))
        }
    }
}

fn unknown_key(mistake: &Mistake<'_>, key: &str) -> Finding {
    let Mistake { path, schema, value, .. } = mistake;
    let group = path.rsplit_once('/').map_or("", |(group, _)| group);
    let finding = error(Code::UnknownKey, path, format!("there is no setting {key:?} here"));
    let known = properties(schema);
    if known.is_empty() {
        // Labels and annotations allow any key of the right form.
        return match schema.get("patternProperties") {
            Some(_) => error(Code::InvalidName, path, format!("{key:?} is not a qualified name"))
                .with_hint("write letters, digits, `-`, `_` and `.`, such as \"example.com/team\""),
            None => finding,
        };
    }
    if path == "/custom" {
        return finding.with_hint(
            "only a chart with a custom.schema.json has such values: add that file, or name the chart with the key \
             `chart` or with --chart",
        );
    }
    let renamed = Reference::built_in().known_as(&dotted(path));
    if !renamed.is_empty() {
        return finding.with_hint(format!("use {} instead", renamed.join(", ")));
    }
    let top = properties(document());
    let is_top = |key: &str| top.contains(&key);
    // In the values of a chart that contains this one, its settings are below its name.
    let wrapped = value.as_object().filter(|_| group.is_empty());
    if wrapped.is_some_and(|inner| !inner.is_empty() && inner.keys().all(|key| is_top(key))) {
        return finding.with_hint(format!("write its settings at the top level, without {key:?}"));
    }
    if group == "/rqlite" && is_top(key) {
        return finding.with_hint(format!("write {key:?} at the top level"));
    }
    let nearby = find_in_section(group, key);
    let similar = closest(key, known.iter().copied());
    let is_below = |setting: &String| !value.is_object() && setting.starts_with(&format!("\"{}.", dotted(group)));
    if !nearby.is_empty() && (similar.is_none() || nearby.iter().any(is_below)) {
        return match &nearby[..] {
            [only] => finding.with_correction(move_to(only.trim_matches('"'))),
            _ => finding.with_hint(format!("did you mean {}?", nearby.join(" or "))),
        };
    }
    if let Some(similar) = similar {
        return finding.with_correction(Correction::Key(similar.to_owned()));
    }
    // In other charts, nearly every group has a switch named `enabled`, so it says nothing about the group that was meant.
    match find_elsewhere(key).filter(|setting| key != "enabled" && (group.is_empty() || setting == key)) {
        Some(setting) => finding.with_correction(move_to(&setting)),
        None if group.is_empty() => finding.with_hint("`rqchart show values` lists all settings"),
        None => finding.with_hint(format!("the settings here are {}", known.join(", "))),
    }
}

fn move_to(setting: &str) -> Correction {
    Correction::Move(format!("/{}", setting.replace('.', "/")))
}

/// Returns the nearest settings with a name in the section of a group, such as `backup`. Their paths are in quotes.
fn find_in_section(mut group: &str, key: &str) -> Vec<String> {
    // Entries of lists are objects of their own, and other charts have an `enabled` everywhere.
    while !group.is_empty() && !dotted(group).contains('[') && key != "enabled" {
        let mut level = Vec::from_iter(Reference::built_in().find(&dotted(group)).ok().map(|it| (dotted(group), it)));
        while !level.is_empty() {
            let owners = level.iter().filter(|(_, setting)| setting.names().any(|name| name == key));
            let found: Vec<_> = owners.map(|(path, _)| format!("\"{path}.{key}\"")).collect();
            if !found.is_empty() {
                return found;
            }
            let children = level.iter().flat_map(|(path, setting)| {
                setting.names().filter_map(move |name| Some((format!("{path}.{name}"), setting.child(name)?)))
            });
            level = children.filter(|(_, setting)| !setting.accepts("array")).collect();
        }
        group = group.rsplit_once('/').map_or("", |(parent, _)| parent);
    }
    Vec::new()
}

/// Returns the names in the keyword `type`.
pub(super) fn types(schema: &Value) -> Vec<&str> {
    let types = schema["type"].as_array().map_or(std::slice::from_ref(&schema["type"]), Vec::as_slice);
    types.iter().filter_map(Value::as_str).collect()
}

/// Returns the names of a mapping's properties.
pub(super) fn properties(schema: &Value) -> Vec<&str> {
    schema.get("properties").and_then(Value::as_object).into_iter().flatten().map(|(name, _)| name.as_str()).collect()
}

/// Finds a setting with this name in another group, or at the top level, and returns its path.
fn find_elsewhere(key: &str) -> Option<String> {
    let properties = document().get("properties")?.as_object()?;
    let mut found = properties.iter().filter_map(|(group, schema)| {
        let target = schema.get("$ref")?.as_str()?.trim_start_matches('#');
        let inner = document().pointer(target)?.get("properties")?.as_object()?;
        inner.contains_key(key).then(|| format!("{group}.{key}"))
    });
    let first = found.next()?;
    found.next().is_none().then_some(first).or_else(|| properties.contains_key(key).then(|| key.to_owned()))
}

fn wrong_type(mistake: &Mistake<'_>) -> Finding {
    let Mistake { path, value, schema, .. } = mistake;
    let types: Vec<&str> = types(schema).into_iter().filter(|name| *name != "null").collect();
    let expected = types.iter().map(|name| type_in_words(name)).collect::<Vec<_>>().join(" or ");
    let message = format!("expected {expected}, got {}", describe(mistake));
    let finding = error(Code::WrongType, path, message);
    match (value, types.as_slice()) {
        (Value::Null, _) => finding.with_hint("leave the key out to get the default"),
        (Value::String(text), ["integer"]) => match text.parse::<i64>() {
            Ok(number) => finding.with_correction(Correction::Value(number.into())),
            Err(_) => with_example(finding, schema),
        },
        (Value::String(text), ["boolean"]) => match text.to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" => finding.with_correction(Correction::Value(true.into())),
            "false" | "no" | "off" => finding.with_correction(Correction::Value(false.into())),
            _ => finding.with_hint("write true or false"),
        },
        (Value::Number(_) | Value::Bool(_), types) if types.contains(&"string") => {
            let text = value.to_string();
            let pattern = schema["pattern"].as_str().and_then(|pattern| Regex::new(pattern).ok());
            let is_valid_text = pattern.is_none_or(|pattern| pattern.is_match(&text));
            if !is_valid_text && example(schema).is_some() {
                with_example(finding, schema)
            } else if holds_secret(mistake) {
                finding.with_hint("put it in quotes")
            } else if value.is_f64() {
                // YAML has already turned 9.10 into 9.1, so the text can't be quoted here.
                finding.with_hint("put it in quotes, with all its digits")
            } else {
                finding.with_hint(format!("put it in quotes: {text:?}"))
            }
        }
        // Labels and annotations: `--set` takes each dot for a new level.
        (Value::Object(inner), ["string"]) if inner.len() == 1 => {
            let (name, rest) = (path.rsplit('/').next().unwrap_or_default(), inner.keys().next().map_or("", |key| key));
            let key = format!("{name}.{rest}");
            let escaped = key.replace('.', "\\.");
            finding.with_hint(format!("for the key {key:?}, write it in quotes, and in --set as {escaped}"))
        }
        (Value::Object(_), ["array"]) => finding.with_hint("begin each entry with `- `"),
        (_, ["object"]) if !properties(schema).is_empty() => {
            finding.with_hint(format!("its settings are {}", properties(schema).join(", ")))
        }
        _ => with_example(finding, schema),
    }
}

fn not_allowed(path: &str, value: &Value, words: &[&str]) -> Finding {
    let message = format!("{} is not one of {}", shortened(value), words.join(", "));
    let finding = error(Code::InvalidValue, path, message);
    if value == CDC_PERMISSION {
        return finding.with_hint(format!("remove it: only {MEMBER_USER} needs it, and has it already"));
    }
    match value.as_str().and_then(|word| closest(word, words.iter().copied())) {
        Some(similar) => finding.with_correction(Correction::Value(similar.into())),
        None => finding,
    }
}

fn out_of_range(path: &str, value: &Value, schema: &Value) -> Finding {
    let limit = |keyword| schema.get(keyword).and_then(Value::as_i64);
    let finding = error(Code::OutOfRange, path, format!("{} is out of range", shortened(value)));
    match (limit("minimum"), limit("maximum")) {
        (Some(min), Some(max)) => finding.with_hint(format!("write a number from {min} to {max}")),
        _ => finding,
    }
}

fn wrong_form(mistake: &Mistake<'_>) -> Finding {
    let Mistake { path, value, schema, .. } = mistake;
    let form = schema.get("x-form").and_then(Value::as_str).unwrap_or("valid here");
    let subject = if holds_secret(mistake) { "this".to_owned() } else { shortened(value) };
    let finding = error(Code::InvalidValue, path, format!("{subject} is not {form}"));
    let length = value.as_str().map_or(0, |text| text.chars().count() as u64);
    match schema.get("maxLength").and_then(Value::as_u64) {
        Some(max) if length > max => finding.with_hint(format!("it has {length} characters, {max} are allowed")),
        _ if *value == "" && schema.get("default").is_some() => {
            finding.with_hint("leave the key out to get the default")
        }
        _ if value.as_str().is_some_and(|text| text.contains("{{")) => {
            finding.with_hint("values are no templates: write the text itself")
        }
        _ => match value.as_str().filter(|_| form == "a quantity").and_then(meant_quantity) {
            Some(meant) => finding.with_correction(Correction::Value(meant.into())),
            None => with_example(finding, schema),
        },
    }
}

/// Returns the quantity for a size as people write it elsewhere, such as `50GB` or `512 mib`.
fn meant_quantity(text: &str) -> Option<String> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.')?);
    let unit = unit.trim();
    let is_valid = |text: &String| text.parse::<Quantity>().is_ok();
    let binary = || {
        let unit = unit.to_ascii_uppercase();
        Some(format!("{number}{}i", unit.trim_end_matches('B').trim_end_matches('I'))).filter(is_valid)
    };
    Some(format!("{number}{unit}")).filter(is_valid).or_else(binary)
}

fn example(schema: &Value) -> Option<&Value> {
    schema.get("examples")?.get(0)
}

/// Adds the schema's example as a hint, if it has one.
fn with_example(finding: Finding, schema: &Value) -> Finding {
    match example(schema) {
        Some(example) => finding.with_hint(format!("write it like {example}")),
        None => finding,
    }
}

/// Describes the type of a value, and the value itself unless it is a secret.
fn describe(mistake: &Mistake<'_>) -> String {
    let (value, is_secret) = (mistake.value, holds_secret(mistake));
    match value {
        Value::Null => "null".to_owned(),
        Value::Bool(_) if is_secret => "a boolean".to_owned(),
        Value::Number(_) if is_secret => "a number".to_owned(),
        Value::String(_) if is_secret => "text".to_owned(),
        Value::Bool(_) => format!("the boolean {value}"),
        Value::Number(_) => format!("the number {value}"),
        Value::String(_) => format!("the text {}", shortened(value)),
        Value::Array(_) => "a list".to_owned(),
        Value::Object(_) => "a mapping".to_owned(),
    }
}

/// Whether the value may be a secret: the setting is one, or the value stands where a mapping with a secret belongs.
fn holds_secret(mistake: &Mistake<'_>) -> bool {
    let Mistake { schema, root, .. } = mistake;
    let is_secret = |schema: &Value| schema.get("writeOnly") == Some(&Value::Bool(true));
    let entry = schema.pointer("/items/$ref").and_then(Value::as_str);
    let entry = entry.and_then(|at| root.pointer(at.trim_start_matches('#')));
    let mut fields = entry.unwrap_or(schema).get("properties").and_then(Value::as_object).into_iter().flatten();
    is_secret(schema) || fields.any(|(_, field)| is_secret(field))
}

/// Returns a value as JSON, cut after 60 characters.
fn shortened(value: &Value) -> String {
    const MAX: usize = 60;
    let text = value.to_string();
    if text.chars().count() <= MAX { text } else { text.chars().take(MAX).chain("…".chars()).collect() }
}

pub(super) fn type_in_words(name: &str) -> &str {
    match name {
        "integer" => "a whole number",
        "number" => "a number",
        "string" => "text",
        "boolean" => "true or false",
        "array" => "a list",
        "object" => "a mapping",
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn no_finding_quotes_a_secret() {
        for (auth, expected) in [
            (json!({ "probePassword": "hi:den" }), "this is not a password of printable characters without a colon"),
            (json!({ "probePassword": 4711 }), "expected text, got a number (put it in quotes)"),
            (json!({ "users": [{ "username": "ada", "password": true, "permissions": [] }] }), "got a boolean"),
            (json!({ "users": [{ "username": "ada", "password": "hi:den", "permissions": [] }] }), "this is not"),
            (json!({ "users": ["ada:hidden"] }), "expected a mapping, got text"),
            (json!({ "users": "ada:hidden" }), "expected a list, got text"),
        ] {
            let findings = all(&json!({ "auth": auth }));
            let [finding] = &findings[..] else { panic!("{auth}: {findings:?}") };
            assert!(finding.to_string().contains(expected), "{finding}");
            let text = format!("{finding:?}");
            assert!(!["hi:den", "hidden", "4711", "true"].iter().any(|secret| text.contains(secret)), "{text}");
        }
    }

    #[test]
    fn only_a_single_key_or_value_is_a_correction() {
        let size = |text: &str| json!({ "storage": { "size": text } });
        let value = |value| Some(Correction::Value(value));
        for (values, expected) in [
            (json!({ "storage": { "sise": "1Gi" } }), Some(Correction::Key("size".into()))),
            (json!({ "replica/": 3 }), Some(Correction::Key("replicas".into()))),
            (json!({ "services": { "client": { "type": "nodeport" } } }), value(json!("NodePort"))),
            (json!({ "replicas": "3" }), value(json!(3))),
            (json!({ "storage": { "ephemeral": "yes" } }), value(json!(true))),
            (size("1.5 tb"), value(json!("1.5Ti"))),
            (size("512MiB"), value(json!("512Mi"))),
            (size("50 G"), value(json!("50G"))),
            (size("50 bananas"), None),
            (size("GB"), None),
            (json!({ "replicas": 0 }), None),
        ] {
            let finding = all(&values).remove(0);
            assert_eq!(finding.correction, expected, "{values}");
        }
    }
}
