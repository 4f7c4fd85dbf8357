//! SQLite extensions.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{AbsolutePath, ConfigKey, DnsName, ImageReference, PullPolicy};

/// A SQLite extension, or an archive or folder of several. Set one of builtin, path, configMap and image. Archives are zip or tar.gz files without folders.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Extension {
    /// An extension that the rqlite image contains.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub builtin: Option<BuiltinExtension>,
    /// A file, archive or folder in the container: in its image, or on a volume of extraVolumes, which a container of extraInitContainers can fill.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<AbsolutePath>,
    /// A file or archive in a ConfigMap (binaryData), at most 1 MiB.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map: Option<ConfigMapFile>,
    /// A file, archive or folder in another image, which is mounted. This needs Kubernetes 1.35, or 1.33 with the feature gate for image volumes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub image: Option<ImageFile>,
}

/// An extension that the rqlite image contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum BuiltinExtension {
    /// Functions for text, dates, statistics, hashes and more (sqlean).
    Sqlean,
    /// Vector search (sqlite-vec).
    SqliteVec,
    /// Vector search (SQLite AI). It has the Elastic License 2.0.
    SqliteaiVector,
    /// Language-aware comparison and search of text (ICU).
    Icu,
    /// SQLite's own collection of extensions.
    Misc,
}

impl BuiltinExtension {
    /// Returns the name of its archive in the image.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Sqlean => "sqlean",
            Self::SqliteVec => "sqlite-vec",
            Self::SqliteaiVector => "sqliteai-vector",
            Self::Icu => "icu",
            Self::Misc => "misc",
        }
    }
}

/// A file in a ConfigMap.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ConfigMapFile {
    /// The ConfigMap.
    pub name: DnsName,
    /// The key, which becomes the file's name.
    pub key: ConfigKey,
}

/// A file of an image.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ImageFile {
    /// The image. Pin its digest, because the database depends on the extension.
    pub reference: ImageReference,
    /// The path of the file, archive or folder in the image.
    pub path: AbsolutePath,
    /// When a node pulls the image.
    #[serde(default)]
    pub pull_policy: PullPolicy,
}
