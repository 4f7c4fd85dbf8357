//! The interface between drills and a cluster: what a drill can do to it, and what it can see.
//!
//! Pods and claims are those of one StatefulSet of the release, the one with the voters; [`Cluster::readers`] returns the same
//! cluster for the StatefulSet of readers. Names and ports come from the manifests.
//!
//! A call returns as soon as Kubernetes would have accepted it. It never waits for rqlite: the drill polls [`Cluster::pods`].

use std::fmt;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use serde_json::Value;

use super::credentials::Credentials;
use super::http::{self, Client};

/// An error message for people.
#[derive(Debug, Clone)]
pub struct Failure(String);

/// The result of a step in a drill.
pub type Outcome<T = ()> = Result<T, Failure>;

impl Failure {
    /// Makes a failure with this message.
    pub fn new(text: impl fmt::Display) -> Self {
        Self(text.to_string())
    }

    /// Puts a description of the failed step before the message.
    #[must_use]
    pub fn context(self, step: impl fmt::Display) -> Self {
        Self(format!("{step}: {}", self.0))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Failure {}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::new(error)
    }
}

impl From<serde_json::Error> for Failure {
    fn from(error: serde_json::Error) -> Self {
        Self::new(error)
    }
}

/// The two StatefulSets of a release.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SetRole {
    /// The StatefulSet whose first pods vote.
    Voters,
    /// The pool of readers.
    Readers,
}

impl SetRole {
    /// Whether a StatefulSet has this role, by the label of its pods.
    pub fn matches(self, set: &Value) -> bool {
        let component = &set["spec"]["template"]["metadata"]["labels"]["app.kubernetes.io/component"];
        (component == "reader") == (self == Self::Readers)
    }
}

/// A pod of the StatefulSet, as the API server shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pod {
    /// The number at the end of its name.
    pub ordinal: u32,
    /// Changes when the pod is replaced by another one of the same name.
    pub uid: String,
    /// Its address, once it has a network.
    pub address: Option<IpAddr>,
    /// Whether its container runs.
    pub running: bool,
    /// Whether it is Ready. False as soon as it is being deleted.
    pub ready: bool,
    /// Whether it is being deleted.
    pub terminating: bool,
    /// How often its container was restarted.
    pub restarts: u32,
}

/// A volume claim of the StatefulSet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Claim {
    /// Its name: `<template>-<set>-<ordinal>`.
    pub name: String,
    /// Whether it has a volume.
    pub bound: bool,
}

/// How a pod is deleted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Delete {
    /// SIGTERM, and SIGKILL after `terminationGracePeriodSeconds`.
    Gracefully,
    /// SIGKILL at once (`--grace-period=0 --force`).
    Now,
}

/// An answer of the eviction API.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Eviction {
    /// The pod is being deleted.
    Accepted,
    /// 429: a PodDisruptionBudget forbids it for now.
    Refused,
}

/// The log of one container. It is kept after the pod is gone.
#[derive(Debug, Clone)]
pub struct Log {
    /// Names the pod, and counts the container's starts.
    pub name: String,
    /// Standard output and error.
    pub text: String,
}

/// A cluster that runs manifests, and in which a drill can cause failures.
pub trait Cluster: Send + Sync {
    /// Creates the objects or replaces them, as `kubectl apply` does. A StatefulSet keeps a replica count set by
    /// [`Cluster::scale`] only until the next apply, as with kubectl.
    ///
    /// # Errors
    /// When an object is malformed or has a field that this cluster doesn't support.
    fn apply(&self, manifests: &[Value]) -> Outcome;

    /// Changes the replica count, as `kubectl scale statefulset` does.
    ///
    /// # Errors
    /// When there is no StatefulSet.
    fn scale(&self, replicas: u32) -> Outcome;

    /// Replaces the pods one after the other, as `kubectl rollout restart statefulset` does.
    ///
    /// # Errors
    /// When there is no StatefulSet.
    fn rolling_restart(&self) -> Outcome;

    /// Returns the StatefulSet's pods, by ordinal.
    fn pods(&self) -> Vec<Pod>;

    /// Returns the StatefulSet's claims, by name.
    fn claims(&self) -> Vec<Claim>;

    /// Deletes a pod, as `kubectl delete pod` does.
    ///
    /// # Errors
    /// When there is no such pod.
    fn delete_pod(&self, ordinal: u32, how: Delete) -> Outcome;

    /// Asks the eviction API to remove the pod, as `kubectl drain` does.
    ///
    /// # Errors
    /// When there is no such pod.
    fn evict(&self, ordinal: u32) -> Outcome<Eviction>;

    /// Takes the pod's node away, or brings it back. While it is away there is no such pod, and none can replace it.
    ///
    /// # Errors
    /// When the cluster cannot do it.
    fn set_node_down(&self, ordinal: u32, down: bool) -> Outcome;

    /// Stops all processes of the pod (SIGSTOP), or continues them (SIGCONT).
    ///
    /// # Errors
    /// When there is no such pod.
    fn freeze(&self, ordinal: u32, frozen: bool) -> Outcome;

    /// Disconnects the pod from other pods and DNS, or connects it again. Its kubelet still reaches it.
    ///
    /// # Errors
    /// When there is no such pod.
    fn cut_off(&self, ordinal: u32, cut: bool) -> Outcome;

    /// Kills all containers at once. None starts before [`Cluster::power_on`]. Objects stay.
    ///
    /// # Errors
    /// When the cluster cannot do it.
    fn power_off(&self) -> Outcome;

    /// Starts the same pods again after [`Cluster::power_off`], all at once, whatever the pod management policy.
    ///
    /// # Errors
    /// When the cluster cannot do it.
    fn power_on(&self) -> Outcome;

    /// Replaces the pod's volume by an empty one. The pod is deleted without grace; if the power is off, its container finds
    /// the empty volume when it starts.
    ///
    /// # Errors
    /// When there is no such claim.
    fn lose_disk(&self, ordinal: u32) -> Outcome;

    /// Runs a command in the pod's container, as `kubectl exec` does, and returns its output.
    ///
    /// # Errors
    /// When there is no such container or the command fails.
    fn exec(&self, ordinal: u32, command: &[&str]) -> Outcome<String>;

    /// Returns the logs of all containers, also of deleted pods.
    fn logs(&self) -> Vec<Log>;

    /// Returns the same cluster for the StatefulSet of readers. It has no pods if there is no such StatefulSet.
    fn readers(&self) -> Arc<dyn Cluster>;

    /// Returns the credentials for a secured release, or `None` if rqlite accepts all clients.
    fn credentials(&self) -> Option<&Credentials>;

    /// Returns the address at which pods reach this test program, if they can.
    fn test_address(&self) -> Option<IpAddr>;

    /// Sends one request to a pod, Ready or not: over HTTPS if there are credentials, else over HTTP.
    ///
    /// # Errors
    /// When the pod has no address or does not answer in time.
    fn http(&self, ordinal: u32, request: &http::Request<'_>) -> io::Result<http::Response> {
        let pod = self.pods().into_iter().find(|pod| pod.ordinal == ordinal);
        let address = pod.and_then(|pod| pod.address).ok_or(io::ErrorKind::AddrNotAvailable)?;
        let client = self.credentials().map_or(&Client::PLAIN, Credentials::client);
        client.send((address, http::RQLITE_PORT).into(), request)
    }
}
