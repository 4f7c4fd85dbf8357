//! Gets the backup to restore as a plain SQLite file, and checks it.

use std::fs::File;
use std::io::{self, Read as _, Seek as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flate2::read::MultiGzDecoder;
use rqchart::Manifest;
use tempfile::TempPath;

use crate::error::{Error, Result};
use crate::observe::content::{self, BadFile, Content, Finding};
use crate::options::Options;

const GZIP: [u8; 2] = [0x1f, 0x8b];

/// Where a backup comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Source<'a> {
    /// A SQLite file, which may be compressed with gzip.
    File(&'a Path),
    /// A backup in the store of `backup.scheduled`, by its name. The start of names, `RELEASE.NAMESPACE`, means the newest such backup.
    Scheduled(&'a str),
    /// The newest backup of `backup.scheduled`. A damaged or incomplete one is skipped, and a step of the progress warns of it.
    LatestScheduled,
}

/// A checked backup for a release that isn't installed yet.
#[derive(Debug, Clone)]
pub struct FirstCopy {
    /// Its name in the store.
    pub name: String,
    /// What it contains.
    pub content: Content,
    /// What to know before the install: that an upload may be newer, or that the release may overwrite that of its original.
    pub warnings: Vec<String>,
    /// Whether an earlier run has loaded it, and has stopped at the application. It isn't loaded again then.
    pub was_loaded: bool,
    pub(crate) file: Checked,
    pub(crate) cron_job: Manifest,
    /// The objects of the release that the CronJob's pod needs.
    pub(crate) needed: Vec<Manifest>,
}

/// A backup that is on this machine, and was checked.
pub(crate) struct Fetched {
    pub(crate) name: String,
    pub(crate) file: Checked,
    pub(crate) content: Content,
    /// If it was chosen as the newest scheduled backup: a sentence for each earlier one that is held.
    pub(crate) held: Vec<String>,
}

/// A file that is ready to be loaded.
#[derive(Debug, Clone)]
pub(crate) enum Checked {
    Given(PathBuf),
    Temporary(Arc<TempPath>),
}

impl Checked {
    pub(crate) fn path(&self) -> &Path {
        match self {
            Self::Given(path) => path,
            Self::Temporary(path) => path,
        }
    }
}

/// Decompresses a backup if necessary, and reads all of it. `has_extensions` says whether the release loads any.
pub(crate) async fn check(
    file: Checked,
    name: &str,
    has_extensions: bool,
    options: &Options,
) -> Result<(Checked, Content), BadFile> {
    options.step(&format!("Checking {name}"));
    let check = move || {
        let file = unpack(file)?;
        let examined = content::examine(file.path())?;
        match &examined.finding {
            Finding::Replaceable(evidence) if !has_extensions => Err(BadFile::Damaged(format!(
                "{evidence}. If it was written with an extension such as ICU, add that to rqlite.extensions"
            ))),
            _ => Ok((file, examined.judge(has_extensions, None).unless_damaged()?)),
        }
    };
    tokio::task::spawn_blocking(check).await.expect("it returns its errors")
}

/// Like [`check`], for a file of the user.
pub(crate) async fn check_given(path: &Path, has_extensions: bool, options: &Options) -> Result<Fetched> {
    check_journal(path)?;
    let name = path.display().to_string();
    let checked = check(Checked::Given(path.to_owned()), &name, has_extensions, options).await;
    let (file, content) = checked.map_err(|bad| bad.into_error(&name))?;
    Ok(Fetched { name, file, content, held: Vec::new() })
}

/// A database that is open, or wasn't closed, has changes in another file.
fn check_journal(path: &Path) -> Result<()> {
    // SQLite follows symbolic links, and keeps that file beside their target.
    let target = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    for (database, ending) in [(path, "-wal"), (path, "-journal"), (&target, "-wal"), (&target, "-journal")] {
        let mut journal = database.as_os_str().to_owned();
        journal.push(ending);
        if Path::new(&journal).metadata().is_ok_and(|journal| journal.len() > 0) {
            let (file, journal) = (path.display(), journal.display());
            let message = format!(
                "{journal} has changes that {file} lacks. Make one file of both: sqlite3 FILE '.backup NEW.sqlite'"
            );
            return Err(Error::refused(message));
        }
    }
    Ok(())
}

/// Decompresses a file if it is compressed.
fn unpack(file: Checked) -> Result<Checked, BadFile> {
    let (mut input, mut start) = (File::open(file.path()).map_err(BadFile::unreadable)?, Vec::new());
    // The backup is read several times, which a pipe doesn't allow.
    if !input.metadata().map_err(BadFile::unreadable)?.is_file() {
        return Err(BadFile::Unreadable("is no regular file".to_owned()));
    }
    (&input).take(2).read_to_end(&mut start).and_then(|_| input.rewind()).map_err(BadFile::unreadable)?;
    if start != GZIP {
        return Ok(file);
    }
    let mut output = temporary().map_err(|error| BadFile::Unreadable(format!("can't be decompressed: {error}")))?;
    io::copy(&mut MultiGzDecoder::new(input), &mut output).map_err(|error| match error.kind() {
        io::ErrorKind::UnexpectedEof => BadFile::Damaged("is cut off: its gzip data ends too early".to_owned()),
        _ if error.raw_os_error().is_some() => BadFile::Unreadable(format!("can't be decompressed: {error}")),
        _ => BadFile::Damaged(format!("is damaged, and can't be decompressed: {error}")),
    })?;
    Ok(Checked::Temporary(output.into_temp_path().into()))
}

pub(crate) fn temporary() -> Result<tempfile::NamedTempFile> {
    tempfile::NamedTempFile::with_prefix("rqchart-").map_err(|error| Error::cannot("create a temporary file", error))
}

/// Returns the path of a database's WAL. The file is deleted when the path is dropped.
pub(crate) fn temporary_wal(database: &Path) -> Result<TempPath> {
    let mut wal = database.as_os_str().to_owned();
    wal.push("-wal");
    TempPath::try_from_path(wal).map_err(|error| Error::file("write", database, error))
}

#[cfg(test)]
#[expect(clippy::disallowed_methods, reason = "these tests write files")]
mod tests {
    use std::fs;
    use std::io::Write as _;

    use super::*;

    fn unpacked(bytes: &[u8]) -> Result<Vec<u8>, BadFile> {
        let path = temporary().unwrap().into_temp_path();
        fs::write(&path, bytes).unwrap();
        Ok(fs::read(unpack(Checked::Temporary(path.into()))?.path()).unwrap())
    }

    #[test]
    fn gzip_is_unpacked_only_if_it_is_whole() {
        let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packer.write_all(b"rows").unwrap();
        let packed = packer.finish().unwrap();
        assert_eq!([unpacked(&packed), unpacked(b"rows")], [Ok(b"rows".to_vec()), Ok(b"rows".to_vec())]);
        for length in 2..packed.len() {
            let result = unpacked(&packed[..length]);
            assert!(matches!(result, Err(BadFile::Damaged(reason)) if reason.starts_with("is cut off")), "{length}");
        }
    }

    #[test]
    fn a_file_with_a_wal_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("db");
        fs::write(folder.path().join("db-wal"), "").unwrap();
        assert_eq!(check_journal(&path), Ok(()));
        fs::write(folder.path().join("db-wal"), "rows").unwrap();
        assert!(check_journal(&path).unwrap_err().to_string().contains("db-wal has changes"));
        #[cfg(unix)]
        {
            let link = folder.path().join("link");
            fs::write(&path, "").unwrap();
            std::os::unix::fs::symlink("db", &link).unwrap();
            assert!(check_journal(&link).unwrap_err().to_string().contains("db-wal has changes"));
        }
    }
}
