//! Warns if `--fleet` names only a part of a fleet. The shared files above that part aren't read.

use std::fs;
use std::path::{Path, PathBuf};

use super::SHARED;
use crate::input::files::relative_path;
use crate::report::{self, Repository};

/// Looks into the folders above one, up to the top of its repository, or else to the working directory. `read` are the files of flags.
pub(crate) fn warn_of_outer_values<'a>(folder: &Path, read: impl Iterator<Item = &'a Path>) {
    let (Ok(folder), Ok(current)) = (fs::canonicalize(folder), fs::canonicalize(".")) else { return };
    let top = Repository::root_of(&folder).unwrap_or(&current);
    let read: Vec<_> = read.flat_map(fs::canonicalize).collect();
    let mut unread = Vec::new();
    for outer in folder.ancestors().skip(1).take_while(|outer| outer.starts_with(top)) {
        let files = ["yml", "yaml"].map(|ending| outer.join(SHARED).with_extension(ending));
        let is_unread = |file: &PathBuf| fs::canonicalize(file).is_ok_and(|file| !read.contains(&file));
        unread.extend(files.into_iter().filter(is_unread).filter(|_| !outer.join("Chart.yaml").exists()));
    }
    let Some(outermost) = unread.last().and_then(|file| file.parent()) else { return };
    let show = |path: &Path| Some(relative_path(path, &current).display().to_string()).filter(|it| !it.is_empty());
    let files: Vec<_> = unread.iter().rev().filter_map(|file| show(file)).collect();
    report::warning(&format!(
        "these shared files are above the fleet's folder, so they aren't read: {}. If it is a part of a fleet, write --fleet {}. \
         Or add the files with -f. The releases directly in the folder also need -n for their namespace",
        files.join(", "),
        show(outermost).unwrap_or_else(|| ".".to_owned())
    ));
}
