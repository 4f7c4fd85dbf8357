//! Finds what other tools leave behind when they change a rendered release: kustomize renames objects, moves them to another
//! namespace or sets `replicas`, but doesn't know the same names and numbers inside of texts.

use rqchart_core::diagnostic::Code;
use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use super::checker::Checker;
use super::outside::Outside;
use crate::objects::Manifest;
use crate::objects::views::{ObjectExt as _, list, text};

impl Checker<'_> {
    /// Checks the names and numbers in a finished object that other tools don't change.
    pub(super) fn check_old_names(&mut self, manifest: &Manifest) {
        match manifest.known_kind() {
            "Service" => self.check_selected_pod(manifest),
            "Certificate" => self.check_certificate(manifest),
            "PrometheusRule" => self.check_alerts(manifest),
            "StatefulSet" => self.check_replicas(manifest),
            _ => {}
        }
    }

    /// Checks a Service for a single pod, which selects it by its name.
    fn check_selected_pod(&mut self, manifest: &Manifest) {
        let pod = manifest.text("/spec/selector/statefulset.kubernetes.io~1pod-name");
        let Some((set, _)) = pod.and_then(|pod| pod.rsplit_once('-')) else { return };
        if !self.has(manifest, "StatefulSet", set) {
            self.may_exist(manifest, "StatefulSet", set);
        }
    }

    /// Checks that a certificate is for the Services as they are called here.
    fn check_certificate(&mut self, manifest: &Manifest) {
        let names: Vec<_> = list(&manifest.object, "/spec/dnsNames").filter_map(Value::as_str).collect();
        let missing = names.iter().find_map(|name| {
            let current = self.current_dns_name(manifest, name)?;
            (!names.contains(&current.as_str())).then_some((name, current))
        });
        if let Some((old, current)) = missing {
            let message = format!("is for {old:?}, but not for {current:?}, which is the name here");
            self.error(Code::DanglingReference, manifest, &message);
            self.add_hint(
                "render with the final name and namespace (fullnameOverride, -n): kustomize doesn't change certificates",
            );
        }
    }

    /// Returns the DNS name that a Service has here. `None` if the name isn't that of a Service among the manifests.
    fn current_dns_name(&self, certificate: &Manifest, name: &str) -> Option<String> {
        let namespace = certificate.namespace.as_deref()?;
        let (wildcard, name) = name.strip_prefix("*.").map_or(("", name), |name| ("*.", name));
        let (service, rest) = name.split_once('.')?;
        let (_, domain) = rest.split_once('.').filter(|(_, domain)| domain.split('.').next() == Some("svc"))?;
        let service = match self.new_name("Service", service) {
            Some(new_name) => new_name,
            None if self.has(certificate, "Service", service) => service.to_owned(),
            None => return None,
        };
        Some(format!("{wildcard}{service}.{namespace}.{domain}"))
    }

    /// Checks that the alerts of a release watch the pods as they are called here.
    fn check_alerts(&mut self, manifest: &Manifest) {
        let Outside::Cluster(cluster) = &self.outside else { return };
        let rules = list(&manifest.object, "/spec/groups").flat_map(|group| list(group, "/rules"));
        let namespace = manifest.namespace.as_ref().map(|namespace| format!("namespace=\"{namespace}\""));
        let is_old = rules.filter_map(|rule| text(rule, "/expr")).any(|query| {
            let is_elsewhere = namespace.as_ref().is_some_and(|namespace| !query.contains(namespace));
            // Queries select pods with "NAME-[0-9]+".
            let mut sets = query.split('"').filter_map(|quoted| Some(quoted.split_once("-[")?.0));
            let exists = |set: &str, is_renamed| cluster.rendered_names.contains(&(set.to_owned(), is_renamed));
            sets.any(|set| exists(set, true) || is_elsewhere && exists(set, false))
        });
        if is_old {
            let message = "its alerts watch pods with other names or in another namespace, so they don't work";
            self.warning(Code::DanglingReference, manifest, message);
            self.add_hint(
                "render with the final name and namespace (fullnameOverride, -n): kustomize doesn't change queries",
            );
        }
    }

    /// Checks that a StatefulSet has as many replicas as its scripts know.
    fn check_replicas(&mut self, manifest: &Manifest) {
        let Outside::Cluster(cluster) = &self.outside else { return };
        let Some(release) = cluster.releases.get(&manifest.name) else { return };
        let (replicas, rendered) = (manifest.as_set().replicas(), release.env.replicas.unwrap_or(release.env.voters));
        if replicas != rendered && !manifest.is_paused() {
            let message = format!("has {replicas} replicas, but the scripts of its pods were rendered for {rendered}");
            self.error(Code::PatchIdentity, manifest, &message);
            self.add_hint("set replicas in the values and render again");
        }
    }
}
