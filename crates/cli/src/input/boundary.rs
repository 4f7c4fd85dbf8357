//! Keeps the files of a pull request from leading out of their repository, and from pulling strangers' charts.
//!
//! Flags are trusted, because the owner of the job has written them.

use std::path::{self, Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::{env, fs};

use rqchart::chart::OciReference;

use crate::failure::Failure;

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

struct Folder {
    path: PathBuf,
    /// The same without links.
    real: PathBuf,
}

impl Boundary {
    fn new(name: &'static str, folders: &[&Path]) -> Self {
        let folder = |path: &&Path| {
            let path = path::absolute(path).unwrap_or_else(|_| path.to_path_buf());
            Folder { real: fs::canonicalize(&path).unwrap_or_else(|_| path.clone()), path }
        };
        Self { name, folders: folders.iter().map(folder).collect() }
    }

    fn get() -> &'static Self {
        let of_job = |root| Self::new("the repository", &[Path::new(&root)]);
        BOUNDARY.get_or_init(|| env::var_os(ROOT).filter(|root| !root.is_empty()).map(of_job).unwrap_or_default())
    }

    /// Returns the innermost folder in which an absolute path is written.
    fn folder_of(&self, path: &Path) -> Option<&Folder> {
        let containing = self.folders.iter().filter(|it| path.starts_with(&it.path) || path.starts_with(&it.real));
        containing.max_by_key(|folder| folder.real.as_os_str().len())
    }
}

impl Folder {
    /// Whether the links of a path lead elsewhere. A path that doesn't exist leads nowhere.
    fn is_left_by(&self, path: &Path) -> bool {
        fs::canonicalize(path).is_ok_and(|real| !real.starts_with(&self.real))
    }
}

/// Sets the folders that paths can't leave. Call it before any file is read.
pub(crate) fn set(name: &'static str, folders: &[&Path]) {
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

/// Refuses a file that a committed link leads out of the repository, because findings would show its lines.
pub(super) fn check_link(file: &Path) -> Result<(), Failure> {
    let boundary = Boundary::get();
    let Some(path) = (!boundary.folders.is_empty()).then(|| path::absolute(file).ok()).flatten() else { return Ok(()) };
    let Some(folder) = boundary.folder_of(&path).filter(|folder| folder.is_left_by(&path)) else { return Ok(()) };
    let is_inside = |link: &Path| link.parent().is_some_and(|parent| !folder.is_left_by(parent));
    if path.ancestors().any(|link| link.is_symlink() && is_inside(link) && !is_untracked(link)) {
        return Err(Failure::new(format!("{} is a link that leads out of {}", file.display(), boundary.name)));
    }
    Ok(())
}

/// Whether git says that no commit has brought a link, so that the job itself has made it.
fn is_untracked(link: &Path) -> bool {
    let (Some(folder), Some(name)) = (link.parent(), link.file_name()) else { return false };
    let mut git = Command::new("git");
    git.current_dir(folder).env_remove("GIT_GLOB_PATHSPECS").args(["--literal-pathspecs", "ls-files", "--"]).arg(name);
    git.output().is_ok_and(|output| output.status.success() && output.stdout.is_empty())
}

/// Checks the address of a chart that values name. With `needs_list`, no registry is allowed unless it is listed.
pub(crate) fn check_registry(address: &OciReference, needs_list: bool) -> Result<(), String> {
    let Some(list) = env::var_os(REGISTRIES).or(needs_list.then(Default::default)) else { return Ok(()) };
    if is_listed(address, &list.to_string_lossy()) {
        return Ok(());
    }
    let folder = address.repository().rsplit_once('/').map_or(address.repository(), |(folder, _)| folder);
    Err(format!(
        "this job may pull only from the registries that its owner has listed\nif you trust it, add {}/{folder} to {REGISTRIES}, or \
         to the input `registries` of the GitHub action",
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
    use rqchart::chart::ChartReference;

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
