//! Writes and removes files below a folder: all of them or none.

use std::path::Path;

use super::staging::Staging;
use crate::failure::Failure;
use crate::report;

/// What to do to the files below a folder.
#[derive(Debug, Default)]
pub(crate) struct Changes<T = String> {
    /// The paths and contents of the files to write.
    pub(crate) files: Vec<(String, T)>,
    /// The paths of the files to remove.
    pub(crate) obsolete: Vec<String>,
    /// What the user should know about files that stay as they are.
    pub(crate) notes: Vec<String>,
}

impl<T: AsRef<[u8]>> Changes<T> {
    /// Adds the changes to those that are prepared.
    pub(crate) fn stage(&self, staging: &Staging) -> Result<(), Failure> {
        self.files.iter().try_for_each(|(name, bytes)| staging.write(name, bytes.as_ref()))?;
        self.obsolete.iter().for_each(|name| staging.remove(name));
        Ok(())
    }
}

/// Writes files below a folder: all of them or none.
pub(crate) fn write_files<T: AsRef<[u8]>>(dir: &Path, files: Vec<(String, T)>) -> Result<(), Failure> {
    change_files(dir, |_| Changes { files, obsolete: Vec::new(), notes: Vec::new() })
}

/// Changes the files below a folder: all of them or none. `plan` sees the folder while no other run changes it.
pub(crate) fn change_files<T: AsRef<[u8]>>(dir: &Path, plan: impl FnOnce(&Path) -> Changes<T>) -> Result<(), Failure> {
    let staging = Staging::begin(dir)?;
    let changes = plan(dir);
    changes.stage(&staging)?;
    staging.commit()?;
    changes.notes.iter().for_each(|note| report::note(note));
    Ok(())
}
