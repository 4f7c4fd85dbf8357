//! Asks Kubernetes and all pods for the state of a release.

mod objects;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod, Secret};
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::plan::unready_reason;
use rqchart_core::plan::Set;

use crate::error::{Error, ErrorKind, Result};
use crate::observation::{Disk, Observation, Phase, SeenPod};
use crate::release::Release;
use crate::rqlite::{Access, Mounted, Node, NodeState};

/// How long a pod may take to answer.
const PATIENCE: Duration = Duration::from_secs(3);

/// An observation, and the means to send more requests.
pub(crate) struct Look {
    pub(crate) seen: Observation,
    /// The pods as Kubernetes has them.
    pub(crate) pods: Vec<Manifest>,
    /// Why disks weren't measured: that needs another right.
    pub(crate) disk_error: Option<Error>,
    nodes: BTreeMap<String, Node>,
    /// Why no pod could be asked, although some may work.
    refusal: Option<Error>,
}

impl Look {
    /// Fails if the fault is on the way to the pods. That would otherwise look like a lost quorum.
    pub(crate) fn reached(mut self) -> Result<Self> {
        self.refusal.take().map_or(Ok(self), Err)
    }

    /// Returns the node of a pod that has answered.
    pub(crate) fn node(&self, pod: &str) -> Result<&Node> {
        self.nodes.get(pod).ok_or_else(|| Error::no_answer(pod))
    }

    pub(crate) fn leader(&self) -> Result<(&Node, &NodeState)> {
        let Some((pod, state)) = self.seen.leader() else {
            let problem = if self.seen.leaders().count() > 1 { "several leaders" } else { "no leader" };
            let status = self.seen.commands.rqchart("status", "");
            return Err(Error::failed(format!("the cluster has {problem}. This says why: {status}")));
        };
        Ok((self.node(&pod.name)?, state))
    }
}

impl Release {
    pub(crate) async fn look(&self) -> Result<Look> {
        self.look_at(false).await?.reached()
    }

    /// Also measures the disks. The caller must check [`Look::reached`].
    pub(crate) async fn look_with_disks(&self) -> Result<Look> {
        self.look_at(true).await
    }

    /// Waits until all pods are Ready members.
    pub(crate) async fn wait_for_all_pods(&self) -> Result<Look> {
        self.options
            .retry(|| async {
                let look = self.look().await?;
                look.seen.first_absent().map_or(Ok(look), |reason| Err(Error::failed(reason)))
            })
            .await
    }

    async fn look_at(&self, with_disks: bool) -> Result<Look> {
        let sets = try_join_all(self.sets.iter().map(|set| self.read_set(set)));
        let (sets, claims) = tokio::try_join!(sets, self.api.list::<PersistentVolumeClaim>(""))?;
        let mut seen = Observation { commands: self.commands(), time: Timestamp::now(), ..Observation::default() };
        for (facts, (set, pods)) in self.sets.iter().zip(&sets) {
            objects::add_set(&mut seen, facts, set, pods, &claims);
        }
        let pods: Vec<_> = sets.into_iter().flat_map(|(_, pods)| pods).collect();
        let is_running = |pod: &&Manifest| seen.pod(&pod.name).is_some_and(|pod| pod.phase == Phase::Running);
        let running: Vec<_> = pods.iter().filter(is_running).collect();
        let secrets = self.secrets(&running, Access::flags(self.options.login.as_ref())).await?;
        let answers = join_all(running.iter().map(|pod| self.ask(pod, &secrets)));
        let disks = join_all(
            running.iter().map(|pod| async { if with_disks { self.disk(&pod.name).await } else { Ok(None) } }),
        );
        let (answers, disks) = tokio::join!(answers, disks);
        let (mut nodes, mut refusals, mut disk_error) = (BTreeMap::new(), Vec::new(), None);
        for ((pod, answer), disk) in running.iter().zip(answers).zip(disks) {
            let pod: &mut SeenPod = seen.pods.iter_mut().find(|seen| seen.name == pod.name).expect("it is running");
            match answer {
                Ok((node, state)) => {
                    nodes.insert(pod.name.clone(), node);
                    pod.state = Some(state);
                }
                Err(error) => {
                    let is_silent = error.kind() == ErrorKind::NoAnswer;
                    pod.silence = Some(if is_silent { "rqlited doesn't answer".to_owned() } else { error.to_string() });
                    // A Ready pod answers its probes, so the fault is on the way to it.
                    let is_unreachable = pod.unready.is_none() && !is_silent;
                    refusals.extend(Some(error).filter(|error| is_unreachable || error.kind() == ErrorKind::Forbidden));
                }
            }
            match disk {
                Ok(disk) => pod.disk = disk,
                Err(error) => disk_error = disk_error.or(Some(error).filter(|it| it.kind() == ErrorKind::Forbidden)),
            }
        }
        let refusal = refusals.into_iter().next().filter(|_| nodes.is_empty());
        Ok(Look { seen, pods, disk_error, nodes, refusal })
    }

    /// Returns a StatefulSet and its pods.
    async fn read_set(&self, set: &Set) -> Result<(Manifest, Vec<Manifest>)> {
        let selector: Vec<_> = set.selector.iter().map(|(key, value)| format!("{key}={value}")).collect();
        let selector = selector.join(",");
        let (found, pods) = tokio::try_join!(self.api.get::<StatefulSet>(&set.name), self.api.list::<Pod>(&selector))?;
        Ok((found.ok_or_else(|| Error::failed(format!("StatefulSet/{} is gone", set.name)))?, pods))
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
        Mounted::new(pod, &self.voters().container)
    }

    async fn ask(&self, pod: &Manifest, secrets: &BTreeMap<String, Manifest>) -> Result<(Node, NodeState)> {
        let access = Access::new(&self.files(pod), secrets, self.options.login.as_ref())?;
        let node = Node { api: self.api.clone(), pod: pod.name.clone(), access };
        // The API server waits long for a machine that is gone. Kubernetes soon calls its pods not Ready.
        let is_ready = unready_reason(pod, &self.voters().container).is_none();
        let state = node.state_within(if is_ready { 4 * PATIENCE } else { PATIENCE }, PATIENCE).await?;
        Ok((node, state))
    }

    /// Returns `None` for a file system that reports no size.
    async fn disk(&self, pod: &str) -> Result<Option<Disk>> {
        let output = self.api.run(self.container_of(pod), "stat -f -c '%b %a %S' /rqlite/file", &[], PATIENCE).await?;
        let numbers: Vec<u64> = output.split_whitespace().filter_map(|number| number.parse().ok()).collect();
        let [all, free, size] = numbers[..] else { return Ok(None) };
        Ok((all > 0).then(|| Disk { total_bytes: all.saturating_mul(size), free_bytes: free.saturating_mul(size) }))
    }
}
