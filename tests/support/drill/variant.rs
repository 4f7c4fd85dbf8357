//! The kinds of releases that are drilled. Each starts with the values of files in `chart/examples`, as a user would.

use std::fmt;

use rqchart::internal::chart::embedded_file;
use rqchart::values::{Layer, merge};
use serde_json::Value;

use super::cluster::{Failure, Outcome};

/// The clients that rqlite accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// All, without TLS.
    Open,
    /// Only clients with a certificate and a password. Both ports use TLS.
    Secured,
}

/// A kind of release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Variant {
    /// The defaults.
    Plain,
    /// TLS and users.
    Secured,
    /// A pool of readers.
    Readers,
    /// TLS, users and a pool of readers.
    SecuredReaders,
    /// The leader uploads the database every second.
    BackedUp,
    /// An HTTP proxy in the environment of the pods, and names to which kustomize has added a prefix.
    Hosted,
}

impl Variant {
    /// All kinds.
    pub const ALL: [Self; 6] =
        [Self::Plain, Self::Secured, Self::Readers, Self::SecuredReaders, Self::BackedUp, Self::Hosted];

    /// Returns the example files that it starts with. Later files override earlier ones.
    const fn examples(self) -> &'static [&'static str] {
        match self {
            Self::Plain | Self::Hosted => &[],
            Self::Secured => &["examples/users-and-tls.yaml"],
            Self::Readers => &["examples/many-readers.yaml"],
            Self::SecuredReaders => &["examples/users-and-tls.yaml", "examples/many-readers.yaml"],
            Self::BackedUp => &["examples/s3-backup.yaml"],
        }
    }

    /// Merges the example files and then these values, as `-f` and `--set-json` do.
    ///
    /// # Errors
    /// When a file doesn't exist or has findings.
    pub fn values(self, overrides: &Value) -> Outcome<Value> {
        let overrides = overrides.to_string();
        let mut layers = vec![Layer::SetJson(&overrides)];
        for name in self.examples() {
            let text = embedded_file(name).ok_or_else(|| Failure::new(format!("the chart has no {name}")))?;
            layers.push(Layer::File { name, text: text.as_bytes() });
        }
        let merged = merge(&layers);
        match merged.findings().first() {
            None => Ok(merged.into_values()),
            Some(finding) => Err(Failure::new(format!("{finding:?}"))),
        }
    }

    /// Returns which clients rqlite accepts.
    pub fn access(self) -> Access {
        if matches!(self, Self::Secured | Self::SecuredReaders) { Access::Secured } else { Access::Open }
    }

    /// Whether the release has a pool of readers.
    pub fn has_pool(self) -> bool {
        matches!(self, Self::Readers | Self::SecuredReaders)
    }

    /// Returns the number of readers. It is the autoscaler's minimum, because a drill has no metrics.
    pub fn readers(self) -> u32 {
        if self.has_pool() { 2 } else { 0 }
    }
}

/// Writes the kind as the part of a drill's name.
impl fmt::Display for Variant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Plain => "",
            Self::Secured => "secured::",
            Self::Readers => "readers::",
            Self::SecuredReaders => "secured_readers::",
            Self::BackedUp => "backed_up::",
            Self::Hosted => "hosted::",
        })
    }
}
