//! What is known about the versions of a release's application. [`way_back`](super::way_back) chooses among them.
//!
//! Each revision begins with the records of those before it, so pruning loses none.

use std::collections::BTreeMap;

/// The record of each version, by its [checksum](super::application::checksum).
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Versions(pub(super) BTreeMap<String, VersionRecord>);

/// What has become of one version of an application.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct VersionRecord {
    /// Whether all its workloads have ever been seen ready.
    pub readiness: Readiness,
    /// Whether a rollback or a revert has gone back from it, and no run has applied it since.
    pub is_given_up: bool,
}

/// Whether all workloads of a version have been seen ready. A later state outranks an earlier one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Readiness {
    /// No run has recorded the result of a wait.
    #[default]
    Unknown,
    /// Each wait for them has failed.
    NeverReady,
    /// They have been ready at least once.
    WasReady,
}

impl Readiness {
    pub(super) fn observed(is_ready: bool) -> Self {
        if is_ready { Self::WasReady } else { Self::NeverReady }
    }
}

impl Versions {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn get(&self, checksum: &str) -> VersionRecord {
        self.0.get(checksum).copied().unwrap_or_default()
    }

    /// Adds newer records of the versions that pass a test.
    pub(super) fn add(&mut self, newer: &Self, is_needed: impl Fn(&str) -> bool) {
        self.0.extend(newer.0.iter().filter(|(checksum, _)| is_needed(checksum)).map(|(key, it)| (key.clone(), *it)));
    }

    /// A version that has been ready has worked, also if it fails later for another reason.
    pub(crate) fn note_readiness(&mut self, checksum: &str, is_ready: bool) {
        let record = self.0.entry(checksum.to_owned()).or_default();
        record.readiness = record.readiness.max(Readiness::observed(is_ready));
    }

    pub(crate) fn give_up(&mut self, checksum: &str) {
        self.0.entry(checksum.to_owned()).or_default().is_given_up = true;
    }

    pub(crate) fn take_up(&mut self, checksum: &str) {
        if let Some(record) = self.0.get_mut(checksum) {
            record.is_given_up = false;
        }
    }
}
