//! Judges fields of pods and their containers.

use rqchart_core::internal::plan::Hazard;
use rqchart_core::internal::topology::{HTTP_PORT, RAFT_PORT};
use rqchart_core::plan::ConsequenceKind::{
    AuthChange, ClientTlsChange, DigestUnchanged, Downgrade, ImmutableField, MajorUpgrade, StricterPlacement,
    UnknownVersion, UpgradeSkips, UserChange, UsersRemoved, VersionChange,
};
use serde_json::{Value, json};

use super::{Effect, Field, harmless_if, rule};
use crate::objects::image::Image;
use crate::objects::views::{
    ContainerView, ObjectExt as _, ProbeView, ResourcesView, VolumeView, item_set, items, millis,
};
use crate::plan::read::exporter;
use crate::plan::read::scheduling::{hard_constraints, timed_tolerations};

/// Requests up to these fit on the usual nodes. A higher one is harmless if it at most doubles.
const MODEST_REQUESTS: [(&str, &str); 3] = [("cpu", "1"), ("memory", "1Gi"), ("ephemeral-storage", "1Gi")];

pub(super) fn only_adds(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(item_set);
    harmless_if(old.is_subset(&new) && field.new.is_some_and(Value::is_array))
}

pub(super) fn grows(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(Value::as_u64);
    harmless_if(old.is_some() && new >= old)
}

/// A toleration with a time limit evicts pods, also sooner than Kubernetes' default.
pub(super) fn tolerates_more(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(timed_tolerations);
    if new.is_subset(&old) { only_adds(field) } else { Effect::Unknown }
}

/// The pods run on Linux already, because their images are made for it.
pub(super) fn needs_linux(field: &Field<'_>) -> Effect {
    harmless_if(field.new_text() == Some("linux"))
}

/// A hard `antiAffinity`: the new terms keep the pods of a StatefulSet away from each other, and from no other pod.
pub(super) fn kept_apart(field: &Field<'_>) -> Effect {
    let ([old, new], selector) = (field.values(), field.manifest.as_set().selector().0);
    let unit = |term: &Value| {
        let is_for = |key| *term == json!({ "topologyKey": key, "labelSelector": selector });
        [("kubernetes.io/hostname", "node"), ("topology.kubernetes.io/zone", "zone")]
            .into_iter()
            .find(|(key, _)| is_for(*key))
    };
    let added: Option<Vec<_>> = items(new).filter(|term| items(old).all(|it| it != *term)).map(unit).collect();
    match added.filter(|_| item_set(old).is_subset(&item_set(new))).as_deref() {
        Some([.., (_, unit)]) => Effect::Loss(
            StricterPlacement,
            format!(
                "each pod needs a {unit} of its own. If there are too few, or volumes bind pods to the same {unit}, the update stops \
                 at a Pending pod"
            ),
        ),
        _ => Effect::Unknown,
    }
}

pub(super) fn same_hard_constraints(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(hard_constraints);
    harmless_if(old.eq(new))
}

/// Whether another user can write to the files depends on the volume, unless a rule knows that it can't.
pub(super) fn user(field: &Field<'_>) -> Effect {
    if field.hazards.contains(&Hazard::OtherUser) { rule![UserChange] } else { Effect::Unknown }
}

/// Users, TLS, the formation and the version of the chart decide which of the chart's handlers a probe has, and how long it may take.
pub(super) fn chart_probe(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(ProbeView);
    let Some(new_needs) = new.needed_timeout(field.key) else { return Effect::Parts };
    let only_waits_longer = old.handler() == new.handler() && new.timeout_seconds() >= old.timeout_seconds();
    if only_waits_longer || old.pace() != new.pace() || new.timeout_seconds() < Some(new_needs) {
        return Effect::Parts;
    }
    // Whether a script lingers or waits for the log depends on no other part of the release.
    if old.needed_timeout(field.key).is_some() && new.runs_long() || old.runs_long() && !new.command().is_empty() {
        return Effect::Harmless;
    }
    rule![AuthChange, UsersRemoved, ClientTlsChange, ImmutableField]
}

/// The chart's pause before rqlited stops, in which Services stop sending requests to the pod.
pub(super) fn short_pause(field: &Field<'_>) -> Effect {
    harmless_if(field.old.is_none() && field.new == Some(&json!({ "exec": { "command": ["sleep", "3"] } })))
}

/// With small stacks again, a statement in the Raft log could crash the pods.
pub(super) fn large_stacks(field: &Field<'_>) -> Effect {
    harmless_if(field.pod().rqlite_container().has_large_stacks())
}

/// `Always` needs the registry at each start, and `Never` needs the image on each node.
pub(super) fn pulls_if_missing(field: &Field<'_>) -> Effect {
    harmless_if(field.new_text() == Some("IfNotPresent"))
}

pub(super) fn more_resources(field: &Field<'_>) -> Effect {
    harmless_if(has_enough_resources(field.values().map(ResourcesView)))
}

/// Returns whether no limit is added or lowered, and no request grows so much that it may fit on no node.
pub(super) fn has_enough_resources([old, new]: [ResourcesView<'_>; 2]) -> bool {
    let is_enough = |name: &str| {
        let modest = MODEST_REQUESTS.iter().find(|(known, _)| *known == name).and_then(|(_, it)| millis(&json!(it)))?;
        let highest = old.request(name)?.saturating_mul(2).max(modest).min(new.limit(name)?);
        Some(new.limit(name)? >= old.limit(name)? && new.request(name)? <= highest)
    };
    old.differences(new).all(|name| is_enough(name) == Some(true))
}

/// The rules compare the versions of the voters. They don't know whether another repository or build has the same rqlite.
pub(super) fn rqlite_image(field: &Field<'_>) -> Effect {
    if field.scope.new.voters(field.manifest).is_some_and(|voters| voters.name != field.manifest.name) {
        return harmless_if(follows_voters(field));
    }
    let Some((from, to)) = field.old_text().zip(field.new_text()) else { return Effect::Unknown };
    let (old, new) = (Image::parse(from), Image::parse(to));
    if old.repository != new.repository {
        Effect::Unknown
    } else if old.digest.is_some() && old.digest == new.digest {
        let message = format!(
            "the tag changes to {}, but the digest stays. The pods run the same image as before",
            new.tag.unwrap_or_default()
        );
        Effect::Loss(DigestUnchanged, message)
    } else if old.variant() == new.variant() {
        rule![VersionChange, MajorUpgrade, Downgrade, UpgradeSkips, UnknownVersion]
    } else {
        rule![MajorUpgrade, Downgrade, UpgradeSkips, UnknownVersion]
    }
}

fn follows_voters(field: &Field<'_>) -> bool {
    let images = field.old_text().zip(field.new_text());
    images.is_some_and(|(old, new)| field.scope.voters_change_image(field.manifest, old, new))
}

/// The image of the voters, or a later patch version from the same repository.
pub(super) fn other_image(field: &Field<'_>) -> Effect {
    let [old, new] = [field.old_text(), field.new_text()].map(|image| Image::parse(image.unwrap_or_default()));
    let versions = old.version().zip(new.version());
    let is_patch = versions.is_some_and(|(old, new)| (old.major, old.minor) == (new.major, new.minor) && new > old);
    let is_same_source = (old.repository, old.variant()) == (new.repository, new.variant());
    harmless_if(
        follows_voters(field) || is_patch && is_same_source && (new.digest.is_none() || new.digest != old.digest),
    )
}

/// A volume does nothing without a mount, but a pod doesn't start if the source of a volume is missing.
pub(super) fn volume(field: &Field<'_>) -> Effect {
    if !field.is_whole() {
        return larger_folder(field);
    }
    let config = field.new.map(VolumeView).and_then(VolumeView::whole_config_map);
    harmless_if(field.new.is_none() || config.is_some_and(|name| field.new_object("ConfigMap", name).is_some()))
}

/// An `emptyDir` may get a higher size limit.
pub(super) fn larger_folder(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(VolumeView);
    let [from, to] = [old, new].map(VolumeView::size_limit).map(|it| millis(it).or(it.is_null().then_some(u128::MAX)));
    let has_same_kind = old.is_empty_dir() && new.is_empty_dir() && old.medium() == new.medium();
    harmless_if(has_same_kind && from.is_some() && to >= from)
}

/// The exporter may go, or come as the chart's defaults have it. A sidecar that fails keeps its pod from being Ready.
pub(super) fn exporter(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(ContainerView);
    if field.new.is_none() {
        return harmless_if(exporter::is_exporter(old));
    }
    let Some(port) = exporter::port_if_default(new) else { return Effect::Unknown };
    let resources = json!({ "limits": { "cpu": "100m", "memory": "128Mi", "ephemeral-storage": "64Mi" }, "requests": { "cpu": "10m" } });
    let ports = field.pod().containers().flat_map(ContainerView::port_numbers);
    harmless_if(
        ports.filter(|other| *other == port).count() == 1
            && port >= 1024
            && ![HTTP_PORT, RAFT_PORT].map(u64::from).contains(&port)
            && has_enough_resources([ResourcesView(&resources), new.resources()]),
    )
}
