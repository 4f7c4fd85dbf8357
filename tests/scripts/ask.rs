//! Tests the function `within` of `ask.sh`, which limits the time of a command. Here it runs real commands; other tests replace it.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::process::{Command, ExitStatus, Stdio};

use tempfile::TempDir;

use crate::Test;
use crate::pod::{Image, scripts};

pub fn tests() -> Vec<Test> {
    crate::tests![
        a_limit_keeps_input_output_and_exit_code,
        a_command_that_takes_too_long_is_killed,
        the_rest_of_the_limit_is_not_waited_for,
        nodes_are_asked_without_a_proxy,
        no_process_remains_after_the_command,
        no_process_remains_after_a_killed_command,
    ]
}

/// The result of some lines of shell.
struct Run {
    status: ExitStatus,
    out: String,
    err: String,
    /// The command lines of processes that still run after the shell has ended.
    remaining: Vec<String>,
}

/// Runs lines of shell after those of `ask.sh`.
fn run(lines: &str) -> Run {
    let folder = tempfile::tempdir().unwrap();
    for applet in ["cat", "echo", "sh", "tail", "true"] {
        symlink(Image::programs().join("busybox"), folder.path().join(applet)).unwrap();
    }
    let (_, ask) = scripts().into_iter().find(|(name, _)| name == "ask.sh").unwrap();
    fs::write(folder.path().join("script"), format!("set -eu\n{ask}\n{lines}\n")).unwrap();
    let output = |name| Stdio::from(File::create(folder.path().join(name)).unwrap());
    let mut command = Command::new(Image::programs().join("sh"));
    command.arg(folder.path().join("script")).env_clear().env("PATH", folder.path());
    let status = command.stdin(Stdio::null()).stdout(output("out")).stderr(output("err")).status().unwrap();
    let remaining = remaining_processes(&folder);
    let read = |name| fs::read_to_string(folder.path().join(name)).unwrap();
    Run { status, out: read("out"), err: read("err"), remaining }
}

/// Returns the processes whose PATH is this folder, as the shell set it.
fn remaining_processes(folder: &TempDir) -> Vec<String> {
    let path = format!("PATH={}", folder.path().display());
    let processes = fs::read_dir("/proc").unwrap().map(|entry| entry.unwrap().path());
    let read = |file| String::from_utf8_lossy(&fs::read(file).unwrap_or_default()).into_owned();
    let ours = processes.filter(|process| read(process.join("environ")).split('\0').any(|variable| variable == path));
    ours.map(|process| read(process.join("cmdline")).replace('\0', " ")).collect()
}

fn a_limit_keeps_input_output_and_exit_code() {
    let run = run("echo told | within 50 sh -c 'cat; echo complains >&2; exit 3' || echo $?");
    assert_eq!((&*run.out, &*run.err, run.status.code()), ("told\n3\n", "complains\n", Some(0)));
}

fn a_command_that_takes_too_long_is_killed() {
    let run = run("within 0.1 tail -f /dev/null || echo $?");
    assert_eq!((&*run.out, &*run.err, run.status.code()), ("143\n", "", Some(0)));
}

/// The limit is a day, so the test would not end.
fn the_rest_of_the_limit_is_not_waited_for() {
    let run = run("within 86400 true; answer=$(within 86400 echo told); echo \"$answer\" | within 86400 cat");
    assert_eq!((&*run.out, run.status.code()), ("told\n", Some(0)));
}

fn nodes_are_asked_without_a_proxy() {
    let names = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"];
    let set = names.map(|name| format!("{name}=http://proxy")).join(" ");
    let print = names.map(|name| format!("${{{name}-}}")).join("");
    let run = run(&format!("export {set}\nwithin 50 sh -c 'echo \"<{print}>\"'\necho \"$HTTPS_PROXY\""));
    assert_eq!(run.out, "<>\nhttp://proxy\n");
}

fn no_process_remains_after_the_command() {
    assert_eq!(run("within 50 true").remaining, [""; 0]);
}

fn no_process_remains_after_a_killed_command() {
    assert_eq!(run("within 0.1 tail -f /dev/null || :").remaining, [""; 0]);
}
