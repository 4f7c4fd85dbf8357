//! Refuses a database that would be open by accident, and users who would be locked out.

use rqchart_core::internal::names_harmful_permission;
use rqchart_core::internal::opt_outs::OPEN_TO_ALL;

use super::ids::{INCOMPLETE_USER, NO_PASSWORD};
use super::{Obstacle, Request};
use crate::connect::kubernetes::runs_rqlite;
use crate::judge::problems::access::incomplete_users;
use crate::observe::release_objects::{UsersFile, users_secret};
use crate::observe::revision::RunKind;

/// Refuses a first install without a password, unless the values say that it is open.
pub(super) fn check_install(Request { desired, facts, .. }: &Request<'_>) -> Option<Obstacle> {
    let has_existed = !facts.history.is_empty() || facts.found.has_database();
    if has_existed || !desired.values["auth"]["openTo"].is_null() || !facts.planned.iter().any(runs_rqlite) {
        return None;
    }
    let (problem, remedy) = match users_secret(&facts.planned) {
        None => ("it has no users".to_owned(), "For passwords, add this to the values: auth: { generate: true }"),
        Some(secret) => {
            let permission = anonymous_permission(facts.secrets.users.as_ref()?)?;
            let problem = format!("the user * of Secret/{secret} gives everybody the permission {permission}");
            (problem, "Give that permission to a user with a password instead")
        }
    };
    let message = format!(
        "the new database would ask for no password, because {problem}.\n  {remedy}\n  If it may be open to its namespace, add: \
         auth: {{ openTo: namespace }}\n  If it may be open to everybody, add: {}",
        OPEN_TO_ALL.line()
    );
    Some(Obstacle::new(NO_PASSWORD, message))
}

/// Returns a permission with which everybody can read or change the cluster.
fn anonymous_permission(users: &UsersFile) -> Option<&str> {
    // As in rqlited, the last entry with a name counts.
    let everybody = users.entries.iter().rfind(|entry| entry.is_everybody())?;
    everybody.permissions.iter().flatten().map(String::as_str).find(|name| names_harmful_permission(name))
}

/// Refuses users with a missing field. A repair or a rollback must not wait for that, so it gets a warning.
pub(super) fn check_users(request: &Request<'_>, kind: RunKind, warnings: &mut Vec<String>) -> Option<Obstacle> {
    let problem = incomplete_users(request.facts.secrets.users.as_ref()?)?;
    let message = format!("{}. To correct it, {}", problem.message, problem.next);
    if kind.needs_healthy_cluster() && !request.desired.intent.is_rollback() {
        return Some(Obstacle::new(INCOMPLETE_USER, message));
    }
    warnings.push(message);
    None
}
