//! A real S3 server on this machine.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use rqchart_tests::programs;
use rqchart_tests::rqlited::{PATIENCE, Process, reserve_port};
use rqchart_tests::skip::{or_skip, skip};

/// Starts the server with the bucket `backups`. Returns `None`, and skips the test, if there is none.
pub(crate) fn start() -> Option<(Process, SocketAddr)> {
    let server = or_skip(programs::find("S3_SERVER", "moto_server"))?;
    let address = reserve_port();
    let mut command = Command::new(server);
    command.args(["-H", "127.0.0.1", "-p", &address.port().to_string()]).stdout(Stdio::null()).stderr(Stdio::null());
    let mut server = Process(command.spawn().unwrap());
    let bucket = format!("PUT /backups HTTP/1.0\r\nHost: {address}\r\nContent-Length: 0\r\n\r\n");
    let deadline = Instant::now() + PATIENCE;
    loop {
        let mut answer = String::new();
        let asked = TcpStream::connect(address).and_then(|mut stream| {
            stream.write_all(bucket.as_bytes())?;
            stream.read_to_string(&mut answer)
        });
        if asked.is_ok() && answer.contains("200") {
            return Some((server, address));
        }
        if server.0.try_wait().unwrap().is_some() {
            skip("moto_server does not start; set $S3_SERVER");
            return None;
        }
        assert!(Instant::now() < deadline, "the S3 server does not answer: {answer}");
        sleep(Duration::from_millis(100));
    }
}
