//! Derives values from manifests: those of this chart, of the official Helm chart, or a hand-written StatefulSet or Deployment.
//!
//! `own` and `foreign` propose values, with the readers in the modules beside them. The proposal is rendered, `shorten` removes what
//! makes no difference, and whatever still differs from the input is listed. So a reader may miss a field, but nothing gets lost
//! silently.

mod access;
mod backups;
mod draft;
mod foreign;
mod monitoring;
mod network;
mod own;
mod patches;
mod pause;
mod pods;
mod shorten;

#[cfg(test)]
mod tests;

use rqchart_core::diagnostic::{Code, Finding, Findings};
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::plan::is_rqlite_image;
use rqchart_yaml::writer;
use serde_json::Value;

use super::shapes::{START_OVER, Shape};
use super::{comment, comment_list};
use crate::objects::release_namespace;
use crate::objects::views::{PodView, list};
use crate::releases::rendered_release::RenderedRelease;
use crate::{Manifest, Target, plan};

/// Values that were derived from manifests.
#[derive(Debug, Clone)]
pub struct Imported {
    /// The values. They have no password of a user.
    pub values: Value,
    /// The release that they are for.
    pub target: Target,
    /// Whether the manifests are from this chart. Otherwise the values are for a new release beside the old one.
    pub is_own: bool,
    /// What the manifests have and the values don't render, or the other way round. For another chart, the most important is first.
    pub differences: Vec<String>,
    /// What to do besides.
    pub notes: Vec<String>,
}

/// Derives values from the objects of one release. Among several, `release` chooses one by its label or its StatefulSet.
///
/// # Errors
///
/// If there is no such release, or several.
pub fn convert(objects: &[Manifest], release: Option<&str>) -> Result<Imported, Findings> {
    let error = |message: String, hint: &str| {
        Findings::from(vec![Finding::error(Code::InvalidValue, "", message).with_hint(hint)])
    };
    if let Some(missing) = plan::missing_objects(objects).first() {
        return Err(Findings::from(vec![Finding::error(Code::DanglingReference, "", missing.to_string())]));
    }
    let plain = plan::without_server(objects);
    let releases: Vec<_> = plain.iter().filter(|it| it.kind == "ConfigMap").filter_map(RenderedRelease::find).collect();
    let own = |set: &Manifest| releases.iter().find(|release| release.voters() == set.name);
    let is_voters = |set: &&Manifest| {
        set.kind == "StatefulSet" && own(set).is_some()
            || foreign::is_foreign_database(set) && !foreign::is_readers(set)
    };
    let sets = plain.iter().filter(is_voters);
    let is_requested = |set: &&Manifest| release.is_none_or(|name| name == set.name || Some(name) == set.release());
    let names = sets.clone().map(|set| set.name.as_str()).collect::<Vec<_>>().join(", ");
    let voters = match sets.filter(is_requested).collect::<Vec<_>>()[..] {
        [voters] => voters,
        [] if names.is_empty() => return Err(Findings::from(vec![no_cluster(objects)])),
        _ => return Err(error(format!("there are these rqlite clusters: {names}"), "name one of them")),
    };
    let namespace = voters.namespace.as_deref().or(release_namespace(objects)).unwrap_or("default");
    match own(voters) {
        Some(rendered) => own::convert(objects, &plain, voters, &rendered.env, namespace),
        None => foreign::convert(objects, &plain, voters, namespace),
    }
}

/// Says what the objects are instead of a cluster.
fn no_cluster(objects: &[Manifest]) -> Finding {
    if let Some(shape) = Shape::from_objects(objects).filter(|shape| !shape.is_for_manifests()) {
        return shape.error();
    }
    let has_image = |object: &&Manifest| {
        let pod = PodView(object.pod_template().unwrap_or(&object.object));
        pod.containers().any(|container| is_rqlite_image(container.image()))
    };
    let error = |message: String| Finding::error(Code::InvalidValue, "", message);
    match objects.iter().find(has_image) {
        Some(other) => error(format!(
            "{}/{} has rqlite's image, but no StatefulSet or Deployment starts a voter",
            other.kind, other.name
        ))
        .with_hint(START_OVER),
        None => error("there is no StatefulSet or Deployment with an image named rqlite".to_owned())
            .with_hint("add it, with its Services and ConfigMaps"),
    }
}

/// Returns those objects of a namespace that belong to a StatefulSet or a Deployment that this chart hasn't rendered.
pub fn select(objects: &[Manifest], name: &str) -> Vec<Manifest> {
    let is_requested =
        |set: &&Manifest| foreign::is_foreign_database(set) && (set.name == name || set.release() == Some(name));
    let sets: Vec<_> = objects.iter().filter(is_requested).collect();
    let belongs = |object: &Manifest| sets.iter().any(|set| *set == object || foreign::related(object, set));
    let services: Vec<_> = objects.iter().filter(|it| it.kind == "Service" && belongs(it)).collect();
    let leads_there = |ingress: &Manifest| {
        let mut paths = list(&ingress.object, "/spec/rules").flat_map(|rule| list(rule, "/http/paths"));
        paths.any(|path| services.iter().any(|service| path["backend"]["service"]["name"] == service.name))
    };
    objects.iter().filter(|object| belongs(object) || leads_there(object)).cloned().collect()
}

impl Imported {
    /// Returns the values as the text of a file, with the notes and differences as comments.
    pub fn text(&self) -> String {
        let Target { name, namespace, .. } = &self.target;
        let mut text = comment(&if self.is_own {
            format!("Values of the release {name} in {namespace}, derived from its manifests.")
        } else {
            format!(
                "Values for a new release, such as {name}, which gets the rows of the old cluster. The steps are in {MANUAL}/migrating.md"
            )
        });
        text.extend(self.notes.iter().map(|note| format!("#\n{}", comment(note))));
        let title = if self.is_own { "Not carried over:" } else { "Not carried over, the most important first:" };
        text.push_str(&comment_list(title, &self.differences));
        text + &writer::document(&self.values)
    }
}
