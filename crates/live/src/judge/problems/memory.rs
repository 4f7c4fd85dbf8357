//! Pods that were killed for lack of memory, and the limit that lets them start again.

use rqchart_core::internal::capacity::{gibibytes, memory_for_answer};
use serde_json::json;

use super::{Problem, ProblemKind};
use crate::observe::observation::{Fault, Observation, SeenPod};

/// The growth of the limit if the size of the database is unknown.
const BLIND_FACTOR: u64 = 4;

/// Returns one problem for all pods that were killed lately. It is a warning if they all work again.
pub(super) fn find(seen: &Observation) -> Option<Problem> {
    let killed: Vec<_> = seen.pods.iter().filter(|pod| matches!(pod.fault, Some(Fault::OutOfMemory { .. }))).collect();
    let limit = killed.iter().map(|pod| pod.memory_limit).max()?;
    let names: Vec<_> = killed.iter().map(|pod| pod.name.as_str()).collect();
    let is_error = killed.iter().any(|pod| pod.unready.is_some() || !seen.is_in_contact(&pod.name));
    let place = limit.map_or_else(|| "on the node".to_owned(), |limit| format!("at the limit of {}Mi", limit >> 20));
    let message = format!(
        "{} ran out of memory {place} (OOMKilled). A query with a large answer does that, and with level=strong every pod \
         runs it again at each start",
        names.join(", ")
    );
    let next = advice(seen, &killed, limit);
    Some(Problem { is_error, ..Problem::error(ProblemKind::OutOfMemory, message, next) })
}

fn advice(seen: &Observation, killed: &[&SeenPod], limit: Option<u64>) -> String {
    let logged = killed.iter().filter_map(|pod| match pod.fault {
        Some(Fault::OutOfMemory { database_bytes }) => database_bytes,
        _ => None,
    });
    // Without a leader, a node has only the rows of its last snapshot.
    let reported = seen.leader().map(|(_, state)| state.database_bytes.saturating_add(state.wal_bytes));
    let times = |factor| limit.unwrap_or(0).saturating_mul(factor);
    let needed = logged.chain(reported).max().map_or(times(BLIND_FACTOR), |size| memory_for_answer(size).max(times(2)));
    let (size, voters) = (gibibytes(needed), &seen.sets[0]);
    let has_voter = killed.iter().any(|pod| pod.set == voters.name);
    if has_voter && !voters.has_claims && seen.leader().is_none() && limit.is_some() {
        let pods: Vec<_> = seen.pods.iter().filter(|pod| pod.node.is_some()).map(|pod| pod.name.as_str()).collect();
        let container = json!({ "name": voters.container, "resources": { "limits": { "memory": size } } });
        let patch = json!({ "spec": { "containers": [container] } });
        let resize = format!("patch pod {} --subresource resize -p '{patch}'", pods.join(" "));
        return format!("new pods would have no data, so resize these in place: {}", seen.commands.kubectl(&resize));
    }
    // Readers run the entries of the log, too, and can have a limit of their own.
    let is_short = |pod: &SeenPod| pod.set != voters.name && pod.memory_limit.is_some_and(|limit| limit < needed);
    let prefixes = [has_voter.then_some(""), (!has_voter || seen.pods.iter().any(is_short)).then_some("readers.")];
    let key = if limit.is_some() { "limits" } else { "requests" };
    let flags: String =
        prefixes.into_iter().flatten().map(|prefix| format!(" --set {prefix}resources.{key}.memory={size}")).collect();
    seen.commands.rqchart("apply", &format!("--reuse-values{flags}"))
}
