//! A pod without a cluster: a folder with the scripts and with the answers of other nodes.
//!
//! - Real: busybox's shell and programs, files, processes and signals.
//! - Replaced: `rqlited`, `rqlite`, `wget`, `hostname`, `sleep`, `stat` and the function `within`, by the small scripts in `stubs/`. They log their
//!   arguments and answer from files. So a test needs no root, no network and no waiting.
//!
//! The scripts run as copies: paths such as `/tmp/` are moved into the pod's folder, and stubs are called by their path, because some
//! builds of busybox prefer their own programs to those on PATH.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, test_kill_process};
use tempfile::TempDir;

/// The end of each pod's full name, after the headless Service.
const NAMESPACE: &str = "shop.svc.cluster.local";
/// The end of a voter's full name, after the pod's own name.
pub const DOMAIN: &str = "rqdb-headless.shop.svc.cluster.local";

/// The request for a node's Raft configuration.
pub const CONFIGURATION: &str = "status?key=store.raft.latest_configuration";
/// The request for the leader that a node knows.
pub const LEADER: &str = "status?key=store.leader";

/// The request for the stacks of a node's goroutines.
pub const GOROUTINES: &str = "debug/pprof/goroutine?debug=1";
/// A request for the status that has one connection, and waits for the other.
pub const HALFWAY: &[&str] = &["database/sql.(*DB).conn", "v10/db.(*DB).txStatus", "v10/db.(*DB).Stats"];

const STUBS: [(&str, &str); 7] = [
    ("hostname", include_str!("stubs/hostname.sh")),
    ("rqlite", include_str!("stubs/rqlite.sh")),
    ("rqlited", include_str!("stubs/rqlited.sh")),
    ("sleep", include_str!("stubs/sleep.sh")),
    ("stat", include_str!("stubs/stat.sh")),
    ("wget", include_str!("stubs/wget.sh")),
    ("within", include_str!("stubs/within.sh")),
];

/// The other programs that the scripts may use, besides the shell's built-in commands.
const APPLETS: [&str; 23] = [
    "awk", "base64", "head", "busybox", "cat", "chmod", "cp", "date", "du", "find", "grep", "ln", "mkdir", "mkfifo",
    "mv", "rm", "sed", "sh", "sort", "sync", "tail", "tr", "wc",
];

/// The limit for a script. A run takes much less, even on a busy machine.
const DEADLINE: Duration = Duration::from_secs(50);

static PROGRAMS: OnceLock<PathBuf> = OnceLock::new();

/// The folder with the programs of all pods. It is removed when this is dropped.
pub struct Image {
    _folder: TempDir,
}

impl Image {
    pub fn build(busybox: &Path) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let busybox = busybox.canonicalize().unwrap();
        for applet in APPLETS {
            symlink(&busybox, folder.path().join(applet)).unwrap();
        }
        for (name, text) in STUBS {
            let file = folder.path().join(name);
            fs::write(&file, format!("#!{} sh\n{text}", busybox.display())).unwrap();
            fs::set_permissions(&file, fs::Permissions::from_mode(0o755)).unwrap();
        }
        PROGRAMS.set(folder.path().to_owned()).expect("there is one image");
        Self { _folder: folder }
    }

    pub fn programs() -> &'static Path {
        PROGRAMS.get().expect("no test runs without an image")
    }
}

/// Returns the names and texts of the scripts.
pub fn scripts() -> Vec<(String, String)> {
    let chart = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../chart/scripts");
    let folder = std::env::var_os("RQCHART_SCRIPTS").map_or_else(chart, PathBuf::from);
    let files = fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut scripts: Vec<_> = files
        .map(|file| file.unwrap().path())
        .map(|file| (file.file_name().unwrap().to_str().unwrap().to_owned(), fs::read_to_string(&file).unwrap()))
        .collect();
    scripts.sort();
    scripts
}

/// Returns the full name of a pod. Readers have their own headless Service.
pub fn fqdn(name: &str) -> String {
    match name.rsplit_once('-') {
        Some((set, _)) if set.ends_with("-readers") => format!("{name}.{set}-headless.{NAMESPACE}"),
        _ => format!("{name}.{DOMAIN}"),
    }
}

/// Returns the name of the StatefulSet with the voters, for any pod of the cluster.
pub fn voters(name: &str) -> &str {
    let set = name.rsplit_once('-').map_or(name, |(set, _)| set);
    set.strip_suffix("-readers").unwrap_or(set)
}

/// Returns a node's answer to [`CONFIGURATION`]. Members vote, unless they are written as `Nonvoter NAME`.
pub fn configuration(members: &[&str]) -> String {
    let server = |member: &&str| {
        let (suffrage, id) = member.split_once(' ').unwrap_or(("Voter", member));
        format!("{{Suffrage:{suffrage} ID:{id} Address:{}:4002}}", fqdn(id))
    };
    format!("\"[{}]\"", members.iter().map(server).collect::<Vec<_>>().join(" "))
}

/// Returns a node's answer to `/nodes`. Each member has its name, and whether it is reachable.
pub fn nodes(members: &[(&str, bool)], leader: &str) -> String {
    let node = |(id, reachable): &(&str, bool)| {
        let (host, leads) = (fqdn(id), *id == leader);
        format!(
            r#"{{"id":"{id}","api_addr":"http://{host}:4001","addr":"{host}:4002","version":"v10.2.7","voter":true,"reachable":{reachable},"leader":{leads},"time":0.000035623,"time_s":"35.783µs"}}"#
        )
    };
    format!(r#"{{"nodes":[{}]}}"#, members.iter().map(node).collect::<Vec<_>>().join(","))
}

/// Returns a node's answer to [`GOROUTINES`]. Each stack starts with the innermost function.
pub fn goroutines(stacks: &[&[&str]]) -> String {
    let frame = |function: &&str| format!("#\t0x1071874\t{function}+0x414\t/src/a.go:1\n");
    let stack = |stack: &&[&str]| format!("2 @ 0x490b8e 0x46d085\n{}\n", stack.iter().map(frame).collect::<String>());
    format!("goroutine profile: total 32\n{}", stacks.iter().map(stack).collect::<String>())
}

/// Returns how many pods bootstrap the cluster together.
pub fn seeds(voters: u32) -> u32 {
    voters.min(3)
}

/// A pod in which a script can run.
pub struct Pod {
    set: String,
    folder: TempDir,
    variables: Vec<(String, String)>,
}

impl Pod {
    /// Makes a pod with an empty disk. Its cluster has three voters and at most five, and none of them answers.
    pub fn new(name: &str) -> Self {
        let set = voters(name).to_owned();
        let pod = Self { set, folder: tempfile::tempdir().unwrap(), variables: Vec::new() };
        for folder in ["answers", "backups", "data", "scripts", "tmp"] {
            fs::create_dir(pod.path(folder)).unwrap();
        }
        let here = pod.folder.path().to_str().unwrap();
        let programs = Image::programs().to_str().unwrap();
        // The chart has `init.sh` only with `initSql`.
        for (name, text) in scripts().into_iter().filter(|(name, _)| name != "init.sh") {
            let mut text = text.replace("/tmp/", &format!("{here}/tmp/"));
            text = text.replace("/rqlite/file/data", &format!("{here}/data"));
            text = text.replace("/etc/rqlite-", &format!("{here}/etc/rqlite-"));
            text = text.replace(" /etc/hosts)", &format!(" {here}/etc/hosts)"));
            text = text.replace("/proc/uptime", &format!("{here}/uptime"));
            text = text.replace("/sys/fs/cgroup", &format!("{here}/cgroup"));
            text = text.replace("=/backups", &format!("={here}/backups"));
            // They would run on after the test, and use up its rounds. Other tests run them alone.
            text = text.replace("watch_space &", "").replace("watch_start \"$@\" &", "");
            for stubbed in ["hostname ", "sleep ", "stat ", "wget ", "within "] {
                text = text.replace(stubbed, &format!("{programs}/{stubbed}"));
            }
            // How often the script waits for rqlited depends on the machine, so that is no round.
            text = text.replace(&format!("{programs}/sleep 0.3"), "busybox usleep 5000");
            pod.write(&format!("scripts/{name}"), &text);
        }
        pod.write("signal", "TERM");
        pod.write("uptime", "100.25 7.00\n");
        pod.named(&fqdn(name)).cluster(3, 5).rounds(0)
    }

    /// Sets the pod's full name, as a kubelet does for a pod with an IPv6 address and `hostAliases`.
    pub fn named(self, fqdn: &str) -> Self {
        let name = fqdn.split('.').next().unwrap();
        let hosts = format!("127.0.0.1\tlocalhost\nfd00::7\t{fqdn}\t{name}\n\n192.0.2.1\t{name}.example.com\n");
        self.with_text("hostname", name).with_text("etc/hosts", &hosts)
    }

    /// Makes a pod that doesn't belong to the StatefulSet `set`, but has its configuration: of a job or a Deployment.
    pub fn outside(set: &str, name: &str) -> Self {
        Self::new(&format!("{set}-0")).named(&fqdn(name))
    }

    /// Whether a script has moved a file into a folder that only a person deletes.
    pub fn has_set_aside(&self, file: &str) -> bool {
        let mut folders = fs::read_dir(self.folder.path()).unwrap().map(Result::unwrap);
        folders.any(|it| it.file_name().to_string_lossy().starts_with("aside-") && it.path().join(file).exists())
    }

    /// Sets the numbers of voters in `cluster.env`.
    pub fn cluster(self, voters: u32, max_voters: u32) -> Self {
        let numbers = format!("SEEDS={}\nVOTERS={voters}\nMAX_VOTERS={max_voters}\n", seeds(voters));
        let names = format!("SET={}\nHEADLESS=rqdb-headless\n", self.set);
        self.write("scripts/cluster.env", &(numbers + &names));
        self
    }

    /// Adds the pods that never vote to `cluster.env`.
    pub fn readers(self, replicas: u32, readers: u32) -> Self {
        let numbers = self.read("scripts/cluster.env");
        let names = format!("READER_SET={0}-readers\nREADER_HEADLESS={0}-readers-headless\n", self.set);
        self.with_text("scripts/cluster.env", &format!("{numbers}REPLICAS={replicas}\nREADERS={readers}\n{names}"))
    }

    /// Adds a recovery to `cluster.env`.
    pub fn recovery(self, survivor: u32, attempt: &str) -> Self {
        let numbers = self.read("scripts/cluster.env");
        self.with_text("scripts/cluster.env", &format!("{numbers}SURVIVOR={survivor}\nRECOVERY={attempt}\n"))
    }

    /// Adds users and their passwords.
    pub fn with_users(self) -> Self {
        self.with_file("etc/rqlite-auth/users.json")
            .with_text("etc/rqlite-auth/probe-password", "p w")
            .with_text("etc/rqlite-auth/member-password", "$m")
            .with_text("etc/rqlite-auth/backup-password", "b*")
    }

    /// Adds certificates for HTTPS.
    pub fn with_certificates(self) -> Self {
        self.with_file("etc/rqlite-tls/client/tls.crt")
    }

    /// Adds its cluster's data to the disk, with the mark of its release.
    pub fn with_data(self) -> Self {
        let (name, hosts) = (self.read("hostname"), self.read("etc/hosts"));
        let service = hosts.split_once(&format!("{name}.")).unwrap().1.split('.').next().unwrap();
        let set = name.rsplit_once('-').unwrap().0;
        let mark = format!("{set}.{service}.shop\n").replace("-readers", "");
        self.with_text("data/raft.db", "state").with_text("data/rqchart-owner", &mark)
    }

    /// Adds data without a mark, in which rqlited finds this answer to [`CONFIGURATION`].
    pub fn with_unmarked_data(self, configuration: &str) -> Self {
        self.with_text("data/raft.db", "state").with_text("on-disk", configuration)
    }

    /// Sets an environment variable.
    pub fn variable(mut self, name: &str, value: &str) -> Self {
        self.variables.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Sets how often the script may sleep. When it sleeps once more, it gets a signal.
    pub fn rounds(self, rounds: u32) -> Self {
        self.write("rounds", &rounds.to_string());
        self
    }

    /// Sets that signal. The default is TERM.
    pub fn stop_signal(self, signal: &str) -> Self {
        self.write("signal", signal);
        self
    }

    /// Sets a host's answer to a path, from the given number of sleeps on. A path that starts with a dot is a command of rqlite's shell.
    pub fn answers_after(self, round: u32, host: &str, path: &str, text: &str) -> Self {
        let when = if round == 0 { String::new() } else { format!("round/{round}/") };
        let address = if host.contains(':') { host.to_owned() } else { format!("{host}:4001") };
        self.write(&format!("{when}answers/{address}/{path}"), text);
        self
    }

    /// Sets a host's answer to a path. See [`Pod::answers_after`].
    pub fn answers(self, host: &str, path: &str, text: &str) -> Self {
        self.answers_after(0, host, path, text)
    }

    /// Lets another pod answer with these members. Without members it has no data.
    pub fn members(self, name: &str, members: &[&str]) -> Self {
        self.answers(&fqdn(name), CONFIGURATION, &configuration(members))
    }

    /// The same as [`Pod::members`], from the given number of sleeps on.
    pub fn members_after(self, round: u32, name: &str, members: &[&str]) -> Self {
        self.answers_after(round, &fqdn(name), CONFIGURATION, &configuration(members))
    }

    /// Lets another pod answer with this leader. An empty name means that it knows none.
    pub fn leader(self, name: &str, leader: &str) -> Self {
        self.leader_after(0, name, leader)
    }

    /// The same as [`Pod::leader`], from the given number of sleeps on.
    pub fn leader_after(self, round: u32, name: &str, leader: &str) -> Self {
        let address = if leader.is_empty() { String::new() } else { format!("{}:4002", fqdn(leader)) };
        self.answers_after(round, &fqdn(name), LEADER, &format!(r#"{{"addr":"{address}","node_id":"{leader}"}}"#))
    }

    /// Adds an empty file. Its path starts in the pod's folder.
    pub fn with_file(self, name: &str) -> Self {
        self.with_text(name, "")
    }

    /// Adds a file with this text.
    pub fn with_text(self, name: &str, text: &str) -> Self {
        self.write(name, text);
        self
    }

    /// Whether there is such a file.
    pub fn has(&self, name: &str) -> bool {
        self.path(name).exists()
    }

    /// Returns the text of a file, or an empty text if there is none.
    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap_or_default()
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        fs::write(self.path(name), text).unwrap();
    }

    /// Runs a script to its end. It must print nothing on standard error.
    pub fn run(&self, script: &str, arguments: &[&str]) -> Run {
        let run = self.run_with_errors(script, arguments);
        assert_eq!(self.read("err"), "", "standard error of {script}");
        run
    }

    /// Runs a script to its end. Its standard error is in the file `err`.
    pub fn run_with_errors(&self, script: &str, arguments: &[&str]) -> Run {
        let output = |name| Stdio::from(fs::File::create(self.path(name)).unwrap());
        let mut command = Command::new(Image::programs().join("sh"));
        command.arg(self.path("scripts").join(script)).args(arguments).current_dir(self.folder.path());
        command.env_clear().env("PATH", Image::programs()).env("STAGE", self.folder.path());
        if script == "start.sh" && self.read("data/raft.db").is_empty() {
            command.env("PLACEHOLDER", "yes");
        }
        command.envs(self.variables.iter().map(|(name, value)| (name, value)));
        let mut child = command.stdin(Stdio::null()).stdout(output("out")).stderr(output("err")).spawn().unwrap();
        let start = Instant::now();
        let status = loop {
            if let Some(status) = child.try_wait().unwrap() {
                break status;
            }
            if start.elapsed() > DEADLINE {
                child.kill().unwrap();
                panic!("{script} does not end; its log:\n{}", self.read("log"));
            }
            thread::sleep(Duration::from_millis(1));
        };
        let lines = |name| self.read(name).lines().map(str::to_owned).collect();
        Run { status, pid: child.id(), log: lines("log"), out: lines("out") }
    }

    /// Returns how `rqlited`, the `placeholder` or the `isolated` one was started. `None` if it was not.
    pub fn started(&self, role: &str) -> Option<Started> {
        let lines = |name| self.read(&format!("{role}.{name}")).lines().map(str::to_owned).collect::<Vec<_>>();
        self.has(&format!("{role}.args")).then(|| Started {
            pid: self.read(&format!("{role}.pid")).trim().parse().unwrap(),
            arguments: lines("args"),
            environment: lines("env"),
            leftovers: lines("finds"),
        })
    }
}

/// The result of a script.
#[derive(Debug)]
pub struct Run {
    pub status: ExitStatus,
    pub pid: u32,
    /// Its requests, each after its limit in seconds, and its sleeps.
    pub log: Vec<String>,
    /// The lines of its standard output.
    pub out: Vec<String>,
}

impl Run {
    /// Returns the commands that remove members.
    pub fn removals(&self) -> Vec<&str> {
        self.log.iter().filter(|line| line.contains(": .remove ")).map(String::as_str).collect()
    }
}

/// A process that a script started.
#[derive(Debug)]
pub struct Started {
    pub pid: u32,
    pub arguments: Vec<String>,
    pub environment: Vec<String>,
    /// The files of other steps that it found when it started.
    pub leftovers: Vec<String>,
}

impl Started {
    /// Waits until the process has ended. Returns false if it doesn't within ten seconds.
    pub fn has_ended(&self) -> bool {
        let pid = Pid::from_raw(self.pid.try_into().unwrap()).unwrap();
        let is_zombie = || {
            let stat = fs::read_to_string(format!("/proc/{}/stat", self.pid)).unwrap_or_default();
            stat.rsplit(") ").next().is_some_and(|fields| fields.starts_with('Z'))
        };
        (0..10_000).any(|_| {
            thread::sleep(Duration::from_millis(1));
            test_kill_process(pid).is_err() || is_zombie()
        })
    }
}
