//! Findings about many releases. Those about values that releases share are printed once.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::diagnostic::Finding;

use crate::flags::FindingArgs;
use crate::report::{self, Checked};
use crate::verdict::Verdict;

/// How many findings are shown that differ only in their place.
const MAX_SAME: usize = 5;

/// The findings of a fleet.
pub(crate) struct Report<'a> {
    args: &'a FindingArgs,
    /// The values file of each release, with the findings that aren't allowed.
    checked: Vec<Checked>,
    /// One finding for each code and rule that `--allow` names.
    allowed: Vec<Finding>,
    /// How many releases have errors.
    failed: usize,
    pub(super) notes: BTreeSet<String>,
}

impl<'a> Report<'a> {
    pub(super) fn new(args: &'a FindingArgs) -> Self {
        Self { args, checked: Vec::new(), allowed: Vec::new(), failed: 0, notes: BTreeSet::new() }
    }

    /// Adds the findings about a release.
    pub(super) fn add(&mut self, file: &str, findings: Vec<Finding>) {
        for finding in findings.iter().filter(|finding| self.args.names(finding)) {
            let kind = |it: &Finding| (it.code, it.rule, it.severity);
            if !self.allowed.iter().any(|known| kind(known) == kind(finding)) {
                self.allowed.push(finding.clone());
            }
        }
        let findings = self.args.filter(findings);
        self.failed += usize::from(self.args.verdict(&findings) == Verdict::Findings);
        self.checked.push(Checked { file: Some(file.to_owned()), findings });
    }

    pub(crate) fn checked(&self) -> &[Checked] {
        &self.checked
    }

    /// Prints the findings, how many of the releases have errors, and what these lead to.
    pub(crate) fn print(&self, consequence: &str) {
        let mut places = BTreeSet::new();
        let mut counts = BTreeMap::new();
        for Checked { file, findings } in &self.checked {
            let file = file.as_deref().unwrap_or_default();
            for finding in findings {
                let text = finding.to_string();
                let at = finding.location.as_ref();
                let place = at.map_or((file, 0, 0), |at| (at.source.as_str(), at.line, at.column));
                if places.insert((text.clone(), place)) {
                    let count = counts.entry(text).or_insert(0);
                    *count += 1;
                    if *count <= MAX_SAME {
                        report::finding_of(file, finding);
                    }
                }
            }
        }
        for (text, count) in counts.iter().filter(|(_, count)| **count > MAX_SAME) {
            report::note(&format!("{} more places have: {text}", count - MAX_SAME));
        }
        self.print_notes(consequence);
    }

    /// Prints how many of the releases have errors, and which flags had no effect.
    pub(crate) fn print_notes(&self, consequence: &str) {
        let unneeded = self.args.notes(&self.allowed.iter().collect::<Vec<_>>());
        self.notes.iter().chain(&unneeded).for_each(|note| report::note(note));
        if self.failed > 0 {
            let problem = if self.args.strict { "errors or warnings" } else { "errors" };
            let releases = self.checked.len();
            report::note(&format!("{} of {releases} releases have {problem}{consequence}", self.failed));
        }
    }

    pub(crate) fn verdict(&self) -> Verdict {
        if self.failed == 0 { Verdict::Fine } else { Verdict::Findings }
    }
}
