//! Rules about the size of the cluster and its members.

use crate::diagnostic::{Code, Finding, Report};
use crate::rqlited::{Bug, is_true};
use crate::topology::Topology;

/// How long a normal restart may take: about a minute in a cluster that caches DNS answers for 30 s.
const MIN_GRACE_MILLIS: u64 = 60_000;

pub(super) fn voters(topology: &Topology, findings: &mut Vec<Finding>) {
    let cluster = &topology.cluster;
    let path = if cluster.replicas > cluster.max_voters { "/maxVoters" } else { "/replicas" };
    if cluster.voters == 1 {
        let message = "with one voter, each restart is an outage, and all data is lost if its disk is lost";
        findings.warning(Code::SingleVoter, path, message).hint("use 3 in production");
    } else if cluster.voters.is_multiple_of(2) {
        let (fewer, more) = (cluster.voters - 1, cluster.voters + 1);
        let (voters, losses) = (cluster.voters, cluster.tolerated_losses);
        let message = format!("{voters} voters survive the loss of {losses}, the same as {fewer}");
        findings.warning(Code::EvenVoters, path, message).hint(format!("use {fewer} or {more}"));
    }
}

pub(super) fn grace(topology: &Topology, findings: &mut Vec<Finding>) {
    for (path, grace, zero_hint) in [
        ("/membership/grace", topology.grace_millis, "use null to keep members forever"),
        ("/membership/readerGrace", topology.reader_grace_millis, "use null for the same time as membership.grace"),
    ] {
        findings.push(match grace {
            Some(0) => {
                Finding::error(Code::OutOfRange, path, "rqlited doesn't start if this is 0").with_hint(zero_hint)
            }
            Some(grace) if grace < MIN_GRACE_MILLIS => {
                let message = "a normal restart may take longer, and then the member is removed";
                Finding::warning(Code::GraceTooShort, path, message).with_hint("use 90s or more")
            }
            _ => continue,
        });
    }
}

pub(super) fn scale_in(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.grace_millis.is_some() {
        return;
    }
    let mut warn = |path: &str, pods: &str, hint: &str| {
        let message = format!("after a scale-in, {pods} that no longer exist remain members of the cluster");
        findings.warning(Code::ScaleInManual, path, message).hint(hint);
    };
    if !topology.prune {
        warn("/membership/grace", "pods", "set membership.grace or membership.prune");
    }
    if topology.readers.is_some() && topology.reader_grace_millis.is_none() {
        warn("/membership/readerGrace", "readers", "set membership.readerGrace");
    }
}

pub(super) fn recovery(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(recovery) = &topology.recovery else { return };
    let (survivor, voters) = (recovery.survivor.count(), topology.cluster.voters);
    findings.push(if survivor >= voters {
        let message = format!("the survivor must be a voter: a pod from 0 to {}", voters - 1);
        Finding::error(Code::OutOfRange, "/membership/recovery/survivor", message)
            .with_hint("if only the disk of a non-voter is left, use rqchart recover")
    } else {
        let pod = &topology.voters.members[survivor as usize].pod;
        let message = format!("when {pod} starts, it removes all other members, and data that only they have is lost");
        Finding::warning(Code::RecoveryAsked, "/membership/recovery", message)
            .with_hint("remove this setting when all pods are Ready")
    });
}

/// A recovery applies the log again, and older versions do that without foreign keys.
pub(super) fn recovery_with_foreign_keys(topology: &Topology, findings: &mut Vec<Finding>) {
    let bug = Bug::find(2782).expect("it is in the table");
    let mut arguments = topology.voters.arguments.iter();
    let has_keys = arguments.any(|argument| argument.flag() == "fk" && argument.value().is_none_or(is_true));
    if topology.recovery.is_some() && has_keys && topology.rqlite_version.is_none_or(|version| bug.affects(version)) {
        let message = "this rqlite may recover without foreign keys: deletes don't cascade, and refused rows appear";
        let hint = "run PRAGMA foreign_key_check afterwards; see rqchart explain known-bugs";
        findings.warning(Code::RecoveryAsked, "/membership/recovery", message).hint(hint);
    }
}
