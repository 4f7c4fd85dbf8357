use ProblemKind::*;

use super::*;
use crate::judge::certificates::tests::{Ca, PODS, now, tls};
use crate::observe::certificates::x509::Bundle;
use crate::observe::certificates::{InPod, StartedCa};
use crate::observe::observation::examples::healthy;

fn uses(side: Side, chain: &str, ca: &Ca, in_pod: &InPod) -> Vec<PodTls> {
    ["a-0", "a-1", "a-2"].map(|pod| PodTls { in_pod: in_pod.clone(), ..tls(pod, side, chain, &ca.pem) }).into()
}

fn working() -> Observation {
    Observation { time: now(), ..healthy(3, 0) }
}

fn silent() -> Observation {
    working().without_leader().with_down(&[0, 1, 2], Phase::Running, "not Ready")
}

fn kinds(found: &CertificateProblems) -> Vec<(ProblemKind, bool)> {
    found.problems.iter().map(|it| (it.id, it.is_error)).collect()
}

#[test]
fn certificates_are_reported_a_week_before_they_expire() {
    let ca = Ca::new();
    let found = |(year, month, day)| {
        let chain = ca.sign(PODS, |it| it.not_after = rcgen::date_time_ymd(year, month, day));
        kinds(&find(&working(), &uses(Side::Client, &chain, &ca, &InPod::default())))
    };
    assert_eq!(
        [(2030, 1, 9), (2030, 1, 7), (2029, 12, 31)].map(found),
        [vec![], vec![(CertificateExpires, false)], vec![(CertificateExpired, true)]]
    );
}

#[test]
fn a_doubt_is_a_warning_only_while_pods_show_that_the_certificate_works() {
    let (ca, chain) = (Ca::new(), Ca::new().sign(PODS, |_| ()));
    let changed = InPod { changed: Some(now()), started: Some(now() - KUBELET_DELAY), ..InPod::default() };
    for (seen, in_pod, is_error) in
        [(working(), InPod::default(), false), (working(), changed, true), (silent(), InPod::default(), true)]
    {
        assert_eq!(kinds(&find(&seen, &uses(Side::Node, &chain, &ca, &in_pod))), [(CertificateInvalid, is_error)]);
    }
}

#[test]
fn the_domain_comes_from_the_pods() {
    let ca = Ca::new();
    let found = |hosts: &str| {
        let in_pod = InPod { hosts: hosts.to_owned(), ..InPod::default() };
        find(&silent(), &uses(Side::Client, &ca.sign(PODS, |_| ()), &ca, &in_pod)).problems.pop()
    };
    assert_eq!([found(""), found("10.0.0.1\ta-0.a-headless.db.svc.cluster.local\ta-0\n")], [None, None]);
    let problem = found("10.0.0.1\ta-0.a-headless.db.svc.example.org\ta-0\n").unwrap();
    assert!(problem.message.contains("lacks the name *.a-headless.db.svc.example.org,"), "{problem:?}");
}

#[test]
fn pods_with_an_old_ca_restart_together_and_keep_their_data() {
    let (old, new) = (Ca::new(), Ca::new());
    let chain = new.sign(PODS, |_| ());
    let found = |has_claims, started_ca: &StartedCa, is_outdated| {
        let mut seen = working();
        seen.sets[0].has_claims = has_claims;
        let in_pod = InPod { started_ca: started_ca.clone(), is_outdated: Some(is_outdated), ..InPod::default() };
        let mut uses = uses(Side::Node, &chain, &new, &in_pod);
        uses[2].in_pod = InPod::default();
        let mut found = find(&seen, &uses);
        assert!(found.forbid_rolling_restart && found.problems[0].id == CaReplaced, "{found:?}");
        found.problems.remove(0)
    };
    let known = StartedCa::Other(Bundle::parse(old.pem.as_bytes()));
    let with_claims = found(true, &known, true);
    assert_eq!((with_claims.is_error, &*with_claims.next), (true, "kubectl delete pod a-0 a-1 -n db"));
    assert!(!found(true, &StartedCa::Unknown, false).is_error);
    assert!(found(false, &known, true).next.starts_with("don't delete the pods"));
    let next = found(false, &known, false).next;
    assert!(next.starts_with("rqchart backup a") && next.contains("'kill 1'") && !next.contains("delete"), "{next}");
}

#[test]
fn pods_that_wait_for_their_secret_are_no_lost_quorum() {
    let ca = Ca::new();
    let chain = ca.sign(PODS, |_| ());
    let outdated = InPod { is_outdated: Some(true), ..InPod::default() };
    let exited = |started| InPod { changed: Some(now() - NOTICE), started: Some(started), ..InPod::default() };
    let crashing = || silent().with_down(&[0, 1, 2], Phase::Failing, "CrashLoopBackOff");
    for (seen, side, in_pod, expected, explains) in [
        (working(), Side::Client, outdated.clone(), Some(false), false),
        (silent(), Side::Client, outdated.clone(), Some(true), true),
        (silent(), Side::Node, outdated, Some(true), false),
        (crashing(), Side::Client, exited(now() - NOTICE), Some(true), true),
        (crashing(), Side::Client, exited(now()), None, false),
    ] {
        let found = find(&seen, &uses(side, &chain, &ca, &in_pod));
        let expected = Vec::from_iter(expected.map(|is_error| (CertificatePending, is_error)));
        assert_eq!((kinds(&found), found.explain_silence), (expected, explains), "{in_pod:?}");
    }
}

#[test]
fn the_quorum_is_blamed_only_if_most_voters_are_silent_for_another_reason() {
    let ca = Ca::new();
    let explains = |waiting| {
        let mut uses = uses(Side::Client, &ca.sign(PODS, |_| ()), &ca, &InPod::default());
        for (ordinal, tls) in uses.iter_mut().enumerate() {
            tls.in_pod.is_outdated = Some(ordinal < waiting);
        }
        find(&silent(), &uses).explain_silence
    };
    assert_eq!([0, 1, 2, 3].map(explains), [false, false, true, true]);
}
