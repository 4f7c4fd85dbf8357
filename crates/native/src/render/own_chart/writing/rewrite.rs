//! Adds rqchart's [filters](super::filters) to the text of templates. It only inserts text, and adds no lines.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use rqchart_core::internal::CUSTOM;

use super::operands::{self, Operand, operands, text};
use super::reserved::{PREFIX, SHARED_TEMPLATE};
use super::shared;
use super::tokens::{Token, TokenKind, tokens};
use crate::Chart;
use crate::render::own_chart::tags::{self, Part, PartKind};

/// Tera's filters that call the escape function when they mix a value with the text of a template.
pub(super) const MIXING_FILTERS: [&str; 4] = ["join", "replace", "indent", "escape"];
/// Variables that a hint can name even if no template has them yet.
pub(crate) const COMMON_VARIABLES: [&str; 7] =
    ["release", "namespace", "custom", "chart", "database", "names", "kubernetes"];
/// Filters that fail for a missing list or mapping.
const COLLECTION_FILTERS: [&str; 9] = ["keys", "values", "pairs", "sort", "unique", "join", "length", "yaml", "toJson"];

/// An offset in a template, and the text to add there.
pub(crate) type Insertion = (usize, String);

/// An expression or an operand that has got a filter.
pub(crate) struct Site {
    template: String,
    bytes: Range<usize>,
    /// The variable with its fields, such as `custom.host`, if the value comes directly from one.
    pub(crate) path: Option<String>,
    /// The name of its last filter, or an empty text.
    pub(crate) last_filter: String,
    /// Whether its value may come from the operator `/`.
    pub(crate) divides: bool,
    /// The result of [`builds_file`] for its tag.
    pub(super) builds_file: bool,
}

/// The changes to all own templates of a chart.
#[derive(Default)]
pub(crate) struct Rewriting {
    /// A filter gets the index of its site as the argument `at`.
    pub(crate) sites: Vec<Site>,
    /// The names of the variables that the templates read or set.
    pub(super) variables: BTreeSet<String>,
    /// The names below `shared`, if the chart reads that variable.
    pub(crate) shared: Option<BTreeSet<String>>,
    insertions: BTreeMap<String, Vec<Insertion>>,
}

impl Rewriting {
    pub(super) fn new(chart: &Chart) -> Self {
        let parts = chart.own_templates().flat_map(|(name, text)| tags::parts(name, text));
        let parts = parts.filter(|part| part.kind != PartKind::Text);
        let tags: Vec<_> = parts.filter_map(|part| Some((tokens(&part)?, part))).collect();
        let blocks = tags.iter().filter_map(|(tokens, _)| set_block_name(tokens)).collect();
        let quotients = tags.iter().filter_map(|(tokens, _)| quotient_name(tokens)).collect();
        let mut rewriting = Self { variables: COMMON_VARIABLES.map(str::to_owned).into(), ..Self::default() };
        for (tokens, part) in tags.iter().filter(|(tokens, _)| !tokens.is_empty()) {
            TagRewriter {
                rewriting: &mut rewriting,
                part,
                tokens,
                blocks: &blocks,
                quotients: &quotients,
                builds_file: builds_file(tokens),
            }
            .rewrite();
        }
        rewriting.shared = shared::names(chart);
        if let Some((names, text)) = rewriting.shared.as_ref().zip(chart.file(&format!("templates/{SHARED_TEMPLATE}")))
        {
            rewriting
                .insertions
                .entry(SHARED_TEMPLATE.to_owned())
                .or_default()
                .push((text.len(), shared::export_tag(names)));
        }
        for insertions in rewriting.insertions.values_mut() {
            sort(insertions);
        }
        rewriting
    }

    /// Returns the insertions of a template, in the order of its text.
    pub(super) fn insertions(&self, name: &str) -> &[Insertion] {
        self.insertions.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the text of a template with its insertions, and with some more.
    pub(crate) fn apply(&self, name: &str, text: &str, mut more: Vec<Insertion>) -> String {
        more.extend_from_slice(self.insertions(name));
        sort(&mut more);
        let mut rewritten = String::new();
        let mut copied = 0;
        for (offset, added) in more {
            rewritten.extend([&text[copied..offset], &added]);
            copied = offset;
        }
        rewritten + &text[copied..]
    }

    /// Returns the text of a site, as the author has written it.
    pub(crate) fn part<'c>(&'c self, site: usize, chart: &'c Chart) -> Part<'c> {
        let Site { template: name, bytes, .. } = &self.sites[site];
        let template = chart.file(&format!("templates/{name}")).expect("sites are in the chart's own templates");
        Part { kind: PartKind::Expression, name, template, bytes: bytes.clone() }
    }
}

fn is_path(tokens: &[Token<'_>]) -> bool {
    tokens.iter().all(|token| matches!(token.kind, TokenKind::Name | TokenKind::Field) || token.text == ".")
}

/// Insertions at the same offset keep their order.
fn sort(insertions: &mut [Insertion]) {
    insertions.sort_by_cached_key(|(offset, _)| *offset);
}

/// Returns the name in `{% set NAME %}`.
fn set_block_name<'c>(tokens: &[Token<'c>]) -> Option<&'c str> {
    let is_set = tokens.get(1)?.kind == TokenKind::Binding && tokens[0].text != "for";
    (is_set && text(tokens, 2) != "=").then_some(tokens[1].text)
}

/// Returns the name in `{% set NAME = a / b %}`.
fn quotient_name<'c>(tokens: &[Token<'c>]) -> Option<&'c str> {
    (text(tokens, 2) == "=" && tokens.iter().any(|token| token.text == "/")).then(|| tokens[1].text)
}

/// Whether a tag joins texts, of which one looks like YAML or JSON.
fn builds_file(tokens: &[Token<'_>]) -> bool {
    let is_syntax = |it: &Token<'_>| {
        it.kind == TokenKind::Literal && [": ", "\":", "\\n"].iter().any(|sign| it.text.contains(sign))
    };
    tokens.iter().any(|token| token.text == "~") && tokens.iter().any(is_syntax)
}

struct TagRewriter<'a, 'c> {
    rewriting: &'a mut Rewriting,
    part: &'a Part<'c>,
    tokens: &'a [Token<'c>],
    /// The names of all `set` blocks of the chart.
    blocks: &'a BTreeSet<&'c str>,
    /// The names of all variables that are set to the result of a division.
    quotients: &'a BTreeSet<&'c str>,
    builds_file: bool,
}

impl TagRewriter<'_, '_> {
    fn rewrite(&mut self) {
        if !self.part.is_statement() {
            return self.rewrite_expression();
        }
        match self.tokens[0].text {
            "filter" => self.rewrite_filter_block(),
            "set" | "set_global" if text(self.tokens, 2) == "|" => {
                self.add_filter(2, "text");
                self.rewrite_operands();
            }
            "set" | "set_global" | "if" | "elif" | "for" | "<" => self.rewrite_operands(),
            _ => {}
        }
    }

    fn rewrite_expression(&mut self) {
        self.insert(self.tokens[0].bytes.start, "(");
        self.rewrite_operands();
        self.insert(self.part.content_bytes().end, ")");
        self.add_value_filter();
    }

    fn rewrite_filter_block(&mut self) {
        if self.keep_structure(&operands::filters(self.tokens, 1)) {
            return;
        }
        self.insert(self.tokens[1].bytes.start, &format!("{PREFIX}text|"));
        self.rewrite_operands();
        self.add_value_filter();
    }

    fn add_value_filter(&mut self) {
        let site = self.add_site(self.part.bytes.clone(), 0..self.tokens.len());
        self.add_filter(self.tokens.len(), &format!("value(at={site})"));
    }

    fn rewrite_operands(&mut self) {
        for operand in operands(self.tokens) {
            if self.may_have_placeholders(&operand) && !self.is_inserted_as_template_text(&operand) {
                self.add_filter(operand.root_end, "text");
            }
            self.add_path_probe(&operand);
            self.add_probe(&operand);
        }
        for token in self.tokens {
            match token.kind {
                TokenKind::Filter if MIXING_FILTERS.contains(&token.text) => self.insert(token.bytes.start, PREFIX),
                TokenKind::Name | TokenKind::Binding => _ = self.rewriting.variables.insert(token.text.to_owned()),
                _ => {}
            }
        }
    }

    /// Whether an operand can be the output of another part of a template.
    fn may_have_placeholders(&self, operand: &Operand) -> bool {
        let root = self.tokens[operand.start].text;
        let path = &self.tokens[operand.root_end..operand.path_end];
        let is_single_index =
            |first: &Token<'_>| first.text == "[" && first.kind == TokenKind::Open(operand.path_end - 1);
        let is_output = ["<", "body", "super"].contains(&root) || self.blocks.contains(root);
        is_output && path.first().is_none_or(is_single_index)
    }

    /// Whether such an output keeps its lines of YAML. A `set` block does so only with the filter `indent`.
    fn is_inserted_as_template_text(&self, operand: &Operand) -> bool {
        let is_whole = operand.start == 0 && operand.end == self.tokens.len();
        let has_index = self.tokens[operand.root_end..operand.end].iter().any(|token| token.text == "[");
        let is_indented = operand.filters.iter().any(|filter| self.tokens[filter.start].text == "indent");
        let is_text = self.blocks.contains(self.tokens[operand.start].text) && !is_indented;
        is_whole && !has_index && !is_text && self.keep_structure(&operand.filters)
    }

    /// Whether filters only arrange lines, so that they needn't see the values.
    fn keep_structure(&self, filters: &[Range<usize>]) -> bool {
        filters.iter().all(|filter| {
            let tokens = &self.tokens[filter.clone()];
            let has_other_characters = tokens.iter().any(|token| ["pat", "indentation"].contains(&token.text));
            ["indent", "trim", "trim_start", "trim_end", "default"].contains(&tokens[0].text) && !has_other_characters
        })
    }

    /// Watches an operand in the places where Tera takes a missing value for empty text, or for null.
    fn add_probe(&mut self, operand: &Operand) {
        let before = operand.start.checked_sub(1).map_or("", |at| self.tokens[at].text);
        let after = text(self.tokens, operand.end);
        let conversion = operand.filters.iter().find(|filter| self.tokens[filter.start].text == "str");
        let (end, filter) = match (before, after, conversion) {
            (_, _, Some(filter)) => (filter.start - 1, "operand"),
            ("~", _, _) | (_, "~", _) => (operand.end, "operand"),
            ("[" | "," | ":", "]" | "," | "}", _) => (operand.end, "entry"),
            _ => return,
        };
        let first = &self.tokens[operand.start];
        if first.kind == TokenKind::Name || first.text == "(" {
            let site = self.add_site(first.bytes.start..self.tokens[end - 1].bytes.end, operand.start..end);
            self.add_filter(end, &format!("{filter}(at={site})"));
        }
    }

    /// Watches a variable where a list or mapping is needed, and before `default`.
    fn add_path_probe(&mut self, operand: &Operand) {
        let path = &self.tokens[operand.start..operand.path_end];
        if !is_path(path) {
            return;
        }
        let before = |count| operand.start.checked_sub(count).map(|at| &self.tokens[at]);
        let is_looped_over =
            before(1).is_some_and(|it| it.text == "in") && before(2).is_some_and(|it| it.kind == TokenKind::Binding);
        let is_whole = ["", ",", "]", "}", "if"].contains(&text(self.tokens, operand.end));
        let takes_null =
            |tokens: &[Token<'_>]| tokens.iter().any(|it| ["boolean", "none", "None", "null"].contains(&it.text));
        let filter = match operand.filters.first().map(|filter| &self.tokens[filter.clone()]) {
            None if is_whole && is_looped_over => "loop",
            None if is_whole && before(1).is_some_and(|it| it.text == "...") => "spread",
            Some(filter) if filter[0].text == "default" && !takes_null(filter) => "default",
            Some(filter) if path[0].text == CUSTOM && COLLECTION_FILTERS.contains(&filter[0].text) => "collection",
            _ => return,
        };
        let site = self.add_site(path[0].bytes.start..path[path.len() - 1].bytes.end, operand.start..operand.path_end);
        self.add_filter(operand.path_end, &format!("{filter}(at={site})"));
    }

    fn add_site(&mut self, bytes: Range<usize>, tokens: Range<usize>) -> usize {
        let tokens = &self.tokens[tokens];
        let last_filter = tokens.iter().rfind(|token| token.kind == TokenKind::Filter);
        self.rewriting.sites.push(Site {
            template: self.part.name.to_owned(),
            bytes,
            path: is_path(tokens).then(|| tokens.iter().map(|token| token.text).collect()),
            last_filter: last_filter.map_or("", |token| token.text).to_owned(),
            divides: tokens.iter().any(|token| token.text == "/" || self.quotients.contains(token.text)),
            builds_file: self.builds_file,
        });
        self.rewriting.sites.len() - 1
    }

    /// Adds a filter after some number of tokens.
    fn add_filter(&mut self, count: usize, filter: &str) {
        self.insert(self.tokens[count - 1].bytes.end, &format!("|{PREFIX}{filter} "));
    }

    fn insert(&mut self, offset: usize, text: &str) {
        self.rewriting.insertions.entry(self.part.name.to_owned()).or_default().push((offset, text.to_owned()));
    }
}
