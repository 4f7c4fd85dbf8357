//! Warns about clusters that don't survive a single fault or an ordinary operation.

use super::builtin::builtin;
use super::simulator::Simulator;
use super::trace::Verdict;
use crate::diagnostic::{Code, Finding};
use crate::quorum::tolerated_losses;

/// The built-in scenarios with one fault or operation in a running cluster, each with the setting that influences its outcome the most.
const SCENARIOS: [(&str, &str); 11] = [
    ("disk-lost", "/replicas"),
    ("node-lost", "/antiAffinity/host"),
    ("down-long", "/replicas"),
    ("leader-kill", "/replicas"),
    ("leader-restart", "/replicas"),
    ("follower-kill", "/replicas"),
    ("cut-off", "/replicas"),
    ("frozen", "/replicas"),
    ("power-cut", "/replicas"),
    ("drain", "/podDisruptionBudget"),
    ("rolling-restart", "/readinessProbe"),
];

/// Runs these scenarios and reports failures: no leader, lost rows, or no writes for long. Each setting gets one finding.
///
/// A cluster with a single voter isn't checked, because a rule already reports it.
pub fn single_faults(simulator: &Simulator) -> Vec<Finding> {
    let settings = &simulator.settings;
    if settings.voters < 2 {
        return Vec::new();
    }
    let more_voters = if settings.sets[0].replicas > settings.max_voters { "/maxVoters" } else { "/replicas" };
    // With two voters, no other setting helps.
    let needs_voters = tolerated_losses(u32::try_from(settings.voters).unwrap_or(u32::MAX)) == 0;
    let scenarios = builtin(simulator);
    let installed = simulator.installed(1);
    let mut failures: Vec<(&str, &'static str, &str)> = Vec::new();
    for (name, setting) in SCENARIOS {
        let Some(scenario) = scenarios.iter().find(|scenario| scenario.name == name) else { continue };
        if let Some(consequence) = consequence(simulator.verdict_from(installed.clone(), scenario)) {
            let setting = if needs_voters || setting == "/replicas" { more_voters } else { setting };
            failures.push((setting, name, consequence));
        }
    }
    let mut findings: Vec<Finding> = Vec::new();
    for (setting, name, consequence) in &failures {
        if findings.iter().any(|finding| finding.path == *setting) {
            continue;
        }
        let others = match failures.iter().filter(|(other, ..)| other == setting).count() - 1 {
            0 => String::new(),
            1 => " and another one".to_owned(),
            others => format!(" and {others} others"),
        };
        let message = format!("a single fault {consequence}: scenario {name}{others}");
        let hint = format!("play it with these values: rqchart simulate --scenario {name} --output timeline");
        let finding = Finding::warning(Code::SingleFault, *setting, message).with_hint(hint);
        findings.push(Finding { scenario: Some(name), ..finding });
    }
    findings
}

/// What a fault does to the cluster, if it is worth a warning.
const fn consequence(verdict: Verdict) -> Option<&'static str> {
    match verdict {
        Verdict::Held | Verdict::Degraded => None,
        Verdict::Interrupted => Some("stops all writes for too long"),
        Verdict::Stuck | Verdict::Led => Some("leaves the cluster without a leader"),
        Verdict::Lost => Some("loses acknowledged rows"),
        Verdict::Split => Some("causes a split brain"),
    }
}
