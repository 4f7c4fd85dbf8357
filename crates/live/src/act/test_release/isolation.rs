//! Makes the user's values fit for a temporary release, and checks that it can't touch anything else.

use rqchart::Manifest;
use rqchart::internal::views::{ContainerView, ObjectExt as _, PodView, entries, has_labels};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::topology::flag_name;
use serde_json::{Value, json};

use crate::connect::kubernetes::{of_kind, reference};
use crate::error::{Error, Result};

/// Settings that stop the pods, reach the outside, or name something that the real release has.
const LEFT_OUT: [&str; 23] = [
    "/paused",
    "/backup",
    "/restore",
    "/cdc",
    "/ingress",
    "/gateway",
    "/metrics/otlp",
    "/metrics/podMonitor",
    "/metrics/alerts",
    "/metrics/dashboard",
    "/metrics/exporter/scrapeAnnotations",
    "/services/perPod",
    "/readers",
    "/fullnameOverride",
    "/storage/localVolumes",
    "/storage/selector",
    "/storage/dataSourceRef",
    "/membership/recovery",
    "/updateStrategy",
    "/podDisruptionBudget",
    "/extraObjects",
    "/extraContainers",
    "/extraVolumeClaimTemplates",
];
/// The settings of a Service that stay.
const KEPT_SERVICE_SETTINGS: [&str; 4] = ["port", "ipFamilies", "ipFamilyPolicy", "appProtocol"];
/// The prefixes of rqlited's flags that make it talk to other systems.
const OUTSIDE_FLAGS: [&str; 4] = ["auto-backup", "auto-restore", "cdc-", "otlp-"];

/// Returns the values for a test, and the settings that it leaves out.
pub(super) fn for_test(values: &Value) -> (Value, Vec<String>) {
    let mut pointers = LEFT_OUT.map(str::to_owned).to_vec();
    for service in ["client", "headless"] {
        let keys = entries(&values["services"][service]).keys();
        pointers.extend(
            keys.filter(|key| !KEPT_SERVICE_SETTINGS.contains(&key.as_str()))
                .map(|key| format!("/services/{service}/{key}")),
        );
    }
    // An existing certificate has the names of the real pods.
    let sides = ["client", "node"].into_iter().filter(|side| values["tls"][side]["secretName"].is_string());
    pointers.extend(sides.map(|side| format!("/tls/{side}")));
    pointers.extend((values["serviceAccount"]["create"] != false).then(|| "/serviceAccount/name".to_owned()));
    let mut values = if values.is_object() { values.clone() } else { json!({}) };
    let mut remove = |pointer: &str| {
        let (parent, key) = pointer.rsplit_once('/')?;
        values.pointer_mut(parent)?.as_object_mut()?.shift_remove(key).filter(|value| !value.is_null())
    };
    let removed = pointers.iter().filter(|pointer| remove(pointer).is_some());
    let left_out = removed.map(|pointer| pointer[1..].replace('/', ".")).collect();
    values["maxVoters"] = 5.into();
    values["auth"]["openTo"] = "namespace".into();
    (values, left_out)
}

/// Checks the manifests, because patches and edited charts can add anything. `services` are those of the namespace.
pub(super) fn check_isolation(release: &str, objects: &[Manifest], services: &[Manifest]) -> Result<()> {
    let claims: Vec<_> = of_kind(objects, "PersistentVolumeClaim").into_iter().map(|it| it.name.as_str()).collect();
    let describe = |it: &Manifest| Some(format!("{} {}", reference(it), side_effect(release, it, &claims)?));
    let mut problems: Vec<_> = objects.iter().filter_map(describe).collect();
    for set in of_kind(objects, "StatefulSet") {
        let selects = |service: &&Manifest| {
            let selector = entries(&service.spec()["selector"]);
            !selector.is_empty() && has_labels(set.as_set().template().labels(), selector)
        };
        for service in services.iter().filter(selects) {
            problems.push(format!("{} would send its clients to the pods of the test", reference(service)));
        }
    }
    if problems.is_empty() {
        return Ok(());
    }
    Err(Error::refused(problems.join("\n")).and("Remove the settings that cause this, or test in another namespace"))
}

/// Whether an object lets others in, or acts on a schedule.
pub(super) fn reaches_outside(manifest: &Manifest) -> bool {
    let spec = manifest.spec();
    let is_public = spec["type"].as_str().is_some_and(|it| it != "ClusterIP") || spec["externalIPs"].is_array();
    manifest.is_kind("Service") && is_public
        || manifest.kind.ends_with("Route")
        || ["Ingress", "CronJob"].contains(&manifest.known_kind())
}

/// Returns how an object could affect others. `claims` are the PVCs of the test.
pub(super) fn side_effect(release: &str, manifest: &Manifest, claims: &[&str]) -> Option<&'static str> {
    let pod = if manifest.is_kind("Pod") { manifest.as_pod() } else { PodView::template_of(manifest) };
    let mut flags = pod.containers().flat_map(ContainerView::args).map(flag_name);
    let is_shared = |volume: &Value| {
        ["hostPath", "nfs"].iter().any(|it| volume[it].is_object())
            || volume["persistentVolumeClaim"]["claimName"].as_str().is_some_and(|name| !claims.contains(&name))
    };
    let takes_volume = manifest.is_kind("PersistentVolumeClaim")
        && ["volumeName", "selector"].iter().any(|field| !manifest.spec()[field].is_null());
    if !manifest.name.contains(release) || manifest.is_cluster_scoped() {
        Some("could be an object of another release")
    } else if reaches_outside(manifest) {
        Some("would reach the outside")
    } else if flags.any(|flag| OUTSIDE_FLAGS.iter().any(|start| flag.starts_with(start))) {
        Some("has a flag for backups, restores, change data capture or metrics, which would reach the outside")
    } else if takes_volume || pod.volumes().any(is_shared) {
        Some("mounts a volume that another release may use")
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use rqchart::internal::chart;
    use rqchart::values::Layer;
    use rqchart::{Target, render};

    use super::*;
    use crate::connect::kubernetes::manifest;

    fn check(values: &str, services: &[Manifest]) -> Result<Vec<String>> {
        let (mut values, left_out) =
            for_test(rqchart::values::merge(&[Layer::File { name: "f", text: values.as_bytes() }]).values());
        values["replicas"] = 6.into();
        check_isolation("trial", &render(values, &Target::new("trial", "db")).unwrap().objects(), services)
            .map(|()| left_out)
    }

    #[test]
    fn every_example_can_be_tried_without_reaching_the_outside() {
        for (name, text) in chart::examples() {
            assert!(check(text, &[]).is_ok(), "{name}: {:?}", check(text, &[]));
        }
        let values =
            "{fullnameOverride: prod, services: {client: {type: LoadBalancer, port: 80}}, cdc: {endpoint: 'http://a'}}";
        assert_eq!(check(values, &[]).unwrap(), ["cdc", "fullnameOverride", "services.client.type"]);
    }

    #[test]
    fn what_would_touch_others_is_refused() {
        let service = manifest(
            json!({ "kind": "Service", "metadata": { "name": "db" }, "spec": { "selector": { "app": "db" } } }),
        );
        for (values, expected) in [
            ("podLabels: {app: db}", "Service/db would send its clients"),
            ("extraVolumes: [{name: a, persistentVolumeClaim: {claimName: prod}}]", "mounts a volume"),
            ("extraArgs: [-auto-backup=/a.json]", "has a flag for backups"),
        ] {
            let error = check(values, std::slice::from_ref(&service)).unwrap_err().to_string();
            assert!(error.contains(expected), "{values}: {error}");
        }
    }
}
