//! Prints a trace as text.

use std::fmt::Write;

use super::trace::{State, Trace, seconds};

impl Trace {
    /// Returns the verdict, and a line for each event: the time, the leader, whether writes are acknowledged, how many pods
    /// are Ready, and what happened. An arrow marks the steps of the scenario.
    pub fn timeline(&self) -> String {
        let mut text = format!("{}: {}\n", self.scenario, self.sentence());
        if let Some(note) = &self.note {
            let _ = writeln!(text, "{note}");
        }
        let leaders = self.states.iter().filter_map(|state| state.leader.as_ref());
        let leader_width = leaders.map(String::len).max().unwrap_or(0).max(6);
        let pod_width = self.events.iter().filter_map(|event| event.pod.as_ref()).map(String::len).max().unwrap_or(0);
        let _ = writeln!(text, "{:>10}  {:<leader_width$}  writes  ready", "time", "leader");
        for event in &self.events {
            // The state after everything that happened at this time.
            let none = State::default();
            let state = self.states.iter().rev().find(|state| state.from <= event.at).unwrap_or(&none);
            let line = format!(
                "{:>10}  {:<leader_width$}  {:<6}  {:>5}  {} {:<pod_width$}  {}",
                seconds(event.at),
                state.leader.as_deref().unwrap_or("-"),
                if state.writes { "yes" } else { "-" },
                state.ready.len(),
                if event.step { ">" } else { " " },
                event.pod.as_deref().unwrap_or_default(),
                event.text,
            );
            let _ = writeln!(text, "{}", line.trim_end());
        }
        text
    }

    /// Returns the verdict with its cause and its figures.
    pub fn sentence(&self) -> String {
        let mut text = self.verdict.in_words().to_owned();
        if let Some(cause) = &self.cause {
            let _ = write!(text, ": {cause}");
        }
        let outage = if self.ends_without_writes() {
            "writes don't resume".to_owned()
        } else {
            format!("longest time without writes: {}", seconds(self.longest_outage))
        };
        let _ = write!(text, " ({outage}, acknowledged rows: {}", self.acknowledged);
        if self.cut_short {
            text.push_str(", stopped early: too many events");
        }
        text.push(')');
        text
    }
}
