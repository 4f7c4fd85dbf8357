//! The checks that only read the code: rustfmt, clippy, rustdoc and the public paths.

pub(crate) mod public_paths;

use std::path::Path;

use crate::command::{command, output, run, run_command};

/// All checks select the same features, so that Cargo checks each dependency once. `--examples` turns on those of the tests.
/// With the profile of the default tier, its tests reuse the macros and build scripts.
const ALL: &str = "--workspace --features rqchart-examples/operator --lib --examples --profile ci --quiet";

pub(crate) fn format() -> Result<(), String> {
    run("cargo fmt --all --check")
}

pub(crate) fn clippy() -> Result<(), String> {
    // `--tests` leaves out the tests that run only on request, and Cargo ignores `--test` beside it.
    let selections = ["--bins --tests --benches", "--test *"];
    selections.iter().try_for_each(|targets| run(&format!("cargo clippy {ALL} {targets} -- -Dwarnings")))
}

pub(crate) fn docs() -> Result<(), String> {
    let line = format!("cargo doc {ALL} --no-deps");
    let mut cargo = command(&line);
    cargo.env("RUSTDOCFLAGS", "-Dwarnings");
    // `cargo clippy` sets the same variables. With them, Cargo reuses the crates that clippy has checked.
    let sysroot = output(&mut command("rustc --print sysroot"))?;
    cargo.env("RUSTC_WORKSPACE_WRAPPER", Path::new(sysroot.trim()).join("bin/clippy-driver"));
    run_command(&line, cargo.env("CLIPPY_ARGS", "-Dwarnings__CLIPPY_HACKERY__"))
}
