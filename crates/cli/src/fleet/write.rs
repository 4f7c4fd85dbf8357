//! Writes the manifests of a fleet: to standard output or to a folder, of all releases or of none.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Seek, Write};
use std::path::Path;

use rqchart::internal::bundle;
use tempfile::SpooledTempFile;

use super::{Fleet, Options};
use crate::failure::Failure;
use crate::output::kustomization::{self, Kustomization};
use crate::output::release_folder::ReleaseFolder;
use crate::output::staging::Staging;
use crate::output::{self, Changes};
use crate::release::{Operation, Releases};
use crate::report;
use crate::verdict::Verdict;

/// More output than this waits in a temporary file until all releases are rendered: 64 MiB.
const MAX_IN_MEMORY: usize = 64 << 20;

/// Prints the manifests of all releases. `text` returns those of one.
pub(crate) fn print(
    fleet: &Fleet,
    options: &Options<'_>,
    text: impl Fn(&rqchart::Rendered, &str) -> String + Sync,
) -> Result<Verdict, Failure> {
    let mut waiting = SpooledTempFile::new(MAX_IN_MEMORY);
    let failed = |error: io::Error| Failure::new(format!("cannot write a temporary file: {error}"));
    let report = fleet.run(
        Operation::Render,
        &Releases::read(options.place, options.values)?,
        options,
        |_, chart, rendered| Ok(text(&rendered, chart)),
        |text| waiting.write_all(text.as_bytes()).map_err(failed),
    )?;
    report.print(", so nothing was printed");
    let verdict = report.verdict();
    if verdict == Verdict::Fine {
        waiting.rewind().map_err(failed)?;
        output::copy(&mut waiting)?;
    }
    Ok(verdict)
}

/// Writes the manifests of each release into a folder below `dir`, with the path of its values file.
pub(crate) fn write(fleet: &Fleet, options: &Options<'_>, dir: &Path) -> Result<Verdict, Failure> {
    let staging = Staging::begin(dir)?;
    let is_inside = fs::canonicalize(dir).and_then(|dir| Ok(dir.starts_with(fs::canonicalize(&fleet.folder)?)));
    if is_inside.unwrap_or(false) {
        let (dir, folder) = (dir.display(), fleet.folder.display());
        return Err(Failure::new(format!("{dir} is inside of {folder}, so the manifests would be read as values")));
    }
    let releases = Releases::read(options.place, options.values)?;
    let list = fleet.list(dir)?;
    list.stage(&staging)?;
    let mut notes = list.notes;
    let report = fleet.run(
        Operation::Render,
        &releases,
        options,
        |release, chart, rendered| {
            let files = bundle::files(&rendered.documents.iter().collect::<Vec<_>>(), chart);
            let folder = ReleaseFolder { dir, path: release.path.clone(), owner: None };
            let changes = folder.changes(files, true);
            changes.stage(&staging)?;
            Ok(changes.notes)
        },
        |mut new| {
            notes.append(&mut new);
            Ok(())
        },
    )?;
    report.print(&format!(", so {} has not changed", dir.display()));
    let verdict = report.verdict();
    if verdict == Verdict::Fine {
        staging.commit()?;
        for note in notes {
            report::note(&note);
        }
    }
    Ok(verdict)
}

impl Fleet {
    /// Plans the `Kustomization` that lists the folders of the releases, and removes those that the fleet no longer has.
    fn list(&self, dir: &Path) -> Result<Changes, Failure> {
        let folder = |path: &String| ReleaseFolder { dir, path: path.clone(), owner: None };
        let releases: BTreeSet<String> = self.releases.iter().map(|release| release.path.clone()).collect();
        let text = bundle::kustomization(releases.iter().map(String::as_str));
        let file = (bundle::KUSTOMIZATION.to_owned(), text);
        let Some(earlier) = Kustomization::read(dir).filter(|earlier| !earlier.has_text(&file.1)) else {
            return Ok(Changes { files: vec![file], ..Changes::default() });
        };
        let written = earlier.resources.union(&releases).filter(|path| folder(path).has_own_files()).cloned().collect();
        let obsolete: Vec<String> = earlier.resources.difference(&releases).cloned().collect();
        if !earlier.is_unedited(&written) {
            return Ok(Changes { notes: vec![earlier.note(&releases, &obsolete)], ..Changes::default() });
        }
        let names: Vec<_> = obsolete.iter().map(String::as_str).collect();
        let names = kustomization::enumerate(&names);
        if !written.is_empty() && written.is_disjoint(&releases) {
            let dir = dir.display();
            return Err(Failure::new(format!(
                "{dir} has the releases of another fleet: {names}; write to another folder, or remove {dir} first"
            )));
        }
        let mut changes = Changes { files: vec![file], ..Changes::default() };
        if !obsolete.is_empty() {
            let dir = dir.display();
            changes.notes.push(format!("removed from {dir}, because the fleet no longer has them: {names}"));
        }
        for removal in obsolete.iter().map(|path| folder(path).removal()) {
            changes.obsolete.extend(removal.obsolete);
            changes.notes.extend(removal.notes);
        }
        Ok(changes)
    }
}
