//! The facts about a finding that rqchart's own crates pass to each other.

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
    /// Whether Kubernetes accepts the object, and drops the field while its feature gate is off.
    pub needs_feature_gate: bool,
}
