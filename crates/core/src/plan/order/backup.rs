//! The steps that back up the data, and load it again.

use crate::plan::draft::{Backup, Draft, Phase};
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::state::Set;
use crate::plan::shell::LOGIN;

const KEPT_AWAY: &str = "Back up the data, and verify the backup. Clients are kept away until it is loaded, so their requests fail. If \
                         they go on writing over open connections, the pods restart first";

pub(super) fn add_steps(draft: &mut Draft<'_>) {
    let Backup { source: Some(source), is_final, target } = draft.backup else { return };
    let context = draft.context;
    let closes_services = !context.is_direct && target.is_some() && source.endpoint().has_scripts;
    // The clients of a new cluster need another address, so a person must stop them anyway.
    let keeps_clients_away = context.helm.is_none() && target.is_some_and(|target| source.is_same(target));
    if closes_services && context.helm.is_none() && context.gitops.is_none() {
        let text = "Prefer rqchart apply to these steps, unless another tool manages the release. It stores its progress in the cluster";
        draft.step(Phase::Guard, text, Vec::new());
    }
    if is_final && !keeps_clients_away {
        draft.confirm(Phase::Check, "Stop all clients that write: rows that they write after the backup aren't copied");
    }
    let mut cluster = source.endpoint();
    cluster.has_no_extensions = !context.is_direct && context.sets_without_extensions.contains(&source.name);
    let mut pods = (0..source.voting()).map(|ordinal| source.pod(ordinal));
    if let Some(pod) = pods.find(|pod| draft.broken_pods(source).is_none_or(|broken| !broken.contains(pod))) {
        cluster.pod = pod;
    }
    let text = if keeps_clients_away {
        KEPT_AWAY.to_owned()
    } else if closes_services && context.helm.is_none() {
        "Close the Services of the old cluster for good. Then back up the data, and verify the backup".to_owned()
    } else if context.is_direct || closes_services {
        "Back up the data, and verify the backup".to_owned()
    } else {
        format!("Back up the data, and compare its tables and row counts with the cluster's{}", user(source))
    };
    draft.step(Phase::Backup, text, vec![Action::BackUp { cluster, allows_writes: !is_final, closes_services }]);
    if let Some(target) = target {
        load(draft, source, target);
    }
}

fn load(draft: &mut Draft<'_>, source: &Set, target: &Set) {
    let backup = source.object();
    let is_single_node = target.replicas == Some(1) && draft.new.sets.iter().filter(|set| set.is_rqlite()).count() == 1;
    // The load checks its own cluster.
    let check = Condition::NoNewerRows { cluster: source.endpoint(), backup: backup.clone() }.check();
    let mut actions = Vec::from_iter((!source.is_same(target)).then_some(check));
    actions.push(Action::Load { cluster: target.endpoint(), backup, is_single_node });
    let mut text =
        "Load the backup, unless clients have changed the data since, and compare each node with it".to_owned();
    if !source.endpoint().has_scripts {
        text.push_str(". In the old cluster, this sees only new rows, and no updates or deletes");
    }
    draft.step(Phase::Load, text, actions);
}

/// The sentence about the user, if the cluster asks for one.
fn user(set: &Set) -> String {
    if !set.authenticates {
        return String::new();
    }
    format!(". {LOGIN} must be NAME:PASSWORD of a user with the permissions backup, query, execute and status")
}
