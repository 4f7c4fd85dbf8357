//! Progress on terminals, while a command works.

use std::io::{self, IsTerminal, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

/// A progress bar. It is shown on terminals only.
pub(crate) struct Progress {
    unit: &'static str,
    shown: bool,
}

impl Progress {
    pub(crate) fn new(unit: &'static str) -> Self {
        Self { unit, shown: io::stderr().is_terminal() }
    }

    pub(crate) fn show(&self, done: u64, all: u64) {
        const WIDTH: u64 = 30;
        if self.shown {
            let filled = (done * WIDTH).checked_div(all).unwrap_or(WIDTH).min(WIDTH);
            let bar = "#".repeat(usize::try_from(filled).unwrap_or_default());
            let _ = write!(io::stderr().lock(), "\r[{bar:<30}] {done} of {all} {}", self.unit);
        }
    }

    /// Clears the line.
    pub(crate) fn end(self) {
        if self.shown {
            let _ = write!(io::stderr().lock(), "\r\x1b[K");
        }
    }
}

/// Does some work, and counts the seconds on a terminal if it takes longer than one. The work must print nothing.
pub(crate) fn while_working<T>(what: &str, work: impl FnOnce() -> T) -> T {
    if !io::stderr().is_terminal() {
        return work();
    }
    let (end, is_ended) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            let mut seconds = 0;
            while is_ended.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout) {
                seconds += 1;
                let _ = write!(io::stderr().lock(), "\r{what}: {seconds} s");
            }
            if seconds > 0 {
                let _ = write!(io::stderr().lock(), "\r\x1b[K");
            }
        });
        let result = work();
        drop(end);
        result
    })
}

/// Whether the lines of `show_status` are on the terminal.
static HAS_STATUS: AtomicBool = AtomicBool::new(false);

/// Shows a few lines below the cursor of a terminal, until other text is printed. Long lines are cut.
#[cfg(feature = "live")]
pub(crate) fn show_status(lines: &[String]) {
    const MAX_LINES: usize = 12;
    let lines: Vec<_> = lines.iter().take(MAX_LINES).map(|line| rqchart_core::diagnostic::printable(line)).collect();
    // Erase below the cursor, turn wrapping off and on again, and move back up.
    let text = format!("\r\x1b[J\x1b[?7l{}\n\x1b[?7h\x1b[{}A", lines.join("\n"), lines.len().max(1));
    let _ = io::stderr().lock().write_all(text.as_bytes());
    HAS_STATUS.store(true, Ordering::Relaxed);
}

/// Erases these lines.
pub(crate) fn clear_status() {
    if HAS_STATUS.swap(false, Ordering::Relaxed) {
        let _ = write!(io::stderr().lock(), "\r\x1b[J");
    }
}
