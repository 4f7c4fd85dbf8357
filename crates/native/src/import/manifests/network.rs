//! Reads Services, routes and the NetworkPolicy.

use serde_json::{Value, json};

use super::draft::{Draft, Source};
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, list};
use crate::releases::roles::ObjectRole;

const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";

pub(super) fn read(draft: &mut Draft, source: Source<'_>) {
    let services = || {
        source.objects.iter().filter(|object| object.is_kind("Service") && object.release() == source.voters.release())
    };
    let selects =
        |service: &Manifest, set: &Manifest| service.spec()["selector"] == set.spec()["selector"]["matchLabels"];
    if let Some(headless) = services().find(|service| source.voters.as_set().service_name() == Some(&service.name)) {
        draft.set("services.headless", headless.spec().clone());
        draft.set("services.headless.name", headless.name.as_str());
        draft.set_metadata("services.headless", headless, source.voters);
    }
    for (group, set) in
        [("services.client", Some(source.voters)), ("readers.service", source.find("StatefulSet", "-readers"))]
    {
        let Some(set) = set else { continue };
        let candidates =
            services().filter(|service| selects(service, set) && service.text("/spec/clusterIP") != Some("None"));
        match candidates.min_by_key(|service| source.roles.get(service) != Some(ObjectRole::ClientService)) {
            Some(service) => read_service(draft, source, group, service),
            None => draft.set(&format!("{group}.enabled"), false),
        }
    }
    let pod_service = |ordinal: u32| {
        source.find("Service", &format!("-{ordinal}")).filter(|it| it.spec()["selector"][POD_NAME].is_string())
    };
    if let Some(first) = pod_service(0) {
        read_service(draft, source, "services.perPod", first);
        draft.set("services.perPod.enabled", true);
        draft.set("services.perPod.publishNotReadyAddresses", first.spec()["publishNotReadyAddresses"] == true);
        draft.set("services.perPod.firstNodePort", first.spec()["ports"][0]["nodePort"].clone());
        let second = pod_service(1).unwrap_or(first);
        for (key, text) in first.annotations() {
            if let Some((one, other)) = text.as_str().zip(second.annotation(key)).filter(|(one, other)| one != other) {
                draft.0["services"]["perPod"]["annotations"][key] = with_ordinal(one, other).into();
            }
        }
    }
    read_routes(draft, source);
    match source.find("NetworkPolicy", "") {
        Some(policy) => read_policy(draft, source, policy),
        None => draft.set("networkPolicy.enabled", false),
    }
}

fn read_service(draft: &mut Draft, source: Source<'_>, group: &str, service: &Manifest) {
    let (spec, port) = (service.spec(), &service.spec()["ports"][0]);
    let mut settings = spec.clone();
    settings["name"] = service.name.as_str().into();
    settings["sessionAffinityTimeoutSeconds"] = spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"].clone();
    for key in ["port", "nodePort", "appProtocol"] {
        settings[key] = port[key].clone();
    }
    let advertise = draft.0["services"]["perPod"]["advertise"].clone();
    draft.set(group, settings);
    draft.set("services.perPod.advertise", advertise);
    draft.set_metadata(group, service, source.voters);
}

/// Returns the text of the first pod, with a placeholder wherever the second one has another digit.
fn with_ordinal(first: &str, second: &str) -> String {
    let pairs = first.chars().zip(second.chars());
    pairs
        .map(|(one, other)| if (one, other) == ('0', '1') { "{ordinal}".to_owned() } else { one.to_string() })
        .collect()
}

fn read_routes(draft: &mut Draft, source: Source<'_>) {
    if let Some(ingress) = source.find("Ingress", "") {
        let spec = ingress.spec();
        draft.set("ingress.className", spec["ingressClassName"].clone());
        draft.copy("ingress", spec, "tls");
        let hosts = list(spec, "/rules").map(|rule| json!({ "host": rule["host"], "paths": rule["http"]["paths"] }));
        draft.set("ingress.hosts", hosts.collect::<Value>());
        draft.set_metadata("ingress", ingress, source.voters);
    }
    for (kind, group) in [("HTTPRoute", "gateway.httpRoute"), ("TLSRoute", "gateway.tlsRoute")] {
        let Some(route) = source.find(kind, "") else { continue };
        draft.copy(group, route.spec(), "parentRefs hostnames");
        draft.set_metadata(group, route, source.voters);
        if kind == "HTTPRoute" {
            let paths = list(&route.object, "/spec/rules/0/matches")
                .map(|it| json!({ "path": it["path"]["value"], "pathType": it["path"]["type"] }));
            draft.set("gateway.httpRoute.paths", paths.collect::<Value>());
        }
    }
}

/// The chart's own rules come first in each list.
fn read_policy(draft: &mut Draft, source: Source<'_>, policy: &Manifest) {
    let spec = policy.spec();
    let rest = |pointer: &str, own: usize| list(spec, pointer).skip(own).cloned().collect::<Value>();
    let has_exporter = source.find("ConfigMap", "-metrics").is_some();
    draft.set_metadata("networkPolicy", policy, source.voters);
    draft.set("networkPolicy.clients", rest("/ingress/0/from", 1));
    draft.set("metrics.exporter.scrapers", has_exporter.then(|| rest("/ingress/2/from", 0)));
    draft.set("networkPolicy.ingress", rest("/ingress", 2 + usize::from(has_exporter)));
    if spec["egress"] == json!([{}]) {
        return;
    }
    let second = &spec["egress"][1];
    let ports = |protocol: &str| {
        let ports = list(second, "/ports").filter(|port| port["protocol"] == protocol);
        ports.map(|port| port["port"].clone()).collect::<Value>()
    };
    let is_dns = second["to"].is_null() && second["ports"][0]["protocol"] == "UDP" && ports("UDP") == ports("TCP");
    let dns_ports = if is_dns { ports("UDP") } else { json!([]) };
    let rules = rest("/egress", 1 + usize::from(is_dns));
    draft.set("networkPolicy.egress", json!({ "allowAll": false, "dnsPorts": dns_ports, "rules": rules }));
}
