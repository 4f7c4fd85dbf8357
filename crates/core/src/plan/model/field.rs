//! Says what a changed field is. Rules ask this, because the path and the values of a [`FieldChange`](super::change::FieldChange) are
//! shortened for display, and lack secrets.

use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::settings::Quantity;
use crate::topology::limits::LARGE_STACKS;

/// A field that changes, with the whole values that rules need. None of them can be a password.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
#[expect(
    missing_docs,
    reason = "`from` and `to` are the old and the new value, and `is_removed` says that there is no new one"
)]
pub enum ChangedField {
    /// The label `helm.sh/chart`, which has the version of the chart.
    ChartLabel,
    /// Any other field of `metadata`.
    Metadata,
    /// A key of a ConfigMap or Secret.
    Data { key: String },
    /// The number of pods.
    Replicas { to: Option<u32> },
    /// The `podManagementPolicy` of a StatefulSet.
    PodManagement { is_parallel: bool },
    /// The headless Service of a StatefulSet.
    ServiceName,
    /// `spec.selector`, or a field in it.
    Selector { is_removed: bool },
    /// A field of the pod template.
    Pod(PodField),
    /// The list of claim templates as a whole.
    ClaimTemplates,
    /// A claim template of a StatefulSet.
    ClaimTemplate { name: String, field: ClaimField },
    /// A field of a PVC.
    Claim(ClaimField),
    /// The number of a port that a Service has before and after.
    PortNumber { from: String, to: String },
    /// Another field that decides where traffic goes, or which workload is scaled.
    Route { is_removed: bool },
    /// A key in the `issuerRef` of a Certificate. It is empty for the whole mapping.
    Issuer { key: String, to: Option<String> },
    /// Any other field of `spec`.
    Spec,
    /// Any other field.
    Other,
}

/// A field of a pod template.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "`container` and `volume` are names")]
pub enum PodField {
    /// A container's memory limit, in bytes.
    MemoryLimit { container: String, from: Option<u64>, to: Option<u64> },
    /// A container's memory request, in bytes.
    MemoryRequest { container: String, from: Option<u64>, to: Option<u64> },
    /// A container gets the variable for large stacks, and no other.
    LargeStacks { container: String },
    /// A probe that depends on the formation, or a field in it: the readiness probe and the startup probe.
    FormationProbe,
    /// A volume that had all keys of its Secret gets only some.
    FewerSecretKeys { volume: String },
    /// Any other change of a volume.
    Volume { volume: String },
    /// Any other field.
    Other,
}

/// A field of a PVC or of a claim template.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "`to` is the new value")]
pub enum ClaimField {
    /// The template is added or removed.
    Whole,
    /// The requested size.
    Size,
    /// `storageClassName`.
    StorageClass { to: Option<String> },
    /// `volumeAttributesClassName`.
    AttributesClass { to: Option<String> },
    /// `volumeMode`.
    VolumeMode,
    /// `accessModes`.
    AccessModes,
    /// Any other field.
    Other,
}

/// The old and the new value of a field.
#[derive(Clone, Copy)]
struct Values<'a> {
    from: Option<&'a Value>,
    to: Option<&'a Value>,
}

/// The keys of `spec` with which Services, NetworkPolicies, routes and autoscalers choose their targets.
const ROUTES: [&str; 9] = [
    "ports",
    "publishNotReadyAddresses",
    "podSelector",
    "policyTypes",
    "ingress",
    "egress",
    "rules",
    "parentRefs",
    "scaleTargetRef",
];

impl ChangedField {
    /// Recognizes a field. `path` has the keys of mappings, and for an entry of a list its name.
    pub fn read(path: &[&str], from: Option<&Value>, to: Option<&Value>) -> Self {
        match path {
            ["metadata", "labels", "helm.sh/chart"] => Self::ChartLabel,
            ["metadata", ..] => Self::Metadata,
            ["data" | "stringData" | "binaryData", key] => Self::Data { key: (*key).to_owned() },
            ["spec", path @ ..] => Self::in_spec(path, Values { from, to }),
            _ => Self::Other,
        }
    }

    fn in_spec(path: &[&str], values: Values<'_>) -> Self {
        let is_removed = values.to.is_none();
        let to = values.to.map(text);
        if let (["ports", _, "port"], Some(from), Some(to)) = (path, values.from, &to) {
            return Self::PortNumber { from: text(from), to: to.clone() };
        }
        match path {
            ["replicas"] => Self::Replicas { to: to.and_then(|count| count.parse().ok()) },
            ["podManagementPolicy"] => Self::PodManagement { is_parallel: to.is_some_and(|it| it == "Parallel") },
            ["serviceName"] => Self::ServiceName,
            ["selector", ..] => Self::Selector { is_removed },
            ["template", path @ ..] | ["jobTemplate", "spec", "template", path @ ..] => {
                Self::Pod(PodField::read(path, values))
            }
            ["volumeClaimTemplates"] => Self::ClaimTemplates,
            ["volumeClaimTemplates", name, path @ ..] => {
                let field = match path {
                    [] => ClaimField::Whole,
                    ["spec", path @ ..] => ClaimField::read(path, to).unwrap_or(ClaimField::Other),
                    _ => ClaimField::Other,
                };
                Self::ClaimTemplate { name: (*name).to_owned(), field }
            }
            ["issuerRef", keys @ ..] => Self::Issuer { key: keys.join("."), to },
            [.., "appProtocol"] => Self::Spec,
            [key, ..] if ROUTES.contains(key) => Self::Route { is_removed },
            _ => ClaimField::read(path, to).map_or(Self::Spec, Self::Claim),
        }
    }

    /// Whether it is a field of `metadata`.
    pub fn is_metadata(&self) -> bool {
        matches!(self, Self::ChartLabel | Self::Metadata)
    }

    /// Whether it is a field of `spec`.
    pub fn is_in_spec(&self) -> bool {
        !self.is_metadata() && !matches!(self, Self::Data { .. } | Self::Other)
    }

    /// Whether it is a field of the pod template.
    pub fn is_in_pod(&self) -> bool {
        matches!(self, Self::Pod(_))
    }

    /// Whether it is the volume of the pods with this name, or a field in it.
    pub fn is_in_volume(&self, name: &str) -> bool {
        matches!(self, Self::Pod(PodField::Volume { volume } | PodField::FewerSecretKeys { volume }) if volume == name)
    }

    /// Whether it is a shell script in a ConfigMap.
    pub fn is_script(&self) -> bool {
        matches!(self, Self::Data { key } if key.ends_with(".sh"))
    }

    /// Returns the field, if it belongs to a PVC or to a claim template.
    pub fn claim_field(&self) -> Option<&ClaimField> {
        match self {
            Self::Claim(field) | Self::ClaimTemplate { field, .. } => Some(field),
            _ => None,
        }
    }
}

impl PodField {
    fn read(path: &[&str], values: Values<'_>) -> Self {
        match path {
            ["spec", "containers" | "initContainers", name, path @ ..] => Self::in_container(name, path, values),
            ["spec", "volumes", name, "secret", "items"] if values.from.is_none() => {
                Self::FewerSecretKeys { volume: (*name).to_owned() }
            }
            ["spec", "volumes", name, ..] => Self::Volume { volume: (*name).to_owned() },
            _ => Self::Other,
        }
    }

    fn in_container(name: &str, path: &[&str], values: Values<'_>) -> Self {
        let container = name.to_owned();
        let from = values.from.and_then(bytes);
        let to = values.to.and_then(bytes);
        match path {
            ["resources", "limits", "memory"] => Self::MemoryLimit { container, from, to },
            ["resources", "requests", "memory"] => Self::MemoryRequest { container, from, to },
            ["readinessProbe" | "startupProbe", ..] => Self::FormationProbe,
            ["env", path @ ..] if sets_large_stacks(path, values) => Self::LargeStacks { container },
            _ => Self::Other,
        }
    }
}

impl ClaimField {
    /// `path` begins in the claim's `spec`.
    fn read(path: &[&str], to: Option<String>) -> Option<Self> {
        Some(match path {
            ["resources", "requests", "storage"] => Self::Size,
            ["storageClassName"] => Self::StorageClass { to },
            ["volumeAttributesClassName"] => Self::AttributesClass { to },
            ["volumeMode"] => Self::VolumeMode,
            ["accessModes", ..] => Self::AccessModes,
            _ => return None,
        })
    }
}

/// `path` begins in a container's `env`. The first variable of a container adds that whole list.
fn sets_large_stacks(path: &[&str], values: Values<'_>) -> bool {
    let (name, value) = LARGE_STACKS;
    let variable = json!({ "name": name, "value": value });
    let expected = match path {
        [] if values.from.is_none() => json!([variable]),
        [entry] if *entry == name => variable,
        [entry, "value"] if *entry == name => json!(value),
        _ => return false,
    };
    values.to == Some(&expected)
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn bytes(value: &Value) -> Option<u64> {
    Quantity::deserialize(value).ok().map(|quantity| quantity.bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_is_recognized_by_its_whole_keys() {
        let class = ClaimField::StorageClass { to: Some("2Ki".to_owned()) };
        let class = ChangedField::ClaimTemplate { name: "a.b".to_owned(), field: class };
        let memory = PodField::MemoryLimit { container: "proxy".to_owned(), from: None, to: Some(2048) };
        for (keys, expected) in [
            ("metadata labels helm.sh/chart", ChangedField::ChartLabel),
            ("metadata labels example.com/helm.sh/chart", ChangedField::Metadata),
            ("metadataPolicy", ChangedField::Other),
            ("data start.sh", ChangedField::Data { key: "start.sh".to_owned() }),
            ("spec volumeClaimTemplates a.b spec storageClassName", class),
            ("spec volumeClaimTemplates", ChangedField::ClaimTemplates),
            ("spec template spec containers proxy resources limits memory", ChangedField::Pod(memory)),
            ("spec template metadata annotations a.readinessProbe", ChangedField::Pod(PodField::Other)),
            ("spec ingressClassName", ChangedField::Spec),
            ("spec ingress 0", ChangedField::Route { is_removed: false }),
        ] {
            let path: Vec<_> = keys.split(' ').collect();
            assert_eq!(ChangedField::read(&path, None, Some(&json!("2Ki"))), expected, "{keys}");
        }
    }
}
