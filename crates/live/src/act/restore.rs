//! Replaces the data of a running cluster by a backup.

mod compare;
mod damaged;
mod load;
mod single;
mod staged_wals;
mod start_over;
mod unchanged;

use std::path::{Path, PathBuf};
use std::time::Duration;

use futures_util::FutureExt as _;

use crate::act::backup::new_part;
use crate::act::clients::Position;
use crate::act::examine::Examination;
use crate::act::save_disks::reachable_disks;
use crate::connect::release::Release;
use crate::connect::rqlite::{Node, NodeState};
use crate::error::{Error, Result, answered, permitted};
use crate::judge::change::backups::backup_job;
use crate::judge::change::ids::CLIENTS_NOT_KEPT_AWAY;
use crate::judge::change::resume::end_wait;
use crate::judge::room;
use crate::observe::backup_file::{self, Checked, Source};
use crate::observe::content::Content;
use crate::observe::gather::{Depth, LiveObservation};
use crate::observe::observation::SeenPod;
use crate::observe::page_hash::PageHash;
use crate::observe::revision::application::{Event, applied_application};
use crate::observe::revision::{self, Revision};
use crate::observe::scheduled::{is_meant, newest};
use crate::observe::workloads::SeenWorkload;
use load::needs_scale_in;
use rqchart::internal::parts::Hook;

/// A checked backup, and what restoring it does. Nothing has changed yet.
#[derive(Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub struct Restore {
    /// What messages call the backup.
    pub name: String,
    /// What it contains.
    pub content: Content,
    /// The size of the database that it replaces.
    pub replaced_bytes: u64,
    /// Whether the cluster is scaled to one pod meanwhile, because the backup is too large for the Raft log.
    pub scales_in: bool,
    /// Whether the only pod starts without data first, because rqlited can't open what it has.
    pub starts_empty: bool,
    /// Whether all pods and their disks are deleted first, as by `rqchart restore --start-over`.
    pub starts_over: bool,
    /// How many pods must send their whole database for the comparison after the load. That is none, unless the user lacks the
    /// RBAC permission `pods/exec`.
    pub pods_to_download: u64,
    /// Whether a pod is damaged or has other rows. The leader's database may then not be the one to save.
    has_damage: bool,
    /// The pods whose whole disks are saved, because no intact quorum is known to have their rows.
    disks_to_save: Vec<String>,
    /// A pod that won't get the backup, because it needs a new disk.
    broken_pod: Option<String>,
    file: Checked,
    /// The hash of the pages that were checked.
    pages: PageHash,
}

impl Release {
    /// Checks a backup, and whether the cluster can take it. Changes nothing.
    ///
    /// # Errors
    /// If the backup is empty, cut off, damaged or no SQLite file, if the cluster has no leader or too little disk space, or if
    /// its users lack a permission. Also if clients can't be kept away, or an earlier backup than the newest is held, unless
    /// [`Options::allow`](crate::Options::allow) has the id in the error.
    pub async fn prepare_restore(&self, source: Source<'_>) -> Result<Restore> {
        let restore = self.prepare_load(source).await?;
        Box::pin(self.check_services_can_close()).await?;
        // Now, so that clients don't wait for it.
        let examination = self.examine(self.observe_with_faults().await?).boxed().await?;
        Ok(self.add_diagnosis(restore, &examination))
    }

    /// Warns of damage and of the rows that the backup lacks, and notes what must be saved.
    fn add_diagnosis(&self, restore: Restore, examination: &Examination) -> Restore {
        let diagnosis = examination.diagnosis();
        diagnosis.evidence().iter().for_each(|sentence| self.options.warn(sentence));
        if let Some((pod, present)) = diagnosis.largest_database().and_then(|it| Some((&it.pod, it.content.as_ref()?)))
        {
            let tables = present.surplus_over(&restore.content).map(|(table, rows)| format!("{rows} in {table:?}"));
            let tables: Vec<_> = tables.collect();
            if !tables.is_empty() {
                self.options.warn(&format!(
                    "{} lacks at least these rows of {pod}: {}",
                    restore.name,
                    tables.join(", ")
                ));
            }
        }
        let mut disks_to_save = reachable_disks(diagnosis.seen);
        disks_to_save.retain(|pod| !diagnosis.is_redundant(pod));
        let has_damage = !diagnosis.pods_to_repair().is_empty();
        // The pods that an unfinished restore has scaled away return after the load, and get its rows.
        if has_damage && diagnosis.seen.sets[0].replicas_before_restore.is_some() {
            disks_to_save.extend_from_slice(&diagnosis.seen.kept_claims);
        }
        Restore { has_damage, disks_to_save, ..restore }
    }

    /// Like [`prepare_restore`](Self::prepare_restore), for a load that is refused if clients have written.
    pub(super) async fn prepare_load(&self, source: Source<'_>) -> Result<Restore> {
        let (name, file, content) = self.fetch_backup(source).await?;
        self.prepare_checked(name, file, content).await
    }

    /// Like [`prepare_restore`](Self::prepare_restore), but the restore first deletes all pods and their disks if no leader answers,
    /// or if they have damage that neither a rebuild nor a load repairs.
    ///
    /// That is also the way out if the Raft log has a write that never ends, or if a recovery fails because of an open transaction.
    ///
    /// # Errors
    /// As for `prepare_restore`. Also if a disk can't be replaced.
    #[doc(hidden)]
    pub async fn prepare_start_over(&self, source: Source<'_>) -> Result<Restore> {
        let (name, file, content) = self.fetch_backup(source).await?;
        Box::pin(self.check_services_can_close()).await?;
        let (examination, is_stuck) = self.examine_for_start_over().boxed().await?;
        let current = &examination.current;
        let restore = if is_stuck {
            Restore {
                replaced_bytes: room::database_bytes(&current.seen),
                scales_in: needs_scale_in(&current.seen, content.bytes),
                starts_over: true,
                ..self.new_restore(name, file, content, current).await?
            }
        } else {
            self.prepare_checked(name, file, content).await?
        };
        Ok(self.add_diagnosis(restore, &examination))
    }

    async fn new_restore(
        &self,
        name: String,
        file: Checked,
        content: Content,
        current: &LiveObservation,
    ) -> Result<Restore> {
        Ok(Restore {
            name,
            content,
            replaced_bytes: 0,
            scales_in: false,
            starts_empty: false,
            starts_over: false,
            has_damage: false,
            disks_to_save: Vec::new(),
            broken_pod: None,
            pods_to_download: self.pods_to_download(current).await,
            pages: PageHash::read_file(file.path()).await?,
            file,
        })
    }

    async fn fetch_backup(&self, source: Source<'_>) -> Result<(String, Checked, Content)> {
        self.check_not_stopped().await?;
        Box::pin(self.warn_of_open_hook()).await?;
        let wanted = match source {
            Source::File(path) => {
                let backup = backup_file::check_given(path, self.has_extensions(), &self.options).await?;
                return Ok((backup.name, backup.file, backup.content));
            }
            Source::Scheduled(name) => Some(name),
            Source::LatestScheduled => None,
        };
        // The job may have backed up a database that waits for its data. So its newest backup is no answer then.
        let last = if self.gate().awaits_data().await? { self.last_revision().await? } else { None };
        if let Some(file) =
            last.as_ref().and_then(|it| it.journal.as_ref()?.unloaded_backup()).filter(|_| wanted.is_none())
        {
            let restore = self.commands().restore_file(file);
            return Err(Error::refused(format!(
                "the release waits for the backup of an interrupted change. This loads it: {restore}"
            ))
            .and("To load a scheduled backup instead, give its name"));
        }
        let awaited = last.as_ref().and_then(Revision::awaited_backup);
        let wanted = awaited.filter(|name| wanted.is_none_or(|wanted| is_meant(name, wanted))).or(wanted);
        // An interrupted install may not have created the CronJob yet.
        let planned = last.as_ref().and_then(|it| backup_job(&it.objects()).cloned());
        let cron_job = self.required_cron_job().await.or_else(|error| planned.ok_or(error))?;
        let backup = Box::pin(newest::fetch(&self.jobs(), &cron_job, wanted)).await?;
        self.options.check_held(&backup)?;
        Ok((backup.name, backup.file, backup.content))
    }

    async fn warn_of_open_hook(&self) -> Result<()> {
        let Some((_, hook)) = revision::last_open_hook(&self.readable_history().await?) else {
            return Ok(());
        };
        // Without the permission to read it, it may run.
        let seen = permitted(SeenWorkload::read(&self.api, &hook).await)?;
        if seen.is_none_or(|seen| seen.is_some_and(|seen| !seen.has_ended())) {
            let stop = self.commands().way_to_stop(&hook);
            self.options
                .warn(&format!("the hook {} hasn't ended, and can change the restored data. {stop}", hook.reference()));
        }
        Ok(())
    }

    /// Returns the command that runs the hooks of an upgrade, if the release has such Jobs or pods. An older backup lacks their
    /// migrations, and a restore never runs them.
    ///
    /// # Errors
    /// If the API server doesn't answer.
    #[doc(hidden)]
    pub async fn migration_command(&self) -> Result<Option<String>> {
        let history = self.readable_history().await?;
        let unfinished = history.last().filter(|last| last.is_at_application());
        let hooks = unfinished.or(applied_application(&history)).map_or_default(Revision::hooks);
        let has_jobs = Event::UPGRADE.iter().flat_map(|event| Hook::of_event(&hooks, event.name())).any(Hook::runs);
        Ok(has_jobs.then(|| self.commands().rqchart("apply", "--reuse-values --run-hooks")))
    }

    async fn readable_history(&self) -> Result<Vec<Revision>> {
        let secrets = permitted(self.revision_secrets().await)?.unwrap_or_default();
        Ok(revision::readable(&Vec::from_iter(&secrets)))
    }

    async fn last_revision(&self) -> Result<Option<Revision>> {
        Ok(revision::newest(&permitted(self.revision_secrets().await)?.unwrap_or_default()))
    }

    /// Keeps the next `apply` from loading the backup that a new release has waited for.
    async fn end_wait(&self) -> Result<()> {
        let Some(revision) = self.last_revision().await?.and_then(end_wait) else { return Ok(()) };
        if permitted(self.options.retry(|| revision::save(&self.api, self.name(), &revision)).await)?.is_none() {
            self.options.warn("you may not write the revision, so the next apply needs --allow backup-not-loaded");
        }
        self.warn_of_early_backups().await;
        Ok(())
    }

    pub(super) async fn prepare_checked(&self, name: String, file: Checked, content: Content) -> Result<Restore> {
        let current = self.observe_before_restore().await?;
        let restore = self.new_restore(name, file, content, &current).await?;
        if current.seen.only_pod_if_damaged().is_some() {
            return Ok(Restore { starts_empty: true, ..restore });
        }
        let (leader, state) = current.leader()?;
        let scales_in = needs_scale_in(&current.seen, restore.content.bytes);
        for permission in ["backup", "load"].into_iter().chain(scales_in.then_some("remove")) {
            leader.access.login(permission)?;
        }
        room::check_restore(&current.seen, restore.content.bytes, scales_in || current.seen.pods.len() == 1)?;
        if state.open_transaction {
            self.options.warn(&format!(
                "a client's transaction is open. A restore drops all writes since its BEGIN, and can't save them. See {}",
                self.commands().status()
            ));
        }
        let broken_pod = current.seen.pods.iter().find(|pod| pod.needs_repair()).map(|pod| pod.name.clone());
        if let Some(pod) = broken_pod.as_ref().filter(|_| scales_in) {
            let rows = self.commands().status_rows();
            return Err(Error::refused(format!(
                "{pod} needs a repair, and a backup of this size needs all pods. This names the way out: {rows}"
            )));
        }
        let content = restore.content.clone().for_node(leader).await;
        Ok(Restore { content, replaced_bytes: state.database_bytes, scales_in, broken_pod, ..restore })
    }

    async fn observe_before_restore(&self) -> Result<LiveObservation> {
        // An interrupted restore can leave the cluster in an election.
        let attempt = || async {
            let current = self.observe_at(Depth::AllDisks).await?.reached()?;
            if current.seen.only_pod_if_damaged().is_none() {
                let is_broken = current.seen.pods.iter().any(SeenPod::cannot_open_data);
                let advice = format!("This names the repair: {}", self.commands().status_rows());
                current.leader().map_err(|error| if is_broken { error.and(&advice) } else { error })?;
            }
            Ok(current)
        };
        self.options.retry_while_busy(Duration::from_secs(15), attempt).await
    }

    /// Saves the present data in a new file, replaces it on all nodes, and compares each node with the backup. Returns what was saved.
    /// That has 0 bytes, and there is no file, if a pod that [starts empty](Restore::starts_empty) had no database.
    ///
    /// If pods are damaged, the file gets an intact source, or else a damaged database. Each disk that may have other rows is saved
    /// beside it as a tar archive, and steps of the progress name those. If that fails, the restore needs `data-not-saved` in
    /// [`Options::allow`](crate::Options::allow).
    ///
    /// The Services for clients are closed meanwhile, and the pods restart if clients go on writing. If that doesn't stop them,
    /// the restore needs `clients-not-kept-away` in [`Options::allow`](crate::Options::allow). Their writes are then saved in a second
    /// file, or may be lost.
    ///
    /// If this is interrupted, the cluster has either its old data or the backup, and a second run finishes the work.
    ///
    /// # Errors
    /// If another run is changing the release, a step fails, or a node ends up with other rows.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(release: rqchart_live::Release) -> Result<(), rqchart_live::Error> {
    /// let restore = release.prepare_restore(rqchart_live::Source::File("rqdb.sqlite".as_ref())).await?;
    /// println!("{} rows will replace the data", restore.content.rows());
    /// release.restore(&restore, "before-restore.sqlite".as_ref()).await?;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn restore(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        self.check_scripts().await?;
        let work = async { self.gate().open_after(Box::pin(self.replace_data(restore, save_as)).await).await };
        self.lock().hold(work).await
    }

    async fn replace_data(&self, restore: &Restore, save_as: &Path) -> Result<Content> {
        new_part(save_as)?; // before any client is locked out
        let has_leader =
            !restore.starts_empty && (!restore.starts_over || self.observe().await?.seen.leader().is_some());
        let save_disks = || async {
            if restore.disks_to_save.is_empty() {
                return Ok(());
            }
            self.save_disks(&self.observe_with_faults().await?, &restore.disks_to_save, save_as).await
        };
        // A restart can change a damaged disk, so that is saved before it, and again with the last writes.
        if !has_leader {
            self.close_services().await?;
        } else if !self.keep_clients_away_with(save_disks().boxed()).await? {
            self.options.accept_risk(CLIENTS_NOT_KEPT_AWAY, "clients are still writing, and can't be kept away")?;
        }
        self.options.step(&format!("Saving the present data in {}", save_as.display()));
        let position = if has_leader && !restore.starts_over { Some(self.position().await?) } else { None };
        let saved = if restore.starts_empty {
            self.start_empty(restore, save_as).await?
        } else if restore.starts_over {
            Box::pin(self.start_over(restore, save_as)).await?
        } else {
            save_disks().boxed().await?;
            Box::pin(self.save_replaced(restore, save_as, self.back_up_leader(save_as))).await?
        };
        let work = async {
            let file = name_for_newer(save_as);
            let loaded = self.load_backup(restore, self.save_writes(position.as_ref(), &saved, &file)).await?;
            self.finish_load(restore, Some(loaded)).await?;
            self.end_wait().await
        };
        match Box::pin(work).await {
            Err(error) if saved.bytes > 0 => Err(error.and(&format!("The earlier data is in {}", save_as.display()))),
            result => result.map(|()| saved),
        }
    }

    /// Saves the data that a restore replaces. `usual` does that unless a copy is damaged.
    async fn save_replaced(
        &self,
        restore: &Restore,
        file: &Path,
        usual: impl Future<Output = Result<Content>>,
    ) -> Result<Content> {
        if !restore.has_damage {
            match usual.await {
                Err(error) if error.is_damage() => self.options.warn(&error.to_string()),
                saved => return saved,
            }
        }
        if restore.disks_to_save.is_empty() && !restore.starts_over {
            let current = self.observe_with_faults().await?;
            self.save_disks(&current, &reachable_disks(&current.seen), file).await?;
        }
        self.save_beside_archives(file).await
    }

    /// Saves the best rows in a file that can be restored. The archives of the disks have them, too, so a failure is only a warning.
    async fn save_beside_archives(&self, file: &Path) -> Result<Content> {
        Ok(answered(self.save_best_effort(file).boxed().await)?.unwrap_or_else(|error| {
            self.options.warn(&format!("{} isn't written: {}", file.display(), error.reason()));
            Content::default()
        }))
    }

    /// Saves the database in a file if clients have changed it since a position, at which it had a known content.
    pub(super) async fn save_writes(&self, since: Option<&Position>, known: &Content, file: &Path) -> Result<Position> {
        let attempt = || async {
            let current = self.observe().await?;
            let (leader, state) = current.leader()?;
            let position = Position::new(leader, state);
            let is_unchanged = since.is_some_and(|since| since.is_unchanged_in(&position));
            if !is_unchanged && self.save_if_newer_or_damaged((leader, state), known, file).await? {
                self.options.warn(&format!(
                    "clients have written meanwhile. The load replaces that data, so it is saved in {}",
                    file.display()
                ));
            }
            Ok(position)
        };
        self.options.retry(attempt).await
    }

    /// A damaged database can't be compared, so it counts as newer.
    async fn save_if_newer_or_damaged(
        &self,
        leader: (&Node, &NodeState),
        known: &Content,
        file: &Path,
    ) -> Result<bool> {
        match self.save_if_newer(leader, known, file).await {
            Err(error) if error.is_damage() => self.save_best_effort(file).boxed().await.map(|saved| saved.bytes > 0),
            result => result,
        }
    }
}

/// Returns a name beside that of the saved data, which no file has yet.
fn name_for_newer(saved: &Path) -> PathBuf {
    let name = |number| {
        saved.with_extension(if number == 1 { "newer.sqlite".to_owned() } else { format!("newer-{number}.sqlite") })
    };
    (1..u32::MAX).map(name).find(|name| !name.exists()).expect("there are many names")
}
