//! The operations. Each observes, decides and acts, and then observes again.

pub(crate) mod apply;
pub(crate) mod backup;
mod clients;
pub(crate) mod delete;
pub(crate) mod deploy;
mod examine;
mod final_backup;
pub(crate) mod generate;
mod hooks;
mod install_from_backup;
mod let_go;
mod recover;
pub(crate) mod restore;
pub(crate) mod restore_rows;
mod room;
mod save_disks;
mod shell;
pub(crate) mod sql;
mod status;
mod templates;
pub(crate) mod test_release;
pub(crate) mod users;
mod volume;
mod workloads;
