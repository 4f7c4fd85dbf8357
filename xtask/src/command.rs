//! Runs other programs, always in the root of the repository.

use std::path::{Path, PathBuf};
use std::process::Command;

/// Returns the root of the repository.
pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("xtask/ is in the root").to_owned()
}

/// Returns the folder that cargo builds into.
pub(crate) fn target_dir() -> PathBuf {
    std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), |folder| root().join(folder))
}

/// Whether a program is on PATH.
pub(crate) fn exists(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|dir| dir.join(program).is_file())
}

/// Makes a command of a line of words. Nothing is quoted or expanded.
pub(crate) fn command(line: &str) -> Command {
    let mut words = line.split_whitespace();
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words).current_dir(root());
    // `cargo xtask` sets these. Build scripts such as ring's watch them, so cargo would compile again what `cargo test` has compiled.
    let is_about_xtask = |name: &str| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_about_xtask)) {
        command.env_remove(name);
    }
    command
}

/// Runs a command and returns its standard output.
///
/// # Errors
/// When it cannot start or fails, with its standard error.
pub(crate) fn output(command: &mut Command) -> Result<String, String> {
    let program = command.get_program().display().to_string();
    let output = command.output().map_err(|error| format!("{program}: {error}"))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err(format!("{program}: {}\n{}", output.status, String::from_utf8_lossy(&output.stderr).trim_end()))
    }
}

/// Prints a command line, runs it and waits for it. Its output is printed too.
///
/// # Errors
/// When it cannot start or fails.
pub(crate) fn run(line: &str) -> Result<(), String> {
    run_command(line, &mut command(line))
}

/// The same as [`run`], for a command that has more than its `line`, such as variables.
pub(crate) fn run_command(line: &str, command: &mut Command) -> Result<(), String> {
    eprintln!("$ {line}");
    match command.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(format!("{line}: {status}")),
        Err(error) => Err(format!("{line}: {error}")),
    }
}

/// A program of this workspace that other tasks run.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Program {
    /// The product's CLI.
    Rqchart,
    /// Writes generated files: `xtask/codegen`.
    Codegen,
}

/// Builds a program for development and returns its path.
///
/// `cargo test --workspace` builds it, with one of its tests. After the tests have run, nothing is left to compile, whereas
/// `cargo build -p` chooses other features and compiles most dependencies again.
pub(crate) fn build(program: Program) -> Result<PathBuf, String> {
    let (name, test) = match program {
        Program::Rqchart => ("rqchart", "cli"),
        Program::Codegen => ("codegen", "up_to_date"),
    };
    run(&format!("cargo test --workspace --quiet --no-run --test {test}"))?;
    Ok(target_dir().join("debug").join(name))
}
