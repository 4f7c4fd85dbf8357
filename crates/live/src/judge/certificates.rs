//! Decides whether pods can work with their certificates. The preflight checks and `status` both ask this.

use k8s_openapi::jiff::Timestamp;
use rqchart_core::internal::NODE_SERVER_NAME;
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::opt_outs::ONE_WAY_NODE_TLS;
use rqchart_core::internal::plan::quoted;

use crate::connect::commands::Commands;
use crate::observe::certificates::x509::{Bundle, CLIENT_AUTH, SERVER_AUTH};
use crate::observe::certificates::{PemFile, PodTls, Side, StartedCa};

/// How many names of a certificate a message lists.
const MAX_NAMED: usize = 6;

/// Something that is wrong with a certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Flaw {
    pub(crate) kind: FlawKind,
    pub(crate) message: String,
    pub(crate) next: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FlawKind {
    Expired,
    /// It lacks the pod's name, whatever the cluster's domain is.
    Name,
    /// It has the pod's name only for another domain.
    Domain,
    /// Its usages leave out clientAuth, although the pods ask each other for it.
    NotForClients,
    /// rqlited will probably refuse it, but only the pods can show that.
    Other,
}

/// Returns the flaws of a pod's certificate. `domain` is the cluster's DNS domain, if that is known.
pub(crate) fn flaws(tls: &PodTls, domain: Option<&str>, now: Timestamp, commands: &Commands) -> Vec<Flaw> {
    let PodTls { chain, ca, .. } = tls;
    let flaw = |kind, file: &PemFile, text: String| Flaw {
        kind,
        message: format!("{file} {text}"),
        next: advice(tls, file, commands),
    };
    let expired = tls.expiries().filter(|(_, expires)| *expires < now);
    let mut flaws: Vec<_> =
        expired.map(|(file, expires)| flaw(FlawKind::Expired, file, format!("expired on {}", day(expires)))).collect();
    flaws.extend(missing_name(tls, domain).map(|(kind, text)| flaw(kind, chain, text)));
    let empty = [chain, ca].into_iter().filter(|file| file.bundle.is_empty());
    flaws.extend(empty.map(|file| flaw(FlawKind::Other, file, "has no certificate in the PEM format".to_owned())));
    let Some(leaf) = chain.bundle.leaf() else { return flaws };
    if tls.is_mutual && !leaf.has_usage(CLIENT_AUTH) {
        let mut text = "lacks the usage clientAuth, which the pods need for mutual TLS".to_owned();
        if tls.side == Side::Node {
            text.push_str(&format!(". To do without that, add this to the values: {}", ONE_WAY_NODE_TLS.line()));
        }
        flaws.push(flaw(FlawKind::NotForClients, chain, text));
    }
    let is_checked = tls.checks_servers || tls.is_mutual;
    let is_foreign = !ca.bundle.is_empty() && chain.bundle.anchors(&ca.bundle).is_some_and(|it| it.is_empty());
    let other_name = tls.common_name.as_ref().filter(|name| leaf.common_name().as_ref() != Some(*name));
    let others = [
        (is_checked && is_foreign).then(|| format!("isn't signed by a CA in {ca}. Its issuer is {}", leaf.issuer())),
        (is_checked && leaf.begins() > now).then(|| format!("isn't valid before {}", day(leaf.begins()))),
        (tls.checks_servers && !leaf.has_usage(SERVER_AUTH)).then(|| "lacks the usage serverAuth".to_owned()),
        other_name.map(|name| format!("lacks the common name {name}, which commonName demands")),
        tls.has_other_key.then(|| "doesn't belong to the private key beside it".to_owned()),
    ];
    flaws.extend(others.into_iter().flatten().map(|text| flaw(FlawKind::Other, chain, text)));
    flaws
}

pub(crate) fn day(time: Timestamp) -> String {
    time.strftime("%F %R UTC").to_string()
}

/// Returns how to replace one of a pod's files.
pub(crate) fn advice(tls: &PodTls, file: &PemFile, commands: &Commands) -> String {
    if tls.server_name.as_deref() == Some(NODE_SERVER_NAME) {
        return format!("renew the generated certificate: {MANUAL}/certificates.md#renew-the-generated-certificate");
    }
    if file.key != tls.chain.key {
        return format!("replace the CA: {MANUAL}/certificates.md#replace-the-ca");
    }
    match &file.issued_for {
        Some(name) => format!(
            "cert-manager writes this Secret, so correct its Certificate or its issuer: {}",
            commands.kubectl(&format!("describe certificate {}", quoted(name)))
        ),
        None => format!(
            "get a new certificate from the CA in {} ({MANUAL}/certificates.md), save it as tls.crt and tls.key, and run: {}",
            tls.ca.key,
            commands.set_keys("Secret", &file.secret, &["tls.crt", "tls.key"])
        ),
    }
}

fn missing_name(tls: &PodTls, domain: Option<&str>) -> Option<(FlawKind, String)> {
    let names = tls.chain.bundle.leaf().filter(|_| tls.checks_servers)?.dns_names()?;
    // As in Go, a wildcard stands for the first label.
    let after_label = |label: &str| {
        let split = names.iter().filter_map(|name| name.split_once('.'));
        split.filter(|(first, _)| ["*", label].contains(first)).map(|(_, rest)| rest).collect::<Vec<_>>()
    };
    let (kind, wanted) = if let Some(name) = &tls.server_name {
        let is_covered = name.split_once('.').is_some_and(|(first, rest)| after_label(first).contains(&rest));
        (!is_covered && !names.contains(name))
            .then(|| (FlawKind::Name, format!("{name}, which tls.node.serverName demands")))?
    } else {
        let domain_of = |rest: &'_ str| Some(rest.strip_prefix(&tls.service)?.strip_prefix('.')?.to_owned());
        let domains: Vec<_> = after_label(&tls.pod).into_iter().filter_map(domain_of).collect();
        if domains.iter().any(|it| domain.is_none_or(|domain| it == domain)) {
            return None;
        }
        let kind = if domains.is_empty() { FlawKind::Name } else { FlawKind::Domain };
        (kind, format!("*.{}.{}, by which the pods call each other", tls.service, domain.unwrap_or("CLUSTER-DOMAIN")))
    };
    let present = match names.len() {
        0 => "It has no DNS name in subjectAltName".to_owned(),
        1..=MAX_NAMED => format!("It has {}", names.join(", ")),
        count => format!("It has {} and {} more", names[..MAX_NAMED].join(", "), count - MAX_NAMED),
    };
    Some((kind, format!("lacks the name {wanted}. {present}")))
}

/// Whether a running rqlited accepts the certificate that is in its Secret now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trust {
    Yes,
    /// Only after a restart.
    No,
    /// It has started with another CA, which isn't known.
    Unknown,
}

/// `has_peers` says whether the release has other pods.
pub(crate) fn trust(tls: &PodTls, has_peers: bool, now: Timestamp) -> Trust {
    // For clients, rqlited needs the CA only to check their certificates. Probes read it anew each time.
    let uses_ca = match tls.side {
        Side::Client => tls.is_mutual,
        Side::Node => has_peers && (tls.checks_servers || tls.is_mutual),
    };
    let accepts =
        |cas: &Bundle| tls.chain.bundle.anchors(cas).map(|anchors| anchors.iter().any(|ca| ca.expires() >= now));
    match &tls.in_pod.started_ca {
        // Otherwise no restart helps, and the certificate has a flaw.
        _ if !uses_ca || accepts(&tls.ca.bundle) == Some(false) => Trust::Yes,
        StartedCa::Same => Trust::Yes,
        StartedCa::Unknown if is_newer_than_process(tls) => Trust::No,
        StartedCa::Unknown => Trust::Unknown,
        StartedCa::Other(cas) => accepts(cas).map_or(Trust::Unknown, |it| if it { Trust::Yes } else { Trust::No }),
    }
}

/// Whether the CA of a pod's certificate was made after rqlited had started.
fn is_newer_than_process(tls: &PodTls) -> bool {
    let anchors = tls.chain.bundle.anchors(&tls.ca.bundle).unwrap_or_default();
    let made = anchors.iter().map(|ca| ca.begins()).min();
    made.zip(tls.in_pod.started).is_some_and(|(made, started)| made > started)
}

#[cfg(test)]
pub(crate) mod tests;
