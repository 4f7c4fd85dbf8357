//! Translates the habits of Helm in a command line before clap reads it, so that no command's help has to list them.
//!
//! Messages never repeat the value of a flag, because it can be a password.

mod table;

use std::collections::VecDeque;
use std::ffi::OsString;
use std::path::Path;

use clap::{Arg, Command};

use crate::failure::Failure;
use crate::report;
use table::Treatment;

const NO_VERSIONS: &str = "--version chooses only a chart whose oci:// address is an argument. In a values file, the version is a part of \
    the address. The built-in chart has the version of rqchart, image.tag chooses that of rqlite, and export helm has --chart-version";

/// A command line while it is translated.
struct Translation<'a> {
    /// The innermost subcommand, and the name of the outermost one.
    command: &'a Command,
    name: &'a str,
    rest: VecDeque<OsString>,
    done: Vec<OsString>,
    /// Whether the command has any other argument than a `--version` without a value.
    has_others: bool,
    positionals: usize,
    /// The value of `--version`, unless the command has such a flag.
    chart_version: Option<String>,
    notes: Vec<String>,
    refusals: Vec<String>,
}

/// Returns the arguments for clap, or all refusals. The first argument is the program.
pub(super) fn translate(
    program: &Command,
    arguments: impl Iterator<Item = OsString>,
) -> Result<Vec<OsString>, Failure> {
    let mut rest: VecDeque<_> = arguments.collect();
    let mut done: Vec<_> = rest.pop_front().into_iter().collect();
    let is_help = rest.front().is_some_and(|first| first == "help");
    if is_help {
        rest.pop_front();
    }
    let (path, next_word) = take_subcommands(program, &mut rest);
    if is_help {
        // Flags don't change the help. An unknown command stays, so that clap reports it.
        rest.retain(|word| *word == *next_word && !next_word.starts_with('-'));
        rest.push_back("--help".into());
    }
    done.extend(path.iter().map(|command| command.get_name().into()));
    let (command, name) = (path.last().unwrap_or(program), path.first().map_or("", Command::get_name));
    if let Some(advice) = table::find_command(name, &next_word).filter(|_| command.has_subcommands()) {
        return Err(Failure::new(advice));
    }
    let (has_others, notes, refusals) = (rest.len() > 1, Vec::new(), Vec::new());
    let mut translation =
        Translation { command, name, rest, done, has_others, positionals: 0, chart_version: None, notes, refusals };
    while let Some(argument) = translation.rest.pop_front() {
        match argument.to_str() {
            Some("--") => translation.done.extend([argument].into_iter().chain(translation.rest.drain(..))),
            Some(flag) if flag.starts_with('-') && flag != "-" => translation.flag(flag),
            _ => translation.positional(argument),
        }
    }
    translation.add_chart_version();
    if !translation.refusals.is_empty() {
        return Err(Failure::list(&translation.refusals));
    }
    translation.notes.iter().for_each(|note| report::note(note));
    Ok(translation.done)
}

/// Removes the names of the subcommands. So the flags that Helm takes before them come after them. Also returns the word at
/// which they end.
fn take_subcommands(program: &Command, arguments: &mut VecDeque<OsString>) -> (Vec<Command>, String) {
    let (mut path, mut index) = (Vec::new(), 0);
    while let Some(argument) = arguments.get(index).and_then(|it| it.to_str()) {
        let (name, value) = split(argument);
        if let Some(command) = path.last().unwrap_or(program).find_subcommand(argument) {
            path.push(with_own_flags(command));
            arguments.remove(index);
        } else if let Some((needs_value, _)) = table::find_global(name) {
            index += 1 + usize::from(needs_value && value.is_none());
        } else {
            return (path, argument.to_owned());
        }
    }
    (path, String::new())
}

/// Returns a copy of a command whose deferred flags are there, without those that clap adds.
fn with_own_flags(command: &Command) -> Command {
    let mut command = command.clone().disable_help_flag(true).disable_help_subcommand(true);
    command.build();
    command
}

/// Splits `--name=value` and `-nvalue`.
fn split(flag: &str) -> (&str, Option<&str>) {
    if flag.starts_with("--") {
        return flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
    }
    match flag.split_at_checked(2) {
        Some((name, rest)) if !rest.is_empty() => (name, Some(rest.strip_prefix('=').unwrap_or(rest))),
        _ => (flag, None),
    }
}

fn has_name(argument: &Arg, name: &str) -> bool {
    match name.strip_prefix("--") {
        Some(long) => {
            argument.get_long() == Some(long) || argument.get_all_aliases().is_some_and(|it| it.contains(&long))
        }
        None => argument.get_short().is_some_and(|short| name == format!("-{short}")),
    }
}

impl Translation<'_> {
    fn flag(&mut self, flag: &str) {
        let (name, mut value) = split(flag);
        let own = self.command.get_arguments().find(|it| has_name(it, name)).map(|it| it.get_action().takes_values());
        // A chart is pulled before a command reads its flags for the cluster, if it has any.
        #[cfg(feature = "live")]
        if flag == "--debug" && self.command.get_arguments().any(|it| has_name(it, "--plain-http")) {
            crate::live::debug::enable();
            return self.done.extend(own.map(|_| flag.into()));
        }
        let row = table::find(self.name, name).filter(|_| own.is_none());
        let Some(needs_value) = own.or(row.map(|row| row.0)) else {
            return if name == "--version" { self.version(value) } else { self.done.push(flag.into()) };
        };
        // `-Aq` is `-A -q`.
        if !needs_value && !name.starts_with("--") && !flag[name.len()..].starts_with('=') {
            value.take().into_iter().for_each(|others| self.rest.push_front(format!("-{others}").into()));
        }
        let next = if needs_value && value.is_none() { self.rest.pop_front() } else { None };
        match row {
            Some((_, treatment)) => {
                let next = next.as_ref().map(|it| it.to_string_lossy());
                self.treat(name, value.or(next.as_deref()), needs_value, treatment);
            }
            None if needs_value => self.done.extend([flag.into()].into_iter().chain(next)),
            None => self.switch(name, value),
        }
    }

    fn treat(&mut self, name: &str, value: Option<&str>, needs_value: bool, treatment: Treatment) {
        match (treatment, value) {
            (_, None) if needs_value => self.refusals.push(format!("{name} needs a value")),
            (Treatment::Always(..), None | Some("true")) => {}
            (Treatment::Always(values, _), Some(value)) if values.contains(&value) => {}
            (Treatment::Refuse(_), Some("false")) if !needs_value => {}
            (Treatment::Note(text), _) => self.notes.push(format!("{name} {text}")),
            (Treatment::Always(_, text) | Treatment::Refuse(text), _) => self.refusals.push(format!("{name}: {text}")),
        }
    }

    /// In Helm, a flag without a value can have one after `=`.
    fn switch(&mut self, name: &str, value: Option<&str>) {
        match (name, value) {
            (_, Some("false")) | ("--dry-run", Some("none")) | ("--wait", Some("hookOnly")) => {}
            (_, None | Some("true")) | ("--dry-run", Some("server")) | ("--wait", Some("watcher" | "legacy")) => {
                self.done.push(name.into());
            }
            ("--dry-run", Some("client")) => {
                self.notes.push("--dry-run=client also asks the cluster; rqchart template doesn't".to_owned());
                self.done.push(name.into());
            }
            _ => self.refusals.push(format!("{name} takes no value, or true or false")),
        }
    }

    /// Without a value, clap prints the version of rqchart for this flag, and ignores all other arguments.
    fn version(&mut self, value: Option<&str>) {
        let is_value = |next: &OsString| {
            !next.as_encoded_bytes().starts_with(b"-") && self.command.find_subcommand(next).is_none()
        };
        let next =
            if value.is_none() && self.rest.front().is_some_and(is_value) { self.rest.pop_front() } else { None };
        if let Some(version) = value.map(str::to_owned).or(next.map(|next| next.to_string_lossy().into_owned())) {
            self.chart_version = Some(version);
            return;
        }
        if self.has_others && ["install", "upgrade"].contains(&self.name) {
            self.refusals.push(NO_VERSIONS.to_owned());
        } else if self.has_others {
            self.notes.push("--version prints the version of rqchart, and nothing else is done".to_owned());
        }
        self.done.push("--version".into());
    }

    /// Moves the value of `--version` into the address of `--chart`.
    fn add_chart_version(&mut self) {
        let Some(version) = self.chart_version.take() else { return };
        let is_address = |index: &usize| {
            let argument = self.done[*index].to_string_lossy();
            argument.starts_with("--chart=oci://")
                || argument.starts_with("oci://") && self.done[index - 1] == "--chart"
        };
        let Some(index) = (1..self.done.len()).find(is_address) else {
            return self.refusals.push(NO_VERSIONS.to_owned());
        };
        let address = self.done[index].to_string_lossy().into_owned();
        let (name, digest) = address.split_at(address.find("@sha256:").unwrap_or(address.len()));
        match name.rsplit('/').next().and_then(|last| last.split_once(':')) {
            None => self.done[index] = format!("{name}:{version}{digest}").into(),
            Some((_, own)) if own == version => {}
            Some(_) => self
                .refusals
                .push("--version differs from the version in the chart's address. Leave one out".to_owned()),
        }
    }

    fn positional(&mut self, argument: OsString) {
        let (text, index) = (argument.to_string_lossy().into_owned(), self.positionals);
        self.positionals += 1;
        let is_archive = text.ends_with(".tgz") || text.ends_with(".tar.gz");
        let is_path = is_archive || text.starts_with(['.', '/']) || Path::new(&text).is_dir();
        match (self.name, index) {
            ("apply" | "install" | "upgrade" | "template", 1) | ("package" | "show", 0)
                if self.name != "show" || ["values", "chart", "readme"].contains(&self.command.get_name()) =>
            {
                if text.starts_with("oci://") {
                    self.done.extend(["--chart".into(), argument]);
                } else if text.ends_with(".yaml") || text.ends_with(".yml") {
                    self.refusals.push(format!("for a values file, write -f {text}"));
                } else if is_path && !text.contains("://") {
                    self.done.extend(["--chart".into(), argument]);
                } else if text.contains('/') || text == "rqlite" {
                    self.refusals.push(remote_chart(&text));
                } else {
                    self.done.push(argument);
                }
            }
            ("test", 0) => {
                self.refusals.push("test takes no release. To check a running one, use rqchart status".to_owned());
            }
            ("", 0) if ["repo", "dependency", "dep", "pull", "search"].contains(&&*text) => self.refusals.push(format!(
                "rqchart needs no `{text}`: it has a chart built in, and pulls one with an oci:// address itself. Leave this command out"
            )),
            _ => self.done.push(argument),
        }
    }
}

/// Returns the refusal of a chart in a repository. Its URL can have a password.
fn remote_chart(reference: &str) -> String {
    let refusal = "rqchart reads no chart repository. Leave the chart out to use the built-in one, or name a folder, an archive or an \
         oci:// address";
    if reference.rsplit('/').next().is_some_and(|name| name.starts_with("rqlite")) {
        return format!(
            "{refusal}. The official chart has other values; convert them first: rqchart import helm values.yaml"
        );
    }
    refusal.to_owned()
}

#[cfg(all(test, feature = "live"))]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::cli::Cli;

    #[test]
    fn only_the_habits_of_helm_are_translated() {
        for (line, expected) in [
            (
                "-n db --kube-context=a upgrade -i rqdb ./chart --wait=watcher",
                "upgrade -n db --kube-context=a -i rqdb --chart ./chart --wait",
            ),
            ("get -n list values", "get values -n list"),
            ("ls -aAq", "list -A -q"),
            ("help -n db get values --debug", "get values --help"),
            ("help --kube-context a aply", "aply --help"),
            ("apply a --dry-run=server --create-namespace=false --force=false", "apply a --dry-run"),
            ("upgrade a --server-side auto --history-max 10 -ndb", "upgrade a -ndb"),
            ("shell -c --version -- --wait", "shell -c --version -- --wait"),
            ("package --version 1.2.3 chart.tgz", "package --version 1.2.3 --chart chart.tgz"),
            ("install a oci://b:1/c --version 1.0.0 --plain-http", "install a --chart oci://b:1/c:1.0.0 --plain-http"),
            ("lint --version=1.0.0 --chart=oci://b/c@sha256:d", "lint --chart=oci://b/c:1.0.0@sha256:d"),
            ("show values oci://b/c:1.0.0 --version 1.0.0", "show values --chart oci://b/c:1.0.0"),
            ("explain --wait é -é", "explain --wait é -é"),
        ] {
            let found = translate(&Cli::command(), ["rqchart"].into_iter().chain(line.split(' ')).map(OsString::from));
            assert_eq!(found.unwrap()[1..].join(" ".as_ref()), expected);
        }
    }
}
