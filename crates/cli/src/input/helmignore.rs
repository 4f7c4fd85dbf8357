//! Leaves the files that `.helmignore` names out of a chart.

use std::path::Path;

use rqchart::Chart;
use rqchart::internal::{HelmIgnore, chart};

use crate::failure::Failure;
use crate::report;

/// Returns the chart of a folder without its ignored files.
pub(crate) fn apply(chart: &Chart, folder: &Path) -> Result<Chart, Failure> {
    let patterns = HelmIgnore::read(folder)?;
    patterns.warnings.iter().for_each(|warning| report::warning(warning));
    let ignored = chart.files().map(|(path, _)| path).filter(|path| patterns.contains(path));
    let (needed, left_out): (Vec<_>, Vec<_>) = ignored.partition(|path| is_needed(path));
    if !needed.is_empty() {
        let names = needed.join(", ");
        report::warning(&format!("the chart needs these files, so they are packed in spite of .helmignore: {names}"));
    }
    if !left_out.is_empty() {
        report::note(&format!(".helmignore leaves out {}", left_out.join(", ")));
    }
    let kept = chart.files().filter(|(path, _)| !left_out.contains(path));
    let kept = Chart::from_files(kept.map(|(path, text)| (path.to_owned(), text.to_owned())));
    let unused = chart.unused().map(|(path, reason)| (path.to_owned(), reason));
    Ok(kept.map_err(|it| Failure::chart(folder, &it))?.with_unused(unused))
}

/// A list that was written for another chart can have `*.sh`. Pods without their scripts wouldn't start.
fn is_needed(path: &str) -> bool {
    let is_rendered = path == "Chart.yaml" || path.contains('/') && !path.starts_with("examples/");
    is_rendered && chart::embedded_file(path).is_some() || path == chart::CUSTOM_SCHEMA
}
