//! SQLite extensions: their paths in the rqlite container, and the volumes that contain them.

use serde_json::json;

use super::Mount;
use crate::settings::{Extension, ImageFile, Values};

/// The folder with the extensions of rqlite's image.
const BUILTIN_PATH: &str = "/opt/extensions";
/// The folder below which each mounted extension has a folder of its own.
const MOUNTED_PATH: &str = "/etc/rqlite-extensions";
/// The names of volumes with extensions start with this.
const VOLUME_PREFIX: &str = "extension-";

impl Mount {
    /// Whether the volume contains a SQLite extension.
    pub fn is_extension(&self) -> bool {
        self.name.starts_with(VOLUME_PREFIX)
    }
}

/// Returns the path of each extension. Leaves out entries that name no file; a rule reports them.
pub(super) fn paths(values: &Values) -> Vec<String> {
    values.rqlite.extensions.iter().enumerate().filter_map(|(index, extension)| path(index, extension)).collect()
}

fn path(index: usize, extension: &Extension) -> Option<String> {
    let Extension { builtin, path, config_map, image } = extension;
    let builtin = builtin.map(|builtin| format!("{BUILTIN_PATH}/{}.zip", builtin.name()));
    let path = path.as_ref().map(ToString::to_string);
    let in_config_map = config_map.as_ref().map(|file| format!("{MOUNTED_PATH}/{index}/{}", file.key));
    let in_image = image.as_ref().map(|file| format!("{MOUNTED_PATH}/{index}{}", file.path));
    builtin.or(path).or(in_config_map).or(in_image)
}

/// Returns the mounts of extensions that come from a `ConfigMap` or an image.
pub(super) fn mounts(values: &Values) -> Vec<Mount> {
    let mount = |(index, extension): (usize, &Extension)| {
        let config_map = extension.config_map.as_ref().map(|file| {
            let items = [json!({ "key": file.key, "path": file.key })];
            json!({ "configMap": { "name": file.name, "items": items } })
        });
        let image =
            |file: &ImageFile| json!({ "image": { "reference": file.reference, "pullPolicy": file.pull_policy } });
        let source = config_map.or(extension.image.as_ref().map(image))?;
        Some(Mount::read_only(format!("{VOLUME_PREFIX}{index}"), format!("{MOUNTED_PATH}/{index}"), source))
    };
    values.rqlite.extensions.iter().enumerate().filter_map(mount).collect()
}
