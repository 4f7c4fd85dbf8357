//! Leaves objects to the tool that manages them now, such as an application that has returned to Helm.

use futures_util::future::try_join_all;
use rqchart::Manifest;

use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::error::Result;
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::revision::Revision;

/// Returns the objects that have gone to another tool. The objects of the hooks go with them.
pub(super) fn returned_objects(found: &Inventory, history: &[Revision]) -> Vec<Manifest> {
    let mut objects = found.returned.clone();
    if found.has_lost_application() {
        for hook in history.iter().flat_map(Revision::hooks) {
            if objects.iter().all(|known| !is_same(known, &hook)) {
                objects.push(hook);
            }
        }
    }
    objects
}

impl Cluster {
    /// Removes the marks and the field manager of a release from some objects, and changes nothing else.
    pub(super) async fn let_go(&self, release: &str, objects: &[Manifest]) -> Result<()> {
        let guard = Guard::without_sets(&self.api, release, &[]);
        let let_go = async |object: &Manifest| match self.api.like(object).await? {
            Some(kind) => guard.let_go(&kind, &object.name).await,
            None => Ok(()),
        };
        let work: Vec<_> = objects.iter().map(|object| self.options.retry(|| let_go(object))).collect();
        try_join_all(work).await.map(drop)
    }
}
