//! Errors of a broken chart. Mistakes in values are findings instead.

use std::fmt;

/// A broken chart, which cannot be rendered.
///
/// A mistake in the values is never an `Error`, but a [`Finding`](rqchart_core::diagnostic::Finding).
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// A file of the chart is missing or invalid.
    Chart {
        /// The file's path in the chart, or `archive`.
        file: String,
        /// What is wrong with it, with the line and column if they are known.
        reason: String,
    },
    /// A template cannot be parsed or rendered.
    Template {
        /// The template engine's report, with the file, line and column.
        reason: String,
    },
    /// A folder or a package cannot be read, or isn't a chart.
    #[non_exhaustive]
    Load {
        /// What is wrong, with the path.
        message: String,
    },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Chart { file, reason } => write!(f, "the chart's {file}: {reason}"),
            Self::Load { message } => f.write_str(message),
            Self::Template { reason } => write!(f, "a template of the chart cannot be rendered\n{reason}"),
        }
    }
}

impl std::error::Error for Error {}
