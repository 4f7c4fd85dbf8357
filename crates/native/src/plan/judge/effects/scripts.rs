//! Judges the ConfigMap of the pods' scripts.

use rqchart_core::internal::topology::checksum;
use rqchart_core::plan::ConsequenceKind::{
    InitSqlIgnored, OlderScripts, Recovery, RecoveryWhileStopped, ScriptsChange,
};
use rqchart_core::settings::DnsLabel;
use serde_json::Value;

use super::{Effect, Field, harmless_if, rule};
use crate::chart::{embedded_files, released};
use crate::objects::views::{Labels, ObjectExt as _};
use crate::releases::cluster_env::ClusterEnv;
use crate::releases::rendered_release::RenderedRelease;

/// Scripts that a release has only if something runs them.
const OPTIONAL: &[&str] = &["backup.sh", "init.sh", "prune.sh", "rotate.sh", "store.sh", "upload.sh"];

/// The highest `MAX_VOTERS` that the settings allow.
const MAX_VOTERS: u32 = 31;

/// A script is known if all new scripts together are those of one version. Scripts call each other, so a mixture isn't.
pub(super) fn script(field: &Field<'_>) -> Effect {
    let Some(new) = newest_version(field.manifest.data()) else { return Effect::Unknown };
    let old = || newest_version(field.old_manifest()?.data());
    let is_outdated = |(name, text): (&String, &Value)| text.as_str().is_some_and(|it| released::is_outdated(name, it));
    if field.manifest.data().iter().any(is_outdated) && old().is_none_or(|old| old > new) {
        let message = "the pods get the scripts of an older rqchart. They lack later corrections, and such corrections can \
                       prevent a leak or the loss of rows";
        return Effect::Loss(OlderScripts, message.to_owned());
    }
    rule![ScriptsChange]
}

/// Returns the index of the newest released version that has these scripts. The built-in scripts come after all of them.
fn newest_version(files: &Labels) -> Option<usize> {
    let versions = released::versions();
    let own = embedded_files().filter_map(|(path, text)| Some((path.strip_prefix("scripts/")?, text)));
    if are_scripts(files, &own.collect::<Vec<_>>(), |text, known| text == known) {
        return Some(versions.len());
    }
    versions.iter().rposition(|version| are_scripts(files, version, |text, known| checksum([text]) == known))
}

fn are_scripts(files: &Labels, version: &[(&str, &str)], is_same: fn(&str, &str) -> bool) -> bool {
    let is_there = |(name, known): &(&str, &str)| match files.get(*name) {
        Some(text) => text.as_str().is_some_and(|text| is_same(text, known)),
        None => OPTIONAL.contains(name),
    };
    files
        .keys()
        .all(|name| ["cluster.env", "init.sql"].contains(&&**name) || version.iter().any(|(known, _)| known == name))
        && version.iter().all(is_there)
}

pub(super) fn init_sql(field: &Field<'_>) -> Effect {
    let message = "initSql only runs in a new cluster. If this one has started, its database stays as it is";
    if field.new.is_none() { Effect::Harmless } else { Effect::Loss(InitSqlIgnored, message.to_owned()) }
}

/// Each line of `cluster.env` must describe the new StatefulSets. The rules read their changes from there.
pub(super) fn cluster_env(field: &Field<'_>) -> Effect {
    let Some((old, release)) = field.old_text().and_then(ClusterEnv::parse).zip(RenderedRelease::find(field.manifest))
    else {
        return Effect::Unknown;
    };
    let new = &release.env;
    let Some(voters) = field.new_object("StatefulSet", &release.voters()) else { return Effect::Unknown };
    let members = &field.scope.new.members;
    let replicas = members.count(voters).unwrap_or(1);
    let voting = replicas.min(new.max_voters);
    let has_readers = new.readers.as_ref().zip(release.readers()).is_none_or(|(pool, name)| {
        field.new_object("StatefulSet", &name).is_some_and(|set| {
            set.as_set().service_name() == Some(&release.affixes.added_to(pool.headless))
                && members.count(set).is_none_or(|count| count as usize == pool.count)
        })
    });
    // The scripts run the file, so any other line is a command.
    let is_consistent = field.new_text() == Some(&new.to_string())
        && (new.set, new.headless) == (old.set, old.headless)
        && (new.seeds, new.voters) == (voting.min(3), voting)
        && (1..=MAX_VOTERS).contains(&new.max_voters)
        && new.replicas == (replicas > voting).then_some(replicas)
        && has_readers
        && new.client.is_none_or(|name| DnsLabel::new(name).is_some())
        && (new.readers.is_some()
            || old
                .readers
                .is_none_or(|pool| field.new_object("StatefulSet", &release.affixes.added_to(pool.set)).is_none()));
    if is_consistent && new.recovery.is_some() && new.recovery != old.recovery {
        return rule![Recovery, RecoveryWhileStopped];
    }
    harmless_if(is_consistent)
}
