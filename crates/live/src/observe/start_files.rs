//! Finds the files and variables that have changed since rqlited has read them. start.sh notes their checksums in the pod.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, entries};

use crate::connect::kubernetes::{ordinal, reference};
use crate::connect::release::Release;
use crate::connect::rqlite::Mounted;
use crate::connect::sha256::checksum;
use crate::observe::scheduler::has_lost_its_kubelet;

const READ_RECORD: &str = "cat /tmp/started-with";
const PATIENCE: Duration = Duration::from_secs(20);

/// A key of a Secret or ConfigMap that a pod has read in an older version.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(crate) struct OutdatedFile {
    pub(crate) pod: String,
    /// Such as `users.json of Secret/users`.
    pub(crate) source: String,
    pub(crate) has_users: bool,
    pub(crate) is_ca: bool,
    /// Whether checksums show the change, and not only times.
    pub(crate) is_certain: bool,
    /// Whether pods with the old and the new version may not work together, as with a CA or an extension.
    pub(crate) needs_care: bool,
    /// Whether a partition, `OnDelete` or a dead node keeps the pod from restarting.
    pub(crate) is_held: bool,
}

impl Release {
    /// `objects` has the StatefulSets, and the Secrets and ConfigMaps of their pods.
    pub(crate) async fn outdated_files(&self, pods: &[Manifest], objects: &[Manifest]) -> Vec<OutdatedFile> {
        join_all(pods.iter().map(|pod| self.outdated_in(pod, objects))).await.concat()
    }

    async fn outdated_in(&self, pod: &Manifest, objects: &[Manifest]) -> Vec<OutdatedFile> {
        let is_source = |it: &&Manifest| it.is_kind("Secret") || it.is_kind("ConfigMap") && it.name != self.scripts;
        let created = pod.creation_timestamp().and_then(|time| time.parse().ok());
        // A command in a pod is the most expensive request.
        let may_differ = objects
            .iter()
            .filter(is_source)
            .any(|source| last_write(source, None).is_none_or(|it| Some(it) >= created));
        let is_lost = has_lost_its_kubelet(pod);
        if !(may_differ && (is_lost || pod.has_condition("Ready"))) {
            return Vec::new();
        }
        let record = if is_lost {
            None
        } else {
            self.api.run(self.container_of(&pod.name), READ_RECORD, &[], PATIENCE).await.ok()
        };
        compare(pod, &self.voters().container, record.as_deref(), objects)
    }
}

fn compare(pod: &Manifest, container: &str, record: Option<&str>, objects: &[Manifest]) -> Vec<OutdatedFile> {
    let files = Mounted::new(pod.as_pod(), container);
    let find = |path: &str| {
        let variable = pod.as_pod().container(container).variable(path).secret_key_ref();
        let (kind, name, key) =
            files.origin(path).or_else(|| Some(("Secret", variable["name"].as_str()?, variable["key"].as_str()?)))?;
        Some((objects.iter().find(|it| it.is_kind(kind) && it.name == name)?, key.to_owned()))
    };
    let has_changed = |(sum, path): &(&str, &str)| {
        find(path).and_then(|(source, key)| source.data_entry(&key)).is_some_and(|mut bytes| {
            bytes.retain(|byte| path.starts_with('/') || !b"\r\n".contains(byte)); // as in start.sh
            checksum(&bytes) != *sum
        })
    };
    let paths: BTreeSet<_> = if let Some(record) = record {
        record.lines().filter_map(|line| line.split_once("  ")).filter(has_changed).map(|(_, path)| path).collect()
    } else {
        // Only the times are known. The pod template has a checksum of the chart's own Secret.
        let start = pod.as_pod().container_status(container).json()["state"]["running"]["startedAt"].as_str();
        let is_newer = |(secret, key): (&Manifest, String)| {
            let times = last_write(secret, Some(&key)).zip(start.and_then(|time| time.parse().ok()));
            !secret.is_from_chart() && times.is_some_and(|(write, start)| write > start)
        };
        files.flag("auth").filter(|path| find(path).is_some_and(is_newer)).into_iter().collect()
    };
    let holds = |set: &Manifest| {
        let number = ordinal(&set.name, &pod.name).filter(|_| set.is_kind("StatefulSet"));
        number.is_some() && (!set.as_set().is_rolling() || number < set.as_set().partition())
    };
    let describe = |path: &str| {
        find(path).map(|(source, key)| OutdatedFile {
            pod: pod.name.clone(),
            source: format!("{key} of {}", reference(source)),
            has_users: files.flag("auth") == Some(path),
            is_ca: path.starts_with("/etc/rqlite-tls/"),
            is_certain: record.is_some(),
            needs_care: ["/etc/rqlite-tls/", "/etc/rqlite-extensions/"].iter().any(|folder| path.starts_with(folder)),
            is_held: has_lost_its_kubelet(pod) || objects.iter().any(holds),
        })
    };
    paths.into_iter().filter_map(describe).collect()
}

/// Returns the last change of an object by any tool, or by one that has written a key.
pub(super) fn last_write(source: &Manifest, key: Option<&str>) -> Option<Timestamp> {
    let managers = source.managed_fields().filter(|manager| {
        key.is_none_or(|key| entries(&manager["fieldsV1"]).values().any(|map| map[format!("f:{key}")].is_object()))
    });
    managers.filter_map(|manager| manager["time"].as_str()?.parse().ok()).max()
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::{manifest, runs_rqlite};

    /// The checksum of `[]`.
    const RECORD: &str =
        "4f53cda18c2baa0c0354bb5f9a3ecbe5ed12ab4d8e11ba873c2f11161202b945  /etc/rqlite-auth/users.json";

    #[test]
    fn the_checksum_decides_and_without_one_the_time() {
        for (strategy, users, record, year, expected) in [
            ("{}", "[]", Some(RECORD), 2027, None),
            ("{}", "[{}]", Some(RECORD), 2025, Some(false)),
            ("{partition: 1}", "[{}]", Some(RECORD), 2027, Some(true)),
            ("{type: OnDelete}", "[]", None, 2027, Some(true)),
            ("{}", "[]", None, 2025, None),
        ] {
            let values = format!("{{auth: {{existingSecret: users}}, updateStrategy: {strategy}}}");
            let objects = rqchart::render(&values, &rqchart::Target::default()).unwrap().objects();
            let set = objects.into_iter().find(runs_rqlite).unwrap();
            let status = json!({ "containerStatuses": [{ "name": "rqlite", "state": { "running": { "startedAt": "2026-01-01T00:00:00Z" } } }] });
            let pod = manifest(
                json!({ "metadata": { "name": "rqlite-0" }, "spec": set.as_set().template().spec(), "status": status }),
            );
            let manager =
                json!({ "time": format!("{year}-01-01T00:00:00Z"), "fieldsV1": { "f:data": { "f:users.json": {} } } });
            let metadata = json!({ "name": "users", "managedFields": [manager] });
            let secret = manifest(
                json!({ "kind": "Secret", "metadata": metadata, "data": { "users.json": STANDARD.encode(users) } }),
            );
            let found = compare(&pod, "rqlite", record, &[set, secret]).pop();
            assert_eq!(found.map(|file| file.is_held), expected, "{strategy} {users} {year}");
        }
    }
}
