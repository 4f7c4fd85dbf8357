//! Finds the programs that tests run.

use std::env;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use crate::sample::{QUICK, is_quick};

/// The profiles that tests run with, and the names of their folders.
const PROFILES: [(&str, &str); 3] = [("dev", "debug"), ("ci", "ci"), ("release", "release")];

/// Returns the program that an environment variable names. Without the variable, it returns the one that `cargo xtask setup` has
/// installed, or the first one of this name on PATH. The quick tier finds none, so that it needs nothing but Rust.
///
/// # Errors
/// When there is none, with the reason for skipping a test.
pub fn find(variable: &str, name: &str) -> Result<PathBuf, String> {
    if is_quick() {
        return Err(format!("${QUICK} is set"));
    }
    let installed = || Some(profile().1.with_file_name("tools").join("bin").join(name)).filter(|file| file.is_file());
    match env::var_os(variable).filter(|path| !path.is_empty()).map(PathBuf::from) {
        Some(path) if path.is_file() => Ok(path),
        Some(path) => Err(format!("${variable} is not a file: {}", path.display())),
        None => installed().or_else(|| on_path(name)).ok_or_else(|| format!("{name} is not on PATH; set ${variable}")),
    }
}

/// Returns the first program of this name on PATH.
pub fn on_path(name: &str) -> Option<PathBuf> {
    if is_quick() {
        return None;
    }
    let path = env::var_os("PATH").unwrap_or_default();
    // Debian has some programs where only root's login shell looks.
    let folders = env::split_paths(&path).chain(["/usr/sbin", "/sbin"].map(PathBuf::from));
    folders.map(|folder| folder.join(name)).find(|file| Path::is_file(file))
}

/// Returns `rqlited`. rqlite's shell must be in the same folder, because scripts use it.
///
/// # Errors
/// When one of them is missing, with the reason for skipping a test.
pub fn rqlited() -> Result<PathBuf, String> {
    let rqlited = find("RQLITED", "rqlited")?;
    let shell = rqlited.with_file_name("rqlite");
    if shell.is_file() {
        Ok(rqlited)
    } else {
        Err(format!("rqlite's shell is not beside rqlited: {}", shell.display()))
    }
}

/// Returns `busybox`, whose shell and applets run the pods' scripts.
///
/// # Errors
/// When it is missing, with the reason for skipping a test.
pub fn busybox() -> Result<PathBuf, String> {
    find("BUSYBOX", "busybox")
}

/// Returns the folder with the program `rqchart`: that of `$RQCHART`, or the one that it builds from this workspace.
pub fn rqchart_folder() -> &'static Path {
    static FOLDER: OnceLock<PathBuf> = OnceLock::new();
    FOLDER.get_or_init(|| {
        if let Some(program) = env::var_os("RQCHART").map(PathBuf::from) {
            assert!(program.ends_with("rqchart"), "the file that RQCHART names must be called rqchart");
            return std::path::absolute(program).unwrap().with_file_name("");
        }
        let mut build = Command::new(env!("CARGO"));
        build.args(["build", "--quiet", "--profile", profile().0]);
        // Cargo sets these for a test. ring's build script watches them, so all that depends on it would be compiled again.
        let is_about_test = |name: &str| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
        for (name, _) in env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_about_test)) {
            build.env_remove(name);
        }
        assert!(build.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/..")).status().unwrap().success());
        profile().1
    })
}

/// Returns the profile that is tested and its folder, such as `dev` and `target/debug`. The test itself is somewhere below that.
fn profile() -> (&'static str, PathBuf) {
    let profile_at = |folder: &Path| {
        let (name, _) = PROFILES.iter().find(|(_, name)| folder.ends_with(name))?;
        Some((*name, folder.to_owned()))
    };
    env::current_exe().unwrap().ancestors().find_map(profile_at).unwrap()
}

/// Returns a command that finds `rqchart` on its PATH, and runs in a folder.
pub fn command(program: impl AsRef<OsStr>, folder: &Path) -> Command {
    let path = env::var_os("PATH").unwrap_or_default();
    let path = env::join_paths([rqchart_folder().to_owned()].into_iter().chain(env::split_paths(&path))).unwrap();
    let mut command = Command::new(program);
    command.current_dir(folder).env("PATH", path);
    command
}
