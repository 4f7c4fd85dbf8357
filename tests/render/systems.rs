//! Compares the program for another system with the golden files. `cargo xtask systems` builds it, and runs these tests.
//!
//! `$RQCHART` is that program, and `$RQCHART_RUNNER` starts it, such as `wine`.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;
use std::{env, fs};

use rqchart::internal::{bundle, chart::archive};
use rqchart::{Chart, Document};
use tempfile::TempDir;

use crate::golden::{self, Case};

/// A folder in which the program runs.
struct Workdir(TempDir);

impl Workdir {
    /// The name has a space and a letter outside ASCII, as many home folders do.
    fn new() -> Self {
        Self(TempDir::with_prefix("José Doe").unwrap())
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Runs the program with a line of words. Returns its exit code, its standard output and its standard error.
    fn run(&self, line: &str) -> (Option<i32>, String, String) {
        let variable = |name| env::var_os(name).expect("`cargo xtask systems` sets it");
        let mut command = Command::new(variable("RQCHART_RUNNER"));
        command.arg(variable("RQCHART")).args(line.split_whitespace()).current_dir(&self.0);
        // Wine's background processes would keep pipes open for seconds.
        let create = |name| fs::File::create(self.path(name)).unwrap();
        let status = command.stdout(create("stdout")).stderr(create("stderr")).status().unwrap();
        let read = |name| fs::read_to_string(self.path(name)).unwrap();
        (status.code(), read("stdout"), read("stderr"))
    }

    /// Runs a command that must succeed, and returns its standard output.
    fn success(&self, line: &str) -> String {
        let (code, stdout, stderr) = self.run(line);
        assert_eq!(code, Some(0), "{line}: {stderr}");
        stdout
    }

    /// Returns the command that renders a case, and the documents that its golden file stands for.
    fn template(&self, case: &Case) -> (String, Vec<Document>) {
        // Only the chart's examples have no file of values.
        let (values, accepted) = if let Ok(text) = fs::read(case.folder.join("values.yaml")) {
            fs::write(self.path("values.yaml"), text).unwrap();
            ("-f values.yaml".to_owned(), "expected")
        } else if case.name == "production" {
            // It is no preset.
            fs::write(self.path("values.yaml"), include_str!("../../chart/examples/production.yaml")).unwrap();
            ("-f values.yaml".to_owned(), case.name.as_str())
        } else {
            (format!("--preset {}", case.name), case.name.as_str())
        };
        case.assert_accepted(accepted);
        let release = &case.release;
        let (name, namespace, version) = (&release.name, &release.namespace, release.kube_version);
        let offered = case.api_versions.iter().fold(String::new(), |flags, version| format!("{flags} -a {version}"));
        (format!("template {name} -n {namespace} --kube-version {version} {values}{offered}"), case.render().documents)
    }

    /// Returns the paths and texts of all files below a folder.
    fn files(&self, folder: &str) -> BTreeMap<String, String> {
        let mut files = BTreeMap::new();
        for entry in fs::read_dir(self.path(folder)).unwrap().map(Result::unwrap) {
            let path = format!("{folder}/{}", entry.file_name().display());
            if entry.path().is_dir() {
                files.extend(self.files(&path));
            } else {
                files.insert(path, fs::read_to_string(entry.path()).unwrap());
            }
        }
        files
    }

    /// Changes the line ends below a folder, as Git for Windows does in a checkout.
    fn convert_to_crlf(&self, folder: &str) {
        for (path, text) in self.files(folder) {
            fs::write(self.path(&path), text.replace('\n', "\r\n")).unwrap();
        }
    }
}

#[test]
#[ignore = "cargo xtask systems"]
fn template_prints_the_golden_manifests_and_findings() {
    let workdir = Workdir::new();
    for case in golden::cases() {
        let (line, documents) = workdir.template(&case);
        let (code, stdout, stderr) = workdir.run(&line);
        assert_eq!(code, Some(documents.is_empty().into()), "{}: {stderr}", case.name);
        assert!(stdout == bundle::stream(&Vec::from_iter(&documents), "rqlite"), "{}:\n{stdout}", case.name);
        for finding in case.render().findings {
            assert!(stderr.contains(&finding.message), "{}: {finding} is not in:\n{stderr}", case.name);
        }
    }
}

/// All cases write into one folder, so each replaces and removes files of the case before it.
#[test]
#[ignore = "cargo xtask systems"]
fn output_dir_has_the_golden_manifests() {
    let workdir = Workdir::new();
    // Other releases would get folders of their own.
    for case in golden::cases().iter().filter(|case| !case.folder.join("release.json").exists()) {
        let (line, documents) = workdir.template(case);
        if documents.is_empty() {
            continue;
        }
        workdir.success(&format!("{line} --output-dir out/new"));
        let mut expected = bundle::files(&Vec::from_iter(&documents), "rqlite");
        let list = bundle::kustomization(expected.iter().map(|(path, _)| path.trim_start_matches("rqlite/")));
        expected.push((format!("rqlite/{}", bundle::KUSTOMIZATION), list));
        let expected = expected.into_iter().map(|(path, text)| (format!("out/new/{path}"), text));
        let files = workdir.files("out");
        assert!(files == expected.collect(), "{}: {:#?}", case.name, files.keys());
        workdir.convert_to_crlf("out");
    }
}

#[test]
#[ignore = "cargo xtask systems"]
fn package_writes_the_same_archive() {
    let (workdir, chart) = (Workdir::new(), Chart::embedded());
    let name = archive::file_name(&chart);
    workdir.success("create chart");
    workdir.convert_to_crlf("chart");
    for (folder, flags) in [("built-in", ""), ("copy", "--chart chart")] {
        workdir.success(&format!("package -d {folder} {flags}"));
        let written = fs::read(workdir.path(folder).join(&name)).unwrap();
        assert!(written == archive::pack(&chart), "the archive in {folder} differs");
    }
    let (line, documents) = workdir.template(&golden::case("everything_is_set"));
    let printed = workdir.success(&format!("{line} --chart copy/{name}"));
    assert!(printed == bundle::stream(&Vec::from_iter(&documents), "rqlite"), "{printed}");
}
