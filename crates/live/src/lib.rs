//! Installs and changes an rqlite cluster on Kubernetes, sees its state, and backs up, restores and recovers its data.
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
//! | to | call |
//! | --- | --- |
//! | install or upgrade a release, also with a chart of your own | [`Desired::render`], then [`Cluster::deploy`] |
//! | load the chart that a values file names, also from a registry | [`Registries::load_for`] |
//! | see the plan first, or ask a person | [`Cluster::deploy_with`] |
//! | list the revisions, and roll back | [`Cluster::history`], [`Cluster::earlier_state`] |
//! | delete a release | [`Cluster::delete`] |
//! | find its problems | [`Release::status`] |
//! | back up, restore, or recover a quorum | [`Release::back_up`], [`Release::restore`], [`Release::recover`] |
//! | bring lost rows back, and keep the newer ones | [`Release::compare_backup`], [`Release::restore_rows`] |
//! | run SQL | [`Release::run_sql`] |
//! | log steps and warnings | [`Options::with_progress`] |
//! | handle a failure | [`Error::can_retry`], [`Error::release_state`], [`Error::obstacles`], [`Error::findings`] |
//!
//! Each request is an event of [`tracing`](https://docs.rs/tracing) at the level `DEBUG`, with the target `rqchart_live::request_log`. It has no
//! query, header or body.
//!
//! # Features
//!
//! - `latest` (default) chooses the version of Kubernetes for `k8s-openapi`. Turn it off if your program chooses another.
//! - `unstable-kube` adds `Cluster::from_client`. Any release may move to another major version of kube.
//!
//! This crate turns on `preserve_order` of `serde_json` for your whole program.

#![warn(missing_debug_implementations)]

mod act;
mod connect;
mod error;
#[doc(hidden)]
pub mod internal;
mod judge;
mod observe;
mod options;

#[doc(no_inline)]
pub use k8s_openapi::jiff::Timestamp;

#[cfg(feature = "unstable-kube")]
pub use kube;

pub use act::delete::Deletion;
pub use act::deploy::{Deployed, Proposal};
pub use act::restore::Restore;
pub use act::restore_rows::{
    BackupComparison, LeftOutRows, RestoredRows, RowRestore, RowSelection, TableComparison, TableRestore,
};
pub use act::sql::{SqlAnswer, SqlOptions, StatementResult};
pub use connect::cluster::Cluster;
pub use connect::registry::Registries;
pub use connect::release::Release;
pub use error::{Error, ErrorKind, ReleaseState};
pub use judge::change::{ApplyOptions, Change, Desired, Obstacle, Unfinished};
pub use judge::comparison::{Comparison, Difference, NotCompared};
pub use judge::problems::{Problem, ProblemKind};
pub use judge::recovery::{DiskState, Recovery};
pub use judge::status::{PodStatus, Role, Status};
pub use judge::workloads::WorkloadStatus;
pub use observe::backup_file::Source;
pub use observe::content::{Content, Table};
pub use observe::observation::{Backups, Certificate, Disk};
pub use observe::owner::Owner;
pub use observe::revision::{Revision, RevisionStatus};
pub use observe::rows::TableDifference;
pub use options::{Login, Options, Progress, StepText};

/// Fails to compile unless each operation can run in a task of its own.
#[cfg(test)]
fn _futures_are_send(cluster: &Cluster, release: &Release, restore: &Restore, recovery: &Recovery) {
    fn check(_: impl Send) {}
    let file = std::path::Path::new("");
    check((Cluster::connect(Options::default()), cluster.release(None), release.status(), release.compare_rows()));
    check((release.back_up(file), release.run_backup_job(|_| {}), release.scheduled_copies()));
    check((release.prepare_restore(Source::File(file)), release.restore(restore, file)));
    check((release.prepare_recovery(None), release.prepare_rebuild(""), release.recover(recovery, file)));
    check((release.save_scheduled_copy(None, file), release.run_sql(""), release.run_script("")));
    check(Registries::default().load_for(&rqchart::values::merge(&[])));
    check((release.prepare_node_loss(&[]), release.prepare_move(""), release.back_up_newest(file)));
}

#[cfg(test)]
fn _rows_are_send(release: &Release, source: Source<'_>, selection: &RowSelection, restore: &RowRestore) {
    fn check(_: impl Send) {}
    check((release.compare_backup(source), release.prepare_row_restore(source, selection)));
    check(release.restore_rows(restore));
}

#[cfg(test)]
fn _changes_are_send(
    cluster: &Cluster,
    change: (&Desired, &Change, &Unfinished, &Deletion),
    trial: (&rqchart::Renderer, &internal::Trial),
) {
    fn check(_: impl Send) {}
    let options = &ApplyOptions::default();
    check(cluster.download_first_copy(change.0, None));
    check(cluster.deploy(change.0, options));
    check(cluster.check_backup_stores(change.0, Some(change.1)));
    check((cluster.prepare_apply(change.0, options), cluster.apply(change.1), cluster.finish(change.2, options)));
    check((
        cluster.unfinished(change.0),
        cluster.earlier_state("", None),
        cluster.prepare_delete("", false),
        cluster.delete(change.3),
    ));
    check((
        cluster.prepare_trial(trial.0, &serde_json::Value::Null),
        cluster.run_trial(trial.1, |_| {}),
        cluster.end_trial(trial.1),
    ));
}
