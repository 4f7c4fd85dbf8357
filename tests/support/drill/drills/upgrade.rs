//! The drill about upgrades of rqlite.

use std::time::{Duration, Instant};

use crate::drill::cluster::{Failure, Outcome};
use crate::drill::manifests;
use crate::drill::rqlite;
use crate::drill::stage::Stage;

/// The version at installation.
pub(super) const FIRST: &str = "8.43.4";
/// The version between that and the default, as `docs/changes.md` recommends.
const SECOND: &str = "9.4.5";

/// The limit until a pod of the new version is Ready.
const REPLACED: Duration = Duration::from_secs(120);
/// The limit for a pause of writes: one election.
const ELECTION: Duration = Duration::from_secs(10);

/// Upgrades from 8 to 9 to 10 by changing the image tag, while rows are written.
pub(super) fn upgrade(stage: &mut Stage) -> Outcome {
    check_version(stage, FIRST)?;
    for version in [SECOND, crate::version::rqlite()] {
        let (old, readers, begin) = (stage.cluster.pods(), stage.readers.pods(), Instant::now());
        stage.case.rqlite = Some(version);
        stage.cluster.apply(&manifests::manifests(&stage.case)?)?;
        for pod in old.iter().rev() {
            stage.wait_replaced(&format!("pod {} with {version} after", pod.ordinal), pod, REPLACED)?;
        }
        for reader in &readers {
            stage.wait_reader_replaced(&format!("reader {} with {version} after", reader.ordinal), reader, REPLACED)?;
        }
        stage.check_outage(begin, ELECTION)?;
        stage.wait_members(&format!("members with {version}"), stage.case.replicas, ELECTION)?;
        check_version(stage, version)?;
        stage.write_for(Duration::from_secs(2));
    }
    stage.finish(stage.case.replicas)
}

/// Checks that all pods run this version.
fn check_version(stage: &Stage, version: &str) -> Outcome {
    for cluster in [&stage.cluster, &stage.readers] {
        for pod in cluster.pods() {
            let runs = rqlite::version(&**cluster, pod.ordinal)?;
            if runs != version {
                return Err(Failure::new(format!("pod {} runs {runs}, not {version}", pod.ordinal)));
            }
        }
    }
    Ok(())
}
