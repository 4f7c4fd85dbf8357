//! Reads files within a limit, with errors that name them. The CLI reads its other input with these functions, too.

#![expect(clippy::missing_errors_doc, reason = "each fails if it can't read")]

use std::fs;
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};

use crate::Error;

/// Reads a file as it is.
pub fn read(path: &Path) -> Result<Vec<u8>, Error> {
    let file = fs::File::open(path).map_err(|error| cannot_read(path, &error))?;
    read_to_limit(file, path)
}

/// Returns the entries of a folder, ordered by name.
pub fn entries(dir: &Path) -> Result<Vec<fs::DirEntry>, Error> {
    let entries = fs::read_dir(dir).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let mut entries = entries.map_err(|error| cannot_read(dir, &error))?;
    entries.sort_by_key(fs::DirEntry::file_name);
    Ok(entries)
}

/// The largest input in bytes: 64 MiB. The exported objects of a whole cluster are smaller.
const MAX_SIZE: u64 = 64 << 20;

/// Reads a stream to its end. `name` is for errors.
pub fn read_to_limit(input: impl Read, name: &Path) -> Result<Vec<u8>, Error> {
    let mut bytes = Vec::new();
    input.take(MAX_SIZE + 1).read_to_end(&mut bytes).map_err(|error| cannot_read(name, &error))?;
    if bytes.len() as u64 > MAX_SIZE {
        return Err(error(format!("{} is larger than {} MiB", name.display(), MAX_SIZE >> 20)));
    }
    Ok(bytes)
}

/// Returns a path without `.` and `..`. It follows no symbolic link.
pub fn normalized(path: &Path) -> PathBuf {
    let mut result = PathBuf::new();
    for component in path.components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir => _ = result.pop(),
            component => result.push(component),
        }
    }
    result
}

/// Returns the error for something that can't be loaded.
pub fn error(message: String) -> Error {
    Error::Load { message }
}

pub(super) fn cannot_read(path: &Path, cause: &io::Error) -> Error {
    error(format!("cannot read {}: {}", path.display(), without_os_code(cause)))
}

/// Returns the error for a folder or archive that isn't a chart.
pub fn not_a_chart(path: &Path, cause: &Error) -> Error {
    let reason = match cause {
        Error::Chart { file, reason } if file == "archive" => reason.clone(),
        Error::Chart { file, reason } => format!("{file}: {reason}"),
        other => other.to_string(),
    };
    error(format!("{} is not a chart: {reason}", path.display()))
}

/// Returns the system's message without Rust's ` (os error 2)`.
pub fn without_os_code(error: &io::Error) -> String {
    let text = error.to_string();
    text.split_once(" (os error").map_or(text.clone(), |(text, _)| text.to_owned())
}
