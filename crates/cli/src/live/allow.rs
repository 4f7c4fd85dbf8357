//! The flag `--allow`. Its ids are codes and rules of warnings about the values, and ids of preflight checks.

use rqchart::internal::SecretSearch;
use rqchart_live::Obstacle;

use crate::flags::finding_ids;
use crate::plan::side::PrintedValues;

pub(crate) fn parse(id: &str) -> Result<String, String> {
    if is_obstacle(id) || finding_ids().any(|known| known == id) {
        return Ok(id.to_owned());
    }
    Err(format!(
        "write the code or rule of a warning, or one of {}",
        Obstacle::allowable().collect::<Vec<_>>().join(", ")
    ))
}

/// Like [`parse`], for a command without values.
pub(crate) fn parse_obstacle(id: &str) -> Result<String, &'static str> {
    if is_obstacle(id) { Ok(id.to_owned()) } else { Err("write the id that a refusal has named") }
}

fn is_obstacle(id: &str) -> bool {
    Obstacle::allowable().any(|known| known == id)
}

pub(crate) fn warnings(ids: &[String]) -> Vec<&'static str> {
    finding_ids().filter(|known| ids.iter().any(|id| id == known)).collect()
}

pub(crate) fn obstacles(ids: &[String]) -> Vec<String> {
    ids.iter().filter(|id| is_obstacle(id)).cloned().collect()
}

/// Returns the sentence with this command, and with the flags that accept some obstacles. `flags` are needed, too.
pub(crate) fn way_on(obstacles: &[Obstacle], flags: &[&str]) -> Option<String> {
    let mut ids = Vec::new();
    for obstacle in obstacles.iter().filter(|obstacle| obstacle.can_be_allowed) {
        ids.extend((!ids.contains(&obstacle.id)).then_some(obstacle.id));
    }
    let added: Vec<_> =
        flags.iter().map(ToString::to_string).chain(ids.iter().map(|id| format!("--allow {id}"))).collect();
    added.first()?;
    let arguments: Vec<_> = std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).collect();
    let condition = if obstacles.iter().all(|it| it.can_be_allowed) {
        "To go on anyway"
    } else {
        "When the other errors are corrected"
    };
    let input = if reads_pipe(&arguments) { " with the same input" } else { "" };
    Some(format!("{condition}, run this{input}:\n  rqchart {} {}", shell_words(&arguments), added.join(" ")))
}

/// Whether a command gets values or SQL from a pipe.
fn reads_pipe(arguments: &[String]) -> bool {
    let mut names = arguments.iter().flat_map(|word| word.split([',', '=']));
    let is_file_flag = |word: &String| ["-c", "--command", "-f", "--file"].iter().any(|flag| word.starts_with(flag));
    names.any(|name| name == "-" || name == "-f-" || name.starts_with("/dev/"))
        || arguments.first().is_some_and(|command| command == "shell") && !arguments.iter().any(is_file_flag)
}

/// Quotes the arguments, and leaves out the secrets in the value flags.
fn shell_words(arguments: &[String]) -> String {
    let (mut printed, mut previous, mut words) = (PrintedValues::new(SecretSearch::Wide), "", Vec::new());
    for argument in arguments {
        words.push(match argument.split_once('=').filter(|(flag, _)| flag.starts_with("--set")) {
            Some((flag, value)) => format!("{flag}={}", printed.word(flag, value)),
            None => printed.word(previous, argument),
        });
        previous = argument;
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_command_is_quoted_and_has_no_secret() {
        let arguments =
            ["apply", "-f", "my values.yaml", "--set", "auth.users[0].password=a", "--set=auth.users[1].password=b"];
        let words = shell_words(&arguments.map(str::to_owned));
        let hidden = r#"--set 'auth.users[0].password'="${SECRET1:?}" --set='auth.users[1].password'="${SECRET2:?}""#;
        assert_eq!(words, format!("apply -f 'my values.yaml' {hidden}"));
    }

    #[test]
    fn hiding_a_warning_accepts_no_risk() {
        assert_eq!(finding_ids().find(|id| is_obstacle(id)), None);
    }
}
