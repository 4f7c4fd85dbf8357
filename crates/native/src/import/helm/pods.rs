//! The number of pods, and what is in them.

use rqchart_core::settings::Values;
use serde_json::{Value, json};

use super::draft::{Content, Draft};
use crate::import::flags::{self, NewRelease};
use crate::import::loss::Harm;
use crate::import::versions::{self, keeps_tag};
use crate::import::{irrelevant, rename_data_volume};
use crate::objects::as_text;
use crate::objects::command_line::{CommandLine, ENTRYPOINT};
use crate::objects::views::{entries, items};

/// Where pods have `extraFiles`.
const FILES: &str = "/config/extra";

pub(super) fn replicas(draft: &mut Draft<'_>) {
    let replicas = Some(draft.get("replicaCount")).filter(|count| !count.is_null()).unwrap_or_else(|| 1.into());
    if replicas == 1 {
        draft.comment("replicas", "The official chart's default. With 3, the cluster keeps working without one pod.");
    }
    draft.set("replicas", "replicaCount", replicas);
    // The official chart has no other.
    draft.set("formation", "replicaCount", "parallel".into());
}

pub(super) fn image(draft: &mut Draft<'_>) {
    let image = draft.text("image.repository").unwrap_or_default();
    let is_registry = |first: &str| first.contains(['.', ':']) || first == "localhost";
    let (registry, repository) = match image.split_once('/') {
        Some((first, rest)) if is_registry(first) => (first, rest),
        _ => ("docker.io", &*image),
    };
    draft.set("image.registry", "image.repository", registry.into());
    draft.set("image.repository", "image.repository", repository.into());
}

pub(super) fn tag(draft: &mut Draft<'_>) {
    let (repository, tag) =
        (draft.text("image.repository").unwrap_or_else(|| "rqlite/rqlite".to_owned()), draft.get("image.tag"));
    let tag = draft.text("image.tag").or_else(|| tag.is_number().then(|| tag.to_string()));
    match tag.as_deref() {
        None if keeps_tag(&repository, None) => {
            let default = versions::default();
            draft.comment("image", format!("This repository needs the tag {default}. Otherwise set image.tag."));
        }
        None => draft.losses.extend(versions::change("image.tag isn't set".to_owned(), None)),
        Some(tag) if !keeps_tag(&repository, Some(tag)) => {
            draft.losses.extend(versions::change(format!("image.tag = {tag}"), Some(tag)));
        }
        Some(tag) => {
            let (tag, digest) = tag.split_once('@').unwrap_or((tag, ""));
            draft.set("image.tag", "image.tag", tag.into());
            if !digest.is_empty() {
                draft.set("image.digest", "image.tag", digest.into());
            }
        }
    }
}

/// With null, the platform chooses the user and the groups, as OpenShift does.
pub(super) fn security(draft: &mut Draft<'_>) {
    if draft.user_value("podSecurityContext") == Some(&Value::Null) {
        draft.set(
            "podSecurityContext",
            "podSecurityContext",
            json!({ "runAsUser": null, "runAsGroup": null, "fsGroup": null }),
        );
    } else if draft.is_changed("podSecurityContext") {
        draft.copy("podSecurityContext");
    }
}

/// Only the image's entrypoint reads some variables, and the new pods don't run it.
pub(super) fn variables(draft: &mut Draft<'_>) {
    let mut variables = draft.get("extraEnv").as_array().cloned().unwrap_or_default();
    let is_for_entrypoint =
        |variable: &Value| irrelevant::contains(&["variable", variable["name"].as_str().unwrap_or_default()]);
    if !draft.for_readers {
        variables.retain(|variable| !is_for_entrypoint(variable));
    }
    if !variables.is_empty() {
        draft.set("extraEnv", "extraEnv", variables.into());
    }
}

/// The official chart passes the list on to Kubernetes, where each entry is `name: …`.
pub(super) fn pull_secrets(draft: &mut Draft<'_>) {
    let secrets = draft.get("image.pullSecrets");
    let names = items(&secrets).map(|secret| secret.get("name").unwrap_or(secret).clone());
    draft.set("image.pullSecrets", "image.pullSecrets", names.collect());
}

pub(super) fn resources(draft: &mut Draft<'_>) {
    if draft.is_changed("resources") {
        draft.copy("resources");
    }
    let (limits, mut missing) = (draft.get("resources")["limits"].clone(), Vec::new());
    for name in ["memory", "ephemeral-storage"].into_iter().filter(|name| limits[name].is_null()) {
        if limits.is_null() || limits.is_object() {
            draft.set(&format!("resources.limits.{name}"), "resources", Value::Null);
            missing.push(name);
        }
    }
    if !missing.is_empty() {
        draft.comment(
            "resources",
            format!("No limit for {}, as before. rqchart's defaults have one.", missing.join(" and ")),
        );
    }
}

pub(super) fn update_strategy(draft: &mut Draft<'_>) {
    let strategy = draft.get("updateStrategy");
    draft.set("updateStrategy.type", "updateStrategy.type", strategy["type"].clone());
    if let Some(partition) = strategy.pointer("/rollingUpdate/partition") {
        draft.set("updateStrategy.partition", "updateStrategy.rollingUpdate.partition", partition.clone());
    }
    if strategy.pointer("/rollingUpdate/maxUnavailable").is_some() {
        draft.leave_out(
            Harm::Little,
            "updateStrategy.rollingUpdate.maxUnavailable",
            "pods restart one after the other",
        );
    }
}

/// rqlited needs more time to stop than the official chart gives it, so only longer times are kept.
pub(super) fn termination(draft: &mut Draft<'_>) {
    let seconds = draft.get("terminationGracePeriodSeconds");
    let default = Values::default().termination_grace_period_seconds.get();
    if seconds.as_i64().is_some_and(|seconds| seconds < default) {
        let reason = format!("rqlited may need more time for its last snapshot. The default is {default}");
        draft.leave_out(Harm::Little, "terminationGracePeriodSeconds", reason);
    } else {
        draft.copy("terminationGracePeriodSeconds");
    }
}

pub(super) fn service_account(draft: &mut Draft<'_>) {
    if draft.is_enabled("serviceAccount.create") {
        let reason = "the new release has a ServiceAccount of its own, with the release's name. If a role of your cloud names \
                      the old one, allow the new one, too";
        draft.leave_out(Harm::Operation, "serviceAccount.name", reason);
    } else {
        draft.set("serviceAccount.create", "serviceAccount.create", false.into());
        draft.copy("serviceAccount.name");
    }
}

pub(super) fn ephemeral(draft: &mut Draft<'_>) {
    let is_ephemeral = draft.get("persistence.enabled") == false;
    draft.set("storage.ephemeral", "persistence.enabled", is_ephemeral.into());
}

pub(super) fn annotations(draft: &mut Draft<'_>) {
    let mut annotations = draft.get("podAnnotations");
    rename_data_volume(&mut annotations, "storage");
    draft.set("podAnnotations", "podAnnotations", annotations);
}

pub(super) fn affinity(draft: &mut Draft<'_>) {
    draft.copy("affinity");
    draft.comment(
        "affinity",
        "It replaces antiAffinity. If it selects pods by their labels, use those of the new pods.",
    );
}

/// Each constraint gets the selector of the release's own pods.
pub(super) fn spread(draft: &mut Draft<'_>) {
    let mut constraints = draft.get("topologySpreadConstraints");
    for constraint in constraints.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        constraint.remove("labelSelector");
    }
    draft.set("topologySpreadConstraints", "topologySpreadConstraints", constraints);
}

pub(super) fn arguments(draft: &mut Draft<'_>) {
    let container = json!({ "command": [ENTRYPOINT], "args": draft.get("extraArgs"), "env": draft.get("extraEnv") });
    let line = CommandLine::read(&json!({ "spec": { "template": { "spec": { "containers": [container] } } } }), &[]);
    let tls =
        ["client", "node"].into_iter().filter(|side| draft.is_enabled(&format!("config.tls.{side}.enabled"))).collect();
    let tag = draft.new.get("image").and_then(|image| image["tag"].as_str());
    let conversion = flags::convert(&line, &NewRelease { name: &draft.release, tag, files: Some(FILES), tls });
    for (path, value) in conversion.settings {
        draft.set(&path, "extraArgs", value);
    }
    draft.notes.extend(conversion.notes);
    draft.losses.extend(conversion.losses);
}

pub(super) fn files(draft: &mut Draft<'_>) {
    let files = draft.get("extraFiles");
    let files = entries(&files).iter().map(|(name, value)| (name.clone(), as_text(value))).collect();
    let name = draft.secret_name("files");
    let volume = json!([{ "name": "extra-files", "secret": { "secretName": name } }]);
    draft.add_secret(name, "the files of extraFiles", Content::Texts(files));
    let mount = json!([{ "name": "extra-files", "mountPath": FILES, "readOnly": true }]);
    draft.set("extraVolumes", "extraFiles", volume);
    draft.set("extraVolumeMounts", "extraFiles", mount);
}
