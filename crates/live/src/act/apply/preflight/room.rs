//! Checks that the database fits on the volumes of new pods.

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::capacity::size_text;

use super::Report;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{Result, answered};
use crate::judge::change::Change;
use crate::judge::change::ids::NO_ROOM;
use crate::judge::room;
use crate::observe::gather::Depth;
use crate::observe::gather::objects::bytes;
use crate::observe::observation::{Observation, SeenPod};

impl Cluster {
    pub(super) async fn check_room(&self, change: &Change) -> Result<Report> {
        let mut found = Report::default();
        let mut sets: Vec<_> = change.desired.objects.iter().filter(|it| runs_rqlite(it)).collect();
        let running = |set: &Manifest| change.found.find(set).map_or(0, |live| live.as_set().replicas());
        let Some(first) = sets.iter().copied().find(|set| running(set) > 0) else { return Ok(found) };
        sets.retain(|set| set.as_set().replicas() > running(set));
        if sets.is_empty() {
            return Ok(found);
        }
        let Some(release) = self.release_of(&first.name).await? else { return Ok(found) };
        if let Ok(current) = answered(Box::pin(release.observe_at(Depth::AllDisks)).await)? {
            for message in sets.iter().filter_map(|set| lack_of_room(&current.seen, set)) {
                found.add(NO_ROOM, message);
            }
        }
        Ok(found)
    }
}

fn lack_of_room(seen: &Observation, set: &Manifest) -> Option<String> {
    let template = set.as_set().data_claim_template();
    let size = match template {
        // Only a measured volume tells whether a StorageClass enforces sizes.
        Some(template) => {
            let has_class = |pod: &&SeenPod| {
                let class = pod.claim.as_ref().map(|claim| claim.class.as_deref());
                class.is_some_and(|class| template.storage_class().is_none_or(|wanted| class == Some(wanted)))
            };
            seen.pods.iter().filter(has_class).find(|pod| pod.disk.is_some() && !room::shares_disk(seen, pod))?;
            template.requested_size()?.bytes()
        }
        None => bytes(set.as_set().ephemeral_volume().size_limit())?,
    };
    let database = room::database_bytes(seen);
    let enough = room::size_for_new_pod(database, size, template.is_some())?;
    let prefix = if set.name == seen.sets[0].name { "" } else { "readers." };
    let [size, database] = [size, database].map(size_text);
    Some(format!(
        "new pods of {} get {size}, which can't hold the database of {database} and its snapshot: set {prefix}storage.size to {enough}",
        set.name
    ))
}
