//! Makes the revision for an application that runs already, although no revision has applied it.
//!
//! The run is an upgrade from that revision then, and reverts and rollbacks lead back to it.

use std::collections::BTreeSet;

use rqchart::internal::objects::APPLICATION_LABEL;
use rqchart::internal::ownership::tool_title;
use rqchart::internal::parts::{Parts, has_application_workload, is_workload};
use rqchart::internal::plan::{as_applied, differences, without_server};
use rqchart::{Application, Manifest, Target};
use serde_json::Value;

use super::desired::Desired;
use super::facts::Facts;
use super::prerendered::is_only_test;
use super::take_over::is_rqlite;
use crate::observe::helm_records::{HelmRecord, release_of};
use crate::observe::inventory::is_same;
use crate::observe::revision::application::{ApplicationRecord, Applied, applied_application};
use crate::observe::revision::{
    Inherited, Revision, RevisionChart, RevisionStatus, applied_by, last_working_database, next_number,
};

/// The version that another tool has applied.
struct Version {
    description: String,
    /// The objects that the new manifests have, too.
    objects: Vec<Manifest>,
    hooks: Vec<Manifest>,
    /// The other objects.
    left: Vec<Manifest>,
}

pub(super) fn revision(desired: &Desired, facts: &Facts) -> Option<Revision> {
    let mut version = read_version(facts)?;
    version.adapt(desired, &facts.namespace);
    let mut state = state_before(desired, facts);
    let has_workload = version.objects.iter().chain(&version.left).any(is_workload);
    // One more object for the release's own application is an ordinary change.
    if !has_workload && has_application_workload(&state.objects) {
        return None;
    }
    // The manifests of an application come from one renderer.
    state.objects.retain(|old| !old.is_prerendered() && !is_among(old, &version.objects));
    state.hooks.retain(|old| !old.is_prerendered() && !is_among(old, &version.hooks));
    state.objects.extend(version.objects);
    state.hooks.extend(version.hooks);

    let number = next_number(&facts.history);
    let applied = Applied { revision: Some(number), checksum: state.application_checksum(), due: BTreeSet::new() };
    let stored = |manifests: Vec<Manifest>| manifests.into_iter().map(|it| it.object).collect();
    Some(Revision {
        number,
        time: facts.time,
        status: RevisionStatus::Succeeded,
        description: version.description,
        is_install: false,
        failure: None,
        stranded_pods: Vec::new(),
        values: state.values,
        presets: state.presets,
        objects: stored(state.objects),
        hooks: stored(state.hooks),
        inert_hooks: Vec::new(),
        application: ApplicationRecord { applied, ..ApplicationRecord::default() },
        deletion: None,
        chart: RevisionChart::new(state.chart),
        inherited: Some(Inherited { namespace: facts.namespace.clone(), left: stored(version.left) }),
        journal: None,
        copied_from: None,
        reminders: Vec::new(),
    })
}

/// Returns what earlier runs have applied. It is empty unless their database has worked.
fn state_before(desired: &Desired, Facts { history, .. }: &Facts) -> Desired {
    let is_usable = |revision: &&Revision| revision.copied_from.is_none();
    let Some(database) = last_working_database(history).filter(is_usable) else {
        return Desired::from_objects(&desired.release, Vec::new(), Value::Null);
    };
    let application = applied_application(history).filter(is_usable).unwrap_or(database);
    Desired::for_rollback(&desired.release, application).with_database_of(database)
}

/// Returns `None` if the run finds no such application, or finds exactly the one that it would apply.
fn read_version(facts: &Facts) -> Option<Version> {
    let Facts { found, take_over, planned, history, .. } = facts;
    let applied = applied_by(history);
    let application: Vec<_> = Parts::read(planned).application.into_iter().cloned().collect();
    let live: Vec<_> = application.iter().filter_map(|new| found.find(new)).cloned().collect();
    let taken = take_over.taken.iter().find(|it| is_among(it, &application));
    let has_unknown_workload = live.iter().any(|it| is_workload(it) && !is_among(it, &applied));
    if taken.is_none() && (!has_unknown_workload || differences(&live, &application).is_empty()) {
        return None;
    }

    let records: Vec<_> = take_over.helm_releases().iter().filter_map(|it| take_over.deployed(it)).collect();
    let is_recorded = |live: &Manifest| {
        let marked = take_over.taken.iter().chain(&take_over.left).find(|it| is_same(it, live));
        marked.and_then(release_of).is_some_and(|release| records.iter().any(|it| it.release == release))
    };
    // The values of earlier revisions describe these.
    let is_from_values = |live: &Manifest| {
        !is_among(live, &take_over.taken) && applied.iter().any(|old| !old.is_prerendered() && is_same(old, live))
    };
    let unrecorded: Vec<_> = live.into_iter().filter(|it| !is_recorded(it) && !is_from_values(it)).collect();
    let unrecorded_left: Vec<_> = take_over.left.iter().filter(|it| !is_recorded(it)).cloned().collect();
    let recorded = records.iter().flat_map(|record| record.objects.clone()).collect();
    let all = [recorded, as_applied(&unrecorded, &application), without_server(&unrecorded_left)].concat();

    let mut left = Parts::read(&all).application;
    left.retain(|object| !is_among(object, planned) && can_be_created_again(object));
    let hooks = records.iter().flat_map(|record| &record.hooks).filter(|hook| !is_only_test(hook));
    Some(Version {
        description: describe(&records, taken),
        objects: all.iter().filter(|object| is_among(object, &application)).cloned().collect(),
        hooks: hooks.cloned().collect(),
        left: left.into_iter().cloned().collect(),
    })
}

fn describe(records: &[&HelmRecord], taken: Option<&Manifest>) -> String {
    let title =
        |record: &&HelmRecord| format!("revision {} of the Helm release {}", record.number, record.release.name);
    match (records, taken) {
        ([], None) => "the objects that were running".to_owned(),
        ([], Some(object)) => format!("the objects of {}", tool_title(object)),
        _ => records.iter().map(title).collect::<Vec<_>>().join(" and "),
    }
}

fn is_among(object: &Manifest, objects: &[Manifest]) -> bool {
    objects.iter().any(|it| is_same(it, object))
}

/// A new volume or database would be empty, and a new Job would run again.
fn can_be_created_again(object: &Manifest) -> bool {
    !(object.kind.starts_with("PersistentVolume") || object.is_kind("Job") || is_rqlite(object))
}

impl Version {
    /// Gives its objects the namespace and the label that they would have got as a part of the desired release.
    fn adapt(&mut self, desired: &Desired, namespace: &str) {
        let target = Target::new(&desired.release, namespace);
        let is_prerendered = desired.objects.iter().any(Manifest::is_prerendered);
        for object in self.objects.iter_mut().chain(&mut self.hooks).chain(&mut self.left) {
            *object = Application::for_release(object, &target);
            if !is_prerendered && let Some(labels) = object.object["metadata"]["labels"].as_object_mut() {
                labels.shift_remove(APPLICATION_LABEL);
            }
        }
    }
}
