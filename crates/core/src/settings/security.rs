//! Users, groups and permissions of the pods' processes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Annotations, DnsName, Id, SeLinuxPart, SysctlName};

/// Security settings of the pods.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct PodSecurity {
    /// Refuses to run as root.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub run_as_non_root: bool,
    /// The user ID. The default is one that no user of the nodes has. null lets OpenShift choose. Elsewhere a number is required, because the image only has the name of its user.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_as_user: Option<Id>,
    /// The group ID. null leaves it to the image or OpenShift.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_as_group: Option<Id>,
    /// The group that owns the volumes.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fs_group: Option<Id>,
    /// When Kubernetes gives a volume's files to that group.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fs_group_change_policy: Option<ChangePolicy>,
    /// Extra group IDs.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub supplemental_groups: Vec<Id>,
    /// Whether groups in the image's /etc/group count too. null means yes.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub supplemental_groups_policy: Option<GroupsPolicy>,
    /// Kernel parameters for the pods. The kubelet must allow all but a few of them; a pod with one that isn't allowed never starts.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub sysctls: Vec<Sysctl>,
    /// Which system calls are allowed (seccomp).
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seccomp_profile: Option<SeccompProfile>,
    /// Which files and capabilities AppArmor allows. null means the node's default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub app_armor_profile: Option<AppArmorProfile>,
    /// The SELinux context. null means the node's default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub se_linux_options: Option<SeLinuxOptions>,
}

impl Default for PodSecurity {
    fn default() -> Self {
        Self {
            run_as_non_root: true,
            run_as_user: Some(Id::known::<10050>()),
            run_as_group: Some(Id::known::<10050>()),
            fs_group: Some(Id::known::<10050>()),
            fs_group_change_policy: Some(ChangePolicy::OnRootMismatch),
            supplemental_groups: Vec::new(),
            supplemental_groups_policy: None,
            sysctls: Vec::new(),
            seccomp_profile: Some(SeccompProfile::default()),
            app_armor_profile: None,
            se_linux_options: None,
        }
    }
}

/// When Kubernetes gives a volume's files to the pod's group.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum ChangePolicy {
    /// At every start, which takes long for a large volume.
    Always,
    /// Only if the volume's top folder has another owner.
    #[default]
    OnRootMismatch,
}

/// Which system calls are allowed (seccomp).
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct SeccompProfile {
    /// Which profile applies.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(rename = "type")]
    pub kind: SeccompType,
    /// For Localhost: the path of the profile on the node.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub localhost_profile: Option<String>,
}

/// A seccomp profile.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum SeccompType {
    /// The default of the container runtime.
    #[default]
    RuntimeDefault,
    /// A file on the node.
    Localhost,
    /// None: all system calls are allowed.
    Unconfined,
}

/// Which files and capabilities AppArmor allows.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct AppArmorProfile {
    /// Which profile applies.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(rename = "type")]
    pub kind: AppArmorType,
    /// For Localhost: the name of a profile that is loaded on the node.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub localhost_profile: Option<String>,
}

/// An AppArmor profile.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum AppArmorType {
    /// The default of the container runtime.
    #[default]
    RuntimeDefault,
    /// One that is loaded on the node.
    Localhost,
    /// None: everything is allowed.
    Unconfined,
}

/// An SELinux context. The node's default applies to missing parts.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct SeLinuxOptions {
    /// The user.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<SeLinuxPart>,
    /// The role.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<SeLinuxPart>,
    /// The type.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<SeLinuxPart>,
    /// The level.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<SeLinuxPart>,
}

/// Which extra groups a process is in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum GroupsPolicy {
    /// Those of the image and of the pod.
    Merge,
    /// Only those of the pod.
    Strict,
}

/// A kernel parameter.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Sysctl {
    /// Its name.
    pub name: SysctlName,
    /// Its value.
    pub value: String,
}

/// Security settings of the rqlite container.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ContainerSecurity {
    /// Whether a process can get more privileges than its parent.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub allow_privilege_escalation: bool,
    /// Makes the image's file system read-only. rqlited writes only to its volume and /tmp.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub read_only_root_filesystem: bool,
    /// Linux capabilities to add and drop.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub capabilities: Capabilities,
    /// Overrides podSecurityContext for this container, unless it is null.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_as_non_root: Option<bool>,
    /// Overrides podSecurityContext for this container, unless it is null.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_as_user: Option<Id>,
    /// Overrides podSecurityContext for this container, unless it is null.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_as_group: Option<Id>,
    /// Overrides podSecurityContext for this container, unless it is null.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seccomp_profile: Option<SeccompProfile>,
    /// Overrides podSecurityContext for this container, unless it is null.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub app_armor_profile: Option<AppArmorProfile>,
    /// Overrides podSecurityContext for this container, unless it is null.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub se_linux_options: Option<SeLinuxOptions>,
}

impl Default for ContainerSecurity {
    fn default() -> Self {
        Self {
            allow_privilege_escalation: false,
            read_only_root_filesystem: true,
            capabilities: Capabilities::default(),
            run_as_non_root: None,
            run_as_user: None,
            run_as_group: None,
            seccomp_profile: None,
            app_armor_profile: None,
            se_linux_options: None,
        }
    }
}

/// Linux capabilities.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Capabilities {
    /// Capabilities to add.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub add: Vec<String>,
    /// Capabilities to drop.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub drop: Vec<String>,
}

impl Default for Capabilities {
    fn default() -> Self {
        Self { add: Vec::new(), drop: vec!["ALL".to_owned()] }
    }
}

/// The ServiceAccount of the pods.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ServiceAccount {
    /// Renders the ServiceAccount. Otherwise it must exist.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "security", "effect": "roll" }))]
    pub create: bool,
    /// Its name. null means the fullname, or `default` if it isn't rendered.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "security", "effect": "roll" }))]
    pub name: Option<DnsName>,
    /// Its annotations, for example for a cloud's workload identity, such as IRSA on EKS.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "security", "effect": "none" }))]
    pub annotations: Annotations,
    /// Gives the pods a token for the Kubernetes API.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub automount_token: bool,
}

impl Default for ServiceAccount {
    fn default() -> Self {
        Self { create: true, name: None, annotations: Annotations::new(), automount_token: false }
    }
}
