//! Reads how a container has ended: from its status, and from the end of its log.

use k8s_openapi::jiff::{SignedDuration, Timestamp};
use rqchart::internal::mask_secrets;
use rqchart::internal::views::ContainerStatus;

/// A kubelet waits up to five minutes before a restart, and forgets a crash after ten.
const LATELY: SignedDuration = SignedDuration::from_mins(10);
const QUOTED_LINES: usize = 3;
const MAX_CHARACTERS: usize = 400;
/// After a line that begins with one of these, Go prints stacks or the usage.
const LAST_WORDS: [&str; 6] =
    ["panic: ", "fatal error: ", "SIG", "flag provided but not defined", "invalid value ", "invalid boolean "];

/// Whether a container was OOMKilled, and hasn't run for long since.
pub(crate) fn lacks_memory(status: ContainerStatus<'_>, now: Timestamp) -> bool {
    let exit = &status.json()[if status.is_terminated() { "state" } else { "lastState" }]["terminated"];
    let time = exit["finishedAt"].as_str().and_then(|time| time.parse().ok());
    exit["reason"] == "OOMKilled"
        && (!status.is_running() || time.is_some_and(|time| now.duration_since(time) < LATELY))
}

/// Returns the size of the database that start.sh has found.
pub(super) fn database_bytes(log: &str) -> Option<u64> {
    log.lines().find_map(|line| {
        line.strip_prefix("start.sh: the database has ")?.strip_suffix(" KiB")?.parse::<u64>().ok()?.checked_mul(1024)
    })
}

/// Whether a container has found no data, and rqlited hasn't opened a Raft log in it.
pub(super) fn has_no_data(log: &str) -> bool {
    let is_logged = |text: &str| log.contains(text);
    ["start.sh: no data here", "start.sh: rqlited does not start here"].into_iter().any(is_logged)
        && !is_logged("preexisting snapshots present")
        && !is_logged("init.sh: the SQL has run")
        && !is_logged("auto-restored successfully")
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
    fn a_container_that_has_opened_its_store_may_have_data() {
        let log = "start.sh: no data here; nodes with data: none\n";
        assert!(has_no_data(log) && !has_no_data("permission denied"));
        assert!(!has_no_data(&format!("{log}[store] 0 preexisting snapshots present")));
    }
}
