//! Writes the converted values with comments, and the Secrets that they name.

use rqchart_core::internal::manual::MANUAL;
use rqchart_core::schema;
use rqchart_core::settings::Password;
use rqchart_yaml::writer;
use serde_json::{Value, json};

use super::access;
use super::draft::{Content, Draft, Secret};
use crate::import::{comment, comment_list, loss};
use crate::users;

/// Passwords for the users that the pods log in as.
#[derive(Debug, Clone)]
pub struct PodPasswords {
    /// For the user that probes log in as.
    pub probe: Password,
    /// For the user that pods join the cluster as.
    pub member: Password,
    /// For the user that scheduled backups log in as.
    pub backup: Password,
}

/// Converted values.
#[derive(Debug)]
pub struct Imported<'a>(pub(super) Draft<'a>);

impl Imported<'_> {
    /// Returns the values for rqchart, with comments. `command` is the one that converts them, for the way to their Secrets.
    pub fn values(&self, command: &str) -> String {
        let mut text = comment(&format!(
            "Values for rqchart, converted from those of the official Helm chart. They are for a new release, which gets the \
             rows of the old one. The steps are in {MANUAL}/migrating.md"
        ));
        if let Some(namespace) = &self.0.namespace {
            let note = format!(
                "The old release is in the namespace {namespace}. Install the new one there, with -n {namespace}."
            );
            text.push_str(&format!("#\n{}", comment(&note)));
        }
        text.extend(self.0.notes.iter().map(|note| format!("#\n{}", comment(note))));
        if !self.0.secrets.is_empty() {
            let names: String = self.0.secrets.iter().map(|it| format!("\n  {}: {}.", it.name, it.about)).collect();
            let about = format!("The texts of these Secrets are in the old values. Create them first:{names}");
            // On a line of its own, to be copied. `kubectl apply` would replace the passwords of a release that runs.
            let namespace = self.0.namespace.as_deref().unwrap_or("NAMESPACE");
            let apply =
                format!("# {command} --secrets | kubectl create -n {namespace} -f -").replace(['\n', '\r'], "\n# ");
            text.push_str(&format!("#\n{}{apply}\n", comment(&about)));
        }
        text.push_str(&comment_list("Not carried over, the most important first:", &self.differences()));
        for (setting, value) in &self.0.new {
            text.push('\n');
            let mut comments: Vec<_> = self.0.comments.iter().filter(|(about, _)| about == setting).collect();
            comments.dedup();
            text.extend(comments.iter().map(|(_, about)| comment(about)));
            text.push_str(&writer::document(&json!({ setting: value })));
        }
        if !self.0.later.is_empty() {
            let about = "Only one release can have these. Add them when the clients move to the new one:";
            let values = writer::document(&Value::Object(self.0.later.clone()));
            let values: String = values.lines().map(|line| format!("# {line}\n")).collect();
            text.push_str(&format!("\n{}{values}", comment(about)));
        }
        text
    }

    /// Returns what the old values have and the new ones don't, the most important first.
    pub fn differences(&self) -> Vec<String> {
        loss::lines(&self.0.losses)
    }

    /// Returns how many keys of the old values the official chart doesn't have.
    pub fn ignored_keys(&self) -> usize {
        self.0.ignored_keys
    }

    /// Returns the namespace of the old release, if the file names it.
    pub fn namespace(&self) -> Option<&str> {
        self.0.namespace.as_deref()
    }

    /// Returns the manifests of the Secrets that the values name. Empty if they name none.
    pub fn secrets(&self, passwords: &PodPasswords) -> String {
        self.0.secrets.iter().map(|secret| format!("---\n{}", writer::document(&manifest(secret, passwords)))).collect()
    }
}

fn manifest(secret: &Secret, passwords: &PodPasswords) -> Value {
    match &secret.content {
        Content::Texts(texts) => {
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": secret.name }, "stringData": texts })
        }
        Content::Users(old) => {
            let plain = json!({ "auth": access::with_plain_passwords(old) });
            let values = schema::read(&plain).expect("convert has checked the users");
            let PodPasswords { probe, member, backup } = passwords.clone();
            let mut auth = values.auth;
            auth.probe_password = Some(probe);
            auth.member_password = Some(member);
            auth.backup_password = Some(backup);
            let mut manifest = users::secret(&secret.name, None, &auth);
            access::restore_passwords(&mut manifest, old);
            manifest
        }
    }
}
