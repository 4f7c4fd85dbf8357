//! Finds the old version of each chart that the old side's values name.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::commit::{Checkout, OldVersion};
use crate::input::chart::LoadError;

/// A chart's files are written when the first release asks for them.
pub(crate) struct OldCharts {
    checkout: Arc<Checkout>,
    /// The path to read, by the path in the work tree. Its lock lets one thread at a time run git.
    found: Mutex<BTreeMap<PathBuf, Result<PathBuf, LoadError>>>,
}

impl OldCharts {
    pub(super) fn new(checkout: Arc<Checkout>) -> Self {
        Self { checkout, found: Mutex::default() }
    }

    /// Returns the path that the old side reads. A flag or an untracked file names a path of the work tree.
    pub(super) fn locate(&self, path: &Path) -> Result<PathBuf, LoadError> {
        let find = |path: &PathBuf| match self.checkout.old_version(path).map_err(LoadError::Failure)? {
            OldVersion::At(old) => Ok(old),
            OldVersion::Untracked => Ok(path.clone()),
            OldVersion::Renamed(_) | OldVersion::Absent => {
                Err(LoadError::Mistake("the old commit has no chart at this path".to_owned()))
            }
        };
        self.found().entry(self.checkout.in_work_tree(path)).or_insert_with_key(find).clone()
    }

    /// Returns the charts that aren't in git, so that the old side has read those of the work tree.
    pub(super) fn untracked(&self) -> Vec<PathBuf> {
        let found = self.found();
        let untracked = found.iter().filter(|(path, old)| old.as_ref().is_ok_and(|old| old == *path && old.exists()));
        untracked.filter_map(|(path, _)| self.checkout.relative(path)).collect()
    }

    fn found(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Result<PathBuf, LoadError>>> {
        self.found.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
