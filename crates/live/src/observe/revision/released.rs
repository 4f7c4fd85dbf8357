//! Gives the revisions of commits up to e726374 a record of the application.

use serde::{Deserialize, Serialize};

use super::application::{ApplicationRecord, Applied, HookRecord, HookState, checksum};
use super::{Journal, Revision, RevisionStatus, last_success};

/// Says in a revision of e726374 that its hooks were due, and haven't all succeeded.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PendingHooks {
    is_install: bool,
    /// The checksum of the last application whose hooks ran.
    last_checksum: String,
}

/// Adds the missing records to a history.
pub(super) fn add_records(history: &mut [Revision]) {
    for index in 0..history.len() {
        if history[index].application.is_missing() {
            history[index].application = derive(&history[index], &history[..index]);
        }
    }
}

fn derive(revision: &Revision, earlier: &[Revision]) -> ApplicationRecord {
    let journal = revision.journal.as_ref();
    let hooks: Vec<_> = journal.into_iter().flat_map(Journal::actions).filter_map(HookRecord::new).collect();
    let pending = revision.released_pending_hooks.as_ref();
    let before = match (earlier.last(), pending) {
        (_, Some(pending)) if pending.is_install => Applied::before_install(),
        (Some(last), _) => last.application.applied.clone(),
        (None, Some(pending)) => Applied { checksum: pending.last_checksum.clone(), ..Applied::default() },
        (None, None) if revision.is_install => Applied::before_install(),
        (None, None) => Applied::default(),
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
        Some(journal) => replay(&mut record, journal),
        None if revision.status == RevisionStatus::Succeeded => record.switch(),
        None => {}
    }
    record
}

fn replay(record: &mut ApplicationRecord, journal: &Journal) {
    let done = record.hooks.len() - journal.remaining().filter_map(HookRecord::new).count();
    (0..done).for_each(|index| record.set_hook(index, HookState::Succeeded));
    if journal.phase().is_application() && journal.remaining().next().and_then(HookRecord::new).is_some() {
        record.set_hook(done, if journal.released_has_started_hook { HookState::Started } else { HookState::Starting });
    }
    // Without first hooks, the application was applied together with the database.
    let has_database = journal.phase().is_application() || !record.applied.needs_install();
    if has_database && !journal.keeps_old_application() {
        record.switch();
    }
}
