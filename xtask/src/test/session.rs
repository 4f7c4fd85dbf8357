//! Runs the checks and test commands of one tier, and prints the summary at the end.
//!
//! A failed check doesn't stop the others.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::io::{self, BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::Command;
use std::thread;
use std::time::Instant;

use super::summary::Summary;
use super::times::Times;
use crate::command::{command, target_dir};

/// The lines after which `cargo test` and `node --test` print the messages of failed tests.
const FAILURE_HEADINGS: [&str; 2] = ["failures:", "✖ failing tests:"];

#[derive(Debug)]
pub(super) struct Session {
    /// Whether an unexpected skip is a failure.
    is_strict: bool,
    summary: Summary,
    /// The messages of the failures so far. They are repeated at the end, because a log's reader may get only its last lines.
    failures: Vec<String>,
    times: Times,
    /// Tests whose harness cannot report a skipped test write the reason into this file, one a line.
    reasons: PathBuf,
}

impl Session {
    pub(super) fn new(is_strict: bool) -> Self {
        let reasons = target_dir().join("skipped.txt");
        Self { is_strict, summary: Summary::default(), failures: Vec::new(), times: Times::default(), reasons }
    }

    /// Runs two parts at the same time, and counts the results of both.
    pub(super) fn side_by_side(&mut self, first: impl FnOnce(&mut Self), second: impl FnOnce(&mut Self) + Send) {
        let mut other = Self { reasons: self.reasons.with_extension("2.txt"), ..Self::new(self.is_strict) };
        thread::scope(|scope| {
            scope.spawn(|| second(&mut other));
            first(self);
        });
        self.summary.add(other.summary);
        self.failures.extend(other.failures);
        self.times.add(other.times);
    }

    /// Runs a check and counts it as one test. Returns whether it passed.
    pub(super) fn check(&mut self, name: &str, check: impl FnOnce() -> Result<(), String>) -> bool {
        let start = Instant::now();
        let result = check();
        self.times.add_step(name, start.elapsed());
        match &result {
            Ok(()) => {
                println!("ok: {name}");
                self.summary.count(true);
            }
            Err(message) => self.fail(name, message),
        }
        result.is_ok()
    }

    /// Reports and counts a failure that no harness has counted.
    fn fail(&mut self, name: &str, message: &str) {
        let line = format!("FAILED: {name}: {message}");
        println!("{line}");
        self.failures.push(line);
        self.summary.count(false);
    }

    pub(super) fn skip(&mut self, kind: &str, reason: &str) {
        self.summary.skip(kind, reason);
    }

    /// Counts the skipped tests so far as tests of another tier.
    pub(super) fn leave_out_skipped(&mut self) {
        self.summary.leave_out_skipped();
    }

    /// Runs `cargo test` with more variables. Returns how many tests passed, failed or were skipped.
    pub(super) fn cargo_test(&mut self, line: &str, variables: &[(&str, &OsStr)]) -> usize {
        let before = self.summary.total();
        let _ = fs::remove_file(&self.reasons);
        let mut cargo = command(line);
        cargo.env("RQCHART_SKIPPED", &self.reasons).envs(variables.iter().copied());
        if env::var_os("RQCHART_CLUSTER_TESTS").is_none_or(|consent| consent != "1") {
            cargo.env("KUBECONFIG", "/dev/null"); // so that not even `helm template` reads the user's
        }
        self.read_lines(line, cargo, |summary, line| {
            if !summary.read_cargo(line) {
                println!("{line}");
            }
        });
        for reason in fs::read_to_string(&self.reasons).unwrap_or_default().lines() {
            self.summary.skip_instead_of_pass(reason);
        }
        self.summary.total() - before
    }

    /// Runs a command that prints the results of `node --test`. They are printed at its end, so that they don't mix with other output.
    pub(super) fn node_test(&mut self, line: &str, variables: &[(&str, &OsStr)]) {
        let (mut node, mut output) = (command(line), String::new());
        node.envs(variables.iter().copied());
        self.read_lines(line, node, |summary, line| {
            output.extend([line, "\n"]);
            summary.read_node(line);
        });
        print!("{output}");
    }

    /// Prints the times, the failures and the counts.
    ///
    /// # Errors
    /// When a test failed, or none passed.
    pub(super) fn finish(mut self) -> Result<(), String> {
        print!("\n{}", self.times);
        if !self.failures.is_empty() {
            println!("\n{}", self.failures.join("\n"));
        }
        if self.is_strict {
            for line in self.summary.fail_unexpected_skips() {
                println!("FAILED: {line}");
            }
        }
        println!("\n{}", self.summary);
        match (self.summary.passed, self.summary.failed) {
            (0, 0) => Err("no test ran".to_owned()),
            (_, 0) => Ok(()),
            _ => Err("some tests failed".to_owned()),
        }
    }

    /// Runs a test command and reads its output. Counts a failure if the command fails without a failed test,
    /// for example because it doesn't compile.
    fn read_lines(&mut self, line: &str, mut command: Command, mut read: impl FnMut(&mut Summary, &str)) {
        eprintln!("$ {line}");
        let (start, failed_before) = (Instant::now(), self.summary.failed);
        // Cargo names a test program on standard error, and its result follows on standard output. One pipe keeps that order.
        let status = io::pipe().and_then(|(output, writer)| {
            let mut child = command.stdout(writer.try_clone()?).stderr(writer).spawn()?;
            drop(command); // the output ends only when its copies of the pipe are closed
            let mut is_about_failures = false;
            for line in BufReader::new(output).split(b'\n') {
                let line = String::from_utf8_lossy(&line?).into_owned();
                read(&mut self.summary, &line);
                self.times.read(&line);
                is_about_failures |= FAILURE_HEADINGS.contains(&line.as_str());
                is_about_failures &= !line.starts_with("test result: ");
                if is_about_failures {
                    self.failures.push(line);
                }
            }
            child.wait()
        });
        self.times.add_step(line, start.elapsed());
        if !status.is_ok_and(|status| status.success()) && self.summary.failed == failed_before {
            self.fail(line, "see its output");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_of_both_sides_are_counted() {
        let part = |session: &mut Session| {
            session.check("passes", || Ok(()));
            session.check("fails", || Err("as it should".to_owned()));
            session.skip("drill", "no rqlited");
        };
        let mut session = Session::new(false);
        session.side_by_side(part, part);
        assert_eq!(session.summary.to_string(), "skipped: 2 drills: no rqlited\n2 passed, 2 failed, 2 skipped");
        assert_eq!(session.times.to_string().lines().count(), 4);
        assert_eq!(session.failures, ["FAILED: fails: as it should"; 2]);
    }

    #[cfg(unix)]
    #[test]
    fn messages_of_failed_tests_are_kept() {
        let cargo = ["test a ... FAILED", "failures:", "left: 1", "test result: FAILED.", "test b ... ok"];
        let node = ["✖ c (1ms)", "ℹ fail 1", "✖ failing tests:", "no such button"];
        let mut session = Session::new(false);
        for lines in [&cargo[..], &node, &["running 1 test"]] {
            let mut printf = Command::new("printf");
            printf.arg("%s\\n").args(lines);
            session.read_lines("tests", printf, |_, _| ());
        }
        assert_eq!(session.failures, ["failures:", "left: 1", "✖ failing tests:", "no such button"]);
    }
}
