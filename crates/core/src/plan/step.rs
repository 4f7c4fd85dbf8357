//! The steps of a plan, and the commands that apply manifests.

use schemars::JsonSchema;
use serde::Serialize;

/// One step of a plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PlanStep")]
#[non_exhaustive]
pub struct Step {
    /// What to do, and why.
    pub text: String,
    /// The shell commands for it, in order. Empty if the step can't be done with a command.
    pub commands: Vec<String>,
}

impl Step {
    /// Creates a step without commands.
    pub fn manual(text: &str) -> Self {
        Self { text: text.to_owned(), commands: Vec::new() }
    }
}

/// Where the manifests of a state come from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Source {
    /// A command that prints them, and that accepts `--set`.
    Rendered(String),
    /// Files, as arguments for kubectl: `-f new.yaml`.
    Files(String),
    /// Unknown.
    #[default]
    Unknown,
}

/// Where the manifests of both states come from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Sources {
    /// The old state.
    pub old: Source,
    /// The new state.
    pub new: Source,
}

impl Source {
    /// The command that applies the manifests.
    pub(super) fn apply(&self) -> String {
        match self {
            Self::Rendered(command) => format!("{command} | kubectl apply -f -"),
            Self::Files(files) => format!("kubectl apply {files}"),
            Self::Unknown => "kubectl apply -f NEW".to_owned(),
        }
    }

    /// The command that applies the manifests with other values for some settings: `a=1,b=2`. Only rendered manifests have
    /// one.
    pub(super) fn apply_with(&self, settings: &str) -> Option<String> {
        match self {
            Self::Rendered(_) if settings.is_empty() => Some(self.apply()),
            Self::Rendered(command) => Some(format!("{command} --set {settings} | kubectl apply -f -")),
            Self::Files(_) | Self::Unknown => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_other_settings_there_is_no_flag() {
        let source = Source::Rendered("render".to_owned());
        assert_eq!(source.apply_with("").as_deref(), Some("render | kubectl apply -f -"));
        assert_eq!(source.apply_with("a=1").as_deref(), Some("render --set a=1 | kubectl apply -f -"));
    }
}
