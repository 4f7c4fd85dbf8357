//! How many pods a StatefulSet has, or returns with if it has none. The ConfigMap of its scripts keeps that number.

use std::collections::{BTreeMap, HashMap};

use rqchart_core::internal::plan::State;

use super::rendered_release::RenderedRelease;
use crate::Manifest;
use crate::objects::views::ObjectExt as _;

/// The numbers of pods that the scripts were rendered for, by the namespace and name of each StatefulSet.
#[derive(Default)]
pub(crate) struct Members<'a>(HashMap<(Option<&'a str>, String), u32>);

impl<'a> Members<'a> {
    pub(crate) fn read(objects: &'a [Manifest]) -> Self {
        let mut sizes = HashMap::new();
        for scripts in objects.iter().filter(|object| object.is_kind("ConfigMap")) {
            let Some(release) = RenderedRelease::find(scripts) else { continue };
            let (namespace, env) = (scripts.namespace.as_deref(), &release.env);
            sizes.insert((namespace, release.voters()), env.replicas.unwrap_or(env.voters));
            if let Some((name, pool)) = release.readers().zip(env.readers.as_ref()) {
                sizes.insert((namespace, name), pool.count.try_into().unwrap_or(u32::MAX));
            }
        }
        Self(sizes)
    }

    /// Returns the number for a StatefulSet. `None` if its manifest leaves that to an autoscaler.
    pub(crate) fn count(&self, set: &Manifest) -> Option<u32> {
        match set.as_set().explicit_replicas()? {
            0 => Some(self.rendered(set.namespace.as_deref(), &set.name).unwrap_or(0)),
            count => Some(count),
        }
    }

    /// Returns the numbers for the StatefulSets of a state that have no pods, by their names.
    pub(crate) fn without_pods(&self, state: &State) -> BTreeMap<String, u32> {
        let sets = state.sets.iter().filter(|set| set.replicas == Some(0));
        sets.filter_map(|set| Some((set.name.clone(), self.rendered(set.namespace.as_deref(), &set.name)?))).collect()
    }

    fn rendered(&self, namespace: Option<&str>, set: &str) -> Option<u32> {
        // A map with borrowed keys can be searched with a key that lives shorter.
        let sizes: &HashMap<(Option<&str>, String), u32> = &self.0;
        sizes.get(&(namespace, set.to_owned())).copied()
    }
}
