//! Reads the commands of a shell script. It doesn't follow conditions or loops: each command counts once.

use std::collections::HashSet;

use super::variables::{Variables, name_at, shell_name};
use super::{ENTRYPOINT, MAX_WORDS, RQLITED, file_name};

/// Returns the commands of a script, with the variables of those that start rqlited expanded. `arguments` begin with `$0`.
pub(super) fn run(
    script: &str,
    arguments: &[String],
    variables: &mut Variables,
    gaps: &mut Vec<String>,
) -> Vec<Vec<String>> {
    let (mut commands, mut assigned) = (split(script), HashSet::new());
    if commands.iter().map(Vec::len).sum::<usize>() > MAX_WORDS {
        gaps.push(format!("the script has more than {MAX_WORDS} words, and isn't read"));
        return Vec::new();
    }
    for (number, argument) in arguments.iter().enumerate() {
        variables.set(&number.to_string(), Some(argument.clone()));
    }
    for command in &mut commands {
        let start = find_start(command);
        for word in &command[..start.unwrap_or(command.len())] {
            if let Some((name, value)) =
                word.split_once('=').filter(|(name, _)| !name.is_empty() && name_at(name) == *name)
            {
                variables.set(name, Some(variables.expand_for_shell(value)));
                assigned.insert(name.to_owned());
            }
        }
        let Some(start) = start else { continue };
        let is_redirection = |word: &String| word.trim_start_matches(['1', '2']).starts_with(['>', '<']);
        let words = command[start..].iter().take_while(|word| !is_redirection(word)).flat_map(|word| {
            if word == "$@" || word == "${@}" {
                return arguments.iter().skip(1).cloned().collect();
            }
            let value = variables.expand_for_shell(word);
            let name = word.strip_prefix('$').and_then(shell_name).filter(|(_, length)| length + 1 == word.len());
            let Some((name, _)) =
                name.filter(|_| value.trim_start().starts_with(['-', '$']) || value.trim().is_empty())
            else {
                return vec![value];
            };
            if assigned.contains(name) {
                gaps.push(format!("the script sets {name}, and only the last value before the start is taken"));
            }
            split(&value).concat()
        });
        *command = words.take(MAX_WORDS).collect();
    }
    commands
}

/// Returns the position of the word that starts rqlited. Words such as `exec` or `then` can stand before it.
pub(super) fn find_start(command: &[String]) -> Option<usize> {
    let mut words =
        command.iter().take_while(|word| !["echo", "printf"].contains(&word.as_str())).map(|word| file_name(word));
    let first = words.position(|name| name == RQLITED || name == ENTRYPOINT)?;
    // The entrypoint runs any other program as it is.
    Some(first + usize::from(command.get(first + 1).is_some_and(|word| file_name(word) == RQLITED)))
}

/// Splits a script into commands, and those into words without their quotes. A substituted command stays in its word.
fn split(script: &str) -> Vec<Vec<String>> {
    let (mut commands, mut command, mut word) = (Vec::new(), Vec::new(), String::new());
    let (mut quote, mut depth, mut is_comment) = (None, 0, false);
    let mut characters = script.chars().chain(['\n']);
    while let Some(c) = characters.next() {
        is_comment &= c != '\n';
        match c {
            _ if is_comment => {}
            '\\' if quote != Some('\'') => word.extend(characters.next().filter(|next| *next != '\n')),
            '(' if depth > 0 || word.ends_with('$') && quote != Some('\'') => (depth, word) = (depth + 1, word + "("),
            ')' if depth > 0 => (depth, word) = (depth - 1, word + ")"),
            _ if depth > 0 => word.push(c),
            '`' if quote == Some(c) => (quote, word) = (None, word + ")"),
            '`' if quote.is_none() => (quote, word) = (Some(c), word + "$("),
            _ if quote == Some(c) => quote = None,
            _ if quote.is_some() => word.push(c),
            '"' | '\'' => quote = Some(c),
            '#' if word.is_empty() => is_comment = true,
            _ if c.is_whitespace() || ";&|()".contains(c) => {
                command.extend((!word.is_empty()).then(|| std::mem::take(&mut word)));
                if (c == '\n' || !c.is_whitespace()) && !command.is_empty() {
                    commands.push(std::mem::take(&mut command));
                }
            }
            _ => word.push(c),
        }
    }
    commands
}
