//! One table of everything that has an id. `rqchart explain` and docs/codes.md show it.
//!
//! Texts name a page of the manual as `docs/PAGE.md`. [`crate::manual::with_links`] turns that into a link.

pub mod obstacles;
mod problems;

use crate::diagnostic::{Code, Example};
use crate::plan::ConsequenceKind;
use crate::rules;

/// Pairs of released names for one state. Each explains both.
const SAME_STATE: [[&str; 2]; 2] = [["no-quorum", "quorum-lost"], ["pods-not-ready", "pod-not-ready"]];

const PREFLIGHT: &str = "Reported by the preflight checks of `rqchart apply`.";

/// What an id stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IdKind {
    /// A mistake in values or manifests.
    Finding,
    /// A check that reports findings. Its id is more exact than their code.
    Rule,
    /// An effect of a change.
    Consequence,
    /// Something that is wrong with a running release.
    Problem,
    /// A failed preflight check: a reason why `apply` refuses a change.
    Obstacle,
}

/// An id and its explanation. The same name can have one for each [`IdKind`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Id {
    /// The stable name, such as `even-voters`.
    pub name: &'static str,
    pub kind: IdKind,
    pub meaning: &'static str,
    /// What to do. Empty for rules and consequences, because their findings have hints and the plan has steps.
    pub advice: &'static str,
    /// Which command reports it, and how.
    pub reported: String,
    /// Inputs that produce it.
    pub examples: &'static [Example],
}

/// Returns all ids, ordered by their kind.
pub fn all() -> impl Iterator<Item = Id> {
    let findings = Code::ALL.iter().map(|code| Id {
        examples: code.examples(),
        ..Id::new(IdKind::Finding, (code.name(), code.cause(), code.fix()), "")
    });
    let rules = rules::all().map(|rule| {
        let codes: Vec<_> = rule.codes.iter().map(|code| code.name()).collect();
        Id::new(IdKind::Rule, (rule.id, rule.summary, ""), &format!("Reported as {}.", codes.join(", ")))
    });
    let consequences = ConsequenceKind::ALL.iter().map(|kind| {
        let mut reported = format!("Reported by `rqchart plan`, with the verdict: {}.", kind.verdict().in_words());
        if obstacles::is_obstacle(*kind) {
            reported.push_str(&format!(" `rqchart apply` refuses such a change, unless you add `--allow {kind}`."));
        }
        Id::new(IdKind::Consequence, (kind.name(), kind.meaning(), ""), &reported)
    });
    let problems =
        |table: &'static [Row], reported| table.iter().map(move |row| Id::new(IdKind::Problem, *row, reported));
    let obstacles = obstacles::TABLE.iter().map(|row| Id::new(IdKind::Obstacle, *row, PREFLIGHT));
    findings
        .chain(rules)
        .chain(consequences)
        .chain(problems(problems::ERRORS, "Reported by `rqchart status` as an error."))
        .chain(problems(problems::WARNINGS, "Reported by `rqchart status`. The release still counts as healthy."))
        .chain(obstacles)
}

/// Returns the ids with a name, and then those with another name for the same state.
pub fn find(name: &str) -> Vec<Id> {
    let names = std::iter::once(name).chain(other_name(name));
    names.flat_map(|name| all().filter(move |id| id.name == name)).collect()
}

/// Returns the other name of a state that has two.
pub fn other_name(name: &str) -> Option<&'static str> {
    SAME_STATE.iter().find(|pair| pair.contains(&name))?.iter().copied().find(|other| *other != name)
}

/// The name, meaning and advice of an id.
type Row = (&'static str, &'static str, &'static str);

impl Id {
    fn new(kind: IdKind, (name, meaning, advice): Row, reported: &str) -> Self {
        Self { name, kind, meaning, advice, reported: reported.to_owned(), examples: &[] }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_id_has_one_text_for_its_kind() {
        for id in all() {
            assert!(id.meaning.ends_with('.'), "{id:?}");
            assert!(matches!(id.kind, IdKind::Rule | IdKind::Consequence) || id.advice.ends_with('.'), "{id:?}");
            assert_eq!(all().filter(|other| (other.name, other.kind) == (id.name, id.kind)).count(), 1, "{id:?}");
        }
    }

    #[test]
    fn no_rule_has_the_name_of_anything_else() {
        let names = rules::all().map(|rule| rule.id);
        let taken = |name: &&str| find(name).len() > 1 || crate::schema::Reference::built_in().find(name).is_ok();
        assert_eq!(names.filter(taken).collect::<Vec<_>>(), [""; 0]);
    }

    #[test]
    fn both_names_of_a_state_explain_both() {
        for [one, other] in SAME_STATE {
            let names = |name| find(name).iter().map(|id| id.name).collect::<Vec<_>>();
            assert_eq!((names(one), names(other)), (vec![one, other], vec![other, one]));
        }
    }
}
