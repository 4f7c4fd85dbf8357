//! Finds the objects that matter to a running cluster: those of its release, and others that can reach its pods.

use std::collections::{HashMap, HashSet};

use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use super::database_workloads::database_workload;
use super::members::Members;
use super::rendered_release::RenderedRelease;
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView, Selector, entries, has_labels, list, text};
use crate::objects::workloads::{ADDED_TO_PODS, Workloads};
use crate::objects::{named_objects, used_objects, visit};

/// Kinds that can act on pods without naming or selecting them in a way that is understood here.
const FAR_REACHING: &[&str] = &[
    "AdminNetworkPolicy",
    "AuthorizationPolicy",
    "BaselineAdminNetworkPolicy",
    "CiliumClusterwideNetworkPolicy",
    "ClusterPolicy",
    "GlobalNetworkPolicy",
    "LimitRange",
    "MutatingAdmissionPolicy",
    "MutatingAdmissionPolicyBinding",
    "MutatingWebhookConfiguration",
    "PeerAuthentication",
    "Policy",
    "ResourceQuota",
    "Sidecar",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
];

/// The namespace, the kind and the name of an object.
type Name<'a> = (Option<&'a str>, &'a str, &'a str);

/// The namespace, and the labels `app.kubernetes.io/instance` and `app.kubernetes.io/name`.
type ReleaseLabels<'a> = (Option<&'a str>, &'a str, Option<&'a str>);

fn name(manifest: &Manifest) -> Name<'_> {
    (manifest.namespace.as_deref(), manifest.known_kind(), &manifest.name)
}

fn release_labels(manifest: &Manifest) -> Option<ReleaseLabels<'_>> {
    Some((manifest.namespace.as_deref(), manifest.release()?, manifest.label("app.kubernetes.io/name")))
}

/// The old or the new objects.
#[derive(Default)]
pub(crate) struct Side<'a> {
    objects: HashMap<Name<'a>, &'a Manifest>,
    pub(crate) members: Members<'a>,
    /// The StatefulSets of the clusters that run before and after, by namespace.
    nodes: HashMap<Option<&'a str>, Workloads<'a>>,
    /// The voters' StatefulSet for each of these, and how many of its own pods vote.
    roles: HashMap<Name<'a>, (&'a Manifest, u32)>,
    /// The workloads of these releases that use an object.
    users: HashMap<Name<'a>, Vec<&'a Manifest>>,
}

impl<'a> Side<'a> {
    pub(crate) fn find(&self, namespace: Option<&str>, kind: &str, name: &str) -> Option<&'a Manifest> {
        self.objects.get(&(namespace, kind, name)).copied()
    }

    /// Returns the voters' StatefulSet of a cluster, given one of its StatefulSets.
    pub(crate) fn voters(&self, set: &Manifest) -> Option<&'a Manifest> {
        self.roles.get(&name(set)).map(|(voters, _)| *voters)
    }

    /// Returns the voters of an object's release, or else all those of its namespace.
    pub(crate) fn voters_near(&self, object: &Manifest) -> Vec<&'a Manifest> {
        let all = self.roles.values().map(|(voters, _)| *voters).filter(|voters| voters.namespace == object.namespace);
        let release = object.owning_release();
        let (own, others): (Vec<_>, _) = all.partition(|voters| voters.release() == release);
        if own.is_empty() { others } else { own }
    }

    /// Returns how many pods of a StatefulSet vote.
    pub(crate) fn voting(&self, set: &Manifest) -> u32 {
        self.roles.get(&name(set)).map_or(0, |(_, voting)| *voting)
    }

    /// Returns the StatefulSets of clusters whose pods match a label selector of an object.
    pub(crate) fn selected(&self, manifest: &Manifest, Selector(selector): Selector<'_>) -> Vec<&'a Manifest> {
        let nodes = self.nodes.get(&manifest.namespace.as_deref()).filter(|_| selector.is_object());
        nodes.into_iter().flat_map(|nodes| nodes.matching(selector)).collect()
    }

    /// Returns the workloads of releases that use an object.
    pub(crate) fn users(&self, manifest: &Manifest) -> Vec<&'a Manifest> {
        self.users.get(&name(manifest)).cloned().unwrap_or_default()
    }

    fn add_set(&mut self, set: &'a Manifest, voters: &'a Manifest, max_voters: u32) {
        self.roles.insert(name(set), (voters, self.members.count(set).unwrap_or(1).min(max_voters)));
        self.nodes.entry(set.namespace.as_deref()).or_default().add(set);
    }
}

/// The clusters that run before and after a change, with their surroundings.
#[derive(Default)]
pub(crate) struct Scope<'a> {
    pub(crate) old: Side<'a>,
    pub(crate) new: Side<'a>,
    /// Their releases, by their labels. Argo CD and kustomize can give several of them the same ones.
    releases: HashMap<ReleaseLabels<'a>, Vec<RenderedRelease<'a>>>,
    /// The releases that are new or removed, in the same way.
    others: HashMap<ReleaseLabels<'a>, Vec<RenderedRelease<'a>>>,
    /// The labels of releases that are new.
    installed: HashSet<ReleaseLabels<'a>>,
    /// The objects that lead to a cluster: its StatefulSets, Services, issuers, classes and namespace.
    names: HashSet<Name<'a>>,
    /// The labels that selectors ask for: a namespace, a key, and a value unless any value matters.
    selected_labels: HashSet<(Option<&'a str>, &'a str, Option<&'a str>)>,
    /// The labels with which the clusters select their pods, by namespace and by the value of the instance label.
    selectors: HashMap<(Option<&'a str>, Option<&'a str>), Vec<&'a Manifest>>,
    /// The old and the new image of the voters.
    images: HashSet<(Option<&'a str>, &'a str, &'a str)>,
    /// The folders of the nodes that old volumes have.
    pub(crate) host_paths: HashSet<&'a str>,
}

const INSTANCE: &str = "app.kubernetes.io/instance";

impl<'a> Scope<'a> {
    pub(crate) fn read([old, new]: [&'a [Manifest]; 2]) -> Self {
        let mut scope = Self::default();
        scope.old.objects = old.iter().map(|manifest| (name(manifest), manifest)).collect();
        scope.new.objects = new.iter().map(|manifest| (name(manifest), manifest)).collect();
        (scope.old.members, scope.new.members) = (Members::read(old), Members::read(new));
        for (is_new, objects) in [(false, old), (true, new)] {
            for scripts in objects.iter().filter(|manifest| manifest.is_kind("ConfigMap")) {
                scope.add_release(scripts, is_new);
            }
        }
        for (is_new, objects) in [(false, old), (true, new)] {
            for manifest in objects {
                scope.add_object(manifest, is_new);
            }
        }
        scope.host_paths = old.iter().filter_map(Manifest::host_path).collect();
        scope
    }

    fn add_release(&mut self, scripts: &'a Manifest, is_new: bool) {
        let Some(release) = RenderedRelease::find(scripts) else { return };
        let namespace = scripts.namespace.as_deref();
        let [old, new] = [&self.old, &self.new].map(|side| side.find(namespace, "StatefulSet", &release.voters()));
        let Some((old, new)) = old.zip(new) else {
            if let Some(labels) = old.or(new).and_then(release_labels) {
                self.installed.extend(new.map(|_| labels));
                self.others.entry(labels).or_default().push(release);
            }
            return;
        };
        let [from, to] = [old, new].map(|set| set.as_set().rqlite_container().image());
        self.images.insert((namespace, from, to));
        let (side, voters) = if is_new { (&mut self.new, new) } else { (&mut self.old, old) };
        side.add_set(voters, voters, release.env.max_voters);
        if let Some(readers) = release.readers().and_then(|name| side.find(namespace, "StatefulSet", &name)) {
            side.add_set(readers, voters, 0);
        }
        if let Some((_, instance, app)) = release_labels(voters) {
            self.releases.entry((namespace, instance, app)).or_default().push(release);
            self.releases.entry((None, instance, app)).or_default(); // volumes have no namespace
        }
        let instance = voters.as_set().selector().match_labels().get(INSTANCE).and_then(Value::as_str);
        self.selectors.entry((namespace, instance)).or_default().push(voters);
    }

    fn add_object(&mut self, manifest: &'a Manifest, is_new: bool) {
        let namespace = manifest.namespace.as_deref();
        visit("", manifest.spec(), &mut |key, value| {
            if is_selector(key) {
                let labels = entries(value).iter().chain(Selector(value).match_labels());
                let labels = labels.filter_map(|(key, value)| Some((namespace, key.as_str(), Some(value.as_str()?))));
                let keys = list(value, "/matchExpressions").filter_map(|it| Some((namespace, text(it, "/key")?, None)));
                self.selected_labels.extend(labels.chain(keys));
            }
        });
        // `extraObjects` have the labels of the database, so the labels aren't enough.
        let is_own = self.is_of_release(manifest);
        let is_own_workload = is_own && (self.is_node_set(manifest) || database_workload(manifest).is_some());
        match manifest.known_kind() {
            "Service" if self.selects_nodes(manifest) || is_own && manifest.spec()["selector"].is_null() => {
                self.names.insert(name(manifest));
            }
            "StatefulSet" if is_own_workload => {
                self.names.insert(name(manifest));
            }
            _ => {}
        }
        if is_own && let Some(issuer) = manifest.text("/spec/issuerRef/name") {
            let kind = manifest.text("/spec/issuerRef/kind").unwrap_or("Issuer");
            self.names.extend([(namespace, kind, issuer), (None, kind, issuer)]);
        }
        let Some(pod) = manifest.pod_template().filter(|_| is_own_workload) else { return };
        let classes = manifest.as_set().claim_templates().map(|claim| ("StorageClass", claim.storage_class()));
        let others = [
            ("PriorityClass", text(pod, "/spec/priorityClassName")),
            ("RuntimeClass", text(pod, "/spec/runtimeClassName")),
            ("Namespace", namespace),
        ];
        self.names.extend(classes.chain(others).filter_map(|(kind, name)| Some((None, kind, name?))));
        let side = if is_new { &mut self.new } else { &mut self.old };
        for (kind, name) in used_objects(pod) {
            side.users.entry((namespace, kind, name)).or_default().push(manifest);
        }
    }

    fn sides(&self) -> [&Side<'a>; 2] {
        [&self.old, &self.new]
    }

    /// Returns whether an object belongs to the release of a running cluster or can reach its pods, before or after.
    pub(crate) fn includes(&self, manifest: &Manifest) -> bool {
        !self.images.is_empty() && self.versions(manifest).any(|it| self.is_of_release(it) || self.reaches_nodes(it))
    }

    /// Returns the old and the new version of an object.
    pub(crate) fn versions(&self, manifest: &Manifest) -> impl Iterator<Item = &'a Manifest> {
        self.sides().into_iter().filter_map(|side| side.objects.get(&name(manifest)).copied())
    }

    /// Returns whether an object belongs to a release that is new.
    pub(crate) fn installs(&self, manifest: &Manifest) -> bool {
        release_labels(manifest).is_some_and(|labels| self.installed.contains(&labels))
    }

    /// Returns whether a selector in the namespace of a workload asks for a label.
    pub(crate) fn is_selected_label(&self, workload: &Manifest, key: &str, value: Option<&str>) -> bool {
        [value, None].iter().any(|value| self.selected_labels.contains(&(workload.namespace.as_deref(), key, *value)))
    }

    /// Returns whether voters in the namespace of a workload change from one image to another.
    pub(crate) fn voters_change_image(&self, workload: &Manifest, old: &str, new: &str) -> bool {
        self.images.contains(&(workload.namespace.as_deref(), old, new))
    }

    /// Returns the StatefulSets that have used an object, and stay.
    pub(crate) fn sets_that_used(&self, manifest: &Manifest) -> impl Iterator<Item = &'a Manifest> {
        let stays = |user: &&Manifest| user.is_kind("StatefulSet") && self.new.objects.contains_key(&name(user));
        self.old.users(manifest).into_iter().filter(stays)
    }

    fn is_of_release(&self, manifest: &Manifest) -> bool {
        let longest_name = |releases: &Vec<RenderedRelease<'_>>| {
            releases.iter().filter(|release| release.names(&manifest.name)).map(|release| release.env.set.len()).max()
        };
        let has_labels = |labels| match (self.releases.get(&labels), self.others.get(&labels)) {
            (Some(own), Some(others)) => longest_name(own) >= longest_name(others),
            (own, _) => own.is_some(),
        };
        release_labels(manifest).is_some_and(has_labels) || self.is_node_set(manifest)
    }

    fn is_node_set(&self, manifest: &Manifest) -> bool {
        self.sides().iter().any(|side| side.voters(manifest).is_some())
    }

    fn is_used(&self, object: Name<'_>) -> bool {
        self.sides().iter().any(|side| side.users.contains_key(&object))
    }

    pub(crate) fn reaches_nodes(&self, manifest: &Manifest) -> bool {
        let namespace = manifest.namespace.as_deref();
        if namespace.is_some() && self.sides().iter().all(|side| !side.nodes.contains_key(&namespace)) {
            return false;
        }
        if let Some(pod) = manifest.pod_template().or((manifest.is_kind("Pod")).then_some(&manifest.object)) {
            return self.shares_with_nodes(namespace, pod);
        }
        let is_other_policy = manifest.kind.ends_with("NetworkPolicy") && manifest.api_group() != "networking.k8s.io";
        FAR_REACHING.contains(&manifest.known_kind())
            || is_other_policy
            || self.is_used(name(manifest))
            || manifest.is_kind("PersistentVolumeClaim") && self.is_claim_of_nodes(namespace, &manifest.name)
            || self.selects_nodes(manifest)
            || self.names_nodes(manifest)
    }

    /// Returns whether other pods mount a volume of a release, or have the labels of its voters.
    fn shares_with_nodes(&self, namespace: Option<&str>, pod: &Value) -> bool {
        let labels = PodView(pod).labels();
        let voters = self.selectors.get(&(namespace, PodView(pod).label(INSTANCE)));
        let is_shared = |(kind, name): &(&str, &str)| {
            *kind == "PersistentVolumeClaim"
                && (self.is_used((namespace, kind, name)) || self.is_claim_of_nodes(namespace, name))
        };
        voters.into_iter().flatten().any(|set| has_labels(labels, set.as_set().selector().match_labels()))
            || used_objects(pod).iter().any(is_shared)
    }

    /// Returns whether a claim has a name such as `data-rqdb-0`.
    pub(crate) fn is_claim_of_nodes(&self, namespace: Option<&str>, claim: &str) -> bool {
        let set = claim.strip_prefix("data-").and_then(|pod| pod.rsplit_once('-'));
        set.is_some_and(|(set, _)| {
            self.sides().iter().any(|it| it.roles.contains_key(&(namespace, "StatefulSet", set)))
        })
    }

    fn selects_nodes(&self, manifest: &Manifest) -> bool {
        let spec = manifest.spec();
        let nodes = self.sides().map(|side| side.nodes.get(&manifest.namespace.as_deref()));
        nodes.into_iter().flatten().any(|nodes| match manifest.known_kind() {
            "Service" => {
                let mut selector = entries(&spec["selector"]).clone();
                let has_selector = !selector.is_empty();
                selector.retain(|key, _| !ADDED_TO_PODS.contains(&key.as_str()));
                let is_selected = |set: &&Manifest| has_labels(PodView::template_of(set).labels(), &selector);
                has_selector && nodes.candidates(&selector).iter().any(is_selected)
            }
            // Without a selector, a policy is for all pods.
            "NetworkPolicy" => {
                !spec["podSelector"].is_object() || nodes.matching(&spec["podSelector"]).next().is_some()
            }
            "PodDisruptionBudget" => spec["selector"].is_object() && nodes.matching(&spec["selector"]).next().is_some(),
            _ => false,
        })
    }

    /// Returns whether an object refers to a part of a cluster by its name, or creates a Secret that its pods use.
    fn names_nodes(&self, manifest: &Manifest) -> bool {
        let namespace = manifest.namespace.as_deref();
        let is_secret = |name: &str| self.is_used((namespace, "Secret", name));
        let is_named = match manifest.known_kind() {
            "ConfigMap" | "Secret" | "ServiceAccount" | "Service" => return false,
            "ExternalSecret" | "SealedSecret" => is_secret(&manifest.name),
            _ => self.names.contains(&name(manifest)),
        };
        let claim = manifest.text("/spec/claimRef/name");
        let is_volume = claim.is_some_and(|it| self.is_claim_of_nodes(manifest.text("/spec/claimRef/namespace"), it));
        let is_of_cluster = |(kind, name): (Option<&str>, &str)| {
            let may_be = |other| kind.is_none_or(|kind| kind == other);
            let is_known = |kind| may_be(kind) && self.names.contains(&(namespace, kind, name));
            may_be("Secret") && is_secret(name) || is_known("Service") || is_known("StatefulSet")
        };
        is_named || is_volume || named_objects(manifest).into_iter().any(is_of_cluster)
    }
}

fn is_selector(key: &str) -> bool {
    key == "selector" || key.ends_with("Selector") && !matches!(key, "nodeSelector" | "namespaceSelector")
}
