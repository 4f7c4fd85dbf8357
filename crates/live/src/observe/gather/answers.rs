//! Asks the pods for their state, and in another way if they give none.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use tokio::time::timeout;

use super::PATIENCE;
use crate::connect::release::Release;
use crate::connect::rqlite::{Access, Node, NodeState, loads_extensions};
use crate::error::{Error, ErrorKind, Result};
use crate::observe::observation::{Observation, Phase, SeenPod};

/// How long a pod may take to name its leader. It waits a second for the other members.
const BRIEF: Duration = Duration::from_millis(1500);

/// The result of asking a pod.
pub(super) struct Answer {
    pub(super) result: Result<(Node, NodeState)>,
    /// Whether the API server couldn't forward a port.
    pub(super) is_unreachable: bool,
    /// The node and its leader: see [`SeenPod::leader_while_busy`].
    pub(super) leader_while_busy: Option<(Node, String)>,
    /// The node, if the request for its state was forbidden.
    pub(super) forbidding: Option<Node>,
    /// See [`SeenPod::lacks_login`].
    pub(super) lacks_login: bool,
}

impl Release {
    /// Asks the pods that run. `delay` is the time that the API server has just taken for a request.
    pub(super) async fn ask_all(
        &self,
        seen: &Observation,
        pods: &[Manifest],
        delay: Duration,
    ) -> Result<Vec<Option<Answer>>> {
        let is_running = |pod: &&Manifest| seen.pod(&pod.name).is_some_and(|pod| pod.phase == Phase::Running);
        let running: &Vec<_> = &pods.iter().filter(is_running).collect();
        let secrets = &self.secrets(running, Access::flags(self.options.login.as_ref())).await?;
        // The API server waits long for a node that is gone.
        let ask_within = |limit: Duration| {
            join_all(seen.pods.iter().map(move |pod| async move {
                let limit = if pod.has_lost_its_kubelet { limit / 3 } else { limit };
                Some(self.ask(pod, running.iter().find(|it| it.name == pod.name)?, secrets, limit).await)
            }))
        };
        let answers = ask_within((5 * delay).clamp(PATIENCE, 4 * PATIENCE)).await;
        // Its way to all nodes can also be slow.
        let is_slow = answers.iter().flatten().all(|answer| answer.is_unreachable)
            && seen.pods.iter().any(|pod| pod.unready.is_none());
        if !is_slow {
            return Ok(answers);
        }
        // The server itself may have stalled. This request waits for it, or fails with that reason.
        self.api.get::<StatefulSet>(&self.voters().name).await?;
        Ok(ask_within(3 * PATIENCE).await)
    }

    async fn ask(
        &self,
        pod: &SeenPod,
        object: &Manifest,
        secrets: &BTreeMap<String, Manifest>,
        for_server: Duration,
    ) -> Answer {
        let container = self.voters().container.clone();
        let cpu_limit_millis =
            object.as_pod().container(&container).limit_millis("cpu").and_then(|it| it.try_into().ok());
        let node = match Access::new(&self.files(object), secrets, self.options.login.as_ref()) {
            Ok(access) => Node {
                api: self.api.clone(),
                pod: pod.name.clone(),
                access,
                container,
                is_relayed: false,
                cpu_limit_millis,
                has_extensions: loads_extensions(object.as_pod()),
            },
            Err(error) => return Answer { lacks_login: true, ..Answer::failure(error) },
        };
        let relayed = Node { is_relayed: true, ..node.clone() };
        let answer = Box::pin(ask_node(node, for_server)).await;
        // A Ready pod has an open port, so it is in a sandbox if that can't be forwarded.
        let may_be_sandboxed = pod.unready.is_none() || object.text("/spec/runtimeClassName").is_some();
        let Some(error) = answer.result.as_ref().err().filter(|error| may_be_sandboxed && is_forwarding_error(error))
        else {
            return answer;
        };
        let context =
            format!("no port can be forwarded to {}, as with gVisor or Kata, and a command in it has failed", pod.name);
        let (first, mut second) = (error.clone(), Box::pin(ask_node(relayed, for_server)).await);
        let has_exited =
            second.result.as_ref().is_err_and(|error| error.kind() == ErrorKind::Failed) && self.has_exited(pod).await;
        second.result = second.result.map_err(|error| match error.kind() {
            ErrorKind::NoAnswer => error,
            _ if has_exited => first,
            _ => error.after(&context),
        });
        Answer { is_unreachable: false, ..second }
    }

    /// Whether the container that was seen has exited since. Its kubelet takes a moment to report that.
    async fn has_exited(&self, seen: &SeenPod) -> bool {
        tokio::time::sleep(BRIEF).await;
        let Ok(pod) = self.api.get::<Pod>(&seen.name).await else { return false };
        pod.is_none_or(|pod| {
            let status = pod.as_pod().container_status(&self.voters().container);
            pod.uid() != seen.uid
                || pod.is_terminating()
                || !status.is_running()
                || status.restart_count() != seen.restarts
        })
    }
}

impl Answer {
    fn failure(error: Error) -> Self {
        Self {
            result: Err(error),
            is_unreachable: false,
            leader_while_busy: None,
            forbidding: None,
            lacks_login: false,
        }
    }
}

async fn ask_node(node: Node, for_server: Duration) -> Answer {
    let port = match node.open_within(for_server).await {
        Ok(port) => port,
        Err(error) => return Answer { is_unreachable: true, ..Answer::failure(error) },
    };
    let delay = port.1;
    let result = node.state_through(port, PATIENCE).await;
    let mut leader_while_busy = None;
    if result.as_ref().is_err_and(|error| error.kind() == ErrorKind::NoAnswer && !is_forwarding_error(error)) {
        let leader = timeout(BRIEF + 5 * delay, node.leader()).await.ok().and_then(Result::ok).flatten();
        leader_while_busy = leader.map(|leader| (node.clone(), leader));
    }
    let forbidding = result.as_ref().is_err_and(|error| error.kind() == ErrorKind::Forbidden).then(|| node.clone());
    let (result, lacks_login) = (result.map(|state| (node, state)), forbidding.is_some());
    Answer { result, is_unreachable: false, leader_while_busy, forbidding, lacks_login }
}

fn is_forwarding_error(error: &Error) -> bool {
    error.causes().any(<dyn std::error::Error>::is::<crate::connect::kubernetes::NotForwarded>)
}
