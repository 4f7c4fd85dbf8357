//! Passes one request on, or lets it fail.

use std::io;
use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader};
use tokio::net::UnixStream;
use tokio::time::{Instant, sleep, sleep_until};

use super::{Fault, MockCluster, Rules, sockets};

const IDLE: Duration = Duration::from_secs(15);
const ERROR: &[u8] = b"HTTP/1.1 500 Internal Server Error\r\ncontent-length: 5\r\nconnection: close\r\n\r\nfault";

/// Returning drops the connection without the end of TLS, as a reset does.
pub(super) async fn handle(
    client: impl AsyncRead + AsyncWrite,
    socket: &Path,
    rules: &Mutex<Rules>,
    pods: &Mutex<MockCluster>,
) -> io::Result<()> {
    let (from_client, mut to_client) = tokio::io::split(client);
    let (mut from_client, mut head) = (BufReader::new(from_client), String::new());
    while from_client.read_line(&mut head).await? > 2 {}
    let Some(kind) = kind(&head) else { return Ok(()) };
    let stall_end = stall_end(&mut rules.lock().unwrap(), &kind);
    if let Some(end) = stall_end {
        sleep_until(end).await;
    }
    let fault = choose_fault(&mut rules.lock().unwrap(), kind);
    if let Some(fault) = fault.filter(|fault| *fault != Fault::ResetAfter) {
        if fault == Fault::Status500 {
            to_client.write_all(ERROR).await?;
            to_client.flush().await?;
        }
        if fault != Fault::ResetBefore {
            tokio::io::copy(&mut from_client, &mut tokio::io::sink()).await?;
        }
        return Ok(());
    }
    if !head.contains("upgrade: websocket") {
        head = head.replacen("\r\n", "\r\nconnection: close\r\n", 1);
    } else if rules.lock().unwrap().has_mock_pods {
        sockets::serve(&head, tokio::io::join(from_client, to_client), pods).await;
        return Ok(());
    } else if rules.lock().unwrap().is_sandboxed {
        head = head.replacen("ports=4001", "ports=4999", 1);
    }
    let (mut from_server, mut to_server) = UnixStream::connect(socket).await?.into_split();
    to_server.write_all(head.as_bytes()).await?;
    let last = Mutex::new(Instant::now());
    let answer = async {
        match fault {
            Some(_) => from_server.read_u8().await.map(drop),
            None => pass(from_server, to_client, rules, &last).await,
        }
    };
    let cut = async {
        while last.lock().unwrap().elapsed() < IDLE && !rules.lock().unwrap().is_down {
            sleep(Duration::from_millis(200)).await;
        }
    };
    tokio::select! {
        result = answer => result,
        result = pass(from_client, to_server, rules, &last) => result,
        () = cut => Ok(()),
    }
}

fn stall_end(rules: &mut Rules, kind: &str) -> Option<Instant> {
    if let Some(length) = rules.stall.take_if(|_| kind.ends_with("/portforward")) {
        rules.stall_end = Some(Instant::now() + length);
    }
    rules.stall_end
}

fn choose_fault(rules: &mut Rules, kind: String) -> Option<Fault> {
    if rules.is_down {
        return Some(Fault::Status500);
    }
    let (fault, stores_step) = (rules.fault?, kind == "PATCH secrets/*");
    if rules.failed.insert(kind) {
        rules.failures += 1;
        return Some(fault);
    }
    if stores_step && fault != Fault::NoAnswer {
        rules.failed.clear();
    }
    None
}

/// Returns the method and the path without names. A dry run is another kind, and so is each command.
fn kind(head: &str) -> Option<String> {
    let mut words = head.split(' ');
    let (method, url) = (words.next()?, words.next()?);
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let mut parts = vec![path];
    if let Some((_, inside)) = path.split_once("/namespaces/") {
        parts = inside.split('/').skip(1).enumerate().map(|(at, part)| if at == 1 { "*" } else { part }).collect();
    }
    let is_part = |field: &&str| field.starts_with("dryRun") || field.starts_with("command") && !has_random_id(field);
    parts.extend(query.split('&').filter(is_part));
    Some(format!("{method} {}", parts.join("/")))
}

/// Whether an argument ends with the id that the watchdog gives to each attempt of a command.
fn has_random_id(argument: &str) -> bool {
    argument.bytes().rev().take_while(u8::is_ascii_hexdigit).count() >= 16
}

async fn pass(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    rules: &Mutex<Rules>,
    last: &Mutex<Instant>,
) -> io::Result<()> {
    let (mut buffer, mut next) = (vec![0; 1 << 16], Instant::now());
    while let count @ 1.. = from.read(&mut buffer).await? {
        *last.lock().unwrap() = Instant::now();
        to.write_all(&buffer[..count]).await?;
        to.flush().await?;
        rules.lock().unwrap().bytes += count;
        let rate = rules.lock().unwrap().bytes_per_second;
        if let Some(rate) = rate {
            // It may catch up for a moment, or the rate would be lower on a busy machine.
            next = next.max(Instant::now() - Duration::from_millis(100)) + Duration::from_secs(count as u64) / rate;
            sleep_until(next).await;
        }
    }
    to.shutdown().await
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_repeated_command_is_of_the_same_kind() {
        let kind = |id: &str, task: &str| {
            let command = format!("command=RQCHART_COMMAND%3D{id}&command={id}&command={task}");
            super::kind(&format!("GET /api/v1/namespaces/db/pods/rqdb-0/exec?{command} HTTP/1.1"))
        };
        assert_eq!(kind("0123456789abcdef", "lead"), kind("fedcba9876543210", "lead"));
        assert_ne!(kind("0123456789abcdef", "lead"), kind("0123456789abcdef", "try"));
    }
}
