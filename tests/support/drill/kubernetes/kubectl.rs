//! Runs `kubectl`. It costs a tenth of a second of CPU each time, so frequent requests use [`super::api`].

use std::time::Duration;

use crate::drill::cluster::Outcome;

use super::program;

/// The limit for one command, including what it waits for.
const TIMEOUT: Duration = Duration::from_secs(120);

/// kubectl, in one namespace.
#[derive(Debug, Clone)]
pub(super) struct Kubectl {
    pub(super) namespace: String,
}

impl Kubectl {
    pub(super) fn run(&self, arguments: &[&str]) -> Outcome<String> {
        self.run_with_input(arguments, "")
    }

    /// Runs it with standard input, for `-f -`.
    pub(super) fn run_with_input(&self, arguments: &[&str], input: &str) -> Outcome<String> {
        program::run(&[&["kubectl", "--namespace", &self.namespace], arguments].concat(), input, TIMEOUT)
    }
}
