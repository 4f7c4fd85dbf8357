//! Sums up releases from their StatefulSets and revisions. No pod is asked.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::ownership::Standing;
use rqchart::internal::parts::take_hooks;
use rqchart::internal::views::ObjectExt as _;
use serde::Serialize;

use crate::connect::cluster::Cluster;
use crate::connect::release::Release;
use crate::error::{Result, permitted};
use crate::observe::owner::Owner;
use crate::observe::revision::{LABEL, Revision, RevisionStatus, newest_first};

/// A release, as Kubernetes knows it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ReleaseSummary {
    /// Its name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// The number of its newest revision. `None` if it has none, or if that can't be read.
    pub revision: Option<u32>,
    /// When that revision began.
    pub updated: Option<Timestamp>,
    /// How that revision has ended.
    pub status: Option<RevisionStatus>,
    /// How many of its pods are Ready.
    pub ready_replicas: u64,
    /// How many pods it should have.
    pub replicas: u64,
    /// The image of the voters. `None` without a StatefulSet.
    pub image: Option<String>,
    /// The other tool that manages it.
    pub managed_by: Option<String>,
    /// The name and the version of the chart in its newest revision that wasn't reverted: `shop-1.2.0`.
    pub chart: Option<String>,
    /// See [`Revision::application_chart`].
    pub application_chart: Option<String>,
    /// See [`Revision::application_version`].
    pub app_version: Option<String>,
    /// Whether `chart` isn't the built-in one.
    #[serde(skip)]
    pub has_own_chart: bool,
}

impl Cluster {
    /// Returns the releases of the namespace or of all namespaces, also those that have only revisions.
    ///
    /// # Errors
    /// If StatefulSets and ConfigMaps can't be read. Without RBAC permission to list Secrets, the revisions are left out.
    #[doc(hidden)]
    pub async fn list(&self, all_namespaces: bool) -> Result<Vec<ReleaseSummary>> {
        let namespace = (!all_namespaces).then(|| self.namespace());
        let stage = self.stage();
        let api = stage.api.in_namespace(namespace);
        let (releases, sets, secrets) =
            tokio::join!(stage.find(namespace), api.list::<StatefulSet>(""), api.list::<Secret>(LABEL));
        let (releases, sets, secrets) = (releases?, sets?, permitted(secrets)?.unwrap_or_default());
        let mut found: BTreeMap<_, _> =
            releases.iter().map(|it| ((it.namespace(), it.name()), summarize(it, &sets))).collect();
        for key in secrets.iter().filter_map(revision_of) {
            found.entry(key).or_default();
        }
        let complete = |(key @ (namespace, name), summary): ((&str, &str), ReleaseSummary)| {
            let mut revisions = newest_first(secrets.iter().filter(|it| revision_of(it) == Some(key))).peekable();
            let newest = revisions.peek().and_then(Option::as_ref);
            let (revision, updated, status) =
                (newest.map(|it| it.number), newest.map(|it| it.time), newest.map(|it| it.status));
            let applied = revisions.flatten().find(|it| it.status != RevisionStatus::Reverted);
            ReleaseSummary {
                chart: applied.as_ref().and_then(Revision::chart_label),
                application_chart: applied.as_ref().and_then(Revision::application_chart),
                app_version: applied.as_ref().and_then(Revision::application_version),
                has_own_chart: applied.is_some_and(|it| it.has_own_chart()),
                name: name.to_owned(),
                namespace: namespace.to_owned(),
                revision,
                updated,
                status,
                ..summary
            }
        };
        Ok(found.into_iter().map(complete).collect())
    }

    /// Whether the namespace has revisions or objects of a release, whoever has installed it. Volumes, and what it has left for others, don't count.
    ///
    /// # Errors
    /// If these can't be read.
    #[doc(hidden)]
    pub async fn has_release(&self, release: &str) -> Result<bool> {
        if !self.revision_secrets(release).await?.is_empty() {
            return Ok(true);
        }
        let mut found = self.inventory(release, &[], &[]).await?;
        take_hooks(&mut found.objects);
        let is_left =
            |it: &Manifest| it.kind.starts_with("PersistentVolume") || found.ownership.judge(it) != Standing::Own;
        Ok(!found.objects.iter().all(is_left))
    }
}

/// Returns the namespace and the release of a revision's Secret.
fn revision_of(secret: &Manifest) -> Option<(&str, &str)> {
    secret.namespace.as_deref().zip(secret.label(LABEL))
}

fn summarize(release: &Release, all_sets: &[Manifest]) -> ReleaseSummary {
    let is_own =
        |set: &&Manifest| release.sets.iter().any(|it| (&it.namespace, &it.name) == (&set.namespace, &set.name));
    let sets = || all_sets.iter().filter(is_own);
    ReleaseSummary {
        ready_replicas: sets().map(|set| u64::from(set.as_set().ready_replicas())).sum(),
        replicas: sets().map(|set| u64::from(set.as_set().replicas())).sum(),
        image: Some(release.voters().image.clone()),
        managed_by: sets().find_map(Owner::of).map(|owner| owner.to_string()),
        ..ReleaseSummary::default()
    }
}
