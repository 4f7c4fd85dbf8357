//! Decides the state of a release: whether it is healthy, its pods, and its problems.

use k8s_openapi::jiff::Timestamp;
use rqchart_core::internal::sql::{Volatile, summarize};
use serde::Serialize;

use crate::error::{Error, Result};
use crate::judge::comparison::Comparison;
use crate::judge::problems::{self, Problem, ProblemKind, logins, neighbours};
use crate::judge::workloads::WorkloadStatus;
use crate::judge::{placement, room};
use crate::observe::certificates;
use crate::observe::observation::{BackupFault, Backups, Certificate, Disk, Observation, SeenPod};
use crate::observe::revision::{Revision, RevisionStatus};
use crate::observe::status::StatusFacts;
use crate::observe::workloads::SeenWorkload;

/// The state of a release.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Status {
    /// The name of the release.
    pub release: String,
    /// Its namespace.
    pub namespace: String,
    /// When the pods were asked.
    pub time: Timestamp,
    /// Whether it has a leader, and no problem is an error.
    pub is_healthy: bool,
    /// Whether the setting `paused` has stopped its pods. It has no leader then, and no problems.
    pub is_paused: bool,
    /// The pod that leads, if there is exactly one.
    pub leader: Option<String>,
    /// How many voters the leader knows.
    pub voters: Option<usize>,
    /// How many more of them may fail before writes stop.
    pub may_fail: Option<usize>,
    /// The Kubernetes nodes whose loss would stop writes now. `None` without a leader, or if pods are known to be damaged.
    pub critical_nodes: Option<Vec<String>>,
    /// The same for zones. Also `None` if the zone of a voter is unknown.
    pub critical_zones: Option<Vec<String>>,
    /// The size of the leader's database, without its WAL.
    pub database_bytes: Option<u64>,
    /// The size up to which the release can recover, vacuum, back up and restore its database. `None` without a leader.
    pub max_database_bytes: Option<u64>,
    /// Whether volumes are folders on a larger disk. Then its free space limits the database, and not `storage.size`.
    pub shares_disk: bool,
    /// The size of the leader's Raft log.
    pub raft_log_bytes: Option<u64>,
    /// The pods that should exist, and those that still do.
    pub pods: Vec<PodStatus>,
    /// The workloads of the application that the release has. They don't count for [`is_healthy`](Self::is_healthy).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub workloads: Vec<WorkloadStatus>,
    /// The backups. `None` if they can't be read.
    pub backups: Option<Backups>,
    /// The certificates, the first to expire first.
    pub certificates: Vec<Certificate>,
    /// The defaults and triggers for which each node reads its own clock, in a sentence. `None` also if the user may not read the schema.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_in_schema: Option<String>,
    /// What is wrong, errors first.
    pub problems: Vec<Problem>,
}

/// The state of a pod. Fields are `None` if they are unknown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct PodStatus {
    /// Its name.
    pub name: String,
    /// Its role in the cluster.
    pub role: Role,
    /// Whether it is Ready and follows the leader. For Kubernetes, a pod can also be Ready without one. If its role or
    /// that of the leader is [unknown](Role::Unknown), this is what Kubernetes says.
    pub is_ready: bool,
    /// How many committed log entries it hasn't applied.
    pub lag: Option<u64>,
    /// The version of rqlite that runs.
    pub version: Option<String>,
    /// Its disk.
    pub disk: Option<Disk>,
    /// How often its container has restarted.
    pub restarts: u64,
    /// Its Kubernetes node.
    pub node: Option<String>,
    /// The zone of that node.
    pub zone: Option<String>,
}

/// The role of a pod in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Role {
    /// It leads.
    Leader,
    /// It votes.
    Voter,
    /// It is a member without a vote.
    Reader,
    /// It has no data, and waits until it can join.
    Empty,
    /// It has data, but the leader doesn't list it.
    Removed,
    /// It doesn't answer.
    Down,
    /// It has a leader, but doesn't tell its state, as during a long write.
    Busy,
    /// It runs, but refuses rqchart's login, or rqchart has none for it.
    Unknown,
}

impl Status {
    /// Adds what a comparison has found.
    #[doc(hidden)]
    pub fn add_comparison(&mut self, rows: &Comparison) {
        self.add_diagnosis(rows);
        if let Some(statistics) = rows.statistics.clone() {
            self.problems.insert(self.problems.iter().take_while(|it| it.is_error).count(), statistics);
            self.is_healthy = false;
        }
    }

    /// The diagnosis replaces the guesses that were made without reading a database.
    fn add_diagnosis(&mut self, rows: &Comparison) {
        let Some(diagnosis) = rows.problem.clone() else { return };
        if !diagnosis.is_error {
            return self.problems.push(diagnosis);
        }
        let is_guess = |it: &mut Problem| {
            matches!(it.id, ProblemKind::DataDamaged | ProblemKind::CannotCatchUp | ProblemKind::AheadOfLeader)
        };
        let guesses: Vec<_> = self.problems.extract_if(.., is_guess).collect();
        for effect in self.problems.iter_mut().filter(|it| guesses.iter().any(|guess| guess.next == it.next)) {
            effect.next.clone_from(&diagnosis.next);
        }
        let causes = self.problems.iter().take_while(|it| it.rank() == (false, false) && rows.is_blocked).count();
        self.problems.insert(causes, diagnosis);
        self.is_healthy = false;
        self.may_fail = self.may_fail.map(|margin| margin.min(rows.margin));
        (self.critical_nodes, self.critical_zones) = (None, None);
    }
}

/// Returns the state of a release, with its problems in their order. Fails if the fault is on the way to the pods.
pub(crate) fn decide(facts: StatusFacts) -> Result<Status> {
    let mut problems = object_problems(&facts);
    let StatusFacts { mut current, objects, backups, tls, upload_faults, mut outdated, hazards, .. } = facts;
    if problems.iter().any(|problem| problem.is_error && problem.secret.is_some()) {
        current.blame_secret();
    }
    let of_tls = problems::certificates::find(&current.seen, tls.as_deref().unwrap_or_default());
    if of_tls.explain_silence {
        current.blame_certificates();
    }
    outdated.retain(|file| !(file.is_ca && of_tls.forbid_rolling_restart));
    problems.extend(of_tls.problems);
    let without_login = logins::describe(&current.seen);
    let current = current.reached().map_err(|error| without_login.iter().fold(error, |error, fact| error.and(fact)))?;
    let mut unknown = current.unread;
    let of_access = problems::access::find(&objects, &facts.history);
    unknown.extend(objects.unread.into_iter().map(|error| ("some objects", error)));
    let mut backups = backups.map_err(|error| unknown.push(("the scheduled backups", error))).ok();
    let tls = tls.map_err(|error| unknown.push(("the certificates", error))).unwrap_or_default();
    let unread = tls.iter().filter_map(|it| it.in_pod.failure.clone()).min_by_key(Error::is_retryable);
    unknown.extend(unread.map(|error| ("the certificates in the pods", error)));
    let seen = current.seen;
    if let Some(backups) = &mut backups {
        backups.uploads = facts.uploads || seen.states().any(|(_, state)| state.uploads);
        backups.last_upload = seen.states().filter_map(|(_, state)| state.last_upload).max();
    }
    // Uploads can fail also if the scheduled backups can't be read.
    let mut known = backups.clone().unwrap_or_default();
    known.faults.extend(upload_faults);
    problems.extend(problems::restarts::find(&seen, &outdated, objects.owner.is_some()));
    problems.extend(logins::find(&seen, &problems).filter(|_| !of_tls.explain_silence));
    let container = &seen.sets[0].container;
    problems.extend(facts.old_uploads.iter().map(|it| problems::old_upload::describe(&seen.commands, container, it)));
    problems.extend(problems::find(&seen, &known));
    problems.extend(facts.hold.map(|hold| problems::old_upload::describe_hold(&seen, container, &hold)));
    problems.extend(problems::application::locked_out(&seen, &facts.closed));
    problems.extend(problems::application::find(&seen, &facts.load));
    problems.extend(neighbours::shared_services(&objects.live, &facts.sets));
    problems.extend(facts.foreign_address.map(|address| neighbours::foreign_address(&seen.commands, &address)));
    problems.extend(
        facts
            .helm_records
            .iter()
            .map(|record| Problem::warning(ProblemKind::HelmRecordLeft, record.risk(), record.advice(&seen.commands))),
    );
    problems.extend(of_access);
    let workloads = facts.workloads;
    if !seen.is_paused() {
        problems.extend(problems::workloads::find(&seen.commands, &workloads.seen));
    }
    problems.sort_by_key(Problem::rank);
    problems.extend(unknown.iter().map(|(subject, error)| Problem::not_checked(subject, error)));
    let unread = workloads.unread.iter().map(|error| Problem::not_checked("the application's workloads", error));
    problems.extend(unread.map(Problem::hiding_workloads));
    let open_hook = problems::workloads::open_hook(&seen.commands, &facts.history, &workloads.seen);
    problems.extend(open_hook.or_else(|| unfinished_revision(facts.history.last()?)));
    problems.extend(Problem::random_in_schema(&hazards));
    let leader = seen.leader();
    let margin = seen.margin().map(|margin| if of_tls.leave_no_margin { 0 } else { margin });
    Ok(Status {
        release: seen.commands.release.clone(),
        namespace: facts.namespace,
        time: seen.time,
        is_paused: seen.is_paused(),
        is_healthy: leader.is_some() && !seen.is_paused() && !problems.iter().any(|problem| problem.is_error),
        leader: leader
            .map(|(pod, _)| pod.name.clone())
            .or_else(|| seen.pods.iter().find_map(|pod| pod.leader_while_busy.clone())),
        voters: leader.map(|(_, state)| state.voters().count()),
        may_fail: margin,
        critical_nodes: critical(&seen, margin, SeenPod::home),
        critical_zones: critical(&seen, margin, |pod| pod.zone.as_deref()),
        database_bytes: leader.map(|(_, state)| state.database_bytes),
        max_database_bytes: leader.and(room::capacity(&seen, &known).lowest()).map(|limit| limit.database_bytes),
        shares_disk: seen.states().any(|(pod, _)| seen.set_of(pod).has_claims && room::shares_disk(&seen, pod)),
        raft_log_bytes: leader.map(|(_, state)| state.log.bytes),
        pods: seen.pods.iter().map(|pod| pod_status(&seen, pod)).collect(),
        workloads: workloads.seen.iter().map(SeenWorkload::status).collect(),
        backups,
        certificates: certificates::list(&tls),
        time_in_schema: summarize(&hazards, Volatile::Time),
        problems,
    })
}

fn unfinished_revision(revision: &Revision) -> Option<Problem> {
    let message =
        format!("revision {} ({}) is still running, or was interrupted", revision.number, revision.description);
    let next = "if it was interrupted, run the same command again".to_owned();
    (revision.status == RevisionStatus::Unfinished)
        .then(|| Problem::warning(ProblemKind::UnfinishedRevision, message, next))
}

/// While all pods run, the Secret of `backup.automatic` is only a problem of the backups.
fn object_problems(StatusFacts { current, objects, upload_faults, .. }: &StatusFacts) -> Vec<Problem> {
    if current.seen.is_paused() {
        return Vec::new();
    }
    let mut problems = problems::objects::find(&current.seen.commands, objects, &current.pods);
    for fault in upload_faults.iter().filter(|_| current.seen.pods.iter().all(|pod| pod.unready.is_none())) {
        if let BackupFault::Secret { name, .. } = fault {
            problems.retain(|problem| problem.secret.as_ref() != Some(name));
        }
    }
    problems
}

fn critical(seen: &Observation, margin: Option<usize>, place: fn(&SeenPod) -> Option<&str>) -> Option<Vec<String>> {
    let voters = seen.leader()?.1.voters().filter(|voter| seen.can_stand_in(&voter.id));
    placement::crowded(&voters.filter_map(|voter| seen.pod(&voter.id)).collect::<Vec<_>>(), margin?, place)
}

fn pod_status(seen: &Observation, pod: &SeenPod) -> PodStatus {
    let role = match &pod.state {
        None if pod.leader_while_busy.is_some() => Role::Busy,
        None if pod.lacks_login => Role::Unknown,
        None => Role::Down,
        Some(state) if state.is_leader => Role::Leader,
        Some(state) if !state.has_data() => Role::Empty,
        Some(state) => match seen.leader().map_or(state, |(_, leader)| leader).member(&pod.name) {
            Some(member) if member.votes => Role::Voter,
            Some(_) => Role::Reader,
            None => Role::Removed,
        },
    };
    let is_leader_unknown = seen.leader().is_none() && seen.pods.iter().any(SeenPod::is_ready_without_login);
    let may_follow = matches!(role, Role::Busy | Role::Unknown) || is_leader_unknown || seen.can_stand_in(&pod.name);
    PodStatus {
        name: pod.name.clone(),
        role,
        is_ready: pod.unready.is_none() && may_follow,
        lag: seen.lag(pod),
        version: pod.state.as_ref().map(|state| state.version.clone()),
        disk: pod.disk,
        restarts: pod.restarts,
        node: pod.node.clone(),
        zone: pod.zone.clone(),
    }
}
