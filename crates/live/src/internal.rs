//! Items that only the CLI and the tests of this workspace use. They can change in any release.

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
