//! Items that only the other crates of this workspace use. They can change in any release.
//!
//! A module with the name of one of the crate's modules has all its items, also the public ones.

use crate::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER};

pub use crate::capacity::volume::{
    GROWTH, Operation, REPAIR_COPIES, RaftLog, largest_load, largest_transaction, parts as volume_parts,
    size_with as volume_size_with,
};
pub use crate::diagnostic::hide::hide_texts;
pub use crate::html::escape_html;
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
pub use crate::topology::arguments::{flag_value, split_flag};
pub use crate::topology::limits::{LARGE_STACKS, is_on_volume};
pub use crate::topology::probes::MIN_SCRIPT_TIMEOUT;
pub use crate::url::{UrlParts, after_schemes, passwords as url_passwords, split_scheme};

/// The users that pods log in as.
pub const POD_USERS: [&str; 3] = [PROBE_USER, MEMBER_USER, BACKUP_USER];

/// `lint` warns if the volumes hold this many times the database that backups allow. The page raises their settings then.
pub const BACKUP_TOLERANCE: u64 = 2;

pub mod capacity {
    pub use crate::capacity::{internal::*, *};
}

pub mod diagnostic {
    pub use crate::diagnostic::{internal::*, *};
}

pub mod features {
    pub use crate::features::*;
}

pub mod ids {
    pub use crate::ids::*;
}

pub mod kinds {
    pub use crate::kinds::*;
}

pub mod manual {
    pub use crate::manual::*;
}

pub mod metrics {
    pub use crate::metrics::*;
}

pub mod plan {
    pub use crate::plan::{internal::*, *};
}

pub mod quorum {
    pub use crate::quorum::*;
}

pub mod rclone {
    pub use crate::rclone::*;
}

pub mod rqlited {
    pub use crate::rqlited::*;
}

pub mod rules {
    pub use crate::rules::{internal::*, *};
}

pub mod schema {
    pub use crate::schema::{internal::*, *};
}

pub mod search {
    pub use crate::search::*;
}

pub mod simulate {
    pub use crate::simulate::{internal::*, *};
}

pub mod sql {
    pub use crate::sql::*;
}

pub mod topology {
    pub use crate::topology::{internal::*, *};
}
