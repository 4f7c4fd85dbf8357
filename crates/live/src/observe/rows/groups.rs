//! Sorts pods into groups with equal content.

use super::TableDifference;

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

    /// Returns one pod of each group.
    pub(super) fn samples(&self) -> Vec<String> {
        self.0.iter().map(|group| group.pods[0].clone()).collect()
    }

    /// `differences` says how the pod differs from each sample, up to the first that is equal.
    pub(super) fn add(&mut self, pod: &str, differences: Vec<Vec<TableDifference>>) {
        match differences.iter().position(Vec::is_empty) {
            Some(group) => self.0[group].pods.push(pod.to_owned()),
            None => self.0.push(Group { pods: vec![pod.to_owned()], differences }),
        }
    }

    /// Returns the group with the most voters, and how each other pod differs from it.
    pub(super) fn finish(self, votes: impl Fn(&str) -> bool) -> (Vec<String>, Vec<(String, Vec<TableDifference>)>) {
        let size = |group: &Group| (group.pods.iter().filter(|pod| votes(pod)).count(), group.pods.len());
        let (best, largest) =
            self.0.iter().enumerate().rev().max_by_key(|(_, group)| size(group)).expect("there is a first");
        let mirrored = |table: &TableDifference| TableDifference {
            rows: table.expected_rows,
            expected_rows: table.rows,
            ..table.clone()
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
    use super::*;

    /// Each pod has its ordinal as its name, and a number of rows. The first three vote.
    fn sort(rows: &[u64]) -> String {
        let rows_of = |pod: &str| Some(rows[pod.parse::<usize>().unwrap()]);
        let mut groups = Groups::new("0");
        for pod in (1..rows.len()).map(|pod| pod.to_string()) {
            let compare = |other: &String| {
                let table = TableDifference {
                    name: "t".to_owned(),
                    rows: rows_of(&pod),
                    expected_rows: rows_of(other),
                    cause: None,
                };
                Vec::from_iter(Some(table).filter(|table| table.rows != table.expected_rows))
            };
            groups.add(&pod, groups.samples().iter().map(compare).collect());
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
