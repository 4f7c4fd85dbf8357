use ProblemKind::*;
use k8s_openapi::jiff::Timestamp;

use super::*;
use crate::observation::Disk;
use crate::observation::examples::healthy;

fn kinds(seen: &Observation) -> Vec<ProblemKind> {
    find(seen, None, &[]).into_iter().map(|problem| problem.id).collect()
}

#[test]
fn each_state_has_its_cause_first() {
    let lost = || healthy(3, 0).without_leader();
    let old_pods = || healthy(3, 0).with(&[0, 1], |pod| pod.is_updated = false);
    let small = |pod: &mut SeenPod| pod.claim.as_mut().unwrap().too_small = Some(("1Gi".to_owned(), "2Gi".to_owned()));
    let disk = |free_bytes| move |pod: &mut SeenPod| pod.disk = Some(Disk { total_bytes: 100, free_bytes });
    let cases: Vec<(Observation, &[ProblemKind])> = vec![
        (healthy(3, 2), &[]),
        (healthy(1, 0), &[]),
        (lost(), &[NoLeader]),
        (lost().with_empty_disks(&[0, 1, 2]), &[NoLeader]),
        (lost().with_empty_disks(&[1]), &[NoLeader]),
        (lost().with_down(&[1, 2], Phase::Pending, "Unschedulable"), &[QuorumLost, PodPending, PodPending]),
        // The silent disk and the one that is left are still a majority.
        (lost().with_empty_disks(&[1]).with_down(&[2], Phase::Failing, "OOMKilled"), &[QuorumLost, PodFailing]),
        (lost().with_empty_disks(&[0, 1]), &[DisksLost]),
        (healthy(3, 1).without_leader().with_empty_disks(&[0, 1, 2]), &[DisksLost]),
        (lost().scaled_to_one(), &[ScaledInTooFast]),
        (healthy(3, 0).moved(), &[VolumesMoved]),
        (healthy(3, 0).with_state(&[2], |state| state.is_leader = true), &[TwoClusters]),
        (healthy(3, 0).with_down(&[1], Phase::Failing, "CrashLoopBackOff"), &[PodFailing]),
        (healthy(3, 0).with_state(&[1], |state| state.leader = None), &[PodNotReady]),
        (healthy(3, 0).with_state(&[0], |state| state.members.truncate(2)), &[PodNotReady]),
        (healthy(2, 0).scaled_to_one(), &[MemberWithoutPod]),
        (old_pods().with_down(&[2], Phase::Failing, "ErrImagePull"), &[UpdateStopped, PodFailing]),
        // An update that goes on.
        (old_pods().with_down(&[2], Phase::Pending, "ContainerCreating"), &[PodPending]),
        (old_pods(), &[]),
        (healthy(3, 0).with(&[1], small), &[ClaimsTooSmall]),
        (healthy(3, 0).with(&[1], disk(11)), &[]),
        (healthy(3, 0).with(&[1], disk(10)), &[DiskNearlyFull]),
        (
            healthy(3, 0).with_state(&[0], |state| (state.commit_index, state.applied_index) = (5000, 5000)),
            &[Lagging, Lagging],
        ),
        (healthy(3, 1).with(&[0, 1, 2], |pod| pod.node = Some("one".to_owned())), &[OneNode]),
        (healthy(3, 0).with_state(&[1], |state| state.version = "10.2.7".to_owned()), &[KnownBugs]),
    ];
    for (index, (seen, expected)) in cases.iter().enumerate() {
        let mut found = kinds(seen);
        found.retain(|kind| *kind != KnownBugs || expected.contains(kind));
        assert_eq!(found, *expected, "case {index}");
    }
}

#[test]
fn the_margin_counts_voters_that_follow_the_leader() {
    assert_eq!(
        [healthy(1, 0), healthy(3, 2), healthy(4, 0), healthy(5, 0)].map(|seen| seen.margin()),
        [0, 1, 1, 2].map(Some)
    );
    assert_eq!(healthy(5, 0).with_state(&[4], |state| state.leader = None).margin(), Some(1));
    assert_eq!(healthy(3, 1).with_down(&[3], Phase::Failing, "").margin(), Some(1));
    assert_eq!(healthy(3, 0).without_leader().margin(), None);
}

#[test]
fn a_scale_in_that_lost_the_quorum_is_undone() {
    let problems = find(&healthy(3, 0).without_leader().scaled_to_one(), None, &[]);
    assert_eq!(problems[0].next, "kubectl scale statefulset/a --replicas=3 -n db");
}

#[test]
fn certificates_are_reported_a_week_before_they_expire() {
    let found = |days: i64| {
        let expires = Timestamp::from_second(days * 86400).unwrap();
        let certificate = Certificate { expires, secret: "tls".to_owned(), key: "tls.crt".to_owned() };
        expiring(&healthy(1, 0), &certificate).map(|problem| (problem.id, problem.is_error))
    };
    assert_eq!([8, 6, -1].map(found), [None, Some((CertificateExpires, false)), Some((CertificateExpired, true))]);
}

#[test]
fn pods_that_refuse_an_expired_certificate_are_no_lost_quorum() {
    let expires = Timestamp::from_second(-1).unwrap();
    let expired = [Certificate { expires, secret: "tls".to_owned(), key: "tls.crt".to_owned() }];
    let kinds = |down: &[usize]| {
        let seen = healthy(3, 0).without_leader().with_down(down, Phase::Running, "not Ready");
        find(&seen, None, &expired).into_iter().filter(|it| it.is_error).map(|it| it.id).collect::<Vec<_>>()
    };
    assert_eq!(kinds(&[0, 1, 2]), [CertificateExpired]);
    assert_eq!(kinds(&[1, 2]), [CertificateExpired, QuorumLost, PodNotReady, PodNotReady]);
}
