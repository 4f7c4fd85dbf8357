//! Tests `upload.sh` with a real rclone and S3 server, and with the variables of the rendered container.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use rqchart::Chart;
use rqchart_tests::programs;
use rqchart_tests::rendered::{object, render};
use rqchart_tests::rqlited::Process;
use rqchart_tests::skip::{or_skip, skip};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::relay::{Network, Relay};
use super::{Job, start, start_leader, store, text};

/// The programs that `upload.sh` uses, besides rclone.
const APPLETS: [&str; 15] =
    ["awk", "busybox", "cmp", "cut", "grep", "gunzip", "gzip", "od", "sed", "sh", "sort", "stat", "tail", "tee", "tr"];

/// Copies that earlier jobs uploaded.
pub(crate) const OLD: [&str; 3] = [
    "rqdb.default-20250101T000000Z.sqlite.gz",
    "rqdb.default-20250102T000000Z.sqlite.gz",
    "rqdb.default-20250103T000000Z.sqlite.gz",
];
/// Objects that `upload.sh` must never count or delete: those of other releases, and of users.
const OTHERS: [&str; 6] = [
    "notes",
    "rqdb-2.default-20250101T000000Z.sqlite.gz",
    "rqdb.default-20250101T000000Z.sqlite.gz.keep",
    "rqdb.default-mine.sqlite.gz",
    "rqdb.shop-20250101T000000Z.sqlite.gz",
    "rqdb_default-20250101T000000Z.sqlite.gz",
];

/// The container that uploads copies, with a bucket.
pub(crate) struct Uploader {
    folder: TempDir,
    rclone: PathBuf,
    pub(crate) variables: Vec<(String, String)>,
    endpoint: String,
    _server: Option<Process>,
}

impl Uploader {
    /// Returns `None`, and skips the test, if a program is missing.
    fn new() -> Option<Self> {
        let (server, address) = store::start()?;
        Some(Self { _server: Some(server), ..Self::for_store(format!("http://{address}"))? })
    }

    /// The same, for a store that runs already.
    pub(crate) fn for_store(endpoint: String) -> Option<Self> {
        let uploader = Self::for_values(&values(&endpoint))?;
        Some(Self { endpoint, ..uploader })
    }

    /// The same, for any store.
    pub(crate) fn for_values(values: &Value) -> Option<Self> {
        let busybox = or_skip(programs::busybox())?.canonicalize().unwrap();
        let rclone = or_skip(programs::find("RCLONE", "rclone"))?.canonicalize().unwrap();
        let folder = TempDir::new().unwrap();
        fs::create_dir(folder.path().join("bin")).unwrap();
        for applet in APPLETS {
            symlink(&busybox, folder.path().join("bin").join(applet)).unwrap();
        }
        let uploader = Self { folder, rclone, variables: variables(values), endpoint: String::new(), _server: None };
        uploader.wrap_rclone("");
        Some(uploader)
    }

    /// Lets rclone run these lines of a shell script first.
    pub(crate) fn wrap_rclone(&self, lines: &str) {
        let program = self.folder.path().join("bin/rclone");
        let text = format!("#!/bin/sh\n{lines}\nexec {} \"$@\"\n", self.rclone.display());
        fs::write(&program, text).unwrap();
        fs::set_permissions(program, fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn command(&self, program: &Path) -> Command {
        let mut command = Command::new(program);
        command.env_clear().env("PATH", self.folder.path().join("bin")).stdin(Stdio::null());
        command.envs(self.variables.iter().map(|(name, value)| (name, value)));
        command.envs([
            ("RCLONE_RETRIES", "1"),
            ("RCLONE_LOW_LEVEL_RETRIES", "1"),
            ("AWS_EC2_METADATA_DISABLED", "true"),
        ]);
        command
    }

    /// Runs rclone with these arguments. `FOLDER` in them is the folder of the copies.
    fn rclone(&self, arguments: &[&str]) -> String {
        let folder = &self.variables.iter().find(|(name, _)| name == "FOLDER").unwrap().1;
        let arguments = arguments.iter().map(|argument| argument.replace("FOLDER", folder));
        let mut command = self.command(&self.rclone);
        command.envs([("RCLONE_CONFIG", "/dev/null"), ("RCLONE_S3_NO_CHECK_BUCKET", "true")]); // as the script
        let output = command.args(arguments).output().unwrap();
        assert!(output.status.success(), "{}", text(&output));
        String::from_utf8(output.stdout).unwrap()
    }

    /// Puts objects into the folder. Their content doesn't matter.
    pub(crate) fn add(&self, names: &[&str]) {
        let file = self.folder.path().join("file");
        fs::write(&file, "rows").unwrap();
        for name in names {
            self.rclone(&["copyto", file.to_str().unwrap(), &format!("FOLDER/{name}")]);
        }
    }

    /// Returns the names of all objects in the folder, except the record of `rotate.sh`.
    pub(crate) fn names(&self) -> Vec<String> {
        self.rclone(&["lsf", "--exclude=*.rqchart-record", "FOLDER"]).lines().map(str::to_owned).collect()
    }

    /// Uploads the copy in a folder, and keeps this many.
    pub(crate) fn run(&self, backups: &Path, keep: u32) -> Output {
        self.script(backups, keep).output().unwrap()
    }

    pub(crate) fn script(&self, backups: &Path, keep: u32) -> Command {
        let here = self.folder.path();
        let chart = Chart::embedded();
        for (name, text) in chart.scripts() {
            let text = text.replace("/backups", backups.to_str().unwrap());
            let text = text.replace("/etc/rqlite-remote", here.join("secret").to_str().unwrap());
            let text = text.replace("/dev/termination-log", here.join("message").to_str().unwrap());
            fs::write(here.join(name), text).unwrap();
        }
        fs::write(here.join("message"), "").unwrap();
        let mut command = self.command(&here.join("bin/sh"));
        command.arg(here.join("upload.sh")).env("KEEP", keep.to_string());
        command
    }

    /// Returns what the last run has written into the status of its pod.
    pub(crate) fn termination_message(&self) -> String {
        fs::read_to_string(self.folder.path().join("message")).unwrap()
    }

    /// Returns the copies that `backup --list` and `restore` see after a run.
    pub(crate) fn listed(&self) -> Vec<String> {
        let mut command = self.command(&self.folder.path().join("bin/sh"));
        command.args(["-c", include_str!("../../../crates/live/src/observe/scheduled/copies.sh")]);
        let output = command.arg(self.folder.path().join("x")).arg("list").output().unwrap();
        assert!(output.status.success(), "{}", text(&output));
        let lines = String::from_utf8(output.stdout).unwrap();
        let mut names: Vec<_> = lines.lines().filter_map(|line| Some(line.split_once(';')?.1.to_owned())).collect();
        names.sort();
        names
    }

    pub(crate) fn set(&mut self, variable: &str, value: &str) {
        self.variables.push((variable.to_owned(), value.to_owned()));
    }

    /// Replaces the keys of the remote's Secret.
    pub(crate) fn set_secret(&self, keys: &[(&str, &str)]) {
        let folder = self.folder.path().join("secret");
        _ = fs::remove_dir_all(&folder);
        fs::create_dir(&folder).unwrap();
        for (key, content) in keys {
            fs::write(folder.join(key), content).unwrap();
        }
    }
}

/// Returns the values of a nightly backup in this store.
fn values(endpoint: &str) -> Value {
    json!({ "backup": { "scheduled": { "schedule": "0 2 * * *", "s3": {
        "bucket": "backups", "folder": "a folder/of \"mine\"", "endpoint": endpoint,
        "forcePathStyle": true, "credentialsSecret": { "name": "s3" },
    } } } })
}

/// Returns the variables of the rendered container, as a kubelet sets them.
fn variables(values: &Value) -> Vec<(String, String)> {
    let job = object(&render(values), "CronJob", "rqdb-backup");
    let container = &job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"][0];
    let value = |variable: &Value| match variable["value"].as_str() {
        Some(value) => value.replace("$(NAMESPACE)", "default"),
        None if variable["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.namespace" => "default".to_owned(),
        None if variable["name"] == "JOB" => "rqdb-backup-29455320".to_owned(), // as the CronJob names it
        None => format!("se/cr+et$HOME={}", variable["valueFrom"]["secretKeyRef"]["key"].as_str().unwrap()),
    };
    let variables = container["env"].as_array().unwrap().iter();
    variables.map(|variable| (variable["name"].as_str().unwrap().to_owned(), value(variable))).collect()
}

/// Makes a folder with a copy. It isn't a database, but looks like one with many tables: its first page has no entries, and
/// only points to another page.
fn copy() -> TempDir {
    let folder = TempDir::new().unwrap();
    let mut text = [0; 4096];
    text[100] = 5;
    fs::write(folder.path().join("rqdb-20260102T020000Z.sqlite"), text).unwrap();
    folder
}

/// The name of that copy in the bucket.
const NEW: &str = "rqdb.default-20260102T020000Z.sqlite.gz";

#[test]
fn a_new_copy_replaces_the_oldest_in_the_bucket() {
    let Some(uploader) = Uploader::new() else { return };
    let copy = copy();
    let output = uploader.run(copy.path(), 2);
    assert!(output.status.success(), "{}", text(&output));
    assert_eq!(uploader.names(), [NEW]);
    uploader.rclone(&["deletefile", &format!("FOLDER/{NEW}")]);

    uploader.add(&OLD);
    uploader.add(&OTHERS);
    uploader.add(&["rqdb.default-29990101T000000Z.sqlite.gz"]); // a copy from the future counts as the oldest
    let output = uploader.run(copy.path(), 2);
    assert!(output.status.success(), "{}", text(&output));
    let mut left: Vec<_> = OTHERS.into_iter().chain([OLD[2], NEW]).collect();
    left.sort_unstable();
    assert_eq!(uploader.names(), left, "{}", text(&output));
    assert!(!text(&output).contains("se/cr+et"), "{}", text(&output));
}

#[test]
fn copies_of_an_earlier_release_stay_in_the_bucket() {
    let Some(uploader) = Uploader::new() else { return };
    let mark = format!("{}.rqchart-keep", OLD[1]);
    uploader.add(&OLD);
    uploader.add(&[&mark]);
    let output = uploader.run(copy().path(), 1);
    assert!(output.status.success(), "{}", text(&output));
    assert_eq!(uploader.names(), [OLD[0], OLD[1], &mark, NEW], "{}", text(&output));
}

#[test]
fn keys_that_are_limited_to_the_folder_are_enough() {
    let Some((_server, address)) = store::start() else { return };
    let relay = Relay::start(address);
    let Some(mut uploader) = Uploader::for_store(format!("http://{}", relay.address)) else { return };
    if uploader.rclone(&["version"]).trim_start_matches("rclone v") < "1.72" {
        return skip("rclone is older than 1.72, and asks stores differently; set $RCLONE");
    }
    uploader.variables.insert(0, ("FOLDER".to_owned(), ":s3:backups/mine".to_owned()));
    uploader.variables.retain(|(name, value)| name != "FOLDER" || value.ends_with("/mine"));
    uploader.add(&OLD);
    relay.set(Network::OnlyFolder("mine"));
    let output = uploader.run(copy().path(), 1);
    assert!(output.status.success(), "{}", text(&output));
    relay.set(Network::Good);
    assert_eq!(uploader.names(), [NEW]);
}

#[test]
fn a_line_break_after_a_key_is_removed() {
    let Some(mut uploader) = Uploader::new() else { return };
    let keys = [("RCLONE_S3_ACCESS_KEY_ID", "id\n"), ("RCLONE_S3_SECRET_ACCESS_KEY", "-e key\r\n")];
    uploader.variables.extend(keys.map(|(name, value)| (name.to_owned(), value.to_owned())));
    uploader.wrap_rclone(r#"[ "$RCLONE_S3_ACCESS_KEY_ID/$RCLONE_S3_SECRET_ACCESS_KEY" = 'id/-e key' ] || exit 1"#);
    let output = uploader.run(copy().path(), 1);
    assert!(output.status.success(), "{}", text(&output));
}

#[test]
fn earlier_copies_stay_in_the_bucket_if_a_step_fails() {
    let Some(uploader) = Uploader::new() else { return };
    let copy = copy();
    uploader.add(&OLD);
    for (failing, message) in [
        ("[ $1 != lsf ] || exit 1", "cannot list the store"),
        ("[ $1 != copyto ] || exit 1", "cannot upload"),
        ("[ $1 != cat ] || exit 1", "cannot read"),
        ("[ $1 != cat ] || { echo other | gzip; exit; }", "cannot read"),
    ] {
        uploader.wrap_rclone(failing);
        let output = uploader.run(copy.path(), 1);
        assert!(!output.status.success() && text(&output).contains(message), "{}", text(&output));
        assert_eq!(uploader.names(), OLD, "{failing}");
    }
    uploader.wrap_rclone("[ $1 != deletefile ] || exit 1");
    let output = uploader.run(copy.path(), 1);
    assert!(!output.status.success() && text(&output).contains("is safe"), "{}", text(&output));
    // Keys that may not delete still add copies that count.
    assert_eq!(uploader.listed(), [OLD[0], OLD[1], OLD[2], NEW]);
    uploader.wrap_rclone("");
    fs::rename(copy.path().join("rqdb-20260102T020000Z.sqlite"), copy.path().join("rqdb-20260103T020000Z.sqlite"))
        .unwrap();
    assert!(uploader.run(copy.path(), 1).status.success());
    assert_eq!(uploader.names(), [NEW.replace("0102", "0103")]);
}

#[test]
fn a_new_cluster_starts_with_a_nightly_copy() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let Some(uploader) = Uploader::new() else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)");
    node.execute("INSERT INTO t(id) VALUES(1),(2),(3)");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    let output = job.run(1);
    assert!(output.status.success(), "{}", text(&output));
    let output = uploader.run(&job.path("backups"), 1);
    assert!(output.status.success(), "{}", text(&output));
    let names = uploader.names();
    assert_eq!(names.len(), 1);

    let mut location = values(&uploader.endpoint)["backup"]["scheduled"]["s3"].take();
    let folder = location.as_object_mut().unwrap().remove("folder").unwrap();
    location["path"] = format!("{}/{}", folder.as_str().unwrap(), names[0]).into();
    let manifests = render(&json!({ "restore": { "s3": location } }));
    let files = [json!({ "stringData": object(&manifests, "ConfigMap", "rqdb-backup")["data"] })];
    let keys = [("RQCHART_RESTORE_ACCESS_KEY_ID", "id"), ("RQCHART_RESTORE_SECRET_ACCESS_KEY", "key")];
    let restored = start(&files, &["-auto-restore=@/restore.json"], &keys);
    assert_eq!(restored.count_rows(), Some(3), "{}", restored.log());

    // A cluster that has lost everything must not replace that copy.
    node.execute("DROP TABLE t");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    assert!(job.run(1).status.success());
    let output = uploader.run(&job.path("backups"), 1);
    assert!(!output.status.success() && text(&output).contains("no table"), "{}", text(&output));
    assert_eq!(uploader.names(), names);
}
