//! `--fleet FOLDER`: many releases, with one values file for each.
//!
//! `values.yaml` applies to all releases below its folder. Every other YAML file describes one release: `shop.yaml` in a folder
//! `db` is the release `shop` in the namespace `db`, and so is `shop.db.yaml` in any folder.

mod outer_values;
mod render;
mod report;
mod write;

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rqchart_core::diagnostic::{Code, Finding};

use crate::failure::Failure;
use crate::flags::ValueArgs;
use crate::input::files;

pub(crate) use outer_values::warn_of_outer_values;
pub(crate) use render::{Options, lint};
pub(crate) use write::{print, write};

/// The name of the files whose values apply to a folder, without the extension.
const SHARED: &str = "values";

/// The releases below a folder, ordered by path.
pub(crate) struct Fleet {
    folder: PathBuf,
    releases: Vec<ReleaseFile>,
}

/// The values file of one release, with the name and namespace that follow from its path.
struct ReleaseFile {
    /// The path of the values file below the folder, without its extension. The manifests have the same path.
    path: String,
    /// The values file.
    file: String,
    name: String,
    namespace: Option<String>,
    /// The values of the folders that contain it, the outermost first.
    shared: Shared,
}

/// Files with values for several releases: their names and contents.
type Shared = Arc<Vec<Arc<(String, Vec<u8>)>>>;

/// One release, for a command that renders it by itself.
pub(crate) struct Member {
    pub(crate) file: String,
    pub(crate) name: String,
    pub(crate) namespace: Option<String>,
    /// The values files of its folders, the outermost first.
    pub(crate) shared: Vec<String>,
    /// The error if an earlier file describes the same release.
    pub(crate) clash: Option<Finding>,
}

impl Fleet {
    /// Finds the releases below a folder, and reads the values that they share. A folder without releases is an error.
    pub(crate) fn read(folder: &Path, flags: &ValueArgs) -> Result<Self, Failure> {
        let fleet = Self::find(folder)?;
        warn_of_outer_values(folder, flags.files.iter().map(Path::new));
        if fleet.releases.is_empty() {
            let folder = folder.display();
            return Err(Failure::new(format!(
                "{folder} has no releases: describe each in a file such as {folder}/NAMESPACE/NAME.yaml"
            )));
        }
        Ok(fleet)
    }

    /// Does the same as [`Self::read`], but accepts a folder without releases.
    pub(crate) fn find(folder: &Path) -> Result<Self, Failure> {
        let mut fleet = Self { folder: folder.to_owned(), releases: Vec::new() };
        let mut failures = Vec::new();
        fleet.add_folder(folder, "", None, &Shared::default(), &mut failures);
        if failures.is_empty() { Ok(fleet) } else { Err(Failure::list(&failures)) }
    }

    /// Returns the releases. `namespace` replaces their own.
    pub(crate) fn members(&self, namespace: Option<&str>) -> Vec<Member> {
        let mut clashes: BTreeMap<_, _> =
            self.clashes(namespace).into_iter().map(|(release, error)| (&release.file, error)).collect();
        let member = |release: &ReleaseFile| Member {
            file: release.file.clone(),
            name: release.name.clone(),
            namespace: namespace.or(release.namespace.as_deref()).map(str::to_owned),
            shared: release.shared.iter().map(|file| file.0.clone()).collect(),
            clash: clashes.remove(&release.file),
        };
        self.releases.iter().map(member).collect()
    }

    /// Adds the releases below a folder. `prefix` is its path below the fleet's folder.
    fn add_folder(
        &mut self,
        folder: &Path,
        prefix: &str,
        namespace: Option<&str>,
        shared: &Shared,
        failures: &mut Vec<String>,
    ) {
        let mut entries: Vec<_> = match files::entries(folder) {
            Ok(entries) => entries.iter().map(fs::DirEntry::path).collect(),
            Err(failure) => return failures.push(failure.to_string()),
        };
        entries
            .retain(|path| !is_hidden(path) && (path.is_dir() && !is_chart(path) || is_yaml(path) && !path.is_dir()));
        let mut shared = Arc::clone(shared);
        for path in entries.extract_if(.., |path| path.file_stem() == Some(OsStr::new(SHARED)) && !path.is_dir()) {
            let name = path.display().to_string();
            match files::read(&name) {
                Ok(text) => Arc::make_mut(&mut shared).push(Arc::new((name, text))),
                Err(failure) => failures.push(failure.to_string()),
            }
        }
        for path in entries {
            let Some(name) = path.file_name().and_then(OsStr::to_str) else {
                failures.push(format!("the name of {} is not UTF-8 text", path.display()));
                continue;
            };
            if path.is_symlink() && path.is_dir() {
                failures.push(format!("{} is a link to a folder, which --fleet doesn't follow", path.display()));
            } else if path.is_dir() {
                self.add_folder(&path, &format!("{prefix}{name}/"), Some(name), &shared, failures);
            } else {
                self.releases.push(ReleaseFile::new(&path, name, prefix, namespace, &shared));
            }
        }
    }

    /// Returns an error for each release whose name and namespace another one has.
    fn clashes(&self, namespace: Option<&str>) -> Vec<(&ReleaseFile, Finding)> {
        let mut first = BTreeMap::new();
        let mut findings = Vec::new();
        for release in &self.releases {
            let place = namespace.or(release.namespace.as_deref()).unwrap_or("default");
            let known: &ReleaseFile = first.entry((&release.name, place)).or_insert(release);
            if !std::ptr::eq(known, release) {
                let message =
                    format!("{} describes the release {} in namespace {place}, too", known.file, release.name);
                let hint =
                    format!("rename a file, or write the namespace into its name: {}.NAMESPACE.yaml", release.name);
                findings.push((release, Finding::error(Code::NameClash, "", message).with_hint(hint)));
            }
        }
        findings
    }
}

impl ReleaseFile {
    /// Takes name and namespace from the name of the values file, and the namespace otherwise from its folder.
    fn new(path: &Path, file_name: &str, prefix: &str, folder: Option<&str>, shared: &Shared) -> Self {
        let stem = file_name.rsplit_once('.').map_or(file_name, |(stem, _)| stem);
        let (name, namespace) = stem.split_once('.').map_or((stem, folder), |(name, own)| (name, Some(own)));
        Self {
            path: format!("{prefix}{stem}"),
            file: path.display().to_string(),
            name: name.to_owned(),
            namespace: namespace.map(str::to_owned),
            shared: Arc::clone(shared),
        }
    }
}

pub(crate) fn is_hidden(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."))
}

/// Whether a folder is a chart that releases can name. With further YAML files, it may be meant to have releases.
fn is_chart(folder: &Path) -> bool {
    let is_of_chart = |path: &Path| {
        !is_yaml(path) || is_hidden(path) || ["Chart.yaml", "values.yaml"].iter().any(|it| path.ends_with(it))
    };
    folder.join("Chart.yaml").is_file()
        && files::entries(folder).is_ok_and(|all| all.iter().all(|it| is_of_chart(&it.path())))
}

fn is_yaml(path: &Path) -> bool {
    path.extension().is_some_and(|end| end == "yaml" || end == "yml")
}
