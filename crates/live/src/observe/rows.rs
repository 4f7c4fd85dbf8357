//! Compares the content of the nodes, and sorts them into groups.

mod groups;
mod pairs;

use serde::Serialize;

use crate::observe::content::Content;

pub(crate) use groups::Groups;
pub(crate) use pairs::Pairs;

/// A table whose rows differ. Their numbers can be equal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TableDifference {
    /// Its name. This is text from the database, which can contain any character.
    pub name: String,
    /// The pod's rows. `None` if it lacks the table.
    pub rows: Option<u64>,
    /// The rows of the pods that it is compared with.
    pub expected_rows: Option<u64>,
    /// The defaults or triggers that give each node other values, if they explain the difference.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
}

/// How the content of a pod differs from that of another at the same log index.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Gap {
    /// The tables that differ, unless damage hides how.
    pub(crate) tables: Vec<TableDifference>,
    /// Whether defaults or triggers explain all of it.
    pub(crate) is_explained: bool,
    /// Whether the pod [has more rows](Content::has_more_than) than the other.
    pub(crate) has_more: bool,
    /// The reverse. Both can be true, for two tables.
    pub(crate) has_fewer: bool,
}

impl Gap {
    /// Returns `None` if the contents are equal.
    pub(crate) fn between(own: &Content, other: &Content) -> Option<Self> {
        let rows = |content: &Content, name: &str| content.table(name).map(|table| table.rows);
        let table = |name: String| TableDifference {
            rows: rows(own, &name),
            expected_rows: rows(other, &name),
            cause: own.cause_of_difference(other, &name),
            name,
        };
        let mut tables: Vec<_> = own.differences(other).into_iter().map(table).collect();
        if tables.is_empty() {
            return None;
        }
        let is_explained = tables.iter().all(|table| table.cause.is_some());
        tables.retain(|TableDifference { name, rows, expected_rows, .. }| {
            (own.is_counted(name) || rows > expected_rows) && (other.is_counted(name) || expected_rows > rows)
        });
        Some(Self { tables, is_explained, has_more: own.has_more_than(other), has_fewer: other.has_more_than(own) })
    }

    /// Returns the same difference as the other pod sees it.
    fn mirrored(&self) -> Self {
        let mirror =
            |it: &TableDifference| TableDifference { rows: it.expected_rows, expected_rows: it.rows, ..it.clone() };
        let tables = self.tables.iter().map(mirror).collect();
        Self { tables, is_explained: self.is_explained, has_more: self.has_fewer, has_fewer: self.has_more }
    }
}
