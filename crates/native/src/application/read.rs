//! Reads the text of an application, and prepares its objects for a release.

use std::borrow::Cow;
use std::collections::HashMap;

use rqchart_core::diagnostic::Finding;
use rqchart_yaml::writer;
use serde_json::{Value, json};

use super::{APPLICATION_FOLDER, Application, Stream};
use crate::encoding::without_mark;
use crate::objects::{self, APPLICATION_LABEL, documents, with_object};
use crate::render::check::finished::reading_findings;
use crate::{Document, Manifest, Target};

/// How the lines begin that Helm prints before the manifests of a chart from a registry.
const PULL_NOTES: [&str; 2] = ["Pulled: ", "Digest: "];

/// Empties the first lines of a text if they are Helm's notes. All other lines keep their numbers.
pub(super) fn without_pull_notes(text: &str) -> Cow<'_, str> {
    let start = without_mark(text);
    let is_note = |line: &&str| PULL_NOTES.iter().any(|note| line.starts_with(note));
    let notes: Vec<_> = start.split_inclusive('\n').take_while(is_note).collect();
    if notes.is_empty() {
        return Cow::Borrowed(text);
    }
    let length: usize = notes.iter().map(|line| line.len()).sum();
    Cow::Owned("\n".repeat(notes.len()) + &start[length..])
}

pub(super) fn run<'a>(application: &'a Application, target: &Target) -> Result<Stream<'a>, Vec<Finding>> {
    let files: Vec<_> = application.files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
    let sources: HashMap<_, _> = files.iter().map(|(name, text)| (*name, Sources::read(text))).collect();
    let template = |file: &str, line: usize| sources.get(file)?.template_at(line);
    let (manifests, lines) =
        objects::read_files(files.iter().copied(), Some(&target.namespace)).map_err(|findings| {
            let mut findings = reading_findings(&files, findings);
            for finding in &mut findings {
                let template = finding.location.as_ref().and_then(|at| template(&at.source, at.line));
                name_template(finding, template);
            }
            findings
        })?;
    let templates: Vec<_> = manifests.iter().zip(&lines).map(|(it, line)| template(&it.template, *line)).collect();
    let manifests: Vec<_> = manifests.iter().map(|manifest| for_release(manifest, target)).collect();
    let document = |(manifest, template): (&Manifest, Option<&str>)| {
        let file = manifest.template.rsplit(['/', '\\']).next().unwrap_or_default();
        Document::from_template(&template_path(template.unwrap_or(file)), writer::document(&manifest.object))
    };
    let documents: Vec<_> = manifests.iter().zip(templates.iter().copied()).map(document).collect();
    // The reader of documents has lower limits, and later stages rely on it.
    objects::parse(&documents)?;
    Ok(Stream { files, manifests, lines, templates, documents })
}

/// Adds the name of a template to the message of a finding.
pub(super) fn name_template(finding: &mut Finding, template: Option<&str>) {
    finding.message.extend(template.map(|name| format!(" ({name})")));
}

/// Gives an object the release's label, and its namespace if it has none.
pub(super) fn for_release(manifest: &Manifest, target: &Target) -> Manifest {
    let mut object = manifest.object.clone();
    let labels = &mut object["metadata"]["labels"];
    if labels.is_null() {
        *labels = json!({});
    }
    // Labels of another type are a finding of the checks.
    if let Value::Object(labels) = labels {
        labels.insert(APPLICATION_LABEL.to_owned(), target.name.as_str().into());
    }
    let namespace = manifest.namespace.clone().filter(|name| !name.is_empty());
    let identity = Manifest { namespace, object: Value::Null, ..manifest.clone() };
    let is_namespaced = !manifest.is_cluster_scoped();
    with_object(&identity, object, is_namespaced.then_some(&target.namespace))
}

/// Returns a relative path for a template or a file. `template --output-dir` writes there, so it stays in its folder.
fn template_path(name: &str) -> String {
    let is_plain = |it: char| it.is_ascii_alphanumeric() || matches!(it, '-' | '_' | '.');
    let plain =
        |part: &str| part.split(|it| !is_plain(it)).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("_");
    let parts = name.split(['/', '\\']).map(plain).filter(|part| !part.trim_matches('.').is_empty());
    let path = parts.collect::<Vec<_>>().join("/");
    let stem = path.strip_suffix(".yaml").unwrap_or(&path);
    format!("{APPLICATION_FOLDER}/{}.yaml", if stem.is_empty() { "manifests" } else { stem })
}

/// The first line of each document in a text, with the template that Helm's comment names.
struct Sources<'a>(Vec<(usize, Option<&'a str>)>);

impl<'a> Sources<'a> {
    fn read(text: &'a str) -> Self {
        let template = |part: &'a str| {
            let mut comments = part.lines().map(str::trim).take_while(|line| line.is_empty() || line.starts_with('#'));
            comments.find_map(|line| line.strip_prefix("# Source: "))
        };
        Self(documents::parts(text).map(|part| (part.line, template(part.text))).collect())
    }

    fn template_at(&self, line: usize) -> Option<&'a str> {
        self.0[..self.0.partition_point(|(first, _)| *first <= line)].last()?.1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_name_leads_out_of_the_folder() {
        for (name, expected) in [
            ("shop/charts/redis/templates/web.yaml", "shop/charts/redis/templates/web.yaml"),
            ("../../etc/passwd", "etc/passwd.yaml"),
            ("C:\\..\\a b.json", "C/a_b.json.yaml"),
            ("<stdin>", "stdin.yaml"),
            ("/..", "manifests.yaml"),
        ] {
            assert_eq!(template_path(name), format!("application/{expected}"));
        }
    }
}
