//! Edits that keep the spelling and the comments of a value.
//!
//! A parsed value has lost them: `0022` is 22, and a duplicate key is gone. Their text keeps its findings in the new place.

use rqchart_core::internal::diagnostic::dotted;
use serde_json::{Map, Value};

use super::change::keys;
use super::editor::Editor;
use super::refusal::Refusal;
use super::tree::{Entry, Tree};
use super::{edit, edit_then, expected_values, read, read_expected, split_mark};
use crate::values::Merged;

/// Sets the value at a JSON pointer to the value at `source_path` of the text `source`, as it is written there.
///
/// Passes the new text to `then`, as [`edit_then()`] does. Mappings and lists on the way to the pointer lose their brackets.
///
/// # Errors
///
/// As for [`edit()`]. Also if `source` can't be read, or has no such value.
pub fn copy_then<R>(
    name: &str,
    text: &str,
    path: &str,
    (source, source_path): (&str, &str),
    then: impl FnOnce(&str, &Merged<'_>) -> R,
) -> Result<R, Refusal> {
    let ((mark, bare), source) = (split_mark(text), split_mark(source).1);
    let parsed = read(name, source)?;
    let no_value = || Refusal::new(format!("there is no value to write to {}", dotted(path)));
    let value = parsed.values().pointer(source_path).ok_or_else(no_value)?;
    let expected = expected_values(read(name, bare)?.values(), &keys(path), Some(value))?;
    let with_place = edit(bare, path, Some(&Value::from("placeholder")))?;
    if let Some(new) = copy_text(&with_place, &keys(path), source, &keys(source_path))
        && let Some(after) = read_expected(name, &new, &expected, usize::MAX)
    {
        return Ok(then(&format!("{mark}{new}"), &after));
    }
    // The value has no text of its own, for example because it comes from a merge key. Writing it anew must not hide a mistake.
    match parsed.findings().first() {
        None => edit_then(name, text, path, Some(value), then),
        Some(finding) => Err(Refusal::new(format!("{} cannot be written: {}", dotted(path), finding.message))),
    }
}

fn copy_text(text: &str, keys: &[String], source: &str, source_keys: &[String]) -> Option<String> {
    let text = without_brackets(text, keys)?;
    let (tree, source) = (Tree::parse(&text).ok()?, Tree::parse(source).ok()?);
    let mut editor = Editor::new(&tree, false);
    editor.copy(tree.slot(keys)?, &source, source.slot(source_keys)?)?;
    Some(editor.finish())
}

/// Moves top-level keys below another one, with their comments and their spelling.
///
/// `below` is added if it is missing. A moved key replaces one of the same name there. Keys that the text lacks are ignored.
/// The root and `below` lose their brackets.
///
/// # Errors
///
/// If the text can't be read, if `below` is no mapping, or if the values would change, as when an alias gets before its anchor.
pub fn nest(text: &str, keys: &[String], below: &str) -> Result<String, Refusal> {
    let (mark, bare) = split_mark(text);
    let mut expected = read("", bare)?.into_values();
    let is_moved = |key: &str| key != below && keys.iter().any(|it| it == key);
    let mut moved = Map::new();
    if let Value::Object(all) = &mut expected {
        (moved, *all) = std::mem::take(all).into_iter().partition(|(key, _)| is_moved(key));
    }
    if moved.is_empty() {
        return Ok(text.to_owned());
    }
    let names = moved.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
    let refusal = |reason: &str| Refusal::new(format!("{names} cannot be moved below {below}, {reason}"));
    let is_moved_entry = {
        let keys: Vec<_> = moved.keys().cloned().collect();
        move |entry: &Entry| entry.key.as_ref().is_some_and(|key| keys.contains(key))
    };
    match &mut expected[below] {
        Value::Object(siblings) => siblings.extend(moved),
        missing @ Value::Null => *missing = Value::Object(moved),
        _ => return Err(refusal("which isn't a mapping: remove its value first")),
    }
    let new = without_brackets(bare, &[below.to_owned()]).and_then(|text| {
        let tree = Tree::parse(&text).ok()?;
        let mut editor = Editor::new(&tree, false);
        editor.nest(is_moved_entry, below)?;
        Some(editor.finish())
    });
    match new.filter(|new| read_expected("", new, &expected, usize::MAX).is_some()) {
        Some(new) => Ok(format!("{mark}{new}")),
        None => {
            Err(refusal("for example because of an alias or a second document: move the lines in the text instead"))
        }
    }
}

/// Gives the entries of the root, and of each collection on the way to some keys, their own lines.
fn without_brackets(text: &str, keys: &[String]) -> Option<String> {
    let mut text = text.to_owned();
    for depth in 0..=keys.len() {
        let tree = Tree::parse(&text).ok()?;
        let Some(slot) = tree.slot(&keys[..depth]) else { break };
        if slot.value.collection().is_some_and(|it| it.is_flow && !it.entries.is_empty()) {
            let mut editor = Editor::new(&tree, false);
            editor.unfold(slot)?;
            text = editor.finish();
        }
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copied_value_keeps_its_text() {
        let pasted =
            "v:\n      # why\n      UMASK: 0022 # mask\n      ID: 123456789012345678901\n      a: 1.10\n      a: 1e3\n";
        let lines = "    # why\n    UMASK: 0022 # mask\n    ID: 123456789012345678901\n    a: 1.10\n    a: 1e3\n";
        let cases = [
            ("", pasted, format!("c:\n  e:\n{lines}")),
            ("c:\n  e: {} # none\n  f: 1\n", pasted, format!("c:\n  e: # none\n{lines}  f: 1\n")),
            ("{\"c\":{\"d\":[1]}}\n", pasted, format!("\"c\":\n  \"d\": [1]\n  \"e\":\n{lines}")),
            (
                "c: {}\r\n",
                "v:\n  - yes\n  - |\n    a\n\n    b\n",
                "c:\r\n  e:\r\n    - yes\r\n    - |\r\n      a\r\n\r\n      b\r\n".into(),
            ),
            ("c:\n  e: 1 # one\n", "v:\n  [01, no]\n", "c:\n  e: [01, no] # one\n".into()),
            ("c:\n  e: 1 # one\n", "v: |\n  text\n", "c:\n  e: | # one\n    text\n".into()),
            ("", "{v: 'a\nb'}", "c:\n  e: 'a\n    b'\n".into()),
            ("", "<<: {v: [1]}\n", "c:\n  e:\n    - 1\n".into()),
        ];
        for (text, source, expected) in cases {
            assert_eq!(copy_then("", text, "/c/e", (source, "/v"), |new, _| new.to_owned()), Ok(expected), "{text}");
        }
        let refusal = copy_then("", "", "/c", ("<<: {v: 010}\n", "/v"), |_, _| ()).unwrap_err();
        assert!(refusal.to_string().starts_with("c cannot be written: `010` is 10"), "{refusal}");
    }

    fn nested(text: &str) -> Result<String, String> {
        nest(text, &["a", "b", "c"].map(String::from), "c").map_err(|refusal| refusal.to_string())
    }

    #[test]
    fn nested_keys_keep_their_text() {
        let cases = [
            ("x: 1\n", "x: 1\n"),
            ("a: 0022", "c:\n  a: 0022"),
            (
                "# file\n\n# one\na: {} # x\n  # b: 1\n\nx: 1\nb:\n- |\n  t\n\n  u\ny: 2\n",
                "# file\n\nx: 1\nc:\n  # one\n  a: {} # x\n    # b: 1\n\n  b:\n  - |\n    t\n\n    u\ny: 2\n",
            ),
            ("a: 1.10\nc:\n    a: {z: 1}\n    b: 2\nx: 1\n", "c:\n    b: 2\n    a: 1.10\nx: 1\n"),
            ("a: 1\nc:\n  a: 2", "c:\n  a: 1"),
            ("a: 1\nc:\n  b: 2", "c:\n  b: 2\n  a: 1"),
            ("c: {} # none\r\na: 1\r\na: 2\r\n", "c: # none\r\n  a: 1\r\n  a: 2\r\n"),
            ("c:\na: &x 1\nb: *x\n", "c:\n  a: &x 1\n  b: *x\n"),
            ("c: {a: 1, d: 01}\nb: yes # y\n", "c:\n  a: 1\n  d: 01\n  b: yes # y\n"),
            ("\u{feff}{ x: 1, # one\n  a: [1e3,\n 2] }\n", "\u{feff}x: 1\nc:\n  # one\n  a: [1e3,\n    2]\n"),
            ("{\"a\":{\"z\":1},\"c\":{\"d\":2}}", "\"c\":\n  \"d\": 2\n  \"a\": {\"z\":1}"),
        ];
        for (text, expected) in cases {
            assert_eq!(nested(text).as_deref(), Ok(expected), "{text}");
        }
    }

    #[test]
    fn keys_stay_if_moving_them_would_change_the_values() {
        for (text, reason) in [
            ("a: 1\nc: [1]\n", "a cannot be moved below c, which isn't a mapping"),
            ("a: &x 1\nx: *x\nb: 2\n", "a, b cannot be moved below c, for example because of an alias"),
            ("a: 1\n---\nx: 1\n", "a cannot be moved below c, for example"),
            ("a: [\n", "the text cannot be read"),
        ] {
            assert!(nested(text).is_err_and(|message| message.starts_with(reason)), "{text}: {:?}", nested(text));
        }
    }
}
