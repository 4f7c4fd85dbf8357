//! Describes a diagnosis, and names its command.
//!
//! A choice that can cost rows is described, but never printed as a command to copy.

use super::{Choice, Diagnosis, Origin, Remedy};
use crate::error::Error;
use crate::observe::integrity::Integrity;

const RESCUED: &str = "rescued.sqlite";

impl Diagnosis<'_> {
    /// Returns a sentence for each copy that is damaged or in doubt, and for a member that can't catch up.
    pub(crate) fn evidence(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for copy in &self.copies.pods {
            let pod = &copy.pod;
            sentences.extend(match (&copy.database, copy.snapshot.damage()) {
                (Integrity::Damaged(evidence), _) => Some(format!("The database of {pod} {evidence}.")),
                (_, Some(evidence)) => Some(format!("The stored snapshot of {pod} {evidence}.")),
                (Integrity::Unknown(reason), _) if self.copies.groups.contains(pod) => {
                    Some(format!("The database of {pod} isn't known to be intact: {reason}."))
                }
                _ => None,
            });
        }
        sentences
            .extend(self.seen.stuck_member().map(|pod| format!("{} can't store the leader's snapshot.", pod.name)));
        sentences
    }

    /// Returns the evidence and the conclusion. `None` if all is well.
    pub(crate) fn message(&self) -> Option<String> {
        let mut sentences = self.evidence();
        let mut outvoted = self.wrong();
        outvoted.retain(|pod| self.is_outvoted(pod));
        if let Some(reference) = self.reference().filter(|_| !outvoted.is_empty()) {
            sentences.push(format!("The rows of {} differ from those of {reference}.", outvoted.join(", ")));
        }
        sentences.push(self.conclusion()?);
        Some(sentences.join(" "))
    }

    fn conclusion(&self) -> Option<String> {
        let right = self.ranking.right.join(", ");
        let best = match self.origins().first() {
            Some(Origin::Database(pod)) => format!("the database of {pod}"),
            Some(Origin::Snapshot(pod)) => format!("the stored snapshot of {pod}"),
            Some(Origin::Volume(_)) => "a database file from a volume, if one is intact".to_owned(),
            None => String::new(),
        };
        let saves = if best.is_empty() { String::new() } else { format!(" The next command only saves {best}.") };
        Some(match &self.remedy {
            Remedy::None => return None,
            Remedy::Verify => {
                "Each pod can check its own database, with its extensions. That needs a user with the permission query"
                    .to_owned()
            }
            Remedy::Rebuild(pod) => format!(
                "The right rows are on {right}. The next command replaces the disk of {pod}, and then names any \
                 further step"
            ),
            Remedy::Lead => {
                format!("The right rows are on {right}. The next command lets another voter lead, and deletes no disk")
            }
            Remedy::Reload => format!(
                "No pod can be rebuilt from another, so the next commands save {best}, and load it. \
                 Rows that clients write between them are only in the file that the load saves first"
            ),
            Remedy::Restore => "No copy is intact. The next command saves the damaged data, and loads a backup. \
                              Newer rows are then only in the saved file"
                .to_owned(),
            Remedy::Wait(obstacle) => {
                format!("No repair is safe yet, because {obstacle}. Correct that, and ask again with --rows.{saves}")
            }
            Remedy::Decide(Choice::FewerRows) => {
                let way = match self.ranking.contested.first().filter(|pod| self.check_deletion(pod).is_ok()) {
                    Some(pod) => format!("use recover with --rebuild for {pod}"),
                    None => "restore that file".to_owned(),
                };
                format!(
                    "A damaged database has more rows than the intact one, so you must decide.{saves} \
                     If its rows are right, {way}. Otherwise restore a backup. Both save the damaged data first"
                )
            }
            Remedy::Decide(Choice::NoMajority) => format!(
                "No majority of the voters agrees, so you must decide.{saves} If its rows are right, restore that file, \
                 which replaces those of the other pods: docs/repairs.md#damaged-data"
            ),
            Remedy::Decide(Choice::DiffersAgain) => format!(
                "A rebuild has given {} other rows again, so the majority may be wrong, and you must decide.{saves} \
                 Restore that file, or the one that the rebuild has saved: docs/repairs.md#damaged-data",
                self.seen.sets[0].differs_again.as_deref().unwrap_or_default()
            ),
            Remedy::Decide(Choice::StartOver) if best.is_empty() => {
                "No copy is intact, and only new disks for all pods repair this. The next command saves the damaged data, \
                 deletes all disks, and loads a backup"
                    .to_owned()
            }
            Remedy::Decide(Choice::StartOver) => format!(
                "Only new disks for all pods repair this, so you must decide.{saves} \
                 To delete all disks, restore that file or a backup with --start-over: docs/repairs.md#damaged-data"
            ),
        })
    }

    /// Returns the next command. `None` if all is well.
    pub(crate) fn next(&self) -> Option<String> {
        let commands = &self.seen.commands;
        let save = commands.rqchart("backup", &format!("--without-leader -o {RESCUED}"));
        let backup = if self.copies.has_scheduled_backup { "--from-copy latest" } else { "--from FILE" };
        let can_save = !self.origins().is_empty();
        Some(match &self.remedy {
            Remedy::None => return None,
            Remedy::Verify => commands.rqchart("status", "--rows --user NAME"),
            Remedy::Rebuild(pod) => commands.rebuild(pod),
            Remedy::Lead => commands.rqchart("recover", ""),
            Remedy::Reload => format!("{save} && {}", commands.restore_file(RESCUED.as_ref())),
            Remedy::Restore => commands.rqchart("restore", backup),
            Remedy::Wait(_) | Remedy::Decide(_) if can_save => save,
            Remedy::Wait(_) => commands.status(),
            // No copy is intact, and the damaged ones are saved first.
            Remedy::Decide(_) => commands.rqchart("restore", &format!("{backup} --start-over")),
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
