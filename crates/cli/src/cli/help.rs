//! The text of `rqchart --help`, with the commands in groups. clap can only print one list.

use clap::Command;

const GROUPS: &[(&str, &[&str])] = &[
    ("Install and change", &["apply", "plan", "list", "history", "get", "rollback", "delete"]),
    ("Watch, back up and repair", &["status", "logs", "shell", "backup", "restore", "restore-rows", "recover"]),
    ("Write values", &["serve", "explain", "show", "schema", "import", "users"]),
    ("Check values", &["lint", "review", "simulate", "test"]),
    ("Render for other tools", &["template", "secrets", "export", "fn", "post-render", "argocd"]),
    ("Edit the chart", &["create", "package"]),
    ("Set up", &["completion"]),
];

/// Returns the program with the grouped help. Commands that this build lacks are left out.
pub(super) fn grouped(program: Command) -> Command {
    let mut groups = String::new();
    for (title, names) in GROUPS {
        let line = |command: &Command| Some(format!("  {:<12}  {}\n", command.get_name(), command.get_about()?));
        let lines: String = names.iter().filter_map(|name| line(program.find_subcommand(name)?)).collect();
        if !lines.is_empty() {
            groups.push_str(&format!("{title}:\n{lines}\n"));
        }
    }
    program.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{groups}Options:\n{{options}}{{after-help}}"
    ))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::cli::Cli;

    #[test]
    fn no_struct_of_arguments_replaces_the_description_of_its_command() {
        let descriptions = |program: &Command| {
            program
                .get_subcommands()
                .map(|it| (it.get_about().cloned(), it.get_long_about().cloned()))
                .collect::<Vec<_>>()
        };
        let mut program = Cli::command();
        let deferred = descriptions(&program);
        program.build();
        assert_eq!(descriptions(&program), deferred);
    }

    #[test]
    fn each_command_is_in_one_group() {
        for command in Cli::command().get_subcommands().filter(|command| !command.is_hide_set()) {
            let name = command.get_name();
            assert_eq!(GROUPS.iter().filter(|(_, names)| names.contains(&name)).count(), 1, "{name}");
        }
    }
}
