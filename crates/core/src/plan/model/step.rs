//! The steps of a plan.

use schemars::JsonSchema;
use serde::Serialize;

use super::action::Action;

/// One step of a plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PlanStep")]
#[non_exhaustive]
pub struct Step {
    /// What to do, and why.
    pub text: String,
    /// The actions as shell commands, in order. Empty if the step can't be done with a command.
    pub commands: Vec<String>,
    /// What the step does, in order. Empty for a reminder at the end.
    pub actions: Vec<Action>,
}

impl Step {
    /// Creates a step without commands. `use_context` writes them.
    pub(crate) fn new(text: String, actions: Vec<Action>) -> Self {
        Self { text, commands: Vec::new(), actions }
    }

    /// Creates a step that a person does.
    pub fn manual(text: &str) -> Self {
        Self::new(text.to_owned(), vec![Action::Confirm])
    }

    /// Creates a step after which no other may run.
    pub fn stop(text: &str) -> Self {
        Self::new(text.to_owned(), vec![Action::Stop])
    }
}
