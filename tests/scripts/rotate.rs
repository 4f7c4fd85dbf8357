//! Tests which backups `rotate.sh` deletes and holds, in a folder. `--test tools backup::` runs it with rqlited and rclone.

use std::fs;
use std::process::Command;

use crate::pod::{Image, scripts};
use crate::{Test, tests};

/// Each argument is a job with the facts of its backup, or `let-go`. The backups have the names 1, 2 and so on.
const JOBS: &str = r#"
fail() { echo "$*" >&2; exit 1; }
is_listed() { [ -e "$1" ]; }
show() { cat "$1"; }
mark() { echo "$2" >"$1"; }
remove() { rm "$1"; }
sizes() { for file in [0-9]; do echo "$(cat "$file");$file"; done; }
KEEP=1 number=0
for job; do
  [ "$job" != let-go ] || { rm ./*-hold; continue; }
  number=$((number + 1))
  echo "${job%% *}" >"$number"
  case $job in *' '*) rotate "$number" "$job" record "$(printf '%s\n' [0-9])" ;; esac
done"#;

pub fn tests() -> Vec<Test> {
    tests![the_last_backup_before_a_loss_is_held]
}

fn the_last_backup_before_a_loss_is_held() {
    let (_, script) = scripts().into_iter().find(|(name, _)| name == "rotate.sh").unwrap();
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
        let folder = tempfile::tempdir().unwrap();
        let mut shell = Command::new(Image::programs().join("sh"));
        let script = script.replace("/dev/termination-log", "message");
        shell.args(["-euc", &format!("{script}{JOBS}"), "job"]).args(jobs.split(',')).current_dir(&folder);
        let output = shell.output().unwrap();
        assert!(output.status.success() && output.stderr.is_empty(), "{case}: {output:?}");
        let left: String =
            ('1'..='9').filter(|name| fs::exists(folder.path().join(name.to_string())).unwrap()).collect();
        assert_eq!(left, expected, "{case}");
    }
}
