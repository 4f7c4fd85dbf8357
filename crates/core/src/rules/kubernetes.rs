//! Rules about fields that older Kubernetes versions don't support.

use serde_json::{Value, json};

use crate::diagnostic::{Code, Finding};
use crate::release::KubeVersion;
use crate::settings::Object;
use crate::topology::Topology;

/// A field that not all Kubernetes versions from [`KubeVersion::OLDEST`] support. All other fields that settings become
/// exist in 1.27 and are enabled there.
struct Field {
    /// What the setting asks for, for messages.
    feature: &'static str,
    /// The first minor version that has the field.
    added: u32,
    /// The first minor version in which the field works without enabling a feature gate.
    enabled: u32,
    /// The feature gate for the versions in between.
    gate: &'static str,
    /// Returns the JSON pointers of the settings that use the field.
    settings: fn(&Topology) -> Vec<String>,
}

/// From the feature gates of Kubernetes 1.36.
const FIELDS: &[Field] = &[
    Field {
        feature: "an extension from an image",
        added: 31,
        enabled: 35,
        gate: "ImageVolume",
        settings: |topology| {
            let extensions = topology.settings.extensions.iter().enumerate();
            let from_image = extensions.filter(|(_, extension)| extension.image.is_some());
            from_image.map(|(index, _)| format!("/rqlite/extensions/{index}/image")).collect()
        },
    },
    Field {
        feature: "an AppArmor profile",
        added: 30,
        enabled: 30,
        gate: "AppArmorFields",
        settings: app_armor_profiles,
    },
    Field {
        feature: "supplementalGroupsPolicy",
        added: 31,
        enabled: 33,
        gate: "SupplementalGroupsPolicy",
        settings: |topology| {
            let policy = topology.voters.pod.security.pod.supplemental_groups_policy;
            setting_if(policy.is_some(), "/podSecurityContext/supplementalGroupsPolicy")
        },
    },
    Field {
        feature: "a user namespace",
        added: 25,
        enabled: 33,
        gate: "UserNamespacesSupport",
        settings: |topology| setting_if(topology.voters.pod.surroundings.host_users == Some(false), "/hostUsers"),
    },
    Field {
        feature: "a VolumeAttributesClass",
        added: 29,
        enabled: 34,
        gate: "VolumeAttributesClass",
        settings: |topology| {
            let sets = topology.sets().filter(|set| set.storage.claim.volume_attributes_class_name.is_some());
            sets.map(|set| set.setting("/storage/volumeAttributesClassName")).collect()
        },
    },
    Field {
        feature: "a sleep handler",
        added: 29,
        enabled: 30,
        gate: "PodLifecycleSleepAction",
        settings: |topology| sleep_handlers(topology, |_| true),
    },
    Field {
        feature: "a sleep of 0 seconds",
        added: 32,
        enabled: 33,
        gate: "PodLifecycleSleepActionAllowZero",
        settings: |topology| sleep_handlers(topology, |sleep| sleep.get("seconds") == Some(&json!(0))),
    },
    Field {
        feature: "restartPolicy in an init container",
        added: 28,
        enabled: 29,
        gate: "SidecarContainers",
        settings: |topology| {
            let containers = topology.voters.pod.init_containers.iter().enumerate();
            let sidecars = containers.filter(|(_, container)| container.fields.contains_key("restartPolicy"));
            sidecars.map(|(index, _)| format!("/extraInitContainers/{index}/restartPolicy")).collect()
        },
    },
];

fn setting_if(is_set: bool, setting: &str) -> Vec<String> {
    is_set.then(|| setting.to_owned()).into_iter().collect()
}

fn app_armor_profiles(topology: &Topology) -> Vec<String> {
    let security = &topology.voters.pod.security;
    let pod = setting_if(security.pod.app_armor_profile.is_some(), "/podSecurityContext/appArmorProfile");
    [pod, setting_if(security.container.app_armor_profile.is_some(), "/securityContext/appArmorProfile")].concat()
}

fn sleep_handlers(topology: &Topology, has_feature: fn(&Value) -> bool) -> Vec<String> {
    let lifecycle = &topology.voters.pod.conduct.lifecycle;
    let sleeps =
        |handler: &Option<Object>| handler.as_ref().and_then(|handler| handler.get("sleep")).is_some_and(has_feature);
    let handlers = [("postStart", &lifecycle.post_start), ("preStop", &lifecycle.pre_stop)];
    let sleeping = handlers.into_iter().filter(|(_, handler)| sleeps(handler));
    sleeping.map(|(name, _)| format!("/lifecycle/{name}")).collect()
}

/// An older version rejects the object or drops the field. So does one in which the feature gate is off.
pub(super) fn fields(topology: &Topology, findings: &mut Vec<Finding>) {
    for field in FIELDS.iter().filter(|field| topology.kube_version < minor_version(field.enabled)) {
        for path in (field.settings)(topology) {
            findings.push(if topology.kube_version < minor_version(field.added) {
                too_old(topology, path, field.feature, field.added)
            } else {
                let Field { feature, enabled, gate, .. } = field;
                let message = format!("before Kubernetes 1.{enabled}, {feature} needs the feature gate {gate}");
                Finding::about_feature_gate(path, message)
            });
        }
    }
}

/// Returns the finding for a setting that needs a newer Kubernetes version.
pub(super) fn too_old(topology: &Topology, path: String, feature: &str, needed_minor: u32) -> Finding {
    let KubeVersion { major, minor } = topology.kube_version;
    let message = format!("{feature} needs Kubernetes 1.{needed_minor}, and the manifests are for {major}.{minor}");
    let finding = Finding::error(Code::KubernetesTooOld, path, message);
    finding.with_hint("remove it, or set --kube-version to the version of your cluster")
}

pub(super) const fn minor_version(minor: u32) -> KubeVersion {
    KubeVersion { major: 1, minor }
}
