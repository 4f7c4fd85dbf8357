//! `SeaweedFS`: an S3 server that checks keys, and has TLS and quotas.

use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::process::Command;

use rqchart_tests::programs;
use rqchart_tests::rqlited::{Process, reserve_port, wait};
use rqchart_tests::skip::or_skip;
use serde_json::json;
use tempfile::TempDir;

use super::certificate::Certificate;
use super::text;

/// The only keys that it accepts.
pub(crate) const KEYS: [&str; 2] = ["AKIAEXAMPLE", "se/cr+et$HOME="];

pub(crate) struct Seaweed {
    _process: Process,
    /// The schemes of its ports, and their addresses.
    pub(crate) ports: [(&'static str, SocketAddr); 2],
    program: PathBuf,
    master: String,
    folder: TempDir,
}

impl Seaweed {
    /// Starts the server with the bucket `backups`. Returns `None`, and skips the test, if there is none.
    pub(crate) fn start(certificate: &Certificate) -> Option<Self> {
        let (program, folder) = (or_skip(programs::find("WEED", "weed"))?, TempDir::new().unwrap());
        let user = json!({ "name": "test", "actions": ["Admin"], "credentials": [{ "accessKey": KEYS[0], "secretKey": KEYS[1] }] });
        fs::write(folder.path().join("s3.json"), json!({ "identities": [user] }).to_string()).unwrap();
        let mut command = Command::new(&program);
        command.current_dir(&folder).env_clear().env("TMPDIR", folder.path());
        command.args([
            "server",
            "-ip=127.0.0.1",
            "-dir=.",
            "-master.peers=none",
            "-master.volumeSizeLimitMB=16",
            "-volume.max=30",
        ]);
        command.args([
            "-s3",
            "-s3.config=s3.json",
            "-s3.port.iceberg=0",
            "-s3.localSocket=s3.sock",
            "-filer.localSocket=filer.sock",
        ]);
        command.args(["-s3.cert.file", &certificate.file, "-s3.key.file", &certificate.key_file]);
        let flags = [
            "s3.port",
            "s3.port.https",
            "master.port",
            "master.port.grpc",
            "s3.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
        ];
        let [http, https, master, grpc, ..] = flags.map(|flag| {
            let address = reserve_port();
            command.arg(format!("-{flag}={}", address.port()));
            address
        });
        let log = folder.path().join("log");
        let process = Process(command.stderr(fs::File::create(&log).unwrap()).spawn().unwrap());
        let listens = || [http, https].iter().all(|address| TcpStream::connect(address).is_ok());
        wait("listening", listens, || fs::read_to_string(&log).unwrap());
        let (ports, master) = ([("http", http), ("https", https)], format!("{master}.{}", grpc.port()));
        let server = Self { _process: process, ports, program, master, folder };
        server.shell("s3.bucket.create -name backups");
        Some(server)
    }

    /// Makes the bucket refuse writes, as the server does when the bucket is over its quota, or accept them again.
    pub(crate) fn set_full(&self, full: bool) {
        self.shell(&format!(
            "fs.configure -locationPrefix=/buckets/backups/ {} -apply",
            if full { "-readOnly" } else { "-delete" }
        ));
    }

    fn shell(&self, line: &str) {
        let script = self.folder.path().join("script");
        fs::write(&script, format!("{line}\n")).unwrap();
        let mut command = Command::new(&self.program);
        command.args(["shell", "-master", &self.master]).env_clear().env("TMPDIR", self.folder.path());
        let output = command.stdin(fs::File::open(script).unwrap()).output().unwrap();
        assert!(output.status.success() && !text(&output).contains("error:"), "{}", text(&output));
    }
}
