//! Downloads a scheduled backup and checks it. If the newest one of a release is damaged or incomplete, takes the one before.

use rqchart::Manifest;
use rqchart::internal::views::PodView;

use super::{Jobs, ScheduledCopy, Store, held};
use crate::connect::rqlite::loads_extensions;
use crate::error::{Error, Result};
use crate::observe::backup_file::{Checked, Fetched, check, temporary};
use crate::observe::content::{BadFile, Content};

/// rclone encrypts blocks of 64 KiB. This is the size of a file with one block.
const ONE_BLOCK: u64 = 32 + 16 + (64 << 10);

/// Why a backup can't be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Defect {
    Damaged,
    /// rclone can't tell these apart in the first block.
    DamagedOrOtherKey,
    /// The backup may be good, as when the store or the local disk fails. An older one would lose data.
    Other,
}

/// `wanted` is the name of a backup or of a release. `None` is the CronJob's own release.
pub(crate) async fn fetch(jobs: &Jobs<'_>, cron_job: &Manifest, wanted: Option<&str>) -> Result<Fetched> {
    let has_extensions = loads_extensions(PodView::template_of(cron_job));
    jobs.with_store(cron_job, |store| async move {
        let mut copies = store.list().await?.candidates(wanted)?;
        let mut first_error = None;
        while let Some(copy) = copies.pop() {
            if let Some(gap) = copy.gap() {
                if wanted != Some(&copy.name) {
                    let skipped = format!("{gap}, so it is skipped. To use it anyway: --from-copy {}", copy.name);
                    if !copies.is_empty() {
                        jobs.options.warn(&skipped);
                    }
                    first_error.get_or_insert(Error::refused(skipped));
                    continue;
                }
                jobs.options.warn(&gap);
            }
            let (defect, error) = match fetch_one(jobs, &store, &copy, has_extensions).await {
                Ok((file, content)) => {
                    let describe = |ScheduledCopy { name, .. }: &ScheduledCopy| {
                        format!(
                            "{}. {} may lack its rows. To get them, use --from-copy {name}",
                            held::message(name),
                            copy.name
                        )
                    };
                    let held = copies.iter().filter(|older| older.is_held).map(describe).collect();
                    return Ok(Fetched { name: copy.name, file, content, held });
                }
                Err((Defect::Other, error)) => return Err(error),
                Err(failure) => failure,
            };
            // Only a backup that opens with this key shows that the key isn't simply wrong.
            copies.retain(|older| defect == Defect::Damaged || older.is_encrypted());
            if let Some(older) = copies.last() {
                let reason = error.to_string();
                let reason = reason.lines().last().unwrap_or_default();
                jobs.options.warn(&format!("{reason}. Trying the older backup {}", older.name));
            }
            first_error.get_or_insert(error);
        }
        Err(first_error.expect("there is a candidate"))
    })
    .await
}

async fn fetch_one(
    jobs: &Jobs<'_>,
    store: &Store<'_>,
    copy: &ScheduledCopy,
    has_extensions: bool,
) -> Result<(Checked, Content), (Defect, Error)> {
    let name = &copy.name;
    let path = temporary().map_err(|error| (Defect::Other, error))?.into_temp_path();
    if let Err(error) = store.download(name, &path).await {
        let has_begun = path.metadata().is_ok_and(|file| file.len() > 0);
        let (defect, advice) = download_defect(copy, &error.to_string(), has_begun);
        return Err((defect, advice.into_iter().fold(error, |error, advice| error.and(&format!("{name} {advice}")))));
    }
    match check(Checked::Temporary(path.into()), name, has_extensions, jobs.options).await {
        Ok(checked) => Ok(checked),
        Err(bad @ BadFile::Damaged(_)) => Err((Defect::Damaged, bad.into_error(name))),
        Err(bad) => Err((Defect::Other, bad.into_error(name))),
    }
}

/// Also returns the end of a sentence that begins with the backup's name.
fn download_defect(copy: &ScheduledCopy, message: &str, has_begun: bool) -> (Defect, Option<&'static str>) {
    let has = |texts: &[&str]| copy.is_encrypted() && texts.iter().any(|text| message.contains(text));
    let is_refused = has(&["failed to authenticate decrypted block"]);
    if is_refused && has_begun || has(&["too short to be encrypted", "truncated block header", "bad magic"]) {
        (Defect::Damaged, Some("is cut off or damaged"))
    } else if is_refused {
        let advice =
            "is encrypted. It is cut off, or backup.scheduled.encryption doesn't name the key that it was made with";
        (if copy.bytes < ONE_BLOCK { Defect::DamagedOrOtherKey } else { Defect::Other }, Some(advice))
    } else {
        (Defect::Other, None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_skipped_only_if_its_own_bytes_are_wrong() {
        let refused = "failed to authenticate decrypted block - bad password?";
        for (bytes, message, has_begun, expected) in [
            (100_000, refused, true, Defect::Damaged),
            (100_000, refused, false, Defect::Other),
            (900, refused, false, Defect::DamagedOrOtherKey),
            (10, "file is too short to be encrypted", false, Defect::Damaged),
            (100_000, "unexpected EOF", true, Defect::Other),
            (900, "401 Unauthorized", false, Defect::Other),
        ] {
            let copy = ScheduledCopy { name: "a.gz.bin".to_owned(), bytes, is_held: false, is_incomplete: false };
            assert_eq!(download_defect(&copy, message, has_begun).0, expected, "{bytes}: {message}");
        }
    }
}
