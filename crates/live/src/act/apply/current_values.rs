//! Finds the values that a release has now. They count only if applying them would change nothing about the database.

mod application;

use rqchart::internal::import::manifests::convert;
use rqchart::internal::ownership::Standing;
use rqchart::internal::parts::ObjectRole;
use rqchart::internal::plan::{as_applied, plan_direct, state};
use rqchart::internal::yaml_document;
use rqchart::{Application, Chart, Manifest, Target, render};
use rqchart_core::internal::diagnostic::is_within;
use rqchart_core::internal::plan::{Fate, ObjectChange, SetRole};
use rqchart_core::release::KubeVersion;
use serde_json::Value;

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::of_kind;
use crate::error::{Error, Result};
use crate::judge::change::differences::is_harmless_drift;
use crate::judge::change::older_pods::keep_older_pods;
use crate::judge::damage::{is_vital, lost_keys};
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::observation::replicas_before_restore;
use crate::observe::release_objects::was_applied_as;
use crate::observe::revision::application::applied_application;
use crate::observe::revision::{
    OwnChart, Revision, RevisionStatus, applied_by, applied_revisions, last_success, last_working_database,
};

/// The values that a release has now. `Debug` doesn't show them.
#[derive(Clone)]
pub struct CurrentValues {
    /// The values, with any passwords among them.
    pub values: Value,
    /// Where they come from, in words: `revision 3`.
    pub origin: String,
    stored_chart: Option<OwnChart>,
    prerendered: Vec<Manifest>,
}

impl CurrentValues {
    /// Returns the manifests that the release has got with [`Desired::render_with`](crate::Desired::render_with). They aren't among its values.
    pub fn application(&self) -> Application {
        Application::from_release("--reuse-values", &self.prerendered)
    }

    /// Returns the chart that has rendered the release, if its revision has stored it. `None`
    /// for the built-in chart.
    ///
    /// # Errors
    /// If the stored files aren't a chart for this version of rqchart.
    pub fn chart(&self) -> Result<Option<Chart>> {
        self.stored_chart.as_ref().map(OwnChart::load).transpose()
    }

    /// Returns where that chart came from: see [`Revision::chart_source`].
    pub fn chart_source(&self) -> Option<&str> {
        self.stored_chart.as_ref()?.source.as_deref()
    }

    /// Returns the values to render a chart with, which may be a newer version of the release's chart.
    ///
    /// They lack those that only the earlier chart has set, where this one has a say: so its `values.yaml` can change an image.
    pub fn values_for(&self, chart: &Chart) -> Value {
        let new = rqchart::values::file("", chart.own_values().unwrap_or_default().as_bytes());
        let is_replaced = |path: &str| is_within(path, "/custom") || new.values().pointer(path).is_some();
        let stored = self.stored_chart.as_ref();
        stored.map_or_else(|| self.values.clone(), |stored| stored.without_defaults(&self.values, is_replaced))
    }
}

impl std::fmt::Debug for CurrentValues {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("CurrentValues").field("origin", &self.origin).finish_non_exhaustive()
    }
}

impl Cluster {
    /// Returns the application that a release has: its chart, its manifests, and as values only `custom`.
    ///
    /// # Errors
    /// If the release has no revision.
    #[doc(hidden)]
    pub async fn current_application(&self, release: &str) -> Result<CurrentValues> {
        let history = self.own_history(release).await?;
        let Some(revision) = applied_application(&history).or(applied_revisions(&history).next_back()) else {
            let namespace = self.namespace();
            return Err(Error::refused(format!(
                "{release} has no revision in {namespace}, so there is no application to reuse"
            )));
        };
        Ok(CurrentValues {
            values: Value::from_iter(revision.values.get("custom").map(|custom| ("custom", custom.clone()))),
            origin: format!("revision {}", revision.number),
            stored_chart: revision.chart.own().cloned(),
            prerendered: reusable_manifests(revision),
        })
    }

    /// Returns the values of the revision that a release has. If it has none, or was changed since, derives them from its objects.
    ///
    /// # Errors
    /// If there is no such release, or no values were found that render its objects.
    #[doc(hidden)]
    pub async fn current_values(&self, release: &str) -> Result<CurrentValues> {
        let mut history = self.own_history(release).await?;
        let commands = self.commands(release);
        let (applied, version) = (applied_by(&history), self.version().await?);
        let Inventory { objects: mut live, pods, ownership, .. } = self.inventory(release, &applied, &[]).await?;
        // An earlier change has left these, because others use them.
        let is_left =
            |it: &Manifest| !applied.iter().any(|known| is_same(known, it)) && ownership.judge(it) != Standing::Own;
        live.retain(|object| applied.is_empty() || !is_left(object));
        if let Some(last) = history.iter().rfind(|revision| revision.status != RevisionStatus::Reverted) {
            self.hide_fields_of_others(&mut live, &last.objects(), version).await?;
        }
        if history.is_empty() && of_kind(&live, "StatefulSet").is_empty() {
            let problem = format!("there is no release {release} in {}", self.namespace());
            return Err(Error::refused(format!("{problem}, so there are no values to reuse")));
        }
        // A repair doesn't ask for the application of an unfinished upgrade, whose hook may hang.
        if let Some(last) =
            history.last_mut().filter(|last| last.is_at_application() && application::needs_repair(last, &live, &pods))
        {
            last.status = RevisionStatus::Failed;
        }
        choose(&history, &live, &self.target(release).await?, version).map_err(|reason| {
            let (state, print) = match last_success(&history) {
                Some(Revision { number, .. }) => (
                    format!("was changed after revision {number}"),
                    commands.rqchart("get values", &format!("--revision {number}")),
                ),
                None => (
                    "has no stored values".to_owned(),
                    format!("rqchart import manifests --from-cluster -r {release} {}", commands.flags),
                ),
            };
            let chart = if last_chart(&history).is_some() { ", add --chart" } else { "" };
            Error::refused(format!("{release} {state}, and its values can't be derived exactly: {reason}"))
                .and(&format!(
                    "Run this command with -f and the release's values file instead of --reuse-values{chart}, and read its plan"
                ))
                .and(&format!("If you have no such file, this prints one to start from: {print}"))
        })
    }
}

/// Returns the values, or why the derived ones can't be used.
fn choose(
    history: &[Revision],
    live: &[Manifest],
    target: &Target,
    version: KubeVersion,
) -> Result<CurrentValues, String> {
    let changes = |new: &[Manifest]| plan_direct(live, new, version).objects;
    let mut candidates = Vec::new();
    for revision in applied_revisions(history).rev().filter(|revision| revision.values.is_object()) {
        let will_resume = revision.will_resume();
        let objects = revision.objects();
        let mut changes = if will_resume { Vec::new() } else { changes(&objects) };
        // The plan shows what it puts back in the application.
        let is_unrelated = |change: &mut ObjectChange| {
            // A volume that is no longer rendered stays, and so do files until the pods have restarted.
            let may_stay =
                change.kind.starts_with("PersistentVolume") || change.role() == Some(ObjectRole::Configuration);
            change.change == Fate::Removed && may_stay || change.is_application()
        };
        let differs = changes.extract_if(.., is_unrelated).filter(|it| it.change != Fate::Added).count() > 0;
        let undoes_steps = last_working_database(history).is_some_and(|it| it.number > revision.number);
        let mut current = with_changes(revision, &changes, live);
        if !will_resume && let Some(applied) = applied_application(history) {
            current = current.and_then(|current| application::keep_applied(current, revision, applied, target));
        }
        candidates.extend(current.map(|current| ((undoes_steps, differs), current)));
    }
    if let Some((_, current)) = candidates.into_iter().min_by_key(|(rank, _)| *rank) {
        return Ok(current);
    }
    // Derived values would be for the built-in chart.
    if let Some((revision, chart)) = last_chart(history) {
        let changes = changes(&revision.objects());
        let change = changes.iter().filter(|it| it.change != Fate::Added).find_map(difference);
        return Err(format!("it has the chart {chart}{}", change.map_or_else(String::new, |it| format!(", and {it}"))));
    }
    let imported = convert(live, Some(&target.name)).ok().filter(|imported| imported.is_own);
    let imported = imported.ok_or("its objects aren't a complete release of this chart")?;
    let rendered = render(&yaml_document(&imported.values), target).map_err(|_| "they aren't valid")?;
    let origin = imported
        .notes
        .iter()
        .fold("the objects in the cluster".to_owned(), |text, note| format!("{}. {note}", text.trim_end_matches('.')));
    // No values undo the newer defaults of rqchart.
    let mut objects = rendered.objects();
    let present = as_applied(live, &objects);
    keep_older_pods(&mut objects, &imported.values, &present);
    let current = CurrentValues { values: imported.values, origin, stored_chart: None, prerendered: Vec::new() };
    changes(&objects).iter().find_map(difference).map_or(Ok(current), Err)
}

/// Returns the newest revision that was applied, if it has a chart of its own.
fn last_chart(history: &[Revision]) -> Option<(&Revision, &OwnChart)> {
    let revision = applied_revisions(history).next_back()?;
    Some((revision, revision.chart.own()?))
}

/// Returns the values of a revision, if the cluster differs from it only by `kubectl scale` and by missing or broken objects.
fn with_changes(revision: &Revision, changes: &[ObjectChange], live: &[Manifest]) -> Option<CurrentValues> {
    let (mut values, mut origin) = (revision.values.clone(), format!("revision {}", revision.number));
    if let Some(namespace) = &revision.copied_from {
        origin = format!("{origin}, which was copied from the namespace {namespace}");
    }
    let manifests = revision.objects();
    let is_broken = |change: &ObjectChange| {
        let [live, manifest] = [live, manifests.as_slice()].map(|all| all.iter().find(|it| it.is_changed_by(change)));
        live.zip(manifest).is_some_and(|(live, manifest)| {
            let has_damage =
                change.fields.iter().any(|field| is_vital(change, field)) || !lost_keys(live, manifest).is_empty();
            has_damage && revision.status == RevisionStatus::Succeeded && was_applied_as(live, manifest) != Some(false)
        })
    };
    for object in changes.iter().filter(|object| object.change != Fate::Added && !is_broken(object)) {
        let is_scaled = object.is_kind("StatefulSet") && object.is_only_scaled();
        let set = state(&[live, manifests.as_slice()].concat())
            .sets
            .into_iter()
            .find(|set| is_scaled && set.name == object.name)?;
        // An unfinished restore has scaled it in only for a while.
        let is_its = |it: &&Manifest| it.is_kind("StatefulSet") && it.name == set.name;
        let replicas = live.iter().find(is_its).and_then(replicas_before_restore).or(set.replicas)?;
        let settings = match set.role {
            SetRole::Voters { .. } => &mut values,
            SetRole::Readers => &mut values["readers"],
            SetRole::Other => return None,
        };
        settings.as_object_mut()?.insert("replicas".to_owned(), replicas.into());
        origin = format!("{origin}, with the {replicas} replicas that {} has now", set.name);
    }
    let stored_chart =
        revision.chart.own().cloned().map(|chart| chart.with_unchanged_defaults(&values, &revision.values));
    Some(CurrentValues { values, origin, stored_chart, prerendered: reusable_manifests(revision) })
}

/// The manifests in a copied revision still lead to the database of the other namespace, and only their renderer can correct that.
fn reusable_manifests(revision: &Revision) -> Vec<Manifest> {
    if revision.copied_from.is_none() { revision.prerendered() } else { Vec::new() }
}

/// Describes a change that would undo something.
fn difference(object: &ObjectChange) -> Option<String> {
    let reference = object.reference();
    match object.change {
        Fate::Added => Some(format!("they would add {reference}")),
        Fate::Removed => Some(format!("they wouldn't render {reference}")),
        Fate::Changed | Fate::Replaced => {
            let field = object.fields.iter().find(|field| !is_harmless_drift(object, &field.field()))?;
            Some(format!("they would change {} of {reference}", field.path))
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::RevisionStatus::{Failed, Reverted, Succeeded, Unfinished};
    use super::*;
    use crate::observe::revision::chart::example;
    use crate::observe::revision::examples;

    fn objects(values: &Value) -> Vec<Manifest> {
        render(&values.to_string(), &Target::default()).unwrap().objects()
    }

    fn chosen(runs: &[(RevisionStatus, &Value)], live: &[Manifest]) -> Result<CurrentValues, String> {
        let mut history = examples(&runs.iter().map(|run| run.0).collect::<Vec<_>>());
        for (revision, (_, values)) in history.iter_mut().zip(runs) {
            revision.values = (*values).clone();
            revision.objects = objects(values).into_iter().map(|it| it.object).collect();
        }
        choose(&history, live, &Target::default(), KubeVersion::DEFAULT)
    }

    #[test]
    fn the_values_are_those_that_the_cluster_has_or_is_getting() {
        let [old, new] = ["1Gi", "2Gi"].map(|size| json!({ "storage": { "size": size } }));
        let scaled = json!({ "storage": { "size": "2Gi" }, "replicas": 5 });
        for (status, live, values, origin) in [
            (Succeeded, &new, &new, "revision 2"),
            (Reverted, &old, &old, "revision 1"),
            (Failed, &old, &old, "revision 1"),
            (Failed, &new, &new, "revision 2"),
            (Unfinished, &old, &new, "revision 2"),
            (Succeeded, &old, &old, "the objects"),
        ] {
            let found = chosen(&[(Succeeded, &old), (status, &new)], &objects(live)).unwrap();
            assert!(found.values == *values && found.origin.starts_with(origin), "{status:?} {live}: {found:?}");
        }
        assert_eq!(chosen(&[], &objects(&scaled)).unwrap().values, scaled);
        let mut live = objects(&new);
        live.iter_mut().find(|it| it.kind == "StatefulSet").unwrap().object["spec"]["replicas"] = 5.into();
        assert_eq!(chosen(&[(Succeeded, &new)], &live).unwrap().values, scaled);
    }

    #[test]
    fn a_newer_chart_changes_only_the_values_that_nobody_has_given() {
        let values = json!({ "replicas": 3, "storage": { "size": "2Gi" }, "custom": { "image": "a", "theme": "dark", "gone": 1 } });
        let mut history = examples(&[Succeeded]);
        let chart = OwnChart::new(&example("shop", ""), &values, &json!({ "custom": { "theme": "dark" } }));
        history[0].chart = crate::observe::revision::RevisionChart::new(chart);
        let mut live = objects(&json!({}));
        (history[0].values, history[0].objects) = (values, live.iter().map(|it| it.object.clone()).collect());
        let newer = example("shop", "{replicas: 1, custom: {image: b, theme: light}}");
        let reused = |live: &[Manifest]| {
            choose(&history, live, &Target::default(), KubeVersion::DEFAULT).map(|current| current.values_for(&newer))
        };
        assert_eq!(reused(&live), Ok(json!({ "storage": { "size": "2Gi" }, "custom": { "theme": "dark" } })));
        let set = live.iter().position(|it| it.kind == "StatefulSet").unwrap();
        live[set].object["spec"]["replicas"] = 5.into();
        assert_eq!(reused(&live).unwrap()["replicas"], 5);
        live[set].object["spec"]["minReadySeconds"] = 77.into();
        assert!(reused(&live).unwrap_err().starts_with("it has the chart shop 1.0.0, and they would change spec."));
    }

    #[test]
    fn derived_values_that_lose_something_are_refused() {
        let secret =
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "a" }, "stringData": { "a": "b" } });
        let reason = chosen(&[], &objects(&json!({ "extraObjects": [secret] }))).unwrap_err();
        assert_eq!(reason, "they wouldn't render Secret/a");
    }
}
