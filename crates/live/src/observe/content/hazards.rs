//! Finds the defaults and triggers of a file that give each node other values, and whether they explain a difference.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use rqchart_core::internal::sql::{self, Hazard, Volatile};

use super::{Content, Examined, Table, open, quoted, sum};
use crate::error::Result;
use crate::observe::schema;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Hazards {
    all: Vec<Hazard>,
    /// The sums of their tables without their columns. Only for a comparison of nodes.
    other_columns: BTreeMap<String, Table>,
}

impl Hazards {
    /// They only lead to warnings, so an error is none of the file.
    pub(super) fn read(path: &Path) -> Self {
        let read = || -> rusqlite::Result<Vec<String>> {
            open(path)?.prepare(schema::DEFINITIONS)?.query_map([], |row| row.get(0))?.collect()
        };
        Self { all: read().iter().flatten().flat_map(|it| sql::hazards(it)).collect(), ..Self::default() }
    }

    fn of_table<'a>(&'a self, table: &'a str) -> impl Iterator<Item = &'a Hazard> {
        self.all.iter().filter(move |hazard| hazard.table.eq_ignore_ascii_case(table))
    }

    fn sum_other_columns(&self, path: &Path, table: &str) -> rusqlite::Result<Table> {
        let database = open(path)?;
        let mut columns = vec!["0".to_owned()];
        for column in database.prepare("SELECT name FROM pragma_table_info(?)")?.query_map([table], |row| row.get(0))? {
            let column: String = column?;
            if self.of_table(table).all(|it| it.column.as_ref().is_some_and(|it| !it.eq_ignore_ascii_case(&column))) {
                columns.push(quoted(&column));
            }
        }
        sum(&database, &format!("SELECT {} FROM {} NOT INDEXED", columns.join(", "), quoted(table)))
    }
}

impl Examined {
    /// Like [`read`](Self::read), with the sums that [`Content::cause_of_difference`] needs.
    pub(crate) async fn read_to_compare(path: &Path, name: &str) -> Result<Self> {
        let (mut examined, path) = (Self::read(path, name).await?, path.to_owned());
        let add_sums = move || {
            let hazards = &mut examined.content.hazards;
            let tables: BTreeSet<_> = hazards.all.iter().map(|it| it.table.to_ascii_lowercase()).collect();
            let sum = |table: String| hazards.sum_other_columns(&path, &table).ok().map(|sum| (table, sum));
            hazards.other_columns = tables.into_iter().filter_map(sum).collect();
            examined
        };
        Ok(tokio::task::spawn_blocking(add_sums).await.expect("it has no errors"))
    }
}

impl Content {
    /// Returns sentences about the parts of its schema that need an extension, about a finding that an extension may explain, and
    /// about the defaults and triggers that will give each node another time or random value.
    pub fn warnings(&self) -> Vec<String> {
        self.needs.warnings().chain(self.doubt()).chain(schema::warnings(&self.hazards.all)).collect()
    }

    /// Names the defaults and triggers that explain why a table differs. The time explains only its own columns.
    /// A random value is often a key, by which a later statement changes a row on one node only. Nothing explains missing rows.
    pub(crate) fn cause_of_difference(&self, other: &Self, table: &str) -> Option<String> {
        let hazards: Vec<_> = self.hazards.of_table(table).cloned().collect();
        let [own, other] = [self, other].map(|side| side.hazards.other_columns.get(&table.to_ascii_lowercase()));
        let (own, other) = own.zip(other).filter(|(own, other)| own.rows == other.rows)?;
        let is_rest_equal = own == other;
        sql::summarize(&hazards, Volatile::Random)
            .or(sql::summarize(&hazards, Volatile::Time).filter(|_| is_rest_equal))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn content(rows: &str) -> Content {
        with_default("CURRENT_TIMESTAMP", rows).await
    }

    async fn with_default(default: &str, rows: &str) -> Content {
        let file = tempfile::NamedTempFile::new().unwrap();
        let sql = format!("CREATE TABLE T (a, since DEFAULT {default}); INSERT INTO t VALUES {rows}");
        rusqlite::Connection::open(file.path()).unwrap().execute_batch(&sql).unwrap();
        Examined::read_to_compare(file.path(), "it").await.unwrap().content
    }

    #[tokio::test]
    async fn a_random_default_explains_other_values_but_no_missing_row() {
        let one = with_default("(random())", "(1, 1), (2, 2)").await;
        for (rows, is_explained) in [("(1, 3), (4, 2)", true), ("(1, 1)", false)] {
            let other = with_default("(random())", rows).await;
            assert_eq!(one.cause_of_difference(&other, "T").is_some(), is_explained, "{rows}");
        }
    }

    #[tokio::test]
    async fn the_time_explains_only_its_own_column() {
        let one = content("(1, 1)").await;
        assert_eq!(one.warnings().len(), 1);
        assert!(one.cause_of_difference(&content("(1, 2)").await, "T").unwrap().contains("T.since"));
        for rows in ["(2, 2)", "(1, 1), (2, 2)"] {
            assert_eq!(one.cause_of_difference(&content(rows).await, "T"), None);
        }
    }
}
