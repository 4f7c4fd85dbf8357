//! Counts tests by their results, and skipped tests by their reasons.
//!
//! In: the output of `cargo test` and of `node --test`, line by line. Out: the lines that end `cargo xtask test`.

use std::collections::BTreeMap;
use std::fmt;

/// Parts of the reasons for skips that `--strict` allows, because `cargo xtask setup` can't prevent them.
/// A missing rqlited isn't among them: the most important tests need it.
const EXPECTED: &[&str] = &[
    "set $RQLITED_",
    "drills need root",
    "set $WEED",
    "set $GCS_SERVER",
    "set $JSON_EXPORTER",
    "policy tools are not on PATH",
    "set $ARGOCD",
    "set $SOURCE_CONTROLLER",
    "pods of a real cluster cannot reach",
    "no storage class can expand volumes", // such as on kind, whose volumes are folders without a size
    "this does not work here: unshare",    // some systems forbid user namespaces
    "openssl can't make X.509 version 1",  // OpenSSL 3.2 and later
];

/// The results of all tests so far.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    pub(crate) passed: usize,
    pub(crate) failed: usize,
    /// How many tests were skipped, by kind of test and reason.
    skipped: BTreeMap<(String, String), usize>,
    /// How many tests belong to another tier. They don't count as skipped.
    left_out: usize,
}

impl Summary {
    /// Counts one test that passed or failed.
    pub(crate) fn count(&mut self, passed: bool) {
        *(if passed { &mut self.passed } else { &mut self.failed }) += 1;
    }

    /// Counts one skipped test. `kind` is a noun such as `drill`.
    pub(crate) fn skip(&mut self, kind: &str, reason: &str) {
        *self.skipped.entry((kind.to_owned(), reason.to_owned())).or_default() += 1;
    }

    /// Counts a test that its harness has counted as passed, although it was skipped.
    pub(crate) fn skip_instead_of_pass(&mut self, reason: &str) {
        self.passed = self.passed.saturating_sub(1);
        self.skip("test", reason);
    }

    /// Adds the results of other tests.
    pub(crate) fn add(&mut self, Self { passed, failed, skipped, left_out }: Self) {
        self.passed += passed;
        self.failed += failed;
        self.left_out += left_out;
        for (cause, count) in skipped {
            *self.skipped.entry(cause).or_default() += count;
        }
    }

    /// Returns how many tests passed, failed or were skipped.
    pub(crate) fn total(&self) -> usize {
        self.passed + self.failed + self.skipped.values().sum::<usize>()
    }

    /// Counts the skipped tests as tests of another tier.
    pub(crate) fn leave_out_skipped(&mut self) {
        self.left_out += std::mem::take(&mut self.skipped).values().sum::<usize>();
    }

    /// Counts unexpected skips as failures, and returns a line for each reason.
    pub(crate) fn fail_unexpected_skips(&mut self) -> Vec<String> {
        let mut lines = Vec::new();
        self.skipped.retain(|(_, reason), count| {
            let is_expected = EXPECTED.iter().any(|expected| reason.contains(expected));
            if !is_expected {
                self.failed += *count;
                lines.push(format!("{count} skipped unexpectedly: {reason}"));
            }
            is_expected
        });
        lines
    }

    /// Reads one line that `cargo test` has printed. Returns whether it is about a test that didn't run.
    pub(crate) fn read_cargo(&mut self, line: &str) -> bool {
        if let Some(result) = line.strip_prefix("test result: ") {
            let number = |word: &str| {
                let part = result.split([';', '.']).find(|part| part.trim().ends_with(word))?;
                part.trim().split(' ').next()?.parse::<usize>().ok()
            };
            self.passed += number("passed").unwrap_or(0);
            self.failed += number("failed").unwrap_or(0);
            return false;
        }
        // test NAME ... ignored                    (of another tier)
        // test NAME ... ignored, REASON            (the same, with `#[ignore = "REASON"]`)
        // test [KIND] NAME ... ignored (REASON)    (skipped while it ran, by libtest-mimic)
        let Some((name, reason)) = line.strip_prefix("test ").and_then(|line| line.split_once(" ... ignored")) else {
            return false;
        };
        let kind = name.strip_prefix('[').and_then(|name| name.split_once(']')).map_or("test", |(kind, _)| kind);
        match reason.strip_prefix(" (").and_then(|reason| reason.strip_suffix(')')) {
            Some(reason) => self.skip(kind, reason),
            None => self.left_out += 1,
        }
        true
    }

    /// Reads one line that `node --test` has printed, as TAP (`ok 1 - NAME # SKIP REASON`) or for people (`﹣ NAME # REASON`).
    pub(crate) fn read_node(&mut self, line: &str) {
        let line = line.trim();
        if let Some((_, reason)) = line.split_once("# SKIP") {
            return self.skip("browser test", reason.trim());
        }
        if line.starts_with('﹣') {
            return self.skip("browser test", line.rsplit_once(" # ").map_or("", |(_, reason)| reason));
        }
        let count =
            |word: &str| line.trim_start_matches(['#', 'ℹ', ' ']).strip_prefix(word)?.trim().parse::<usize>().ok();
        self.passed += count("pass ").unwrap_or(0);
        self.failed += count("fail ").or_else(|| count("cancelled ")).unwrap_or(0);
    }
}

/// Skipped tests by reason, then one line with all counts.
impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.left_out > 0 {
            writeln!(f, "left out: {} of longer runs", self.left_out)?;
        }
        for ((kind, reason), count) in &self.skipped {
            let (noun, place) = kind.split_at(kind.find(" on ").unwrap_or(kind.len()));
            let plural = if *count == 1 { "" } else { "s" };
            writeln!(f, "skipped: {count} {noun}{plural}{place}: {reason}")?;
        }
        let skipped: usize = self.skipped.values().sum();
        write!(f, "{} passed, {} failed, {skipped} skipped", self.passed, self.failed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skipped_tests_are_counted_by_reason() {
        let mut summary = Summary::default();
        for line in [
            "running 7 tests",
            "test reads_a_file ... ok",
            "test [drill] ordered::power_cut   ... ignored (rqlited is not on PATH)",
            "test [drill] ordered::drain       ... ignored (rqlited is not on PATH)",
            "test takes_an_hour ... ignored",
            "test deploys ... ignored, needs a whole cluster",
            "test result: FAILED. 2 passed; 1 failed; 4 ignored; 0 measured; 0 filtered out; finished in 0.00s",
        ] {
            assert_eq!(summary.read_cargo(line), line.contains("ignored") && !line.contains("result"), "{line}");
        }
        summary.skip_instead_of_pass("helm is not on PATH");
        assert_eq!(
            summary.to_string(),
            "left out: 2 of longer runs\n\
             skipped: 2 drills: rqlited is not on PATH\n\
             skipped: 1 test: helm is not on PATH\n\
             1 passed, 1 failed, 3 skipped"
        );
    }

    #[test]
    fn only_unexpected_skips_become_failures() {
        let mut summary = Summary::default();
        summary.skip("drill", "drills need root");
        summary.skip("test", "rqlited is not on PATH; set $RQLITED");
        summary.skip("test", "rqlited is not on PATH; set $RQLITED");
        assert_eq!(summary.fail_unexpected_skips(), ["2 skipped unexpectedly: rqlited is not on PATH; set $RQLITED"]);
        assert_eq!(summary.to_string(), "skipped: 1 drill: drills need root\n0 passed, 2 failed, 1 skipped");
    }

    #[test]
    fn both_formats_of_node_are_read() {
        let tap =
            ["ok 1 - a # SKIP no Chromium", "    ok 2 - b", "# pass 7", "# fail 1", "# cancelled 1", "# skipped 1"];
        let spec = ["﹣ a (1.2ms) # no Chromium", "✔ b (1ms)", "ℹ pass 7", "ℹ fail 1", "ℹ cancelled 1", "ℹ skipped 1"];
        for lines in [tap, spec] {
            let mut summary = Summary::default();
            for line in lines {
                summary.read_node(line);
            }
            assert_eq!(summary.to_string(), "skipped: 1 browser test: no Chromium\n7 passed, 2 failed, 1 skipped");
        }
    }
}
