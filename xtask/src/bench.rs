//! `cargo xtask bench`: measures the program, the library and the page, and prints the figures beside their budgets.
//!
//! A time over its budget doesn't make the task fail, because it depends on the machine. An engine over its size limit does.

mod budgets;
mod growth;
mod timing;

use std::path::PathBuf;

use crate::command::{exists, run, target_dir};
use crate::{dist, web};

/// Builds the program and the page, and prints all measurements.
pub(crate) fn run_bench() -> Result<(), String> {
    let dist = dist::build()?;
    budgets::print(&dist, &build_release()?)?;
    growth::print(&dist)?;
    run("cargo bench --quiet -p rqchart --bench simulate")?;
    measure_page()
}

/// Builds the program, and measures `backup` and `restore` on the cluster of `$KUBECONFIG`.
pub(crate) fn run_on_cluster() -> Result<(), String> {
    budgets::print_copies(&build_release()?)
}

fn build_release() -> Result<PathBuf, String> {
    run("cargo build --quiet --locked --release -p rqchart-cli")?;
    Ok(target_dir().join("release/rqchart"))
}

/// Measures the page in Chromium, and the size of its engine.
fn measure_page() -> Result<(), String> {
    if !exists("npm") {
        println!("\nthe page is not measured: npm is not on PATH");
        return Ok(());
    }
    web::build()?;
    run("node web/bench.mjs")?;
    run("node tests/wasm/sizes.mjs")
}
