//! All code that exists only for programs written against a released version. docs/stability.md has the promise.
//!
//! Each module here is re-exported at its older path.

pub(crate) mod open_file;
pub(crate) mod rendering;

use rqchart_core::diagnostic::{Diagnostic, Finding};
use rqchart_core::topology::Topology;

use crate::values::Merged;
use crate::{Chart, Manifest};

/// Older names of modules.
pub(crate) mod modules {

    macro_rules! renamed {
    ($($old:ident, $new:path, $note:literal;)*) => {$(
        #[deprecated(note = $note)]
        #[doc(hidden)]
        pub mod $old {
            pub use $new::*;
        }
    )*};
}

    renamed! {
        layers, crate::values, "use `values`";
        manifest, crate::objects, "use `objects`";
        placed, crate::input, "use `input`";
    }
    #[cfg(feature = "package")]
    renamed! {
        package, crate::archive, "use `archive`";
    }
}

pub(crate) mod input {
    pub use super::place;
    #[expect(deprecated)]
    pub use super::rendering::render;
    pub use crate::findings::locate_all as located;
}

/// The same as [`locate`](crate::findings::locate).
pub fn place(finding: Diagnostic, merged: &Merged<'_>) -> Diagnostic {
    crate::findings::locate(finding, merged)
}

/// Superseded by [`findings`](crate::check::findings), which also returns the rules.
pub fn check(manifests: &[Manifest], topology: &Topology) -> Vec<Diagnostic> {
    diagnostics(&crate::check::findings(manifests, topology))
}

/// Returns findings for a released field.
pub(crate) fn diagnostics(findings: &[Finding]) -> Vec<Diagnostic> {
    findings.iter().map(|finding| finding.diagnostic.clone()).collect()
}

pub(crate) mod diff {
    pub use crate::diff::{DocumentChange as Fate, SettingEffect as Consequence};
}

/// Schedules of backups.
pub mod schedule {
    /// Returns the longest time between two runs, in minutes. `None` if the schedule can't be read or runs less than once a year.
    pub fn longest_gap(schedule: &str) -> Option<u32> {
        rqchart_core::internal::longest_gap(schedule)
    }
}

/// Older paths of [`parse_text`](crate::objects::parse_text) and [`is_manifests`](crate::objects::is_manifests).
pub mod stream {
    pub use crate::objects::{is_manifests, parse_text as read};
}

#[expect(deprecated)]
impl From<&rqchart_core::values::Values> for Merged<'_> {
    fn from(values: &rqchart_core::values::Values) -> Self {
        values.to_json().into()
    }
}

#[expect(deprecated)]
impl From<&rqchart_core::settings::Values> for Merged<'_> {
    fn from(values: &rqchart_core::settings::Values) -> Self {
        values.to_json().into()
    }
}

impl Chart {
    /// Returns the built-in chart without its examples and documentation. It renders the same as [`Chart::embedded`](crate::Chart::embedded).
    ///
    /// ```
    /// # use rqchart::Chart;
    /// let (whole, bare) = (Chart::embedded(), Chart::bare());
    /// assert!(whole.files().count() > bare.files().count());
    /// assert!(whole.templates().eq(bare.templates()) && whole.scripts().eq(bare.scripts()));
    /// ```
    pub fn bare() -> Self {
        Self::built_in(crate::chart::SOURCES.iter().copied())
    }
}
