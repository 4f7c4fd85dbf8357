//! `cargo xtask test`: installs what the tests need, runs all checks and tests, and counts.
//!
//! A failed check does not stop the others. A test that cannot run here says why and counts as skipped.

use std::env;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};
use std::thread;

use crate::command::{Program, build, command, exists, run, run_command, target_dir};
use crate::summary::Summary;
use crate::{setup, web};

/// Runs everything.
///
/// # Errors
/// When a check or test failed.
pub(crate) fn run_all() -> Result<(), String> {
    if let Err(message) = setup::install() {
        eprintln!("{message}");
    }
    let mut tests = Tests::default();
    thread::scope(|scope| {
        // Compiling the page's engine takes minutes, and mostly one core. So it starts first and runs beside the other tests.
        let engine = scope.spawn(web::build_engine);
        tests.check("the code is formatted", run("cargo fmt --all --check"));
        tests.check("clippy finds nothing", run("cargo clippy --workspace --all-targets --quiet -- -Dwarnings"));
        let line = "cargo doc --no-deps -p rqchart -p rqchart-core";
        let docs = run_command(line, command(line).env("RUSTDOCFLAGS", "-Dwarnings"));
        tests.check("the libraries' docs have no warnings", docs);
        tests.cargo_test();
        if tests.check("the page's engine is built", engine.join().expect("it returns its errors")) {
            tests.page();
        }
    });
    println!("\n{}", tests.summary);
    if tests.summary.failed == 0 { Ok(()) } else { Err("some tests failed".to_owned()) }
}

#[derive(Debug, Default)]
struct Tests {
    summary: Summary,
}

impl Tests {
    /// Counts a check as one test, and returns whether it passed.
    fn check(&mut self, name: &str, result: Result<(), String>) -> bool {
        let passed = result.is_ok();
        match result {
            Ok(()) => println!("ok: {name}"),
            Err(message) => println!("FAILED: {name}: {message}"),
        }
        self.summary.count(passed);
        passed
    }

    fn cargo_test(&mut self) {
        // Tests whose harness cannot report a skipped test write the reason here, one a line.
        let reasons = target_dir().join("skipped.txt");
        let _ = fs::remove_file(&reasons);
        let line = "cargo test --workspace --no-fail-fast";
        let mut cargo = command(line);
        if env::var_os("RCLONE").is_none() && setup::rclone().exists() {
            cargo.env("RCLONE", setup::rclone());
        }
        self.read_lines(line, cargo.env("RQCHART_SKIPPED", &reasons), |summary, line| {
            if !summary.read_cargo(line) {
                println!("{line}");
            }
        });
        for reason in fs::read_to_string(reasons).unwrap_or_default().lines() {
            self.summary.skip_instead_of_pass(reason);
        }
    }

    /// Compares the page's engine with the program, builds the page, and tests it in a browser.
    fn page(&mut self) {
        if !exists("node") || !exists("npm") {
            return self.summary.skip("page test", "node or npm is not on PATH");
        }
        let compare = |test: &str| {
            let rqchart = build(Program::Rqchart)?;
            run(&format!("node tests/wasm/{test}.mjs {}", rqchart.display()))
        };
        self.check("the engine gives the same bytes as the program", compare("same_bytes"));
        self.check("it simulates and plans as the program does", compare("ahead"));
        let is_built = self.check("the page is built", web::build_page());
        self.check("downloads are within their budgets", run("node tests/wasm/sizes.mjs"));
        if !is_built {
            return;
        }
        self.check("the page's types fit", run("npm --prefix web run check"));
        // Once more: now there is a page to embed.
        self.check("the program embeds the page", build(Program::Rqchart).map(drop));
        let line = "npm --prefix web test";
        self.read_lines(line, &mut command(line), |summary, line| {
            println!("{line}");
            summary.read_node(line);
        });
    }

    /// Runs a test command and reads its standard output. Counts a failure if the command fails without a failed test,
    /// for example because it doesn't compile.
    fn read_lines(&mut self, line: &str, command: &mut Command, read: impl Fn(&mut Summary, &str)) {
        eprintln!("$ {line}");
        let failed_before = self.summary.failed;
        let status = command.stdout(Stdio::piped()).spawn().and_then(|mut child| {
            let output = BufReader::new(child.stdout.take().expect("it is piped"));
            output.lines().map_while(Result::ok).for_each(|line| read(&mut self.summary, &line));
            child.wait()
        });
        if !status.is_ok_and(|status| status.success()) && self.summary.failed == failed_before {
            self.check(line, Err("see above".to_owned()));
        }
    }
}
