//! Checks of pod templates: labels, volumes, containers, and the objects that a pod needs to start.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::diagnostic::Code;
use rqchart_core::internal::diagnostic::Blocker;
use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use super::checker::Checker;
use super::outside::Outside;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView, has_labels, list, text};
use crate::objects::{Manifest, needed_by, needed_objects};

impl Checker<'_> {
    pub(super) fn check_pod_template(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        self.check_own_selector(manifest, pod);
        self.check_unique_names(manifest, pod);
        self.check_containers(manifest, pod);
        self.check_scripts(manifest, pod);
        match self.outside {
            Outside::Release { topology, .. } => {
                self.check_mounted_objects(manifest, pod);
                if topology.voters.pod.create_service_account {
                    self.check_service_account(manifest, pod);
                }
            }
            Outside::Cluster(_) => {
                for (kind, name) in needed_objects(pod.json()) {
                    if !self.has(manifest, kind, name) {
                        self.may_exist(manifest, kind, name);
                    }
                }
            }
        }
    }

    fn check_own_selector(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        let selector = manifest.as_set().selector().match_labels();
        // Kubernetes sets the selector of a Job, and a selector can consist of expressions only.
        let needs_labels = !matches!(manifest.known_kind(), "CronJob" | "Job")
            && manifest.spec()["selector"].get("matchExpressions").is_none();
        if (selector.is_empty() && needs_labels) || !has_labels(pod.labels(), selector) {
            self.error(Code::SelectorMismatch, manifest, "its selector doesn't match its own pods");
        }
    }

    /// Checks that no volume, container or mount path is there twice.
    pub(super) fn check_unique_names(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        // Kubernetes accepts a volume with the name of a claim template, and ignores it. Users can't correct the chart of others.
        let claims = claim_names(manifest).filter(|_| !manifest.is_prerendered());
        let volumes = repeated(volume_names(pod).chain(claims)).map(|name| format!("two volumes are named {name:?}"));
        let containers = repeated(pod.all_containers().map(ContainerView::name));
        let containers = containers.map(|name| format!("two containers are named {name:?}"));
        let mounts = pod.all_containers().flat_map(|container| {
            let paths = repeated(container.mounts().filter_map(|mount| text(mount, "/mountPath")));
            paths.map(move |path| format!("the container {} mounts two volumes at {path:?}", container.name()))
        });
        for message in volumes.chain(containers).chain(mounts) {
            self.error(Code::DuplicateObject, manifest, &message);
            self.add_hint("change or remove one of them");
        }
    }

    fn check_containers(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        let volumes: BTreeSet<_> = volume_names(pod).chain(claim_names(manifest)).collect();
        for container in pod.all_containers() {
            for mount in container.mounts() {
                let volume = text(mount, "/name").unwrap_or_default();
                if !volumes.contains(volume) {
                    let message =
                        format!("the container {} mounts a volume {volume:?} that doesn't exist", container.name());
                    self.error(Code::DanglingReference, manifest, &message);
                }
            }
            self.check_probes(manifest, container);
        }
    }

    fn check_probes(&mut self, manifest: &Manifest, container: ContainerView<'_>) {
        let ports: Vec<&str> = container.ports().filter_map(|port| text(port, "/name")).collect();
        for probe in ["startupProbe", "livenessProbe", "readinessProbe"] {
            for handler in ["httpGet", "tcpSocket"] {
                let port = text(container.json(), &format!("/{probe}/{handler}/port"));
                if let Some(port) = port.filter(|port| !ports.contains(port)) {
                    let message = format!("{probe} uses a port {port:?} that the container doesn't have");
                    self.error(Code::DanglingReference, manifest, &message);
                }
            }
        }
    }

    /// Checks that the ConfigMaps and Secrets of volumes exist.
    fn check_mounted_objects(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        for volume in pod.volumes() {
            for (kind, pointer) in [("ConfigMap", "/configMap/name"), ("Secret", "/secret/secretName")] {
                let is_optional = ["configMap", "secret"].iter().any(|source| volume[source]["optional"] == true);
                let Some(name) = text(volume, pointer).filter(|_| !is_optional) else { continue };
                if self.is_missing(manifest, kind, name) {
                    let message = format!("mounts a {kind} {name:?} that is not rendered");
                    self.error(Code::DanglingReference, manifest, &message);
                }
            }
        }
    }

    /// Checks that the ConfigMaps, Secrets and keys of environment variables exist, and the sources of other volumes.
    pub(super) fn check_environment(&mut self, manifest: &Manifest) {
        let pod = PodView(manifest.pod());
        let containers = || pod.all_containers().map(ContainerView::json);
        let variables = containers().flat_map(|it| list(it, "/env")).map(|it| &it["valueFrom"]);
        let volumes = pod
            .volumes()
            .flat_map(|it| list(it, "/projected/sources").chain(it.get("persistentVolumeClaim").map(|_| it)));
        let mut reported = BTreeSet::new();
        for source in containers().flat_map(|it| list(it, "/envFrom")).chain(variables).chain(volumes) {
            let key = ["configMapKeyRef", "secretKeyRef"].iter().find_map(|field| source[field]["key"].as_str());
            for (kind, name) in needed_by(source) {
                let rendered = self.find(manifest, kind, name);
                // Kubernetes fills the Secrets of other types.
                let lacks = |it: &Manifest, key: &str| {
                    it.text("/type").is_none_or(|it| it == "Opaque")
                        && ["data", "stringData", "binaryData"].iter().all(|field| it.object[field].get(key).is_none())
                };
                let (message, hint, blocker) = match rendered.zip(key) {
                    Some((object, key)) if lacks(object, key) => {
                        let message = format!("needs the key {key:?}, which the {kind} {name:?} doesn't have");
                        // A hook or a controller can add the key.
                        (message, "correct the key", Some(Blocker::Probable))
                    }
                    _ if self.is_missing(manifest, kind, name) => (
                        format!("needs a {kind} {name:?} that is not rendered"),
                        "correct the name. If somebody else creates it, take its name from a value",
                        None,
                    ),
                    _ => continue,
                };
                if reported.insert(message.clone()) {
                    self.warning(Code::DanglingReference, manifest, &message).notes_mut().blocker = blocker;
                    self.add_hint(hint);
                }
            }
        }
    }

    fn is_missing(&self, manifest: &Manifest, kind: &str, name: &str) -> bool {
        // Kubernetes creates these in each namespace.
        let is_everywhere = matches!((kind, name), ("ConfigMap", "kube-root-ca.crt") | ("ServiceAccount", "default"));
        !(is_everywhere
            || self.has(manifest, kind, name)
            || self.is_named_by_settings(name)
            || self.is_foreign(manifest, name))
    }

    /// Checks that the scripts in commands and probes exist, if they are in a rendered ConfigMap.
    fn check_scripts(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        let volumes: BTreeMap<_, _> = pod.volumes().map(|volume| (text(volume, "/name"), volume)).collect();
        for container in pod.all_containers() {
            let words: BTreeSet<&str> = command_words(container).collect();
            // With a subPath, the files are not directly in the mount path.
            let mounts = container
                .mounts()
                .filter(|mount| ["subPath", "subPathExpr"].iter().all(|key| mount.get(key).is_none()));
            for mount in mounts {
                let volume = volumes.get(&text(mount, "/name"));
                let name = volume.and_then(|volume| text(volume, "/configMap/name")).unwrap_or_default();
                let config_map = self.find(manifest, "ConfigMap", name);
                let (Some(volume), Some(config_map), Some(path)) = (volume, config_map, text(mount, "/mountPath"))
                else {
                    continue;
                };
                let exists = |file: &str| match volume.pointer("/configMap/items") {
                    Some(_) => list(volume, "/configMap/items").any(|item| text(item, "/path") == Some(file)),
                    None => ["data", "binaryData"].iter().any(|key| config_map.object[*key].get(file).is_some()),
                };
                let files = words.iter().filter_map(|word| word.strip_prefix(path)?.strip_prefix('/'));
                for missing in files.filter(|file| file.ends_with(".sh") && !exists(file)) {
                    let (container, config_map) = (container.name(), &config_map.name);
                    let message = format!(
                        "the container {container} runs {path}/{missing}, but the ConfigMap {config_map:?} has no {missing:?}"
                    );
                    self.error(Code::DanglingReference, manifest, &message);
                }
            }
        }
    }

    fn check_service_account(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        let Some(name) = pod.spec()["serviceAccountName"].as_str() else { return };
        if self.is_missing(manifest, "ServiceAccount", name) {
            let message = format!("uses a ServiceAccount {name:?} that is not rendered");
            self.error(Code::DanglingReference, manifest, &message);
        }
    }
}

fn volume_names(pod: PodView<'_>) -> impl Iterator<Item = &str> {
    pod.volumes().filter_map(|volume| text(volume, "/name"))
}

fn claim_names(manifest: &Manifest) -> impl Iterator<Item = &str> {
    manifest.as_set().claim_templates().filter_map(|claim| claim.metadata()["name"].as_str())
}

/// Returns each name that has come before.
fn repeated<'n>(names: impl Iterator<Item = &'n str>) -> impl Iterator<Item = &'n str> {
    let mut seen = BTreeSet::new();
    names.filter(move |name| !seen.insert(*name))
}

/// Returns the words of all commands of a container, also those of shell scripts in them.
fn command_words(container: ContainerView<'_>) -> impl Iterator<Item = &str> {
    const COMMANDS: [&str; 7] = [
        "/command",
        "/args",
        "/startupProbe/exec/command",
        "/livenessProbe/exec/command",
        "/readinessProbe/exec/command",
        "/lifecycle/postStart/exec/command",
        "/lifecycle/preStop/exec/command",
    ];
    let texts = COMMANDS.iter().flat_map(move |command| list(container.json(), command)).filter_map(Value::as_str);
    texts.flat_map(|text| text.split(|c: char| c.is_whitespace() || "\"';&|()".contains(c)))
}
