//! The facts about a finding that rqchart's own crates pass to each other.

use schemars::JsonSchema;
use serde::Serialize;

/// The facts about a finding that no report shows.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Notes {
    /// The user's free text, which a masked finding hides.
    pub free_text: Vec<String>,
    /// The free text that it hides only in the quoted lines.
    pub free_text_in_lines: Vec<String>,
    /// The name of the object or template in the message. It isn't hidden.
    pub subject: Option<String>,
    /// Whether the message and the hint have only the words of rqchart and of the chart, so that nothing in them is hidden.
    pub quotes_no_value: bool,
    /// JSON pointer to a field of the object in `subject`, or else to a missing value.
    pub field: Option<String>,
    /// Set if the warning says that Kubernetes refuses an object, or that a pod starts in no cluster.
    pub blocker: Option<Blocker>,
}

/// How sure a rule is that Kubernetes refuses an object, or that a pod doesn't start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Blocker {
    /// The value must be corrected.
    Certain,
    /// An unusual cluster accepts it: one with its own images, a newer Kubernetes, or huge nodes.
    Probable,
}
