//! Decides what is wrong with a release, and what to do next.

pub(crate) mod access;
pub(crate) mod application;
mod backups;
mod capacity;
pub(crate) mod certificates;
mod copies;
mod crashes;
mod disks;
mod kube_nodes;
pub(crate) mod logins;
mod memory;
pub(crate) mod neighbours;
pub(crate) mod objects;
pub(crate) mod old_upload;
mod pods;
pub(crate) mod restarts;
mod schema;
mod snapshots;
mod start;
mod statistics;
pub(crate) mod workloads;

use std::collections::BTreeSet;

use rqchart_core::internal::rqlited::{BUGS, Remedy, Version};
use serde::{Deserialize, Serialize};

use crate::connect::commands::Commands;
use crate::error::Error;
use crate::judge::outage::{self, Outage};
use crate::observe::observation::{Backups, MAX_LAG, Observation, Phase, SeenPod, SeenSet};

/// Something that is wrong with a release.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Problem {
    /// Its kind.
    pub id: ProblemKind,
    /// Whether the release is unhealthy because of it. Otherwise it is a warning.
    pub is_error: bool,
    /// Whether it says that the application's workloads couldn't be read.
    #[serde(skip)]
    #[doc(hidden)]
    pub hides_workloads: bool,
    /// What is wrong, and why.
    pub message: String,
    /// The next command, or what else to do.
    pub next: String,
    /// The command to run instead if the node or zone won't return, which only a person knows. It can give up a disk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub if_lost: Option<String>,
    /// The Kubernetes node that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// The Secret that is missing or was changed.
    #[serde(skip)]
    pub(crate) secret: Option<String>,
}

/// The kind of a [`Problem`]. `rqchart explain ID` explains each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
#[expect(missing_docs, reason = "the texts are in crates/cli/src/ids/problems.rs")]
pub enum ProblemKind {
    Stopped,
    NoLeader,
    QuorumLost,
    ScaledInTooFast,
    DisksLost,
    VolumesMoved,
    #[doc(alias = "split brain")]
    TwoClusters,
    PodPending,
    #[doc(alias = "CrashLoopBackOff")]
    PodFailing,
    PodNotReady,
    MemberWithoutPod,
    UpdateStopped,
    DiskNearlyFull,
    CertificateExpired,
    UnfinishedRestore,
    UnfinishedRecovery,
    UpdateHeld,
    Lagging,
    ClaimsTooSmall,
    OneNode,
    KnownBugs,
    BackupFailed,
    BackupSuspended,
    CertificateExpires,
    NotChecked,
    NodeDown,
    NodeSilent,
    NodeCordoned,
    NodePressure,
    VolumeUnreachable,
    VolumeNotAttached,
    DataDamaged,
    ClaimDeleted,
    OneZone,
    LeaderSilent,
    Busy,
    InitSqlFailed,
    BackupDisk,
    UnfinishedRevision,
    BackupMissed,
    BackupClaimLost,
    BackupSecretMissing,
    UploadFailed,
    DatabaseLarge,
    RaftLogLarge,
    RandomInSchema,
    BackupHeld,
    BackupVolumeFull,
    #[doc(alias = "OOMKilled")]
    OutOfMemory,
    StartFailed,
    RestoreFailed,
    ObjectMissing,
    ObjectChanged,
    RestartNeeded,
    UploadKept,
    UploadNotKept,
    CertificateInvalid,
    CaReplaced,
    CertificatePending,
    ClientsLockedOut,
    TransactionOpen,
    CpuThrottled,
    ElectionsRepeated,
    #[doc(alias = "SIGSEGV")]
    StackOverflow,
    Deadlock,
    Downloading,
    ServiceShared,
    ForeignAddress,
    BackupNamesShared,
    ApplicationFailing,
    SnapshotsBlocked,
    RowsDiffer,
    CannotCatchUp,
    LoginRefused,
    HelmRecordLeft,
    UnsafeSetting,
    IncompleteUser,
    ForeignKeysDiffer,
    StatisticsDiffer,
    UploadsHeld,
    AheadOfLeader,
    DataSetAside,
}

impl Problem {
    fn error(id: ProblemKind, message: String, next: String) -> Self {
        Self { id, is_error: true, hides_workloads: false, message, next, if_lost: None, node: None, secret: None }
    }

    pub(crate) fn warning(id: ProblemKind, message: String, next: String) -> Self {
        Self { is_error: false, ..Self::error(id, message, next) }
    }

    pub(crate) fn hiding_workloads(self) -> Self {
        Self { hides_workloads: true, ..self }
    }

    /// Returns its place in the list. Backups come last among the errors, because they also fail for each of the others.
    pub(crate) fn rank(&self) -> (bool, bool) {
        (!self.is_error, self.is_error && backups::ERRORS.contains(&self.id))
    }

    fn about(self, node: &str) -> Self {
        Self { node: Some(node.to_owned()), ..self }
    }

    /// Takes the advice of its cause, if that is known.
    fn caused_by(self, cause: Option<&Self>) -> Self {
        match cause {
            Some(cause) => Self { id: self.id, message: self.message, ..cause.clone() },
            None => self,
        }
    }

    pub(crate) fn not_checked(subject: &str, error: &Error) -> Self {
        let message = format!("{subject} weren't checked: {}", error.reason());
        Self::warning(ProblemKind::NotChecked, message, error.advice().unwrap_or_else(|| "try again".to_owned()))
    }
}

/// Returns all problems. Errors come first, and causes before their effects.
pub(crate) fn find(seen: &Observation, backups: &Backups) -> Vec<Problem> {
    if seen.is_paused() {
        return Vec::new();
    }
    let causes = pods::causes(seen);
    // Unfinished work needs the nodes and room on the disks.
    let mut problems = [causes.clone(), unfinished_work(seen)].concat();
    problems.extend(seen.pods.iter().filter_map(|pod| copies::damaged_snapshot(seen, pod)));
    problems.extend(seen.pods.iter().filter_map(|pod| disks::no_room_for_snapshot(seen, pod)));
    // The silence of pods that can't be asked says nothing about the quorum.
    if !seen.lacks_credentials {
        problems.extend(leadership(seen, causes.first()));
        problems.extend(application::busy_pods(seen));
        problems.extend(updates(seen));
        problems.extend(seen.pods.iter().filter_map(|pod| pods::absence(seen, pod)));
    }
    problems.extend(memory::find(seen).into_iter().chain(crashes::find(seen)));
    problems.extend(members_without_pods(seen));
    problems.extend(seen.pods.iter().filter_map(|pod| lag(seen, pod)));
    problems.extend(seen.pods.iter().filter_map(|pod| snapshots::blocked(seen, pod)));
    problems.extend(seen.pods.iter().filter_map(|pod| disks::deleted_claim(seen, pod)));
    problems.extend(seen.pods.iter().filter_map(|pod| kube_nodes::threat(seen, pod)));
    problems.extend(disks::small_claims(seen));
    problems.extend(seen.pods.iter().filter_map(|pod| disks::data_set_aside(seen, pod)));
    problems.extend(backups::find(seen, backups));
    if problems.iter().all(|problem| problem.id != ProblemKind::DiskNearlyFull) {
        problems.extend(capacity::find(seen, backups));
    }
    problems.extend([old_own_address(seen), kube_nodes::single_point(seen), known_bugs(seen)].into_iter().flatten());
    // Several pods can have the same cause.
    let mut distinct = Vec::new();
    for problem in problems {
        if !distinct.contains(&problem) {
            distinct.push(problem);
        }
    }
    distinct.sort_by_key(Problem::rank);
    distinct
}

/// Returns the first known reason why a pod doesn't run.
pub(crate) fn first_cause(seen: &Observation) -> Option<Problem> {
    pods::causes(seen).into_iter().find(|cause| cause.id != ProblemKind::PodPending)
}

fn unfinished_restore(seen: &Observation) -> Option<Problem> {
    let scaled: Vec<_> = seen.sets.iter().filter(|set| set.replicas_before_restore.is_some()).collect();
    let name = &scaled.first()?.name;
    let message = if seen.has_begun_load() {
        format!(
            "a restore has begun to replace the data of {name}, and hasn't finished. Unless it still runs, start it again"
        )
    } else if seen.awaited_backup.is_some() {
        format!("a restore has scaled {name} in, and hasn't finished. Unless it still runs, start it again")
    } else {
        // This also works if Helm or a GitOps tool manages the release.
        let scale = |set: &&SeenSet| {
            seen.commands.kubectl(&format!("scale statefulset/{} --replicas={}", set.name, set.usual_replicas()))
        };
        format!(
            "a restore has scaled {name} in, and has loaded nothing yet. Unless it still runs, start it again. Or keep the present \
             data, and give the restore up: apply the release's values, or run {}",
            scaled.iter().map(scale).collect::<Vec<_>>().join(" && ")
        )
    };
    Some(Problem::error(ProblemKind::UnfinishedRestore, message, seen.restore_command()))
}

fn unfinished_work(seen: &Observation) -> Vec<Problem> {
    let restore = unfinished_restore(seen);
    let recovery = seen.sets.iter().find_map(|set| set.recovering.as_ref()).map(|pod| {
        let message = format!("the repair of {pod} hasn't finished. Unless it still runs, start it again");
        let flag =
            if seen.pod(pod).is_some_and(SeenPod::is_losing_disk) { format!("--rebuild {pod}") } else { String::new() };
        Problem::error(ProblemKind::UnfinishedRecovery, message, seen.commands.rqchart("recover", &flag))
    });
    restore.into_iter().chain(recovery).collect()
}

fn leadership(seen: &Observation, cause: Option<&Problem>) -> Option<Problem> {
    let (commands, voters) = (&seen.commands, seen.sets.first()?);
    let leaders: Vec<_> = seen.leaders().map(|(pod, _)| pod.name.as_str()).collect();
    if leaders.len() > 1 {
        let message =
            format!("{} both lead. If that lasts, they are separate clusters (split brain)", leaders.join(" and "));
        let next = "stop the clients that write, and see rqchart explain two-clusters";
        return Some(Problem::error(ProblemKind::TwoClusters, message, next.to_owned()));
    }
    // A pod that is busy or can't be asked may lead.
    if leaders.len() == 1 || seen.pods.iter().any(|pod| pod.leader_while_busy.is_some() || pod.is_ready_without_login())
    {
        return None;
    }
    let log = seen.log_command(&format!("{}-0", voters.name));
    let (id, message, next) = match outage::explain(seen) {
        Outage::Stopped => {
            (ProblemKind::Stopped, format!("{} has 0 replicas", voters.name), seen.scale_up_command(voters))
        }
        Outage::SilentLeader(pod) => {
            let message = format!("other pods still follow {pod}, which doesn't answer here. Writes may work");
            let next =
                format!("ask again in a minute. If it lasts, repair the kubelet or the network on the node of {pod}");
            (ProblemKind::LeaderSilent, message, next)
        }
        Outage::Forming if cause.is_some() => return None,
        Outage::Forming => (ProblemKind::NoLeader, "no pod has data: they are starting a new cluster".to_owned(), log),
        Outage::NoElection => {
            let message = "a majority of the voters runs, but has elected no leader. If that lasts, they can't reach each other \
                           on port 4002: check network policies, DNS and tls.node";
            (ProblemKind::NoLeader, message.to_owned(), log)
        }
        Outage::Down(pods) => {
            let message = format!(
                "too few voters answer for a quorum. It returns when these start with their data: {}",
                pods.join(", ")
            );
            let first = pods.iter().find_map(|pod| pods::absence(seen, seen.pod(pod)?));
            let next = first.map_or(log, |problem| problem.next);
            return Some(Problem::error(ProblemKind::QuorumLost, message, next).caused_by(cause));
        }
        Outage::ScaledIn(before) => {
            let message = format!("a scale-in has left {} of {before} voters, which is no quorum", voters.replicas);
            let next = commands.kubectl(&format!("scale statefulset/{} --replicas={before}", voters.name));
            (ProblemKind::ScaledInTooFast, message, next)
        }
        Outage::LostDisks(pods) => {
            let message =
                format!("the data of {}, and the other voters are no quorum", outage::describe_loss(seen, &pods));
            let damage = cause.filter(|cause| cause.id == ProblemKind::DataDamaged);
            return Some(
                Problem::error(ProblemKind::DisksLost, message, commands.rqchart("recover", "")).caused_by(damage),
            );
        }
        Outage::Moved(address) => {
            let message =
                format!("the volumes come from another namespace or release: they know a member at {address}");
            (ProblemKind::VolumesMoved, message, commands.rqchart("recover", ""))
        }
    };
    Some(Problem::error(id, message, next))
}

/// A single node runs on a disk from another release even if `owner.sh` can't adopt it.
fn old_own_address(seen: &Observation) -> Option<Problem> {
    let (pod, state) = seen.leader()?;
    let old = &state.member(&pod.name)?.address;
    // Pod, Service and namespace. A shorter name means the pod's own namespace.
    let is_same = old
        .split(['.', ':'])
        .zip(state.address.split(['.', ':']))
        .take(3)
        .all(|(old, new)| old == new || old == "4002");
    let commands = &seen.commands;
    let (log, restart) = (seen.log_command(&pod.name), commands.kubectl(&format!("delete pod {}", pod.name)));
    let message = format!("the cluster lists {} at {old}, so pods that you add would call that address", pod.name);
    let next = format!("correct what {log} | grep adopted names, and restart the pod: {restart}");
    (!is_same).then(|| Problem::warning(ProblemKind::VolumesMoved, message, next))
}

fn updates(seen: &Observation) -> impl Iterator<Item = Problem> {
    seen.sets.iter().filter_map(|set| {
        let pods = || seen.pods.iter().filter(|pod| pod.set == set.name && pod.is_wanted);
        let old = pods().filter(|pod| !pod.is_updated).count();
        let is_stuck = |pod: &&SeenPod| {
            let is_unschedulable = pod.phase == Phase::Pending && pod.node.is_none();
            pod.is_updated
                && pod.unready.is_some()
                && (pod.phase == Phase::Failing || is_unschedulable || pod.phase == Phase::Running && pod.restarts > 0)
        };
        if let Some(pod) = pods().find(is_stuck).filter(|_| old > 0) {
            let message = format!("the update of {} has stopped at {}: {}", set.name, pod.name, pod.trouble());
            let Commands { release, flags } = &seen.commands;
            let next =
                format!("correct the values, and follow: rqchart plan --from-cluster VALUES -r {release} {flags}");
            return Some(Problem::error(ProblemKind::UpdateStopped, message, next));
        }
        (old > 0 && !set.updates_all).then(|| {
            let message =
                format!("{old} pods of {} have an older template: a partition or OnDelete holds them back", set.name);
            let next = "lower updateStrategy.partition, or with OnDelete delete these pods one after the other";
            Problem::warning(ProblemKind::UpdateHeld, message, next.to_owned())
        })
    })
}

fn members_without_pods(seen: &Observation) -> impl Iterator<Item = Problem> {
    let members = seen.leader().into_iter().flat_map(|(_, leader)| &leader.members);
    members.filter(|member| seen.pod(&member.id).is_none()).map(|member| {
        let effect = if member.votes { ", and still counts for the quorum" } else { "" };
        let message = format!("the member {} has no pod{effect}", member.id);
        let next = "wait for membership.grace, or see rqchart explain member-without-pod".to_owned();
        Problem { is_error: member.votes, ..Problem::error(ProblemKind::MemberWithoutPod, message, next) }
    })
}

fn lag(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let lag = seen.lag(pod).filter(|lag| *lag > MAX_LAG)?;
    let next = "if that doesn't shrink, see rqchart explain lagging".to_owned();
    Some(Problem::warning(ProblemKind::Lagging, format!("{} is {lag} log entries behind", pod.name), next))
}

fn known_bugs(seen: &Observation) -> Option<Problem> {
    let versions: BTreeSet<_> = seen.states().filter_map(|(_, state)| Version::from_tag(&state.version)).collect();
    let count =
        |version| BUGS.iter().filter(|bug| bug.affects(version) && matches!(bug.remedy, Remedy::User(_))).count();
    let (count, version) = versions.into_iter().map(|version| (count(version), version)).max()?;
    let message =
        format!("rqlite {version} has known bugs that can affect data; the chart can't prevent {count} of them");
    let next = "rqchart explain known-bugs".to_owned();
    (count > 0).then(|| Problem::warning(ProblemKind::KnownBugs, message, next))
}

#[cfg(test)]
mod tests;
