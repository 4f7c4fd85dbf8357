//! Progress on terminals, while a command works.

#[cfg(feature = "live")]
use rqchart_core::internal::diagnostic::printable;
use std::io::{self, IsTerminal, Write};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, PoisonError};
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

/// Lines below the cursor of a terminal. They stay until other text is printed.
#[derive(Default)]
struct Status {
    /// What the command waits for.
    waiting: Vec<String>,
    pods: Vec<String>,
}

static STATUS: Mutex<Status> = Mutex::new(Status { waiting: Vec::new(), pods: Vec::new() });

/// Whether standard error is a terminal that can erase lines.
#[cfg(feature = "live")]
pub(crate) fn can_redraw() -> bool {
    io::stderr().is_terminal() && std::env::var_os("TERM").is_none_or(|name| name != "dumb")
}

/// Says what the command waits for. A log keeps that line, and a terminal doesn't.
#[cfg(feature = "live")]
pub(crate) fn show_waiting(reason: &str) {
    let text = super::Width::of_stderr().wrap(&super::printable_lines(&format!("  waiting: {reason}")));
    if can_redraw() {
        redraw(|status| status.waiting = text.lines().map(str::to_owned).collect());
    } else {
        super::print_text(&text);
    }
}

/// Shows the states of the pods. Long lines are cut.
#[cfg(feature = "live")]
pub(crate) fn show_pods(lines: &[String]) {
    redraw(|status| {
        status.pods = lines.iter().map(|line| printable(line)).collect();
    });
}

/// Erases the lines of the status.
pub(crate) fn clear_status() {
    redraw(|status| *status = Status::default());
}

fn redraw(change: impl FnOnce(&mut Status)) {
    const MAX_LINES: usize = 12;
    let mut status = STATUS.lock().unwrap_or_else(PoisonError::into_inner);
    let was_shown = !status.waiting.is_empty() || !status.pods.is_empty();
    change(&mut status);
    let lines: Vec<_> = status.waiting.iter().chain(&status.pods).take(MAX_LINES).map(String::as_str).collect();
    let text = match lines.len() {
        0 if was_shown => "\r\x1b[J".to_owned(),
        0 => return,
        // Erase below the cursor, turn wrapping off and on again, and move back up.
        count => format!("\r\x1b[J\x1b[?7l{}\n\x1b[?7h\x1b[{count}A", lines.join("\n")),
    };
    let _ = io::stderr().lock().write_all(text.as_bytes());
}
