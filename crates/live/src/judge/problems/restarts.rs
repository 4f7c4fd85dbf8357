//! Warns of pods that run with older users, CAs or credentials than their Secrets have.

use std::collections::{BTreeMap, BTreeSet};

use super::{Problem, ProblemKind};
use crate::observe::observation::Observation;
use crate::observe::start_files::OutdatedFile;

/// `has_owner` says whether another tool manages the release. The caller leaves out a CA that forbids a rolling restart.
pub(crate) fn find(seen: &Observation, files: &[OutdatedFile], has_owner: bool) -> Vec<Problem> {
    let mut groups = BTreeMap::new();
    for file in files {
        groups.entry((&file.source, file.is_held)).or_insert((file, BTreeSet::new())).1.insert(file.pod.as_str());
    }
    let describe = |(file, pods): (&OutdatedFile, BTreeSet<&str>)| {
        let effect = if file.has_users {
            "Removed users and old passwords still work there"
        } else {
            "rqlited reads it only then"
        };
        let verb = if file.is_certain { "has" } else { "may have" };
        let message =
            format!("{} {verb} changed since the start of {}. {effect}", file.source, Vec::from_iter(pods).join(", "));
        let restart =
            seen.commands.rqchart("apply", &format!("--reuse-values --set revision=at-{}", seen.time.as_second()));
        let next = match file {
            OutdatedFile { is_held: true, .. } => {
                "a partition, OnDelete or a dead node holds these pods: delete them one after the other".to_owned()
            }
            _ if has_owner => "change revision in the values, which restarts the pods".to_owned(),
            OutdatedFile { is_ca: true, .. } => restart,
            OutdatedFile { needs_care: true, .. } => format!("if old and new pods can work together: {restart}"),
            _ if !seen.sets[0].has_claims => restart,
            _ => seen.commands.rqchart("apply", "--reuse-values"),
        };
        Problem::warning(ProblemKind::RestartNeeded, message, next)
    };
    groups.into_values().map(describe).collect()
}
