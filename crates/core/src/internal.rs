//! Items that only the other crates of this workspace use. They can change in any release.

use crate::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER};

pub use crate::topology::arguments::{flag_value, split_flag};
pub use crate::topology::probes::MIN_SCRIPT_TIMEOUT;

/// The users that pods log in as.
pub const POD_USERS: [&str; 3] = [PROBE_USER, MEMBER_USER, BACKUP_USER];
