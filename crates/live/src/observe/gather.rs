//! Asks Kubernetes and all pods for the state of a release.

mod answers;
mod faults;
mod kube_nodes;
pub(crate) mod objects;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::{join_all, try_join, try_join_all};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod, Secret};
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::Set;
use tokio::time::Instant;

use crate::connect::release::Release;
use crate::connect::rqlite::{Mounted, Node, NodeState};
use crate::error::{Error, ErrorKind, Result};
use crate::observe::observation::{Disk, Observation, Phase, SeenPod};
use answers::Answer;

/// How long a pod may take to answer.
const PATIENCE: Duration = Duration::from_secs(3);
/// A follower hears within this time what the leader has committed.
const HEARING: Duration = Duration::from_millis(300);
/// Below this, `space.sh` doesn't let rqlited run.
const MIN_FREE_BYTES: u64 = 4 << 20;
const DISKS: &str = "the disks";
/// Prints the blocks of the volume, and then each folder with earlier data.
const MEASURE: &str = r#"stat -f -c '%b %a %S' /rqlite/file &&
    for it in /rqlite/file/aside-* /rqlite/file/damaged-*; do [ ! -d "$it" ] || echo "$it"; done"#;

/// An observation, and the means to send more requests.
#[derive(Default)]
pub(crate) struct LiveObservation {
    pub(crate) seen: Observation,
    /// The pods as Kubernetes has them.
    pub(crate) pods: Vec<Manifest>,
    /// The same for the StatefulSets.
    pub(crate) sets: Vec<Manifest>,
    /// The parts of a detailed observation that couldn't be read, such as without RBAC permission.
    pub(crate) unread: Vec<(&'static str, Error)>,
    /// The rqlited of each pod that has answered.
    nodes: BTreeMap<String, Node>,
    /// The same for the pods that are busy.
    busy_nodes: Vec<Node>,
    /// Why no pod could be asked, although some may work.
    refusal: Option<Error>,
    /// The first Ready node that forbids the user to read its state.
    forbidding: Option<Node>,
}

/// How much an observation reads. Each includes the ones before.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    Pods,
    /// The Kubernetes nodes, and why pods don't run.
    Causes,
    AllDisks,
}

/// What a detailed observation reads while the pods are asked. Lists are in the order of the pods.
struct Details {
    disks: Vec<Result<Measurement>>,
    faults: Vec<faults::PodFaults>,
    nodes: Result<Vec<Manifest>>,
    volumes: Result<Vec<Manifest>>,
}

/// The room on a volume, and its folders with earlier data.
#[derive(Default)]
struct Measurement {
    disk: Option<Disk>,
    set_aside: Vec<String>,
}

impl LiveObservation {
    /// Returns the StatefulSet of a pod.
    pub(crate) fn set_of(&self, pod: &SeenPod) -> &Manifest {
        self.sets.iter().find(|set| set.name == pod.set).expect("pods are found by their set")
    }

    /// Returns a pod as Kubernetes has it.
    pub(crate) fn pod(&self, name: &str) -> Result<&Manifest> {
        self.pods.iter().find(|pod| pod.name == name).ok_or_else(Error::cluster_changed)
    }

    /// Fails if the fault is on the way to the pods. That would otherwise look like a lost quorum.
    pub(crate) fn reached(mut self) -> Result<Self> {
        self.refusal.take().map_or(Ok(self), Err)
    }

    /// Notes that a damaged Secret is the reason, if no pod could be asked.
    pub(crate) fn blame_secret(&mut self) {
        self.seen.lacks_credentials = self.refusal.take().is_some();
    }

    /// Notes that certificates are the reason why pods don't answer.
    pub(crate) fn blame_certificates(&mut self) {
        (self.refusal, self.seen.lacks_credentials) = (None, true);
    }

    /// Fails unless the Kubernetes nodes and the volumes were read.
    pub(crate) fn with_places(self) -> Result<Self> {
        let failure = self.unread.iter().find(|(subject, _)| *subject != DISKS).map(|(_, error)| error.clone());
        failure.map_or(Ok(self), Err)
    }

    /// Returns the node of a pod that has answered.
    pub(crate) fn node(&self, pod: &str) -> Result<&Node> {
        self.nodes.get(pod).ok_or_else(|| Error::no_answer(pod))
    }

    pub(crate) fn node_with_data(&self, pod: &str) -> Option<&Node> {
        self.nodes.get(pod).filter(|_| self.seen.pod(pod).is_some_and(SeenPod::has_data))
    }

    /// Returns the node of a busy pod, if possible the leader's.
    pub(crate) fn busy_node(&self) -> Option<&Node> {
        let leads = |node: &&Node| self.seen.pods.iter().any(|pod| pod.leader_while_busy.as_ref() == Some(&node.pod));
        self.busy_nodes.iter().find(leads).or(self.busy_nodes.first())
    }

    /// Returns a Ready node if none tells the user its state. SQL needs no permission `status`, and each node passes it on to the leader.
    pub(crate) fn node_without_status(&self) -> Option<&Node> {
        self.forbidding.as_ref().filter(|_| self.nodes.is_empty())
    }

    pub(crate) fn leader(&self) -> Result<(&Node, &NodeState)> {
        let Some((pod, state)) = self.seen.leader() else {
            self.seen.check_not_stopped()?;
            self.check_none_is_busy()?;
            let problem = if self.seen.leaders().count() > 1 { "several leaders" } else { "no leader" };
            let status = self.seen.commands.status();
            return Err(Error::failed(format!("the cluster has {problem}. This says why: {status}")));
        };
        Ok((self.node(&pod.name)?, state))
    }

    /// Fails if no leader has answered only because pods are busy.
    fn check_none_is_busy(&self) -> Result<()> {
        let busy =
            self.seen.pods.iter().find(|pod| pod.leader_while_busy.is_some()).filter(|_| self.seen.leader().is_none());
        busy.map_or(Ok(()), |pod| Err(Error::busy(format!("{} has a leader, but {}", pod.name, pod.trouble()))))
    }

    fn add_answers(&mut self, answers: Vec<Option<Answer>>) {
        let mut refusals = Vec::new();
        for (pod, answer) in self.seen.pods.iter_mut().zip(answers) {
            let Some(Answer { result, is_unreachable, leader_while_busy, forbidding, lacks_login }) = answer else {
                continue;
            };
            pod.lacks_login = lacks_login;
            self.forbidding = self.forbidding.take().or(forbidding.filter(|_| pod.unready.is_none()));
            let (busy_node, leader_while_busy) = leader_while_busy.unzip();
            self.busy_nodes.extend(busy_node);
            (pod.is_unreachable, pod.leader_while_busy) = (is_unreachable, leader_while_busy);
            match result {
                Ok((node, state)) => {
                    self.nodes.insert(pod.name.clone(), node);
                    pod.state = Some(state);
                }
                Err(error) => {
                    let is_silent = error.kind() == ErrorKind::NoAnswer;
                    pod.silence = Some(if is_silent { "rqlited doesn't answer".to_owned() } else { error.to_string() });
                    // A Ready pod answers its probes, so the fault is on the way to it.
                    let is_on_the_way = pod.unready.is_none() && !is_silent;
                    refusals.extend(Some(error).filter(|error| is_on_the_way || error.kind() == ErrorKind::Forbidden));
                }
            }
        }
        self.refusal = refusals.into_iter().next().filter(|_| self.nodes.is_empty());
    }

    /// Marks the followers whose snapshot is beyond the leader's log. The leader is asked again, because it may have answered first.
    async fn find_pods_ahead(&mut self) {
        let Ok((leader, state)) = self.leader() else { return };
        let ahead_of = |leader: &NodeState| {
            let ahead = self.seen.in_contact().filter(|(_, own)| own.snapshot_index > leader.last_entry.1);
            ahead.map(|(pod, _)| pod.name.clone()).collect::<Vec<_>>()
        };
        if ahead_of(state).is_empty() {
            return;
        }
        let later = tokio::time::timeout(PATIENCE, leader.state().boxed()).await.ok().and_then(Result::ok);
        let ahead = later.filter(|state| state.is_leader).map_or_default(|state| ahead_of(&state));
        for pod in &mut self.seen.pods {
            pod.is_ahead_of_leader = ahead.contains(&pod.name);
        }
    }

    /// Asks the members whose log ends before the leader's snapshot.
    async fn count_failed_snapshots(&mut self) {
        let Some(index) = self.seen.leader().map(|(_, leader)| leader.snapshot_index) else { return };
        let behind = self.seen.in_contact().filter(|(_, state)| state.last_entry.1 < index);
        let behind: Vec<_> = behind.map(|(pod, _)| pod.name.clone()).collect();
        for pod in self.seen.pods.iter_mut().filter(|pod| behind.contains(&pod.name)) {
            let count = tokio::time::timeout(PATIENCE, self.nodes[&pod.name].failed_snapshots().boxed()).await;
            pod.failed_snapshots = count.ok().and_then(Result::ok).unwrap_or_default();
        }
    }

    fn add_details(&mut self, Details { disks, faults, nodes, volumes }: Details) {
        let of_working_pods = self.seen.pods.iter().zip(&disks).filter(|(pod, _)| pod.state.is_some());
        let failure =
            of_working_pods.filter_map(|(_, disk)| disk.as_ref().err()).min_by_key(|error| error.is_retryable());
        self.unread.extend(failure.map(|error| (DISKS, error.clone())));
        for ((pod, disk), diagnosis) in self.seen.pods.iter_mut().zip(disks).zip(faults) {
            Measurement { disk: pod.disk, set_aside: pod.set_aside } = disk.unwrap_or_default();
            let is_full = pod.state.is_none() && pod.disk.is_some_and(|disk| disk.free_bytes < MIN_FREE_BYTES);
            pod.has_never_started |= diagnosis.has_ended_empty;
            pod.fault = diagnosis.fault_of(pod, is_full);
        }
        match nodes {
            Ok(nodes) => {
                let volumes = volumes.map_err(|error| self.unread.push(("the volumes", error))).unwrap_or_default();
                kube_nodes::add(&mut self.seen, &self.sets, &nodes, &volumes);
            }
            Err(error) => {
                self.unread.push(("the nodes", error));
                kube_nodes::infer(&mut self.seen);
            }
        }
    }
}

impl Release {
    pub(crate) async fn observe(&self) -> Result<LiveObservation> {
        self.observe_at(Depth::Pods).await?.reached()
    }

    /// Also reads Kubernetes nodes, and why pods don't run. Fails while pods are busy, so that no repair takes them for lost.
    pub(crate) async fn observe_in_detail(&self) -> Result<LiveObservation> {
        let current = self.observe_at(Depth::Causes).await?.reached()?;
        current.check_none_is_busy().map(|()| current)
    }

    /// Also reads why pods don't run or have restarted, if there is such a pod.
    pub(crate) async fn observe_with_faults(&self) -> Result<LiveObservation> {
        let current = self.observe().await?;
        if current.seen.pods.iter().all(|pod| pod.restarts == 0 && current.seen.lag(pod) == Some(0)) {
            return Ok(current);
        }
        Box::pin(self.observe_at(Depth::Causes)).await?.reached()
    }

    /// Observes the release. While clients write, a pod counts as caught up if it has what the leader had a moment ago.
    pub(crate) async fn observe_settled(&self) -> Result<LiveObservation> {
        let mut current = self.observe().await?;
        let behind: Vec<_> =
            (0..current.seen.pods.len()).filter(|at| current.seen.lag(&current.seen.pods[*at]) > Some(0)).collect();
        if !behind.is_empty() {
            tokio::time::sleep(HEARING).await;
        }
        for at in behind {
            let node = current.node(&current.seen.pods[at].name)?;
            let later = async { node.state_through(node.open_within(10 * HEARING).await?, 10 * HEARING).await }.await;
            if let Some((state, later)) = current.seen.pods[at].state.as_mut().zip(later.ok()) {
                state.applied_index = later.applied_index;
            }
        }
        Ok(current)
    }

    /// Fails if the voters' StatefulSet asks for no pod. Otherwise it asks no pod, so it is quick.
    pub(crate) async fn check_not_stopped(&self) -> Result<()> {
        match self.api.get::<StatefulSet>(&self.voters().name).await? {
            Some(set) if set.as_set().replicas() == 0 => self.observe_at(Depth::Pods).await?.seen.check_not_stopped(),
            _ => Ok(()),
        }
    }

    /// Waits until all pods are Ready members.
    pub(crate) async fn wait_for_all_pods(&self) -> Result<LiveObservation> {
        let attempt = || async {
            let current = self.observe().await?;
            current.seen.check_joined(|_| true).map(|()| current)
        };
        self.options.retry(attempt).await
    }

    /// Waits until a pod has another container than it had.
    pub(crate) async fn wait_for_restart(&self, old: &SeenPod) -> Result<()> {
        let check = || async {
            let seen = self.observe_at(Depth::Pods).await?.seen;
            let is_new = seen.pod(&old.name).is_some_and(|pod| pod.uid != old.uid || pod.restarts > old.restarts);
            if is_new { Ok(()) } else { Err(Error::failed(format!("{} hasn't restarted", old.name))) }
        };
        self.options.retry(check).await
    }

    /// The caller must check [`LiveObservation::reached`].
    pub(crate) async fn observe_at(&self, depth: Depth) -> Result<LiveObservation> {
        let begin = Instant::now();
        let sets = try_join_all(
            self.sets.iter().map(|set| try_join(self.api.require::<StatefulSet>(&set.name), self.selected_pods(set))),
        );
        let (sets, claims) = tokio::try_join!(sets, self.api.list::<PersistentVolumeClaim>(""))?;
        let delay = begin.elapsed();
        let mut seen = Observation { commands: self.commands(), time: Timestamp::now(), ..Observation::default() };
        for (facts, (set, pods)) in self.sets.iter().zip(&sets) {
            objects::add_set(&mut seen, facts, set, pods, &claims);
        }
        let (sets, pods): (_, Vec<_>) = sets.into_iter().unzip();
        let pods = pods.concat();
        let details = Box::pin(async {
            if depth == Depth::Pods { None } else { Some(self.read_details(&seen, &pods, depth).await) }
        });
        let (answers, details) = tokio::join!(self.ask_all(&seen, &pods, delay), details);
        let mut current = LiveObservation { seen, pods, sets, ..LiveObservation::default() };
        current.add_answers(answers?);
        current.find_pods_ahead().await;
        if let Some(mut details) = details {
            self.measure_again(&current.seen, &mut details.disks).await;
            current.add_details(details);
            current.count_failed_snapshots().await;
        }
        Ok(current)
    }

    async fn read_details(&self, seen: &Observation, pods: &[Manifest], depth: Depth) -> Details {
        let disks = join_all(seen.pods.iter().map(|pod| async {
            // A command in a pod is the most expensive request, and a Ready pod hasn't stopped on a full disk.
            let is_wanted = depth == Depth::AllDisks || pod.unready.is_some();
            let runs = pod.phase == Phase::Running && !pod.has_lost_its_kubelet;
            if runs && is_wanted {
                self.measure(self.container_of(&pod.name), PATIENCE).await
            } else {
                Ok(Measurement::default())
            }
        }));
        let faults =
            join_all(seen.pods.iter().map(|pod| self.diagnose(seen, pod, pods.iter().find(|it| it.name == pod.name))));
        let (disks, faults, nodes, volumes) = tokio::join!(disks, faults, self.read_nodes(), self.read_volumes(seen));
        Details { disks, faults, nodes, volumes }
    }

    /// Gives more time to the Kubernetes nodes that have turned out to be busy, and not dead.
    async fn measure_again(&self, seen: &Observation, disks: &mut [Result<Measurement>]) {
        join_all(seen.pods.iter().zip(disks).map(|(pod, disk)| async move {
            if !pod.is_unreachable && disk.as_ref().is_err_and(Error::is_retryable) {
                *disk = self.measure(self.container_of(&pod.name), 4 * PATIENCE).await;
            }
        }))
        .await;
    }

    /// Lists the pods that a StatefulSet of the release selects.
    pub(super) async fn selected_pods(&self, set: &Set) -> Result<Vec<Manifest>> {
        let selector: Vec<_> = set.selector.iter().map(|(key, value)| format!("{key}={value}")).collect();
        self.api.list::<Pod>(&selector.join(",")).await
    }

    /// Reads the Secrets with the files of some flags. During an update, pods can have different ones.
    pub(crate) async fn secrets(
        &self,
        pods: &[&Manifest],
        flags: impl IntoIterator<Item = &str>,
    ) -> Result<BTreeMap<String, Manifest>> {
        let mut names = BTreeSet::new();
        for flag in flags {
            names.extend(pods.iter().filter_map(|pod| Some(self.files(pod).source(flag)?.0)));
        }
        let secrets = try_join_all(names.into_iter().map(|name| self.api.get::<Secret>(name))).await?;
        Ok(secrets.into_iter().flatten().map(|secret| (secret.name.clone(), secret)).collect())
    }

    pub(crate) fn files<'a>(&self, pod: &'a Manifest) -> Mounted<'a> {
        Mounted::new(pod.as_pod(), &self.voters().container)
    }

    /// Measures the disk in a container of a pod. Returns `None` for a file system that reports no size.
    pub(crate) async fn disk(&self, at: (&str, &str), limit: Duration) -> Result<Option<Disk>> {
        Ok(self.measure(at, limit).await?.disk)
    }

    async fn measure(&self, at: (&str, &str), limit: Duration) -> Result<Measurement> {
        let output = self.api.run(at, MEASURE, &[], limit).await?;
        let mut lines = output.lines();
        let numbers = lines.next().unwrap_or_default().split_whitespace();
        let disk = match numbers.filter_map(|number| number.parse().ok()).collect::<Vec<u64>>()[..] {
            [all, free, size] if all > 0 => {
                Some(Disk { total_bytes: all.saturating_mul(size), free_bytes: free.saturating_mul(size) })
            }
            _ => None,
        };
        Ok(Measurement { disk, set_aside: lines.map(str::to_owned).collect() })
    }
}
