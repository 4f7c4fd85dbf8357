//! `rqchart users`: the Secret with users and passwords that `auth.existingSecret` names.
//!
//! Passwords come from a file, standard input or the operating system's random numbers. No message contains one.

#[cfg(feature = "live")]
mod edit;

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use rqchart::internal::users;
use rqchart_core::internal::rules::is_bcrypt_hash;
use rqchart_core::internal::schema::Reference;
use rqchart_core::internal::topology::{BACKUP_USER, CDC_PERMISSION, MEMBER_USER, PROBE_USER};
use rqchart_core::internal::{POD_USERS, is_harmful_without_password};
use rqchart_core::settings::{Auth, DnsLabel, DnsName, Password, Permission, User, Username};
use serde::Deserialize;
use serde_json::Value;

use crate::failure::Failure;
use crate::input::{files, random};
use crate::verdict::Verdict;
use crate::{output, report};

// The Secret also has the users of the pods themselves: rqchart-probe, rqchart-member and rqchart-backup.
#[derive(Debug, Args)]
#[command(after_help = "Example: rqchart users app=execute,query,status admin=all -n db -o - | kubectl create -f -")]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct UsersArgs {
    #[cfg(feature = "live")]
    #[command(subcommand)]
    command: Option<Command>,
    /// Users and what they may do. The user * stands for everyone without a password
    #[arg(value_name = "USER=PERMISSION,...", required = true)]
    pub(crate) users: Vec<String>,
    /// New file for the Secret, readable for you only, or - for standard output
    #[arg(short, long, value_name = "FILE", required = true)]
    pub(crate) output: Option<String>,
    /// File with passwords, one USER:PASSWORD a line, or - for standard input; the others are random
    #[arg(long, value_name = "FILE")]
    pub(crate) passwords: Option<String>,
    /// Name of the Secret, for auth.existingSecret
    #[arg(long, value_name = "NAME", default_value = "rqlite-users")]
    pub(crate) secret: String,
    /// Namespace of the Secret [default: that of the command that applies it]
    #[arg(short, long)]
    pub(crate) namespace: Option<String>,
    /// URL of the release, for the key `address` that applications read, such as `http://rqdb-client.db:4001`
    #[arg(long, value_name = "URL")]
    pub(crate) address: Option<String>,
}

#[cfg(feature = "live")]
#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Add or remove users of a running release, or change their passwords, and keep the others
    Edit(edit::EditArgs),
}

pub(crate) fn run(args: &UsersArgs) -> Result<Verdict, Failure> {
    #[cfg(feature = "live")]
    if let Some(Command::Edit(args)) = &args.command {
        return edit::run(args);
    }
    let mut problems = Vec::new();
    let invalid =
        |name, kind| format!("{name:?} can't be the name of a {kind}: use lower-case letters, digits and dashes");
    if DnsName::new(&args.secret).is_none() {
        problems.push(invalid(&args.secret, "Secret"));
    }
    if let Some(namespace) = args.namespace.as_ref().filter(|name| DnsLabel::new(name.as_str()).is_none()) {
        problems.push(invalid(namespace, "namespace"));
    }
    let mut permissions = read_users(&args.users, &mut problems);
    let names: BTreeSet<&str> =
        permissions.keys().map(String::as_str).chain(POD_USERS).filter(|name| *name != "*").collect();
    let mut passwords = match &args.passwords {
        Some(file) => read_passwords(file, &files::read_text(file)?, &names, &mut problems),
        None => BTreeMap::new(),
    };
    if !problems.is_empty() {
        return Err(Failure::list(&problems));
    }
    warn_of_open_access(&permissions);
    let has_random = permissions.keys().any(|name| name != "*" && !passwords.contains_key(name));
    let renews_any = names.iter().any(|name| !passwords.contains_key(*name));
    let mut password = |name: &str| passwords.remove(name).map_or_else(random::password, Ok);
    let mut auth = Auth::default();
    auth.probe_password = Some(password(PROBE_USER)?);
    auth.member_password = Some(password(MEMBER_USER)?);
    auth.backup_password = Some(password(BACKUP_USER)?);
    auth.anonymous = permissions.remove("*").unwrap_or_default();
    for (name, permissions) in permissions {
        let password = password(&name)?;
        auth.users.push(User::new(Username::new(name).expect("it was checked"), password, permissions));
    }
    output::write_secrets(
        args.output.as_deref().expect("it is required"),
        &rqchart::internal::yaml_document(&secret(args, &auth)),
    )?;
    if renews_any {
        report::note(
            "this Secret has new random passwords. If it replaces one that is in use, clients and pods can't log in: \
             change the users of a running release with rqchart users edit",
        );
    }
    if has_random {
        let namespace = args.namespace.as_ref().map_or_else(String::new, |namespace| format!(" -n {namespace}"));
        let template = r#"'{{index .data "users.json" | base64decode}}'"#;
        let command = format!("kubectl get secret {}{namespace} -o go-template={template}", args.secret);
        report::note(&format!("when the Secret is in the cluster, this shows the generated passwords: {command}"));
    }
    Ok(Verdict::Fine)
}

/// Returns the Secret, with the keys that applications read.
fn secret(args: &UsersArgs, auth: &Auth) -> Value {
    let mut secret = users::secret(&args.secret, args.namespace.as_deref(), auth);
    users::add_client_keys(&mut secret, auth, args.address.as_deref());
    secret
}

/// Returns the permissions by user.
fn read_users(arguments: &[String], problems: &mut Vec<String>) -> BTreeMap<String, Vec<Permission>> {
    let mut permissions = BTreeMap::new();
    for (index, argument) in arguments.iter().enumerate() {
        match read_user(argument) {
            Ok((name, allowed)) => {
                if permissions.insert(name.clone(), allowed).is_some() {
                    problems.push(format!("the user {name} is named twice"));
                }
            }
            // The argument may contain a password by mistake.
            Err(problem) => problems.push(format!("user {}: {problem}", index + 1)),
        }
    }
    permissions
}

fn warn_of_open_access(permissions: &BTreeMap<String, Vec<Permission>>) {
    let harmful = permissions.get("*").into_iter().flatten().filter(|it| is_harmful_without_password(it));
    let names: Vec<_> = harmful.filter_map(|it| Some(serde_json::json!(it).as_str()?.to_owned())).collect();
    if !names.is_empty() {
        report::warning(&format!(
            "whoever can connect gets {} without a password, because the user * stands for everybody. Give that to a named user \
             instead",
            if names.len() == 1 {
                format!("the permission {}", names[0])
            } else {
                format!("the permissions {}", names.join(", "))
            }
        ));
    }
}

/// Reads `app=execute,query`.
fn read_user(argument: &str) -> Result<(String, Vec<Permission>), String> {
    let known = Reference::built_in().find("auth.users[0].permissions[0]").expect("it is a setting");
    let known: Vec<_> = known.options().map(|(name, _)| name).collect();
    let Some((name, words)) = argument.split_once('=') else {
        return Err(format!("write USER=PERMISSION, with one or more of {}", known.join(", ")));
    };
    users::read_name(name).map_err(|mistake| match mistake {
        users::NameMistake::Characters => format!("{mistake}; passwords belong into the file of --passwords"),
        users::NameMistake::PodUser(_) => mistake.to_string(),
    })?;
    let permission = |word: &str| {
        if word == CDC_PERMISSION {
            return Err(format!("only {MEMBER_USER} needs {CDC_PERMISSION}, and always has it"));
        }
        let permission = Permission::deserialize(&Value::from(word));
        permission.map_err(|_| format!("an unknown permission; there are {}", known.join(", ")))
    };
    Ok((name.to_owned(), words.split(',').map(permission).collect::<Result<_, _>>()?))
}

/// Reads lines such as `app:correct horse battery staple`. Problems name the line only, because any part may be a password.
fn read_passwords(
    file: &str,
    text: &str,
    names: &BTreeSet<&str>,
    problems: &mut Vec<String>,
) -> BTreeMap<String, Password> {
    let mut passwords = BTreeMap::new();
    for (index, line) in text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty()) {
        let mut refuse = |problem: &str| {
            problems.push(format!("{}, line {}: {problem}", files::display_name(file), index + 1));
        };
        match line.split_once(':').map(|(name, password)| (name, Password::new(password))) {
            None => refuse("write USER:PASSWORD"),
            Some((name, _)) if !names.contains(name) => refuse("no argument names this user"),
            Some((_, None)) => refuse("a password has up to 1024 printable ASCII characters, without a colon"),
            Some((name, Some(password))) => {
                if is_bcrypt_hash(password.as_str()) {
                    report::warning(&format!(
                        "the password of {name} looks like a bcrypt hash, but rqlite takes it literally. Write the password itself"
                    ));
                }
                if passwords.insert(name.to_owned(), password).is_some() {
                    refuse("this user has a password already");
                }
            }
        }
    }
    passwords
}
