//! Where the manifests of a plan come from.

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

/// A program that renders manifests, and whose arguments also serve to upgrade a Helm release.
#[doc(hidden)] // for the CLI
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub enum Tool {
    /// It renders values. `rqchart export helm` takes the same arguments.
    Rqchart,
    /// It renders an exported chart, which has no values. `helm upgrade` takes the same arguments.
    Helm,
}

impl Tool {
    /// [`Source`] is released and can't get a variant, so it holds the tool as the start of its command.
    fn command(self) -> &'static str {
        match self {
            Self::Rqchart => "rqchart template",
            Self::Helm => "helm template",
        }
    }

    /// Returns the source that runs this tool. Each argument is a shell word.
    pub fn source(self, arguments: &[String]) -> Source {
        Source::Rendered([&[self.command().to_owned()], arguments].concat().join(" "))
    }
}

impl Source {
    /// Returns the arguments, each after a space, if this tool renders the manifests.
    pub(crate) fn arguments_of(&self, tool: Tool) -> Option<&str> {
        let Self::Rendered(command) = self else { return None };
        command.strip_prefix(tool.command())
    }

    /// Returns whether it can render its manifests with other values.
    pub(crate) fn accepts_settings(&self) -> bool {
        matches!(self, Self::Rendered(_)) && self.arguments_of(Tool::Helm).is_none()
    }

    /// Returns whether it is a chart for Helm, or can be exported as one.
    pub(crate) fn helm_can_apply(&self) -> bool {
        self.arguments_of(Tool::Rqchart).or(self.arguments_of(Tool::Helm)).is_some()
    }
}
