//! `cargo xtask bench`: measures the program, the library and the page, and prints the figures beside their budgets.
//!
//! A figure over its budget doesn't make the task fail, because times depend on the machine.

mod budgets;
mod growth;
mod timing;

use crate::command::{exists, run, target_dir};
use crate::{dist, web};

/// Builds the program and the page, and prints all measurements.
pub(crate) fn run_bench() -> Result<(), String> {
    let dist = dist::build()?;
    run("cargo build --quiet --locked --release -p rqchart-cli")?;
    budgets::print(&dist, &target_dir().join("release/rqchart"))?;
    growth::print(&dist)?;
    run("cargo bench --quiet -p rqchart --bench simulate")?;
    measure_page()
}

/// Measures the simulator in WebAssembly, and the page in Chromium.
fn measure_page() -> Result<(), String> {
    if !exists("npm") {
        println!("\nthe page is not measured: npm is not on PATH");
        return Ok(());
    }
    web::build()?;
    run("cargo bench --quiet -p rqchart-wasm")?;
    run("node web/bench.mjs")
}
