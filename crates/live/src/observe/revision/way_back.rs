//! The rule for going back: to the last version of the application that has worked before the newest attempt to change it.

use rqchart::Manifest;

use super::application::checksum;
use super::versions::{Readiness, VersionRecord, Versions};
use super::{Revision, RevisionStatus};

/// The revisions of a release, the oldest first, with the records of their versions.
pub(crate) struct WayBack<'a> {
    revisions: Vec<&'a Revision>,
    pub(crate) versions: Versions,
}

impl<'a> WayBack<'a> {
    pub(crate) fn read(history: impl IntoIterator<Item = &'a Revision>) -> Self {
        let mut revisions: Vec<_> = history.into_iter().collect();
        // Another tool had the application since the revisions before a take-over.
        revisions.drain(..revisions.iter().rposition(|it| it.is_inherited()).unwrap_or(0));
        let is_needed = |checksum: &str| revisions.iter().any(|it| it.application.applied.checksum == checksum);
        let mut versions = Versions::default();
        for revision in &revisions {
            versions.add(&revision.application.versions, is_needed);
        }
        Self { revisions, versions }
    }

    /// Returns the revision that the rule names. `None` if there are no records, or the application has never changed.
    pub(crate) fn target(&self) -> Option<&'a Revision> {
        let attempt = self.newest_attempt().filter(|_| !self.versions.is_empty())?;
        // A pipeline without a wait may have replaced each version while it started.
        let has_succeeded = |it: &Revision| it.status == RevisionStatus::Succeeded;
        self.last_working_before(attempt.number)
            .or_else(|| self.candidates(attempt.number).find(|it| has_succeeded(it)))
    }

    /// Returns the newest revision that has asked for another application than the applied one.
    pub(crate) fn newest_attempt(&self) -> Option<&'a Revision> {
        let is_attempt =
            |pair: &&[&Revision]| own_version(pair[1]).is_some_and(|it| it != pair[0].application.applied.checksum);
        self.revisions.windows(2).rfind(is_attempt).map(|pair| pair[1])
    }

    /// Without a record, a version has worked if its revision has succeeded.
    pub(crate) fn last_working_before(&self, number: u32) -> Option<&'a Revision> {
        self.candidates(number).find(|it| match self.record(it).readiness {
            Readiness::Unknown => it.status == RevisionStatus::Succeeded,
            readiness => readiness == Readiness::WasReady,
        })
    }

    pub(crate) fn record(&self, revision: &Revision) -> VersionRecord {
        self.versions.get(&revision.application.applied.checksum)
    }

    /// Returns the revisions before a number whose application was applied, and not given up. The newest comes first.
    fn candidates(&self, number: u32) -> impl Iterator<Item = &'a Revision> {
        let is_candidate = move |it: &&Revision| {
            it.number < number
                && it.copied_from.is_none()
                && !self.record(it).is_given_up
                && has_applied_own_version(it)
        };
        self.revisions.iter().rev().copied().filter(is_candidate)
    }
}

/// Returns the checksum of a revision's manifests. A pause has no version of its own, because templates may scale the application for it.
fn own_version(revision: &Revision) -> Option<String> {
    let (objects, hooks) = revision.objects_and_hooks();
    (!objects.iter().any(Manifest::is_paused)).then(|| checksum(&objects, &hooks))
}

fn has_applied_own_version(revision: &Revision) -> bool {
    let applied = &revision.application.applied;
    applied.revision == Some(revision.number) && own_version(revision).is_some_and(|it| it == applied.checksum)
}

impl Revision {
    /// Returns for each revision of a history what has become of its application. `None` if it has none.
    #[doc(hidden)]
    pub fn version_records(history: &[Self]) -> Vec<Option<VersionRecord>> {
        let mut versions = Versions::default();
        for revision in history {
            versions.add(&revision.application.versions, |_| true);
        }
        let without_application = checksum(&[], &[]);
        let record =
            |revision| own_version(revision).filter(|it| *it != without_application).map(|it| versions.get(&it));
        history.iter().map(record).collect()
    }
}
