//! The version of rqlite that a new release gets.

use rqchart_core::internal::rqlited::Version;

use super::loss::{Harm, Loss};

/// Older versions lack what the steps of a move need.
const OLDEST_MAJOR: u32 = 8;

pub(super) fn default() -> Version {
    Version::from_tag(&crate::Chart::embedded().info().app_version).expect("the chart names a version of rqlite")
}

/// Whether a new release keeps the tag of an old image. It doesn't if the default is newer, and certainly exists.
pub(super) fn keeps_tag(repository: &str, tag: Option<&str>) -> bool {
    let is_official = repository.trim_start_matches("docker.io/") == "rqlite/rqlite";
    !is_official || tag.is_some_and(|tag| Version::from_tag(tag).is_none_or(|version| version > default()))
}

/// Describes the change from an old tag to the default version. `None` if that is the same version.
pub(super) fn change(subject: String, tag: Option<&str>) -> Option<Loss> {
    let new = default();
    let (harm, meaning) = match tag.and_then(Version::from_tag) {
        Some(old) if old == new => return None,
        Some(old) if old.major == new.major => (Harm::Little, format!("the new release runs rqlite {new}")),
        Some(old) => {
            let limit = if old.major < OLDEST_MAJOR {
                ". The steps of a move need rqlite 8 or later in the old one"
            } else {
                ""
            };
            let jump =
                format!("the new release runs rqlite {new}, a jump from major version {} to {}", old.major, new.major);
            (Harm::Data, format!("{jump}. Test your clients with it{limit}"))
        }
        None => (
            Harm::Data,
            format!("the old version isn't known. The new release runs rqlite {new}: test your clients with it"),
        ),
    };
    Some(Loss::new(harm, subject, meaning))
}
