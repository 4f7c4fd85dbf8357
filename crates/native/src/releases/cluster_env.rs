//! The file `cluster.env`: what the pods' scripts know about the cluster. It is written for the scripts and read back by
//! [`plan`](crate::plan).
//!
//! The file is in the ConfigMap with the scripts, not in the pod template. Pods read it at each start, so a cluster that is
//! scaled needs no restart. `chart/scripts/env.sh` reads the same variables.

use std::fmt;

use rqchart_core::internal::topology::Topology;

/// The key of the file in its ConfigMap.
pub(crate) const FILE_NAME: &str = "cluster.env";

/// The variables of `cluster.env`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ClusterEnv<'a> {
    /// `SEEDS`: pods with an ordinal below this one can start a new cluster together.
    pub(crate) seeds: u32,
    /// `VOTERS`: how many pods vote.
    pub(crate) voters: u32,
    /// `MAX_VOTERS`: pods with this ordinal or a higher one never vote.
    pub(crate) max_voters: u32,
    /// `SET`: the StatefulSet of the voters.
    pub(crate) set: &'a str,
    /// `HEADLESS`: the Service that gives the voters their DNS names.
    pub(crate) headless: &'a str,
    /// `CLIENT_SERVICE`: the voters' Service for clients. Only `status` reads it, to see whether that is missing.
    pub(crate) client: Option<&'a str>,
    /// `REPLICAS`: how many pods the StatefulSet has, if some of them never vote.
    pub(crate) replicas: Option<u32>,
    pub(crate) readers: Option<ReaderPool<'a>>,
    pub(crate) recovery: Option<Recovery<'a>>,
}

/// The pool of read-only pods.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ReaderPool<'a> {
    /// `READERS`: how many there are at least.
    pub(crate) count: usize,
    /// `READER_SET`: their StatefulSet.
    pub(crate) set: &'a str,
    /// `READER_HEADLESS`: the Service that gives them their DNS names.
    pub(crate) headless: &'a str,
}

/// A recovery after a majority of the disks was lost.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Recovery<'a> {
    /// `SURVIVOR`: the ordinal of the pod whose data is kept.
    pub(crate) survivor: u32,
    /// `RECOVERY`: the name of this recovery. A disk takes part in each name once.
    pub(crate) attempt: &'a str,
}

impl<'a> ClusterEnv<'a> {
    pub(crate) fn from_topology(topology: &'a Topology) -> Self {
        let cluster = &topology.cluster;
        let Topology { voters, readers, recovery, .. } = topology;
        Self {
            seeds: cluster.seeds,
            voters: cluster.voters,
            max_voters: cluster.max_voters,
            set: &voters.name,
            headless: &voters.headless.name,
            client: topology.services.client.as_ref().map(|service| service.name.as_str()),
            replicas: (cluster.replicas > cluster.max_voters).then_some(cluster.replicas),
            readers: readers.as_ref().map(|readers| ReaderPool {
                count: readers.members.len(),
                set: &readers.name,
                headless: &readers.headless.name,
            }),
            recovery: recovery
                .as_ref()
                .map(|recovery| Recovery { survivor: recovery.survivor.count(), attempt: recovery.attempt.as_str() }),
        }
    }

    /// Reads the file's text. Returns `None` if a variable that is always written is missing or isn't a number.
    pub(crate) fn parse(text: &'a str) -> Option<Self> {
        let value = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
        let number = |name: &str| value(name)?.parse().ok();
        let readers = || {
            let (count, set, headless) = (value("READERS")?, value("READER_SET")?, value("READER_HEADLESS")?);
            Some(ReaderPool { count: count.parse().ok()?, set, headless })
        };
        let recovery = || Some(Recovery { survivor: number("SURVIVOR")?, attempt: value("RECOVERY")? });
        Some(Self {
            seeds: number("SEEDS")?,
            voters: number("VOTERS")?,
            max_voters: number("MAX_VOTERS")?,
            set: value("SET")?,
            headless: value("HEADLESS")?,
            client: value("CLIENT_SERVICE"),
            replicas: number("REPLICAS"),
            readers: readers(),
            recovery: recovery(),
        })
    }
}

/// Writes the file's text.
impl fmt::Display for ClusterEnv<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seeds, voters, max_voters, set, headless, .. } = self;
        writeln!(f, "SEEDS={seeds}\nVOTERS={voters}\nMAX_VOTERS={max_voters}\nSET={set}\nHEADLESS={headless}")?;
        if let Some(client) = self.client {
            writeln!(f, "CLIENT_SERVICE={client}")?;
        }
        if let Some(replicas) = self.replicas {
            writeln!(f, "REPLICAS={replicas}")?;
        }
        if let Some(ReaderPool { count, set, headless }) = &self.readers {
            writeln!(f, "READERS={count}\nREADER_SET={set}\nREADER_HEADLESS={headless}")?;
        }
        if let Some(Recovery { survivor, attempt }) = &self.recovery {
            writeln!(f, "SURVIVOR={survivor}\nRECOVERY={attempt}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_is_read_back_as_it_was_written() {
        let plain = ClusterEnv {
            seeds: 3,
            voters: 5,
            max_voters: 5,
            set: "rqdb",
            headless: "rqdb-headless",
            client: None,
            replicas: None,
            readers: None,
            recovery: None,
        };
        let full = ClusterEnv {
            replicas: Some(7),
            readers: Some(ReaderPool { count: 2, set: "rqdb-readers", headless: "rqdb-readers-headless" }),
            recovery: Some(Recovery { survivor: 1, attempt: "2026-05-01" }),
            ..plain.clone()
        };
        for env in [plain, full] {
            let text = env.to_string();
            assert_eq!(ClusterEnv::parse(&text), Some(env), "{text}");
            assert_eq!(ClusterEnv::parse(&text.replace("SEEDS=3\n", "")), None);
        }
    }
}
