//! Prints for the shell, and decides whether SQL with warnings runs.

use rqchart_live::{SqlPlan, SqlScreen};

use crate::failure::Failure;
use crate::{live, output, report};

#[derive(Default)]
pub(super) struct Screen {
    pub(super) is_strict: bool,
    pub(super) is_terminal: bool,
    /// What a pipe's output has for each line of the input.
    pub(super) prompt: String,
    pub(super) prompts_printed: usize,
    /// Why some output was lost.
    pub(super) failure: Option<Failure>,
}

impl SqlScreen for Screen {
    fn print(&mut self, text: &str) {
        let printed = if self.is_terminal && !text.is_empty() { live::print(text) } else { output::print(text) };
        self.failure = self.failure.take().or(printed.err());
    }

    fn warn(&mut self, text: &str) {
        report::warning(text);
    }

    fn reach_line(&mut self, line: usize) {
        self.print(&self.prompt.repeat(line.saturating_sub(self.prompts_printed)));
        self.prompts_printed = self.prompts_printed.max(line);
    }

    fn allows(&mut self, plan: &SqlPlan<'_>) -> bool {
        plan.warnings().iter().for_each(|warning| report::warning(warning));
        !plan.is_doubtful() || !self.is_strict && (!self.is_terminal || super::editor::confirm())
    }
}
