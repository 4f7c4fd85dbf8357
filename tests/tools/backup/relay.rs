//! The network between a client and a store. It can be slow, lose connections, or refuse requests.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread::{self, sleep};
use std::time::Duration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Network {
    Good,
    /// 80 kB a second.
    Slow,
    /// Connections end after 64 kB in one direction.
    Breaking,
    /// The same, but only on the way to the store.
    BreakingUploads,
    /// Requests outside this folder of the bucket get 403, as with keys whose policy names the folder.
    OnlyFolder(&'static str),
}

pub(crate) struct Relay {
    pub(crate) address: SocketAddr,
    network: Arc<Mutex<Network>>,
}

impl Relay {
    pub(crate) fn start(store: SocketAddr) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let relay = Self { address: listener.local_addr().unwrap(), network: Arc::new(Mutex::new(Network::Good)) };
        let network = Arc::clone(&relay.network);
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let Ok(server) = TcpStream::connect(store) else { continue };
                for (from, to, is_upload) in [(&client, &server, true), (&server, &client, false)] {
                    let (from, to, network) =
                        (from.try_clone().unwrap(), to.try_clone().unwrap(), Arc::clone(&network));
                    thread::spawn(move || forward(from, to, is_upload, &network));
                }
            }
        });
        relay
    }

    pub(crate) fn set(&self, network: Network) {
        *self.network.lock().unwrap() = network;
    }
}

fn forward(mut from: TcpStream, mut to: TcpStream, is_upload: bool, network: &Mutex<Network>) {
    let (mut buffer, mut since_breaking) = ([0; 4096], 0);
    while let Ok(length @ 1..) = from.read(&mut buffer) {
        let network = *network.lock().unwrap();
        match network {
            Network::Slow => sleep(Duration::from_millis(50)),
            Network::Breaking => since_breaking += length,
            Network::BreakingUploads if is_upload => since_breaking += length,
            Network::OnlyFolder(folder) if is_upload && is_outside(&buffer[..length], folder) => {
                let _ = from.write_all(b"HTTP/1.1 403 Forbidden\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
                break;
            }
            Network::Good | Network::BreakingUploads | Network::OnlyFolder(_) => {}
        }
        if since_breaking > 64_000 || to.write_all(&buffer[..length]).is_err() {
            break;
        }
    }
    let _ = to.shutdown(Shutdown::Both);
}

/// Whether these bytes begin a request that neither names an object in the folder nor lists it.
fn is_outside(bytes: &[u8], folder: &str) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let Some(line) = text.lines().next().filter(|line| line.ends_with(" HTTP/1.1")) else { return false };
    !line.contains(&format!(" /backups/{folder}/")) && !line.contains(&format!("prefix={folder}%2F"))
}
