//! Proposes the repairs of damaged data that replace no disk.

use super::{Action, Recovery, other_leader, proposal, propose};
use crate::error::{Error, Result};
use crate::judge::diagnosis::{Diagnosis, InPlace, Remedy};
use crate::judge::spare::check_spare;

/// Returns the repair that a diagnosis asks for. `usual` is the result without a diagnosis.
pub(crate) fn follow_diagnosis(diagnosis: &Diagnosis<'_>, usual: Result<Recovery>) -> Result<Recovery> {
    let seen = diagnosis.seen;
    let (plan, risks, action) = match diagnosis.remedy {
        Remedy::None | Remedy::Verify => return usual,
        Remedy::Lead => {
            let member = seen.pods.iter().find(|pod| seen.is_behind(pod)).ok_or_else(Error::cluster_changed)?;
            return other_leader(diagnosis, &member.name);
        }
        Remedy::Repair(repair @ InPlace::StartFromSnapshot, pod) => {
            let stops_writes = seen.leader().is_some() && check_spare(seen, pod).is_err();
            (
                format!(
                    "The disk of {pod} is saved. Then it builds its database again from its stored snapshot and its Raft log."
                ),
                Vec::from_iter(stops_writes.then(|| "Writes stop until it runs again.".to_owned())),
                Action::Repair(repair, pod.to_owned()),
            )
        }
        Remedy::Repair(repair @ InPlace::Reindex, pod) => (
            "The disks are saved. Then REINDEX builds each index again from its table. Writes wait meanwhile."
                .to_owned(),
            vec![diagnosis.describe_mismatches(pod)],
            Action::Repair(repair, pod.to_owned()),
        ),
        Remedy::GiveRestoreUp => (
            "All disks are saved. Then the pods that the restore has scaled away start again.".to_owned(),
            Vec::new(),
            Action::GiveRestoreUp,
        ),
        Remedy::Recover(survivor) => {
            let mut recovery = propose(seen, survivor)?;
            recovery.summary = [diagnosis.evidence(), vec![recovery.summary]].concat().join("\n");
            return Ok(recovery);
        }
        _ if usual.as_ref().is_ok_and(|usual| usual.action == Action::Finish) => return usual,
        _ => {
            let refusal = Error::refused("the damage needs another repair");
            return Err(diagnosis.explain(refusal));
        }
    };
    Ok(proposal(seen, [diagnosis.evidence(), vec![plan]].concat().join("\n"), risks, action))
}
