//! Derives values for a new release from a cluster of the official Helm chart, or a hand-written one.
//!
//! The new release runs beside the old one for a while, so it gets nothing that only one of them can have.

use rqchart_core::diagnostic::Findings;
use rqchart_core::rules::is_reserved_argument;
use rqchart_core::topology::flag_name;
use serde_json::{Value, json};

use super::draft::{Draft, Source, entries, except, named};
use super::{Imported, flags, pods, shorten};
use crate::image::Image;
use crate::import::{extension, keeps_tag};
use crate::objects::command_line::{self, ENTRYPOINT_VARIABLES};
use crate::objects::{list, rqlite_container};
use crate::{Manifest, Target};

/// Fields of pods and containers for which the chart has its own way, or which are compared elsewhere.
const OWN_WAY: &str = "containers volumes volumeMounts name command args ports env resources restartPolicy terminationMessagePath serviceAccount \
                       automountServiceAccountToken enableServiceLinks";

pub(super) fn is_readers(set: &Manifest) -> bool {
    command_line::value(&command_line::flags(rqlite_container(&set.object)), "raft-non-voter")
        .is_some_and(command_line::is_true)
}

pub(super) fn convert(objects: &[Manifest], voters: &Manifest, namespace: &str) -> Result<Imported, Findings> {
    let name = if [Some(voters.name.as_str()), voters.release()].contains(&Some("rqdb")) { "rqdb2" } else { "rqdb" };
    let (source, target) = (Source { objects, voters }, Target::new(name, namespace));
    let (mut draft, mut notes, mut differences) = (Draft::new(), Vec::new(), Vec::new());
    let (spec, container) = (&voters.object["spec"], source.container());
    let is_mounted =
        |claim: &&Value| list(container, "/volumeMounts").any(|mount| mount["name"] == claim["metadata"]["name"]);
    let claim = list(spec, "/volumeClaimTemplates").find(is_mounted).unwrap_or(&Value::Null);
    draft.set("replicas", spec["replicas"].as_u64().unwrap_or(1));
    pods::read_common(&mut draft, voters, claim);
    // An API server fills these in.
    draft.0 = except(&draft.0, |key| {
        ["schedulerName", "dnsPolicy"].contains(&key) && crate::plan::is_default(key, &draft.0[key])
    });
    if list(source.pod(), "/volumes")
        .any(|volume| volume["persistentVolumeClaim"].is_object() || volume["hostPath"].is_object())
    {
        draft.set("storage.ephemeral", false);
    }
    // Without them, the chart's requests are better than none.
    super::draft::remove(&mut draft.0, "/resources/requests");
    draft.copy("resources", &container["resources"], "requests");
    let image = Image::parse(container["image"].as_str().unwrap_or_default());
    let first = image.repository.split('/').next().unwrap_or_default();
    if !first.contains(['.', ':']) && first != "localhost" {
        draft.copy("image", &json!({ "registry": "docker.io", "repository": image.repository }), "registry repository");
    }
    if !keeps_tag(image.repository, image.tag.filter(|tag| *tag != "latest")) {
        draft.0["image"] = except(&draft.0["image"], |key| key == "tag" || key == "digest");
    }
    let readers =
        objects.iter().find(|set| set.kind == "StatefulSet" && is_readers(set) && set.release() == voters.release());
    draft.set("readers.replicas", readers.map(|set| set.object["spec"]["replicas"].clone()));
    let is_for_old_pods = |name: &str| ENTRYPOINT_VARIABLES.contains(&name) || name.starts_with("RQLITE_");
    let variables =
        list(container, "/env").filter(|variable| !is_for_old_pods(variable["name"].as_str().unwrap_or_default()));
    draft.set("extraEnv", variables.cloned().collect::<Value>());
    draft.set("extraEnvFrom", container["envFrom"].clone());
    read_flags(&mut draft, source, name, &mut notes, &mut differences);
    let before = draft.render_valid(&target)?.documents;
    shorten::shorten(&mut draft, false, |draft| draft.render(&target).is_ok_and(|it| it.documents == before));
    differences.extend(compare(source, claim, &draft.render(&target)?.objects()));
    Ok(Imported { values: draft.0, target, is_own: false, differences, notes })
}

fn read_flags(
    draft: &mut Draft,
    source: Source<'_>,
    release: &str,
    notes: &mut Vec<String>,
    differences: &mut Vec<String>,
) {
    let (mut extensions, mut others) = (Vec::new(), Vec::new());
    for argument in command_line::flags(source.container()) {
        let (name, value) = (flag_name(&argument), argument.split_once('=').map_or("true", |(_, value)| value));
        let mut leave_out = |reason: &str| differences.push(format!("-{name}: {reason}"));
        match name {
            "extensions-path" => extensions.extend(value.split(',').map(extension)),
            "auth" => {
                draft.set("auth.existingSecret", format!("{release}-users"));
                notes.push(format!("Clients need a user. Create Secret/{release}-users with the same users and passwords: rqchart users --help"));
            }
            "http-cert" | "node-cert" => {
                let side = if name == "http-cert" { "client" } else { "node" };
                draft.set(&format!("tls.{side}.secretName"), format!("{release}-{side}-tls"));
                notes.push(format!("Create Secret/{release}-{side}-tls with a certificate for the names of the new pods: docs/certificates.md"));
            }
            "http-verify-client" => draft.set("tls.client.mutual", command_line::is_true(value)),
            "node-verify-client" => draft.set("tls.node.mutual", command_line::is_true(value)),
            "http-key" | "node-key" | "http-ca-cert" | "node-ca-cert" | "join-as" => {}
            "auto-backup" => leave_out(
                "the new release has no backups until you set backup.automatic. Give it another path, or it overwrites the old backup",
            ),
            "auto-restore" => leave_out("the new release gets the rows of the old one. Set restore later"),
            "cdc-config" => leave_out("both clusters would send changes. Set cdc when the clients move"),
            _ if is_reserved_argument(&argument) => {}
            _ if value.contains('$') => leave_out("its value is a variable"),
            _ if name.starts_with("node-") || name.contains("-verify") || value.starts_with('/') => {
                leave_out("it refers to the old pods or their files");
            }
            _ if flags::read(draft, &argument) => {}
            _ => others.push(argument.clone()),
        }
    }
    draft.set("rqlite.extensions", extensions);
    draft.set("extraArgs", others);
}

/// Lists what the old pods and objects have, and the new ones don't.
fn compare(old: Source<'_>, claim: &Value, rendered: &[Manifest]) -> Vec<String> {
    let voters = rendered.iter().find(|set| set.kind == "StatefulSet").expect("the chart renders one");
    let (new, mut lines) = (Source { objects: rendered, voters }, Vec::new());
    let object = format!("StatefulSet/{}", old.voters.name);
    let without_selectors = |value: &Value| {
        json!(list(value, "").map(|entry| except(entry, |key| key == "labelSelector")).collect::<Vec<_>>())
    };
    for (before, after) in [(old.pod(), new.pod()), (old.container(), new.container())] {
        for (key, value) in entries(before).filter(|(key, _)| OWN_WAY.split(' ').all(|own| own != *key)) {
            let is_same = match key.as_str() {
                "topologySpreadConstraints" => without_selectors(value) == without_selectors(&after[key]),
                "image" => after[key].as_str().zip(value.as_str()).is_some_and(|(new, old)| new.ends_with(old)),
                _ => after[key] == *value || after[key].is_null() && crate::plan::is_default(key, value),
            };
            lines.extend((!is_same).then(|| format!("{object}: {key}")));
        }
    }
    let name = |entry: &Value| entry["name"].as_str().unwrap_or_default().to_owned();
    let sidecars = list(old.pod(), "/containers").filter(|container| *container != old.container());
    lines.extend(sidecars.map(|container| format!("{object}: the container {}", name(container))));
    let mounts = list(old.container(), "/volumeMounts").filter(|mount| mount["name"] != claim["metadata"]["name"]);
    lines.extend(mounts.map(|mount| format!("{object}: the volume {}", name(mount))));
    let is_lost = |variable: &&Value| {
        named(&new.container()["env"], &name(variable)).is_null() && command_line::from_variable(variable).is_none()
    };
    lines.extend(
        list(old.container(), "/env")
            .filter(is_lost)
            .map(|variable| format!("{object}: the variable {}", name(variable))),
    );
    lines.extend(
        old.voters
            .object
            .pointer("/spec/template/metadata/annotations")
            .map(|_| format!("{object}: the annotations of its pods")),
    );
    let flags = [old, new].map(|source| command_line::flags(source.container()));
    let is_typed = |flag: &&String| {
        flags::read(&mut Draft::new(), flag) && command_line::value(&flags[1], flag_name(flag)).is_none()
    };
    lines.extend(
        flags[0]
            .iter()
            .filter(is_typed)
            .filter(|flag| !flag.ends_with("=false"))
            .map(|flag| format!("-{}: it has no valid value", flag_name(flag))),
    );
    let is_other = |it: &&Manifest| it.name != old.voters.name || it.kind != "StatefulSet";
    lines.extend(old.objects.iter().filter(is_other).filter(|it| it.kind != "Pod").map(|it| match it.kind.as_str() {
        "StatefulSet" if is_readers(it) => format!("StatefulSet/{}: all but its number of replicas", it.name),
        kind => format!("{kind}/{}", it.name),
    }));
    lines
}
