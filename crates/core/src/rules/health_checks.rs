//! Rules about load balancers that check the pods' health. By default they ask for `/`, which rqlited answers with a redirect.

use crate::diagnostic::{Code, Finding, Report, dotted};
use crate::settings::{Formation, Permission, ServiceType};
use crate::topology::{Ingress, Topology};

/// The path that shows whether a pod can answer queries.
const PATH: &str = "/readyz";

/// Returns what users must do so that a load balancer, which has no password, may use [`PATH`].
fn permission(topology: &Topology) -> &'static str {
    let access = &topology.access;
    match access.authenticates && !access.auth.anonymous.contains(&Permission::Ready) {
        true if access.external_users.is_some() => ", and allow `ready` to everyone in the Secret of users",
        true => ", and add ready to auth.anonymous",
        false => "",
    }
}

/// Checks Ingresses of controllers that create a load balancer of a cloud.
pub(super) fn ingress(topology: &Topology, findings: &mut Vec<Finding>) {
    let (Some(ingress), Some(service)) = (&topology.ingress, &topology.services.client) else { return };
    let has = |name: &str| ingress.annotations.keys().any(|key| key.ends_with(name));
    let permission = permission(topology);
    let (cloud, hint) = match class(ingress) {
        Some("gce" | "gce-internal") if !service.annotations.keys().any(|key| key.ends_with("/backend-config")) => (
            "Google's",
            format!(
                "add a BackendConfig with healthCheck.requestPath {PATH} to extraObjects, and its name to services.client.annotations{permission}: rqchart explain probe-fails"
            ),
        ),
        Some("alb") if !has("/healthcheck-path") && !has("/success-codes") => (
            "Amazon's",
            format!(
                "set the annotation alb.ingress.kubernetes.io/healthcheck-path: {PATH} in ingress.annotations{permission}"
            ),
        ),
        _ => return,
    };
    let message = format!("{cloud} load balancer asks for /, which rqlited redirects, so no pod counts as healthy");
    findings.warning(Code::ProbeFails, "/ingress/className", message).hint(hint);
}

/// Returns the class of an Ingress, from its field or the old annotation.
fn class(ingress: &Ingress) -> Option<&str> {
    let annotation = || ingress.annotations.get("kubernetes.io/ingress.class").map(String::as_str);
    ingress.class_name.as_deref().or_else(annotation)
}

/// With `appProtocol: http`, Azure's load balancer asks for `/`. Without it, it only connects.
pub(super) fn service(topology: &Topology, findings: &mut Vec<Finding>) {
    const ANNOTATION: &str = "service.beta.kubernetes.io/azure-load-balancer-health-probe-request-path";
    for (service, group) in super::services::services(topology) {
        let is_http = service.app_protocol.as_ref().is_some_and(|name| ["http", "https"].contains(&name.as_str()));
        // Annotations of another cloud show that it isn't Azure.
        let fits_azure =
            |key: &String| key.starts_with("service.beta.kubernetes.io/azure") || !key.contains("load-balancer");
        let may_be_azure = service.annotations.keys().all(fits_azure);
        let is_checked = service.annotations.contains_key(ANNOTATION);
        if service.spec.kind == ServiceType::LoadBalancer && is_http && may_be_azure && !is_checked {
            let message =
                "on Azure, the load balancer asks for /, which rqlited redirects, so no pod counts as healthy";
            let hint = format!("set the annotation {ANNOTATION}: {PATH} in {}{}", dotted(group), permission(topology));
            findings.warning(Code::ProbeFails, format!("{group}/appProtocol"), message).hint(hint);
        }
    }
}

/// A load balancer's gate opens when the pod is healthy. With ordered pods, the first one waits for a leader, and the leader for
/// the next pods.
pub(super) fn readiness_gates(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in topology.sets() {
        if !set.pod.readiness_gates.is_empty() && set.formation == Formation::Ordered && topology.cluster.seeds > 1 {
            let message = "the second pod starts only when this gate of the first one is open, but a load balancer may open it only for a pod with a leader";
            let hint = "set formation to parallel";
            findings.warning(Code::Contradiction, set.setting("/readinessGates"), message).hint(hint);
        }
    }
}
