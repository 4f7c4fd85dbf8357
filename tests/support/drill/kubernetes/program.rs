//! Runs a program with a time limit.

use std::io::Write as _;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::drill::cluster::{Failure, Outcome};

/// The exit code of coreutils' `timeout` when the time is up.
const TIMED_OUT: i32 = 124;

/// Runs a program and returns its standard output. The program must read `input` before it writes much, because pipes are small.
pub fn run(command: &[&str], input: &str, limit: Duration) -> Outcome<String> {
    let line = || command.join(" ");
    let mut child = Command::new("timeout")
        .args(["--kill-after=2", &limit.as_secs().to_string()])
        .args(command)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|error| Failure::from(error).context("starting coreutils' timeout"))?;
    if let Some(mut stdin) = child.stdin.take() {
        // A program that fails early doesn't read. Its own message is better than "broken pipe".
        let _ = stdin.write_all(input.as_bytes());
    }
    let output = child.wait_with_output()?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let reason = match output.status.code() {
        Some(TIMED_OUT) => format!("not within {limit:?}"),
        _ => String::from_utf8_lossy(&output.stderr).trim().to_owned(),
    };
    Err(Failure::new(reason).context(line()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Enough for any program, also on a busy machine.
    const LONG: Duration = Duration::from_secs(60);

    #[test]
    fn a_program_gets_its_input_and_gives_its_output() {
        assert_eq!(run(&["cat"], "a word", LONG).unwrap(), "a word");
    }

    #[test]
    fn an_error_has_the_programs_message() {
        let failure = run(&["sh", "-c", "echo why >&2; exit 3"], "", LONG).unwrap_err();
        assert!(failure.to_string().ends_with("why"), "{failure}");
    }

    #[test]
    fn a_program_that_hangs_is_killed() {
        let failure = run(&["sleep", "60"], "", Duration::from_secs(1)).unwrap_err();
        assert_eq!(failure.to_string(), "sleep 60: not within 1s");
    }
}
