//! Runs the containers of one pod, from the first start until the pod is deleted.
//!
//! All waits end early if the pod has to stop.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::drill::cluster::Outcome;

use super::container::{Container, ContainerHandle, Plan, TICK};
use super::pod::{Blueprint, EnvSource, Phase, Shared};
use super::probe::{Action, Prober, Verdict};
use super::rootfs::Names;
use super::spec::{self, Probe, expand};

/// The kubelet restarts a container at once the first time. It waits 10 s before the second restart, then twice as long each time,
/// and at most 5 minutes.
const MIN_BACK_OFF: Duration = Duration::from_secs(10);
const MAX_BACK_OFF: Duration = Duration::from_mins(5);
/// After a container has run for this long, its back-off starts from the beginning.
const BACK_OFF_RESET: Duration = Duration::from_mins(10);

/// Why a container ended.
enum End {
    /// The pod is being deleted, or the power is off.
    Requested,
    /// It exited, or a probe failed.
    Exited,
}

/// Runs the pod until it is deleted.
pub(super) fn run(pod: &Arc<Shared>) {
    let mut back_off = Duration::ZERO;
    let mut initialized = 0;
    loop {
        let (begin, before) = (Instant::now(), initialized);
        let step = enter_network(pod).and_then(|()| {
            let (init, main) = (&pod.blueprint.spec.init_containers, &pod.blueprint.spec.containers);
            match init.get(initialized) {
                Some(container) => run_init(pod, container).map(|done| initialized += usize::from(done)),
                None => run_main(pod, &main[0]),
            }
        });
        pod.state().problem = step.err().map(|failure| failure.to_string());
        if ended_or_wait_for_power(pod) {
            return;
        }
        if pod.state().link.is_none() {
            // After a power cut the pod starts from the beginning, and the kubelet has forgotten the back-off.
            (initialized, back_off) = (0, Duration::ZERO);
        } else if initialized > before {
            continue;
        } else if begin.elapsed() > BACK_OFF_RESET {
            back_off = Duration::ZERO;
        }
        wait(pod, back_off);
        back_off = (back_off * 2).clamp(MIN_BACK_OFF, MAX_BACK_OFF);
        if ended_or_wait_for_power(pod) {
            return;
        }
        pod.state().restarts += 1;
    }
}

/// Returns whether the pod is being deleted. Waits first while the power is off.
fn ended_or_wait_for_power(pod: &Shared) -> bool {
    loop {
        let mut state = pod.state();
        state.ready = false;
        state.handle = None;
        if state.deletion.is_some() {
            // Volumes and address must be free before the object is removed.
            state.link = None;
            state.phase = Phase::Gone;
            return true;
        }
        if !state.power_off {
            return false;
        }
        // After a power cut the pod gets a new sandbox with a new address.
        state.link = None;
        state.phase = Phase::Pending;
        drop(state);
        sleep(TICK);
    }
}

fn wait(pod: &Shared, time: Duration) {
    let until = Instant::now() + time;
    while Instant::now() < until && pod.stop_request().is_none() {
        sleep(TICK);
    }
}

fn enter_network(pod: &Shared) -> Outcome {
    if pod.state().link.is_none() {
        let link = pod.node.network.attach()?;
        pod.state().link = Some(link);
    }
    Ok(())
}

fn run_init(pod: &Shared, container: &spec::Container) -> Outcome<bool> {
    let mut running = start(pod, container)?;
    loop {
        if let Some(status) = running.exit_status() {
            return Ok(status.success());
        }
        if pod.stop_request().is_some() {
            running.kill();
            return Ok(false);
        }
        sleep(TICK);
    }
}

fn run_main(pod: &Arc<Shared>, container: &spec::Container) -> Outcome {
    let mut running = start(pod, container)?;
    {
        let mut state = pod.state();
        state.phase = Phase::Running;
        state.handle = Some(running.handle());
    }
    let end = watch(pod, container, &mut running);
    let grace = match end {
        End::Requested => pod.stop_request().unwrap_or_default(),
        End::Exited => Duration::ZERO,
    };
    stop(pod, container, &mut running, grace);
    Ok(())
}

/// Runs the probes until the container ends, has to stop, or fails its startup or liveness probe.
fn watch(pod: &Arc<Shared>, container: &spec::Container, running: &mut Container) -> End {
    let handle = running.handle();
    let prober = |probe: &Option<Probe>| {
        let start = |probe: Probe| Prober::start(probe.clone(), action(pod, container, &handle, probe.handler));
        probe.clone().map(start)
    };
    let startup = prober(&container.startup_probe);
    let (mut readiness, mut liveness) = (None, None);
    let mut started = false;
    loop {
        let verdict = startup.as_ref().map_or(Verdict::Passed, Prober::verdict);
        if verdict == Verdict::Passed && !started {
            // The other probes start after the startup probe has passed.
            started = true;
            readiness = prober(&container.readiness_probe);
            liveness = prober(&container.liveness_probe);
        }
        let ready = started && readiness.as_ref().is_none_or(|probe| probe.verdict() == Verdict::Passed);
        let mut state = pod.state();
        state.ready = ready && state.deletion.is_none();
        drop(state);
        if running.exit_status().is_some() {
            return End::Exited;
        }
        if pod.stop_request().is_some() {
            return End::Requested;
        }
        let failed = liveness.as_ref().is_some_and(|probe| probe.verdict() == Verdict::Failed);
        if failed || verdict == Verdict::Failed {
            let probe = if failed { &container.liveness_probe } else { &container.startup_probe };
            let own = probe.as_ref().and_then(|probe| probe.termination_grace_period_seconds);
            stop(pod, container, running, own.map_or(pod.grace(), Duration::from_secs));
            return End::Exited;
        }
        sleep(TICK);
    }
}

/// Runs the preStop hook, sends SIGTERM, and SIGKILL after the grace period. A later deletion without grace shortens it.
fn stop(pod: &Shared, container: &spec::Container, running: &mut Container, grace: Duration) {
    let deadline = Instant::now() + grace;
    let remaining = || deadline.saturating_duration_since(Instant::now());
    let hook = container.lifecycle.as_ref().and_then(|lifecycle| lifecycle.pre_stop.clone());
    if let (Some(handler), false, None) = (hook, grace.is_zero(), running.exit_status()) {
        // If a hook fails, Kubernetes only records an event.
        let _ = action(pod, container, &running.handle(), handler).run(remaining());
    }
    while !remaining().is_zero() && running.exit_status().is_none() {
        if pod.stop_request() == Some(Duration::ZERO) {
            break;
        }
        running.terminate_once();
        sleep(TICK);
    }
    running.kill();
}

fn action(pod: &Shared, container: &spec::Container, handle: &ContainerHandle, handler: spec::Handler) -> Action {
    let address = pod.state().link.as_ref().map(|link| link.address);
    let address = address.expect("a container that runs has a network");
    Action { handler, handle: handle.clone(), address, container: container.clone() }
}

fn start(pod: &Shared, container: &spec::Container) -> Outcome<Container> {
    let (address, network, serial) = {
        let mut state = pod.state();
        state.starts += 1;
        let link = state.link.as_ref().expect("the network is entered first");
        (link.address.to_string(), link.namespace.clone(), state.starts)
    };
    let blueprint = &pod.blueprint;
    let env = environment(pod, container, &address);
    let command = container.command.iter().chain(&container.args).map(|word| expand(word, &env)).collect();
    let log = blueprint.logs.join(format!("{}.{}.{serial}.log", blueprint.name, blueprint.uid));
    let folder = blueprint.folder.join(serial.to_string());
    fs::create_dir_all(&folder)?;
    Container::start(&Plan {
        tools: &pod.node.tools,
        bin: &pod.node.pull(&container.image)?,
        folder,
        network: &network,
        names: Names { hostname: &blueprint.name, hosts: hosts(pod, &address), resolv_conf: resolv_conf(pod) },
        mounts: pod.mounts(container)?,
        read_only_root: container.security_context.read_only_root_filesystem,
        user: pod.user(container),
        env,
        command,
        log: &log,
    })
}

fn environment(pod: &Shared, container: &spec::Container, address: &str) -> BTreeMap<String, String> {
    let mut env = BTreeMap::from([
        ("PATH".to_owned(), "/bin".to_owned()),
        ("HOSTNAME".to_owned(), pod.blueprint.name.clone()),
        ("HOME".to_owned(), "/".to_owned()),
    ]);
    for (name, source) in pod.blueprint.env.get(&container.name).into_iter().flatten() {
        let value = match source {
            // Kubernetes expands variables that are defined before this one.
            EnvSource::Text(text) => expand(text, &env),
            EnvSource::PodIp => address.to_owned(),
        };
        env.insert(name.clone(), value);
    }
    env
}

fn hosts(pod: &Shared, address: &str) -> String {
    let Blueprint { name, namespace, subdomain, .. } = &pod.blueprint;
    let mut hosts = String::from("127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n");
    let _ = match subdomain {
        Some(service) => writeln!(hosts, "{address}\t{name}.{service}.{namespace}.svc.cluster.local\t{name}"),
        None => writeln!(hosts, "{address}\t{name}"),
    };
    hosts
}

fn resolv_conf(pod: &Shared) -> String {
    let namespace = &pod.blueprint.namespace;
    let server = pod.node.network.dns();
    format!(
        "nameserver {server}\nsearch {namespace}.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n"
    )
}
