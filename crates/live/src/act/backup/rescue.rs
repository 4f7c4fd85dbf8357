//! Saves the rows of a release that has a damaged disk.

use std::path::Path;

use futures_util::FutureExt as _;
use rqchart_core::internal::plan::quoted;

use super::{NewestCopy, RETRIES, keep, new_part, state_after};
use crate::act::examine::Examination;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::diagnosis::{Remedy, Source, SourceKind};
use crate::observe::content::{Content, Examined, indexes};
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::stored_snapshot::Compare;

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
        let is_repair = matches!(diagnosis.remedy, Remedy::Rebuild(_) | Remedy::Lead | Remedy::Repair(..));
        let can_save = is_repair && !diagnosis.sources().is_empty();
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

    /// Saves the source that the diagnosis ranks first.
    pub(super) async fn back_up_best(&self, current: LiveObservation, file: &Path) -> Result<NewestCopy> {
        let examination = self.examine(current).await?;
        let diagnosis = examination.diagnosis();
        let Some(mut copy) = self.save_first_source(&examination, file).await? else {
            return Err(
                diagnosis.explain(Error::damaged("no intact database was found, so nothing was saved".to_owned()))
            );
        };
        if let Some((leader, _)) = diagnosis.seen.leader().filter(|(leader, _)| leader.name != copy.pod) {
            let leader = &leader.name;
            copy.gaps.push(format!(
                "The backup may lack the last writes: {leader} leads, but is damaged or has other rows."
            ));
        }
        Ok(copy)
    }

    /// Saves the best source, or else a damaged database. Writes no file if there is neither.
    pub(in crate::act) async fn save_best_effort(&self, file: &Path) -> Result<Content> {
        let examination = self.examine(self.observe_with_faults().await?).await?;
        if let Some(copy) = self.save_first_source(&examination, file).await? {
            self.options.step(&format!("  It comes from {}", copy.pod));
            return Ok(copy.content);
        }
        match examination.diagnosis().largest_database() {
            Some(copy) => self.save_unchecked(&examination.current, &copy.pod, file).await,
            None => Ok(Content::default()),
        }
    }

    /// Returns `None` if all turn out to be damaged.
    async fn save_first_source(&self, examination: &Examination, file: &Path) -> Result<Option<NewestCopy>> {
        for source in examination.diagnosis().sources() {
            match self
                .options
                .retry_while_busy(RETRIES, || self.save_source(&examination.current, source, file).boxed())
                .await
            {
                Err(error) if error.is_damage() => self.options.step(&format!("  {error}")),
                saved => return saved.map(Some),
            }
        }
        Ok(None)
    }

    async fn save_source(&self, current: &LiveObservation, source: Source<'_>, file: &Path) -> Result<NewestCopy> {
        let name = source.pod;
        let (content, gap) = match source.kind {
            SourceKind::Database => {
                let node = current.node(name)?;
                let state = node.state().await?;
                if state.is_leader {
                    return self.save_leader(current, (node, &state), file).await;
                }
                let pod = current.seen.pod(name).expect("the diagnosis has the pods of this observation");
                return self.save_follower(current, pod, &state, file).await;
            }
            SourceKind::File => return self.save_from_volume(current, name, file).await,
            SourceKind::Snapshot => (
                self.with_folder(current, name, |folder| self.save_snapshot(folder, file)).await?,
                format!("The backup is the stored snapshot of {name}. It lacks the later writes in the Raft log."),
            ),
            SourceKind::Tables => (
                self.save_tables(current, name, file).await?,
                format!("The backup has the tables of {name} with new indexes. The damage may have changed rows, too."),
            ),
        };
        Ok(NewestCopy { pod: name.to_owned(), content, gaps: vec![gap] })
    }

    async fn save_snapshot(&self, folder: Folder, file: &Path) -> Result<Content> {
        let (part, subject) = (new_part(file)?, format!("the stored snapshot of {}", folder.owner));
        if self.download_snapshot(&folder, Compare::Never, part.path()).await?.rows.is_none() {
            return Err(Error::damaged(format!("{subject} is no longer intact")));
        }
        let content = Content::read(part.path(), &subject, self.has_extensions()).await?;
        keep(part, file).map(|()| content)
    }

    async fn save_tables(&self, current: &LiveObservation, pod: &str, file: &Path) -> Result<Content> {
        let (part, subject) = (new_part(file)?, format!("the database of {pod}"));
        self.download_unchecked(current, pod, part.path()).await?;
        let damaged = Examined::read(part.path(), &subject).await?.content;
        let content = indexes::rebuild(part.path(), &damaged).await;
        let content = content.ok_or_else(|| Error::damaged(format!("new indexes no longer repair {subject}")))?;
        keep(part, file).map(|()| content)
    }

    /// Saves the database of a pod, also if it is damaged.
    pub(in crate::act) async fn save_unchecked(
        &self,
        current: &LiveObservation,
        pod: &str,
        file: &Path,
    ) -> Result<Content> {
        let (part, name) = (new_part(file)?, file.to_string_lossy());
        self.download_unchecked(current, pod, part.path()).await?;
        let content = Examined::read(part.path(), &name).await?.judge(self.has_extensions(), None);
        keep(part, file)?;
        if let Some(evidence) = content.integrity.damage() {
            self.options.warn(&format!(
                "{name} was saved unchecked, because it {evidence}. The sqlite3 from sqlite.org reads what is left: \
                 sqlite3 {} .recover | sqlite3 recovered.sqlite",
                quoted(&name)
            ));
        }
        Ok(content)
    }

    async fn download_unchecked(&self, current: &LiveObservation, pod: &str, file: &Path) -> Result<()> {
        let Some(node) = current.node_with_data(pod) else {
            return self
                .with_folder(current, pod, |folder| async move { folder.download_database(file).await.map(drop) })
                .await;
        };
        let download = || async { self.download_copy(node, &node.state().await?, false, file).await };
        self.options.retry_while_busy(RETRIES, download).await
    }
}
