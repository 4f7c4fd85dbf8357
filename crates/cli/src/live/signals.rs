//! Ends work when a signal arrives, so that the command can still clean up.

use tokio::signal;

use crate::failure::Failure;

/// Drops the work on Ctrl-C, when a CI job is cancelled, or when the terminal closes.
pub(crate) async fn until_interrupted<T>(work: impl Future<Output = T>) -> Result<T, Failure> {
    #[cfg(unix)]
    let ended = unix::terminated_or_hung_up();
    #[cfg(not(unix))]
    let ended = std::future::pending::<()>();
    tokio::select! {
        biased; // the handlers must be there before the work begins
        Ok(()) = signal::ctrl_c() => {}
        () = ended => {}
        result = Box::pin(work) => return Ok(result),
    }
    Err(Failure::new("interrupted"))
}

#[cfg(unix)]
mod unix {
    use std::process::Command;
    use std::sync::atomic::{AtomicBool, Ordering};

    use tokio::signal::unix::{SignalKind, signal};

    /// Both the kernel and the shell can send SIGHUP for one terminal. The second signal must not end the cleanup.
    static HAS_HUNG_UP: AtomicBool = AtomicBool::new(false);

    pub(super) async fn terminated_or_hung_up() {
        let receive = async |kind| signal(kind).ok()?.recv().await;
        let ends_on_hangup = !HAS_HUNG_UP.load(Ordering::Relaxed) && !ignores_hangup();
        tokio::select! {
            Some(()) = receive(SignalKind::terminate()) => {}
            Some(()) = receive(SignalKind::hangup()), if ends_on_hangup => HAS_HUNG_UP.store(true, Ordering::Relaxed),
            else => std::future::pending().await,
        }
    }

    /// Whether the process ignores SIGHUP, as under `nohup`. A handler would end that. Asking `sigaction` needs unsafe code.
    fn ignores_hangup() -> bool {
        let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
        let ignored =
            status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
        // Only Linux has that line. Elsewhere, a child shows it: it inherits the ignored signals, and survives.
        let child_survives =
            || Command::new("/bin/sh").args(["-c", "kill -HUP $$"]).status().is_ok_and(|it| it.success());
        ignored.map_or_else(child_survives, |signals| signals & 1 != 0)
    }
}
