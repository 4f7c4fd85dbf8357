//! Carries an edit of a file over to a newer version of that file.

use std::ops::Range;

use rqchart::internal::{LineChange, changed_lines};

/// How many unchanged lines [`diff`] shows around a change.
const CONTEXT: usize = 3;

fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// Returns how many lines differ between two texts.
pub(super) fn distance(old: &str, new: &str) -> usize {
    changed_lines(&lines(old), &lines(new)).iter().map(|change| change.old.len() + change.new.len()).sum()
}

/// Returns a text with the changes that two others have made to it. `None` if they change the same or neighbouring lines, as in Git.
pub(super) fn merge(base: &str, sides: [&str; 2]) -> Option<String> {
    let (base, sides) = (lines(base), sides.map(lines));
    let mut changes: Vec<(Range<usize>, &[&str])> = Vec::new();
    for side in &sides {
        changes.extend(changed_lines(&base, side).into_iter().map(|LineChange { old, new }| (old, &side[new])));
    }
    changes.sort_by_key(|(old, _)| (old.start, old.end));
    changes.dedup();
    if changes.windows(2).any(|pair| pair[1].0.start <= pair[0].0.end) {
        return None;
    }
    let (mut merged, mut copied) = (String::new(), 0);
    for (old, new) in changes {
        merged.extend(base[copied..old.start].iter().chain(new).copied());
        copied = old.end;
    }
    Some(merged + &base[copied..].concat())
}

/// Returns the changes between two texts, for people.
pub(super) fn diff(old: &str, new: &str) -> String {
    let (old, new): (Vec<_>, Vec<_>) = (old.lines().collect(), new.lines().collect());
    let signed = |sign: char, lines: &[&str]| lines.iter().map(|line| format!("{sign}{line}\n")).collect::<String>();
    let describe = |change: LineChange| {
        let Range { start, end } = change.old;
        [
            format!("@@ line {} @@\n", start + 1),
            signed(' ', &old[start.saturating_sub(CONTEXT)..start]),
            signed('-', &old[start..end]),
            signed('+', &new[change.new]),
            signed(' ', &old[end..old.len().min(end + CONTEXT)]),
        ]
    };
    changed_lines(&old, &new).into_iter().flat_map(describe).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changes_that_are_apart_or_equal_are_merged() {
        let text = |letters: &str| letters.chars().map(|letter| format!("{letter}\n")).collect::<String>();
        for (one, other, merged) in [
            ("Abcde", "abcdEf", Some("AbcdEf")),
            ("abcde", "ace", Some("ace")),
            ("aBcde", "aBcdE", Some("aBcdE")),
            ("aBcde", "aXcde", None),
            ("aBcde", "abCde", None),
            ("abXcde", "abYcde", None),
            ("ae", "abCde", None),
        ] {
            for sides in [[one, other], [other, one]] {
                assert_eq!(
                    merge(&text("abcde"), sides.map(text).each_ref().map(String::as_str)),
                    merged.map(text),
                    "{sides:?}"
                );
            }
        }
    }
}
