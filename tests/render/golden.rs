//! Golden cases: the folders of `golden/`, and the chart's examples. Each compares all findings and manifests with an accepted file.
//!
//! `INSTA_UPDATE=always cargo test --workspace --test render golden` accepts the present result.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{fs, thread};

use rqchart::internal::chart;
use rqchart::internal::objects;
use rqchart::internal::parts::Parts;
use rqchart::{Chart, Rendered};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::settings::ApiVersion;
use rqchart_tests::version;
use serde_json::{Value, json};

use crate::{RENDERER, render};

/// The only case whose accepted file contains the pods' scripts. They are the same in all cases.
const WITH_SCRIPTS: &str = "defaults_render_three_replicas";

/// Values and a release.
pub(crate) struct Case {
    pub(crate) name: String,
    pub(crate) values: Value,
    pub(crate) release: Release,
    /// The API versions of the release, as `--api-versions` takes them.
    pub(crate) api_versions: Vec<ApiVersion>,
    /// The folder of the accepted file.
    pub(crate) folder: PathBuf,
}

impl Case {
    /// Reads a folder of `golden/`.
    fn read(folder: &Path) -> Self {
        let text = fs::read_to_string(folder.join("values.yaml")).unwrap();
        let file = fs::read_to_string(folder.join("release.json"));
        let file = file.map_or(json!({ "name": "rqdb", "namespace": "default" }), |text| text.parse().unwrap());
        let version = file["kubeVersion"].as_str().map_or(KubeVersion::DEFAULT, |v| KubeVersion::parse(v).unwrap());
        let text_of = |key: &str| file[key].as_str().unwrap();
        let api_versions = file["apiVersions"].as_array().into_iter().flatten();
        let api_versions: Vec<_> =
            api_versions.map(|version| ApiVersion::new(version.as_str().unwrap()).unwrap()).collect();
        let chart = Chart::embedded().info().clone();
        let release = Release::new(text_of("name"), text_of("namespace"), chart, version).unwrap();
        Self {
            name: folder.file_name().unwrap().to_str().unwrap().to_owned(),
            values: serde_yaml::from_str(&text).unwrap(),
            release: release.with_api_versions(api_versions.iter().cloned().collect()),
            api_versions,
            folder: folder.to_owned(),
        }
    }

    pub(crate) fn release_name(&self) -> String {
        self.release.name.to_string()
    }

    pub(crate) fn render(&self) -> Rendered {
        render(&self.values, &self.release)
    }

    /// Makes a case of an example of the chart. Its accepted file is in `examples/`.
    pub(crate) fn example(name: &str, text: &str) -> Self {
        Self {
            name: name.to_owned(),
            values: serde_yaml::from_str(text).unwrap(),
            release: crate::release("rqdb", "default"),
            api_versions: Vec::new(),
            folder: Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/examples"),
        }
    }

    /// Compares the result with the accepted file.
    pub(crate) fn assert_accepted(&self, file: &str) {
        let mut settings = insta::Settings::clone_current();
        settings.set_snapshot_path(&self.folder);
        settings.set_prepend_module_to_snapshot(false);
        settings.set_omit_expression(true);
        settings.remove_input_file();
        settings.remove_snapshot_suffix();
        settings.bind(|| insta::assert_snapshot!(file, self.result()));
    }

    /// Returns the findings as comments, then the manifests. `@VERSION@` stands for the default version of rqlite.
    fn result(&self) -> String {
        let Rendered { findings, documents, .. } = self.render();
        let mut text = String::new();
        for finding in findings {
            let _ = writeln!(text, "# {finding}");
        }
        for document in documents {
            let body = match document.text.split_once("\n  alive.sh: |\n") {
                Some((head, _)) if self.name != WITH_SCRIPTS => format!("{head}\n  # and the scripts\n"),
                _ => match document.text.split_once(".json: |\n") {
                    Some((head, _)) if document.template.contains("dashboard") => {
                        format!("{head}.json: |\n  # and the dashboard\n")
                    }
                    _ => document.text,
                },
            };
            let _ = write!(text, "---\n# Source: {}\n{body}", document.template);
        }
        let version = version::rqlite();
        text.replace(&format!("version: \"{version}\""), "version: \"@VERSION@\"")
            .replace(&format!("rqlite:{version}"), "rqlite:@VERSION@")
    }
}

/// Returns all cases.
pub(crate) fn cases() -> Vec<Case> {
    folders().into_iter().chain(examples()).collect()
}

/// Returns the cases of the chart's examples.
pub(crate) fn examples() -> impl Iterator<Item = Case> {
    chart::examples().map(|(name, text)| Case::example(name, text))
}

fn folders() -> Vec<Case> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/golden");
    let mut folders: Vec<_> = fs::read_dir(root).unwrap().map(|entry| entry.unwrap().path()).collect();
    folders.sort();
    folders.iter().map(|folder| Case::read(folder)).collect()
}

/// Returns one case by the name of its folder.
pub(crate) fn case(name: &str) -> Case {
    Case::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/golden").join(name))
}

#[test]
fn each_case_renders_the_accepted_file() {
    insta::glob!("../fixtures/golden", "*/values.yaml", |values| {
        Case::read(values.parent().unwrap()).assert_accepted("expected");
    });
}

#[test]
fn each_golden_example_renders_the_accepted_file() {
    let accepted = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/examples")).unwrap();
    let accepted: BTreeSet<String> = accepted.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    let known: BTreeSet<String> = examples().map(|case| format!("{}.snap", case.name)).collect();
    let unused: Vec<_> = accepted.difference(&known).collect();
    assert!(unused.is_empty(), "{unused:?} belongs to no example");
    for case in examples() {
        case.assert_accepted(&case.name);
    }
}

#[test]
fn there_are_few_cases_and_no_unused_files() {
    let known = BTreeSet::from(["values.yaml", "release.json", "expected.snap"].map(str::to_owned));
    let cases = folders();
    for case in &cases {
        let entries = fs::read_dir(&case.folder).unwrap();
        let files: BTreeSet<String> = entries.map(|e| e.unwrap().file_name().into_string().unwrap()).collect();
        let unused: Vec<_> = files.difference(&known).collect();
        assert!(unused.is_empty(), "{}: unexpected files: {unused:?}", case.name);
        assert!(files.contains("expected.snap"), "{}: expected.snap is missing", case.name);
    }
    assert!(cases.len() <= 25, "{} cases: prefer a unit or property test", cases.len());
}

#[test]
fn checks_of_manifests_find_nothing_in_valid_cases() {
    for case in cases() {
        let rendered = RENDERER.run(rqchart::Operation::Render, &case.values, &case.release).unwrap();
        let checked = case.render();
        assert_eq!(checked.findings, rendered.findings, "{}", case.name);
        assert_eq!(checked.documents, rendered.documents, "{}", case.name);
    }
}

#[test]
fn rendering_is_reproducible() {
    let all = || cases().iter().map(|case| case.render().documents).collect::<Vec<_>>();
    let first = all();
    assert!(first.iter().flatten().count() > 50);
    let others: Vec<_> = (0..2).map(|_| thread::spawn(all)).collect();
    assert!(first == all(), "the second result differs");
    assert!(others.into_iter().all(|other| other.join().unwrap() == first), "the result of another thread differs");
}

/// Otherwise a change of the database would run the hooks of an upgrade.
#[test]
fn no_object_of_the_built_in_chart_counts_as_the_application() {
    for case in cases() {
        let objects = objects::parse(&case.render().documents).unwrap();
        let mut application = Parts::read(&objects).application;
        application.retain(|object| !object.is_extra());
        assert!(application.is_empty(), "{}: {application:?}", case.name);
    }
}
