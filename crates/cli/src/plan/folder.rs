//! Refuses to plan a folder from which tools would apply something other than the files that were read.

use std::collections::BTreeSet;
use std::fs::DirEntry;
use std::path::{Path, PathBuf};

use rqchart_core::internal::plan::quoted;

use crate::failure::Failure;
use crate::input::content::is_manifest_name;
use crate::input::{boundary, files};
use crate::output::kustomization::Kustomization;

/// Checks a folder and those below it. `files` are the manifests that were read.
pub(crate) fn check(folder: &Path, files: &BTreeSet<&Path>) -> Result<(), Failure> {
    let entries = files::entries(folder)?;
    let is_kustomization =
        |path: &PathBuf| path.file_stem().is_some_and(|name| name.eq_ignore_ascii_case("kustomization"));
    entries.iter().map(DirEntry::path).filter(is_kustomization).try_for_each(|path| boundary::check(&path))?;
    let below = files.range(folder..).map_while(|file| file.strip_prefix(folder).ok());
    if Kustomization::read(folder).is_some_and(|kustomization| !kustomization.only_lists(below)) {
        let name = quoted(&folder.display().to_string());
        return Err(Failure::new(format!(
            "the kustomization in {name} changes, adds or leaves out manifests: plan the output of `kubectl kustomize {name}`"
        )));
    }
    let failed = |error| Failure::io("read", folder, &error);
    for entry in entries {
        let (path, file_type) = (entry.path(), entry.file_type().map_err(failed)?);
        if file_type.is_dir() {
            check(&path, files)?;
        } else if file_type.is_symlink() && is_manifest_name(&path) {
            let name = path.display();
            return Err(Failure::new(format!(
                "{name} is a symbolic link, which isn't followed in a folder: name the files, with commas between them"
            )));
        }
    }
    Ok(())
}
