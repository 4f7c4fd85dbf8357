//! `rqchart schema`: the JSON Schema of values.

use clap::Args;
use rqchart::chart;
use rqchart_core::schema;

use crate::failure::Failure;
use crate::output;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct SchemaArgs {
    /// Use draft 7, for editors. It accepts a file that leaves required keys to another one
    #[arg(long)]
    pub(crate) draft07: bool,
}

pub(crate) fn run(args: &SchemaArgs) -> Result<Verdict, Failure> {
    let draft07 = || chart::embedded_file("values.schema.json").expect("the built-in chart has a schema");
    output::print(if args.draft07 { draft07() } else { schema::TEXT })?;
    Ok(Verdict::Fine)
}
