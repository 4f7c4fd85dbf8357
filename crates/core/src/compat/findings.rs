//! Functions that return a [`Diagnostic`] where their successors return a [`Finding`].

use serde_json::Value;

use crate::diagnostic::{Correction, Diagnostic, Finding};
use crate::simulate::{self, Simulator};
use crate::topology::Topology;

pub(super) fn diagnostics(findings: Vec<Finding>) -> Vec<Diagnostic> {
    findings.into_iter().map(Into::into).collect()
}

/// Superseded by [`findings`](crate::rules::findings), which also returns the rules.
pub fn check(topology: &Topology) -> Vec<Diagnostic> {
    diagnostics(crate::rules::findings(topology))
}

/// Superseded by [`simulate::single_faults`], which also returns the scenarios.
pub fn lint(simulator: &Simulator) -> Vec<Diagnostic> {
    diagnostics(simulate::single_faults(simulator))
}

impl Diagnostic {
    /// Returns the correction that the hint proposes, if it is a single key or value.
    #[doc(hidden)]
    #[deprecated(note = "use the field `Finding::correction`")]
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
