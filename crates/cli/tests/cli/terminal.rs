//! Text on a terminal of some width, compared with the text in a pipe.

use crate::workdir::Workdir;

/// Returns what a terminal gets, without colours.
fn on_terminal(workdir: &Workdir, columns: usize, line: &str) -> String {
    let run = workdir.run(&format!("NO_COLOR=1 script -qec 'stty rows 24 cols {columns}; {line}' /dev/null"));
    // A progress line ends with this sequence.
    run.stdout().rsplit("\x1b[K").next().unwrap_or_default().replace('\r', "")
}

#[test]
fn only_commands_are_wider_than_the_terminal() {
    let workdir = Workdir::with_values("replicas: 5");
    if !workdir.works("script -qec true /dev/null") {
        return;
    }
    for (columns, arguments) in [80, 100].into_iter().cycle().zip([
        "plan values.yaml values.yaml --set replicas=1",
        "apply --help",
        "simulate",
        "explain formation",
        "lint --set replicas=2,probes=1,storage.ephemeral=true",
        "--help",
        "explain memory",
    ]) {
        let line = format!("rqchart {arguments} 2>&1");
        let (piped, wrapped) = (workdir.run(&line).stdout().to_owned(), on_terminal(&workdir, columns, &line));
        assert!(wrapped.split_whitespace().eq(piped.split_whitespace()), "{line}:\n{wrapped}");
        assert!(wrapped.lines().count() > piped.lines().count() || columns > 80, "{line}:\n{wrapped}");
        let is_command = |line: &&str| ["kubectl ", "rqchart template "].iter().any(|it| line.trim().starts_with(it));
        let too_long: Vec<_> = wrapped.lines().filter(|it| it.chars().count() > columns && !is_command(it)).collect();
        assert_eq!(too_long, [""; 0], "{line}");
        assert!(piped.lines().filter(is_command).all(|command| wrapped.contains(command)), "{line}:\n{wrapped}");
    }
}

#[test]
fn data_is_never_wrapped() {
    let workdir = Workdir::with_values("replicas: 5");
    if !workdir.works("script -qec true /dev/null") {
        return;
    }
    let plan = "plan values.yaml values.yaml --set replicas=3 -o";
    for arguments in
        ["template", "show values", "simulate -s initial -o json", &format!("{plan} json"), &format!("{plan} script")]
    {
        let line = format!("rqchart {arguments} 2>/dev/null");
        assert!(on_terminal(&workdir, 40, &line) == workdir.run(&line).stdout(), "{line}");
    }
}

#[test]
fn a_clean_lint_says_so_only_to_a_person() {
    let workdir = Workdir::with_values("replicas: 5");
    if !workdir.works("script -qec true /dev/null") {
        return;
    }
    for (line, is_clean) in [("lint", true), ("lint values.yaml", true), ("lint --set replicas=4", false)] {
        let line = format!("rqchart {line} 2>&1");
        assert_eq!(on_terminal(&workdir, 80, &line).contains("No problems found."), is_clean, "{line}");
        assert!(!workdir.run(&line).stdout().contains("No problems"), "{line}");
    }
}
