//! The problems of certificates: flaws, a CA that the pods don't trust yet, and a Secret that hasn't reached them.

use std::collections::BTreeSet;

use k8s_openapi::jiff::SignedDuration;

use super::{Problem, ProblemKind};
use crate::judge::certificates::{Flaw, FlawKind, Trust, advice, day, flaws, trust};
use crate::observe::certificates::{PodTls, Side};
use crate::observe::observation::{Fault, Observation, Phase, SeenPod};

const NOTICE: SignedDuration = SignedDuration::from_hours(7 * 24);
/// How long a kubelet takes at most to bring a changed Secret into a pod.
const KUBELET_DELAY: SignedDuration = SignedDuration::from_mins(2);

/// The result for all pods.
#[derive(Debug, Default)]
pub(crate) struct CertificateProblems {
    /// In the order in which to act on them.
    pub(crate) problems: Vec<Problem>,
    /// Whether they explain why pods don't answer, so that nothing is known about the quorum.
    pub(crate) explain_silence: bool,
    /// Whether a pod that fails may be unable to return.
    pub(crate) leave_no_margin: bool,
    /// Whether restarting the pods one after the other may go wrong.
    pub(crate) forbid_rolling_restart: bool,
}

pub(crate) fn find(seen: &Observation, uses: &[PodTls]) -> CertificateProblems {
    if seen.is_paused() {
        return CertificateProblems::default();
    }
    let uses: Vec<_> = uses.iter().filter_map(|tls| Some((seen.pod(&tls.pod)?, tls))).collect();
    let domain = domain(&uses);
    let (mut problems, mut affected, mut good) = (Vec::new(), Vec::new(), Vec::new());
    for &(pod, tls) in &uses {
        let found =
            flaws(tls, domain, seen.time, &seen.commands).into_iter().map(|flaw| describe(seen, pod, tls, flaw));
        let found: Vec<_> = found.collect();
        if found.iter().any(|problem| problem.is_error) { &mut affected } else { &mut good }.push((pod, tls));
        problems.extend(found);
    }
    let with_trust =
        |wanted| good.iter().copied().filter(|(_, tls)| trust(tls, seen.pods.len() > 1, seen.time) == wanted).collect();
    let (refusing, doubtful): (Vec<_>, Vec<_>) = (with_trust(Trust::No), with_trust(Trust::Unknown));
    let waiting: Vec<_> = good.iter().copied().filter(|(pod, tls)| waits_for_secret(seen, pod, tls)).collect();
    let unread = good.iter().copied().filter(|(_, tls)| tls.in_pod.failure.is_some());
    let restart =
        restart_together(seen, &[refusing.clone(), doubtful.clone(), unread.collect()].concat(), !waiting.is_empty());
    problems.extend(replaced_ca(&refusing, &doubtful, restart));
    affected.extend(refusing);
    let (leave_no_margin, forbid_rolling_restart) =
        (!affected.is_empty(), !affected.is_empty() || !doubtful.is_empty());
    problems.extend(pending(seen, &waiting));
    problems.extend(uses.iter().flat_map(|(_, tls)| expiring(seen, tls)));
    let mut messages = BTreeSet::new();
    problems.retain(|problem| messages.insert(problem.message.clone()));
    problems.sort_by_key(|problem| !problem.is_error);

    // Only the certificate for clients can keep a pod from answering.
    let is_explained = |pod: &SeenPod| {
        affected.iter().chain(&waiting).any(|(it, tls)| it.name == pod.name && tls.side == Side::Client)
    };
    let (explained, others): (Vec<_>, Vec<_>) =
        seen.pods.iter().filter(|pod| pod.state.is_none()).partition(|pod| is_explained(pod));
    // A pod can get its Secret right after it was asked. So a silent minority without a known cause is no lost quorum.
    let has_started = |pod: &SeenPod| ![Phase::Missing, Phase::Pending, Phase::Stopping].contains(&pod.phase);
    let unexplained = others.into_iter().filter(|pod| pod.may_vote && has_started(pod)).count();
    let voters = seen.pods.iter().filter(|pod| pod.may_vote).count();
    let explain_silence = seen.leaders().next().is_none() && !explained.is_empty() && 2 * unexplained < voters;
    CertificateProblems { problems, explain_silence, leave_no_margin, forbid_rolling_restart }
}

type Use<'a> = (&'a SeenPod, &'a PodTls);

/// Returns the cluster's DNS domain, from the full name of a pod.
fn domain<'a>(uses: &[Use<'a>]) -> Option<&'a str> {
    uses.iter().find_map(|(pod, tls)| {
        let name = format!("{}.{}.", pod.name, tls.service);
        let mut texts = pod.state.iter().map(|state| &state.address).chain([&tls.in_pod.hosts]);
        texts
            .find_map(|text| text.split_once(&name)?.1.split([':', ' ', '\t', '\n']).next())
            .map(|it| it.trim_end_matches('.'))
    })
}

fn fails(pod: &SeenPod) -> bool {
    pod.unready.is_some() || pod.state.is_none() && pod.leader_while_busy.is_none()
}

fn describe(seen: &Observation, pod: &SeenPod, tls: &PodTls, Flaw { kind, message, next }: Flaw) -> Problem {
    if kind == FlawKind::Expired {
        return Problem::error(ProblemKind::CertificateExpired, message, next);
    }
    // A pod that has started with a certificate and works shows that rqlited accepts it. Open connections show nothing.
    let is_proven = !fails(pod) && tls.in_pod.changed <= tls.in_pod.started;
    let is_unused = tls.side == Side::Node && seen.pods.len() == 1 && !fails(pod);
    let is_error = !(is_unused || matches!(kind, FlawKind::Other | FlawKind::NotForClients) && is_proven);
    Problem { is_error, ..Problem::error(ProblemKind::CertificateInvalid, message, next) }
}

fn names(uses: &[Use<'_>]) -> Vec<String> {
    uses.iter().map(|(pod, _)| pod.name.clone()).collect::<BTreeSet<_>>().into_iter().collect()
}

fn replaced_ca(refusing: &[Use<'_>], doubtful: &[Use<'_>], next: String) -> Option<Problem> {
    const EFFECT: &str = "A pod that restarts alone can't return, so they must restart together";
    if let Some((_, PodTls { chain, .. })) = refusing.first() {
        let message = format!(
            "these pods have started without the CA of {chain}, so they refuse new connections: {}. {EFFECT}",
            names(refusing).join(", ")
        );
        return Some(Problem::error(ProblemKind::CaReplaced, message, next));
    }
    let (_, PodTls { chain, ca, .. }) = doubtful.first()?;
    let message = format!(
        "{ca} has changed since the start of {}. If they have started without the CA of {}, they refuse new connections. \
         {EFFECT} in that case",
        names(doubtful).join(", "),
        chain.key
    );
    Some(Problem::warning(ProblemKind::CaReplaced, message, next))
}

/// `must_wait` says whether some pods lack the new files. A new pod gets them at once, but a restarted container doesn't.
fn restart_together(seen: &Observation, uses: &[Use<'_>], must_wait: bool) -> String {
    let (commands, pods) = (&seen.commands, names(uses).join(" "));
    if seen.sets.first().is_none_or(|voters| voters.has_claims) {
        return commands.kubectl(&format!("delete pod {pods}"));
    }
    if must_wait {
        return format!("don't delete the pods, because they store the data: {}", wait(seen));
    }
    // The data in a pod outlives a restart of its container.
    let process = if uses.iter().any(|(_, tls)| tls.in_pod.shares_processes) { "$(pidof rqlited)" } else { "1" };
    let restart =
        format!("for pod in {pods}; do {} -- sh -c 'kill {process}'; done", commands.kubectl("exec $pod -c rqlite"));
    if seen.leader().is_none() {
        return restart;
    }
    let file = format!("{}-before-restart-{}.sqlite", commands.release, seen.time.as_second());
    format!("{} && {restart}", commands.rqchart("backup", &format!("-o {file}")))
}

fn waits_for_secret(seen: &Observation, pod: &SeenPod, tls: &PodTls) -> bool {
    let in_pod = &tls.in_pod;
    in_pod.is_outdated.unwrap_or_else(|| {
        // Only times are known. A container that has exited hasn't had the new files if it has started before they came.
        let last_chance = if pod.phase == Phase::Failing { in_pod.started } else { Some(seen.time) };
        let is_early =
            in_pod.changed.zip(last_chance).is_some_and(|(changed, time)| time.duration_since(changed) < KUBELET_DELAY);
        let has_other_cause =
            pod.has_lost_its_kubelet || pod.fault.as_ref().is_some_and(|it| !matches!(it, Fault::Exits { .. }));
        is_early && fails(pod) && [Phase::Running, Phase::Failing].contains(&pod.phase) && !has_other_cause
    })
}

fn pending(seen: &Observation, waiting: &[Use<'_>]) -> Option<Problem> {
    let secrets: BTreeSet<_> =
        waiting.iter().flat_map(|(_, tls)| [&tls.chain, &tls.ca]).map(|it| format!("Secret/{}", it.secret)).collect();
    let message = format!(
        "the last change of {} hasn't reached {} yet. A kubelet takes up to two minutes for that, and up to five more to restart a \
         crash-looping container",
        Vec::from_iter(secrets).join(" and "),
        names(waiting).join(", ")
    );
    let is_error = waiting.iter().any(|(pod, _)| fails(pod));
    (!waiting.is_empty())
        .then(|| Problem { is_error, ..Problem::error(ProblemKind::CertificatePending, message, wait(seen)) })
}

fn wait(seen: &Observation) -> String {
    format!("wait a minute, and run: {}", seen.commands.status())
}

fn expiring<'a>(seen: &'a Observation, tls: &'a PodTls) -> impl Iterator<Item = Problem> + 'a {
    let is_soon = |left| (SignedDuration::ZERO..NOTICE).contains(&left);
    tls.expiries().filter(move |(_, expires)| is_soon(expires.duration_since(seen.time))).map(|(file, expires)| {
        let message = format!("{file} expires on {}", day(expires));
        Problem::warning(ProblemKind::CertificateExpires, message, advice(tls, file, &seen.commands))
    })
}

#[cfg(test)]
mod tests;
