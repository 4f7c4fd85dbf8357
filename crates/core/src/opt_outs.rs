//! The lines of values that turn a safe default off.
//!
//! Errors and plans name these lines, and `status` warns of them. Older revisions and imports get those that keep their behaviour.

use serde_json::{Value, json};

use crate::diagnostic::pointer_keys;
use crate::entrance::is_entrance;
use crate::rclone::HOST_KEY_OPTIONS;
use crate::settings::Permission;
use crate::topology::access::is_harmful_without_password;
use crate::topology::arguments::flag_value;
use crate::topology::{is_never, lies_in};

/// A value that turns a safe default off.
#[derive(Debug)]
pub struct OptOut {
    /// Its setting, as a JSON pointer.
    pub setting: &'static str,
    /// The value, as JSON.
    value: &'static str,
    /// What it allows, as a clause.
    pub risk: &'static str,
    /// How to do without it.
    pub remedy: &'static str,
    /// Whether it makes a difference for some values. The second argument has the objects of their release.
    matters: fn(&Value, &[&Value]) -> bool,
}

/// All of them.
pub const ALL: [&OptOut; 6] = [&OPEN_TO_ALL, &ONE_WAY_NODE_TLS, &ANY_SCRAPER, &ANY_HOST, &PLAIN_UPLOADS, &AUTO_VACUUM];

/// Everybody gets in without a password.
pub const OPEN_TO_ALL: OptOut = OptOut {
    setting: "/auth/openTo",
    value: r#""all""#,
    risk: "clients outside of the namespace can reach the data without a password",
    remedy: "add passwords: docs/users.md#add-passwords-to-an-open-release",
    matters: |values, objects| {
        let has_clients = is_filled(&values["networkPolicy"]["clients"]);
        is_open(values) && (!has_clients || objects.iter().any(|object| is_entrance(object)))
    },
};

/// TLS between nodes isn't mutual.
pub const ONE_WAY_NODE_TLS: OptOut = OptOut {
    setting: "/tls/node/mutual",
    value: "false",
    risk: "the Raft port asks for no certificate, so whoever can reach it can download the database",
    remedy: "set tls.node.mutual to true. That is a rolling restart",
    matters: |values, _| values["tls"]["node"].is_object(),
};

/// An exporter with a password is open to everybody.
pub const ANY_SCRAPER: OptOut = OptOut {
    setting: "/metrics/exporter/allowAnyScraper",
    value: "true",
    risk: "anyone who can reach the exporter can make it send the password of rqchart-probe to another address",
    remedy: "list the pods that may scrape metrics in metrics.exporter.scrapers",
    matters: |values, _| {
        let exporter = &values["metrics"]["exporter"];
        exporter["enabled"] == true && has_users(values) && !is_filled(&exporter["scrapers"])
    },
};

/// The backup job trusts any SFTP server.
pub const ANY_HOST: OptOut = OptOut {
    setting: "/backup/scheduled/remote/allowAnyHost",
    value: "true",
    risk: "without host keys, rclone sends the password and the backups to any server that answers",
    remedy: "put the output of ssh-keyscan into the Secret's key known_hosts, and set the option known_hosts_file to \
             /etc/rqlite-remote/known_hosts",
    matters: |values, _| {
        let remote = &values["backup"]["scheduled"]["remote"];
        remote["type"] == "sftp" && !HOST_KEY_OPTIONS.iter().any(|option| is_filled(&remote["options"][option]))
    },
};

/// rqlited uploads plain backups beside the encrypted ones.
pub const PLAIN_UPLOADS: OptOut = OptOut {
    setting: "/backup/scheduled/encryption/allowPlainUploads",
    value: "true",
    risk: "the uploads of backup.automatic aren't encrypted, so whoever can read their store has all rows",
    remedy: "remove backup.automatic, and delete its upload",
    matters: |values, _| {
        let (backup, uploads) = (&values["backup"], &values["backup"]["automatic"]);
        let leaves_volume = uploads["file"]["dir"].as_str().is_some_and(|folder| !lies_in(folder, "/rqlite/file"));
        backup["scheduled"]["encryption"].is_object()
            && (uploads["s3"].is_object() || uploads["gcs"].is_object() || leaves_volume)
    },
};

/// Several pods vacuum by themselves.
pub const AUTO_VACUUM: OptOut = OptOut {
    setting: "/rqlite/database/allowAutoVacuum",
    value: "true",
    risk: "each pod vacuums at another time, which can renumber rowids, so a write by rowid can change different rows",
    remedy: "remove the interval, and send VACUUM as a write instead: docs/sql.md#statistics-and-vacuum",
    matters: |values, _| {
        let arguments = values["extraArgs"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let interval = values["rqlite"]["database"]["autoVacuumInterval"].as_str();
        let has_one_pod = values["replicas"] == 1 && !is_filled(&values["readers"]);
        !has_one_pod && flag_value(arguments, "auto-vacuum-int").or(interval).is_some_and(|it| !is_never(it))
    },
};

impl OptOut {
    /// Returns it as a line of YAML: `auth: { openTo: all }`.
    pub fn line(&self) -> String {
        let keys: Vec<_> = pointer_keys(self.setting).collect();
        format!("{}: {}{}", keys.join(": { "), self.value.trim_matches('"'), " }".repeat(keys.len() - 1))
    }

    /// Returns the hint of an error that it accepts.
    pub fn hint(&self, remedy: &str) -> String {
        format!("{remedy}. To accept the risk, add this to the values: {}", self.line())
    }

    /// Whether some values have it, and it makes a difference.
    pub fn is_in_effect(&self, values: &Value, objects: &[&Value]) -> bool {
        values.pointer(self.setting) == Some(&self.value()) && (self.matters)(values, objects)
    }

    /// Adds it to values for which it makes a difference, unless they have its setting.
    pub fn add_if_it_matters(&self, values: &mut Value, objects: &[&Value]) {
        if !(self.matters)(values, objects) {
            return;
        }
        let mut place = values;
        for key in pointer_keys(self.setting) {
            if !(place.is_object() || place.is_null()) {
                return; // the schema reports that
            }
            place = &mut place[key];
        }
        if place.is_null() {
            *place = self.value();
        }
    }

    fn value(&self) -> Value {
        self.value.parse().expect("it is JSON")
    }
}

/// Adds the lines with which values get none of the safe defaults.
pub fn add_all(values: &mut Value, objects: &[&Value]) {
    for opt_out in ALL {
        opt_out.add_if_it_matters(values, objects);
    }
}

/// Whether the values let clients read or change the data without a password.
pub fn is_open(values: &Value) -> bool {
    let anonymous: Vec<Permission> = serde_json::from_value(values["auth"]["anonymous"].clone()).unwrap_or_default();
    !has_users(values) || anonymous.iter().any(is_harmful_without_password)
}

fn has_users(values: &Value) -> bool {
    ["generate", "existingSecret", "users", "anonymous"].iter().any(|key| is_filled(&values["auth"][key]))
}

fn is_filled(value: &Value) -> bool {
    ![Value::Null, json!(false), json!(""), json!([])].contains(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn added(mut values: Value, objects: &[&Value]) -> Vec<String> {
        add_all(&mut values, objects);
        ALL.iter().filter(|it| it.is_in_effect(&values, objects)).map(|it| it.line()).collect()
    }

    #[test]
    fn values_get_only_the_lines_that_make_a_difference() {
        let users = json!({ "existingSecret": "users" });
        let clients = json!({ "clients": [{ "podSelector": {} }] });
        let (open, one_way) = ("auth: { openTo: all }", "tls: { node: { mutual: false } }");
        for (values, expected) in [
            (json!({}), vec![open]),
            (json!({ "auth": null, "tls": { "node": { "secretName": "a" } } }), vec![open, one_way]),
            (json!({ "auth": { "anonymous": ["query"] } }), vec![open]),
            (json!({ "auth": { "anonymous": ["ready"] }, "tls": { "node": null } }), vec![]),
            (json!({ "auth": { "openTo": "namespace" } }), vec![]),
            (json!({ "auth": users, "tls": { "node": { "mutual": true } } }), vec![]),
            (json!({ "networkPolicy": clients }), vec![]),
            (json!({ "auth": "damaged" }), vec![]),
        ] {
            assert_eq!(added(values.clone(), &[]), expected, "{values}");
        }
        assert_eq!(added(json!({ "networkPolicy": clients }), &[&json!({ "kind": "Ingress" })]), [open]);
    }
}
