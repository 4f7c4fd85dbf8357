//! The program `rqchart`: reads arguments and files, calls the library, prints the result.

#![expect(clippy::disallowed_methods, reason = "this is the crate that touches files")]

mod args;
mod chart;
mod cluster_objects;
mod commands;
mod content;
mod failure;
mod files;
mod finding_args;
mod fleet;
mod kubectl;
mod kustomization;
mod live;
mod output;
mod page;
mod parallel;
mod plan_folder;
mod plan_side;
mod random;
mod release_folder;
mod render;
mod report;
mod sources;
mod staging;
mod watchdog;

use std::process::ExitCode;

use clap::Parser;

use args::{Cli, Command};
use failure::Failure;

/// The exit code of a command that could run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    /// Exit code 0.
    Fine,
    /// Exit code 1: the input has errors, or warnings with `--strict`.
    Findings,
    /// Exit code 3: the planned change needs steps.
    NeedsSteps,
    /// Exit code 4: the planned change is dangerous.
    Dangerous,
}

fn main() -> ExitCode {
    let result = match Cli::try_parse() {
        Ok(cli) => run(cli.command),
        Err(error) if error.use_stderr() => {
            report::usage(&error.to_string());
            return ExitCode::from(2);
        }
        Err(help) => output::print(&help.to_string()).map(|()| Verdict::Fine),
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

fn run(command: Command) -> Result<Verdict, Failure> {
    match command {
        Command::Template(args) => commands::template::run(&args),
        Command::Lint(args) => commands::lint::run(&args),
        Command::Plan(args) => commands::plan::run(&args),
        Command::Simulate(args) => commands::simulate::run(&args),
        Command::Explain(args) => commands::explain::run(&args),
        Command::Schema(args) => commands::schema::run(&args),
        Command::Show(args) => commands::show::run(&args),
        Command::Create(args) => commands::create::run(&args),
        Command::Package(args) => commands::package::run(&args),
        Command::Export(args) => commands::export::run(&args),
        Command::Import(args) => commands::import::run(&args),
        Command::Users(args) => commands::users::run(&args),
        Command::Serve(args) => commands::serve::run(&args),
        Command::Fn(args) => commands::function::run(&args),
        Command::PostRender(args) => commands::post_render::run(&args),
        Command::Argocd(args) => commands::argocd::run(&args),
        Command::Completion(args) => commands::manual::completion(&args),
        Command::Man => commands::manual::man(),
    }
}
