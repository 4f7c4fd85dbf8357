//! Items that only the CLI and the tests of this workspace use. They can change in any release.

#![allow(clippy::needless_arbitrary_self_type, reason = "`expose` passes `self` on like any other argument")]

use std::path::{Path, PathBuf};

use rqchart::internal::chart::OciReference;
use rqchart::internal::generated_secrets::GeneratedSecret;
use rqchart::values::Layer;
use rqchart::{Manifest, Rendered, Renderer};
use rqchart_core::internal::features::Line;
use rqchart_core::internal::plan::KubeContext;
use rqchart_core::plan::Source;
use serde_json::Value;

use crate::error::Result;
use crate::{
    ApplyOptions, Change, Cluster, Comparison, Desired, Obstacle, Problem, Recovery, Registries, Release, Restore,
    Revision, Status, Unfinished,
};

pub use crate::act::apply::{CurrentValues, StoreCheck};
pub use crate::act::backup::{NewestCopy, SavedCopy};
pub use crate::act::generate::generate_secret;
pub use crate::act::restore_rows::{RowFiles, send_rows};
pub use crate::act::sql::{
    PipedInput, PodEndpoint, PodTask, SqlConsole, SqlEndpoint, SqlInput, SqlPlan, SqlScreen, SqlSession,
};
pub use crate::act::test_release::{CaseOutcome, CaseResult, Trial};
pub use crate::act::users::{UserEdit, UsersChange};
pub use crate::connect::registry::PulledChart;
pub use crate::observe::backup_file::FirstCopy;
pub use crate::observe::list::ReleaseSummary;
pub use crate::observe::logs::{LogLine, LogOptions, Logs};
pub use crate::observe::revision::Presets;
pub use crate::observe::revision::versions::{Readiness, VersionRecord};
pub use crate::observe::scheduled::ScheduledCopy;

/// The ids of the preflight checks. Some consequences of a plan are obstacles, too.
pub const PREFLIGHT_CHECKS: &[&str] = crate::judge::change::ids::ALL;

/// The id of the refusal to install a database without a password.
pub const NO_PASSWORD: &str = crate::judge::change::ids::NO_PASSWORD;

/// The id of the CLI's refusal to drop stored values.
pub const DROPPED_VALUES: &str = crate::judge::change::ids::DROPPED_VALUES;

/// Returns whether a problem says that the application's workloads couldn't be read.
pub fn hides_workloads(problem: &Problem) -> bool {
    problem.hides_workloads
}

/// Defines a trait that lets other crates call some `pub(crate)` methods of a type. Those methods have the documentation.
macro_rules! expose {
    (
        $trait:ident for $type:ident:
        $(fn $name:ident($($argument:ident: $argument_type:ty),*) $(-> $result:ty)?;)*
        $(async fn $async_name:ident($($async_argument:ident: $async_type:ty),*) -> $output:ty;)*
    ) => {
        #[allow(clippy::missing_errors_doc, clippy::return_self_not_must_use)]
        pub trait $trait: Sized {
            $(fn $name($($argument: $argument_type),*) $(-> $result)?;)*
            $(fn $async_name($($async_argument: $async_type),*) -> impl Future<Output = $output>;)*
        }

        impl $trait for $type {
            $(fn $name($($argument: $argument_type),*) $(-> $result)? {
                Self::$name($($argument),*)
            })*
            $(fn $async_name($($async_argument: $async_type),*) -> impl Future<Output = $output> {
                Self::$async_name($($async_argument),*)
            })*
        }
    };
}

expose! {
    ClusterExt for Cluster:
    fn context(self: &Self) -> Option<&str>;
    fn printed_context(self: &Self) -> KubeContext;
    fn server(self: &Self) -> Option<String>;
    fn locked_releases(self: &Self) -> Vec<String>;
    fn without_stage(self: &Self) -> Self;
    async fn read_ahead_for(self: &Self, release: &str) -> Self;
    async fn unlock(self: &Self, release: &str) -> Result<()>;
    async fn delete_temporary_objects(self: &Self) -> Result<()>;
    async fn list(self: &Self, all_namespaces: bool) -> Result<Vec<ReleaseSummary>>;
    async fn has_release(self: &Self, release: &str) -> Result<bool>;
    async fn query_user(self: &Self, objects: &[Manifest]) -> Option<String>;
    async fn remains(self: &Self, all_namespaces: bool) -> Result<Vec<Status>>;
    async fn current_values(self: &Self, release: &str) -> Result<CurrentValues>;
    async fn current_application(self: &Self, release: &str) -> Result<CurrentValues>;
    async fn unfinished(self: &Self, desired: &Desired) -> Result<Option<Unfinished>>;
    async fn end_interrupted_wait(self: &Self, release: &str) -> Result<Option<String>>;
    async fn check_backup_stores(self: &Self, desired: &Desired, change: Option<&Change>) -> Vec<StoreCheck>;
    async fn download_first_copy(self: &Self, desired: &Desired, copy: Option<&str>) -> Result<FirstCopy>;
    async fn prepare_trial(self: &Self, renderer: &Renderer, values: &Value) -> Result<Trial>;
    async fn run_trial(self: &Self, trial: &Trial, report: impl Fn(&CaseResult)) -> Vec<CaseResult>;
    async fn end_trial(self: &Self, trial: &Trial) -> Result<()>;
}

expose! {
    ReleaseExt for Release:
    fn name_for_saved(self: &Self, folder: &Path, subject: &str) -> PathBuf;
    async fn pod_states(self: &Self) -> Result<Vec<(String, Option<String>)>>;
    async fn logs(self: &Self, options: &LogOptions) -> Result<Logs>;
    async fn scheduled_copies(self: &Self) -> Result<Vec<ScheduledCopy>>;
    async fn let_backup_go(self: &Self, name: &str) -> Result<()>;
    async fn compare_rows(self: &Self) -> Result<Comparison>;
    async fn back_up_newest(self: &Self, file: &Path) -> Result<NewestCopy>;
    async fn back_up_for_restore(self: &Self, file: &Path) -> Result<crate::Content>;
    async fn check_unchanged(self: &Self, file: &Path) -> Result<()>;
    async fn restore_if_unchanged(self: &Self, file: &Path) -> Result<()>;
    async fn run_backup_job(self: &Self, show: impl Fn(&str)) -> Result<()>;
    async fn save_scheduled_copy(self: &Self, copy: Option<&str>, file: &Path) -> Result<SavedCopy>;
    async fn prepare_start_over(self: &Self, source: crate::Source<'_>) -> Result<Restore>;
    async fn migration_command(self: &Self) -> Result<Option<String>>;
    async fn prepare_rebuild(self: &Self, pod: &str) -> Result<Recovery>;
    async fn prepare_node_loss(self: &Self, nodes: &[String]) -> Result<Recovery>;
    async fn prepare_move(self: &Self, pod: &str) -> Result<Recovery>;
    async fn prepare_users(self: &Self, edits: &[UserEdit]) -> Result<UsersChange>;
    async fn change_users(self: &Self, change: &UsersChange) -> Result<()>;
    async fn sql_endpoint(self: &Self, input: SqlInput) -> Result<PodEndpoint>;
}

expose! {
    RegistriesExt for Registries:
    fn set_plugin(self: &mut Self, is_plugin: bool);
    async fn pull(self: &Self, reference: &OciReference) -> Result<PulledChart>;
    async fn pull_without_cache(self: &Self, reference: &OciReference) -> Result<PulledChart>;
}

expose! {
    DesiredExt for Desired:
    fn from_rendered(release: &str, rendered: Rendered, renderer: &Renderer, layers: &[Layer<'_>]) -> Result<Self>;
    fn with_source(self: Self, source: Source) -> Self;
    fn with_chart_source(self: Self, source: &str) -> Self;
    fn with_presets(self: Self, presets: Presets) -> Self;
    fn features(self: &Self) -> &[Line];
}

expose! {
    ApplyOptionsExt for ApplyOptions:
    fn with_first_copy(self: Self, copy: FirstCopy) -> Self;
}

expose! {
    RevisionExt for Revision:
    fn presets(self: &Self) -> &Presets;
    fn reminders(self: &Self) -> &[String];
    fn is_first_install(history: &[Self]) -> bool;
    fn version_records(history: &[Self]) -> Vec<Option<VersionRecord>>;
}

expose! {
    StatusExt for Status:
    fn add_comparison(self: &mut Self, rows: &Comparison);
}

expose! {
    ChangeExt for Change:
    fn allowed_obstacles(self: &Self) -> &[Obstacle];
    fn new_secrets(self: &Self) -> &[GeneratedSecret];
    fn unchanged_database(self: &Self) -> Option<&Release>;
    fn describe_application(self: &Self) -> Option<String>;
    fn describe_other_tool(self: &Self) -> Option<String>;
}
