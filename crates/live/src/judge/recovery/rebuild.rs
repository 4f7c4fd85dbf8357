//! Proposes to replace a disk, or to let another voter lead, if the [`Diagnosis`] allows that.

use super::{Action, Recovery, Refill, proposal};
use crate::error::{Error, Result};
use crate::judge::diagnosis::Diagnosis;
use crate::judge::spare::wanted_pod;
use crate::observe::observation::{Observation, SeenPod};
use crate::observe::stored_snapshot::Snapshot;

/// Whether an interrupted rebuild has already replaced the disk of a pod.
pub(crate) fn is_rebuilt(diagnosis: &Diagnosis<'_>, name: &str) -> bool {
    let seen = diagnosis.seen;
    let is_losing_disk = seen.pod(name).is_some_and(SeenPod::is_losing_disk);
    seen.sets[0].recovering.as_deref() == Some(name) && !is_losing_disk && !diagnosis.differs(name)
}

pub(crate) fn rebuild(diagnosis: &Diagnosis<'_>, name: &str) -> Result<Recovery> {
    let pod = wanted_pod(diagnosis.seen, name)?;
    let is_fine = diagnosis.is_trusted(name) && !diagnosis.differs(name) && !pod.is_losing_disk();
    let refill = refill(diagnosis, name)?;
    if is_fine {
        return Err(Error::refused(format!(
            "{name} works and has the same rows as the others: there is nothing to repair"
        )));
    }
    let mut summary = diagnosis.evidence();
    summary.push(format!(
        "The pod {name} and its disk are deleted. It gets all rows from {}, like a new member.",
        refill.source
    ));
    let risk = if diagnosis.has_more_rows(name) {
        format!("{name} has MORE rows than {}. They are gone from the cluster. Its disk is saved first.", refill.source)
    } else if refill.is_redundant {
        format!("Until {name} has caught up, the cluster can lose one voter fewer.")
    } else {
        format!("Rows that only {name} has are gone from the cluster. Its disk is saved first.")
    };
    let source = refill.source.clone();
    Ok(with_source(
        diagnosis,
        &source,
        proposal(diagnosis.seen, summary.join("\n"), vec![risk], Action::Rebuild(name.to_owned(), refill)),
    ))
}

/// Returns where the new disk of a pod would get its rows. Fails unless the old one may go.
pub(super) fn refill(diagnosis: &Diagnosis<'_>, name: &str) -> Result<Refill> {
    let source = diagnosis.check_deletion(name).map_err(|error| diagnosis.explain(error))?;
    let (_, leader) = diagnosis.seen.leader().ok_or_else(Error::cluster_changed)?;
    let rivals = leader.voters().map(|voter| voter.id.as_str());
    let rivals: Vec<_> = rivals.filter(|id| ![name, source].contains(id) && diagnosis.seen.is_in_contact(id)).collect();
    let are_donors = rivals.iter().all(|rival| diagnosis.donors().contains(rival));
    let rivals = are_donors.then(|| rivals.into_iter().map(str::to_owned).collect());
    Ok(Refill { source: source.to_owned(), rivals, is_redundant: diagnosis.is_redundant(name) })
}

/// Adds what a proposal must say about the voter that fills a disk.
pub(super) fn with_source(diagnosis: &Diagnosis<'_>, source: &str, mut recovery: Recovery) -> Recovery {
    if let Some((leader, _)) = diagnosis.seen.leader().filter(|(leader, _)| leader.name != source) {
        recovery.summary.push_str(&format!("\n{} hands the leadership to {source} first.", leader.name));
    }
    if let Some(Snapshot::OutOfReach(reason)) = diagnosis.copies.get(source).map(|copy| &copy.snapshot) {
        let risk = format!("The new disk may get the stored snapshot of {source}, which wasn't checked: {reason}");
        recovery.risks.push(risk.clone());
        recovery.unchecked_snapshot = Some(risk);
    }
    let suspects = diagnosis.copies.pods.iter().filter(|copy| copy.snapshot.damage().is_some());
    Recovery { suspects: suspects.map(|copy| copy.pod.clone()).collect(), ..recovery }
}

/// Returns a member that may need another leader to get its rows. During a rebuild, it is normal that one waits for them.
pub(crate) fn needs_other_leader(seen: &Observation) -> Option<&SeenPod> {
    let waiting = || seen.pods.iter().find(|pod| seen.is_behind(pod) && seen.sets[0].recovering.is_none());
    seen.stuck_member().or_else(waiting)
}

/// Proposes that another voter leads, and sends its rows to a member.
pub(crate) fn other_leader(diagnosis: &Diagnosis<'_>, member: &str) -> Result<Recovery> {
    let (leader, _) = diagnosis.seen.leader().ok_or_else(Error::cluster_changed)?;
    let refusal = || {
        diagnosis.explain(Error::refused(format!("no other voter is known to be able to fill the disk of {member}")))
    };
    let source = diagnosis.donor_for(&leader.name).ok_or_else(refusal)?;
    let mut summary = diagnosis.evidence();
    summary.push(format!("{member} gets its rows from {source}. No disk is deleted."));
    let risk = "A transfer of rows that is still running starts again.".to_owned();
    let recovery = proposal(diagnosis.seen, summary.join("\n"), vec![risk], Action::Lead(source.to_owned()));
    Ok(with_source(diagnosis, source, recovery))
}
