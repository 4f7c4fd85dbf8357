//! `rqchart apply`: installs or changes a release. `install` and `upgrade` only add the refusals of Helm.

mod stored_values;

use clap::Args;
use rqchart::Chart;
use rqchart::internal::SecretSearch;
use rqchart_core::diagnostic::Code;
use rqchart_core::internal::remove_chart_key;
use rqchart_core::plan::Source;
use rqchart_live::internal::Presets;
use rqchart_live::{Cluster, Desired, Revision};

use crate::failure::Failure;
use crate::flags::{ChartArgs, FindingArgs, PlaceArgs, ReleaseArgs, ValueArgs};
use crate::input::sources::{Sources, require_whole_link};
use crate::live::ConnectionArgs;
use crate::live::change::{ChangeArgs, EXIT_CODES};
use crate::plan::side::template_command;
use crate::release::{Operation, ReleaseInput, Releases};
use crate::verdict::Verdict;
use crate::{output, report};
use stored_values::StoredValues;

#[derive(Debug, Args)]
#[command(after_help = EXIT_CODES)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct ApplyArgs {
    /// Name of the release and prefix of its objects
    #[arg(value_name = "RELEASE", required_unless_present = "from_link")]
    release: Option<String>,
    #[command(flatten)]
    change: ChangeArgs,
    /// Start with the values and the chart that the release has now, and change only the values that you give
    #[arg(long, alias = "reset-then-reuse-values", conflicts_with = "reset_values")]
    reuse_values: bool,
    /// Start with the defaults, although that drops stored values. A run without a values file needs this flag for that
    #[arg(long)]
    reset_values: bool,
    /// Keep the stored application: its manifests, its chart and custom. The database gets only the values that you give
    #[arg(long, conflicts_with = "reuse_values")]
    reuse_application: bool,
    /// Run the hooks of an upgrade although the application hasn't changed, as after the restore of an older backup
    #[arg(long, conflicts_with = "no_hooks")]
    run_hooks: bool,
    /// Create the namespace if it doesn't exist
    #[arg(long)]
    create_namespace: bool,
    /// Start a new release with a backup from the store of backup.scheduled: its name, RELEASE.NAMESPACE for the newest backup of
    /// that release, or latest
    #[arg(long, value_name = "BACKUP", conflicts_with_all = ["reuse_values", "reuse_application", "dry_run", "create_namespace"])]
    from_copy: Option<String>,
    #[command(flatten)]
    chart: ChartArgs,
    /// Don't print the chart's NOTES.txt
    #[arg(long)]
    hide_notes: bool,
    /// Treat warnings about the values as errors
    #[arg(long)]
    strict: bool,
    // After the others, because their headings apply to all arguments that follow.
    #[command(flatten)]
    values: ValueArgs,
    #[command(flatten)]
    connection: ConnectionArgs,
}

#[derive(Debug, Args)]
pub(crate) struct UpgradeArgs {
    /// Install the release if it doesn't exist
    #[arg(short, long)]
    install: bool,
    #[command(flatten)]
    apply: ApplyArgs,
}

/// The command that the user has typed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verb {
    Apply,
    Install,
    Upgrade { may_install: bool },
}

pub(crate) fn run(args: &ApplyArgs) -> Result<Verdict, Failure> {
    run_as(Verb::Apply, args)
}

pub(crate) fn install(args: &ApplyArgs) -> Result<Verdict, Failure> {
    run_as(Verb::Install, args)
}

pub(crate) fn upgrade(args: &UpgradeArgs) -> Result<Verdict, Failure> {
    run_as(Verb::Upgrade { may_install: args.install }, &args.apply)
}

fn run_as(verb: Verb, args: &ApplyArgs) -> Result<Verdict, Failure> {
    let place = PlaceArgs { chart: args.chart.clone(), ..PlaceArgs::default() };
    let mut releases = Releases::read(&place, &args.values)?;
    let release = releases.single(None)?; // pulls the chart before anything else is started
    // Only the stored values could complete a link.
    if !args.reuse_values && !args.change.allowed_warnings().contains(&Code::LeftOut.name()) {
        let mut findings = require_whole_link(releases.sources.link_findings(&release.values(), release.chart()));
        findings.retain(|finding| finding.code == Code::LeftOut);
        if !findings.is_empty() {
            report::findings(&findings);
            return Ok(Verdict::Findings);
        }
    }
    let mut connection = args.connection.allowing(args.change.allowed());
    let link = releases.sources.target();
    connection.namespace = connection.namespace.or(args.values.from_link.as_ref().map(|_| link.namespace));
    let name = args.release.clone().unwrap_or(link.name);
    connection.run(async |cluster| {
        let cluster = Box::pin(cluster.read_ahead_for(&name)).await;
        let reuses_values = Box::pin(args.check_verb(verb, &cluster, &name, &releases.sources)).await?;
        let target = cluster.target(&name).await?;
        releases.place.namespace = Some(target.namespace);
        releases.place.kube_version = target.kube_version;
        let (mut dropped, mut presets) = (None, Presets::Known(args.values.presets.clone()));
        if reuses_values {
            releases.reuse(&Box::pin(cluster.current_values(&name)).await?)?;
        } else if args.reuse_application {
            releases.reuse_application(&Box::pin(cluster.current_application(&name)).await?)?;
        }
        if args.from_copy.is_none() && !args.reset_values {
            let stored = StoredValues::read(&cluster, &name).await;
            if reuses_values {
                presets = stored.map_or(Presets::Unknown, |stored| stored.presets_with(&args.values.presets));
            } else if let Some(stored) = stored {
                dropped =
                    stored.check_dropped(&releases.single(Some(&name))?.values().into_values(), &releases.sources);
            }
        }
        let renderer = releases.single(Some(&name))?.renderer;
        releases.place.api_versions = Box::pin(cluster.target_for(&name, renderer.chart())).await?.api_versions;
        let Some(desired) = args.render(&name, &releases)? else {
            return Ok(Verdict::Findings);
        };
        let desired = desired.with_presets(presets);
        let verdict = match &args.from_copy {
            Some(backup) => Box::pin(args.change.install_from_copy(&cluster.without_stage(), &desired, backup)).await?,
            None => Box::pin(args.change.make(&cluster, &desired, args.create_namespace, dropped.as_deref())).await?,
        };
        let is_done = verdict == Verdict::Fine && !args.change.is_dry_run();
        if let Some(notes) = desired.notes().filter(|_| is_done && !args.hide_notes) {
            output::print(&report::printable_lines(&format!("\nNotes of the chart:\n{notes}")))?;
        }
        Ok(verdict)
    })
}

impl ApplyArgs {
    /// Refuses a release that exists or is missing, as Helm does. Returns whether to start with the stored values.
    async fn check_verb(
        &self,
        verb: Verb,
        cluster: &Cluster,
        name: &str,
        sources: &Sources<'_>,
    ) -> Result<bool, Failure> {
        let namespace = cluster.namespace();
        match verb {
            // A first install that has failed stays, and the same command must be able to finish or correct it.
            Verb::Install
                if cluster.has_release(name).await? && !Revision::is_first_install(&cluster.history(name).await?) =>
            {
                Err(Failure::new(format!("{name} exists already in {namespace}. To change it, run rqchart upgrade")))
            }
            Verb::Apply | Verb::Install => Ok(self.reuse_values),
            Verb::Upgrade { .. } if cluster.has_release(name).await? => {
                Ok(self.reuse_values || !self.reset_values && !sources.has_values())
            }
            Verb::Upgrade { may_install: true } => Ok(false),
            Verb::Upgrade { may_install: false } => Err(Failure::new(format!(
                "the namespace {namespace} has no release {name}. To install it, add --install"
            ))),
        }
    }

    /// Renders the release and its notes, and prints the findings. Returns `None` if they forbid the change.
    fn render(&self, name: &str, releases: &Releases<'_>) -> Result<Option<Desired>, Failure> {
        let release = releases.single(Some(name))?;
        let rendered = release.run(Operation::Lint)?;
        let rules = FindingArgs { strict: self.strict, allow: self.change.allowed_warnings(), show_values: false };
        let findings = require_whole_link(rules.filter(rendered.findings.clone()));
        report::findings(&findings);
        if rules.verdict(&findings) != Verdict::Fine {
            return Ok(None);
        }
        let source = self.template_source(releases, &release);
        let mut desired =
            Desired::from_rendered(name, rendered, &release.renderer, &release.layers)?.with_source(source);
        if let Some(source) = releases.recorded_source(&release) {
            desired = desired.with_chart_source(&source);
        }
        Ok(Some(if self.run_hooks { desired.with_upgrade_hooks() } else { desired }))
    }

    /// Returns the command that renders the same, for the steps of another tool.
    fn template_source(&self, releases: &Releases<'_>, release: &ReleaseInput<'_>) -> Source {
        let mut arguments = ReleaseArgs { name: Some(release.target.name.clone()), place: releases.place.clone() };
        if !releases.sources.reuses() {
            return template_command(&arguments, &self.values, SecretSearch::Wide);
        }
        // No command can name the chart or the manifests of a revision.
        let has_stored_chart = !release.names_chart() && *release.chart() != Chart::embedded();
        if has_stored_chart || !releases.sources.application.is_empty() {
            return Source::Unknown;
        }
        // The reused values are in no file, so a flag has all values, and another one the chart.
        let mut values = release.values().into_values();
        remove_chart_key(&mut values);
        arguments.place.chart.path = release.chart_source.as_ref().map(|source| source.to_string().into());
        let flags = ValueArgs { set_json: vec![values.to_string()], ..ValueArgs::default() };
        template_command(&arguments, &flags, SecretSearch::Wide)
    }
}
