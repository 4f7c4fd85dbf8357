//! `cargo xtask dist`: builds the released program, and packs releases.
//!
//! The program `release` in `xtask/release` packs. It has dependencies, which `cargo xtask` doesn't wait for.

mod build;

use std::fs;
use std::path::{Path, PathBuf};

use crate::command::{command, root, run_command};
use crate::web;

const DIST: &str = "target/dist";
/// The folder with the files of this release, and nothing else.
const RELEASE: &str = concat!("target/dist/", env!("CARGO_PKG_VERSION"));

/// Builds the program for this machine and prints its path.
pub(crate) fn build_for_host() -> Result<(), String> {
    println!("{}", build()?.display());
    Ok(())
}

/// Builds the program for this machine and returns its path, `target/dist/rqchart`.
pub(crate) fn build() -> Result<PathBuf, String> {
    let built = build::build_for(&build::host()?)?;
    let program = create(DIST)?.join(built.file_name().expect("it is a file"));
    fs::copy(&built, &program).map_err(|error| format!("{}: {error}", built.display()))?;
    Ok(program)
}

/// Writes the archive for each of these platforms into [`RELEASE`].
pub(crate) fn pack(targets: &[&str]) -> Result<(), String> {
    web::build_if_missing()?;
    let host_program = build()?;
    for target in targets {
        release("pack", &[target.as_ref(), &build::build_for(target)?, &host_program])?;
    }
    Ok(())
}

/// Writes the other files of a release. Most are made from the archives.
pub(crate) fn finish() -> Result<(), String> {
    release("sbom", &[])?;
    release("finish", &[])
}

/// Runs a command of `xtask/release` in the folder [`RELEASE`].
fn release(name: &str, args: &[&Path]) -> Result<(), String> {
    let line = format!("cargo run --quiet -p release -- {name}");
    run_command(&line, command(&line).arg(create(RELEASE)?).args(args))
}

fn create(folder: &str) -> Result<PathBuf, String> {
    let folder = root().join(folder);
    fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    Ok(folder)
}
