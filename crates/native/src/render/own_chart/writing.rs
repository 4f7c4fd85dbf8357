//! Writes the value of each expression for its place in the YAML, so that templates need no quotes and no indentation.
//!
//! 1. [`rewrite`] adds a filter to each expression of the chart's own templates.
//! 2. That filter writes a [placeholder](placeholders) for text, a list or a mapping.
//! 3. The YAML parser reads the output, which has no values yet. [`slots`] returns the scalars that have placeholders.
//! 4. [`fill`] replaces these scalars, and copies all other text.
//!
//! So no value can change the structure of a document, and a document without placeholders stays as Tera has written it.

mod empty_keys;
mod engine_error;
mod exponents;
mod failed_value;
mod fill;
mod filters;
mod mistake;
pub(super) mod names;
mod operands;
pub(super) mod placeholders;
pub(super) mod reserved;
pub(super) mod rewrite;
mod shared;
pub(super) mod slots;
mod tokens;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use tera::{Tera, TeraResult};

use super::{checksum, syntax, variables};
use crate::render::Job;
use crate::render::split::split;
use crate::render::templates::{self, Output, Templates};
use crate::{Chart, Document, Error, document};
use empty_keys::EmptyKeys;
pub(super) use engine_error::explain as explain_error;
pub(super) use failed_value::{FailedText, locate as locate_failed_value};
pub(super) use fill::{Filled, fill};
pub(super) use mistake::{Missing, hint_for_foreign_name, hint_for_set_in_loop};
use placeholders::{Purpose, Recording};
use rewrite::Rewriting;

/// Rewrites and parses the templates of a chart.
pub(super) fn parse(chart: &Chart, new_engine: fn(&Chart) -> Tera) -> Result<(Arc<Rewriting>, Templates), Error> {
    let parse_with = |rewriting: Rewriting| {
        let rewriting = Arc::new(rewriting);
        let mut engine = new_engine(chart);
        filters::register(&mut engine, &rewriting);
        shared::register(&mut engine);
        let texts = chart.templates().map(|(name, text)| (name, rewriting.apply(name, text, Vec::new())));
        let templates = Templates::parse(texts, engine)?;
        Ok((rewriting, templates))
    };
    // A syntax error must quote the author's text. The added filters can also exceed Tera's limits for an expression.
    let parsed = parse_with(Rewriting::new(chart)).or_else(|_| parse_with(Rewriting::default()));
    parsed.map_err(|error| syntax::explain(chart, error))
}

/// One pass of the engine over the templates of a release. It can move to another thread.
pub(super) struct Pass {
    pub(super) chart: Arc<Chart>,
    pub(super) names: Vec<String>,
    variables: tera::Context,
    has_shared: bool,
    checksum_marker: String,
    empty_keys: EmptyKeys,
}

/// The output of a [`Pass`], with placeholders.
pub(super) struct Drafts {
    /// The name and the output of each template.
    pub(super) texts: Vec<(String, String)>,
    pub(super) recording: Recording,
    /// The error that has ended the pass, with the name of its template.
    error: Option<(String, tera::Error)>,
}

impl Pass {
    pub(super) fn new(job: Job<'_>, rewriting: &Rewriting) -> Result<Self, Error> {
        let chart = Arc::clone(&job.renderer.chart);
        let variables = variables::build(job)?;
        Ok(Self {
            names: templates::select(&chart, &variables)?.into_iter().map(|(name, _)| name.to_owned()).collect(),
            variables,
            has_shared: rewriting.shared.is_some(),
            checksum_marker: checksum::marker(job).to_owned(),
            empty_keys: EmptyKeys::new(Arc::clone(&chart), job.values),
            chart,
        })
    }

    pub(super) fn run(&self, engine: &Tera, purpose: Purpose) -> Drafts {
        let mut texts = Vec::new();
        let mut output = Output::default();
        let render_all = || {
            let variables = self.with_shared(engine).map_err(|error| (reserved::SHARED_TEMPLATE.to_owned(), error))?;
            for name in &self.names {
                let start = output.0.len();
                engine.render_to(name, &variables, &mut output).map_err(|error| (name.clone(), error))?;
                texts.push((name.clone(), String::from_utf8_lossy(&output.0[start..]).into_owned()));
            }
            Ok(())
        };
        let (result, recording) = self.recording(purpose).during(render_all);
        for (_, text) in texts.iter_mut().filter(|_| recording.has_exponents) {
            *text = exponents::fill(text, &recording);
        }
        Drafts { texts, recording, error: result.err() }
    }

    /// Returns all variables, for a template that is rendered without a recording.
    pub(super) fn variables(&self, engine: &Tera) -> TeraResult<Cow<'_, tera::Context>> {
        self.recording(Purpose::Render).during(|| self.with_shared(engine)).0
    }

    fn with_shared(&self, engine: &Tera) -> TeraResult<Cow<'_, tera::Context>> {
        if self.has_shared {
            shared::add(engine, &self.variables).map(Cow::Owned)
        } else {
            Ok(Cow::Borrowed(&self.variables))
        }
    }

    fn recording(&self, purpose: Purpose) -> Recording {
        let tpl_variables = variables::for_tpl(&|name| self.variables.get(name).cloned());
        Recording::new(purpose, self.checksum_marker.clone(), self.empty_keys.clone(), tpl_variables)
    }
}

/// Renders the templates, in the order in which Helm installs kinds.
pub(super) fn render(job: Job<'_>, rewriting: &Rewriting) -> Result<Vec<Document>, Error> {
    let pass = Pass::new(job, rewriting)?;
    let templates = job.renderer.templates.clone();
    let (documents, mistakes, error, derived, failed_text) = job.renderer.templates.limited(move || {
        let Drafts { texts, mut recording, error } = pass.run(&templates.engine(), Purpose::Render);
        let mut mistakes = std::mem::take(&mut recording.mistakes);
        let documents = fill_all(&texts, &pass.chart, &recording, &mut mistakes);
        (documents, mistakes, error, recording.derived, recording.failed_text)
    })?;
    if !derived.is_empty() {
        job.derived_values.get_or_init(|| derived.iter().flat_map(serde_json::to_value).collect());
    }
    if let Some((name, error)) = error {
        let error = templates::with_name(explain_error(&error, job, rewriting), &name);
        let error = syntax::explain_unknown_variable(&job.renderer.chart, error);
        return Err(match failed_text {
            Some(failed) => failed_value::add_name(error, &failed, job.custom),
            None => error,
        });
    }
    let describe = |(site, mistake): (&usize, &mistake::Mistake)| {
        let part = rewriting.part(*site, &job.renderer.chart);
        let (message, hint) = mistake.describe(&part, &job.renderer.chart);
        (part, message, hint)
    };
    syntax::report(mistakes.iter().map(describe)).map_or(Ok(documents), Err)
}

fn fill_all(
    texts: &[(String, String)],
    chart: &Chart,
    recording: &Recording,
    mistakes: &mut BTreeMap<usize, mistake::Mistake>,
) -> Vec<Document> {
    let mut documents = Vec::new();
    let mut room = templates::MAX_OUTPUT;
    for (name, text) in texts {
        let template = templates::source_name(name);
        for draft in split(text, chart.is_own_template(name)) {
            let filled = fill(&draft, recording, room);
            room = room.saturating_sub(filled.text.len());
            for (site, mistake) in filled.mistakes {
                mistakes.entry(site).or_insert(mistake);
            }
            documents.push(Document::from_template(&template, filled.text));
        }
    }
    document::sort(&mut documents);
    documents
}
