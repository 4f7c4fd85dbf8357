//! Checks before an install that a user of the new release may load the backup. Otherwise the release would stay empty.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Secret;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::POD_USERS;
use rqchart_core::internal::plan::quoted;

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{is_readers, runs_rqlite};
use crate::connect::rqlite::{Mounted, parse_users};
use crate::error::{Error, Result};
use crate::judge::change::Desired;
use crate::options::Login;

/// The load is compared with a backup afterwards.
const PERMISSIONS: [&str; 2] = ["load", "backup"];

type User = (Login, Vec<String>);

impl Cluster {
    pub(super) async fn check_permission_to_load(&self, desired: &Desired) -> Result<()> {
        let Some(set) = desired.objects.iter().find(|it| runs_rqlite(it) && !is_readers(it)) else { return Ok(()) };
        let files = Mounted::new(set.as_set().template(), set.as_set().rqlite_container().name());
        let Some((secret, key)) = files.source("auth") else { return Ok(()) };
        let is_rendered = |it: &&Manifest| it.is_kind("Secret") && it.name == secret;
        let rendered = desired.objects.iter().find(is_rendered).and_then(|it| it.object["stringData"][key].as_str());
        let login = self.options.login.as_ref();
        let file = match rendered {
            Some(text) => Some(text.as_bytes().to_vec()),
            None => match self.api.get::<Secret>(secret).await {
                Err(error) if error.is_missing_permission() && login.is_some() => None,
                // The preflight checks report a missing Secret or key.
                found => {
                    files.read("auth", &BTreeMap::from_iter(found?.map(|it| (it.name.clone(), it)))).ok().flatten()
                }
            },
        };
        let Some(file) = file else { return Ok(()) };
        let users = parse_users(&file)?;
        let Some(permission) = missing_permission(&users, login) else { return Ok(()) };
        let problem = match login {
            Some(Login { name, .. }) if missing_permission(&users, None).is_none() => {
                let problem = format!("the user {name} lacks the permission {permission}, so nothing was installed");
                return Err(Error::forbidden(problem).and("Log in as a user who has it, or let rqchart choose one"));
            }
            _ => format!("no user in the Secret {secret} has the permission {permission}, so nothing was installed"),
        };
        let advice = if rendered.is_some() {
            format!("Add {permission} to the permissions of a user in auth.users")
        } else {
            self.advice_for_secret(desired, secret, &users)
        };
        Err(Error::forbidden(problem).and(&advice))
    }

    /// `rqchart users edit` needs a release, and another release may use this Secret. So the advice makes a new one.
    fn advice_for_secret(&self, desired: &Desired, secret: &str, users: &[User]) -> String {
        let others = users.iter().filter(|(login, granted)| {
            login.name != "admin" && !POD_USERS.contains(&login.name.as_str()) && !granted.is_empty()
        });
        let others: String =
            others.map(|(login, granted)| quoted(&format!("{}={}", login.name, granted.join(","))) + " ").collect();
        let create = self.commands(&desired.release).kubectl("create -f -");
        format!(
            "This makes a Secret with such a user. All passwords are new, unless you add --passwords FILE:\n  \
             rqchart users {others}admin=all --secret {secret}-2 -o - | {create}\n\
             Then add: --set auth.existingSecret={secret}-2"
        )
    }
}

/// Returns a permission that nobody has, or that the user of `login` lacks.
fn missing_permission(users: &[User], login: Option<&Login>) -> Option<&'static str> {
    let usable = || users.iter().filter(|(user, _)| login.is_none_or(|it| user.name == it.name || user.name == "*"));
    let is_granted = |wanted: &str| usable().flat_map(|(_, granted)| granted).any(|it| it == wanted || it == "all");
    PERMISSIONS.into_iter().find(|permission| !is_granted(permission))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn somebody_must_be_allowed_to_load_and_to_back_up() {
        let user = |name: &str, granted: &str| (Login::new(name, "a"), granted.split(',').map(str::to_owned).collect());
        let (app, job) = (user("app", "execute,query,status"), user("rqchart-backup", "backup"));
        assert_eq!(missing_permission(&[app.clone(), job.clone()], None), Some("load"));
        assert_eq!(missing_permission(&[user("app", "load")], None), Some("backup"));
        assert_eq!(missing_permission(&[user("app", "load"), job], None), None);
        let users = [app, user("admin", "all")];
        assert_eq!([0, 1].map(|at| missing_permission(&users, Some(&users[at].0))), [Some("load"), None]);
    }
}
