//! The values that a topology keeps as they were set.

use crate::settings::{self, Extension, InitSql, LocalVolumes, Metrics, Raft, Readers, Restore};

/// Values as they were set. The rules use them to find settings that have no effect.
#[derive(Debug, Clone, PartialEq)]
pub struct Settings {
    /// The settings of `readers`.
    pub readers: Readers,
    /// The settings of `backup`.
    pub backup: settings::Backup,
    /// The settings of `restore`.
    pub restore: Restore,
    /// The settings of `initSql`.
    pub init_sql: InitSql,
    /// The settings of `storage.localVolumes`.
    pub local_volumes: Option<LocalVolumes>,
    /// The settings of `rqlite.extensions`.
    pub extensions: Vec<Extension>,
    /// `rqlite.database.maxReadOnlyConnections`.
    pub(crate) read_connections: Option<i64>,
    /// `rqlite.database.allowAutoVacuum`.
    pub(crate) allow_auto_vacuum: bool,
    /// The settings of `rqlite.raft`.
    pub raft: Raft,
    /// The settings of `cdc`.
    pub cdc: settings::Cdc,
    /// The settings of `metrics`.
    pub metrics: Metrics,
    /// The settings of `image`.
    pub(crate) image: settings::Image,
}
