//! Finds out the state of a release, also of one that has lost the StatefulSet of its voters.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use k8s_openapi::jiff::Timestamp;
use rqchart::internal::views::ObjectExt as _;

use crate::connect::cluster::Cluster;
use crate::connect::commands::Commands;
use crate::connect::kubernetes::is_readers;
use crate::connect::release::Release;
use crate::error::{Result, permitted};
use crate::judge::problems;
use crate::judge::status::{self, Status};
use crate::observe::release_objects::{ReleaseObjects, stub};
use crate::observe::revision::{LABEL, settled};

impl Release {
    /// Asks Kubernetes and each pod for their state. A pod that gives no answer for 3 seconds counts as down or busy.
    ///
    /// # Errors
    /// If the state can't be read, such as without RBAC permissions. A broken cluster is no error.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(release: rqchart_live::Release) -> Result<(), rqchart_live::Error> {
    /// for problem in release.status().await?.problems {
    ///     println!("{}\n  next: {}", problem.message, problem.next);
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub async fn status(&self) -> Result<Status> {
        status::decide(Box::pin(self.status_facts()).await?)
    }
}

impl Cluster {
    /// Returns the status of the releases that have lost the StatefulSet of their voters, so that [`release`](Self::release)
    /// doesn't find them. They are found by their revisions or scripts, if the user may list those.
    ///
    /// # Errors
    /// If the API server doesn't answer.
    #[doc(hidden)]
    pub async fn remains(&self, all_namespaces: bool) -> Result<Vec<Status>> {
        let namespace = (!all_namespaces).then(|| self.namespace());
        let api = self.api.in_namespace(namespace);
        let (whole, scripts, secrets) = tokio::join!(
            self.find(namespace),
            api.list::<ConfigMap>("app.kubernetes.io/name=rqlite"),
            api.list::<Secret>(LABEL)
        );
        let (whole, traces) = (whole?, [permitted(scripts)?, permitted(secrets)?]);
        let mut releases = BTreeMap::<_, Vec<_>>::new();
        for trace in traces.iter().flatten().flatten() {
            if let Some(key) = trace.namespace.as_deref().zip(trace.label(LABEL).or(trace.release())) {
                releases.entry(key).or_default().push(trace.clone());
            }
        }
        releases.retain(|key, _| whole.iter().all(|release| (release.namespace(), release.name()) != *key));
        let mut found = Vec::new();
        for ((namespace, name), traces) in releases {
            let (secrets, scripts): (Vec<_>, Vec<_>) = traces.into_iter().partition(|it| it.is_kind("Secret"));
            let known = scripts.iter().map(|it| stub(&it.kind, &it.name)).collect();
            let mut objects =
                ReleaseObjects::read(&api.in_namespace(Some(namespace)), known, settled(&secrets).as_ref()).await;
            objects.missing.sort_by_key(|object| !object.is_kind("StatefulSet"));
            // If nothing but revisions is left, somebody has uninstalled it with kubectl.
            let lacks_set = objects.missing.first().is_some_and(|it| it.is_kind("StatefulSet"));
            if lacks_set && !objects.live.is_empty() && objects.sets().all(is_readers) {
                found.push(Status {
                    release: name.to_owned(),
                    namespace: namespace.to_owned(),
                    time: Timestamp::now(),
                    problems: problems::objects::find(&Commands::new(name, namespace, &self.options), &objects, &[]),
                    ..Status::default()
                });
            }
        }
        Ok(found)
    }
}
