//! Reads from the voters' disks what `old-upload.sh` has done with an upload that the cluster may not have started from.

use std::time::Duration;

use futures_util::future::join_all;

use crate::connect::release::Release;
use crate::observe::exits::quote;
use crate::observe::observation::Observation;

/// The note of `old-upload.sh`.
pub(crate) const NOTE: &str = "/rqlite/file/old-upload";
/// The script that prints an upload. Earlier versions of the chart lack it.
pub(crate) const FETCH: &str = "/etc/rqlite/fetch.sh";
/// The note of `hold-uploads.sh` about its last attempt.
const HOLD_NOTE: &str = "/tmp/uploads-held";
/// The script that ends a hold.
pub(crate) const RESUME: &str = "/etc/rqlite/resume-uploads.sh";
/// The folder that rqlited misses while its uploads are held.
pub(crate) const UPLOAD_FOLDER: &str = "/tmp/uploads/";
const PATIENCE: Duration = Duration::from_secs(10);

/// The object of `backup.automatic` at the time when a pod started a new cluster, or adopted a disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OldUpload {
    pub(crate) pod: String,
    /// Such as `s3://bucket/path`.
    pub(crate) object: String,
    /// The file of rqlited's flag `-auto-backup`.
    pub(crate) settings: String,
    pub(crate) fate: Fate,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fate {
    /// Its copy has the same name, with this ending.
    Kept { ending: String },
    /// It existed, and couldn't be copied. Only scripts that don't hold uploads back write this and the next one.
    NotKept { cause: String },
    /// Nobody knows whether it existed.
    Unread { cause: String },
}

/// A leader whose uploads are held back until the earlier upload is kept.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Hold {
    pub(crate) pod: String,
    /// The object, and why it couldn't be kept. `None` during the first attempt, or if the note can't be read.
    pub(crate) failure: Option<(String, String)>,
}

impl Release {
    /// Only the leader uploads, and the others resume their uploads after it.
    pub(crate) async fn held_uploads(&self, seen: &Observation) -> Option<Hold> {
        let (pod, _) = seen.leader().filter(|(_, state)| state.holds_uploads)?;
        let note = self.api.run(self.container_of(&pod.name), &format!("cat {HOLD_NOTE}"), &[], PATIENCE).await;
        let failure = match note.unwrap_or_default().lines().collect::<Vec<_>>()[..] {
            ["held", object, _, cause, ..] => Some((object.to_owned(), quote(cause))),
            _ => None,
        };
        Some(Hold { pod: pod.name.clone(), failure })
    }

    /// Finds nothing if the user may not run commands in pods. `status` then says that the disks weren't checked.
    pub(crate) async fn old_uploads(&self, seen: &Observation) -> Vec<OldUpload> {
        let script = &format!("[ ! -f {FETCH} ] || [ ! -f {NOTE} ] || cat {NOTE}");
        let notes = seen.states().filter(|(pod, _)| pod.may_vote).map(|(pod, _)| async move {
            parse(&pod.name, &self.api.run(self.container_of(&pod.name), script, &[], PATIENCE).await.ok()?)
        });
        join_all(notes).await.into_iter().flatten().collect()
    }
}

fn parse(pod: &str, note: &str) -> Option<OldUpload> {
    let mut lines = note.lines();
    let (result, object, settings, detail) = (lines.next()?, lines.next()?, lines.next()?, lines.next()?);
    // The ending becomes part of a command, and of a file name.
    let is_ending = detail.strip_prefix(".kept-").is_some_and(|sum| sum.bytes().all(|byte| byte.is_ascii_hexdigit()));
    let fate = match result {
        "kept" if is_ending => Fate::Kept { ending: detail.to_owned() },
        "unkept" => Fate::NotKept { cause: quote(detail) },
        "unread" => Fate::Unread { cause: quote(detail) },
        _ => return None,
    };
    Some(OldUpload { pod: pod.to_owned(), object: object.to_owned(), settings: settings.to_owned(), fate })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_counts_unless_the_store_had_no_upload() {
        let cause = || "denied".to_owned();
        for (result, detail, expected) in [
            ("kept", ".kept-0a", Some(Fate::Kept { ending: ".kept-0a".to_owned() })),
            ("kept", ".kept-0a; reboot", None),
            ("unkept", "denied", Some(Fate::NotKept { cause: cause() })),
            ("unread", "denied", Some(Fate::Unread { cause: cause() })),
            ("none", "", None),
            ("held", "denied", None),
        ] {
            let note = format!("{result}\ns3://b/c\n/backup.json\n{detail}\n");
            assert_eq!(parse("a-0", &note).map(|upload| upload.fate), expected, "{note}");
        }
        assert_eq!(parse("a-0", ""), None);
    }
}
