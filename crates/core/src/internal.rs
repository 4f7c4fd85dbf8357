//! Items that only the other crates of this workspace use. They can change in any release.

use crate::topology::{BACKUP_USER, MEMBER_USER, PROBE_USER};

/// The users that pods log in as.
pub const POD_USERS: [&str; 3] = [PROBE_USER, MEMBER_USER, BACKUP_USER];
