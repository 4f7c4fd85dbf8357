//! The steps that back up the data, and load it again.

use crate::capacity::volume::largest_transaction;
use crate::plan::draft::{Backup, Draft, Phase};
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::state::Set;
use crate::plan::shell::LOGIN;

/// The largest backup that is loaded through the Raft log, in bytes. rqlite advises against more.
const MAX_LOAD: u32 = 100_000_000;

pub(super) fn add_steps(draft: &mut Draft<'_>) {
    let Backup { source: Some(source), is_final, target } = draft.backup else { return };
    // The clients of a new cluster need another address, so a person must stop them anyway.
    let keeps_clients_away = draft.context.is_direct && target.is_some_and(|target| source.is_same(target));
    if is_final && !keeps_clients_away {
        draft.confirm(Phase::Check, "Stop all clients that write: rows that they write after the backup aren't copied");
    }
    let mut cluster = source.endpoint();
    cluster.has_no_extensions =
        !draft.context.is_direct && draft.context.sets_without_extensions.contains(&source.name);
    let mut pods = (0..source.voting()).map(|ordinal| source.pod(ordinal));
    if let Some(pod) = pods.find(|pod| draft.broken_pods(source).is_none_or(|broken| !broken.contains(pod))) {
        cluster.pod = pod;
    }
    let text = if keeps_clients_away {
        "Back up the data, and verify the backup. Clients are kept away until it is loaded, so their requests fail. If they go on \
         writing over open connections, the pods restart first"
            .to_owned()
    } else if draft.context.is_direct {
        "Back up the data, and verify the backup".to_owned()
    } else {
        format!("Back up the data, and compare its tables and row counts with the cluster's{}", user(source, "backup"))
    };
    draft.step(Phase::Backup, text, vec![Action::BackUp { cluster, allows_writes: !is_final }]);
    if let Some(target) = target {
        load(draft, source, target);
    }
}

fn load(draft: &mut Draft<'_>, source: &Set, target: &Set) {
    let backup = source.object();
    let is_single_node = target.replicas == Some(1) && draft.new.sets.iter().filter(|set| set.is_rqlite()).count() == 1;
    if !is_single_node && !draft.context.is_direct {
        // The backup is one entry of the Raft log, as a transaction is.
        let in_memory = draft.context.memory_limit.and_then(|limit| u32::try_from(largest_transaction(limit)).ok());
        let bytes = in_memory.map_or(MAX_LOAD, |bytes| bytes.min(MAX_LOAD));
        let text = format!(
            "Check that the backup has at most {} MB, because each pod holds it in memory several times. For a larger one, use \
             rqchart apply. If another tool manages the release, set replicas to 1, and add the other pods afterwards",
            bytes / 1_000_000
        );
        let fits = Condition::BackupFits { backup: backup.clone(), bytes };
        draft.step(Phase::Backup, text, vec![fits.check()]);
    }
    let clusters = [target].into_iter().chain((!source.is_same(target)).then_some(source));
    let checks = clusters.map(|set| Condition::NoNewerRows { cluster: set.endpoint(), backup: backup.clone() }.check());
    let mut actions: Vec<_> = checks.collect();
    actions.push(Action::Load { cluster: target.endpoint(), backup, is_single_node });
    let text = if draft.context.is_direct {
        "Load the backup, unless clients have changed the data since, and compare each node with it".to_owned()
    } else {
        format!(
            "Load the backup, unless a table has more rows than it, and compare the row counts. These checks can't see updates and \
             deletes, so the load undoes any that clients have sent since the backup{}",
            user(target, "load")
        )
    };
    draft.step(Phase::Load, text, actions);
}

/// The sentence about the user, if the cluster asks for one.
fn user(set: &Set, permission: &str) -> String {
    if !set.authenticates {
        return String::new();
    }
    format!(". {LOGIN} must be NAME:PASSWORD of a user with the permissions {permission}, query, execute and status")
}
