//! Loads the chart of a folder or an archive. This is the only module of the crate that uses files.

#![expect(clippy::disallowed_methods, reason = "rendering never calls it")]

pub mod files;
pub(crate) mod helmignore;
pub(crate) mod named;

use std::fs;
use std::path::{Path, PathBuf};

use crate::chart::{MAX_FILES, Role, Unused, archive};
use crate::{Chart, Error};
use helmignore::HelmIgnore;

/// Links can make a folder contain itself.
const MAX_ENTRIES: usize = 10_000;
const MAX_DEPTH: usize = 20;

impl Chart {
    /// Reads a chart from its folder or its `.tgz` package, as `rqchart --chart` does. It needs the feature `load`.
    ///
    /// # Errors
    ///
    /// If a file that rendering needs can't be read, is too large or links out of the folder, or if the files aren't a chart.
    ///
    /// # Example
    ///
    /// ```no_run
    /// let renderer = rqchart::Renderer::new(rqchart::Chart::load("charts/shop")?)?;
    /// # Ok::<(), rqchart::Error>(())
    /// ```
    pub fn load(path: impl AsRef<Path>) -> Result<Self, Error> {
        load_checked(path.as_ref(), &|_| Ok(()))
    }
}

/// Loads a chart as [`Chart::load`] does, but reads only the files and folders that pass a check.
///
/// # Errors
///
/// Also those of the check.
pub fn load_checked(path: &Path, check: &dyn Fn(&Path) -> Result<(), Error>) -> Result<Chart, Error> {
    check(path)?;
    let metadata = fs::metadata(path).map_err(|error| files::cannot_read(path, &error))?;
    if !metadata.is_dir() {
        return archive::unpack(&files::read(path)?).map_err(|error| files::not_a_chart(path, &error));
    }
    let root = fs::canonicalize(path).map_err(|error| files::cannot_read(path, &error))?;
    let mut folder = Folder { path, root, check, files: Vec::new(), unused: Vec::new(), entries: 0, data_bytes: 0 };
    folder.collect("")?;
    if folder.files.iter().any(|(path, text)| Chart::reads_files(path, text)) {
        folder.unused.retain(|(_, reason)| *reason != Unused::Unread);
        folder.add_folder("files")?;
    }
    let Folder { files, mut unused, .. } = folder;
    if !unused.is_empty() {
        check(&path.join(".helmignore"))?;
        let ignored = HelmIgnore::read(path)?;
        unused.retain(|(path, _)| !ignored.contains(path));
    }
    Ok(Chart::from_files(files).map_err(|error| files::not_a_chart(path, &error))?.with_unused(unused))
}

/// The files of a chart's folder.
///
/// Symbolic links are followed within the folder, because a mounted ConfigMap consists of them. No link leads out of it.
struct Folder<'a> {
    path: &'a Path,
    /// The same path without links.
    root: PathBuf,
    check: &'a dyn Fn(&Path) -> Result<(), Error>,
    files: Vec<(String, String)>,
    unused: Vec<(String, Unused)>,
    /// How many files and folders were looked at, and the size of those below `files/`.
    entries: usize,
    data_bytes: usize,
}

impl Folder<'_> {
    fn collect(&mut self, prefix: &str) -> Result<(), Error> {
        for entry in files::entries(&self.path.join(prefix))? {
            let path = format!("{prefix}{}", entry.file_name().to_string_lossy());
            self.entries += 1;
            if self.entries > MAX_ENTRIES || path.matches('/').count() > MAX_DEPTH {
                let name = self.path.display();
                return Err(files::error(format!(
                    "{name} has more than {MAX_ENTRIES} files or {MAX_DEPTH} levels of folders"
                )));
            }
            let is_folder = entry.path().is_dir() && Role::of(&path) != Role::Source || Chart::has_folder(&path);
            match if is_folder { Role::of_folder(&path) } else { Role::of(&path) } {
                Role::Litter => {}
                _ if is_folder && fs::read_dir(entry.path()).is_ok_and(|mut entries| entries.next().is_none()) => {}
                Role::Unknown => self.unused.push((if is_folder { path + "/" } else { path }, Unused::Unknown)),
                // It may be large, so it is read only if a template needs it.
                _ if path == "files" => self.unused.push((path + "/", Unused::Unread)),
                _ if is_folder => self.add_folder(&path)?,
                role => self.add_file(path, role)?,
            }
        }
        Ok(())
    }

    fn add_folder(&mut self, path: &str) -> Result<(), Error> {
        if self.path.join(path).symlink_metadata().is_ok() && self.resolve(path, Role::of_folder(path), true)?.is_some()
        {
            self.collect(&format!("{path}/"))?;
        }
        Ok(())
    }

    fn add_file(&mut self, path: String, role: Role) -> Result<(), Error> {
        let Some(target) = self.resolve(&path, role, false)? else { return Ok(()) };
        match role.read(files::read(&target)?) {
            Some(text) => {
                self.data_bytes += if role == Role::Data { text.len() } else { 0 };
                self.files.push((path, text));
            }
            None if role == Role::Source => {
                return Err(files::error(format!("{} is not UTF-8 text", self.path.join(path).display())));
            }
            None => self.unused.push((path, Unused::NotText)),
        }
        if self.data_bytes > MAX_FILES {
            return Err(files::error(format!(
                "{} has more than {} MiB",
                self.path.join("files").display(),
                MAX_FILES >> 20
            )));
        }
        Ok(())
    }

    /// Follows the links of a path. If it can't be read, that is an error only for what rendering needs.
    fn resolve(&mut self, path: &str, role: Role, is_folder: bool) -> Result<Option<PathBuf>, Error> {
        let entry = self.path.join(path);
        let failure = match fs::canonicalize(&entry) {
            Err(error) => files::cannot_read(&entry, &error),
            Ok(target) if !target.starts_with(&self.root) => {
                files::error(format!("{} is a link that leads out of the chart's folder", entry.display()))
            }
            Ok(target) if if is_folder { target.is_dir() } else { target.is_file() } => match (self.check)(&entry) {
                Ok(()) => return Ok(Some(target)),
                Err(refusal) => refusal,
            },
            Ok(_) => {
                files::error(format!("{} is not a {}", entry.display(), if is_folder { "folder" } else { "file" }))
            }
        };
        self.unused.push((path.to_owned(), Unused::Link));
        if role == Role::Source { Err(failure) } else { Ok(None) }
    }
}
