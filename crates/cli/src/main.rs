//! The CLI `rqchart`: reads arguments and files, calls the library, prints the result.
//!
//! A module uses only those in the lines below its own:
//!
//! 1. [`cli`] parses the command line and chooses one of the [`commands`].
//! 2. [`review`] compares all releases of two commits.
//! 3. [`fleet`] handles many releases; [`plan`] reads the two sides of a change; `live` works with a running release.
//! 4. [`release`] turns flags and files into a release, and renders it.
//! 5. [`input`] reads; [`output`] writes results; [`render`] limits and spreads the work.
//! 6. [`flags`] has the flags that commands share; `runtime` runs futures.
//! 7. [`report`] prints findings; [`ids`] explains their ids.
//! 8. [`verdict`] and [`failure`] decide the exit code.

#![expect(clippy::disallowed_methods, reason = "this is the crate that touches files")]

mod cli;
mod commands;
mod failure;
mod flags;
mod fleet;
mod ids;
mod input;
#[cfg(feature = "live")]
mod live;
mod output;
mod page;
mod plan;
mod release;
mod render;
mod report;
mod review;
#[cfg(feature = "live")]
mod runtime;
mod verdict;

use std::process::ExitCode;

use cli::Cli;
use verdict::Verdict;

fn main() -> ExitCode {
    let result = match Cli::from_arguments() {
        Ok(Ok(cli)) => cli.run(),
        Ok(Err(error)) if error.use_stderr() => {
            report::lines(&error.to_string());
            return ExitCode::from(2);
        }
        Ok(Err(help)) => output::print_prose(&help.to_string()).map(|()| Verdict::Fine),
        Err(failure) => Err(failure),
    };
    match result {
        Ok(Verdict::Fine) => ExitCode::SUCCESS,
        Ok(Verdict::Findings) => ExitCode::from(1),
        Ok(Verdict::NeedsSteps) => ExitCode::from(3),
        Ok(Verdict::Dangerous) => ExitCode::from(4),
        Err(failure) => {
            report::failure(&failure);
            ExitCode::from(2)
        }
    }
}
