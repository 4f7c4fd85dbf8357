//! Compares the public API of the libraries with that of the releases: `cargo xtask test --lints`.
//!
//! `released.txt` has a line for each released item. `cargo xtask record-api` adds those of a new release.

mod listing;

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use serde_json::Value;

use listing::Listing;

const LIBRARIES: [&str; 3] = ["rqchart-core", "rqchart", "rqchart-live"];
const FOLDER: &str = env!("CARGO_MANIFEST_DIR");

/// Reads the JSON that `cargo xtask test --lints` has written, and the features.
fn libraries() -> Listing {
    let mut cargo = Command::new(env!("CARGO"));
    let output = cargo.args(["metadata", "--no-deps", "--format-version=1"]).output().unwrap();
    let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
    let docs = Path::new(metadata["target_directory"].as_str().unwrap()).join("doc");
    let mut listing = Listing::default();
    for name in LIBRARIES {
        listing.add_crate(&docs.join(name.replace('-', "_") + ".json"));
        let package = metadata["packages"].as_array().unwrap().iter().find(|package| package["name"] == name).unwrap();
        for feature in package["features"].as_object().unwrap().keys() {
            listing.add_line(format!("feature {name}/{feature}"));
        }
        for feature in package["features"]["default"].as_array().unwrap() {
            listing.add_line(format!("feature {name}/{} by default", feature.as_str().unwrap()));
        }
    }
    listing
}

#[test]
fn programs_for_a_released_version_still_compile() {
    let released = fs::read_to_string(Path::new(FOLDER).join("released.txt")).unwrap();
    assert!(released.lines().count() > 1000, "released.txt is incomplete");
    let missing = libraries().missing(&released);
    assert!(
        missing.is_empty(),
        "These released items are gone or have changed. Keep them, as \"Released types\" in docs/architecture.md says:\n{}",
        missing.join("\n")
    );
}

#[test]
#[ignore = "`cargo xtask record-api` runs it"]
fn record() {
    let file = Path::new(FOLDER).join("released.txt");
    let (released, listing) = (fs::read_to_string(&file).unwrap(), libraries());
    // The promise doesn't cover the feature `unstable-kube`.
    let is_unstable =
        |line: &str| ["kube_client::", "rqchart_live::kube", "/unstable-"].iter().any(|it| line.contains(it));
    let new = listing.lines().into_iter().filter(|line| !is_unstable(line));
    let lines: BTreeSet<_> = released.lines().map(str::to_owned).chain(new).collect();
    fs::write(file, Vec::from_iter(lines).join("\n") + "\n").unwrap();
}

const EXAMPLE: &str = "
    mod inner { #[derive(Clone)] pub struct Closed { pub size: u8 } }
    pub use inner::{Closed, Closed as Older};
    #[non_exhaustive] pub struct Open { pub name: String }
    pub struct Private { field: u8 }
    pub enum Fixed { One, Two { count: u8 } }
    #[non_exhaustive] pub enum Growing { First }
    pub trait Named { fn name(); }
    impl Closed { pub fn get(&self) -> u8 { 0 } }
    pub fn make(from: u32) -> Closed { todo!() }
";

fn example(source: &str, flags: &[&str]) -> Listing {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("rqchart.rs"), source).unwrap();
    let mut rustdoc = Command::new(Path::new(FOLDER).join("rustdoc.sh"));
    rustdoc.args(["rqchart.rs", "--edition=2024", "--out-dir=."]).args(flags).current_dir(&folder);
    assert!(rustdoc.status().unwrap().success(), "{source}");
    let mut listing = Listing::default();
    listing.add_crate(&folder.path().join("rqchart.json"));
    listing
}

#[test]
fn only_changes_that_can_break_a_program_are_found() {
    let released = Vec::from_iter(example(EXAMPLE, &[]).lines()).join("\n");
    for (old, new, missing) in [
        ("inner", "moved", None),
        ("from: u32", "renamed: u32", None),
        ("pub fn make", "#[doc(hidden)] pub const fn make", None),
        ("Closed as Older", "Closed as Older, Closed as Alias", None),
        ("pub name: String", "pub name: String, pub more: u8", None),
        ("field: u8", "field: u64, more: u8", None),
        ("First", "First, Second", None),
        ("fn name();", "fn name(); fn more() {}", None),
        ("pub fn make", "fn make", Some("pub fn rqchart::make(u32) -> rqchart::Closed")),
        ("from: u32", "from: u64", Some("pub fn rqchart::make(u32) -> rqchart::Closed")),
        ("get(&self)", "get(self)", Some("pub fn rqchart::Closed::get(&self) -> u8")),
        (", Closed as Older", "", Some("pub struct rqchart::Older { size }")),
        ("size: u8", "size: u16", Some("pub rqchart::Closed::size: u8")),
        ("size: u8", "size: u8, pub more: u8", Some("pub struct rqchart::Closed { size }")),
        ("size: u8", "size: u8, private: u8", Some("pub struct rqchart::Closed { size }")),
        ("#[derive(Clone)]", "", Some("impl core::Clone for rqchart::Closed")),
        ("field: u8", "field: std::rc::Rc<u8>", Some("impl core::Send for rqchart::Private")),
        ("One,", "One, Three,", Some("pub enum rqchart::Fixed { One, Two }")),
        ("pub enum Fixed", "#[non_exhaustive] pub enum Fixed", Some("pub enum rqchart::Fixed { One, Two }")),
        ("count: u8", "count: u8, more: u8", Some("pub rqchart::Fixed::Two { count }")),
        ("First", "First { more: u8 }", Some("pub rqchart::Growing::First")),
        ("fn name();", "fn name(); fn more();", Some("pub trait rqchart::Named { name }")),
    ] {
        assert!(EXAMPLE.contains(old), "{old}");
        let found = example(&EXAMPLE.replace(old, new), &["--document-hidden-items"]).missing(&released);
        assert!(missing.map_or(found.is_empty(), |line| found.contains(&line)), "{old} to {new}: {found:#?}");
    }
}
