//! Tests the files of the chart: all are embedded and published, and its values and examples are valid.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use rqchart::internal::chart;
use rqchart::values::{self, Layer};
use rqchart_core::schema;
use rqchart_core::settings::Values;

#[test]
fn the_embedded_chart_has_all_files_of_its_folder() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../chart");
    let mut files = BTreeMap::new();
    collect(&root, &root, &mut files);
    let all = || chart::embedded_files().map(|(path, text)| (path.to_owned(), text.to_owned()));
    let embedded: BTreeMap<_, _> = all().collect();
    assert_eq!(files.keys().collect::<Vec<_>>(), embedded.keys().collect::<Vec<_>>());
    assert_eq!(files, embedded);
    assert_eq!(embedded.len(), all().count(), "a file is embedded twice");
}

#[test]
fn the_published_library_contains_the_chart() {
    let cargo = std::env::var("CARGO").expect("cargo runs the tests");
    let list = ["package", "--list", "--allow-dirty", "--package", "rqchart"];
    let output = Command::new(cargo).args(list).current_dir(env!("CARGO_MANIFEST_DIR")).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    // Windows has other separators.
    let published = String::from_utf8(output.stdout).unwrap().replace('\\', "/");
    for (path, _) in chart::embedded_files() {
        assert!(
            published.lines().any(|line| line == format!("chart/{path}")),
            "`include` in Cargo.toml lacks chart/{path}"
        );
    }
}

fn collect(folder: &Path, root: &Path, files: &mut BTreeMap<String, String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            collect(&path, root, files);
        } else {
            let name = path.strip_prefix(root).unwrap().to_str().unwrap().to_owned();
            files.insert(name, fs::read_to_string(&path).unwrap());
        }
    }
}

#[test]
fn values_yaml_has_the_defaults() {
    let text = chart::embedded_file("values.yaml").unwrap();
    let merged = values::merge(&[Layer::File { name: "values.yaml", text: text.as_bytes() }]);
    assert_eq!(merged.findings(), []);
    assert_eq!(schema::read(merged.values()).unwrap(), Values::default());
}

#[test]
fn every_example_renders_without_an_error() {
    assert!(chart::examples().count() > 0);
    for (name, text) in chart::examples() {
        let merged = values::merge(&[Layer::File { name, text: text.as_bytes() }]);
        assert_eq!(merged.findings(), [], "{name}");
        let rendering = crate::render(merged.values(), &crate::release("rqdb", "default"));
        let errors: Vec<_> = rendering.findings.iter().filter(|finding| finding.is_error()).collect();
        assert!(
            text.starts_with("# "),
            "{name}: the first line must be a comment, which `rqchart show examples` prints"
        );
        assert!(errors.is_empty() && !rendering.documents.is_empty(), "{name}: {errors:?}");
    }
}
