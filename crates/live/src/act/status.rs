//! The state of a release: whether it is healthy, its pods, and its problems.

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::Timestamp;
use rqchart::internal::views::PodView;
use rqchart_core::sql::{Volatile, summarize};
use serde::Serialize;

use crate::connect::release::Release;
use crate::error::Result;
use crate::judge::problems::{self, Problem, ProblemKind};
use crate::judge::{placement, room};
use crate::observe::gather::Depth;
use crate::observe::observation::{Backups, Certificate, Disk, Observation, SeenPod};
use crate::observe::revision::{LABEL, RevisionStatus, newest};
use crate::observe::schema;

/// The state of a release.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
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
    /// The Kubernetes nodes whose loss would stop writes now. `None` without a leader.
    pub critical_nodes: Option<Vec<String>>,
    /// The same for zones. Also `None` if the zone of a voter is unknown.
    pub critical_zones: Option<Vec<String>>,
    /// The size of the leader's database, without its WAL.
    pub database_bytes: Option<u64>,
    /// The size up to which the release can recover, vacuum, back up and restore its database. `None` without a leader.
    pub max_database_bytes: Option<u64>,
    /// The size of the leader's Raft log.
    pub raft_log_bytes: Option<u64>,
    /// The pods that should exist, and those that still do.
    pub pods: Vec<PodStatus>,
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
    /// Whether it is Ready and follows the leader. For Kubernetes, a pod can also be Ready without one.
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
}

impl Release {
    /// Asks Kubernetes and each pod for their state. A pod that gives no answer for 3 seconds counts as down or busy.
    ///
    /// # Errors
    /// If the state can't be read, such as without RBAC permissions. A broken cluster is no error.
    pub async fn status(&self) -> Result<Status> {
        let (current, backups) = tokio::join!(self.observe_at(Depth::AllDisks), Box::pin(self.scheduled_backups()));
        let mut current = current?;
        let (certificates, upload_faults) =
            tokio::join!(self.certificates(&current.pods), Box::pin(self.upload_faults(&current)));
        let hazards = schema::hazards(&current).await;
        // With mutual TLS, pods refuse an expired certificate. That is the cluster's problem, not rqchart's.
        if !certificates.iter().flatten().any(|certificate| certificate.is_expired(current.seen.time)) {
            current = current.reached()?;
        }
        let is_uploading = |set| PodView::template_of(set).containers().any(|it| it.flag("auto-backup").is_some());
        let uploads = current.sets.iter().any(is_uploading);
        let mut unknown = current.unread;
        let mut backups = backups.map_err(|error| unknown.push(("the scheduled backups", error))).ok();
        let certificates = certificates.map_err(|error| unknown.push(("the certificates", error))).unwrap_or_default();
        let seen = current.seen;
        if let Some(backups) = &mut backups {
            backups.uploads = uploads || seen.states().any(|(_, state)| state.uploads);
            backups.last_upload = seen.states().filter_map(|(_, state)| state.last_upload).max();
        }
        // Uploads can fail also if the scheduled backups can't be read.
        let mut known = backups.clone().unwrap_or_default();
        known.faults.extend(upload_faults);
        let mut problems = problems::find(&seen, &known, &certificates);
        problems.extend(unknown.iter().map(|(subject, error)| Problem::not_checked(subject, error)));
        problems.extend(self.unfinished_revision().await);
        problems.extend(Problem::random_in_schema(&hazards));
        let leader = seen.leader();
        Ok(Status {
            release: self.name().to_owned(),
            namespace: self.namespace().to_owned(),
            time: seen.time,
            is_paused: seen.is_paused(),
            is_healthy: leader.is_some() && !seen.is_paused() && !problems.iter().any(|problem| problem.is_error),
            leader: leader
                .map(|(pod, _)| pod.name.clone())
                .or_else(|| seen.pods.iter().find_map(|pod| pod.leader_while_busy.clone())),
            voters: leader.map(|(_, state)| state.voters().count()),
            may_fail: seen.margin(),
            critical_nodes: critical(&seen, SeenPod::home),
            critical_zones: critical(&seen, |pod| pod.zone.as_deref()),
            database_bytes: leader.map(|(_, state)| state.database_bytes),
            max_database_bytes: leader.and(room::capacity(&seen, &known).lowest()).map(|limit| limit.database_bytes),
            raft_log_bytes: leader.map(|(_, state)| state.log.bytes),
            pods: seen.pods.iter().map(|pod| pod_status(&seen, pod)).collect(),
            backups,
            certificates,
            time_in_schema: summarize(&hazards, Volatile::Time),
            problems,
        })
    }

    /// The Role for `status` can't list Secrets, so a failure to read the revisions is no problem.
    async fn unfinished_revision(&self) -> Option<Problem> {
        let secrets = self.api.list::<Secret>(&format!("{LABEL}={}", self.name())).await.ok()?;
        let revision = newest(&secrets).filter(|revision| revision.status == RevisionStatus::Unfinished)?;
        let message =
            format!("revision {} ({}) is still running, or was interrupted", revision.number, revision.description);
        let next = "if it was interrupted, run the same command again".to_owned();
        Some(Problem::warning(ProblemKind::UnfinishedRevision, message, next))
    }
}

fn critical(seen: &Observation, place: fn(&SeenPod) -> Option<&str>) -> Option<Vec<String>> {
    let voters = seen.leader()?.1.voters().filter(|voter| seen.is_in_contact(&voter.id));
    placement::crowded(&voters.filter_map(|voter| seen.pod(&voter.id)).collect::<Vec<_>>(), seen.margin()?, place)
}

fn pod_status(seen: &Observation, pod: &SeenPod) -> PodStatus {
    let role = match &pod.state {
        None if pod.leader_while_busy.is_some() => Role::Busy,
        None => Role::Down,
        Some(state) if state.is_leader => Role::Leader,
        Some(state) if !state.has_data() => Role::Empty,
        Some(state) => match seen.leader().map_or(state, |(_, leader)| leader).member(&pod.name) {
            Some(member) if member.votes => Role::Voter,
            Some(_) => Role::Reader,
            None => Role::Removed,
        },
    };
    PodStatus {
        name: pod.name.clone(),
        role,
        is_ready: pod.unready.is_none() && (role == Role::Busy || seen.is_in_contact(&pod.name)),
        lag: seen.lag(pod),
        version: pod.state.as_ref().map(|state| state.version.clone()),
        disk: pod.disk,
        restarts: pod.restarts,
        node: pod.node.clone(),
        zone: pod.zone.clone(),
    }
}
