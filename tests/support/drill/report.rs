//! Collects the measurements of a drill and prints them in one line.

use std::fmt;
use std::time::{Duration, Instant};

/// The measurements of a drill, in order of time.
#[derive(Debug)]
pub struct Report {
    start: Instant,
    remarks: Vec<String>,
}

impl Default for Report {
    fn default() -> Self {
        Self { start: Instant::now(), remarks: Vec::new() }
    }
}

impl Report {
    /// Adds how long something took. `label` ends in `after` or is a noun: `all Ready after 2.5 s`.
    pub fn add_time(&mut self, label: &str, time: Duration) {
        self.remarks.push(format!("{label} {:.1} s", time.as_secs_f64()));
    }

    /// Adds any other remark.
    pub fn add(&mut self, remark: impl Into<String>) {
        self.remarks.push(remark.into());
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.1} s: {}", self.start.elapsed().as_secs_f64(), self.remarks.join("; "))
    }
}
