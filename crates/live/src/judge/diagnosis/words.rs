//! Describes a diagnosis, and names its command.
//!
//! A choice that can cost rows is described, but never printed as a command to copy.

use super::remedy::Choice;
use super::{Diagnosis, InPlace, Remedy, Source, SourceKind};
use crate::error::Error;
use crate::observe::copies::SeenCopy;
use crate::observe::integrity::Integrity;
use crate::observe::observation::Fault;

const RESCUED: &str = "rescued.sqlite";

impl Diagnosis<'_> {
    /// Returns a sentence for each source that is damaged or in doubt, and for each pod that can't follow the leader.
    pub(crate) fn evidence(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for (seen, copy) in self.wanted() {
            let pod = &copy.pod;
            if let Some(Fault::CannotOpenData(last_words)) = &seen.fault {
                sentences.push(format!(
                    "rqlited exits while it opens the data of {pod}: {}.",
                    last_words.trim_end_matches('.')
                ));
            }
            let log = copy.log.as_ref().and_then(Integrity::damage);
            let damaged =
                [("database", copy.database.damage()), ("stored snapshot", copy.snapshot.damage()), ("Raft log", log)];
            sentences.extend(
                damaged
                    .iter()
                    .filter_map(|(source, evidence)| Some(format!("The {source} of {pod} {}.", (*evidence)?))),
            );
            if let (Integrity::Unknown(reason), Some(_)) = (&copy.database, &copy.content) {
                sentences.push(format!("The database of {pod} isn't known to be intact: {reason}."));
            }
            if seen.is_ahead_of_leader {
                sentences.push(format!("The snapshot of {pod} is beyond the leader's log, so it skips new writes."));
            }
        }
        for copy in self.copies.pods.iter().filter(|copy| self.seen.pod(&copy.pod).is_none() && copy.is_downloaded) {
            if let (Integrity::Unknown(reason), None) = (&copy.database, &copy.content) {
                sentences.push(format!("{} is scaled away, and its disk wasn't read: {reason}.", copy.pod));
            }
        }
        sentences
            .extend(self.seen.stuck_member().map(|pod| format!("{} can't store the leader's snapshot.", pod.name)));
        sentences
    }

    /// Returns the evidence and the conclusion. `None` if all is well.
    pub(crate) fn message(&self) -> Option<String> {
        let mut sentences = self.evidence();
        let mut different = self.pods_to_repair();
        different.retain(|pod| self.has_other_rows(pod));
        if let Some(reference) = self.reference().filter(|_| !different.is_empty()) {
            sentences.push(format!("The rows of {} differ from those of {reference}.", different.join(", ")));
        }
        sentences.push(self.conclusion()?);
        Some(sentences.join(" "))
    }

    /// Returns the rows of a pod where table and index disagree, and what `REINDEX` does to them.
    pub(crate) fn describe_mismatches(&self, pod: &str) -> String {
        let rows = self.copies.get(pod).and_then(|copy| copy.index_damage.mismatches.as_deref()).unwrap_or_default();
        if rows.is_empty() {
            return "An index has entries without a row, so its table may have lost rows".to_owned();
        }
        format!(
            "The values in the tables stay, also if those are the damaged ones, so check these rows: {}",
            rows.join("; ")
        )
    }

    fn conclusion(&self) -> Option<String> {
        let trusted = self.trust.pods.join(", ");
        let best = self.sources().first().map(|source| self.describe(*source));
        let saves = best.as_ref().map_or_default(|best| format!(" The next command only saves {best}."));
        Some(match &self.remedy {
            Remedy::None => return None,
            Remedy::Verify => {
                "Each pod can check its own database, with its extensions. That needs a user with the permission query"
                    .to_owned()
            }
            Remedy::Rebuild(pod) if self.has_more_rows(pod) => format!(
                "{pod} has rows that {trusted} lack. The next command saves them in a file, and replaces its disk. \
                 If you prefer them to the rows of the others, restore that file afterwards"
            ),
            Remedy::Rebuild(pod) => format!(
                "The right rows are on {trusted}. The next command saves and replaces the disk of {pod}, and then names any \
                 further step"
            ),
            Remedy::Lead => {
                format!(
                    "The right rows are on {trusted}. The next command lets another voter lead, and deletes no disk"
                )
            }
            Remedy::Repair(InPlace::StartFromSnapshot, pod) => format!(
                "The stored snapshot and the Raft log of {pod} have its rows. The next command saves its disk, and starts it \
                 from them. Don't delete that pod: it would store any damage when it stops"
            ),
            Remedy::Repair(InPlace::Reindex, pod) => format!(
                "No intact source has all rows, but on {pod} only indexes are wrong. The next command saves the disks, and \
                 runs REINDEX. {}",
                self.describe_mismatches(pod)
            ),
            Remedy::Recover(Some(pod)) => format!(
                "The others are no quorum, but {pod} is intact and has the newest Raft log that can be read. The next command \
                 saves all disks, and lets the other pods join it"
            ),
            Remedy::Recover(None) => "The next command starts the pods that wait for their turn".to_owned(),
            Remedy::GiveRestoreUp => {
                "A restore has scaled intact disks away, and has loaded nothing yet. The next command \
                                      saves all disks, and gives that restore up"
                    .to_owned()
            }
            Remedy::Reload => format!(
                "No pod can be rebuilt from another, so the next commands save {}, and load it. \
                 Rows that it lacks are then only in the files that the load saves first",
                best.unwrap_or_default()
            ),
            Remedy::Restore => {
                format!(
                    "No source is intact. The next command saves all disks, and loads a backup. {}",
                    self.cost_of_backup()
                )
            }
            Remedy::StartOver if best.is_none() => format!(
                "No source is intact, and only new disks for all pods repair this. The next command saves and deletes all \
                 disks, and loads a backup. {}",
                self.cost_of_backup()
            ),
            Remedy::StartOver => format!(
                "Only new disks for all pods repair this, so you must decide.{saves} To save and delete all disks, restore \
                 that file or a backup with --start-over: docs/repairs.md#damaged-data"
            ),
            Remedy::Wait(obstacle) => {
                format!("No repair is safe yet, because {obstacle}. Correct that, and ask again with --rows.{saves}")
            }
            Remedy::Decide(Choice::FewerRows) => {
                let way = match self.damaged_with_more_rows().filter(|pod| self.check_deletion(pod).is_ok()) {
                    Some(pod) => format!("use recover with --rebuild for {pod}"),
                    None => "restore that file".to_owned(),
                };
                format!(
                    "The best intact source may lack rows of a damaged database, so you must decide.{saves} \
                     If its rows are right, {way}. Otherwise restore a backup. Both save the damaged disks first"
                )
            }
            Remedy::Decide(Choice::NoMajority) => format!(
                "No majority of the voters agrees, so you must decide.{saves} If its rows are right, restore that file, \
                 which saves and replaces those of the other pods: docs/repairs.md#damaged-data"
            ),
            Remedy::Decide(Choice::DiffersAgain) => format!(
                "A rebuild has given {} other rows again, so the majority may be wrong, and you must decide.{saves} \
                 Restore that file, or the one that the rebuild has saved: docs/repairs.md#damaged-data",
                self.seen.sets[0].differs_again.as_deref().unwrap_or_default()
            ),
        })
    }

    fn describe(&self, Source { pod, kind, rows }: Source<'_>) -> String {
        let place = match kind {
            SourceKind::Database => format!("the database of {pod}"),
            SourceKind::File => format!("the database file of {pod}"),
            SourceKind::Snapshot => format!("the stored snapshot of {pod}"),
            SourceKind::Tables => format!("the tables of {pod} with new indexes"),
        };
        let age = if self.seen.pod(pod).is_none() { ", from when that pod was scaled away" } else { "" };
        format!("{place}{}{age}", rows.map_or_default(|rows| format!(" (rows: {rows})")))
    }

    fn cost_of_backup(&self) -> String {
        let since =
            self.copies.last_backup.map_or("that backup".to_owned(), |time| time.strftime("%F %T UTC").to_string());
        let readable = self.largest_database().and_then(SeenCopy::rows).filter(|rows| *rows > 0);
        let count = readable.map_or_default(|rows| {
            format!(". Readable rows now: {rows}. Before it asks, the command says how many of them the backup lacks")
        });
        format!("All writes since {since} are then only in the saved files{count}")
    }

    /// Returns the next command. `None` if all is well.
    pub(crate) fn next(&self) -> Option<String> {
        let commands = &self.seen.commands;
        let save = commands.rqchart("backup", &format!("--without-leader -o {RESCUED}"));
        let backup = if self.copies.last_backup.is_some() { "--from-copy latest" } else { "--from FILE" };
        let can_save = !self.sources().is_empty();
        Some(match &self.remedy {
            Remedy::None => return None,
            Remedy::Verify => commands.rqchart("status", "--rows --user NAME"),
            Remedy::Rebuild(pod) => commands.rebuild(pod),
            Remedy::Lead | Remedy::Repair(..) | Remedy::Recover(_) | Remedy::GiveRestoreUp => {
                commands.rqchart("recover", "")
            }
            Remedy::Reload => format!("{save} && {}", commands.restore_file(RESCUED.as_ref())),
            Remedy::Restore => commands.rqchart("restore", backup),
            Remedy::StartOver if !can_save => commands.rqchart("restore", &format!("{backup} --start-over")),
            Remedy::Wait(_) if !can_save => commands.status(),
            Remedy::StartOver | Remedy::Wait(_) | Remedy::Decide(_) => save,
        })
    }

    /// Adds the diagnosis and its command to an error.
    pub(crate) fn explain(&self, error: Error) -> Error {
        match self.message().zip(self.next()) {
            Some((message, next)) => error.and(&message).and(&format!("next: {next}")),
            None => error,
        }
    }
}
