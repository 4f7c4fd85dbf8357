//! `rqchart history` and `rqchart get`: the revisions of a release.

use std::num::NonZeroUsize;

use clap::{Args, Subcommand, ValueEnum};
use rqchart::Manifest;
use rqchart::plan::state;
use rqchart_core::plan::SetRole;
use rqchart_live::{Cluster, Revision, RevisionStatus};
use serde_json::json;

use crate::failure::Failure;
use crate::live::{self, ClusterArgs, Format, text};
use crate::verdict::Verdict;
use crate::{output, report};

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

pub(crate) fn history(args: &HistoryArgs) -> Result<Verdict, Failure> {
    args.cluster.run(async |cluster| {
        let history = read(&cluster, &args.cluster).await?;
        let hidden = args.max.map_or(0, |max| history.len().saturating_sub(max.get()));
        let has_own_chart = history.iter().any(Revision::has_own_chart);
        let rows = history.into_iter().skip(hidden).map(|revision| {
            let objects = revision.objects();
            let is_paused = objects.iter().any(Manifest::is_paused);
            let voters = state(&objects).sets.into_iter().find(|set| matches!(set.role, SetRole::Voters { .. }));
            let (replicas, image) = voters.map(|set| (if is_paused { Some(0) } else { set.replicas }, set.image)).unzip();
            let (chart, source) = (revision.chart_label(), revision.chart_source().map(str::to_owned));
            let Revision { number, time, status, description, failure, .. } = revision;
            let time = time.strftime("%FT%TZ").to_string();
            json!({ "revision": number, "time": time, "status": status, "replicas": replicas, "image": image, "description": description, "failure": failure, "paused": is_paused, "chart": chart, "chartSource": source })
        });
        if args.output == Format::Json {
            return output::print(&report::json::indented(&rows.collect::<Vec<_>>())).map(|()| Verdict::Fine);
        }
        let cells = rows.map(|row| {
            let cell = |key: &str| row[key].as_str().map_or_else(|| row[key].to_string(), str::to_owned);
            let mut cells = ["revision", "time", "status", "replicas", "image", "chart", "description"].map(cell);
            if row["paused"] == true {
                "paused".clone_into(&mut cells[3]);
            }
            cells[6].extend(row["failure"].as_str().and_then(|text| text.lines().next()).map(|line| format!(": {line}")));
            cells
        });
        let head = ["REVISION", "TIME", "STATUS", "REPLICAS", "IMAGE", "CHART", "DESCRIPTION"];
        output::print(&text::table_without((!has_own_chart).then_some("CHART"), head, cells)).map(|()| Verdict::Fine)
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
                ValuesFormat::Yaml => rqchart::yaml_document(values),
                ValuesFormat::Json => report::json::indented(values),
            }
        }),
        Part::Manifest(args) => print_part(&args.cluster.strict(), args.revision, |it| stream(&it.objects())),
        Part::Hooks(args) => print_part(&args.cluster.strict(), args.revision, |it| stream(&it.hooks())),
    }
}

fn stream(objects: &[Manifest]) -> String {
    objects.iter().map(|manifest| format!("---\n{}", rqchart::yaml_document(&manifest.object))).collect()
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
