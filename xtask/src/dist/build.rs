//! Compiles the released program for a platform.
//!
//! For Linux it is linked statically: the dynamic linker would take a quarter of a short run. `cargo build --release` links
//! dynamically, because not every machine has the static C library.

use std::path::PathBuf;
use std::process::Stdio;

use crate::command::{command, exists, output, root};
use crate::setup::{apt_install, install_target};

/// Cargo's target folder for these builds, whose flags differ from those of all others.
const FOLDER: &str = "target/static";
/// No dynamic linking and no relocation when the program starts.
const LINUX: [&str; 2] = ["-Ctarget-feature=+crt-static", "-Crelocation-model=static"];
/// Users need not install Microsoft's runtime library.
const WINDOWS: [&str; 1] = ["-Ctarget-feature=+crt-static"];

/// Returns Rust's name of this machine's platform.
pub(super) fn host() -> Result<String, String> {
    let version = output(&mut command("rustc -vV"))?;
    let host = version.lines().find_map(|line| line.strip_prefix("host: "));
    host.map(str::to_owned).ok_or_else(|| "`rustc -vV` shows no host".to_owned())
}

/// Builds the program for a platform, and returns its path.
pub(super) fn build_for(target: &str) -> Result<PathBuf, String> {
    install_target(target)?;
    let folder = root().join(FOLDER);
    let line = format!("cargo build --quiet --locked --profile dist -p rqchart-cli --target {target} --target-dir");
    let mut build = command(&line);
    build.arg(&folder).stderr(Stdio::inherit());
    let platform: &[&str] = match () {
        () if is_linux(target) => &LINUX,
        () if target.ends_with("-msvc") => &WINDOWS,
        () => &[],
    };
    let remap = remap_dependencies()?;
    let flags = [platform, &[&remap]].concat();
    build.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f")); // cargo's separator: paths may have spaces
    if is_linux(target) && processor(target) != processor(&host()?) {
        let variable = format!("CARGO_TARGET_{}_LINKER", target.to_uppercase().replace('-', "_"));
        build.env(variable, install_linker(target)?);
    }
    output(&mut build)?;
    let program = if target.contains("-windows-") { "rqchart.exe" } else { "rqchart" };
    Ok(folder.join(target).join("dist").join(program))
}

fn is_linux(target: &str) -> bool {
    target.contains("-linux-")
}

fn processor(target: &str) -> &str {
    target.split('-').next().unwrap_or_default()
}

/// Returns a flag that shortens the paths of dependencies. The program contains them for messages of panics, and should be the
/// same wherever it was built.
fn remap_dependencies() -> Result<String, String> {
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo"))).ok_or("there is no home folder")?;
    Ok(format!("--remap-path-prefix={}=dependencies", home.join("registry/src").display()))
}

/// Returns the linker for another processor than this machine's; installs it if needed.
fn install_linker(target: &str) -> Result<String, String> {
    let linker = format!("{}-linux-gnu-gcc", processor(target));
    if !exists(&linker) {
        apt_install(&[&format!("gcc-{}-linux-gnu", processor(target).replace('_', "-"))])?;
    }
    Ok(linker)
}
