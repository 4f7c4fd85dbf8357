//! Saves the rows of a release that has a damaged copy.

use std::path::Path;

use rqchart_core::internal::plan::quoted;
use tempfile::NamedTempFile;

use super::state_after;
use super::{NewestCopy, RETRIES, keep, new_part};
use crate::act::examine::Examination;
use crate::act::volume::Volume;
use crate::connect::release::Release;
use crate::error::{Error, ErrorKind, Result};
use crate::judge::diagnosis::{Origin, Remedy};
use crate::observe::content::{Content, Examined};
use crate::observe::gather::LiveObservation;
use crate::observe::integrity::Integrity;
use crate::observe::observation::SeenPod;

impl Release {
    /// Adds the diagnosis of all pods to the error about one.
    pub(super) async fn explain_damage(&self, damage: Error) -> Error {
        let examination = async { self.examine(self.observe_with_faults().await?).await };
        let Ok(examination) = examination.await else {
            return damage.and(&format!("This checks all pods: {}", self.commands().status_rows()));
        };
        let diagnosis = examination.diagnosis();
        let save = self.commands().rqchart("backup", "--without-leader -o FILE");
        // The commands of the other steps begin with that one, or have nothing to save.
        let can_save = matches!(diagnosis.remedy, Remedy::Rebuild(_) | Remedy::Lead);
        diagnosis.explain(if can_save { damage.and(&format!("This saves an intact database: {save}")) } else { damage })
    }

    /// Saves the rows that a load may give to all pods. Fails if the pods differ, and a person must decide which one is right.
    pub(in crate::act) async fn back_up_right_rows(&self, file: &Path) -> Result<Content> {
        let examination =
            self.options.retry_while_busy(RETRIES, || async { self.examine(self.observe_with_faults().await?).await });
        let examination = examination.await?;
        let diagnosis = examination.diagnosis();
        let Some(pod) = diagnosis.pod_to_copy()? else { return self.back_up_committed_rows(file).await };
        self.options.warn(&format!("the leader is damaged or outvoted, so the backup comes from {pod}"));
        let (_, leader) = examination.current.leader()?;
        let node = examination.current.node(pod)?;
        let save = || async { self.save(node, &state_after(node, leader.database_index).await?, false, file).await };
        self.options.retry_while_busy(RETRIES, save).await
    }

    /// Saves the copy that the diagnosis ranks first.
    pub(super) async fn back_up_best(&self, current: LiveObservation, file: &Path) -> Result<NewestCopy> {
        let examination = self.examine(current).await?;
        let diagnosis = examination.diagnosis();
        let Some(mut copy) = self.save_first_intact(&examination, &diagnosis.origins(), file).await? else {
            let flags = if diagnosis.needs_new_disks() { "--from FILE --start-over" } else { "--from FILE" };
            let restore = self.commands().rqchart("restore", flags);
            let error = Error::damaged("no pod has an intact database, so nothing was saved".to_owned());
            let error = diagnosis.evidence().iter().fold(error, |error, sentence| error.and(sentence));
            return Err(error.and(&format!("This saves the damaged data, and loads a backup: {restore}")));
        };
        if let Some((leader, _)) = diagnosis.seen.leader().filter(|(leader, _)| leader.name != copy.pod) {
            let leader = &leader.name;
            copy.gaps.push(format!(
                "The backup may lack the last writes: {leader} leads, but is damaged or has other rows."
            ));
        }
        Ok(copy)
    }

    /// Saves the rows before all of them are replaced: the best intact copy in `file`, and beside it each copy that it doesn't
    /// outrank. Without an intact copy, `file` gets a damaged one. With `deletes_disks`, the pods that can't start count, too.
    pub(in crate::act) async fn save_all_copies(&self, file: &Path, deletes_disks: bool) -> Result<Content> {
        let examination = self.examine(self.observe_with_faults().await?).await?;
        let diagnosis = examination.diagnosis();
        let (volumes, origins): (Vec<_>, Vec<_>) =
            diagnosis.origins().into_iter().partition(|origin| matches!(origin, Origin::Volume(_)));
        let intact = self.save_first_intact(&examination, &origins, file).await?;
        if let Some(copy) = &intact {
            self.options.step(&format!("  It comes from {}", copy.pod));
        }
        let database = origins.iter().find_map(|origin| match origin {
            Origin::Database(pod) => Some(*pod).filter(|pod| intact.as_ref().is_some_and(|copy| copy.pod == *pod)),
            _ => None,
        });
        let mut saved = intact.map(|copy| copy.content);
        let stopped = volumes.into_iter().filter(|_| deletes_disks && !diagnosis.knows_right_rows());
        for origin in diagnosis.unranked(database).into_iter().map(Origin::Database).chain(stopped) {
            let pod = origin.pod();
            let beside = file.with_extension(format!("{pod}.sqlite"));
            let file = if saved.is_some() { &beside } else { file };
            self.options.step(&format!("Saving the data of {pod} in {}", file.display()));
            let content = if let Origin::Volume(_) = origin {
                self.save_volume_unchecked(&self.open_volume(examination.current.pod(pod)?).await?, file).await?
            } else {
                Some(self.save_unchecked(pod, file).await?)
            };
            saved = saved.or(content);
        }
        if saved.is_none() && !examination.current.seen.pods.iter().all(SeenPod::is_crash_looping) {
            return Err(Error::failed(format!(
                "no pod's data can be reached. This says why: {}",
                self.commands().status()
            )));
        }
        Ok(saved.unwrap_or_default())
    }

    /// Returns `None` if all turn out to be damaged.
    async fn save_first_intact(
        &self,
        examination: &Examination,
        origins: &[Origin<'_>],
        file: &Path,
    ) -> Result<Option<NewestCopy>> {
        for origin in origins {
            match self.options.retry_while_busy(RETRIES, || self.save_origin(examination, *origin, file)).await {
                Err(error) if error.is_damage() => self.options.step(&format!("  {error}")),
                saved => return saved.map(Some),
            }
        }
        Ok(None)
    }

    async fn save_origin(
        &self,
        Examination { current, .. }: &Examination,
        origin: Origin<'_>,
        file: &Path,
    ) -> Result<NewestCopy> {
        let name = origin.pod();
        match origin {
            Origin::Database(_) => {
                let node = current.node(name)?;
                let state = node.state().await?;
                if state.is_leader {
                    return self.save_leader(current, (node, &state), file).await;
                }
                let pod = current.seen.pod(name).expect("the diagnosis has the pods of this observation");
                self.save_follower(current, pod, &state, file).await
            }
            Origin::Volume(_) => self.save_from_volume(current, current.pod(name)?, file).await,
            Origin::Snapshot(_) => {
                let (part, subject) = (new_part(file)?, format!("the stored snapshot of {name}"));
                let damaged = Integrity::Damaged(String::new());
                if !self.download_snapshot(current.node(name)?, &damaged, part.path()).await?.is_intact() {
                    return Err(Error::damaged(format!("{subject} is no longer intact")));
                }
                let content = Content::read(part.path(), &subject, self.has_extensions()).await?;
                keep(part, file)?;
                Ok(NewestCopy { pod: name.to_owned(), content, gaps: vec![format!("The backup is {subject}.")] })
            }
        }
    }

    /// Saves the database of a running pod, also if it is damaged.
    pub(in crate::act) async fn save_unchecked(&self, pod: &str, file: &Path) -> Result<Content> {
        let part = new_part(file)?;
        let download = || async {
            let current = self.observe().await?;
            let node = current.node(pod)?;
            self.download(node, &node.state().await?, false, part.path()).await
        };
        match self.options.retry_while_busy(RETRIES, download).await {
            // Damage can prevent the snapshot that a backup begins with.
            Err(error) if error.kind() == ErrorKind::Failed && !error.is_transport_error() && !error.is_busy() => {
                let copied = self.volume_of_running(pod).download_folder("data", part.path()).await;
                copied.or_else(|copy_error| if copy_error.is_damage() { Ok(()) } else { Err(error) })?;
            }
            result => result?,
        }
        self.keep_unchecked(part, file).await
    }

    /// The same for a pod that doesn't start. Returns `None` if its volume has no database file.
    pub(in crate::act) async fn save_volume_unchecked(
        &self,
        volume: &Volume<'_>,
        file: &Path,
    ) -> Result<Option<Content>> {
        let part = new_part(file)?;
        let downloaded = volume.download_database(part.path()).await;
        let is_empty = part.path().metadata().is_ok_and(|file| file.len() == 0);
        match downloaded {
            Err(error) if error.is_damage() && is_empty => {
                self.options.step(&format!("  nothing was saved: {error}"));
                Ok(None)
            }
            Err(error) if !error.is_damage() => Err(error),
            _ => self.keep_unchecked(part, file).await.map(Some),
        }
    }

    async fn keep_unchecked(&self, part: NamedTempFile, file: &Path) -> Result<Content> {
        let name = file.to_string_lossy();
        let content = Examined::read(part.path(), &name).await?.judge(self.has_extensions(), None);
        keep(part, file)?;
        if let Integrity::Damaged(evidence) = &content.integrity {
            self.options.warn(&format!(
                "{name} was saved unchecked, because it {evidence}. The sqlite3 from sqlite.org reads what is left: \
                 sqlite3 {} .recover | sqlite3 recovered.sqlite",
                quoted(&name)
            ));
        }
        Ok(content)
    }
}
