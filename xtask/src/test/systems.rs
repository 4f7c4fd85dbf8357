//! `cargo xtask systems`: compiles for ARM64 Linux, Windows and macOS, and runs the program in QEMU and Wine.
//!
//! It needs x86-64 Linux. The programs that run are built without the feature `live`, which has C code.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::session::Session;
use super::{CARGO_TEST, print_failure, take_flag};
use crate::command::{command, exists, output, root, run_command, target_dir};
use crate::setup::{install_programs, install_target};

const ARM64: &str = "aarch64-unknown-linux-gnu";
const WINDOWS: &str = "x86_64-pc-windows-msvc";
const MACOS: &str = "aarch64-apple-darwin";

const ARM64_GCC: &str = "aarch64-linux-gnu-gcc";
const MINGW_GCC: &str = "x86_64-w64-mingw32-gcc";

/// The folder of the files that belong to this module.
const FILES: &str = "xtask/src/test/systems";

/// The tests of one system.
type System = fn(&mut Session) -> Result<(), String>;

const SYSTEMS: [(&str, System); 3] = [("arm64", arm64), ("windows", windows), ("macos", macos)];

/// Runs `cargo xtask systems` with its options.
///
/// # Errors
/// When a check or test failed, or none could run.
pub(crate) fn systems(options: &[&str]) -> Result<(), String> {
    let mut names = options.to_vec();
    let mut session = Session::new(take_flag(&mut names, "--strict"));
    if !names.iter().all(|name| SYSTEMS.iter().any(|(known, _)| known == name)) {
        return Err("usage: cargo xtask systems [--strict] [arm64] [windows] [macos]".to_owned());
    }
    for (name, test) in SYSTEMS.into_iter().filter(|(name, _)| names.is_empty() || names.contains(name)) {
        if let Err(reason) = test(&mut session) {
            session.skip(&format!("system on {name}"), &reason);
        }
    }
    session.finish()
}

fn arm64(session: &mut Session) -> Result<(), String> {
    let target = Target::install(ARM64)?;
    require(&[(ARM64_GCC, "gcc-aarch64-linux-gnu"), ("qemu-aarch64", "qemu-user")])?;
    if let Some(program) = target.build(session, || Ok(vec![format!("-Clinker={ARM64_GCC}")])) {
        compare(session, "qemu-aarch64", &program, &[("QEMU_LD_PREFIX", "/usr/aarch64-linux-gnu".as_ref())]);
    }
    Ok(())
}

fn windows(session: &mut Session) -> Result<(), String> {
    let target = Target::install(WINDOWS)?;
    // The release workflow also runs `xtask` and `release` on Windows.
    target.check(session, "-p rqchart-cli -p xtask -p release");

    require(&[(MINGW_GCC, "gcc-mingw-w64-x86-64-win32"), ("wine", "wine")])?;
    if let Some(program) = target.build(session, prepare_mingw) {
        let (prefix, libraries) = (folder().join("wine"), format!("Z:{}", folder().join("mingw").display()));
        let variables = [
            ("WINEPREFIX", prefix.as_os_str()),
            ("WINEPATH", libraries.as_ref()),
            ("WINEDEBUG", "-all".as_ref()),
            // No downloads of Mono and Gecko, and no entries in the user's menus.
            ("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=".as_ref()),
        ];
        compare(session, "wine", &program.with_extension("exe"), &variables);
    }
    Ok(())
}

fn macos(session: &mut Session) -> Result<(), String> {
    Target::install(MACOS)?.check(session, "--workspace --all-targets");
    Ok(())
}

/// Compares the results of a program with the golden files. `runner` starts the program.
fn compare(session: &mut Session, runner: &str, program: &Path, variables: &[(&str, &OsStr)]) {
    let variables = [&[("RQCHART_RUNNER", runner.as_ref()), ("RQCHART", program.as_os_str())], variables].concat();
    if session.cargo_test(&format!("{CARGO_TEST} --test render -- --ignored systems::"), &variables) == 0 {
        session.check(runner, || Err("no test ran".to_owned()));
    }
}

/// Installs programs from their Debian packages. The error names a program that is still missing.
fn require(programs: &[(&str, &str)]) -> Result<(), String> {
    print_failure(install_programs(programs));
    let missing = programs.iter().find(|(program, _)| !exists(program));
    missing.map_or(Ok(()), |(program, _)| Err(format!("{program} is not on PATH")))
}

fn folder() -> PathBuf {
    root().join(target_dir()).join("systems")
}

/// A platform whose standard library is installed.
#[derive(Clone, Copy)]
struct Target(&'static str);

impl Target {
    fn install(name: &'static str) -> Result<Self, String> {
        if (env::consts::OS, env::consts::ARCH) != ("linux", "x86_64") {
            return Err("this machine is not x86-64 Linux".to_owned());
        }
        install_target(name).map(|()| Self(name))
    }

    /// Runs `cargo check` with the default features. The C code of dependencies isn't compiled.
    fn check(self, session: &mut Session, packages: &str) {
        let (line, mut cargo) = self.cargo(&format!("check --keep-going {packages}"));
        let no_compiler = root().join(FILES).join("no-compiler.sh");
        cargo.envs(["TARGET_CC", "TARGET_CXX", "TARGET_AR"].map(|name| (name, &no_compiler)));
        session.check(&format!("the code checks for {}", self.0), || run_command(&line, &mut cargo));
    }

    /// Builds the program without `live`, and returns its path without `.exe`. `linker` returns the flags of rustc for linking.
    fn build(self, session: &mut Session, linker: impl FnOnce() -> Result<Vec<String>, String>) -> Option<PathBuf> {
        let (line, mut cargo) = self.cargo("rustc -p rqchart-cli --bin rqchart --no-default-features");
        let name = format!("the CLI builds for {}", self.0);
        let is_built = session.check(&name, || run_command(&line, cargo.arg("--").args(linker()?)));
        is_built.then(|| folder().join(self.0).join("systems/rqchart"))
    }

    /// Returns a command for this platform, and its line for the log. Warnings are errors.
    fn cargo(self, arguments: &str) -> (String, Command) {
        let line = format!("cargo {arguments} --quiet --locked --profile systems --target {}", self.0);
        let mut cargo = command(&line);
        cargo.env("CARGO_TARGET_DIR", folder()).env("CARGO_ENCODED_RUSTFLAGS", "-Dwarnings");
        (line, cargo)
    }
}

/// Fills the folder `mingw` with libraries that replace Microsoft's SDK, and with one that Wine lacks. Returns the flags for rustc.
///
/// The target is `msvc`, as in the release.
fn prepare_mingw() -> Result<Vec<String>, String> {
    let libraries = folder().join("mingw");
    fs::create_dir_all(&libraries).map_err(|error| format!("{}: {error}", libraries.display()))?;
    let copy = |from: &str, to: &str| {
        let from = output(&mut command(&format!("{MINGW_GCC} -print-file-name={from}")))?;
        fs::copy(from.trim(), libraries.join(to)).map_err(|error| format!("{}: {error}", from.trim()))
    };
    // rustc names the first libraries itself.
    let runtime = ["mingw32", "mingwex", "msvcrt", "gcc"];
    for name in
        ["advapi32", "dbghelp", "kernel32", "ntdll", "synchronization", "userenv", "ws2_32"].iter().chain(&runtime)
    {
        copy(&format!("lib{name}.a"), &format!("{name}.lib"))?;
    }
    copy("crt2.o", "crt2.o")?;
    let compile = |flag: &str, from: &str, to: &str| {
        output(command(&format!("{MINGW_GCC} {flag} {FILES}/{from} -o")).arg(libraries.join(to)))
    };
    compile("-c", "runtime.c", "runtime.o")?;
    compile("-shared", "bcryptprimitives.c", "bcryptprimitives.dll")?;
    Ok(vec![
        "-Clinker=rust-lld".to_owned(),
        format!("-Lnative={}", libraries.display()),
        format!("-Clink-args=-lldmingw crt2.o runtime.o {}.lib", runtime.join(".lib ")),
        "-Clink-args=/alternatename:__chkstk=___chkstk_ms /alternatename:__image_base__=__ImageBase".to_owned(),
    ])
}
