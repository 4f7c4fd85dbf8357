//! Recognizes the objects that the built-in templates render.
//!
//! `extraObjects` have the same labels, and can have any name that is free. So a reference or the content must show it, too.

use std::collections::{HashMap, HashSet};

use rqchart_core::internal::ObjectRole;
use rqchart_core::internal::plan::HasKind as _;

use super::names::FIXED_NAMES;
use super::services;
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView, list};
use crate::objects::{named_objects, used_objects};
use crate::releases::database_workloads::{PODS_OF, database_workload};
use crate::releases::rendered_release::RenderedRelease;
use crate::releases::running::scripts_of;

/// The namespace, the kind and the name of an object.
type Key<'a> = (Option<&'a str>, &'a str, String);

/// The dashboard and the exporter's file have metrics with this prefix.
const METRICS: &str = "rqlite_";

/// What the scripts and the workloads of some databases say about the other objects.
#[derive(Default)]
pub(super) struct Databases<'a> {
    /// The namespace of objects without one.
    namespace: Option<&'a str>,
    /// The workloads, the scripts and the Services.
    known: HashMap<Key<'a>, ObjectRole>,
    fixed_names: HashSet<Key<'a>>,
    /// The objects that the pods of the databases use, and those that any other pods use.
    used: HashSet<Key<'a>>,
    used_by_others: HashSet<Key<'a>>,
    /// The Secrets of `auth.existingSecret`.
    existing_secrets: HashSet<Key<'a>>,
    /// The instance labels of the StatefulSets of this chart, and of the official one.
    running: HashSet<Option<&'a str>>,
    official: HashSet<Option<&'a str>>,
}

impl<'a> Databases<'a> {
    pub(super) fn read(objects: &'a [Manifest], namespace: Option<&'a str>) -> Self {
        let mut this = Self { namespace, ..Self::default() };
        objects.iter().filter(|it| it.is_kind("ConfigMap")).for_each(|object| this.add_scripts(object));
        objects.iter().filter(|it| it.pod_template().is_some()).for_each(|object| this.add_workload(object));
        let known_role = |object: &'a Manifest| this.known.get(&this.key(object)).copied();
        for (service, role) in services::find(objects, namespace, known_role) {
            this.known.insert(this.key(service), role);
        }
        this
    }

    fn key(&self, object: &'a Manifest) -> Key<'a> {
        self.key_beside(object, object.known_kind(), &object.name)
    }

    /// Returns the key of another object in the namespace of this one.
    fn key_beside(&self, object: &'a Manifest, kind: &'a str, name: &str) -> Key<'a> {
        (object.namespace.as_deref().or(self.namespace), kind, name.to_owned())
    }

    fn add_scripts(&mut self, scripts: &'a Manifest) {
        let Some(release) = RenderedRelease::find(scripts) else { return };
        let RenderedRelease { env, affixes } = &release;
        self.known.insert(self.key(scripts), ObjectRole::Scripts);
        for (kind, name, role) in [
            ("StatefulSet", Some(env.set), ObjectRole::Voters),
            ("StatefulSet", env.readers.as_ref().map(|pool| pool.set), ObjectRole::Readers),
            ("Service", Some(env.headless), ObjectRole::OtherService),
            ("Service", env.client, ObjectRole::ClientService),
        ] {
            if let Some(name) = name {
                self.known.insert(self.key_beside(scripts, kind, &affixes.added_to(name)), role);
            }
        }
        for (kind, suffixes) in FIXED_NAMES {
            for suffix in *suffixes {
                let name = affixes.added_to(&format!("{}{suffix}", env.set));
                self.fixed_names.insert(self.key_beside(scripts, kind, &name));
            }
        }
    }

    fn add_workload(&mut self, workload: &'a Manifest) {
        let used = used_objects(workload.pod()).into_iter();
        let used: Vec<_> = used.map(|(kind, name)| self.key_beside(workload, kind, name)).collect();
        let Some(role) = self.known.get(&self.key(workload)).copied().or_else(|| database_workload(workload)) else {
            return self.used_by_others.extend(used);
        };
        self.used.extend(used);
        self.known.insert(self.key(workload), role);
        if let Some(name) = workload.as_set().service_name() {
            self.known.entry(self.key_beside(workload, "Service", name)).or_insert(ObjectRole::OtherService);
        }
        if role == ObjectRole::OtherDatabase {
            self.official.insert(workload.release());
        }
        let Some(scripts) = scripts_of(workload) else { return };
        self.known.insert(self.key_beside(workload, "ConfigMap", scripts), ObjectRole::Scripts);
        self.running.insert(workload.release());
        let pod = PodView::template_of(workload);
        // Only a Secret that the chart renders has a checksum.
        if pod.annotation("rqchart/auth-checksum").is_none()
            && let Some(name) = pod.users_volume().secret_name()
        {
            self.existing_secrets.insert(self.key_beside(workload, "Secret", name));
        }
    }

    /// Whether the pods of a database use an object.
    pub(super) fn use_object(&self, object: &'a Manifest) -> bool {
        self.used.contains(&self.key(object))
    }

    /// Returns the role of an object, if it comes from a built-in template.
    pub(super) fn role(&self, object: &'a Manifest) -> Option<ObjectRole> {
        if let Some(role) = self.known.get(&self.key(object)).copied().or_else(|| database_workload(object)) {
            return Some(role);
        }
        if !object.has_database_labels() {
            return None;
        }
        let is_part = match object.known_kind() {
            _ if self.official.contains(&object.release()) && !object.is_from_chart() => true,
            "PersistentVolume" => true,
            "ServiceAccount" => self.use_object(object) || self.is_left_over(object),
            _ if !self.has_fixed_name(object) => false,
            _ if self.is_configuration(object) => return Some(ObjectRole::Configuration),
            _ => self.is_about_database(object),
        };
        is_part.then_some(ObjectRole::DatabasePart)
    }

    /// Whether no workload can show the role of an object, as after an interrupted deletion.
    fn is_left_over(&self, object: &'a Manifest) -> bool {
        !self.running.contains(&object.release()) && !self.used_by_others.contains(&self.key(object))
    }

    fn has_fixed_name(&self, object: &'a Manifest) -> bool {
        if !self.fixed_names.is_empty() {
            return self.fixed_names.contains(&self.key(object));
        }
        // Without the scripts, the first part of the names is unknown.
        let mut suffixes = FIXED_NAMES.iter().filter(|(kind, _)| object.is_kind(kind)).flat_map(|(_, all)| *all);
        suffixes.any(|suffix| object.name.contains(suffix))
    }

    /// Also recognizes an object that kubectl has left behind, and that no pod uses any more.
    fn is_configuration(&self, object: &'a Manifest) -> bool {
        let key = self.key(object);
        let has_file = |file: &str| ["data", "stringData"].iter().any(|field| object.object[field][file].is_string());
        let has_files = match object.known_kind() {
            "ConfigMap" => {
                let is_for_exporter = object.text("/data/config.yml").is_some_and(|text| text.contains(METRICS));
                is_for_exporter || ["backup.json", "restore.json", "cdc.json"].into_iter().any(has_file)
            }
            "Secret" if !self.existing_secrets.contains(&key) => has_file("probe-password"),
            _ => return false,
        };
        self.used.contains(&key) || has_files && !self.used_by_others.contains(&key)
    }

    /// Whether the content of an object refers to a database: to its pods, its Services, its Secrets or its metrics.
    fn is_about_database(&self, object: &'a Manifest) -> bool {
        let is_known = |kind, name| self.known.contains_key(&self.key_beside(object, kind, name));
        match object.known_kind() {
            "Secret" => false,
            "ConfigMap" => object.data().values().any(|it| it.as_str().is_some_and(|text| text.contains(METRICS))),
            "PrometheusRule" => {
                // A paused release has no rules, and some alerts use only Kubernetes' metrics.
                let mut rules = list(&object.object, "/spec/groups/0/rules").peekable();
                rules.peek().is_none()
                    || rules.any(|rule| rule["alert"].as_str().is_some_and(|name| name.starts_with("Rqlite")))
            }
            "PersistentVolumeClaim" => {
                let is_kept = object.annotation("helm.sh/resource-policy").is_some();
                self.use_object(object) || is_kept && !self.used_by_others.contains(&self.key(object))
            }
            "NetworkPolicy" | "PodDisruptionBudget" | "PodMonitor" => {
                let labels = object.pod_selector().match_labels();
                labels.contains_key(PODS_OF) || services::is_built_in_selector(object, labels)
            }
            "Certificate" => {
                let secret = self.key_beside(object, "Secret", object.text("/spec/secretName").unwrap_or_default());
                let mut hosts =
                    list(&object.object, "/spec/dnsNames").filter_map(|host| host.as_str()?.strip_prefix("*."));
                self.used.contains(&secret)
                    || hosts.any(|host| host.split('.').take(1).any(|it| is_known("Service", it)))
            }
            _ => named_objects(object).into_iter().any(|(kind, name)| kind.is_some_and(|kind| is_known(kind, name))),
        }
    }
}
