//! Prints for the shell, and decides whether SQL with warnings runs.

use rqchart_live::internal::{SqlPlan, SqlScreen};

use crate::failure::Failure;
use crate::{output, report};

#[derive(Default)]
pub(super) struct Screen {
    pub(super) is_strict: bool,
    pub(super) is_terminal: bool,
    /// Why some output was lost.
    pub(super) failure: Option<Failure>,
}

impl SqlScreen for Screen {
    fn print(&mut self, text: &str) {
        let printed = output::print(&if self.is_terminal { report::printable_lines(text) } else { text.to_owned() });
        self.failure = self.failure.take().or(printed.err());
    }

    fn warn(&mut self, text: &str) {
        report::warning(text);
    }

    fn allows(&mut self, plan: &SqlPlan<'_>) -> bool {
        plan.warnings().iter().for_each(|warning| report::warning(warning));
        !plan.is_doubtful() || !self.is_strict && (!self.is_terminal || super::editor::confirm())
    }
}
