//! Each flag of Helm 3 and 4 works in rqchart, is accepted, or is refused with a sentence: `cargo test --workspace --test tools -- helm_flags`.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, Output};

use rqchart_tests::programs::rqchart_folder;

use crate::helm::helms;

/// With `--help`, neither program does anything, and rqchart still reads the arguments before it.
fn help(program: &Path, arguments: &[String]) -> Output {
    Command::new(program).args(arguments).arg("--help").output().unwrap()
}

/// Returns the lines below the headings that end in a text.
fn section<'a>(help: &'a str, heading: &'a str) -> impl Iterator<Item = &'a str> {
    help.split(heading).skip(1).flat_map(|rest| rest.lines().skip(1).take_while(|line| !line.is_empty()))
}

/// Collects a command line for each flag of a command that both programs have, and of its subcommands.
fn collect(helm: &Path, rqchart: &Path, command: &[String], lines: &mut BTreeSet<Vec<String>>) {
    let text = String::from_utf8(help(helm, command).stdout).unwrap();
    for name in section(&text, "Available Commands:").filter_map(|line| line.split_whitespace().next()) {
        let command = [command, &[name.to_owned()]].concat();
        if help(rqchart, &command).status.success() {
            collect(helm, rqchart, &command, lines);
        }
    }
    // The global flags are also listed for each command, and `get` alone does nothing.
    if text.contains("Available Commands:") {
        return;
    }
    for line in section(&text, "Flags:").map(str::trim).filter(|line| line.starts_with('-')) {
        // `-n, --namespace string   description`; a value in brackets is optional.
        let (names, kinds): (Vec<_>, Vec<_>) =
            line.split("  ").next().unwrap().split(' ').partition(|it| it.starts_with('-'));
        let value = kinds.iter().filter(|kind| !kind.contains("[=")).map(|_| "1".to_owned());
        for name in names {
            lines.insert(
                command.iter().cloned().chain([name.trim_end_matches(',').to_owned()]).chain(value.clone()).collect(),
            );
        }
    }
}

#[test]
fn no_flag_of_helm_is_unknown() {
    let (rqchart, mut lines) = (rqchart_folder().join("rqchart"), BTreeSet::new());
    for helm in helms() {
        collect(&helm, &rqchart, &[], &mut lines);
        for expected in ["upgrade --wait", "uninstall --keep-history", "get manifest --revision 1", "list -n 1"] {
            assert!(lines.iter().any(|line| line.join(" ") == expected), "{expected} wasn't found");
        }
    }
    let is_unknown = |line: &&Vec<String>| {
        let (output, flag) = (help(&rqchart, line), line.iter().find(|word| word.starts_with('-')).unwrap());
        let message = String::from_utf8_lossy(&output.stderr);
        let is_refused = message.starts_with(&format!("error: {flag}")) || message.contains("invalid value '1'");
        // `--version` would succeed by printing the version.
        !(is_refused || String::from_utf8_lossy(&output.stdout).contains("Usage:"))
    };
    let unknown: Vec<_> = lines.iter().filter(is_unknown).map(|line| line.join(" ")).collect();
    assert!(unknown.is_empty(), "add these to crates/cli/src/cli/helm/table.rs: {unknown:#?}");
}
