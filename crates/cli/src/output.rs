//! Writes results: to standard output, or to files, all of them or none.

mod changes;
pub(crate) mod kustomization;
pub(crate) mod release_folder;
pub(crate) mod staging;

use std::io::{self, Write as _};

use crate::failure::Failure;

pub(crate) use changes::{Changes, change_files, write_files};

/// Writes text to standard output. A reader that stops early, such as `head`, is not an error.
pub(crate) fn print(text: &str) -> Result<(), Failure> {
    copy(&mut text.as_bytes())
}

/// Copies everything to standard output, as [`print()`] does.
pub(crate) fn copy(source: &mut impl io::Read) -> Result<(), Failure> {
    crate::report::clear_status();
    let mut stdout = io::stdout().lock();
    match io::copy(source, &mut stdout).and_then(|_| stdout.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(Failure::stdout(&error)),
        _ => Ok(()),
    }
}
