//! The Secret with users that `auth.existingSecret` names.

use rqchart_core::settings::Auth;
use rqchart_core::topology::UsersSecret;
use serde_json::{Value, json};

/// Returns the manifest of a Secret with these users and with those of the pods.
///
/// Without a namespace, it goes to that of the command that applies it.
pub fn secret(name: &str, namespace: Option<&str>, auth: &Auth) -> Value {
    let users = UsersSecret::new(name.to_owned(), auth);
    let mut texts = json!({
        "users.json": users.users_json,
        "probe-password": users.probe_password,
        "member-password": users.member_password,
    });
    if let Some(password) = users.backup_password {
        texts["backup-password"] = password.into();
    }
    opaque_secret(name, namespace, &texts)
}

/// Returns the manifest of a Secret with some texts by key.
#[doc(hidden)] // for the web page's engine
pub fn opaque_secret(name: &str, namespace: Option<&str>, texts: &Value) -> Value {
    let mut metadata = json!({ "name": name });
    if let Some(namespace) = namespace {
        metadata["namespace"] = json!(namespace);
    }
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": "Opaque", "stringData": texts })
}
