//! The names and passwords that a visitor enters for the Secret with users.

use rqchart::internal::users;
use rqchart_core::settings::{Password, Permission, User, Username};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const ADMIN: &str = "admin";

/// The application's user, and an administrator.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Logins {
    username: String,
    password: String,
    /// The password of the user `admin`.
    admin_password: String,
}

/// What is wrong with each field of `Logins`. Null if it is right.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct LoginMistakes {
    username: Option<String>,
    password: Option<&'static str>,
    admin_password: Option<&'static str>,
}

impl Logins {
    pub(super) fn mistakes(&self) -> LoginMistakes {
        LoginMistakes {
            username: self.name().err(),
            password: read_password(&self.password).err(),
            admin_password: self.admin_password().err(),
        }
    }

    /// Returns the users of the tutorial, without those of the pods.
    pub(super) fn users(&self) -> Result<Vec<User>, String> {
        let admin = users::read_name(ADMIN).map_err(|mistake| mistake.to_string())?;
        Ok(vec![
            User::new(self.name()?, read_password(&self.password)?, users::APPLICATION_PERMISSIONS.to_vec()),
            User::new(admin, self.admin_password()?, vec![Permission::All]),
        ])
    }

    fn name(&self) -> Result<Username, String> {
        let mistake = match self.username.as_str() {
            "" => "enter a name",
            "*" => "the name * stands for everybody, who would then need no password",
            ADMIN => "the application's user needs another name than admin",
            name => {
                let username = users::read_name(name).map_err(|mistake| mistake.to_string())?;
                if users::client_keys(name).is_some() {
                    return Ok(username);
                }
                "this name is too long for a key of the Secret"
            }
        };
        Err(mistake.to_owned())
    }

    fn admin_password(&self) -> Result<Password, &'static str> {
        let password = read_password(&self.admin_password)?;
        if self.admin_password == self.password { Err("the two users need different passwords") } else { Ok(password) }
    }
}

pub(super) fn read_password(text: &str) -> Result<Password, &'static str> {
    if text.is_empty() {
        return Err("enter a password");
    }
    Password::new(text).ok_or("a password has up to 1024 printable ASCII characters, without a colon")
}
