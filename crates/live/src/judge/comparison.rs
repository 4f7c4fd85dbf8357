//! The result of `status --rows` and of a repair, as programs get it.

use serde::Serialize;

use crate::error::Error;
use crate::judge::diagnosis::{Diagnosis, Remedy};
use crate::judge::problems::Problem;
use crate::observe::copies::SeenCopy;
use crate::observe::integrity::Integrity;
use crate::observe::observation::Observation;
use crate::observe::rows::TableDifference;
use crate::observe::stored_snapshot::Snapshot;

/// The result of checking and comparing the nodes. Two nodes were only compared with backups of the same log index.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Comparison {
    /// The largest group of pods with equal content. A pod whose database is damaged is never among them.
    pub equal: Vec<String>,
    /// The pods whose content is another one, or is damaged.
    pub different: Vec<Difference>,
    /// The pods that are neither.
    pub not_compared: Vec<NotCompared>,
    /// The diagnosis and the next command, if a copy is damaged or in doubt, or has rows that nothing explains.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem: Option<Problem>,
    copies: Vec<CopyState>,
    /// The problem of pods whose statistics differ. `status` lists it.
    #[serde(skip)]
    pub(crate) statistics: Option<Problem>,
    /// How many voters may fail, if only those with the right rows count.
    #[serde(skip)]
    pub(crate) margin: usize,
    /// Whether another problem must be corrected before the repair.
    #[serde(skip)]
    pub(crate) is_blocked: bool,
}

/// A pod whose content is damaged, or differs from that of the largest group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Difference {
    /// The pod.
    pub pod: String,
    /// The tables that differ, apart from those that can't be read. `sqlite_schema` stands for the definitions of tables, indexes,
    /// views and triggers.
    pub tables: Vec<TableDifference>,
    /// The command that repairs it. `None` if a person must decide who is right, or another step comes first.
    /// Also `None` if each table has a [cause](TableDifference::cause), which would make a rebuilt pod differ again.
    pub repair: Option<String>,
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

/// The state of a pod's database, and of its stored snapshot and its Raft log if those were checked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct CopyState {
    pod: String,
    #[serde(flatten)]
    database: State,
    #[serde(skip_serializing_if = "Option::is_none")]
    snapshot: Option<State>,
    #[serde(skip_serializing_if = "Option::is_none")]
    log: Option<State>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "state", content = "evidence", rename_all = "kebab-case")]
enum State {
    Intact,
    Damaged(String),
    Unknown(String),
}

impl From<&Integrity> for State {
    fn from(integrity: &Integrity) -> Self {
        match integrity {
            Integrity::Intact => Self::Intact,
            Integrity::Damaged(evidence) => Self::Damaged(format!("it {evidence}")),
            Integrity::Unknown(reason) => Self::Unknown(reason.clone()),
        }
    }
}

impl From<&SeenCopy> for CopyState {
    fn from(copy: &SeenCopy) -> Self {
        let snapshot = match &copy.snapshot {
            Snapshot::Unchecked => None,
            Snapshot::OutOfReach(reason) => Some(State::Unknown(reason.clone())),
            Snapshot::Checked(integrity) => Some(integrity.into()),
        };
        Self {
            pod: copy.pod.clone(),
            database: (&copy.database).into(),
            snapshot,
            log: copy.log.as_ref().map(State::from),
        }
    }
}

impl Comparison {
    pub(crate) fn new(diagnosis: &Diagnosis<'_>) -> Self {
        let Diagnosis { seen, copies, .. } = diagnosis;
        let (reference, to_repair) = (diagnosis.reference().unwrap_or_default(), diagnosis.pods_to_repair());
        let is_blocked = matches!(diagnosis.remedy, Remedy::Wait(_));
        let mut comparison = Self { problem: Problem::from_diagnosis(diagnosis), is_blocked, ..Self::default() };
        for copy @ SeenCopy { pod, database, not_compared, .. } in &copies.pods {
            let Some(wanted) = seen.pod(pod) else {
                comparison.copies.extend(copy.is_downloaded.then(|| copy.into()));
                continue;
            };
            let is_damaged = database.is_damaged() && wanted.has_data();
            match not_compared.clone().filter(|_| !is_damaged) {
                Some(reason) => comparison.not_compared.push(NotCompared { pod: pod.clone(), reason }),
                None if !is_damaged && copies.groups.are_equal(pod, reference) => comparison.equal.push(pod.clone()),
                None => {
                    let helps = matches!(diagnosis.remedy, Remedy::Rebuild(_))
                        && to_repair.contains(&pod.as_str())
                        && diagnosis.check_deletion(pod).is_ok();
                    let repair = helps.then(|| seen.commands.rebuild(pod));
                    let tables = copies.groups.gap(pod, reference).unwrap_or_default().tables;
                    comparison.different.push(Difference { pod: pod.clone(), tables, repair });
                }
            }
            comparison.copies.push(copy.into());
        }
        comparison.equal.sort();
        if let Some((_, leader)) = seen.leader() {
            let right = leader.voters().filter(|voter| diagnosis.is_trusted(&voter.id));
            comparison.margin = right.count().saturating_sub(leader.majority());
        }
        comparison
    }

    pub(crate) fn impossible(seen: &Observation, reason: &Error) -> Self {
        let pods = seen.pods.iter().map(|pod| NotCompared { pod: pod.name.clone(), reason: reason.to_string() });
        Self { not_compared: pods.collect(), ..Self::default() }
    }
}
