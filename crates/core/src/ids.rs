//! The ids of this crate, with their explanations. The CLI adds those of `rqchart-live`.
//!
//! Texts name a page of the manual as `docs/PAGE.md`. [`crate::manual::with_links`] turns that into a link.

use crate::diagnostic::{Code, Example};
use crate::plan::ConsequenceKind;
use crate::rules;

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

/// Returns the ids of findings, rules and consequences, in this order.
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
        if is_obstacle(*kind) {
            reported.push_str(&format!(" `rqchart apply` refuses such a change, unless you add `--allow {kind}`."));
        }
        Id::new(IdKind::Consequence, (kind.name(), kind.meaning(), ""), &reported)
    });
    findings.chain(rules).chain(consequences)
}

/// Returns whether a consequence of the plan is an obstacle, which `--allow` accepts.
pub const fn is_obstacle(kind: ConsequenceKind) -> bool {
    kind.may_lose_data()
        || kind.is_loss()
        || matches!(kind, ConsequenceKind::NoQuorum | ConsequenceKind::PodsNotReady | ConsequenceKind::NoBackup)
        || matches!(kind, ConsequenceKind::GeneratedSecret | ConsequenceKind::LockedOut)
}

impl Id {
    /// Makes an id without examples from its name, meaning and advice.
    pub fn new(
        kind: IdKind,
        (name, meaning, advice): (&'static str, &'static str, &'static str),
        reported: &str,
    ) -> Self {
        Self { name, kind, meaning, advice, reported: reported.to_owned(), examples: &[] }
    }
}
