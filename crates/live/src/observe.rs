//! Reads the state of a release: its pods, objects, revisions, logs, rows and backups.
//!
//! `gather` asks Kubernetes and all pods, and returns an `observation`, which is plain data.

mod backup_faults;
pub(crate) mod backup_file;
pub(crate) mod certificates;
pub(crate) mod client_load;
pub(crate) mod content;
pub(crate) mod copies;
pub(crate) mod download;
pub(crate) mod exits;
pub(crate) mod extensions;
pub(crate) mod folder;
pub(crate) mod gather;
pub(crate) mod helm_records;
pub(crate) mod init_sql;
pub(crate) mod integrity;
pub(crate) mod inventory;
pub(crate) mod job_room;
pub(crate) mod list;
pub(crate) mod logs;
mod neighbours;
pub(crate) mod observation;
pub(crate) mod old_upload;
pub(crate) mod owner;
pub(crate) mod page_hash;
pub(crate) mod release_objects;
pub(crate) mod revision;
pub(crate) mod rows;
pub(crate) mod scheduled;
pub(crate) mod scheduler;
pub(crate) mod schema;
pub(crate) mod start_files;
pub(crate) mod statistics;
pub(crate) mod status;
pub(crate) mod stored_snapshot;
pub(crate) mod take_over;
pub(crate) mod uploaders;
pub(crate) mod workloads;
