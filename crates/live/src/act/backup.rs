//! Backs up the database into a file.

mod job;
mod rescue;
mod scheduled_copy;
mod store_test;

use std::path::Path;
use std::time::Duration;

use futures_util::FutureExt as _;

use crate::connect::release::Release;
use crate::connect::rqlite::{Encoding, Node, NodeState};
use crate::error::{Error, Result};
use crate::judge::outage;
use crate::observe::client_load::lasts;
use crate::observe::content::{Content, Examined};
use crate::observe::gather::LiveObservation;
use crate::observe::integrity::Integrity;
use crate::observe::observation::{Observation, SeenPod};

pub use scheduled_copy::SavedCopy;

/// How long a backup is tried again. That is enough for an election.
const RETRIES: Duration = Duration::from_secs(15);

/// A backup that may not come from a leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewestCopy {
    /// The pod that it comes from.
    pub pod: String,
    /// What it contains.
    pub content: Content,
    /// What may be missing, in sentences. Empty if it comes from a leader without an open transaction.
    pub gaps: Vec<String>,
}

impl Release {
    /// Downloads the leader's database. The file appears only if SQLite finds it intact, and only its owner may read it.
    ///
    /// A step of the progress warns if only an extension of the release can tell whether the file is intact, and no user may ask
    /// the pod.
    ///
    /// # Errors
    /// If the file exists, there is no leader, or the backup is damaged. The error then has the diagnosis of all pods.
    /// Also if a client's transaction has been open for three seconds. The file is kept then, but lacks acknowledged rows.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(release: rqchart_live::Release) -> Result<(), rqchart_live::Error> {
    /// let content = release.back_up("rqdb.sqlite".as_ref()).await?;
    /// println!("the backup has {} rows", content.rows());
    /// # Ok(())
    /// # }
    /// ```
    pub async fn back_up(&self, file: &Path) -> Result<Content> {
        let NewestCopy { content, gaps, .. } = self.back_up_or_diagnose(file).await?;
        let Some(gap) = gaps.first() else { return Ok(content) };
        Err(Error::failed(format!("{} is saved, but isn't a good backup. {gap}", file.display())))
    }

    /// Like [`back_up`](Self::back_up), but an open transaction is only a warning. Other commands may be the way out of it.
    pub(crate) async fn back_up_committed_rows(&self, file: &Path) -> Result<Content> {
        self.back_up_or_diagnose(file).await.map(|copy| self.warn_of_gaps(copy))
    }

    /// Like [`back_up_committed_rows`](Self::back_up_committed_rows), without a diagnosis.
    pub(super) async fn back_up_leader(&self, file: &Path) -> Result<Content> {
        self.copy_leader(file).await.map(|copy| self.warn_of_gaps(copy))
    }

    fn warn_of_gaps(&self, copy: NewestCopy) -> Content {
        copy.gaps.iter().for_each(|gap| self.options.warn(gap));
        copy.content
    }

    pub(super) async fn back_up_or_diagnose(&self, file: &Path) -> Result<NewestCopy> {
        match self.copy_leader(file).boxed().await {
            Err(damage) if damage.is_damage() => Err(self.explain_damage(damage).boxed().await),
            result => result,
        }
    }

    async fn copy_leader(&self, file: &Path) -> Result<NewestCopy> {
        let attempt = || async {
            let current = self.observe().await?;
            let hint = "With --without-leader, rqchart backup saves the newest data that a pod has";
            let can_help = current.seen.leaders().count() == 0 && !current.seen.pods.is_empty();
            let leader = current.leader().map_err(|error| if can_help { error.and(hint) } else { error })?;
            self.save_leader(&current, leader, file).await
        };
        self.options.retry_while_busy(RETRIES, attempt).await
    }

    /// Like [`back_up`](Self::back_up), but without a leader it saves the database of the pod with the newest log. During a long
    /// write, it saves the rows from before it. If no pod has any, it saves the database file from the volume of one that is crash-looping.
    ///
    /// With a leader or with damage, it [checks and compares](Self::compare_rows) the pods first, and saves one with the right rows.
    /// If no pod is known to have them, it saves the intact source with most rows.
    ///
    /// # Errors
    /// If the file exists, several pods lead, no data can be reached, or all of it is damaged.
    #[doc(hidden)]
    pub async fn back_up_newest(&self, file: &Path) -> Result<NewestCopy> {
        new_part(file)?; // before the long checks
        let current = self.options.retry_for(RETRIES, || self.observe_with_faults()).await?;
        // An open transaction prevents the snapshots that a comparison needs.
        let can_compare = current.leader().is_ok_and(|(_, state)| !state.open_transaction);
        let is_broken = current.seen.pods.iter().any(SeenPod::cannot_open_data) && current.busy_node().is_none();
        if can_compare || is_broken {
            return self.back_up_best(current, file).boxed().await;
        }
        match self.back_up_newest_pod(file).await {
            Err(damage) if damage.is_damage() => {
                self.options.warn(&damage.to_string());
                self.back_up_best(self.observe_with_faults().await?, file).boxed().await
            }
            result => result,
        }
    }

    /// Fails if the newest database is damaged.
    pub(super) async fn back_up_newest_pod(&self, file: &Path) -> Result<NewestCopy> {
        let attempt = || async {
            let current = self.observe().await?;
            if current.seen.leaders().count() > 0 {
                return self.save_leader(&current, current.leader()?, file).await;
            }
            // A busy pod has applied more of the log than one that has restarted, and waits for a leader.
            if let Some(node) = current.busy_node() {
                return self.save_busy(node, file).await;
            }
            if let Some((pod, state)) = outage::newest(&current.seen) {
                return self.save_follower(&current, pod, state, file).await;
            }
            let Some(pod) = current.seen.pods.iter().find(|pod| pod.is_crash_looping()) else {
                current.seen.check_not_stopped()?;
                return Err(Error::failed(format!(
                    "no pod with data answers. This says why: {}",
                    self.commands().status()
                )));
            };
            self.save_from_volume(&current, &pod.name, file).await
        };
        self.options.retry_while_busy(RETRIES, attempt).await
    }

    /// A transaction that ends within three seconds is in the backup.
    async fn save_leader(
        &self,
        current: &LiveObservation,
        (leader, state): (&Node, &NodeState),
        file: &Path,
    ) -> Result<NewestCopy> {
        let is_open = lasts(leader, state, |state| state.open_transaction).boxed().await;
        let content = self.save(leader, state, true, file).await?;
        let gaps = Vec::from_iter(open_transaction(&current.seen, state).filter(|_| is_open));
        Ok(NewestCopy { pod: leader.pod.clone(), content, gaps })
    }

    async fn save_from_volume(&self, current: &LiveObservation, pod: &str, file: &Path) -> Result<NewestCopy> {
        let (part, name) = (new_part(file)?, format!("the database file of {pod}"));
        let path = part.path();
        let download = self.with_folder(current, pod, |folder| async move { folder.download_database(path).await });
        let named = |error: Error| if error.is_damage() { Error::damaged(format!("{name} {error}")) } else { error };
        let time = download.boxed().await.map_err(named)?;
        let content = Content::read(part.path(), &name, self.has_extensions()).await?;
        if content.tables.is_empty() {
            return Err(Error::damaged(format!("{name} has no table: rqlited may have replaced it. Restore a backup")));
        }
        keep(part, file)?;
        let age =
            format!("The file was last written at {time}. The backup lacks rows that were only in the Raft log then.");
        let gaps = [Some(age), other_disks(&current.seen, pod), content.doubt()];
        Ok(NewestCopy { pod: pod.to_owned(), content, gaps: gaps.into_iter().flatten().collect() })
    }

    pub(crate) async fn save_follower(
        &self,
        current: &LiveObservation,
        pod: &SeenPod,
        state: &NodeState,
        file: &Path,
    ) -> Result<NewestCopy> {
        let content = self.save(current.node(&pod.name)?, state, false, file).await?;
        let gaps = [
            unapplied(&pod.name, state),
            open_transaction(&current.seen, state),
            other_disks(&current.seen, &pod.name),
        ];
        Ok(NewestCopy { pod: pod.name.clone(), content, gaps: gaps.into_iter().flatten().collect() })
    }

    async fn save_busy(&self, node: &Node, file: &Path) -> Result<NewestCopy> {
        let part = new_part(file)?;
        node.connect().await?.back_up_by_copy(false, Encoding::Plain).await?.save(part.path(), |_| {}).await?;
        let content = self.check_backup(node, part.path()).await?;
        keep(part, file)?;
        let gap = format!(
            "{} is busy, as during a long write. The backup lacks that write, and those that wait behind it.",
            node.pod
        );
        Ok(NewestCopy { pod: node.pod.clone(), content, gaps: vec![gap] })
    }

    /// Saves the database of a node in a new file. With `must_lead`, only if the node still is the leader.
    pub(crate) async fn save(&self, node: &Node, state: &NodeState, must_lead: bool, file: &Path) -> Result<Content> {
        let part = new_part(file)?;
        self.download(node, state, must_lead, part.path()).await?;
        // The disk writes while SQLite reads.
        let unwritable = |error| Error::file("write", file, error);
        let written = tokio::fs::File::from_std(part.as_file().try_clone().map_err(unwritable)?);
        let (content, synced) = tokio::join!(self.check_backup(node, part.path()), written.sync_all());
        let content = synced.map_err(unwritable).and(content)?;
        keep(part, file)?;
        Ok(content)
    }

    /// Reads the backup of a node, and fails if it is damaged. If an extension may explain a finding, the node decides.
    async fn check_backup(&self, node: &Node, file: &Path) -> Result<Content> {
        let name = format!("the backup of {}", node.pod);
        let examined = Examined::read(file, &name).await?;
        let needs_node = examined.finding.judge(true, None).is_unknown();
        let in_pod = if needs_node { Some(Integrity::ask(node).boxed().await) } else { None };
        let content = examined.judge(node.has_extensions, in_pod.as_ref());
        if let Some(doubt) = content.doubt() {
            self.options.warn(&doubt);
        }
        content.unless_damaged().map_err(|bad| bad.into_error(&name))
    }
}

/// Returns the state of a node that has applied a log index.
pub(crate) async fn state_after(node: &Node, index: u64) -> Result<NodeState> {
    let state = node.state().await?;
    if state.database_index.max(state.snapshot_index) < index {
        return Err(Error::failed(format!("{} hasn't caught up", node.pod)));
    }
    Ok(state)
}

/// A node applies an entry only when a leader has said that it is committed. After a restart, that is all since its last snapshot.
fn unapplied(pod: &str, state: &NodeState) -> Option<String> {
    let entries = state.last_entry.1.saturating_sub(state.applied_index);
    (entries > 0).then(|| {
        format!("The backup lacks the end of the log of {pod} (entries: {entries}), which may have acknowledged rows. A recovery keeps them.")
    })
}

fn open_transaction(seen: &Observation, state: &NodeState) -> Option<String> {
    state.open_transaction.then(|| {
        let status = seen.commands.status();
        format!("A client's transaction is open, so the backup lacks all rows since its BEGIN, also acknowledged ones. See {status}")
    })
}

fn other_disks(seen: &Observation, source: &str) -> Option<String> {
    let others = seen.pods.iter().filter(|pod| pod.may_vote && !pod.has_data());
    let others = others.map(|pod| &pod.name).chain(&seen.kept_claims).map(String::as_str);
    let others: Vec<_> = others.filter(|pod| *pod != source).collect();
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
pub(crate) fn keep(part: tempfile::NamedTempFile, file: &Path) -> Result<()> {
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
