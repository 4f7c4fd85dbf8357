//! Gives more memory to pods that were OOMKilled, and larger stacks to those that have crashed. Kubernetes updates no pod while
//! one is crash-looping, so these are deleted.

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::{ContainerView, ObjectExt as _};
use rqchart_core::internal::{ChangedField, PodField};

use crate::observe::exits::{has_crashed, lacks_memory};

/// What a change gives to a container.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cure {
    Memory,
    LargeStacks,
}

impl Cure {
    /// Returns what the change of a field gives, and the name of the container that gets it.
    pub(super) fn find(field: &ChangedField) -> Option<(Self, &str)> {
        let ChangedField::Pod(field) = field else { return None };
        match field {
            PodField::MemoryLimit { container, from: Some(from), to } if to.is_none_or(|to| to > *from) => {
                Some((Self::Memory, container))
            }
            PodField::MemoryRequest { container, from, to } if to > from => Some((Self::Memory, container)),
            PodField::LargeStacks { container } => Some((Self::LargeStacks, container)),
            _ => None,
        }
    }

    /// Whether it removes the cause for which rqlited has exited in a pod, if this container gets it.
    pub(super) fn helps(self, container: &str, pod: &Manifest, time: Timestamp) -> bool {
        let rqlited = pod.as_pod().rqlite_status();
        let has_cause = match self {
            Self::Memory => lacks_memory(rqlited, time),
            Self::LargeStacks => has_crashed(rqlited),
        };
        has_cause && rqlited.name() == container
    }
}

/// Whether a pod is down, and its successor would have more memory or larger stacks.
pub(crate) fn awaits_memory(set: &Manifest, pod: &Manifest) -> bool {
    let memory = |it: ContainerView<'_>| (it.limit_millis("memory").unwrap_or(u128::MAX), it.request_millis("memory"));
    let (old, new) = (pod.as_pod().rqlite_container(), set.as_set().rqlite_container());
    let gets_more = memory(old) < memory(new) || new.has_large_stacks() && !old.has_large_stacks();
    gets_more && !pod.has_condition("Ready") && !pod.is_terminating()
}
