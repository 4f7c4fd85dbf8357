//! Compares the simulator with a real cluster.
//!
//! After each operation the cluster must come to rest in the state that the simulator predicts: the same pods, Ready or not, a leader or
//! none, and the same members and voters. At the end, both must agree on whether rows were lost.

pub mod acts;

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use libtest_mimic::Failed;
use rqchart_core::internal::simulate::{Behaviour, Simulator, Trace};
use rqchart_core::topology::Topology;

use crate::drill::manifests::{self, Case, Formation};
use crate::drill::stage::Stage;
use crate::drill::variant::Variant;
use crate::drill::{Cluster, Failure, Outcome, rqlite};

use acts::{Act, Away, Random};

/// The default number of random plays.
const DEFAULT_PLAYS: u64 = 4;
/// The seeds of the simulations for each play. Several, because some results depend on random.
const SEEDS: std::ops::Range<u64> = 1..17;
/// How long a member may be unreachable before it is removed. Short, so that tests end soon.
const GRACE: Duration = Duration::from_secs(20);
/// For how long a slow DNS repeats an answer, as in clusters that kubeadm made before v1.34.
const SLOW_DNS: Duration = Duration::from_secs(30);
/// The limit until a cluster is at rest.
const REST_LIMIT: Duration = Duration::from_secs(120);
/// For how long a state must last to count as at rest.
const STABLE: Duration = Duration::from_secs(3);
/// The same without a leader, because there may be an election soon.
const STABLE_WITHOUT_LEADER: Duration = Duration::from_secs(12);

/// A cluster and a list of operations on it.
#[derive(Debug, Clone)]
pub struct Play {
    /// The name of the test. It contains the formation and the seed.
    pub name: String,
    /// The order in which pods start.
    pub formation: Formation,
    /// The numbers of pods and of readers at installation.
    pub replicas: (u32, u32),
    /// The operations.
    pub acts: Vec<Act>,
    /// For how long DNS repeats an answer.
    pub dns_cache: Duration,
}

impl Play {
    /// Returns `$RQCHART_SIMULATED` random plays.
    pub fn random() -> impl Iterator<Item = Self> {
        let count =
            std::env::var("RQCHART_SIMULATED").ok().and_then(|count| count.parse().ok()).unwrap_or(DEFAULT_PLAYS);
        (0..count).map(Self::from_seed)
    }

    fn from_seed(seed: u64) -> Self {
        let (mut random, mut extra) = (Random(seed), Random(!seed));
        let formation = if random.below(2) == 0 { Formation::Ordered } else { Formation::Parallel };
        let replicas = [3, 3, 5, 6, 2, 1][random.below(6) as usize];
        let slow = extra.below(6) == 0;
        let prefix = if slow { "slow_dns::" } else { "" };
        Self {
            name: format!("{formation}::{prefix}seed_{seed}"),
            formation,
            replicas: (replicas, 0),
            acts: random.acts(replicas, &mut extra),
            dns_cache: if slow { SLOW_DNS } else { Duration::ZERO },
        }
    }

    /// Runs the operations on the cluster and in the simulator. Writes the cluster's logs to a new folder in `logs` if they differ.
    ///
    /// # Errors
    /// When they differ, or the cluster fails.
    pub fn run(&self, cluster: &Arc<dyn Cluster>, logs: &Path) -> Result<(), Failed> {
        let outcome = self.compare(cluster);
        let result = outcome.as_ref().map_or_else(ToString::to_string, ToString::to_string);
        let Self { name, replicas: (replicas, _), acts, .. } = self;
        let _ = writeln!(io::stdout(), "     {name}: {replicas} replicas, {acts:?}: {result}");
        if outcome.is_err() {
            let folder = logs.join(name.replace("::", "-"));
            let _ = std::fs::create_dir_all(&folder);
            for log in cluster.logs() {
                let _ = std::fs::write(folder.join(log.name), log.text);
            }
        }
        outcome.map(drop).map_err(Failed::from)
    }

    /// Runs all operations, and compares the states after each one. Returns the times until the cluster was at rest.
    fn compare(&self, cluster: &Arc<dyn Cluster>) -> Outcome<String> {
        let case = self.case();
        let simulators = simulators(&manifests::topology(&case)?);
        let mut stage = Stage::open(case, self.dns_cache, Arc::clone(cluster))?;
        // The simulator predicts second clusters too, so they are no failure here.
        stage.observer.stop();
        let mut times = String::new();
        for index in 0..self.acts.len() {
            let done = &self.acts[..=index];
            let (scenario, away) = (acts::scenario(done, self.dns_cache), Away::after(done));
            let traces = simulators.iter().flat_map(|simulator| SEEDS.map(|seed| simulator.play(&scenario, seed)));
            let mut expected: Vec<(State, bool)> = Vec::new();
            for trace in traces {
                let outcome = (State::simulated(&trace, &away), trace.lost > 0);
                if !expected.contains(&outcome) {
                    expected.push(outcome);
                }
            }
            let step = || format!("at the last of {done:?}, from {}", State::observed(&stage, &away));
            acts::perform(&stage, self.acts[index]).map_err(|failure| failure.context(step()))?;
            let is_last = done.len() == self.acts.len();
            if matches!(self.acts[index], Act::Lost(_)) && !is_last {
                // The cluster is not at rest for ten minutes, until pods give up joining.
                sleep(Duration::from_secs(20));
                continue;
            }
            let begin = Instant::now();
            let found = wait_for(&stage, &away, &expected)
                .map_err(|failure| failure.context(format!("after {done:?}, expected {}", expected[0].0)))?;
            let _ = write!(times, "{:.0?} {}", begin.elapsed(), if found > 0 { "(one of several) " } else { "" });
            if is_last {
                check_lost_rows(&mut stage, &expected[found].0, &expected)?;
            }
        }
        Ok(times)
    }

    fn case(&self) -> Case {
        let (replicas, readers) = self.replicas;
        Case { replicas, readers, grace: GRACE, ..Case::new(self.formation, Variant::Plain) }
    }
}

/// Returns two simulators, whose pods start at different speeds. If a result depends on that, each of them is right.
///
/// A pod of processes starts before a leader notices that it lost its quorum; a pod in Kubernetes mostly starts later.
fn simulators(topology: &Topology) -> [Simulator; 2] {
    let mut fast = Behaviour::of(topology);
    fast.start_millis = 50;
    [Simulator::behaving(topology, fast), Simulator::of(topology)]
}

/// The state that is compared.
#[derive(Debug, PartialEq, Eq)]
struct State {
    /// Returns the pods that exist, and whether each is Ready.
    pods: BTreeMap<u32, bool>,
    /// Whether each member votes, by id, as the leader reports it. `None` if there is no reachable leader.
    members: Option<BTreeMap<String, bool>>,
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "pods {:?}, members {:?}", self.pods, self.members)
    }
}

impl State {
    fn simulated(trace: &Trace, away: &Away) -> Self {
        let ordinal = |name: &str| name.strip_prefix("rqdb-").and_then(|ordinal| ordinal.parse().ok());
        let pods = trace.pods.iter().filter_map(|pod| Some((ordinal(&pod.name)?, pod.ready)));
        let leader = trace.states.last().filter(|state| state.quorum).and_then(|state| state.leader.as_ref());
        let answers = |name: &str| ordinal(name).is_some_and(|ordinal| !away.cut.contains(&ordinal));
        let leader = trace.pods.iter().find(|pod| Some(&pod.name) == leader && answers(&pod.name));
        Self {
            pods: pods.filter(|(ordinal, _)| !away.down.contains(ordinal)).collect(),
            members: leader.map(|leader| {
                let voters = leader.voters.iter().map(|name| (name.clone(), true));
                voters.chain(leader.non_voters.iter().map(|name| (name.clone(), false))).collect()
            }),
        }
    }

    fn observed(stage: &Stage, away: &Away) -> Self {
        let mut pods = stage.cluster.pods();
        // A pod without a node may exist and wait.
        pods.retain(|pod| !away.down.contains(&pod.ordinal));
        let leader = pods.iter().find(|pod| !away.cut.contains(&pod.ordinal) && stage.leads(pod.ordinal));
        let members = leader.and_then(|leader| rqlite::members(&*stage.cluster, leader.ordinal).ok());
        Self {
            pods: pods.iter().map(|pod| (pod.ordinal, pod.ready)).collect(),
            members: members.map(|all| all.into_iter().map(|member| (member.id, member.voter)).collect()),
        }
    }
}

/// Waits until the cluster is at rest in one of the expected states. Returns its index.
fn wait_for(stage: &Stage, away: &Away, expected: &[(State, bool)]) -> Outcome<usize> {
    let deadline = Instant::now() + REST_LIMIT + 3 * stage.dns_cache;
    let mut stable: Option<(usize, Instant)> = None;
    loop {
        let seen = State::observed(stage, away);
        let found = expected.iter().position(|(state, _)| seen == *state);
        if let Some(found) = found {
            let since = match stable {
                Some((same, since)) if same == found => since,
                _ => Instant::now(),
            };
            // Who has an old address may stable be dropped for it.
            let required = stage.dns_cache + if seen.members.is_some() { STABLE } else { STABLE_WITHOUT_LEADER };
            if since.elapsed() >= required {
                return Ok(found);
            }
            stable = Some((found, since));
        } else {
            stable = None;
            if Instant::now() > deadline {
                return Err(Failure::new(format!("it is {seen}")));
            }
        }
        sleep(Duration::from_millis(500));
    }
}

/// Checks that rows were lost only if the simulator predicts it. Does nothing if there is no reachable leader.
fn check_lost_rows(stage: &mut Stage, rest: &State, expected: &[(State, bool)]) -> Outcome {
    stage.load.stop();
    let acknowledged = stage.writer.acknowledged_before(Instant::now());
    let leads = stage.cluster.pods().into_iter().find(|pod| stage.leads(pod.ordinal));
    let Some(leader) = leads.filter(|_| rest.members.is_some()) else { return Ok(()) };
    let found = rqlite::row_ids(&*stage.cluster, leader.ordinal).unwrap_or_default();
    let lost = acknowledged.difference(&found).count();
    if expected.iter().any(|(state, loses)| state == rest && *loses == (lost > 0)) {
        return Ok(());
    }
    Err(Failure::new(format!("{lost} of {} rows are lost; the simulator predicts otherwise", acknowledged.len())))
}
