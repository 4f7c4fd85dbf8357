//! Finds what a take-over takes from Helm, Argo CD or Flux, and what it leaves to them.

use futures_util::future::{join_all, try_join_all};
use rqchart::Manifest;
use rqchart::internal::ownership::tool;
use rqchart::internal::parts::{ObjectRole, Roles, has_hook_annotation};
use rqchart::internal::plan::inventory::{is_database, kinds};
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::kinds::is_cluster_scoped;
use rqchart_core::internal::plan::{GitOps, HelmRelease};

use crate::connect::cluster::Cluster;
use crate::error::{Result, permitted};
use crate::observe::helm_records::{HelmRecord, recorded_objects, release_of};
use crate::observe::inventory::{Inventory, is_same, named};
use crate::observe::owner::Owner;

/// The objects of other tools as the API server has them. It is empty for a run that takes nothing.
#[derive(Default)]
pub(crate) struct TakeOver {
    pub(crate) taken: Vec<Manifest>,
    /// The other objects of the same tools.
    pub(crate) left: Vec<Manifest>,
    /// The records of the Helm releases among these tools.
    pub(crate) records: Vec<HelmRecord>,
}

impl TakeOver {
    /// Returns the Helm releases that lose objects.
    pub(crate) fn helm_releases(&self) -> Vec<HelmRelease> {
        let mut releases = Vec::new();
        for release in self.taken.iter().filter_map(release_of) {
            if !releases.contains(&release) {
                releases.push(release);
            }
        }
        releases
    }

    /// Returns the last revision that Helm has deployed, if its record can be read.
    pub(crate) fn deployed(&self, release: &HelmRelease) -> Option<&HelmRecord> {
        let record = self.records.iter().rfind(|it| it.release == *release && it.status == "deployed")?;
        (!record.objects.is_empty()).then_some(record)
    }
}

impl Cluster {
    pub(crate) async fn read_take_over(&self, found: &Inventory, desired: &[Manifest]) -> Result<TakeOver> {
        let mut take_over = TakeOver { taken: taken_objects(found, desired), ..TakeOver::default() };
        if take_over.taken.is_empty() && found.owner.is_none() {
            return Ok(take_over);
        }
        let releases = take_over.helm_releases();
        take_over.records = join_all(releases.iter().map(|it| HelmRecord::of_release(&self.api, it))).await.concat();
        let recorded = recorded_objects(&take_over.records);
        let known = [desired, &recorded].concat();
        let (recorded, listed) = tokio::join!(named(&self.api, &recorded), self.all_of_kinds(&known));
        let candidates = [permitted(recorded)?.unwrap_or_default(), listed?].concat();
        let of_same_tools =
            candidates.into_iter().filter(|it| take_over.taken.iter().any(|one| has_same_tool(one, it)));
        let in_inventory = found.objects.iter().filter(|it| found.ownership.has_tool(it)).cloned();
        for object in of_same_tools.chain(in_inventory) {
            let is_known = take_over.taken.iter().chain(&take_over.left).chain(desired).any(|it| is_same(it, &object));
            // A controller copies the marks to the objects that it creates.
            let is_generated = object.owner_references().any(|owner| owner["controller"] == true);
            if !(is_known || is_generated || has_hook_annotation(&object) || object.is_binder()) {
                take_over.left.push(object);
            }
        }
        Ok(take_over)
    }

    /// Lists the namespace's objects of the usual kinds, and of those among some manifests. A tool's objects needn't have a label.
    async fn all_of_kinds(&self, manifests: &[Manifest]) -> Result<Vec<Manifest>> {
        let mut kinds = kinds(manifests);
        kinds.retain(|(_, kind)| !is_cluster_scoped(kind));
        let lists: Vec<_> = kinds.iter().map(|(version, kind)| self.list_if_permitted(version, kind, "")).collect();
        Ok(try_join_all(lists).await?.concat())
    }
}

/// Returns the desired objects that a tool has. The database is taken as a whole, so that the plan judges each part that it loses.
fn taken_objects(found: &Inventory, desired: &[Manifest]) -> Vec<Manifest> {
    let is_desired = |live: &Manifest| desired.iter().any(|new| is_same(new, live));
    let takes_database = found.objects.iter().any(|live| is_database(live) && is_desired(live));
    let roles = Roles::read(&found.objects);
    let is_taken = |live: &&Manifest| {
        if roles.get(live).is_some_and(ObjectRole::is_built_in) {
            Owner::of(live).is_some() && (takes_database || is_desired(live))
        } else {
            found.ownership.has_tool(live) && is_desired(live)
        }
    };
    found.objects.iter().filter(is_taken).cloned().collect()
}

fn has_same_tool(one: &Manifest, other: &Manifest) -> bool {
    // Without its annotation, only this label tells the Applications of Argo CD apart.
    let is_unnamed = tool(one).0 == Some(GitOps::ArgoCd(None));
    let has_same_label = one.release().is_some() && one.release() == other.release();
    tool(one) == tool(other) && release_of(one) == release_of(other) && (!is_unnamed || has_same_label)
}
