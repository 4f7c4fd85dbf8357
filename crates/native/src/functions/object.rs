//! Reads `RqliteCluster` objects. Their values are read as strictly as values files.

use rqchart_core::internal::diagnostic::{Code, Finding, closest, pointer};

use super::{API_VERSION, KIND};
use crate::findings::{hide_secrets, is_readable, locate, mark_free_text};
use crate::objects;
use crate::values::{self, Merged, Outline, clear, keep};

/// An object in two texts. In both, everything is in the same line and column as in the original.
#[derive(Debug)]
pub(super) struct ObjectText {
    /// The object without its values, so that findings about it never show a secret.
    pub envelope: String,
    /// The values alone.
    pub spec: String,
}

impl ObjectText {
    /// Splits a YAML document with one object.
    ///
    /// # Errors
    ///
    /// Findings, if the text can't be parsed.
    pub(super) fn split(source: &str, text: &str) -> Result<Self, Vec<crate::Finding>> {
        let whole = values::document(source, text);
        if !is_readable(&whole) {
            let mut findings = whole.findings().to_vec();
            hide_secrets(&mut findings, &whole);
            mark_free_text(&mut findings, &whole);
            return Err(findings);
        }
        let outline = Outline::of(text, &[]).map_err(|refusal| {
            vec![Finding::error(Code::UnsupportedYaml, "", format!("{source} can't be read: {refusal}"))]
        })?;
        Ok(match outline.and_then(|outline| outline.value("spec")) {
            Some(spec) => Self { envelope: clear(text, &spec), spec: keep(text, &spec) },
            None => Self { envelope: text.to_owned(), spec: String::new() },
        })
    }
}

/// The fields that an object can have.
const KEYS: [&str; 4] = ["apiVersion", "kind", "metadata", "spec"];

/// The fields of an object, except for its values.
#[derive(Debug)]
pub(super) struct Envelope<'t>(Merged<'t>);

impl<'t> Envelope<'t> {
    pub(super) fn read(source: &str, text: &'t ObjectText) -> Self {
        Self(values::document(source, &text.envelope))
    }

    pub(super) fn name(&self) -> Option<&str> {
        self.text("/metadata/name")
    }

    pub(super) fn namespace(&self) -> Option<&str> {
        self.text("/metadata/namespace")
    }

    fn text(&self, pointer: &str) -> Option<&str> {
        objects::text(self.0.values(), pointer).filter(|text| !text.is_empty())
    }

    pub(super) fn check(&self) -> Vec<Finding> {
        let mut findings = Vec::new();
        let expected = [("apiVersion", API_VERSION), ("kind", KIND)];
        for (key, expected) in expected {
            let value = &self.0.values()[key];
            if value != expected {
                let message = format!("this is {value}, which rqchart doesn't know");
                let finding = Finding::error(Code::InvalidValue, pointer("", key), message);
                findings.push(finding.with_hint(format!("write {expected}")));
            }
        }
        let keys = self.0.values().as_object().into_iter().flat_map(|object| object.keys());
        for key in keys.filter(|key| !KEYS.contains(&key.as_str())) {
            let finding = Finding::error(Code::UnknownKey, pointer("", key), format!("there is no field {key:?} here"));
            let hint = closest(key, KEYS.into_iter())
                .map_or("settings belong into spec".to_owned(), |known| format!("did you mean {known:?}?"));
            findings.push(finding.with_hint(hint));
        }
        for path in ["/metadata/name", "/metadata/namespace"] {
            if self.0.values().pointer(path).is_some_and(|value| !value.is_string() && !value.is_null()) {
                findings.push(Finding::error(Code::WrongType, path, "this is not text").with_hint("put it in quotes"));
            }
        }
        let located = findings.into_iter().map(|finding| self.locate(finding));
        self.0.findings().iter().cloned().chain(located).collect()
    }

    /// Adds the place that a finding is about.
    pub(super) fn locate(&self, finding: Finding) -> Finding {
        locate(finding, &self.0)
    }
}
