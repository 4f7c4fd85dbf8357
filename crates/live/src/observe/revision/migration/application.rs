//! Derives the record of the application for a revision that has stored none.

use crate::observe::revision::application::{ApplicationRecord, Applied, HookRecord, HookState, checksum};
use crate::observe::revision::stored::PendingHooks;
use crate::observe::revision::{Journal, Revision, RevisionStatus, last_success};

/// The keys that such a revision may have instead.
pub(super) struct HookProgress {
    pub(super) pending: Option<PendingHooks>,
    pub(super) has_started_hook: bool,
}

pub(super) fn derive(revision: &Revision, progress: &HookProgress, earlier: &[Revision]) -> ApplicationRecord {
    let journal = revision.journal.as_ref();
    let hooks: Vec<_> = journal.into_iter().flat_map(Journal::actions).filter_map(HookRecord::new).collect();
    let pending = progress.pending.as_ref();
    let before = match (earlier.last(), pending) {
        (_, Some(pending)) if pending.is_install => Applied::before_install(),
        (Some(last), _) => last.application.applied.clone(),
        (None, Some(pending)) => Applied { checksum: pending.last_checksum.clone(), ..Applied::default() },
        (None, None) if revision.is_install => Applied::before_install(),
        (None, None) => Applied::unknown(),
    };
    // A run that has left its hooks to the next one counts like a pause.
    let next = if let Some(pending) = pending
        && hooks.is_empty()
    {
        let start = if pending.is_install { Applied::before_install() } else { Applied::default() };
        Applied { checksum: pending.last_checksum.clone(), ..start }
    } else {
        let (objects, hooks) = revision.objects_and_hooks();
        Applied { checksum: checksum(&objects, &hooks), ..Applied::default() }
    };
    let mut record =
        ApplicationRecord::begin(before.clone(), Applied { revision: Some(revision.number), ..next }, hooks);
    match journal {
        Some(journal) if journal.kind.is_revert() => {
            let success = last_success(earlier).filter(|_| journal.is_atomic);
            record.revert(success.map_or(before, |it| it.application.applied.clone()));
        }
        Some(journal) => replay(&mut record, journal, progress.has_started_hook),
        None if revision.status == RevisionStatus::Succeeded => record.switch(),
        None => {}
    }
    record
}

fn replay(record: &mut ApplicationRecord, journal: &Journal, has_started_hook: bool) {
    let done = record.hooks.len() - journal.remaining().filter_map(HookRecord::new).count();
    (0..done).for_each(|index| record.set_hook(index, HookState::Succeeded));
    if journal.phase().is_application() && journal.remaining().next().and_then(HookRecord::new).is_some() {
        record.set_hook(done, if has_started_hook { HookState::Started } else { HookState::Starting });
    }
    // Without first hooks, the application was applied together with the database.
    let has_database = journal.phase().is_application() || !record.applied.needs_install();
    if has_database && !journal.keeps_old_application() {
        record.switch();
    }
}
