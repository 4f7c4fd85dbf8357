//! The Secrets that the values ask rqchart to generate. The manifests only name them.

use crate::settings::Values;

/// The only name in a generated certificate. Nodes check it instead of a pod's name, so it fits each pod in each namespace.
pub const NODE_SERVER_NAME: &str = "node.rqlite.internal";

/// What a generated Secret contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Generated {
    /// The users and their passwords.
    Users,
    /// A CA and the certificate for TLS between nodes.
    NodeCertificate,
}

impl Generated {
    /// All kinds of content.
    pub const ALL: [Self; 2] = [Self::Users, Self::NodeCertificate];

    /// Returns the setting that asks for it.
    pub const fn setting(self) -> &'static str {
        match self {
            Self::Users => "auth.generate",
            Self::NodeCertificate => "tls.node.generate",
        }
    }

    /// Returns what the name of its Secret has after the release's full name.
    pub const fn suffix(self) -> &'static str {
        match self {
            Self::Users => "-users",
            Self::NodeCertificate => "-node-cert",
        }
    }

    pub(super) fn secret_name(self, fullname: &str) -> String {
        [fullname, self.suffix()].concat()
    }

    pub(super) fn is_asked_for(self, values: &Values) -> bool {
        match self {
            Self::Users => values.auth.generate,
            Self::NodeCertificate => values.tls.node.as_ref().is_some_and(|node| node.generate),
        }
    }
}
