//! `rqchart users edit`: changes some users of a running release, and keeps the others.

use std::collections::BTreeSet;

use clap::Args;
use rqchart_core::settings::Username;
use rqchart_live::internal::{UserEdit, UsersChange};

use super::{read_passwords, read_users, warn_of_open_access};
use crate::failure::Failure;
use crate::input::files;
use crate::input::random;
use crate::live::{self, ConnectionArgs};
use crate::output::print_prose;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
#[command(
    after_help = "It also writes the keys that applications read: address, user.NAME.username and user.NAME.password.\n\n\
    Example: rqchart users edit report=query --new-password app --remove old -n db"
)]
pub(crate) struct EditArgs {
    /// Users to add, or whose permissions change. An existing user keeps the same password
    #[arg(value_name = "USER=PERMISSION,...")]
    users: Vec<String>,
    /// Give this user a new random password. For rqchart-probe, pause the release first
    #[arg(long, value_name = "USER")]
    new_password: Vec<String>,
    /// Remove this user
    #[arg(long, value_name = "USER")]
    remove: Vec<String>,
    /// File with passwords for the named users instead of random ones, one USER:PASSWORD a line, or - for standard input
    #[arg(long, value_name = "FILE")]
    passwords: Option<String>,
    /// Don't ask for confirmation
    #[arg(short, long)]
    yes: bool,
    /// Name of the release [default: the only one in the namespace]
    #[arg(short, long, value_name = "RELEASE")]
    release: Option<String>,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub(super) fn run(args: &EditArgs) -> Result<Verdict, Failure> {
    let edits = read_edits(args)?;
    args.connection.run(async |cluster| {
        live::name_cluster(&cluster);
        let release = cluster.release(args.release.as_deref()).await?;
        let change = release.prepare_users(&edits).await?;
        let list: String = change.changes.iter().map(|line| format!("  {line}\n")).collect();
        let (secret, others) = (&change.secret, if list.is_empty() { "All" } else { "All other" });
        print_prose(&format!("In the Secret {secret}:\n{list}  {others} users stay as they are, and get their keys"))?;
        live::confirm(args.yes).await?;
        release.change_users(&change).await?;
        print_prose(&next_steps(&change)).map(|()| Verdict::Fine)
    })
}

/// Returns the edits, or all mistakes in the arguments.
fn read_edits(args: &EditArgs) -> Result<Vec<UserEdit>, Failure> {
    let mut problems = Vec::new();
    let granted = read_users(&args.users, &mut problems);
    let renewed = parse_names(&args.new_password, "--new-password", &mut problems);
    let removed = parse_names(&args.remove, "--remove", &mut problems);
    let names: BTreeSet<&str> =
        granted.keys().map(String::as_str).chain(renewed.iter().map(Username::as_str)).collect();
    let twice = removed.iter().filter(|name| names.contains(name.as_str()));
    problems.extend(twice.map(|name| format!("the user {name} can't be both changed and removed")));
    let text = args.passwords.as_deref().map(files::read_text).transpose()?.unwrap_or_default();
    if args.passwords.is_some() && text.trim().is_empty() {
        problems.push("--passwords is empty; for random passwords, leave it out".to_owned());
    }
    let passwords = read_passwords(args.passwords.as_deref().unwrap_or_default(), &text, &names, &mut problems);
    if !problems.is_empty() {
        return Err(Failure::list(&problems));
    }
    warn_of_open_access(&granted);
    let name = |name: String| Username::new(name).expect("it was checked");
    let mut edits = Vec::new();
    for (user, permissions) in granted {
        edits.push(UserEdit::Grant(name(user), permissions, random::password()?));
    }
    for user in renewed {
        edits.push(UserEdit::SetPassword(user, random::password()?));
    }
    // A password from the file replaces a random one.
    edits.extend(passwords.into_iter().map(|(user, password)| UserEdit::SetPassword(name(user), password)));
    edits.extend(removed.into_iter().map(UserEdit::Remove));
    Ok(edits)
}

/// clap would repeat an invalid name, which can have a password by mistake.
fn parse_names(names: &[String], flag: &str, problems: &mut Vec<String>) -> Vec<Username> {
    let valid: Vec<_> = names.iter().filter_map(|name| Username::new(name.as_str())).collect();
    if valid.len() < names.len() {
        problems.push(format!(
            "{flag} takes a name without spaces or a colon; passwords belong into the file of --passwords"
        ));
    }
    valid
}

fn next_steps(change: &UsersChange) -> String {
    let mut text = format!("Done. Applications read these keys with secretKeyRef: {}\n", change.client_keys.join(", "));
    text.push_str(if change.is_paused {
        "\nThe release is paused. Resume it:\n"
    } else if change.changes.is_empty() {
        "\nIf the pods haven't restarted since the last change of the users, restart them:\n"
    } else {
        "\nThe change has no effect yet, because rqlited reads its users only at start. Restart the pods:\n"
    });
    let setting = if change.is_paused { "set paused to false" } else { "give the setting revision a new value" };
    let restart = change.restart.clone().unwrap_or_else(|| format!("{setting}, and deploy that with your tool"));
    text.push_str(&format!("  {restart}\nThen restart the applications whose password has changed."));
    if let Some(command) = &change.restart_clients {
        text.push_str(&format!(" These workloads read it from the Secret:\n  {command}"));
    }
    text
}
