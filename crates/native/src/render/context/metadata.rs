//! The `metadata` of rendered objects.

use std::borrow::Cow;

use rqchart_core::internal::topology::{self, Service, Topology};
use serde::Serialize;

use super::StringMap;

/// The metadata of one object, with Kubernetes' field names.
#[derive(Debug, Serialize)]
pub(super) struct ObjectMeta<'a> {
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    namespace: Option<&'a str>,
    labels: Cow<'a, StringMap>,
    #[serde(skip_serializing_if = "is_empty")]
    annotations: Cow<'a, StringMap>,
}

fn is_empty(map: &StringMap) -> bool {
    map.is_empty()
}

impl ObjectMeta<'_> {
    /// For objects of cluster-scoped kinds.
    pub(super) fn without_namespace(self) -> Self {
        Self { namespace: None, ..self }
    }

    pub(super) fn with_labels(self, labels: StringMap) -> Self {
        Self { labels: Cow::Owned(labels), ..self }
    }

    /// Tells a paused StatefulSet from one that somebody has scaled to zero.
    pub(super) fn paused(mut self) -> Self {
        self.annotations.to_mut().insert(crate::objects::PAUSED.to_owned(), "true".to_owned());
        self
    }

    /// Names the Secrets that rqchart generates, if there are any.
    pub(super) fn with_generated_secrets(mut self, names: &[String]) -> Self {
        if !names.is_empty() {
            self.annotations.to_mut().insert(crate::generated_secrets::ANNOTATION.to_owned(), names.join(","));
        }
        self
    }

    fn with_annotations(self, annotations: StringMap) -> Self {
        Self { annotations: Cow::Owned(annotations), ..self }
    }
}

/// Builds the metadata of objects.
pub(super) struct MetadataBuilder<'a> {
    topology: &'a Topology,
}

impl<'a> MetadataBuilder<'a> {
    pub(super) fn new(topology: &'a Topology) -> Self {
        Self { topology }
    }

    pub(super) fn build(&self, name: &'a str, labels: &'a StringMap, annotations: &'a StringMap) -> ObjectMeta<'a> {
        let (labels, annotations) = (Cow::Borrowed(labels), Cow::Borrowed(annotations));
        ObjectMeta { name, namespace: Some(&self.topology.namespace), labels, annotations }
    }

    /// For an object without settings for labels and annotations.
    pub(super) fn plain(&self, name: &'a str) -> ObjectMeta<'a> {
        self.build(name, &self.topology.metadata.labels, &self.topology.metadata.annotations)
    }

    pub(super) fn service(&self, service: &'a Service) -> ObjectMeta<'a> {
        self.build(&service.name, &service.labels, &service.annotations)
    }
}

/// The metadata of objects that exist at most once. `None` if the release doesn't have the object.
#[derive(Debug, Serialize)]
pub(super) struct SingletonMeta<'a> {
    scripts: ObjectMeta<'a>,
    ingress: Option<ObjectMeta<'a>>,
    http_route: Option<ObjectMeta<'a>>,
    tls_route: Option<ObjectMeta<'a>>,
    network_policy: Option<ObjectMeta<'a>>,
    users: Option<ObjectMeta<'a>>,
    prune: Option<ObjectMeta<'a>>,
    backup: Option<ObjectMeta<'a>>,
    backup_claim: Option<ObjectMeta<'a>>,
    metrics: Option<ObjectMeta<'a>>,
    pod_monitor: Option<ObjectMeta<'a>>,
    alerts: Option<ObjectMeta<'a>>,
    dashboard: Option<ObjectMeta<'a>>,
    cdc: Option<ObjectMeta<'a>>,
}

impl<'a> SingletonMeta<'a> {
    pub(super) fn new(builder: &MetadataBuilder<'a>) -> Self {
        let names = &builder.topology.names;
        let Topology { metadata, ingress, gateway, network_policy, monitoring, backup, .. } = builder.topology;
        let plain_if = |exists: bool, name| exists.then(|| builder.plain(name));
        // These objects have the name of the release.
        let main =
            |labels: &'a StringMap, annotations: &'a StringMap| builder.build(&names.fullname, labels, annotations);
        let verbatim = |name, labels: &'a StringMap, annotations: &'a StringMap| {
            builder.build(name, labels, annotations).with_annotations(metadata.verbatim_annotations(annotations))
        };
        let route = |route: &'a topology::Route| main(&route.labels, &route.annotations);
        Self {
            scripts: verbatim(&names.scripts, &metadata.labels, &metadata.annotations),
            ingress: ingress.as_ref().map(|ingress| main(&ingress.labels, &ingress.annotations)),
            http_route: gateway.http_route.as_ref().map(route),
            tls_route: gateway.tls_route.as_ref().map(route),
            network_policy: network_policy.as_ref().map(|policy| main(&policy.labels, &metadata.annotations)),
            users: builder.topology.access.users.as_ref().map(|users| builder.plain(&users.name)),
            prune: plain_if(builder.topology.prune, &names.prune),
            backup: plain_if(backup.scheduled.is_some() || !backup.files.is_empty(), &names.backup),
            backup_claim: backup
                .scheduled
                .as_ref()
                .map(|_| builder.plain(&names.backup).with_annotations(metadata.kept_annotations())),
            metrics: plain_if(monitoring.exporter.is_some(), &names.metrics),
            pod_monitor: monitoring.pod_monitor.as_ref().map(|monitor| main(&monitor.labels, &monitor.annotations)),
            alerts: monitoring.alerts.as_ref().map(|alerts| main(&alerts.labels, &alerts.annotations)),
            dashboard: monitoring
                .dashboard
                .as_ref()
                .map(|dashboard| verbatim(&names.dashboard, &dashboard.labels, &dashboard.annotations)),
            cdc: plain_if(builder.topology.cdc.is_some(), &names.cdc),
        }
    }
}
