//! Breaks uploads to the SFTP, WebDAV and S3 servers of `rclone serve`. Each content of a Secret has a mark that no log may show.

use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart_tests::programs;
use rqchart_tests::rqlited::{Process, reserve_port, wait};
use rqchart_tests::skip::or_skip;
use rustix::process::{Pid, Signal, kill_process_group};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::text;
use super::upload::{OLD, Uploader};

const MARK: &str = "marked";
const USER: &str = "markeduser";
const PASSWORD: &str = "marked\"pa$s markedword";
/// No file of a server can be larger, as if its disk were full.
const ROOM: usize = 1 << 20;

struct Server {
    kind: &'static str,
    address: SocketAddr,
    folder: TempDir,
    /// The private key of both the server and its client, and the public one.
    keys: (String, String),
    _process: Process,
}

impl Server {
    fn start(kind: &'static str) -> Option<Self> {
        let rclone = or_skip(programs::find("RCLONE", "rclone"))?.canonicalize().unwrap();
        let (folder, address, keys) = (TempDir::new().unwrap(), reserve_port(), ssh_keys());
        let copies = folder.path().join("root/bucket/copies");
        fs::create_dir_all(&copies).unwrap();
        for name in OLD.iter().chain(&["file"]) {
            fs::write(copies.join(name), name).unwrap();
        }
        fs::write(folder.path().join("key"), &keys.0).unwrap();
        fs::write(folder.path().join("key.pub"), &keys.1).unwrap();
        let mut command = Command::new("sh");
        command.args(["-c", &format!("ulimit -f {}; exec \"$0\" \"$@\"", ROOM / 512)]).arg(rclone);
        command.args(["serve", kind, "root", "--dir-cache-time=0s", "--config=", &format!("--addr={address}")]);
        match kind {
            "s3" => command.arg(format!("--auth-key={USER},markedkey")),
            "sftp" => command.args(["--user", USER, "--pass", PASSWORD, "--key=key", "--authorized-keys=key.pub"]),
            _ => command.args(["--user", USER, "--pass", PASSWORD]),
        };
        command.current_dir(&folder).stdout(Stdio::null()).stderr(Stdio::null());
        let process = Process(command.spawn().unwrap());
        wait("listening", || TcpStream::connect(address).is_ok(), String::new);
        Some(Self { kind, address, folder, keys, _process: process })
    }

    /// Returns a container with the right credentials.
    fn uploader(&self, address: SocketAddr, bucket: &str) -> Option<Uploader> {
        let url = format!("http://{address}");
        let options = match self.kind {
            "sftp" => json!({ "host": address.ip(), "port": address.port().to_string(), "shell_type": "none" }),
            _ => json!({ "url": url }),
        };
        let store: Value = match self.kind {
            "s3" => json!({ "schedule": "@daily", "s3": {
                "bucket": bucket, "folder": "copies", "endpoint": url, "forcePathStyle": true, "credentialsSecret": { "name": "a" },
            } }),
            kind => json!({ "schedule": "@daily", "remote": {
                "allowAnyHost": true,
                "type": kind, "path": format!("{bucket}/copies"), "options": options, "secretName": "a",
            } }),
        };
        let mut uploader = Uploader::for_values(&json!({ "backup": { "scheduled": store } }))?;
        uploader.set("RCLONE_S3_ACCESS_KEY_ID", USER);
        uploader.set("RCLONE_S3_SECRET_ACCESS_KEY", "markedkey");
        if self.kind != "s3" {
            uploader.set_secret(&[("user", USER), ("pass", PASSWORD)]);
        }
        Some(uploader)
    }

    fn copies(&self) -> PathBuf {
        self.folder.path().join("root/bucket/copies")
    }

    fn files(&self) -> Vec<String> {
        let names = fs::read_dir(self.copies()).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<_> = names.filter(|name| name != "file").collect();
        names.sort();
        names
    }
}

/// Returns a private key, and the public one as SSH writes it.
fn ssh_keys() -> (String, String) {
    const KIND: &str = "ecdsa-sha2-nistp256";
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let fields = [KIND.as_bytes(), b"nistp256", key.public_key_raw()];
    let bytes = fields.map(|field| [&u32::try_from(field.len()).unwrap().to_be_bytes(), field].concat()).concat();
    (key.serialize_pem(), format!("{KIND} {}\n", BASE64_STANDARD.encode(bytes)))
}

/// Makes a folder with a copy from a day of January 2026, which gzip can't shrink.
fn copy(day: u32, bytes: usize) -> TempDir {
    let (folder, mut state) = (TempDir::new().unwrap(), u64::from(day));
    let random = std::iter::repeat_with(|| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        state.to_be_bytes()[0]
    });
    fs::write(folder.path().join(format!("rqdb-2026010{day}T000000Z.sqlite")), random.take(bytes).collect::<Vec<_>>())
        .unwrap();
    folder
}

/// Runs the container, which must fail. Returns the cause that `status` shows.
fn failure(uploader: &Uploader, copy: &Path) -> String {
    let output = uploader.run(copy, 1);
    let (log, cause) = (text(&output), uploader.termination_message());
    assert!(!output.status.success() && cause.starts_with("upload.sh: "), "{log}");
    assert!(!format!("{log}{cause}").to_lowercase().contains(MARK), "{log}{cause}");
    cause
}

fn succeeds(uploader: &Uploader, copy: &Path, keep: u32) {
    let output = uploader.run(copy, keep);
    assert!(output.status.success() && !text(&output).contains(MARK), "{}", text(&output));
}

/// Kills the container when a part of its copy has arrived.
fn kill_upload(server: &Server, uploader: &Uploader, day: u32) {
    let copy = copy(day, ROOM / 2);
    let mut command = uploader.script(copy.path(), 3);
    let mut container = command.env("RCLONE_BWLIMIT", "100k").process_group(0).stderr(Stdio::null()).spawn().unwrap();
    let is_part = |name: &String| {
        name.contains(&format!("-2026010{day}T"))
            && server.copies().join(name).metadata().is_ok_and(|it| it.len() > 1000)
    };
    wait("uploading", || server.files().iter().any(is_part), || format!("{:?}", server.files()));
    kill_process_group(Pid::from_child(&container), Signal::KILL).unwrap();
    container.wait().unwrap();
}

/// `causes` has a text for wrong credentials, and one for a missing bucket or a folder that can't be made.
fn no_failure_costs_a_good_copy(kind: &'static str, causes: [&str; 2]) {
    let Some(server) = Server::start(kind) else { return };
    let Some(good) = server.uploader(server.address, "bucket") else { return };
    let mut wrong = server.uploader(server.address, "bucket").unwrap();
    wrong.set("RCLONE_S3_SECRET_ACCESS_KEY", "markedwrong");
    wrong.set_secret(&[("user", USER), ("pass", "markedwrong")]);
    let missing = server.uploader(server.address, if kind == "s3" { "missing" } else { "bucket/copies/file" }).unwrap();
    let down = server.uploader(reserve_port(), "bucket").unwrap();
    for (uploader, bytes, expected) in [
        (&wrong, 200, causes[0]),
        (&missing, 200, causes[1]),
        (&down, 200, "connection refused"),
        (&good, ROOM + 9000, "cannot upload"),
    ] {
        let cause = failure(uploader, copy(1, bytes).path());
        assert!(cause.contains(expected) && cause.contains("rclone says"), "{cause}");
        assert_eq!(server.files(), OLD, "{cause}");
    }
    for day in [2, 3] {
        kill_upload(&server, &good, day);
    }
    assert_eq!(good.listed(), OLD);
    succeeds(&good, copy(4, 200).path(), 3);
    assert_eq!(server.files(), [OLD[1], OLD[2], "rqdb.default-20260104T000000Z.sqlite.gz"]);
}

#[test]
fn no_failure_costs_a_good_copy_with_sftp() {
    no_failure_costs_a_good_copy("sftp", ["unable to authenticate", "cannot"]);
}

#[test]
fn no_failure_costs_a_good_copy_with_webdav() {
    no_failure_costs_a_good_copy("webdav", ["401", "cannot"]);
}

#[test]
fn no_failure_costs_a_good_copy_with_s3() {
    no_failure_costs_a_good_copy("s3", ["SignatureDoesNotMatch", "NoSuchBucket"]);
}

#[test]
fn a_test_of_the_store_neither_adds_nor_deletes_a_copy() {
    let Some(server) = Server::start("webdav") else { return };
    let Some(mut uploader) = server.uploader(server.address, "bucket") else { return };
    uploader.set("RQCHART_TRY", "1");
    uploader.set("ENCRYPTION_KEY", "markedkey\n");
    succeeds(&uploader, copy(1, 200).path(), 1);
    assert!(failure(&uploader, copy(1, ROOM + 9000).path()).contains("cannot upload"));
    assert_eq!(server.files(), OLD);
}

#[test]
fn ssh_keys_work_as_people_store_them() {
    let Some(server) = Server::start("sftp") else { return };
    let Some(mut uploader) = server.uploader(server.address, "bucket") else { return };
    uploader.set("RQCHART_TRY", "1");
    let (private, host) = (&*server.keys.0, format!("[{}]:{}", server.address.ip(), server.address.port()));
    let (known, path) = (format!("{host} {}", server.keys.1), server.folder.path().join("key"));
    let one_line = private.replace('\n', "\\n");
    for key in
        [("key_pem", private), ("key_pem", &one_line), ("key_file", private), ("key_file", path.to_str().unwrap())]
    {
        uploader.set_secret(&[("user", USER), ("known_hosts", &known), key]);
        succeeds(&uploader, copy(1, 200).path(), 1);
    }
    uploader.set_secret(&[("user", USER), ("known_hosts", &format!("{host} {}", ssh_keys().1)), ("key_file", private)]);
    assert!(failure(&uploader, copy(1, 200).path()).contains("key mismatch"));
}

#[test]
fn no_key_of_the_secret_reaches_the_log() {
    let Some(server) = Server::start("sftp") else { return };
    let Some(uploader) = server.uploader(server.address, "bucket") else { return };
    let content = "-----BEGIN KEY-----\nMARKED/one+\"marked\\two\"\r\n\tmarkedé\n-----END KEY-----\n";
    for key in
        ["key_file", "key_pem", "known_hosts", "pubkey", "idle_timeout", "use_fstat", "type", "set_env", "subsystem"]
    {
        let login = if key == "pubkey" { ("key_pem", &*server.keys.0) } else { ("pass", PASSWORD) };
        uploader.set_secret(&[("user", USER), login, (key, content)]);
        failure(&uploader, copy(1, 200).path());
    }
}

#[test]
fn exactly_the_passwords_of_a_store_are_obscured_and_b2_deletes_for_good() {
    for (kind, option, is_obscured) in
        [("netstorage", "secret", true), ("seafile", "library_key", true), ("onedrive", "link_password", false)]
    {
        let remote = json!({ "type": kind, "path": "a", "secretName": "a", "allowAnyHost": true });
        let values = json!({ "backup": { "scheduled": { "schedule": "@daily", "remote": remote } } });
        let Some(uploader) = Uploader::for_values(&values) else { return };
        uploader.set_secret(&[(option, "plain")]);
        // This ends before it contacts a store.
        let variable = format!("RCLONE_CONFIG_STORE_{}", option.to_uppercase());
        uploader.wrap_rclone(&format!(
            "case $1 in help | obscure) ;; *) [ \"${variable}\" = plain ] && is=same || is=changed; echo $is $RCLONE_B2_HARD_DELETE >&2; exit 1 ;; esac"
        ));
        let expected = if is_obscured { "changed true" } else { "same true" };
        assert!(failure(&uploader, copy(1, 200).path()).contains(expected), "{kind}");
    }
}

#[test]
fn b2_gets_small_chunks_and_the_users_options_win() {
    for (options, expected) in
        [(json!({}), "16M true"), (json!({ "chunk_size": "50M", "hard_delete": "false" }), "50M false")]
    {
        let remote = json!({ "type": "b2", "path": "a", "options": options, "secretName": "a" });
        let values = json!({ "backup": { "scheduled": { "schedule": "@daily", "remote": remote } } });
        let Some(uploader) = Uploader::for_values(&values) else { return };
        // This ends before it contacts a store.
        uploader.wrap_rclone("echo has $RCLONE_CONFIG_STORE_CHUNK_SIZE $RCLONE_B2_HARD_DELETE >&2; exit 1");
        assert!(failure(&uploader, copy(1, 200).path()).contains(expected), "{options}");
    }
}
