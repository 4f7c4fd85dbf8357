//! The objects in buckets that StatefulSets upload to or start from, for `rqchart-live`.

use std::fmt;

use super::{Destination, UPLOAD_FLAG, UploadConfig, file_of_flag, with_flag};
use crate::objects::views::ObjectExt as _;
use crate::objects::{Manifest, needed_objects};

/// An object in a bucket. Two are equal also if they use different names of their store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BucketObject(Destination);

impl fmt::Display for BucketObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.path)
    }
}

/// A StatefulSet whose leader overwrites one object with each upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Uploader {
    /// The StatefulSet's name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// The object that it overwrites.
    pub object: BucketObject,
    /// The time between two uploads, such as `15m`.
    pub interval: Option<String>,
    /// Whether one of its pods is Ready.
    pub is_running: bool,
}

/// Finds the uploaders whose ConfigMaps or Secrets are among the objects.
pub fn uploaders(objects: &[Manifest]) -> Vec<Uploader> {
    let uploaders = with_flag(objects, UPLOAD_FLAG).into_iter().filter_map(|upload| {
        let set = objects.iter().find(|object| object.identity(None) == upload.set)?;
        let (config, destination) = upload.config?;
        let file = file_of_flag(set.pod_template()?, UPLOAD_FLAG)?;
        Some(Uploader {
            name: set.name.clone(),
            namespace: set.namespace.clone().unwrap_or_default(),
            object: BucketObject(destination?),
            interval: UploadConfig::read(config, file).map(|config| config.interval),
            is_running: set.as_set().ready_replicas() > 0,
        })
    });
    uploaders.collect()
}

/// Returns the ConfigMaps of a StatefulSet that may say where it uploads to. Empty if it uploads nothing.
pub fn upload_config_maps(set: &Manifest) -> Vec<&str> {
    let pod = set.pod_template().filter(|pod| file_of_flag(pod, UPLOAD_FLAG).is_some());
    let needed = pod.map_or_default(needed_objects).into_iter();
    let scripts = set.as_set().template().scripts_volume().config_map_name();
    let is_config = |(kind, name): &(&str, &str)| *kind == "ConfigMap" && scripts != Some(name);
    needed.filter(is_config).map(|(_, name)| name).collect()
}

/// Returns the object that a new cluster with these manifests starts from.
pub fn restored_object(objects: &[Manifest]) -> Option<BucketObject> {
    with_flag(objects, "auto-restore").into_iter().find_map(|restore| restore.config?.1).map(BucketObject)
}
