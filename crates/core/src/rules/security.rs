//! Rules about users, capabilities and security profiles.

use serde_json::Value;

use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::settings::{AppArmorType, Id, SeccompType};
use crate::topology::{Topology, may_leave_folder};

/// Returns the user id that rqlited runs as, if values set one, and the setting.
fn user(topology: &Topology) -> (Option<i64>, &'static str) {
    let security = &topology.voters.pod.security;
    match security.container.run_as_user {
        Some(user) => (Some(user.get()), "/securityContext/runAsUser"),
        None => (security.pod.run_as_user.map(Id::get), "/podSecurityContext/runAsUser"),
    }
}

/// Checks that the kubelet starts the pods while `runAsNonRoot` is true.
pub(super) fn non_root_user(topology: &Topology, findings: &mut Vec<Finding>) {
    let (pod, container) = (&topology.voters.pod.security.pod, &topology.voters.pod.security.container);
    let (user, path) = user(topology);
    if !container.run_as_non_root.unwrap_or(pod.run_as_non_root) {
        return;
    }
    // OpenShift sets all three ids if none of them is set.
    let is_for_openshift = pod.run_as_group.is_none() && pod.fs_group.is_none();
    if user == Some(0) {
        let message = "no pod starts, because user 0 is root, and runAsNonRoot is true";
        findings.error(Code::InvalidValue, path, message).hint("use 10050, the default");
    } else if user.is_none() && !is_for_openshift {
        let message = "no pod starts, because the image names its user, and runAsNonRoot needs a number";
        let hint = "use 10050; on OpenShift, set runAsGroup and fsGroup to null, too";
        findings.warning(Code::MissingKey, path, message).blocks(Blocker::Probable).hint(hint);
    }
}

/// Returns the security context of each extra container, with its JSON pointer. It is null if the container has none.
fn extra_contexts(topology: &Topology) -> impl Iterator<Item = (String, &Value)> {
    let pod = &topology.voters.pod;
    let lists = [("extraInitContainers", &pod.init_containers), ("extraContainers", &pod.containers)];
    lists.into_iter().flat_map(|(setting, containers)| {
        containers.iter().enumerate().map(move |(index, container)| {
            let context = container.fields.get("securityContext").unwrap_or(&Value::Null);
            (format!("/{setting}/{index}/securityContext"), context)
        })
    })
}

/// The kubelet starts no container as root while `runAsNonRoot` is true. Containers inherit both fields from the pod.
pub(super) fn root_containers(topology: &Topology, findings: &mut Vec<Finding>) {
    let pod = &topology.voters.pod.security.pod;
    for (path, context) in extra_contexts(topology) {
        let user = context["runAsUser"].as_i64().or(pod.run_as_user.map(Id::get));
        if user == Some(0) && context["runAsNonRoot"].as_bool().unwrap_or(pod.run_as_non_root) {
            let message = "this container never starts, because user 0 is root, and runAsNonRoot is true";
            let hint = "add runAsNonRoot: false to its securityContext, or use another user";
            findings.warning(Code::Contradiction, path, message).blocks(Blocker::Certain).hint(hint);
        }
    }
}

/// A pod's own user namespace has 65,536 IDs, unless the kubelet is configured otherwise.
pub(super) fn user_namespace(topology: &Topology, findings: &mut Vec<Finding>) {
    const MAX_ID: i64 = 65_535;
    if topology.voters.pod.surroundings.host_users != Some(false) {
        return;
    }
    let mut check = |group: &str, key: &str, id: Option<i64>| {
        if let Some(id) = id.filter(|id| *id > MAX_ID) {
            let message = format!("no pod starts, because there is no ID {id} with hostUsers: false");
            let hint = "use an ID up to 65535, or raise the kubelet's userNamespaces.idsPerPod";
            findings.warning(Code::OutOfRange, format!("{group}/{key}"), message).blocks(Blocker::Probable).hint(hint);
        }
    };
    let (pod, container) = (&topology.voters.pod.security.pod, &topology.voters.pod.security.container);
    for (key, id) in [("runAsUser", pod.run_as_user), ("runAsGroup", pod.run_as_group), ("fsGroup", pod.fs_group)] {
        check("/podSecurityContext", key, id.map(Id::get));
    }
    for (index, id) in pod.supplemental_groups.iter().enumerate() {
        check("/podSecurityContext/supplementalGroups", &index.to_string(), Some(id.get()));
    }
    for (key, id) in [("runAsUser", container.run_as_user), ("runAsGroup", container.run_as_group)] {
        check("/securityContext", key, id.map(Id::get));
        for (path, context) in extra_contexts(topology) {
            check(&path, key, context[key].as_i64());
        }
    }
}

/// Warns if rqlited's user can't write to the volumes.
pub(super) fn volume_owner(topology: &Topology, findings: &mut Vec<Finding>) {
    let (storage, pod) = (&topology.voters.storage, &topology.voters.pod.security.pod);
    // Every user can write to an emptyDir volume.
    let Some(user) = user(topology).0.filter(|user| *user != 0 && !storage.ephemeral) else { return };
    let (path, message, hint) = if let Some(first) = storage.local_volumes.first() {
        let message = format!("new folders on nodes belong to root, so user {user} can't write to them");
        let hint = format!("first run this on the node, for each folder: mkdir -p {0}; chown {user} {0}", first.path);
        ("/storage/localVolumes", message, hint)
    } else if pod.fs_group.is_none() {
        let message = format!("new volumes belong to root, so user {user} can't write to them");
        ("/podSecurityContext/fsGroup", message, "remove it to use the default".to_owned())
    } else {
        return;
    };
    findings.warning(Code::VolumeOwner, path, message).hint(hint);
}

pub(super) fn privilege_escalation(topology: &Topology, findings: &mut Vec<Finding>) {
    const SYS_ADMIN: &str = "CAP_SYS_ADMIN";
    let container = &topology.voters.pod.security.container;
    let index = container.capabilities.add.iter().position(|name| name == SYS_ADMIN);
    if let Some(index) = index.filter(|_| !container.allow_privilege_escalation) {
        let path = format!("/securityContext/capabilities/add/{index}");
        let message = format!("Kubernetes rejects {SYS_ADMIN} while allowPrivilegeEscalation is false");
        findings.error(Code::Contradiction, path, message);
    }
}

pub(super) fn sysctls(topology: &Topology, findings: &mut Vec<Finding>) {
    let sysctls = &topology.voters.pod.security.pod.sysctls;
    for (index, sysctl) in sysctls.iter().enumerate() {
        if sysctls[..index].iter().any(|earlier| earlier.name == sysctl.name) {
            let path = format!("/podSecurityContext/sysctls/{index}/name");
            findings.error(Code::NameClash, path, format!("{} is set twice", sysctl.name));
        }
    }
}

/// Checks the profiles of seccomp and `AppArmor`.
pub(super) fn profiles(topology: &Topology, findings: &mut Vec<Finding>) {
    let (pod, container) = (&topology.voters.pod.security.pod, &topology.voters.pod.security.container);
    let seccomp = [("podSecurityContext", &pod.seccomp_profile), ("securityContext", &container.seccomp_profile)];
    for (setting, profile) in seccomp {
        let Some(profile) = profile else { continue };
        let path = format!("/{setting}/seccompProfile/localhostProfile");
        if profile.localhost_profile.as_deref().is_some_and(may_leave_folder) {
            let message = "the path must be inside the kubelet's folder of profiles";
            findings.error(Code::InvalidValue, &path, message).hint("write it like profiles/rqlite.json");
        }
        localhost(profile.kind == SeccompType::Localhost, profile.localhost_profile.is_some(), path, findings);
    }
    let app_armor = [("podSecurityContext", &pod.app_armor_profile), ("securityContext", &container.app_armor_profile)];
    for (setting, profile) in app_armor {
        let Some(profile) = profile else { continue };
        let path = format!("/{setting}/appArmorProfile/localhostProfile");
        localhost(profile.kind == AppArmorType::Localhost, profile.localhost_profile.is_some(), path, findings);
    }
}

fn localhost(is_localhost: bool, has_profile: bool, path: String, findings: &mut Vec<Finding>) {
    findings.push(match (is_localhost, has_profile) {
        (true, false) => Finding::error(Code::MissingKey, path, "the type Localhost needs a profile"),
        (false, true) => Finding::error(Code::UnusedValue, path, "this has no effect without the type Localhost")
            .with_hint("set type to Localhost"),
        (true, true) | (false, false) => return,
    });
}

pub(super) fn service_account(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.voters.pod.create_service_account && topology.names.service_account == "default" {
        let message = "each namespace already has a ServiceAccount default, and other pods would lose their token";
        let hint = "set serviceAccount.create to false, or use another name";
        findings.error(Code::ReservedName, "/serviceAccount/name", message).hint(hint);
    }
    let pod = &topology.voters.pod;
    if !pod.create_service_account && pod.service_account_annotations != topology.metadata.annotations {
        let message = "the existing ServiceAccount doesn't get these annotations, such as that of a workload identity";
        let hint = "annotate it yourself, or set serviceAccount.create to true";
        findings.warning(Code::UnusedValue, "/serviceAccount/annotations", message).hint(hint);
    }
}

/// `OpenShift` gives each namespace a range of IDs, and its default constraint `restricted-v2` refuses others.
pub(super) fn openshift(topology: &Topology, findings: &mut Vec<Finding>) {
    /// The ranges of namespaces begin here. Whoever sets such an ID has looked it up.
    const FIRST_ID: i64 = 1_000_000_000;
    let (user, path) = user(topology);
    let group = topology.voters.pod.security.pod.fs_group.map(Id::get);
    let mut fixed = [(user, path), (group, "/podSecurityContext/fsGroup")].into_iter();
    let fixed = fixed.find_map(|(id, path)| Some((id.filter(|id| *id < FIRST_ID)?, path)));
    if let Some((id, path)) = fixed.filter(|_| topology.api_versions.names_group("security.openshift.io")) {
        let message = format!("OpenShift chooses the user and groups itself, and refuses pods with the ID {id}");
        findings.warning(Code::InvalidValue, path, message).blocks(Blocker::Probable).hint("add --preset openshift");
    }
}
