//! Items that only the other crates of this workspace use. They can change in any release.
//!
//! A module with the name of one of the crate's modules has all its items, also the public ones.

pub use crate::capacity::volume::{
    BACKUP_TOLERANCE, GROWTH, Operation, REPAIR_COPIES, RaftLog, largest_load, largest_transaction,
    parts as volume_parts, size_with as volume_size_with,
};
pub use crate::diagnostic::hide::hide_texts;
pub use crate::entrance::is_entrance;
pub use crate::html::escape_html;
pub use crate::plan::model::field::{ChangedField, ClaimField, PodField};
pub use crate::plan::model::identity::GroupKind;
pub use crate::plan::model::role::ObjectRole;
pub use crate::plan::order::application::{ApplicationSteps, PlannedHook, PlannedHooks};
pub use crate::plan::order::handover::Handover;
pub use crate::plan::shell::planned_sets::PlannedSet;
pub use crate::plan::shell::script::script_for_sets;
pub use crate::plan::stored::{StoredAction, StoredRef};
pub use crate::schedule::{DAY, longest_gap};
pub use crate::schema::chart_key::{CHART_KEY, remove_chart_key, with_chart_key};
pub use crate::schema::custom::{CUSTOM, CustomSchema, complete as add_schema_defaults};
pub use crate::storable::Storable;
pub use crate::stored_as;
pub use crate::topology::access::{
    POD_USERS, helper_mount, is_harmful_without_password, names_harmful_permission, password_key,
};
pub use crate::topology::arguments::{flag_value, split_flag};
pub use crate::topology::generated::{Generated, NODE_SERVER_NAME};
pub use crate::topology::limits::{LARGE_STACKS, is_on_volume};
pub use crate::topology::probes::needed_timeout;
pub use crate::url::{UrlParts, after_schemes, passwords as url_passwords, split_scheme};

/// Exports private modules. After the `;` come public ones, with the items of their own `internal`.
macro_rules! modules {
    ($($private:ident),*; $($public:ident),*) => {
        $(pub mod $private { pub use crate::$private::*; })*
        $(pub mod $public { pub use crate::$public::{internal::*, *}; })*
    };
}

modules! {
    features, ids, kinds, manual, metrics, opt_outs, quorum, rclone, rqlited, search, sql;
    capacity, diagnostic, plan, rules, schema, simulate, topology
}
