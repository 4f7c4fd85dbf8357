//! `rqchart explain`: describes settings and ids, or searches for them.

#[cfg(test)]
mod tests;

use clap::Args;
use rqchart::internal::chart::CUSTOM_SCHEMA;
use rqchart::{Chart, values};
use rqchart_core::internal::diagnostic::{self, Example, Input};
use rqchart_core::internal::ids::{Id, IdKind};
use rqchart_core::internal::schema::{Reference, Setting};
use rqchart_core::internal::search::{Topic, search};
use rqchart_core::internal::{CHART_KEY, CUSTOM, manual, with_chart_key};
use serde_json::Value;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::chart;
use crate::verdict::Verdict;
use crate::{ids, output};

#[derive(Debug, Args)]
#[command(mut_arg("chart", |arg| arg.help("Also explain the values and defaults of this chart: a folder, an archive or oci://HOST/PATH:VERSION")))]
pub(crate) struct ExplainArgs {
    /// Path of a setting, id from a message, or words to search for
    #[arg(value_name = "PATH|ID|WORDS", required = true)]
    pub(crate) query: Vec<String>,
    #[command(flatten)]
    pub(crate) chart: ChartArgs,
}

/// The most search results to print.
const MAX_RESULTS: usize = 20;

pub(crate) fn run(args: &ExplainArgs) -> Result<Verdict, Failure> {
    let query = args.query.join(" ");
    let chart = chart::load(&args.chart)?;
    let own = own_reference(&chart, &query)?;
    let reference = own.as_ref().unwrap_or_else(|| Reference::built_in());
    let mut topics = exact(reference, &query);
    if topics.is_empty() {
        let mut found = Vec::new();
        search_custom(reference, CUSTOM, &query.to_lowercase(), &mut found);
        found.extend(search(&query, ids::all()));
        if found.len() > 1 {
            output::print_prose(&list(&found))?;
            return Ok(Verdict::Fine);
        }
        topics.extend(found.into_iter().map(|(topic, _)| topic));
    }
    if topics.is_empty() {
        return Err(unknown(reference, &query));
    }
    let defaults = values::file("", chart.own_values().unwrap_or_default().as_bytes()).into_values();
    output::print_prose(
        &topics.iter().map(|topic| describe(reference, &defaults, topic)).collect::<Vec<_>>().join("\n"),
    )?;
    Ok(Verdict::Fine)
}

/// Returns the settings together with a chart's own values, if it has any. The key `chart` is no setting, so no list has it.
fn own_reference(chart: &Chart, query: &str) -> Result<Option<Reference>, Failure> {
    if query == CHART_KEY {
        return Ok(Some(Reference::new(with_chart_key(chart.values_schema()?))));
    }
    Ok(chart.file(CUSTOM_SCHEMA).map(|_| chart.values_schema()).transpose()?.map(Reference::new))
}

/// Collects the chart's own values below a path that have all words in their path or their first sentence.
fn search_custom<'r>(reference: &'r Reference, path: &str, words: &str, found: &mut Vec<(Topic, &'r str)>) {
    for (name, about) in reference.find(path).into_iter().flat_map(|setting| setting.properties()) {
        let path = format!("{path}.{name}");
        // Other names would need quotes in a path.
        if !name.is_empty() && !name.contains(['.', '[', ']', '"']) && reference.find(&path).is_ok() {
            let text = format!("{path} {about}").to_lowercase();
            found.extend(
                words.split(' ').all(|word| text.contains(word)).then(|| (Topic::Setting(path.clone()), about)),
            );
            search_custom(reference, &path, words, found);
        }
    }
}

/// Returns the topics with exactly this name.
fn exact(reference: &Reference, name: &str) -> Vec<Topic> {
    let ids = find_ids(name);
    let settings = if ids.iter().any(|id| id.kind == IdKind::Finding) {
        Vec::new()
    } else if reference.find(name).is_ok() {
        vec![name.to_owned()]
    } else {
        reference.known_as(name) // other charts call a setting by this name
    };
    settings.into_iter().map(Topic::Setting).chain(ids.into_iter().map(Topic::Id)).collect()
}

/// Returns the ids with a name, and then those with another name for the same state.
fn find_ids(name: &str) -> Vec<Id> {
    let names = std::iter::once(name).chain(ids::other_name(name));
    names.flat_map(|name| ids::all().filter(move |id| id.name == name)).collect()
}

fn list(found: &[(Topic, &str)]) -> String {
    let shown: Vec<_> = found.iter().take(MAX_RESULTS).map(|(topic, about)| (topic.to_string(), about)).collect();
    let width = shown.iter().map(|(name, _)| name.len()).max().unwrap_or_default();
    let mut text: String = shown.iter().map(|(name, about)| format!("{name:<width$}  {about}\n")).collect();
    if let Some(more @ 1..) = found.len().checked_sub(MAX_RESULTS) {
        text.push_str(&format!("{more} more: add a word to see fewer\n"));
    }
    text
}

/// `defaults` are the values that the chart sets.
fn describe(reference: &Reference, defaults: &Value, topic: &Topic) -> String {
    match topic {
        Topic::Setting(path) => {
            let setting = reference.find(path).expect("its path was found there");
            describe_setting(path, &setting, path.split('.').try_fold(defaults, |value, key| value.get(key)))
        }
        Topic::Id(id) => describe_id(id),
    }
}

/// Returns the meaning of an id and what to do, with examples that produce it.
fn describe_id(id: &Id) -> String {
    let mut text = format!("{}\n\n{}\n", id.name, with_addresses(format!("{}\n{}", id.meaning, id.advice).trim_end()));
    if !id.reported.is_empty() {
        text.push_str(&format!("\n{}\n", id.reported));
    }
    for Example { severity, input } in id.examples {
        let (source, example) = match input {
            Input::Values(values) => ("these values", values),
            Input::Command(line) => ("this command", line),
        };
        text.push_str(&format!("\nReported as {severity} for {source}\n"));
        text.extend(example.lines().map(|line| format!("  {line}\n")));
    }
    text
}

fn with_addresses(text: &str) -> String {
    manual::with_links(text, |page| format!("{}/{page}", manual::MANUAL))
}

fn unknown(reference: &Reference, query: &str) -> Failure {
    if query.split('.').next() == Some(CUSTOM) && reference.find(CUSTOM).is_err() {
        return Failure::new(format!(
            "only a chart with a {CUSTOM_SCHEMA} has values below {CUSTOM}: name it with --chart"
        ));
    }
    let siblings = reference.find(query).err().unwrap_or_default();
    if query.contains('.') && !siblings.is_empty() {
        return Failure::new(format!("there is no setting {query:?}; there are {}", siblings.join(", ")));
    }
    let names = ids::all().map(|id| id.name);
    let similar = diagnostic::closest(query, siblings.iter().map(String::as_str).chain(names));
    let hint =
        similar.map_or("`rqchart show values` lists all settings".to_owned(), |name| format!("did you mean {name:?}?"));
    Failure::new(format!("nothing is known about {query:?}; {hint}"))
}

fn describe_setting(path: &str, setting: &Setting<'_>, chart_default: Option<&Value>) -> String {
    let title = if path.is_empty() { "values" } else { path };
    let mut text = format!("{title}\n\n{}", with_addresses(setting.description())).trim_end().to_owned() + "\n\n";
    let mut line = |name: &str, value: Option<String>| {
        if let Some(value) = value {
            text.push_str(&format!("{name:<10}{value}\n"));
        }
    };
    let annotation = |key: &str| setting.annotation(key).and_then(Value::as_str).map(str::to_owned);
    line("type", Some(setting.kind()));
    let default = match chart_default.filter(|default| *default != setting.default() && !path.starts_with(CUSTOM)) {
        Some(own) if own.is_object() => Some(format!("this chart sets {own}")),
        Some(own) => Some(format!("{own} in this chart, and {} without it", setting.default())),
        _ => (!setting.default().is_object()).then(|| setting.default().to_string()),
    };
    line("default", default);
    line("range", setting.range());
    line("example", setting.example().map(ToString::to_string));
    line("unit", annotation("unit"));
    line("flag", annotation("flag"));
    line("also", Some(setting.also().collect::<Vec<_>>().join(", ")).filter(|also| !also.is_empty()));
    line("since", annotation("since").map(|version| format!("rqlite {version}")));
    line("changing", setting.effect().map(|effect| effect.in_words().to_owned()));
    line("see", annotation("docs"));
    let mut options = setting.options().peekable();
    if options.peek().is_some() {
        text.push_str("\nOne of\n");
        for (option, meaning) in options {
            text.push_str(&format!("{}\n", format!("  {option:<18} {meaning}").trim_end()));
        }
    }
    let mut inner = setting.properties().peekable();
    if inner.peek().is_some() {
        text.push_str("\nSettings in it\n");
        for (name, meaning) in inner {
            text.push_str(&format!("{}\n", format!("  {name:<30} {meaning}").trim_end()));
        }
    }
    text
}
