//! `rqchart serve`: serves the configurator's page to a browser on this machine.

mod page;

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use clap::Args;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::chart;
use crate::output;
use crate::verdict::Verdict;
use page::{FILES, answer};

/// The size limit for a request's head, in bytes.
const MAX_HEAD: u64 = 16 << 10;
/// The time limit for reading and writing.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The file in which the page looks for its chart.
const HOSTED_CHART: &str = "chart.tgz";

const NO_PAGE: &str = concat!(
    "this rqchart was built without the configurator's page. To get the page, clone ",
    env!("CARGO_PKG_REPOSITORY"),
    " and run there:\n",
    "  to build and serve it:   cargo xtask serve\n",
    "  to embed it in rqchart:  cargo xtask web && cargo install --locked --path crates/cli",
);

#[derive(Debug, Args)]
pub(crate) struct ServeArgs {
    /// Port on 127.0.0.1; 0 takes any free port
    #[arg(short, long, default_value_t = 8080)]
    pub(crate) port: u16,
    #[command(flatten)]
    chart: ChartArgs,
}

pub(crate) fn run(args: &ServeArgs) -> Result<Verdict, Failure> {
    if FILES.is_empty() {
        return Err(Failure::new(NO_PAGE));
    }
    let mut files = FILES.to_vec();
    if let Some(path) = &args.chart.path {
        let chart = chart::load(&args.chart)?;
        files.insert(0, (HOSTED_CHART, rqchart::archive::pack(&chart).leak()));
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
