//! Rules about SQLite extensions.

use std::collections::BTreeMap;

use crate::diagnostic::{Code, Finding, Report};
use crate::settings::Extension;
use crate::topology::Topology;

/// Each extension comes from one place, and has a file name of its own, because rqlited copies all files into one folder.
pub(super) fn files(topology: &Topology, findings: &mut Vec<Finding>) {
    let mut files = BTreeMap::new();
    for (index, extension) in topology.settings.extensions.iter().enumerate() {
        let path = format!("/rqlite/extensions/{index}");
        let Extension { builtin, path: file_path, config_map, image } = extension;
        let sources = [builtin.is_some(), file_path.is_some(), config_map.is_some(), image.is_some()];
        if sources.into_iter().filter(|is_set| *is_set).count() != 1 {
            let message = "an extension needs exactly one of builtin, path, configMap and image";
            findings.error(Code::InvalidValue, path, message).hint("write it like {builtin: icu}");
            continue;
        }
        let Some(file) = file_name(extension) else { continue };
        if let Some(first) = files.get(&file) {
            let message = format!("rqlite.extensions[{first}] has the same file name, {file:?}, so only one is loaded");
            findings.error(Code::NameClash, path, message).hint("rename one of the files");
        } else {
            files.insert(file, index);
        }
    }
}

fn file_name(extension: &Extension) -> Option<String> {
    let last_part = |path: &str| path.trim_end_matches('/').rsplit('/').next().map(str::to_owned);
    let builtin = extension.builtin.map(|builtin| format!("{}.zip", builtin.name()));
    let path = extension.path.as_ref().and_then(|path| last_part(path.as_str()));
    let in_config_map = extension.config_map.as_ref().map(|file| file.key.to_string());
    let in_image = extension.image.as_ref().and_then(|file| last_part(file.path.as_str()));
    builtin.or(path).or(in_config_map).or(in_image)
}
