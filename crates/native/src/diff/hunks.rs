//! The changed lines of a text, in hunks as `diff -u` shows them.

use schemars::JsonSchema;
use serde::Serialize;
use similar::{ChangeTag, DiffOp};

use super::lines;

/// How many unchanged lines are shown before and after changed ones.
const CONTEXT: usize = 3;

/// A group of changed lines, with a few unchanged ones around them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Hunk {
    /// The number of its first line in the old text, from 1.
    pub from_line: usize,
    /// The number of its first line in the new text, from 1.
    pub to_line: usize,
    /// Its lines.
    pub lines: Vec<Line>,
}

/// A line of a hunk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Line {
    /// Which text has the line.
    pub tag: Tag,
    /// The text, without the line break.
    pub text: String,
}

/// Which of two texts has a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
pub enum Tag {
    /// Both.
    #[serde(rename = " ")]
    Same,
    /// Only the new one.
    #[serde(rename = "+")]
    Added,
    /// Only the old one.
    #[serde(rename = "-")]
    Removed,
}

/// Returns the differences between two texts.
pub fn hunks(old: &str, new: &str) -> Vec<Hunk> {
    let (old, new): (Vec<_>, Vec<_>) = (old.lines().collect(), new.lines().collect());
    let groups = similar::group_diff_ops(lines::operations(&old, &new), CONTEXT);
    groups.iter().map(|group| hunk(&old, &new, group)).collect()
}

fn hunk(old: &[&str], new: &[&str], group: &[DiffOp]) -> Hunk {
    let lines = group.iter().flat_map(|operation| operation.iter_changes(old, new)).map(|change| {
        let tag = match change.tag() {
            ChangeTag::Equal => Tag::Same,
            ChangeTag::Insert => Tag::Added,
            ChangeTag::Delete => Tag::Removed,
        };
        Line { tag, text: change.value().to_owned() }
    });
    Hunk { from_line: group[0].old_range().start + 1, to_line: group[0].new_range().start + 1, lines: lines.collect() }
}
