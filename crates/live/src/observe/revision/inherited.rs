//! A revision that no run has applied. It describes the application as the next run has found it, so that this can go back.

use rqchart::Manifest;
use serde_json::Value;

use super::Revision;
use crate::connect::kubernetes::{manifest, runs_rqlite};

/// What only such a revision has.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Inherited {
    /// The release's namespace. Other revisions show that in their database, which this one may lack.
    pub(crate) namespace: String,
    /// The objects of that version that weren't taken over. Going back creates those that have been deleted since.
    pub(crate) left: Vec<Value>,
}

impl Revision {
    /// Whether it describes an application that another tool has applied.
    pub(crate) fn is_inherited(&self) -> bool {
        self.inherited.is_some()
    }

    /// Whether it comes from before the release had a database.
    pub(crate) fn lacks_database(&self) -> bool {
        self.is_inherited() && !self.objects().iter().any(runs_rqlite)
    }

    /// See [`Inherited::left`].
    pub(crate) fn left_objects(&self) -> Vec<Manifest> {
        self.inherited.iter().flat_map(|it| &it.left).cloned().map(manifest).collect()
    }

    /// Whether a history begins with an install, and no run has succeeded yet.
    #[doc(hidden)]
    pub fn is_first_install(history: &[Self]) -> bool {
        began_with_install(history) && recent_failures(history).count() == runs(history).count()
    }
}

/// Returns the revisions that runs have applied.
fn runs(history: &[Revision]) -> impl DoubleEndedIterator<Item = &Revision> {
    history.iter().filter(|revision| !revision.is_inherited())
}

pub(crate) fn began_with_install(history: &[Revision]) -> bool {
    runs(history).next().is_some_and(|first| first.is_install)
}

/// Returns the runs since the last one that has succeeded, the newest first.
pub(crate) fn recent_failures(history: &[Revision]) -> impl Iterator<Item = &Revision> {
    runs(history).rev().take_while(|revision| revision.status != super::RevisionStatus::Succeeded)
}
