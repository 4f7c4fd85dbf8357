//! A cluster of plain processes that behaves like Kubernetes for one release.
//!
//! A container is process 1 of its own network, mount, pid and host name namespaces. Probes, restarts, claims, DNS and evictions work as
//! Kubernetes documents them. Unsupported objects and fields are refused.
//!
//! There are no nodes, schedulers, kube-proxy, resource limits or capabilities. An image only selects the version of rqlite, and the name
//! of a Service stands for its ready pods. `sandbox` keeps everything away from the machine.

mod budget;
mod container;
mod control_plane;
mod disk;
mod dns;
mod firewall;
mod kubelet;
mod network;
mod objects;
mod pod;
mod probe;
mod rootfs;
mod sandbox;
mod spec;
mod statefulset;
mod tools;
mod volumes;

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Write as _};
use std::net::IpAddr;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, JoinHandle, sleep};
use std::time::{Duration, Instant};

use libtest_mimic::{Arguments, Trial};
use serde_json::Value;

use super::cluster::{Claim, Cluster, Delete, Eviction, Failure, Log, Outcome, Pod, SetRole};
use super::credentials::Credentials;
use super::variant::Access;

use container::{ContainerHandle, TICK};
use control_plane::ControlPlane;
use dns::Dns;
use network::Network;
use pod::{Node, Phase, PodHandle};
use tools::Tools;

pub use network::IpFamily;

/// The `main` of a test program that uses such clusters: runs the tests inside the namespaces. `trials` gets the reason if
/// something is missing.
pub fn main(program: &str, trials: fn(Option<&str>) -> Vec<Trial>) -> ExitCode {
    let mut arguments = Arguments::from_args();
    // Drills mostly wait, but each runs up to seven databases.
    arguments.test_threads.get_or_insert(2);
    let missing = missing();
    if missing.is_none() && !arguments.list {
        match sandbox::enter() {
            Ok(None) => {}
            Ok(Some(code)) => return code,
            Err(failure) => {
                let _ = writeln!(io::stderr(), "{program}: {failure}");
                return ExitCode::from(2);
            }
        }
    }
    libtest_mimic::run(&arguments, trials(missing.as_deref())).exit_code()
}

/// Returns why drills cannot run here.
pub fn missing() -> Option<String> {
    Tools::find().err()
}

/// Returns why a drill cannot start with an older version of rqlite.
pub fn missing_older_rqlited() -> Option<String> {
    Tools::find().ok()?.missing_older_rqlited()
}

/// One cluster, for one of its StatefulSets. It ends when the last `Netns` of it is dropped.
pub struct Netns {
    shared: Arc<Shared>,
    role: SetRole,
}

struct Shared {
    control_plane: Arc<Mutex<ControlPlane>>,
    stop: Arc<AtomicBool>,
    controller: Option<JoinHandle<()>>,
    dns: Option<Dns>,
    root: PathBuf,
    credentials: Option<Credentials>,
}

/// The properties of a cluster.
#[derive(Debug, Clone, Copy)]
pub struct Options {
    /// For how long its DNS repeats each answer.
    pub dns_cache: Duration,
    /// Which clients rqlite accepts.
    pub access: Access,
    /// The addresses of its pods.
    pub family: IpFamily,
    /// The size of each volume, in MiB. Volumes are in memory.
    pub volume_size: u32,
}

impl Default for Options {
    fn default() -> Self {
        let volume_size = 256 + 6 * crate::bulk::megabytes();
        Self { dns_cache: Duration::ZERO, access: Access::Open, family: IpFamily::V4, volume_size }
    }
}

impl Netns {
    /// Starts an empty cluster.
    ///
    /// # Errors
    /// When a tool is missing or a namespace cannot be made.
    pub fn create(name: &str, options: Options) -> Outcome<Self> {
        let Options { dns_cache, access, family, volume_size } = options;
        let credentials = Credentials::for_access(access, objects::NAMESPACE)?;
        let (tools, network) = (Tools::find().map_err(Failure::new)?, Network::create(family)?);
        let root = PathBuf::from(sandbox::ROOT).join(name.replace("::", "-"));
        for folder in ["claims", "images", "logs", "pods"] {
            fs::create_dir_all(root.join(folder))?;
        }
        let address = network.dns();
        let control_plane =
            ControlPlane::new(Arc::new(Node::new(tools, network, volume_size, root.join("images"))), root.clone());
        let (control_plane, stop) = (Arc::new(Mutex::new(control_plane)), Arc::new(AtomicBool::new(false)));
        let names = Arc::clone(&control_plane);
        let dns = Dns::start(address, dns_cache, Box::new(move |name| lock(&names).resolve(name)))?;
        let (own, stopped) = (Arc::clone(&control_plane), Arc::clone(&stop));
        let controller = thread::spawn(move || {
            while !stopped.load(Ordering::Relaxed) {
                lock(&own).reconcile();
                sleep(TICK);
            }
        });
        let shared = Shared { control_plane, stop, controller: Some(controller), dns: Some(dns), root, credentials };
        Ok(Self { shared: Arc::new(shared), role: SetRole::Voters })
    }

    /// From now on, enforces network policies with this `nft` program.
    pub fn enforce_policies(&self, nft: PathBuf) {
        let mut control_plane = self.control_plane();
        control_plane.firewalls = Some(firewall::Firewalls::new(nft, control_plane.node.network.gateway()));
    }

    /// Takes all free space of a pod's volume, or gives it back.
    ///
    /// # Errors
    /// When there is no such claim.
    pub fn set_disk_full(&self, ordinal: u32, full: bool) -> Outcome {
        let folders = self.control_plane().claims_of(self.role, ordinal)?;
        folders.values().try_for_each(|folder| disk::set_full(folder, full))
    }

    /// Returns the folder in which this program sees a pod's volume.
    ///
    /// # Errors
    /// When there is no such claim.
    pub fn volume(&self, ordinal: u32) -> Outcome<PathBuf> {
        let folders = self.control_plane().claims_of(self.role, ordinal)?;
        folders.into_values().next().ok_or_else(|| Failure::new(format!("ordinal {ordinal} has no claim")))
    }

    /// Kills a pod's container as soon as a condition holds, which is checked every 500 µs. Returns false if it doesn't in time.
    ///
    /// # Errors
    /// When no container runs in the pod.
    pub fn kill_when(&self, ordinal: u32, limit: Duration, holds: impl Fn() -> bool) -> Outcome<bool> {
        let (handle, deadline) = (self.handle(ordinal)?, Instant::now() + limit);
        while Instant::now() < deadline {
            if holds() {
                handle.kill();
                return Ok(true);
            }
            sleep(Duration::from_micros(500));
        }
        Ok(false)
    }

    /// Runs a command in any pod, by its name, and returns its output.
    ///
    /// # Errors
    /// When there is no such container or the command fails.
    pub fn exec_in(&self, pod: &str, command: &[&str]) -> Outcome<String> {
        let handle = self.control_plane().pods.get(pod).and_then(|pod| pod.state().handle.clone());
        handle
            .ok_or_else(|| Failure::new(format!("no container runs in {pod}")))?
            .exec(command, Duration::from_secs(20) + crate::bulk::copy_time())
    }

    fn control_plane(&self) -> MutexGuard<'_, ControlPlane> {
        lock(&self.shared.control_plane)
    }

    fn handle(&self, ordinal: u32) -> Outcome<ContainerHandle> {
        let handle = self.control_plane().pod(self.role, ordinal)?.state().handle.clone();
        handle.ok_or_else(|| Failure::new(format!("no container runs in pod {ordinal}")))
    }
}

fn lock(control_plane: &Mutex<ControlPlane>) -> MutexGuard<'_, ControlPlane> {
    control_plane.lock().expect("no thread panics while it holds the control_plane")
}

impl Cluster for Netns {
    fn apply(&self, manifests: &[Value]) -> Outcome {
        let mut control_plane = self.control_plane();
        for object in manifests {
            control_plane.objects.apply(object)?;
        }
        for pod in control_plane.pods.values() {
            control_plane.objects.refresh(&pod.blueprint().spec, &pod.blueprint().folder)?;
        }
        Ok(())
    }

    fn scale(&self, replicas: u32) -> Outcome {
        self.control_plane().objects.scale(self.role, replicas)
    }

    fn rolling_restart(&self) -> Outcome {
        let mut control_plane = self.control_plane();
        *control_plane.rollouts.entry(self.role).or_default() += 1;
        control_plane.objects.set(self.role).map(drop)
    }

    fn pods(&self) -> Vec<Pod> {
        let control_plane = self.control_plane();
        let mut pods: Vec<_> = control_plane.replicas(self.role).map(|(ordinal, pod)| status(ordinal, pod)).collect();
        pods.sort_by_key(|pod| pod.ordinal);
        pods
    }

    fn claims(&self) -> Vec<Claim> {
        let control_plane = self.control_plane();
        let folders = fs::read_dir(control_plane.claims()).into_iter().flatten().flatten();
        let Ok(set) = control_plane.objects.set(self.role) else { return Vec::new() };
        let infix = format!("-{}-", set.name);
        let is_own =
            |name: &String| name.rsplit_once(&infix).is_some_and(|(_, ordinal)| ordinal.parse::<u32>().is_ok());
        let names: BTreeSet<_> =
            folders.filter_map(|entry| entry.file_name().into_string().ok()).filter(is_own).collect();
        names.into_iter().map(|name| Claim { name, bound: true }).collect()
    }

    fn delete_pod(&self, ordinal: u32, how: Delete) -> Outcome {
        self.control_plane().pod(self.role, ordinal)?.delete(how);
        Ok(())
    }

    fn evict(&self, ordinal: u32) -> Outcome<Eviction> {
        self.control_plane().evict(self.role, ordinal)
    }

    fn set_node_down(&self, ordinal: u32, down: bool) -> Outcome {
        let mut control_plane = self.control_plane();
        if !down {
            control_plane.nodes_down.remove(&(self.role, ordinal));
            return Ok(());
        }
        control_plane.nodes_down.insert((self.role, ordinal));
        control_plane.pod(self.role, ordinal)?.delete(Delete::Now);
        Ok(())
    }

    fn freeze(&self, ordinal: u32, frozen: bool) -> Outcome {
        self.handle(ordinal)?.freeze(frozen)
    }

    fn cut_off(&self, ordinal: u32, cut: bool) -> Outcome {
        let control_plane = self.control_plane();
        let state = control_plane.pod(self.role, ordinal)?.state();
        state.link.as_ref().ok_or_else(|| Failure::new("the pod has no network"))?.cut_off(cut)
    }

    fn power_off(&self) -> Outcome {
        let mut control_plane = self.control_plane();
        control_plane.power_off = true;
        for pod in control_plane.pods.values() {
            pod.set_power(false);
        }
        settle("all containers to end", || control_plane.pods.values().all(|pod| pod.state().handle.is_none()))
    }

    fn power_on(&self) -> Outcome {
        let mut control_plane = self.control_plane();
        control_plane.power_off = false;
        for pod in control_plane.pods.values() {
            pod.set_power(true);
        }
        Ok(())
    }

    fn lose_disk(&self, ordinal: u32) -> Outcome {
        let control_plane = self.control_plane();
        let folders = control_plane.claims_of(self.role, ordinal)?;
        if folders.is_empty() {
            return Err(Failure::new(format!("ordinal {ordinal} has no claim to lose")));
        }
        if let (Ok(pod), false) = (control_plane.pod(self.role, ordinal), control_plane.power_off) {
            pod.delete(Delete::Now);
            // Kubernetes removes a claim after its container has ended. The pod isn't replaced before, because this holds the lock.
            settle("the pod to end", || pod.state().phase == Phase::Gone)?;
        }
        for folder in folders.values() {
            disk::empty(folder)?;
        }
        Ok(())
    }

    fn exec(&self, ordinal: u32, command: &[&str]) -> Outcome<String> {
        let name = self.control_plane().objects.set(self.role)?.pod(ordinal);
        self.exec_in(&name, command)
    }

    fn logs(&self) -> Vec<Log> {
        let read = |entry: fs::DirEntry| {
            let text = String::from_utf8_lossy(&fs::read(entry.path()).ok()?).into_owned();
            Some(Log { name: entry.file_name().into_string().ok()?, text })
        };
        let mut logs: Vec<_> =
            fs::read_dir(self.control_plane().logs()).into_iter().flatten().flatten().filter_map(read).collect();
        logs.sort_by(|a, b| a.name.cmp(&b.name));
        let control_plane = self.control_plane();
        let mut problems = control_plane.problems.iter().cloned().collect::<Vec<_>>();
        problems.extend(control_plane.pods.values().filter_map(|pod| pod.state().problem.clone()));
        if !problems.is_empty() {
            logs.push(Log { name: "kubelet".to_owned(), text: problems.join("\n") });
        }
        logs
    }

    fn readers(&self) -> Arc<dyn Cluster> {
        Arc::new(Self { shared: Arc::clone(&self.shared), role: SetRole::Readers })
    }

    fn credentials(&self) -> Option<&Credentials> {
        self.shared.credentials.as_ref()
    }

    fn test_address(&self) -> Option<IpAddr> {
        Some(self.control_plane().node.network.dns())
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(controller) = self.controller.take() {
            let _ = controller.join();
        }
        let pods = std::mem::take(&mut lock(&self.control_plane).pods);
        for pod in pods.values() {
            pod.delete(Delete::Now);
        }
        drop(pods);
        drop(self.dns.take());
        // If this fails, the files are gone when the program ends: they are in memory.
        for claim in fs::read_dir(lock(&self.control_plane).claims()).into_iter().flatten().flatten() {
            let _ = disk::remove(&claim.path());
        }
        let _ = fs::remove_dir_all(&self.root);
    }
}

fn status(ordinal: u32, pod: &PodHandle) -> Pod {
    let state = pod.state();
    Pod {
        ordinal,
        uid: pod.blueprint().uid.clone(),
        address: state.link.as_ref().map(|link| link.address),
        running: state.phase == Phase::Running && state.handle.is_some(),
        ready: state.ready && state.deletion.is_none(),
        terminating: state.deletion.is_some(),
        restarts: state.restarts,
    }
}

/// Waits for an effect of SIGKILL.
fn settle(effect: &str, mut done: impl FnMut() -> bool) -> Outcome {
    let deadline = Instant::now() + Duration::from_secs(30);
    while !done() {
        if Instant::now() > deadline {
            return Err(Failure::new(format!("waited 30 s for {effect}")));
        }
        sleep(TICK);
    }
    Ok(())
}
