//! Annotates the claims that a deleted release leaves, so that a later install can check that it fits their data.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::plan::left_claims::{NOTE, has_note, notes};
use serde_json::json;

use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{of_kind, runs_rqlite};
use crate::error::{Result, permitted};
use crate::judge::outage::{self, Outage};
use crate::observe::inventory::Inventory;
use crate::observe::observation::Observation;

impl Cluster {
    /// Removes the notes from the claims of a release that works. Another tool has installed it again, and changes outdate them.
    pub(crate) async fn remove_notes(&self, found: &Inventory) -> Result<()> {
        let guard = Guard::with(&self.api, found.ownership.clone());
        for claim in found.claims.iter().filter(|claim| has_note(claim) && !found.pods.is_empty()) {
            let patch = json!({ "metadata": { "annotations": { NOTE: null } } });
            permitted(guard.patch::<PersistentVolumeClaim>(&claim.name, &patch).await)?;
        }
        Ok(())
    }

    /// Notes on the claims that stay what a new install must agree with. `objects` are those of the release.
    pub(super) async fn write_notes(&self, objects: &[Manifest], kept: &[Manifest]) -> Result<()> {
        let Some(set) = objects.iter().find(|object| runs_rqlite(object)) else { return Ok(()) };
        let Some(release) = self.release_of(&set.name).await? else { return Ok(()) };
        // Without a leader, the manifests may be the wrong ones for this data. A note would then keep the right ones out.
        let fits_data = |seen: &Observation| seen.leader().is_some() || outage::explain(seen) == Outage::Stopped;
        if !release.observe().await.is_ok_and(|current| fits_data(&current.seen)) {
            return Ok(());
        }
        let (claims, guard) = (of_kind(kept, "PersistentVolumeClaim"), release.guard().await?);
        for (name, note) in notes(objects, &Timestamp::now().strftime("%FT%TZ").to_string()) {
            if claims.iter().any(|claim| claim.name == name) {
                let patch = json!({ "metadata": { "annotations": { NOTE: note } } });
                match guard.patch::<PersistentVolumeClaim>(&name, &patch).await {
                    Err(error) if error.is_missing_permission() => {
                        self.options.step(&format!("The PVCs get no note for a later install: {error}"));
                        break;
                    }
                    result => result?,
                }
            }
        }
        Ok(())
    }
}
