//! Fits the text of a plan to the terminal.

use std::collections::BTreeSet;

use rqchart::plan::text::plain;
use rqchart_core::internal::plan::{KubeContext, Plan};

use crate::report::{self, Width};

/// Writes the commands of a plan for a person, who can use this program.
pub(crate) fn write_commands(plan: &mut Plan, context: &KubeContext) {
    for step in &mut plan.steps {
        step.use_context(context);
        if cfg!(feature = "live") {
            step.use_rqchart_backup(context);
        }
    }
}

/// Returns a plan for reading. The commands of its steps can be any shell code, so none of their lines is broken.
pub(crate) fn for_stdout(plan: &Plan) -> String {
    let commands: String = plan.steps.iter().flat_map(|step| &step.commands).map(|it| format!("{it}\n")).collect();
    let commands = report::printable_lines(&commands);
    let commands: BTreeSet<_> = commands.lines().map(str::trim).collect();
    let width = Width::of_stdout();
    let fit = |line: &str| if commands.contains(line.trim()) { line.to_owned() } else { width.wrap(line) };
    report::printable_lines(&plain(plan)).split_inclusive('\n').map(fit).collect()
}
