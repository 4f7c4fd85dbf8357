//! Ranks the places from which intact rows can be saved.

use std::cmp::Reverse;

use super::Diagnosis;
use crate::observe::copies::SeenCopy;

/// A place from which rows can be saved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Source<'a> {
    pub(crate) pod: &'a str,
    pub(crate) kind: SourceKind,
    /// `None` if they weren't counted.
    pub(crate) rows: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SourceKind {
    /// The database of a pod that runs.
    Database,
    /// The database file of one that doesn't, with its WAL.
    File,
    Snapshot,
    /// The tables of a damaged database, with new indexes.
    Tables,
}

impl<'a> Diagnosis<'a> {
    /// Returns the sources, the best first: the trusted pods, and then the others by their number of rows.
    pub(crate) fn sources(&self) -> Vec<Source<'a>> {
        let mut sources: Vec<_> = self.copies.pods.iter().flat_map(|copy| self.sources_on(copy)).collect();
        sources.sort_by_key(|Source { pod, kind, rows }| {
            let is_trusted = *kind == SourceKind::Database && self.is_trusted(pod);
            let is_intact = self.copies.get(pod).is_some_and(|copy| !copy.database.is_unknown());
            let log = self.seen.pod(pod).and_then(|pod| pod.state.as_ref()).map(|state| state.last_entry);
            let rows = rows.filter(|_| !is_trusted);
            (!is_trusted, Reverse(rows), *kind, !is_intact, !self.leads(pod), Reverse(log))
        });
        sources
    }

    /// An intact database has all that its snapshot has, unless rqlited has replaced it with an empty one.
    fn sources_on(&self, copy: &'a SeenCopy) -> Vec<Source<'a>> {
        let source = |kind, rows| Source { pod: &copy.pod, kind, rows };
        let has_tables = copy.content.as_ref().is_some_and(|content| !content.tables.is_empty());
        if !copy.database.is_damaged() {
            if self.has_data(&copy.pod) {
                return vec![source(SourceKind::Database, copy.rows())];
            } else if has_tables {
                return vec![source(SourceKind::File, copy.rows())];
            }
        }
        let snapshot = copy.snapshot_rows.filter(|_| copy.snapshot.is_intact());
        let snapshot = snapshot.map(|rows| source(SourceKind::Snapshot, Some(rows)));
        let tables = copy.index_damage.is_repairable_here.then(|| source(SourceKind::Tables, copy.rows()));
        snapshot.into_iter().chain(tables).collect()
    }

    /// Returns the downloaded database with most rows, also if it is damaged.
    pub(crate) fn largest_database(&self) -> Option<&'a SeenCopy> {
        self.copies.pods.iter().filter(|copy| copy.content.is_some()).rev().max_by_key(|copy| copy.rows())
    }
}
