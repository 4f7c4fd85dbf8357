//! Moves staged files to their places, and undoes it if one of them fails.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::Change;

/// Folders that this run created, the outermost first. Those without files are removed again, unless the run succeeds.
#[derive(Default)]
pub(super) struct Folders(Vec<PathBuf>);

impl Folders {
    /// Creates a folder and its parents.
    pub(super) fn create(&mut self, dir: &Path) -> io::Result<()> {
        match fs::create_dir(dir) {
            Ok(()) => self.0.push(dir.to_owned()),
            Err(_) if dir.is_dir() || dir.as_os_str().is_empty() => {}
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                return Err(io::Error::from(io::ErrorKind::NotADirectory));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                self.create(dir.parent().ok_or(error)?)?;
                // Another run may have created it meanwhile.
                match fs::create_dir(dir) {
                    Ok(()) => self.0.push(dir.to_owned()),
                    Err(_) if dir.is_dir() => {}
                    Err(error) => return Err(error),
                }
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Keeps the folders, because the run succeeds.
    pub(super) fn keep(&mut self) {
        self.0.clear();
    }
}

impl Drop for Folders {
    fn drop(&mut self) {
        for dir in self.0.iter().rev() {
            let _ = fs::remove_dir(dir); // fails for a folder with files, which stays
        }
    }
}

/// Changes that were made, with a copy of each file that was replaced or removed.
pub(super) struct Moves<'a> {
    /// The number of each change, and whether there is a copy of an old file.
    done: Vec<(usize, bool)>,
    dir: &'a Path,
    staging: &'a Path,
}

impl<'a> Moves<'a> {
    /// Prepares to move files from the folder `staging` to `dir`.
    pub(super) fn new(dir: &'a Path, staging: &'a Path) -> Self {
        Self { done: Vec::new(), dir, staging }
    }

    /// Moves a staged file to its place, and keeps a copy of the old file.
    pub(super) fn replace(
        &mut self,
        number: usize,
        name: &str,
        created: &mut Folders,
    ) -> Result<(), (PathBuf, io::Error)> {
        let target = self.dir.join(name);
        let parent = target.parent().unwrap_or(&target);
        created.create(parent).map_err(|error| (parent.to_owned(), error))?;
        if target.is_dir() {
            return Err((target, io::Error::from(io::ErrorKind::IsADirectory)));
        }
        let has_old = target.symlink_metadata().is_ok();
        let result = if has_old {
            // The old file stays in place until the new one replaces it. Not every file system has hard links.
            let copy = self.copy(number);
            fs::hard_link(&target, &copy).or_else(|_| fs::copy(&target, &copy).map(|_| ()))
        } else {
            Ok(())
        };
        let result = result.and_then(|()| fs::rename(self.staging.join(number.to_string()), &target));
        result.map_err(|error| (target, error))?;
        self.done.push((number, has_old));
        Ok(())
    }

    /// Moves a file to the temporary folder.
    pub(super) fn remove(&mut self, number: usize, name: &str) -> Result<(), (PathBuf, io::Error)> {
        let target = self.dir.join(name);
        fs::rename(&target, self.copy(number)).map_err(|error| (target, error))?;
        self.done.push((number, true));
        Ok(())
    }

    fn copy(&self, number: usize) -> PathBuf {
        self.staging.join(format!("{number}.old"))
    }

    pub(super) fn undo(self, changes: &[Change]) {
        for (number, has_old) in self.done.iter().rev() {
            let target = self.dir.join(&changes[*number].name);
            let _ = if *has_old { fs::rename(self.copy(*number), target) } else { fs::remove_file(target) };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_cannot_be_replaced_stays() {
        let dir = tempfile::tempdir().unwrap();
        let target = dir.path().join("mine");
        fs::write(&target, "old").unwrap();
        // There is no staged file 0, so the move fails.
        let mut moves = Moves::new(dir.path(), dir.path());
        assert!(moves.replace(0, "mine", &mut Folders::default()).is_err());
        assert_eq!(fs::read_to_string(&target).unwrap(), "old");
        moves.undo(&[]);
        assert_eq!(fs::read_to_string(&target).unwrap(), "old");
    }
}
