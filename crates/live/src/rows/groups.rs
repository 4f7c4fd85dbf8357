//! Sorts pods into groups with equal content.

use super::TableDifference;
use crate::error::Result;

/// Pods with equal content.
struct Group {
    pods: Vec<String>,
    /// How they differ from each earlier group.
    differences: Vec<Vec<TableDifference>>,
}

pub(super) struct Groups(Vec<Group>);

impl Groups {
    pub(super) fn new(first: &str) -> Self {
        Self(vec![Group { pods: vec![first.to_owned()], differences: Vec::new() }])
    }

    /// `compare` returns how the pod differs from another one.
    pub(super) async fn add(
        &mut self,
        pod: &str,
        mut compare: impl AsyncFnMut(&str) -> Result<Vec<TableDifference>>,
    ) -> Result<()> {
        let mut differences = Vec::new();
        for group in &mut self.0 {
            let tables = compare(&group.pods[0]).await?;
            if tables.is_empty() {
                group.pods.push(pod.to_owned());
                return Ok(());
            }
            differences.push(tables);
        }
        self.0.push(Group { pods: vec![pod.to_owned()], differences });
        Ok(())
    }

    /// Returns the group with the most voters, and how each other pod differs from it.
    pub(super) fn finish(self, votes: impl Fn(&str) -> bool) -> (Vec<String>, Vec<(String, Vec<TableDifference>)>) {
        let size = |group: &Group| (group.pods.iter().filter(|pod| votes(pod)).count(), group.pods.len());
        let (best, largest) =
            self.0.iter().enumerate().rev().max_by_key(|(_, group)| size(group)).expect("there is a first");
        let mirrored = |table: &TableDifference| TableDifference {
            name: table.name.clone(),
            rows: table.expected_rows,
            expected_rows: table.rows,
        };
        let mut others = Vec::new();
        for (index, group) in self.0.iter().enumerate().filter(|(index, _)| *index != best) {
            let tables = if index > best {
                group.differences[best].clone()
            } else {
                largest.differences[index].iter().map(mirrored).collect()
            };
            others.extend(group.pods.iter().map(|pod| (pod.clone(), tables.clone())));
        }
        (largest.pods.clone(), others)
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    /// Each pod has its ordinal as its name, and a number of rows. The first three vote.
    fn sort(rows: &[u64]) -> String {
        let rows_of = |pod: &str| Some(rows[pod.parse::<usize>().unwrap()]);
        let mut groups = Groups::new("0");
        for pod in (1..rows.len()).map(|pod| pod.to_string()) {
            let compare = async |other: &str| {
                let table =
                    TableDifference { name: "t".to_owned(), rows: rows_of(&pod), expected_rows: rows_of(other) };
                Ok(Vec::from_iter(Some(table).filter(|table| table.rows != table.expected_rows)))
            };
            groups.add(&pod, compare).now_or_never().unwrap().unwrap();
        }
        let (equal, others) = groups.finish(|pod| pod < "3");
        let other = |(pod, tables): &(String, Vec<TableDifference>)| {
            format!("; {pod} has {}, not {}", tables[0].rows.unwrap(), tables[0].expected_rows.unwrap())
        };
        equal.join(" ") + &others.iter().map(other).collect::<String>()
    }

    #[test]
    fn most_voters_are_right_also_against_the_leader_and_the_readers() {
        assert_eq!(sort(&[5, 5, 5]), "0 1 2");
        assert_eq!(sort(&[5, 4, 5]), "0 2; 1 has 4, not 5");
        assert_eq!(sort(&[4, 5, 5]), "1 2; 0 has 4, not 5");
        assert_eq!(sort(&[4, 5, 5, 4, 4]), "1 2; 0 has 4, not 5; 3 has 4, not 5; 4 has 4, not 5");
        assert_eq!(sort(&[3, 4, 5]), "0; 1 has 4, not 3; 2 has 5, not 3");
    }
}
