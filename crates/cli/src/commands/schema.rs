//! `rqchart schema`: the JSON Schema of values.

use clap::Args;
use rqchart::chart;
use rqchart_core::schema;

use crate::failure::Failure;
use crate::output;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct SchemaArgs {
    /// Use draft 7, which editors and Helm understand best
    #[arg(long)]
    pub(crate) draft07: bool,
}

pub(crate) fn run(args: &SchemaArgs) -> Result<Verdict, Failure> {
    if args.draft07 {
        output::print(chart::embedded_file("values.schema.json").expect("the built-in chart has a schema"))?;
    } else {
        output::print(schema::TEXT)?;
    }
    Ok(Verdict::Fine)
}
