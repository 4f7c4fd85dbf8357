//! Finds free text in values and manifests: variables, arguments, options of stores, queries of URLs, and a chart's own values and files.
//!
//! It can hold a password under any name. So reports for people show it only if it is known to be harmless.

use std::collections::BTreeMap;

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::pointer;
use rqchart_core::internal::rqlited::Flag;
use rqchart_core::internal::topology::MEMBER_USER;
use rqchart_core::settings::{Duration, Quantity};
use serde_json::Value;

/// What a value is, as the keys above it say.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Place {
    /// Only URLs have free text here.
    Other,
    /// Variables or HTTP headers, with their names.
    Variables,
    Arguments,
    /// All values are free text.
    Free,
    /// A value is free text if it looks like a configuration file.
    Annotations,
}

impl Place {
    /// Returns the place of a field. Keys of other charts, such as `extraEnvVars`, count too, because findings show their lines.
    pub(crate) fn child(self, key: &str) -> Self {
        let key = key.to_ascii_lowercase();
        let ends = |ends: &[&str]| ends.iter().any(|end| key.ends_with(end));
        match self {
            Self::Variables if key == "name" || key == "valuefrom" => Self::Other,
            Self::Other if ends(&["env", "envs", "envvars", "environment", "headers"]) => Self::Variables,
            Self::Other if ends(&["args", "arguments", "flags", "command"]) => Self::Arguments,
            Self::Other if key == "options" || key == CUSTOM => Self::Free,
            place => place,
        }
    }

    /// Returns the place below a path in a manifest, in which entries of lists have brackets.
    pub(crate) fn in_manifest(kind: &str, path: &[String]) -> Self {
        match path {
            [.., list, name, _] if list == "env" && is_harmless_variable(name.trim_matches(['[', ']'])) => Self::Other,
            [data, _] if kind == "ConfigMap" && ["data", "binaryData"].contains(&&**data) => Self::Free,
            _ if path.iter().any(|key| key == "annotations") => Self::Annotations,
            _ if path.iter().any(|key| is_structured(key)) => Self::Other,
            _ => path.iter().fold(Self::Other, |place, key| place.child(key)),
        }
    }

    /// Returns the end of a text that may be a secret.
    fn private_part(self, text: &str) -> Option<&str> {
        let part = match self {
            Self::Other => {
                let url = text.split_once("://").map(|(_, rest)| rest);
                let has_user = |url: &&str| url.split(['/', ' ']).next().is_some_and(|host| host.contains('@'));
                // The path of a probe has no scheme.
                let is_path = text.contains('=') && !text.contains(' ');
                url.filter(has_user).or_else(|| Some(url.or(is_path.then_some(text))?.split_once('?')?.1))?
            }
            Self::Annotations
                if !text.contains(['\n', '{', '<', ';']) && !text.contains(": ") && !text.contains(" = ") =>
            {
                return Self::Other.private_part(text);
            }
            Self::Arguments if text.starts_with('-') => {
                let (name, value) = text.split_once('=').unwrap_or((text, ""));
                let is_known = Flag::find(name.trim_start_matches('-')).is_some();
                let is_word = name.bytes().all(|byte| byte.is_ascii_lowercase() || b"-._".contains(&byte));
                // In `-phunter`, the value follows a letter.
                let is_name = is_known || is_word && (name.len() == 2 || name[1..].contains('-') || !value.is_empty());
                if is_known && is_amount(value) {
                    return None;
                }
                if is_name { value } else { text }
            }
            _ => text,
        };
        Some(part).filter(|part| !is_harmless(part))
    }

    /// Returns a value with `***` in place of its free text.
    pub(crate) fn mask(self, value: &Value) -> Value {
        let mut masked = value.clone();
        for (path, FreeText { text, parts }) in self.find(value) {
            let hide = |text: String, part: &String| text.replace(part, "***");
            if let Some(value) = masked.pointer_mut(&path) {
                *value = parts.iter().fold(text, hide).into();
            }
        }
        masked
    }

    /// Returns the free text in a value, by its JSON pointer.
    pub(crate) fn find(self, value: &Value) -> BTreeMap<String, FreeText> {
        let mut found = BTreeMap::new();
        self.collect(value, "", &mut found);
        found
    }

    fn collect(self, value: &Value, path: &str, found: &mut BTreeMap<String, FreeText>) {
        match value {
            Value::Null | Value::Bool(_) => {}
            Value::Array(items) => {
                items.iter().enumerate().for_each(|(at, item)| self.collect(item, &format!("{path}/{at}"), found));
            }
            Value::Object(_) if self == Self::Variables && value["name"].as_str().is_some_and(is_harmless_variable) => {
            }
            Value::Object(map) => {
                for (key, field) in map {
                    let place = match (key.as_str(), value["path"].as_str()) {
                        ("value", Some(target)) => target.split('/').fold(self, Self::child), // a JSON patch
                        ("data", _) if value["kind"] == "ConfigMap" => Self::Free,
                        _ if path.rsplit('/').next().is_some_and(is_structured) => self,
                        ("annotations" | "podAnnotations", _) if self == Self::Other => Self::Annotations,
                        _ => self.child(key),
                    };
                    place.collect(field, &pointer(path, key), found);
                }
            }
            Value::Number(_) | Value::String(_) => {
                let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                let pieces = if self == Self::Other { text.lines().collect() } else { vec![text.as_str()] };
                let mut parts: Vec<_> =
                    pieces.iter().filter_map(|it| self.private_part(it)).map(str::to_owned).collect();
                parts.sort_by_key(|part| std::cmp::Reverse(part.len())); // one can begin with another
                if parts.len() > MAX_PARTS {
                    parts = vec![text.clone()];
                }
                if !parts.is_empty() {
                    found.insert(path.to_owned(), FreeText { text, parts });
                }
            }
        }
    }
}

/// A text with more URLs is hidden as a whole, because each part takes a pass over it.
const MAX_PARTS: usize = 20;

/// A value, and its parts that may be secrets.
pub(crate) struct FreeText {
    pub(crate) text: String,
    pub(crate) parts: Vec<String>,
}

/// Whether the keys of a mapping say nothing about free text, as with a label `env`.
fn is_structured(key: &str) -> bool {
    key.ends_with("abels") || key.ends_with("elector") || key == "dnsConfig"
}

fn is_harmless_variable(name: &str) -> bool {
    ["TZ", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "KEEP", "FOLDER", "RCLONE_CONFIG_STORE_TYPE"].contains(&name)
}

fn is_amount(text: &str) -> bool {
    Quantity::new(text).is_some() || Duration::new(text).is_some()
}

/// A number with four digits may be a PIN.
pub(crate) fn is_harmless(text: &str) -> bool {
    const WORDS: [&str; 15] = [
        "",
        "-",
        "true",
        "false",
        "yes",
        "no",
        "on",
        "off",
        "debug",
        "info",
        "warn",
        "error",
        "sh",
        "bash",
        MEMBER_USER,
    ];
    let is_name = |text: &str| text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"/._-".contains(&byte));
    WORDS.iter().any(|word| word.eq_ignore_ascii_case(text))
        || text.bytes().filter(u8::is_ascii_digit).count() < 4 && is_amount(text)
        || ["/bin/", "/etc/", "/rqlite/"].iter().any(|folder| text.starts_with(folder)) && is_name(text)
        || text.strip_prefix("$(").and_then(|rest| rest.strip_suffix(')')).is_some_and(is_name)
}

/// Returns the end of a line that may be free text, without parsing it. `above` has the lines before it, the nearest first.
pub(crate) fn in_unparsed_line<'l, 'a>(line: &'l str, above: impl Iterator<Item = &'a str>) -> Option<&'l str> {
    let content = |line: &str| line.len() - line.trim_start_matches([' ', '\t', '-']).len();
    let after_key = |line: &str| {
        let mut ends = line.match_indices([':', '=', '[', '.']).map(|(at, _)| at);
        let key = |end: usize| line[..end].trim_end_matches(['"', '\'']).rsplit(|c: char| !c.is_alphabetic()).next();
        ends.find(|end| key(*end).is_some_and(|key| Place::Other.child(key) != Place::Other)).map(|end| end + 1)
    };
    // The line itself may have a wrong indentation.
    let mut depth = if content(line) == 0 && !line.starts_with("value") { 0 } else { usize::MAX };
    let is_parent = |above: &&str| {
        let is_outer = !above.trim().is_empty() && !above.trim_start().starts_with('#') && content(above) < depth;
        depth = if is_outer { content(above) } else { depth };
        is_outer
    };
    if above.filter(is_parent).any(|parent| after_key(parent).is_some()) {
        let rest = &line[content(line)..];
        return Some(rest.strip_prefix("value:").unwrap_or(rest).trim());
    }
    after_key(line).map(|at| line[at..].trim()).or_else(|| Place::Other.private_part(line))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_harmless_text_stays() {
        let values = |text: &str, number: Value, argument: &str| {
            json!({
                "env": [{ "name": "A", "value": text }, { "name": "PIN", "value": number }, { "name": "TZ", "value": "UTC" }],
                "args": ["-raft-snap=16384", "-fk", "--level=debug", "-c", format!("--login={text}"), argument, "$(A)"],
                "options": { "user": text, "port": "22" },
                "url": format!("https://example.com/a?{text}"),
                "labels": { "env": "production" },
            })
        };
        assert_eq!(Place::Other.mask(&values("pear", json!(4711), "-ppear")), values("***", json!("***"), "***"));
    }
}
