//! Keeps the files of a pull request from leading to the job's secrets, and from pulling strangers' charts.
//!
//! Flags are trusted, because the owner of the job has written them. The links on their paths aren't.

mod links;
mod tracked;

use std::path::{self, Path, PathBuf};
use std::sync::OnceLock;
use std::{env, fs};

use rqchart::internal::chart::OciReference;

use crate::failure::Failure;
use tracked::Tracked;

/// The folder that paths can't leave. The CI jobs set it.
const ROOT: &str = "RQCHART_ROOT";
/// The registries from which values may name a chart, with spaces or commas between them. Without it, all are allowed.
const REGISTRIES: &str = "RQCHART_REGISTRIES";

static BOUNDARY: OnceLock<Boundary> = OnceLock::new();

#[derive(Default)]
struct Boundary {
    /// What messages call the folders.
    name: &'static str,
    /// None means no limit. A review has one for each side.
    folders: Vec<Folder>,
}

/// What a folder contains.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Contents {
    /// A work tree, beside the files of the job. Links may lead only to what git tracks.
    WorkTree,
    /// Only the files of a commit.
    Commit,
    /// Links may lead to any of its files.
    Files,
}

struct Folder {
    path: PathBuf,
    /// The same without links.
    real: PathBuf,
    contents: Contents,
    /// Git is asked when the first link is found. `None` if this isn't a repository.
    tracked: OnceLock<Option<Tracked>>,
}

impl Boundary {
    fn new(name: &'static str, folders: &[(&Path, Contents)]) -> Self {
        let folder = |&(path, contents): &(&Path, Contents)| {
            let path = path::absolute(path).unwrap_or_else(|_| path.to_path_buf());
            let real = fs::canonicalize(&path).unwrap_or_else(|_| path.clone());
            Folder { real, path, contents, tracked: OnceLock::new() }
        };
        Self { name, folders: folders.iter().map(folder).collect() }
    }

    fn get() -> &'static Self {
        let of_job = |root| Self::new("the repository", &[(Path::new(&root), Contents::WorkTree)]);
        BOUNDARY.get_or_init(|| env::var_os(ROOT).filter(|root| !root.is_empty()).map_or_default(of_job))
    }

    /// Returns the folder of the first link that a commit may have brought. The job has made the others.
    fn folder_of_committed(&self, links: &[PathBuf]) -> Option<&Folder> {
        links
            .iter()
            .find_map(|link| self.folder_of(link).filter(|it| it.tracked().is_none_or(|all| all.may_have(link))))
    }

    /// Returns the innermost folder in which an absolute path is written.
    fn folder_of(&self, path: &Path) -> Option<&Folder> {
        let containing = self.folders.iter().filter(|it| path.starts_with(&it.path) || path.starts_with(&it.real));
        containing.max_by_key(|folder| folder.real.as_os_str().len())
    }
}

impl Folder {
    fn tracked(&self) -> Option<&Tracked> {
        self.tracked
            .get_or_init(|| (self.contents != Contents::Commit).then(|| Tracked::read(&self.real)).flatten())
            .as_ref()
    }

    /// Whether the links of a path lead elsewhere. A path that doesn't exist leads nowhere.
    fn is_left_by(&self, path: &Path) -> bool {
        fs::canonicalize(path).is_ok_and(|real| !real.starts_with(&self.real))
    }
}

/// Sets the folders that paths can't leave. Call it before any file is read.
pub(crate) fn set(name: &'static str, folders: &[(&Path, Contents)]) {
    assert!(BOUNDARY.set(Boundary::new(name, folders)).is_ok(), "no file was read yet");
}

/// Checks the absolute path of a chart that values name.
pub(crate) fn check_chart(path: &Path) -> Result<(), String> {
    let boundary = Boundary::get();
    if boundary.folders.is_empty() || boundary.folder_of(path).is_some_and(|folder| !folder.is_left_by(path)) {
        return Ok(());
    }
    let name = boundary.name;
    Err(format!("the path leads out of {name}\nmove the chart into {name}, or push it to a registry"))
}

/// Checks a file or a folder before it is read, because findings and templates would show its content.
pub(crate) fn check(path: &Path) -> Result<(), Failure> {
    let boundary = Boundary::get();
    let Some(route) = (!boundary.folders.is_empty()).then(|| links::follow(path)).flatten() else { return Ok(()) };
    let refuse = |reason: &str| Err(Failure::new(format!("{} {reason}", path.display())));
    let below = boundary.folder_of(&route.end).and_then(|folder| route.end.strip_prefix(&folder.real).ok());
    if below.is_some_and(|below| below.iter().any(|name| name.eq_ignore_ascii_case(".git"))) {
        return refuse("leads into .git, which can have a token");
    }
    let Some(folder) = boundary.folder_of_committed(&route.links) else { return Ok(()) };
    if !route.end.starts_with(&folder.real) {
        return refuse(&format!("is a link that leads out of {}", boundary.name));
    }
    if folder.contents == Contents::WorkTree && folder.tracked().is_some_and(|all| !all.contains(&route.end)) {
        return refuse("is a link to something that git doesn't track: commit the target, or name it without a link");
    }
    Ok(())
}

/// Checks a file before a report is written to it.
pub(crate) fn check_report(path: &Path) -> Result<(), Failure> {
    match links::follow(path).and_then(|route| Boundary::get().folder_of_committed(&route.links)) {
        Some(_) => Err(Failure::new(format!("{} leads through a link, so no report is written to it", path.display()))),
        None => Ok(()),
    }
}

/// Checks the address of a chart that values name. The plugin allows no registry unless it is listed.
pub(crate) fn check_registry(address: &OciReference, is_plugin: bool) -> Result<(), String> {
    let Some(list) = env::var_os(REGISTRIES).or(is_plugin.then(Default::default)) else { return Ok(()) };
    if is_listed(address, &list.to_string_lossy()) {
        return Ok(());
    }
    let folder = address.repository().rsplit_once('/').map_or(address.repository(), |(folder, _)| folder);
    let (subject, place) = if is_plugin {
        ("the plugin", " in the plugin's container")
    } else {
        ("this job", ", or to the input `registries` of the GitHub action")
    };
    Err(format!(
        "{subject} may pull only from the registries that its owner has listed\nif you trust it, add {}/{folder} to {REGISTRIES}{place}",
        address.host()
    ))
}

/// An entry is a host, optionally with the beginning of a path.
fn is_listed(address: &OciReference, list: &str) -> bool {
    let name = format!("{}/{}/", address.host(), address.repository());
    let entries = list.split(|c: char| c == ',' || c.is_whitespace());
    let mut prefixes = entries.map(|entry| entry.trim_start_matches("oci://").trim_end_matches('/').to_lowercase());
    prefixes.any(|prefix| name.starts_with(&format!("{prefix}/")))
}

#[cfg(test)]
mod tests {
    use rqchart::internal::chart::ChartReference;

    use super::*;

    #[test]
    fn an_entry_matches_whole_names() {
        let Ok(ChartReference::Registry(address)) = "oci://a.example.com/team/shop:1.0.0".parse() else { panic!() };
        for list in ["a.example.com", "b.example.com, oci://A.example.com/team/", "b\na.example.com/team/shop"] {
            assert!(is_listed(&address, list), "{list}");
        }
        for list in ["", " ,", "/", "a.example", "example.com", "a.example.com:5000", "a.example.com/tea"] {
            assert!(!is_listed(&address, list), "{list}");
        }
    }
}
