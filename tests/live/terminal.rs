//! What a new user sees on a narrow terminal.

use rqchart_tests::drill::Outcome;

use crate::release::Release;

/// Returns a line that types some input into a command, on a terminal with 80 columns.
fn typed(input: &str, command: &str) -> String {
    format!("printf '{input}' | TERM=xterm NO_COLOR=1 script -qec 'stty rows 24 cols 80; {command}' /dev/null")
}

pub fn first_hour(release: &Release) -> Outcome {
    release.expect("rqchart apply rqbd --dry-run", 1, &["rqbd is a new release", "has rqdb. Did you mean rqdb?"])?;
    let apply = "rqchart apply rqdb -f values.yaml --set revision=a";
    release.expect(&typed(r"y\nno\n", apply), 2, &["whole word yes", "wasn't yes"])?;
    let output = release.expect(&typed(r"y\nyes\n", apply), 0, &["Done"])?;
    assert!(!output.contains("formation") && !output.contains("new release"), "{output}");
    // Only lines that are erased again begin with this sequence.
    assert_eq!(output.matches("waiting:").count(), output.matches("\x1b[?7l  waiting:").count(), "{output:?}");
    for command in ["history", "list", "status"] {
        let output = release.expect(&typed("", &format!("rqchart {command}")), 0, &[])?;
        assert!(output.lines().all(|line| line.trim_end().len() <= 80), "{output}");
    }
    release.expect("rqchart history", 0, &["docker.io/rqlite/rqlite:"]).map(drop)
}
