//! How large the database of a release may grow, and which settings a database needs. All sizes are in bytes.
//!
//! This module has all factors between a database and its disks. `docs/sizing.md` says how they were measured.
//!
//! ```
//! # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
//! # use rqchart_core::{capacity::Capacity, settings::Values, topology::Topology};
//! # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
//! # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
//! let capacity = Capacity::of(&Topology::from_values(Values::default(), &release));
//! let limit = capacity.lowest().unwrap();
//! assert_eq!((limit.database_bytes / 1_000_000, limit.setting.as_str()), (1412, "/storage/size"));
//! assert_eq!(capacity.settings_for(3_000_000_000), [("/storage/size", "22Gi".to_owned())]);
//! ```

mod sizes;
pub(crate) mod volume;

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::sizes::{WARNING_PERCENT, gibibytes, memory_for_answer, size_text};
}
pub(crate) use internal::*;

/// A disk or memory that limits the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Resource {
    /// The volume of a pod.
    Volume {
        /// Whether `backup.automatic.file` writes to it.
        has_backup: bool,
    },
    /// The local disk (ephemeral storage) of a pod.
    PodDisk {
        /// Whether the database itself is there, with `storage.ephemeral`.
        has_database: bool,
    },
    /// The local disk of the backup job.
    JobDisk {
        /// Whether the job uploads to a store.
        uploads: bool,
    },
    /// The memory of the backup job. The job streams the database, so it needs the same for every size.
    JobMemory {
        /// Whether the job uploads to a store.
        uploads: bool,
    },
    /// The volume for scheduled backups.
    BackupVolume {
        /// The value of `backup.scheduled.keep`.
        keep: u64,
    },
}

impl Resource {
    /// Returns the JSON pointer to its setting.
    pub const fn setting(self) -> &'static str {
        match self {
            Self::Volume { .. } => "/storage/size",
            Self::PodDisk { .. } => "/resources/limits/ephemeral-storage",
            Self::JobDisk { .. } => "/backup/scheduled/resources/limits/ephemeral-storage",
            Self::JobMemory { .. } => "/backup/scheduled/resources/limits/memory",
            Self::BackupVolume { .. } => "/backup/scheduled/volume/size",
        }
    }

    /// Returns how many times it must hold the database.
    pub const fn copies(self) -> u64 {
        match self {
            // The Raft log counts as one. A backup stays until the next one is complete.
            Self::Volume { has_backup } => volume::PEAK_COPIES + 1 + if has_backup { 2 } else { 0 },
            // A VACUUM and an upload each have a file in /tmp, and can run at the same time.
            Self::PodDisk { has_database: false } => 2,
            Self::PodDisk { has_database: true } => Self::Volume { has_backup: false }.copies() + 1,
            // The job loads the backup, takes a snapshot and copies it again. For a store, the backup and its gzip file are local, too.
            Self::JobDisk { uploads: false } => 3,
            Self::JobDisk { uploads: true } => 5,
            Self::JobMemory { .. } => 0,
            // The job writes a backup before it deletes one, and keeps one more after a loss of data.
            Self::BackupVolume { keep } => keep.saturating_add(2),
        }
    }

    /// Returns the part that doesn't grow with the database.
    const fn reserve(self) -> u64 {
        match self {
            Self::Volume { .. } => volume::RESERVE,
            Self::JobMemory { uploads: false } => 64 << 20,
            Self::JobMemory { uploads: true } => 128 << 20,
            Self::PodDisk { .. } | Self::JobDisk { .. } | Self::BackupVolume { .. } => 0,
        }
    }

    const fn has_file_system(self) -> bool {
        matches!(self, Self::Volume { .. } | Self::BackupVolume { .. })
    }

    /// Returns the largest database for a value of its setting.
    pub fn largest_database(self, size: u64) -> u64 {
        self.largest_in(if self.has_file_system() { volume::usable(size) } else { size }, 0)
    }

    /// Returns the largest database for the room that files can use, beside a Raft log of a measured size.
    pub fn largest_in(self, room: u64, log: u64) -> u64 {
        let Some(room) = room.checked_sub(self.reserve()) else { return 0 };
        let Some(share) = room.checked_div(self.copies()) else { return u64::MAX };
        if log > share { room.saturating_sub(log) / (self.copies() - 1) } else { share }
    }

    /// Returns the value that its setting needs for a database.
    pub fn size_for(self, database: u64) -> u64 {
        let room = database.saturating_mul(self.copies()).saturating_add(self.reserve());
        if self.has_file_system() { volume::size_with(room) } else { room }
    }
}

/// The largest database that one setting allows.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Limit {
    /// The disk or memory.
    pub resource: Resource,
    /// The JSON pointer to the setting. It begins with `/readers` if these have their own.
    pub setting: String,
    /// The size of that database.
    pub database_bytes: u64,
    /// The JSON pointer to the request for a local disk, if that is as large as its limit. It must then grow with the limit,
    /// because GKE Autopilot lowers the limit to the request.
    pub request_setting: Option<String>,
}

impl Limit {
    /// Returns the limit for a value of the resource's setting.
    pub fn new(resource: Resource, size: u64) -> Self {
        let (setting, database_bytes) = (resource.setting().to_owned(), resource.largest_database(size));
        Self { resource, setting, database_bytes, request_setting: None }
    }

    /// Notes the request for a local disk. Other requests don't limit anything.
    #[must_use]
    pub fn with_request(self, request: Option<u64>) -> Self {
        let is_local_disk = matches!(self.resource, Resource::PodDisk { .. } | Resource::JobDisk { .. });
        let is_equal = request.is_some_and(|size| self.resource.largest_database(size) >= self.database_bytes);
        let request_setting = (is_local_disk && is_equal).then(|| self.setting.replace("/limits/", "/requests/"));
        Self { request_setting, ..self }
    }

    /// Returns the JSON pointers to the settings that raise it together.
    pub fn settings(&self) -> impl Iterator<Item = &str> {
        self.request_setting.as_deref().into_iter().chain([self.setting.as_str()])
    }
}

/// The limits of a release. Below all of them it can run, recover, catch up, vacuum, back up and restore.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Capacity {
    /// The voters' volume is first. A setting that is null has no limit, and the size of an existing claim is unknown.
    pub limits: Vec<Limit>,
}

impl Capacity {
    /// Returns the limit that the database reaches first.
    pub fn lowest(&self) -> Option<&Limit> {
        self.limits.iter().min_by_key(|limit| limit.database_bytes)
    }

    /// Returns the settings that are too low for a database, as JSON pointers, each with a quantity that is enough.
    pub fn settings_for(&self, database: u64) -> Vec<(&str, String)> {
        let mut sizes: Vec<(&str, u64)> = Vec::new();
        for limit in self.limits.iter().filter(|limit| limit.database_bytes < database) {
            let size = limit.resource.size_for(database);
            for setting in limit.settings() {
                match sizes.iter_mut().find(|(known, _)| *known == setting) {
                    Some((_, shared)) => *shared = size.max(*shared),
                    None => sizes.push((setting, size)),
                }
            }
        }
        sizes.into_iter().map(|(setting, size)| (setting, gibibytes(size))).collect()
    }
}

#[cfg(test)]
mod tests;
