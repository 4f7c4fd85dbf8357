//! Turns the flags of an old rqlited into settings of a new release. The schema knows the flag of each setting that tunes rqlite.

use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::rqlited::is_true;
use rqchart_core::internal::rqlited::{Flag, Kind, Version};
use rqchart_core::internal::rules::is_reserved_argument;
use rqchart_core::internal::schema::{self, Reference, Setting};
use rqchart_core::internal::topology::flag_name;
use rqchart_core::internal::{flag_value, split_flag};
use serde_json::{Value, json};

use super::loss::{Harm, Loss};
use super::{extension, irrelevant, versions};
use crate::objects::command_line::CommandLine;
use crate::values::secrets;

pub(super) const RESTORE: &str = "the new release gets the rows of the old one, and a restore would be in the way. Set restore \
                                  later, for the case that all disks are lost";

/// Flags that the new release must not get, or not yet, with the reason.
const LEFT_OUT: &[(&str, Harm, &str)] = &[
    (
        "auto-backup",
        Harm::Data,
        "the new release has no backups until you set backup.automatic. Give it another path, or it would overwrite the old backup",
    ),
    ("auto-restore", Harm::Data, RESTORE),
    ("cdc-config", Harm::Data, "both clusters would send changes. Set cdc when the clients move"),
    (
        "http-verify-common-name",
        Harm::Data,
        "any certificate of the CA is accepted until you set tls.client.commonName",
    ),
    ("node-verify-common-name", Harm::Data, "any certificate of the CA is accepted until you set tls.node.commonName"),
    ("node-verify-server-name", Harm::Operation, "certificates need the names of the new pods, or tls.node.serverName"),
    ("node-no-verify", Harm::Operation, "the new nodes verify each other's certificates"),
    ("raft-cluster-remove-shutdown", Harm::Little, "the leader removes a pod that is gone, after membership.grace"),
    ("raft-non-voter", Harm::Operation, "maxVoters and readers decide which pods vote"),
];

/// What decides about flags in the new release.
pub(super) struct NewRelease<'a> {
    pub(super) name: &'a str,
    /// The tag of its image, unless that is the default.
    pub(super) tag: Option<&'a str>,
    /// A folder that the new pods have with the same files.
    pub(super) files: Option<&'a str>,
    /// The sides, `client` and `node`, that have TLS without a flag for it.
    pub(super) tls: Vec<&'a str>,
}

/// What becomes of a command line.
#[derive(Default)]
pub(super) struct Conversion {
    /// Paths such as `rqlite.foreignKeys`, with values that differ from their defaults.
    pub(super) settings: Vec<(String, Value)>,
    /// What to do before the install.
    pub(super) notes: Vec<String>,
    pub(super) losses: Vec<Loss>,
}

pub(super) fn convert(line: &CommandLine, new: &NewRelease<'_>) -> Conversion {
    let gap = |gap: &String| {
        let meaning = format!("{gap}. Compare the values with the flags in: kubectl exec POD -- ps");
        Loss::new(Harm::Data, "the command line isn't read completely", meaning)
    };
    let mut conversion = Conversion { losses: line.gaps.iter().map(gap).collect(), ..Conversion::default() };
    let mut others = Vec::new();
    for (at, argument) in line.flags.iter().enumerate() {
        let (name, value) = split_flag(argument);
        // rqlited takes the last one, and an empty text is its default.
        let is_unused = value.is_empty() || line.flags[at + 1..].iter().any(|later| flag_name(later) == name);
        if !is_unused && !irrelevant::contains(&["flag", name]) {
            match conversion.add(argument, &line.flags, new) {
                Ok(other) => others.extend(other),
                Err((harm, meaning)) => conversion.losses.push(loss(harm, argument, meaning)),
            }
        }
    }
    conversion.set("extraArgs", others.into());
    conversion
}

/// Creates the loss of a flag, without a secret value.
pub(super) fn loss(harm: Harm, argument: &str, meaning: String) -> Loss {
    let is_secret = secrets::contains_secret(argument);
    Loss::new(harm, if is_secret { format!("-{}", flag_name(argument)) } else { argument.to_owned() }, meaning)
}

impl Conversion {
    /// Converts one flag. Returns it for `extraArgs` if it has no setting, or the reason why it is left out.
    fn add(&mut self, argument: &str, all: &[String], new: &NewRelease<'_>) -> Result<Option<String>, (Harm, String)> {
        let (name, value) = split_flag(argument);
        let (release, side) = (new.name, if name.starts_with("http-") { "client" } else { "node" });
        let (flag, version) = (Flag::find(name), new.tag.map_or(Some(versions::default()), Version::from_tag));
        // A newer version can have any flag.
        let lacks_flag =
            |version: &Version| flag.map_or(*version <= versions::default(), |it| !it.is_known_to(*version));
        if let Some((_, harm, meaning)) = LEFT_OUT.iter().find(|(known, ..)| *known == name) {
            return Err((*harm, (*meaning).to_owned()));
        }
        match name {
            "auth" => {
                self.set("auth.existingSecret", format!("{release}-users").into());
                self.notes.push(format!(
                    "Clients need a user. Create Secret/{release}-users with the users and passwords of {value} in the old pods: \
                     rqchart users --help"
                ));
            }
            "http-cert" | "node-cert" => {
                self.set(&format!("tls.{side}.secretName"), format!("{release}-{side}-tls").into());
                self.notes.push(format!(
                    "Create Secret/{release}-{side}-tls in place of {value}, with a certificate for the names of the new pods: \
                     {MANUAL}/certificates.md"
                ));
            }
            _ if value.contains('$') => {
                return Err((Harm::Data, "its value is a variable. Set it yourself".to_owned()));
            }
            "http-verify-client" | "node-verify-client" => {
                let has_certificate = flag_value(all, &name.replace("verify-client", "cert")).is_some();
                if !has_certificate && !new.tls.contains(&side) {
                    return Err((Harm::Little, "it has no effect without TLS".to_owned()));
                }
                self.settings.extend(is_true(value).then(|| (format!("tls.{side}.mutual"), true.into())));
            }
            "extensions-path" => self.set("rqlite.extensions", value.split(',').map(extension).collect()),
            _ if value.starts_with('/') && new.files.is_none_or(|folder| !value.starts_with(folder)) => {
                return Err((Harm::Operation, "it names a file of the old pods".to_owned()));
            }
            _ => {
                if let Some(version) = version.filter(lacks_flag) {
                    let Some(successor) = flag.and_then(|flag| flag.instead) else {
                        return Err((Harm::Operation, format!("rqlite {version} has no such flag")));
                    };
                    return self.add(&format!("-{successor}={value}"), all, new);
                }
                match setting(argument).filter(is_valid) {
                    Some((path, value)) => self.set(&path, value),
                    None if is_reserved_argument(argument) || flag.is_some_and(|flag| !flag.kind.takes(value)) => {
                        return Err((Harm::Operation, "the new pods can't take it".to_owned()));
                    }
                    None => return Ok(Some(argument.to_owned())),
                }
            }
        }
        Ok(None)
    }

    fn set(&mut self, path: &str, value: Value) {
        let default = path.split('.').fold(Reference::built_in().defaults(), |defaults, key| &defaults[key]);
        if value != *default {
            self.settings.push((path.to_owned(), value));
        }
    }
}

/// Returns the setting for a flag that tunes rqlite or its membership.
fn setting(argument: &str) -> Option<(String, Value)> {
    match split_flag(argument) {
        ("raft-reap-node-timeout", time) => Some(("membership.grace".to_owned(), time.into())),
        ("raft-reap-read-only-node-timeout", time) => Some(("membership.readerGrace".to_owned(), time.into())),
        _ => tuning(argument),
    }
}

fn is_valid((path, value): &(String, Value)) -> bool {
    schema::read(&path.rsplit('.').fold(value.clone(), |value, key| json!({ key: value }))).is_ok()
}

/// Returns the setting for a flag that tunes rqlite, with its value.
pub(super) fn tuning(argument: &str) -> Option<(String, Value)> {
    let (name, text) = split_flag(argument);
    let find = |group: &str| find(Reference::built_in().find(group).ok()?, group, &format!("-{name}"));
    let is_plain = !["extensions-path", "otlp-ca-cert", "otlp-cert"].contains(&name);
    let (path, setting) = find("rqlite").or_else(|| find("metrics.otlp")).filter(|_| is_plain)?;
    let value = match Flag::find(name).map(|flag| flag.kind) {
        Some(Kind::Bool) => is_true(text).into(),
        Some(Kind::Int | Kind::Uint) if setting.accepts("string") => quantity(text),
        Some(Kind::Int | Kind::Uint) => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
        _ => text.into(),
    };
    Some((path, value))
}

fn find<'a>(setting: Setting<'a>, path: &str, flag: &str) -> Option<(String, Setting<'a>)> {
    if setting.annotation("flag").is_some_and(|known| known == flag) {
        return Some((path.to_owned(), setting));
    }
    let mut names = setting.properties().map(|(name, _)| name).filter(|_| !setting.accepts("array"));
    names.find_map(|name| find(setting.child(name)?, &format!("{path}.{name}"), flag))
}

/// Writes a number of bytes with the largest unit that keeps it whole.
pub(super) fn quantity(bytes: &str) -> Value {
    let unit = |number: u64| {
        [(30, "Gi"), (20, "Mi"), (10, "Ki")]
            .into_iter()
            .find(|(bits, _)| number > 0 && number.is_multiple_of(1 << bits))
    };
    let short =
        bytes.parse().ok().and_then(|number| unit(number).map(|(bits, unit)| format!("{}{unit}", number >> bits)));
    short.unwrap_or_else(|| bytes.to_owned()).into()
}
