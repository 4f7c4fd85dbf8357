//! Derives values for a new release from a cluster of the official Helm chart, or a hand-written one.
//!
//! The new release runs beside the old one for a while, so it gets nothing that only one of them can have.

mod account;
mod cluster;
mod disk;
mod meanings;
#[cfg(test)]
mod tests;

use rqchart_core::diagnostic::Findings;
use rqchart_core::internal::opt_outs;
use rqchart_core::settings::Values;
use serde_json::{Value, json};

use super::draft::{Draft, except};
use super::{Imported, pods, shorten};
use crate::import::flags::{self, NewRelease};
use crate::import::loss::{self, Harm, Loss};
use crate::import::{irrelevant, versions};
use crate::objects::image::Image;
use crate::objects::used_objects;
use crate::objects::views::ObjectExt as _;
use crate::{Manifest, Target};
use cluster::{OldCluster, Pool};
pub(super) use cluster::{is_foreign_database, is_readers, related};

/// `read` are the objects as they were read, and `plain` the same without what a server has added.
pub(super) fn convert(
    read: &[Manifest],
    plain: &[Manifest],
    voters: &Manifest,
    namespace: &str,
) -> Result<Imported, Findings> {
    let name = if [Some(voters.name.as_str()), voters.release()].contains(&Some("rqdb")) { "rqdb2" } else { "rqdb" };
    let (old, target, mut draft) = (OldCluster::new(read, plain, voters), Target::new(name, namespace), Draft::new());
    read_set(&mut draft, &old.voters);
    read_metadata(&mut draft, &old);
    draft.set("readers.replicas", old.readers.as_ref().map(|readers| readers.replicas));
    let tag = draft.0["image"]["tag"].as_str().map(str::to_owned);
    let new = NewRelease { name, tag: tag.as_deref(), files: None, tls: Vec::new() };
    let flags::Conversion { settings, notes, mut losses } = flags::convert(&old.voters.line, &new);
    for (path, value) in &settings {
        draft.set(path, value.clone());
    }
    for opt_out in [opt_outs::ONE_WAY_NODE_TLS, opt_outs::AUTO_VACUUM] {
        opt_out.add_if_it_matters(&mut draft.0, &[]);
    }
    let before = draft.render_valid(&target)?.documents;
    for (path, value) in settings.iter().filter(|(path, value)| draft.get(path) != value) {
        losses.push(Loss::field(Harm::Data, path, value, "the chart refuses it. Add it, and rqchart lint says why"));
    }
    shorten::shorten(&mut draft, false, |draft| draft.render(&target).is_ok_and(|it| it.documents == before));
    losses.extend(account::losses(&old, &draft.render(&target)?.objects()));
    let notes = [origin(voters, &target)].into_iter().chain(notes).chain(shared_objects(&draft)).collect();
    Ok(Imported { values: draft.0, target, is_own: false, differences: loss::lines(&losses), notes })
}

fn origin(voters: &Manifest, Target { name, namespace, .. }: &Target) -> String {
    let old = format!("The old cluster is {}/{}", voters.kind, voters.name);
    match voters.namespace {
        Some(_) => format!(
            "{old} in the namespace {namespace}. Install the new one there: rqchart apply {name} -n {namespace}"
        ),
        None => format!("{old}. Its manifests name no namespace: give the new release the same one with -n."),
    }
}

fn shared_objects(draft: &Draft) -> Option<String> {
    let variables = json!({ "spec": [draft.0["extraEnv"], draft.0["extraEnvFrom"]] });
    let mut names: Vec<_> = used_objects(&variables).iter().map(|(kind, name)| format!("{kind}/{name}")).collect();
    names.dedup();
    let names = names.join(", ");
    (!names.is_empty())
        .then(|| format!("The new pods get variables from {names}. Keep that when you delete the old release."))
}

fn read_set(draft: &mut Draft, pool: &Pool) {
    let set = pool.set.as_set();
    let (spec, container) = (set.spec(), set.rqlite_container());
    draft.set("replicas", pool.replicas);
    draft.set("formation", (!set.is_ordered()).then_some("parallel"));
    pods::read_common(draft, &pool.set, &pool.disk.claim);
    pool.disk.read(draft);
    draft.set("storage.retention", spec["persistentVolumeClaimRetentionPolicy"].clone());
    draft.set("updateStrategy.type", spec["updateStrategy"]["type"].clone());
    draft.copy("", spec, "minReadySeconds revisionHistoryLimit");
    // rqlited may need the default time for its last snapshot.
    let grace = set.template().spec()["terminationGracePeriodSeconds"].as_i64();
    let default = Values::default().termination_grace_period_seconds.get();
    draft.set("terminationGracePeriodSeconds", grace.filter(|seconds| *seconds > default));
    // Without them, the chart's requests are better than none.
    super::draft::remove(&mut draft.0, "/resources/requests");
    draft.copy("resources", &container.json()["resources"], "requests");
    let image = Image::parse(container.image());
    let first = image.repository.split('/').next().unwrap_or_default();
    if !first.contains(['.', ':']) && first != "localhost" {
        draft.copy("image", &json!({ "registry": "docker.io", "repository": image.repository }), "registry repository");
    }
    if !versions::keeps_tag(image.repository, image.tag.filter(|tag| *tag != "latest")) {
        draft.0["image"] = except(&draft.0["image"], |key| key == "tag" || key == "digest");
    }
    let is_for_old_pods = |name: &str| irrelevant::contains(&["variable", name]) || name.starts_with("RQLITE_");
    let variables = container.env().filter(|variable| !is_for_old_pods(variable["name"].as_str().unwrap_or_default()));
    draft.set("extraEnv", variables.cloned().collect::<Value>());
    draft.set("extraEnvFrom", container.json()["envFrom"].clone());
}

/// Carries over the labels and annotations that other tools read. A label that an old Service may select would send its clients to
/// the empty new pods.
fn read_metadata(draft: &mut Draft, old: &OldCluster) {
    let (set, claim) = (old.voters.set.as_set(), &old.voters.disk.claim["metadata"]);
    let pod = set.template().metadata();
    let is_note = |root: &str, group: &str, key: &str| irrelevant::contains(&[root, "metadata", group, key]);
    let is_own = |key: &str| key.starts_with("app.kubernetes.io/") || set.selector().match_labels().contains_key(key);
    let is_selected =
        |key: &str| old.others.iter().any(|it| it.kind == "Service" && it.spec()["selector"][key].is_string());
    let stays_old = |key: &str| !key.contains('/') || is_own(key) || is_selected(key) || is_note("pod", "labels", key);
    draft.set("podLabels", except(&pod["labels"], stays_old));
    draft.set("podAnnotations", except(&pod["annotations"], |key| is_note("pod", "annotations", key)));
    draft.set("storage.labels", except(&claim["labels"], |key| is_own(key) || is_note("claim", "labels", key)));
    draft.set("storage.annotations", except(&claim["annotations"], |key| is_note("claim", "annotations", key)));
}
