//! Renders a chart's templates with Tera.

use std::io;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, mpsc};

use rqchart_core::internal::CUSTOM;
use tera::Tera;

use super::context::Context;
use super::filter;
use super::split::split;
use crate::chart::{Chart, condition};
use crate::document::{self, Document};
use crate::error::Error;

/// The most text that the templates of a chart may write for one release: 64 MiB.
pub(super) const MAX_OUTPUT: usize = 64 << 20;

/// The output of all templates. It refuses more than [`MAX_OUTPUT`].
#[derive(Default)]
pub(super) struct Output(pub(super) Vec<u8>);

impl io::Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > MAX_OUTPUT {
            return Err(io::Error::other(too_large()));
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Returns the message for more output than [`MAX_OUTPUT`].
pub(super) fn too_large() -> String {
    format!("the output is larger than {} MiB: does a template loop for ever?", MAX_OUTPUT >> 20)
}

/// Renders the templates for one release. Tera can't be interrupted, so it may never return.
pub type TemplateJob = Box<dyn FnOnce() -> Result<Vec<Document>, Error> + Send>;

/// The parsed templates of a chart.
///
/// Those of the built-in chart are parsed when they are first needed. They have no syntax errors and don't use each other, and
/// most releases need only half of them.
#[derive(Clone)]
pub(super) struct Templates {
    engine: Arc<RwLock<Tera>>,
    pub(super) runner: fn(TemplateJob) -> Result<Vec<Document>, Error>,
}

impl Templates {
    /// Returns no templates yet. That is enough for the built-in chart.
    pub(super) fn new() -> Self {
        Self::with_engine(filter::engine())
    }

    fn with_engine(engine: Tera) -> Self {
        Self { engine: Arc::new(RwLock::new(engine)), runner: |job| job() }
    }

    /// Parses all templates of a chart. Each has a name and a text.
    pub(super) fn parse<'c>(texts: impl Iterator<Item = (&'c str, String)>, mut engine: Tera) -> Result<Self, Error> {
        engine.add_raw_templates(texts).map_err(|error| template_error(&error))?;
        Ok(Self::with_engine(engine))
    }

    /// Runs work on a chart's own files within the limits of the runner.
    pub(super) fn limited<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
        let (sender, result) = mpsc::channel();
        (self.runner)(Box::new(move || {
            let _ = sender.send(work()); // nobody waits any more after a limit
            Ok(Vec::new())
        }))?;
        result.try_recv().map_err(|_| Error::Template { reason: "the runner has skipped its job".to_owned() })
    }

    pub(super) fn engine(&self) -> RwLockReadGuard<'_, Tera> {
        self.engine.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn parse_missing(&self, templates: &[(&str, &str)]) -> Result<(), Error> {
        let is_missing = |(name, _): &(&str, &str)| !self.engine().contains_template(name);
        let missing: Vec<_> = templates.iter().copied().filter(is_missing).collect();
        if missing.is_empty() {
            return Ok(());
        }
        let mut engine = self.engine.write().unwrap_or_else(PoisonError::into_inner);
        engine.add_raw_templates(missing).map_err(|error| template_error(&error))
    }

    /// Renders the built-in templates whose condition is true, in the order in which Helm installs kinds.
    pub(super) fn render_built_in(&self, chart: &Chart, context: &tera::Context) -> Result<Vec<Document>, Error> {
        let selected = select(chart, context)?;
        self.parse_missing(&selected)?;
        let mut documents = Vec::new();
        let mut output = Output::default();
        for (name, _) in selected {
            let start = output.0.len();
            self.engine()
                .render_to(name, context, &mut output)
                .map_err(|error| with_name(template_error(&error), name))?;
            let text = str::from_utf8(&output.0[start..]).expect("the engine writes nothing but text");
            let template = source_name(name);
            documents.extend(split(text, false).into_iter().map(|text| Document::from_template(&template, text)));
        }
        document::sort(&mut documents);
        Ok(documents)
    }
}

/// Adds the name of the template to an error that lacks it, such as the one for too much output.
pub(super) fn with_name(error: Error, name: &str) -> Error {
    match error {
        Error::Template { reason } if !reason.contains(name) => {
            Error::Template { reason: format!("templates/{name}: {reason}") }
        }
        error => error,
    }
}

/// Returns the variables that the templates of every chart have.
pub(super) fn variables(context: &Context<'_>) -> Result<tera::Context, Error> {
    tera::Context::from_serialize(context).map_err(|error| template_error(&error))
}

/// Returns the names and texts of the templates that are rendered with these variables.
pub(super) fn select<'c>(chart: &'c Chart, context: &tera::Context) -> Result<Vec<(&'c str, &'c str)>, Error> {
    check_conditions(chart, context)?;
    let is_rendered = |(name, text): &(&str, &str)| {
        !is_partial(name) && condition::find(text).is_none_or(|path| is_truthy(context, path))
    };
    Ok(chart.templates().filter(is_rendered).collect())
}

/// Whether a template is rendered only if another one includes it.
pub(super) fn is_partial(name: &str) -> bool {
    name.split('/').any(|part| part.starts_with('_'))
}

/// Returns [`Document::template`] for the name of a template.
pub(super) fn source_name(name: &str) -> String {
    format!("templates/{}", name.strip_suffix(".tera").unwrap_or(name))
}

/// Returns the error for a `when:` that names no field.
pub(super) fn unknown_condition(name: &str, path: &str) -> Error {
    let mut reason = format!("templates/{name}: `when: {path}` names a field that templates don't have");
    if !condition::is_path(path) {
        reason.push_str(&format!("\nhint: {}", condition::hint_for_expression(path)));
    }
    Error::Template { reason }
}

/// Checks that each `when:` names a field of the context. Otherwise a misspelt one would silently never be rendered.
fn check_conditions(chart: &Chart, context: &tera::Context) -> Result<(), Error> {
    let mut conditions = chart.templates().filter_map(|(name, text)| Some((name, condition::find(text)?)));
    match conditions.find(|(_, path)| !is_known(context, path)) {
        Some((name, path)) => Err(unknown_condition(name, path)),
        None => Ok(()),
    }
}

/// Returns whether a path such as `backup.scheduled.claim` names a field of the context. Below a part that is null in this
/// release every path counts as known. So it does below `custom`, whose schema says which keys there can be.
fn is_known(context: &tera::Context, path: &str) -> bool {
    if path.split('.').next() == Some(CUSTOM) {
        return context.contains_key(CUSTOM);
    }
    let mut keys = path.split('.');
    let mut value = keys.next().and_then(|root| context.get(root));
    for key in keys {
        value = match value {
            Some(value) if !value.is_none() => value.get_from_path(key),
            value => return value.is_some(),
        };
    }
    value.is_some()
}

fn is_truthy(context: &tera::Context, path: &str) -> bool {
    let (root, rest) = path.split_once('.').unwrap_or((path, ""));
    let value =
        context.get(root).and_then(|value| if rest.is_empty() { Some(value) } else { value.get_from_path(rest) });
    value.is_some_and(tera::Value::is_truthy)
}

/// Converts an error of the engine, with its causes.
pub(super) fn template_error(error: &tera::Error) -> Error {
    let mut reason = error.to_string();
    let mut source = std::error::Error::source(error);
    while let Some(cause) = source {
        reason.push_str("\n  because ");
        reason.push_str(&cause.to_string());
        source = cause.source();
    }
    Error::Template { reason }
}
