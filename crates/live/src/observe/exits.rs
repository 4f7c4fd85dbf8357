//! Reads how a container has ended: from its status, and from the end of its log.

use k8s_openapi::jiff::{SignedDuration, Timestamp};
use rqchart::internal::mask_secrets;
use rqchart::internal::views::ContainerStatus;
use serde_json::Value;

/// A kubelet waits up to five minutes before a restart, and forgets a crash after ten.
const LATELY: SignedDuration = SignedDuration::from_mins(10);
const QUOTED_LINES: usize = 3;
const MAX_CHARACTERS: usize = 400;
/// After a line that begins with one of these, Go prints stacks or the usage.
const LAST_WORDS: [&str; 6] =
    ["panic: ", "fatal error: ", "SIG", "flag provided but not defined", "invalid value ", "invalid boolean "];
/// The beginnings of rqlited's errors that come before it can take a write, in version 10.2.7.
const EARLY_ERRORS: [&str; 17] = [
    "flag provided but not defined",
    "invalid value ",
    "invalid boolean ",
    "fatal: ",
    "failed to parse command-line flags",
    "failed to listen on",
    "failed to start node mux",
    "failed to create ",
    "failed to list extensions",
    "failed to load extension",
    "failed to check for existing data",
    "failed to download auto-restore file",
    "failed to preload auto-restore data",
    "failed to get credential store",
    "failed to start HTTP server",
    "failed to open store",
    "start.sh: restore failed", // it hasn't started rqlited then
];
/// What start.sh logs when it has found no Raft log.
const NO_DATA: &str = "start.sh: no data here";
/// What it logs instead if not even its placeholder can run.
const NO_PLACEHOLDER: &str = "start.sh: rqlited does not start here";
/// What start.sh logs if it refuses to start a new cluster on a disk with rows.
const NO_LOG: &str = "start.sh: this disk has rows, but no Raft log";
/// What rqlited logs before it reads its Raft log, its snapshots and its database.
const OPENS_DATA: &str = "opening store with node ID";
/// Parts of last words that name another cause than the data, although they come after [`OPENS_DATA`].
const OTHER_CAUSES: [&str; 8] = [
    "permission denied",
    "read-only file system",
    "clustering failure",
    "auto-backup",
    "failed to register",
    "extension",
    ".so:",
    "rqlite server stopped",
];
/// Go's exit code after a signal or a panic.
const CRASH: u64 = 2;
/// A fault this near to the stack pointer is in the guard page of the stack.
const NEAR_STACK: u64 = 64 << 10;

/// Returns how a container has ended last, or null.
fn last_exit(status: ContainerStatus<'_>) -> &Value {
    &status.json()[if status.is_terminated() { "state" } else { "lastState" }]["terminated"]
}

pub(super) fn is_recent(time: &Value, now: Timestamp) -> bool {
    time.as_str().and_then(|time| time.parse().ok()).is_some_and(|time| now.duration_since(time) < LATELY)
}

/// Whether a container was OOMKilled, and hasn't run for long since.
pub(crate) fn lacks_memory(status: ContainerStatus<'_>, now: Timestamp) -> bool {
    let exit = last_exit(status);
    exit["reason"] == "OOMKilled" && (!status.is_running() || is_recent(&exit["finishedAt"], now))
}

/// Whether a container has ended last as rqlited does after a crash.
pub(crate) fn has_crashed(status: ContainerStatus<'_>) -> bool {
    last_exit(status)["exitCode"] == CRASH
}

/// Whether a container has ended last by an error of its own, and wasn't stopped or killed. Only then its log says why.
pub(super) fn has_ended_itself(status: ContainerStatus<'_>) -> bool {
    last_exit(status)["exitCode"].as_u64().is_some_and(|code| (1..128).contains(&code))
}

/// Whether the end of a log can be the reason for the last exit. After a crash, a log without Go's report is of the next container.
pub(super) fn explains_exit(log: &str, status: ContainerStatus<'_>) -> bool {
    has_ended_itself(status) && (!has_crashed(status) || ends_with(log, &LAST_WORDS))
}

/// Whether a running container has had a predecessor, and hasn't run for long.
pub(super) fn has_just_restarted(status: ContainerStatus<'_>, now: Timestamp) -> bool {
    last_exit(status).is_object() && is_recent(&status.json()["state"]["running"]["startedAt"], now)
}

/// Returns the stack pointer from the registers that Go prints last after a signal.
fn stack_pointer(log: &str) -> Option<u64> {
    log.lines().rev().take(100).find_map(|line| address(line.strip_prefix("rsp ").or(line.strip_prefix("sp "))?))
}

fn address(text: &str) -> Option<u64> {
    u64::from_str_radix(text.split_whitespace().next()?.strip_prefix("0x")?, 16).ok()
}

/// Whether a log has the end of Go's report about a signal, but not its beginning. The report grows with the number of clients.
pub(super) fn lacks_start_of_crash(log: &str) -> bool {
    stack_pointer(log).is_some() && !log.lines().any(|line| line.starts_with("PC="))
}

/// Whether rqlited has crashed because C code, which is SQLite, has overflowed the stack of its thread.
pub(super) fn has_overflowed_stack(log: &str) -> bool {
    let Some((_, report)) = log.split_once("SIGSEGV: segmentation violation") else { return false };
    let fault = report.split_once(" addr=").and_then(|(_, rest)| address(rest));
    report.contains("signal arrived during cgo execution")
        && fault.zip(stack_pointer(report)).is_some_and(|(fault, stack)| fault.abs_diff(stack) < NEAR_STACK)
}

/// Returns the size of the database that start.sh has found.
pub(super) fn database_bytes(log: &str) -> Option<u64> {
    log.lines().find_map(|line| {
        line.strip_prefix("start.sh: the database has ")?.strip_suffix(" KiB")?.parse::<u64>().ok()?.checked_mul(1024)
    })
}

/// Whether start.sh has found no data, and hasn't loaded the first rows since. rqlited may have got data after that.
pub(super) fn has_started_empty(log: &str) -> bool {
    let is_logged = |text: &&str| log.contains(text);
    [NO_DATA, NO_PLACEHOLDER].iter().any(is_logged)
        && ![NO_LOG, "init.sh: the SQL has run", "auto-restored successfully"].iter().any(is_logged)
}

/// Whether a container that has exited has provably left no data: it has started empty, and its last words come from before the
/// first possible write. Other words prove nothing, because each version of rqlited can have its own.
pub(super) fn has_ended_empty(log: &str) -> bool {
    let was_waiting = ends_with(log, &[NO_DATA, "start.sh: restore: "]);
    has_started_empty(log) && (was_waiting || has_early_error(log))
}

/// Whether rqlited has exited after it had begun to open its data, and neither a signal nor a setting explains that.
/// No list of the messages about damage would be complete.
pub(super) fn has_failed_on_data(log: &str) -> bool {
    let last_words = last_lines(log).pop().unwrap_or_default();
    let is_signal = last_words.starts_with("SIG");
    let has_other_cause = is_signal
        || log.contains(NO_PLACEHOLDER)
        || OTHER_CAUSES.iter().any(|text| last_words.to_lowercase().contains(text));
    log.contains(NO_LOG) || log.contains(OPENS_DATA) && !has_other_cause
}

/// Whether a log shows that its container has exited, by an error at the start or by a crash.
pub(super) fn shows_exit(log: &str) -> bool {
    has_early_error(log) || stack_pointer(log).is_some()
}

fn has_early_error(log: &str) -> bool {
    log.contains(NO_PLACEHOLDER) || ends_with(log, &EARLY_ERRORS)
}

/// Whether the last words of a log have one of some beginnings.
fn ends_with(log: &str, starts: &[&str]) -> bool {
    last_lines(log).last().is_some_and(|line| starts.iter().any(|start| line.starts_with(start)))
}

/// Returns the lines that say why a program has exited.
pub(super) fn last_lines(log: &str) -> Vec<String> {
    let mut lines: Vec<_> = log.lines().filter(|line| !line.trim().is_empty()).collect();
    // A runtime copies stdout and stderr separately. So rqlited's logo, and what start.sh has printed before it, can follow
    // rqlited's error.
    let is_logo = |line: &str| line.starts_with(' ') && line.trim_start().starts_with(['|', '_']);
    if lines.last().is_some_and(|line| is_logo(line)) {
        while lines.pop_if(|line| is_logo(line) || line.starts_with("start.sh: ")).is_some() {}
    }
    let last = lines.iter().position(|line| LAST_WORDS.iter().any(|start| line.starts_with(start)));
    let end = last.map_or(lines.len(), |last| last + 1);
    lines[end.saturating_sub(QUOTED_LINES)..end].iter().map(|line| quote(line)).collect()
}

/// Returns the beginning of a line, without rqlited's prefix and without secrets.
pub(crate) fn quote(line: &str) -> String {
    let text = line.strip_prefix("[rqlited] ").and_then(|rest| rest.splitn(3, ' ').nth(2)).unwrap_or(line);
    mask_secrets(text.trim()).chars().take(MAX_CHARACTERS).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_kill_counts_until_the_container_has_run_for_a_while() {
        let killed = json!({ "terminated": { "reason": "OOMKilled", "finishedAt": "1970-01-01T00:00:00Z" } });
        for (state, seconds, expected) in
            [("running", 60, true), ("running", 900, false), ("waiting", 900, true), ("terminated", 60, false)]
        {
            let status = json!({ "state": { state: {} }, "lastState": killed });
            assert_eq!(lacks_memory(ContainerStatus(&status), Timestamp::from_second(seconds).unwrap()), expected);
        }
    }

    #[test]
    fn the_log_of_the_next_container_explains_no_crash() {
        for (code, log, expected) in
            [(2, "panic: a", true), (2, "visit the console", false), (1, "any words", true), (137, "a", false)]
        {
            let status = json!({ "lastState": { "terminated": { "exitCode": code } } });
            assert_eq!(explains_exit(log, ContainerStatus(&status)), expected, "{code} {log}");
        }
    }

    #[test]
    fn a_quote_ends_before_the_stacks_and_has_no_secret() {
        let log = "a\nb\n[rqlited] 2026/01/01 00:00:00 c\n\npanic: d\ngoroutine 1\n";
        assert_eq!(last_lines(log), ["b", "c", "panic: d"]);
        for line in [
            "get https://ada:canary@host/ failed",
            "parse \"https://host/canary?sig=canary\": bad",
            "with API_TOKEN=canary",
            r#"bad entry {"password": "two canary"}"#,
            "Authorization: Bearer canary",
            "run --password canary",
        ] {
            assert!(!quote(line).contains("canary"), "{}", quote(line));
        }
        let harmless = "failed to get credential store: open /etc/rqlite-auth/users.json: secret \"a\" not found";
        assert_eq!(quote(harmless), harmless);
    }

    #[test]
    fn an_error_counts_even_if_earlier_output_follows_it() {
        let log = "[rqlited] 2026/01/01 00:00:00 permission denied\nstart.sh: bootstrap\n";
        assert_eq!(last_lines(&format!("{log}\n   _ _\n | |  www.rqlite.io\n  |_|\n\n")), ["permission denied"]);
        assert_eq!(last_lines(log), ["permission denied", "start.sh: bootstrap"]);
    }

    #[test]
    fn only_known_last_words_prove_that_a_container_has_left_no_data() {
        let start = "start.sh: no data here; nodes with data: none\n";
        let unwritable = "[rqlited] 2026/01/01 00:00:00 failed to create extension store: permission denied";
        for (rest, expected) in [
            ("", true),
            ("start.sh: restore failed: the download has failed", true),
            ("start.sh: bootstrap\nflag provided but not defined: -a\nUsage:", true),
            (&format!("start.sh: bootstrap\n{unwritable}"), true),
            (&format!("init.sh: the SQL has run\nstart.sh: bootstrap\n{unwritable}"), false),
            ("start.sh: bootstrap", false),
            ("start.sh: bootstrap\n[store] 0 preexisting snapshots present", false),
            ("start.sh: bootstrap\nthe words of another version\npanic: after many writes", false),
        ] {
            assert_eq!(has_ended_empty(&format!("{start}{rest}")), expected, "{rest}");
        }
        assert!(!has_ended_empty(unwritable));
        assert!(has_ended_empty("start.sh: rqlited does not start here:\nany words"));
    }

    #[test]
    fn only_a_fault_beside_the_stack_pointer_is_an_overflow() {
        let end = "goroutine 9 [syscall]:\nrbp    0x7f61665f67a0\nrsp    0x7f61665d5f60\nfs     0x0\n";
        let log = |address: &str| {
            format!(
                "SIGSEGV: segmentation violation\nPC=0x147c77a m=7 sigcode=2 addr={address}\nsignal arrived during cgo execution\n\n{end}"
            )
        };
        assert_eq!(["0x7f61665d5f68", "0x0"].map(|it| has_overflowed_stack(&log(it))), [true, false]);
        assert!(lacks_start_of_crash(end) && !lacks_start_of_crash(&log("0x0")) && !lacks_start_of_crash("an error"));
    }
}
