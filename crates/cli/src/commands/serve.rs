//! `rqchart serve`: serves the configurator's page to a browser on this machine.

mod response;

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use clap::Args;
use rqchart::internal::chart::archive;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::chart;
use crate::output;
use crate::page::{self, HOSTED_CHART};
use crate::verdict::Verdict;
use response::answer;

/// The size limit for a request's head, in bytes.
const MAX_HEAD: u64 = 16 << 10;
/// The time limit for reading and writing.
const TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Args)]
pub(crate) struct ServeArgs {
    /// Port on 127.0.0.1; 0 takes any free port
    #[arg(short, long, default_value_t = 8080)]
    pub(crate) port: u16,
    #[command(flatten)]
    chart: ChartArgs,
}

pub(crate) fn run(args: &ServeArgs) -> Result<Verdict, Failure> {
    let mut files = page::files()?;
    if let Some(path) = &args.chart.path {
        let chart = chart::load(&args.chart)?;
        files.insert(0, (HOSTED_CHART, archive::pack(&chart).leak()));
        rqchart::Renderer::new(chart).map_err(|error| Failure::chart(path, &error))?;
    }
    let files = Arc::new(files);
    let failed = |error: io::Error| Failure::new(format!("cannot listen on port {}: {error}", args.port));
    // Only loopback, because there is no password.
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, args.port)).map_err(failed)?;
    let port = listener.local_addr().map_err(failed)?.port();
    output::print(&format!("http://127.0.0.1:{port}/\n"))?;
    for connection in listener.incoming().flatten() {
        // One thread each, because browsers open connections that they use later or never.
        let files = Arc::clone(&files);
        thread::spawn(move || serve(connection, &files));
    }
    Ok(Verdict::Fine)
}

/// Answers one request. `None` if the connection breaks.
fn serve(mut connection: TcpStream, files: &[(&str, &'static [u8])]) -> Option<()> {
    connection.set_read_timeout(Some(TIMEOUT)).ok()?;
    connection.set_write_timeout(Some(TIMEOUT)).ok()?;
    let head = read_head(&mut connection).ok()?;
    connection.write_all(&answer(files, &String::from_utf8_lossy(&head))).ok()?;
    connection.shutdown(Shutdown::Write).ok()
}

fn read_head(connection: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut head = Vec::new();
    let mut limited = connection.take(MAX_HEAD);
    let mut part = [0; 1024];
    while !head.windows(4).any(|end| end == b"\r\n\r\n") {
        match limited.read(&mut part)? {
            0 => break,
            length => head.extend_from_slice(&part[..length]),
        }
    }
    Ok(head)
}
