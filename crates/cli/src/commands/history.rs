//! `rqchart history` and `rqchart get`: the revisions of a release.

use std::num::NonZeroUsize;

use clap::{Args, Subcommand, ValueEnum};
use rqchart::Manifest;
use rqchart::internal::plan::state;
use rqchart_core::internal::plan::SetRole;
use rqchart_live::internal::{Readiness, VersionRecord};
use rqchart_live::{Cluster, Revision, RevisionStatus, Timestamp};
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::failure::Failure;
use crate::live::text::{Detail, cell};
use crate::live::{ClusterArgs, Format, text};
use crate::report::Width;
use crate::verdict::Verdict;
use crate::{live, output, report};

#[derive(Debug, Args)]
pub(crate) struct HistoryArgs {
    /// Output format
    #[arg(short, long, value_enum, default_value_t = Format::Text)]
    output: Format,
    /// Show only the newest revisions
    #[arg(long, value_name = "NUMBER")]
    max: Option<NonZeroUsize>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct GetArgs {
    #[command(subcommand)]
    part: Part,
}

#[derive(Debug, Subcommand)]
enum Part {
    /// Print the values of a revision, with any passwords among them
    Values {
        /// Output format
        #[arg(short, long, value_enum, default_value_t = ValuesFormat::Yaml)]
        output: ValuesFormat,
        /// Leave out the values that only the chart's values.yaml has set
        #[arg(long)]
        no_defaults: bool,
        #[command(flatten)]
        revision: RevisionArgs,
    },
    /// Print the manifests of a revision, with any Secrets among them
    Manifest(RevisionArgs),
    /// Print the Helm hooks of a revision
    Hooks(RevisionArgs),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ValuesFormat {
    #[value(alias = "table")]
    Yaml,
    Json,
}

#[derive(Debug, Args)]
struct RevisionArgs {
    /// Number from rqchart history [default: the newest that wasn't reverted]
    #[arg(long, value_name = "NUMBER")]
    revision: Option<u32>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

/// A revision in the output of `history`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Row {
    revision: u32,
    #[serde(serialize_with = "whole_seconds")]
    time: Timestamp,
    status: RevisionStatus,
    replicas: Option<u32>,
    image: Option<String>,
    description: String,
    failure: Option<String>,
    paused: bool,
    chart: Option<String>,
    chart_source: Option<String>,
    /// The Helm chart that has rendered its manifests.
    application_chart: Option<String>,
    app_version: Option<String>,
    /// Whether its application has been seen ready.
    was_ready: Option<bool>,
    /// Whether somebody has gone back from its application.
    given_up: bool,
}

fn whole_seconds<S: Serializer>(time: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&Detail::Full.time(*time))
}

impl Row {
    fn new((revision, version): (Revision, Option<VersionRecord>)) -> Self {
        let objects = revision.objects();
        let paused = objects.iter().any(Manifest::is_paused);
        let voters = state(&objects).sets.into_iter().find(|set| matches!(set.role, SetRole::Voters { .. }));
        let (replicas, image) = voters.map(|set| (if paused { Some(0) } else { set.replicas }, set.image)).unzip();
        let (chart, chart_source) = (revision.chart_label(), revision.chart_source().map(str::to_owned));
        let application_chart = revision.application_chart();
        let app_version = revision.application_version();
        let Revision { number, time, status, description, failure, .. } = revision;
        let replicas = replicas.flatten();
        let VersionRecord { readiness, is_given_up: given_up } = version.unwrap_or_default();
        let was_ready = (readiness != Readiness::Unknown).then_some(readiness == Readiness::WasReady);
        Self {
            revision: number,
            time,
            status,
            replicas,
            image,
            description,
            failure,
            paused,
            chart,
            chart_source,
            application_chart,
            app_version,
            was_ready,
            given_up,
        }
    }

    fn application(&self) -> Option<&'static str> {
        match (self.was_ready, self.given_up) {
            (_, true) => Some("given up"),
            (Some(true), _) => Some("was ready"),
            (Some(false), _) => Some("not ready"),
            (None, _) => None,
        }
    }

    fn cells(&self, detail: Detail) -> [String; 9] {
        let failure = self.failure.as_ref().and_then(|text| text.lines().next()).map(|line| format!(": {line}"));
        [
            self.revision.to_string(),
            detail.time(self.time),
            cell(json!(self.status).as_str()),
            if self.paused { "paused".to_owned() } else { cell(self.replicas) },
            cell(self.image.as_ref().map(|image| detail.image(image))),
            cell(self.application_chart.as_ref().or(self.chart.as_ref())),
            cell(self.app_version.as_ref()),
            cell(self.application()),
            format!("{}{}", self.description, failure.unwrap_or_default()),
        ]
    }
}

pub(crate) fn history(args: &HistoryArgs) -> Result<Verdict, Failure> {
    args.cluster.run(async |cluster| {
        let history = read(&cluster, &args.cluster).await?;
        let older = args.max.map_or(0, |max| history.len().saturating_sub(max.get()));
        let has_chart = history.iter().any(|it| it.has_own_chart() || it.application_chart().is_some());
        let versions = Revision::version_records(&history);
        let rows: Vec<_> = history.into_iter().zip(versions).skip(older).map(Row::new).collect();
        let has_application = rows.iter().any(|row| row.application().is_some());
        let has_version = rows.iter().any(|row| row.app_version.is_some());
        let optional = [("CHART", has_chart), ("APP-VERSION", has_version), ("APPLICATION", has_application)];
        let hidden: Vec<_> = optional.into_iter().filter(|(_, is_shown)| !is_shown).map(|(name, _)| name).collect();
        let head =
            ["REVISION", "TIME", "STATUS", "REPLICAS", "IMAGE", "CHART", "APP-VERSION", "APPLICATION", "DESCRIPTION"];
        let table = |detail| text::table_without(&hidden, head, rows.iter().map(|row| row.cells(detail)));
        let text = match args.output {
            Format::Json => report::json::indented(&rows),
            Format::Text => Detail::fitting(Width::of_stdout(), table),
        };
        output::print(&text).map(|()| Verdict::Fine)
    })
}

pub(crate) fn get(args: &GetArgs) -> Result<Verdict, Failure> {
    match &args.part {
        Part::Values { output, no_defaults, revision } => print_part(&revision.cluster, revision.revision, |it| {
            let given = it.given_values();
            if !no_defaults && given != it.values {
                report::note(
                    "these values include the defaults of the chart. In a file, they would override those of a newer chart, such as \
                     its image. To leave them out, add --no-defaults",
                );
            }
            let values = if *no_defaults { &given } else { &it.values };
            match output {
                ValuesFormat::Yaml => rqchart::internal::yaml_document(values),
                ValuesFormat::Json => report::json::indented(values),
            }
        }),
        Part::Manifest(args) => print_part(&args.cluster, args.revision, |it| stream(&it.objects())),
        Part::Hooks(args) => print_part(&args.cluster, args.revision, |it| stream(&it.hooks())),
    }
}

fn stream(objects: &[Manifest]) -> String {
    objects.iter().map(|manifest| format!("---\n{}", rqchart::internal::yaml_document(&manifest.object))).collect()
}

fn print_part(args: &ClusterArgs, number: Option<u32>, part: impl Fn(&Revision) -> String) -> Result<Verdict, Failure> {
    args.run(async |cluster| {
        let is_wanted = |revision: &Revision| {
            number.map_or(revision.status != RevisionStatus::Reverted, |it| it == revision.number)
        };
        let revision = read(&cluster, args).await?.into_iter().rfind(is_wanted);
        let revision = revision.ok_or_else(|| Failure::new("there is no such revision; rqchart history lists them"))?;
        if revision.status != RevisionStatus::Succeeded {
            report::warning(&format!("revision {} hasn't succeeded", revision.number));
        }
        output::print(&part(&revision)).map(|()| Verdict::Fine)
    })
}

async fn read(cluster: &Cluster, args: &ClusterArgs) -> Result<Vec<Revision>, Failure> {
    let name = live::release_name(cluster, args.release.as_deref()).await?;
    let history = cluster.history(&name).await?;
    if history.is_empty() {
        cluster.release(Some(&name)).await?;
        return Err(Failure::new(format!("{name} has no revisions, because rqchart apply hasn't changed it yet")));
    }
    Ok(history)
}
