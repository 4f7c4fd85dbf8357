//! Installs, changes and tests an rqlite cluster on Kubernetes, sees its state, and backs up, restores and recovers its data.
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
//! Each request is an event of [`tracing`](https://docs.rs/tracing) at the level `DEBUG`, with the target `rqchart_live::request_log`. It has no
//! query, header or body.
//!
//! A module uses only those in the lines below its own:
//!
//! 1. `trial` tests values with a throwaway release.
//! 2. `apply` runs the steps of a plan; `delete` removes a release; `list` sums up all releases; `users` edits their Secret.
//! 3. `inventory` and `owner` read its objects; `revision` keeps its history, of which `status` reads the newest.
//! 4. `cluster` finds releases.
//! 5. `restore` and `recover` change data; `shell` lets a person do that.
//! 6. `status`, `rows`, `backup` and `scheduled` only read it; `pods` reads logs.
//! 7. `outage` tells why a cluster has no leader, and `placement` where its pods can run; `volume` reads the files of a broken pod.
//! 8. `release` and `observe` ask Kubernetes and all pods, and return an `observation`.
//! 9. `lock` keeps other runs out.
//! 10. `kubernetes` and `rqlite` send requests; `content` reads SQLite files; `waiting` repeats what may succeed later;
//!     `scheduling` has the rules of Kubernetes' scheduler, and `templates` those of its StatefulSet controller.
//! 11. `connection` reads the kubeconfig, and renews credentials; `pem` reads certificates, `json` lists, and `refusal`
//!     the errors of the API server; `request_log` logs requests.
//!
//! Decisions are pure functions of an observation: `outage`, `placement`, `status/problems`, `recover/decide` and `apply/quorum`.

#![warn(missing_debug_implementations)]

mod apply;
mod backup;
mod cluster;
mod connection;
mod content;
mod delete;
mod error;
mod init_sql;
mod inventory;
mod json;
mod kubernetes;
mod left_claims;
mod list;
mod lock;
mod observation;
mod observe;
mod options;
mod outage;
mod owner;
mod pause;
mod pem;
mod placement;
mod pods;
mod recover;
mod refusal;
mod release;
mod request_log;
mod restore;
mod revision;
mod rows;
mod rqlite;
mod scheduled;
mod scheduling;
mod shell;
mod sql;
mod status;
mod templates;
mod trial;
mod users;
mod volume;
mod waiting;

#[doc(no_inline)]
pub use k8s_openapi::jiff::Timestamp;

#[cfg(feature = "unstable-kube")]
pub use kube;

pub use apply::{ApplyOptions, Change, CurrentValues, Desired, Obstacle, StoreCheck, Unfinished};
pub use backup::NewestCopy;
pub use cluster::Cluster;
pub use content::{Content, Table};
pub use delete::Deletion;
pub use error::{Error, ErrorKind};
pub use list::ReleaseSummary;
pub use observation::{Backups, Certificate, Disk};
pub use options::{Login, Options, Progress};
pub use owner::Owner;
pub use pods::{LogLine, LogOptions, Logs};
pub use recover::{DiskState, Recovery};
pub use release::Release;
pub use restore::{FirstCopy, Restore, Source};
pub use revision::{Revision, RevisionStatus};
pub use rows::{Comparison, Difference, NotCompared, TableDifference};
pub use scheduled::ScheduledCopy;
pub use shell::Shell;
pub use sql::{PipedInput, SqlAnswer, StatementResult};
pub use status::{PodStatus, Problem, ProblemKind, Role, Status};
pub use trial::{CaseResult, Outcome, Trial};
pub use users::{UserEdit, UsersChange};

/// Fails to compile unless each operation can run in a task of its own.
#[cfg(test)]
fn _futures_are_send(cluster: &Cluster, release: &Release, restore: &Restore, recovery: &Recovery) {
    fn check(_: impl Send) {}
    let file = std::path::Path::new("");
    check((Cluster::connect(Options::default()), cluster.release(None), release.status(), release.compare_rows()));
    check((release.back_up(file), release.run_backup_job(|_| {}), release.scheduled_copies(), release.prepare_shell()));
    check((release.prepare_restore(Source::File(file)), release.restore(restore, file)));
    check((release.prepare_recovery(None), release.prepare_rebuild(""), release.recover(recovery, file)));
    check((release.run_sql(""), release.run_script("")));
    check((release.prepare_node_loss(&[]), release.prepare_move(""), release.back_up_newest(file)));
}

#[cfg(test)]
fn _changes_are_send(
    cluster: &Cluster,
    change: (&Desired, &Change, &Unfinished, &Deletion),
    trial: (&rqchart::Renderer, &Trial),
) {
    fn check(_: impl Send) {}
    let options = &ApplyOptions::default();
    check(async { cluster.install_from_copy(change.1, cluster.download_first_copy(change.0, None).await?).await });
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
