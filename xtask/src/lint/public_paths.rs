//! Compares the items and methods in the libraries' rustdoc with the accepted ones, so that nothing becomes public by mistake.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use crate::command::{root, target_dir};

const LIBRARIES: [&str; 3] = ["rqchart", "rqchart_core", "rqchart_live"];
const ACCEPTED: &str = "xtask/public-paths.txt";

/// Reads the pages that [`docs`](super::docs) has written.
pub(crate) fn check() -> Result<(), String> {
    let mut found = BTreeSet::new();
    for library in LIBRARIES {
        found.extend(paths(library, &target_dir().join("doc").join(library))?);
    }
    let accepted: BTreeSet<_> = read(&root().join(ACCEPTED))?.lines().map(str::to_owned).collect();
    if found == accepted {
        return Ok(());
    }
    let copy = target_dir().join("public-paths.txt");
    fs::write(&copy, lines("", &found)).map_err(|error| format!("{}: {error}", copy.display()))?;
    Err(format!(
        "these differ:\n{}{}Hide what only rqchart's own crates use: see docs/architecture.md#the-public-api\n\
         To accept the change: cp {} {ACCEPTED}",
        lines("+ ", found.difference(&accepted)),
        lines("- ", accepted.difference(&found)),
        copy.display(),
    ))
}

fn lines<'a>(prefix: &str, paths: impl IntoIterator<Item = &'a String>) -> String {
    paths.into_iter().flat_map(|path| [prefix, path, "\n"]).collect()
}

fn read(file: &Path) -> Result<String, String> {
    fs::read_to_string(file).map_err(|error| format!("{}: {error}", file.display()))
}

/// Returns the paths of a library's items, and of their inherent methods.
fn paths(library: &str, folder: &Path) -> Result<Vec<String>, String> {
    let mut paths = Vec::new();
    let index = read(&folder.join("all.html"))?;
    for entry in index.split("<li><a href=\"").skip(1).filter(|entry| !entry.starts_with('#')) {
        let (page, rest) = entry.split_once("\">").ok_or("rustdoc's list of items has changed")?;
        let item = format!("{library}::{}", rest.split('<').next().unwrap_or_default());
        paths.extend(inherent_methods(&read(&folder.join(page))?).map(|method| format!("{item}::{method}")));
        paths.push(item);
    }
    Ok(paths)
}

fn inherent_methods(page: &str) -> impl Iterator<Item = &str> {
    let (_, rest) = page.split_once("id=\"implementations-list\"").unwrap_or_default();
    let section = rest.split("<h2 id=").next().unwrap_or_default();
    section.split("id=\"method.").skip(1).filter_map(|rest| rest.split('"').next())
}
