//! The scripts in `integrations/`, with commands in place of GitHub, GitLab and the releases: no test calls a server.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use rqchart_tests::programs::{self, command};
use rqchart_tests::skip::or_skip;
use serde_json::Value;
use tempfile::TempDir;

use crate::packages;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Writes a shell script that tests run instead of a program.
fn write_program(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, format!("#!/bin/sh\nset -eu\n{text}")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// Runs a script of `integrations/` in a folder. The programs in `bin` beside the folder replace others.
fn run(folder: &Path, script: &str, arguments: &[&str], variables: &[(&str, &str)]) -> Output {
    let mut run = command(root().canonicalize().unwrap().join("integrations").join(script), folder);
    let (_, path) = run.get_envs().find(|(key, _)| *key == "PATH").unwrap();
    let path = format!("{}:{}", folder.with_file_name("bin").display(), path.unwrap().to_str().unwrap());
    run.args(arguments).env("PATH", path).envs(variables.iter().copied()).output().unwrap()
}

fn shell(folder: &Path, commands: &str) {
    let output = Command::new("sh").args(["-ec", commands]).current_dir(folder).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn definitions_are_valid_and_scripts_get_no_text_from_github() {
    let action: Value = serde_yaml::from_str(&fs::read_to_string(root().join("action.yml")).unwrap()).unwrap();
    for step in action["runs"]["steps"].as_array().unwrap() {
        assert!(!step["run"].as_str().unwrap().contains("${{"), "{step:#}");
    }
    let Some(bin) = or_skip(packages::python()) else { return };
    for (schema, file) in [("github-actions", "action.yml"), ("gitlab-ci", "integrations/gitlab.yml")] {
        let mut check = Command::new(bin.join("check-jsonschema"));
        let output =
            check.args(["--builtin-schema", &format!("vendor.{schema}")]).arg(root().join(file)).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
    }
}

#[test]
fn shellcheck_finds_nothing() {
    let Some(shellcheck) = or_skip(programs::find("SHELLCHECK", "shellcheck")) else { return };
    let scripts = fs::read_dir(root().join("integrations")).unwrap().map(|entry| entry.unwrap().path());
    let scripts = scripts.filter(|path| path.extension().is_some_and(|end| end == "sh"));
    let output = Command::new(shellcheck).args(scripts).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}

/// A folder `work`, and a release beside it. `curl` copies its files, and `cargo` writes a program that says so.
fn release() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let copies = "while [ $# -gt 1 ]; do [ \"$1\" != --output ] || output=$2; shift; done\n\
                  file=../../../release/${1##*/}; [ -f \"$file\" ] || exit 22; cp \"$file\" \"$output\"\n";
    write_program(&folder.path().join("bin/curl"), copies);
    let builds = "while [ $# -gt 1 ]; do shift; done; mkdir \"$1/bin\"; echo built > \"$1/bin/rqchart\"\n";
    write_program(&folder.path().join("bin/cargo"), builds);
    write_program(&folder.path().join("bin/uname"), "echo Linux x86_64\n");
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let version = manifest.lines().find_map(|line| line.strip_prefix("version = ")).unwrap();
    let pack = "mkdir work release; cd release; mkdir $name; echo downloaded > $name/rqchart; chmod +x $name/rqchart\n\
                tar -czf $name.tar.gz $name; sha256sum $name.tar.gz > SHA256SUMS";
    shell(folder.path(), &format!("name=rqchart-{version}-x86_64-unknown-linux-gnu; {pack}"));
    folder
}

#[test]
fn install_takes_the_archive_if_its_checksum_is_right() {
    for (change, expected) in [
        ("true", Some("downloaded")),
        ("rm release/SHA256SUMS", Some("built")),
        ("echo '0  other.tar.gz' > release/SHA256SUMS", Some("built")),
        ("sed -i 's/^..../0000/' release/SHA256SUMS", None),
        ("rm release/*.tar.gz", None),
    ] {
        let folder = release();
        shell(folder.path(), change);
        let output = run(&folder.path().join("work"), "install.sh", &["installed"], &[]);
        let installed = fs::read_to_string(folder.path().join("work/installed/rqchart")).ok();
        let printed = String::from_utf8_lossy(&output.stderr);
        assert_eq!(installed.as_deref().map(str::trim), expected, "{change}: {printed}");
        assert_eq!(output.status.success(), expected.is_some(), "{change}: {printed}");
    }
}

/// A repository `work` whose last commit changes a cluster and adds a file with a hostile name. `gh` and `curl` beside it write
/// down their arguments.
fn pull_request() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    write_program(&folder.path().join("bin/gh"), "echo gh \"$@\" >> ../requests\n");
    // curl gets the token as its input. If it ended without reading, the writer could die of SIGPIPE.
    write_program(&folder.path().join("bin/curl"), "cat > /dev/null; echo curl \"$@\" >> ../requests\n");
    shell(
        folder.path(),
        "mkdir -p work/clusters; cd work; git init -q; echo 'replicas: 3' > clusters/shop.yaml; git add .\n\
         git -c user.name=a -c user.email=a@example.com commit -q -m a\n\
         echo 'replicas: 1' > clusters/shop.yaml; echo '{}' > 'clusters/$(touch hacked)`touch hacked`;.yaml'; git add .\n\
         git -c user.name=a -c user.email=a@example.com commit -q -m b\n\
         git rev-parse HEAD^1 > ../base",
    );
    folder
}

/// Runs a step on a pull request. Returns the folder, what the step printed, and the calls of `gh` and `curl`.
fn run_step(script: &str, variables: &[(&str, &str)]) -> (TempDir, String, String) {
    let folder = pull_request();
    let read = |file: &str| fs::read_to_string(folder.path().join(file)).unwrap_or_default();
    let path = |file: &str| folder.path().join(file).into_os_string().into_string().unwrap();
    let (base, runner, summary, output) = (read("base"), path(""), path("summary"), path("output"));
    let common = [
        ("FILES", "clusters/*.yaml"),
        ("BASE_SHA", base.trim()),
        ("RUNNER_TEMP", &runner),
        ("GITHUB_STEP_SUMMARY", &summary),
        ("GITHUB_OUTPUT", &output),
        ("RQCHART_FILES", "clusters/*.yaml"),
        ("CI_MERGE_REQUEST_DIFF_BASE_SHA", base.trim()),
    ];
    let output = run(&folder.path().join("work"), script, &[], &[&common, variables].concat());
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(!folder.path().join("work/hacked").exists());
    let requests = read("requests");
    (folder, String::from_utf8(output.stdout).unwrap(), requests)
}

#[test]
fn github_shows_findings_and_the_plan() {
    let (folder, printed, _) = run_step("github-lint.sh", &[("LINT_ARGS", "--allow hard-anti-affinity")]);
    assert!(printed.contains("\n::warning title=single-voter,file=clusters/shop.yaml,line=1,"), "{printed}");
    let sarif: Value = serde_json::from_slice(&fs::read(folder.path().join("rqchart.sarif")).unwrap()).unwrap();
    assert_eq!(sarif["runs"][0]["results"].as_array().unwrap().len(), 1);

    let variables = [("COMMENT", "true"), ("GITHUB_REPOSITORY", "a/b"), ("PULL_REQUEST", "7")];
    let (folder, _, requests) = run_step("github-plan.sh", &variables);
    let summary = fs::read_to_string(folder.path().join("summary")).unwrap();
    assert!(summary.contains("### `clusters/shop.yaml`\n\n### Plan: dangerous"), "{summary}");
    assert!(summary.contains("`clusters/??touch hacked??touch hacked??.yaml`\n\nThe file is new"), "{summary}");
    assert!(requests.contains("gh api --method POST repos/a/b/issues/7/comments --field body=@"), "{requests}");
}

#[test]
fn gitlab_gets_the_plan_as_a_note() {
    let variables = [
        ("RQCHART_TOKEN", "secret"),
        ("CI_API_V4_URL", "https://gitlab.example.com/api/v4"),
        ("CI_PROJECT_ID", "3"),
        ("CI_MERGE_REQUEST_IID", "7"),
    ];
    let (folder, _, requests) = run_step("gitlab-plan.sh", &variables);
    let notes = "https://gitlab.example.com/api/v4/projects/3/merge_requests/7/notes";
    let expected = format!("--request POST --data-urlencode body@rqchart-plan.md {notes}\n");
    assert!(requests.ends_with(&expected) && !requests.contains("secret"), "{requests}");
    assert!(fs::read_to_string(folder.path().join("work/rqchart-plan.md")).unwrap().contains("### Plan: dangerous"));
}
