//! Finds fields that an older Kubernetes doesn't have, in the parts of the values that are passed on unchanged.
//!
//! `rules/kubernetes.rs` does the same for typed settings.

use serde_json::Value;

use super::kubernetes::PARTS;
use crate::diagnostic::{Blocker, Code, Finding, pointer};
use crate::release::KubeVersion;

/// Fields that 1.27 doesn't have: the end of the path without indexes, the first minor version with the field, the first one
/// in which its feature gate is on, and that gate. From the API types of 1.27 to 1.37, and the feature gates of 1.37.
const FIELDS: &[(&str, u32, Option<u32>, &str)] = &[
    ("valueFrom/fileKeyRef", 34, Some(35), "EnvFiles"),
    ("resources/claims", 27, Some(34), "DynamicResourceAllocation"),
    ("Containers/resizePolicy", 27, Some(33), "InPlacePodVerticalScaling"),
    ("extraContainers/restartPolicy", 34, Some(35), "ContainerRestartRules"),
    ("Containers/restartPolicyRules", 34, Some(35), "ContainerRestartRules"),
    ("Containers/lifecycle/postStart/sleep", 29, Some(30), "PodLifecycleSleepAction"),
    ("Containers/lifecycle/preStop/sleep", 29, Some(30), "PodLifecycleSleepAction"),
    ("lifecycle/stopSignal", 33, None, "ContainerStopSignals"),
    ("securityContext/appArmorProfile", 30, Some(30), "AppArmorFields"),
    ("volumeMounts/recursiveReadOnly", 30, Some(31), "RecursiveReadOnlyMounts"),
    ("volumeMounts/bindMountOptions", 37, None, "VolumeBindMountOptions"),
    ("httpGet/protocol", 37, None, "H2CContainerProbe"),
    ("grpc/mode", 37, None, "GRPCContainerProbeTLS"),
    ("extraVolumes/image", 31, Some(35), "ImageVolume"),
    ("emptyDir/mode", 37, None, "EmptyDirVolumeMode"),
    ("/defaultUser", 37, None, "AtomicWriteVolumeUserFields"),
    ("items/user", 37, None, "AtomicWriteVolumeUserFields"),
    ("serviceAccountToken/user", 37, None, "AtomicWriteVolumeUserFields"),
    ("clusterTrustBundle/user", 37, None, "AtomicWriteVolumeUserFields"),
    ("podCertificate/user", 37, None, "AtomicWriteVolumeUserFields"),
    ("sources/clusterTrustBundle", 29, Some(37), "ClusterTrustBundleProjection"),
    ("sources/podCertificate", 34, Some(37), "PodCertificateRequest"),
    ("spec/volumeAttributesClassName", 29, Some(34), "VolumeAttributesClass"),
    ("dataSourceRef/namespace", 27, None, "CrossNamespaceVolumeDataSource"),
    ("/matchLabelKeys", 29, Some(31), "MatchLabelKeysInPodAffinity"),
    ("/mismatchLabelKeys", 29, Some(31), "MatchLabelKeysInPodAffinity"),
    ("scaleUp/tolerance", 33, Some(35), "HPAConfigurableTolerance"),
    ("scaleDown/tolerance", 33, Some(35), "HPAConfigurableTolerance"),
];

/// Warns about fields in containers, volumes and similar settings that this version of Kubernetes refuses or drops.
pub fn lint_version(values: &Value, version: KubeVersion) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (path, _) in PARTS {
        values.pointer(path).into_iter().for_each(|part| walk(part, path, path, version, &mut findings));
    }
    findings
}

/// `path` is the JSON pointer of the value, and `keys` the same without indexes.
fn walk(value: &Value, path: &str, keys: &str, version: KubeVersion, findings: &mut Vec<Finding>) {
    for (index, entry) in value.as_array().into_iter().flatten().enumerate() {
        walk(entry, &format!("{path}/{index}"), keys, version, findings);
    }
    for (key, inner) in value.as_object().into_iter().flatten().filter(|(_, inner)| !inner.is_null()) {
        let (path, keys) = (pointer(path, key), pointer(keys, key));
        match finding(&path, &keys, version) {
            Some(finding) => findings.push(finding),
            None => walk(inner, &path, &keys, version, findings),
        }
    }
}

fn finding(path: &str, keys: &str, version: KubeVersion) -> Option<Finding> {
    let (_, added, enabled, gate) = FIELDS.iter().find(|(end, ..)| keys.ends_with(end))?;
    let KubeVersion { major, minor } = version;
    let is_before = |other: u32| version < KubeVersion { major: 1, minor: other };
    if is_before(*added) {
        let message = format!("this field needs Kubernetes 1.{added}, and the manifests are for {major}.{minor}");
        let hint = "remove it, or set --kube-version to the version of your cluster";
        return Some(
            Finding::warning(Code::KubernetesTooOld, path, message).with_hint(hint).blocking(Blocker::Probable),
        );
    }
    let message = format!("Kubernetes {major}.{minor} drops this field without the feature gate {gate}");
    enabled.is_none_or(is_before).then(|| Finding::about_feature_gate(path, message))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_field_is_reported_until_its_gate_is_on() {
        let container = |key: &str, value: Value| json!([{ "name": "a", "image": "a", key: value }]);
        let mounts = json!([{ "name": "a", "mountPath": "/a" }, { "recursiveReadOnly": "Enabled" }]);
        let term = json!([{ "topologyKey": "zone", "matchLabelKeys": ["app"] }]);
        let affinity = json!({ "podAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": term } });
        let sleep = json!({ "preStop": { "sleep": { "seconds": 5 } } });
        for (values, end, added, enabled) in [
            (json!({ "extraContainers": container("volumeMounts", mounts) }), "/1/recursiveReadOnly", 30, 31),
            (json!({ "extraInitContainers": container("lifecycle", sleep.clone()) }), "/preStop/sleep", 29, 30),
            (json!({ "extraContainers": container("restartPolicy", json!("Never")) }), "/0/restartPolicy", 34, 35),
            (json!({ "extraVolumes": [{ "name": "a", "image": { "reference": "a" } }] }), "/0/image", 31, 35),
            (json!({ "readers": { "affinity": affinity } }), "/0/matchLabelKeys", 29, 31),
            // A rule reports these two.
            (
                json!({ "lifecycle": sleep, "extraInitContainers": container("restartPolicy", json!("Always")) }),
                "",
                0,
                0,
            ),
        ] {
            for minor in 27..=37 {
                let findings = lint_version(&values, KubeVersion { major: 1, minor });
                assert_eq!(findings.len(), usize::from(minor < enabled), "1.{minor}: {values}");
                for finding in findings {
                    assert!(finding.path.ends_with(end) && !finding.is_error(), "{finding}");
                    assert_eq!(finding.notes().blocker.is_some(), minor < added, "{finding}");
                }
            }
        }
    }
}
