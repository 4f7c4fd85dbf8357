//! Finds the comments around each key of a values file.

use rqchart_core::diagnostic::pointer;
use schemars::JsonSchema;
use serde::Serialize;

use super::split_mark;
use super::tree::{Entry, Node, Tree};

/// The comments around a key. Each line begins with its `#`.
#[derive(Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct KeyComments {
    /// JSON pointer to the key.
    path: String,
    /// The lines directly above it, unless they are indented more than the key.
    above: Vec<String>,
    /// The comment at the end of its line, or empty text.
    beside: String,
    /// The next line if that is a comment, or empty text.
    below: String,
}

/// Returns the comments of all keys outside of lists and brackets. The text must have no syntax error.
pub fn key_comments(text: &str) -> Vec<KeyComments> {
    let text = split_mark(text).1.replace("\r\n", "\n");
    let mut found = Vec::new();
    if let Ok(tree) = Tree::parse(&text)
        && let Some(root) = &tree.root
    {
        collect(&tree, root, "", &mut found);
    }
    found
}

fn collect(tree: &Tree<'_>, node: &Node, parent: &str, found: &mut Vec<KeyComments>) {
    let Some(collection) = node.collection().filter(|it| !it.is_flow) else { return };
    for entry in &collection.entries {
        let Some(key) = &entry.key else { continue };
        let path = pointer(parent, key);
        found.push(read(tree, entry, &path));
        collect(tree, &entry.value, &path, found);
    }
}

fn read(tree: &Tree<'_>, entry: &Entry, path: &str) -> KeyComments {
    let line = tree.line(entry.start);
    let column = tree.column(entry.start);
    let rest_of_line = |start: usize| tree.text[start..tree.line(start).end].to_owned();
    let earlier = std::iter::successors(Some(line.clone()), |line| Some(tree.line(line.start.checked_sub(1)?)));
    let comments = earlier.skip(1).map_while(|line| tree.comment_line(line));
    let mut above: Vec<_> = comments.take_while(|start| tree.column(*start) <= column).map(rest_of_line).collect();
    above.reverse();
    let next_line = tree.line(tree.next_line(line.end));
    KeyComments {
        path: path.to_owned(),
        above,
        beside: tree.comment(line).map(rest_of_line).unwrap_or_default(),
        below: tree.comment_line(next_line).map(rest_of_line).unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_key_has_only_its_own_comments() {
        let text =
            "# file\n\n# één\n## two\na: # three\n  b/c: |\n    # text\n  d: [] \n    # - example\ne: \"# text\"";
        let expected = json!([
            { "path": "/a", "above": ["# één", "## two"], "beside": "# three", "below": "" },
            { "path": "/a/b~1c", "above": [], "beside": "", "below": "" },
            { "path": "/a/d", "above": [], "beside": "", "below": "# - example" },
            { "path": "/e", "above": [], "beside": "", "below": "" },
        ]);
        assert_eq!(json!(key_comments(text)), expected);
        assert_eq!(json!(key_comments(&format!("\u{feff}{}", text.replace('\n', "\r\n")))), expected);
    }
}
