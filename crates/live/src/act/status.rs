//! The state of a release: whether it is healthy, its pods, and its problems.

mod remains;

use futures_util::future::join;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::PodView;
use rqchart_core::sql::{Volatile, summarize};
use serde::Serialize;

use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::problems::{self, Problem, ProblemKind};
use crate::judge::{placement, room};
use crate::observe::gather::{Depth, LiveObservation};
use crate::observe::observation::{BackupFault, Backups, Certificate, Disk, Observation, SeenPod};
use crate::observe::parts::{Parts, stub};
use crate::observe::revision::{LABEL, RevisionStatus, newest, settled};
use crate::observe::{certificates, schema};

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
    /// The Kubernetes nodes whose loss would stop writes now. `None` without a leader.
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
        let (current, backups, (parts, unfinished)) =
            tokio::join!(self.observe_at(Depth::AllDisks), Box::pin(self.scheduled_backups()), Box::pin(self.parts()));
        let mut current = current?;
        let mut pods = current.pods.clone();
        pods.retain(|pod| current.seen.pod(&pod.name).is_some_and(|it| it.has_lost_its_kubelet || !it.is_unreachable));
        let is_uploading = |set| PodView::template_of(set).containers().any(|it| it.flag("auto-backup").is_some());
        let uploads = current.sets.iter().any(is_uploading);
        let (tls, upload_faults, mut outdated, old_uploads, (strain, locked_out)) = tokio::join!(
            Box::pin(self.certificates(&current.pods, Some(&current.seen))),
            Box::pin(self.upload_faults(&current)),
            Box::pin(self.outdated_files(&pods, &parts.live)),
            Box::pin(async { if uploads { self.old_uploads(&current.seen).await } else { Vec::new() } }),
            Box::pin(join(self.strain(&current), self.locked_out(&parts)))
        );
        let mut problems = object_problems(&current, &parts, &upload_faults);
        if problems.iter().any(|problem| problem.is_error && problem.secret.is_some()) {
            current.blame_secret();
        }
        let hazards = schema::hazards(&current).await;
        let of_tls = problems::certificates::find(&current.seen, tls.as_deref().unwrap_or_default());
        if of_tls.explain_silence {
            current.blame_certificates();
        }
        outdated.retain(|file| !(file.is_ca && of_tls.forbid_rolling_restart));
        problems.extend(of_tls.problems);
        let current = current.reached()?;
        let mut unknown = current.unread;
        unknown.extend(parts.unread.into_iter().map(|error| ("some objects", error)));
        let mut backups = backups.map_err(|error| unknown.push(("the scheduled backups", error))).ok();
        let tls = tls.map_err(|error| unknown.push(("the certificates", error))).unwrap_or_default();
        let unread = tls.iter().filter_map(|it| it.in_pod.failure.clone()).min_by_key(Error::is_retryable);
        unknown.extend(unread.map(|error| ("the certificates in the pods", error)));
        let seen = current.seen;
        if let Some(backups) = &mut backups {
            backups.uploads = uploads || seen.states().any(|(_, state)| state.uploads);
            backups.last_upload = seen.states().filter_map(|(_, state)| state.last_upload).max();
        }
        // Uploads can fail also if the scheduled backups can't be read.
        let mut known = backups.clone().unwrap_or_default();
        known.faults.extend(upload_faults);
        problems.extend(problems::restarts::find(&seen, &outdated, parts.owner.is_some()));
        let container = &self.voters().container;
        problems.extend(old_uploads.iter().map(|it| problems::old_upload::describe(&seen.commands, container, it)));
        problems.extend(problems::find(&seen, &known));
        problems.extend(locked_out.into_iter().chain(problems::application::find(&seen, &strain)));
        problems.sort_by_key(|problem| !problem.is_error);
        problems.extend(unknown.iter().map(|(subject, error)| Problem::not_checked(subject, error)));
        problems.extend(unfinished);
        problems.extend(Problem::random_in_schema(&hazards));
        let leader = seen.leader();
        let margin = seen.margin().map(|margin| if of_tls.leave_no_margin { 0 } else { margin });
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
            may_fail: margin,
            critical_nodes: critical(&seen, margin, SeenPod::home),
            critical_zones: critical(&seen, margin, |pod| pod.zone.as_deref()),
            database_bytes: leader.map(|(_, state)| state.database_bytes),
            max_database_bytes: leader.and(room::capacity(&seen, &known).lowest()).map(|limit| limit.database_bytes),
            shares_disk: seen.states().any(|(pod, _)| seen.set_of(pod).has_claims && room::shares_disk(&seen, pod)),
            raft_log_bytes: leader.map(|(_, state)| state.log.bytes),
            pods: seen.pods.iter().map(|pod| pod_status(&seen, pod)).collect(),
            backups,
            certificates: certificates::list(&tls),
            time_in_schema: summarize(&hazards, Volatile::Time),
            problems,
        })
    }

    /// Without a revision, `parts` has only the usual Services. So all are listed if one of those is closed.
    async fn locked_out(&self, parts: &Parts) -> Option<Problem> {
        let known: Vec<_> = parts.live.iter().filter(|live| Reason::of(live).is_some()).cloned().collect();
        let all = if known.is_empty() { Vec::new() } else { self.gate().closed().await.unwrap_or_default() };
        problems::application::locked_out(&self.commands(), if all.is_empty() { &known } else { &all })
    }

    /// Returns the objects around the pods, and the warning about an unfinished revision.
    async fn parts(&self) -> (Parts, Option<Problem>) {
        let listed = self.api.list::<Secret>(&format!("{LABEL}={}", self.name())).await;
        let secrets = listed.as_deref().unwrap_or_default();
        let known =
            self.sets.iter().map(|set| stub("StatefulSet", &set.name)).chain([stub("ConfigMap", &self.scripts)]);
        let (known, revision) = (known.collect(), settled(secrets));
        let mut parts = Parts::read(&self.api, known, revision.as_ref()).await;
        let unfinished = revision.is_none().then(|| unfinished_revision(secrets)).flatten();
        parts.unread.extend(listed.err().filter(|_| parts.owner.is_none()));
        (parts, unfinished)
    }
}

fn unfinished_revision(secrets: &[Manifest]) -> Option<Problem> {
    let revision = newest(secrets).filter(|revision| revision.status == RevisionStatus::Unfinished)?;
    let message =
        format!("revision {} ({}) is still running, or was interrupted", revision.number, revision.description);
    let next = "if it was interrupted, run the same command again".to_owned();
    Some(Problem::warning(ProblemKind::UnfinishedRevision, message, next))
}

/// While all pods run, the Secret of `backup.automatic` has only its own warning.
fn object_problems(current: &LiveObservation, parts: &Parts, upload_faults: &[BackupFault]) -> Vec<Problem> {
    if current.seen.is_paused() {
        return Vec::new();
    }
    let mut problems = problems::objects::find(&current.seen.commands, parts, &current.pods);
    for fault in upload_faults.iter().filter(|_| current.seen.pods.iter().all(|pod| pod.unready.is_none())) {
        if let BackupFault::Secret { name, .. } = fault {
            problems.retain(|problem| problem.secret.as_ref() != Some(name));
        }
    }
    problems
}

fn critical(seen: &Observation, margin: Option<usize>, place: fn(&SeenPod) -> Option<&str>) -> Option<Vec<String>> {
    let voters = seen.leader()?.1.voters().filter(|voter| seen.is_in_contact(&voter.id));
    placement::crowded(&voters.filter_map(|voter| seen.pod(&voter.id)).collect::<Vec<_>>(), margin?, place)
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
