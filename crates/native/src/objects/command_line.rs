//! Reads how a container that a person has written starts rqlited, and says where that can't be read completely.

mod script;
mod variables;

use rqchart_core::internal::flag_value;
use rqchart_core::internal::rqlited::{Flag, Kind, is_true};
use rqchart_core::internal::topology::flag_name;
use serde_json::Value;

use super::as_text;
use super::views::{ContainerView, PodView, StatefulSetView, items, text};
use crate::Manifest;
use variables::Variables;

const RQLITED: &str = "rqlited";
/// The entrypoint of rqlite's image. It adds flags for some variables, and the data folder.
pub(crate) const ENTRYPOINT: &str = "docker-entrypoint.sh";
const DEFAULT_FOLDER: &str = "/rqlite/file/data";
/// No more words of a command line are read.
const MAX_WORDS: usize = 2000;

/// The arguments of rqlited.
#[derive(Debug, Default)]
pub(crate) struct CommandLine {
    /// Each flag with its value, as one argument. A value that isn't known keeps its `$`.
    pub(crate) flags: Vec<String>,
    /// The data folder, if it is known.
    pub(crate) folder: Option<String>,
    /// Why flags may be missing, or may not always apply.
    pub(crate) gaps: Vec<String>,
    /// How many commands start rqlited.
    pub(crate) starts: usize,
    /// Whether a script runs other commands, too.
    pub(crate) does_more: bool,
}

impl CommandLine {
    /// Reads the container of a workload that runs rqlite. `objects` may have its ConfigMaps.
    pub(crate) fn read(workload: &Value, objects: &[Manifest]) -> Self {
        let (workload, mut line) = (StatefulSetView(workload), Self::default());
        let container = workload.rqlite_container();
        let mut variables = Variables::read(container, objects, &mut line.gaps);
        let [command, args] = ["command", "args"].map(|key| items(&container.json()[key]));
        let (has_command, entries) = (command.len() > 0, command.chain(args).take(MAX_WORDS));
        let mut words: Vec<_> = entries.map(|word| variables.expand_for_kubelet(&as_text(word))).collect();
        if !has_command && words.first().is_none_or(|word| word == "run" || word.starts_with('-')) {
            words.insert(0, ENTRYPOINT.to_owned());
        }
        let commands = match find_script(&words, workload.template(), container, objects) {
            Some((text, arguments)) => script::run(text, arguments, &mut variables, &mut line.gaps),
            None => vec![words.clone()],
        };
        for command in &commands {
            match script::find_start(command) {
                Some(start) => line.add_start(&command[start..], &variables),
                None => line.does_more = true,
            }
        }
        if line.starts == 0 {
            line.gaps.push(format!("{} starts rqlited in a way that isn't visible here", words[0]));
            let all = joined(commands.iter().flatten().map(String::as_str));
            let is_known = |flag: &String| flag.starts_with('-') && Flag::find(flag_name(flag)).is_some();
            line.flags = variables.entrypoint_flags(&mut line.gaps);
            line.flags.extend(all.into_iter().filter(is_known));
        } else if line.starts > 1 {
            line.gaps.push(format!("the script starts rqlited in {} places, whose flags are all taken", line.starts));
        }
        if let Some(folder) = line.folder.as_mut().filter(|folder| !folder.starts_with('/')) {
            *folder =
                format!("{}/{folder}", text(container.json(), "/workingDir").unwrap_or_default().trim_end_matches('/'));
        }
        line.gaps.dedup();
        line
    }

    /// Reads a command whose first word is rqlited or the entrypoint.
    fn add_start(&mut self, words: &[String], variables: &Variables) {
        let is_entrypoint = file_name(&words[0]) == ENTRYPOINT;
        let mut arguments = joined(words[1..].iter().map(String::as_str));
        let folder = if is_entrypoint {
            self.flags.extend(variables.entrypoint_flags(&mut self.gaps));
            variables.get("DATA_DIR").map_or(Some(DEFAULT_FOLDER.to_owned()), Clone::clone)
        } else {
            arguments.pop_if(|last| !last.starts_with('-'))
        };
        let (mut follows_unknown_flag, is_known) = (false, |folder: &String| !folder.starts_with(['$', '~']));
        for argument in arguments.into_iter().chain(folder.clone().filter(|folder| folder.starts_with('$'))) {
            let is_value = std::mem::take(&mut follows_unknown_flag);
            if argument.starts_with('-') {
                follows_unknown_flag = !argument.contains('=') && Flag::find(flag_name(&argument)).is_none();
                self.flags.push(argument);
            } else if argument.starts_with('$') {
                self.gaps.push(format!("{argument} can have more flags"));
            } else if let Some(flag) = self.flags.last_mut().filter(|_| is_value) {
                *flag = format!("{flag}={argument}");
            } else if argument != "run" {
                self.gaps.push(format!("{argument} is neither a flag nor the data folder"));
            }
        }
        (self.starts, self.folder) = (self.starts + 1, folder.filter(is_known));
    }

    /// Whether a flag is true wherever rqlited starts.
    pub(crate) fn is_always(&self, name: &str) -> bool {
        let count = self.flags.iter().filter(|flag| flag_name(flag) == name).count();
        flag_value(&self.flags, name).is_some_and(is_true) && count >= self.starts
    }
}

/// Returns the script that a command runs, with its arguments from `$0` on. It follows `sh -c`, or is a file of a ConfigMap.
fn find_script<'a>(
    words: &'a [String],
    pod: PodView<'_>,
    container: ContainerView<'_>,
    objects: &'a [Manifest],
) -> Option<(&'a str, &'a [String])> {
    let is_shell = ["sh", "ash", "bash", "dash"].contains(&file_name(&words[0]));
    let at = if is_shell { 1 + words[1..].iter().position(|word| !word.starts_with('-'))? } else { 0 };
    if words[..at].iter().any(|option| option.starts_with('-') && option.contains('c')) {
        return Some((&words[at], &words[at + 1..]));
    }
    let file = |mount: &Value| {
        let (path, sub_path) = (text(mount, "/mountPath")?.trim_end_matches('/'), text(mount, "/subPath"));
        let key = sub_path.filter(|_| words[at] == path).or_else(|| words[at].strip_prefix(path)?.strip_prefix('/'))?;
        variables::config_map(objects, &pod.volume(text(mount, "/name")?).json()["configMap"])?[key].as_str()
    };
    Some((container.mounts().find_map(file)?, &words[at..]))
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Writes each flag as one argument: `-raft-snap 1024` and `--raft-snap=1024` become `-raft-snap=1024`.
pub(crate) fn joined<'a>(words: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let (mut words, mut arguments) = (words.into_iter().peekable(), Vec::new());
    while let Some(word) = words.next() {
        let word = word.strip_prefix('-').filter(|rest| rest.starts_with('-')).unwrap_or(word);
        let takes_value = word.strip_prefix('-').and_then(Flag::find).is_some_and(|flag| flag.kind != Kind::Bool);
        arguments
            .push(words.next_if(|_| takes_value).map_or_else(|| word.to_owned(), |value| format!("{word}={value}")));
    }
    arguments
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{objects, values};

    const OBJECTS: &str =
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: files}, data: {FK: 'on', run.sh: 'rqlited \"$@\" /a'}}";

    fn read(container: &str) -> CommandLine {
        let container = values::file("container", container.as_bytes()).into_values();
        let pod =
            json!({ "containers": [container], "volumes": [{ "name": "files", "configMap": { "name": "files" } }] });
        CommandLine::read(
            &json!({ "spec": { "template": { "spec": pod } } }),
            &objects::parse_text("", OBJECTS).unwrap(),
        )
    }

    #[test]
    fn flags_are_found_in_arguments_variables_and_scripts() {
        let extensions = "-extensions-path=/opt/extensions/icu.zip,/opt/extensions/misc.zip";
        let script = r##"["# -auth is off\nrm -f x; echo start rqlited\nexec rqlited -raft-snap 1024 \\\n --fk -node-id $(hostname -f) /d 2>&1"]"##;
        for (container, flags, folder) in [
            ("{}", "", DEFAULT_FOLDER),
            (
                "{args: [-raft-snap, 9, -old, a, -older], env: [{name: DATA_DIR, value: /d}]}",
                "-raft-snap=9 -old=a -older",
                "/d",
            ),
            ("{env: [{name: SQLITE_EXTENSIONS, value: 'icu misc'}]}", extensions, DEFAULT_FOLDER),
            ("{envFrom: [{prefix: ENABLE_, configMapRef: {name: files}}]}", "-fk", DEFAULT_FOLDER),
            ("{env: [{name: ENABLE_FK, valueFrom: {configMapKeyRef: {name: files, key: FK}}}]}", "-fk", DEFAULT_FOLDER),
            ("{command: [/bin/rqlited, d], workingDir: /w, env: [{name: ENABLE_FK, value: a}]}", "", "/w/d"),
            (
                "{args: ['-raft-snap=$(N)', '-auth=$$(N)'], env: [{name: 'N', value: '7'}]}",
                "-raft-snap=7 -auth=$(N)",
                DEFAULT_FOLDER,
            ),
            (&format!("{{command: [sh, -ec], args: {script}}}"), "-raft-snap=1024 -fk -node-id=$(hostname -f)", "/d"),
            (
                "{command: [sh, -c, 'D=/d; rqlited $A \"${D}/db\"'], env: [{name: A, value: -fk -auth a}]}",
                "-fk -auth=a",
                "/d/db",
            ),
            (
                "{command: [sh, -c, 'export ENABLE_FK=1; docker-entrypoint.sh \"$0\" \"$@\"', -auth, a]}",
                "-fk -auth=a",
                DEFAULT_FOLDER,
            ),
            ("{command: [sh, /s/run.sh, -fk], volumeMounts: [{name: files, mountPath: /s}]}", "-fk", "/a"),
        ] {
            let line = read(container);
            assert_eq!((&*line.flags.join(" "), line.folder.as_deref()), (flags, Some(folder)), "{container}");
            assert_eq!(line.gaps, [""; 0], "{container}");
        }
    }

    #[test]
    fn a_command_line_that_is_not_read_completely_says_so() {
        for (container, flags, gap) in [
            (
                "{command: [sh, -c, 'F=-fk; [ $X ] && F=\"$F -auth a\"; exec rqlited $F /d']}",
                "-fk -auth=a",
                "the script sets F",
            ),
            ("{command: [sh, -c, 'rqlited $MORE /d']}", "", "$MORE can have more flags"),
            ("{command: [sh, -c, 'rqlited `cat flags` /d']}", "", "can have more flags"),
            ("{command: [sh, -c, 'if a; then rqlited /d; else rqlited -fk /d; fi']}", "-fk", "in 2 places"),
            ("{command: [/start.sh, -x, -fk]}", "-fk", "/start.sh starts rqlited in a way"),
            ("{envFrom: [{configMapRef: {name: other}}]}", "", "ConfigMap/other"),
            ("{envFrom: [{secretRef: {name: files}}]}", "", "Secret/files"),
            ("{env: [{name: ENABLE_FK, valueFrom: {secretKeyRef: {name: a, key: b}}}]}", "", "ENABLE_FK"),
        ] {
            let line = read(container);
            assert_eq!(line.flags.join(" "), flags, "{container}");
            assert!(line.gaps.iter().any(|text| text.contains(gap)), "{container}: {line:?}");
        }
    }
}
