//! Runs command lines for the release `rqdb`, with the same calls of the library as the CLI.

use std::collections::BTreeMap;
use std::fs;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};
use std::time::Duration;

use rqchart::values::Layer;
use rqchart::{Application, Renderer, Target};
use rqchart_live::internal::FirstCopy;
use rqchart_live::{ApplyOptions, Change, Cluster, Desired, Options, Problem, Progress, Proposal, Release, Source};
use rqchart_tests::proxy::MockCluster;
use tempfile::TempDir;

use crate::server::Server;
use crate::workloads;

/// The backup in the store at the start.
pub const BACKUP: &str = "rqdb-20200101T000000Z.sqlite";
/// With so little memory, a database of 600 kB is too large for the Raft log.
pub const SMALL_MEMORY: &str = "--set resources.limits.memory=16Mi,resources.requests.memory=16Mi";
const VALUES: &str =
    "backup.scheduled.schedule=@yearly,backup.scheduled.volume.existingClaim=backups,auth.openTo=namespace";

/// The output of a command that has failed.
pub struct Failure(pub String);

impl From<rqchart_live::Error> for Failure {
    fn from(error: rqchart_live::Error) -> Self {
        Self(error.to_string())
    }
}

/// Returns a SQLite file. Its only table has a name and a row of some bytes, unless the name is empty.
pub fn database(table: &str, bytes: u32) -> Vec<u8> {
    let file = tempfile::NamedTempFile::new().unwrap();
    let sql = format!("CREATE TABLE {table} AS SELECT zeroblob({bytes}) AS content");
    let sql = format!("PRAGMA synchronous = OFF; {}", if table.is_empty() { "PRAGMA user_version = 1" } else { &sql });
    rusqlite::Connection::open(&file).unwrap().execute_batch(&sql).unwrap();
    fs::read(file).unwrap()
}

/// Returns a namespace with one backup of some size on a volume, and without a release.
pub fn namespace(bytes: u32) -> Arc<Server> {
    let mut pods = MockCluster::default();
    pods.first_database = database("", 0);
    pods.store.insert(BACKUP.to_owned(), database("stored", bytes));
    let server = Server::new(pods);
    let spec = serde_json::json!({ "volumeName": "backups", "resources": { "requests": { "storage": "1Gi" } } });
    server.create(crate::server::CLAIMS, serde_json::json!({ "metadata": { "name": "backups" }, "spec": spec }));
    server
}

pub fn block_on<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap().block_on(work)
}

/// Returns when a run on a server has waited for the application for a second.
pub async fn during_wait(server: &Server) {
    let waits =
        || server.get("leases", "rqchart.rqdb").is_some_and(|it| it.to_string().contains(r#"onlyWaits\":true"#));
    while !waits() {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    tokio::time::sleep(Duration::from_secs(1)).await;
}

/// Returns the last rollback that a message advises, as a line for [`Person::run`].
pub fn advised_rollback(message: &str) -> Option<String> {
    let (_, rest) = message.rsplit_once(": rqchart rollback rqdb -n default")?;
    Some(format!("rollback{}", rest.lines().next().unwrap_or_default()))
}

/// Runs a test in a [`namespace`] with small backups.
pub fn in_namespace(test: impl AsyncFnOnce(&Server, &Person)) {
    let (server, folder) = (namespace(1), folder(&database("file", 1)));
    block_on(async { Box::pin(test(&server, &Person::new(&server, &folder, |_| {}))).await });
}

pub struct Person {
    pub cluster: Cluster,
    server: Arc<Server>,
    folder: PathBuf,
    /// The warnings in the progress of the last change.
    warnings: Arc<Mutex<Vec<String>>>,
}

/// Returns a folder with the backup `file.sqlite`.
pub fn folder(backup: &[u8]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("file.sqlite"), backup).unwrap();
    folder
}

impl Person {
    /// `listener` gets the steps of the progress. Call this in a runtime.
    pub fn new(server: &Arc<Server>, folder: &TempDir, listener: impl Fn(&str) + Send + Sync + 'static) -> Self {
        let warnings = Arc::<Mutex<Vec<_>>>::default();
        let printed = Arc::clone(&warnings);
        let mut options = Options::default().with_progress(move |progress| {
            if let Progress::Step(text) = progress {
                let text = text.to_string();
                assert_eq!(progress.is_warning(), text.trim_start().starts_with("warning: "), "{text}");
                listener(&text);
                printed.lock().unwrap().extend(progress.is_warning().then_some(text));
            }
        });
        options.timeout = Duration::from_secs(10);
        Self {
            cluster: Cluster::from_client(server.client(), options).unwrap(),
            server: Arc::clone(server),
            folder: folder.path().to_owned(),
            warnings,
        }
    }

    /// Returns the release for restores and recoveries that may take a risk.
    pub async fn release_allowing(&self, id: &str) -> Release {
        let mut options = Options::default();
        (options.timeout, options.allow) = (Duration::from_secs(10), vec![id.to_owned()]);
        Cluster::from_client(self.server.client(), options).unwrap().release(None).await.unwrap()
    }

    /// Runs a line such as `apply --set replicas=1`. Each `apply` has the values for scheduled backups.
    pub async fn run(&self, line: &str) -> Result<(), Failure> {
        let cluster = &self.cluster;
        let copy = argument(line, "--from-copy");
        match line.split(' ').next().unwrap() {
            "apply" => {
                let desired =
                    if line.contains("--run-hooks") { desired(line).with_upgrade_hooks() } else { desired(line) };
                let mut first = None;
                if let Some(name) = copy {
                    first = Some(
                        Box::pin(cluster.download_first_copy(&desired, (name != "latest").then_some(name))).await?,
                    );
                }
                Box::pin(self.change(&desired, self.options(line), first)).await
            }
            "rollback" => {
                let number = line.split(' ').find_map(|word| word.parse().ok());
                let desired = if line.contains("--application") {
                    Box::pin(cluster.earlier_application("rqdb", number)).await?
                } else {
                    Box::pin(cluster.earlier_state("rqdb", number)).await?
                };
                Box::pin(self.change(&desired, self.options(line), None)).await
            }
            "restore" => {
                let file =
                    self.folder.join(argument(line, "--from").unwrap_or_default().replace("FILE", "file.sqlite"));
                let source = match copy {
                    Some("latest") => Source::LatestScheduled,
                    Some(name) => Source::Scheduled(name),
                    None => Source::File(&file),
                };
                let release = cluster.release(Some("rqdb")).await?;
                let restore = Box::pin(release.prepare_restore(source)).await?;
                let saved = tempfile::tempdir_in(&self.folder).unwrap();
                Ok(Box::pin(release.restore(&restore, &saved.path().join("saved.sqlite"))).await.map(drop)?)
            }
            "delete" => {
                let with_volumes = line.contains("--delete-volumes");
                let deletion = if line.contains("--no-hooks") {
                    Box::pin(cluster.prepare_delete_without_hooks("rqdb", with_volumes)).await?
                } else {
                    Box::pin(cluster.prepare_delete("rqdb", with_volumes)).await?
                };
                Ok(cluster.delete(&deletion).await?)
            }
            "recover" => {
                let release = cluster.release(Some("rqdb")).await?;
                let recovery = Box::pin(release.prepare_recovery(None)).await?;
                let saved = tempfile::tempdir_in(&self.folder).unwrap();
                Ok(Box::pin(release.recover(&recovery, &saved.path().join("saved.sqlite"))).await.map(drop)?)
            }
            "history" => Ok(cluster.history("rqdb").await.map(drop)?),
            _ => panic!("unknown command: {line}"),
        }
    }

    /// Runs a line that must succeed.
    pub async fn ok(&self, line: &str) {
        Box::pin(self.run(line)).await.unwrap_or_else(|Failure(message)| panic!("{line}: {message}"));
    }

    /// Runs a line that must fail with a text, and returns its output.
    pub async fn fails(&self, line: &str, text: &str) -> String {
        let Failure(message) = Box::pin(self.run(line)).await.expect_err(line);
        assert!(message.contains(text), "{line}: {message}");
        message
    }

    pub async fn problems(&self) -> Vec<Problem> {
        Box::pin(self.cluster.release(Some("rqdb")).await.unwrap().status()).await.unwrap().problems
    }

    pub fn take_warnings(&self) -> String {
        std::mem::take(&mut *self.warnings.lock().unwrap()).join("\n")
    }

    /// Does what the CLI does after Ctrl-C. Returns what it says about the application.
    pub async fn clean_up(&self) -> String {
        let mut message = String::new();
        for release in self.cluster.locked_releases() {
            message.extend(Box::pin(self.cluster.end_interrupted_wait(&release)).await.unwrap());
            self.cluster.unlock(&release).await.unwrap();
        }
        self.cluster.delete_temporary_objects().await.unwrap();
        message
    }

    pub fn options(&self, line: &str) -> ApplyOptions {
        let mut options = ApplyOptions::default();
        options.allow = arguments(line, "--allow").map(str::to_owned).collect();
        options.accept_stranded_pods = true;
        options.take_over = line.contains("--take-over");
        [options.wait, options.atomic, options.no_hooks, options.back_up_before_hooks] =
            ["--wait", "--atomic", "--no-hooks", "--backup-dir"].map(|flag| line.contains(flag));
        options.wait_for_jobs = line.contains("--wait-for-jobs");
        options.backup_folder.clone_from(&self.folder);
        options
    }

    async fn change(&self, desired: &Desired, options: ApplyOptions, copy: Option<FirstCopy>) -> Result<(), Failure> {
        let options = copy.into_iter().fold(options, ApplyOptions::with_first_copy);
        let ask = async |proposal| match proposal {
            Proposal::Apply(change) => check(&change).map_or_else(ControlFlow::Break, ControlFlow::Continue),
            _ => ControlFlow::Continue(()),
        };
        self.warnings.lock().unwrap().clear();
        match self.cluster.deploy_with(desired, &options, ask).await {
            Ok(answer) => answer.break_value().map_or(Ok(()), Err),
            Err(error) => {
                Err(Failure(format!("{error}\n{}", self.warnings.lock().unwrap().join("\n")).trim_end().to_owned()))
            }
        }
    }
}

fn check(change: &Change) -> Result<(), Failure> {
    let describe = |it: &rqchart_live::Obstacle| {
        if it.can_be_allowed { format!("{it}\nto go on anyway, add --allow {}", it.id) } else { it.to_string() }
    };
    let lines: Vec<_> = change.obstacles.iter().map(describe).collect();
    if lines.is_empty() { Ok(()) } else { Err(Failure(lines.join("\n"))) }
}

/// Renders the values of a line, each set of them once. `--app VERSION` adds an application, which `--new-selector`
/// changes. `--object JSON` adds one object. With `--piped`, these objects come as manifests.
pub fn desired(line: &str) -> Desired {
    static RENDERED: LazyLock<Mutex<BTreeMap<String, Desired>>> = LazyLock::new(Mutex::default);
    let flags: Vec<_> = [VALUES].into_iter().chain(arguments(line, "--set")).collect();
    let mut application = argument(line, "--app").map_or_default(workloads::objects);
    if line.contains("--new-selector") {
        workloads::change_selector(&mut application);
    }
    let application = application.iter().map(ToString::to_string);
    let objects = application.chain(arguments(line, "--object").map(str::to_owned)).collect::<Vec<_>>().join(",");
    let is_piped = line.contains("--piped");
    let extra = (!objects.is_empty() && !is_piped).then(|| format!("extraObjects=[{objects}]"));
    let list = format!(r#"{{"apiVersion": "v1", "kind": "List", "items": [{objects}]}}"#);
    let manifests = if is_piped { Application::new("<stdin>", &list) } else { Application::default() };
    let render = || {
        let layers: Vec<_> =
            flags.iter().map(|flag| Layer::Set(flag)).chain(extra.as_deref().map(Layer::SetJson)).collect();
        let renderer = if line.contains("--chart") { Renderer::new(chart()).unwrap() } else { Renderer::built_in() };
        Desired::render_with(&renderer, &Target::new("rqdb", "default"), &layers, &manifests).unwrap()
    };
    RENDERED
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .entry(format!("{flags:?} {objects} {is_piped} {}", line.contains("--chart")))
        .or_insert_with(render)
        .clone()
}

/// Returns the chart of the flag `--chart`, which reads a file. Recorded revisions contain it.
pub fn chart() -> rqchart::Chart {
    let template = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: page\n  namespace: default\n  \
                    labels: {{ chart.labels | yaml(indent=4) }}\ndata:\n  text: {{ file(path=\"page.txt\") | yaml }}\n";
    let files = [
        ("Chart.yaml", "{name: shop, version: 1.0.0, extends: rqlite}"),
        ("values.yaml", "replicas: 1"),
        ("files/page.txt", "Welcome"),
        ("templates/page.yaml.tera", template),
    ];
    rqchart::Chart::from_files(files.map(|(path, text)| (path.to_owned(), text.to_owned()))).unwrap()
}

fn arguments<'a>(line: &'a str, flag: &'a str) -> impl Iterator<Item = &'a str> {
    line.split(' ').zip(line.split(' ').skip(1)).filter(move |(word, _)| *word == flag).map(|(_, value)| value)
}

pub fn argument<'a>(line: &'a str, flag: &'a str) -> Option<&'a str> {
    arguments(line, flag).next()
}
