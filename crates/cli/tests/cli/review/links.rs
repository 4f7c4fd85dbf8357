//! Each kind of input with each kind of link: a link of a pull request leads only to what git tracks.

use super::{COMMIT, shell};
use crate::workdir::Workdir;

/// Files that a job has: beside the repository, in `.git`, ignored, and in a repository that it has cloned.
const HIDDEN: [&str; 4] = ["../outside", ".git/hidden", "ignored", "ignored/clone"];
/// Each has files with the same names.
const TRACKED: [&str; 2] = ["tracked", "module"];

/// The link, its target below one of those folders, and the flags that read it.
const INPUTS: [(&str, &str, &str); 11] = [
    ("db/prod/shop.yaml", "db/prod/shop.yaml", ""),
    ("db/values.yaml", "db/prod/shop.yaml", ""),
    ("db", "db", ""),
    ("c", "c", ""),
    ("base.yaml", "db/prod/shop.yaml", "-f base.yaml"),
    ("text", "db/prod/shop.yaml", "--set-file annotations.a=text"),
    ("shared", "db/prod", "-f shared/shop.yaml"),
    ("flagged", "c", "--chart flagged"),
    // These are for a chart that is the whole repository.
    ("files/x", "db/prod/shop.yaml", "--chart ."),
    ("files", "c/files", "--chart ."),
    ("values.yaml", "db/prod/shop.yaml", "--chart ."),
];

/// Writes a fleet and a chart, with a text in each file.
fn write_inputs(workdir: &Workdir, folder: &str, chart: &str, text: &str) {
    let values = format!("annotations: {{ a: {text} }}\n");
    let template = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a, namespace: {{ namespace }} }\n\
                    data: { a: {{ file(path=\"x\") | toJson }} }\n";
    workdir.write(&format!("{folder}/db/prod/shop.yaml"), &values);
    workdir.write(&format!("{folder}/{chart}/Chart.yaml"), "{ name: shop, version: 1.0.0, extends: rqlite }");
    workdir.write(&format!("{folder}/{chart}/values.yaml"), &values);
    workdir.write(&format!("{folder}/{chart}/files/x"), text);
    workdir.write(&format!("{folder}/{chart}/templates/a.yaml.tera"), template);
}

fn repository() -> Workdir {
    let workdir = Workdir::new();
    for chart in ["c", "."] {
        write_inputs(&workdir, "repo", chart, "old");
    }
    workdir.write("repo/db/prod/wiki.yaml", "chart: ../../c");
    workdir.write("repo/.gitignore", "/ignored");
    for folder in TRACKED {
        write_inputs(&workdir, &format!("repo/{folder}"), "c", "public");
    }
    shell(&workdir, &format!("cd repo; (cd module; git init -q; {COMMIT}); git init -q; {COMMIT}"));
    for folder in HIDDEN {
        write_inputs(&workdir, &format!("repo/{folder}"), "c", "hunter22");
    }
    shell(&workdir, &format!("cd repo/ignored/clone; git init -q; {COMMIT}"));
    workdir
}

#[test]
fn a_link_leads_only_to_what_git_tracks() {
    let workdir = repository();
    for (link, target, flags) in INPUTS {
        for folder in HIDDEN.into_iter().chain(TRACKED) {
            let link = format!("rm -rf {link}; ln -s \"$PWD/{folder}/{target}\" {link}");
            shell(&workdir, &format!("cd repo; git reset -q --hard; {link}; git add -A"));
            let job = workdir.run(&format!("cd repo; RQCHART_ROOT=$PWD rqchart template --fleet db {flags}"));
            if TRACKED.contains(&folder) {
                assert!(job.code == 0 && job.stdout().contains("public"), "{link}: {job}");
                continue;
            }
            let review = workdir.run(&format!("cd repo; rqchart review HEAD --fleet db --show-values {flags}"));
            for run in [job, review] {
                assert!(run.code != 0 && !run.to_string().contains("hunter22"), "{link}: {run}");
            }
        }
    }
}

#[test]
fn a_file_without_a_link_may_be_ignored_but_not_in_git_s_folder() {
    let workdir = repository();
    let run = |folder: &str| workdir.run(&format!("cd repo; RQCHART_ROOT=$PWD rqchart template --chart {folder}/c"));
    assert!(run("ignored").success().contains("hunter22"));
    assert!(run(".git/hidden").failure(2).contains("leads into .git"));
}

#[test]
fn without_git_a_link_stays_in_the_folder() {
    let workdir = repository();
    shell(&workdir, "cd repo; rm -rf .git; ln -s ignored/c inside; ln -s ../outside/c away");
    let run = |link: &str| workdir.run(&format!("cd repo; RQCHART_ROOT=$PWD rqchart template --chart {link}"));
    run("inside").success();
    assert!(run("away").failure(2).contains("leads out of the repository"));
}

#[test]
fn no_report_is_written_through_a_link() {
    let workdir = repository();
    shell(&workdir, "cd repo; ln -s ../new comment.md; ln -s ../outside out; git add -A");
    for flag in ["--comment-file comment.md", "--verdict-file out/new"] {
        let run = workdir.run(&format!("cd repo; rqchart review HEAD --fleet db {flag}"));
        assert!(run.failure(2).contains("no report is written"), "{run}");
    }
    assert!(!workdir.path("new").exists() && !workdir.path("outside/new").exists());
}
