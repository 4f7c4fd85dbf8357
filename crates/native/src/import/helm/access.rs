//! Users and certificates.

use std::collections::BTreeMap;

use rqchart_core::internal::{POD_USERS, opt_outs};
use serde_json::{Value, json};

use super::draft::{Content, Draft};
use crate::import::loss::Harm;
use crate::objects::views::items;

/// The user whose permissions everyone has.
const EVERYONE: &str = "*";

pub(super) fn users(draft: &mut Draft<'_>) {
    let (mut users, mut anonymous) = (Vec::new(), json!([]));
    for (at, user) in items(&draft.get("config.users")).enumerate() {
        let permissions = user.get("perms").cloned().unwrap_or_else(|| json!([]));
        if user["username"] == EVERYONE {
            anonymous = permissions;
        } else {
            draft.origins.push((format!("/auth/users/{}", users.len()), format!("/config/users/{at}")));
            let (username, password) = (&user["username"], &user["password"]);
            users.push(json!({ "username": username, "password": password, "permissions": permissions }));
        }
    }
    let users = Content::Users(json!({ "users": users, "anonymous": anonymous }));
    let name = draft.secret_name("users");
    draft.set("auth.existingSecret", "config.users", name.as_str().into());
    draft.add_secret(name, "your users, and new passwords for those of the pods", users);
}

/// Returns users with passwords that `auth.users` accepts, so that the schema can check the rest.
///
/// That setting allows only ASCII without a colon. rqlited's file of users, which the Secret has, allows any text.
pub(super) fn with_plain_passwords(auth: &Value) -> Value {
    let mut auth = auth.clone();
    for user in auth["users"].as_array_mut().into_iter().flatten() {
        if user["password"].as_str().is_some_and(|password| !password.is_empty()) {
            user["password"] = "password".into();
        }
    }
    auth
}

/// Writes the users' own passwords into a Secret that was made from [`with_plain_passwords`].
pub(super) fn restore_passwords(secret: &mut Value, auth: &Value) {
    let file = &mut secret["stringData"]["users.json"];
    let mut entries: Vec<Value> = serde_json::from_str(file.as_str().unwrap_or_default()).unwrap_or_default();
    for (entry, user) in entries.iter_mut().skip(POD_USERS.len()).zip(items(&auth["users"])) {
        entry["password"] = user["password"].clone();
    }
    *file = Value::from(entries).to_string().into();
}

pub(super) fn client_tls(draft: &mut Draft<'_>) {
    certificates(draft, "client");
    if draft.is_enabled("config.tls.client.mutual") {
        let reason = "the official chart ignores it. Set tls.client.mutual when all clients have certificates";
        draft.leave_out(Harm::Little, "config.tls.client.mutual", reason);
    }
}

pub(super) fn node_tls(draft: &mut Draft<'_>) {
    certificates(draft, "node");
    for (old, new) in [("verifyServerName", "serverName"), ("mutual", "mutual")] {
        let old = format!("config.tls.node.{old}");
        match draft.get(&old) {
            Value::Null | Value::Bool(false) => {}
            Value::String(name) if name.is_empty() => {}
            value => draft.set(&format!("tls.node.{new}"), &old, value),
        }
    }
    if draft.is_enabled("config.tls.node.insecureSkipVerify") {
        draft.leave_out(
            Harm::Operation,
            "config.tls.node.insecureSkipVerify",
            "nodes always verify each other's certificates",
        );
    }
}

/// Keeps what the official chart allows and this one doesn't by default. All keys must be converted first.
pub(super) fn keep_risks(draft: &mut Draft<'_>) {
    let values = Value::from(draft.new.clone());
    if values["tls"]["node"].is_object() && values["tls"]["node"]["mutual"].is_null() {
        draft.set("tls.node.mutual", "config.tls.node.mutual", false.into());
    }
    let is_external = |service: &Value| service["type"] == "LoadBalancer" || service["type"] == "NodePort";
    let has_entrance = |values: &Value| {
        values["ingress"].is_object()
            || is_external(&values["services"]["client"])
            || is_external(&values["readers"]["service"])
    };
    if opt_outs::is_open(&values) && (has_entrance(&values) || has_entrance(&draft.later.clone().into())) {
        draft.set("auth.openTo", "config.users", "all".into());
        draft.comment(
            "auth",
            "Like the old release, this one has no password, and can be reached from outside. For passwords, write generate: true instead.",
        );
    }
}

/// Names the Secrets of a certificate and its CA. PEM texts go into a new Secret.
fn certificates(draft: &mut Draft<'_>, side: &str) {
    let new_secret = draft.secret_name(&format!("{side}-tls"));
    let key = |name: &str| format!("config.tls.{side}.{name}");
    let (secret, ca_secret) = (draft.text(&key("secretName")), draft.text(&key("caSecretName")));
    let mut texts = BTreeMap::new();
    if secret.is_none() {
        for (name, file) in [("cert", "tls.crt"), ("key", "tls.key")] {
            texts.insert(file.to_owned(), draft.text(&key(name)).unwrap_or_default());
        }
    }
    if ca_secret.is_none() {
        texts.extend(draft.text(&key("ca")).map(|text| ("ca.crt".to_owned(), text)));
    }
    let from_texts = |file: &str| texts.contains_key(file).then(|| new_secret.clone());
    let (secret, ca_secret) = (secret.or_else(|| from_texts("tls.crt")), ca_secret.or_else(|| from_texts("ca.crt")));
    if let Some(ca_secret) = ca_secret.as_ref().filter(|name| Some(*name) != secret.as_ref()) {
        draft.set(&format!("tls.{side}.caSecretName"), &key("caSecretName"), ca_secret.as_str().into());
    }
    draft.set(&format!("tls.{side}.secretName"), &key("secretName"), secret.into());
    if !texts.is_empty() {
        let about = if ca_secret.is_some() {
            "certificates from the old values"
        } else {
            "the certificate and its key. Add the CA as ca.crt"
        };
        draft.add_secret(new_secret, about, Content::Texts(texts));
    }
    draft.comment(
        "tls",
        "The certificates must be valid for the names of the new pods, *.RELEASE-headless.NAMESPACE.svc.cluster.local, or for \
         tls.node.serverName. Their Secrets need the CA as ca.crt.",
    );
}
