//! A git repository with a rendered release, and processes that deploy it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use rqchart_tests::drill::kubernetes::missing_cluster;
use rqchart_tests::programs;
use rqchart_tests::rqlited::{Process, reserve_port};
use tempfile::TempDir;

use crate::documented;

/// The repository in the examples.
const REPOSITORY: &str = "https://git.example.com/databases.git";

/// Serves the folder `git` over HTTP.
const GIT_SCRIPT: &str = "#!/bin/sh\nGIT_PROJECT_ROOT=@/git GIT_HTTP_EXPORT_ALL=1 exec git http-backend\n";

/// Both tools deploy to the same namespace.
static NAMESPACE: Mutex<()> = Mutex::new(());

/// A folder with a git repository that is served on loopback. It contains the rendered manifests in
/// `deploy/rqdb.yaml`, and an `RqliteCluster` in `rqdb/rqdb.yaml`.
pub(super) struct Site {
    folder: TempDir,
    url: String,
    _server: Process,
    _namespace: MutexGuard<'static, ()>,
}

impl Site {
    /// Renders the release `rqdb` for the namespace `db`, with more flags, and commits it.
    pub(super) fn new(busybox: &Path, flags: &[&str]) -> Self {
        let namespace = NAMESPACE.lock().unwrap_or_else(PoisonError::into_inner);
        let folder = TempDir::new().unwrap();
        let path = folder.path();
        for part in ["git/databases/deploy", "web/cgi-bin"] {
            fs::create_dir_all(path.join(part)).unwrap();
        }
        fs::write(
            path.join("git/databases/deploy/rqdb.yaml"),
            documented::template(path, &[&["rqdb", "-n", "db"], flags].concat()),
        )
        .unwrap();
        documented::write(&path.join("git/databases/rqdb"), &documented::files(documented::PAGE)[..1]);
        fs::write(path.join("web/cgi-bin/git"), GIT_SCRIPT.replace('@', &path.display().to_string())).unwrap();
        let address = reserve_port();
        let server = Command::new(busybox)
            .args(["httpd", "-f", "-p", &address.to_string(), "-h"])
            .arg(path.join("web"))
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let url = format!("http://{address}/cgi-bin/git/databases/.git");
        let site = Self { folder, url, _server: Process(server), _namespace: namespace };
        site.shell("kubectl delete namespace db --ignore-not-found && kubectl create namespace db");
        site.shell(
            "chmod +x web/cgi-bin/git && cd git/databases && git init --quiet --initial-branch main && git add . && \
             git -c user.name=test -c user.email=test@example.com commit --quiet --message first",
        );
        site
    }

    /// Returns the folder, where each process has its files.
    pub(super) fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Starts a program that ends with the returned value. `arguments` are quoted as in a shell. Its log is printed if the test
    /// fails.
    pub(super) fn start(&self, program: &Path, name: &str, arguments: &str, variables: &[(&str, &str)]) -> Process {
        let log = fs::File::create(self.folder().join(format!("{name}.log"))).unwrap();
        let mut command = Command::new("sh");
        command.args(["-c", &format!("exec {} {arguments}", program.display())]).current_dir(self.folder());
        command.envs(variables.iter().copied());
        Process(command.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap())
    }

    /// Applies a file of the folder `examples`, with the address of this repository.
    pub(super) fn apply_example(&self, name: &str) {
        self.apply_from_repository(&fs::read_to_string(Path::new("../examples").join(name)).unwrap());
    }

    /// Applies objects, with the address of this repository.
    pub(super) fn apply_from_repository(&self, objects: &str) {
        assert!(objects.contains(REPOSITORY), "{objects}");
        self.apply(&objects.replace(REPOSITORY, &self.url));
    }

    pub(super) fn apply(&self, objects: &str) {
        fs::write(self.folder().join("objects.yaml"), objects).unwrap();
        self.shell("kubectl apply -f objects.yaml");
    }

    /// Runs a command line in the folder, and returns its output. Prints the logs if it fails.
    #[track_caller]
    pub(super) fn shell(&self, line: &str) -> String {
        let output = Command::new("sh").args(["-c", line]).current_dir(self.folder.path()).output().unwrap();
        if !output.status.success() {
            for entry in fs::read_dir(self.folder.path()).unwrap().flatten() {
                if entry.path().extension().is_some_and(|extension| extension == "log") {
                    let log = fs::read_to_string(entry.path()).unwrap_or_default();
                    let lines: Vec<_> = log.lines().collect();
                    eprintln!("{}:\n{}", entry.path().display(), lines[lines.len().saturating_sub(20)..].join("\n"));
                }
            }
            panic!("{line}\n{}", String::from_utf8_lossy(&output.stderr));
        }
        String::from_utf8(output.stdout).unwrap()
    }
}

/// Returns a controller's program, if there is a cluster with its CRD.
pub(super) fn controller(variable: &str, name: &str, crd: &str) -> Result<PathBuf, String> {
    missing_cluster().map_or(Ok(()), Err)?;
    let program = programs::find(variable, name)?;
    let found = Command::new("kubectl").args(["get", "crd", crd]).output().is_ok_and(|output| output.status.success());
    if found { Ok(program) } else { Err(format!("the cluster has no CRD {crd}")) }
}

#[test]
fn docs_show_the_examples() {
    for name in ["argocd.yaml", "flux.yaml"] {
        let example = fs::read_to_string(Path::new("../examples").join(name)).unwrap();
        let block = format!("```yaml\n# examples/{name}\n{example}```\n");
        assert!(include_str!("../../../docs/gitops.md").contains(&block), "{name}");
    }
}
