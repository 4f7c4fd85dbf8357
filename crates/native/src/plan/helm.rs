//! Finds the StatefulSets that Helm has installed. It marks its objects with annotations.

use std::collections::HashMap;

use rqchart_core::plan::HelmRelease;

use crate::Manifest;
use crate::objects::Identity;

/// The Helm release of each StatefulSet that has one.
pub(super) type HelmReleases<'a> = HashMap<Identity<'a>, HelmRelease>;

/// `namespace` is that of objects without one.
pub(super) fn releases<'a>(objects: &'a [Manifest], namespace: Option<&'a str>) -> HelmReleases<'a> {
    objects.iter().filter_map(|object| Some((object.identity(namespace), helm_release(object)?))).collect()
}

/// Returns the Helm release that owns an object, if that is a StatefulSet from a cluster.
pub fn helm_release(object: &Manifest) -> Option<HelmRelease> {
    if object.kind != "StatefulSet" {
        return None;
    }
    let annotation = |name: &str| object.text(&format!("/metadata/annotations/meta.helm.sh~1release-{name}"));
    Some(HelmRelease::new(annotation("name")?, annotation("namespace").or(object.namespace.as_deref())?))
}
