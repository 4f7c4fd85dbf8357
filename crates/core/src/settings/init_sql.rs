//! SQL for the first start.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{DnsName, SecretKey};

/// SQL for the first start. Set one of text, configMapName and secretName.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct InitSql {
    /// The statements, separated by semicolons, up to 100 kB. Everyone who can read ConfigMaps can read them.
    #[schemars(extend("contentMediaType" = "application/sql"))]
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none" }))]
    pub text: Option<String>,
    /// A ConfigMap with the statements.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll" }))]
    pub config_map_name: Option<DnsName>,
    /// A Secret with the statements.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll" }))]
    pub secret_name: Option<DnsName>,
    /// Their key in that ConfigMap or Secret.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll" }))]
    pub key: SecretKey,
}

impl Default for InitSql {
    fn default() -> Self {
        Self { text: None, config_map_name: None, secret_name: None, key: SecretKey::known("init.sql") }
    }
}

impl InitSql {
    /// Counts the sources of SQL that are set.
    pub fn sources(&self) -> usize {
        usize::from(self.text.is_some()) + self.config_map_name.iter().chain(&self.secret_name).count()
    }
}
