//! A program written against the first version of this library, commit c343ead.
//!
//! It compiles with every later version. Add to it, but never change what is here. Functions whose names begin with `_` would
//! need a cluster, so they are only compiled.

#![expect(deprecated)]

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rqchart::{Manifest, Manifests, Renderer, Target};
use rqchart_core::plan;
use rqchart_live::{
    ApplyOptions, Backups, CaseResult, Certificate, Change, Cluster, Comparison, Content, Deletion, Desired,
    Difference, Disk, DiskState, Error, ErrorKind, Login, NotCompared, Obstacle, Options, Outcome, Owner, PodStatus,
    Problem, ProblemKind, Progress, Recovery, Release, Restore, Revision, RevisionStatus, Role, ScheduledCopy, Shell,
    Source, Status, Table, TableDifference, Timestamp, Trial, Unfinished,
};
use serde_json::{Value, json};

/// Fails to compile unless each struct has these public fields.
macro_rules! fields {
    ($($name:ident { $($field:ident: $type:ty),+ })+) => {
        $($(const _: fn(&$name) -> &$type = |value| &value.$field;)+)+
    };
}

fields! {
    ApplyOptions { allow: Vec<String>, create_namespace: bool, backup_folder: PathBuf, confirm: fn(&str) -> bool }
    Backups {
        uploads: bool, last_upload: Option<Timestamp>, cron_job: Option<String>, last_copy: Option<Timestamp>,
        has_failed: bool, is_suspended: bool
    }
    CaseResult { name: &'static str, time: Duration, outcome: Outcome }
    Certificate { expires: Timestamp, secret: String, key: String }
    Change { plan: plan::Plan, owner: Option<Owner>, obstacles: Vec<Obstacle>, warnings: Vec<String> }
    Comparison { equal: Vec<String>, different: Vec<Difference>, not_compared: Vec<NotCompared> }
    Content { bytes: u64, tables: BTreeMap<String, Table> }
    Deletion { deleted: Vec<String>, kept: Vec<String> }
    Difference { pod: String, tables: Vec<TableDifference>, repair: Option<String> }
    Disk { total_bytes: u64, free_bytes: u64 }
    DiskState { pod: String, answers: bool, last_entry: Option<(u64, u64)>, database_bytes: u64 }
    NotCompared { pod: String, reason: String }
    Obstacle { id: &'static str, message: String, can_be_allowed: bool }
    Options {
        kubeconfig: Option<PathBuf>, context: Option<String>, namespace: Option<String>, login: Option<Login>,
        timeout: Duration, progress: fn(Progress<'_>)
    }
    PodStatus {
        name: String, role: Role, is_ready: bool, lag: Option<u64>, version: Option<String>, disk: Option<Disk>,
        restarts: u64, node: Option<String>, zone: Option<String>
    }
    Problem { id: ProblemKind, is_error: bool, message: String, next: String }
    Recovery { disks: Vec<DiskState>, summary: String, risks: Vec<String> }
    Restore { name: String, content: Content, replaced_bytes: u64, scales_in: bool }
    Revision {
        number: u32, time: Timestamp, status: RevisionStatus, description: String, failure: Option<String>, values: Value
    }
    ScheduledCopy { name: String, bytes: u64 }
    Status {
        release: String, namespace: String, time: Timestamp, is_healthy: bool, leader: Option<String>,
        voters: Option<usize>, may_fail: Option<usize>, database_bytes: Option<u64>, pods: Vec<PodStatus>,
        backups: Option<Backups>, certificates: Vec<Certificate>, problems: Vec<Problem>
    }
    Table { rows: u64 }
    TableDifference { name: String, rows: Option<u64>, expected_rows: Option<u64> }
    Trial { release: String, left_out: Vec<String> }
    Unfinished { revision: u32, steps: Vec<String>, is_desired: bool }
}

async fn _change(manifests: &Manifests, renderer: &Renderer) -> Result<(), Error> {
    let (cluster, options) = (Cluster::connect(Options::default()).await?, ApplyOptions::default());
    let _: (&str, Target) = (cluster.namespace(), cluster.target("a").await?);
    let desired = Desired::new("a", manifests, Value::Null).with_source(plan::Source::Unknown);
    let _: (&str, &[Manifest]) = (desired.release(), desired.objects());
    if let Some(unfinished) = cluster.unfinished(&desired).await? {
        let _: Revision = cluster.finish(&unfinished, &options).await?;
    }
    let change: Change = cluster.prepare_apply(&desired, &options).await?;
    let _: Vec<Manifest> = cluster.apply(&change).await?.objects();
    let _: (Vec<Revision>, Desired) = (cluster.history("a").await?, cluster.earlier_state("a", Some(1_u32)).await?);
    let trial: Trial = cluster.prepare_trial(renderer, &Value::Null).await?;
    let _: Vec<CaseResult> = cluster.run_trial(&trial, |_: &CaseResult| {}).await;
    cluster.end_trial(&trial).await?;
    cluster.delete(&cluster.prepare_delete("a", false).await?).await
}

async fn _operate(cluster: &Cluster, file: &Path) -> Result<(), Error> {
    let _: Vec<Release> = cluster.releases().await?;
    let release = cluster.release(Some("a")).await?;
    let _: (&str, &str, PathBuf) = (release.name(), release.namespace(), release.name_for_saved(file, "copy"));
    let _: (Status, Comparison) = (release.status().await?, release.compare_rows().await?);
    let _: u64 = release.back_up(file).await?.rows();
    release.run_backup_job(|_: &str| {}).await?;
    let _: Vec<ScheduledCopy> = release.scheduled_copies().await?;
    for source in [Source::File(file), Source::Scheduled("name"), Source::LatestScheduled] {
        let _: Content = release.restore(&release.prepare_restore(source).await?, file).await?;
    }
    for recovery in [release.prepare_recovery(Some("a-0")).await?, release.prepare_rebuild("a-0").await?] {
        let _: Comparison = release.recover(&recovery, file).await?;
    }
    let shell: Shell<'_> = release.prepare_shell().await?;
    shell.run(b"".as_slice(), Vec::<u8>::new(), Some((80_u16, 24_u16))).await
}

fn _variants(error: &Error, owner: &Owner, outcome: &Outcome, progress: Progress<'_>) -> bool {
    use ErrorKind::{Conflict, Failed, Forbidden, NoAnswer, Refused};
    matches!(error.kind(), Forbidden | Conflict | Refused | NoAnswer | Failed)
        && matches!(owner, Owner::Helm | Owner::ArgoCd(None) | Owner::Flux { kind: "Kustomization", .. })
        && matches!(outcome, Outcome::Passed | Outcome::Failed(_) | Outcome::Skipped(_))
        && matches!(progress, Progress::Step("") | Progress::Waiting("") | Progress::Copied { bytes: 0, total: 0, .. })
}

const _: fn(&str, &str) -> Login = Login::new;
const _: fn(Disk) -> u64 = Disk::used_percent;

#[test]
fn ids_keep_their_names() {
    assert!(Obstacle::allowable().count() > 0);
    assert_eq!(
        json!([Role::Leader, Role::Voter, Role::Reader, Role::Empty, Role::Removed, Role::Down]),
        json!(["leader", "voter", "reader", "empty", "removed", "down"])
    );
    assert_eq!(
        json!([
            RevisionStatus::Unfinished,
            RevisionStatus::Succeeded,
            RevisionStatus::Reverted,
            RevisionStatus::Failed
        ]),
        json!(["unfinished", "succeeded", "reverted", "failed"])
    );
    for (kind, id) in [
        (ProblemKind::Stopped, "stopped"),
        (ProblemKind::NoLeader, "no-leader"),
        (ProblemKind::QuorumLost, "quorum-lost"),
        (ProblemKind::ScaledInTooFast, "scaled-in-too-fast"),
        (ProblemKind::DisksLost, "disks-lost"),
        (ProblemKind::VolumesMoved, "volumes-moved"),
        (ProblemKind::TwoClusters, "two-clusters"),
        (ProblemKind::PodPending, "pod-pending"),
        (ProblemKind::PodFailing, "pod-failing"),
        (ProblemKind::PodNotReady, "pod-not-ready"),
        (ProblemKind::MemberWithoutPod, "member-without-pod"),
        (ProblemKind::UpdateStopped, "update-stopped"),
        (ProblemKind::DiskNearlyFull, "disk-nearly-full"),
        (ProblemKind::CertificateExpired, "certificate-expired"),
        (ProblemKind::UnfinishedRestore, "unfinished-restore"),
        (ProblemKind::UnfinishedRecovery, "unfinished-recovery"),
        (ProblemKind::UpdateHeld, "update-held"),
        (ProblemKind::Lagging, "lagging"),
        (ProblemKind::ClaimsTooSmall, "claims-too-small"),
        (ProblemKind::OneNode, "one-node"),
        (ProblemKind::KnownBugs, "known-bugs"),
        (ProblemKind::BackupFailed, "backup-failed"),
        (ProblemKind::BackupSuspended, "backup-suspended"),
        (ProblemKind::CertificateExpires, "certificate-expires"),
        (ProblemKind::NotChecked, "not-checked"),
    ] {
        assert_eq!(json!(kind), id);
    }
}

/// What commit 2432175 has added.
mod since_2432175 {
    use rqchart_live::{CurrentValues, FirstCopy, NewestCopy, SqlAnswer, StatementResult};

    use super::{Change, Cluster, Content, Desired, Error, Path, Recovery, Release, Revision, Value};

    fields! {
        CurrentValues { values: Value, origin: String }
        FirstCopy { name: String, content: Content }
        NewestCopy { pod: String, content: Content, gaps: Vec<String> }
        SqlAnswer { results: Vec<StatementResult>, error: Option<String> }
        StatementResult { columns: Vec<String>, rows: Vec<Vec<Value>>, rows_affected: Option<u64> }
    }

    async fn _operations(cluster: &Cluster, release: &Release, new: (&Desired, &Change)) -> Result<Revision, Error> {
        let _: CurrentValues = cluster.current_values("rqdb").await?;
        let _: SqlAnswer = release.run_sql("SELECT 1").await?;
        let _: NewestCopy = release.back_up_newest(Path::new("copy.sqlite")).await?;
        let _: Recovery = release.prepare_node_loss(&["node".to_owned()]).await?;
        let _: Recovery = release.prepare_move("rqdb-0").await?;
        cluster.install_from_copy(new.1, cluster.download_first_copy(new.0, None).await?).await
    }
}

/// What commit 1810a04 has added.
mod since_1810a04 {
    use rqchart_live::{LogLine, LogOptions, Logs, ReleaseSummary, SqlAnswer, StoreCheck, UserEdit, UsersChange};

    use super::{Change, Cluster, Desired, Duration, Error, Release, RevisionStatus, Timestamp};

    fields! {
        LogLine { time: Timestamp, source: String, text: String }
        LogOptions { tail: Option<u32>, since: Option<Duration>, previous: bool }
        Logs { lines: Vec<LogLine>, errors: Vec<Error> }
        ReleaseSummary {
            name: String, namespace: String, revision: Option<u32>, updated: Option<Timestamp>,
            status: Option<RevisionStatus>, ready_replicas: u64, replicas: u64, image: Option<String>,
            managed_by: Option<String>
        }
        StoreCheck { has_failed: bool, message: String }
        UsersChange { secret: String, changes: Vec<String>, client_keys: Vec<String>, restart: Option<String> }
    }

    async fn _cluster(cluster: &Cluster, desired: &Desired, change: &Change) -> Result<(), Error> {
        let _: Vec<StoreCheck> = cluster.check_backup_stores(desired, Some(change)).await;
        let _: Vec<ReleaseSummary> = cluster.list(true).await?;
        let _: bool = cluster.has_release("rqdb").await?;
        let _: Vec<String> = cluster.locked_releases();
        cluster.unlock("rqdb").await
    }

    async fn _release(release: &Release, edits: &[UserEdit]) -> Result<(), Error> {
        let _: SqlAnswer = release.run_script("SELECT 1").await?;
        let _: Vec<(String, Option<String>)> = release.pod_states().await?;
        let _: Logs = release.logs(&LogOptions::default()).await?;
        release.change_users(&release.prepare_users(edits).await?).await
    }
}

/// What commit f7bfeea has added.
mod since_f7bfeea {
    use super::{Cluster, Content, Error, Release, ScheduledCopy, Status, TableDifference};

    fields! {
        ScheduledCopy { is_held: bool }
        Status { max_database_bytes: Option<u64>, raft_log_bytes: Option<u64>, time_in_schema: Option<String> }
        TableDifference { cause: Option<String> }
    }

    async fn _cluster(cluster: &Cluster, release: &Release, content: &Content) -> Result<(), Error> {
        let _: Vec<Status> = cluster.remains(true).await?;
        let _: Vec<String> = content.warnings();
        release.let_backup_go("rqdb-20260102T020000Z.sqlite").await
    }
}
