//! Finds secrets in text that isn't parsed, such as values that are commented out, or a configuration file in a value.

use std::collections::BTreeSet;

use super::names::{self, Meaning};
use crate::values::secrets::contains_secret;

/// Reads the lines of a text in their order, because a secret can continue on the next line.
#[derive(Default)]
pub(super) struct LineReader {
    /// The indentation of a key whose secret is on the lines below it.
    secret_block: Option<usize>,
    is_in_private_key: bool,
    /// Whether the last line has the name of a secret variable or flag.
    follows_secret_name: bool,
}

impl LineReader {
    /// Returns whether the next line has a secret. Its `#` count as spaces.
    pub(super) fn has_secret(&mut self, line: &str) -> bool {
        let content = line.trim_start_matches([' ', '\t', '#']);
        let indentation = line.len() - content.len();
        let entry = content.trim_start_matches("- ").trim();
        self.secret_block = self.secret_block.filter(|outer| indentation > *outer || content.is_empty());
        let is_value = entry.starts_with("value:") || content.starts_with("- ") && !entry.contains(": ");
        let is_continued =
            self.secret_block.is_some() || self.is_in_private_key || self.follows_secret_name && is_value;

        let has_key = names::has_private_key(entry);
        // A key can lack its last line.
        self.is_in_private_key =
            has_key && !entry.contains("-----END") || self.is_in_private_key && !has_key && !entry.contains(' ');
        let name = entry.strip_prefix("name:").or_else(|| entry.strip_prefix("--").filter(|flag| !flag.contains('=')));
        self.follows_secret_name = name.is_some_and(is_secret_name);
        let block =
            entry.split_once(':').filter(|(_, rest)| rest.trim().trim_start_matches(['|', '>', '-', '+']).is_empty());
        if block.is_some_and(|(key, rest)| key == "stringData" || is_secret_name(key) && !rest.is_empty()) {
            self.secret_block = self.secret_block.or(Some(indentation));
        }
        // Examples have `password=…`.
        is_continued || has_key || contains_secret(&entry.replace('…', "")) || has_secret_entry(entry)
    }
}

/// Returns the keys of a values file that have a private key as their default or their example, each after its parent.
pub(super) fn private_key_names(text: &str) -> BTreeSet<[&str; 2]> {
    let (mut found, mut parents) = (BTreeSet::new(), Vec::<(usize, &str)>::new());
    for line in text.lines() {
        let content = line.trim_start_matches([' ', '\t', '#']);
        let indentation = line.len() - content.len();
        if let Some((key, _)) = content.trim_start_matches("- ").split_once(':').filter(|(key, _)| !key.contains(' ')) {
            parents.truncate(parents.partition_point(|(outer, _)| *outer < indentation));
            parents.push((indentation, key));
        }
        if let [.., (_, parent), (_, key)] = parents[..]
            && names::has_private_key(content)
        {
            found.insert([parent, key]);
        }
    }
    found
}

fn is_secret_name(name: &str) -> bool {
    names::meaning(&[name]) == Meaning::Secret
}

/// Whether a line has an entry such as `password: x`. In a sentence, the value must be the last word.
pub(super) fn has_secret_entry(line: &str) -> bool {
    let mut is_secret_variable = false;
    line.split([',', '{', '}', '#']).any(|part| {
        let Some((before, value)) = part.split_once(':') else { return false };
        let (before, value) = (before.trim(), value.trim().trim_matches(['"', '\'']));
        let key = before.rsplit(' ').next().unwrap_or_default().trim_matches(['"', '\'']);
        let is_secret = is_secret_name(key) || key == "value" && is_secret_variable;
        is_secret_variable = key == "name" && is_secret_name(value);
        let is_sentence = before.contains(' ') && value.contains(' ');
        is_secret && !is_sentence && !value.starts_with('$') && !["", "true", "false", "null", "[]"].contains(&value)
    })
}
