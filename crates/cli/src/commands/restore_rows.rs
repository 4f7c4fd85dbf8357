//! `rqchart restore-rows`: compares a backup with the running database, and brings lost rows back.

mod text;

use std::path::PathBuf;

use clap::{ArgGroup, Args, ValueEnum};
use rqchart_live::{Release, RestoredRows, RowRestore, RowSelection, Source};
use serde::Serialize;

use crate::failure::Failure;
use crate::live::{self, ClusterArgs, RiskArgs};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("source").required(true))]
#[command(
    after_help = "Without --table, it only says what differs in each table. Clients go on, and newer rows stay. \
If the command is interrupted, run it again.\n\n\
Example: rqchart restore-rows rqdb --from-copy latest --table orders --where 'customer = 7'"
)]
pub(crate) struct RestoreRowsArgs {
    /// SQLite file with the rows; it may be compressed with gzip
    #[arg(long, value_name = "FILE", group = "source")]
    from: Option<PathBuf>,
    /// Scheduled backup with the rows: a name from rqchart backup --list, RELEASE.NAMESPACE for the newest backup of another
    /// release, or latest
    #[arg(long, value_name = "BACKUP", group = "source")]
    from_copy: Option<String>,
    /// Bring back the missing rows of this table, and what foreign keys have deleted or unlinked with them. Can be repeated
    #[arg(long, value_name = "NAME")]
    table: Vec<String>,
    /// Select only the backup's rows for which this condition in SQL holds, in each table
    #[arg(long = "where", value_name = "CONDITION", requires = "table", allow_hyphen_values = true)]
    condition: Option<String>,
    /// Also set this column back in the selected rows that exist, as after a wrong UPDATE. Can be repeated
    #[arg(long, value_name = "NAME", requires = "table")]
    column: Vec<String>,
    /// Don't run this trigger for these rows. Can be repeated
    #[arg(long, value_name = "NAME", requires = "table")]
    skip_trigger: Vec<String>,
    /// Output format
    #[arg(short, long, value_enum, default_value_t = Format::Text, requires_if("sql", "table"))]
    output: Format,
    /// Show what would return, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// Don't ask for confirmation
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    risks: RiskArgs,
    #[command(flatten)]
    cluster: ClusterArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For reading
    Text,
    /// For programs
    Json,
    /// Print the statements for rqchart shell -f, and change nothing
    Sql,
}

#[derive(Serialize)]
struct JsonReport<'a> {
    #[serde(flatten)]
    restore: &'a RowRestore,
    /// `None` after a dry run.
    restored: Option<RestoredRows>,
}

pub(crate) fn run(args: &RestoreRowsArgs) -> Result<Verdict, Failure> {
    let source = live::backup_source(args.from.as_deref(), args.from_copy.as_deref());
    let cluster = args.cluster.allowing(&args.risks);
    if args.table.is_empty() {
        cluster.run_on_release(async |release| compare(&release, source, args.output).await)
    } else {
        cluster.change_release(async |release| restore(&release, source, args).await)
    }
}

async fn compare(release: &Release, source: Source<'_>, format: Format) -> Result<Verdict, Failure> {
    let comparison = release.compare_backup(source).await?;
    live::end_bar();
    comparison.warnings.iter().for_each(|warning| report::warning(warning));
    match format {
        Format::Json => output::print(&report::json::indented(&comparison))?,
        Format::Text | Format::Sql => output::print_prose(&text::comparison(&comparison))?,
    }
    Ok(Verdict::Fine)
}

async fn restore(release: &Release, source: Source<'_>, args: &RestoreRowsArgs) -> Result<Verdict, Failure> {
    let mut selection = RowSelection::default();
    selection.tables.clone_from(&args.table);
    selection.condition.clone_from(&args.condition);
    selection.columns.clone_from(&args.column);
    selection.skipped_triggers.clone_from(&args.skip_trigger);
    let restore = release.prepare_row_restore(source, &selection).await?;
    live::end_bar();
    match args.output {
        Format::Text => output::print_prose(&text::plan(&restore))?,
        Format::Json | Format::Sql => report::lines(&text::plan(&restore)),
    }
    restore.warnings.iter().for_each(|warning| report::warning(warning));
    let mut restored = None;
    if args.output != Format::Sql && !args.dry_run {
        live::confirm(args.yes || restore.transactions == 0).await?;
        restored = Some(release.restore_rows(&restore).await?);
        live::end_bar();
    }
    match (args.output, restored) {
        (Format::Sql, _) => restore.sql().try_for_each(|statement| output::print(&statement?))?,
        (Format::Json, _) => output::print(&report::json::indented(&JsonReport { restore: &restore, restored }))?,
        (Format::Text, Some(restored)) if restore.transactions > 0 => {
            output::print_prose(&text::result(&restore, restored))?;
        }
        (Format::Text, _) => {}
    }
    let is_blocked = restore.transactions == 0 && !restore.left_out.is_empty();
    Ok(if is_blocked { Verdict::Findings } else { Verdict::Fine })
}
