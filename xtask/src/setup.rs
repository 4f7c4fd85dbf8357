//! `cargo xtask setup`: installs what the tests need, where that is possible.
//!
//! It only installs what is missing. A test whose program is still missing afterwards is skipped and says so.

pub(crate) mod tools;

use std::env;
use std::io::{self, IsTerminal as _};
use std::path::Path;

use crate::command::{command, exists, output, run};

/// Chromium without windows, which the page's tests use.
const CHROMIUM: &str = "chromium-headless-shell";

/// Programs that the drills need besides rqlited, with the Debian package of each.
const DRILL_PROGRAMS: &[(&str, &str)] =
    &[("busybox", "busybox-static"), ("ip", "iproute2"), ("nft", "nftables"), ("setpriv", "util-linux")];

/// Programs that the other tests need, with the Debian package of each.
const PROGRAMS: &[(&str, &str)] = &[("shellcheck", "shellcheck"), ("strace", "strace"), (CHROMIUM, CHROMIUM)];

/// The platform of the page's engine.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";

/// Debian's packages for compiling to wasm without rustup. Its rustc has no standard library for wasm, but brings the sources.
const DEBIAN_WASM: [&str; 4] = ["rustc-web", "cargo-web", "rust-web-src", "lld-19"];

/// Installs everything that is missing. What cannot be installed does not stop the rest.
///
/// # Errors
/// When something could not be installed.
pub(crate) fn install() -> Result<(), String> {
    // Debian's rclone is enough for all tests but one.
    let rclone: &[_] = if exists("micromamba") { &[] } else { &[("rclone", "rclone")] };
    let programs = install_programs(&[DRILL_PROGRAMS, PROGRAMS, rclone].concat());
    all([programs, tools::install(), install_python_modules(), install_s3_server(), install_wasm_target()])
}

/// Installs only what drills with processes need.
pub(crate) fn install_for_drills() -> Result<(), String> {
    install_programs(DRILL_PROGRAMS)
}

/// Joins the errors of several installations.
fn all(results: impl IntoIterator<Item = Result<(), String>>) -> Result<(), String> {
    let failures: Vec<_> = results.into_iter().filter_map(Result::err).collect();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n")) }
}

/// Installs the Debian package of each program that is missing.
pub(crate) fn install_programs(programs: &[(&str, &str)]) -> Result<(), String> {
    // Browser tests can use another Chromium than Debian's.
    let has = |program| exists(program) || (program == CHROMIUM && env::var_os("CHROMIUM").is_some());
    let missing: Vec<_> = programs.iter().filter(|(program, _)| !has(program)).map(|(_, package)| *package).collect();
    apt_install(&missing)
}

/// Tests compare with PyYAML, which reads YAML 1.1 as many tools do. The page's snippet for Python uses requests.
fn install_python_modules() -> Result<(), String> {
    if !exists("python3") || output(command("python3").args(["-c", "import requests, yaml"])).is_ok() {
        return Ok(());
    }
    run_if_allowed("python3 -m pip install --quiet pyyaml requests")
}

/// Installs an S3 server for the tests of backups. Ubuntu's Python accepts programs only from pipx.
fn install_s3_server() -> Result<(), String> {
    match (exists("moto_server"), exists("pipx"), exists("python3")) {
        (false, true, _) => run_if_allowed("pipx install moto[server]"),
        (false, false, true) => run_if_allowed("python3 -m pip install --quiet moto[server]"),
        _ => Ok(()),
    }
}

/// Makes rustc able to compile for browsers.
pub(crate) fn install_wasm_target() -> Result<(), String> {
    if has_target(WASM) {
        return Ok(());
    }
    if exists("rustup") && run(&format!("rustup target add {WASM}")).is_ok() {
        return Ok(());
    }
    if exists("wasm-ld-19") { Ok(()) } else { apt_install(&DEBIAN_WASM) }
}

/// Makes rustc able to compile for a platform.
pub(crate) fn install_target(target: &str) -> Result<(), String> {
    if has_target(target) { Ok(()) } else { run(&format!("rustup target add {target}")) }
}

/// Whether rustc has a standard library for a platform.
pub(crate) fn has_target(target: &str) -> bool {
    let folder = output(&mut command(&format!("rustc --print target-libdir --target {target}")));
    folder.is_ok_and(|folder| Path::new(folder.trim()).is_dir())
}

/// Installs Debian packages one by one, so that a missing package doesn't stop the others.
pub(crate) fn apt_install(packages: &[&str]) -> Result<(), String> {
    if packages.is_empty() {
        return Ok(());
    }
    if !exists("apt-get") {
        return Err(format!("install these with your package manager (names of Debian): {}", packages.join(" ")));
    }
    ask(&format!("as root: apt-get install {}", packages.join(" ")))?;
    apt_get("update -qq")?;
    all(packages.iter().map(|package| apt_get(&format!("install -y -qq {package}"))))
}

fn run_if_allowed(line: &str) -> Result<(), String> {
    ask(line).and_then(|()| run(line))
}

/// Says what will change this machine. In a terminal, the user must agree.
fn ask(action: &str) -> Result<(), String> {
    eprintln!("Something is missing, so this will run {action}");
    if !io::stdin().is_terminal() {
        return Ok(());
    }
    eprint!("Go on? [y/N] ");
    let is_allowed = io::stdin().lines().next().is_some_and(|line| line.is_ok_and(|it| it.starts_with(['y', 'Y'])));
    if is_allowed { Ok(()) } else { Err(format!("didn't run {action}")) }
}

/// Runs `apt-get` as root.
fn apt_get(arguments: &str) -> Result<(), String> {
    let is_root = output(&mut command("id -u")).is_ok_and(|id| id.trim() == "0");
    let sudo = if is_root || !exists("sudo") { "" } else { "sudo " };
    run(&format!("{sudo}apt-get {arguments}"))
}
