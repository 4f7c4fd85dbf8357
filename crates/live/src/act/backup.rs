//! Backs up the database into a file.

mod job;
mod store_test;

use std::path::Path;
use std::time::Duration;

use crate::act::volume::Volume;
use crate::connect::release::Release;
use crate::connect::rqlite::{Node, NodeState};
use crate::error::{Error, Result};
use crate::judge::outage;
use crate::observe::content::Content;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::{Observation, Phase, SeenPod};
use crate::options::Progress;

/// How long a backup is tried again. That is enough for an election.
const RETRIES: Duration = Duration::from_secs(15);

/// A backup that may not come from a leader.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
#[doc(alias = "backup")]
pub struct NewestCopy {
    /// The pod that it comes from.
    pub pod: String,
    /// What it contains.
    pub content: Content,
    /// What may be missing, in sentences. Empty if it comes from the leader.
    pub gaps: Vec<String>,
}

impl Release {
    /// Downloads the leader's database. The file appears only if SQLite finds it intact, and only its owner may read it.
    ///
    /// # Errors
    /// If the file exists, there is no leader, or the backup is damaged.
    pub async fn back_up(&self, file: &Path) -> Result<Content> {
        let attempt = || async {
            let current = self.observe().await?;
            let hint = "With --without-leader, rqchart backup saves the newest data that a pod has";
            let can_help = current.seen.leaders().count() == 0 && !current.seen.pods.is_empty();
            let (leader, state) = current.leader().map_err(|error| if can_help { error.and(hint) } else { error })?;
            self.save(leader, state, true, file).await
        };
        self.options.retry_while_busy(RETRIES, attempt).await
    }

    /// Like [`back_up`](Self::back_up), but without a leader it saves the database of the pod with the newest log. If no pod has
    /// any, it saves the database file from the volume of one that is crash-looping.
    ///
    /// # Errors
    /// If the file exists, several pods lead, no data can be reached, or the backup is damaged.
    pub async fn back_up_newest(&self, file: &Path) -> Result<NewestCopy> {
        let attempt = || async {
            let current = self.observe().await?;
            if current.seen.leaders().count() > 0 {
                let (leader, state) = current.leader()?;
                let content = self.save(leader, state, true, file).await?;
                return Ok(NewestCopy { pod: leader.pod.clone(), content, gaps: Vec::new() });
            }
            if let Some((pod, state)) = outage::newest(&current.seen) {
                return self.save_follower(&current, pod, state, file).await;
            }
            let is_crash_looping = |pod: &SeenPod| pod.phase == Phase::Failing && pod.restarts > 0;
            let Some(pod) = current.pods.iter().find(|pod| current.seen.pod(&pod.name).is_some_and(is_crash_looping))
            else {
                current.seen.check_not_stopped()?;
                return Err(Error::failed(format!(
                    "no pod with data answers. This says why: {}",
                    self.commands().status()
                )));
            };
            let part = new_part(file)?;
            let mut copy = save_volume(&self.open_volume(pod).await?, part, file).await?;
            copy.gaps.extend(other_disks(&current.seen, &pod.name));
            Ok(copy)
        };
        self.options.retry_while_busy(RETRIES, attempt).await
    }

    pub(crate) async fn save_follower(
        &self,
        current: &LiveObservation,
        pod: &SeenPod,
        state: &NodeState,
        file: &Path,
    ) -> Result<NewestCopy> {
        let content = self.save(current.node(&pod.name)?, state, false, file).await?;
        let gaps = unapplied(&pod.name, state).into_iter().chain(other_disks(&current.seen, &pod.name)).collect();
        Ok(NewestCopy { pod: pod.name.clone(), content, gaps })
    }

    /// Returns what a node's own database contains.
    pub(crate) async fn content_of(&self, node: &Node, state: &NodeState) -> Result<Content> {
        let folder = tempfile::tempdir().map_err(|error| Error::cannot("create a temporary folder", error))?;
        self.save(node, state, false, &folder.path().join("backup")).await
    }

    /// Saves the database of a node in a new file. With `must_lead`, only if the node still is the leader.
    pub(crate) async fn save(&self, node: &Node, state: &NodeState, must_lead: bool, file: &Path) -> Result<Content> {
        let part = new_part(file)?;
        self.download(node, state, must_lead, part.path()).await?;
        // The disk writes while SQLite reads.
        let unwritable = |error| Error::file("write", file, error);
        let written = tokio::fs::File::from_std(part.as_file().try_clone().map_err(unwritable)?);
        let name = format!("the backup of {}", node.pod);
        let (content, synced) = tokio::join!(Content::read(part.path(), &name), written.sync_all());
        let content = synced.map_err(unwritable).and(content)?;
        keep(part, file)?;
        Ok(content)
    }

    /// Writes the database of a node into a file, without a check.
    pub(crate) async fn download(&self, node: &Node, state: &NodeState, must_lead: bool, file: &Path) -> Result<()> {
        let progress =
            |bytes: u64| self.options.report(Progress::Copied { bytes, total: bytes.max(state.database_bytes) });
        node.connect().await?.back_up(must_lead).await?.save(file, progress).await
    }
}

/// Saves the database file of a volume. `part` comes from [`new_part`]. A refusal means that there is no usable one.
pub(crate) async fn save_volume(volume: &Volume<'_>, part: tempfile::NamedTempFile, file: &Path) -> Result<NewestCopy> {
    let (pod, _) = volume.container();
    let time = volume.download_database(part.path()).await?;
    let content = Content::read(part.path(), &format!("the database file of {pod}")).await?;
    if content.tables.is_empty() {
        return Err(Error::refused(format!(
            "the database file of {pod} has no table: rqlited may have replaced it. Restore a backup"
        )));
    }
    keep(part, file)?;
    let gap =
        format!("The file was last written at {time}. The backup lacks rows that were only in the Raft log then.");
    Ok(NewestCopy { pod: pod.to_owned(), content, gaps: vec![gap] })
}

/// A node applies an entry only when a leader has said that it is committed. After a restart, that is all since its last snapshot.
fn unapplied(pod: &str, state: &NodeState) -> Option<String> {
    let entries = state.last_entry.1.saturating_sub(state.applied_index);
    (entries > 0).then(|| {
        format!("The backup lacks the end of the log of {pod} (entries: {entries}), which may have acknowledged rows. A recovery keeps them.")
    })
}

fn other_disks(seen: &Observation, source: &str) -> Option<String> {
    let others = seen.pods.iter().filter(|pod| pod.may_vote && !pod.has_data() && pod.name != source);
    let others: Vec<_> = others.map(|pod| &pod.name).chain(&seen.kept_claims).map(String::as_str).collect();
    (!others.is_empty()).then(|| format!("The backup lacks any rows that only {} had.", others.join(", ")))
}

/// Creates a temporary file beside a new one.
pub(crate) fn new_part(file: &Path) -> Result<tempfile::NamedTempFile> {
    let refuse = |error| Error::refused(Error::file("write", file, error).to_string());
    if file.symlink_metadata().is_ok() {
        return Err(Error::refused(format!("{} exists already: name another file", file.display())));
    }
    tempfile::Builder::new().prefix(".rqchart-").suffix(".part").tempfile_in(folder(file)).map_err(refuse)
}

/// Gives a temporary file its name, so that both survive a power failure.
fn keep(part: tempfile::NamedTempFile, file: &Path) -> Result<()> {
    let unwritable = |error| Error::file("write", file, error);
    part.as_file().sync_all().map_err(unwritable)?;
    part.persist_noclobber(file).map_err(|failure| unwritable(failure.error))?;
    // Not every system can sync a folder.
    _ = std::fs::File::open(folder(file)).and_then(|folder| folder.sync_all());
    Ok(())
}

fn folder(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
