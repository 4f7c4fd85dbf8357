//! Reads files and standard input.

use std::borrow::Cow;
use std::fs;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use rqchart::internal::{decode, files};
use rqchart_core::settings::ServiceName;

use super::{boundary, chart};
use crate::failure::Failure;

/// Reads a file, or standard input for `-`. UTF-16 text becomes UTF-8. All other bytes stay, because `--set-file` and archives need them.
pub(crate) fn read(name: &str) -> Result<Vec<u8>, Failure> {
    let bytes = read_bytes(name)?;
    Ok(if let Ok(Cow::Owned(converted)) = decode(&bytes) { converted.into_bytes() } else { bytes })
}

fn read_bytes(name: &str) -> Result<Vec<u8>, Failure> {
    if name == "-" {
        static IS_READ: AtomicBool = AtomicBool::new(false);
        if IS_READ.swap(true, Ordering::Relaxed) {
            return Err(Failure::new("standard input can be read only once, but `-` names it twice"));
        }
        return Ok(files::read_to_limit(io::stdin(), Path::new("<stdin>"))?);
    }
    if name.starts_with("http://") || name.starts_with("https://") {
        // A login or a query can have a secret.
        let url = if name.contains(['@', '?']) { "URL" } else { name };
        return Err(Failure::new(format!(
            "rqchart downloads no files: use `curl -fsS {url} | rqchart` with - for the file"
        )));
    }
    if name.contains('@') && chart::is_address(Path::new(name)) {
        chart::parse(Path::new(name))?; // its error doesn't repeat a login
    }
    boundary::check(Path::new(name))?;
    Ok(files::read(Path::new(name))?)
}

/// Returns the entries of a folder, ordered by name.
pub(crate) fn entries(dir: &Path) -> Result<Vec<fs::DirEntry>, Failure> {
    boundary::check(dir)?;
    Ok(files::entries(dir)?)
}

pub(crate) fn read_text(name: &str) -> Result<String, Failure> {
    to_text(name, &read_bytes(name)?)
}

pub(crate) fn to_text(name: &str, bytes: &[u8]) -> Result<String, Failure> {
    decode(bytes).map(Cow::into_owned).map_err(|_| Failure::new(format!("{} is not UTF-8 text", display_name(name))))
}

/// Returns a file's name as reports show it.
pub(crate) fn display_name(name: &str) -> &str {
    if name == "-" { "<stdin>" } else { name }
}

/// Returns the release's name for a file with values: the file's name up to the first dot. `None` if Kubernetes refuses it.
pub(crate) fn release_name(file: &str) -> Option<String> {
    let name = Path::new(file).file_name()?.to_str()?.split('.').next()?;
    ServiceName::new(name).map(|name| name.as_str().to_owned())
}

/// Returns the way from a folder to a path. Both begin at the same place, and have no `..`.
pub(crate) fn relative_path(path: &Path, folder: &Path) -> PathBuf {
    let common = folder.components().zip(path.components()).take_while(|(a, b)| a == b).count();
    let up = folder.components().skip(common).map(|_| Component::ParentDir);
    up.chain(path.components().skip(common)).collect()
}

/// Passes the content of `-f` on, unless it is a pipe without any bytes. A shell goes on if the command before a pipe fails.
pub(crate) fn check_pipe<T: AsRef<[u8]>>(name: &str, content: T) -> Result<T, Failure> {
    let is_redirected_file = || name == "-" && Path::new("/dev/stdin").is_file();
    if !content.as_ref().is_empty() || !is_pipe(name) || is_redirected_file() {
        return Ok(content);
    }
    let name = display_name(name);
    Err(Failure::new(format!(
        "{name} is empty, so the command that writes it has probably failed. For no values, write `{{}}`"
    )))
}

/// Returns whether a name is standard input or a pipe, such as that of `<(command)`.
pub(crate) fn is_pipe(name: &str) -> bool {
    #[cfg(unix)]
    if fs::metadata(name).is_ok_and(|it| std::os::unix::fs::FileTypeExt::is_fifo(&it.file_type())) {
        return true;
    }
    name == "-"
}
