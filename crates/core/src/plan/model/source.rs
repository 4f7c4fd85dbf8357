//! Where the manifests of a plan come from.

/// Where the manifests of a state come from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Source {
    /// `rqchart template`, with these arguments as shell words. `rqchart export helm` takes the same.
    Rqchart(String),
    /// `helm template` of an exported chart, which has no values, with these arguments as shell words. `helm upgrade` takes the same.
    Helm(String),
    /// Another command that prints them, and that accepts `--set`.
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
    /// Returns the command that prints the manifests, unless they are files or unknown.
    pub fn command(&self) -> Option<String> {
        match self {
            Self::Rqchart(arguments) => Some(with_arguments("rqchart template", arguments)),
            Self::Helm(arguments) => Some(with_arguments("helm template", arguments)),
            Self::Rendered(command) => Some(command.clone()),
            Self::Files(_) | Self::Unknown => None,
        }
    }

    /// Returns whether it can render its manifests with other values.
    pub(crate) fn accepts_settings(&self) -> bool {
        matches!(self, Self::Rqchart(_) | Self::Rendered(_))
    }

    /// Returns whether it is a chart for Helm, or can be exported as one.
    pub(crate) fn helm_can_apply(&self) -> bool {
        matches!(self, Self::Rqchart(_) | Self::Helm(_))
    }
}

/// Returns a command with its arguments, of which there may be none.
pub(crate) fn with_arguments(command: &str, arguments: &str) -> String {
    if arguments.is_empty() { command.to_owned() } else { format!("{command} {arguments}") }
}
