//! Rules about the Ingress and the routes of the Gateway API.

use crate::diagnostic::{Code, Finding, Report, dotted};
use crate::settings::{IngressPath, ParentRef, PathType};
use crate::topology::{Ingress, OPTIONAL_APIS, Topology};

const HOSTS: &str = "/ingress/hosts";
const CLASS: &str = "/ingress/className";
const HTTP_PARENTS: &str = "/gateway/httpRoute/parentRefs";

/// Returns the kinds of routes that are rendered, with the settings that render them.
pub(super) fn rendered_routes(topology: &Topology) -> impl Iterator<Item = (&'static str, &'static str)> {
    let gateway = &topology.gateway;
    let routes = [
        (topology.ingress.is_some(), "an Ingress", HOSTS),
        (gateway.http_route.is_some(), "an HTTPRoute", HTTP_PARENTS),
        (gateway.tls_route.is_some(), "a TLSRoute", "/gateway/tlsRoute/parentRefs"),
    ];
    routes.into_iter().filter_map(|(is_rendered, kind, setting)| is_rendered.then_some((kind, setting)))
}

pub(super) fn backend(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.services.client.is_none() {
        for (kind, path) in rendered_routes(topology) {
            let message = format!("{kind} needs the Service for clients, which is disabled");
            findings.error(Code::DanglingReference, path, message).hint("set services.client.enabled to true");
        }
    }
}

/// Returns the Ingress if users set no annotations for it.
///
/// Annotations may contain certificates and the protocol of the pods. Each cloud and each controller has its own ones, so
/// an Ingress with any of them gets no warnings about these subjects.
fn plain_ingress(topology: &Topology) -> Option<&Ingress> {
    topology.ingress.as_ref().filter(|ingress| {
        let is_default =
            |key: &String| key.ends_with("/backend-protocol") || topology.metadata.annotations.contains_key(key);
        ingress.annotations.keys().all(is_default)
    })
}

pub(super) fn plain_passwords(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.access.has_passwords() && plain_ingress(topology).is_some_and(|ingress| ingress.tls.is_empty()) {
        let message = "clients send their passwords to the Ingress without encryption";
        findings.warning(Code::PlainPasswords, HOSTS, message).hint("add a certificate to ingress.tls");
    }
}

/// With `tls.client` the pods only accept HTTPS, but most controllers connect with plain HTTP by default.
pub(super) fn https_backend(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(tls) = &topology.access.tls.client else { return };
    let mut warn = |path: &str, message: &str, hint: &str| {
        findings.warning(Code::Contradiction, path, message).hint(hint);
    };
    let is_certificate = |annotation: &String| {
        // The annotations of the controllers for nginx and HAProxy.
        ["/proxy-ssl-secret", "/secure-crt-secret"].iter().any(|name| annotation.ends_with(name))
    };
    let has_certificate = |ingress: &Ingress| ingress.annotations.keys().any(is_certificate);
    if tls.mutual && topology.ingress.as_ref().is_some_and(|ingress| !has_certificate(ingress)) {
        let message = "rqlited requires a certificate from the Ingress controller (tls.client.mutual)";
        let hint = "set the annotation nginx.ingress.kubernetes.io/proxy-ssl-secret, or use gateway.tlsRoute";
        warn(HOSTS, message, hint);
    }
    let class = plain_ingress(topology).and_then(|ingress| ingress.class_name.as_deref());
    // For nginx, the chart sets the annotation itself.
    let class = class.filter(|class| !class.contains("nginx"));
    let has_service_annotations =
        topology.services.client.as_ref().is_some_and(|service| !service.annotations.is_empty());
    if let Some(class) = class.filter(|_| !has_service_annotations) {
        let message = format!("the {class} controller may use HTTP, but the pods only accept HTTPS (tls.client)");
        let hint = "add the controller's annotation for HTTPS to ingress or services.client, or use gateway.tlsRoute";
        warn(CLASS, &message, hint);
    }
    let has_tls_policy = topology.extra_objects.iter().any(|object| object["kind"] == "BackendTLSPolicy");
    if topology.gateway.http_route.is_some() && !has_tls_policy {
        let message = "a Gateway uses HTTP to connect to the pods, but they only accept HTTPS (tls.client)";
        let hint = "add a BackendTLSPolicy to extraObjects, or use gateway.tlsRoute and a listener of mode Passthrough";
        warn(HTTP_PARENTS, message, hint);
    }
}

pub(super) fn hosts(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(ingress) = &topology.ingress else { return };
    for (i, host) in ingress.hosts.iter().enumerate() {
        if ingress.hosts[..i].iter().any(|other| other.host == host.host) {
            let message = format!("{} is listed twice", host.host);
            let hint = "put all paths of a host into one entry";
            findings.error(Code::NameClash, format!("{HOSTS}/{i}/host"), message).hint(hint);
        }
    }
    for (i, tls) in ingress.tls.iter().enumerate() {
        for (j, host) in tls.hosts.iter().enumerate() {
            if !ingress.hosts.iter().any(|known| matches(host.as_str(), &known.host)) {
                let message = format!("{host} is not in ingress.hosts");
                findings.error(Code::UnusedValue, format!("/ingress/tls/{i}/hosts/{j}"), message);
            }
        }
    }
}

/// Whether a certificate's name and a host can be the same. In both, `*` stands for one label.
fn matches(name: &str, host: &str) -> bool {
    let covers = |wildcard: &str, other: &str| {
        wildcard.strip_prefix("*.").is_some_and(|domain| other.split_once('.').is_some_and(|(_, of)| of == domain))
    };
    name == host || covers(name, host) || covers(host, name)
}

/// The API server rejects an Ingress whose class differs from that in the old annotation.
pub(super) fn class(topology: &Topology, findings: &mut Vec<Finding>) {
    const ANNOTATION: &str = "kubernetes.io/ingress.class";
    let Some(ingress) = &topology.ingress else { return };
    let annotation = ingress.annotations.get(ANNOTATION).or_else(|| topology.metadata.annotations.get(ANNOTATION));
    if let Some((annotation, class)) = annotation.zip(ingress.class_name.as_ref())
        && annotation != class
    {
        let message = format!("the annotation {ANNOTATION} names another class, {annotation}");
        findings.error(Code::Contradiction, CLASS, message).hint("remove the annotation");
    }
}

/// Finds paths that Kubernetes rejects because they are ambiguous.
pub(super) fn paths(topology: &Topology, findings: &mut Vec<Finding>) {
    let hosts = topology.ingress.iter().flat_map(|ingress| ingress.hosts.iter().enumerate());
    let ingress = hosts.flat_map(|(i, host)| {
        let setting =
            move |(j, path): (usize, &IngressPath)| (path.path.to_string(), format!("{HOSTS}/{i}/paths/{j}/path"));
        // The path of another type may be a regular expression.
        let paths = host.paths.iter().enumerate();
        paths.filter(|(_, path)| path.path_type != PathType::ImplementationSpecific).map(setting)
    });
    let route = topology.gateway.http_route.iter().flat_map(|route| route.paths.iter().enumerate());
    let route = route.map(|(i, path)| (path.path.to_string(), format!("/gateway/httpRoute/paths/{i}/path")));
    for (path, setting) in ingress.chain(route) {
        if path.contains("//")
            || path.to_ascii_lowercase().contains("%2f")
            || path.split('/').any(|part| part == "." || part == "..")
        {
            let message = format!("{path:?} contains `//`, `/./`, `/../` or `%2f`");
            findings.error(Code::InvalidValue, setting, message);
        }
    }
}

/// The lists of routes have a maximum length.
pub(super) fn route_lists(topology: &Topology, findings: &mut Vec<Finding>) {
    let (http, tls) = (&topology.gateway.http_route, &topology.gateway.tls_route);
    for (route, setting) in [(http, "httpRoute"), (tls, "tlsRoute")] {
        let Some(route) = route else { continue };
        for (key, count, max) in [
            ("hostnames", route.hostnames.len(), 16),
            ("parentRefs", route.parent_refs.len(), 32),
            ("paths", route.paths.len(), 64),
        ] {
            if count > max {
                let message = format!("the Gateway API allows {max} entries");
                findings.error(Code::OutOfRange, format!("/gateway/{setting}/{key}"), message);
            }
        }
    }
    if tls.as_ref().is_some_and(|route| route.hostnames.is_empty()) {
        let message = "a TLSRoute needs at least one host name";
        findings.error(Code::MissingKey, "/gateway/tlsRoute/hostnames", message);
    }
}

/// If a route lists a Gateway twice, the Gateway API needs the names of the listeners (standard channel).
pub(super) fn parents(topology: &Topology, findings: &mut Vec<Finding>) {
    let gateway = &topology.gateway;
    for (route, setting) in [(&gateway.http_route, "httpRoute"), (&gateway.tls_route, "tlsRoute")] {
        let parents = route.as_ref().map_or(&[][..], |route| &route.parent_refs);
        for (i, parent) in parents.iter().enumerate() {
            if parents[..i].iter().any(|other| is_same_parent(&other.reference, &parent.reference)) {
                let message = format!("{} is listed twice for the same listener", parent.reference.name);
                let path = format!("/gateway/{setting}/parentRefs/{i}");
                findings.error(Code::NameClash, path, message).hint("set a different sectionName for each of them");
            }
        }
    }
}

fn is_same_parent(a: &ParentRef, b: &ParentRef) -> bool {
    let gateway = |parent: &ParentRef| (parent.kind.unwrap_or_default(), parent.namespace.clone(), parent.name.clone());
    let is_any_section = a.section_name.is_none() || b.section_name.is_none();
    gateway(a) == gateway(b) && (is_any_section || a.section_name == b.section_name)
}

pub(super) fn unrendered(topology: &Topology, findings: &mut Vec<Finding>) {
    for (setting, needed) in &topology.unused_routes {
        let message = format!("this has no effect without {}", dotted(needed));
        findings.error(Code::UnusedValue, *setting, message);
    }
}

pub(super) fn missing_apis(topology: &Topology, findings: &mut Vec<Finding>) {
    for api in OPTIONAL_APIS.iter().filter(|api| (api.is_rendered)(topology)) {
        if !topology.api_versions.has(api.api_version, api.kind) {
            let message =
                format!("the cluster has no {} of {}, according to --api-versions", api.kind, api.api_version);
            let hint = format!("install {}, or add it to --api-versions", api.from);
            findings.error(Code::ApiMissing, api.setting, message).hint(hint);
        }
    }
}
