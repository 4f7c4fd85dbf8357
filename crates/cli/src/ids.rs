//! One table of everything that has an id. `rqchart explain` shows it, and `xtask/codegen` includes this file for docs/codes.md.
//!
//! The ids of `rqchart-live` are explained here, because `explain` also knows them without the feature `live`.

// With the paths, `xtask/codegen` finds these files too.
#[path = "ids/obstacles.rs"]
mod obstacles;
#[path = "ids/problems.rs"]
mod problems;

use rqchart_core::internal::ids::{self, Id, IdKind};

/// The name, meaning and advice of an id.
type Row = (&'static str, &'static str, &'static str);

const TABLES: [(IdKind, &[Row], &str); 3] = [
    (IdKind::Problem, problems::ERRORS, "Reported by `rqchart status` as an error."),
    (IdKind::Problem, problems::WARNINGS, "Reported by `rqchart status`. The release still counts as healthy."),
    (IdKind::Obstacle, obstacles::ALL, "Reported by the preflight checks of a command, which then refuses."),
];

/// Pairs of released names for one state. Each explains both.
pub(crate) const SAME_STATE: [[&str; 2]; 2] = [["no-quorum", "quorum-lost"], ["pods-not-ready", "pod-not-ready"]];

/// Returns all ids, ordered by their kind.
pub(crate) fn all() -> impl Iterator<Item = Id> {
    let table =
        |(kind, rows, reported): (_, &'static [Row], _)| rows.iter().map(move |row| Id::new(kind, *row, reported));
    ids::all().chain(TABLES.into_iter().flat_map(table))
}

/// Returns the other name of a state that has two.
pub(crate) fn other_name(name: &str) -> Option<&'static str> {
    SAME_STATE.iter().find(|pair| pair.contains(&name))?.iter().copied().find(|other| *other != name)
}
