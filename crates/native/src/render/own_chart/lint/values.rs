//! Finds a chart's own values that don't reach its templates as they are written, or as Helm would pass them.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::{Code, Finding, Location, Rule, dotted, pointer_keys};
use rqchart_core::internal::rules::elsewhere::{DROPPED_KEY, LOST_DIGITS, REMOVED_DEFAULTS};
use rqchart_core::internal::{CUSTOM, CustomSchema};
use serde_json::Value;

use super::MAX_FINDINGS;
use crate::Chart;
use crate::render::own_chart::custom::visit;
use crate::render::own_chart::writing::names::Names;
use crate::values::Merged;

pub(crate) fn findings(merged: &Merged<'_>, chart: &Chart, schema: &CustomSchema) -> Vec<Finding> {
    let mut findings = if chart.own_values().is_some() { removed_defaults(merged) } else { Vec::new() };
    let read_paths = LazyCell::new(|| read_paths(chart));
    visit(&merged.values()[CUSTOM], &mut |path, value| match value {
        _ if findings.len() >= MAX_FINDINGS => {}
        Value::Null if is_dropped(path, merged, schema) && !is_read(path, &read_paths) => {
            let message = "this key has no value and overrides no default, so templates don't get it, unlike in Helm";
            let hint =
                r#"write {} or "" after it, or delete it. To pass null, give it "type": "null" in custom.schema.json"#;
            findings.push(warning(&DROPPED_KEY, path, merged.locate_key(path), message, hint));
        }
        Value::Number(_) if loses_digits(path, value, merged) && schema.allows_text(path) => {
            let message = "YAML reads this as a number, so templates don't get all of its digits: 1.10 becomes 1.1";
            let hint = "put it in quotes. If it is a number, leave out the digits that don't count";
            findings.push(warning(&LOST_DIGITS, path, merged.locate(path), message, hint));
        }
        _ => {}
    });
    findings
}

/// Returns the lines of the keys without a value that a failed template has missed. `reason` quotes the template.
pub(crate) fn keys_without_values(merged: &Merged<'_>, chart: &Chart, reason: &str) -> Option<String> {
    ["not defined", "undefined", "`none`"].iter().find(|words| reason.contains(**words))?;
    let suspects = missing_path(reason).map_or_else(|| paths(reason).collect(), |path| vec![path]);
    // A path below `custom` says itself what is missing. A template's own variable may stand for any key.
    let may_be_any = !(suspects.iter().any(|path| is_custom(path)) || reason.contains("did you mean"));
    let (mut quoted, mut removed) = (Vec::new(), Vec::new());
    visit(&merged.values()[CUSTOM], &mut |path, value| {
        let Some(at) = value.is_null().then(|| merged.locate_key(path)).flatten() else { return };
        let name = dotted(path);
        let line = format!("{}:{}:{}: {name} has no value, so templates don't get it", at.source, at.line, at.column);
        if suspects.iter().any(|suspect| can_read(suspect, &name)) {
            quoted.push(line);
        } else if may_be_any && merged.overrides(path) && chart.templates_contain(&name) {
            removed.push(line);
        }
    });
    let mut lines = if quoted.is_empty() { removed } else { quoted };
    lines.truncate(3);
    lines.first()?;
    Some(
        lines.join("\n")
            + "\nhint: give the key a value, such as {}, [] or \"\". To keep the chart's default, delete the key",
    )
}

/// Returns the dotted path of the value that an error calls undefined. `None` if it names none.
fn missing_path(reason: &str) -> Option<String> {
    let (subject, rest) = reason.strip_prefix("error: ")?.split_once("` is not defined")?;
    let Some(field) = subject.strip_prefix("Field `") else {
        // In `a or b`, only the last operand is needed. What follows it, such as a filter, reads no further value.
        let operand = subject.rsplit(" or ").next()?;
        return if subject.starts_with('`') { paths(operand).find(|path| path.contains('.')) } else { None };
    };
    let quoted_line = rest.lines().find(|line| line.contains(" | "))?;
    paths(quoted_line).find_map(|path| {
        let names: Vec<_> = path.split('.').collect();
        let last = names.iter().skip(1).position(|name| *name == field)? + 1;
        Some(names[..=last].join("."))
    })
}

/// Returns the words of a text, with their dots: `custom.db.host` for `custom?.db.host`.
fn paths(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !(c.is_alphanumeric() || "_.?".contains(c)));
    words.filter(|word| !word.is_empty()).map(|word| word.replace('?', ""))
}

/// Whether a path in a template can lead through a key. Both have dots.
fn can_read(path: &str, key: &str) -> bool {
    if is_custom(path) {
        path.strip_prefix(key).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    } else {
        path.split('.').skip(1).any(|field| key.rsplit('.').next() == Some(field))
    }
}

fn is_custom(path: &str) -> bool {
    path.split('.').next() == Some(CUSTOM)
}

fn warning(rule: &'static Rule, path: &str, location: Option<Location>, message: &str, hint: &str) -> Finding {
    let warning = Finding::warning(Code::InvalidValue, path, message).with_hint(hint).with_location(location);
    warning.with_rule(rule).without_values()
}

/// Helm keeps a chart's defaults for an empty file. It also keeps those of a mapping that one layer empties, and a later one fills.
fn removed_defaults(merged: &Merged<'_>) -> Vec<Finding> {
    let finding = |(path, location): (&str, Location)| {
        let rest = path.strip_prefix('/')?.strip_prefix(CUSTOM)?;
        let is_filled_again = rest.starts_with('/') && merged.values().pointer(path).is_some_and(Value::is_object);
        let message = "this key has no value, so it removes all of the chart's defaults below it";
        let hint = "to keep them, delete the key, or write {} after it";
        (rest.is_empty() || is_filled_again).then(|| warning(&REMOVED_DEFAULTS, path, Some(location), message, hint))
    };
    merged.removed_from_first_layer().filter_map(finding).take(MAX_FINDINGS).collect()
}

/// A key directly below `custom` is a part of no mapping that a template would write as a whole.
fn is_dropped(path: &str, merged: &Merged<'_>, schema: &CustomSchema) -> bool {
    let is_nested = pointer_keys(path).count() > 2;
    (is_nested || !merged.is_from_first_layer(path)) && !merged.overrides(path) && !schema.gives_null_a_meaning(path)
}

/// Returns each key that the templates read by its name, after the name before it. That name is `*` for a template's own variable.
fn read_paths(chart: &Chart) -> BTreeSet<(&str, &str)> {
    let is_delimiter = |c: char| !(c.is_alphanumeric() || "_.?".contains(c));
    let words = chart.own_templates().flat_map(|(_, text)| text.split(is_delimiter));
    let mut paths = BTreeSet::new();
    for word in words {
        let names = word.split('.').map(|name| name.trim_end_matches('?'));
        for (parent, key) in names.clone().zip(names.skip(1)) {
            paths.extend([(parent, key), ("", key)]);
        }
    }
    for (name, text) in chart.own_templates() {
        let names = Names::of(name, text);
        let of_own_variables = names.read.iter().filter(|(_, path)| names.binds(path[0]));
        paths.extend(of_own_variables.filter_map(|(_, path)| Some(("*", *path.get(1)?))));
    }
    paths
}

/// A template that tests a key makes no difference between null and a missing key. The entry of a list can have any name there.
fn is_read(path: &str, read_paths: &BTreeSet<(&str, &str)>) -> bool {
    let mut keys = path.rsplit('/');
    let key = keys.next().unwrap_or_default();
    let parent = keys.next().filter(|parent| parent.parse::<usize>().is_err());
    read_paths.contains(&(parent.unwrap_or_default(), key)) || read_paths.contains(&("*", key))
}

fn loses_digits(path: &str, number: &Value, merged: &Merged<'_>) -> bool {
    let read = tera::Value::from_serializable(number).to_string();
    let Some(text) = merged.text_if_longer(path, read.len()) else { return false };
    // An anchor may come first.
    let written = text.rsplit(' ').next().unwrap_or_default();
    let is_decimal = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit() || b"+-.".contains(&byte));
    is_decimal(written) && is_decimal(&read) && written.len() > read.len()
}
