//! Loads the chart of a folder or an archive, or the built-in one.

use std::fs;
use std::io;
use std::path::Path;

use rqchart::Chart;
use rqchart::chart::SUBCHARTS;

use super::files;
use crate::failure::Failure;

/// Loads the chart at a path. Without a path: the built-in chart.
pub(crate) fn load(path: Option<&Path>) -> Result<Chart, Failure> {
    let Some(path) = path else { return Ok(Chart::embedded()) };
    if path.to_string_lossy().contains("://") && !path.exists() {
        let command = format!("helm pull {}", rqchart_core::plan::quoted(&path.to_string_lossy()));
        return Err(Failure::new(format!(
            "rqchart downloads nothing: run `{command}`, and give its archive to --chart"
        )));
    }
    let metadata = fs::metadata(path).map_err(|error| Failure::io("read", path, &error))?;
    if !metadata.is_dir() {
        return unpack(path, &files::read_bytes_of(path)?);
    }
    let mut files = Vec::new();
    let root = fs::canonicalize(path).map_err(|error| Failure::io("read", path, &error))?;
    collect(&root, path, "", &mut files)?;
    if fs::read_dir(path.join(SUBCHARTS)).is_ok_and(|mut entries| entries.next().is_some()) {
        files.push((SUBCHARTS.to_owned(), String::new())); // only for a warning
    }
    Chart::from_files(files).map_err(|error| Failure::chart(path, &error))
}

pub(crate) fn unpack(path: &Path, bytes: &[u8]) -> Result<Chart, Failure> {
    rqchart::archive::unpack(bytes).map_err(|error| Failure::chart(path, &error))
}

/// Collects a chart folder's files.
///
/// Symbolic links are followed within the folder, because a mounted ConfigMap consists of them. A link that leads out of
/// the folder is an error.
fn collect(root: &Path, dir: &Path, prefix: &str, files: &mut Vec<(String, String)>) -> Result<(), Failure> {
    for entry in files::entries(dir)? {
        let Ok(name) = entry.file_name().into_string() else { continue };
        let path = format!("{prefix}{name}");
        let is_folder = Chart::has_folder(&path);
        if !is_folder && !Chart::has_file(&path) {
            continue;
        }
        let entry = entry.path();
        if path == "LICENSE" {
            // Rendering doesn't need it, and it is often a link to that of the repository.
            let is_inside = fs::canonicalize(&entry).is_ok_and(|target| target.starts_with(root) && target.is_file());
            let bytes = is_inside.then(|| files::read_bytes_of(&entry).ok()).flatten();
            files.extend(bytes.map(|bytes| (path, String::from_utf8_lossy(&bytes).into_owned())));
            continue;
        }
        let failed = |error: io::Error| Failure::io("read", &entry, &error);
        let target = fs::canonicalize(&entry).map_err(failed)?;
        if !target.starts_with(root) {
            return Err(Failure::new(format!("{} is a link that leads out of the chart's folder", entry.display())));
        }
        let metadata = fs::metadata(&target).map_err(failed)?;
        if is_folder && metadata.is_dir() {
            collect(root, &entry, &format!("{path}/"), files)?;
        } else if !is_folder && metadata.is_file() {
            files.push((path, files::to_text(&entry.to_string_lossy(), files::read_bytes_of(&target)?)?));
        } else {
            let expected = if is_folder { "folder" } else { "file" };
            return Err(Failure::new(format!("{} is not a {expected}", entry.display())));
        }
    }
    Ok(())
}
