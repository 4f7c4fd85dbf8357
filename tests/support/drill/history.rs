//! Checks what clients saw against the final content of a table that only grows.
//!
//! A write appends a unique value, and learns its position. A read returns the last row. So each answer names one row, and the final
//! table is the only order that could explain the answers. The history is linearizable if all these rows are in the table, and no
//! answer is behind one that was complete before its request began.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::Serialize;

/// The values of the table, by position.
pub type Table = BTreeMap<u64, u64>;

/// A write, or a read at one of rqlite's consistency levels.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Request {
    Write,
    Strong,
    Linearizable,
    Weak,
    /// `none`, with a strict freshness of one second.
    Fresh,
    None,
}

impl Request {
    /// Whether rqlite promises that the answer is never stale.
    pub fn is_linearizable(self) -> bool {
        matches!(self, Self::Write | Self::Strong | Self::Linearizable)
    }
}

/// A request that was answered. Times are since the start of the clients.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Answer {
    pub request: Request,
    pub pod: u32,
    pub begin: Duration,
    pub end: Duration,
    /// The position and value of the written or last row. `None` if the table is empty or missing.
    pub row: Option<(u64, u64)>,
}

impl Answer {
    fn position(&self) -> u64 {
        self.row.map_or(0, |(position, _)| position)
    }
}

/// The result for one kind of request.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub answers: usize,
    /// Answers whose row is not in the final table.
    pub lost: usize,
    /// Answers that are behind an earlier linearizable one.
    pub stale: usize,
    /// For how long the stalest answer had been outdated.
    pub max_age: Duration,
}

/// Counts lost and stale answers.
pub fn check(answers: &[Answer], table: &Table) -> BTreeMap<Request, Tally> {
    // The highest position that clients knew of, over time.
    let certain = answers.iter().filter(|answer| answer.request.is_linearizable());
    let mut known: Vec<_> = certain.map(|answer| (answer.end, answer.position())).collect();
    known.sort_unstable();
    for index in 1..known.len() {
        known[index].1 = known[index].1.max(known[index - 1].1);
    }
    let mut tallies = BTreeMap::<_, Tally>::new();
    for answer in answers {
        let tally = tallies.entry(answer.request).or_default();
        tally.answers += 1;
        tally.lost += usize::from(answer.row.is_some_and(|(position, value)| table.get(&position) != Some(&value)));
        let newer = known.get(known.partition_point(|(_, position)| *position <= answer.position()));
        if let Some(age) = newer.and_then(|(since, _)| answer.begin.checked_sub(*since)) {
            tally.stale += 1;
            tally.max_age = tally.max_age.max(age);
        }
    }
    tallies
}

/// Counts the rows that repeat a value. Clients send each value once.
pub fn repeated(table: &Table) -> usize {
    table.len() - table.values().collect::<BTreeSet<_>>().len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer(request: Request, begin: u64, end: u64, row: Option<(u64, u64)>) -> Answer {
        Answer { request, pod: 0, begin: Duration::from_secs(begin), end: Duration::from_secs(end), row }
    }

    #[test]
    fn lost_and_stale_answers_are_counted() {
        let table = Table::from([(1, 10), (2, 20), (3, 30), (4, 40)]);
        let before = [
            answer(Request::Write, 0, 1, Some((1, 10))),
            answer(Request::Write, 2, 5, Some((2, 20))),
            answer(Request::Linearizable, 10, 11, Some((4, 40))),
        ];
        for (case, request, begin, row, expected) in [
            ("during the next write", Request::Strong, 4, Some((1, 10)), (0, 0, 0)),
            ("after the next write", Request::Strong, 8, Some((1, 10)), (0, 1, 3)),
            ("an empty table", Request::None, 8, None, (0, 1, 7)),
            ("a write without an answer", Request::Strong, 8, Some((3, 30)), (0, 0, 0)),
            ("behind an earlier read", Request::Strong, 13, Some((3, 30)), (0, 1, 2)),
            ("written before an earlier read", Request::Write, 13, Some((3, 30)), (0, 1, 2)),
            ("a row that is gone", Request::Write, 13, Some((5, 50)), (1, 0, 0)),
            ("a row that was replaced", Request::Weak, 13, Some((4, 41)), (1, 0, 0)),
        ] {
            let tallies = check(&[&before[..], &[answer(request, begin, begin + 1, row)]].concat(), &table);
            let Tally { lost, stale, max_age, .. } = tallies[&request];
            assert_eq!((lost, stale, max_age.as_secs()), expected, "{case}");
        }
    }

    #[test]
    fn a_write_that_was_applied_twice_is_counted() {
        assert_eq!(repeated(&Table::from([(1, 10), (2, 20), (3, 10)])), 1);
    }
}
