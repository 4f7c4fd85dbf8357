//! Shows paths and values in a plan, shortened to what matters.

use crate::diff::lines;
use crate::releases::roles::ObjectRole;
use crate::values::secrets;

/// The longest text that is shown of a value, in characters.
const MAX_SHOWN: usize = 100;

/// Returns a path as people write it: `spec.template.spec.containers[rqlite].image`.
pub(crate) fn field_path(path: &[String]) -> String {
    let mut text = String::new();
    for part in path {
        if part.starts_with('[') {
            text.push_str(part);
        } else if part.contains(['.', '/']) {
            text.push_str(&format!("[{part}]"));
        } else {
            text.push_str(if text.is_empty() { "" } else { "." });
            text.push_str(part);
        }
    }
    text
}

/// Returns the beginning of a long text, and the number of lines for a text of several lines. Two texts can give the
/// same result, so never compare by it.
pub(super) fn abridged(text: &str) -> String {
    if text.contains('\n') {
        return line_count(text.lines().count());
    }
    match text.char_indices().nth(MAX_SHOWN) {
        Some((at, _)) => format!("{}…", &text[..at]),
        None => text.to_owned(),
    }
}

/// Returns the old and the new text of a field, as far as they differ.
pub(super) fn shortened(texts: [Option<String>; 2]) -> [Option<String>; 2] {
    let [Some(from), Some(to)] = &texts else { return texts.map(|text| text.as_deref().map(abridged)) };
    let has_lines = from.contains('\n') || to.contains('\n');
    let (from, to) = if has_lines { changed_lines(from, to) } else { changed_part(from, to) };
    [Some(from), Some(to)]
}

/// Returns two texts of one line. Long texts that begin with the same words are cut shortly before the first difference.
fn changed_part(from: &str, to: &str) -> (String, String) {
    /// How many equal characters are shown before the difference.
    const CONTEXT: usize = 20;
    let equal = from.chars().zip(to.chars()).take_while(|(from, to)| from == to).count();
    let skipped = if equal + CONTEXT < MAX_SHOWN { 0 } else { equal - CONTEXT };
    let shown = |text: &str| {
        let ellipsis = if skipped == 0 { "" } else { "…" };
        let (at, _) = text.char_indices().nth(skipped).unwrap_or((text.len(), ' '));
        format!("{ellipsis}{}", abridged(&text[at..]))
    };
    (shown(from), shown(to))
}

/// Returns the lines that differ between two texts, or their number if they are long or contain secrets.
fn changed_lines(old: &str, new: &str) -> (String, String) {
    let (old, new): (Vec<_>, Vec<_>) = (old.lines().collect(), new.lines().collect());
    let changes = lines::changes(&old, &new);
    let removed: Vec<_> = changes.iter().flat_map(|change| &old[change.old.clone()]).copied().collect();
    let added: Vec<_> = changes.iter().flat_map(|change| &new[change.new.clone()]).copied().collect();
    let shown = |lines: &[&str]| {
        let text = lines.join("; ");
        let is_public = !lines.iter().any(|line| secrets::contains_secret(line));
        if is_public && text.chars().count() <= MAX_SHOWN { text } else { line_count(lines.len()) }
    };
    (shown(&removed), shown(&added))
}

fn line_count(count: usize) -> String {
    if count == 1 { "(1 line)".to_owned() } else { format!("({count} lines)") }
}

/// Whether a key of a ConfigMap is a file of the database, whose secrets rqchart knows.
pub(super) fn is_built_in_file(role: Option<ObjectRole>, key: &str) -> bool {
    match role {
        Some(ObjectRole::Configuration) => ["backup.json", "restore.json", "cdc.json"].contains(&key),
        Some(ObjectRole::Scripts) => {
            ["cluster.env", "init.sql"].contains(&key)
                || crate::chart::embedded_file(&format!("scripts/{key}")).is_some()
        }
        _ => false,
    }
}
