//! Reads what the pods of a StatefulSet rely on.

use std::fmt;

use rqchart_core::internal::rqlited::is_true;
use rqchart_core::internal::rules::is_reserved_argument;
use rqchart_core::internal::topology::{Probe, flag_name, lies_in};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, StatefulSetView, text};

/// The folder of the database in the pods, as in `env.sh`.
const DATABASE: &str = "/rqlite/file/data";

pub(crate) struct Pods<'a> {
    /// The first ordinal, and whether pods have the host name of their node.
    pub(crate) naming: (u32, bool),
    pub(crate) database_mounts: Vec<([&'a str; 4], bool)>,
    /// The arguments that only the start script should set.
    pub(crate) reserved_arguments: Vec<&'a str>,
    pub(crate) user: Option<u64>,
    pub(crate) fs_group: &'a Value,
    /// Whether the kubelet leaves the files alone if the volume's root has that group.
    pub(crate) checks_only_root: bool,
    pub(crate) restart_together: bool,
    pub(crate) wait_for_cluster: bool,
    pub(crate) sqlite: Sqlite,
}

impl<'a> Pods<'a> {
    pub(crate) fn read(set: StatefulSetView<'a>) -> Self {
        let (pod, container) = (set.template().spec(), set.rqlite_container());
        let security = [container.json(), pod].map(|level| &level["securityContext"]);
        let max_unavailable = &set.spec()["updateStrategy"]["rollingUpdate"]["maxUnavailable"];
        Self {
            naming: (set.first_ordinal(), pod["hostNetwork"] == true),
            database_mounts: database_mounts(container),
            reserved_arguments: container.args().filter(|argument| belongs_to_script(argument)).collect(),
            user: security.iter().find_map(|level| level["runAsUser"].as_u64()),
            fs_group: &security[1]["fsGroup"],
            checks_only_root: security[1]["fsGroupChangePolicy"] == "OnRootMismatch",
            restart_together: !max_unavailable.is_null() && *max_unavailable != 1,
            wait_for_cluster: container.json()["readinessProbe"].as_object().is_some_and(Probe::waits_for_cluster),
            sqlite: Sqlite::read(container),
        }
    }
}

/// Returns whether a Service gives DNS names to the pods of a StatefulSet, also before they are Ready.
pub(crate) fn publishes(service: &Manifest, set: &Manifest) -> bool {
    let (spec, labels) = (service.spec(), &set.as_set().template().metadata()["labels"]);
    let selector = spec["selector"].as_object().filter(|selector| !selector.is_empty());
    spec["clusterIP"] == "None"
        && spec["publishNotReadyAddresses"] == true
        && selector.is_some_and(|selector| selector.iter().all(|(key, value)| labels[key] == *value))
}

/// Returns whether only the start script sets an argument. The other reserved ones have settings.
fn belongs_to_script(argument: &str) -> bool {
    let name = flag_name(argument);
    is_reserved_argument(argument) && name != "http-adv-addr" && !name.starts_with("raft-reap-")
}

/// Returns the mounts that contain the database or hide a part of it: their sources and paths, and whether they are read-only.
fn database_mounts(container: ContainerView<'_>) -> Vec<([&str; 4], bool)> {
    let overlaps = |path: &str| lies_in(DATABASE, path) || lies_in(path, DATABASE);
    let mounts = container.mounts().filter(|mount| text(mount, "/mountPath").is_some_and(overlaps));
    let fields = ["name", "mountPath", "subPath", "subPathExpr"];
    mounts.map(|mount| (fields.map(|key| mount[key].as_str().unwrap_or_default()), mount["readOnly"] == true)).collect()
}

/// The settings of SQLite that decide what a statement does. They are stored in the notes on claims.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Sqlite {
    pub(crate) foreign_keys: bool,
    pub(crate) extensions: Vec<String>,
}

impl Sqlite {
    pub(crate) fn read(container: ContainerView<'_>) -> Self {
        let foreign_keys = container.flag("fk").is_some_and(is_true);
        Self { foreign_keys, extensions: extensions(container).map(str::to_owned).collect() }
    }
}

impl fmt::Display for Sqlite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "rqlite.foreignKeys {}", self.foreign_keys)?;
        self.extensions.iter().try_for_each(|path| write!(f, ", the extension {path}"))
    }
}

/// Returns the paths of the extensions, without the folders that the chart numbers in their order.
fn extensions(container: ContainerView<'_>) -> impl Iterator<Item = &str> {
    container.flag("extensions-path").unwrap_or_default().split_terminator(',').map(|path| {
        let numbered = path.strip_prefix("/etc/rqlite-extensions/").and_then(|rest| rest.split_once('/'));
        numbered.map_or(path, |(_, file)| file)
    })
}
