//! Observes the pods during a drill, several times a second.
//!
//! It checks what must hold at every moment: there is one cluster, and a Ready pod has the data.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::{self, JoinHandle, sleep};
use std::time::{Duration, Instant};

use super::cluster::{Cluster, Pod};
use super::rqlite;
use crate::writer::Writer;

/// The time between two observations.
const PERIOD: Duration = Duration::from_millis(200);

/// Everything observed so far.
#[derive(Debug, Default, Clone)]
pub struct Observations {
    /// Nodes that led a cluster of their own, or two leaders in one term. The drill fails.
    pub second_cluster: Vec<String>,
    /// Pods that were Ready without rows that had been acknowledged before. This is only reported.
    pub ready_without_data: Vec<String>,
    /// The first leader.
    pub first_leader: Option<u32>,
    /// The pods in the order in which they became Ready.
    pub first_ready: Vec<u32>,
    /// The moments at which there was a leader.
    pub leader_seen: Vec<Instant>,
    /// The fewest pods in service at once since [`Observer::count_in_service`]: running, not being deleted, and Ready before. They
    /// needn't be Ready now, because a healthy follower is not Ready during an election.
    pub fewest_in_service: Option<usize>,
    /// Whether a cluster may have one voter. If several pods bootstrapped the cluster, one voter means a second cluster.
    one_voter_is_allowed: bool,
    /// The leader of each term, by ordinal.
    leaders: BTreeMap<u64, u32>,
}

/// A thread that observes the pods until this is dropped.
pub struct Observer {
    seen: Arc<Mutex<Observations>>,
    writer: Arc<OnceLock<Arc<Writer>>>,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Observer {
    /// Starts to observe a cluster that `seeds` pods bootstrap together.
    pub fn start(cluster: &Arc<dyn Cluster>, seeds: u32) -> Self {
        let (seen, stop) = (Arc::new(Mutex::new(Observations::default())), Arc::new(AtomicBool::new(false)));
        seen.lock().expect("nobody else has it yet").one_voter_is_allowed = seeds == 1;
        let writer = Arc::new(OnceLock::new());
        let observer = ObserverThread {
            cluster: Arc::clone(cluster),
            seen: Arc::clone(&seen),
            writer: Arc::clone(&writer),
            ready: BTreeMap::new(),
            ever_ready: BTreeSet::new(),
        };
        let stopped = Arc::clone(&stop);
        let thread = thread::spawn(move || observer.run(&stopped));
        Self { seen, writer, stop, thread: Some(thread) }
    }

    /// From now on, checks that pods which become Ready have the acknowledged rows.
    pub fn expect_rows(&self, writer: &Arc<Writer>) {
        self.writer.get_or_init(|| Arc::clone(writer));
    }

    /// Returns what was observed so far.
    pub fn seen(&self) -> Observations {
        self.seen.lock().expect("the observer does not panic").clone()
    }

    /// From now on, accepts a cluster with one voter, because an operator made it.
    pub fn allow_one_voter(&self) {
        self.seen.lock().expect("the observer does not panic").one_voter_is_allowed = true;
    }

    /// Starts to count the pods in service again.
    pub fn count_in_service(&self) {
        self.seen.lock().expect("the observer does not panic").fewest_in_service = None;
    }

    /// Stops the thread.
    pub fn stop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

impl Drop for Observer {
    fn drop(&mut self) {
        self.stop();
    }
}

struct ObserverThread {
    cluster: Arc<dyn Cluster>,
    seen: Arc<Mutex<Observations>>,
    writer: Arc<OnceLock<Arc<Writer>>>,
    /// The pods that were Ready last time, by uid.
    ready: BTreeMap<String, u32>,
    /// The uids of all pods that ever were Ready.
    ever_ready: BTreeSet<String>,
}

impl ObserverThread {
    fn run(mut self, stop: &AtomicBool) {
        while !stop.load(Ordering::Relaxed) {
            let begin = Instant::now();
            let pods = self.cluster.pods();
            self.observe_ready_pods(&pods, begin);
            self.observe_leaders(&pods);
            sleep(PERIOD.saturating_sub(begin.elapsed()));
        }
    }

    fn observe_ready_pods(&mut self, pods: &[Pod], now: Instant) {
        let ready: BTreeMap<_, _> = pods.iter().filter(|p| p.ready).map(|p| (p.uid.clone(), p.ordinal)).collect();
        self.ever_ready.extend(ready.keys().cloned());
        let serves = |pod: &&Pod| pod.running && !pod.terminating && self.ever_ready.contains(&pod.uid);
        let in_service = pods.iter().filter(serves).count();
        let fresh: Vec<_> = ready.iter().filter(|(uid, _)| !self.ready.contains_key(*uid)).map(|(_, o)| *o).collect();
        {
            let mut seen = self.seen.lock().expect("the observer does not panic");
            seen.fewest_in_service = Some(seen.fewest_in_service.map_or(in_service, |fewest| fewest.min(in_service)));
            for ordinal in &fresh {
                if !seen.first_ready.contains(ordinal) {
                    seen.first_ready.push(*ordinal);
                }
            }
        }
        for ordinal in fresh {
            self.check_rows(ordinal, now);
        }
        self.ready = ready;
    }

    /// Checks the rows of a pod that has become Ready. Its probe ran up to one period ago, so only older rows are expected.
    fn check_rows(&self, ordinal: u32, now: Instant) {
        let before = now.checked_sub(Duration::from_secs(3)).unwrap_or(now);
        let Some(acknowledged) = self.writer.get().map(|writer| writer.acknowledged_before(before)) else { return };
        let missing = match rqlite::row_ids(&*self.cluster, ordinal) {
            Ok(found) => acknowledged.difference(&found).count(),
            Err(_) => acknowledged.len(),
        };
        if missing > 0 {
            let text = format!("pod {ordinal} was Ready without {missing} of {} rows", acknowledged.len());
            self.seen.lock().expect("the observer does not panic").ready_without_data.push(text);
        }
    }

    fn observe_leaders(&self, pods: &[Pod]) {
        let ask = |pod: &Pod| Some((pod.ordinal, rqlite::raft_state(&*self.cluster, pod.ordinal).ok()?));
        // In parallel, so that a pod that doesn't answer delays no other.
        let states: Vec<_> = thread::scope(|scope| {
            let threads: Vec<_> = pods.iter().filter(|p| p.running).map(|p| scope.spawn(move || ask(p))).collect();
            threads.into_iter().filter_map(|thread| thread.join().ok().flatten()).collect()
        });
        let mut seen = self.seen.lock().expect("the observer does not panic");
        for (ordinal, state) in states.iter().filter(|(_, state)| state.leads) {
            seen.leader_seen.push(Instant::now());
            seen.first_leader.get_or_insert(*ordinal);
            let other = *seen.leaders.entry(state.term).or_insert(*ordinal);
            if other != *ordinal {
                seen.second_cluster.push(format!("pods {other} and {ordinal} both lead term {}", state.term));
            }
            if state.voters == 1 && !seen.one_voter_is_allowed {
                seen.second_cluster.push(format!("pod {ordinal} leads a cluster of its own"));
            }
        }
    }
}
