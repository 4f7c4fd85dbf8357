//! The problems with who gets in: safe defaults that a release lacks, and incomplete users.

use rqchart_core::internal::manual::{MANUAL, with_links};
use rqchart_core::internal::opt_outs::{self, OptOut};

use super::{Problem, ProblemKind};
use crate::connect::rqlite::UserEntry;
use crate::observe::release_objects::{ReleaseObjects, UsersFile};
use crate::observe::revision::Revision;

pub(crate) fn find(objects: &ReleaseObjects, history: &[Revision]) -> Vec<Problem> {
    let number = objects.revision.as_ref().map(|(number, _)| *number);
    let revision = history.iter().find(|revision| Some(revision.number) == number);
    let incomplete = objects.users().as_ref().and_then(incomplete_users);
    revision.into_iter().flat_map(unsafe_settings).chain(incomplete).collect()
}

fn unsafe_settings(revision: &Revision) -> Vec<Problem> {
    let objects: Vec<_> = revision.objects.iter().collect();
    let problem = |opt_out: &OptOut| {
        let message = format!("{}. Its values turn the safer default off, with {}", opt_out.risk, opt_out.line());
        Problem::warning(
            ProblemKind::UnsafeSetting,
            message,
            with_links(opt_out.remedy, |page| format!("{MANUAL}/{page}")),
        )
    };
    opt_outs::ALL.into_iter().filter(|it| it.is_in_effect(&revision.values, &objects)).map(problem).collect()
}

/// Names the users that lack a field. The pods' scripts give such a user nothing, but rqlited itself takes the field of the user before.
pub(crate) fn incomplete_users(UsersFile { secret, entries }: &UsersFile) -> Option<Problem> {
    let describe = |(index, entry): (usize, &UserEntry)| {
        let keys = Some(entry.missing_keys()).filter(|keys| !keys.is_empty())?;
        let name = entry.name.as_ref().map_or_else(|| format!("number {}", index + 1), |name| format!("{name:?}"));
        Some(format!("the user {name} has no {}", keys.join(" and no ")))
    };
    let users: Vec<_> = entries.iter().enumerate().filter_map(describe).collect();
    users.first()?;
    let message = format!(
        "in Secret/{secret}, {}. Such a user is locked out, except in pods that have started with the scripts of an older rqchart. \
         There it has the field of the user before it",
        users.join(", and ")
    );
    let next = "write username, password and perms for each user in users.json".to_owned();
    Some(Problem::warning(ProblemKind::IncompleteUser, message, next))
}
