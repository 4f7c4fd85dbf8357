//! How a check adds its findings to a list: `findings.error(code, path, message).hint(hint)`.

use super::{Blocker, Code, Finding};

/// A list that checks report to. Each method returns the new finding, so that it can get a hint.
pub(crate) trait Report {
    fn add(&mut self, finding: Finding) -> &mut Finding;

    fn error(&mut self, code: Code, path: impl Into<String>, message: impl Into<String>) -> &mut Finding {
        self.add(Finding::error(code, path, message))
    }

    fn warning(&mut self, code: Code, path: impl Into<String>, message: impl Into<String>) -> &mut Finding {
        self.add(Finding::warning(code, path, message))
    }
}

impl Report for Vec<Finding> {
    fn add(&mut self, finding: Finding) -> &mut Finding {
        self.push(finding);
        self.last_mut().expect("it was just added")
    }
}

impl Finding {
    /// Says that Kubernetes refuses an object, or that a pod starts in no cluster.
    pub(crate) fn blocks(&mut self, blocker: Blocker) -> &mut Self {
        self.notes.blocker = Some(blocker);
        self
    }

    pub(crate) fn hint(&mut self, hint: impl Into<String>) {
        self.hint = Some(hint.into());
    }
}
