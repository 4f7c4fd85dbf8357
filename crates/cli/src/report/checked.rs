//! The findings of `rqchart lint` about each file, and their places in the repository.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::path::{Path, PathBuf};

use rqchart::internal::CHART_FILE;
use rqchart::internal::files::normalized;
use rqchart_core::internal::diagnostic::{Finding, Location, printable};
use sha2::{Digest, Sha256};

/// One cluster or set of manifests, and the findings about it.
pub(crate) struct Checked {
    /// The file that it comes from. Without one, the values come from flags.
    pub(crate) file: Option<String>,
    pub(crate) findings: Vec<Finding>,
}

/// A finding, and the file that it is about.
#[derive(Clone, Copy)]
pub(super) struct Unique<'c> {
    pub(super) finding: &'c Finding,
    pub(super) file: Option<&'c str>,
    /// How many other files have it, too.
    others: usize,
}

impl<'c> From<&'c Finding> for Unique<'c> {
    fn from(finding: &'c Finding) -> Self {
        Self { finding, file: None, others: 0 }
    }
}

/// A finding as CI systems show it: one text in one place.
pub(super) struct Annotation<'c> {
    pub(super) finding: &'c Finding,
    /// The path from the root of the repository. `None` if the values come from flags only.
    pub(super) path: Option<String>,
    /// Where in that file, if the finding is about a part of it.
    pub(super) location: Option<&'c Location>,
    /// The message, with the setting and the hint.
    pub(super) message: String,
    /// Recognizes the finding in the next run, when lines above it have changed. No other finding has the same.
    pub(super) fingerprint: String,
}

/// Finds the paths of files from the root of their repository, which CI systems expect.
pub(crate) struct Repository {
    root: PathBuf,
    /// The folder that names of files start from.
    folder: PathBuf,
}

impl Repository {
    /// Returns the repository that a folder belongs to. Without one, paths start from the folder.
    pub(crate) fn find(folder: &Path) -> Self {
        Self { root: Self::root_of(folder).unwrap_or(folder).to_owned(), folder: folder.to_owned() }
    }

    /// Returns the top folder of the repository that a folder is in.
    pub(crate) fn root_of(folder: &Path) -> Option<&Path> {
        folder.ancestors().find(|parent| parent.join(".git").exists())
    }

    /// Returns a file's path with slashes. Files outside of the repository keep their name.
    fn path(&self, name: &str) -> String {
        match normalized(&self.folder.join(name)).strip_prefix(&self.root) {
            Ok(path) => path.iter().map(|part| part.to_string_lossy()).collect::<Vec<_>>().join("/"),
            Err(_) => name.to_owned(),
        }
    }
}

/// Returns each finding once. What several files have from the same shared file or flag is one finding.
pub(super) fn unique(checked: &[Checked]) -> Vec<Unique<'_>> {
    let mut unique: Vec<Unique<'_>> = Vec::new();
    let mut shared = HashMap::new();
    for Checked { file, findings } in checked {
        for finding in findings {
            let other_source =
                finding.location.as_ref().filter(|at| file.as_ref().is_some_and(|file| !is_in(at, file)));
            if let Some(at) = other_source {
                let key = (&at.source, at.line, at.column, finding.code, &finding.message);
                match shared.entry(key) {
                    Entry::Vacant(entry) => _ = entry.insert(unique.len()),
                    Entry::Occupied(entry) => {
                        unique[*entry.get()].others += 1;
                        continue;
                    }
                }
            }
            unique.push(Unique { finding, file: file.as_deref(), others: 0 });
        }
    }
    unique
}

impl<'c> Unique<'c> {
    /// Names the file only where the finding doesn't say where it is.
    pub(super) fn of(file: &'c str, finding: &'c Finding) -> Self {
        Self { finding, file: finding.location.is_none().then_some(file), others: 0 }
    }

    /// Returns the files that have the finding, if it is in none of them.
    pub(super) fn found_with(&self) -> Option<String> {
        let file = self.file.filter(|file| self.finding.location.as_ref().is_some_and(|at| !is_in(at, file)))?;
        let others = if self.others == 0 { String::new() } else { format!(" and {} more", self.others) };
        Some(printable(&format!("found with {file}{others}")))
    }
}

/// Returns an annotation for each finding.
pub(super) fn annotations<'c>(checked: &'c [Checked], repository: &Repository) -> Vec<Annotation<'c>> {
    let mut occurrences: HashMap<_, u32> = HashMap::new();
    let annotation = |unique: Unique<'c>| {
        let finding = unique.finding;
        let location = finding.location.as_ref();
        let in_file = location.filter(|at| is_file(&at.source));
        let name = in_file.map(|at| at.source.as_str()).or(unique.file.filter(|file| is_file(file)));
        let path = name.map(|name| repository.path(name));
        let mut message = message(&finding.masked(), location.filter(|_| in_file.is_none()));
        message.extend(unique.found_with().map(|files| format!(" [{files}]")));
        // A setting can have one finding of a kind, whatever its value is. Without a setting, only the message tells them apart.
        let subject = if finding.path.is_empty() { &finding.message } else { &finding.path };
        let count = occurrences.entry((path.clone(), finding.code, subject)).or_default();
        let parts = [finding.code.name(), path.as_deref().unwrap_or_default(), subject, &count.to_string()];
        *count += 1;
        Annotation { finding, fingerprint: fingerprint(&parts), path, location: in_file, message }
    };
    unique(checked).into_iter().map(annotation).collect()
}

fn fingerprint(parts: &[&str]) -> String {
    Sha256::digest(parts.join("\0")).iter().take(16).map(|byte| format!("{byte:02x}")).collect()
}

/// Returns a finding in one line. `flag` is its location, if that is no file.
fn message(finding: &Finding, flag: Option<&Location>) -> String {
    let mut text = flag.map_or_else(String::new, |at| format!("{}:{}:{}: ", at.source, at.line, at.column));
    if !finding.path.is_empty() {
        text.push_str(&format!("{}: ", finding.dotted_path()));
    }
    text.push_str(&finding.message);
    text.extend(finding.hint.iter().map(|hint| format!(" ({hint})")));
    printable(&text)
}

/// Returns whether a location is in a file, or in a file of a folder.
fn is_in(location: &Location, file: &str) -> bool {
    Path::new(&location.source).starts_with(file)
}

/// Returns whether the source of a location is a file, and not a flag, standard input, or a part of the chart.
fn is_file(source: &str) -> bool {
    !source.starts_with("--") && source != "<stdin>" && !source.starts_with(CHART_FILE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_start_at_the_root_of_the_repository() {
        let repository = Repository { root: "/repo".into(), folder: "/repo/deploy".into() };
        for (name, path) in [
            ("a.yaml", "deploy/a.yaml"),
            ("./b/../a.yaml", "deploy/a.yaml"),
            ("../a b.yaml", "a b.yaml"),
            ("/repo/x/a.yaml", "x/a.yaml"),
            ("../../a.yaml", "../../a.yaml"),
            ("/other/a.yaml", "/other/a.yaml"),
        ] {
            assert_eq!(repository.path(name), path);
        }
    }
}
