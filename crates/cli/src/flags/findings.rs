//! `--strict` and `--allow`: which findings are reported, and which of them make a command fail.

use clap::Args;
use rqchart_core::diagnostic::{Code, Diagnostic, closest};

use crate::verdict::Verdict;

#[derive(Debug, Clone, Default, Args)]
pub(crate) struct FindingArgs {
    /// Treat warnings as errors
    #[arg(long)]
    pub(crate) strict: bool,
    /// Leave out warnings with this code, such as even-voters. Errors can't be left out
    #[arg(long, value_name = "CODE", value_delimiter = ',', value_parser = parse_code)]
    pub(crate) allow: Vec<Code>,
}

impl FindingArgs {
    /// Removes the allowed warnings. Errors stay: they keep the manifests from being rendered, or from working.
    pub(crate) fn filter(&self, findings: Vec<Diagnostic>) -> Vec<Diagnostic> {
        findings.into_iter().filter(|finding| finding.is_error() || !self.allow.contains(&finding.code)).collect()
    }

    /// Returns the exit code for findings. Allowed warnings don't count.
    pub(crate) fn verdict(&self, findings: &[Diagnostic]) -> Verdict {
        let is_bad = |finding: &Diagnostic| finding.is_error() || (self.strict && !self.allow.contains(&finding.code));
        if findings.iter().any(is_bad) { Verdict::Findings } else { Verdict::Fine }
    }

    /// Returns a note for each `--allow` without an effect: there is no such finding, or it is an error. `findings` are all of
    /// them, before they are filtered.
    pub(crate) fn notes(&self, findings: &[&Diagnostic]) -> Vec<String> {
        let note = |code: &Code| {
            let same: Vec<_> = findings.iter().filter(|finding| finding.code == *code).collect();
            let reason = if same.is_empty() {
                "there is no such finding, so the flag isn't needed"
            } else if same.iter().any(|finding| finding.is_error()) {
                "errors can't be allowed, because manifests with them can't be rendered or don't work"
            } else {
                return None;
            };
            Some(format!("--allow {code}: {reason}"))
        };
        self.allow.iter().filter_map(note).collect()
    }
}

/// Parses the code of a finding. The error names codes that are spelt alike or have a word in common.
fn parse_code(name: &str) -> Result<Code, String> {
    let unknown = || {
        let names = || Code::ALL.iter().map(|code| code.name());
        let closest = closest(name, names());
        let has_word = |code: &str| code.split('-').any(|word| word.len() > 3 && name.split('-').any(|it| it == word));
        let similar: Vec<_> = names().filter(|code| closest == Some(code) || has_word(code)).collect();
        if similar.is_empty() {
            "there is no such finding; rqchart explain WORD searches for one".to_owned()
        } else {
            format!("there is no such finding; similar ones are {}", similar.join(", "))
        }
    };
    Code::from_name(name).ok_or_else(unknown)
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
            let message = parse_code(name).unwrap_err();
            assert!(message.contains(expected), "{name}: {message}");
        }
        assert_eq!(parse_code("even-voters"), Ok(Code::EvenVoters));
    }
}
