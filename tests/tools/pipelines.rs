//! The scripts in `integrations/`, with commands in place of GitHub, GitLab and the releases: no test calls a server.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use rqchart_tests::programs::{self, command};
use rqchart_tests::sample::sample;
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
        assert!(!step["run"].as_str().unwrap_or_default().contains("${{"), "{step:#}");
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
    let output = Command::new(shellcheck).args(scripts).arg(root().join("tests/kubernetes/kind.sh")).output().unwrap();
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
        ("echo 'printf 404; exit 56' > bin/curl", Some("built")),
        ("echo 'printf 000; exit 56' > bin/curl", None),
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

/// Runs a step that must succeed on a pull request. Returns the folder, what the step printed, and the calls of `gh` and `curl`.
fn run_step(script: &str, variables: &[(&str, &str)]) -> (TempDir, String, String) {
    let folder = pull_request();
    let output = run_step_in(&folder, script, variables);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let requests = read(&folder, "requests");
    (folder, String::from_utf8(output.stdout).unwrap(), requests)
}

fn read(folder: &TempDir, file: &str) -> String {
    fs::read_to_string(folder.path().join(file)).unwrap_or_default()
}

fn run_step_in(folder: &TempDir, script: &str, variables: &[(&str, &str)]) -> Output {
    let path = |file: &str| folder.path().join(file).into_os_string().into_string().unwrap();
    let (base, runner, summary, output) = (read(folder, "base"), path(""), path("summary"), path("output"));
    let common = [
        ("RQCHART_FAIL_ON", "never"), // the pull request is dangerous
        ("FILES", "clusters/*.yaml"),
        ("BASE_SHA", base.trim()),
        ("RUNNER_TEMP", &runner),
        ("GITHUB_STEP_SUMMARY", &summary),
        ("GITHUB_OUTPUT", &output),
        ("RQCHART_FILES", "clusters/*.yaml"),
        ("CI_MERGE_REQUEST_DIFF_BASE_SHA", base.trim()),
    ];
    let output = run(&folder.path().join("work"), script, &[], &[&common, variables].concat());
    assert!(!folder.path().join("work/hacked").exists());
    output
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
    assert!(summary.contains("- **safe**: `clusters/??touch hacked??touch hacked??.yaml` is new"), "{summary}");
    assert_eq!(read(&folder, "rqchart-comment.md"), summary);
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
    assert!(requests.contains("--request POST --data-urlencode body@"), "{requests}");
    assert!(requests.ends_with(&format!("/note.md {notes}\n")) && !requests.contains("secret"), "{requests}");
    assert!(fs::read_to_string(folder.path().join("work/rqchart-plan.md")).unwrap().contains("### Plan: dangerous"));
}

/// Runs the plan on GitHub and on GitLab, after a change of the folder. Both must comment. Returns whether they pass, and the verdict.
fn plan_on_both(change: &str, fail_on: &str, arguments: &str) -> (bool, String) {
    let variables = [
        ("RQCHART_FAIL_ON", fail_on),
        ("PLAN_ARGS", arguments),
        ("RQCHART_PLAN_ARGS", arguments),
        ("COMMENT", "true"),
        ("RQCHART_TOKEN", "secret"),
    ];
    let folder = pull_request();
    shell(&folder.path().join("work"), change);
    let [github, gitlab] = ["github-plan.sh", "gitlab-plan.sh"].map(|it| run_step_in(&folder, it, &variables).status);
    assert_eq!(github, gitlab);
    assert_eq!(read(&folder, "requests").matches(" POST ").count(), 2);
    let verdict = read(&folder, "output").trim().strip_prefix("verdict=").unwrap().to_owned();
    for comment in ["summary", "rqchart-comment.md", "work/rqchart-plan.md"].map(|file| read(&folder, file)) {
        assert_eq!(comment.contains("no plan"), verdict == "no-plan", "{comment}");
    }
    (github.success(), verdict)
}

#[test]
fn a_dangerous_change_fails_a_job_unless_the_input_says_otherwise() {
    for (change, arguments, verdict, passes) in sample([
        ("git reset -q --hard HEAD^", "", "unchanged", [true; 3]),
        ("echo 'replicas: 5' > clusters/shop.yaml", "", "safe", [true; 3]),
        ("echo 'storage: {size: 20Gi}' > clusters/shop.yaml", "", "needs-steps", [true, true, false]),
        ("true", "--fail-on dangerous", "dangerous", [true, false, false]),
        ("echo 'replicas: many' > clusters/shop.yaml", "", "no-plan", [true, false, false]),
        ("true", "--no-such-flag", "no-plan", [true, false, false]),
    ]) {
        for (fail_on, passes) in ["never", "", "steps"].into_iter().zip(passes) {
            assert_eq!(plan_on_both(change, fail_on, arguments), (passes, verdict.to_owned()), "{change} {fail_on}");
        }
    }
    assert_eq!(plan_on_both("true", "dangerus", ""), (false, "no-plan".to_owned()));
}

#[test]
fn github_compares_each_checkout_with_its_base() {
    // The pull request scales in. Then main adds a release, which the pull request must not seem to remove.
    let history = "git config user.name a; git config user.email a@example.com; git branch -m pr; git checkout -qb main HEAD^\n\
                   echo '{}' > clusters/wiki.yaml; git add .; git commit -qm c; git rev-parse HEAD > ../base";
    for checkout in sample([
        "git checkout -q pr",
        "git checkout -q pr; for _ in $(seq 210); do git commit -q --allow-empty -m more; done",
        "git checkout -q pr; git merge -q --no-edit main",
        "git checkout -q --detach; git merge -q -m \"Merge $(git rev-parse pr) into $(git rev-parse main)\" pr",
    ]) {
        let folder = pull_request();
        shell(&folder.path().join("work"), &format!("{history}; {checkout}; git branch checkout"));
        shell(folder.path(), "mv work origin; git clone -q --depth 1 --branch checkout file://$PWD/origin work");
        run_step_in(&folder, "github-plan.sh", &[]);
        let summary = read(&folder, "summary");
        assert!(
            summary.contains("**dangerous**: `clusters/shop.yaml`") && !summary.contains("wiki"),
            "{checkout}: {summary}"
        );
    }
}

#[test]
fn a_base_that_cannot_be_fetched_is_no_plan() {
    for (fail_on, passes) in [("never", true), ("dangerous", false)] {
        assert_eq!(plan_on_both("printf %040d 1 > ../base", fail_on, ""), (passes, "no-plan".to_owned()));
    }
}

#[test]
fn each_use_of_the_action_looks_for_its_own_comment() {
    let key = |files| {
        let (folder, _, requests) = run_step("github-plan.sh", &[("COMMENT", "true"), ("FILES", files)]);
        let key = read(&folder, "rqchart-comment.md").lines().nth(1).unwrap().to_owned();
        assert!(requests.contains(&key), "{requests}");
        key
    };
    assert_eq!(key("clusters/*.yaml"), key("clusters/*.yaml"));
    assert_ne!(key("clusters/*.yaml"), key("clusters/shop.yaml"));
}

#[test]
fn gitlab_says_why_there_is_no_comment() {
    assert!(run_step("gitlab-plan.sh", &[]).1.contains("Protect variable"));
}

#[test]
fn an_rqchart_without_review_fails_the_job() {
    let older = "printf '#!/bin/sh\\n[ $1 != review ]' > ../bin/rqchart; chmod +x ../bin/rqchart";
    for fail_on in ["never", "dangerous"] {
        assert_eq!(plan_on_both(older, fail_on, ""), (false, "no-plan".to_owned()));
    }
    let folder = pull_request();
    shell(&folder.path().join("work"), older);
    let output = run_step_in(&folder, "github-plan.sh", &[]);
    assert!(String::from_utf8_lossy(&output.stderr).contains("error: the installed rqchart is too old"));
    assert!(read(&folder, "summary").contains("the installed rqchart is too old"));
}

#[test]
fn a_fleet_replaces_the_files() {
    let fleet = [("RQCHART_FLEET", "clusters"), ("FILES", "none.yaml"), ("RQCHART_FILES", "none.yaml")];
    let folder = pull_request();
    shell(&folder.path().join("work"), "rm clusters/*hacked*");
    for script in ["github-lint.sh", "gitlab-lint.sh", "github-plan.sh", "gitlab-plan.sh"] {
        let output = run_step_in(&folder, script, &fleet);
        assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
    }
    assert!(read(&folder, "output").ends_with("verdict=dangerous\n"));
    assert!(read(&folder, "work/rqchart-plan.md").contains("- **dangerous**: `clusters/shop.yaml`"));
}

/// A repository `source` with these scripts and no archive. `cargo` adds a line to the file `builds`, and writes a program.
fn source_without_archive() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    write_program(&folder.path().join("bin/curl"), "exit 22\n");
    let builds = "echo >> \"${0%/*}/../builds\"; while [ $# -gt 1 ]; do shift; done\n\
                  mkdir \"$1/bin\"; echo '#!/bin/sh' > \"$1/bin/rqchart\"; chmod +x \"$1/bin/rqchart\"\n";
    write_program(&folder.path().join("bin/cargo"), builds);
    let copy = "mkdir -p work source/chart source/crates; cd source; cp -R \"$root/integrations\" \"$root\"/Cargo.* .\n\
                touch chart/a crates/a; git init -q -b main; git config user.name a; git config user.email a@example.com\n\
                git add .; git commit -q -m a";
    shell(folder.path(), &format!("root='{}'; {copy}", root().display()));
    folder
}

#[test]
fn the_key_of_githubs_cache_follows_the_sources() {
    let folder = source_without_archive();
    let key = |change: &str| {
        shell(folder.path(), &format!("{change}; source/integrations/cache-key.sh > key"));
        read(&folder, "key")
    };
    let mut keys = vec![key("true")];
    assert_eq!(key("mv source moved; cp -R moved source; rm -rf source/.git; touch source/README.md"), keys[0]);
    for file in ["crates/a", "chart/a", "chart/new", "Cargo.lock"] {
        let key = key(&format!("echo >> source/{file}"));
        assert!(key.starts_with("rqchart-") && !keys.contains(&key), "{file}");
        keys.push(key);
    }
}

#[test]
fn gitlab_builds_each_commit_once() {
    let folder = source_without_archive();
    let jobs: Value =
        serde_yaml::from_str(&fs::read_to_string(root().join("integrations/gitlab.yml")).unwrap()).unwrap();
    let lines = jobs[".rqchart"]["before_script"].as_array().unwrap().iter().map(|line| line.as_str().unwrap());
    let script = lines.collect::<Vec<_>>().join("\n");
    let script = script.replace("/tmp/rqchart", "../job/clone").replace("/usr/local/bin", "../job/bin");
    // Each job gets a new machine, and only the cache stays in `work`.
    let script = format!("rm -rf ../job; mkdir -p ../job/bin\n{script}\ntest -x ../job/bin/rqchart");
    let run_job = |change: &str| {
        shell(folder.path(), change);
        let mut job = Command::new("bash");
        job.args(["-ec", &script]).current_dir(folder.path().join("work"));
        job.env("PATH", format!("{}/bin:{}", folder.path().display(), std::env::var("PATH").unwrap()));
        job.envs([("RQCHART_REPOSITORY", "../source"), ("RQCHART_REF", "main")]);
        let output = job.output().unwrap();
        let says_so = String::from_utf8_lossy(&output.stderr).contains("so cargo builds it");
        (output.status.success(), says_so, read(&folder, "builds").lines().count())
    };
    assert_eq!(run_job("true"), (true, true, 1));
    assert_eq!(run_job("true"), (true, false, 1));
    assert_eq!(run_job("chmod -x work/.rqchart-cache/*"), (true, true, 2), "a program that doesn't run");
    let older_program = "echo '[ $1 != review ]' | tee -a work/.rqchart-cache/*";
    assert_eq!(run_job(older_program), (false, false, 2), "a program without `review`");
    let older_scripts = "cd source; echo > integrations/plan.sh; git commit -q -a -m b";
    assert_eq!(run_job(older_scripts), (false, true, 3), "scripts without `review`");
    assert_eq!(fs::read_dir(folder.path().join("work/.rqchart-cache")).unwrap().count(), 1);
}

#[test]
fn the_release_workflow_works_for_an_owner_with_capital_letters() {
    let workflow = fs::read_to_string(root().join(".github/workflows/release.yml")).unwrap();
    let workflow: Value = serde_yaml::from_str(&workflow).unwrap();
    let folder = tempfile::tempdir().unwrap();
    write_program(&folder.path().join("bin/skopeo"), "cat > /dev/null; echo \"$@\" >> requests\n");
    let run_step = |job: &str, name: &str| {
        let steps = workflow["jobs"][job]["steps"].as_array().unwrap();
        let script = steps.iter().find(|step| step["name"] == name).unwrap()["run"].as_str().unwrap();
        let mut step = Command::new("bash");
        step.args(["-ec", script]).current_dir(&folder).env("GITHUB_OUTPUT", "output");
        step.env("PATH", format!("{}/bin:{}", folder.path().display(), std::env::var("PATH").unwrap()));
        step.envs([("GITHUB_SERVER_URL", "https://github.com"), ("GITHUB_REPOSITORY", "Acme/DB")]);
        step.env("GITHUB_REF_NAME", "v1.0.0").output().unwrap().status.success()
    };
    for (name, is_right) in [("acme/db", true), ("acme/db2", false)] {
        fs::write(folder.path().join("Cargo.toml"), format!("repository = \"https://github.com/{name}\"\n")).unwrap();
        assert_eq!(run_step("page", "Cargo.toml names this repository"), is_right);
    }
    assert!(run_step("image", "Push the container image"));
    assert!(read(&folder, "requests").contains(" docker://ghcr.io/acme/db:1.0.0\n"));
}
