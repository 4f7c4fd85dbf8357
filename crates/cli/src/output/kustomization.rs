//! The `Kustomization` files that list what rqchart wrote, so that kustomize, Flux and Argo CD can read the folder.
//!
//! Those that somebody wrote or edited stay as they are.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use rqchart::internal::bundle::{self, KUSTOMIZATION};
use serde::Deserialize;
use serde_json::Value;

/// The names that kustomize looks for. It refuses a folder with two of them.
const NAMES: [&str; 3] = [KUSTOMIZATION, "kustomization.yaml", "kustomization.yml"];

/// The file of a folder, as it is before a change.
pub(crate) struct Kustomization {
    path: PathBuf,
    text: String,
    /// Whether it has fields besides its type and `resources`, such as `patches`.
    has_other_fields: bool,
    /// The files and folders that it lists.
    pub(crate) resources: BTreeSet<String>,
}

impl Kustomization {
    /// Reads the file of a folder, if there is one.
    pub(crate) fn read(folder: &Path) -> Option<Self> {
        let path = NAMES.iter().map(|name| folder.join(name)).find(|path| path.exists())?;
        let text = fs::read_to_string(&path).unwrap_or_default().replace("\r\n", "\n");
        // A `---` at the start or the end makes an empty document.
        let documents = serde_yaml::Deserializer::from_str(&text).map_while(|text| Value::deserialize(text).ok());
        let documents: Vec<_> = documents.filter(|document| !document.is_null()).collect();
        let object = if let [object] = documents.as_slice() { object } else { &Value::Null };
        let resources = object.get("resources").and_then(Value::as_array).into_iter().flatten();
        let resources = resources.filter_map(Value::as_str).map(|path| path.trim_start_matches("./").to_owned());
        let mut fields = object.as_object().into_iter().flatten();
        let has_other_fields = fields.any(|(key, _)| !["apiVersion", "kind", "resources"].contains(&key.as_str()));
        Some(Self { resources: resources.collect(), has_other_fields, path, text })
    }

    /// Whether kustomize makes exactly these files from it, unchanged. Their paths begin in its folder.
    pub(crate) fn only_lists<'f>(&self, files: impl Iterator<Item = &'f Path>) -> bool {
        let listed: BTreeSet<_> = self.resources.iter().map(Path::new).collect();
        let used: Option<BTreeSet<_>> = files.map(|file| file.ancestors().find(|path| listed.contains(path))).collect();
        !self.has_other_fields && used.is_some_and(|used| used == listed)
    }

    pub(crate) fn has_text(&self, text: &str) -> bool {
        self.path.ends_with(KUSTOMIZATION) && self.text == text
    }

    /// Whether nobody has edited it since rqchart wrote it. `written` are the files or folders beside it that rqchart wrote.
    pub(crate) fn is_unedited(&self, written: &BTreeSet<String>) -> bool {
        let exists = |path: &&String| self.path.with_file_name(path).exists();
        self.has_text(&bundle::kustomization(self.resources.iter().map(String::as_str)))
            && written.is_subset(&self.resources)
            && !self.resources.difference(written).any(|path| exists(&path))
    }

    /// Returns a note that it stays as it is, and what is wrong in its list.
    pub(crate) fn note(&self, resources: &BTreeSet<String>, obsolete: &[String]) -> String {
        let missing: Vec<_> = resources.difference(&self.resources).map(String::as_str).collect();
        let gone: Vec<_> = obsolete.iter().filter(|path| self.resources.contains(*path)).map(String::as_str).collect();
        let mut text = format!("{} stays as it is, because somebody wrote or edited it", self.path.display());
        for (paths, action) in [(missing, "add to"), (gone, "remove from")] {
            if !paths.is_empty() {
                text.push_str(&format!("; {action} its resources: {}", enumerate(&paths)));
            }
        }
        text
    }
}

/// Returns the first paths of a list, and how many more there are.
pub(crate) fn enumerate(paths: &[&str]) -> String {
    /// How many paths are shown.
    const MAX: usize = 10;
    let mut text = paths.iter().take(MAX).copied().collect::<Vec<_>>().join(", ");
    if let Some(more @ 1..) = paths.len().checked_sub(MAX) {
        text.push_str(&format!(", and {more} more"));
    }
    text
}
