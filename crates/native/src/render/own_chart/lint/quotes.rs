//! Finds the filter `yaml` in a part of a text, as in `image: shop:{{ tag | yaml }}`. Its quotes become text there.

use std::collections::BTreeSet;
use std::ops::Range;

use rqchart_core::diagnostic::Severity;
use rqchart_core::internal::rules::elsewhere::QUOTES_IN_TEXT;
use saphyr_parser::ScalarStyle;

use super::{Remark, Scalar};
use crate::Chart;
use crate::render::own_chart::writing::rewrite::Rewriting;
use crate::render::own_chart::writing::slots;

/// Files that aren't YAML, although a parser of YAML may accept them.
const OTHER_FILES: [&str; 10] = ["properties", "json", "ini", "txt", "env", "sql", "toml", "html", "xml", "md"];

/// Whether a chart has the filter in an expression that isn't alone after its key or dash.
pub(crate) fn can_be_an_error(rewriting: &Rewriting, chart: &Chart) -> bool {
    let mut filtered = rewriting.sites.iter().enumerate().filter(|(_, site)| site.last_filter == "yaml");
    filtered.any(|(site, _)| !rewriting.part(site, chart).is_whole_value())
}

pub(super) fn check(scalar: &Scalar<'_>) -> Vec<Remark> {
    let filtered = scalar.values.iter().filter(|(_, written)| written.value.is_safe());
    // A line with a wrong indentation joins the value before it, and has an error of its own.
    let filtered =
        filtered.filter(|(_, written)| scalar.is_in_valid_document || !scalar.part(written).is_whole_value());
    let texts = filtered.filter_map(|(bytes, written)| Some((bytes, written.site, written.value.as_str()?)));
    let texts: Vec<_> = texts.filter(|(_, _, yaml)| is_text(yaml)).collect();
    let whole_values = if texts.is_empty() { BTreeSet::new() } else { whole_values(scalar) };
    let is_wrong =
        |bytes: &Range<usize>| !whole_values.contains(&scalar.slot.text[bytes.clone()]) && !wants_quotes(scalar, bytes);
    texts
        .into_iter()
        .filter(|(bytes, ..)| is_wrong(bytes))
        .map(|(bytes, site, yaml)| remark(scalar, bytes, site, yaml))
        .collect()
}

/// Numbers and booleans never get quotes.
fn is_text(yaml: &str) -> bool {
    yaml.starts_with(|c: char| c == '"' || c == '|' || c.is_alphabetic()) && !matches!(yaml, "true" | "false")
}

/// Returns the texts of the plain scalars: the scalar itself, or those of the YAML in a block.
fn whole_values(scalar: &Scalar<'_>) -> BTreeSet<String> {
    let text = &scalar.slot.text;
    if scalar.slot.style == ScalarStyle::Plain {
        return BTreeSet::from([text.clone()]);
    }
    if !scalar.slot.is_block() || scalar.has_extension(&OTHER_FILES) {
        return BTreeSet::new();
    }
    let inner = slots::layout(text);
    if inner.is_valid {
        let plain = inner.slots.into_iter().filter(|it| it.style == ScalarStyle::Plain && it.field.is_some());
        plain.map(|slot| slot.text).collect()
    } else if scalar.has_extension(&["yaml", "yml"]) {
        scalar.values.iter().map(|(bytes, _)| text[bytes.clone()].to_owned()).collect()
    } else {
        BTreeSet::new()
    }
}

/// JSON in single quotes needs the quotes, and a shell removes them.
fn wants_quotes(scalar: &Scalar<'_>, bytes: &Range<usize>) -> bool {
    let follows_space = scalar.slot.text[..bytes.start].ends_with(' ');
    let is_in_json = scalar.slot.style == ScalarStyle::SingleQuoted && follows_space;
    is_in_json || scalar.slot.is_block() && is_word_of_script(scalar, bytes)
}

fn is_word_of_script(scalar: &Scalar<'_>, bytes: &Range<usize>) -> bool {
    let text = &scalar.slot.text;
    let is_command = matches!(scalar.slot.field.as_deref(), Some("command" | "args"));
    let has_words = scalar.slot.is_block() || text[..scalar.values[0].0.start].contains(' ');
    let ends_word = text[bytes.end..].chars().next().is_none_or(char::is_whitespace);
    let is_word = text[..bytes.start].ends_with([' ', '=']) && ends_word;
    is_word && (is_command && has_words || scalar.slot.is_block() && scalar.has_extension(&["sh"]))
}

fn remark(scalar: &Scalar<'_>, bytes: &Range<usize>, site: usize, yaml: &str) -> Remark {
    let message = match yaml.chars().next() {
        Some('"') => "the filter `yaml` adds quotes here, which become a part of the text",
        Some('|') => "the filter `yaml` adds a line `|` here, which becomes a part of the text",
        _ => "for other values, the filter `yaml` adds quotes here, which become a part of the text",
    };
    let hint = if scalar.slot.is_block() {
        "remove the filter. Where the file needs quotes, use toJson instead"
    } else {
        "remove the filter"
    };
    let mut remark = Remark::warning(site, &QUOTES_IN_TEXT, message, hint);
    if yaml.starts_with('"') && scalar.slot.style == ScalarStyle::Plain && !is_word_of_script(scalar, bytes) {
        remark.severity = Severity::Error;
    }
    remark
}
