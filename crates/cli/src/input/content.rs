//! What a file or a folder contains: values, a chart or manifests. The type is detected from the content.

use std::path::{Path, PathBuf};

use rqchart::Chart;
use rqchart::internal::{export, objects};

use super::{chart, files};
use crate::failure::Failure;

/// A file's name as the user gave it, and its content.
pub(crate) type File = (String, Vec<u8>);

/// The same for a file that must be text.
pub(crate) type TextFile = (String, String);

/// The content of an argument.
pub(crate) enum Content {
    /// Values files, from the lowest layer to the highest.
    Values(Vec<File>),
    /// Values files, and files with the manifests of their application.
    Release(Vec<File>),
    /// A chart with values of its own.
    Chart(PathBuf, Box<Chart>),
    /// Files with Kubernetes objects that are applied together, and the folder that has all of them.
    Manifests(Vec<TextFile>, Option<PathBuf>),
}

/// The first bytes of a gzip archive (RFC 1952, section 2.3.1).
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

impl Content {
    /// Reads a file, several files with commas between them, a folder, or standard input.
    pub(crate) fn read(name: &str) -> Result<Self, Failure> {
        let path = Path::new(name);
        if path.is_dir() {
            return Self::read_folder(path);
        }
        let names: Vec<_> = if path.exists() { vec![name] } else { name.split(',').collect() };
        let mut contents = Vec::new();
        for name in names {
            let bytes = files::read(name)?;
            if bytes.trim_ascii().is_empty() {
                // kubectl prints nothing when it finds nothing, and a program that renders leaves an empty file when it fails.
                let name = if name == "-" { "standard input" } else { name };
                return Err(Failure::new(format!("{name} is empty; for all defaults write `{{}}`")));
            }
            contents.push((name.to_owned(), bytes));
        }
        if let [(name, bytes)] = &contents[..]
            && bytes.starts_with(&GZIP_MAGIC)
        {
            let path = PathBuf::from(name);
            let chart = chart::unpack(&path, bytes)?;
            return Ok(Self::Chart(path, Box::new(chart)));
        }
        let is_manifests = |bytes: &[u8]| std::str::from_utf8(bytes).is_ok_and(objects::is_manifests);
        match contents.iter().filter(|(_, bytes)| is_manifests(bytes)).count() {
            0 => Ok(Self::Values(contents)),
            count if count == contents.len() => Self::manifests(contents, None),
            _ => Ok(Self::Release(contents)),
        }
    }

    fn read_folder(path: &Path) -> Result<Self, Failure> {
        let is_exported = |text: String| export::helm::exported_release(&text).is_some();
        if files::read_text(&path.join("Chart.yaml").to_string_lossy()).is_ok_and(is_exported) {
            return Self::read_folder(&path.join("manifests"));
        }
        if path.join("Chart.yaml").is_file() {
            return Ok(Self::Chart(path.to_owned(), Box::new(chart::load_path(path)?)));
        }
        let mut files = Vec::new();
        collect_manifests(path, &mut files)?;
        if files.is_empty() {
            return Err(Failure::new(format!("{} contains neither a chart nor manifests", path.display())));
        }
        Self::manifests(files, Some(path.to_owned()))
    }

    fn manifests(files: Vec<File>, folder: Option<PathBuf>) -> Result<Self, Failure> {
        let text = |(name, bytes): File| files::to_text(&name, &bytes).map(|text| (name, text));
        Ok(Self::Manifests(files.into_iter().map(text).collect::<Result<_, _>>()?, folder))
    }
}

/// Returns whether a file in a folder counts as manifests. Those for kustomize are no objects.
pub(crate) fn is_manifest_name(path: &Path) -> bool {
    path.extension().is_some_and(|end| ["yaml", "yml", "json"].iter().any(|known| end == *known))
        && path.file_stem().is_none_or(|name| name != "kustomization")
}

/// Collects the manifests below a folder. Symbolic links are skipped.
fn collect_manifests(dir: &Path, found: &mut Vec<File>) -> Result<(), Failure> {
    for entry in files::entries(dir)? {
        let (file_type, path) = (entry.file_type().map_err(|error| Failure::io("read", dir, &error))?, entry.path());
        if file_type.is_dir() {
            collect_manifests(&path, found)?;
        } else if file_type.is_file() && is_manifest_name(&path) {
            let name = path.display().to_string();
            let bytes = files::read(&name)?;
            found.push((name, bytes));
        }
    }
    Ok(())
}
