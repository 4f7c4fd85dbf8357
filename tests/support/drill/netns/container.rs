//! Runs one container: a process that is process 1 of its own namespaces.
//!
//! [`super::kubelet`] decides when containers start and stop, and runs the probes.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use crate::drill::cluster::{Failure, Outcome};

use super::rootfs::{self, Entry, Mount, Names, User};
use super::tools::Tools;

/// The time between two checks of a condition.
pub(super) const TICK: Duration = Duration::from_millis(20);

/// Everything a container needs to start.
pub(super) struct Plan<'a> {
    pub(super) tools: &'a Tools,
    pub(super) bin: &'a Path,
    /// An empty folder for this start.
    pub(super) folder: PathBuf,
    /// The pod's network namespace.
    pub(super) network: &'a str,
    pub(super) names: Names<'a>,
    pub(super) mounts: Vec<Mount>,
    pub(super) read_only_root: bool,
    pub(super) user: User,
    pub(super) env: BTreeMap<String, String>,
    pub(super) command: Vec<String>,
    pub(super) log: &'a Path,
}

#[derive(Debug)]
pub(super) struct Container {
    /// `unshare`, which ends together with the container.
    child: Child,
    /// The container's process 1, by its pid outside.
    init: Pid,
    terminated: bool,
    root: PathBuf,
    started: PathBuf,
    user: User,
    env: BTreeMap<String, String>,
    tools: Tools,
}

impl Container {
    pub(super) fn start(plan: &Plan<'_>) -> Outcome<Self> {
        let (root, started) = (plan.folder.join("root"), plan.folder.join("started"));
        rootfs::build_root(&root, &plan.names, &plan.mounts)?;
        let entry =
            Entry { mounts: &plan.mounts, read_only_root: plan.read_only_root, user: plan.user, started: &started };
        let script = rootfs::entry_script(plan.tools, plan.bin, &root, plan.names.hostname, &entry);
        let log = File::options().create(true).append(true).open(plan.log)?;
        let child = Command::new(&plan.tools.nsenter)
            .arg(format!("--net=/run/netns/{}", plan.network))
            .arg(&plan.tools.unshare)
            .args(["--mount", "--pid", "--ipc", "--uts", "--fork", "--kill-child"])
            .arg(plan.bin.join("sh"))
            .args(["-eu", "-c", &script, "sh"])
            .args(&plan.command)
            .env_clear()
            .envs(&plan.env)
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()?;
        let init = first_child(&child)?;
        let (user, env) = (plan.user, plan.env.clone());
        Ok(Self { child, init, terminated: false, root, started, user, env, tools: plan.tools.clone() })
    }

    /// Returns the exit status, if it has ended.
    pub(super) fn exit_status(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().ok().flatten()
    }

    /// Sends SIGTERM, but only once.
    pub(super) fn terminate_once(&mut self) {
        if !self.terminated {
            self.terminated = true;
            // This fails if it has just ended.
            let _ = kill_process(self.init, Signal::TERM);
        }
    }

    /// Sends SIGKILL and waits until the kernel has removed all processes of the namespace.
    pub(super) fn kill(&mut self) {
        if self.exit_status().is_none() {
            let _ = kill_process(self.init, Signal::KILL);
            let _ = self.child.wait();
        }
    }

    /// Returns a handle for other threads.
    pub(super) fn handle(&self) -> ContainerHandle {
        ContainerHandle {
            init: self.init,
            root: self.root.clone(),
            started: self.started.clone(),
            user: self.user,
            env: self.env.clone(),
            tools: self.tools.clone(),
        }
    }
}

impl Drop for Container {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Signals a running container and runs commands in it.
#[derive(Debug, Clone)]
pub(super) struct ContainerHandle {
    init: Pid,
    root: PathBuf,
    started: PathBuf,
    user: User,
    env: BTreeMap<String, String>,
    tools: Tools,
}

impl ContainerHandle {
    /// Sends SIGKILL and doesn't wait.
    pub(super) fn kill(&self) {
        let _ = kill_process(self.init, Signal::KILL);
    }

    /// Stops all processes of the container (SIGSTOP), or continues them (SIGCONT).
    pub(super) fn freeze(&self, frozen: bool) -> Outcome {
        let signal = if frozen { Signal::STOP } else { Signal::CONT };
        let namespace = fs::read_link(format!("/proc/{}/ns/pid", self.init.as_raw_nonzero()))?;
        for entry in fs::read_dir("/proc")?.flatten() {
            let pid = entry.file_name().to_str().and_then(|name| name.parse().ok()).and_then(Pid::from_raw);
            let same = fs::read_link(entry.path().join("ns/pid")).is_ok_and(|other| other == namespace);
            if let (Some(pid), true) = (pid, same) {
                let _ = kill_process(pid, signal);
                // nsenter stops itself when its child is stopped, and would never see the child end.
                if let Some(nsenter) = parent(pid).filter(|_| !frozen) {
                    let _ = kill_process(nsenter, Signal::CONT);
                }
            }
        }
        Ok(())
    }

    /// Runs a command in the container, as its user, and returns its output.
    ///
    /// # Errors
    /// When it fails or takes too long, with its output.
    pub(super) fn exec<S: AsRef<str>>(&self, command: &[S], timeout: Duration) -> Outcome<String> {
        if !self.started.exists() {
            return Err(Failure::new("the container has not started yet"));
        }
        let output = self.root.with_file_name(format!("exec-{:?}", std::thread::current().id()));
        let log = File::create(&output)?;
        let mut child = Command::new(&self.tools.nsenter)
            .arg(format!("--target={}", self.init.as_raw_nonzero()))
            .args(["--mount", "--uts", "--ipc", "--net", "--pid"])
            .arg(&self.tools.chroot)
            .args(self.user.chroot_options().split(' '))
            .arg(&self.root)
            .args(command.iter().map(AsRef::as_ref))
            .env_clear()
            .envs(&self.env)
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()?;
        let status = wait(&mut child, timeout);
        let text = fs::read(&output).map_or_default(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        match status {
            Some(status) if status.success() => Ok(text),
            Some(status) => Err(Failure::new(format!("{status}: {}", text.trim()))),
            None => Err(Failure::new(format!("not finished within {timeout:?}: {}", text.trim()))),
        }
    }
}

/// Waits until a process ends. Kills it when the time is up.
fn wait(child: &mut Child, timeout: Duration) -> Option<ExitStatus> {
    let deadline = Instant::now() + timeout;
    while Instant::now() < deadline {
        if let Ok(Some(status)) = child.try_wait() {
            return Some(status);
        }
        sleep(TICK);
    }
    // The command is nsenter's child and survives it. nsenter must live on to wait for it: a container doesn't end while it
    // has a zombie.
    if let Some(command) = children(child.id()).first() {
        let _ = kill_process(*command, Signal::KILL);
    }
    if let Some(nsenter) = i32::try_from(child.id()).ok().and_then(Pid::from_raw) {
        let _ = kill_process(nsenter, Signal::CONT);
    }
    let deadline = Instant::now() + Duration::from_secs(2);
    while Instant::now() < deadline && !matches!(child.try_wait(), Ok(Some(_))) {
        sleep(TICK);
    }
    let _ = child.kill();
    let _ = child.wait();
    None
}

fn parent(pid: Pid) -> Option<Pid> {
    let status = fs::read_to_string(format!("/proc/{}/status", pid.as_raw_nonzero())).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("PPid:"))?;
    Pid::from_raw(line.trim().parse().ok()?)
}

/// Returns the process that `unshare` forks, as soon as it exists.
fn first_child(unshare: &Child) -> Outcome<Pid> {
    let deadline = Instant::now() + Duration::from_secs(10);
    while Instant::now() < deadline {
        if let Some(pid) = children(unshare.id()).first() {
            return Ok(*pid);
        }
        sleep(Duration::from_millis(2));
    }
    Err(Failure::new("unshare started no process"))
}

fn children(pid: u32) -> Vec<Pid> {
    let text = fs::read_to_string(format!("/proc/{pid}/task/{pid}/children")).unwrap_or_default();
    text.split_ascii_whitespace().filter_map(|pid| pid.parse().ok()).filter_map(Pid::from_raw).collect()
}
