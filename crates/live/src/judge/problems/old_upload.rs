//! Describes what has become of an upload that the cluster may not have started from.

use rqchart_core::internal::plan::quoted;

use super::{Problem, ProblemKind};
use crate::connect::commands::Commands;
use crate::observe::observation::Observation;
use crate::observe::old_upload::{FETCH, Fate, Hold, NOTE, OldUpload, RESUME};

/// The settings that `fetch.sh` reads by default.
const SETTINGS: &str = "/etc/rqlite-backup/backup.json";

pub(crate) fn describe(commands: &Commands, container: &str, upload: &OldUpload) -> Problem {
    let OldUpload { pod, object, settings, fate } = upload;
    let exec = commands.kubectl(&format!("exec {pod} -c {container}"));
    let dismiss = format!("{exec} -- rm -f {NOTE}");
    let (finding, cause) = match fate {
        Fate::Kept { ending } => {
            let message = format!(
                "this cluster didn't start from the upload {object}, so {pod} has kept that as {object}{ending}. \
                 If you don't need its rows, this ends the warning: {dismiss}"
            );
            let settings = if settings == SETTINGS { String::new() } else { format!(" {}", quoted(settings)) };
            let file = format!("{}{ending}.sqlite", commands.release);
            let restore = commands.rqchart("restore", &format!("--from {file}"));
            let next = format!(
                "to replace the present rows by its rows: {exec} -- sh {FETCH} {ending}{settings} > {file} && {restore} && {dismiss}"
            );
            return Problem::warning(ProblemKind::UploadKept, message, next);
        }
        Fate::NotKept { cause } => (
            format!("this cluster didn't start from the upload {object}, and overwrites it. {pod} couldn't keep it"),
            cause,
        ),
        Fate::Unread { cause } => (
            format!(
                "if {object} had an upload before this cluster started, it gets overwritten. {pod} couldn't read it"
            ),
            cause,
        ),
    };
    let next = format!(
        "if you need its rows, copy that object or its earlier version now, with the store's own tools. This ends the warning: {dismiss}"
    );
    Problem::warning(ProblemKind::UploadNotKept, format!("{finding}: {cause}"), next)
}

/// It is an error once an attempt has failed, because no backup is made then.
pub(crate) fn describe_hold(seen: &Observation, container: &str, Hold { pod, failure }: &Hold) -> Problem {
    let state = format!(
        "{pod} holds its automatic uploads back, because the last upload may have rows that this cluster lacks"
    );
    let resume = seen.commands.kubectl(&format!("exec {pod} -c {container} -- sh {RESUME}"));
    let Some((object, cause)) = failure else {
        let message = format!("{state}. They resume when it has kept that upload under another name");
        let next = format!("wait. If it lasts, read {} | grep hold-uploads", seen.log_command(pod));
        return Problem::warning(ProblemKind::UploadsHeld, message, next);
    };
    let message = format!("{state}. It must first keep {object} under another name, but {cause}");
    let next = format!(
        "correct the store or its keys. The pod tries again every minute, and reads new keys when it restarts\n\
         If you don't need that upload, or have copied it yourself, this lets the cluster overwrite it: {resume}"
    );
    Problem::error(ProblemKind::UploadsHeld, message, next)
}
