//! Rules about the containers' variables, names, ports and volume mounts.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::diagnostic::{Code, Finding, Report};
use crate::settings::VolumeMount;
use crate::topology::{HTTP_PORT, RAFT_PORT, Topology, lies_in, may_leave_folder, path_segments};

pub(super) fn environment(topology: &Topology, findings: &mut Vec<Finding>) {
    let mut used: BTreeSet<_> = topology.backup.environment.iter().map(|variable| variable.name.as_str()).collect();
    for (index, variable) in topology.voters.pod.extra_env().iter().enumerate() {
        let path = format!("/extraEnv/{index}");
        variable_name(topology, variable.name.as_str(), format!("{path}/name"), findings);
        if !used.insert(variable.name.as_str()) {
            let message = format!("{} is already set", variable.name);
            findings.error(Code::ReservedName, &path, message);
        }
        let sources = variable.value_from.as_ref().map(|from| from.values().filter(|it| !it.is_null()).count());
        if variable.value.is_some() && sources.is_some() {
            let message = format!("{} has both value and valueFrom", variable.name);
            findings.error(Code::InvalidValue, path, message).hint("keep one of them");
        } else if sources.is_some_and(|count| count != 1) {
            let hint = "write it like secretKeyRef: {name: my-secret, key: password}";
            findings.error(Code::InvalidValue, path + "/valueFrom", "valueFrom needs exactly one source").hint(hint);
        }
    }
}

/// Kubernetes allows any printable character since 1.32 (`RelaxedEnvironmentVariableValidation`).
fn variable_name(topology: &Topology, name: &str, path: String, findings: &mut Vec<Finding>) {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
        && !(name.starts_with(|c: char| c.is_ascii_digit()) || name == "." || name.starts_with(".."));
    if !is_plain && topology.kube_version < super::kubernetes::minor_version(32) {
        let hint = "write letters, digits, `-`, `_` and `.`, with a letter first";
        findings.error(Code::InvalidValue, path, "Kubernetes rejects this name before version 1.32").hint(hint);
    }
}

/// The variables that the entrypoint of rqlite's image reads, and what to use instead. `start.sh` replaces that entrypoint.
const ENTRYPOINT_VARIABLES: &[(&str, &str)] = &[
    ("SQLITE_EXTENSIONS", "use rqlite.extensions, such as [{builtin: sqlite-vec}]"),
    ("CUSTOM_SQLITE_EXTENSIONS_PATH", "use rqlite.extensions, such as [{path: /extensions/mine.so}]"),
    ("ENABLE_FK", "set rqlite.foreignKeys to true"),
    ("HTTP_ADV_ADDR", "use services.perPod.advertise"),
    ("HTTP_ADDR", "remove it; services.client.port sets the port for clients"),
    ("RAFT_ADDR", "remove it; the chart sets the addresses"),
    ("RAFT_ADV_ADDR", "remove it; the chart sets the addresses"),
    ("NODE_ID", "remove it; a node's ID is the name of its pod"),
    ("DATA_DIR", "remove it; the database is on the volume of `storage`"),
    ("START_DELAY", "remove it; pods wait for each other by themselves"),
];

pub(super) fn entrypoint_variables(topology: &Topology, findings: &mut Vec<Finding>) {
    let (voters, variables) = (&topology.voters, topology.voters.pod.extra_env());
    for (name, hint) in ENTRYPOINT_VARIABLES {
        let Some(index) = variables.iter().position(|variable| variable.name.as_str() == *name) else { continue };
        // Kubernetes replaces `$(NAME)` in these texts.
        let arguments = voters.arguments.iter().map(|argument| argument.text.as_str());
        let values = variables.iter().filter_map(|variable| variable.value.as_deref());
        let paths = voters.pod.volume_mounts.iter().filter_map(|mount| mount.sub_path_expr.as_deref());
        let reference = format!("$({name})");
        if !arguments.chain(values).chain(paths).any(|text| text.contains(&reference)) {
            let message =
                format!("{name} has no effect: only the image's entrypoint reads it, which these pods don't run");
            findings.warning(Code::UnusedValue, format!("/extraEnv/{index}/name"), message).hint(*hint);
        }
    }
}

pub(super) fn environment_sources(topology: &Topology, findings: &mut Vec<Finding>) {
    for (index, source) in topology.voters.pod.conduct.env_from.iter().enumerate() {
        if let Some(prefix) = &source.prefix {
            variable_name(topology, prefix.as_str(), format!("/extraEnvFrom/{index}/prefix"), findings);
        }
        if source.config_map_ref.is_some() == source.secret_ref.is_some() {
            let message = "an entry needs exactly one of configMapRef and secretRef";
            findings.error(Code::InvalidValue, format!("/extraEnvFrom/{index}"), message);
        }
    }
}

/// The names of volumes and containers must be unique in a pod.
pub(super) fn unique_names(topology: &Topology, findings: &mut Vec<Finding>) {
    let pod = &topology.voters.pod;
    let mut check = |setting: &str, names: &mut dyn Iterator<Item = &str>, used: &mut BTreeSet<String>| {
        for (index, name) in names.enumerate() {
            if !used.insert(name.to_owned()) {
                let message = format!("the name {name:?} is already used");
                findings.error(Code::ReservedName, format!("/{setting}/{index}/name"), message);
            }
        }
    };
    let mut volumes = chart_volumes(topology).map(str::to_owned).collect();
    check("extraVolumes", &mut pod.volumes.iter().map(|volume| volume.name.as_str()), &mut volumes);
    check("extraVolumeClaimTemplates", &mut extra_claims(topology), &mut volumes);
    let mut containers = BTreeSet::from([topology.names.container.clone()]);
    containers.extend(topology.monitoring.exporter.as_ref().map(|_| topology.names.exporter.clone()));
    check("extraContainers", &mut pod.containers.iter().map(|c| c.name.as_str()), &mut containers);
    check("extraInitContainers", &mut pod.init_containers.iter().map(|c| c.name.as_str()), &mut containers);
}

/// A port that a container listens on.
struct Port<'a> {
    /// The JSON pointer of the setting that adds the container; `None` for rqlite's.
    setting: Option<String>,
    number: i64,
    name: &'a str,
}

/// Containers of a pod share one IP address, so each port can have only one listener. If two ports have the same name,
/// Services and probes use the first one.
pub(super) fn ports(topology: &Topology, findings: &mut Vec<Finding>) {
    let ports = listening_ports(topology);
    for (index, Port { setting, number, name }) in ports.iter().enumerate() {
        let others = || ports[..index].iter().filter(|other| other.setting != *setting);
        let path = setting.clone().unwrap_or_default();
        if others().any(|other| other.number == *number) {
            let message = format!("another container of the pod listens on port {number}");
            findings.error(Code::NameClash, path, message);
        } else if !name.is_empty() && others().any(|other| other.name == *name) {
            let message = format!("Services and probes use another container's port with the name {name:?}");
            findings.warning(Code::NameClash, path, message);
        }
    }
}

fn listening_ports(topology: &Topology) -> Vec<Port<'_>> {
    let mut ports = vec![
        Port { setting: None, number: HTTP_PORT.into(), name: "http" },
        Port { setting: None, number: RAFT_PORT.into(), name: "raft" },
    ];
    if let Some(exporter) = &topology.monitoring.exporter {
        let setting = Some("/metrics/exporter/port".to_owned());
        ports.push(Port { setting, number: exporter.port, name: "metrics" });
    }
    let pod = &topology.voters.pod;
    let containers = pod.containers.iter().enumerate();
    let containers = containers.map(|(index, container)| (format!("/extraContainers/{index}"), container));
    // Init containers with `restartPolicy: Always` keep running beside the others.
    let sidecars = pod.init_containers.iter().enumerate();
    let sidecars =
        sidecars.filter(|(_, container)| container.fields.get("restartPolicy").is_some_and(|it| it == "Always"));
    let sidecars = sidecars.map(|(index, container)| (format!("/extraInitContainers/{index}"), container));
    for (setting, container) in containers.chain(sidecars) {
        for port in container.fields.get("ports").and_then(Value::as_array).into_iter().flatten() {
            let text = |key: &str| port.get(key).and_then(Value::as_str);
            if let (Some(number), None | Some("TCP")) = (port["containerPort"].as_i64(), text("protocol")) {
                let name = text("name").unwrap_or_default();
                ports.push(Port { setting: Some(setting.clone()), number, name });
            }
        }
    }
    ports
}

pub(super) fn mounts(topology: &Topology, findings: &mut Vec<Finding>) {
    let pod = &topology.voters.pod;
    let user_volumes = pod.volumes.iter().map(|volume| volume.name.as_str()).chain(extra_claims(topology));
    let volumes: BTreeSet<&str> = user_volumes.chain(chart_volumes(topology)).collect();
    let chart_paths = || pod.mounts.iter().map(|mount| &*mount.path).chain([pod.data_path]);
    // Nothing can be mounted in these folders, because it could hide a script, a certificate or the database.
    let read_only = pod.mounts.iter().filter(|mount| mount.read_only).map(|mount| &*mount.path);
    let reserved_folders: Vec<&str> = read_only.chain([pod.data_path]).collect();
    let mut used_paths: BTreeSet<_> = chart_paths().map(path_segments).collect();
    for (index, mount) in pod.volume_mounts.iter().enumerate() {
        let setting = format!("/extraVolumeMounts/{index}");
        let (name, path) = (mount.name.as_str(), mount.mount_path.as_str());
        if !volumes.contains(&name) {
            let message = format!("there is no volume {name:?}");
            findings.error(Code::DanglingReference, format!("{setting}/name"), message).hint("add it to extraVolumes");
        }
        let mount_path = format!("{setting}/mountPath");
        if !used_paths.insert(path_segments(path)) {
            let message = format!("another volume is mounted at {path}");
            findings.error(Code::ReservedName, mount_path, message);
        } else if let Some(folder) = reserved_folders.iter().find(|folder| lies_in(path, folder)) {
            let message = format!("{folder} belongs to the chart, so nothing can be mounted in it");
            findings.error(Code::ReservedName, mount_path, message);
        }
        sub_path(mount, &setting, findings);
    }
}

fn sub_path(mount: &VolumeMount, setting: &str, findings: &mut Vec<Finding>) {
    for (key, path) in [("subPath", &mount.sub_path), ("subPathExpr", &mount.sub_path_expr)] {
        if path.as_deref().is_some_and(may_leave_folder) {
            let message = "the path must be inside the volume";
            let hint = "use a relative path without `..`";
            findings.error(Code::InvalidValue, format!("{setting}/{key}"), message).hint(hint);
        }
    }
    if mount.sub_path.is_some() && mount.sub_path_expr.is_some() {
        let message = "subPath can't be combined with subPathExpr";
        findings.error(Code::InvalidValue, setting, message).hint("keep one of them");
    }
}

/// Returns the names of the chart's volumes.
fn chart_volumes(topology: &Topology) -> impl Iterator<Item = &str> {
    let pod = &topology.voters.pod;
    let mounts = pod.mounts.iter().chain(&pod.side_volumes).map(|mount| &*mount.name);
    mounts.chain([topology.names.volume.as_str()])
}

/// Returns the names of the PVC templates of `extraVolumeClaimTemplates`.
fn extra_claims(topology: &Topology) -> impl Iterator<Item = &str> {
    topology.voters.storage.extra_claims.iter().filter_map(|claim| claim.pointer("/metadata/name")?.as_str())
}
