//! Puts the whole test program into namespaces of its own.
//!
//! The program starts itself again as process 1 of these namespaces. All bridges, mounts, files and processes of the drills are in
//! them, and the kernel removes them when the program ends in any way.

use std::env;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, ExitCode};

use crate::drill::cluster::{Failure, Outcome};

/// Set for the program inside the namespaces.
const INSIDE: &str = "RQCHART_DRILLS_INSIDE";

/// The folder for all files of the drills. It is in memory, and only visible inside.
pub(super) const ROOT: &str = "/run/rqchart-drills";

/// Runs the program again inside the namespaces and returns its exit code. Returns `None` if this program is inside already.
///
/// # Errors
/// When the namespaces cannot be made.
pub(super) fn enter() -> Outcome<Option<ExitCode>> {
    if env::var_os(INSIDE).is_some() { prepare().map(|()| None) } else { run_inside().map(Some) }
}

/// Runs this program inside and waits for it.
fn run_inside() -> Outcome<ExitCode> {
    // Ctrl-C only ends this process: unshare ignores SIGINT, and process 1 of a namespace ignores all signals without a handler.
    // `--pdeathsig` and `--kill-child` then end the others.
    let status = Command::new("setpriv")
        .args([
            "--pdeathsig",
            "KILL",
            "unshare",
            "--net",
            "--mount",
            "--pid",
            "--ipc",
            "--uts",
            "--fork",
            "--kill-child",
        ])
        .arg("--mount-proc")
        .arg(env::current_exe()?)
        .args(env::args_os().skip(1))
        .env(INSIDE, "1")
        .status()?;
    let code = status.code().unwrap_or_else(|| 128 + status.signal().unwrap_or_default());
    Ok(ExitCode::from(u8::try_from(code).unwrap_or(1)))
}

/// Prepares the namespaces: an empty `/run` for `ip netns` and the drills' files, and the loopback device.
fn prepare() -> Outcome {
    if std::process::id() != 1 {
        return Err(Failure::new(format!("unset {INSIDE}: this program is not inside the drills' namespaces")));
    }
    must(Command::new("mount").args(["-t", "tmpfs", "-o", "mode=755", "drills", "/run"]))?;
    must(Command::new("ip").args(["link", "set", "lo", "up"]))?;
    std::fs::create_dir(ROOT)?;
    Ok(())
}

/// Runs a command that must succeed.
pub(super) fn must(command: &mut Command) -> Outcome {
    let output = command.output()?;
    if output.status.success() {
        return Ok(());
    }
    Err(Failure::new(String::from_utf8_lossy(&output.stderr).trim()).context(format!("{command:?}")))
}
