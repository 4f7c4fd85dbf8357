//! The claims that a deleted release leaves: the notes on them, and installs that don't fit their data.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::plan::left_claims::{NOTE, notes};
use serde_json::json;

use crate::cluster::Cluster;
use crate::error::Result;
use crate::kubernetes::{of_kind, runs_rqlite};
use crate::observation::Observation;
use crate::outage::{self, Outage};

impl Cluster {
    /// Notes on the claims that stay what a new install must agree with. `objects` are those of the release.
    pub(crate) async fn write_notes(&self, objects: &[Manifest], kept: &[Manifest]) -> Result<()> {
        let Some(set) = objects.iter().find(|object| runs_rqlite(object)) else { return Ok(()) };
        let Some(release) = self.release_of(&set.name).await? else { return Ok(()) };
        // Without a leader, the manifests may be the wrong ones for this data. A note would then keep the right ones out.
        let fits_data = |seen: &Observation| seen.leader().is_some() || outage::explain(seen) == Outage::Stopped;
        if !release.look().await.is_ok_and(|look| fits_data(&look.seen)) {
            return Ok(());
        }
        let claims = of_kind(kept, "PersistentVolumeClaim");
        for (name, note) in notes(objects, &Timestamp::now().strftime("%FT%TZ").to_string()) {
            if claims.iter().any(|claim| claim.name == name) {
                let patch = json!({ "metadata": { "annotations": { NOTE: note } } });
                match self.api.patch::<PersistentVolumeClaim>(&name, patch).await {
                    Err(error) if error.is_missing_right() => {
                        self.options.step(&format!("The claims get no note for a later install: {error}"));
                        break;
                    }
                    result => result?,
                }
            }
        }
        Ok(())
    }
}

/// Returns why no waiting gives the pods a leader with the data on their claims, and the way out.
pub(crate) fn dead_end(seen: &Observation) -> Option<String> {
    let (_, known) = outage::newest(seen).filter(|_| seen.leaders().next().is_none())?;
    let with_pods = known.voters().filter(|voter| seen.pod(&voter.id).is_some_and(|pod| pod.is_wanted)).count();
    let (cause, values) = match outage::explain(seen) {
        Outage::Moved(address) => {
            (format!("know a member at {address}"), "the headless Service in that address".to_owned())
        }
        _ if with_pods < known.majority() => {
            let voters = known.voters().count();
            (format!("belong to a cluster with {voters} voters"), format!("{voters} replicas"))
        }
        _ => return None,
    };
    let delete = seen.commands.rqchart("delete", "");
    Some(format!(
        "The claims {cause}, so these pods can't elect a leader. The data is unchanged.\n\
         To get it back, run {delete}, which keeps the claims, and install again with {values}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observation::examples::healthy;

    #[test]
    fn only_an_install_that_can_never_have_a_quorum_is_a_dead_end() {
        let with_pods = |count| {
            let mut seen = healthy(3, 0).without_leader();
            seen.pods.truncate(count);
            seen
        };
        assert_eq!([dead_end(&healthy(3, 0)), dead_end(&with_pods(3)), dead_end(&with_pods(2))], [None, None, None]);
        assert!(dead_end(&with_pods(1)).unwrap().contains("install again with 3 replicas"));
        let moved = with_pods(3).with_state(&[0, 1, 2], |state| state.address.insert_str(0, "other-"));
        assert!(dead_end(&moved).unwrap().contains("headless Service"));
    }
}
