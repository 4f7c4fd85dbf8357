//! Compares two nodes at the same log index, also while clients write. Their databases must be known to be intact.
//!
//! rqlited can't be asked for a backup at an index. But it takes a snapshot before it sends one, and reports that snapshot's index.
//! So both nodes are asked at about the same time, again and again, and only a pair with one index is hashed or downloaded.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::Gap;
use crate::connect::rqlite::{Connection, Download, Encoding, Node, NodeState};
use crate::error::{Error, Result};
use crate::observe::backup_file::temporary;
use crate::observe::content::{Content, Examined, Finding};
use crate::observe::gather::LiveObservation;
use crate::observe::page_hash::PageHash;

/// How long the nodes are asked for a pair with the same index.
const LIMIT: Duration = Duration::from_mins(1);
/// How much later the node that was behind is asked the next time, in milliseconds.
const STEP: i64 = 7;

pub(crate) struct Pairs<'a> {
    current: &'a LiveObservation,
    /// The last backup of each pod, with its index. Without writes, the first pod's is needed only once.
    known: BTreeMap<String, (u64, Content)>,
    /// The same for hashes.
    hashes: BTreeMap<String, (u64, PageHash)>,
    /// The result of checking each backup.
    findings: BTreeMap<String, Finding>,
    /// For some pods, an earlier one with the same pages.
    twins: BTreeMap<String, String>,
    may_exec: bool,
    encoding: Encoding,
}

impl<'a> Pairs<'a> {
    pub(crate) fn new(current: &'a LiveObservation) -> Self {
        Self {
            current,
            known: BTreeMap::new(),
            hashes: BTreeMap::new(),
            findings: BTreeMap::new(),
            twins: BTreeMap::new(),
            may_exec: true,
            encoding: current.leader().map_or(Encoding::Plain, |(leader, _)| leader.link().first_encoding()),
        }
    }

    /// Returns how a pod differs from each of some others, before the first that is equal.
    pub(crate) async fn compare_with_each(&mut self, pod: &str, others: Vec<String>) -> Result<Vec<Gap>> {
        let mut gaps = Vec::new();
        for other in others {
            let Some(gap) = self.compare(self.current.node(pod)?, self.current.node(&other)?).await? else { break };
            gaps.push(gap);
        }
        Ok(gaps)
    }

    /// Returns the result of checking a pod's pages, if a comparison has downloaded them.
    pub(crate) fn finding(&self, pod: &str) -> Option<&Finding> {
        self.findings.get(pod).or_else(|| self.findings.get(self.twins.get(pod)?))
    }

    async fn compare(&mut self, node: &Node, other: &Node) -> Result<Option<Gap>> {
        if self.may_exec && Box::pin(self.have_same_pages(node, other)).await? {
            self.twins.insert(node.pod.clone(), other.pod.clone());
            return Ok(None);
        }
        if self.compare_once(node, other).await?.is_none() {
            return Ok(None);
        }
        // rqlited may have taken another snapshot between the backup and the question for its index.
        self.known.clear();
        self.compare_once(node, other).await
    }

    /// Returns `false` if that isn't proven.
    async fn have_same_pages(&mut self, node: &Node, other: &Node) -> Result<bool> {
        let (index, [own, expected]) = self.snapshot_together(node, other).await?;
        match tokio::try_join!(self.hash(node, index, &own), self.hash(other, index, &expected)) {
            Ok((own, expected)) if own == expected => {
                self.hashes.insert(other.pod.clone(), (index, expected));
                Ok(true)
            }
            result => {
                self.may_exec = !result.is_err_and(|error| error.is_missing_permission());
                Ok(false)
            }
        }
    }

    /// Makes the database files of two nodes have all rows up to the same log index.
    async fn snapshot_together(&self, node: &Node, other: &Node) -> Result<(u64, [NodeState; 2])> {
        if let Ok((own, expected)) = tokio::try_join!(node.state(), other.state())
            && own.wal_bytes == 0
            && expected.wal_bytes == 0
            && own.database_index == expected.database_index
        {
            return Ok((own.database_index, [own, expected]));
        }
        let (index, backups) = self.begin_together(node, other).await?;
        Ok((index, backups.map(|backup| backup.state)))
    }

    async fn hash(&self, node: &Node, index: u64, state: &NodeState) -> Result<PageHash> {
        match self.hashes.get(&node.pod) {
            Some((known, hash)) if *known == index => Ok(hash.clone()),
            _ => PageHash::read_in_pod(node, state).await,
        }
    }

    /// Like [`begin_together`](Self::begin_together), and changes to gzip on a slow link.
    async fn begin_downloads<'n>(&mut self, node: &'n Node, other: &'n Node) -> Result<(u64, [Backup<'n>; 2])> {
        let (index, mut backups) = self.begin_together(node, other).await?;
        let [Backup { download, state }, _] = &mut backups;
        if !download.needs_gzip(state.database_bytes).await? {
            return Ok((index, backups));
        }
        drop(backups);
        self.encoding = Encoding::Gzip;
        self.begin_together(node, other).await
    }

    async fn compare_once(&mut self, node: &Node, other: &Node) -> Result<Option<Gap>> {
        let (index, backups) = Box::pin(self.begin_downloads(node, other)).await?;
        let [own, expected] = backups.map(|backup| backup.download);
        let (own, expected) = tokio::try_join!(self.read(node, index, own), self.read(other, index, expected))?;
        let gap = Gap::between(&own.content, &expected.content);
        for (node, Examined { content, finding }) in [(node, own), (other, expected)] {
            self.known.insert(node.pod.clone(), (index, content));
            self.findings.insert(node.pod.clone(), finding);
        }
        Ok(gap)
    }

    async fn begin_together<'n>(&self, one: &'n Node, other: &'n Node) -> Result<(u64, [Backup<'n>; 2])> {
        // A follower learns of a commit later than the leader. This is how much later `one` is asked, or if negative `other`.
        let (start, mut offset, mut is_aligned) = (Instant::now(), 0_i64, false);
        loop {
            let delay = |millis: i64| Duration::from_millis(millis.try_into().unwrap_or(0));
            let pair = async {
                let (one, other) = tokio::try_join!(Prepared::new(one), Prepared::new(other))?;
                tokio::try_join!(one.begin(delay(offset), self.encoding), other.begin(delay(-offset), self.encoding))
            };
            let failure = match Box::pin(pair).await {
                Ok(((Some(index), one), (Some(same), other))) if index == same => return Ok((index, [one, other])),
                Ok(((first, _), (second, _))) => {
                    if let Some((first, second)) = first.zip(second) {
                        let distance = i64::try_from(first.abs_diff(second).min(5)).expect("it is small");
                        offset += STEP * if first < second { distance } else { -distance };
                    }
                    Error::failed(format!(
                        "{} and {} never had the same log index: try again with fewer writes",
                        one.pod, other.pod
                    ))
                }
                // A node refuses a snapshot while it is busy with the last one.
                Err(error) if error.is_retryable() => error,
                Err(error) => return Err(error),
            };
            if start.elapsed() > LIMIT {
                return Err(failure);
            }
            // Without writes, a node that has started from a snapshot can count another index than the others.
            is_aligned = is_aligned || self.current.leader()?.0.align().await.is_ok();
            sleep(Duration::from_millis(100)).await;
        }
    }

    async fn read(&self, node: &Node, index: u64, download: Download<'_>) -> Result<Examined> {
        match self.known.get(&node.pod).filter(|(known, _)| *known == index) {
            Some((_, content)) => Ok(Examined { content: content.clone(), finding: self.findings[&node.pod].clone() }),
            None => examine(node, download).await,
        }
    }
}

async fn examine(node: &Node, download: Download<'_>) -> Result<Examined> {
    let file = temporary()?;
    download.save(file.path(), |_| {}).await?;
    Examined::read_to_compare(file.path(), &format!("the backup of {}", node.pod)).await
}

/// A backup that a node has begun to send, and the state of that node.
struct Backup<'n> {
    download: Download<'n>,
    state: NodeState,
}

/// Open connections to a node, so that the requests of two nodes can start together.
struct Prepared<'n> {
    for_state: Connection<'n>,
    for_backup: Connection<'n>,
    before: NodeState,
}

impl<'n> Prepared<'n> {
    async fn new(node: &'n Node) -> Result<Self> {
        let (mut for_state, for_backup) = tokio::try_join!(node.connect(), node.connect())?;
        Ok(Self { before: for_state.state().await?, for_state, for_backup })
    }

    async fn begin(mut self, delay: Duration, encoding: Encoding) -> Result<(Option<u64>, Backup<'n>)> {
        sleep(delay).await;
        let download = self.for_backup.back_up(false, encoding).await?;
        let state = self.for_state.state().await?;
        Ok((index_of_backup(&self.before, &state), Backup { download, state }))
    }
}

/// Returns the log index of a backup that a node began between two of its states, if they tell it.
fn index_of_backup(before: &NodeState, after: &NodeState) -> Option<u64> {
    if before.database_index == after.database_index {
        // A node that has just started may report 0 for a database with rows.
        return Some(after.database_index).filter(|index| *index > 0 || before.snapshot_index == 0);
    }
    let is_new = after.snapshot_index > before.snapshot_index && after.snapshot_index >= before.database_index;
    is_new.then_some(after.snapshot_index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_has_an_index_only_if_it_is_certain() {
        let state =
            |(database_index, snapshot_index)| NodeState { database_index, snapshot_index, ..NodeState::default() };
        for (before, after, index) in [
            ((9, 5), (9, 9), Some(9)),
            ((9, 5), (14, 11), Some(11)),
            ((9, 9), (14, 9), None),
            ((9, 5), (14, 8), None),
            ((0, 5), (0, 5), None),
            ((0, 0), (0, 0), Some(0)),
        ] {
            assert_eq!(index_of_backup(&state(before), &state(after)), index, "{before:?} {after:?}");
        }
    }
}
