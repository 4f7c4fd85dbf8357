//! A release in a cluster. Its operations are in the modules that have their names.

use std::fmt;
use std::path::{Path, PathBuf};

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{ConfigMap, Pod};
use k8s_openapi::jiff::Timestamp;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::plan::inventory::named_by_scripts;
use rqchart::internal::views::PodView;
use rqchart_core::internal::plan::{Set, SetRole};
use rqchart_core::settings::DnsLabel;
use serde_json::Value;

use crate::connect::commands::Commands;
use crate::connect::gate::Gate;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{Api, is_readers};
use crate::connect::lease::Lock;
use crate::connect::rqlite::loads_extensions;
use crate::error::{Error, Result};
use crate::options::Options;

/// A release of rqchart that runs in a cluster.
#[derive(Clone)]
pub struct Release {
    pub(crate) api: Api,
    name: String,
    /// The StatefulSets as they were found, the voters first.
    pub(crate) sets: Vec<Set>,
    /// The same as objects, and their scripts.
    objects: Vec<Manifest>,
    /// The ConfigMap of its scripts.
    pub(crate) scripts: String,
    pub(crate) options: Options,
}

impl fmt::Debug for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Release")
            .field("name", &self.name)
            .field("namespace", &self.namespace())
            .finish_non_exhaustive()
    }
}

impl Release {
    /// `objects` are the StatefulSets that mount the ConfigMap `scripts`, and then that ConfigMap. Returns `None` without voters.
    pub(crate) fn new(api: &Api, objects: Vec<Manifest>, scripts: String, options: &Options) -> Option<Self> {
        let mut sets = rqchart::internal::plan::state(&objects).sets;
        if objects.iter().all(|object| named_by_scripts(object).is_empty()) {
            // The ConfigMap is gone or damaged. The pods still run, and can be asked or backed up.
            for (set, object) in sets.iter_mut().zip(&objects) {
                let voters = SetRole::Voters { max_voters: set.replicas.unwrap_or(1) };
                set.role = if is_readers(object) { SetRole::Readers } else { voters };
            }
        }
        sets.retain(|set| set.role != SetRole::Other);
        sets.sort_by_key(|set| set.role == SetRole::Readers);
        let voters = sets.first().filter(|set| set.role != SetRole::Readers)?;
        let name = objects[0].release().unwrap_or(&voters.name).to_owned();
        Some(Self { api: api.without_stage(), name, sets, objects, scripts, options: options.clone() })
    }

    /// Argo CD and kustomize can give several releases the same label.
    pub(crate) fn use_name_of_voters(&mut self) {
        self.name = self.voters().name.clone();
    }

    /// Returns its name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns its namespace.
    pub fn namespace(&self) -> &str {
        self.voters().namespace.as_deref().unwrap_or_default()
    }

    pub(crate) fn voters(&self) -> &Set {
        &self.sets[0]
    }

    /// Whether its pods load extensions of SQLite.
    pub(crate) fn has_extensions(&self) -> bool {
        self.objects.iter().any(|set| loads_extensions(PodView::template_of(set)))
    }

    /// Returns the names of a pod and of its container that runs rqlited.
    pub(crate) fn container_of<'a>(&'a self, pod: &'a str) -> (&'a str, &'a str) {
        (pod, &self.voters().container)
    }

    pub(crate) fn lock(&self) -> Lock<'_> {
        Lock::new(&self.api, &self.options, self.name_of_lock())
    }

    pub(crate) fn gate(&self) -> Gate<'_> {
        Gate::new(&self.api, &self.options, self.name_of_lock())
    }

    /// Other tools overwrite the label with texts that can't name a Lease, such as `apps_rqdb`.
    fn name_of_lock(&self) -> &str {
        if DnsLabel::new(self.name()).is_some() { self.name() } else { &self.voters().name }
    }

    /// Fails if the scripts are gone, without which no pod starts again.
    pub(crate) async fn check_scripts(&self) -> Result<()> {
        if self.api.get::<ConfigMap>(&self.scripts).await?.is_some_and(|it| !named_by_scripts(&it).is_empty()) {
            return Ok(());
        }
        let (name, status) = (&self.scripts, self.commands().status());
        Err(Error::refused(format!(
            "ConfigMap/{name} is missing or damaged, so no pod could start again. See {status}"
        )))
    }

    /// Returns the guard for its StatefulSets, and for their pods and PVCs.
    pub(crate) async fn guard(&self) -> Result<Guard> {
        Guard::read(&self.api, &self.name, &self.objects, &[]).await
    }

    /// Applies a JSON merge patch to one of its StatefulSets.
    pub(crate) async fn patch_set(&self, name: &str, patch: &Value) -> Result<()> {
        self.guard().await?.patch::<StatefulSet>(name, patch).await
    }

    /// Deletes a pod, and waits until it is gone.
    pub(crate) async fn replace_pod(&self, name: &str) -> Result<()> {
        let Some(old) = self.guard().await?.own::<Pod>(name).await? else { return Ok(()) };
        old.delete(DeleteParams::background()).await?;
        self.options.retry(|| old.check_gone()).await
    }

    pub(crate) fn commands(&self) -> Commands {
        Commands::new(&self.name, self.namespace(), &self.options)
    }

    /// Returns a name in a folder for data that is saved before a change, which no file has yet.
    #[doc(hidden)]
    pub fn name_for_saved(&self, folder: &Path, subject: &str) -> PathBuf {
        let start = format!("{}-{subject}-{}", self.namespace(), Timestamp::now().strftime("%Y%m%dT%H%M%SZ"));
        let name = |number| if number == 1 { format!("{start}.sqlite") } else { format!("{start}-{number}.sqlite") };
        (1..u32::MAX).map(|number| folder.join(name(number))).find(|name| !name.exists()).expect("there are many names")
    }
}
