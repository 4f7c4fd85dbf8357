//! `cargo xtask setup`: installs what the tests need, where that is possible.
//!
//! It only installs what is missing. A test whose program is still missing afterwards is skipped and says so.

use std::env;
use std::path::{Path, PathBuf};

use crate::command::{command, exists, output, run, run_command, target_dir};

/// Chromium without windows, which the page's tests use.
const CHROMIUM: &str = "chromium-headless-shell";

/// Programs that tests use, with the Debian package of each.
const PROGRAMS: &[(&str, &str)] = &[
    ("shellcheck", "shellcheck"),
    ("busybox", "busybox-static"),
    ("rclone", "rclone"),
    ("ip", "iproute2"),
    ("nft", "nftables"),
    ("strace", "strace"),
    ("setpriv", "util-linux"),
    (CHROMIUM, CHROMIUM),
];

/// The platform of the page's engine.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";

/// Debian's packages for compiling to wasm without rustup. Its rustc has no standard library for wasm, but brings the sources.
const DEBIAN_WASM: [&str; 4] = ["rustc-web", "cargo-web", "rust-web-src", "lld-19"];

/// Installs everything that is missing. What cannot be installed does not stop the rest.
///
/// # Errors
/// When something could not be installed.
pub(crate) fn install() -> Result<(), String> {
    let failures: Vec<_> =
        [install_programs(), install_rclone(), install_python_yaml(), install_s3_server(), install_wasm_target()]
            .into_iter()
            .filter_map(Result::err)
            .collect();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n")) }
}

fn install_programs() -> Result<(), String> {
    // Browser tests can use another Chromium than Debian's.
    let has = |program| exists(program) || (program == CHROMIUM && env::var_os("CHROMIUM").is_some());
    let missing: Vec<_> = PROGRAMS.iter().filter(|(program, _)| !has(program)).map(|(_, package)| *package).collect();
    apt_install(&missing)
}

/// Returns the place of an rclone that is as new as the one in the chart's image. Debian's sends other requests to stores.
pub(crate) fn rclone() -> PathBuf {
    target_dir().join("tools/bin/rclone")
}

fn install_rclone() -> Result<(), String> {
    if rclone().exists() || env::var_os("RCLONE").is_some() || !exists("micromamba") {
        return Ok(());
    }
    let line = "micromamba create --yes --quiet --channel conda-forge rclone>=1.72";
    run_command(line, command(line).arg("--prefix").arg(target_dir().join("tools")))
}

/// Tests compare with PyYAML, which reads YAML 1.1 as many tools do.
fn install_python_yaml() -> Result<(), String> {
    if !exists("python3") || output(command("python3").args(["-c", "import yaml"])).is_ok() {
        return Ok(());
    }
    run("python3 -m pip install --quiet pyyaml")
}

/// Installs an S3 server for the tests of backups. Ubuntu's Python accepts programs only from pipx.
fn install_s3_server() -> Result<(), String> {
    match (exists("moto_server"), exists("pipx"), exists("python3")) {
        (false, true, _) => run("pipx install moto[server]"),
        (false, false, true) => run("python3 -m pip install --quiet moto[server]"),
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
    let is_root = output(&mut command("id -u")).is_ok_and(|id| id.trim() == "0");
    let apt_get = if is_root || !exists("sudo") { "apt-get" } else { "sudo apt-get" };
    run(&format!("{apt_get} update -qq"))?;
    let install = |package: &&str| run(&format!("{apt_get} install -y -qq {package}"));
    let failures: Vec<_> = packages.iter().map(install).filter_map(Result::err).collect();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n")) }
}
