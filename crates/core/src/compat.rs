//! All code that exists only for programs written against a released version. docs/stability.md has the promise.
//!
//! Each module here is re-exported at its older path. Only deprecated fields must stay in their structs, in `topology`.
//!
//! Put `#[doc(hidden)]` on the re-export of a type, not on the type. rustdoc lists no auto traits of a hidden type, so
//! `cargo semver-checks` would report that it has lost `Send`.

#![expect(deprecated)]

#[macro_use]
pub(crate) mod frozen;
pub(crate) mod findings;
pub(crate) mod schema;
pub(crate) mod settings;
#[doc(hidden)]
pub mod topics;
#[doc(hidden)]
#[deprecated(note = "use `settings`")]
pub mod values;

use std::collections::BTreeMap;

use crate::release::Release;
use crate::settings::Quantity;
use crate::settings::latest::ScheduledBackup;
use crate::topology::{Metadata, Topology};

pub(crate) mod plan {
    pub use crate::plan::{ConsequenceKind as Kind, PlanVerdict as Verdict};
}

pub(crate) mod simulate {
    pub use crate::simulate::{
        Action as What, FailedCombination as Found, MAX_PODS as MOST_PODS, MAX_STEPS as MOST_STEPS,
    };
}

impl Topology {
    /// The same as [`Topology::from_values`], for the frozen types of [`crate::settings`].
    #[doc(hidden)]
    #[deprecated(note = "use `Topology::from_values`")]
    pub fn new(values: settings::Values, release: &Release) -> Self {
        Self::from_values(values.into(), release)
    }

    /// The same, for the types of [`crate::values`].
    #[doc(hidden)]
    #[deprecated(note = "use `Topology::from_values`")]
    pub fn resolve(values: crate::values::Values, release: &Release) -> Self {
        Self::new(values.into(), release)
    }
}

impl Metadata {
    #[doc(hidden)]
    pub fn of_kept(&self) -> BTreeMap<String, String> {
        self.kept_annotations()
    }

    #[doc(hidden)]
    pub fn of_helper(&self, component: &str) -> BTreeMap<String, String> {
        self.job_labels(component)
    }
}

/// Returns the defaults of the backup job that copies of released charts repeat in their `values.yaml`.
pub(crate) fn released_backup_jobs() -> [ScheduledBackup; 2] {
    ["10Gi", "50Gi"].map(|limit| {
        let mut job = ScheduledBackup::default();
        job.resources.requests.ephemeral_storage = Some(Quantity::known("64Mi"));
        job.resources.limits.ephemeral_storage = Some(Quantity::known(limit));
        job
    })
}
