//! Checks that each value arrives whole and in its place in a file of YAML or JSON. Only the manifest around the file is protected.
//!
//! A pass keeps a placeholder for each value. With these, [`intended`] writes the file that the author means. Then the parser
//! compares that file with the one that was rendered. If no value is to blame, [`syntax`] still finds a file that is invalid.

mod compare;
mod intended;
mod parsed;
mod syntax;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::slice::from_ref;
use std::sync::Arc;

use rqchart_core::diagnostic::Finding;
use rqchart_yaml::scanner;
use saphyr_parser::Event;
use serde_json::{Map, Value};

use super::entries::decode;
use super::{MAX_FINDINGS, Remark, own_pass};
use crate::render::Job;
use crate::render::own_chart::writing::placeholders::{Purpose, Recording};
use crate::render::own_chart::writing::rewrite::Rewriting;
use crate::render::split::split;
use crate::render::templates::source_name;
use crate::{Document, objects};
use intended::EXTENSIONS;

/// The rendered objects by their template and kind, in their order. A patched one is `None`, because its files may be others.
type Objects = BTreeMap<(String, String), VecDeque<Option<Value>>>;

pub(super) fn check(job: Job<'_>, rewriting: &Arc<Rewriting>, documents: &[Document]) -> Vec<Finding> {
    let own: BTreeSet<_> = job.renderer.chart.own_templates().map(|(name, _)| source_name(name)).collect();
    let has_file = |document: &&Document| {
        own.contains(&document.template) && EXTENSIONS.iter().any(|extension| document.text.contains(extension))
    };
    let with_files: Vec<_> = documents.iter().filter(has_file).collect();
    let (mut findings, explained) = check_values(job, rewriting, documents, &with_files).unwrap_or_default();
    findings.extend(syntax::check(job, rewriting, &with_files, &explained));
    findings
}

/// Returns at most one finding for each expression, and the texts of the files that these findings are about.
fn check_values(
    job: Job<'_>,
    rewriting: &Arc<Rewriting>,
    documents: &[Document],
    with_files: &[&Document],
) -> Option<(Vec<Finding>, Vec<String>)> {
    let parses_text = parsed::FILTERS.iter().any(|filter| job.renderer.chart.templates_contain(filter));
    (parses_text || !with_files.is_empty()).then_some(())?;
    let mut pass = own_pass(job, rewriting)?;
    let checked: BTreeSet<_> = with_files.iter().map(|document| &document.template).collect();
    pass.names.retain(|name| parses_text || checked.contains(&source_name(name)));
    let mut objects = Objects::new();
    for document in documents.iter().filter(|it| pass.names.iter().any(|name| source_name(name) == it.template)) {
        let Some(manifest) = objects::parse(from_ref(document)).ok().and_then(|mut all| all.pop()) else { continue };
        let object = document.path.is_empty().then_some(manifest.object);
        objects.entry((document.template.clone(), manifest.kind)).or_default().push_back(object);
    }
    let templates = job.renderer.templates.clone();
    let rewriting = Arc::clone(rewriting);
    let inspect = move || {
        let drafts = pass.run(&templates.engine(), Purpose::InspectFiles);
        let mut walk = Walk { recording: &drafts.recording, remarks: BTreeMap::new(), explained: Vec::new() };
        for (name, text) in &drafts.texts {
            // After a draft that can't be read, the order of the others is unknown.
            for draft in split(text, true).iter().map_while(|draft| read(draft, walk.recording)) {
                let kind = intended::exact_text(draft["kind"].as_str().unwrap_or_default(), walk.recording);
                let is_secret = kind == "Secret";
                if let Some(Some(object)) = objects.get_mut(&(source_name(name), kind)).and_then(VecDeque::pop_front) {
                    walk.object(&draft, &object, is_secret);
                }
            }
        }
        let remarks = walk.remarks.into_values().take(MAX_FINDINGS);
        let mut findings: Vec<_> = remarks.map(|remark| remark.locate(&rewriting, &pass.chart)).collect();
        findings.extend(parsed::check(&drafts.recording, &rewriting, &pass.chart));
        (findings, walk.explained)
    };
    job.renderer.templates.limited(inspect).ok()
}

/// Reads a document whose scalars have placeholders. Each scalar is text, unless it is the placeholder of a list or mapping.
fn read(draft: &str, recording: &Recording) -> Option<Value> {
    let mut open: Vec<Vec<Value>> = vec![Vec::new()];
    for event in scanner::events(draft) {
        let value = match event.ok()?.0 {
            Event::MappingStart(..) | Event::SequenceStart(..) => {
                open.push(Vec::new());
                continue;
            }
            Event::SequenceEnd => open.pop()?.into(),
            Event::MappingEnd => {
                let mut nodes = open.pop()?.into_iter();
                let entry = || Some((nodes.next()?.as_str().unwrap_or_default().to_owned(), nodes.next()?));
                std::iter::from_fn(entry).collect::<Map<_, _>>().into()
            }
            Event::Scalar(text, ..) => match &recording.find(&text)[..] {
                [(_, written)] if written.is_collection() => serde_json::to_value(&written.value).ok()?,
                _ => text.into_owned().into(),
            },
            Event::Alias(_) => Value::Null,
            _ => continue,
        };
        // Deeper documents have an error of their own.
        (open.len() <= 128).then_some(())?;
        open.last_mut()?.push(value);
    }
    open.pop()?.pop()
}

/// Visits the same places in a draft and in its object.
struct Walk<'r> {
    recording: &'r Recording,
    remarks: BTreeMap<usize, Remark>,
    /// The rendered files that have a remark.
    explained: Vec<String>,
}

impl Walk<'_> {
    fn object(&mut self, draft: &Value, object: &Value, is_secret: bool) {
        for (field, value) in draft.as_object().into_iter().flatten() {
            self.visit(value, &object[field], field == "binaryData" || is_secret && field == "data");
        }
    }

    fn visit(&mut self, draft: &Value, actual: &Value, is_base64: bool) {
        for (item, actual) in draft.as_array().into_iter().flatten().zip(actual.as_array().into_iter().flatten()) {
            self.visit(item, actual, is_base64);
        }
        for (key, value) in draft.as_object().into_iter().flatten() {
            let key = intended::exact_text(key, self.recording);
            match value.as_str().zip(actual[&key].as_str()) {
                Some(texts) if EXTENSIONS.iter().any(|extension| key.ends_with(extension)) => {
                    _ = self.file(&key, texts, is_base64);
                }
                _ => self.visit(value, &actual[&key], is_base64),
            }
        }
    }

    fn file(&mut self, name: &str, (draft, actual): (&str, &str), is_base64: bool) -> Option<()> {
        let (draft, actual, site) = if is_base64 {
            (decode(&self.recording.exact_text(draft).0)?, decode(actual)?, self.recording.first_site(draft))
        } else {
            (draft.to_owned(), actual.to_owned(), None)
        };
        let file = intended::File { draft: &draft, actual: &actual, is_json: name.ends_with(".json"), site };
        let remark = compare::check(&file, self.recording).filter(|remark| remark.site != Recording::NO_SITE)?;
        self.remarks.entry(remark.site).or_insert(remark);
        self.explained.push(actual);
        Some(())
    }
}
