//! Collects how long the steps of a tier, its test programs and the page's test files take.

use std::cmp::Reverse;
use std::fmt;
use std::time::Duration;

/// How many test programs, and how many test files, the summary names.
const SLOWEST: usize = 6;

type Timed = (String, Duration);

#[derive(Debug, Default)]
pub(super) struct Times {
    steps: Vec<Timed>,
    programs: Vec<Timed>,
    page_files: Vec<Timed>,
    /// The test program that Cargo has started last.
    running: Option<String>,
}

impl Times {
    pub(super) fn add_step(&mut self, name: &str, time: Duration) {
        self.steps.push((name.to_owned(), time));
    }

    pub(super) fn add(&mut self, other: Self) {
        self.steps.extend(other.steps);
        self.programs.extend(other.programs);
        self.page_files.extend(other.page_files);
    }

    /// Reads one line of `cargo test`, or of `web/tests/reporter.mjs`.
    pub(super) fn read(&mut self, line: &str) {
        if let Some(name) = started_program(line.trim_start()) {
            self.running = Some(name);
        } else if let Some((subject, time)) = finished(line) {
            match subject.strip_prefix("test file ") {
                Some(file) => self.page_files.push((file.to_owned(), time)),
                None => self.programs.extend(self.running.take().map(|name| (name, time))),
            }
        }
    }
}

/// Reads `Running runs/main.rs (FOLDER/runs-HASH)`, `Running unittests src/lib.rs (FOLDER/rqchart_core-HASH)` or `Doc-tests rqchart`.
fn started_program(line: &str) -> Option<String> {
    if let Some(name) = line.strip_prefix("Doc-tests ") {
        return Some(format!("{name} (doctests)"));
    }
    let (source, path) = line.strip_prefix("Running ")?.split_once(" (")?;
    let (name, _hash) = path.rsplit(['/', '\\']).next()?.rsplit_once('-')?;
    Some(format!("{name} ({source})"))
}

/// Reads `SUBJECT; finished in 1.25s`.
fn finished(line: &str) -> Option<(&str, Duration)> {
    let (subject, seconds) = line.strip_suffix('s')?.rsplit_once("; finished in ")?;
    Some((subject, Duration::try_from_secs_f64(seconds.parse().ok()?).ok()?))
}

/// All steps in their order, then the slowest programs and files.
impl fmt::Display for Times {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = |(name, time): &Timed| format!("{:>5} s  {name}\n", time.as_secs());
        f.write_str(&self.steps.iter().map(line).collect::<String>())?;
        for (kind, times) in [("test programs", &self.programs), ("test files of the page", &self.page_files)] {
            let mut times: Vec<_> = times.iter().collect();
            times.sort_by_key(|(_, time)| Reverse(*time));
            if !times.is_empty() {
                write!(f, "\nThe slowest {kind}:\n{}", times.into_iter().take(SLOWEST).map(line).collect::<String>())?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slowest_programs_and_files_come_first() {
        let mut times = Times::default();
        times.add_step("tests", Duration::from_secs(99));
        for line in [
            "     Running unittests src/lib.rs (target/debug/build/rqchart-core/a2/out/rqchart_core-a2)",
            "test result: ok. 107 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 2.16s",
            "     Running runs/main.rs (target/debug/build/rqchart-tests/11/out/runs-11)",
            "test result: FAILED. 1 passed; 1 failed; 0 ignored; 0 measured; 0 filtered out; finished in 77.48s",
            "   Doc-tests rqchart",
            "test result: ok. 23 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 0.06s",
            "test file form.test.mjs; finished in 4.20s",
            "test file walk.test.mjs; finished in 31.00s",
        ] {
            times.read(line);
        }
        assert_eq!(
            times.to_string(),
            "   99 s  tests\n\
             \nThe slowest test programs:\n   77 s  runs (runs/main.rs)\n    2 s  rqchart_core (unittests src/lib.rs)\n    \
             0 s  rqchart (doctests)\n\
             \nThe slowest test files of the page:\n   31 s  walk.test.mjs\n    4 s  form.test.mjs\n"
        );
    }

    #[test]
    fn only_the_slowest_are_named() {
        let mut times = Times::default();
        (0..20).for_each(|seconds| times.read(&format!("test file a; finished in {seconds}s")));
        assert_eq!(times.to_string().matches(" s  a").count(), SLOWEST);
    }
}
