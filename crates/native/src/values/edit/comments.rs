//! Finds the comments around each key of a values file.

use rqchart_core::internal::diagnostic::pointer;
use schemars::JsonSchema;
use serde::Serialize;

use super::split_mark;
use super::tree::{Entry, Node, Tree};

/// The comments around a key. Each line begins with its `#`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct KeyComments {
    /// JSON pointer to the key.
    path: String,
    /// Where its line begins in the text, in bytes.
    #[serde(skip)]
    start: usize,
    /// Its line, from 0.
    line: usize,
    /// The lines directly above it, unless they are indented more than the key.
    above: Vec<String>,
    /// The comment at the end of its line, or empty text.
    beside: String,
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
    let (mut line, mut counted) = (0, 0);
    for key in &mut found {
        line += text[counted..key.start].matches('\n').count();
        (key.line, counted) = (line, key.start);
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
    KeyComments {
        path: path.to_owned(),
        start: line.start,
        line: 0,
        above,
        beside: tree.comment(line).map_or_default(rest_of_line),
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
            { "path": "/a", "line": 4, "above": ["# één", "## two"], "beside": "# three" },
            { "path": "/a/b~1c", "line": 5, "above": [], "beside": "" },
            { "path": "/a/d", "line": 7, "above": [], "beside": "" },
            { "path": "/e", "line": 9, "above": [], "beside": "" },
        ]);
        assert_eq!(json!(key_comments(text)), expected);
        assert_eq!(json!(key_comments(&format!("\u{feff}{}", text.replace('\n', "\r\n")))), expected);
    }
}
