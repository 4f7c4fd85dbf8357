//! Finds settings and ids by words in their names and descriptions.

use std::cmp::Reverse;
use std::fmt;

use crate::ids::{Id, IdKind};
use crate::schema::{Reference, Setting, first_sentence};

/// Something that has a name and a description.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Topic {
    /// A setting, by its path.
    Setting(String),
    /// A finding, consequence, problem or obstacle.
    Id(Id),
}

impl fmt::Display for Topic {
    /// Writes the name.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Setting(path) => f.write_str(path),
            Self::Id(id) => f.write_str(id.name),
        }
    }
}

/// Returns the settings and the given ids that have all words of a query, the best match first, each with the first sentence about it.
///
/// ```
/// let search = |query| rqchart_core::internal::search::search(query, rqchart_core::internal::ids::all());
/// assert_eq!(search("memory")[0].0.to_string(), "resources.requests.memory");
/// assert_eq!(search("even number of voters")[0].0.to_string(), "even-voters");
/// assert!(search("nonsense").is_empty());
/// ```
pub fn search(query: &str, ids: impl Iterator<Item = Id>) -> Vec<(Topic, &'static str)> {
    let query = words(query);
    let mut found: Vec<_> = entries(ids).into_iter().filter_map(|entry| Some((entry.score(&query)?, entry))).collect();
    // Then settings, first those that most people need, and those of all pods before those of a part of them.
    let depth = |entry: &Entry| entry.topic.to_string().split('.').count();
    found.sort_by_key(|(score, entry)| (Reverse(*score), entry.level, depth(entry)));
    found.into_iter().map(|(_, entry)| (entry.topic, first_sentence(entry.text))).collect()
}

/// A topic with everything that is searched.
struct Entry {
    topic: Topic,
    other_names: Vec<&'static str>,
    text: &'static str,
    more_text: String,
    /// The index in [`LEVELS`]. Topics without a level have a higher number.
    level: usize,
}

/// The levels of settings, from the one that most people need.
const LEVELS: [&str; 3] = ["essential", "advanced", "expert"];

fn entries(ids: impl Iterator<Item = Id>) -> Vec<Entry> {
    let mut entries = Vec::new();
    add_settings(&Reference::built_in().root(), "", &mut entries);
    // The code of a rule says more about the same subject.
    entries.extend(ids.filter(|id| id.kind != IdKind::Rule).map(|id| Entry {
        other_names: Vec::new(),
        text: id.meaning,
        more_text: format!("{} {}", id.advice, id.reported),
        level: usize::MAX,
        topic: Topic::Id(id),
    }));
    entries
}

fn add_settings(parent: &Setting<'static>, prefix: &str, entries: &mut Vec<Entry>) {
    for name in parent.names() {
        let Some(setting) = parent.child(name) else { continue };
        let path = format!("{prefix}{name}");
        let is_list = setting.child("0").is_some();
        add_settings(&setting, &if is_list { format!("{path}[0].") } else { format!("{path}.") }, entries);
        let (other_names, text) = (setting.also().collect(), setting.description());
        let level = setting.annotation("level").and_then(|level| LEVELS.iter().position(|known| level == known));
        let level = level.unwrap_or(LEVELS.len());
        entries.push(Entry { topic: Topic::Setting(path), other_names, text, more_text: String::new(), level });
    }
}

impl Entry {
    /// Returns how well the topic matches a query. `None` if it lacks a word.
    fn score(&self, query: &[String]) -> Option<u32> {
        let name = self.topic.to_string();
        let (parents, last) = name.rsplit_once('.').unwrap_or(("", &name));
        query.iter().try_fold(0, |sum, word| {
            let is_name = |name: &str| name.eq_ignore_ascii_case(word);
            let score = if is_name(last) || self.other_names.iter().any(|name| is_name(name)) {
                100
            } else {
                let text = best(self.text, word).max(best(&self.more_text, word));
                (20 * best(last, word)).max(5 * best(parents, word)).max(text)
            };
            (score > 0).then_some(sum + score)
        })
    }
}

/// Returns the best [`similarity`] of a word in a text. Words that are written as one count too: `storageclass`, `crashloop`.
fn best(text: &str, query: &str) -> u32 {
    let words = words(text);
    let is_compound = (2..=4).any(|length| words.windows(length).any(|run| run.concat() == query));
    if is_compound { 2 } else { words.iter().map(|word| similarity(word, query)).max().unwrap_or(0) }
}

/// Returns 2 for equal words, 1 if one begins with the other, such as a plural, and otherwise 0.
fn similarity(word: &str, query: &str) -> u32 {
    let is_plural =
        |long: &str, short: &str| short.len() > 3 && long.starts_with(short) && long.len() <= short.len() + 2;
    if word == query { 2 } else { u32::from(query.len() > 2 && word.starts_with(query) || is_plural(query, word)) }
}

/// Splits names and sentences into words in lower case: `storageClassName` has three.
fn words(text: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut was_lower = false;
    for c in text.chars() {
        if !c.is_alphanumeric() || was_lower && c.is_uppercase() {
            words.push(String::new());
        }
        was_lower = c.is_lowercase();
        let word = words.last_mut().expect("there is always a word");
        word.extend(c.to_lowercase().filter(|c| c.is_alphanumeric()));
    }
    words.into_iter().filter(|word| !word.is_empty()).collect()
}
