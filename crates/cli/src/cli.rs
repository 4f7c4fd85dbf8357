//! The command line: the list of subcommands. Each declares its own arguments in `commands`.

mod helm;
mod help;
#[cfg(feature = "live")]
mod live;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use crate::commands::{
    argocd, create, explain, export, function, import, lint, manual, package, plan, post_render, review, schema, serve,
    show, simulate, template, users,
};
use crate::failure::Failure;
use crate::output;
use crate::verdict::Verdict;

/// Runs rqlite on Kubernetes: checks values, and installs and changes a release safely with `rqchart apply`.
#[derive(Debug, Parser)]
#[command(name = "rqchart", version, propagate_version = true, disable_help_subcommand = true)]
#[command(
    after_help = "As in Helm, install, upgrade, uninstall, version and help work too.\n\nExit codes: 0 success, 1 errors found (with --strict also warnings), 2 could not run.\nFor apply: 1 refused by a check, 2 also a failed step, 3 another tool manages the release.\nFor plan and review: 3 needs steps, 4 dangerous."
)]
pub(crate) struct Cli {
    #[command(subcommand)]
    command: Command,
}

// Building the flags of all commands would take a fifth of a cold render, so clap defers that. A doc comment on a struct of
// arguments would then replace the command's description.
#[derive(Debug, Subcommand)]
#[command(defer = true)]
enum Command {
    /// Render the manifests of a release to standard output
    Template(template::TemplateArgs),
    /// Check values or finished manifests, and print errors and warnings
    ///
    /// Each FILE has the values of one cluster, or finished manifests. The type is detected from the content; a folder must have
    /// manifests. Values from flags apply to all clusters. A FILE overrides -f and --preset, and --set overrides a FILE.
    Lint(lint::LintArgs),
    /// Show what a change does to a running cluster, and the safe steps
    Plan(plan::PlanArgs),
    /// Plan the changes of all releases since a git commit, as Markdown for a pull request
    ///
    /// It renders every release of COMMIT and of the work tree, each side with its own values and chart, and lists those whose
    /// manifests differ. Value flags apply to both sides. -f overrides a release's own file, as in plan. With --fleet, the release's file overrides -f.
    Review(review::ReviewArgs),
    /// Simulate failures and operations on the cluster that the values describe
    Simulate(simulate::SimulateArgs),
    #[cfg(feature = "live")]
    #[command(flatten)]
    Live(live::Command),
    /// Explain a setting (`storage.size`) or an id (`even-voters`), or search for words (`memory`)
    Explain(explain::ExplainArgs),
    /// Print the JSON Schema of values
    Schema(schema::SchemaArgs),
    /// Print a part of the chart
    Show(show::ShowArgs),
    /// Write a chart of your own for --chart: a copy, or with --extend one that has only your changes
    Create(create::CreateArgs),
    /// Write the chart as a reproducible archive
    Package(package::PackageArgs),
    /// Write a release as a Helm chart, or a chart as a web configurator
    Export(export::ExportArgs),
    /// Make values from what you have: manifests, a running cluster, or values of the official Helm chart
    Import(import::ImportArgs),
    /// Make a Secret with users and passwords, for auth.existingSecret, or edit its users
    Users(users::UsersArgs),
    /// Serve the web configurator on this machine
    Serve(serve::ServeArgs),
    /// Render clusters inside kustomize or kpt, as a KRM function
    Fn(function::FunctionArgs),
    /// Render clusters inside Helm, as a post-renderer
    PostRender(post_render::PostRenderArgs),
    /// Render clusters inside Argo CD, as a config management plugin
    Argocd(argocd::ArgocdArgs),
    /// Print a completion script for a shell
    Completion(manual::CompletionArgs),
    /// Print the manual page
    #[command(hide = true)]
    Man(manual::ManArgs),
    /// Print the version
    #[command(hide = true)]
    Version,
}

impl Cli {
    /// Parses the arguments. The outer error refuses habits of Helm. The inner one can also be the help text.
    pub(crate) fn from_arguments() -> Result<Result<Self, clap::Error>, Failure> {
        let program = help::grouped(Self::command());
        let arguments = helm::translate(&program, std::env::args_os())?;
        Ok(program.try_get_matches_from(arguments).and_then(|matches| Self::from_arg_matches(&matches)))
    }

    /// Runs the subcommand.
    pub(crate) fn run(self) -> Result<Verdict, Failure> {
        match self.command {
            Command::Template(args) => template::run(&args),
            Command::Lint(args) => lint::run(&args),
            Command::Plan(args) => plan::run(&args),
            Command::Review(args) => review::run(&args),
            Command::Simulate(args) => simulate::run(&args),
            #[cfg(feature = "live")]
            Command::Live(command) => command.run(),
            Command::Explain(args) => explain::run(&args),
            Command::Schema(args) => schema::run(&args),
            Command::Show(args) => show::run(&args),
            Command::Create(args) => create::run(&args),
            Command::Package(args) => package::run(&args),
            Command::Export(args) => export::run(&args),
            Command::Import(args) => import::run(&args),
            Command::Users(args) => users::run(&args),
            Command::Serve(args) => serve::run(&args),
            Command::Fn(args) => function::run(&args),
            Command::PostRender(args) => post_render::run(&args),
            Command::Argocd(args) => argocd::run(&args),
            Command::Completion(args) => manual::completion(&args, Self::command()),
            Command::Man(args) => manual::man(&args, help::grouped(Self::command())),
            Command::Version => output::print(&Self::command().render_version()).map(|()| Verdict::Fine),
        }
    }
}
