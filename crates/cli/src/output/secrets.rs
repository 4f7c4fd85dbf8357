//! Writes new Secrets, but never to a terminal or over older ones.

use std::io::{self, IsTerminal as _};
use std::path::Path;

use crate::failure::Failure;

/// Writes new Secrets to a new file, or with `-` to standard output.
pub(crate) fn write_secrets(file: &str, text: &str) -> Result<(), Failure> {
    if file == "-" {
        if io::stdout().is_terminal() {
            return Err(Failure::new(
                "a terminal shows passwords to others: write to a file, or add `| kubectl create -f -`",
            ));
        }
        return super::print(text);
    }
    let path = Path::new(file);
    if path.exists() {
        let message = format!("{file} exists already, and its passwords would be lost: write to another file");
        return Err(Failure::new(message));
    }
    let name = path.file_name().and_then(|name| name.to_str());
    let name = name.ok_or_else(|| Failure::new(format!("{file} can't be the name of a file")))?;
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    super::write_files(dir, vec![(name.to_owned(), text)])
}
