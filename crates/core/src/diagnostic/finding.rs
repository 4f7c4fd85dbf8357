//! [`Finding`]: a diagnostic with all that programs need to act on it.

use std::fmt;
use std::ops::{Deref, DerefMut};

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::{Code, Diagnostic, dotted};

/// A finding about the user's input. It has the fields and methods of [`Diagnostic`], which is released and can't get new ones.
///
/// # Example
///
/// ```
/// use rqchart_core::diagnostic::{Code, Correction};
///
/// let findings = rqchart_core::schema::read(&serde_json::json!({ "replica": 3 })).unwrap_err();
/// assert_eq!(findings[0].code, Code::UnknownKey);
/// assert_eq!(findings[0].correction, Some(Correction::Key("replicas".into())));
/// ```
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Finding {
    /// What is wrong, where, and what to write instead.
    #[serde(flatten)]
    pub diagnostic: Diagnostic,
    /// The rule that reports it. `None` where the code says all, as for mistakes in the text or in a single value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<&'static Rule>,
    /// What the user probably meant.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub correction: Option<Correction>,
    /// The name of a built-in scenario of the simulator that shows the problem.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scenario: Option<&'static str>,
    /// If a template has rendered text that isn't YAML: the lines around the fault, with their numbers and without values.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub rendered_lines: Vec<String>,
    #[doc(hidden)] // what `masked` hides
    #[serde(skip)]
    pub free_text: Vec<String>,
    #[doc(hidden)] // what it hides only in the quoted lines
    #[serde(skip)]
    pub free_text_in_lines: Vec<String>,
    #[doc(hidden)] // the name of the object or template in its message, which `masked` doesn't hide
    #[serde(skip)]
    pub subject: Option<String>,
    #[doc(hidden)] // then `masked` leaves its message and its hint alone
    #[serde(skip)]
    pub quotes_no_value: bool,
    #[doc(hidden)] // for the page: JSON pointer to a field of the object in `subject`, or else to a missing value
    #[serde(skip)]
    pub field: Option<String>,
    #[doc(hidden)] // for the page: Kubernetes accepts the object, and drops the field while its feature gate is off
    #[serde(skip)]
    pub needs_feature_gate: bool,
}

/// A check with a stable id. Several rules can report the same [`Code`]. [`rules::all`](crate::rules::all) lists them.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Rule {
    /// The stable name, such as `recovery-foreign-keys`. No code has the same.
    pub id: &'static str,
    /// The codes of its findings.
    pub codes: &'static [Code],
    /// What it finds, in a sentence or two.
    pub summary: &'static str,
    /// Whether its warnings are only advice, which doesn't fail `--strict`.
    pub is_advice: bool,
}

/// What the user probably meant at a finding's path.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Correction {
    /// Another name for the key, in the same mapping.
    Key(String),
    /// Another value.
    Value(Value),
    /// Another place for the key and its value, as a JSON pointer.
    Move(String),
}

impl Finding {
    /// Whether `id` is the name of its code or the id of its rule.
    pub fn has_id(&self, id: &str) -> bool {
        self.code.name() == id || self.rule.is_some_and(|rule| rule.id == id)
    }

    /// Whether it fails a command. With `strict`, warnings do too, unless they are only advice.
    pub fn fails(&self, strict: bool) -> bool {
        self.is_error() || strict && !self.rule.is_some_and(|rule| rule.is_advice)
    }

    /// Returns it with asterisks in place of the user's free text, such as the value of a variable. Use it for logs and comments.
    #[must_use]
    pub fn masked(&self) -> Self {
        let mut masked = Self { free_text: Vec::new(), free_text_in_lines: Vec::new(), ..self.clone() };
        masked.hide_in_lines(&[&self.free_text[..], &self.free_text_in_lines].concat());
        if !self.quotes_no_value {
            masked.hide_in_sentences(&self.free_text);
        }
        masked
    }

    /// Says that its message and its hint have only the words of rqchart and of the chart.
    #[doc(hidden)] // for rqchart
    #[must_use]
    pub fn without_values(self) -> Self {
        Self { quotes_no_value: true, ..self }
    }

    /// Begins the message with the kind and the name of an object.
    #[doc(hidden)] // for rqchart
    #[must_use]
    pub fn about(mut self, kind: &str, name: &str) -> Self {
        self.diagnostic.message.insert_str(0, &format!("{kind} {name}: "));
        self.subject = Some(name.to_owned());
        self
    }

    /// Creates the warning about a field that Kubernetes drops while its feature gate is off.
    pub(crate) fn about_feature_gate(path: impl Into<String>, message: String) -> Self {
        let warning = Diagnostic::warning(Code::KubernetesTooOld, path, message);
        Self {
            needs_feature_gate: true,
            ..warning.with_hint("remove it, or make sure that the gate is enabled").into()
        }
    }

    /// Adds the rule that reports it.
    #[must_use]
    pub fn with_rule(mut self, rule: &'static Rule) -> Self {
        debug_assert!(rule.codes.contains(&self.code), "the rule {} doesn't list the code {}", rule.id, self.code);
        self.rule = Some(rule);
        self
    }

    /// Adds a correction, and a hint that proposes it.
    #[must_use]
    pub fn with_correction(mut self, correction: Correction) -> Self {
        self.diagnostic.hint = Some(match &correction {
            Correction::Key(key) => format!("did you mean {key:?}?"),
            Correction::Value(text @ Value::String(_)) => format!("did you mean {text}?"),
            Correction::Value(other) => format!("write {other} without quotes"),
            Correction::Move(place) => move_hint(place),
        });
        self.correction = Some(correction);
        self
    }

    /// Adds a hint: what to write instead. It replaces a correction.
    #[must_use]
    pub fn with_hint(self, hint: impl Into<String>) -> Self {
        Self { diagnostic: self.diagnostic.with_hint(hint), correction: None, ..self }
    }
}

/// A path with dots alone would be right for `--set`, but an unknown key in YAML.
fn move_hint(place: &str) -> String {
    let (group, key) = place.rsplit_once('/').unwrap_or(("", place));
    match group.rsplit_once('/') {
        Some((_, parent)) => format!("did you mean {:?}? In YAML, indent `{key}:` below `{parent}:`", dotted(place)),
        None => format!("write {key:?} at the top level"),
    }
}

impl From<Diagnostic> for Finding {
    fn from(diagnostic: Diagnostic) -> Self {
        Self {
            diagnostic,
            rule: None,
            correction: None,
            scenario: None,
            rendered_lines: Vec::new(),
            free_text: Vec::new(),
            free_text_in_lines: Vec::new(),
            subject: None,
            field: None,
            needs_feature_gate: false,
            quotes_no_value: false,
        }
    }
}

impl From<Finding> for Diagnostic {
    fn from(finding: Finding) -> Self {
        finding.diagnostic
    }
}

impl Deref for Finding {
    type Target = Diagnostic;

    fn deref(&self) -> &Diagnostic {
        &self.diagnostic
    }
}

impl DerefMut for Finding {
    fn deref_mut(&mut self) -> &mut Diagnostic {
        &mut self.diagnostic
    }
}

// For code that works on both types.
impl AsRef<Diagnostic> for Finding {
    fn as_ref(&self) -> &Diagnostic {
        self
    }
}

impl AsMut<Diagnostic> for Finding {
    fn as_mut(&mut self) -> &mut Diagnostic {
        self
    }
}

impl AsRef<Self> for Diagnostic {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl AsMut<Self> for Diagnostic {
    fn as_mut(&mut self) -> &mut Self {
        self
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.diagnostic.fmt(f)
    }
}

/// Writes the id.
impl Serialize for Rule {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.id)
    }
}
