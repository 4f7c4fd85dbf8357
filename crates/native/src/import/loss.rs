//! The parts of an old cluster that the new values don't have.

use serde_json::Value;

use crate::values::secrets;

/// The longest text that is shown of a value, in characters.
const MAX_SHOWN: usize = 1000;
pub(super) const HIDDEN: &str = "(hidden)";

/// How much a loss can hurt, the worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Harm {
    /// Rows, backups or protection can be lost, or queries can get other results.
    Data,
    /// Clients or pods can stop working. An effect that isn't known counts as this.
    Operation,
    /// The chart does the same job in its own way.
    Little,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Loss {
    pub(super) harm: Harm,
    /// The field or flag, with its value.
    pub(super) subject: String,
    /// The effect, or what to do. It can be empty.
    pub(super) meaning: String,
}

impl Loss {
    pub(super) fn new(harm: Harm, subject: impl Into<String>, meaning: impl Into<String>) -> Self {
        Self { harm, subject: subject.into(), meaning: meaning.into() }
    }

    /// Creates the loss of a field. Secrets in its value are left out.
    pub(super) fn field(harm: Harm, path: &str, value: &Value, meaning: impl Into<String>) -> Self {
        let public = secrets::strip_field(None, path.rsplit('.').next().unwrap_or(path), value);
        let text = match public.map(without_files) {
            Some(Value::String(text)) if !text.is_empty() => text,
            Some(value) => value.to_string(),
            None => HIDDEN.to_owned(),
        };
        let end = text.char_indices().nth(MAX_SHOWN).map(|(at, _)| at);
        let shown = end.map_or_else(|| text.clone(), |end| format!("{}…", &text[..end]));
        Self::new(harm, format!("{path} = {shown}"), meaning)
    }
}

/// Replaces each text of several lines by their number. It is a file or a script, which can have any secret.
fn without_files(value: Value) -> Value {
    match value {
        Value::String(text) if text.trim_end().contains('\n') => format!("({} lines)", text.lines().count()).into(),
        Value::Array(list) => list.into_iter().map(without_files).collect(),
        Value::Object(map) => map.into_iter().map(|(key, value)| (key, without_files(value))).collect(),
        value => value,
    }
}

/// Returns a line for each loss, the worst first.
pub(super) fn lines(losses: &[Loss]) -> Vec<String> {
    let mut losses: Vec<_> = losses.iter().collect();
    losses.sort_by_key(|loss| loss.harm);
    losses.dedup();
    let line = |loss: &Loss| match loss.meaning.as_str() {
        "" => loss.subject.clone(),
        meaning => format!("{}: {meaning}", loss.subject),
    };
    losses.into_iter().map(line).collect()
}
