//! Lists what the old cluster has, and the rendered release doesn't.

use rqchart_core::internal::topology::flag_name;
use serde_json::Value;

use super::cluster::{OldCluster, Pool, related};
use super::meanings;
use crate::Manifest;
use crate::import::loss::{Harm, Loss};
use crate::import::manifests::draft::{except, without};
use crate::import::remainder::Part;
use crate::import::{flags, irrelevant, versions};
use crate::objects::image::Image;
use crate::objects::views::{ObjectExt as _, StatefulSetView, items, list};

pub(super) fn losses(old: &OldCluster, rendered: &[Manifest]) -> Vec<Loss> {
    let set = |is_readers: bool| {
        let has_role = |it: &&Manifest| it.is_kind("StatefulSet") && it.name.ends_with("-readers") == is_readers;
        rendered.iter().find(has_role).map_or(&Value::Null, |set| &set.object)
    };
    let shared = pool(&old.voters, set(false));
    let mut losses: Vec<_> = shared.iter().map(|loss| about(&old.voters.set, loss)).collect();
    if let Some(old_readers) = &old.readers {
        let is_own = |flag: &&String| {
            let name = flag_name(flag);
            !old.voters.line.flags.contains(flag) && name != "raft-non-voter" && !irrelevant::contains(&["flag", name])
        };
        let flags = old_readers.line.flags.iter().filter(is_own);
        let flags =
            flags.map(|flag| flags::loss(Harm::Operation, flag, "readers get the flags of the voters".to_owned()));
        let own = pool(old_readers, set(true)).into_iter().filter(|loss| !shared.contains(loss));
        losses.extend(own.chain(flags).map(|loss| about(&old_readers.set, &loss)));
    }
    for object in &old.others {
        losses.extend(other(object, old, rendered));
    }
    losses
}

/// Puts the name of an object before a loss.
fn about(object: &Manifest, loss: &Loss) -> Loss {
    Loss { subject: format!("{}/{}: {}", object.kind, object.name, loss.subject), ..loss.clone() }
}

/// Returns the metadata of an object without its name and namespace, which the notes have, and without labels that are listed elsewhere.
fn own_metadata(object: &Value, listed_labels: &Value) -> Value {
    let mut metadata = except(&object["metadata"], |key| ["name", "namespace"].contains(&key));
    metadata["labels"] = without(&object["metadata"]["labels"], listed_labels);
    metadata
}

fn pool(Pool { set, line, disk, replicas }: &Pool, new: &Value) -> Vec<Loss> {
    let (old, mut losses) = (&set.object, Vec::from_iter(disk.doubt.clone()));
    let mut compare = |root, prefix, old: &Value, new: &Value| {
        losses.extend(Part { root, prefix, old }.losses(new, meanings::FIELDS));
    };
    let others = |all: &Value, own: &Value| items(all).filter(|entry| *entry != own).cloned().collect::<Value>();
    let (pod, new_pod) = (set.as_set().template().json(), StatefulSetView(new).template());
    let (rqlite, new_rqlite) = (set.as_set().rqlite_container(), StatefulSetView(new).rqlite_container());
    let container = rqlite.json();
    let selector = &old["spec"]["selector"]["matchLabels"];
    // The labels of the pods are listed once.
    let metadata = |object: &Value| own_metadata(object, selector);

    let mut spec = except(&old["spec"], |key| key == "template");
    let is_other_claim = |claim: &&Value| claim["metadata"]["name"] != disk.mount["name"];
    spec["volumeClaimTemplates"] =
        list(&old["spec"], "/volumeClaimTemplates").filter(is_other_claim).cloned().collect();
    spec["replicas"] = (*replicas).into();
    let mut workload = except(old, |_| false);
    (workload["metadata"], workload["spec"]) = (metadata(old), spec);
    compare("workload", "", &workload, new);

    let (mut rest, mut spec) = (except(pod, |_| false), except(&pod["spec"], |_| false));
    (spec["containers"], spec["volumes"]) =
        (others(&spec["containers"], container), others(&spec["volumes"], &disk.volume));
    rest["spec"] = spec;
    compare("pod", "pod.", &rest, new_pod.json());

    let mut rest = except(container, |key| key == "image");
    rest["volumeMounts"] = others(&container["volumeMounts"], &disk.mount);
    compare("container", "container.", &rest, new_rqlite.json());
    compare("mount", "mount.", &disk.mount, &Value::Null);
    compare("volume", "volume.", &disk.volume, new_pod.volume("data").json());
    let mut claim = except(&disk.claim, |_| false);
    claim["metadata"] = metadata(&disk.claim);
    compare("claim", "claim.", &claim, &new["spec"]["volumeClaimTemplates"][0]);

    let image = rqlite.image();
    if !new_rqlite.image().ends_with(image) {
        let subject = format!("container.image = {image}");
        let other_build = Loss::new(Harm::Operation, &subject, "the new release runs another build. Set image");
        losses.push(versions::change(subject, Image::parse(image).tag).unwrap_or(other_build));
    }
    if line.does_more {
        let command: Value = list(container, "/command").chain(list(container, "/args")).cloned().collect();
        let meaning = "the chart has its own start script. Other commands can run in extraInitContainers";
        losses.push(Loss::field(Harm::Operation, "container.command", &command, meaning));
    }
    losses
}

/// Accounts for an object besides the pods.
fn other(object: &Manifest, old: &OldCluster, rendered: &[Manifest]) -> Vec<Loss> {
    let name = format!("{}/{}", object.kind, object.name);
    let pool = [&old.voters].into_iter().chain(&old.readers).find(|pool| related(object, &pool.set));
    let is_disk = |pool: &Pool| pool.disk.claim == object.object;
    match (object.kind.as_str(), pool) {
        (_, Some(pool)) if is_disk(pool) => Vec::new(),
        ("Service", Some(pool)) => {
            let is_readers = pool.set != old.voters.set;
            let ending = match object.spec()["clusterIP"].as_str() {
                Some("None") => "-headless",
                _ if is_readers => "-readers",
                _ => "-client",
            };
            let is_successor = |it: &&Manifest| it.is_kind("Service") && it.name.ends_with(ending);
            let new = rendered.iter().filter(is_successor).min_by_key(|it| it.name.len());
            let meaning = new.map(|new| format!("clients that use this name must change to {}", new.name));
            let mut service = object.object.clone();
            service["metadata"] = own_metadata(&service, &pool.set.object["metadata"]["labels"]);
            let part = Part { root: "service", prefix: "", old: &service };
            let fields = part.losses(new.map_or(&Value::Null, |new| &new.object), meanings::FIELDS);
            let fields = fields.iter().map(|loss| about(object, loss));
            [Loss::new(Harm::Operation, name, meaning.unwrap_or_default())].into_iter().chain(fields).collect()
        }
        (kind, _) => {
            let (harm, meaning) = meanings::object(kind);
            match object.object.get("spec").filter(|_| pool.is_some() || kind == "Ingress") {
                Some(spec) => vec![about(object, &Loss::field(harm, "spec", spec, meaning))],
                None => vec![Loss::new(harm, name, meaning)],
            }
        }
    }
}
