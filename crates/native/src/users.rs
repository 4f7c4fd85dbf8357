//! The Secret with users that `auth.existingSecret` names.

use std::fmt;

use rqchart_core::internal::POD_USERS;
use rqchart_core::internal::topology::UsersSecret;
use rqchart_core::settings::{Auth, Password, Permission, Username};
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
pub fn opaque_secret(name: &str, namespace: Option<&str>, texts: &Value) -> Value {
    let mut metadata = json!({ "name": name });
    if let Some(namespace) = namespace {
        metadata["namespace"] = json!(namespace);
    }
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": "Opaque", "stringData": texts })
}

/// Returns a password for 160 random bits. It needs no quotes in a shell, in YAML or in a URL.
pub fn password(random: [u8; 20]) -> Password {
    let text: String = random.iter().map(|byte| format!("{byte:02x}")).collect();
    Password::new(text).expect("hexadecimal digits are printable")
}

/// Why a user can't have a name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NameMistake {
    /// It is empty, or has a character that a login can't have.
    Characters,
    /// The pods log in with this name.
    PodUser(String),
}

impl fmt::Display for NameMistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Characters => f.write_str("a name has no spaces and no colon, and only ASCII characters"),
            Self::PodUser(name) => write!(f, "{name} is always there, with the permissions that pods need"),
        }
    }
}

/// Reads the name of a user to add. `*` stands for everybody.
///
/// # Errors
///
/// If no user can have this name.
pub fn read_name(name: &str) -> Result<Username, NameMistake> {
    if POD_USERS.contains(&name) {
        return Err(NameMistake::PodUser(name.to_owned()));
    }
    Username::new(name).ok_or(NameMistake::Characters)
}

/// The permissions of an application's user. Clients need `status` to find the nodes.
pub const APPLICATION_PERMISSIONS: [Permission; 3] = [Permission::Execute, Permission::Query, Permission::Status];

/// The key with the URL of the client Service.
pub const ADDRESS_KEY: &str = "address";

/// Returns the keys for a user's name and password, which an application reads with `secretKeyRef`.
///
/// Other keys of the Secret don't begin with `user.`. A character that a key can't have, or a dot, becomes a dot and its hexadecimal
/// code. `None` for everybody, for the pods' own users, and for a name that is too long for a key.
pub fn client_keys(user: &str) -> Option<[String; 2]> {
    const MAX_KEY: usize = 253;
    let escape = |byte: u8| match byte {
        b'-' | b'_' | b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' => char::from(byte).to_string(),
        _ => format!(".{byte:02x}"),
    };
    let name: String = user.bytes().map(escape).collect();
    let keys = ["username", "password"].map(|field| format!("user.{name}.{field}"));
    let is_client = !["", "*"].contains(&user) && !POD_USERS.contains(&user);
    (is_client && keys[0].len() <= MAX_KEY).then_some(keys)
}

/// Adds the keys that applications read to a Secret of [`secret`].
pub fn add_client_keys(secret: &mut Value, auth: &Auth, address: Option<&str>) {
    let entries = auth.users.iter().flat_map(|user| {
        let texts = [user.username.as_str(), user.password.as_str()];
        client_keys(user.username.as_str()).into_iter().flatten().zip(texts)
    });
    for (key, text) in entries.chain(address.map(|address| (ADDRESS_KEY.to_owned(), address))) {
        secret["stringData"][key] = text.into();
    }
}
