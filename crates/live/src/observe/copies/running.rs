//! Checks and compares the databases of the pods that run. No pod takes a snapshot before its database is known to be intact.

use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::join_all;

use super::{Copies, SeenCopy};
use crate::connect::release::Release;
use crate::connect::rqlite::Node;
use crate::error::{Error, Result};
use crate::observe::backup_file::temporary;
use crate::observe::content::Examined;
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::integrity::Integrity;
use crate::observe::observation::{Observation, SeenPod};
use crate::observe::rows::{Gap, Pairs};
use crate::observe::stored_snapshot::Compare;

/// How long a download is tried again.
const RETRIES: Duration = Duration::from_secs(10);

/// What a pod finds out by itself.
struct SelfCheck {
    database: Integrity,
    deleted_files: Vec<String>,
    differs_from_snapshot: bool,
}

impl SelfCheck {
    async fn run(node: &Node) -> Self {
        let folder = Folder::beside(node);
        let (database, deleted_files, differs_from_snapshot) =
            tokio::join!(Integrity::ask(node), folder.deleted_files(), folder.differs_from_snapshot());
        Self { database, deleted_files: deleted_files.unwrap_or_default(), differs_from_snapshot }
    }
}

impl Release {
    /// Checks the database of each pod that has data, and with a leader compares their rows.
    ///
    /// Fails if there is a leader, and no user may take backups.
    pub(crate) async fn read_copies(&self, current: &LiveObservation) -> Result<Copies> {
        if let Ok((leader, _)) = current.leader() {
            leader.access.login("backup")?;
        }
        self.options.step("Checking the database of each pod");
        let mut copies = Copies::unchecked(&current.seen);
        let nodes: Vec<_> = copies.pods.iter().filter_map(|copy| current.node_with_data(&copy.pod)).collect();
        // A check is a long read, which prevents the snapshot that a comparison begins with. So they don't overlap.
        let checks = join_all(nodes.iter().map(|node| SelfCheck::run(node).boxed()).collect::<Vec<_>>()).await;
        for (node, check) in nodes.into_iter().zip(checks) {
            let copy = copies.get_mut(&node.pod).expect("the nodes come from these copies");
            let is_ahead = current.seen.pod(&node.pod).is_some_and(|pod| pod.is_ahead_of_leader);
            self.confirm(node, copy, check, is_ahead).boxed().await;
        }
        self.compare_intact(current, &mut copies).boxed().await;
        self.compare_others(current, &mut copies).boxed().await;
        Ok(copies)
    }

    /// Downloads the database of a pod unless it has found itself intact. A pod's own finding can be a false alarm.
    async fn confirm(&self, node: &Node, copy: &mut SeenCopy, check: SelfCheck, needs_rows: bool) {
        copy.database = check.database;
        if needs_rows || !copy.database.is_intact() {
            self.read_database(node, copy).await;
        }
        for name in check.deleted_files {
            if name == "raft.db" {
                copy.log = Some(Integrity::Damaged("was deleted while rqlited uses it".to_owned()));
            } else {
                copy.database = Integrity::Damaged(format!("has lost its file {name}, which rqlited still uses"));
            }
        }
        if check.differs_from_snapshot && copy.database.is_intact() {
            copy.add_snapshot(self.check_snapshot(&Folder::beside(node), Compare::AsItIs(node)).await);
        }
        if !copy.database.is_intact() {
            self.count_rows(node, copy).await;
        }
    }

    /// Notes the rows of a database, unless that was tried. Its state stays as it is.
    pub(crate) async fn count_rows(&self, node: &Node, copy: &mut SeenCopy) {
        if !copy.is_downloaded {
            let known = copy.database.clone();
            self.read_database(node, copy).await;
            copy.database = known;
        }
    }

    /// Downloads a database without a snapshot, and judges it together with the result of the pod's own check.
    async fn read_database(&self, node: &Node, copy: &mut SeenCopy) {
        copy.is_downloaded = true;
        let download = || async {
            let file = temporary()?;
            self.download_copy(node, &node.state().await?, false, file.path()).await?;
            let examined = Examined::read_to_compare(file.path(), &format!("the backup of {}", node.pod)).await?;
            Ok::<_, Error>((file, examined))
        };
        let in_pod = copy.database.clone();
        match self.options.retry_while_busy(RETRIES, download).await {
            Ok((file, examined)) => copy.add_download(file.path(), examined, node.has_extensions, Some(&in_pod)).await,
            Err(error) if error.is_damage() && in_pod.is_damaged() => {}
            Err(error) if error.is_damage() => copy.database = Integrity::Damaged(format!("can't be copied: {error}")),
            Err(error) => {
                let suspicion =
                    in_pod.damage().map_or_default(|evidence| format!("rqlited says that it {evidence}, but "));
                copy.database = Integrity::Unknown(format!("{suspicion}its download has failed: {}", error.reason()));
            }
        }
    }

    /// Checks the Raft log of a pod that runs. A copy of that log is only consistent if nothing is written meanwhile.
    pub(crate) async fn check_running_log(&self, node: &Node) -> Integrity {
        let last_entry = || async { node.state().await.ok().map(|state| state.last_entry) };
        let before = last_entry().await;
        let log = self.check_log_in(&Folder::beside(node)).await;
        if log.is_damaged() && last_entry().await != before {
            return Integrity::Unknown("it changes while it is read".to_owned());
        }
        log
    }

    /// Compares the intact databases at one log index.
    async fn compare_intact(&self, current: &LiveObservation, Copies { pods, groups, .. }: &mut Copies) {
        let Some((leader, _)) = current.seen.leader() else { return };
        let mut members: Vec<_> = pods.iter_mut().filter(|copy| can_align(&current.seen, copy)).collect();
        members.sort_by_key(|copy| copy.pod != leader.name);
        let mut pairs = Pairs::new(current);
        for copy in members {
            let samples = groups.samples();
            if !samples.is_empty() {
                self.options.step(&format!("Comparing the rows of {}", copy.pod));
            }
            let added = pairs.compare_with_each(&copy.pod, samples).await.map(|gaps| groups.add(&copy.pod, gaps));
            copy.not_compared = added.err().map(|error| error.to_string());
        }
        // A pod's own check can have read old pages from its cache.
        for copy in pods {
            if let Some(finding) = pairs.finding(&copy.pod) {
                copy.database = finding.judge(self.has_extensions(), Some(&copy.database));
            }
        }
    }

    /// Compares the downloads of the other databases with later downloads of the intact ones. So new rows can't make a damaged
    /// database look larger.
    async fn compare_others(&self, current: &LiveObservation, copies: &mut Copies) {
        let is_left = |copy: &&SeenCopy| copy.content.is_some() && !can_align(&current.seen, copy);
        let left = copies.pods.iter().filter(is_left).filter(|copy| !copies.groups.contains(&copy.pod));
        let left: Vec<_> = left.filter(|copy| current.seen.is_in_contact(&copy.pod)).map(|it| it.pod.clone()).collect();
        if left.is_empty() {
            return;
        }
        for sample in copies.groups.samples() {
            if let Some((copy, node)) = copies.get_mut(&sample).zip(current.node(&sample).ok()) {
                copy.is_downloaded = false;
                self.count_rows(node, copy).await;
            }
        }
        for pod in left {
            add_to_groups(copies, &pod);
        }
    }
}

/// Whether a pod may take the snapshots of a comparison, and can have the same log index as the others.
fn can_align(seen: &Observation, copy: &SeenCopy) -> bool {
    let follows = |pod: &SeenPod| pod.has_data() && !pod.cannot_store_snapshot() && !pod.is_ahead_of_leader;
    copy.database.is_intact() && seen.is_in_contact(&copy.pod) && seen.pod(&copy.pod).is_some_and(follows)
}

/// Does nothing unless the pod and a sample of each group were downloaded.
fn add_to_groups(copies: &mut Copies, pod: &str) -> Option<()> {
    let content = |pod: &str| copies.get(pod)?.content.as_ref();
    let (own, samples) = (content(pod)?, copies.groups.samples());
    let others = samples.iter().map(|sample| content(sample)).collect::<Option<Vec<_>>>()?;
    let gaps: Vec<_> = others.into_iter().map_while(|other| Gap::between(own, other)).collect();
    let copy = copies.get_mut(pod)?;
    // Clients may have written between the downloads, so only equal rows prove something.
    if copy.database.is_unknown() && !samples.is_empty() && gaps.len() == samples.len() {
        copy.not_compared = Some("its database isn't known to be intact".to_owned());
        return None;
    }
    copy.not_compared = None;
    copies.groups.add(pod, gaps);
    Some(())
}
