//! The examples in docs/functions.md, as files in a temporary folder.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use rqchart::internal::objects;
use rqchart_tests::manual::documented;
use rqchart_tests::programs::{self, rqchart_folder};
use serde_json::Value;

/// The first section of the page, which describes a cluster as an object.
pub const PAGE: &str = "rqchart inside kustomize, kpt, Helm and Argo CD";

/// Returns the files that a section of the page shows: blocks whose first line is a comment with a name.
pub fn files(section: &str) -> Vec<(String, String)> {
    let blocks = documented("functions.md", &format!("# {section}\n"), "yaml");
    let with_name = |block: String| Some((block.lines().next()?.strip_prefix("# ")?.to_owned(), block));
    blocks.into_iter().filter_map(with_name).collect()
}

/// Writes files into a folder.
pub fn write<'f>(folder: &Path, files: impl IntoIterator<Item = &'f (String, String)>) {
    files.into_iter().for_each(|(name, text)| write_file(folder, name, text));
}

/// Writes a file below a folder.
pub fn write_file(folder: &Path, name: &str, content: impl AsRef<[u8]>) {
    let path = folder.join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

/// Makes a command that finds `rqchart` on its PATH and no settings of this user.
pub fn command(program: &Path, folder: &Path) -> Command {
    let mut command = programs::command(program, folder);
    command.env("HOME", folder);
    command
}

/// Returns the output of a command that must succeed.
#[track_caller]
pub fn stdout(output: &Output) -> String {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout.clone()).unwrap()
}

/// Returns what `rqchart template` prints.
pub fn template(folder: &Path, arguments: &[&str]) -> String {
    stdout(&command(&rqchart_folder().join("rqchart"), folder).arg("template").args(arguments).output().unwrap())
}

/// Returns the objects in a text, sorted, because each tool has its own order.
pub fn objects(text: &str) -> Vec<String> {
    let manifests = objects::parse_text("", text).unwrap_or_else(|findings| panic!("{findings:?}\n{text}"));
    let mut objects: Vec<_> = manifests.into_iter().map(|manifest| sorted(manifest.object).to_string()).collect();
    objects.sort();
    objects
}

/// Sorts the keys of all mappings.
fn sorted(value: Value) -> Value {
    match value {
        Value::Object(map) => {
            let mut entries: Vec<_> = map.into_iter().map(|(key, value)| (key, sorted(value))).collect();
            entries.sort_by(|one, other| one.0.cmp(&other.0));
            Value::Object(entries.into_iter().collect())
        }
        Value::Array(items) => items.into_iter().map(sorted).collect(),
        other => other,
    }
}
