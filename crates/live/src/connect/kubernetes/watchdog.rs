//! Ends the processes of a command in a pod when rqchart no longer waits for them.
//!
//! A container runtime lets a command go on after its connection has ended. Nobody reads its output then, so it can block for good, and
//! keep rqlited's lock for snapshots.
//!
//! Each process of a command inherits a variable with the command's id. A watchdog in the pod reads heartbeats from its input, which are
//! empty lines. At the end of that input, or after a minute without a line, it sends SIGTERM to all processes with the id. Any other
//! line dismisses it. A script that must not stop halfway ignores SIGTERM.

use std::hash::{BuildHasher as _, RandomState};

const SCRIPT: &str = include_str!("watchdog.sh");
/// The name of each script. `env.sh` finds the other scripts beside it.
const SCRIPT_NAME: &str = "/etc/rqlite/x";
/// The line that dismisses a watchdog.
pub(super) const DISMISSAL: &[u8] = b"done\n";

/// Makes the command lines for one command.
pub(super) struct Watchdog {
    id: String,
}

impl Watchdog {
    pub(super) fn new() -> Self {
        Self { id: format!("{:016x}", RandomState::new().hash_one(())) }
    }

    /// Returns the command that runs a script without input, together with its watchdog.
    ///
    /// Unless `end_marker` is empty, the command prints it after the script's output, and waits for the [`DISMISSAL`].
    pub(super) fn around(&self, script: &str, arguments: &[&str], end_marker: &str) -> Vec<String> {
        self.with_id(SCRIPT, &[&["run", &self.id, end_marker, script], arguments].concat())
    }

    /// Returns the command that runs a script with input. It needs the command [`beside`](Self::beside).
    pub(super) fn with_id(&self, script: &str, arguments: &[&str]) -> Vec<String> {
        let variable = format!("RQCHART_COMMAND={}", self.id);
        [&["env", &variable, "sh", "-c", script, SCRIPT_NAME], arguments].concat().into_iter().map(Into::into).collect()
    }

    /// Returns the command that only watches.
    pub(super) fn beside(&self) -> Vec<String> {
        ["sh", "-c", SCRIPT, SCRIPT_NAME, "watch", &self.id].map(Into::into).into()
    }
}

#[cfg(test)]
#[cfg(target_os = "linux")]
#[expect(clippy::disallowed_methods, reason = "these tests look at processes")]
mod tests {
    use std::io::{Read as _, Write as _};
    use std::process::{Child, Command, Stdio};
    use std::sync::LazyLock;
    use std::time::Duration;

    use tempfile::TempDir;

    use super::*;

    /// Runs a command with the applets of `busybox`, as a pod does, if that is installed.
    fn start(words: &[String]) -> Child {
        static APPLETS: LazyLock<Option<TempDir>> = LazyLock::new(|| {
            let folder = tempfile::tempdir().unwrap();
            let installed = Command::new("busybox").args(["--install", "-s"]).arg(folder.path()).status();
            installed.is_ok_and(|status| status.success()).then_some(folder)
        });
        let mut command = Command::new(&words[0]);
        command.envs(APPLETS.as_ref().map(|folder| ("PATH", folder.path())));
        command.args(&words[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap()
    }

    fn read_start(command: &mut Child, count: usize) -> String {
        let mut bytes = vec![0; count];
        command.stdout.as_mut().unwrap().read_exact(&mut bytes).unwrap();
        String::from_utf8(bytes).unwrap()
    }

    fn processes(watchdog: &Watchdog) -> usize {
        let entries = std::fs::read_dir("/proc").unwrap().flatten();
        let environments = entries.filter_map(|entry| std::fs::read(entry.path().join("environ")).ok());
        environments.filter(|it| String::from_utf8_lossy(it).contains(&watchdog.id)).count()
    }

    /// Waits for a command whose output stays open, and that nobody reads.
    fn assert_ends(watchdog: &Watchdog, command: &mut Child) {
        for _ in 0..600 {
            if command.try_wait().unwrap().is_some() && processes(watchdog) == 0 {
                return;
            }
            std::thread::sleep(Duration::from_millis(100));
        }
        command.kill().unwrap();
        panic!("the command goes on");
    }

    #[test]
    fn a_script_keeps_its_arguments_its_output_and_its_exit_code() {
        for marker in ["", "end"] {
            let watchdog = Watchdog::new();
            let mut command =
                start(&watchdog.around("set -e; cat; printf %s \"$0$2\"; (exit 3); echo # no", &["", "a b"], marker));
            let expected = format!("{SCRIPT_NAME}a b{marker}");
            assert_eq!(read_start(&mut command, expected.len()), expected);
            if !marker.is_empty() {
                command.stdin.as_mut().unwrap().write_all(&[b"\n", DISMISSAL].concat()).unwrap();
            }
            assert_ends(&watchdog, &mut command);
            assert_eq!(command.wait().unwrap().code(), Some(3));
        }
    }

    #[test]
    fn a_script_whose_output_is_blocked_ends_with_its_input() {
        let watchdog = Watchdog::new();
        let mut command = start(&watchdog.around("yes | cat; yes", &[], "end"));
        assert_eq!(read_start(&mut command, 2), "y\n");
        drop(command.stdin.take());
        assert_ends(&watchdog, &mut command);
    }

    #[test]
    fn a_watchdog_beside_a_command_ends_only_that_one() {
        let watchdogs = [Watchdog::new(), Watchdog::new()];
        let mut commands = watchdogs.each_ref().map(|it| start(&it.with_id("exec yes", &[])));
        for command in &mut commands {
            read_start(command, 1);
        }
        for (index, watchdog) in watchdogs.iter().enumerate() {
            assert_eq!(processes(watchdog), 1);
            start(&watchdog.beside()).wait().unwrap(); // this closes its input
            assert_ends(watchdog, &mut commands[index]);
        }
    }

    #[test]
    fn a_script_that_ignores_the_signal_runs_to_its_end() {
        let watchdog = Watchdog::new();
        let mut command = start(&watchdog.around("trap '' TERM; printf a; sleep 2 && printf b", &[], ""));
        assert_eq!(read_start(&mut command, 1), "a");
        drop(command.stdin.take());
        assert_eq!(read_start(&mut command, 1), "b");
        assert_ends(&watchdog, &mut command);
    }
}
