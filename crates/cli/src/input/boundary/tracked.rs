//! The files that git tracks in a work tree, with those of its submodules.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

#[derive(Default)]
pub(super) struct Tracked {
    /// Absolute paths.
    files: BTreeSet<PathBuf>,
    /// The same in lowercase, because a link can have another spelling where case doesn't count.
    spellings: BTreeSet<String>,
    /// The repositories that git refuses to read, as it does for another owner.
    unknown: Vec<PathBuf>,
}

impl Tracked {
    /// Returns `None` outside of a repository.
    pub(super) fn read(folder: &Path) -> Option<Self> {
        let mut tracked = Self::default();
        tracked.add(folder);
        (!tracked.unknown.iter().any(|it| it == folder) || has_repository(folder)).then_some(tracked)
    }

    /// A repository that the job has cloned into the work tree isn't a submodule, so its files don't count.
    fn add(&mut self, folder: &Path) {
        let output = Command::new("git").current_dir(folder).args(["ls-files", "--stage", "-z"]).output();
        let Some(output) = output.ok().filter(|output| output.status.success()) else {
            return self.unknown.push(folder.to_owned());
        };
        for entry in String::from_utf8_lossy(&output.stdout).split('\0') {
            let Some((about, name)) = entry.split_once('\t') else { continue };
            let path = folder.join(name);
            if about.starts_with("160000") && has_repository(&path) && !path.is_symlink() {
                self.add(&path);
            }
            self.spellings.insert(spelling(&path));
            self.files.insert(path);
        }
    }

    /// Whether a path is a tracked file, or a folder that has one.
    pub(super) fn contains(&self, path: &Path) -> bool {
        self.files.range(path.to_owned()..).next().is_some_and(|file| file.starts_with(path))
    }

    /// Whether a commit may have brought a link.
    pub(super) fn may_have(&self, link: &Path) -> bool {
        self.spellings.contains(&spelling(link)) || self.unknown.iter().any(|folder| link.starts_with(folder))
    }
}

fn has_repository(folder: &Path) -> bool {
    folder.join(".git").exists()
}

fn spelling(path: &Path) -> String {
    path.components().collect::<PathBuf>().to_string_lossy().to_lowercase()
}
