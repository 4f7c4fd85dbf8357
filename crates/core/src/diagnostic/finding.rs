//! [`Finding`]: one mistake or warning, with all that people and programs need to act on it.

use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::notes::{Blocker, Notes};
use super::{Code, Location, Severity, dotted};

/// A finding about the user's input.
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
    /// The stable name for this kind of finding.
    pub code: Code,
    /// How serious it is. Errors stop rendering.
    pub severity: Severity,
    /// JSON pointer (RFC 6901) to the value. Empty if the finding is about all values.
    pub path: String,
    /// Where the user wrote the value. `None` for defaults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub location: Option<Location>,
    /// What is wrong, in one sentence without a full stop.
    pub message: String,
    /// What to write instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hint: Option<String>,
    /// Where earlier files or flags set the same value, which was then replaced. The latest comes first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub overrides: Vec<Location>,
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
    #[serde(skip)]
    pub(crate) notes: Notes,
}

/// A check with a stable id. Several rules can report the same [`Code`].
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
    /// Creates an error about the value at a JSON pointer.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart_core::diagnostic::{Code, Finding};
    /// let finding = Finding::error(Code::OutOfRange, "/replicas", "0 is less than 1").with_hint("use 3");
    /// assert_eq!(finding.to_string(), "error[out-of-range]: replicas: 0 is less than 1 (use 3)");
    /// ```
    pub fn error(code: Code, path: impl Into<String>, message: impl Into<String>) -> Self {
        Self {
            code,
            severity: Severity::Error,
            path: path.into(),
            location: None,
            message: message.into(),
            hint: None,
            overrides: Vec::new(),
            rule: None,
            correction: None,
            scenario: None,
            rendered_lines: Vec::new(),
            notes: Notes::default(),
        }
    }

    /// Creates a warning about the value at a JSON pointer.
    pub fn warning(code: Code, path: impl Into<String>, message: impl Into<String>) -> Self {
        Self { severity: Severity::Warning, ..Self::error(code, path, message) }
    }

    /// Whether this finding stops rendering.
    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }

    /// Returns the path as users write it: `storage.size`, `tolerations[0].key`.
    pub fn dotted_path(&self) -> String {
        dotted(&self.path)
    }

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
        let mut masked = self.clone();
        let free_text = std::mem::take(&mut masked.notes.free_text);
        let only_in_lines = std::mem::take(&mut masked.notes.free_text_in_lines);
        masked.hide_in_lines(&[&free_text[..], &only_in_lines].concat());
        if !self.notes.quotes_no_value {
            masked.hide_in_sentences(&free_text);
        }
        masked
    }

    /// Creates the warning about a field that Kubernetes drops while its feature gate is off.
    pub(crate) fn about_feature_gate(path: impl Into<String>, message: String) -> Self {
        let warning = Self::warning(Code::KubernetesTooOld, path, message);
        warning.with_hint("remove it, or make sure that the gate is enabled")
    }

    /// Sets where the user wrote the value.
    #[must_use]
    pub fn with_location(self, location: impl Into<Option<Location>>) -> Self {
        Self { location: location.into(), ..self }
    }

    /// Sets the JSON pointer to the value.
    #[must_use]
    pub fn with_path(self, path: impl Into<String>) -> Self {
        Self { path: path.into(), ..self }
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
        self.hint = Some(match &correction {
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
        Self { hint: Some(hint.into()), correction: None, ..self }
    }

    /// Returns the facts that no report shows.
    #[doc(hidden)]
    pub fn notes(&self) -> &Notes {
        &self.notes
    }

    /// Returns these facts, to change them.
    #[doc(hidden)]
    pub fn notes_mut(&mut self) -> &mut Notes {
        &mut self.notes
    }

    /// Says that its message and its hint have only the words of rqchart and of the chart.
    #[must_use]
    #[doc(hidden)]
    pub fn without_values(mut self) -> Self {
        self.notes.quotes_no_value = true;
        self
    }

    /// Says that Kubernetes refuses an object, or that a pod starts in no cluster.
    #[must_use]
    #[doc(hidden)]
    pub fn blocking(mut self, blocker: Blocker) -> Self {
        self.notes.blocker = Some(blocker);
        self
    }

    /// Begins the message with the kind and the name of an object.
    #[must_use]
    #[doc(hidden)]
    pub fn about(mut self, kind: &str, name: &str) -> Self {
        self.message.insert_str(0, &format!("{kind} {name}: "));
        self.notes.subject = Some(name.to_owned());
        self
    }

    /// Hides texts in the message, the hint and the quoted lines.
    #[doc(hidden)]
    pub fn hide(&mut self, texts: &[String]) {
        self.hide_in_lines(texts);
        self.hide_in_sentences(texts);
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

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}[{}]: ", self.severity, self.code)?;
        if !self.path.is_empty() {
            write!(f, "{}: ", self.dotted_path())?;
        }
        f.write_str(&self.message)?;
        self.hint.as_ref().map_or(Ok(()), |hint| write!(f, " ({hint})"))
    }
}

/// Writes the id.
impl Serialize for Rule {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.id)
    }
}
