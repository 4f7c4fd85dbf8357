//! Recognizes a rendered release among Kubernetes objects, also after kustomize has renamed them.

use super::cluster_env::{self, ClusterEnv};
use crate::Manifest;

/// A release that the chart has rendered, as the ConfigMap of its scripts describes it.
pub(crate) struct RenderedRelease<'o> {
    /// The release with the names that were rendered.
    pub(crate) env: ClusterEnv<'o>,
    pub(crate) affixes: Affixes<'o>,
}

impl<'o> RenderedRelease<'o> {
    /// Returns the release of a ConfigMap. `None` if it doesn't contain the scripts of one.
    pub(crate) fn find(config_map: &'o Manifest) -> Option<Self> {
        let env = ClusterEnv::parse(config_map.object["data"][cluster_env::FILE_NAME].as_str()?)?;
        let affixes = Affixes::find(&config_map.name, &format!("{}-scripts", env.set));
        Some(Self { env, affixes })
    }

    /// Returns the name of the voters' StatefulSet.
    pub(crate) fn voters(&self) -> String {
        self.affixes.added_to(self.env.set)
    }

    /// Returns whether a name has the form that the objects of this release have by default, such as `rqdb-client`.
    pub(crate) fn names(&self, name: &str) -> bool {
        self.suffix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    }

    /// Returns what follows the release's name in that of an object, such as `-client`.
    pub(crate) fn suffix<'n>(&self, name: &'n str) -> Option<&'n str> {
        self.affixes.removed_from(name)?.strip_prefix(self.env.set)
    }

    /// Returns the name of the readers' StatefulSet, if there is one.
    pub(crate) fn readers(&self) -> Option<String> {
        self.env.readers.as_ref().map(|readers| self.affixes.added_to(readers.set))
    }
}

/// What kustomize added to the names of objects. Names inside of texts stay as they were.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Affixes<'o> {
    prefix: &'o str,
    suffix: &'o str,
}

impl<'o> Affixes<'o> {
    /// Compares the name of an object with the rendered one.
    pub(crate) fn find(name: &'o str, rendered: &str) -> Self {
        let (prefix, suffix) = name.split_once(rendered).unwrap_or_default();
        Self { prefix, suffix }
    }

    /// Returns whether the names are as they were rendered.
    pub(crate) fn is_empty(self) -> bool {
        self.prefix.is_empty() && self.suffix.is_empty()
    }

    /// Returns the rendered name of an object, or `None` if it lacks the prefix or the suffix.
    pub(crate) fn removed_from(self, name: &str) -> Option<&str> {
        name.strip_prefix(self.prefix)?.strip_suffix(self.suffix)
    }

    /// Returns the new name of an object.
    pub(crate) fn added_to(self, name: &str) -> String {
        format!("{}{name}{}", self.prefix, self.suffix)
    }
}
