//! The volume of a claim: a file system of its own, so that it can be full.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::process::Command;

use super::sandbox::must;
use crate::drill::cluster::Outcome;

/// The file that takes all free space of a full volume.
const FILLER: &str = "filler";

/// Makes a volume of so many MiB, unless it exists.
pub(super) fn provide(folder: &Path, size: u32) -> Outcome {
    if folder.exists() {
        return Ok(());
    }
    fs::create_dir_all(folder)?;
    must(Command::new("mount").args(["-t", "tmpfs", "-o", &format!("size={size}m,mode=755"), "claim"]).arg(folder))
}

/// Removes a volume.
pub(super) fn remove(folder: &Path) -> Outcome {
    must(Command::new("umount").arg("--lazy").arg(folder))?;
    Ok(fs::remove_dir(folder)?)
}

/// Empties a volume. The folder stays, with its owner and mode.
pub(super) fn empty(folder: &Path) -> Outcome {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() { fs::remove_dir_all(path)? } else { fs::remove_file(path)? }
    }
    Ok(())
}

/// Takes all free space of a volume, or gives it back.
pub(super) fn set_full(folder: &Path, full: bool) -> Outcome {
    let filler = folder.join(FILLER);
    if !full {
        return Ok(fs::remove_file(filler)?);
    }
    match io::copy(&mut io::repeat(0), &mut File::create(filler)?) {
        Err(error) if error.kind() != io::ErrorKind::StorageFull => Err(error.into()),
        _ => Ok(()),
    }
}
