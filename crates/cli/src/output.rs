//! Writes results: to standard output, or to files, all of them or none.

mod changes;
pub(crate) mod kustomization;
pub(crate) mod release_folder;
mod secrets;
pub(crate) mod staging;

use std::io::{self, Write as _};

use crate::failure::Failure;
use crate::report::{self, Width};

pub(crate) use changes::{Changes, change_files, write_files};
pub(crate) use secrets::write_secrets;

/// Writes text to standard output. A reader that stops early, such as `head`, is not an error.
pub(crate) fn print(text: &str) -> Result<(), Failure> {
    copy(&mut text.as_bytes())
}

/// Writes lines for people. They fit the terminal, and can't control it.
pub(crate) fn print_prose(text: &str) -> Result<(), Failure> {
    print(&Width::of_stdout().wrap(&report::printable_lines(text)))
}

/// Copies everything to standard output, as [`print()`] does.
pub(crate) fn copy(source: &mut impl io::Read) -> Result<(), Failure> {
    report::clear_status();
    let mut stdout = io::stdout().lock();
    match io::copy(source, &mut stdout).and_then(|_| stdout.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(Failure::stdout(&error)),
        _ => Ok(()),
    }
}
