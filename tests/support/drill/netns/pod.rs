//! A pod: its description, its state, and what the controllers can request of it.
//!
//! [`super::kubelet`] runs its containers in a thread. Pods are created and replaced by [`super::control_plane`].

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::drill::cluster::{Delete, Failure, Outcome};

use super::container::ContainerHandle;
use super::kubelet;
use super::network::{Link, Network};
use super::rootfs::{self, Mount, User};
use super::spec::{self, PodSpec};
use super::tools::Tools;

/// The complete description of a pod, made by its controller.
#[derive(Debug, Clone)]
pub(super) struct Blueprint {
    pub(super) name: String,
    pub(super) uid: String,
    pub(super) namespace: String,
    /// The headless Service in whose domain the pod has a name.
    pub(super) subdomain: Option<String>,
    pub(super) labels: BTreeMap<String, String>,
    pub(super) revision: String,
    pub(super) spec: PodSpec,
    /// The variables of each container, by its name. `$(NAME)` is not expanded yet.
    pub(super) env: BTreeMap<String, Vec<(String, EnvSource)>>,
    /// The folder of each volume, by its name.
    pub(super) volumes: BTreeMap<String, PathBuf>,
    /// A folder for files that are removed with the pod.
    pub(super) folder: PathBuf,
    pub(super) logs: PathBuf,
}

/// The value of a variable.
#[derive(Debug, Clone)]
pub(super) enum EnvSource {
    Text(String),
    PodIp,
}

/// The node on which all pods of a cluster run.
#[derive(Debug)]
pub(super) struct Node {
    pub(super) tools: Tools,
    pub(super) network: Network,
    /// The size of each volume, in MiB.
    pub(super) volume_size: u32,
    /// The folder of images, each made when a container first needs it.
    images: Mutex<PathBuf>,
}

impl Node {
    pub(super) fn new(tools: Tools, network: Network, volume_size: u32, images: PathBuf) -> Self {
        Self { tools, network, volume_size, images: Mutex::new(images) }
    }

    /// Returns the folder with an image's programs. Makes it if needed.
    pub(super) fn pull(&self, image: &str) -> Outcome<PathBuf> {
        let (major, rqlited) = self.tools.rqlited(image)?;
        let images = self.images.lock().expect("no thread panics while it makes an image");
        let bin = images.join(major);
        if !bin.exists() {
            rootfs::build_image(&self.tools, rqlited, &bin)?;
        }
        Ok(bin)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Phase {
    #[default]
    Pending,
    Running,
    /// All containers have ended, and the object can be removed.
    Gone,
}

/// The state of a pod.
#[derive(Debug, Default)]
pub(super) struct State {
    pub(super) phase: Phase,
    pub(super) ready: bool,
    pub(super) restarts: u32,
    pub(super) handle: Option<ContainerHandle>,
    pub(super) link: Option<Link>,
    pub(super) deletion: Option<Delete>,
    pub(super) power_off: bool,
    /// How many containers were started so far. Names of logs and folders contain it.
    pub(super) starts: u32,
    /// The error of the last start, if it failed.
    pub(super) problem: Option<String>,
}

/// A pod, as its thread and the controllers share it.
#[derive(Debug)]
pub(super) struct Shared {
    pub(super) node: Arc<Node>,
    pub(super) blueprint: Blueprint,
    state: Mutex<State>,
}

impl Shared {
    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no thread panics while it holds a pod's state")
    }

    /// Returns the grace period if the container has to stop now.
    pub(super) fn stop_request(&self) -> Option<Duration> {
        let state = self.state();
        match state.deletion {
            _ if state.power_off => Some(Duration::ZERO),
            Some(Delete::Now) => Some(Duration::ZERO),
            Some(Delete::Gracefully) => Some(self.grace()),
            None => None,
        }
    }

    pub(super) const fn grace(&self) -> Duration {
        Duration::from_secs(self.blueprint.spec.termination_grace_period_seconds)
    }

    pub(super) fn mounts(&self, container: &spec::Container) -> Outcome<Vec<Mount>> {
        let volumes = &self.blueprint.volumes;
        let find = |mount: &spec::VolumeMount| {
            let folder = volumes.get(&mount.name);
            let folder = folder.ok_or_else(|| Failure::new(format!("there is no volume {}", mount.name)))?;
            let from = mount.sub_path.as_ref().map_or_else(|| folder.clone(), |path| folder.join(path));
            Ok(Mount { from, to: mount.mount_path.clone(), read_only: mount.read_only })
        };
        container.volume_mounts.iter().map(find).collect()
    }

    pub(super) fn user(&self, container: &spec::Container) -> User {
        let (pod, own) = (&self.blueprint.spec.security_context, &container.security_context);
        User {
            uid: own.run_as_user.or(pod.run_as_user).unwrap_or(0),
            gid: own.run_as_group.or(pod.run_as_group).unwrap_or(0),
            fs_group: pod.fs_group,
        }
    }
}

/// A started pod. It is deleted when this is dropped.
#[derive(Debug)]
pub(super) struct PodHandle {
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
}

impl PodHandle {
    pub(super) fn start(node: Arc<Node>, blueprint: Blueprint) -> Self {
        let shared = Arc::new(Shared { node, blueprint, state: Mutex::default() });
        let own = Arc::clone(&shared);
        let thread = thread::spawn(move || kubelet::run(&own));
        Self { shared, thread: Some(thread) }
    }

    pub(super) fn blueprint(&self) -> &Blueprint {
        &self.shared.blueprint
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.shared.state()
    }

    pub(super) fn address(&self) -> Option<IpAddr> {
        self.state().link.as_ref().map(|link| link.address)
    }

    /// Starts the deletion. A deletion without grace replaces an earlier one with grace.
    pub(super) fn delete(&self, how: Delete) {
        let mut state = self.state();
        state.ready = false;
        if state.deletion != Some(Delete::Now) {
            state.deletion = Some(how);
        }
    }

    pub(super) fn is_terminating(&self) -> bool {
        self.state().deletion.is_some()
    }

    /// Whether it is running, Ready and not being deleted.
    pub(super) fn is_healthy(&self) -> bool {
        let state = self.state();
        state.phase == Phase::Running && state.ready && state.deletion.is_none()
    }

    /// Kills the container as a power cut does, or lets it start again.
    pub(super) fn set_power(&self, on: bool) {
        let mut state = self.state();
        state.power_off = !on;
        if let (false, Some(handle)) = (on, state.handle.as_ref()) {
            handle.kill();
        }
    }
}

impl Drop for PodHandle {
    fn drop(&mut self) {
        self.delete(Delete::Now);
        if let Some(thread) = self.thread.take() {
            // If the thread panicked, the pod is gone too.
            let _ = thread.join();
        }
    }
}
