//! Causes failures on the node itself: power cuts, frozen processes and cut networks.
//!
//! `$RQCHART_NODE_SHELL` is the start of a command that runs its arguments on the node as root, such as
//! `docker exec -i {node}` or `ssh root@{node}`, where `{node}` stands for the node's name. It gets `sh -s UID…` and a script on
//! standard input. The node needs `nft` and `nsenter`.
//!
//! Processes of a pod are found by its uid, which is in the path of their control group.

use std::collections::BTreeSet;
use std::env;
use std::sync::Mutex;
use std::time::Duration;

use crate::drill::cluster::{Failure, Outcome};
use crate::threads::in_parallel;

use super::pods::Replica;
use super::program;

/// The variable with the command.
pub(super) const SHELL: &str = "RQCHART_NODE_SHELL";

/// The limit for one script.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The nodes whose kubelet is stopped, once for each drill that has stopped it.
static OUTAGES: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Functions for all scripts. With the systemd driver, dashes of a uid are underscores in the path.
const FUNCTIONS: &str = r#"
set -eu
pids() { grep -l -e "$1" -e "$(echo "$1" | tr - _)" /proc/[0-9]*/cgroup 2>/dev/null | cut -d / -f 3; }
# The first process is the one that keeps the network. Others may be short-lived probes.
first() { pids "$1" | sort -n | grep -m 1 . || { echo "no process of pod $1 on this node" >&2; exit 1; }; }
kubelet() { grep -lx kubelet /proc/[0-9]*/comm 2>/dev/null | cut -d / -f 3 | grep . || { echo "no kubelet on this node" >&2; exit 1; }; }
kill_pod() {
  # Repeated until nothing is left, because a probe may just start a process.
  while p=$(pids "$1") && [ -n "$p" ]; do kill -KILL $p 2>/dev/null || :; sleep 0.02; done
}
"#;

const KILL: &str = r#"for uid in "$@"; do kill_pod "$uid"; done"#;

/// Stops the kubelet first, so that it restarts nothing. If the drills are killed and never continue it, it continues by itself after
/// two minutes, before Kubernetes takes the node for lost and evicts its pods.
const POWER_OFF: &str = r#"
k=$(kubelet)
kill -STOP $k
(sleep 120; kill -CONT $k) </dev/null >/dev/null 2>&1 &
all=
for uid in "$@"; do all="$all $(pids "$uid" || :)"; done
kill -KILL $all 2>/dev/null || :
for uid in "$@"; do kill_pod "$uid"; done
"#;

const POWER_ON: &str = "kill -CONT $(kubelet)";

const FREEZE: &str = r#"first "$1" >/dev/null; kill "-$2" $(pids "$1") 2>/dev/null || :"#;

/// Drops all packets in the pod's network namespace, in both directions. Nothing is refused, as with a cut cable. The node's own
/// addresses still work, because the kubelet probes from them.
const CUT: &str = r#"
nodes=$(ip -o -4 addr show | tr -s ' ' | cut -d ' ' -f 4 | cut -d / -f 1 | sort -u | tr '\n' ,)
nsenter -t "$(first "$1")" -n nft -f - <<RULES
table netdev rqchart_drill {
  chain in { type filter hook ingress device "eth0" priority 0; ip saddr { $nodes } accept; meta protocol { ip, ip6 } drop; }
  chain out { type filter hook egress device "eth0" priority 0; ip daddr { $nodes } accept; meta protocol { ip, ip6 } drop; }
}
RULES
"#;

const RECONNECT: &str = r#"nsenter -t "$(first "$1")" -n nft delete table netdev rqchart_drill"#;

/// A shell on any node.
#[derive(Debug, Clone)]
pub(super) struct NodeShell {
    prefix: String,
}

impl NodeShell {
    pub(super) fn find() -> Option<Self> {
        let prefix = env::var(SHELL).ok()?;
        (!prefix.trim().is_empty()).then_some(Self { prefix })
    }

    /// Kills all processes of a pod. A pod without a node has none.
    pub(super) fn kill(&self, replica: &Replica) -> Outcome {
        replica.node.as_ref().map_or(Ok(()), |node| self.run(node, KILL, &[&replica.pod.uid]))
    }

    /// Stops the kubelets of these nodes and kills all processes of these pods, on all nodes at once.
    pub(super) fn power_off(&self, nodes: &BTreeSet<String>, uids: &[&str]) -> Outcome {
        OUTAGES.lock().expect("no thread panics while it holds the lock").extend(nodes.iter().cloned());
        in_parallel(nodes, |node| self.run(node, POWER_OFF, uids)).into_iter().collect()
    }

    /// Continues the kubelets of these nodes, except where another drill's power is still off.
    pub(super) fn power_on(&self, nodes: &BTreeSet<String>) -> Outcome {
        let mut outages = OUTAGES.lock().expect("no thread panics while it holds the lock");
        for node in nodes {
            if let Some(index) = outages.iter().position(|other| other == node) {
                outages.swap_remove(index);
            }
        }
        let free = nodes.iter().filter(|node| !outages.contains(node));
        in_parallel(free, |node| self.run(node, POWER_ON, &[])).into_iter().collect()
    }

    pub(super) fn freeze(&self, replica: &Replica, frozen: bool) -> Outcome {
        self.run(node_name(replica)?, FREEZE, &[&replica.pod.uid, if frozen { "STOP" } else { "CONT" }])
    }

    pub(super) fn cut_off(&self, replica: &Replica, cut: bool) -> Outcome {
        self.run(node_name(replica)?, if cut { CUT } else { RECONNECT }, &[&replica.pod.uid])
    }

    fn run(&self, node: &str, script: &str, arguments: &[&str]) -> Outcome {
        let prefix = self.prefix.replace("{node}", node);
        let command: Vec<_> =
            prefix.split_whitespace().chain(["sh", "-s", "--"]).chain(arguments.iter().copied()).collect();
        program::run(&command, &format!("{FUNCTIONS}{script}"), TIMEOUT).map(drop)
    }
}

fn node_name(replica: &Replica) -> Outcome<&str> {
    replica.node.as_deref().ok_or_else(|| Failure::new(format!("{} has no node", replica.name)))
}
