//! `rqchart create`: writes a chart of your own into a folder.

mod from_copy;
mod merge;

use std::fs;
use std::path::{self, Path, PathBuf};

use clap::Args;
use rqchart::internal::chart;
use rqchart_core::internal::plan::quoted;
use rqchart_core::settings::DnsLabel;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::verdict::Verdict;
use crate::{input, output, report};

#[derive(Debug, Args)]
pub(crate) struct CreateArgs {
    /// Folder to write to; it must be new or empty
    pub(crate) dir: PathBuf,
    /// Write a chart that extends the built-in one, instead of a copy. It has only your files, and gets all later corrections
    #[arg(long)]
    pub(crate) extend: bool,
    /// Convert this copy of the chart: list your changes in it, and write them into the new chart
    #[arg(long, value_name = "COPY", requires = "extend")]
    pub(crate) from: Option<PathBuf>,
}

/// The files of a new extending chart. `NAME` in `Chart.yaml` stands for its name.
const STARTER: [(&str, &str); 5] = [
    ("Chart.yaml", include_str!("create/starter/Chart.yaml")),
    ("custom.schema.json", include_str!("create/starter/custom.schema.json")),
    ("templates/_shared.tera", include_str!("create/starter/_shared.tera")),
    ("templates/app-config.yaml.tera", include_str!("create/starter/app-config.yaml.tera")),
    ("values.yaml", include_str!("create/starter/values.yaml")),
];

pub(crate) fn run(args: &CreateArgs) -> Result<Verdict, Failure> {
    let in_use = fs::read_dir(&args.dir).is_ok_and(|mut entries| entries.next().is_some());
    if in_use {
        return Err(Failure::new(format!("{} is not empty", args.dir.display())));
    }
    if let Some(copy) = &args.from {
        return convert(copy, &args.dir);
    }
    let files: Vec<_> = if args.extend {
        let name = rqchart::internal::yaml_string(&name_for(&args.dir));
        STARTER.map(|(path, text)| (path.to_owned(), text.replace("NAME", &name))).into()
    } else {
        chart::embedded_files().map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
    };
    let summary = summary(args, &files);
    output::write_files(&args.dir, files)?;
    output::print_prose(&summary).map(|()| Verdict::Fine)
}

/// Says what was written, and how to use it.
fn summary(args: &CreateArgs, files: &[(String, String)]) -> String {
    let dir = quoted(&args.dir.display().to_string());
    let written = if args.extend {
        let names: String = files.iter().map(|(path, _)| format!("  {path}\n")).collect();
        format!("Wrote a chart that extends the built-in one to {dir}:\n{names}")
    } else {
        format!(
            "Wrote a copy of the built-in chart to {dir}: {} files. A copy gets no later fixes, but a chart from --extend does.\n",
            files.len()
        )
    };
    format!("{written}To render it: rqchart template rqdb --chart {dir}")
}

/// Returns the name of a folder, if a chart can have it.
fn name_for(dir: &Path) -> String {
    let dir = path::absolute(dir).unwrap_or_default();
    let name = dir.file_name().and_then(|name| DnsLabel::new(name.to_str()?));
    name.map_or_else(|| "app".to_owned(), |name| name.to_string())
}

fn convert(path: &Path, dir: &Path) -> Result<Verdict, Failure> {
    let copy = input::chart::load(&ChartArgs::default().with_path(Some(path.to_owned())))?;
    if copy.extends_built_in() {
        return Err(Failure::new(format!("{} extends the built-in chart already", path.display())));
    }
    let from_copy::Extension { files, report: text, conflicts } = from_copy::convert(&copy)?;
    output::write_files(dir, files)?;
    output::print(&report::printable_lines(&text))?;
    for file in &conflicts {
        report::warning(&format!(
            "the new chart lacks your edit of {file}, because rqchart has changed the same lines since. {} shows the edit. If you \
             still need it, take {file} from `rqchart create FOLDER`, and edit it again",
            dir.join(format!("{file}.diff")).display()
        ));
    }
    Ok(if conflicts.is_empty() { Verdict::Fine } else { Verdict::Findings })
}
