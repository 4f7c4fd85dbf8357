//! Items that only the other crates of this workspace use. They can change in any release.

use crate::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER};

pub use crate::capacity::volume::{
    GROWTH, Operation, REPAIR_COPIES, RaftLog, largest_load, largest_transaction, parts as volume_parts,
    size_with as volume_size_with,
};
pub use crate::diagnostic::hide::hide_texts;
pub use crate::plan::model::field::{ChangedField, ClaimField, PodField};
pub use crate::plan::model::identity::GroupKind;
pub use crate::plan::model::role::ObjectRole;
pub use crate::plan::order::application::{ApplicationSteps, PlannedHook, PlannedHooks};
pub use crate::plan::order::handover::Handover;
pub use crate::plan::shell::planned_sets::PlannedSet;
pub use crate::plan::shell::script::script_for_sets;
pub use crate::plan::stored::{Storable, StoredAction, StoredRef};
pub use crate::schedule::{DAY, longest_gap};
pub use crate::schema::chart_key::{CHART_KEY, remove_chart_key, with_chart_key};
pub use crate::schema::custom::{CUSTOM, CustomSchema};
pub use crate::topology::access::{helper_mount, is_harmful_without_password, password_key};
pub use crate::topology::alerts::{CAPACITY_ALERT, CERTIFICATE_ALERT};
pub use crate::topology::arguments::{flag_value, split_flag};
pub use crate::topology::limits::{LARGE_STACKS, is_on_volume};
pub use crate::topology::probes::MIN_SCRIPT_TIMEOUT;

/// The users that pods log in as.
pub const POD_USERS: [&str; 3] = [PROBE_USER, MEMBER_USER, BACKUP_USER];

/// `lint` warns if the volumes hold this many times the database that backups allow. The page raises their settings then.
pub const BACKUP_TOLERANCE: u64 = 2;
