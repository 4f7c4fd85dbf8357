//! Interrupts the commands that write files, at each system call that changes a file. They must leave the old or the new files, no
//! temporary ones, and an exit code that says which.

use crate::sample::sample;
use crate::workdir::Workdir;

/// A command line that writes the old files, and one that writes the new ones.
const COMMANDS: [(&str, &str); 5] = [
    (
        "rqchart template a --set membership.prune=true --output-dir out",
        "rqchart template a --set replicas=5 --output-dir out",
    ),
    ("true", "rqchart template --fleet fleet --output-dir out"),
    ("rqchart export helm a -d out", "rqchart export helm a --set replicas=5 -d out"),
    ("rqchart package -d out", "rqchart package -f fleet/shop/a.yaml -d out"),
    ("true", "rqchart create out"),
];

/// Patterns of system calls. Their names differ between processors.
const CALLS: [&str; 5] = ["/^mkdir", "write", "fsync", "/^link", "/^rename"];
/// Later calls only repeat the same for further files.
const MAX_CALLS: usize = 6;

#[test]
fn a_signal_leaves_the_old_or_the_new_files() {
    check(&["signal=INT", "signal=TERM", "signal=HUP", "signal=QUIT", "signal=XFSZ"]);
}

#[test]
fn a_failed_write_leaves_the_old_or_the_new_files() {
    check(&["error=ENOSPC", "error=EROFS", "error=EPIPE"]);
}

/// Causes the faults in turn.
fn check(faults: &[&str]) {
    let workdir = Workdir::new();
    if !workdir.works("strace -f -qq -o /dev/null true") {
        return;
    }
    workdir.write("fleet/shop/a.yaml", "replicas: 5\n");
    let mut faults = faults.iter().cycle();
    for (prepare, command) in COMMANDS {
        assert_eq!(workdir.run(&format!("rm -rf out old; mkdir out; {prepare} && cp -r out old && {command}")).code, 0);
        let (old, new) = (workdir.files("old"), workdir.files("out"));
        assert!(old != new, "{command}");
        for call in CALLS {
            for (number, fault) in sample(1..=MAX_CALLS).zip(&mut faults) {
                let strace = format!("strace -f -qq -o trace -e trace={call} -e inject={call}:{fault}:when={number}");
                let run = workdir.run(&format!("ulimit -c 0; rm -r out; cp -r old out; {strace} {command}; exit $?"));
                // The files are complete before a command prints their names.
                let is_written = run.code == 0 || run.to_string().contains("standard output");
                let expected = if is_written { &new } else { &old };
                assert!(workdir.files("out") == *expected, "{run}{}", workdir.listing("out"));
                if workdir.read("trace").lines().count() < number {
                    break;
                }
            }
        }
    }
}
