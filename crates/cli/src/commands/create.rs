//! `rqchart create`: writes the chart's files into a folder, to edit them.

use std::fs;
use std::path::PathBuf;

use clap::Args;
use rqchart::chart;

use crate::failure::Failure;
use crate::output;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct CreateArgs {
    /// Folder to write to; it must be new or empty
    pub(crate) dir: PathBuf,
}

pub(crate) fn run(args: &CreateArgs) -> Result<Verdict, Failure> {
    let in_use = fs::read_dir(&args.dir).is_ok_and(|mut entries| entries.next().is_some());
    if in_use {
        return Err(Failure::new(format!("{} is not empty", args.dir.display())));
    }
    let files: Vec<_> = chart::embedded_files().map(|(path, text)| (path.to_owned(), text)).collect();
    output::write_files(&args.dir, files)?;
    Ok(Verdict::Fine)
}
