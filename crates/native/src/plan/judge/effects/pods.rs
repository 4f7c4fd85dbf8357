//! Judges fields of pods and their containers.

use std::collections::HashSet;

use rqchart_core::internal::MIN_SCRIPT_TIMEOUT;
use rqchart_core::plan::ConsequenceKind::{
    AuthChange, ClientTlsChange, DigestUnchanged, Downgrade, ImmutableField, MajorUpgrade, UnknownVersion,
    UpgradeSkips, UserChange, VersionChange,
};
use rqchart_core::plan::Hazard;
use rqchart_core::topology::{HTTP_PORT, RAFT_PORT};
use serde_json::{Value, json};

use super::{Effect, Field, harmless_if, rule};
use crate::objects::image::Image;
use crate::objects::pattern::matches;
use crate::objects::views::{ContainerView, items, list, map, millis, text};

/// Requests up to these fit on the usual nodes. A higher one is harmless if it at most doubles.
const MODEST_REQUESTS: [(&str, &str); 3] = [("cpu", "1"), ("memory", "1Gi"), ("ephemeral-storage", "1Gi")];

/// Returns the entries of a list as texts, to look them up.
pub(super) fn item_set(value: &Value) -> HashSet<String> {
    items(value).map(Value::to_string).collect()
}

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
    let [old, new] = field.values();
    let known = item_set(old);
    let evicts = items(new).any(|it| !it["tolerationSeconds"].is_null() && !known.contains(&it.to_string()));
    if evicts { Effect::Unknown } else { only_adds(field) }
}

pub(super) fn same_hard_constraints(field: &Field<'_>) -> Effect {
    let is_hard = |constraint: &&Value| constraint["whenUnsatisfiable"] != "ScheduleAnyway";
    let [old, new] = field.values().map(|constraints| items(constraints).filter(is_hard));
    harmless_if(old.eq(new))
}

/// Whether another user can write to the files depends on the volume, unless a rule knows that it can't.
pub(super) fn user(field: &Field<'_>) -> Effect {
    if field.hazards.contains(&Hazard::OtherUser) { rule![UserChange] } else { Effect::Unknown }
}

/// Users, TLS and the formation decide which of the chart's handlers a probe has, and how long it may take.
pub(super) fn chart_probe(field: &Field<'_>) -> Effect {
    let [old, new] = field.values();
    let words: Vec<_> = list(new, "/exec/command").filter_map(Value::as_str).collect();
    let request = text(new, "/httpGet/path").filter(|_| new["httpGet"]["port"] == "http");
    let needed = match (field.key, request.unwrap_or(&words.join(" "))) {
        ("startupProbe", "/readyz?noleader" | "sh /etc/rqlite/ready.sh answers")
        | ("readinessProbe", "/readyz?sync&timeout=3s" | "sh /etc/rqlite/ready.sh synced") => 5,
        ("livenessProbe", "sh /etc/rqlite/alive.sh") | ("readinessProbe", "sh /etc/rqlite/ready.sh") => {
            MIN_SCRIPT_TIMEOUT
        }
        _ => return Effect::Parts,
    };
    let is_same = |key: &&str| old[key] == new[key];
    let timeout = new["timeoutSeconds"].as_i64();
    let only_waits_longer = ["exec", "httpGet"].iter().all(is_same) && timeout >= old["timeoutSeconds"].as_i64();
    let has_same_pace =
        ["periodSeconds", "initialDelaySeconds", "failureThreshold", "successThreshold"].iter().all(is_same);
    if only_waits_longer || !has_same_pace || timeout < Some(needed) {
        return Effect::Parts;
    }
    rule![AuthChange, ClientTlsChange, ImmutableField]
}

/// The chart's pause before rqlited stops, in which Services stop sending requests to the pod.
pub(super) fn short_pause(field: &Field<'_>) -> Effect {
    harmless_if(field.old.is_none() && field.new == Some(&json!({ "exec": { "command": ["sleep", "3"] } })))
}

/// `Always` needs the registry at each start, and `Never` needs the image on each node.
pub(super) fn pulls_if_missing(field: &Field<'_>) -> Effect {
    harmless_if(field.new_text() == Some("IfNotPresent"))
}

pub(super) fn more_resources(field: &Field<'_>) -> Effect {
    let [old, new] = field.values();
    harmless_if(has_enough_resources(old, new))
}

/// Returns whether no limit is added or lowered, and no request grows so much that it may fit on no node.
pub(super) fn has_enough_resources(old: &Value, new: &Value) -> bool {
    let is_enough = |name: &str| {
        let limit = |resources: &Value| resources["limits"].get(name).map_or(Some(u128::MAX), millis);
        // A missing request is the limit.
        let request = |it: &Value| it["requests"].get(name).or(it["limits"].get(name)).map_or(Some(0), millis);
        let modest = MODEST_REQUESTS.iter().find(|(known, _)| *known == name).and_then(|(_, it)| millis(&json!(it)))?;
        let highest = request(old)?.saturating_mul(2).max(modest).min(limit(new)?);
        Some(limit(new)? >= limit(old)? && request(new)? <= highest)
    };
    let names = [old, new].into_iter().flat_map(|it| map(it, "/requests").keys().chain(map(it, "/limits").keys()));
    let is_same = |name: &str| ["requests", "limits"].iter().all(|part| old[part][name] == new[part][name]);
    old["claims"] == new["claims"] && names.filter(|name| !is_same(name)).all(|name| is_enough(name) == Some(true))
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
    let [old, new] = field.values();
    if !field.is_whole() {
        return harmless_if(is_larger_folder(old, new));
    }
    let config = text(new, "/configMap/name").filter(|_| map(new, "/configMap").len() == 1);
    harmless_if(field.new.is_none() || config.is_some_and(|name| field.new_object("ConfigMap", name).is_some()))
}

/// Returns whether an `emptyDir` only gets a higher size limit.
pub(super) fn is_larger_folder(old: &Value, new: &Value) -> bool {
    let [old, new] = [old, new].map(|volume| &volume["emptyDir"]);
    let size = |folder: &Value| folder.get("sizeLimit").map_or(Some(u128::MAX), millis);
    old.is_object()
        && new.is_object()
        && old["medium"] == new["medium"]
        && size(old).is_some()
        && size(new) >= size(old)
}

/// The exporter may go, or come as the chart's defaults have it. A sidecar that fails keeps its pod from being Ready.
pub(super) fn exporter(field: &Field<'_>) -> Effect {
    let Some(container) = field.new else {
        return harmless_if(field.values()[0]["args"][0] == "--config.file=/etc/exporter/config.yml");
    };
    let port = container["ports"][0]["containerPort"].as_u64().unwrap_or(0);
    let expected = json!({
        "name": "metrics",
        "image": "quay.io/prometheuscommunity/json-exporter:v0.7.0",
        "imagePullPolicy": "IfNotPresent",
        "args": ["--config.file=/etc/exporter/config.yml", format!("--web.listen-address=:{port}")],
        "ports": [{ "name": "metrics", "containerPort": port }],
        "livenessProbe": { "httpGet": { "path": "/", "port": "metrics" }, "periodSeconds": 30, "timeoutSeconds": 5 },
        "securityContext": {
            "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": { "drop": ["ALL"] },
        },
        "resources": container["resources"],
        "volumeMounts": container["volumeMounts"],
    });

    let resources = json!({ "limits": { "cpu": "100m", "memory": "128Mi", "ephemeral-storage": "64Mi" }, "requests": { "cpu": "10m" } });
    let is_read = |mount: &Value| {
        mount["readOnly"] == true && text(mount, "/name").is_some_and(|name| matches("metrics|auth|client-tls", name))
    };
    let ports = field.pod().containers().flat_map(ContainerView::ports);
    let is_free = ports.filter(|it| it["containerPort"] == port).count() == 1;
    harmless_if(
        *container == expected
            && is_free
            && port >= 1024
            && ![HTTP_PORT, RAFT_PORT].map(u64::from).contains(&port)
            && has_enough_resources(&resources, &container["resources"])
            && ContainerView(container).mounts().any(|mount| mount["mountPath"] == "/etc/exporter")
            && ContainerView(container).mounts().all(is_read),
    )
}
