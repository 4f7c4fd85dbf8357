//! Reads a paused release, whose manifests don't show all of its settings.

use super::draft::{Draft, Source, except};
use crate::generated_secrets;
use crate::objects::PAUSED;
use crate::releases::cluster_env::ClusterEnv;

/// Replaces what the other readers have taken from the effects of a pause.
pub(super) fn read(draft: &mut Draft, source: Source<'_>, env: &ClusterEnv<'_>) {
    if !source.voters.is_paused() {
        return;
    }
    draft.set("paused", true);
    draft.set("replicas", env.replicas.unwrap_or(env.voters));
    let is_from_chart = |key: &str| [PAUSED, generated_secrets::ANNOTATION].contains(&key);
    draft.put("annotations", except(&source.voters.object["metadata"]["annotations"], is_from_chart));
    if let Some(readers) = &env.readers {
        draft.set("readers.replicas", if draft.get("readers.autoscaling").is_null() { readers.count } else { 0 });
    }
    if !draft.get("backup.scheduled.suspend").is_null() {
        draft.set("backup.scheduled.suspend", false);
    }
}

/// Returns a note for each group of settings that a pause hides.
pub(super) fn notes(source: Source<'_>) -> impl Iterator<Item = String> {
    let hidden = [
        (
            source.find("CronJob", "-backup"),
            "A pause suspends scheduled backups, so the manifests don't show backup.scheduled.suspend. With these values, backups \
             run again after the pause. To keep them suspended, set it to true.",
        ),
        (
            source.find("PrometheusRule", ""),
            "A pause removes all alerts, so the manifests don't show the thresholds, disabled alerts, extra rules and other details \
             of metrics.alerts. These values have the defaults. Add your own before you resume.",
        ),
    ];
    let is_paused = source.voters.is_paused();
    hidden.into_iter().filter(move |(object, _)| is_paused && object.is_some()).map(|(_, note)| note.to_owned())
}
