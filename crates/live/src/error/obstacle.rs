//! A reason to refuse a change. `judge::change` finds them.

use std::fmt;

use serde::Serialize;

/// A failed preflight check: a reason not to apply a change. `rqchart explain ID` explains each.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
#[doc(alias = "preflight")]
pub struct Obstacle {
    /// Its stable id.
    pub id: &'static str,
    /// What is wrong, and what to do.
    pub message: String,
    /// Whether [`ApplyOptions::allow`](crate::ApplyOptions::allow) can accept it.
    pub can_be_allowed: bool,
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}] {}", self.id, self.message)
    }
}
