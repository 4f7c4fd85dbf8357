//! The sentences about features that depend on their settings.

use super::Statement;
use crate::picture::Backup;
use crate::settings::ServiceType;
use crate::topology::{Service, Topology};

pub(super) fn fact(text: impl Into<String>) -> Statement {
    Statement { text: text.into(), is_risk: false }
}

pub(super) fn risk(text: impl Into<String>) -> Statement {
    Statement { text: text.into(), is_risk: true }
}

pub(super) fn pause(_: &Topology) -> Statement {
    risk("The release is paused: no pod runs, and clients can’t connect until you turn paused off.")
}

pub(super) fn voters(topology: &Topology) -> Statement {
    let cluster = &topology.cluster;
    let copies = match cluster.replicas {
        1 => "A SQLite database in one pod.".to_owned(),
        pods if pods > cluster.voters => {
            format!("A SQLite database, copied to {pods} pods, of which {} elect the leader.", cluster.voters)
        }
        pods => format!("A SQLite database, copied to {pods} pods."),
    };
    match (cluster.voters, cluster.tolerated_losses) {
        _ if topology.paused => fact(copies),
        (1, _) => risk(format!("{copies} It is down whenever that pod restarts.")),
        (_, 0) => risk(format!("{copies} Writes stop whenever one of them is down.")),
        (_, 1) => fact(format!("{copies} It keeps working if 1 of them fails.")),
        (_, losses) => fact(format!("{copies} It keeps working if {losses} of them fail.")),
    }
}

pub(super) fn disks(topology: &Topology) -> Statement {
    fact(format!("Each copy is on a disk of {} that outlives its pod.", topology.voters.storage.size))
}

pub(super) fn readers(topology: &Topology) -> Statement {
    let count = topology.readers.as_ref().map_or(0, |set| set.members.len());
    fact(match (&topology.autoscaler, count) {
        _ if topology.paused => "The readers are stopped, too.".to_owned(),
        (Some(scaler), _) => {
            format!("{} to {} more pods answer reads, depending on the load.", scaler.min_replicas, scaler.max_replicas)
        }
        (None, 1) => "1 more pod answers reads.".to_owned(),
        (None, _) => format!("{count} more pods answer reads."),
    })
}

pub(super) fn users(topology: &Topology) -> Statement {
    if topology.access.harmful_anonymous_permission().is_some() {
        risk("Clients without a password may reach the data: see auth.anonymous.")
    } else {
        fact("Clients log in with a password.")
    }
}

pub(super) fn no_password(topology: &Topology) -> Statement {
    let is_for_namespace = topology.network_policy.as_ref().is_some_and(|policy| policy.is_for_namespace);
    let clients = if is_for_namespace { "each pod of the namespace" } else { "whoever may connect" };
    risk(format!("No password: {clients} can read and change all data."))
}

pub(super) fn node_tls(topology: &Topology) -> Statement {
    if topology.access.tls.node.as_ref().is_some_and(|node| node.mutual) {
        fact("The pods use TLS between each other, and each must show a certificate.")
    } else {
        risk("The pods use TLS between each other, but ask for no certificate.")
    }
}

pub(super) fn client_tls(topology: &Topology) -> Statement {
    fact(if topology.access.is_mutual { "Clients use HTTPS, and show a certificate." } else { "Clients use HTTPS." })
}

pub(super) fn plain_passwords(topology: &Topology) -> Option<Statement> {
    topology.access.has_passwords().then(|| risk("No HTTPS: passwords and rows reach the pods as plain text."))
}

pub(super) fn ingress(topology: &Topology) -> Statement {
    let ingress = topology.ingress.iter();
    let hosts: Vec<_> = ingress.clone().flat_map(|it| &it.hosts).map(|host| host.host.as_str()).collect();
    let text = format!("Clients elsewhere connect to {} through an Ingress", hosts.join(", "));
    if ingress.clone().any(|it| it.tls.is_empty()) && !topology.access.https {
        risk(format!("{text}, which has no certificate for HTTPS."))
    } else {
        fact(format!("{text}."))
    }
}

/// Returns the Services that clients outside of the Kubernetes cluster can reach.
pub(super) fn exposed_services(topology: &Topology) -> impl Iterator<Item = &Service> {
    let services = &topology.services;
    let all = services.client.iter().chain(&services.readers).chain(services.per_pod.first().map(|it| &it.service));
    all.filter(|service| service.spec.kind != ServiceType::ClusterIP || !service.spec.external_ips.is_empty())
}

pub(super) fn external_services(topology: &Topology) -> Statement {
    let mut ways: Vec<_> = exposed_services(topology)
        .map(|service| match service.spec.kind {
            ServiceType::LoadBalancer => "a load balancer",
            ServiceType::NodePort => "a port of each node",
            ServiceType::ClusterIP => "external IP addresses",
        })
        .collect();
    ways.dedup();
    let text = format!("Clients elsewhere connect through {}", ways.join(" or "));
    if topology.access.https { fact(format!("{text}.")) } else { risk(format!("{text}, without HTTPS.")) }
}

pub(super) fn no_backups(topology: &Topology) -> Option<Statement> {
    Backup::all(topology).is_empty().then(|| risk("No backups: a mistaken DELETE can’t be undone."))
}

pub(super) fn uploads(topology: &Topology) -> Statement {
    let Statement { text, is_risk } = backup(topology, false);
    let has_history = topology.settings.backup.automatic.timestamp || topology.backup.scheduled.is_some();
    if is_risk || has_history {
        return Statement { text, is_risk };
    }
    risk(format!("{text} That is a mirror, not a history: a mistaken DELETE overwrites the only backup."))
}

pub(super) fn scheduled(topology: &Topology) -> Statement {
    backup(topology, true)
}

fn backup(topology: &Topology, is_scheduled: bool) -> Statement {
    match Backup::all(topology).into_iter().find(|backup| backup.schedule.is_some() == is_scheduled) {
        Some(Backup { place, is_paused: true, .. }) => risk(format!("Backups to {place} are paused.")),
        Some(Backup { place, when, .. }) => fact(format!("{when}, to {place}.")),
        None => risk("Backups have a store, but no schedule."),
    }
}

pub(super) fn encryption(topology: &Topology) -> Statement {
    match topology.plain_upload() {
        Some(_) => risk(
            "Scheduled backups are encrypted, but the uploads of backup.automatic aren’t: their store has all rows.",
        ),
        None => fact("Scheduled backups are encrypted. Without their key, nobody can read them."),
    }
}

pub(super) fn restore(_: &Topology) -> Statement {
    fact("A new cluster starts with the rows of a backup.")
}

pub(super) fn monitoring(topology: &Topology) -> Statement {
    let monitoring = &topology.monitoring;
    // A pause removes the alerts.
    let has_alerts = monitoring.alerts.is_some() && !topology.paused;
    fact(match (has_alerts, monitoring.dashboard.is_some()) {
        (true, true) => "Prometheus gets metrics and alerts, and Grafana a dashboard.",
        (true, false) => "Prometheus gets metrics and alerts.",
        (false, true) => "Prometheus gets metrics, and Grafana a dashboard.",
        (false, false) => "Prometheus gets metrics.",
    })
}
