//! The folder of one release in `template --output-dir`: its manifests, and a `Kustomization` that lists them.
//!
//! The first release of an output folder has the folder with the chart's name, as with Helm. Files are recognized by their content,
//! so nothing else is stored: the first line names the file, and the objects have the labels of the release.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use rqchart::internal::{APPLICATION_FOLDER, bundle, objects};
use rqchart_core::topology::Topology;

use super::changes::Changes;
use super::kustomization::Kustomization;

/// The folder of the chart's own objects. All of them are in the namespace of the release, or in none.
const TEMPLATES: &str = "templates";

/// The release that wrote a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Owner {
    release: String,
    namespace: String,
}

impl Owner {
    pub(crate) fn of(topology: &Topology) -> Self {
        Self { release: topology.release.clone(), namespace: topology.namespace.clone() }
    }
}

/// The folder of a release.
#[derive(Clone)]
pub(crate) struct ReleaseFolder<'a> {
    /// The output folder.
    pub(crate) dir: &'a Path,
    /// The path of this folder below it.
    pub(crate) path: String,
    /// The release whose earlier files are replaced. `None` if the folder has no files of other releases.
    pub(crate) owner: Option<Owner>,
}

impl<'a> ReleaseFolder<'a> {
    /// Finds the folder that a release has, or a free one.
    pub(crate) fn find(dir: &'a Path, chart: &str, owner: &Owner) -> Self {
        let names = [chart.to_owned(), owner.release.clone(), format!("{}.{}", owner.release, owner.namespace)];
        let last = names.len() - 1;
        let mut folders = names.map(|path| Self { dir, path, owner: None }).to_vec();
        let owners: Vec<_> = folders.iter().map(Self::first_owner).collect();
        let own = owners.iter().position(|found| found.as_ref() == Some(owner));
        let free = || owners.iter().position(Option::is_none);
        Self { owner: Some(owner.clone()), ..folders.swap_remove(own.or_else(free).unwrap_or(last)) }
    }

    /// Plans the files of the release. Their paths begin with the chart's name.
    ///
    /// `is_complete` is whether these are all files of the release. Then earlier files that it no longer has are removed.
    pub(crate) fn changes(&self, files: Vec<(String, String)>, is_complete: bool) -> Changes {
        let without_chart = |path: &str| path.split_once('/').map_or(path, |(_, rest)| rest).to_owned();
        let mut files: Vec<_> = files.into_iter().map(|(path, text)| (without_chart(&path), text)).collect();
        let mut resources: BTreeSet<String> = files.iter().map(|(path, _)| path.clone()).collect();
        let mut obsolete = self.files();
        obsolete.retain(|path| !resources.contains(path) && self.is_own(path));
        if !is_complete {
            resources.extend(std::mem::take(&mut obsolete));
        }

        let mut notes = Vec::new();
        let list = bundle::kustomization(resources.iter().map(String::as_str));
        match Kustomization::read(&self.dir.join(&self.path)) {
            Some(existing) if !(existing.has_text(&list) || existing.is_unedited(&self.own_files())) => {
                notes.push(existing.note(&resources, &obsolete));
            }
            // The list comes first. If the process is killed before the files follow, kustomize fails instead of leaving some out.
            _ => files.insert(0, (bundle::KUSTOMIZATION.to_owned(), list)),
        }
        let below = |path: String| format!("{}/{path}", self.path);
        Changes {
            files: files.into_iter().map(|(path, text)| (below(path), text)).collect(),
            obsolete: obsolete.into_iter().map(below).collect(),
            notes,
        }
    }

    /// Plans the removal of all files that rqchart wrote.
    pub(crate) fn removal(&self) -> Changes {
        let own = self.own_files();
        let mut obsolete: Vec<_> = own.iter().cloned().collect();
        let mut notes = Vec::new();
        match Kustomization::read(&self.dir.join(&self.path)) {
            Some(list) if list.is_unedited(&own) => obsolete.push(bundle::KUSTOMIZATION.to_owned()),
            Some(list) => notes.push(list.note(&BTreeSet::new(), &obsolete)),
            None => {}
        }
        let obsolete = obsolete.into_iter().map(|path| format!("{}/{path}", self.path)).collect();
        Changes { files: Vec::new(), obsolete, notes }
    }

    /// Whether rqchart wrote a file in this folder.
    pub(crate) fn has_own_files(&self) -> bool {
        self.files().iter().any(|path| self.is_own(path))
    }

    /// Returns the files in this folder that rqchart wrote for this release.
    fn own_files(&self) -> BTreeSet<String> {
        self.files().into_iter().filter(|path| self.is_own(path)).collect()
    }

    /// Returns the paths in this folder where rqchart writes manifests, in order.
    fn files(&self) -> Vec<String> {
        let mut files = Vec::new();
        let mut folders = ["extraObjects", APPLICATION_FOLDER, TEMPLATES].map(str::to_owned).to_vec();
        while let Some(folder) = folders.pop() {
            for entry in fs::read_dir(self.dir.join(&self.path).join(&folder)).into_iter().flatten().flatten() {
                let list = if entry.file_type().is_ok_and(|it| it.is_dir()) { &mut folders } else { &mut files };
                list.extend(entry.file_name().to_str().map(|name| format!("{folder}/{name}")));
            }
        }
        files.sort();
        files
    }

    /// Returns the release that wrote the first file of a template.
    fn first_owner(&self) -> Option<Owner> {
        let files = self.files().into_iter().filter(|path| path.starts_with(TEMPLATES));
        let mut labels = files.filter_map(|path| self.labels(&path));
        labels.find_map(|(release, namespace)| Some(Owner { release, namespace: namespace? }))
    }

    /// Whether rqchart wrote a file for this release.
    fn is_own(&self, path: &str) -> bool {
        let Some((release, namespace)) = self.labels(path) else { return false };
        // Extra objects can be in other namespaces.
        let namespace = namespace.filter(|_| path.starts_with(TEMPLATES));
        let is_same =
            |owner: &Owner| owner.release == release && namespace.is_none_or(|found| found == owner.namespace);
        self.owner.as_ref().is_none_or(is_same)
    }

    /// Returns the release and the namespace of the first object in a file, if rqchart wrote it. The release may have had another chart
    /// then. Objects such as a `PersistentVolume` have no namespace.
    fn labels(&self, path: &str) -> Option<(String, Option<String>)> {
        // Git for Windows changes the line ends in a checkout.
        let text = fs::read_to_string(self.dir.join(&self.path).join(path)).ok()?.replace("\r\n", "\n");
        let source = text.strip_prefix("---\n# Source: ")?.lines().next()?;
        source.split_once('/').filter(|(_chart, template)| *template == path)?;
        let manifests = objects::parse_text("", &text).ok()?;
        let object = manifests.first()?;
        if let Some(release) = object.application_of() {
            return Some((release.to_owned(), object.namespace.clone()));
        }
        let label = |name: &str| object.text(&format!("/metadata/labels/app.kubernetes.io~1{name}")).map(str::to_owned);
        label("managed-by").filter(|tool| tool == "rqchart")?;
        Some((label("instance")?, object.namespace.clone()))
    }
}
