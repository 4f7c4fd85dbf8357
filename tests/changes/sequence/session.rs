//! Runs the commands of one sequence, and writes them to its log.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Instant;

use rqchart_tests::bulk;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::namespace::Namespace;
use rqchart_tests::workload::program::{Program, WAIT};

use crate::generator::RELEASE;

pub struct Session<'a> {
    pub program: &'a Program,
    pub namespace: &'a Namespace,
    pub folder: PathBuf,
}

/// What a command has printed, and its exit code.
pub struct Answer {
    pub code: i32,
    pub text: String,
}

impl Session<'_> {
    /// Runs a line of the shell in the sequence's folder.
    pub fn run(&self, line: &str) -> Outcome<Answer> {
        let (start, mut log) =
            (Instant::now(), File::options().create(true).append(true).open(self.folder.join("log"))?);
        writeln!(log, "$ {line}")?;
        let code = self.program.run(&self.folder, &["sh", "-c", &format!("exec 2>&1; {line}")], "output")?;
        let text = fs::read_to_string(self.folder.join("output"))?;
        writeln!(log, "{text}[exit code {code} after {} s]\n", start.elapsed().as_secs())?;
        Ok(Answer { code, text })
    }

    pub fn ok(&self, line: &str) -> Outcome<Answer> {
        let answer = self.run(line)?;
        if answer.code == 0 { Ok(answer) } else { Err(Failure::new(format!("{line}: {}", answer.error()))) }
    }

    /// Returns the line of a command for the release.
    pub fn line(&self, command: &str, flags: &str) -> String {
        let wait = WAIT.parse::<u64>().expect("it is a number") + bulk::copy_time().as_secs();
        let timeout = if flags.contains("--timeout") { String::new() } else { format!(" --timeout {wait}") };
        format!("rqchart {command} {RELEASE} -n {} {flags}{timeout}", self.namespace)
    }
}

impl Answer {
    /// Returns the first error, or else the last line.
    pub fn error(&self) -> &str {
        let mut lines = self.text.lines();
        lines.clone().find(|line| line.starts_with("error")).or(lines.next_back()).unwrap_or_default()
    }

    /// Returns the ids of the errors, or else [`error`](Self::error).
    pub fn refusal(&self) -> String {
        let ids: Vec<_> =
            self.text.lines().filter_map(|line| Some(line.strip_prefix("error[")?.split_once(']')?.0)).collect();
        if ids.is_empty() { self.error().to_owned() } else { ids.join(" ") }
    }

    /// Whether `apply` or `rollback` has begun a step.
    pub fn has_passed_checks(&self) -> bool {
        self.text.lines().any(|line| line.starts_with("Step "))
    }

    pub fn has_loaded_backup(&self) -> bool {
        self.text.lines().any(|line| line.starts_with("Step ") && line.contains(": Load"))
    }

    /// Returns the number of the revision that it has made.
    pub fn revision(&self) -> Option<u32> {
        self.text.rsplit_once(" has revision ")?.1.split([',', ' ']).next()?.parse().ok()
    }
}
