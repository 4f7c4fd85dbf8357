//! Finishes a run that was interrupted.

use super::run::Run;
use crate::connect::cluster::Cluster;
use crate::error::{Error, ReleaseState, Result};
use crate::judge::change::backups::{may_have_writes, opening_warning};
use crate::judge::change::{ApplyOptions, Desired, Unfinished, resume};
use crate::observe::revision::{Journal, Revision, RevisionStatus, secret_name};

impl Cluster {
    /// Returns the interrupted run that must be finished before the release can get another state. The caller checks the lock.
    ///
    /// [`deploy`](Self::deploy) finishes it by itself. Another state doesn't finish the steps of the application: [`apply`](Self::apply) ends them.
    ///
    /// # Errors
    /// If the revisions can't be read.
    #[doc(hidden)]
    pub async fn unfinished(&self, desired: &Desired) -> Result<Option<Unfinished>> {
        let history = self.own_history(&desired.release).await?;
        let Some((unfinished, last)) = Unfinished::find(&history, desired).zip(history.last()) else { return Ok(None) };
        let objects = last.objects();
        let mut found = Box::pin(self.inventory(&desired.release, &objects, &[])).await?;
        // No step of the application may run if another tool has it now.
        let has_returned = !found.returned.is_empty() && !last.journal.as_ref().is_some_and(|it| it.takes_over);
        if !last.is_at_application() {
            return Ok(Some(Unfinished { is_desired: unfinished.is_desired && !has_returned, ..unfinished }));
        }
        // A hook may hang because the database is damaged. A new run repairs that, and then continues this one.
        self.hide_fields_of_others(&mut found.objects, &objects, self.version().await?).await?;
        let needs_new_run = has_returned || resume::database_differs(&found.objects, last);
        Ok((!needs_new_run).then_some(unfinished))
    }

    /// Runs the remaining steps of an interrupted run, with the manifests that its revision has stored. If the release waits for a scheduled
    /// backup, this loads it, unless the options allow `backup-not-loaded` or [name one](ApplyOptions::with_first_copy).
    ///
    /// Unless the run [is desired](Unfinished::is_desired), it stops after the database. Its revision has failed then, if it had more to do.
    ///
    /// # Errors
    /// As for [`apply`](Self::apply). Also if it must load a backup that is neither at its old place nor in the folder for backups.
    pub(crate) async fn finish(&self, unfinished: &Unfinished, options: &ApplyOptions) -> Result<Revision> {
        let release = &unfinished.release;
        let work = async {
            let is_expected =
                |last: &Revision| last.number == unfinished.revision && last.status == RevisionStatus::Unfinished;
            let mut earlier = self.own_history(release).await?;
            let revision = earlier.pop().filter(is_expected);
            let mut revision =
                revision.ok_or_else(|| Error::conflict("another run has finished it meanwhile. Try again"))?;
            let found = self.inventory(release, &revision.objects(), &[]).await?;
            // Another command needs only the database, so it leaves the application where it is.
            if let Some(journal) = revision.journal.as_mut().filter(|_| !unfinished.is_desired && found.owner.is_none())
            {
                journal.takes_over = false;
            }
            let takes_over = revision.journal.as_ref().is_some_and(|journal| journal.takes_over);
            if let Some(owner) = found.owner.as_ref().filter(|_| !takes_over) {
                return Err(Error::refused(format!("{owner} manages this release now, so nothing was changed")));
            }
            let needs_data =
                (options.first_copy.is_some() || revision.awaited_backup().is_some()) && may_have_writes(&found);
            let data = if needs_data { Some(self.read_data(release, &found).await?) } else { None };
            resume::decide(&mut revision, data, options, &self.commands(release))?;
            if unfinished.is_desired {
                let journal = revision.journal.clone();
                resume::add_wait(&mut revision, options);
                // An interruption reads from the journal whether to revert.
                if revision.journal != journal {
                    self.save_revision(release, &revision).await?;
                }
                if let Some(warning) = resume::add_backup(&mut revision, options) {
                    self.options.warn(warning);
                }
            }
            let delete =
                self.commands(release).kubectl(&format!("delete secret {}", secret_name(release, revision.number)));
            if let Some(journal) = &mut revision.journal {
                let advice = format!("If it is lost, this gives the run up: {delete}");
                find_backup(journal, options).map_err(|error| error.and(&advice))?;
            }
            let loads_backup =
                revision.journal.as_ref().is_some_and(|it| it.loads_backup() || it.unfinished_first_backup().is_some());
            if let Some(reason) = found.closed.filter(|_| !loads_backup) {
                self.options.warn(&opening_warning(reason, &self.commands(release)));
            }
            let run = Box::pin(async {
                let mut run = Run::new(self, release, options, revision, earlier);
                run.resume().await?;
                if unfinished.is_desired { run.finish_application().await } else { run.end_before_application().await }
            });
            self.with_clients(release, loads_backup, run).await
        };
        self.lock(release).hold(work).await.map_err(|error| error.with_state(ReleaseState::Unfinished))
    }
}

fn find_backup(journal: &mut Journal, options: &ApplyOptions) -> Result<()> {
    // The step also compares the nodes with a backup that it has loaded.
    let Some(missing) = journal.backup.as_ref().filter(|file| journal.loads_backup() && !file.is_file()) else {
        return Ok(());
    };
    let moved = options.backup_folder.join(missing.file_name().unwrap_or_default());
    if !moved.is_file() {
        let [missing, folder] = [missing, &options.backup_folder].map(|path| path.display());
        return Err(Error::refused(format!(
            "the interrupted run must load its backup {missing}. Copy that file into {folder}"
        )));
    }
    journal.backup = Some(std::path::absolute(&moved).unwrap_or(moved));
    Ok(())
}
