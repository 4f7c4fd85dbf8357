//! Tests the syntax of the scripts, and runs shellcheck on them.

use std::fs;
use std::process::{Command, Output};

use libtest_mimic::Completion;
use rqchart_tests::programs;
use tempfile::TempDir;

use crate::Test;
use crate::pod::{Image, scripts};

pub fn tests() -> Vec<Test> {
    let mut tests = crate::tests![busybox_can_parse_each_script];
    tests.push(("shellcheck_finds_nothing", Box::new(shellcheck_finds_nothing)));
    tests
}

fn folder_with_scripts() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in scripts() {
        fs::write(folder.path().join(name), text).unwrap();
    }
    folder
}

fn busybox_can_parse_each_script() {
    let folder = folder_with_scripts();
    for (name, _) in scripts() {
        let check = Command::new(Image::programs().join("sh")).arg("-n").arg(folder.path().join(&name)).output();
        assert_no_output(&name, &check.unwrap());
    }
}

fn shellcheck_finds_nothing() -> Completion {
    let Some(shellcheck) = programs::on_path("shellcheck") else {
        return Completion::ignored_with("shellcheck is not on PATH");
    };
    let folder = folder_with_scripts();
    let mut check = Command::new(shellcheck);
    check.args(["-x", "-s", "sh", "-P"]).arg(folder.path()).current_dir(folder.path());
    check.args(scripts().into_iter().map(|(name, _)| name));
    // The program runs these in pods.
    let live = concat!(env!("CARGO_MANIFEST_DIR"), "/../crates/live/src");
    let in_pods = [
        "act/recover/survivor.sh",
        "connect/kubernetes/watchdog.sh",
        "observe/folder.sh",
        "observe/scheduled/copies.sh",
    ];
    check.args(in_pods.map(|script| format!("{live}/{script}")));
    assert_no_output("shellcheck", &check.output().unwrap());
    Completion::Completed
}

/// Panics unless a program succeeded without output.
fn assert_no_output(program: &str, output: &Output) {
    let text = [String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr)].concat();
    assert!(output.status.success() && text.is_empty(), "{program}: {}\n{text}", output.status);
}
