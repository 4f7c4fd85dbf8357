//! Finds the state of each pod's copy of the database, and how their rows differ.

use futures_util::future::join_all;

use crate::connect::release::Release;
use crate::error::Result;
use crate::observe::gather::LiveObservation;
use crate::observe::integrity::Integrity;
use crate::observe::observation::{Fault, Observation, SeenPod};
use crate::observe::rows::{Groups, Pairs};
use crate::observe::stored_snapshot::Snapshot;

/// What is known about the copies of all pods, as plain data.
#[derive(Debug, Clone, Default)]
pub(crate) struct Copies {
    /// One for each pod that should exist.
    pub(crate) pods: Vec<SeenCopy>,
    /// The pods that were compared. Each comparison was at one log index.
    pub(crate) groups: Groups,
    /// Whether `backup.scheduled` has made a backup. It is only read if all copies are damaged.
    pub(crate) has_scheduled_backup: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct SeenCopy {
    pub(crate) pod: String,
    /// A pod that can't open its data counts as damaged, whatever its database file has.
    pub(crate) database: Integrity,
    pub(crate) snapshot: Snapshot,
    /// Why its rows weren't compared.
    pub(crate) not_compared: Option<String>,
}

impl SeenCopy {
    fn unchecked(pod: &SeenPod) -> Self {
        let database = if pod.cannot_open_data() {
            Integrity::Damaged("can't be used: rqlited can't open its data, and exits at every start".to_owned())
        } else {
            Integrity::Unknown(if pod.has_data() { "it wasn't checked" } else { pod.trouble() }.to_owned())
        };
        let snapshot = match pod.fault {
            Some(Fault::DamagedSnapshot) => Snapshot::Checked(Integrity::Damaged("has made rqlited exit".to_owned())),
            _ => Snapshot::Unchecked,
        };
        Self { pod: pod.name.clone(), database, snapshot, not_compared: Some(pod.trouble().to_owned()) }
    }
}

impl Copies {
    /// Returns what is known without reading a database.
    pub(crate) fn unchecked(seen: &Observation) -> Self {
        Self {
            pods: seen.pods.iter().filter(|pod| pod.is_wanted).map(SeenCopy::unchecked).collect(),
            ..Self::default()
        }
    }

    pub(crate) fn get(&self, pod: &str) -> Option<&SeenCopy> {
        self.pods.iter().find(|copy| copy.pod == pod)
    }

    /// Lets each pod with data check its own database. That downloads nothing.
    pub(crate) async fn ask_pods(current: &LiveObservation) -> Self {
        let mut copies = Self::unchecked(&current.seen);
        let ask = |copy: &mut SeenCopy| {
            let node = current.node_with_data(&copy.pod);
            async move { Some(Integrity::ask(node?).await) }
        };
        let answers = join_all(copies.pods.iter_mut().map(ask).collect::<Vec<_>>()).await;
        for (copy, answer) in copies.pods.iter_mut().zip(answers) {
            if let Some(answer) = answer {
                copy.database = answer;
            }
        }
        copies
    }
}

impl Release {
    /// Checks each database, and with a leader compares their rows. The stored snapshots stay unchecked.
    ///
    /// Fails if no user may take backups.
    pub(crate) async fn read_copies(&self, current: &LiveObservation) -> Result<Copies> {
        if let Ok((leader, _)) = current.leader() {
            leader.access.login("backup")?;
        }
        self.options.step("Checking the database of each pod");
        // A check is a long read, which prevents the snapshot that a comparison begins with. So they don't overlap.
        let mut copies = Copies::ask_pods(current).await;
        let mut pairs = Pairs::new(current);
        Box::pin(self.compare_copies(&current.seen, &mut copies, &mut pairs)).await;
        for copy in &mut copies.pods {
            let Some(node) = current.node_with_data(&copy.pod) else { continue };
            if copy.database.is_unknown()
                && let Err(error) = Box::pin(pairs.check(&copy.pod)).await
            {
                copy.database = Integrity::Unknown(error.reason().to_owned());
            }
            if let Some(finding) = pairs.finding(&copy.pod) {
                copy.database = finding.judge(node.has_extensions, Some(&copy.database));
            }
        }
        if copies.pods.iter().all(|copy| copy.database.is_damaged()) {
            copies.has_scheduled_backup =
                Box::pin(self.scheduled_backups()).await.is_ok_and(|backups| backups.last_copy.is_some());
        }
        Ok(copies)
    }

    async fn compare_copies(&self, seen: &Observation, copies: &mut Copies, pairs: &mut Pairs<'_>) {
        let Some((leader, _)) = seen.leader() else { return };
        let Copies { pods, groups, .. } = copies;
        // A member that can't catch up never has the index of the others.
        let can_compare =
            |pod: &SeenPod| seen.is_in_contact(&pod.name) && pod.has_data() && !pod.cannot_store_snapshot();
        let mut members: Vec<_> = pods.iter_mut().filter(|copy| seen.pod(&copy.pod).is_some_and(can_compare)).collect();
        // Each pod is compared with the first, and a damaged one may be unable to send a backup.
        members.sort_by_key(|copy| (copy.database.is_damaged(), copy.pod != leader.name));
        for copy in members {
            let samples = groups.samples();
            if !samples.is_empty() {
                self.options.step(&format!("Comparing the rows of {}", copy.pod));
            }
            let added = pairs.compare_with_each(&copy.pod, samples).await.map(|gaps| groups.add(&copy.pod, gaps));
            copy.not_compared = added.err().map(|error| error.to_string());
        }
    }
}
