//! `rqchart shell`: rqlite's shell in a running cluster.

use clap::Args;

use crate::failure::Failure;
use crate::live::ClusterArgs;
use crate::verdict::Verdict;

/// The shell runs in the leader's pod, with its certificates. Without --user, it logs in as the user of the release's Secret who has the most permissions.
#[derive(Debug, Args)]
#[command(after_help = "The exit code is 0 also after a statement has failed.")]
pub(crate) struct ShellArgs {
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &ShellArgs) -> Result<Verdict, Failure> {
    args.cluster.run_on_release(async |release| {
        let shell = release.prepare_shell().await?;
        let terminal = RawTerminal::enter();
        shell.run(tokio::io::stdin(), tokio::io::stdout(), terminal.as_ref().map(|terminal| terminal.size)).await?;
        Ok(Verdict::Fine)
    })
}

/// A terminal that passes each key on at once, until this is dropped.
struct RawTerminal {
    size: (u16, u16),
    #[cfg(unix)]
    before: rustix::termios::Termios,
}

#[cfg(unix)]
impl RawTerminal {
    /// Returns `None` unless the input and the output are a terminal.
    fn enter() -> Option<Self> {
        use rustix::termios::{OptionalActions, tcgetattr, tcgetwinsize, tcsetattr};
        let (before, size) = (tcgetattr(std::io::stdin()).ok()?, tcgetwinsize(std::io::stdout()).ok()?);
        let mut raw = before.clone();
        raw.make_raw();
        tcsetattr(std::io::stdin(), OptionalActions::Now, &raw).ok()?;
        Some(Self { size: (size.ws_col, size.ws_row), before })
    }
}

#[cfg(unix)]
impl Drop for RawTerminal {
    fn drop(&mut self) {
        _ = rustix::termios::tcsetattr(std::io::stdin(), rustix::termios::OptionalActions::Now, &self.before);
    }
}

/// Elsewhere the shell gets whole lines.
#[cfg(not(unix))]
impl RawTerminal {
    fn enter() -> Option<Self> {
        None
    }
}
