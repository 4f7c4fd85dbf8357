//! `cargo xtask codegen`: the files of `xtask/codegen`, and the reference of the commands, which only the CLI can write.

use std::fs;

use crate::command::{Program, build, command, output, root};

const COMMANDS: &str = "docs/commands.md";

/// Writes all generated files.
pub(crate) fn write() -> Result<(), String> {
    run(&[])?;
    fs::write(root().join(COMMANDS), reference()?).map_err(|error| format!("{COMMANDS}: {error}"))
}

/// Fails if a generated file isn't up to date.
pub(crate) fn check() -> Result<(), String> {
    run(&["--check"])?;
    let is_up_to_date = fs::read_to_string(root().join(COMMANDS)).ok() == Some(reference()?);
    if is_up_to_date { Ok(()) } else { Err(format!("run `cargo xtask codegen`: out of date: {COMMANDS}")) }
}

/// Runs the program of `xtask/codegen`.
pub(crate) fn run(args: &[&str]) -> Result<(), String> {
    output_of(Program::Codegen, args).map(drop)
}

fn reference() -> Result<String, String> {
    output_of(Program::Rqchart, &["man", "--markdown"])
}

fn output_of(program: Program, args: &[&str]) -> Result<String, String> {
    output(command(&build(program)?.display().to_string()).args(args))
}
