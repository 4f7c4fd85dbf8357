//! The answers of the API server that a connection keeps from one [stage](super::kubernetes::Api::stage) to the next.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use rqchart::Manifest;
use rqchart::internal::ownership::is_same;
use rqchart::internal::views::ObjectExt as _;
use serde_json::Value;
use tokio::time::Instant;

/// An operator keeps its connection while Kubernetes is upgraded.
const DISCOVERY_LIFETIME: Duration = Duration::from_mins(1);
const MAX_OBJECTS: usize = 256;

#[derive(Default)]
pub(super) struct Cache {
    /// The version of the server and the resources of API groups, by path.
    discovery: BTreeMap<String, (Instant, Value)>,
    /// Large objects, the oldest first.
    objects: VecDeque<Manifest>,
}

impl Cache {
    pub(super) fn discovery(&self, path: &str) -> Option<Value> {
        let (time, answer) = self.discovery.get(path)?;
        (time.elapsed() < DISCOVERY_LIFETIME).then(|| answer.clone())
    }

    pub(super) fn add_discovery(&mut self, path: &str, answer: &Value) {
        self.discovery.insert(path.to_owned(), (Instant::now(), answer.clone()));
    }

    pub(super) fn has_objects(&self) -> bool {
        !self.objects.is_empty()
    }

    pub(super) fn objects(&self) -> impl Iterator<Item = &Manifest> {
        self.objects.iter()
    }

    /// Returns an object only if current metadata proves that it hasn't changed.
    pub(super) fn object(&self, metadata: &Manifest) -> Option<Manifest> {
        let version = metadata.resource_version()?;
        self.objects.iter().find(|it| it.uid() == metadata.uid() && it.resource_version() == Some(version)).cloned()
    }

    pub(super) fn add_object(&mut self, object: &Manifest) {
        self.objects.retain(|it| !is_same(it, object));
        if self.objects.len() == MAX_OBJECTS {
            self.objects.pop_front();
        }
        self.objects.push_back(object.clone());
    }
}
