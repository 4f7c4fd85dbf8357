//! Runs the checks and test commands of one tier, and prints the summary at the end.
//!
//! A failed check doesn't stop the others.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};
use std::time::Instant;

use super::summary::Summary;
use crate::command::{command, target_dir};

#[derive(Debug)]
pub(super) struct Session {
    /// Whether an unexpected skip is a failure.
    is_strict: bool,
    summary: Summary,
    /// The name and the seconds of each step so far.
    times: Vec<(String, u64)>,
}

impl Session {
    pub(super) fn new(is_strict: bool) -> Self {
        Self { is_strict, summary: Summary::default(), times: Vec::new() }
    }

    /// Runs a check and counts it as one test. Returns whether it passed.
    pub(super) fn check(&mut self, name: &str, check: impl FnOnce() -> Result<(), String>) -> bool {
        let start = Instant::now();
        let result = check();
        self.times.push((name.to_owned(), start.elapsed().as_secs()));
        match &result {
            Ok(()) => println!("ok: {name}"),
            Err(message) => println!("FAILED: {name}: {message}"),
        }
        self.summary.count(result.is_ok());
        result.is_ok()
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
        // Tests whose harness cannot report a skipped test write the reason here, one a line.
        let reasons = target_dir().join("skipped.txt");
        let _ = fs::remove_file(&reasons);
        let mut cargo = command(line);
        cargo.env("RQCHART_SKIPPED", &reasons).envs(variables.iter().copied());
        if env::var_os("RQCHART_CLUSTER_TESTS").is_none_or(|consent| consent != "1") {
            cargo.env("KUBECONFIG", "/dev/null"); // so that not even `helm template` reads the user's
        }
        self.read_lines(line, &mut cargo, |summary, line| {
            if !summary.read_cargo(line) {
                println!("{line}");
            }
        });
        for reason in fs::read_to_string(reasons).unwrap_or_default().lines() {
            self.summary.skip_instead_of_pass(reason);
        }
        self.summary.total() - before
    }

    /// Runs a command that prints the results of `node --test`.
    pub(super) fn node_test(&mut self, line: &str) {
        self.read_lines(line, &mut command(line), |summary, line| {
            println!("{line}");
            summary.read_node(line);
        });
    }

    /// Prints the times and the counts.
    ///
    /// # Errors
    /// When a test failed, or none passed.
    pub(super) fn finish(mut self) -> Result<(), String> {
        println!();
        for (name, seconds) in &self.times {
            println!("{seconds:>5} s  {name}");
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

    /// Runs a test command and reads its standard output. Counts a failure if the command fails without a failed test,
    /// for example because it doesn't compile.
    fn read_lines(&mut self, line: &str, command: &mut Command, read: impl Fn(&mut Summary, &str)) {
        eprintln!("$ {line}");
        let (start, failed_before) = (Instant::now(), self.summary.failed);
        let status = command.stdout(Stdio::piped()).spawn().and_then(|mut child| {
            let output = BufReader::new(child.stdout.take().expect("it is piped"));
            output.lines().map_while(Result::ok).for_each(|line| read(&mut self.summary, &line));
            child.wait()
        });
        self.times.push((line.to_owned(), start.elapsed().as_secs()));
        if !status.is_ok_and(|status| status.success()) && self.summary.failed == failed_before {
            println!("FAILED: {line}: see above");
            self.summary.count(false);
        }
    }
}
