//! `rqchart schema`: the JSON Schema of values.

use std::path::PathBuf;

use clap::Args;
use rqchart::chart::{self, CUSTOM_SCHEMA};
use rqchart_core::schema;

use crate::failure::Failure;
use crate::verdict::Verdict;
use crate::{input, output, report};

#[derive(Debug, Args)]
pub(crate) struct SchemaArgs {
    /// Use draft 7, for editors. This schema allows missing keys, because another values file may set them
    #[arg(long)]
    pub(crate) draft07: bool,
    /// Include the custom values of this chart (a folder or archive)
    #[arg(long, value_name = "PATH")]
    pub(crate) chart: Option<PathBuf>,
}

pub(crate) fn run(args: &SchemaArgs) -> Result<Verdict, Failure> {
    let own = input::chart::load(args.chart.as_deref())?;
    if own.file(CUSTOM_SCHEMA).is_some() {
        let schema = if args.draft07 { own.editor_schema() } else { own.values_schema() };
        return output::print(&report::json::indented(&schema?)).map(|()| Verdict::Fine);
    }
    let draft07 = || chart::embedded_file("values.schema.json").expect("the built-in chart has a schema");
    output::print(if args.draft07 { draft07() } else { schema::TEXT })?;
    Ok(Verdict::Fine)
}
