//! The steps of a plan, and where its manifests come from.

use schemars::JsonSchema;
use serde::Serialize;

use super::action::Action;
use super::shell::{KubeContext, Shell};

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
    pub(super) fn new(text: String, actions: Vec<Action>) -> Self {
        let mut step = Self { text, commands: Vec::new(), actions };
        step.use_context(KubeContext::CURRENT);
        step
    }

    /// Writes the commands again, so that each of them names this cluster.
    pub fn use_context(&mut self, context: &KubeContext) {
        self.commands = self.actions.iter().flat_map(|action| Shell::alone(context).commands(action)).collect();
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
