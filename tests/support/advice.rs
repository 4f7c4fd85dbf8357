//! Reads the advice that rqchart prints, so that a test can follow it.

use serde::Deserialize;

use crate::drill::{Failure, Outcome};

/// The output of `status -o json`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub is_healthy: bool,
    pub leader: Option<String>,
    pub may_fail: Option<u32>,
    pub problems: Vec<Problem>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Problem {
    pub id: String,
    pub is_error: bool,
    pub message: String,
    pub next: String,
    pub node: Option<String>,
    pub if_lost: Option<String>,
}

impl Status {
    /// Returns the first problem, whose message must have a text.
    pub fn first(&self, text: &str) -> Outcome<&Problem> {
        let first = self.problems.first().filter(|problem| problem.message.contains(text));
        first.ok_or_else(|| Failure::new(format!("{text:?} isn't in the first problem: {self:#?}")))
    }
}

/// Returns the output from some words to the end of their line.
pub fn line_from<'a>(output: &'a str, words: &str) -> Outcome<&'a str> {
    let start = output.find(words).ok_or_else(|| Failure::new(format!("no {words:?} in:\n{output}")))?;
    let rest = output[start + words.len()..].lines().next().unwrap_or_default();
    Ok(&output[start..start + words.len() + rest.len()])
}

/// The same without these words.
pub fn line_after<'a>(output: &'a str, words: &str) -> Outcome<&'a str> {
    Ok(&line_from(output, words)?[words.len()..])
}

/// Returns the command with which a refused one goes on.
pub fn way_on(refusal: &str) -> Outcome<&str> {
    let (_, rest) = refusal.split_once("To go on anyway").unwrap_or_default();
    line_from(rest, "rqchart ").map_err(|_| Failure::new(format!("no command that goes on in:\n{refusal}")))
}

/// Adds `--yes` to each command of a line that would ask.
pub fn unattended(line: &str) -> String {
    let confirm = |command: &str| match command.split(' ').collect::<Vec<_>>()[..] {
        ["rqchart", "apply" | "rollback" | "delete" | "restore" | "recover", ..] | ["rqchart", "users", "edit", ..]
            if !command.contains(" --yes") =>
        {
            format!("{command} --yes")
        }
        _ => command.to_owned(),
    };
    line.split(" && ").map(confirm).collect::<Vec<_>>().join(" && ")
}

/// Returns the advice as an [unattended] command, unless it is prose or only reads.
pub fn repair(advice: &str) -> Option<String> {
    match advice.split(' ').collect::<Vec<_>>()[..] {
        ["kubectl", "get" | "describe" | "logs" | "wait", ..] | ["rqchart", "status" | "logs", ..] => None,
        ["kubectl" | "rqchart", _, ..] => Some(unattended(advice)),
        _ => None,
    }
}

/// Returns each [`repair`] that an output names after its first error.
pub fn repairs(output: &str) -> Vec<String> {
    let in_line = |line: &str| {
        let mut parts = line.trim().splitn(2, ": ").chain(line.rsplit(": ").next());
        repair(parts.find(|part| part.starts_with("rqchart ") || part.starts_with("kubectl "))?)
    };
    output.lines().skip_while(|line| !line.starts_with("error")).filter_map(in_line).collect()
}
