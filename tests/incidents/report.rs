//! Prints a line for each incident, and the measured figures at the end.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;

/// A time that is measured, and never asserted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Figure {
    FirstStatus,
    Status,
    Quorum,
    AllReplicas,
}

impl Figure {
    /// Returns its title, and its budget in seconds.
    fn describe(self) -> (&'static str, u64) {
        match self {
            Self::FirstStatus => ("status right after a node has died", 5),
            Self::Status => ("status later, with a dead node", 5),
            Self::Quorum => ("from recover to a quorum", 30),
            Self::AllReplicas => ("from the last recover to all replicas", 120),
        }
    }
}

#[derive(Default)]
pub struct Report(Mutex<Totals>);

#[derive(Default)]
struct Totals {
    incidents: usize,
    with_node_fault: usize,
    /// How many incidents passed, by their number of commands.
    passed: BTreeMap<usize, usize>,
    times: BTreeMap<Figure, Vec<Duration>>,
}

impl Report {
    /// Prints and counts an incident. `commands` is `None` if it has failed.
    pub fn add(&self, line: &str, has_node_fault: bool, commands: Option<usize>) {
        println!("{line}");
        let mut totals = self.0.lock().unwrap();
        totals.incidents += 1;
        totals.with_node_fault += usize::from(has_node_fault);
        if let Some(commands) = commands {
            *totals.passed.entry(commands).or_default() += 1;
        }
    }

    pub fn measure(&self, figure: Figure, time: Duration) {
        self.0.lock().unwrap().times.entry(figure).or_default().push(time);
    }

    /// Prints the totals, and fails if an incident has.
    pub fn finish(self) -> Outcome {
        let Totals { incidents, with_node_fault, passed, times } = self.0.into_inner().unwrap();
        let failed = incidents - passed.values().sum::<usize>();
        println!("\n{incidents} incidents, {with_node_fault} of them with a fault of a node; {failed} failed");
        for (commands, count) in passed {
            println!("healthy after {commands} of 3 commands: {count}");
        }
        for (figure, mut times) in times {
            times.sort();
            let ((title, budget), count) = (figure.describe(), times.len());
            let (median, longest) = (times[count / 2], times[count - 1]);
            println!("{title}: median {median:.1?}, longest {longest:.1?} of {count} (budget: {budget}s)");
        }
        require(failed == 0, || format!("{failed} incidents failed"))
    }
}
