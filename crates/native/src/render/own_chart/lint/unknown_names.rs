//! Finds names that a template can never have. A condition takes them for false, so its branch is dropped without an error.
//!
//! It reads the text of the templates, so it also finds them in branches that these values don't render.

use rqchart_core::internal::diagnostic::{Finding, closest, pointer};
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::rules::elsewhere::UNKNOWN_NAME;
use rqchart_core::internal::{CUSTOM, CustomSchema};
use serde_json::Value;
use tera::value::Map;

use super::{MAX_FINDINGS, warning};
use crate::chart::condition;
use crate::render::Job;
use crate::render::own_chart::tags::{Part, PartKind};
use crate::render::own_chart::variables;
use crate::render::own_chart::writing::hint_for_foreign_name;
use crate::render::own_chart::writing::names::{Binding, Names};
use crate::render::own_chart::writing::reserved::{SHARED_TEMPLATE, SHARED_VARIABLE};
use crate::render::own_chart::writing::rewrite::{COMMON_VARIABLES, Rewriting};
use crate::render::templates::is_partial;

/// The variables that Tera itself defines.
const OF_TERA: [&str; 3] = ["loop", "body", "__tera_context"];
/// The fields of the variables that can be null. All other variables have the same fields in each release.
const OPTIONAL: [(&str, &str); 6] = [
    ("cdc", "config"),
    ("copier", HELPER_POD),
    ("ingress", "class_name hosts tls"),
    ("network_policy", "clients metrics_port scrapers ingress egress_to_all dns_ports egress"),
    ("pruner", HELPER_POD),
    ("service_account", "meta automount_token"),
];
const HELPER_POD: &str =
    "selector labels annotations script resources image pull_policy surroundings spec security volumes volume_mounts";
/// How many variables can stand for each other in a row.
const MAX_ALIASES: usize = 4;
const MAX_LISTED: usize = 8;

/// A key of a path that nothing has.
struct Unknown<'a> {
    /// How many keys follow it.
    later_keys: usize,
    /// The names that its place does have.
    others: Vec<&'a str>,
}

/// All that can have a name.
struct Known<'a> {
    variables: &'a tera::Context,
    schema: Option<&'a CustomSchema>,
    /// The merged values, and those of the chart.
    values: [&'a Value; 2],
    rewriting: &'a Rewriting,
}

pub(super) fn check(job: Job<'_>, rewriting: &Rewriting, schema: Option<&CustomSchema>) -> Vec<Finding> {
    let chart = &job.renderer.chart;
    let Ok(variables) = variables::build(job) else { return Vec::new() };
    let defaults = chart.own_defaults();
    let known = Known { variables: &variables, schema, values: [job.values, &defaults], rewriting };
    let templates: Vec<_> = chart
        .own_templates()
        .chain(chart.notes())
        .map(|(name, text)| (name, names_with_condition(name, text)))
        .collect();
    let mut findings = Vec::new();
    for (name, names) in &templates {
        // An included template sees the variables of the one that includes it.
        let sees_others = names.extends
            || is_partial(name) && *name != SHARED_TEMPLATE
            || chart.templates_contain(&format!("\"{name}\""));
        let scope = templates.iter().filter(|(other, _)| sees_others || other == name);
        let bindings: Vec<_> = scope.flat_map(|(_, names)| &names.bindings).collect();
        let unknown = names.read.iter().filter_map(|(part, path)| Some((part, path, known.find(path, &bindings, 0)?)));
        for (part, path, Unknown { later_keys, others }) in unknown.take(MAX_FINDINGS - findings.len()) {
            let path = &path[..path.len() - later_keys];
            let foreign = (path.len() == 1).then(|| hint_for_foreign_name(path[0], name, chart)).flatten();
            let hint = foreign.unwrap_or_else(|| known.hint(path, &others));
            findings.push(warning(part, &UNKNOWN_NAME, &format!("`{}` is never defined", path.join(".")), &hint));
        }
    }
    findings
}

/// Counts the variable after `when:` as read. Rendering checks it too, but not below a variable that is null.
fn names_with_condition<'c>(name: &'c str, template: &'c str) -> Names<'c> {
    let mut names = Names::of(name, template);
    let is_optional = |path: &str| OPTIONAL.iter().any(|(variable, _)| path.split('.').next() == Some(variable));
    if let Some(path) = condition::find(template).filter(|path| is_optional(path) && !is_partial(name))
        && let Some(start) = template.find(path)
    {
        let part = Part { kind: PartKind::Comment, name, template, bytes: start..start + path.len() };
        names.read.push((part, path.split('.').collect()));
    }
    names
}

impl<'a> Known<'a> {
    fn find(&self, path: &[&str], bindings: &[&Binding<'a>], aliases: usize) -> Option<Unknown<'a>> {
        let (root, fields) = path.split_first()?;
        let mut same = bindings.iter().filter(|binding| binding.name == *root).peekable();
        if same.peek().is_some() {
            // It is unknown only if it is so for each value that the variable can have.
            let through = |binding: &&Binding<'_>| {
                let alias = binding.alias.as_deref().filter(|_| aliases < MAX_ALIASES && !fields.is_empty())?;
                self.find(&[alias, fields].concat(), bindings, aliases + 1).filter(|it| it.later_keys < fields.len())
            };
            return same.map(through).collect::<Option<Vec<_>>>()?.pop();
        }
        let of_second = |others: Vec<&'a str>| {
            fields.first().filter(|field| **field != "*" && !others.contains(field))?;
            Some(Unknown { later_keys: fields.len() - 1, others })
        };
        match (self.variables.get(root), &self.rewriting.shared) {
            (_, Some(names)) if *root == SHARED_VARIABLE => of_second(names.iter().map(String::as_str).collect()),
            (Some(_), _) if *root == CUSTOM => self.find_in_custom(fields),
            (Some(value), _) => of_second(match OPTIONAL.iter().find(|(name, _)| name == root) {
                Some((_, fields)) => fields.split(' ').collect(),
                None => value.as_map().into_iter().flat_map(Map::keys).filter_map(|key| key.as_str()).collect(),
            }),
            (None, _) if !OF_TERA.contains(root) => {
                let others = COMMON_VARIABLES.into_iter().chain(bindings.iter().map(|binding| binding.name)).collect();
                Some(Unknown { later_keys: fields.len(), others })
            }
            (None, _) => None,
        }
    }

    /// A schema that allows any key leaves only swapped letters as a sure mistake.
    fn find_in_custom(&self, keys: &[&str]) -> Option<Unknown<'a>> {
        let mut parent = pointer("", CUSTOM);
        for (index, key) in keys.iter().enumerate() {
            let (others, is_closed) = self.keys(&parent);
            if *key == "*" && is_closed {
                return None; // its entries have different schemas
            }
            if *key != "*"
                && !others.contains(key)
                && (is_closed || others.iter().any(|other| has_swapped_letters(key, other)))
            {
                return Some(Unknown { later_keys: keys.len() - index - 1, others });
            }
            parent = pointer(&parent, key);
        }
        None
    }

    /// Returns the keys that the schema or the values have below a JSON pointer, and whether the schema refuses all others.
    fn keys(&self, parent: &str) -> (Vec<&'a str>, bool) {
        let (mut keys, is_closed) = self.schema.map_or_default(|schema| schema.keys(parent));
        let mappings = self.values.iter().filter_map(|values| values.pointer(parent)?.as_object());
        keys.extend(mappings.flat_map(|mapping| mapping.keys().map(String::as_str)));
        keys.sort_unstable();
        keys.dedup();
        (keys, is_closed)
    }

    fn hint(&self, path: &[&str], others: &[&str]) -> String {
        let (key, parents) = path.split_last().expect("a path has a variable");
        let mut parent = pointer("", CUSTOM);
        let is_own_value = path.iter().all(|key| {
            let is_known = self.keys(&parent).0.contains(key);
            parent = pointer(&parent, key);
            is_known
        });
        if is_own_value {
            return format!("did you mean {CUSTOM}.{}?", path.join("."));
        }
        let swapped = others.iter().copied().find(|other| has_swapped_letters(key, other));
        match swapped.or_else(|| closest(key, others.iter().copied())) {
            Some(similar) => format!("did you mean {}?", [parents, &[similar]].concat().join(".")),
            None if parents.is_empty() => format!("{MANUAL}/charts.md#variables lists all variables"),
            None if parents.len() == 1 && self.keys(&pointer("", CUSTOM)).0.contains(&parents[0]) => {
                format!(
                    "{} describes the database. For the chart's own value, write {CUSTOM}.{}",
                    parents[0],
                    path.join(".")
                )
            }
            None if others.is_empty() => format!("{} has no fields", parents.join(".")),
            None => {
                let more = if others.len() > MAX_LISTED { " and more" } else { "" };
                format!("{} has {}{more}", parents.join("."), others[..others.len().min(MAX_LISTED)].join(", "))
            }
        }
    }
}

/// Whether two names differ only in capitals, or in the order of two neighbouring letters.
fn has_swapped_letters(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|name| name.to_ascii_lowercase().into_bytes());
    let is_swapped =
        |at: usize| one[at] == other[at + 1] && one[at + 1] == other[at] && one[at + 2..] == other[at + 2..];
    let first_difference = one.iter().zip(&other).position(|(a, b)| a != b);
    one.len() == other.len() && one.len() > 3 && first_difference.is_none_or(|at| at + 1 < one.len() && is_swapped(at))
}
