//! Finds the objects of others that the manifests would overwrite, and the folders and pods that they would share.

use k8s_openapi::api::core::v1::PersistentVolume;
use rqchart::Manifest;
use rqchart::internal::ownership::{OWNER, Standing};
use rqchart::internal::views::{ObjectExt as _, has_labels};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::Fate;

use super::Report;
use crate::act::apply::optional;
use crate::connect::cluster::Cluster;
use crate::connect::commands::Commands;
use crate::connect::kubernetes::{of_kind, reference, runs_rqlite};
use crate::error::Result;
use crate::judge::change::Change;
use crate::judge::change::ids::NAME_TAKEN;
use crate::observe::inventory::is_same;

impl Cluster {
    pub(super) async fn check_names(&self, change: &Change) -> Result<Report> {
        let mut found = Report::default();
        for (live, standing) in &change.found.foreign {
            let Some(new) = change.desired.objects.iter().find(|new| is_same(new, live)) else { continue };
            let title = change.found.ownership.describe(live);
            // Revisions don't say which objects are extra ones.
            let is_added = new.is_extra() || new.is_prerendered();
            let is_extra = is_added || new.release().is_none() || change.desired.intent.is_rollback();
            match standing {
                Standing::Unowned if is_extra => found.warnings.push(format!(
                    "{title} exists and has no owner. This release takes it over, and rqchart delete deletes it with the release"
                )),
                _ => found.add(NAME_TAKEN, format!("{title} exists, and {standing}. {}", self.way_out(change, live, new))),
            }
        }
        check_selectors(change, &mut found);
        let volumes: Vec<_> = change.desired.objects.iter().filter(|it| folder(it).is_some()).collect();
        if !volumes.is_empty() {
            let all = self.api.list::<PersistentVolume>("").await;
            let mut others = optional("the folders of other volumes", all, &mut found.warnings)?.unwrap_or_default();
            others.retain(|it| change.found.find(it).is_none() && !volumes.iter().any(|new| is_same(new, it)));
            check_folders(change, &volumes, &others, &mut found);
        }
        Ok(found)
    }

    fn way_out(&self, change: &Change, live: &Manifest, new: &Manifest) -> String {
        let rename = match (new.is_extra(), new.kind.as_str()) {
            _ if new.is_prerendered() => "Give it another name in the application's chart or values",
            (true, _) => "Give it another name, or remove it from extraObjects",
            (false, "PersistentVolume") => "Choose another storage.localVolumes.namePrefix and pathPrefix",
            (false, "PersistentVolumeClaim") => {
                "Choose another name, or name it in backup.scheduled.volume.existingClaim"
            }
            (false, _) => return "Choose another name for the release, or set fullnameOverride".to_owned(),
        };
        let namespace = live.namespace.as_deref().unwrap_or(self.namespace());
        let mark = change.found.ownership.mark(live);
        let annotate = Commands::new("", namespace, &self.options).kubectl(&format!(
            "annotate {} {} {OWNER}={mark} --overwrite",
            live.group_kind().resource(),
            live.name
        ));
        format!("{rename}. If its owner is gone, this gives it to this release: {annotate}")
    }
}

/// A twin that kustomize has renamed can have the same labels on its pods. A new release's clients would then reach both databases.
fn check_selectors(change: &Change, found: &mut Report) {
    let ownership = &change.found.ownership;
    let is_other = |set: &&Manifest| runs_rqlite(set) && !ownership.judge(set).is_part();
    let services = of_kind(&change.desired.objects, "Service");
    for set in ownership.live().iter().filter(is_other).filter(|_| !ownership.exists()) {
        let labels = set.as_set().template().labels();
        let selects = |it: &&&Manifest| {
            it.spec()["selector"].as_object().is_some_and(|it| !it.is_empty() && has_labels(labels, it))
        };
        if let Some(service) = services.iter().filter(|it| !it.is_extra() && !it.is_prerendered()).find(selects) {
            let (service, set) = (reference(service), reference(set));
            found.add(
                NAME_TAKEN,
                format!("{service} would also send clients to the pods of {set}. Choose another name for the release"),
            );
        }
    }
}

fn check_folders(change: &Change, volumes: &[&Manifest], others: &[Manifest], found: &mut Report) {
    for new in volumes {
        let Some(other) = others.iter().find(|other| folder(other) == folder(new)) else { continue };
        let problem = format!(
            "{} would use the folder {} of {}{}",
            reference(new),
            folder(new).unwrap_or_default(),
            reference(other),
            other.release().map_or_else(String::new, |release| format!(", which belongs to the release {release}")),
        );
        // A volume without a claim may hold the data that the new release is meant to start with.
        if other.phase() == Some("Bound") && change.change_of(new) == Some(Fate::Added) {
            found.add(NAME_TAKEN, format!("{problem}. Choose another storage.localVolumes.pathPrefix"));
        } else {
            found.warnings.push(format!("{problem}. Pods on the same node then use the same files"));
        }
    }
}

/// Returns the folder of a PersistentVolume on its node.
fn folder(volume: &Manifest) -> Option<&str> {
    Some(volume.text("/spec/hostPath/path").or(volume.text("/spec/local/path"))?.trim_end_matches('/'))
}
