//! Sees a running rqlite cluster on Kubernetes, and backs up, restores and recovers its data.
//!
//! It needs nothing in the cluster but a release of rqchart. Requests reach rqlited through the API server, with the users and
//! certificates of the release's Secrets.
//!
//! ```no_run
//! # async fn example() -> Result<(), rqchart_live::Error> {
//! use rqchart_live::{Cluster, Options};
//!
//! let cluster = Cluster::connect(Options::default()).await?;
//! let release = cluster.release(Some("rqdb")).await?;
//! if release.status().await?.is_healthy {
//!     let content = release.back_up("rqdb.sqlite".as_ref()).await?;
//!     println!("{} rows", content.rows());
//! }
//! # Ok(())
//! # }
//! ```
//!
//! A module uses only those in the lines below its own:
//!
//! 1. `cluster` finds releases.
//! 2. `restore` and `recover` change data; `shell` lets a person do that.
//! 3. `status`, `rows`, `backup` and `scheduled` only read it.
//! 4. `outage` tells why a cluster has no leader.
//! 5. `release` and `observe` ask Kubernetes and all pods, and return an `observation`.
//! 6. `kubernetes` and `rqlite` send requests; `content` reads SQLite files.
//!
//! Decisions are pure functions of an observation: `outage`, `status/problems` and `recover/decide`.

#![warn(missing_debug_implementations)]

mod backup;
mod cluster;
mod content;
mod error;
mod kubernetes;
mod observation;
mod observe;
mod options;
mod outage;
mod recover;
mod release;
mod restore;
mod rows;
mod rqlite;
mod scheduled;
mod shell;
mod status;

#[doc(no_inline)]
pub use k8s_openapi::jiff::Timestamp;

pub use cluster::Cluster;
pub use content::{Content, Table};
pub use error::{Error, ErrorKind};
pub use observation::{Backups, Certificate, Disk};
pub use options::{Login, Options, Progress};
pub use recover::{DiskState, Recovery};
pub use release::Release;
pub use restore::{Restore, Source};
pub use rows::{Comparison, Difference, NotCompared, TableDifference};
pub use scheduled::ScheduledCopy;
pub use shell::Shell;
pub use status::{PodStatus, Problem, ProblemKind, Role, Status};

/// Fails to compile unless each operation can run in a task of its own.
#[cfg(test)]
fn _futures_are_send(cluster: &Cluster, release: &Release, restore: &Restore, recovery: &Recovery) {
    fn check(_: impl Send) {}
    let file = std::path::Path::new("");
    check((Cluster::connect(Options::default()), cluster.release(None), release.status(), release.compare_rows()));
    check((release.back_up(file), release.run_backup_job(), release.scheduled_copies(), release.prepare_shell()));
    check((release.prepare_restore(Source::File(file)), release.restore(restore, file)));
    check((release.prepare_recovery(None), release.prepare_rebuild(""), release.recover(recovery, file)));
}
