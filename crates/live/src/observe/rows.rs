//! Compares the content of all nodes.

mod groups;
mod pairs;

use serde::Serialize;

use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::gather::LiveObservation;
use crate::observe::observation::Observation;
use groups::Groups;
use pairs::Pairs;

/// The result of comparing the nodes. Two nodes were only compared with backups of the same log index.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Comparison {
    /// The largest group of pods with equal content.
    pub equal: Vec<String>,
    /// The pods whose content is another one.
    pub different: Vec<Difference>,
    /// The pods that are neither.
    pub not_compared: Vec<NotCompared>,
}

/// A pod whose content differs from that of the largest group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Difference {
    /// The pod.
    pub pod: String,
    /// The tables that differ. `sqlite_schema` stands for the definitions of tables, indexes, views and triggers.
    pub tables: Vec<TableDifference>,
    /// The command that repairs it. `None` if no majority of the voters agrees, so that a person must decide who is right.
    /// Also `None` if each table has a [cause](TableDifference::cause), which would make a rebuilt pod differ again.
    pub repair: Option<String>,
}

/// A table whose rows differ. Their numbers can be equal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TableDifference {
    /// Its name. This is text from the database, which can contain any character.
    pub name: String,
    /// The pod's rows. `None` if it lacks the table.
    pub rows: Option<u64>,
    /// The rows of the largest group.
    pub expected_rows: Option<u64>,
    /// The defaults or triggers that give each node other values, if they explain the difference.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
}

/// A pod that couldn't be compared.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct NotCompared {
    /// The pod.
    pub pod: String,
    /// Why.
    pub reason: String,
}

impl Comparison {
    pub(crate) fn differs(&self, pod: &str) -> bool {
        self.different.iter().any(|difference| difference.pod == pod)
    }

    pub(crate) fn impossible(seen: &Observation, reason: &Error) -> Self {
        let pods = seen.pods.iter().map(|pod| NotCompared { pod: pod.name.clone(), reason: reason.to_string() });
        Self { not_compared: pods.collect(), ..Self::default() }
    }
}

impl Release {
    /// Compares the tables and rows of all nodes, also while clients write.
    ///
    /// Each node takes a snapshot, and its pod hashes the database. If hashes differ, or without the RBAC permission `pods/exec`,
    /// the nodes send backups. Two backups at a time are in the folder for temporary files.
    ///
    /// # Errors
    /// If there is no leader, or no user may take backups.
    pub async fn compare_rows(&self) -> Result<Comparison> {
        self.compare(&self.observe().await?).await
    }

    pub(crate) async fn compare(&self, current: &LiveObservation) -> Result<Comparison> {
        let (leader, state) = current.leader()?;
        leader.access.login("backup")?;
        let folder = tempfile::tempdir().map_err(|error| Error::cannot("create a temporary folder", error))?;
        let mut pairs = Pairs::new(leader, folder.path());
        let (mut groups, mut not_compared) = (Groups::new(&leader.pod), Vec::new());
        for pod in current.seen.pods.iter().filter(|pod| pod.is_wanted && pod.name != leader.pod) {
            let added = if current.seen.is_in_contact(&pod.name) {
                self.options.step(&format!("Comparing the rows of {}", pod.name));
                let differences = pairs.compare_with_each(current, &pod.name, groups.samples()).await;
                differences.map(|differences| groups.add(&pod.name, differences)).map_err(|error| error.to_string())
            } else {
                Err(pod.trouble().to_owned())
            };
            not_compared.extend(added.err().map(|reason| NotCompared { pod: pod.name.clone(), reason }));
        }
        let (mut equal, others) = groups.finish(|pod| state.member(pod).is_some_and(|member| member.votes));
        equal.sort();
        let is_decided = state.voters().filter(|voter| equal.contains(&voter.id)).count() >= state.majority();
        let difference = |(pod, tables): (String, Vec<TableDifference>)| {
            let helps = is_decided && tables.iter().any(|table| table.cause.is_none());
            let repair = helps.then(|| current.seen.commands.rqchart("recover", &format!("--rebuild {pod}")));
            Difference { pod, tables, repair }
        };
        Ok(Comparison { different: others.into_iter().map(difference).collect(), equal, not_compared })
    }
}
