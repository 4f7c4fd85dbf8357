//! Passes each connection on to one node, as a Service of Kubernetes does.

use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{io, thread};

pub struct Service {
    pub url: String,
    connections: Arc<AtomicUsize>,
}

impl Service {
    /// The first connection goes to the first node, and so on. The last node gets all further ones.
    pub fn start(nodes: &[SocketAddr]) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let service = Self { url: format!("http://{}", listener.local_addr().unwrap()), connections: Arc::default() };
        let (nodes, connections) = (nodes.to_vec(), Arc::clone(&service.connections));
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let index = connections.fetch_add(1, Ordering::SeqCst).min(nodes.len() - 1);
                if let Ok(node) = TcpStream::connect(nodes[index]) {
                    forward(client.try_clone().unwrap(), node.try_clone().unwrap());
                    forward(node, client);
                }
            }
        });
        service
    }

    pub fn connections(&self) -> usize {
        self.connections.load(Ordering::SeqCst)
    }
}

fn forward(mut from: TcpStream, mut to: TcpStream) {
    thread::spawn(move || {
        _ = io::copy(&mut from, &mut to);
        _ = to.shutdown(Shutdown::Write);
    });
}
