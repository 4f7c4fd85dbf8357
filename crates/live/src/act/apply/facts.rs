//! Gathers the facts about a release that [`decide`](crate::judge::change::decide) needs. Changes nothing.

use std::convert::identity;
use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use k8s_openapi::api::core::v1::{Namespace, PersistentVolume, Secret};
use k8s_openapi::api::storage::v1::StorageClass;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::generated_secrets;
use rqchart::internal::ownership::Ownership;
use rqchart::internal::parts::Hook;
use rqchart::internal::plan::inventory::{needs_classes, needs_volumes};
use rqchart::internal::plan::scripts_of;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::settings::DnsLabel;

use super::{optional, takeover};
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{MANAGER, has_init_sql, of_kind, runs_rqlite};
use crate::connect::sent_object::for_server;
use crate::error::{Result, answered, permitted};
use crate::judge::change::facts::{Data, Facts, SecretFacts, Start};
use crate::judge::change::{ApplyOptions, Desired, backups, others, reinstall};
use crate::observe::gather::Depth;
use crate::observe::gather::objects::was_made_for;
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::release_objects::{UsersFile, foreign_address, requirements_of, stub, users_secret};
use crate::observe::revision::{Revision, applied_by, began_with_install, last_working_database};
use crate::observe::start_files::OutdatedFile;
use crate::observe::take_over::TakeOver;

/// How long an election may take, or a failing container until it answers or exits.
const PATIENCE: Duration = Duration::from_secs(10);
/// The size of a database without a table: one page.
const EMPTY_BYTES: u64 = 4096;

impl Cluster {
    /// Returns a stage that has the answers to those requests of a plan that depend only on the release's name.
    ///
    /// Read the stored values from it, and then call [`deploy_with`](Self::deploy_with) on it. The plan under the lock asks again.
    /// These requests also open the connections that the later ones need.
    #[doc(hidden)]
    pub async fn read_ahead_for(&self, release: &str) -> Self {
        let stage = self.stage();
        if DnsLabel::new(release).is_some() {
            _ = tokio::join!(
                stage.version(),
                stage.api.get::<Namespace>(self.namespace()),
                stage.api.list::<StorageClass>(""),
                stage.review_permissions_ahead(),
                Box::pin(stage.read_inventory_ahead(release, &[]))
            );
        }
        stage
    }

    /// Returns a stage that has the answers to most requests of a plan. They need only one round trip this way.
    ///
    /// `history` need not be current. It only predicts which objects change, and so need a dry run.
    pub(super) async fn read_ahead(&self, desired: &Desired, history: impl Future<Output = Vec<Revision>>) -> Self {
        let stage = self.stage();
        let dry_runs = async {
            let applied = history.await.last().map_or_default(Revision::objects);
            let is_changed = |new: &&Manifest| applied.iter().any(|old| is_same(old, new) && old.object != new.object);
            let changed: Vec<_> = desired.objects.iter().filter(is_changed).map(|new| stage.try_apply(new)).collect();
            join_all(changed).await
        };
        let generated = generated_secrets::find(&desired.objects);
        let names = generated.iter().map(|secret| secret.name.as_str()).chain(users_secret(&desired.objects));
        let secrets = join_all(names.map(|name| stage.api.get::<Secret>(name)).collect::<Vec<_>>());
        let classes = async {
            if needs_classes(&desired.objects) {
                _ = stage.api.list::<StorageClass>("").await;
            }
        };
        _ = tokio::join!(
            stage.revision_secrets(&desired.release),
            stage.version(),
            Box::pin(stage.read_inventory_ahead(&desired.release, &desired.objects)),
            classes,
            Box::pin(secrets),
            Box::pin(dry_runs)
        );
        stage
    }

    async fn try_apply(&self, object: &Manifest) {
        if let Ok(Some(kind)) = self.api.like(object).await {
            _ = kind.dry_run().apply(MANAGER, &object.name, &for_server(object)).await;
        }
    }

    pub(super) async fn gather_facts(
        &self,
        desired: &Desired,
        options: &ApplyOptions,
        history: Vec<Revision>,
    ) -> Result<Facts> {
        let (release, applied, mut warnings) = (desired.release.as_str(), applied_by(&history), Vec::new());
        let adapt = if options.take_over { Ownership::with_take_over } else { identity };
        let mut found = self.inventory_with(release, &applied, &desired.objects, adapt).await?;
        let version = self.version().await?;
        let mut take_over = TakeOver::default();
        if options.take_over {
            take_over = Box::pin(self.read_take_over(&found, &desired.objects)).await?;
            takeover::forget_owner(&mut found, &take_over, &applied);
        }
        let planned = others::leave_alone(&mut found, desired, &applied, &mut warnings);
        warnings.extend(found.explain_only_labelled(&self.commands(release)));
        let storage = self.read_storage(release, &found, &planned, &mut warnings).await?;
        let (mut kept, mut start, mut data, mut outdated_files, mut secrets, mut hook_objects) = Default::default();
        if found.owner.is_none() {
            let mut objects = found.objects.clone();
            (kept, start, outdated_files, secrets, hook_objects) = tokio::try_join!(
                self.hide_fields_of_others(&mut objects, &planned, version),
                Box::pin(self.read_start(&found, &history)),
                Box::pin(self.read_outdated_files(&found, &planned)),
                Box::pin(self.read_secrets(desired, &planned)),
                self.read_hook_objects(desired),
            )?;
            found.objects = objects;
            let is_waiting =
                options.first_copy.is_some() || history.last().is_some_and(|it| it.awaited_backup().is_some());
            if backups::unloaded_backup(&history).is_some() || is_waiting && backups::may_have_writes(&found) {
                data = Some(Box::pin(self.read_data(release, &found)).await?);
            }
        }
        let (namespace, commands) = (self.namespace().to_owned(), self.commands(release));

        Ok(Facts {
            time: Timestamp::now(),
            hook_objects,
            namespace,
            commands,
            version,
            history,
            found,
            take_over,
            planned,
            kept,
            storage,
            start,
            data,
            outdated_files,
            secrets,
            warnings,
        })
    }

    async fn read_secrets(&self, desired: &Desired, planned: &[Manifest]) -> Result<SecretFacts> {
        let mut facts = SecretFacts::default();
        let generated = generated_secrets::find(planned);
        let found = try_join_all(generated.iter().map(|secret| self.api.get::<Secret>(&secret.name))).await?;
        facts.missing =
            generated.into_iter().zip(found).filter_map(|(secret, live)| live.is_none().then_some(secret)).collect();
        let Some(name) = users_secret(planned) else { return Ok(facts) };
        let live = permitted(self.api.get::<Secret>(name).await)?.flatten();
        let rendered = of_kind(planned, "Secret").into_iter().find(|secret| secret.name == name);
        facts.users = rendered.or(live.as_ref()).and_then(UsersFile::read);
        if let Some(live) = &live {
            facts.foreign_address = foreign_address(&self.api, live, &desired.objects).await;
        }
        Ok(facts)
    }

    async fn read_hook_objects(&self, desired: &Desired) -> Result<Vec<(Manifest, Option<Manifest>)>> {
        let hooks: Vec<_> = desired.hooks.iter().filter(|hook| !Hook(hook).runs()).cloned().collect();
        let found = try_join_all(hooks.into_iter().map(|hook| async move {
            let Some(kind) = self.api.like(&hook).await? else { return Ok(None) };
            permitted(kind.get(&hook.name).await).map(|live| live.map(|live| (hook, live)))
        }));
        Ok(found.await?.into_iter().flatten().collect())
    }

    pub(super) async fn read_storage(
        &self,
        release: &str,
        found: &Inventory,
        new: &[Manifest],
        warnings: &mut Vec<String>,
    ) -> Result<Option<Vec<Manifest>>> {
        if !needs_classes(new) {
            return Ok(None);
        }
        let mut storage = optional("storage classes", self.api.list::<StorageClass>("").await, warnings)?;
        if let Some(classes) = storage.as_mut().filter(|classes| needs_volumes(classes, new)) {
            let volumes = optional("volumes", self.api.list::<PersistentVolume>("").await, warnings)?;
            // The plan would take a volume with the label for one of this release.
            let is_other = |it: &Manifest| found.find(it).is_none() && it.release() != Some(release);
            classes.splice(..0, volumes.into_iter().flatten().filter(is_other));
        }
        Ok(storage)
    }

    async fn read_start(&self, found: &Inventory, history: &[Revision]) -> Result<Option<Start>> {
        let is_down = found.pods.iter().any(|pod| !pod.has_condition("Ready"));
        // Pods can be Ready without a leader, but only while others are missing.
        let lacks_pods = |set: &Manifest| runs_rqlite(set) && set.as_set().ready_replicas() < set.as_set().replicas();
        let has_sql = found.objects.iter().any(|it| has_init_sql(&it.object));
        let may_fail = is_down || has_sql && found.objects.iter().any(lacks_pods);
        let Some(set) = found.objects.iter().find(|it| may_fail && runs_rqlite(it)) else {
            return Ok(None);
        };
        let Some(release) = self.release_of(&set.name).await? else { return Ok(None) };
        if has_sql
            && release.init_log().await.failure().is_some()
            && reinstall::is_empty(&release.observe().await?.seen)
        {
            return Ok(Some(Start::InitSqlFails));
        }
        if !is_down {
            return Ok(None);
        }
        // A pod also finds no data in a folder that it may not read.
        let is_first = began_with_install(history) && last_working_database(history).is_none()
            || found.claims.iter().all(|claim| found.pods.iter().any(|pod| was_made_for(claim, pod)));
        let attempt = || async { reinstall::explain_start(&release.observe_at(Depth::Causes).await?.seen, is_first) };
        Ok(answered(self.options.retry_for(PATIENCE, attempt).await)?.unwrap_or_default())
    }

    pub(super) async fn read_data(&self, release: &str, found: &Inventory) -> Result<Data> {
        let attempt = || async {
            let release = self.without_stage().release(Some(release)).await?;
            let current = release.observe().await?;
            let (node, leader) = current.leader()?;
            Ok(match release.has_only_initial_rows(node, leader).await? {
                _ if leader.database_bytes <= EMPTY_BYTES => Data::Empty,
                Some(true) => Data::InitialRows,
                None if found.objects.iter().any(|it| has_init_sql(&it.object)) => Data::MaybeInitialRows,
                _ => Data::Written,
            })
        };
        Ok(answered(self.options.retry_for(PATIENCE, attempt).await)?.unwrap_or(Data::Unknown))
    }

    /// Compares the files that the pods have started with to those that they would get.
    async fn read_outdated_files(&self, found: &Inventory, new: &[Manifest]) -> Result<Vec<OutdatedFile>> {
        let mut objects: Vec<_> =
            new.iter().filter(|set| runs_rqlite(set) && found.find(set).is_some()).cloned().collect();
        let mut sources = requirements_of(&objects);
        sources.retain(|it| {
            it.kind == "Secret" || it.kind == "ConfigMap" && objects.iter().all(|set| scripts_of(set) != Some(&it.name))
        });
        if sources.is_empty() || found.pods.iter().all(|pod| !pod.has_condition("Ready")) {
            return Ok(Vec::new());
        }
        let Some(release) = self.release_of(&objects[0].name).await? else { return Ok(Vec::new()) };
        for source in sources.iter().map(|it| stub(&it.kind, &it.name)) {
            if let Some(rendered) = new.iter().find(|it| is_same(it, &source)) {
                objects.push(rendered.clone());
            } else if let Some(kind) = self.api.like(&source).await? {
                objects.extend(permitted(kind.get(&source.name).await)?.flatten());
            }
        }
        Ok(release.outdated_files(&found.pods, &objects).await)
    }
}
