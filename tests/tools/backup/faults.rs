//! Backups and restores with stores that refuse keys, are full or slow, or lose the connection, each with and without TLS.
//!
//! A failed upload must be reported and keep the earlier backup. A failed download must not start an empty database.

use rqchart_tests::drill::http::Client;
use rqchart_tests::programs;
use rqchart_tests::rendered::{object, render};
use rqchart_tests::rqlited::{Rqlited, wait};
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};

use super::certificate::Certificate;
use super::relay::{Network, Relay};
use super::seaweed::{KEYS, Seaweed};
use super::upload::{OLD, Uploader};
use super::{Job, gcs, start_leader, text};

/// A table that is larger than what a breaking network lets through.
const CREATE: &str = "CREATE TABLE t AS SELECT randomblob(150000) AS x";

type Variables<'a> = [(&'a str, &'a str)];

/// The rendered configuration for uploads and restores, and the variables of the container.
struct Release<'a> {
    files: [Value; 1],
    variables: &'a Variables<'a>,
}

impl<'a> Release<'a> {
    fn new(kind: &str, location: &Value, variables: &'a Variables<'a>) -> Self {
        let values =
            json!({ "backup": { "automatic": { kind: location, "interval": "1s" } }, "restore": { kind: location } });
        let mut files = object(&render(&values), "ConfigMap", "rqdb-backup")["data"].take();
        for file in files.as_object_mut().unwrap().values_mut() {
            // Nothing is mounted here.
            let mut config: Value = file.as_str().unwrap().parse().unwrap();
            config.pointer_mut("/sub/credentials_path").into_iter().for_each(|path| *path = "$TMPDIR/key.json".into());
            *file = config.to_string().into();
        }
        Self { files: [json!({ "stringData": files })], variables }
    }

    /// Starts an rqlited for `backup` or `restore`. `changes` override variables.
    fn start(&self, purpose: &str, changes: &Variables<'_>) -> Rqlited {
        let flag = format!("-auto-{purpose}=@/{purpose}.json");
        Rqlited::start_with(&self.files, &[&flag], &[self.variables, changes].concat()).unwrap()
    }

    fn start_uploads(&self, changes: &Variables<'_>) -> Rqlited {
        let node = self.start("backup", changes);
        node.wait_ready(&Client::PLAIN);
        node.execute(CREATE);
        node
    }

    fn assert_restores(&self, rows: usize) {
        let node = self.start("restore", &[]);
        node.wait_ready(&Client::PLAIN);
        assert_eq!(node.count_rows(), Some(rows as u64), "{}", node.log());
    }

    fn assert_restore_fails(&self, changes: &Variables<'_>) {
        let mut node = self.start("restore", changes);
        assert!(!node.wait_exit().success() && node.log().contains("failed to download"), "{}", node.log());
    }

    /// Tries a slow and a breaking network, variables with which the store must refuse, and a full store.
    fn check(&self, relay: &Relay, wrong: &[&Variables<'_>], set_full: impl Fn(bool)) {
        self.assert_restore_fails(&[]); // there is no backup yet
        relay.set(Network::Slow);
        let node = self.start_uploads(&[]);
        wait_for_log(&node, UPLOADED, 1);
        self.assert_restores(1);

        relay.set(Network::Breaking);
        self.assert_restore_fails(&[]);
        node.execute("INSERT INTO t VALUES(2)");
        wait_for_log(&node, FAILED, 1);
        relay.set(Network::BreakingUploads);
        self.assert_restores(1);
        relay.set(Network::Good);
        wait_for_log(&node, UPLOADED, 2);

        for changes in wrong {
            self.assert_restore_fails(changes);
            wait_for_log(&self.start_uploads(changes), FAILED, 1);
        }

        set_full(true);
        let failures = count_lines(&node, FAILED);
        node.execute("INSERT INTO t VALUES(3)");
        wait_for_log(&node, FAILED, failures + 1);
        self.assert_restores(2);
        set_full(false);
        wait_for_log(&node, UPLOADED, 3);
        self.assert_restores(3);
    }
}

const UPLOADED: &str = "completed auto upload";
const FAILED: &str = "failed to upload to";

fn count_lines(node: &Rqlited, message: &str) -> usize {
    node.log().lines().filter(|line| line.contains(message)).count()
}

fn wait_for_log(node: &Rqlited, message: &str, count: usize) {
    wait(message, || count_lines(node, message) >= count, || node.log());
}

#[test]
fn automatic_backups_to_s3() {
    let (certificate, other) = (Certificate::new(), Certificate::new());
    let Some(store) = or_skip(programs::rqlited()).and_then(|_| Seaweed::start(&certificate)) else { return };
    let variables = [
        ("RQCHART_BACKUP_SECRET_ACCESS_KEY", KEYS[1]),
        ("RQCHART_RESTORE_SECRET_ACCESS_KEY", KEYS[1]),
        ("RQCHART_BACKUP_ACCESS_KEY_ID", KEYS[0]),
        ("RQCHART_RESTORE_ACCESS_KEY_ID", KEYS[0]),
        ("AWS_CA_BUNDLE", &certificate.file),
    ];
    let (wrong_keys, wrong_ca) =
        ([(variables[0].0, "wrong"), (variables[1].0, "wrong")], [("AWS_CA_BUNDLE", &*other.file)]);
    for (scheme, address) in store.ports {
        let relay = Relay::start(address);
        let location = json!({
            "bucket": "backups", "path": scheme, "endpoint": format!("{scheme}://{}", relay.address),
            "forcePathStyle": true, "credentialsSecret": { "name": "s3" },
        });
        let release = Release::new("s3", &location, &variables);
        let wrong: &[&Variables<'_>] = if scheme == "https" { &[&wrong_keys, &wrong_ca] } else { &[&wrong_keys] };
        release.check(&relay, wrong, |is_full| store.set_full(is_full));
    }
}

#[test]
fn automatic_backups_to_gcs() {
    let Some(key_file) = or_skip(programs::rqlited()).and_then(|_| gcs::key_file()) else { return };
    let certificate = Certificate::new();
    let [accepting, refusing] = [200, 400].map(|status| gcs::token_service(status, &certificate));
    let variables = [("HTTPS_PROXY", &*accepting), ("SSL_CERT_FILE", &certificate.file)];
    for scheme in ["http", "https"] {
        let Some(store) = gcs::Emulator::start(scheme, &certificate) else { return };
        let relay = Relay::start(store.address);
        let location = json!({
            "bucket": "backups", "name": "a folder/db.gz", "endpoint": format!("{scheme}://{}", relay.address),
            "credentialsSecret": { "name": "gcs" },
        });
        let mut release = Release::new("gcs", &location, &variables);
        release.files[0]["stringData"]["key.json"] = key_file.clone().into();
        release.check(&relay, &[&[("HTTPS_PROXY", &refusing)]], |is_full| store.set_full(is_full));
    }
}

#[test]
fn scheduled_backups_to_s3() {
    let Some(rqlited) = or_skip(programs::rqlited()) else { return };
    let (certificate, node) = (Certificate::new(), start_leader());
    node.execute(CREATE);
    let Some(job) = Job::new(&rqlited, node.address) else { return };
    assert!(job.run(1).status.success());
    for port in 0..2 {
        let Some(store) = Seaweed::start(&certificate) else { return };
        let (scheme, relay) = (store.ports[port].0, Relay::start(store.ports[port].1));
        let uploader = |endpoint: String, key: &str| {
            let mut uploader = Uploader::for_store(endpoint)?;
            let variables = [("RCLONE_S3_ACCESS_KEY_ID", KEYS[0]), ("RCLONE_S3_SECRET_ACCESS_KEY", key)];
            uploader.variables.extend(variables.map(|(name, value)| (name.to_owned(), value.to_owned())));
            Some(uploader)
        };
        let Some(bucket) = uploader(format!("http://{}", store.ports[0].1), KEYS[1]) else { return };
        let upload = |key| {
            let mut uploader = uploader(format!("{scheme}://{}", relay.address), key).unwrap();
            uploader.variables.push(("AWS_CA_BUNDLE".to_owned(), certificate.file.clone()));
            uploader.run(&job.path("backups"), 1)
        };
        bucket.add(&OLD);
        for (key, is_full, network, message) in [
            (KEYS[1], true, Network::Good, "cannot upload"),
            (KEYS[1], false, Network::Breaking, "cannot upload"),
            ("wrong", false, Network::Good, "cannot list"),
        ] {
            store.set_full(is_full);
            relay.set(network);
            let output = upload(key);
            assert!(!output.status.success() && text(&output).contains(message), "{scheme}: {}", text(&output));
            assert_eq!(bucket.names(), OLD);
        }
        relay.set(Network::Slow);
        let (output, names) = (upload(KEYS[1]), bucket.names());
        assert!(output.status.success() && names.len() == 1 && *names[0] > *OLD[2], "{scheme}: {}", text(&output));
    }
}
