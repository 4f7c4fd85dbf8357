//! Tests backups with a real rqlited: `cargo test --workspace --test tools backup::`.
//!
//! - `backup.sh` keeps only copies that can be restored.
//! - `upload.sh` keeps the newest copies in a bucket ([`upload`]).
//! - Only a whole copy counts, and no Secret reaches a log ([`remotes`]).
//! - A new cluster starts with the data that another one uploaded to S3.
//! - A new cluster keeps an upload that it didn't start from ([`old_upload`]).
//! - A disk from another release calls no address on it ([`owner`]).
//! - Errors of the SQL for the first start show no secret ([`init`]).
//! - Stores that refuse, are slow or lose the connection cost no earlier backup ([`faults`]).
//!
//! Needs `rqlited` with `rqlite` beside it (`$RQLITED`) and busybox; for uploads also `rclone` and an S3 server
//! (`$S3_SERVER`, or `moto_server`).

#![expect(clippy::disallowed_methods, reason = "the tests read and write files")]

mod certificate;
mod faults;
mod gcs;
mod init;
mod old_upload;
mod owner;
mod relay;
mod remotes;
mod restore;
mod seaweed;
mod store;
mod upload;

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::thread::{self, sleep};
use std::time::Duration;

use rqchart::Chart;
use rqchart_tests::drill::http::Client;
use rqchart_tests::programs;
use rqchart_tests::rendered::{object, render};
use rqchart_tests::rqlited::{Rqlited, reserve_port, wait};
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};
use tempfile::TempDir;

/// The programs that `backup.sh` uses, besides those of rqlite.
const APPLETS: [&str; 19] = [
    "awk", "busybox", "cat", "chmod", "cmp", "date", "grep", "md5sum", "mv", "rm", "sed", "sh", "sleep", "sort",
    "stat", "sync", "tail", "timeout", "wget",
];

/// Starts one rqlited, which leads.
fn start_leader() -> Rqlited {
    start(&[], &["-node-id=rqdb-0"], &[])
}

fn start(secrets: &[Value], options: &[&str], variables: &[(&str, &str)]) -> Rqlited {
    let rqlited = Rqlited::start_with(secrets, options, variables).expect("rqlited was found before");
    rqlited.wait_ready(&Client::PLAIN);
    rqlited
}

/// The pod of a backup job: a folder with the scripts, which find the only pod of the cluster at `pod`.
struct Job {
    folder: TempDir,
    pod: SocketAddr,
}

impl Job {
    /// Returns `None`, and skips the test, if busybox is missing.
    fn new(rqlited: &Path, pod: SocketAddr) -> Option<Self> {
        let busybox = or_skip(programs::busybox())?;
        let job = Self { folder: TempDir::new().unwrap(), pod };
        for folder in ["backups", "bin", "scripts", "tmp"] {
            fs::create_dir(job.path(folder)).unwrap();
        }
        for applet in APPLETS {
            symlink(busybox.canonicalize().unwrap(), job.path("bin").join(applet)).unwrap();
        }
        for name in ["rqlited", "rqlite"] {
            symlink(rqlited.canonicalize().unwrap().with_file_name(name), job.path("bin").join(name)).unwrap();
        }
        Some(job)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Puts files on the volume. Their content doesn't matter.
    fn add_files(&self, names: &[&str]) {
        for name in names {
            fs::write(self.path("backups").join(name), name).unwrap();
        }
    }

    /// Runs `backup.sh`, which keeps this many copies.
    fn run(&self, keep: u32) -> Output {
        self.run_with(keep, &[])
    }

    fn run_with(&self, keep: u32, arguments: &[&str]) -> Output {
        let here = self.folder.path().display();
        let (http, raft) = (reserve_port(), reserve_port());
        // A release without a store has no `upload.sh`.
        for (path, text) in Chart::embedded().scripts().filter(|(path, _)| *path != "upload.sh") {
            let text = text
                .replace("/tmp/", &format!("{here}/tmp/"))
                .replace("/dev/termination-log", &format!("{here}/termination-log"))
                .replace("=/backups", &format!("={here}/backups"))
                .replace("/etc/rqlite-", &format!("{here}/etc/rqlite-"))
                .replace("port=4001", &format!("port={}", self.pod.port()))
                .replace("$base-$i.$domain", &self.pod.ip().to_string())
                .replace("$id.$domain", &self.pod.ip().to_string())
                .replace("$(hostname -s)", "rqdb-backup-x")
                .replace("$(hostname -f)", "rqdb-backup-x.rqdb-headless.shop.svc.cluster.local")
                .replace("127.0.0.1:4001", &http.to_string())
                .replace("-p 4001", &format!("-p {}", http.port()))
                .replace("127.0.0.1:4002", &raft.to_string());
            fs::write(self.path("scripts").join(path), text).unwrap();
        }
        let cluster = "SEEDS=1\nVOTERS=1\nMAX_VOTERS=1\nSET=rqdb\nHEADLESS=rqdb-headless\n";
        fs::write(self.path("scripts/cluster.env"), cluster).unwrap();
        let mut command = Command::new(self.path("bin/sh"));
        command.arg(self.path("scripts/backup.sh")).args(arguments).env_clear().env("PATH", self.path("bin"));
        command.env("NAME", "rqdb").env("KEEP", keep.to_string());
        command.stdin(Stdio::null()).output().unwrap()
    }

    /// Returns the names of all files on the volume, except the record of `rotate.sh`.
    fn files(&self) -> Vec<String> {
        let files = fs::read_dir(self.path("backups")).unwrap();
        let mut names: Vec<_> = files.map(|file| file.unwrap().file_name().into_string().unwrap()).collect();
        names.retain(|name| name != ".rqdb.rqchart-record");
        names.sort();
        names
    }
}

/// Returns standard output and standard error.
fn text(output: &Output) -> String {
    String::from_utf8_lossy(&[output.stdout.as_slice(), &output.stderr].concat()).into_owned()
}

/// Copies that earlier jobs made.
const OLD: [&str; 3] = ["rqdb-20250101T000000Z.sqlite", "rqdb-20250102T000000Z.sqlite", "rqdb-20250103T000000Z.sqlite"];
/// Files that `backup.sh` must never remove.
const OTHERS: [&str; 4] =
    ["rqdb-2-20250101T000000Z.sqlite", "rqdb-20250101T000000Z.sqlite.keep", "rqdb-mine.sqlite", "notes"];

#[test]
fn a_copy_that_can_be_restored_replaces_the_oldest() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, x TEXT)");
    node.execute("INSERT INTO t(x) VALUES('one')");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    job.add_files(&OLD);
    job.add_files(&OTHERS);
    job.add_files(&[".rqdb.17.part", "rqdb-29990101T000000Z.sqlite"]); // a copy from the future counts as the oldest
    let output = job.run(2);
    assert!(output.status.success(), "{}", text(&output));
    let mut copies = job.files();
    let new = copies.iter().position(|name| name.as_str() > OLD[2] && name.ends_with("Z.sqlite")).unwrap();
    let new = copies.remove(new);
    let mut left: Vec<_> = OTHERS.into_iter().chain([OLD[2]]).collect();
    left.sort_unstable();
    assert_eq!(copies, left, "{}", text(&output));
    let mode = |name: &str| fs::metadata(job.path("backups").join(name)).unwrap().permissions().mode() & 0o047;
    assert_eq!([&*new, OLD[2]].map(mode), [0o040; 2], "the group may read them, and nobody else");

    // An operator restores it in a running cluster with the shell's `.restore`.
    let restored = start_leader();
    let script = format!("echo .restore {}", job.path("backups").join(&new).display());
    let script = format!("{script} | {} -p {}", rqlited.with_file_name("rqlite").display(), restored.address.port());
    let output = Command::new("sh").args(["-c", &script]).output().unwrap();
    assert!(text(&output).contains("successfully"), "{}", text(&output));
    assert_eq!(restored.count_rows(), Some(1));
}

#[test]
fn a_copy_from_an_open_transaction_is_kept_but_fails_the_job_and_rotates_nothing() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t (id)");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    assert!(job.run(1).status.success());
    let good = job.files();
    for statement in ["INSERT INTO t VALUES(1)", "BEGIN", "INSERT INTO t VALUES(2)"] {
        node.execute(statement);
    }
    for _ in 0..2 {
        let output = job.run(1);
        assert!(!output.status.success() && text(&output).contains("transaction is open"), "{}", text(&output));
    }
    let [first, copy, marker] = &job.files()[..] else { panic!("{:?}", job.files()) };
    assert_eq!((first, marker), (&good[0], &format!("{copy}.rqchart-incomplete")));
    let copy = rusqlite::Connection::open(job.path("backups").join(copy)).unwrap();
    assert_eq!(copy.query_row("SELECT count(*) FROM t", [], |row| row.get(0)), Ok(1));
}

#[test]
fn copies_of_an_earlier_release_stay() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    let mark = format!("{}.rqchart-keep", OLD[1]);
    job.add_files(&OLD);
    job.add_files(&[&mark]);
    let output = job.run(1);
    assert!(output.status.success(), "{}", text(&output));
    let mut files = job.files();
    assert!(files.pop().is_some_and(|new| new.as_str() > OLD[2]), "{}", text(&output));
    assert_eq!(files, [OLD[0], OLD[1], &mark]);
}

#[test]
fn old_copies_stay_if_there_is_no_new_one() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let Some(job) = Job::new(&rqlited, reserve_port()) else { return };
    job.add_files(&OLD);
    let output = job.run(1);
    assert!(!output.status.success() && text(&output).contains("no copy"), "{}", text(&output));
    assert_eq!(job.files(), OLD);
}

#[test]
fn a_full_volume_costs_no_copy_and_the_pod_says_why() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t AS SELECT randomblob(100000)");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    job.add_files(&OLD);
    let (shell, real) = (job.path("bin/rqlite"), job.path("bin/rqlite").canonicalize().unwrap());
    for program in [&shell, &job.path("bin/sleep")] {
        fs::remove_file(program).unwrap();
    }
    for (program, lines) in
        [(shell, format!("ulimit -f 8; exec {} \"$@\"", real.display())), (job.path("bin/sleep"), String::new())]
    {
        fs::write(&program, format!("#!/bin/sh\n{lines}\n")).unwrap();
        fs::set_permissions(program, fs::Permissions::from_mode(0o755)).unwrap();
    }
    fs::write(job.path("termination-log"), "").unwrap();
    assert!(!job.run(1).status.success());
    let cause = fs::read_to_string(job.path("termination-log")).unwrap();
    assert!(cause.starts_with("backup.sh: no copy") && cause.contains("file too large"), "{cause}");
    assert_eq!(job.files(), OLD);
}

#[test]
fn an_empty_database_replaces_no_copy() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)");
    node.execute("DROP TABLE t");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    let output = job.run(1);
    assert!(output.status.success(), "the first one may be empty: {}", text(&output));
    let first = job.files();
    assert_eq!(first.len(), 1);
    sleep(Duration::from_secs(1)); // the name of a copy has the second in which it was made
    let output = job.run(1);
    assert!(!output.status.success() && text(&output).contains("no table"), "{}", text(&output));
    assert_eq!(job.files(), first);
}

#[test]
fn the_last_copy_with_rows_is_held_on_a_volume_and_in_a_store() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let store = TempDir::new().unwrap();
    let remote = json!({ "type": "sftp", "path": "a", "secretName": "a", "allowAnyHost": true });
    let values = json!({ "backup": { "scheduled": { "schedule": "@daily", "remote": remote } } });
    let Some(mut uploader) = upload::Uploader::for_values(&values) else { return };
    uploader.set("FOLDER", store.path().to_str().unwrap()); // a folder stands for the store
    uploader.set("ENCRYPTION_KEY", "key");
    let node = start_leader();
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    // Both files have the same size.
    for statement in ["CREATE TABLE t AS SELECT 'a row'", "DELETE FROM t"] {
        node.execute(statement);
        let output = job.run(1);
        assert!(output.status.success(), "{}", text(&output));
        let local = TempDir::new().unwrap();
        for name in [&job.files().pop().unwrap(), ".rqdb.rqchart-record"] {
            fs::copy(job.path("backups").join(name), local.path().join(name)).unwrap();
        }
        let output = uploader.run(local.path(), 1);
        assert!(output.status.success(), "{}", text(&output));
    }
    let (files, uploads) = (job.files(), uploader.listed());
    assert_eq!((files.len(), &files[1]), (3, &format!("{}.rqchart-hold", files[0])));
    assert_eq!((uploads.len(), &uploads[1]), (3, &uploads[0]), "a held copy has a second line");
    assert_eq!(uploader.termination_message(), format!("held: {}\n", uploads[0]));
}

/// Serves this copy, like a leader with such a database.
fn serve_copy(copy: Vec<u8>) -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        for stream in listener.incoming() {
            let mut stream = stream.unwrap();
            let mut request = [0; 4096];
            let Ok(length) = stream.read(&mut request) else { continue };
            let leader = br#"{"node_id":"rqdb-0"}"#;
            let asks_who_leads = request[..length].starts_with(b"GET /status?key=store.leader");
            let body = if asks_who_leads { &leader[..] } else { &copy };
            let head = format!("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {}\r\n\r\n", body.len());
            let _ = stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(body));
        }
    });
    address
}

#[test]
fn a_copy_that_cannot_be_restored_is_not_kept() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let node = start_leader();
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, x TEXT)");
    node.execute("INSERT INTO t(x) VALUES('haystack')");
    node.execute("CREATE INDEX i ON t(x)");
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    assert!(job.run(1).status.success());
    let copies = job.files();
    let good = fs::read(job.path("backups").join(&copies[0])).unwrap();
    // The index has another word than the table.
    let mut damaged = good.clone();
    let at = good.windows(8).rposition(|word| word == b"haystack").unwrap();
    damaged[at] = b'p';
    let cut = good[..4096].to_vec();
    for (copy, reason) in [(damaged, "damaged"), (cut, "cannot be restored"), (Vec::new(), "empty")] {
        let job = Job { pod: serve_copy(copy), ..Job::new(&rqlited, node.address).unwrap() };
        job.add_files(&OLD);
        let output = job.run(1);
        assert!(!output.status.success() && text(&output).contains(reason), "{}", text(&output));
        assert_eq!(job.files(), OLD);
    }
    // If rqlited doesn't start, nothing can try the copy.
    let output = job.run_with(1, &["-no-such-flag"]);
    assert!(text(&output).contains("does not start"), "{}", text(&output));
    assert_eq!(job.files(), copies);
}

#[test]
fn a_new_cluster_starts_with_the_upload_of_another_one() {
    if or_skip(programs::rqlited()).is_none() {
        return;
    }
    let Some((_server, address)) = store::start() else { return };
    let location = json!({
        "bucket": "backups", "path": "a folder/\"db\".sqlite.gz", "endpoint": format!("http://{address}"),
        "forcePathStyle": true, "credentialsSecret": { "name": "s3" },
    });
    let manifests = render(&json!({
        "backup": { "automatic": { "s3": location, "interval": "1s" } }, "restore": { "s3": location, "timeout": "10s" },
    }));
    let files = [json!({ "stringData": object(&manifests, "ConfigMap", "rqdb-backup")["data"] })];
    // The rendered container has variables of these names. Generated keys contain such characters.
    let keys = ["AKIAEXAMPLE", "se/cr+et$HOME="];
    let upload = [("RQCHART_BACKUP_ACCESS_KEY_ID", keys[0]), ("RQCHART_BACKUP_SECRET_ACCESS_KEY", keys[1])];
    let node = start(&files, &["-auto-backup=@/backup.json"], &upload);
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)");
    node.execute("INSERT INTO t(id) VALUES(1),(2),(3)");
    wait("uploaded", || node.log().contains("completed auto upload"), || node.log());
    node.execute("INSERT INTO t(id) VALUES(4)");
    wait("uploaded again", || node.log().matches("completed auto upload").count() > 1, || node.log());

    let download = [("RQCHART_RESTORE_ACCESS_KEY_ID", keys[0]), ("RQCHART_RESTORE_SECRET_ACCESS_KEY", keys[1])];
    let restored = start(&files, &["-auto-restore=@/restore.json"], &download);
    assert_eq!(restored.count_rows(), Some(4), "{}", restored.log());
}
