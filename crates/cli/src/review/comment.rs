//! Writes a review as Markdown: one line for each changed release, what the review can't see, and then the plans.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::Path;

use rqchart::plan::text;
use rqchart_core::internal::manual::MANUAL;

use super::change::{Change, ChangeKind, ReviewVerdict};
use super::inputs::Assumption;
use crate::report::printable_lines;

/// GitHub refuses a comment with more than 65,536 characters. The rest is room for a title.
const MAX_COMMENT_BYTES: usize = 60_000;
/// Room for the sentence that says what is left out.
const RESERVED_BYTES: usize = 300;
const MAX_ASSUMPTIONS: usize = 10;

/// The result of a review.
pub(crate) struct Review {
    /// The worst comes first.
    changes: Vec<Change>,
    /// The number of all releases, also of those that stay the same.
    releases: usize,
    assumptions: BTreeSet<Assumption>,
    /// Whether the old side has commits that the new one lacks.
    pub(crate) is_behind: bool,
    /// Whether `--chart` has overridden the key `chart` of a release.
    pub(crate) overrides_charts: bool,
}

impl Review {
    pub(crate) fn new(mut changes: Vec<Change>, releases: usize, assumptions: BTreeSet<Assumption>) -> Self {
        changes.sort_by_key(|change| Reverse(change.verdict()));
        Self { changes, releases, assumptions, is_behind: false, overrides_charts: false }
    }

    pub(crate) fn verdict(&self) -> ReviewVerdict {
        self.changes.first().map_or(ReviewVerdict::Unchanged, Change::verdict)
    }

    /// Returns the whole review.
    pub(crate) fn markdown(&self) -> String {
        let lines: String = self.changes.iter().map(line).collect();
        lines + &self.limits() + &self.changes.iter().map(section).collect::<String>()
    }

    /// Returns as much as fits into a comment. It leaves out whole plans first, then the details of the lines, and lines last.
    pub(crate) fn comment(&self) -> String {
        let limits = self.limits();
        let room = MAX_COMMENT_BYTES.saturating_sub(RESERVED_BYTES + limits.len());
        let (mut text, mut listed) = fit(self.changes.iter().map(line), room);
        if listed < self.changes.len() {
            (text, listed) = fit(self.changes.iter().map(|change| short_line(change) + "\n"), room);
        }
        let (sections, planned) = fit(self.changes.iter().map(section), room - text.len());
        for group in self.changes[listed..].chunk_by(|a, b| a.verdict() == b.verdict()) {
            text.push_str(&format!("- **{}**: {} more\n", group[0].verdict().in_words(), group.len()));
        }
        text.extend([limits, sections]);
        if planned < self.changes.len() {
            let (missing, all) = (self.changes.len() - planned, self.changes.len());
            text.push_str(&format!("\nThis comment has no room for {missing} of {all} plans.\n"));
        }
        text
    }

    /// Returns what was compared, and what the review can't see.
    fn limits(&self) -> String {
        let mut text = if self.changes.is_empty() { "No cluster changes.\n" } else { "" }.to_owned();
        text.push_str(&format!(
            "\nUnchanged releases: {} of {}. This compares files, not running clusters. Both sides are rendered by rqchart {}, \
             so it doesn't show [what an upgrade of rqchart changes]({MANUAL}/ci.md#plan-an-upgrade-of-rqchart).\n",
            self.releases - self.changes.len(),
            self.releases,
            env!("CARGO_PKG_VERSION")
        ));
        if self.is_behind && !self.changes.is_empty() {
            text.push_str(
                "\n**This branch is behind the old side**, so the later changes of that side appear here as undone. To compare with the \
                 merge base, add three dots to the commit, as in `main...`.\n",
            );
        }
        if self.overrides_charts {
            text.push_str(
                "\n**`--chart` overrides the key `chart` in the values**, so a change of that key isn't compared. To compare it, remove \
                 the flag.\n",
            );
        }
        for assumption in self.assumptions.iter().take(MAX_ASSUMPTIONS) {
            let (path, consequence) = match assumption {
                Assumption::Untracked(path) => (path, "isn't in git, so both sides use the same version of it"),
                Assumption::Renamed(path) => (path, "seems to be renamed, so the old side uses it under its old name"),
                Assumption::NewValues(path) => (path, "is new, so the old side is rendered without it"),
                Assumption::NewChart(path) => {
                    (path, "is new, so the old side has the built-in chart, unless its values name another")
                }
                Assumption::Skipped(path) => {
                    (path, "is unchanged and outside of the sparse checkout, so it isn't read")
                }
            };
            text.push_str(&format!("\n{} {consequence}.\n", code(path)));
        }
        if self.assumptions.len() > MAX_ASSUMPTIONS {
            let more = self.assumptions.len() - MAX_ASSUMPTIONS;
            text.push_str(&format!("\n{more} more files are new, renamed, not checked out or not in git.\n"));
        }
        text
    }
}

/// Joins the first parts that fit into a number of bytes, and counts them.
fn fit(parts: impl Iterator<Item = String>, room: usize) -> (String, usize) {
    let (mut text, mut count) = (String::new(), 0);
    for part in parts {
        if text.len() + part.len() > room {
            break;
        }
        text.push_str(&part);
        count += 1;
    }
    (text, count)
}

fn short_line(change: &Change) -> String {
    format!("- **{}**: {}", change.verdict().in_words(), code(&change.path))
}

/// Returns a release's verdict, with the consequences that lead to it.
fn line(change: &Change) -> String {
    let kind = match &change.kind {
        ChangeKind::Added => " is new".to_owned(),
        ChangeKind::Edited => String::new(),
        ChangeKind::Renamed(old) => format!(", renamed from {}", code(old)),
        ChangeKind::Removed => " is removed".to_owned(),
    };
    let reasons: BTreeSet<_> = match &change.plan {
        Ok(plan) => {
            // Lost protection can be safe, and is easy to overlook.
            let important =
                plan.consequences.iter().filter(|it| it.verdict == plan.verdict || it.id.is_lost_protection());
            important.map(|consequence| consequence.id.to_string()).collect()
        }
        Err(reason) => [format!("the {} side has errors", reason.side)].into(),
    };
    let reasons = Vec::from_iter(reasons).join(", ");
    let reasons = if reasons.is_empty() { reasons } else { format!(" ({reasons})") };
    // Names and versions of charts have no characters that could end the code.
    let chart = change.plan.iter().flat_map(|plan| &plan.chart).map(|chart| format!(". Chart: `{chart}`"));
    format!("{}{kind}{reasons}{}\n", short_line(change), chart.collect::<String>())
}

fn section(change: &Change) -> String {
    let body = match &change.plan {
        Ok(plan) => printable_lines(&text::markdown(plan)),
        Err(reason) => {
            format!("**There is no plan**, because the {} side has errors. The log has them.\n", reason.side)
        }
    };
    format!("\n### {}\n\n{body}", code(&change.path))
}

/// Returns a path as code. It comes from the pull request, so characters that Markdown could misread are replaced.
fn code(path: &Path) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "._/ -".contains(c);
    format!("`{}`", path.to_string_lossy().replace(|c| !is_plain(c), "?"))
}

#[cfg(test)]
mod tests {
    use rqchart::plan::{PlanVerdict, Sources, plan};
    use rqchart::{Target, render};

    use super::*;

    /// Returns a review of safe changes, and a dangerous one whose path comes last.
    fn review(count: usize) -> Review {
        let objects = |values| render(values, &Target::default()).unwrap().objects();
        let old = objects("replicas: 5");
        let [safe, dangerous] =
            ["replicas: 7", "replicas: 1"].map(|new| plan(&old, &objects(new), &Sources::default()));
        assert_eq!((safe.verdict, dangerous.verdict), (PlanVerdict::Safe, PlanVerdict::Dangerous));
        let change = |number| Change {
            path: format!("clusters/{number:04}.yaml").into(),
            kind: ChangeKind::Edited,
            plan: Ok(if number == count { &dangerous } else { &safe }.clone()),
            findings: Vec::new(),
        };
        Review::new((1..=count).map(change).collect(), count, BTreeSet::new())
    }

    #[test]
    fn a_cut_comment_hides_no_verdict() {
        assert_eq!(review(3).comment(), review(3).markdown());
        for count in [300, 1700, 3000] {
            let comment = review(count).comment();
            assert!(comment.len() <= MAX_COMMENT_BYTES, "{count}");
            assert!(comment.starts_with(&format!("- **dangerous**: `clusters/{count:04}.yaml`")), "{count}");
            assert!(comment.contains("Both sides are rendered") && comment.ends_with(&format!("of {count} plans.\n")));
            assert_eq!(comment.matches("<details>").count(), comment.matches("</details>").count());
            let listed = comment.matches("**: `clusters/").count();
            assert_eq!(listed == count, count < 3000, "{listed} of {count}");
            assert!(listed == count || comment.contains(&format!("- **safe**: {} more\n", count - listed)));
        }
    }
}
