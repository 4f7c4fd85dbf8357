//! The probes of a container.

use rqchart_core::internal::needed_timeout;
use serde_json::Value;

use super::list;

#[derive(Debug, Clone, Copy)]
pub struct ProbeView<'a>(pub &'a Value);

impl<'a> ProbeView<'a> {
    pub fn command(self) -> Vec<&'a str> {
        list(self.0, "/exec/command").filter_map(Value::as_str).collect()
    }

    /// Returns whether it tells a script of the chart to linger, or to wait for the log.
    pub fn runs_long(self) -> bool {
        self.command().last().is_some_and(|word| ["linger", "caught-up"].contains(word))
    }

    /// Returns the path that it requests from a named port.
    pub fn path_at(self, port: &str) -> Option<&'a str> {
        self.0["httpGet"]["path"].as_str().filter(|_| self.0["httpGet"]["port"] == port)
    }

    /// Returns the shortest timeout that its handler needs in the probe with this name. `None` unless the handler is the chart's.
    pub fn needed_timeout(self, name: &str) -> Option<i64> {
        needed_timeout(name, self.path_at("http").unwrap_or(&self.command().join(" ")))
    }

    pub fn timeout_seconds(self) -> Option<i64> {
        self.0["timeoutSeconds"].as_i64()
    }

    pub fn handler(self) -> impl PartialEq + 'a {
        ["exec", "httpGet"].map(|key| &self.0[key])
    }

    /// Returns when it runs, and how many results count.
    pub fn pace(self) -> impl PartialEq + 'a {
        ["periodSeconds", "initialDelaySeconds", "failureThreshold", "successThreshold"].map(|key| &self.0[key])
    }
}
