//! Changes files below a folder: all of them or none.
//!
//! New files are written to a temporary folder beside the targets, which finds a full disk. [`Staging::commit`] moves each to its
//! place. If a move fails, the moves before it are undone. Files that have the right content already, and all others in the
//! folder, stay as they are.
//!
//! Moving several files isn't atomic: a process that is killed between two moves leaves new files beside old ones, each of
//! them complete.

mod moves;
mod private;

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use tempfile::TempDir;

use crate::failure::Failure;
use moves::{Folders, Moves};

/// Start of the names of temporary folders.
const PREFIX: &str = ".rqchart-";

/// More files than this are flushed to the disk together.
const MAX_SYNCED_ALONE: usize = 100;

/// Changes to the files below a folder that were prepared. Several threads can add to them.
pub(crate) struct Staging {
    // Dropped in this order: the temporary folder is in one that may have to be removed.
    temporary: TempDir,
    created: Folders,
    _lock: Option<fs::File>,
    interrupts: Interrupts,
    dir: PathBuf,
    changes: Mutex<Vec<Change>>,
}

/// A file to write or to remove.
struct Change {
    /// The path below the folder.
    name: String,
    is_removal: bool,
}

impl Staging {
    /// Creates the folder if it doesn't exist, and waits until no other run changes it.
    pub(crate) fn begin(dir: &Path) -> Result<Self, Failure> {
        if dir.exists() && !dir.is_dir() {
            return Err(Failure::new(format!("cannot write into {}: it is not a folder", dir.display())));
        }
        let mut created = Folders::default();
        created.create(dir).map_err(|error| Failure::io("create", dir, &error))?;
        let lock = lock(dir);
        if lock.is_some() {
            remove_abandoned(dir);
        }
        let interrupts = Interrupts::defer();
        let temporary = tempfile::Builder::new().prefix(PREFIX).tempdir_in(dir);
        let temporary = temporary.map_err(|error| Failure::io("write to", dir, &error))?;
        let changes = Mutex::default();
        Ok(Self { temporary, created, _lock: lock, interrupts, dir: dir.to_owned(), changes })
    }

    /// Prepares a file, unless it has this content already. Only its owner can read a file with a Secret.
    pub(crate) fn write(&self, name: &str, bytes: &[u8]) -> Result<(), Failure> {
        self.check_interrupts()?;
        let target = self.dir.join(name);
        let is_private = private::has_secret(name, bytes);
        if fs::read(&target).is_ok_and(|present| present == bytes) && !(is_private && private::is_shared(&target)) {
            return Ok(());
        }
        let number = self.add(Change { name: name.to_owned(), is_removal: false });
        let staged = self.staged(number);
        let written = if is_private { private::write(&staged, bytes) } else { stage(&staged, bytes, &target) };
        written.map_err(|error| Failure::io("write", &target, &error))
    }

    /// Prepares the removal of a file.
    pub(crate) fn remove(&self, name: &str) {
        self.add(Change { name: name.to_owned(), is_removal: true });
    }

    /// Makes all changes.
    pub(crate) fn commit(mut self) -> Result<(), Failure> {
        let changes = std::mem::take(self.changes.get_mut().unwrap_or_else(PoisonError::into_inner));
        self.sync(&changes)?;
        let mut moves = Moves::new(&self.dir, self.temporary.path());
        for (number, change) in changes.iter().enumerate() {
            let moved = if change.is_removal {
                moves.remove(number, &change.name)
            } else {
                moves.replace(number, &change.name, &mut self.created)
            };
            if let Err((path, error)) = moved {
                moves.undo(&changes);
                return Err(Failure::io("write", &path, &error));
            }
        }
        for removed in changes.iter().filter(|change| change.is_removal) {
            let parents = Path::new(&removed.name).ancestors().skip(1).take_while(|path| !path.as_os_str().is_empty());
            // Fails for a folder with other files, which stays.
            let _ = parents.map(|parent| fs::remove_dir(self.dir.join(parent))).take_while(Result::is_ok).count();
        }
        self.created.keep();
        Ok(())
    }

    /// Adds a change, and returns its number.
    fn add(&self, change: Change) -> usize {
        let mut changes = self.changes.lock().unwrap_or_else(PoisonError::into_inner);
        changes.push(change);
        changes.len() - 1
    }

    /// Returns the path of a new file in the temporary folder.
    fn staged(&self, number: usize) -> PathBuf {
        self.temporary.path().join(number.to_string())
    }

    /// Writes the new files to the disk, so that a power cut after the moves leaves no empty ones.
    fn sync(&self, changes: &[Change]) -> Result<(), Failure> {
        if changes.len() > MAX_SYNCED_ALONE {
            sync_file_system(&self.dir).map_err(|error| Failure::io("write to", &self.dir, &error))?;
            return self.check_interrupts();
        }
        for (number, change) in changes.iter().enumerate().filter(|(_, change)| !change.is_removal) {
            let synced = fs::File::options().append(true).open(self.staged(number)).and_then(|file| file.sync_all());
            synced.map_err(|error| Failure::io("write", &self.dir.join(&change.name), &error))?;
            self.check_interrupts()?;
        }
        Ok(())
    }

    fn check_interrupts(&self) -> Result<(), Failure> {
        if self.interrupts.arrived() { Err(Failure::new("interrupted; no file has changed")) } else { Ok(()) }
    }
}

/// Removes the temporary folders of runs that were killed. The caller has the lock, so no other run uses them.
fn remove_abandoned(dir: &Path) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let is_ours = entry.file_name().to_str().is_some_and(|name| name.starts_with(PREFIX));
        if is_ours && entry.file_type().is_ok_and(|file_type| file_type.is_dir()) {
            let _ = fs::remove_dir_all(entry.path());
        }
    }
}

/// Writes everything on the file system of `dir` to the disk. Thousands of files take seconds this way, and minutes one by one.
#[cfg(target_os = "linux")]
fn sync_file_system(dir: &Path) -> io::Result<()> {
    Ok(rustix::fs::syncfs(fs::File::open(dir)?)?)
}

#[cfg(all(unix, not(target_os = "linux")))]
fn sync_file_system(_: &Path) -> io::Result<()> {
    rustix::fs::sync();
    Ok(())
}

#[cfg(not(unix))]
fn sync_file_system(_: &Path) -> io::Result<()> {
    Ok(())
}

/// Defers signals that would end the process and leave temporary files.
struct Interrupts(Arc<AtomicBool>);

impl Interrupts {
    fn defer() -> Self {
        let arrived = Arc::new(AtomicBool::new(false));
        #[cfg(unix)]
        {
            use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGXFSZ};
            // A hangup must not stop a run under nohup. After SIGXFSZ the write fails by itself.
            let ignored = Arc::default();
            for (signal, flag) in
                [(SIGINT, &arrived), (SIGTERM, &arrived), (SIGQUIT, &arrived), (SIGHUP, &ignored), (SIGXFSZ, &ignored)]
            {
                // If this fails, the signal ends the process as usual.
                let _ = signal_hook::flag::register(signal, Arc::clone(flag));
            }
        }
        Self(arrived)
    }

    fn arrived(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}

/// Locks a folder, so that the files of two runs don't mix. Without support by the file system there is no lock.
#[cfg(unix)]
fn lock(dir: &Path) -> Option<fs::File> {
    use rustix::fs::{FlockOperation, flock};

    let folder = fs::File::open(dir).ok()?;
    match flock(&folder, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => return Some(folder),
        Err(rustix::io::Errno::WOULDBLOCK) => {}
        Err(_) => return None,
    }
    crate::report::warning(&format!("waiting until another program has written to {}", dir.display()));
    flock(&folder, FlockOperation::LockExclusive).ok()?;
    Some(folder)
}

#[cfg(not(unix))]
fn lock(_: &Path) -> Option<fs::File> {
    None
}

/// Writes a file that will replace `target`, with the permissions of `target`.
fn stage(staged: &Path, bytes: &[u8], target: &Path) -> io::Result<()> {
    let mut file = fs::File::create(staged)?;
    file.write_all(bytes)?;
    if let Ok(existing) = fs::metadata(target)
        && existing.is_file()
        && existing.permissions() != file.metadata()?.permissions()
    {
        file.set_permissions(existing.permissions())?;
    }
    Ok(())
}
