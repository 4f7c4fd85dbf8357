//! Gathers all facts that `status` judges.

use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::Manifest;
use rqchart::internal::views::PodView;
use rqchart_core::internal::sql::Hazard;

use crate::connect::gate::Reason;
use crate::connect::release::Release;
use crate::error::Result;
use crate::observe::certificates::PodTls;
use crate::observe::client_load::ClientLoad;
use crate::observe::gather::{Depth, LiveObservation};
use crate::observe::helm_records::LeftRecord;
use crate::observe::observation::{BackupFault, Backups};
use crate::observe::old_upload::{Hold, OldUpload};
use crate::observe::release_objects::{ForeignAddress, ReleaseObjects, stub};
use crate::observe::revision::{Revision, readable, settled};
use crate::observe::schema;
use crate::observe::start_files::OutdatedFile;
use crate::observe::workloads::Workloads;

pub(crate) struct StatusFacts {
    pub(crate) namespace: String,
    pub(crate) current: LiveObservation,
    pub(crate) objects: ReleaseObjects,
    pub(crate) history: Vec<Revision>,
    /// All StatefulSets of the namespace.
    pub(crate) sets: Vec<Manifest>,
    /// The Services that rqchart has closed.
    pub(crate) closed: Vec<Manifest>,
    pub(crate) backups: Result<Backups>,
    /// Whether the pods have `backup.automatic`.
    pub(crate) uploads: bool,
    pub(crate) upload_faults: Vec<BackupFault>,
    pub(crate) old_uploads: Vec<OldUpload>,
    pub(crate) hold: Option<Hold>,
    pub(crate) tls: Result<Vec<PodTls>>,
    pub(crate) outdated: Vec<OutdatedFile>,
    pub(crate) load: ClientLoad,
    pub(crate) hazards: Vec<Hazard>,
    pub(crate) workloads: Workloads,
    pub(crate) foreign_address: Option<ForeignAddress>,
    pub(crate) helm_records: Vec<LeftRecord>,
}

impl Release {
    pub(crate) async fn status_facts(&self) -> Result<StatusFacts> {
        let (current, backups, (objects, history), sets) = tokio::join!(
            self.observe_at(Depth::AllDisks),
            Box::pin(self.scheduled_backups()),
            Box::pin(self.objects_and_history()),
            self.api.list::<StatefulSet>("")
        );
        let (mut current, sets, namespace) = (current?, sets?, self.namespace().to_owned());
        let mut pods = current.pods.clone();
        pods.retain(|pod| current.seen.pod(&pod.name).is_some_and(|it| it.has_lost_its_kubelet || !it.is_unreachable));
        let is_uploading = |set| PodView::template_of(set).containers().any(|it| it.flag("auto-backup").is_some());
        let uploads = current.sets.iter().any(is_uploading);
        let own_history = if objects.owner.is_none() { history.as_slice() } else { &[] };
        let (
            tls,
            upload_faults,
            outdated,
            old_uploads,
            hold,
            load,
            closed,
            foreign_address,
            workloads,
            hazards,
            helm_records,
        ) = tokio::join!(
            Box::pin(self.certificates(&current.pods, Some(&current.seen))),
            Box::pin(self.upload_faults(&current)),
            Box::pin(self.outdated_files(&pods, &objects.live)),
            Box::pin(async { if uploads { self.old_uploads(&current.seen).await } else { Vec::new() } }),
            Box::pin(self.held_uploads(&current.seen)),
            Box::pin(self.client_load(&current)),
            Box::pin(self.closed_services(&objects)),
            Box::pin(objects.foreign_address(&self.api)),
            Box::pin(self.workloads(own_history)),
            schema::hazards(&current),
            Box::pin(self.left_records(own_history))
        );
        if closed.iter().any(|service| Reason::of(service) == Some(Reason::AwaitingData)) {
            current.seen.awaited_backup = history.last().and_then(Revision::awaited_backup).map(str::to_owned);
        }
        Ok(StatusFacts {
            namespace,
            current,
            objects,
            history,
            sets,
            closed,
            backups,
            uploads,
            upload_faults,
            old_uploads,
            hold,
            tls,
            outdated,
            load,
            hazards,
            workloads,
            foreign_address,
            helm_records,
        })
    }

    /// Without a revision, `objects` has only the usual Services. So all are listed if one of those is closed.
    async fn closed_services(&self, objects: &ReleaseObjects) -> Vec<Manifest> {
        let known: Vec<_> = objects.live.iter().filter(|live| Reason::of(live).is_some()).cloned().collect();
        let all = if known.is_empty() { Vec::new() } else { self.gate().closed().await.unwrap_or_default() };
        if all.is_empty() { known } else { all }
    }

    async fn objects_and_history(&self) -> (ReleaseObjects, Vec<Revision>) {
        let listed = self.revision_secrets().await;
        let secrets = listed.as_deref().unwrap_or_default();
        let known =
            self.sets.iter().map(|set| stub("StatefulSet", &set.name)).chain([stub("ConfigMap", &self.scripts)]);
        let (known, revision) = (known.collect(), settled(secrets));
        let mut objects = ReleaseObjects::read(&self.api, known, revision.as_ref()).await;
        let history = readable(&Vec::from_iter(secrets));
        objects.unread.extend(listed.err().filter(|_| objects.owner.is_none()));
        (objects, history)
    }
}
