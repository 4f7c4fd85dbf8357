//! The problems between a cluster and its application: clients that are locked out, hold it up, or overload it.

use rqchart::Manifest;
use rqchart_core::internal::plan::quoted;

use super::{Problem, ProblemKind};
use crate::connect::commands::Commands;
use crate::connect::gate::{Reason, opening_patch};
use crate::observe::client_load::{ClientLoad, ELECTION_WINDOW, Throttled};
use crate::observe::observation::Observation;

/// A failover, and a leader that steps down afterwards, are no pattern yet.
const MANY_ELECTIONS: usize = 3;

/// `closed` are the Services that rqchart has closed.
pub(crate) fn locked_out(seen: &Observation, closed: &[Manifest]) -> Option<Problem> {
    let reason = closed.iter().filter_map(Reason::of).max()?;
    let names: Vec<_> = closed.iter().map(|service| service.name.as_str()).collect();
    let state = format!("rqchart has closed Service/{} to clients", names.join(", Service/"));
    let patch = quoted(&opening_patch().to_string());
    let open = seen.commands.kubectl(&format!("patch service {} -p {patch}", names.join(" ")));
    let (message, next) = match reason {
        Reason::ReplacingData => (
            format!("{state} while it replaces the data. Unless it still runs, it was interrupted"),
            format!("run the same command again. Or let clients in now, with the old data or the backup: {open}"),
        ),
        Reason::AwaitingData => (
            format!(
                "{state} until a backup is loaded. The database may be empty. Unless it still runs, it has stopped early"
            ),
            format!("run the same command again, or load a backup: {}", seen.restore_command()),
        ),
    };
    Some(Problem::error(ProblemKind::ClientsLockedOut, message, next))
}

pub(crate) fn find(seen: &Observation, load: &ClientLoad) -> Vec<Problem> {
    let transaction = load.has_lasting_transaction.then(|| open_transaction(&seen.commands));
    let throttled = load.throttled.as_ref().map(|throttled| cpu_throttled(&seen.commands, throttled));
    let elections = repeated_elections(seen, load.elections).map(|it| it.caused_by(throttled.as_ref()));
    [transaction, changed_foreign_keys(seen, &load.changed_foreign_keys), throttled, elections]
        .into_iter()
        .flatten()
        .collect()
}

fn open_transaction(commands: &Commands) -> Problem {
    let message = "a client has sent BEGIN, and hasn't ended that transaction. The writes of all clients have joined it since: they \
                   are acknowledged, but no read and no backup has them. A restart doesn't end it";
    let [commit, rollback] = ["-c COMMIT", "-c ROLLBACK"].map(|statement| commands.rqchart("shell", statement));
    let next = format!(
        "decide. This keeps the writes of all clients, with the unfinished work of that one: {commit}\n\
         This drops every write since the BEGIN, also the acknowledged ones of other clients: {rollback}"
    );
    Problem::error(ProblemKind::TransactionOpen, message.to_owned(), next)
}

fn changed_foreign_keys(seen: &Observation, pods: &[String]) -> Option<Problem> {
    let setting = seen.pod(pods.first()?)?.checks_foreign_keys;
    let (wanted, found) = if setting { ("ON", "off") } else { ("OFF", "on") };
    let message = format!(
        "a client's PRAGMA has turned foreign keys {found} in {}, although rqlite.foreignKeys is {setting}. A pod forgets that when \
         it restarts. Then a delete cascades only in some pods, and their rows differ",
        pods.join(", ")
    );
    let commands = &seen.commands;
    let reset = commands.rqchart("shell", &format!("-c 'PRAGMA foreign_keys = {wanted}'"));
    let next = format!(
        "keep your clients from sending that PRAGMA, and run: {reset} && {}\n\
         If they need foreign keys {found}, also set rqlite.foreignKeys to {}",
        commands.status_rows(),
        !setting
    );
    Some(Problem::error(ProblemKind::ForeignKeysDiffer, message, next))
}

fn cpu_throttled(commands: &Commands, Throttled { pod, limit_millis }: &Throttled) -> Problem {
    let message = format!(
        "{pod} is throttled at its CPU limit of {limit_millis}m. A leader misses heartbeats then, and writes fail in the elections. \
         Raise resources.limits.cpu, or remove it"
    );
    let cores = limit_millis.saturating_mul(4).div_ceil(1000);
    let next = commands.rqchart("apply", &format!("--reuse-values --set resources.limits.cpu={cores}"));
    Problem::warning(ProblemKind::CpuThrottled, message, next)
}

fn repeated_elections(seen: &Observation, count: usize) -> Option<Problem> {
    let message = format!(
        "the leader was lost {count} times in the last {} minutes, although no voter has restarted. Writes fail each time. \
         The usual causes are too little CPU, a slow disk and a slow network",
        ELECTION_WINDOW.as_mins()
    );
    let next = "remove resources.limits.cpu, and raise resources.requests.cpu. If that doesn't help, raise \
                rqlite.raft.heartbeatTimeout and rqlite.raft.electionTimeout together";
    let has_followers = seen.pods.iter().filter(|pod| pod.may_vote).count() > 1;
    (count >= MANY_ELECTIONS && has_followers)
        .then(|| Problem::warning(ProblemKind::ElectionsRepeated, message, next.to_owned()))
}

/// A disk that hangs looks the same, so this is an error.
pub(super) fn busy_pods(seen: &Observation) -> Option<Problem> {
    let pods: Vec<_> =
        seen.pods.iter().filter(|pod| pod.leader_while_busy.is_some()).map(|pod| pod.name.as_str()).collect();
    let log = seen.log_command(pods.first()?);
    let message = format!(
        "these pods have a leader, but don't tell their state, as during a long write: {}. A restart won't end a write, because \
         each pod runs it again at its start. If no client has sent one, read {log}",
        pods.join(", ")
    );
    let next = format!(
        "wait until the write has ended. If it never will, start over with the rows from before it: {}",
        seen.commands.rescue()
    );
    Some(Problem::error(ProblemKind::Busy, message, next))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn a_pragma_that_differs_from_the_setting_is_an_error_whose_advice_restores_the_setting() {
        let load = ClientLoad { changed_foreign_keys: vec!["a-1".to_owned()], ..ClientLoad::default() };
        for (setting, pragma) in [(false, "foreign_keys = OFF"), (true, "foreign_keys = ON")] {
            let seen = healthy(3, 0).with(&[0, 1, 2], |pod| pod.checks_foreign_keys = setting);
            let [problem] = &find(&seen, &load)[..] else { panic!() };
            assert!(problem.is_error && problem.message.contains("in a-1,") && problem.next.contains(pragma));
        }
    }

    #[test]
    fn elections_are_a_warning_from_the_third_on_and_take_the_advice_of_their_cause() {
        let advice = |elections, throttled| -> Vec<_> {
            let problems = find(&healthy(3, 0), &ClientLoad { throttled, elections, ..ClientLoad::default() });
            assert!(problems.iter().all(|problem| !problem.is_error));
            problems.into_iter().map(|problem| (problem.id, problem.next.ends_with("limits.cpu=1"))).collect()
        };
        assert_eq!((advice(2, None), advice(3, None)), (vec![], vec![(ProblemKind::ElectionsRepeated, false)]));
        let throttled = Throttled { pod: "a-0".to_owned(), limit_millis: 250 };
        let both = [(ProblemKind::CpuThrottled, true), (ProblemKind::ElectionsRepeated, true)];
        assert_eq!(advice(3, Some(throttled)), both);
    }
}
