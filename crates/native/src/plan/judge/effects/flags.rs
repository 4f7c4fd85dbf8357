//! Judges the flags of rqlited, each by itself.

use std::collections::BTreeMap;

use rqchart_core::internal::rqlited::{Flag, is_true};
use rqchart_core::internal::rules::is_reserved_argument;
use rqchart_core::internal::topology::{MEMBER_USER, flag_name};
use rqchart_core::plan::ConsequenceKind::{
    ClientTlsChange, ClientTlsRemoved, MutualNodeTls, NodeTlsChange, NodeTlsRemoved, RowsDiverge, UnsupportedChange,
};
use rqchart_core::settings::Duration;
use serde_json::Value;

use super::{Effect, Field, harmless_if, rule};
use crate::objects::views::{ObjectExt as _, items};
use crate::plan::compare::fields::Difference;

const SECOND: u64 = 1000;
const MINUTE: u64 = 60 * SECOND;

/// The lowest and the highest value with which a flag only tunes a node. Durations are in milliseconds.
const USUAL: &[(&str, u64, u64)] = &[
    ("-auto-optimize-int", 0, 0),
    ("-cluster-connect-timeout", 5 * SECOND, 10 * MINUTE),
    ("-db-max-ro-conns", 16, 4096),
    ("-raft-apply-timeout", 5 * SECOND, 10 * MINUTE),
    ("-raft-snap", 512, 1 << 17),
    ("-raft-snap-int", SECOND, 10 * MINUTE),
    ("-raft-snap-wal-size", 1 << 20, 1 << 28),
    ("-write-queue-batch-size", 16, 4096),
    ("-write-queue-capacity", 128, 1 << 16),
    ("-write-queue-timeout", 1, SECOND),
];

/// The shortest `membership.grace` that a released version had as its default.
const MIN_GRACE: u64 = 90 * SECOND;

/// Returns the flags that differ between two lists of arguments, each with the last argument that sets it. Returns `None` if
/// an argument isn't a whole flag, because it may change the meaning of the others.
pub(super) fn split<'a>(arguments: &Difference<'a>) -> Option<Vec<Difference<'a>>> {
    let mut flags: BTreeMap<&str, [Option<&Value>; 2]> = BTreeMap::new();
    for (side, arguments) in [arguments.old, arguments.new].into_iter().enumerate() {
        for argument in arguments.into_iter().flat_map(items) {
            let text = argument.as_str().filter(|text| text.starts_with('-') && !flag_name(text).is_empty())?;
            flags.entry(flag_name(text)).or_default()[side] = Some(argument);
        }
    }
    // What isn't a known flag may be a secret.
    let key =
        |name: &str| Flag::find(name).map_or_else(|| "[unknown flag]".to_owned(), |flag| format!("-{}", flag.name));
    let changed = flags.into_iter().filter(|(_, [old, new])| old != new);
    Some(changed.map(|(name, [old, new])| Difference::new(key(name), old, new)).collect())
}

/// Returns the old and the new value of a flag. A flag without a value is true.
fn values<'a>(field: &Field<'a>) -> [Option<&'a str>; 2] {
    [field.old_text(), field.new_text()]
        .map(|argument| Some(argument?.split_once('=').map_or("true", |(_, value)| value)))
}

pub(super) fn millis(text: &str) -> Option<u64> {
    Duration::new(text).map(|duration| duration.as_millis())
}

pub(super) fn removed(field: &Field<'_>) -> Effect {
    harmless_if(field.new.is_none())
}

pub(super) fn log_level(field: &Field<'_>) -> Effect {
    let [_, level] = values(field);
    harmless_if(
        level.is_none_or(|level| ["DEBUG", "INFO", "WARN", "ERROR"].iter().any(|it| it.eq_ignore_ascii_case(level))),
    )
}

pub(super) fn usual_number(field: &Field<'_>) -> Effect {
    usual(field, |text| text.parse().ok())
}

pub(super) fn usual_duration(field: &Field<'_>) -> Effect {
    usual(field, millis)
}

fn usual(field: &Field<'_>, parse: fn(&str) -> Option<u64>) -> Effect {
    let is_usual = |value| USUAL.iter().any(|(flag, min, max)| *flag == field.key && (*min..=*max).contains(&value));
    let [_, new] = values(field);
    harmless_if(new.is_none_or(|text| parse(text).is_some_and(is_usual)))
}

/// With a short grace, the leader removes pods that only restart.
pub(super) fn enough_grace(field: &Field<'_>) -> Effect {
    let [old, new] = values(field);
    let enough = old.and_then(millis).map_or(MIN_GRACE, |old| old.clamp(1, MIN_GRACE));
    harmless_if(new.is_none_or(|new| millis(new).is_some_and(|new| new >= enough)))
}

pub(super) fn tls(field: &Field<'_>) -> Effect {
    let is_client = field.key.starts_with("-http");
    let (loss, peers) = if is_client { (ClientTlsRemoved, "clients") } else { (NodeTlsRemoved, "other nodes") };
    let still_checks = || {
        let flag = if is_client { "http-verify-client" } else { "node-verify-client" };
        field.manifest.as_set().rqlite_container().flag(flag).is_some_and(is_true)
    };
    match values(field).map(|value| value.is_some_and(|it| !it.is_empty())) {
        [true, false] if field.key.ends_with("common-name") && still_checks() => {
            Effect::Loss(loss, format!("the names in the certificates of {peers} are no longer checked"))
        }
        _ if is_client => rule![ClientTlsChange, ClientTlsRemoved],
        _ if field.key == "-node-verify-client" => rule![NodeTlsChange, NodeTlsRemoved, MutualNodeTls],
        _ => rule![NodeTlsChange, NodeTlsRemoved],
    }
}

pub(super) fn foreign_keys(field: &Field<'_>) -> Effect {
    let [old, new] = values(field).map(|value| value.is_some_and(is_true));
    if old == new { Effect::Harmless } else { rule![RowsDiverge] }
}

/// The chart adds this flag for newer versions. A rule reports it if the user may lack a permission.
pub(super) fn member_user(field: &Field<'_>) -> Effect {
    harmless_if(values(field) == [None, Some(MEMBER_USER)])
}

pub(super) fn reserved(field: &Field<'_>) -> Effect {
    if is_reserved_argument(field.key) { rule![UnsupportedChange] } else { Effect::Unknown }
}
