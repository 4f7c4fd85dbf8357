//! `cargo xtask bench`: measures the program, compared with `cat`, `helm` and `jrsonnet`, and how fast the page reacts to typing.
//!
//! Machines are noisy. So the programs take turns, and the shortest run of each counts.

mod growth;

use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use crate::command::{command, exists, output, root, run};
use crate::{dist, web};

const ROUNDS: usize = 300;

/// Builds the released program and the page, and prints all measurements.
pub(crate) fn run_bench() -> Result<(), String> {
    let program = dist::build()?;
    let manifests = root().join("target/bench.yaml");
    let rendered = command(&format!("{} template rqdb", program.display())).output().map_err(|e| e.to_string())?;
    std::fs::write(&manifests, rendered.stdout).map_err(|error| error.to_string())?;
    let mut lines = vec![
        format!("cat {}", manifests.display()),
        "true".to_owned(),
        format!("{} template rqdb", program.display()),
        format!("{} template rqdb --set replicas=300", program.display()),
        format!("{} lint rqdb", program.display()),
    ];
    if let (true, Ok(chart)) = (exists("helm"), std::env::var("HELM_CHART")) {
        lines.push(format!("helm template rqdb {chart}"));
    }
    if exists("jrsonnet") {
        // The least work that Jsonnet can have: its input is the output.
        let result = command(&format!("{} template rqdb --output json", program.display())).output();
        let path = root().join("target/bench.jsonnet");
        std::fs::write(&path, result.map_err(|e| e.to_string())?.stdout).map_err(|error| error.to_string())?;
        lines.push(format!("jrsonnet {}", path.display()));
    }
    let minima = measure(&lines, ROUNDS)?;
    let floor = minima[0].as_secs_f64();
    println!("| command | min ms | x cat |\n| --- | --- | --- |");
    for (line, time) in lines.iter().zip(&minima) {
        let label = line.replace(&format!("{}/", root().display()), "");
        println!("| {label} | {:.2} | {:.1} |", time.as_secs_f64() * 1e3, time.as_secs_f64() / floor);
    }
    let library = output(&mut command("cargo bench --quiet -p rqchart --bench releases"))?;
    for (threads, time) in library.lines().filter_map(|line| line.split_once(' ')) {
        println!("| the library, for each of 1,000 releases, threads: {threads} | {time} | |");
    }
    growth::print(&program)?;
    count_instructions(&program);
    run("cargo bench --quiet -p rqchart --bench render --bench simulate")?;
    measure_page()
}

/// Types into the page in Chromium.
fn measure_page() -> Result<(), String> {
    if !exists("npm") {
        println!("\nthe page is not measured: npm is not on PATH");
        return Ok(());
    }
    web::build()?;
    run("cargo bench --quiet -p rqchart-wasm")?;
    run("node web/bench.mjs")
}

/// Counts instructions with callgrind: the only figure that is the same on a busy machine.
fn count_instructions(program: &Path) {
    if !exists("valgrind") {
        println!("\ninstructions are not counted: valgrind is not on PATH");
        return;
    }
    let line = "valgrind --tool=callgrind --callgrind-out-file=/dev/null";
    let output = command(&format!("{line} {} template rqdb", program.display())).output();
    let text = output.map(|output| String::from_utf8_lossy(&output.stderr).into_owned()).unwrap_or_default();
    let count = text.lines().find_map(|line| line.split_once("refs:")).map_or("unknown", |(_, count)| count.trim());
    println!("\ninstructions of one cold run: {count}\n");
}

/// Runs each command several times and returns the shortest time of each.
fn measure(lines: &[String], rounds: usize) -> Result<Vec<Duration>, String> {
    let mut minima = vec![Duration::MAX; lines.len()];
    for _ in 0..rounds {
        for (line, minimum) in lines.iter().zip(&mut minima) {
            let mut command = command(line);
            command.stdout(Stdio::null()).stderr(Stdio::null());
            let start = Instant::now();
            let status = command.status().map_err(|error| format!("{line}: {error}"))?;
            *minimum = (*minimum).min(start.elapsed());
            if !status.success() {
                return Err(format!("{line}: {status}"));
            }
        }
    }
    Ok(minima)
}
