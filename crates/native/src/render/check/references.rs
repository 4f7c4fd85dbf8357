//! Checks of objects that name another one: routes to Services, StatefulSets to their headless Service, autoscalers to what
//! they scale.

use rqchart_core::diagnostic::Code;
use serde_json::Value;

use super::checker::Checker;
use super::outside::Outside;
use crate::objects::Manifest;
use crate::objects::views::{ObjectExt as _, list, text};

impl Checker<'_> {
    pub(super) fn check_ingress(&mut self, manifest: &Manifest) {
        for path in list(&manifest.object, "/spec/rules").flat_map(|rule| list(rule, "/http/paths")) {
            let port = path.pointer("/backend/service/port/number").or(path.pointer("/backend/service/port/name"));
            self.check_backend(manifest, text(path, "/backend/service/name"), port);
        }
    }

    pub(super) fn check_route(&mut self, manifest: &Manifest) {
        let is_here = |backend: &&Value| {
            text(backend, "/kind").is_none_or(|kind| kind == "Service")
                && text(backend, "/namespace").is_none_or(|namespace| manifest.namespace.as_deref() == Some(namespace))
        };
        let backends = list(&manifest.object, "/spec/rules").flat_map(|rule| list(rule, "/backendRefs"));
        for backend in backends.filter(is_here) {
            self.check_backend(manifest, text(backend, "/name"), backend.get("port"));
        }
    }

    /// Checks the Service that traffic is routed to. `port` is the number or the name of its port.
    fn check_backend(&mut self, manifest: &Manifest, name: Option<&str>, port: Option<&Value>) {
        let (Some(name), Some(port)) = (name, port) else { return };
        let Some(service) = self.find(manifest, "Service", name) else {
            if self.may_exist(manifest, "Service", name) || self.is_foreign(manifest, name) {
                return;
            }
            let message = format!("routes to a Service {name:?} that is not rendered");
            let report = if self.has_other_namespace(manifest) { Self::error_unless_extra } else { Self::error };
            return report(self, Code::DanglingReference, manifest, &message);
        };
        let mut ports = list(&service.object, "/spec/ports").flat_map(|port| [port.get("port"), port.get("name")]);
        if !ports.any(|known| known == Some(port)) {
            let message = format!("routes to the port {port}, which the Service {name:?} doesn't have");
            self.error(Code::DanglingReference, manifest, &message);
        }
    }

    pub(super) fn check_headless_service(&mut self, manifest: &Manifest) {
        if matches!(self.outside, Outside::Release { .. }) && !manifest.is_from_built_in_template() {
            // Only the pods of the database need DNS names.
            let is_missing = |name: &&str| !(name.is_empty() || self.has(manifest, "Service", name));
            if let Some(name) = manifest.as_set().service_name().filter(is_missing) {
                self.warning(Code::DanglingReference, manifest, &format!("there is no Service {name:?}"));
            }
            return;
        }
        let name = match (manifest.as_set().service_name(), &self.outside) {
            (None, Outside::Cluster(_)) => return, // Kubernetes doesn't need one
            (name, _) => name.unwrap_or_default(),
        };
        if !self.has(manifest, "Service", name) && self.may_exist(manifest, "Service", name) {
            return;
        }
        if self.find(manifest, "Service", name).is_none_or(|service| service.text("/spec/clusterIP") != Some("None")) {
            let message = format!("there is no headless Service {name:?}");
            self.error_unless_extra(Code::DanglingReference, manifest, &message);
        }
    }

    /// Checks that the target of an autoscaler exists and doesn't set its number of pods itself.
    pub(super) fn check_scale_target(&mut self, manifest: &Manifest) {
        let field = |name: &str| manifest.text(&format!("/spec/scaleTargetRef/{name}")).unwrap_or_default();
        let (kind, name) = (field("kind"), field("name"));
        match self.find(manifest, kind, name) {
            None if self.may_exist(manifest, kind, name) || self.is_elsewhere(manifest) => {}
            None => {
                let message = format!("scales a {kind} {name:?} that is not rendered");
                self.error_unless_extra(Code::DanglingReference, manifest, &message);
            }
            // An autoscaler leaves a StatefulSet without pods alone.
            Some(target) if target.spec().get("replicas").is_some() && !target.is_paused() => {
                let message = format!(
                    "{kind} {name} sets spec.replicas, so each apply undoes the number that the autoscaler chose"
                );
                if target.is_from_built_in_template() {
                    self.error_unless_extra(Code::Contradiction, manifest, &message);
                } else {
                    self.warning(Code::Contradiction, manifest, &message);
                }
            }
            Some(_) => {}
        }
    }
}
