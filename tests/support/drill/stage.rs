//! A release during a drill: the cluster, a client that writes all the time, and observers.
//!
//! [`Stage::open`] installs the release. Drills act on [`Stage::cluster`], and wait with the `wait…` methods, which all have limits.
//! [`Stage::finish`] makes the final checks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use super::checks;
use super::cluster::{Cluster, Delete, Eviction, Failure, Outcome, Pod};
use super::load::{self, Load};
use super::manifests::{Case, MAX_VOTERS, certificates, manifests};
use super::report::Report;
use super::rqlite;
use super::store::Store;
use super::variant::Variant;
use super::watch::Observer;
use crate::bulk;
use crate::writer::Writer;

/// The time between two checks of a condition.
const POLL: Duration = Duration::from_millis(100);
/// The limit for each step that makes the database large.
const FILLING: Duration = Duration::from_secs(120);

/// A running release, as a drill sees it.
pub struct Stage {
    /// The cluster, for the StatefulSet with the voters.
    pub cluster: Arc<dyn Cluster>,
    /// The release that was rendered.
    pub case: Case,
    /// For how long DNS repeats an answer.
    pub dns_cache: Duration,
    /// The measurements.
    pub report: Report,
    /// The rows that were acknowledged.
    pub writer: Arc<Writer>,
    /// The threads that write.
    pub load: Load,
    /// The observer of the voters' StatefulSet.
    pub observer: Observer,
    /// The cluster, for the StatefulSet of readers.
    pub readers: Arc<dyn Cluster>,
    /// The expected number of readers.
    pub reader_count: u32,
    /// The observer of the readers. None of them may ever lead.
    reader_observer: Observer,
    /// The store that the leader uploads to, if there are uploads and pods reach this program.
    store: Option<Store>,
    /// How many clusters are bootstrapped: one, unless the drill removes all disks.
    pub bootstraps: usize,
    /// Restarts of containers that the drill caused, by pod uid.
    allowed_restarts: BTreeMap<String, u32>,
    /// Whether readers may restart, too.
    readers_may_restart: bool,
    /// Whether a reader may lead, because an operator made it so.
    readers_may_lead: bool,
}

impl Stage {
    /// Installs the release, waits until all pods are Ready, and starts to write.
    ///
    /// # Errors
    /// When it doesn't become ready in time.
    pub fn open(case: Case, dns_cache: Duration, cluster: Arc<dyn Cluster>) -> Outcome<Self> {
        let mut report = Report::default();
        let readers = cluster.readers();
        let (observer, reader_observer) = (Observer::start(&cluster, case.seeds()), Observer::start(&readers, 0));
        if let Some(credentials) = cluster.credentials() {
            cluster.apply(&credentials.secrets(&certificates(&case)?)?)?;
        }
        let host = cluster.test_address().filter(|_| case.variant == Variant::BackedUp);
        let store = host.map(|host| Store::start(host, Duration::ZERO)).transpose()?;
        let case = Case { store: store.as_ref().map(Store::address), ..case };
        if case.variant == Variant::BackedUp {
            cluster.apply(&[Store::secret()])?;
        }
        cluster.apply(&manifests(&case)?)?;
        let begin = Instant::now();
        // Pods that start in order may each have to wait until DNS forgets that their name doesn't exist.
        let dns_delay = case.replicas.max(3) * dns_cache;
        until("the installation", Duration::from_secs(120) + dns_delay, || {
            all_ready(&*cluster, case.replicas)?;
            all_ready(&*readers, case.readers)
        })?;
        report.add_time("installed after", begin.elapsed());
        let ready = Instant::now();
        // Pods that are Ready before there is a leader are only reported, like pods that are Ready without data.
        until("creating a table", Duration::from_secs(20) + 3 * dns_cache, || load::create_table(&*cluster))?;
        if ready.elapsed() > POLL {
            report.add_time("Ready without a leader for", ready.elapsed());
        }
        bulk::fill(|statement| until("filling", FILLING, || rqlite::execute_long(&*cluster, 0, statement)))?;
        let writer = Arc::new(Writer::default());
        let load = Load::start(Arc::clone(&cluster), Arc::clone(&writer));
        observer.expect_rows(&writer);
        reader_observer.expect_rows(&writer);
        let stage = Self {
            cluster,
            case,
            dns_cache,
            report,
            writer,
            load,
            observer,
            bootstraps: 1,
            readers,
            reader_count: case.readers,
            reader_observer,
            store,
            allowed_restarts: BTreeMap::new(),
            readers_may_restart: false,
            readers_may_lead: false,
        };
        // The log of a grown database doesn't reach back to its start, so a new member needs a snapshot.
        if bulk::megabytes() > 0 && case.rqlite.is_none() {
            for ordinal in 0..case.replicas {
                until("cutting the log", FILLING, || {
                    rqlite::check_bulk(&*stage.cluster, ordinal)?;
                    rqlite::cut_log(&*stage.cluster, ordinal)
                })?;
            }
        }
        // Every drill starts with some rows that could be lost.
        sleep(Duration::from_secs(2));
        Ok(stage)
    }

    /// Waits until a condition holds, and reports the time as `label`.
    ///
    /// The limit is extended by three times the DNS cache, because several nodes may have to see a change one after the other.
    /// It also grows with the database.
    ///
    /// # Errors
    /// When the condition doesn't hold in time.
    pub fn wait(&mut self, label: &str, limit: Duration, mut holds: impl FnMut() -> bool) -> Outcome<Duration> {
        self.wait_for(label, limit, || if holds() { Ok(()) } else { Err(Failure::new("it did not happen")) })
    }

    /// The same as [`Stage::wait`], for a condition that says why it doesn't hold.
    ///
    /// # Errors
    /// When the condition doesn't hold in time, with its last reason.
    pub fn wait_for(&mut self, label: &str, limit: Duration, holds: impl FnMut() -> Outcome) -> Outcome<Duration> {
        let begin = Instant::now();
        until(label, limit + 3 * self.dns_cache + bulk::copy_time(), holds)?;
        self.report.add_time(label, begin.elapsed());
        Ok(begin.elapsed())
    }

    /// Waits until there are exactly this many pods, all Ready.
    ///
    /// # Errors
    /// When that doesn't happen in time.
    pub fn wait_all_ready(&mut self, label: &str, replicas: u32, limit: Duration) -> Outcome {
        let cluster = Arc::clone(&self.cluster);
        self.wait_for(label, limit, || all_ready(&*cluster, replicas)).map(drop)
    }

    /// Waits until there is the expected number of readers, all Ready.
    ///
    /// # Errors
    /// When that doesn't happen in time.
    pub fn wait_readers(&mut self, label: &str, limit: Duration) -> Outcome {
        let (readers, count) = (Arc::clone(&self.readers), self.reader_count);
        self.wait_for(label, limit, || all_ready(&*readers, count)).map(drop)
    }

    /// Waits until a new pod has replaced this reader and is Ready.
    ///
    /// # Errors
    /// When that doesn't happen in time.
    pub fn wait_reader_replaced(&mut self, label: &str, old: &Pod, limit: Duration) -> Outcome {
        let (readers, old) = (Arc::clone(&self.readers), old.clone());
        self.wait(label, limit, || is_replaced(&*readers, &old)).map(drop)
    }

    /// Waits until a new pod has replaced this one and is Ready.
    ///
    /// # Errors
    /// When that doesn't happen in time.
    pub fn wait_replaced(&mut self, label: &str, old: &Pod, limit: Duration) -> Outcome {
        let (cluster, old) = (Arc::clone(&self.cluster), old.clone());
        self.wait(label, limit, || is_replaced(&*cluster, &old)).map(drop)
    }

    /// Waits until the members are exactly these pods and the readers, with the first five pods as voters.
    ///
    /// # Errors
    /// When that doesn't happen in time.
    pub fn wait_members(&mut self, label: &str, replicas: u32, limit: Duration) -> Outcome {
        let (cluster, readers) = (Arc::clone(&self.cluster), self.reader_count);
        self.wait_for(label, limit, || checks::members(&*cluster, replicas, readers)).map(drop)
    }

    /// Returns the leader. Waits for an election if there is none.
    ///
    /// # Errors
    /// When there is none in time.
    pub fn leader(&self) -> Outcome<Pod> {
        let mut found = Err(Failure::new("there is no leader"));
        until("finding the leader", Duration::from_secs(20), || {
            let leader = self.cluster.pods().into_iter().find(|pod| self.leads(pod.ordinal));
            found = leader.ok_or_else(|| Failure::new("there is no leader"));
            found.clone().map(drop)
        })?;
        found
    }

    /// Whether this pod reports that it is the leader.
    pub fn leads(&self, ordinal: u32) -> bool {
        rqlite::raft_state(&*self.cluster, ordinal).is_ok_and(|state| state.leads)
    }

    /// Returns the voting follower with the highest ordinal.
    ///
    /// # Errors
    /// When there is none.
    pub fn follower(&self) -> Outcome<Pod> {
        let leader = self.leader()?.ordinal;
        let others = self.cluster.pods().into_iter().filter(|p| p.ordinal != leader && p.ordinal < MAX_VOTERS);
        others.max_by_key(|pod| pod.ordinal).ok_or_else(|| Failure::new("there is no follower"))
    }

    /// Returns the ordinals of three voters: the leader, and then the followers.
    ///
    /// # Errors
    /// When there is no leader among the first three pods.
    pub fn roles(&self) -> Outcome<[u32; 3]> {
        match self.leader()?.ordinal {
            0 => Ok([0, 1, 2]),
            1 => Ok([1, 0, 2]),
            2 => Ok([2, 0, 1]),
            _ => Err(Failure::new("this drill needs three pods")),
        }
    }

    /// Returns a pod by its ordinal.
    ///
    /// # Errors
    /// When there is none.
    pub fn pod(&self, ordinal: u32) -> Outcome<Pod> {
        let found = self.cluster.pods().into_iter().find(|pod| pod.ordinal == ordinal);
        found.ok_or_else(|| Failure::new(format!("there is no pod {ordinal}")))
    }

    /// Kills a pod without grace and waits until a new one is Ready.
    ///
    /// # Errors
    /// When that doesn't happen in time.
    pub fn kill_and_wait(&mut self, pod: &Pod, limit: Duration) -> Outcome {
        self.cluster.delete_pod(pod.ordinal, Delete::Now)?;
        self.wait_replaced(&format!("pod {} back after", pod.ordinal), pod, limit)
    }

    /// Evicts every pod as soon as the eviction API allows it, like a drain of all nodes.
    ///
    /// # Errors
    /// When a pod could not be evicted in time.
    pub fn evict_all(&mut self, limit: Duration) -> Outcome {
        let mut remaining = self.cluster.pods();
        let cluster = Arc::clone(&self.cluster);
        self.wait("evicted all after", limit, || {
            remaining.retain(|pod| !matches!(cluster.evict(pod.ordinal), Ok(Eviction::Accepted)));
            remaining.is_empty()
        })
        .map(drop)
    }

    /// Accepts all restarts so far, because the drill caused them: by a power cut, or by a frozen pod that its kubelet killed.
    pub fn allow_restarts(&mut self) {
        for pod in self.cluster.pods() {
            self.allowed_restarts.insert(pod.uid, pod.restarts);
        }
        self.readers_may_restart = true;
    }

    /// Accepts one restart of a pod since it was read, even if its kubelet hasn't reported that yet.
    pub fn allow_a_restart(&mut self, pod: &Pod) {
        let allowed = self.allowed_restarts.entry(pod.uid.clone()).or_default();
        *allowed = (*allowed).max(pod.restarts + 1);
    }

    /// From now on, accepts a reader that leads alone, because an operator makes it so.
    pub fn allow_leading_reader(&mut self) {
        self.readers_may_lead = true;
        self.reader_observer.allow_one_voter();
    }

    /// Lets the client write for some time.
    pub fn write_for(&self, time: Duration) {
        sleep(time);
    }

    /// Reports the longest time without an acknowledged write since `since`.
    ///
    /// # Errors
    /// When it is longer than `limit`.
    pub fn check_outage(&mut self, since: Instant, limit: Duration) -> Outcome {
        let outage = self.writer.longest_outage_since(since);
        self.report.add_time("write outage", outage);
        let limit = limit + 2 * self.dns_cache;
        if outage <= limit {
            Ok(())
        } else {
            Err(Failure::new(format!("no write was acknowledged for {outage:.1?}; the limit is {limit:?}")))
        }
    }

    /// Stops writing and makes the final checks:
    ///
    /// - `replicas` pods and all readers are Ready, and they are the members, with one leader.
    /// - All acknowledged rows are on each of them, and in the store.
    /// - One cluster was bootstrapped, and no reader led.
    /// - No container restarted without a reason, and none has zombies.
    /// - A secured release refuses clients without credentials.
    ///
    /// # Errors
    /// When a check fails.
    pub fn finish(&mut self, replicas: u32) -> Outcome {
        let end = Instant::now();
        self.write_for(Duration::from_secs(1));
        self.load.stop();
        self.wait_all_ready("all Ready at the end", replicas, Duration::from_secs(60))?;
        self.wait_readers("readers Ready at the end", Duration::from_secs(90))?;
        self.wait_members("members at the end", replicas, Duration::from_secs(15))?;
        let acknowledged = self.writer.acknowledged_before(Instant::now());
        // Followers may get the last rows a moment later.
        until("all rows everywhere", Duration::from_secs(5), || {
            checks::rows(&*self.cluster, replicas, &acknowledged)?;
            checks::rows(&*self.readers, self.reader_count, &acknowledged).map_err(|failure| failure.context("readers"))
        })?;
        self.report.add(format!("{} rows", acknowledged.len()));
        if let Some(store) = &self.store {
            let uploaded =
                || if store.last_upload() > Some(end) { Ok(()) } else { Err(Failure::new("the last upload is older")) };
            until("uploading the last rows", Duration::from_secs(15), uploaded)?;
        }
        for (prefix, observer) in [("", &mut self.observer), ("reader: ", &mut self.reader_observer)] {
            observer.stop();
            let seen = observer.seen();
            for remark in &seen.ready_without_data {
                self.report.add(format!("{prefix}{remark}"));
            }
            checks::one_cluster(&seen)?;
        }
        if !self.readers_may_lead {
            checks::readers_never_lead(&self.reader_observer.seen())?;
        }
        checks::bootstraps(self.bootstraps, &self.cluster.logs())?;
        checks::strangers_refused(&*self.cluster)?;
        checks::strangers_refused(&*self.readers)?;
        checks::no_zombies(&*self.cluster)?;
        checks::no_zombies(&*self.readers)?;
        if !self.readers_may_restart {
            checks::no_restarts(&self.readers.pods(), &BTreeMap::new()).map_err(|f| f.context("readers"))?;
        }
        checks::no_restarts(&self.cluster.pods(), &self.allowed_restarts)
    }
}

fn is_replaced(cluster: &dyn Cluster, old: &Pod) -> bool {
    cluster.pods().iter().any(|pod| pod.ordinal == old.ordinal && pod.uid != old.uid && pod.ready)
}

pub(super) fn all_ready(cluster: &dyn Cluster, replicas: u32) -> Outcome {
    let pods = cluster.pods();
    if pods.len() == replicas as usize && pods.iter().all(|pod| pod.ready) {
        return Ok(());
    }
    let state = |pod: &Pod| format!("{} {}", pod.ordinal, if pod.ready { "Ready" } else { "not Ready" });
    Err(Failure::new(format!("pods: {}", pods.iter().map(state).collect::<Vec<_>>().join(", "))))
}

/// Polls a condition until it holds.
///
/// # Errors
/// When it doesn't hold in time, with its last reason.
pub fn until(step: &str, limit: Duration, mut holds: impl FnMut() -> Outcome) -> Outcome {
    let deadline = Instant::now() + limit;
    loop {
        match holds() {
            Ok(()) => return Ok(()),
            Err(failure) if Instant::now() >= deadline => {
                return Err(Failure::new(format!("{step}: not within {limit:?}: {failure}")));
            }
            Err(_) => sleep(POLL),
        }
    }
}
