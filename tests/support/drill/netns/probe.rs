//! Runs startup, readiness and liveness probes as the kubelet does. [`super::kubelet`] acts on their results.

use std::net::{IpAddr, SocketAddr, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::thread::{self, JoinHandle, sleep};
use std::time::{Duration, Instant};

use crate::drill::cluster::{Failure, Outcome};
use crate::drill::http::{Client, Request};
use crate::drill::tls::Tls;

use super::container::{ContainerHandle, TICK};
use super::spec::{self, Handler, Probe, Scheme};

/// The result of a probe so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// Neither threshold has been reached.
    Unknown = 0,
    Passed = 1,
    Failed = 2,
}

/// Runs the handler of a probe or preStop hook.
#[derive(Debug, Clone)]
pub(super) struct Action {
    pub(super) handler: Handler,
    pub(super) handle: ContainerHandle,
    pub(super) address: IpAddr,
    pub(super) container: spec::Container,
}

impl Action {
    pub(super) fn run(&self, timeout: Duration) -> Outcome {
        match &self.handler {
            Handler::Exec(exec) => self.handle.exec(&exec.command, timeout).map(drop),
            Handler::HttpGet(get) => {
                let client = match get.scheme {
                    Scheme::Http => Client::PLAIN,
                    Scheme::Https => Client::with_tls(Tls::blind()?),
                };
                let response = client.send(self.socket(&get.port)?, &Request::get(&get.path, timeout))?;
                // For the kubelet a redirect is a success.
                if (200..400).contains(&response.status) { Ok(()) } else { Err(Failure::new(response.body)) }
            }
            Handler::TcpSocket(tcp) => Ok(TcpStream::connect_timeout(&self.socket(&tcp.port)?, timeout).map(drop)?),
        }
    }

    fn socket(&self, port: &serde_json::Value) -> Outcome<SocketAddr> {
        let number = self.container.port(port).ok_or_else(|| Failure::new(format!("there is no port {port}")))?;
        Ok((self.address, number).into())
    }
}

/// A thread that runs a probe at each period, until this is dropped.
#[derive(Debug)]
pub(super) struct Prober {
    verdict: Arc<AtomicU8>,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Prober {
    pub(super) fn start(probe: Probe, action: Action) -> Self {
        let (verdict, stop) = (Arc::new(AtomicU8::new(Verdict::Unknown as u8)), Arc::new(AtomicBool::new(false)));
        let (v, s) = (Arc::clone(&verdict), Arc::clone(&stop));
        let thread = thread::spawn(move || run_periodically(&probe, &action, &v, &s));
        Self { verdict, stop, thread: Some(thread) }
    }

    pub(super) fn verdict(&self) -> Verdict {
        match self.verdict.load(Ordering::Relaxed) {
            1 => Verdict::Passed,
            2 => Verdict::Failed,
            _ => Verdict::Unknown,
        }
    }
}

impl Drop for Prober {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        // Not joined: a handler may take long, and the container must not wait for it.
        drop(self.thread.take());
    }
}

fn run_periodically(probe: &Probe, action: &Action, verdict: &AtomicU8, stop: &AtomicBool) {
    let mut next = Instant::now() + probe.initial_delay();
    let (mut passed, mut failed) = (0, 0);
    loop {
        while Instant::now() < next {
            if stop.load(Ordering::Relaxed) {
                return;
            }
            sleep(TICK);
        }
        if action.run(probe.timeout()).is_ok() {
            (passed, failed) = (passed + 1, 0);
        } else {
            (passed, failed) = (0, failed + 1);
        }
        if stop.load(Ordering::Relaxed) {
            return;
        }
        if passed >= probe.successes() {
            verdict.store(Verdict::Passed as u8, Ordering::Relaxed);
        } else if failed >= probe.failures() {
            verdict.store(Verdict::Failed as u8, Ordering::Relaxed);
        }
        // A slow answer doesn't delay the next probe, but two never run at a time.
        next = (next + probe.period()).max(Instant::now());
    }
}
