//! Rules about names and labels.

use std::collections::BTreeMap;

use crate::diagnostic::{Code, Finding, Report, dotted, pointer};
use crate::topology::Topology;

/// The longest label, and thus the longest host name of a pod.
const MAX_LABEL: usize = 63;
/// The StatefulSet controller labels pods with the set's name, a dash and a hash of up to ten characters.
const MAX_STATEFUL_SET: usize = MAX_LABEL - 11;
/// The CronJob controller adds a dash and ten digits to the names of jobs.
const MAX_CRON_JOB: usize = MAX_LABEL - 11;
const FULLNAME: &str = "/fullnameOverride";

pub(super) fn lengths(topology: &Topology, findings: &mut Vec<Finding>) {
    let mut check = |kind: &str, name: &str, max: usize, path: &str| {
        if name.len() > max {
            let message = format!("the {kind}'s name {name:?} has {} characters; {max} are allowed", name.len());
            let hint = "use a shorter release name, or set a shorter name here";
            findings.error(Code::NameTooLong, path, message).hint(hint);
        }
    };
    for set in topology.sets() {
        check("StatefulSet", &set.name, MAX_STATEFUL_SET, FULLNAME);
        // Kubernetes cuts a longer host name, which then differs from the pod's DNS name.
        if let Some(last) = set.members.last() {
            check("pod", &last.pod, MAX_LABEL, FULLNAME);
        }
    }
    if topology.backup.scheduled.is_some() {
        check("CronJob", &topology.names.backup, MAX_CRON_JOB, FULLNAME);
    }
    for (name, path) in services(topology) {
        check("Service", name, MAX_LABEL, path);
    }
}

/// Returns the names of all Services except those for single pods, with the settings that change them.
fn services(topology: &Topology) -> impl Iterator<Item = (&str, &'static str)> {
    let services = &topology.services;
    let clients = [(&services.client, "/services/client/name"), (&services.readers, "/readers/service/name")];
    let clients = clients.into_iter().filter_map(|(service, path)| Some((service.as_ref()?.name.as_str(), path)));
    let headless = topology.sets().map(|set| match set.headless.name.as_str() {
        name if name == topology.names.headless => (name, "/services/headless/name"),
        name => (name, FULLNAME),
    });
    clients.chain(headless)
}

pub(super) fn same_service_names(topology: &Topology, findings: &mut Vec<Finding>) {
    let mut settings: BTreeMap<&str, &str> = BTreeMap::new();
    let per_pod = topology.services.per_pod.iter().map(|each| (each.service.name.as_str(), "/services/perPod/enabled"));
    for (name, path) in services(topology).chain(per_pod) {
        if let Some(other) = settings.insert(name, path) {
            let message = format!("two Services have the name {name:?}; the other one comes from {}", dotted(other));
            findings.error(Code::NameClash, path, message);
        }
    }
}

/// rqlited exits if the address of a pod looks like a URL.
pub(super) fn like_a_url(topology: &Topology, findings: &mut Vec<Finding>) {
    let name = &topology.names.fullname;
    if is_like_a_url(name) {
        let message = format!("rqlited doesn't start, because it takes {name}-0 for a URL: it begins with \"http\"");
        let hint = "use another release name or fullnameOverride, such as \"db-http\"";
        findings.error(Code::InvalidName, FULLNAME, message).hint(hint);
    }
}

/// Whether rqlited takes an address for a URL.
pub(super) fn is_like_a_url(address: &str) -> bool {
    address.get(..4).is_some_and(|start| start.eq_ignore_ascii_case("http"))
}

pub(super) fn reserved_labels(topology: &Topology, findings: &mut Vec<Finding>) {
    const NAME: &str = "app.kubernetes.io/name";
    const RESERVED: &[&str] = &[
        NAME,
        "app.kubernetes.io/instance",
        "app.kubernetes.io/component",
        "app.kubernetes.io/version",
        "app.kubernetes.io/managed-by",
        "helm.sh/chart",
        "rqchart/pods-of",
    ];
    for (setting, keys) in &topology.metadata.chosen {
        for key in keys.iter().filter(|key| RESERVED.contains(&key.as_str())) {
            let message = format!("rqchart sets the label {key:?} itself");
            let hint = if key == NAME { "set nameOverride instead" } else { "remove it" };
            findings.error(Code::ReservedName, pointer(setting, key), message).hint(hint);
        }
    }
}
