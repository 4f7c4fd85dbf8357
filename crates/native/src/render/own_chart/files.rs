//! Warns of files that don't do what their chart's author expects, whatever the values are.

use std::collections::BTreeMap;

use rqchart_core::internal::CHART_KEY;
use rqchart_core::internal::diagnostic::{Code, Finding, printable};
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::rules::elsewhere::{
    CHART_DEPENDENCIES, IGNORED_CHART_FIELD, OUTDATED_SCRIPTS, UNUSED_CONDITION, UNUSED_FILE,
};

use super::tags::{self, PartKind};
use super::writing::reserved::SHARED_TEMPLATE;
use crate::chart::helm::PIPELINE;
use crate::chart::{Chart, NamedChart, SUBCHARTS, Unused, condition, embedded_file, released};
use crate::render::CHART_FILE;
use crate::render::templates::is_partial;
use crate::values;

/// How many files a warning names, and how many comments get one.
const MAX_NAMED: usize = 20;

pub(super) fn outdated_scripts(chart: &Chart) -> Option<Finding> {
    let outdated = chart.scripts().filter(|(name, text)| released::is_outdated(name, text));
    let names: Vec<_> = outdated.map(|(name, _)| name).collect();
    names.first()?;
    let message = format!(
        "the chart has scripts of an older rqchart that have been corrected since, and such corrections can prevent a leak or the \
         loss of rows: {}",
        names.join(", ")
    );
    let hint = if chart.extends_built_in() {
        "delete these files from the chart, so that it gets the built-in ones".to_owned()
    } else {
        format!(
            "`rqchart create NEW --extend --from COPY` lists the files that you have edited or added, and writes a chart that has \
             only those: see {MANUAL}/charts.md#turn-a-copy-into-an-extending-chart"
        )
    };
    let warning = Finding::warning(Code::InvalidManifest, "", message).with_hint(hint);
    Some(warning.with_rule(&OUTDATED_SCRIPTS))
}

pub(super) fn dependencies(chart: &Chart) -> Option<Finding> {
    let description = values::file(&format!("{CHART_FILE}Chart.yaml"), chart.file("Chart.yaml")?.as_bytes());
    let (subject, location) = if description.values()["dependencies"].get(0).is_some() {
        ("the chart's dependencies", description.locate_key("/dependencies"))
    } else {
        chart.unused().any(|(path, _)| path.starts_with(SUBCHARTS)).then_some(("the chart's folder charts/", None))?
    };
    let message = format!("rqchart ignores {subject}, and installs no other charts");
    let hint = format!(
        "keep the dependencies in a Helm chart, and let Helm render it: `{PIPELINE}`. Or export this chart for an \
         umbrella chart: see {MANUAL}/helm.md#flux-and-umbrella-charts"
    );
    let warning = Finding::warning(Code::UnusedValue, "", message).with_hint(hint).with_location(location);
    Some(warning.with_rule(&CHART_DEPENDENCIES))
}

/// Returns an error if the chart's `values.yaml` names a chart.
pub(super) fn named_chart(chart: &Chart) -> Option<Finding> {
    let text = chart.own_values().filter(|text| text.contains(CHART_KEY))?;
    NamedChart::refuse_in_chart(&values::file(&format!("{CHART_FILE}values.yaml"), text.as_bytes()))
}

/// Returns a warning for each field of `Chart.yaml` that Helm acts on, and rqchart doesn't.
pub(super) fn ignored_fields(chart: &Chart) -> Vec<Finding> {
    let read = |text: &'_ str| values::file(&format!("{CHART_FILE}Chart.yaml"), text.as_bytes()).into_owned();
    let description = read(chart.file("Chart.yaml").unwrap_or_default());
    let built_in = read(embedded_file("Chart.yaml").unwrap_or_default());
    let fields = [
        (
            "kubeVersion",
            "and renders the chart for every version of Kubernetes",
            "remove it, and name the versions in README.md",
        ),
        (
            "deprecated",
            "and installs the chart as usual",
            "remove it, and tell the chart's users in templates/NOTES.txt",
        ),
    ];
    let warning = |(field, effect, hint): (&str, &str, &str)| {
        let value = &description.values()[field];
        // A copy has the built-in chart's fields.
        let is_set = !value.is_null() && value != false && *value != built_in.values()[field];
        let warning = Finding::warning(Code::UnusedValue, "", format!("rqchart ignores {field}, {effect}"));
        let located = warning.with_hint(hint).with_location(description.locate_key(&format!("/{field}")));
        is_set.then(|| located.with_rule(&IGNORED_CHART_FIELD))
    };
    fields.into_iter().filter_map(warning).collect()
}

/// Returns a warning for each kind of file that nothing uses.
pub(super) fn unused(chart: &Chart) -> Vec<Finding> {
    let is_included = |name: &str| chart.templates_contain(name) || name == SHARED_TEMPLATE;
    let is_idle = |(path, text): &(&str, &str)| match path.split_once('/') {
        Some(("dashboards", name)) => name != "rqlite.json",
        Some(("templates", name)) => is_partial(name) && !text.contains("component ") && !is_included(name),
        _ => false,
    };
    let idle = chart.files().filter(is_idle).take(MAX_NAMED).map(|(path, _)| (path, Unused::Unknown));
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for (path, reason) in chart.unused().filter(|(path, _)| !path.starts_with(SUBCHARTS)).chain(idle) {
        groups.entry(advice(path, reason)).or_default().push(path);
    }
    let warning = |((cause, hint), paths): ((&str, &str), Vec<&str>)| {
        let more =
            paths.len().checked_sub(MAX_NAMED).filter(|count| *count > 0).map(|count| format!(", and {count} more"));
        let names = printable(&paths[..paths.len().min(MAX_NAMED)].join(", "));
        let message = format!("{cause}: {names}{}", more.unwrap_or_default());
        Finding::warning(Code::UnusedValue, "", message).with_hint(hint).with_rule(&UNUSED_FILE)
    };
    groups.into_iter().map(warning).collect()
}

/// Returns a warning if `_shared.tera` has a `throw`, also in a file that it includes. Only for a chart that doesn't read `shared`.
pub(super) fn unreached_throw(chart: &Chart) -> Option<Finding> {
    let read = |name: &str| chart.file(&format!("templates/{name}"));
    let parts = tags::parts(SHARED_TEMPLATE, read(SHARED_TEMPLATE)?);
    let mut is_in_component = false;
    let part = parts.iter().filter(|part| part.kind != PartKind::Text).find(|part| {
        // Other templates can call a component.
        is_in_component =
            part.content().starts_with("component ") || is_in_component && part.content() != "endcomponent";
        !is_in_component && part.included().and_then(read).unwrap_or(part.text()).contains("throw(")
    })?;
    let is_included = ['"', '\''].iter().any(|quote| chart.templates_contain(&format!("{SHARED_TEMPLATE}{quote}")));
    let message = "this `throw` never runs: _shared.tera is rendered only if a template reads a field of `shared`";
    let warning = Finding::warning(Code::UnusedValue, "", message).with_hint("move the check into another template");
    (!is_included).then(|| warning.with_location(part.location()).with_rule(&UNUSED_FILE))
}

/// Returns why a file is unused, and a hint.
fn advice(path: &str, reason: Unused) -> (&'static str, &'static str) {
    let cause = "nothing uses these files of the chart";
    match reason {
        Unused::Link => {
            ("these links are skipped, because they lead to no file in the chart", "copy the files into the chart")
        }
        Unused::NotText => {
            ("these files are skipped, because they aren't UTF-8 text", "store them in base64, for binaryData")
        }
        Unused::Unread => (cause, r#"read them in a template, with file(path="NAME") or files(folder="NAME")"#),
        Unused::Unknown if path == "NOTES.txt" => (cause, "move it into templates/"),
        Unused::Unknown if path.ends_with(".tera") && is_partial(path) => {
            (cause, "include them in a template, or delete them")
        }
        Unused::Unknown if path.ends_with(".tpl") => (
            cause,
            "set its names and labels in _shared.tera. Write each other part into a file _NAME.tera, and include that",
        ),
        Unused::Unknown if path.starts_with("templates/") => (cause, "give each template the ending .tera"),
        Unused::Unknown => (cause, "move them into files/, where templates can read them, or list them in .helmignore"),
    }
}

/// Returns a warning for each comment that looks like a condition, and isn't one.
pub(super) fn conditions(chart: &Chart) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (name, text) in chart.own_templates() {
        let used = condition::find(text).filter(|_| !is_partial(name));
        for (at, _) in
            text.match_indices('#').filter(|(at, _)| text[at + 1..].trim_start_matches(['-', ' ']).starts_with("when"))
        {
            let comment = text[at + 1..].split(['#', '\n']).next().unwrap_or_default();
            // A comment of YAML can be a part of a file in a ConfigMap.
            let is_meant = |subject: &&str| text[..at].ends_with('{') || subject.starts_with("custom.");
            let subject = condition::subject(comment).filter(is_meant);
            let is_used = |subject: &str| used.is_some_and(|used| std::ptr::eq(used.trim().as_ptr(), subject.as_ptr()));
            let warning =
                subject.and_then(|subject| condition_warning(subject, if is_used(subject) { used } else { None }));
            let Some(warning) = warning else { continue };
            if findings.len() < MAX_NAMED {
                let location =
                    values::locate_bytes(&format!("{CHART_FILE}templates/{name}"), text, at..at + 1 + comment.len());
                findings.push(warning.with_location(location).with_rule(&UNUSED_CONDITION));
            }
        }
    }
    findings
}

/// `used` is the exact text that rendering looks up, if this comment is the template's condition.
fn condition_warning(subject: &str, used: Option<&str>) -> Option<Finding> {
    let message = match used {
        Some(path) if condition::is_path(path) => return None,
        Some(_) => "`when:` takes one name and no expression, so this template is never rendered",
        None => "this condition has no effect",
    };
    let hint = if used.is_none() && condition::is_path(subject) {
        "write {# when: VARIABLE #} once, before the first object of a template that isn't included. For anything else, \
         write {% if … %} and {% endif %}"
            .to_owned()
    } else {
        condition::hint_for_expression(&printable(subject))
    };
    Some(Finding::warning(Code::UnusedValue, "", message).with_hint(hint))
}
