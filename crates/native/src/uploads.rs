//! Finds releases that upload their backups to the same place, where each overwrites or deletes those of the other.

pub(crate) mod objects;

use std::cell::LazyCell;
use std::collections::HashMap;

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::rules::elsewhere::SHARED_BACKUPS;
use rqchart_core::internal::split_scheme;
use rqchart_core::internal::topology::{Topology, flag_name};
use serde_json::Value;

use crate::findings::{hide_secrets, locate, mark_free_text};
use crate::objects::views::{ContainerView, ObjectExt as _, PodView};
use crate::objects::{Identity, Manifest, by_identity, needed_objects};
use crate::values::Merged;

/// rqlited's file for automatic uploads.
pub(crate) struct UploadConfig {
    pub(crate) interval: String,
    pub(crate) others: Value,
}

impl UploadConfig {
    pub(crate) fn read(manifest: &Manifest, file: &str) -> Option<Self> {
        let mut others: Value = serde_json::from_str(&file_text(manifest, file)?).ok()?;
        let interval = others.as_object_mut()?.remove("interval")?.as_str()?.to_owned();
        Some(Self { interval, others })
    }

    pub(crate) fn has_timestamps(&self) -> bool {
        self.others["timestamp"] == true
    }
}

/// A place in a bucket that only one cluster may write to.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct Destination {
    /// The store's address. Empty for Amazon's.
    store: String,
    /// The bucket and the object's name. For scheduled backups, `*` stands for their time.
    path: String,
}

impl Destination {
    fn new(endpoint: &str, path: String, namespace: &str) -> Self {
        let address = split_scheme(endpoint).1.trim_end_matches('/').to_ascii_lowercase();
        let address = address.trim_end_matches(":443").trim_end_matches(":80");
        let (host, port) = address.split_once(':').unwrap_or((address, ""));
        // A Service has several names.
        let store = match host.split('.').collect::<Vec<_>>()[..] {
            [""] | [.., "amazonaws", "com"] => String::new(),
            [service] => format!("{service}.{namespace}:{port}"),
            [service, namespace, "svc", ..] => format!("{service}.{namespace}:{port}"),
            _ => format!("{host}:{port}"),
        };
        Self { store, path }
    }

    /// Reads rqlited's file for `-auto-backup`. Returns `None` if it writes to a folder, or gives each upload its own name.
    fn from_config(config: &str, namespace: &str) -> Option<Self> {
        let config: Value = serde_json::from_str(config).ok()?;
        let field = |name: &str| config["sub"][name].as_str().filter(|text| !text.is_empty());
        let (default_endpoint, name) = match config["type"].as_str()? {
            "s3" => ("", field("path")?),
            "gcs" => ("storage.googleapis.com", field("name")?),
            _ => return None,
        };
        let path = format!("{}/{name}", field("bucket")?);
        (config["timestamp"] != true).then(|| Self::new(field("endpoint").unwrap_or(default_endpoint), path, namespace))
    }

    /// Returns the place of a CronJob's backups, unless that is a volume.
    fn from_job(job: &Manifest) -> Option<Self> {
        let container = PodView::template_of(job).containers().next()?;
        let variable = |name: &str| container.variable(name).value();
        Self::from_variables(variable, variable("NAME")?, job.namespace.as_deref().unwrap_or_default())
    }

    /// Returns the place of scheduled backups. `variable` returns a variable of the container that uploads them.
    fn from_variables<'v>(variable: impl Fn(&str) -> Option<&'v str>, name: &str, namespace: &str) -> Option<Self> {
        let (remote, folder) = variable("FOLDER")?.trim_start_matches(':').split_once(':')?;
        let path = format!("{folder}/{name}.{namespace}-*");
        if remote == "s3" {
            return Some(Self::new(variable("RCLONE_S3_ENDPOINT").unwrap_or_default(), path, namespace));
        }
        let options = ["TYPE", "HOST", "PORT", "USER", "URL", "ACCOUNT", "ENDPOINT"];
        let options = options.map(|option| variable(&format!("RCLONE_CONFIG_STORE_{option}")).unwrap_or_default());
        Some(Self { store: options.join(" "), path })
    }
}

/// Returns another CronJob of the namespace that gives its backups the same names in the same store or on the same volume.
pub fn job_with_same_names<'a>(own: &Manifest, jobs: &'a [Manifest]) -> Option<&'a Manifest> {
    let place = |job: &Manifest| {
        let pod = PodView::template_of(job);
        let Some(claim) = pod.backups_volume().claim_name() else { return Destination::from_job(job) };
        Some(Destination {
            store: claim.to_owned(),
            path: pod.containers().next()?.variable("NAME").value()?.to_owned(),
        })
    };
    let own_place = place(own)?;
    jobs.iter().find(|other| other.name != own.name && place(other).as_ref() == Some(&own_place))
}

/// The uploads of a StatefulSet's rqlited.
pub(crate) struct AutomaticUpload<'a> {
    pub(crate) set: Identity<'a>,
    /// The ConfigMap or Secret with rqlited's file, and its destination. `None` if it isn't among the manifests.
    pub(crate) config: Option<(&'a Manifest, Option<Destination>)>,
}

/// Finds the StatefulSets that upload backups, also those of other charts.
pub(crate) fn automatic(manifests: &[Manifest]) -> Vec<AutomaticUpload<'_>> {
    with_flag(manifests, UPLOAD_FLAG)
}

const UPLOAD_FLAG: &str = "auto-backup";

/// Returns the name of the file that a flag of rqlited names in a pod template.
fn file_of_flag<'a>(pod: &'a Value, flag: &str) -> Option<&'a str> {
    let arguments = PodView(pod).containers().flat_map(ContainerView::args);
    arguments.filter(|argument| flag_name(argument) == flag).last()?.rsplit('/').next()
}

/// Finds the StatefulSets with a flag of rqlited whose file names an object in a bucket.
fn with_flag<'a>(manifests: &'a [Manifest], flag: &str) -> Vec<AutomaticUpload<'a>> {
    let objects = LazyCell::new(|| by_identity(manifests)); // most clusters upload nothing
    let mut uploads = Vec::new();
    for set in manifests.iter().filter(|manifest| manifest.is_kind("StatefulSet")) {
        let Some(pod) = set.pod_template() else { continue };
        let Some(file) = file_of_flag(pod, flag) else { continue };
        let config = needed_objects(pod).into_iter().find_map(|(kind, name)| {
            let object = *objects.get(&set.identity(None).neighbor(kind, name))?;
            let namespace = set.namespace.as_deref().unwrap_or_default();
            Some((object, Destination::from_config(&file_text(object, file)?, namespace)))
        });
        uploads.push(AutomaticUpload { set: set.identity(None), config });
    }
    uploads
}

/// Returns the text of a file in a ConfigMap or Secret.
pub(crate) fn file_text(object: &Manifest, file: &str) -> Option<String> {
    String::from_utf8(object.data_entry(file)?).ok()
}

/// A destination of a release, with the finding to report if another release has it, too.
#[derive(Debug, Clone)]
pub struct Upload {
    destination: Destination,
    pub(crate) finding: Finding,
}

impl Upload {
    fn new(destination: Destination, path: &str) -> Self {
        let (effect, hint) = if destination.path.ends_with('*') {
            ("deletes the backups", "use another folder for each cluster")
        } else {
            ("overwrites the only backup", "use another path for each cluster")
        };
        let message = format!("uploading to {} {effect} of", destination.path);
        let finding = Finding::warning(Code::NameClash, path, message).with_hint(hint);
        Self { destination, finding: finding.with_rule(&SHARED_BACKUPS) }
    }

    /// Returns the uploads of a release, located in its values.
    pub fn from_values(topology: &Topology, values: &Merged<'_>) -> Vec<Self> {
        let (backup, namespace) = (&topology.backup, &topology.namespace);
        let automatic = backup.uploads.first().zip(backup.files.get("backup.json")).and_then(|((setting, _), file)| {
            let key = if setting.ends_with("gcs") { "name" } else { "path" };
            Some(Self::new(Destination::from_config(file, namespace)?, &format!("{setting}/{key}")))
        });
        let scheduled = backup.scheduled.as_ref().and_then(|job| {
            let variables = &job.uploader.as_ref()?.env;
            let variable = |name: &str| variables.iter().find(|it| it.name.as_str() == name)?.value.as_deref();
            let destination = Destination::from_variables(variable, &topology.names.fullname, namespace)?;
            let setting = if job.copies.is_some() { "s3/bucket" } else { "remote/path" };
            Some(Self::new(destination, &format!("/backup/scheduled/{setting}")))
        });
        let located = automatic.into_iter().chain(scheduled).map(|Self { destination, finding }| {
            let mut finding = locate(finding, values);
            hide_secrets(std::slice::from_mut(&mut finding), values);
            mark_free_text(std::slice::from_mut(&mut finding), values);
            Self { destination, finding }
        });
        located.collect()
    }

    /// Returns the uploads of finished manifests. Their findings have the path of their object.
    pub fn from_manifests(manifests: &[Manifest]) -> Vec<Self> {
        let configs = automatic(manifests).into_iter().filter_map(|upload| upload.config);
        let jobs = manifests.iter().filter(|manifest| manifest.is_kind("CronJob"));
        let scheduled = jobs.map(|job| (job, Destination::from_job(job)));
        configs.chain(scheduled).filter_map(|(object, place)| Some(Self::new(place?, &object.path))).collect()
    }
}

/// The destinations of the releases so far, each with the file of the first release that has it.
#[derive(Debug, Default)]
pub struct Destinations(HashMap<Destination, String>);

impl Destinations {
    /// Adds the uploads in a file. Returns a finding for each one whose destination is in use.
    pub fn add(&mut self, file: &str, uploads: Vec<Upload>) -> Vec<Finding> {
        let mut findings = Vec::new();
        for Upload { destination, mut finding } in uploads {
            match self.0.get(&destination) {
                Some(first) => {
                    finding.message.push_str(&format!(" another release, in {first}"));
                    findings.push(finding);
                }
                None => drop(self.0.insert(destination, file.to_owned())),
            }
        }
        findings
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_names_of_a_store_are_the_same_destination() {
        let store = |endpoint: &str, namespace: &str| Destination::new(endpoint, String::new(), namespace);
        assert_eq!(store("", "a"), store("https://s3.eu-west-1.amazonaws.com/", "b"));
        assert_eq!(store("S3.example.com", "a"), store("https://s3.example.com:443/", "b"));
        for name in ["http://minio.storage:9000", "minio.storage.svc:9000", "minio.storage.svc.cluster.local:9000"] {
            assert_eq!(store(name, "a"), store("http://minio:9000", "storage"), "{name}");
        }
        assert_ne!(store("minio:9000", "a"), store("minio:9000", "b"));
        assert_ne!(store("s3.example.com:9000", "a"), store("s3.example.com:9001", "a"));
    }
}
