//! The control plane of one cluster: its objects, and the controllers that create and delete pods.
//!
//! All calls happen under one lock, and none of them waits.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use serde_json::Value;

use crate::drill::cluster::{Delete, Eviction, Failure, Outcome, SetRole};

use super::budget::{self, PodCounts};
use super::disk;
use super::firewall::Firewalls;
use super::objects::{NAMESPACE, Objects, pod_spec, selects};
use super::pod::{Blueprint, Node, Phase, PodHandle};
use super::statefulset::{self, Action, PodStatus, SetSpec};

const SETS: [SetRole; 2] = [SetRole::Voters, SetRole::Readers];

/// The state of one cluster.
pub(super) struct ControlPlane {
    pub(super) objects: Objects,
    pub(super) node: Arc<Node>,
    /// All pods by name, also those of Deployments.
    pub(super) pods: BTreeMap<String, PodHandle>,
    /// Pods whose node is away.
    pub(super) nodes_down: BTreeSet<(SetRole, u32)>,
    pub(super) power_off: bool,
    /// How often each set was restarted by `kubectl rollout restart`.
    pub(super) rollouts: BTreeMap<SetRole, u32>,
    /// `None` if network policies have no effect.
    pub(super) firewalls: Option<Firewalls>,
    root: PathBuf,
    serial: u32,
    /// Errors of the controllers, for the log of a drill.
    pub(super) problems: BTreeSet<String>,
}

impl ControlPlane {
    pub(super) fn new(node: Arc<Node>, root: PathBuf) -> Self {
        Self {
            objects: Objects::default(),
            node,
            pods: BTreeMap::new(),
            nodes_down: BTreeSet::new(),
            power_off: false,
            rollouts: BTreeMap::new(),
            firewalls: None,
            root,
            serial: 0,
            problems: BTreeSet::new(),
        }
    }

    /// Runs each controller once.
    pub(super) fn reconcile(&mut self) {
        if self.power_off {
            return;
        }
        let gone: Vec<_> = self
            .pods
            .iter()
            .filter(|(_, pod)| pod.state().phase == Phase::Gone)
            .map(|(name, _)| name.clone())
            .collect();
        for name in gone {
            self.remove_ended(&name);
        }
        let sets = SETS.into_iter().try_for_each(|role| self.reconcile_set(role));
        let result = sets.and_then(|()| self.reconcile_deployments()).and_then(|()| self.reconcile_firewalls());
        if let Err(failure) = result {
            self.problems.insert(failure.to_string());
        }
    }

    fn reconcile_set(&mut self, role: SetRole) -> Outcome {
        let Ok(set) = self.objects.set(role) else { return Ok(()) };
        let (replicas, template) = (set.replicas, set.revision(self.rollouts(role)));
        let nodes_down = self.nodes_down.iter().filter(|(of, _)| *of == role).map(|(_, ordinal)| *ordinal).collect();
        let spec = SetSpec { replicas, ordered: set.ordered, rolling: set.rolling, nodes_down };
        for action in statefulset::decide(&spec, &self.statuses(role, &template)) {
            match action {
                Action::Create(ordinal) => self.create_replica(role, ordinal)?,
                Action::Delete(ordinal) => self.pod(role, ordinal)?.delete(Delete::Gracefully),
            }
        }
        Ok(())
    }

    fn reconcile_firewalls(&mut self) -> Outcome {
        self.firewalls.as_mut().map_or(Ok(()), |firewalls| firewalls.update(&self.objects, self.pods.values()))
    }

    fn rollouts(&self, role: SetRole) -> u32 {
        self.rollouts.get(&role).copied().unwrap_or_default()
    }

    fn statuses(&self, role: SetRole, revision: &str) -> BTreeMap<u32, PodStatus> {
        let status = |pod: &PodHandle| PodStatus {
            healthy: pod.is_healthy(),
            terminating: pod.is_terminating(),
            current: pod.blueprint().revision == revision,
        };
        self.replicas(role).map(|(ordinal, pod)| (ordinal, status(pod))).collect()
    }

    fn reconcile_deployments(&mut self) -> Outcome {
        for deployment in self.objects.deployments()? {
            let revision = deployment.template.to_string();
            for index in 0..deployment.replicas {
                let name = format!("{}-{index}", deployment.name);
                match self.pods.get(&name) {
                    None => self.create(name, None, &deployment.template, revision.clone())?,
                    Some(pod) if pod.blueprint().revision != revision => {
                        pod.delete(Delete::Gracefully);
                    }
                    Some(_) => {}
                }
            }
        }
        Ok(())
    }

    /// Returns the pods of a StatefulSet, each with its ordinal.
    pub(super) fn replicas(&self, role: SetRole) -> impl Iterator<Item = (u32, &PodHandle)> {
        let prefix = self.objects.set(role).map(|set| format!("{}-", set.name)).ok();
        self.pods.iter().filter_map(move |(name, pod)| Some((name.strip_prefix(prefix.as_ref()?)?.parse().ok()?, pod)))
    }

    pub(super) fn pod(&self, role: SetRole, ordinal: u32) -> Outcome<&PodHandle> {
        let name = self.objects.set(role)?.pod(ordinal);
        self.pods.get(&name).ok_or_else(|| Failure::new(format!("there is no pod {name}")))
    }

    fn create_replica(&mut self, role: SetRole, ordinal: u32) -> Outcome {
        let set = self.objects.set(role)?;
        let name = set.pod(ordinal);
        let (template, revision) = (set.template.clone(), set.revision(self.rollouts(role)));
        let owner = (set.service.clone(), self.claims_of(role, ordinal)?);
        self.create(name, Some(owner), &template, revision)
    }

    /// Creates a pod. `owner` has the headless Service and the claims' folders, for the pod of a StatefulSet.
    fn create(
        &mut self,
        name: String,
        owner: Option<(String, BTreeMap<String, PathBuf>)>,
        template: &Value,
        revision: String,
    ) -> Outcome {
        self.serial += 1;
        let uid = format!("{:04}", self.serial);
        let folder = self.root.join("pods").join(format!("{name}-{uid}"));
        let spec = pod_spec(template)?;
        let (service, claims) = owner.unzip();
        let subdomain = service.or_else(|| spec.subdomain.clone());
        let claims = claims.unwrap_or_default();
        // Like a provisioner, this makes missing volumes.
        claims.values().try_for_each(|folder| disk::provide(folder, self.node.volume_size))?;
        let volumes = self.objects.volumes(&spec, claims, &folder)?;
        let blueprint = Blueprint {
            env: self.objects.environment(&spec, &name, &uid)?,
            namespace: NAMESPACE.to_owned(),
            labels: serde_json::from_value(template["metadata"]["labels"].clone()).unwrap_or_default(),
            logs: self.logs(),
            name: name.clone(),
            uid,
            subdomain,
            revision,
            spec,
            volumes,
            folder,
        };
        self.pods.insert(name, PodHandle::start(Arc::clone(&self.node), blueprint));
        Ok(())
    }

    /// Returns the folder of all claims.
    pub(super) fn claims(&self) -> PathBuf {
        self.root.join("claims")
    }

    /// Returns the folder of all logs.
    pub(super) fn logs(&self) -> PathBuf {
        self.root.join("logs")
    }

    /// Returns the folders of a pod's claims, by template.
    pub(super) fn claims_of(&self, role: SetRole, ordinal: u32) -> Outcome<BTreeMap<String, PathBuf>> {
        let set = self.objects.set(role)?;
        let pod = set.pod(ordinal);
        let folder = |template: String| (template.clone(), self.claims().join(format!("{template}-{pod}")));
        Ok(set.claim_templates().map(folder).collect())
    }

    /// Removes a pod that has ended, and its claims if the set's retention policy says so.
    fn remove_ended(&mut self, name: &str) {
        let Some(pod) = self.pods.remove(name) else { return };
        // The log is elsewhere and stays. If a late probe still uses the folder, it is removed at the end.
        let _ = fs::remove_dir_all(&pod.blueprint().folder);
        for role in SETS {
            let Ok(set) = self.objects.set(role) else { continue };
            let ordinal = name.strip_prefix(&format!("{}-", set.name)).and_then(|n| n.parse::<u32>().ok());
            let gone = |ordinal: &u32| set.deletes_claims_when_scaled && *ordinal >= set.replicas;
            let Some(ordinal) = ordinal.filter(gone) else { continue };
            for folder in self.claims_of(role, ordinal).unwrap_or_default().values() {
                let _ = disk::remove(folder);
            }
        }
    }

    /// Evicts a pod if all budgets allow it.
    pub(super) fn evict(&self, role: SetRole, ordinal: u32) -> Outcome<Eviction> {
        let pod = self.pod(role, ordinal)?;
        if pod.is_terminating() {
            return Ok(Eviction::Accepted);
        }
        for budget in self.objects.of_kind("PodDisruptionBudget") {
            let selector = &budget["spec"]["selector"]["matchLabels"];
            if !selects(selector, &pod.blueprint().labels) {
                continue;
            }
            let selected = || self.replicas(role).filter(|(_, pod)| selects(selector, &pod.blueprint().labels));
            let healthy = selected().filter(|(_, pod)| pod.is_healthy()).count();
            let expected = self.objects.set(role)?.replicas;
            let counts = PodCounts { expected, healthy: u32::try_from(healthy).unwrap_or(u32::MAX) };
            if budget::check_eviction(budget, counts, pod.is_healthy())? == Eviction::Refused {
                return Ok(Eviction::Refused);
            }
        }
        pod.delete(Delete::Gracefully);
        Ok(Eviction::Accepted)
    }

    /// Returns the addresses that DNS has for a name, or `None` if it doesn't exist.
    pub(super) fn resolve(&self, name: &str) -> Option<Vec<IpAddr>> {
        let local = name.strip_suffix(&format!(".{NAMESPACE}.svc.cluster.local"))?;
        let (pod, service) = local.split_once('.').map_or((None, local), |(pod, service)| (Some(pod), service));
        let object = self.objects.get("Service", service)?;
        let headless = object["spec"]["clusterIP"] == "None";
        let all = object["spec"]["publishNotReadyAddresses"] == true;
        let chosen = |handle: &&PodHandle| {
            selects(&object["spec"]["selector"], &handle.blueprint().labels)
                && (all || handle.is_healthy())
                && pod.is_none_or(|pod| {
                    handle.blueprint().name == pod && handle.blueprint().subdomain.as_deref() == Some(service)
                })
        };
        let addresses: Vec<_> = self.pods.values().filter(chosen).filter_map(PodHandle::address).collect();
        // The name of a headless Service doesn't exist without pods. Other Services keep their name. (They have no address here, so
        // their name stands for their pods.)
        if addresses.is_empty() && headless { None } else { Some(addresses) }
    }
}
