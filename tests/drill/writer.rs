//! A client that writes 20 rows a second during a drill and remembers which were acknowledged.
//!
//! It sends each row to a random Ready pod, as a Service would. A row is sent once, whatever the answer. Only acknowledged rows must
//! be there at the end.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle, sleep};
use std::time::{Duration, Instant};

use serde_json::json;

use super::cluster::{Cluster, Outcome};
use super::rqlite::{self, TABLE};
use super::watch::AcknowledgedBefore;

/// Several threads, so that a pod that doesn't answer delays only some rows.
const THREADS: u64 = 4;
/// The time between two rows of one thread. Together they write 20 rows a second.
const PAUSE: Duration = Duration::from_millis(1000 * THREADS / 20);

/// The acknowledged rows, each with its time.
#[derive(Debug, Default)]
struct Ledger {
    acknowledged: Vec<(u64, Instant)>,
}

impl Ledger {
    fn before(&self, moment: Instant) -> BTreeSet<u64> {
        self.acknowledged.iter().filter(|(_, at)| *at < moment).map(|(id, _)| *id).collect()
    }
}

/// A client that writes until it is stopped or dropped.
pub struct Writer {
    ledger: Arc<Mutex<Ledger>>,
    paused: Arc<AtomicBool>,
    stop: Arc<AtomicBool>,
    threads: Vec<JoinHandle<()>>,
}

impl Writer {
    /// Creates the table through a Ready pod.
    ///
    /// # Errors
    /// When the pod doesn't answer or refuses.
    pub fn create_table(cluster: &dyn Cluster) -> Outcome {
        // An earlier attempt may have succeeded without an answer.
        let create = json!([format!("CREATE TABLE IF NOT EXISTS {TABLE} (id INTEGER PRIMARY KEY)")]);
        rqlite::execute(cluster, choose_pod(cluster, 0).unwrap_or_default(), &create)
    }

    /// Starts to write.
    pub fn start(cluster: &Arc<dyn Cluster>) -> Self {
        let (ledger, stop) = (Arc::new(Mutex::new(Ledger::default())), Arc::new(AtomicBool::new(false)));
        let (next, paused) = (Arc::new(AtomicU64::new(1)), Arc::new(AtomicBool::new(false)));
        let start_thread = |_| {
            let (cluster, ledger, stop) = (Arc::clone(cluster), Arc::clone(&ledger), Arc::clone(&stop));
            let (next, paused) = (Arc::clone(&next), Arc::clone(&paused));
            thread::spawn(move || {
                while !stop.load(Ordering::Relaxed) {
                    let begin = Instant::now();
                    if !paused.load(Ordering::Relaxed) {
                        write(&*cluster, &ledger, next.fetch_add(1, Ordering::Relaxed));
                    }
                    sleep(PAUSE.saturating_sub(begin.elapsed()));
                }
            })
        };
        let threads = (0..THREADS).map(start_thread).collect();
        Self { ledger, paused, stop, threads }
    }

    /// Returns the rows acknowledged before this moment.
    pub fn acknowledged_before(&self, moment: Instant) -> BTreeSet<u64> {
        self.ledger.lock().expect("no writer panics").before(moment)
    }

    /// Returns [`Writer::acknowledged_before`] as a function for the observer.
    pub fn acknowledged_rows(&self) -> Box<AcknowledgedBefore> {
        let ledger = Arc::clone(&self.ledger);
        Box::new(move |moment| ledger.lock().expect("no writer panics").before(moment))
    }

    /// Counts the rows acknowledged since this moment.
    pub fn count_since(&self, moment: Instant) -> usize {
        let ledger = self.ledger.lock().expect("no writer panics");
        ledger.acknowledged.iter().filter(|(_, at)| *at >= moment).count()
    }

    /// Returns the longest time without an acknowledgement after this moment.
    pub fn longest_outage_since(&self, moment: Instant) -> Duration {
        let ledger = self.ledger.lock().expect("no writer panics");
        let mut times: Vec<_> = ledger.acknowledged.iter().map(|(_, at)| *at).filter(|at| *at >= moment).collect();
        times.push(moment);
        times.push(Instant::now());
        times.sort();
        times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
    }

    /// Sends no new rows while paused. Doesn't wait for rows that were sent before.
    pub fn pause(&self, paused: bool) {
        self.paused.store(paused, Ordering::Relaxed);
    }

    /// Stops writing, after the last rows were answered.
    pub fn stop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        for thread in self.threads.drain(..) {
            let _ = thread.join();
        }
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.stop();
    }
}

fn write(cluster: &dyn Cluster, ledger: &Mutex<Ledger>, id: u64) {
    let insert = json!([[format!("INSERT INTO {TABLE}(id) VALUES(?)"), id]]);
    if choose_pod(cluster, id).is_some_and(|ordinal| rqlite::execute(cluster, ordinal, &insert).is_ok()) {
        ledger.lock().expect("no writer panics").acknowledged.push((id, Instant::now()));
    }
}

/// Chooses a Ready pod for a row: at random, but always the same for the same row.
pub fn choose_pod(cluster: &dyn Cluster, row: u64) -> Option<u32> {
    let ready: Vec<_> = cluster.pods().into_iter().filter(|pod| pod.ready).map(|pod| pod.ordinal).collect();
    // Knuth's multiplicative hash spreads consecutive numbers.
    let spread = row.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
    let count = u64::try_from(ready.len()).unwrap_or(u64::MAX);
    ready.get(usize::try_from(spread.checked_rem(count)?).ok()?).copied()
}
