//! Tests which backups `rotate.sh` deletes and holds, in a folder. `--test tools backup::` runs it with rqlited and rclone.

use std::fs;
use std::process::Command;

use crate::pod::{Image, scripts};
use crate::{Test, tests};

/// Each argument is a job with the facts of its backup, `let-go`, or sets a variable. The backups have the names 1, 2 and so on.
const JOBS: &str = r#"
fail() { echo "$*" >&2; exit 1; }
is_listed() { [ -e "$1" ]; }
show() { cat "$1"; }
mark() { echo "$2" >"$1"; }
remove() { rm "$1"; }
sizes() { for file in [0-9]; do echo "$(cat "$file");$file"; done; }
free_bytes() { [ -z "${SPACE-}" ] || sizes | awk -v free="$SPACE" '{ free -= $1 } END { print free }'; }
KEEP=1 number=0
for job; do
  case $job in *=*) eval "$job"; continue ;; esac
  [ "$job" != let-go ] || { for file in *-hold; do mv "$file" "${file%hold}free"; done; continue; }
  number=$((number + 1))
  echo "${job%% *}" >"$number"
  case $job in *' '*) rotate "$number" "$job" record "$(printf '%s\n' [0-9])" ;; esac
done"#;

pub fn tests() -> Vec<Test> {
    tests![the_last_backup_before_a_loss_is_held, a_job_of_a_person_leaves_old_backups]
}

/// Returns the backups that are left, and the log.
fn run(jobs: &str) -> (String, String) {
    let (_, script) = scripts().into_iter().find(|(name, _)| name == "rotate.sh").unwrap();
    let folder = tempfile::tempdir().unwrap();
    let mut shell = Command::new(Image::programs().join("sh"));
    let script = script.replace("/dev/termination-log", "message");
    shell.args(["-euc", &format!("{script}{JOBS}"), "job"]).args(jobs.split(',')).current_dir(&folder);
    let output = shell.output().unwrap();
    assert!(output.status.success() && output.stderr.is_empty(), "{jobs}: {output:?}");
    let left = ('1'..='9').filter(|name| fs::exists(folder.path().join(name.to_string())).unwrap()).collect();
    (left, String::from_utf8(output.stdout).unwrap())
}

fn a_job_of_a_person_leaves_old_backups() {
    const FOUR: &str = "100 1 a,100 2 b,100 3 c,100 4 d";
    for (case, jobs, expected) in [
        ("rqchart", format!("JOB=rqdb-backup-now-x7k2p,{FOUR}"), "1234"),
        ("kubectl, with a date", format!("JOB=rqdb-backup-20270104,{FOUR}"), "1234"),
        ("kubectl, with seconds", format!("JOB=rqdb-backup-1799000000,{FOUR}"), "1234"),
        ("the CronJob", format!("JOB=rqdb-backup-29983456,{FOUR}"), "34"),
        ("the CronJob afterwards", format!("JOB=now,{FOUR},JOB=rqdb-backup-30000001,100 5 e"), "45"),
        ("a suspended schedule", FOUR.to_owned(), "34"),
        ("no room for a fourth", format!("JOB=now SPACE=450,{FOUR}"), "234"),
        ("no room at all", format!("JOB=now SPACE=250,{FOUR}"), "34"),
        ("one was let go", "JOB=now,100 1 a,100 2 b,9 3 c,let-go,9 4 d".to_owned(), "134"),
    ] {
        assert_eq!(run(&format!("KEEP=2,{jobs}")).0, expected, "{case}");
    }
    let (_, log) = run("KEEP=2,100 1 a,100 2 b,JOB=now,100 3 c");
    let due: Vec<_> =
        log.lines().filter_map(|line| line.strip_prefix("job: the next scheduled job will delete ")).collect();
    assert_eq!(due, ["1", "2"], "{log}");
    assert!(run("JOB=now SPACE=250,100 1 a,100 2 b").1.contains("would not fit beside 1\njob: removed 1"));
}

fn the_last_backup_before_a_loss_is_held() {
    for (case, jobs, expected) in [
        ("growth, and the loss of half", "90 5 a,100 6 b,50 7 c", "3"),
        ("the loss of most", "9000000000 5 a,4400000000 6 b,4400000000 7 c", "13"),
        ("a new log with as much data", "100 10 a,100 9 b,100 11 c", "13"),
        ("a new log with the same database", "100 10 a,100 3 a", "2"),
        ("a database without rows is lost", "0 10 a,0 3 b", "2"),
        ("a second loss", "100 9 a,10 5 b,10 3 c,10 4 d", "124"),
        ("a loss every day", "100 1 a,0 2 b,100 3 c,0 4 d,90 5 e,0 6 f", "156"),
        ("a small loss after a large one", "9 1 a,0 2 b,100 3 c,10 4 d,0 5 e", "1345"),
        ("it was let go", "100 5 a,0 6 b,let-go,0 7 c", "3"),
        ("backups of older scripts", "100,100,10,10 3 a,10 4 b", "25"),
    ] {
        assert_eq!(run(jobs).0, expected, "{case}");
    }
}
