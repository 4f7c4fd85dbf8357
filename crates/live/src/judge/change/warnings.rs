//! The warnings of a change that no other decision has.

use rqchart::internal::parts::Parts;
use rqchart_core::plan::{ConsequenceKind, Plan};

use super::differences::changed_parts;
use super::during_repair::given_up_sets;
use super::facts::Start;
use super::{Request, backups};
use crate::judge::problems::neighbours::foreign_address;
use crate::observe::observation::scaled_in_from;
use crate::observe::revision::RunKind;
use crate::observe::revision::application::ApplicationRecord;

pub(super) fn about_managers(plan: &Plan) -> Vec<String> {
    let others = plan.consequences.iter().filter(|it| it.id == ConsequenceKind::OtherManager);
    others.map(|other| format!("{}: {}", other.object.as_deref().unwrap_or_default(), other.message)).collect()
}

/// Names the other command, if a plain rollback leaves the application as it is.
pub(super) fn about_rollback(request: &Request<'_>, plan: &Plan, record: &ApplicationRecord) -> Option<String> {
    let Request { desired, facts, .. } = request;
    let is_plain = desired.intent.is_rollback() && !desired.intent.is_only_for_application();
    let [_, changes_application] = changed_parts(plan, record);
    (is_plain && !changes_application && !Parts::read(&facts.planned).application.is_empty()).then(|| {
        let other = facts.commands.rqchart("rollback", "--application");
        format!("the application stays as it is. This takes it back to its last working version: {other}")
    })
}

pub(super) fn about_release(request: &Request<'_>, kind: RunKind, awaits_backup: bool) -> Vec<String> {
    let facts = &request.facts;
    let mut warnings = Vec::new();
    if !awaits_backup && let Some(reason) = facts.found.closed {
        warnings.push(backups::opening_warning(reason, &facts.commands));
    }
    if given_up_sets(&facts.found, kind).into_iter().any(|set| scaled_in_from(set).is_some()) && !awaits_backup {
        warnings
            .push("a restore was interrupted before its load. This gives it up, and keeps the present data".to_owned());
    }
    if facts.start == Some(Start::MovedVolumes) && !kind.works_during_outage() {
        let recover = facts.commands.rqchart("recover", "");
        warnings.push(format!("the volumes come from another release, so this change can't succeed before: {recover}"));
    }
    if let Some(address) = &facts.secrets.foreign_address {
        let problem = foreign_address(&facts.commands, address);
        warnings.push(format!("{}. To correct it: {}", problem.message, problem.next));
    }
    warnings
}
