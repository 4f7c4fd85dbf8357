//! Skips tests that cannot run on this machine, with a reason.
//!
//! Reasons are short and equal for equal causes (`helm is not on PATH; set $HELM`), because `cargo xtask test` counts skipped
//! tests by reason.

use std::cell::Cell;
use std::env;
use std::fs::OpenOptions;
use std::io::{self, Write as _};
use std::thread;

use libtest_mimic::{Completion, Failed, Trial};

/// Reports that a `#[test]` is skipped. The test must return afterwards.
///
/// Rust's own harness counts such a test as passed. `cargo xtask test` reads the reason from the file `$RQCHART_SKIPPED` and
/// counts the test as skipped. Only the first reason of a test is written there.
pub fn skip(reason: &str) {
    thread_local!(static IS_COUNTED: Cell<bool> = const { Cell::new(false) });
    // Each test has a thread of its own, unless all run one after the other on the main thread.
    let is_counted = IS_COUNTED.replace(thread::current().name() != Some("main"));
    let _ = writeln!(io::stderr(), "skipped: {reason}");
    if let Some(path) = env::var_os("RQCHART_SKIPPED").filter(|_| !is_counted) {
        let file = OpenOptions::new().create(true).append(true).open(path);
        // In one piece, because several tests write at once.
        let line = format!("{reason}\n");
        file.and_then(|mut file| file.write_all(line.as_bytes())).expect("$RQCHART_SKIPPED can be written");
    }
}

/// Returns what a `#[test]` needs, or skips the test if that is missing: `let Some(helm) = or_skip(…) else { return };`
pub fn or_skip<T>(found: Result<T, String>) -> Option<T> {
    found.map_err(|reason| skip(&reason)).ok()
}

/// When a trial runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum When {
    /// In the sample that runs without `--ignored`.
    Always,
    /// Only with `--ignored` or `--include-ignored`, because it takes minutes.
    OnRequest,
}

/// Makes a test of a program without Rust's harness. It is skipped if `missing` has a reason.
///
/// `kind` is a noun, such as `drill`: skipped tests are counted by it.
pub fn trial(
    kind: &str,
    name: impl Into<String>,
    when: When,
    missing: Option<String>,
    run: impl FnOnce() -> Result<(), Failed> + Send + 'static,
) -> Trial {
    let run = move || match missing {
        Some(reason) => Ok(Completion::ignored_with(reason)),
        None => run().map(|()| Completion::Completed),
    };
    Trial::ignorable_test(name, run).with_kind(kind).with_ignored_flag(when == When::OnRequest)
}
