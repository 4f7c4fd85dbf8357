//! Rules about versions of rqlite. docs/changes.md has the table.

use super::upgrade;
use crate::manual::MANUAL;
use crate::plan::draft::{Draft, Method};
use crate::plan::model::consequence::ConsequenceKind;
use crate::rqlited::{Version, tag_without_prefix};

/// The last version 9. Version 10 can read its databases.
pub const LAST_OF_9: Version = Version { major: 9, minor: 4, patch: 5 };
/// The first version 10 that reads every database of version 9: 10.0.0 and 10.0.1 could refuse one (rqlite#2647).
const FIRST_OF_10: Version = Version { major: 10, minor: 0, patch: 2 };
/// The oldest major version whose nodes join like those of later ones.
const OLDEST: u32 = 8;
/// The newest major version that these rules know.
const NEWEST: u32 = 10;

/// How to get from one version to another.
#[derive(Debug, PartialEq, Eq)]
enum Upgrade {
    /// To a newer version with the same major version, in place.
    Minor,
    /// To the next major version, in place.
    Major,
    /// To an older version that can read the data, in place.
    Downgrade,
    /// In place, but to this version first.
    Through(Version),
    /// Only with a new cluster; the text says why.
    NotInPlace(ConsequenceKind, &'static str),
}

impl Upgrade {
    fn between(from: Version, to: Version) -> Self {
        let known = OLDEST..=NEWEST;
        match (from.major, to.major) {
            (old, new) if old < OLDEST || new < OLDEST => {
                Self::NotInPlace(ConsequenceKind::UnsupportedVersion, "nodes older than version 8 join differently")
            }
            (old, new) if old != new && !(known.contains(&old) && known.contains(&new)) => {
                Self::NotInPlace(ConsequenceKind::UnsupportedVersion, "no upgrade in place is known between them")
            }
            (8 | 9, 10) if to < FIRST_OF_10 => Self::NotInPlace(
                ConsequenceKind::UnsupportedVersion,
                "10.0.0 and 10.0.1 may refuse a database of version 9. Use 10.0.2 or later",
            ),
            (8, 10) => Self::Through(LAST_OF_9),
            (9, 10) if from < LAST_OF_9 => Self::Through(LAST_OF_9),
            (old, new) if old < new => Self::Major,
            (10, 8 | 9) => {
                Self::NotInPlace(ConsequenceKind::DowngradeImpossible, "version 9 can't read the data of version 10")
            }
            _ if to < from => Self::Downgrade,
            _ => Self::Minor,
        }
    }
}

pub(super) fn versions(draft: &mut Draft<'_>) {
    let Some((old, new)) = draft.voters() else { return };
    if old.has_same_image(new) || draft.makes_new_cluster() && !old.is_same(new) {
        return; // the versions of two clusters don't matter to each other
    }
    let Some((from, to)) = old.version.zip(new.version) else {
        let message = format!(
            "the image changes from {} to {}. Find out their versions of rqlite, and look them up in {MANUAL}/changes.md#upgrade-rqlite",
            old.image, new.image
        );
        draft.add_for_set(ConsequenceKind::UnknownVersion, old, message);
        return draft.back_up(old);
    };
    if let Some(tag) = tag_without_prefix(&new.image) {
        let message =
            format!("rqlite publishes no image {}, so the first new pod can't start. Use the tag {tag}", new.image);
        draft.add_for_set(ConsequenceKind::UnknownVersion, old, message);
    }
    if from == to {
        return; // the same version from another registry or build
    }
    let change = format!("from rqlite {from} to {to}");
    match Upgrade::between(from, to) {
        Upgrade::Minor => draft.add_for_set(ConsequenceKind::VersionChange, old, change),
        Upgrade::Major => {
            let message = format!(
                "{change}. Until all pods are upgraded, a pod that loses its disk or is unreachable for longer than \
                 membership.grace can't join again"
            );
            draft.add_for_set(ConsequenceKind::MajorUpgrade, old, message);
            draft.back_up(old);
        }
        Upgrade::Downgrade => {
            let message =
                format!("{change}. With settings that only the newer version has, every pod crashes at its start");
            draft.add_for_set(ConsequenceKind::Downgrade, old, message);
            draft.back_up(old);
        }
        Upgrade::Through(version) => {
            let message = format!("{change} skips {version}, the last version that is known to be upgradable to it");
            draft.add_for_set(ConsequenceKind::UpgradeSkips, old, message);
            draft.back_up(old);
            upgrade::through(draft, version);
        }
        Upgrade::NotInPlace(kind, why) => {
            draft.add_for_set(kind, old, format!("{change}: {why}"));
            draft.require(Method::NewCluster);
        }
    }
    if (OLDEST..NEWEST).contains(&from.major) && to.major == NEWEST && to >= FIRST_OF_10 {
        let message = "version 9 can't read the data of version 10. The only way back is a new release with the backup, without the \
             rows written since";
        draft.add_for_set(ConsequenceKind::NoWayBack, old, message.to_owned());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn upgrades_are_those_of_the_documentation() {
        use ConsequenceKind::{DowngradeImpossible, UnsupportedVersion};
        for (from, to, expected) in [
            ("10.2.6", "10.2.7", Upgrade::Minor),
            ("10.2.7", "10.2.6", Upgrade::Downgrade),
            ("8.43.4", "9.0.0", Upgrade::Major),
            ("9.4.5", "8.43.4", Upgrade::Downgrade),
            ("9.4.5", "10.0.2", Upgrade::Major),
            ("9", "10", Upgrade::Major),
            ("9.4.5", "10.0.1", Upgrade::NotInPlace(UnsupportedVersion, "")),
            ("8.43.4", "10.0.0", Upgrade::NotInPlace(UnsupportedVersion, "")),
            ("9.3.21", "10.2.7", Upgrade::Through(LAST_OF_9)),
            ("8.43.4", "10.2.7", Upgrade::Through(LAST_OF_9)),
            ("10.2.7", "9.4.5", Upgrade::NotInPlace(DowngradeImpossible, "")),
            ("10.2.7", "8.43.4", Upgrade::NotInPlace(DowngradeImpossible, "")),
            ("7.21.4", "8.0.0", Upgrade::NotInPlace(UnsupportedVersion, "")),
            ("7.21.4", "7.21.5", Upgrade::NotInPlace(UnsupportedVersion, "")),
            ("10.2.7", "11.0.0", Upgrade::NotInPlace(UnsupportedVersion, "")),
        ] {
            let found = match Upgrade::between(Version::from_tag(from).unwrap(), Version::from_tag(to).unwrap()) {
                Upgrade::NotInPlace(kind, _) => Upgrade::NotInPlace(kind, ""),
                other => other,
            };
            assert_eq!(found, expected, "{from} → {to}");
        }
    }
}
