//! Asks a person whether to go on.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::failure::Failure;
use crate::report::{self, Width};

static IS_ASKING: AtomicBool = AtomicBool::new(false);

/// Whether a question waits for its answer.
pub(super) fn is_asking() -> bool {
    IS_ASKING.load(Ordering::Relaxed)
}

/// Asks whether to go on, unless `--yes` has answered that.
pub(crate) async fn confirm(yes: bool) -> Result<(), Failure> {
    if yes {
        return Ok(());
    }
    if !io::stdin().is_terminal() {
        return Err(Failure::new("nothing was changed, because there is no terminal to ask. Add --yes to go on"));
    }
    let is_confirmed = tokio::task::spawn_blocking(ask).await.unwrap_or(false);
    if is_confirmed { Ok(()) } else { Err(Failure::new("nothing was changed, because the answer wasn't yes")) }
}

/// Asks on the terminal, and blocks meanwhile.
pub(super) fn ask() -> bool {
    prompt("Type yes to go on: ") == "yes"
}

/// Returns the answer to a question. After an answer such as `y`, it asks once more.
pub(super) fn prompt(question: &str) -> String {
    let answer = read_answer(question);
    let is_nearly_yes = answer != "yes" && answer.starts_with(['y', 'Y']);
    if is_nearly_yes { read_answer("Type the whole word yes to go on, or no to stop: ") } else { answer }
}

fn read_answer(question: &str) -> String {
    IS_ASKING.store(true, Ordering::Relaxed);
    report::clear_status();
    _ = write!(io::stderr().lock(), "{} ", Width::of_stderr().wrap(question.trim_end()));
    let line = io::stdin().lines().next().and_then(Result::ok).unwrap_or_default();
    IS_ASKING.store(false, Ordering::Relaxed);
    line.trim().to_owned()
}
