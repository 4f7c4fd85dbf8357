//! `rqchart schema`: the JSON Schema of values.

use clap::Args;
use rqchart::internal::chart::{self, CUSTOM_SCHEMA};
use rqchart_core::internal::with_chart_key;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::verdict::Verdict;
use crate::{input, output, report};

#[derive(Debug, Args)]
#[command(mut_arg("chart", |arg| arg.help("Include the custom values of this chart: a folder, an archive or oci://HOST/PATH:VERSION")))]
pub(crate) struct SchemaArgs {
    /// Use draft 7, for editors. This schema allows missing keys, because another values file may set them
    #[arg(long)]
    pub(crate) draft07: bool,
    #[command(flatten)]
    pub(crate) chart: ChartArgs,
}

pub(crate) fn run(args: &SchemaArgs) -> Result<Verdict, Failure> {
    let own = input::chart::load(&args.chart)?;
    let text = match (args.draft07, own.file(CUSTOM_SCHEMA)) {
        (true, None) => chart::embedded_file("values.schema.json").expect("the built-in chart has a schema").to_owned(),
        (true, Some(_)) => report::json::indented(&own.editor_schema()?),
        (false, _) => report::json::indented(&with_chart_key(own.values_schema()?)),
    };
    output::print(&text).map(|()| Verdict::Fine)
}
