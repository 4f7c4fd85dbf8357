//! Corrections that a program can make for the user.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::Diagnostic;

/// What the user probably meant at a finding's path.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Correction {
    /// Another name for the key, in the same mapping.
    Key(String),
    /// Another value.
    Value(Value),
}

impl Diagnostic {
    /// Returns the correction that the hint proposes, if it is a single key or value.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart_core::diagnostic::Correction;
    /// use rqchart_core::schema::parse;
    /// use serde_json::json;
    ///
    /// let correction = |values| parse(&values).unwrap_err()[0].correction();
    /// assert_eq!(correction(json!({ "replica": 3 })), Some(Correction::Key("replicas".into())));
    /// assert_eq!(correction(json!({ "storage": { "size": "50GB" } })), Some(Correction::Value("50Gi".into())));
    /// ```
    pub fn correction(&self) -> Option<Correction> {
        let hint = self.hint.as_deref()?;
        let between = |start, end| serde_json::from_str::<Value>(hint.strip_prefix(start)?.strip_suffix(end)?).ok();
        let meant = between("did you mean ", "?").or_else(|| between("write ", " without quotes"))?;
        let key = self.path.rsplit('/').next()?;
        let is_about_key = self.message.ends_with("\" here"); // for settings and for fields of Kubernetes
        if !is_about_key {
            return Some(Correction::Value(meant));
        }
        // The hint may also name a setting in another mapping.
        meant.as_str().filter(|meant| *meant != key && !meant.contains('.')).map(|meant| Correction::Key(meant.into()))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::parse;

    #[test]
    fn only_a_single_key_or_value_is_a_correction() {
        let size = |text: &str| json!({ "storage": { "size": text } });
        let value = |value| Some(Correction::Value(value));
        for (values, expected) in [
            (json!({ "storage": { "sise": "1Gi" } }), Some(Correction::Key("size".into()))),
            (json!({ "replica/": 3 }), Some(Correction::Key("replicas".into()))),
            (json!({ "services": { "client": { "type": "nodeport" } } }), value(json!("NodePort"))),
            (json!({ "replicas": "3" }), value(json!(3))),
            (json!({ "storage": { "ephemeral": "yes" } }), value(json!(true))),
            (size("1.5 tb"), value(json!("1.5Ti"))),
            (size("512MiB"), value(json!("512Mi"))),
            (size("50 G"), value(json!("50G"))),
            (size("50 bananas"), None),
            (size("GB"), None),
            (json!({ "existingSecret": "people" }), None), // it belongs below auth
            (json!({ "replicas": 0 }), None),
        ] {
            assert_eq!(parse(&values).unwrap_err()[0].correction(), expected, "{values}");
        }
    }
}
