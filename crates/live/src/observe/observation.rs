//! The state of a release at one time, as plain data.

mod kube_node;
mod restore_marks;
mod stopped;

use std::collections::BTreeSet;

use k8s_openapi::jiff::Timestamp;
use serde::Serialize;

use crate::connect::commands::Commands;
use crate::connect::rqlite::NodeState;
use crate::error::{Error, Result};
use crate::observe::job_room::JobRoom;

pub(crate) use kube_node::{Health, KubeNode, Reach};
pub(crate) use restore_marks::{
    REPLICAS_BEFORE_RESTORE, SCALED_IN_FROM, has_begun_load, replicas_before_restore, scaled_in_from,
};

/// The annotation of the voters' StatefulSet while `recover` works. Its value is the pod that is being repaired.
pub(crate) const RECOVERING: &str = "rqchart/recovering";
/// The annotation of the voters' StatefulSet that names a pod whose rows have differed again right after its rebuild.
pub(crate) const DIFFERS_AGAIN: &str = "rqchart/differs-again";
/// The annotation of the voters' StatefulSet that lists the repairs after which a database was still damaged, with commas.
pub(crate) const FAILED_REPAIRS: &str = "rqchart/failed-repairs";

/// Pods are asked at slightly different times, so a small lag is normal while clients write.
pub(crate) const MAX_LAG: u64 = 1000;

#[derive(Debug, Clone, Default)]
pub(crate) struct Observation {
    /// The voters first.
    pub(crate) sets: Vec<SeenSet>,
    /// In the order of their sets and ordinals: the pods that should exist, and those that still do.
    pub(crate) pods: Vec<SeenPod>,
    /// The pods that a scale-in has deleted, and whose claims still have a volume.
    pub(crate) kept_claims: Vec<String>,
    /// Whether `kube_nodes` has all nodes of Kubernetes. Only a detailed observation reads them, if RBAC allows it.
    pub(crate) knows_kube_nodes: bool,
    pub(crate) kube_nodes: Vec<KubeNode>,
    /// Whether no pod could be asked, because a Secret with users or certificates is missing, damaged or not yet in the pods.
    pub(crate) lacks_credentials: bool,
    /// The scheduled backup that a new release waits for. Only `status` reads it.
    pub(crate) awaited_backup: Option<String>,
    pub(crate) commands: Commands,
    pub(crate) time: Timestamp,
}

#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(crate) struct SeenSet {
    pub(crate) name: String,
    pub(crate) replicas: u32,
    /// The name of the container that runs rqlited.
    pub(crate) container: String,
    /// The names of the variables of `extraEnv`.
    pub(crate) extra_variables: Vec<String>,
    /// `rqlite.database.maxReadOnlyConnections`.
    pub(crate) read_connections: Option<u64>,
    /// Whether Kubernetes updates all pods by itself.
    pub(crate) updates_all: bool,
    /// Whether it creates a pod only when all earlier ones are Ready.
    pub(crate) is_ordered: bool,
    /// Whether the database is on a claim, and not in the pod.
    pub(crate) has_claims: bool,
    /// Whether it has no pods because of the setting `paused`.
    pub(crate) is_paused: bool,
    /// The number of replicas that an unfinished restore returns to.
    pub(crate) replicas_before_restore: Option<u32>,
    /// Whether that restore may have loaded or deleted data.
    pub(crate) has_begun_load: bool,
    pub(crate) recovering: Option<String>,
    pub(crate) differs_again: Option<String>,
    pub(crate) failed_repairs: BTreeSet<String>,
}

impl SeenSet {
    /// Returns the number of replicas that it has when no restore has scaled it in.
    pub(crate) fn usual_replicas(&self) -> u32 {
        self.replicas_before_restore.unwrap_or(self.replicas)
    }
}

#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(crate) struct SeenPod {
    pub(crate) name: String,
    /// The name of its StatefulSet.
    pub(crate) set: String,
    /// Whether the chart starts it as a voter.
    pub(crate) may_vote: bool,
    /// Whether its StatefulSet asks for it.
    pub(crate) is_wanted: bool,
    pub(crate) phase: Phase,
    /// Why it isn't Ready.
    pub(crate) unready: Option<String>,
    pub(crate) is_unschedulable: bool,
    pub(crate) is_terminating: bool,
    /// Whether it is still there well after its grace period.
    pub(crate) is_stuck_terminating: bool,
    /// Whether its containers won't start again, as after an eviction by its kubelet.
    pub(crate) has_ended: bool,
    /// Whether the control plane has marked it because its node isn't Ready.
    pub(crate) has_lost_its_kubelet: bool,
    /// Whether the API server couldn't forward a port to it.
    pub(crate) is_unreachable: bool,
    /// Only a detailed observation finds it.
    pub(crate) fault: Option<Fault>,
    /// Whether rqlited has provably never opened a database on its volume. Only a detailed observation finds it.
    pub(crate) has_never_started: bool,
    /// The nodes that the scheduler may choose for a new pod in its place, whatever its volumes.
    pub(crate) allowed_nodes: BTreeSet<String>,
    /// Whether it has the newest template of its StatefulSet.
    pub(crate) is_updated: bool,
    pub(crate) uid: String,
    pub(crate) restarts: u64,
    pub(crate) node: Option<String>,
    pub(crate) zone: Option<String>,
    pub(crate) memory_limit: Option<u64>,
    /// Its limit of ephemeral storage.
    pub(crate) local_disk_limit: Option<u64>,
    pub(crate) local_disk_request: Option<u64>,
    /// Whether rqlited's threads have stacks for deep SQL.
    pub(crate) has_large_stacks: bool,
    /// Whether another container comes before that of rqlited, as the proxy of a service mesh can.
    pub(crate) has_other_first_container: bool,
    pub(crate) checks_foreign_keys: bool,
    /// Whether rqlited runs `PRAGMA optimize` by itself.
    pub(crate) optimizes: bool,
    /// Whether its disk may have data, as far as Kubernetes knows.
    pub(crate) has_volume: bool,
    /// The claim for its database.
    pub(crate) claim: Option<Claim>,
    pub(crate) other_claims: Vec<Claim>,
    /// The size that Kubernetes has given the volume of its database.
    pub(crate) volume_bytes: Option<u64>,
    pub(crate) disk: Option<Disk>,
    /// rqlited's answer.
    pub(crate) state: Option<NodeState>,
    /// Why there is none, although its container runs.
    pub(crate) silence: Option<String>,
    /// Whether it refuses rqchart's login, or rqchart has none for it. That says nothing about its health.
    pub(crate) lacks_login: bool,
    /// How many snapshots it has failed to store. Only a detailed observation asks, and only a member that may need one.
    pub(crate) failed_snapshots: u64,
    /// Whether its snapshot is beyond the leader's log, as after other volumes have returned to an earlier state.
    pub(crate) is_ahead_of_leader: bool,
    /// The folders on its volume with earlier data. Only `status` reads them.
    pub(crate) set_aside: Vec<String>,
    /// The leader that it knows, if it tells that but not its state. rqlited's `/status` waits for a running write.
    pub(crate) leader_while_busy: Option<String>,
}

/// How far a pod has come.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Phase {
    #[default]
    Missing,
    /// It has no node, or its container hasn't started yet.
    Pending,
    /// Its container has exited, or can't be started.
    Failing,
    Running,
    /// It is being deleted, and its container has exited.
    Stopping,
}

/// Why a pod doesn't run, from its events, its log or its disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fault {
    /// With the text of the event.
    NotAttached(String),
    FullDisk,
    /// rqlited exits with these last words while it opens its Raft log, its snapshots or its database.
    CannotOpenData(String),
    /// rqlited has exited lately because a stored snapshot is damaged. It runs again, because it needs none to start.
    DamagedSnapshot,
    /// The SQL for the first start fails, with this message.
    InitSql(String),
    /// The same for the backup of `restore`.
    Restore(String),
    /// It was OOMKilled lately, and may work again. With the size of its database, if its log has that.
    OutOfMemory {
        database_bytes: Option<u64>,
    },
    /// rqlited has overflowed the stack of a thread, and may work again.
    StackOverflow,
    /// The liveness probe has found rqlited deadlocked lately.
    Deadlock {
        /// Whether a new container has started since.
        is_over: bool,
    },
    /// It downloads or loads a backup before a new cluster starts. The text follows "it is".
    Transfer(String),
    /// Kubernetes can't start it, with this reason and message.
    Blocked(String),
    /// A container exits with these lines. `None` is that of rqlited.
    Exits {
        container: Option<String>,
        lines: Vec<String>,
    },
}

/// A PersistentVolumeClaim (PVC) from a template of a StatefulSet.
#[derive(Debug, Clone, Default)]
pub(crate) struct Claim {
    pub(crate) name: String,
    /// Its size and that of its template, if it is smaller.
    pub(crate) too_small: Option<(String, String)>,
    /// Whether a provisioner has made its volume, and would make another one.
    pub(crate) is_provisioned: bool,
    pub(crate) is_deleted: bool,
    pub(crate) uid: String,
    pub(crate) volume: Option<String>,
    pub(crate) class: Option<String>,
    pub(crate) reach: Reach,
}

/// The file system of a pod's database.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Disk {
    /// Its size.
    pub total_bytes: u64,
    /// What rqlited can still use.
    pub free_bytes: u64,
}

impl Disk {
    /// Returns how much of it is used, from 0 to 100.
    pub fn used_percent(self) -> u64 {
        100_u64.saturating_sub(self.free_bytes.saturating_mul(100).checked_div(self.total_bytes).unwrap_or(100))
    }
}

/// The backups of a release.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Backups {
    /// Whether `backup.automatic` is on.
    pub uploads: bool,
    /// The newest upload of a running node. Nodes forget it when they restart.
    pub last_upload: Option<Timestamp>,
    /// The CronJob of `backup.scheduled`.
    pub cron_job: Option<String>,
    /// When its last successful job has ended. `None` also if that backup has gone with its claim.
    pub last_copy: Option<Timestamp>,
    /// Whether its last job has failed.
    pub has_failed: bool,
    /// Whether it is suspended.
    pub is_suspended: bool,
    #[serde(skip)]
    pub(crate) room: Option<JobRoom>,
    #[serde(skip)]
    pub(crate) faults: Vec<BackupFault>,
}

/// Why backups don't work. Causes come before their effects.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum BackupFault {
    /// The claim for backups is gone. If it exists, it is being deleted.
    Claim {
        name: String,
        exists: bool,
    },
    /// A Secret lacks these keys. Without any, it doesn't exist.
    Secret {
        name: String,
        keys: Vec<String>,
        is_encryption_key: bool,
    },
    /// The last job had no room on its volume.
    Full(FullVolume),
    Job {
        cause: Option<String>,
    },
    /// The last job was stopped after `activeDeadlineSeconds`.
    Deadline {
        job: String,
        seconds: u64,
        /// Whether events show that its pod has run. Kubernetes keeps them for an hour.
        has_run: bool,
    },
    /// The job holds this backup, because the database lost data after it.
    Held {
        name: String,
    },
    /// The backups of this other CronJob have the same names in the same store.
    SameNames {
        twin: String,
    },
    /// The CronJob starts no job, perhaps because an earlier one is still running.
    Missed {
        since: Timestamp,
        running: Option<String>,
    },
    /// The leader's uploads fail. The cause begins with their destination.
    Upload {
        pod: String,
        count: u64,
        cause: Option<String>,
    },
}

/// The PVC for backups, when it is full.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct FullVolume {
    pub(crate) name: String,
    pub(crate) bytes: u64,
    pub(crate) keep: u64,
    /// Whether `rqchart apply` is known to manage it.
    pub(crate) is_applied: bool,
    /// Whether its StorageClass is known not to expand volumes.
    pub(crate) is_fixed: bool,
}

/// A certificate that the pods use.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[non_exhaustive]
pub struct Certificate {
    /// When it expires.
    pub expires: Timestamp,
    /// Its Secret.
    pub secret: String,
    /// Its key in the Secret.
    pub key: String,
}

impl Observation {
    /// Returns the command that loads the awaited backup, or else a file.
    pub(crate) fn restore_command(&self) -> String {
        let file = || self.commands.rqchart("restore", "--from FILE");
        self.awaited_backup.as_ref().map_or_else(file, |name| self.commands.restore_copy(name))
    }

    pub(crate) fn has_begun_load(&self) -> bool {
        self.sets.iter().any(|set| set.has_begun_load)
    }

    pub(crate) fn pod(&self, name: &str) -> Option<&SeenPod> {
        self.pods.iter().find(|pod| pod.name == name)
    }

    /// Whether the setting `paused` has stopped the pods.
    pub(crate) fn is_paused(&self) -> bool {
        self.sets.first().is_some_and(|voters| voters.is_paused)
    }

    pub(crate) fn set_of(&self, pod: &SeenPod) -> &SeenSet {
        self.sets.iter().find(|set| set.name == pod.set).expect("pods are found by their set")
    }

    /// Returns the command that prints the log of a pod's rqlited. kubectl would take the first container.
    pub(crate) fn log_command(&self, pod: &str) -> String {
        let container =
            self.pod(pod).filter(|pod| pod.has_other_first_container).map(|pod| &self.set_of(pod).container);
        self.commands.kubectl(&format!("logs {pod}{}", container.map_or_default(|name| format!(" -c {name}"))))
    }

    /// Returns the pod of a release that has no other disk, if rqlited can't open its data.
    pub(crate) fn only_pod_if_damaged(&self) -> Option<&SeenPod> {
        self.pods.first().filter(|pod| self.pods.len() == 1 && self.kept_claims.is_empty() && pod.cannot_open_data())
    }

    /// Returns the pods that have answered.
    pub(crate) fn states(&self) -> impl Iterator<Item = (&SeenPod, &NodeState)> {
        self.pods.iter().filter_map(|pod| Some((pod, pod.state.as_ref()?)))
    }

    pub(crate) fn leaders(&self) -> impl Iterator<Item = (&SeenPod, &NodeState)> {
        self.states().filter(|(_, state)| state.is_leader)
    }

    /// Returns the leader, if there is exactly one.
    pub(crate) fn leader(&self) -> Option<(&SeenPod, &NodeState)> {
        self.leaders().next().filter(|_| self.leaders().count() == 1)
    }

    /// Fails if the leadership has moved away from a pod.
    pub(crate) fn check_leader_is(&self, pod: &str) -> Result<()> {
        self.leader().filter(|(leader, _)| leader.name == pod).map(drop).ok_or_else(Error::cluster_changed)
    }

    /// Returns the leader and the members that follow it.
    pub(crate) fn in_contact(&self) -> impl Iterator<Item = (&SeenPod, &NodeState)> {
        let leader = self.leader().map(|(_, state)| state);
        self.states().filter(move |(pod, state)| {
            let known = leader.zip(state.leader.as_ref());
            known.is_some_and(|(leader, known)| known.address == leader.address && leader.member(&pod.name).is_some())
        })
    }

    pub(crate) fn is_in_contact(&self, pod: &str) -> bool {
        self.in_contact().any(|(other, _)| other.name == pod)
    }

    /// Whether a member follows the leader, but lacks so much of its log that it can't confirm a write.
    pub(crate) fn is_behind(&self, pod: &SeenPod) -> bool {
        let Some(((_, leader), state)) = self.leader().zip(pod.state.as_ref()) else { return false };
        let lacks_log = !state.has_data() || state.last_entry.1 + MAX_LAG < leader.snapshot_index;
        self.is_in_contact(&pod.name) && (lacks_log || pod.cannot_store_snapshot())
    }

    /// Whether a member counts for the quorum now, so that another one can fail.
    pub(crate) fn can_stand_in(&self, pod: &str) -> bool {
        self.is_in_contact(pod) && self.pod(pod).is_some_and(|pod| !self.is_behind(pod) && !pod.is_ahead_of_leader)
    }

    /// Returns a member that has refused the leader's snapshot, and so can't catch up.
    pub(crate) fn stuck_member(&self) -> Option<&SeenPod> {
        self.pods.iter().find(|pod| pod.cannot_store_snapshot())
    }

    /// Returns how many more voters may fail before writes stop. `None` without a leader.
    pub(crate) fn margin(&self) -> Option<usize> {
        let (_, leader) = self.leader()?;
        Some(self.working_voters()?.0.saturating_sub(leader.majority()))
    }

    /// Returns how many of the leader's voters work, and how many it has.
    pub(crate) fn working_voters(&self) -> Option<(usize, usize)> {
        let (_, leader) = self.leader()?;
        Some((leader.voters().filter(|voter| self.can_stand_in(&voter.id)).count(), leader.voters().count()))
    }

    /// Returns how many of the leader's committed entries a pod with data hasn't applied.
    pub(crate) fn lag(&self, pod: &SeenPod) -> Option<u64> {
        let ((_, leader), state) = self.leader().zip(pod.state.as_ref().filter(|state| state.has_data()))?;
        Some(leader.commit_index.saturating_sub(state.applied_index))
    }

    /// Fails for the first of some pods that should be a Ready member and isn't, with the reason.
    pub(crate) fn check_joined(&self, is_needed: impl Fn(&SeenPod) -> bool) -> Result<()> {
        let is_absent = |pod: &&SeenPod| pod.is_wanted && (pod.unready.is_some() || !self.can_stand_in(&pod.name));
        let first = self.pods.iter().filter(is_absent).find(|pod| is_needed(pod));
        first.map_or(Ok(()), |pod| Err(Error::failed(format!("{} hasn't joined: {}", pod.name, pod.trouble()))))
    }
}

impl SeenPod {
    pub(crate) fn claims(&self) -> impl Iterator<Item = &Claim> {
        self.claim.iter().chain(&self.other_claims)
    }

    /// Whether the claim for its database is deleted, and only waits for the pod to stop.
    pub(crate) fn is_losing_disk(&self) -> bool {
        self.claim.as_ref().is_some_and(|claim| claim.is_deleted)
    }

    /// Whether it works as far as Kubernetes knows, but rqchart can't ask it.
    pub(crate) fn is_ready_without_login(&self) -> bool {
        self.lacks_login && self.unready.is_none()
    }

    /// Whether it has a volume on which a container has run.
    pub(crate) fn may_have_files(&self) -> bool {
        self.has_volume && !(self.has_never_started && self.phase == Phase::Pending)
    }

    pub(crate) fn is_crash_looping(&self) -> bool {
        self.phase == Phase::Failing && self.restarts > 0 || self.cannot_open_data()
    }

    /// Whether rqlited exits while it opens its data.
    pub(crate) fn cannot_open_data(&self) -> bool {
        matches!(self.fault, Some(Fault::CannotOpenData(_)))
    }

    /// Whether it applies no write of the leader, and won't do so by itself.
    pub(crate) fn needs_repair(&self) -> bool {
        self.cannot_open_data() || self.is_ahead_of_leader
    }

    /// Whether it has failed to store the leader's snapshot, which it needs to catch up.
    pub(crate) fn cannot_store_snapshot(&self) -> bool {
        self.failed_snapshots > 0
    }

    pub(crate) fn has_data(&self) -> bool {
        self.state.as_ref().is_some_and(NodeState::has_data)
    }

    /// Returns the best explanation of why it isn't a working member.
    pub(crate) fn trouble(&self) -> &str {
        match &self.state {
            Some(_) if self.cannot_store_snapshot() => "it can't store the snapshot that the leader sends",
            Some(_) if self.is_ahead_of_leader => "its snapshot is beyond the leader's log",
            Some(state) if !state.has_data() && state.leader.is_some() => {
                "it has no data yet, and waits for the leader's"
            }
            Some(state) if !state.has_data() => "it has no data, and waits for a leader",
            Some(state) if state.leader.is_none() => "it knows no leader",
            None if self.leader_while_busy.is_some() => "it is busy, as during a long write",
            None if self.has_lost_its_kubelet => "its node is down",
            None if self.fault == Some(Fault::FullDisk) => "its disk is full",
            None if matches!(self.fault, Some(Fault::NotAttached(_))) => "its disk isn't attached yet",
            _ => {
                self.silence.as_deref().or(self.unready.as_deref()).unwrap_or("the leader doesn't list it as a member")
            }
        }
    }
}

#[cfg(test)]
pub(crate) mod examples;
