//! `--strict` and `--allow`: which findings are reported, and which of them make a command fail.

use clap::Args;
use rqchart_core::internal::diagnostic::{Code, Finding, closest};
use rqchart_core::internal::rules;

use crate::verdict::Verdict;

#[derive(Debug, Clone, Default, Args)]
pub(crate) struct FindingArgs {
    /// Treat warnings as errors
    #[arg(long)]
    pub(crate) strict: bool,
    /// Leave out warnings with this code or rule, such as even-voters. Errors can't be left out
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = parse_id)]
    pub(crate) allow: Vec<&'static str>,
    /// Show the values of variables, arguments, options and URL queries, although they may contain passwords
    #[arg(long)]
    pub(crate) show_values: bool,
}

impl FindingArgs {
    /// Whether `--allow` has the code or the rule of a finding.
    pub(crate) fn names(&self, finding: &Finding) -> bool {
        self.allow.iter().any(|id| finding.has_id(id))
    }

    /// Removes the allowed warnings. Errors stay: they keep the manifests from being rendered, or from working.
    pub(crate) fn filter(&self, mut findings: Vec<Finding>) -> Vec<Finding> {
        for finding in findings.iter_mut().filter(|_| self.show_values) {
            finding.notes_mut().free_text.clear();
            finding.notes_mut().free_text_in_lines.clear();
        }
        findings.into_iter().filter(|finding| finding.is_error() || !self.names(finding)).collect()
    }

    /// Returns the exit code for findings. Allowed warnings don't count.
    pub(crate) fn verdict(&self, findings: &[Finding]) -> Verdict {
        let is_bad = |finding: &Finding| finding.fails(self.strict && !self.names(finding));
        if findings.iter().any(is_bad) { Verdict::Findings } else { Verdict::Fine }
    }

    /// Returns a note for each `--allow` without an effect: there is no such finding, or it is an error. `findings` are all of
    /// them, before they are filtered.
    pub(crate) fn notes(&self, findings: &[&Finding]) -> Vec<String> {
        let note = |id: &&str| {
            let same: Vec<_> = findings.iter().filter(|finding| finding.has_id(id)).collect();
            let reason = if same.is_empty() {
                "there is no such finding, so the flag isn't needed"
            } else if same.iter().any(|finding| finding.is_error()) {
                "errors can't be allowed, because manifests with them can't be rendered or don't work"
            } else {
                return None;
            };
            Some(format!("--allow {id}: {reason}"))
        };
        self.allow.iter().filter_map(note).collect()
    }
}

/// Returns the codes of all findings and the ids of all rules.
pub(crate) fn finding_ids() -> impl Iterator<Item = &'static str> {
    Code::ALL.iter().map(|code| code.name()).chain(rules::all().map(|rule| rule.id))
}

/// Parses a code or a rule. The error names the one that is spelt alike, and codes that have a word in common.
fn parse_id(name: &str) -> Result<&'static str, String> {
    let unknown = || {
        let closest = closest(name, finding_ids());
        let has_word = |code: &str| code.split('-').any(|word| word.len() > 3 && name.split('-').any(|it| it == word));
        let similar: Vec<_> =
            finding_ids().filter(|id| closest == Some(id) || has_word(id) && Code::from_name(id).is_some()).collect();
        if similar.is_empty() {
            "there is no such finding; rqchart explain WORD searches for one".to_owned()
        } else {
            format!("there is no such finding; similar ones are {}", similar.join(", "))
        }
    };
    finding_ids().find(|id| *id == name).ok_or_else(unknown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn similar_codes_are_named() {
        for (name, expected) in [
            ("even-voter", "similar ones are even-voters"),
            ("selector", "similar ones are selector-mismatch"),
            ("blocked", "similar ones are drain-blocked, blocked-port"),
            ("zzz", "rqchart explain WORD"),
        ] {
            let message = parse_id(name).unwrap_err();
            assert!(message.contains(expected), "{name}: {message}");
        }
        assert_eq!(parse_id("even-voters"), Ok("even-voters"));
    }
}
