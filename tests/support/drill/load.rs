//! Writes 20 rows a second during a drill. Each row goes to a random Ready pod, as through a Service.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use serde_json::json;

use super::cluster::{Cluster, Failure, Outcome};
use super::rqlite::{self, TABLE};
use crate::writer::{Writer, repeat_during};

/// Several threads, so that a pod that doesn't answer delays only some rows.
const THREADS: u64 = 4;
/// The time between two rows of one thread.
const INTERVAL: Duration = Duration::from_millis(1000 * THREADS / 20);

/// Threads that write until they are stopped, or until this is dropped.
pub struct Load {
    paused: Arc<AtomicBool>,
    /// The thread ends when the sender is dropped.
    running: Option<(mpsc::Sender<()>, JoinHandle<()>)>,
}

impl Load {
    pub fn start(cluster: Arc<dyn Cluster>, writer: Arc<Writer>) -> Self {
        let (paused, (sender, stopped)) = (Arc::new(AtomicBool::new(false)), mpsc::channel());
        let is_paused = Arc::clone(&paused);
        let thread = thread::spawn(move || {
            let write = || {
                if !is_paused.load(Ordering::Relaxed) {
                    _ = writer.write(|id| insert(&*cluster, id));
                }
            };
            repeat_during((0..THREADS).map(|_| &write), INTERVAL, || _ = stopped.recv());
        });
        Self { paused, running: Some((sender, thread)) }
    }

    /// Sends no new rows while paused. Doesn't wait for rows that were sent before.
    pub fn pause(&self, paused: bool) {
        self.paused.store(paused, Ordering::Relaxed);
    }

    /// Stops writing, after the last rows were answered.
    pub fn stop(&mut self) {
        if let Some((sender, thread)) = self.running.take() {
            drop(sender);
            _ = thread.join();
        }
    }
}

impl Drop for Load {
    fn drop(&mut self) {
        self.stop();
    }
}

/// Creates the table through a Ready pod.
pub fn create_table(cluster: &dyn Cluster) -> Outcome {
    // An earlier attempt may have succeeded without an answer.
    let create = json!([format!("CREATE TABLE IF NOT EXISTS {TABLE} (id INTEGER PRIMARY KEY)")]);
    rqlite::execute(cluster, choose_pod(cluster, 0).unwrap_or_default(), &create)
}

fn insert(cluster: &dyn Cluster, id: u64) -> Outcome {
    rqlite::execute(cluster, choose_pod(cluster, id)?, &json!([[format!("INSERT INTO {TABLE}(id) VALUES(?)"), id]]))
}

/// Chooses a Ready pod for a request: at random, but always the same for the same number.
pub fn choose_pod(cluster: &dyn Cluster, number: u64) -> Outcome<u32> {
    let ready: Vec<_> = cluster.pods().into_iter().filter(|pod| pod.ready).map(|pod| pod.ordinal).collect();
    // Knuth's multiplicative hash spreads consecutive numbers.
    let spread = usize::try_from(number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32).unwrap_or_default();
    spread.checked_rem(ready.len()).map(|index| ready[index]).ok_or_else(|| Failure::new("no pod is Ready"))
}
