//! `rqchart plan`: what a change does to a running cluster, and how to make it safely.

use std::path::Path;

use clap::{Args, ValueEnum};
use rqchart::Manifest;
use rqchart::internal::SecretSearch;
use rqchart::internal::plan::{self, Comparison, Listing, Outcome, text};
use rqchart_core::internal::plan::{KubeContext, PlanVerdict, Source, Sources, quoted};
use rqchart_core::internal::rules::elsewhere::OUTDATED_SCRIPTS;
use rqchart_core::release::KubeVersion;
use rqchart_core::settings::DnsLabel;

use crate::failure::Failure;
use crate::flags::{ContextArgs, FindingArgs, PlaceArgs, ValueArgs};
use crate::input::sources::require_whole_link;
use crate::plan::kubectl::Kubectl;
use crate::plan::live::{self, Forbidden, LiveObjects};
use crate::plan::observed;
use crate::plan::side::{Applied, Objects, ReleaseChoice, Side};
use crate::release::charts::Charts;
use crate::verdict::Verdict;
use crate::{output, report};

// OLD and NEW can each be values files (separated by commas), manifests, a chart (folder, archive or oci://…), or a folder of manifests. The type is detected from the content. Value flags change NEW. Without NEW, give values with -f, --preset or --from-link.
#[derive(Debug, Args)]
#[command(after_help = "Exit codes: 0 safe, 1 errors found, 2 could not run, 3 needs steps, 4 dangerous.")]
pub(crate) struct PlanArgs {
    /// State before the change, or - for standard input
    #[arg(value_name = "OLD")]
    pub(crate) old: Option<String>,
    /// State after the change
    #[arg(value_name = "NEW")]
    pub(crate) new: Option<String>,
    /// Read OLD from the cluster with kubectl get; name only NEW
    #[arg(long)]
    pub(crate) from_cluster: bool,
    /// Confirm that the release is new, even if the cluster has similar releases
    #[arg(long, requires = "from_cluster")]
    pub(crate) first_install: bool,
    /// Fail for this verdict and worse ones
    #[arg(long, value_name = "VERDICT", value_enum, default_value_t = FailOn::Steps)]
    pub(crate) fail_on: FailOn,
    /// Output format
    #[arg(short, long, value_enum, default_value_t = PlanFormat::Text)]
    pub(crate) output: PlanFormat,
    #[command(flatten)]
    pub(crate) findings: FindingArgs,
    /// Name of the release if OLD or NEW is values or a chart [default: from the other side, or rqlite]
    #[arg(short, long, value_name = "RELEASE", help_heading = "Release")]
    pub(crate) release: Option<String>,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    pub(crate) place: PlaceArgs,
    #[command(flatten)]
    pub(crate) values: ValueArgs,
    #[command(flatten)]
    pub(crate) cluster: ContextArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum FailOn {
    /// 0 for every plan
    Never,
    /// 3 if the change needs steps, and 4 if it is dangerous
    Steps,
    /// 4 if the change is dangerous
    Dangerous,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum PlanFormat {
    /// For reading
    Text,
    /// For comments in pull requests
    Markdown,
    /// For programs
    Json,
    /// A shell script that runs the steps
    Script,
}

pub(crate) fn run(args: &PlanArgs) -> Result<Verdict, Failure> {
    let (old, new) = report::while_working("Reading the manifests", || read_sides(args))?;
    let has_clusters = matches!(new, Side::Clusters(..));
    let Some(Change { comparison, old_source, applied }) = load_change(args, old, new)? else {
        return Ok(Verdict::Findings);
    };
    let applied = applied.with_owner(comparison.old.iter().find_map(plan::helm_release).as_ref());
    let sources = |objects: &[&Manifest]| Sources { old: old_source.clone(), new: applied.source(objects) };
    let mut outcome =
        report::while_working("Comparing the objects", || comparison.plan(sources)).map_err(Failure::new)?;
    let plan = &mut outcome.plan;
    if args.findings.show_values {
        plan.objects.iter_mut().flat_map(|object| &mut object.fields).for_each(|field| field.masked = None);
    }
    if !plan.steps.is_empty() && has_clusters {
        report::note("where a step applies NEW, apply the manifests that your tool renders from the RqliteCluster");
    }
    if args.output == PlanFormat::Script {
        // The script is on stdout, so say here what it is for.
        for consequence in plan.consequences.iter().filter(|it| it.verdict > PlanVerdict::Safe) {
            report::note(&format!("{} [{}] {}", consequence.verdict.in_words(), consequence.id, consequence.message));
        }
    }
    let verdict = plan.verdict;
    output::print(&format_plan(outcome, args.output, &args.cluster.printed()))?;
    Ok(match (verdict, args.fail_on) {
        (PlanVerdict::Safe, _) | (_, FailOn::Never) | (PlanVerdict::NeedsSteps, FailOn::Dangerous) => Verdict::Fine,
        (PlanVerdict::NeedsSteps, FailOn::Steps) => Verdict::NeedsSteps,
        (PlanVerdict::Dangerous, FailOn::Steps | FailOn::Dangerous) => Verdict::Dangerous,
    })
}

/// Returns the cluster's version of Kubernetes: the flag's, or the server's.
fn kube_version(args: &PlanArgs) -> Result<Option<KubeVersion>, Failure> {
    match &args.place.kube_version {
        Some(version) => Ok(KubeVersion::parse(version)),
        None if args.from_cluster => Kubectl(&args.cluster).server_version(),
        None => Ok(None),
    }
}

/// Reads OLD and NEW. With `--from-cluster` there is no OLD yet.
fn read_sides(args: &PlanArgs) -> Result<(Option<Side>, Side), Failure> {
    refuse_release_name(args)?;
    let (old, new) = match (args.from_cluster, &args.old, &args.new) {
        (true, new, None) => (None, new),
        (true, Some(_), Some(_)) => {
            return Err(Failure::new("--from-cluster reads OLD from the cluster: name only NEW"));
        }
        (_, None, _) => return Err(Failure::new("OLD is missing: name it, or use --from-cluster")),
        (false, Some(old), new) => (Some(old), new),
    };
    let has_values =
        !(args.values.files.is_empty() && args.values.presets.is_empty()) || args.values.from_link.is_some();
    let new = match new {
        Some(new) => Side::read(new)?,
        None if has_values => Side::Values(Vec::new()),
        None => return Err(Failure::new("NEW is missing: name it, or give values with -f")),
    };
    let old = old.map(|old| Side::read(old)).transpose()?;
    new.check_content("NEW", old.as_ref())?;
    if let Some(old) = &old {
        old.check_content("OLD", Some(&new))?;
    }
    Ok((old, new))
}

/// Says what to type if the first argument is the name of a release, as it is for `apply`.
fn refuse_release_name(args: &PlanArgs) -> Result<(), Failure> {
    let is_name = |name: &&String| DnsLabel::new(name.as_str()).is_some() && !Path::new(name).exists();
    let Some(name) = args.old.as_ref().filter(is_name).filter(|_| args.release.is_none()) else { return Ok(()) };
    let flags = if args.from_cluster { "-r" } else { "--from-cluster -r" };
    let mut example = format!("rqchart plan --from-cluster -r {name}");
    example.extend(args.place.namespace.iter().map(|namespace| format!(" -n {}", quoted(namespace))));
    example.extend(args.new.iter().map(|new| format!(" {}", quoted(new))));
    example.extend(args.values.files.iter().map(|file| format!(" -f {}", quoted(file))));
    if args.new.is_none() && args.values.files.is_empty() {
        example.push_str(" -f values.yaml");
    }
    Err(Failure::list(&[
        format!("there is no file or folder {name}. If it is a release, write {flags} before its name, as in:"),
        example,
    ]))
}

/// The objects before and after a change.
struct Change {
    comparison: Comparison,
    old_source: Source,
    /// How the new objects are applied.
    applied: Applied,
}

/// Loads the objects of both sides and reports findings. Returns `None` when the findings forbid a plan.
fn load_change(args: &PlanArgs, old: Option<Side>, new: Side) -> Result<Option<Change>, Failure> {
    let is_for_people = matches!(args.output, PlanFormat::Text | PlanFormat::Markdown);
    let secrets = if is_for_people { SecretSearch::Wide } else { SecretSearch::Narrow };
    let charts = Charts::default();
    let mut release = ReleaseChoice { name: args.release.clone(), place: args.place.clone(), charts, secrets };
    release.complete(old.as_ref().and_then(Side::release).or_else(|| new.release()));
    let no_flags = ValueArgs::default();
    let old = old.map(|old| old.objects(&release, &no_flags)).transpose()?;
    let new = new.objects(&release, &args.values)?;
    let mut findings = old.as_ref().map_or_else(Vec::new, |old| old.findings.clone());
    // The change may be the very update of these scripts.
    findings.retain(|finding| !finding.has_id(OUTDATED_SCRIPTS.id));
    // A file that is part of both sides has the same findings twice.
    let more: Vec<_> = new.findings.iter().filter(|finding| !findings.contains(finding)).cloned().collect();
    findings.extend(more);
    let findings = require_whole_link(args.findings.filter(findings));
    report::findings(&findings);
    if args.findings.verdict(&findings) == Verdict::Findings {
        return Ok(None);
    }
    if args.from_cluster {
        new.warn_of_missing_flags(&args.place);
    }
    let chart = new.chart_change(old.as_ref());
    let Objects { manifests: new, applied, release: (name, namespace), .. } = new;
    let (old, old_source, listing) = if let Some(old) = old {
        if let Some(warning) = plan::unseen_fields(&old.manifests) {
            report::warning(&warning);
        }
        let source = old.applied.source(&[]);
        (old.manifests, source, None)
    } else {
        Kubectl(&args.cluster).check_target(release.place.namespace.as_deref(), &namespace)?;
        let is_explicit = release.name.is_some() && release.place.namespace.is_some();
        if release.place.namespace.is_none()
            && namespace == "default"
            && let Some(other) = Kubectl(&args.cluster).namespace().filter(|other| *other != namespace)
        {
            report::warning(&format!(
                "the plan looks into the namespace default, but the context has {other}. Choose one with -n"
            ));
        }
        let release = live::ReleaseQuery { kubectl: Kubectl(&args.cluster), name, namespace, is_explicit };
        let Some(live) = load_live(args, &release, &new)? else { return Ok(None) };
        let has_secrets = live.forbidden.iter().all(|it| it.kind != "Secret");
        (live.objects, Source::Unknown, Some(Listing { has_all_classes: live.has_all_classes, has_secrets }))
    };
    let comparison = Comparison { old, new, listing, version: kube_version(args)?, chart };
    Ok(Some(Change { comparison, old_source, applied }))
}

/// Asks the cluster for a release's objects. Returns `None` with `--strict` if some of them can't be read.
fn load_live(
    args: &PlanArgs,
    release: &live::ReleaseQuery<'_>,
    new: &[Manifest],
) -> Result<Option<LiveObjects>, Failure> {
    let read = || -> Result<_, Failure> {
        let mut live = live::objects(release, new, args.first_install)?;
        let warnings = observed::add(&mut live, release, new);
        Ok((live, warnings))
    };
    let (mut live, warnings) = report::while_working("Asking the cluster", read)?;
    for Forbidden { kind, reason } in &live.forbidden {
        report::warning(&format!("the plan leaves out {kind} objects: {reason}"));
    }
    for warning in live.taken.iter().chain(&warnings) {
        report::warning(warning);
    }
    if args.findings.strict && !live.forbidden.is_empty() {
        return Ok(None);
    }
    // Kinds that can't be read count as unchanged.
    let is_forbidden = |object: &&Manifest| live.forbidden.iter().any(|forbidden| forbidden.kind == object.kind);
    live.objects.extend(new.iter().filter(is_forbidden).cloned());
    Ok(Some(live))
}

fn format_plan(mut outcome: Outcome, format: PlanFormat, context: &KubeContext) -> String {
    let plan = &mut outcome.plan;
    match format {
        PlanFormat::Text => {
            crate::plan::text::write_commands(plan, context);
            crate::plan::text::for_stdout(plan)
        }
        PlanFormat::Markdown => {
            crate::plan::text::write_commands(plan, context);
            report::printable_lines(&text::markdown(plan))
        }
        PlanFormat::Script => outcome.script(context),
        PlanFormat::Json => {
            plan.steps.iter_mut().for_each(|step| step.use_context(context));
            report::json::indented(&outcome.plan)
        }
    }
}
