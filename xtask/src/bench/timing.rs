//! Times whole processes.
//!
//! Machines are noisy. So the commands take turns, and the shortest run of each counts.

use std::process::Stdio;
use std::time::{Duration, Instant};

use crate::command::command;

/// Runs each command several times and returns the shortest time of each.
pub(super) fn shortest_times(lines: &[String], rounds: usize) -> Result<Vec<Duration>, String> {
    let mut minima = vec![Duration::MAX; lines.len()];
    for _ in 0..rounds {
        for (line, minimum) in lines.iter().zip(&mut minima) {
            let mut command = command(line);
            // With another locale, `cat` takes a third longer.
            command.env("LC_ALL", "C").stdout(Stdio::null()).stderr(Stdio::null());
            let start = Instant::now();
            let status = command.status().map_err(|error| format!("{line}: {error}"))?;
            *minimum = (*minimum).min(start.elapsed());
            if !status.success() {
                return Err(format!("{line}: {status}"));
            }
        }
    }
    Ok(minima)
}
