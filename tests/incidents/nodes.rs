//! Causes faults of nodes, and ends them.

use std::env;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rqchart_tests::drill::kubernetes::api::Api;
use rqchart_tests::drill::kubernetes::program;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::{is_ready, require};
use rqchart_tests::workload::namespace::text;
use serde_json::Value;

use crate::deck::{Fate, NodeFault};
use crate::release::RELEASE;

/// The variable with a command that is called as `COMMAND off|on|cut|heal NODE`.
pub const SWITCH: &str = "RQCHART_NODE_SWITCH";
/// The limit for a node to change its state.
pub const LIMIT: Duration = Duration::from_secs(180);

/// A node with its fault. The fault ends when this is dropped.
pub struct Victim {
    pub node: String,
    pub fault: NodeFault,
    pub fate: Fate,
    undo: Mutex<Option<Undo>>,
    /// `undo` is locked for as long as a node takes to return, so measurements read this.
    is_struck: AtomicBool,
}

impl Victim {
    pub fn new(node: &str, fault: NodeFault, fate: Fate) -> Self {
        Self { node: node.to_owned(), fault, fate, undo: Mutex::default(), is_struck: AtomicBool::new(false) }
    }

    /// Whether the fault makes the node unreachable.
    pub fn is_dead(&self) -> bool {
        matches!(self.fault, NodeFault::Off | NodeFault::Cut | NodeFault::Deleted)
    }

    /// Whether its pods go on running after they were replaced.
    pub fn keeps_old_pods(&self) -> bool {
        (self.fault, self.fate) == (NodeFault::Cut, Fate::Lost)
    }

    pub fn strike(&self) -> Outcome {
        let (node, switch) = (&self.node, env::var(SWITCH).map_err(Failure::new)?);
        let undo = match self.fault {
            NodeFault::Off | NodeFault::Deleted => change(&switch, ["off", "on"], node)?,
            NodeFault::Cut => change(&switch, ["cut", "heal"], node)?,
            NodeFault::Drained => cordon(node)?,
            NodeFault::Crowded => return Ok(()), // see `placement::arrange`
        };
        *self.undo.lock().unwrap() = Some(undo);
        self.is_struck.store(true, Ordering::SeqCst);
        match self.fault {
            NodeFault::Deleted => run(&format!("kubectl delete node {node}")),
            NodeFault::Drained => drain(node),
            _ => Ok(()),
        }
    }

    /// Ends the fault, if it hasn't ended yet.
    pub fn restore(&self) -> Outcome {
        self.is_struck.store(false, Ordering::SeqCst);
        let mut undo = self.undo.lock().unwrap();
        let Some(mut process) = undo.take() else { return Ok(()) };
        require(process.0.wait()?.success(), || format!("{} could not be restored", self.node))
    }

    pub fn is_restored(&self) -> bool {
        !self.is_struck.load(Ordering::SeqCst)
    }

    /// Whether Kubernetes shows the node as Ready.
    pub fn is_ready(&self, api: Api) -> Outcome<bool> {
        Ok(list(api)?.iter().any(|node| text(node, "/metadata/name") == self.node && is_ready(node)))
    }
}

/// A process that runs a command when its input closes: when this is dropped, and also when the drill is killed.
pub struct Undo(Child);

impl Drop for Undo {
    fn drop(&mut self) {
        let _ = self.0.wait(); // closes its input; the command prints its own errors
    }
}

pub fn list(api: Api) -> Outcome<Vec<Value>> {
    Ok(serde_json::from_value(api.get("/api/v1/nodes")?["items"].take())?)
}

/// Cordons nodes, whose names are separated by spaces.
pub fn cordon(nodes: &str) -> Outcome<Undo> {
    change("kubectl", ["cordon", "uncordon"], nodes)
}

/// Evicts the drill's pods. A drain that the disruption budget blocks is an incident, too.
fn drain(node: &str) -> Outcome {
    let pods = format!("--pod-selector=app.kubernetes.io/instance={RELEASE}");
    match run(&format!("kubectl drain {node} {pods} --delete-emptydir-data --timeout=60s")) {
        Err(failure) if failure.to_string().contains("disruption budget") => Ok(()),
        result => result,
    }
}

fn change(command: &str, [verb, opposite]: [&str; 2], nodes: &str) -> Outcome<Undo> {
    let mut shell = Command::new("sh");
    shell.args(["-c", r#"read -r line; exec timeout "$@""#, "undo", &LIMIT.as_secs().to_string()]);
    shell.args(format!("{command} {opposite} {nodes}").split_whitespace());
    // Ctrl-C doesn't reach another process group.
    let undo = Undo(shell.stdin(Stdio::piped()).stdout(Stdio::null()).process_group(0).spawn()?);
    run(&format!("{command} {verb} {nodes}"))?;
    Ok(undo)
}

fn run(line: &str) -> Outcome {
    program::run(&line.split_whitespace().collect::<Vec<_>>(), "", LIMIT).map(drop)
}
