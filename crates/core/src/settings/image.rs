//! The container images.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Digest, DnsName, Registry, Repository, Tag};
use crate::rqlited::Version;

/// An image reference in parts, so that you can use a mirror by changing only the registry.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Image {
    /// The registry, or a mirror of it.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "image", "effect": "roll" }))]
    pub registry: Registry,
    /// The image's path within the registry.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "image", "effect": "roll" }))]
    pub repository: Repository,
    /// The version of rqlite, with or without a digest: `10.2.7@sha256:…`. null means the chart's appVersion.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "image", "effect": "roll" }))]
    pub tag: Option<Tag>,
    /// Pins the exact image by its digest. From the tag, rqchart then only reads the version.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "image", "effect": "roll" }))]
    pub digest: Option<Digest>,
    /// When a node pulls the image.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "image", "effect": "roll" }))]
    pub pull_policy: PullPolicy,
    /// Names of Secrets with credentials for the registry.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "image", "effect": "roll" }))]
    pub pull_secrets: Vec<DnsName>,
}

impl Default for Image {
    fn default() -> Self {
        Self {
            registry: Registry::known("docker.io"),
            repository: Repository::known("rqlite/rqlite"),
            tag: None,
            digest: None,
            pull_policy: PullPolicy::default(),
            pull_secrets: Vec::new(),
        }
    }
}

impl Image {
    /// Returns the tag to pull.
    pub(crate) fn tag<'a>(&'a self, app_version: &'a str) -> &'a str {
        self.tag.as_ref().map_or(app_version, |tag| tag.as_str())
    }

    /// Returns the version of rqlite; `None` if the tag isn't a version.
    pub(crate) fn version(&self, app_version: &str) -> Option<Version> {
        Version::from_tag(self.tag(app_version))
    }
}

macro_rules! helper_image {
    ($(#[$doc:meta])* $name:ident, $group:literal, $effect:literal, $registry:literal, $repository:literal, $tag:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(default, deny_unknown_fields, rename_all = "camelCase")]
        #[non_exhaustive]
        pub struct $name {
            /// The registry, or a mirror of it. `image.pullSecrets` apply here too.
            #[schemars(extend("x-rqchart" = { "level": "advanced", "group": $group, "effect": $effect }))]
            pub registry: Registry,
            /// The image's path within the registry.
            #[schemars(extend("x-rqchart" = { "level": "advanced", "group": $group, "effect": $effect }))]
            pub repository: Repository,
            /// The version.
            #[schemars(extend("examples" = [$tag]))]
            #[schemars(extend("x-rqchart" = { "level": "advanced", "group": $group, "effect": $effect }))]
            pub tag: Tag,
            /// Pins the exact image by its digest. The tag then has no effect.
            #[schemars(extend("x-rqchart" = { "level": "advanced", "group": $group, "effect": $effect }))]
            pub digest: Option<Digest>,
            /// When a node pulls the image.
            #[schemars(extend("x-rqchart" = { "level": "advanced", "group": $group, "effect": $effect }))]
            pub pull_policy: PullPolicy,
        }

        impl Default for $name {
            fn default() -> Self {
                Self {
                    registry: Registry::known($registry),
                    repository: Repository::known($repository),
                    tag: Tag::known($tag),
                    digest: None,
                    pull_policy: PullPolicy::default(),
                }
            }
        }
    };
}

helper_image! {
    /// The exporter's image.
    ExporterImage, "monitoring", "roll", "quay.io", "prometheuscommunity/json-exporter", "v0.7.0"
}
helper_image! {
    /// The image that uploads backups.
    UploaderImage, "backup", "none", "docker.io", "rclone/rclone", "1.76.0"
}

/// When a node pulls an image.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum PullPolicy {
    /// At every start of a container, which fails without the registry.
    Always,
    /// If the node doesn't have it yet.
    #[default]
    IfNotPresent,
    /// Never.
    Never,
}
