//! Finds the changed lines between two texts.

use std::ops::Range;

use similar::algorithms::{Capture, Compact, Replace, myers};
use similar::{DiffOp, DiffTag};

/// Lines of the old text that lines of the new one replace. At most one of the two ranges is empty.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// Indices of old lines.
    pub old: Range<usize>,
    /// Indices of new lines.
    pub new: Range<usize>,
}

/// Returns the changes in their order.
pub fn changes(old: &[&str], new: &[&str]) -> Vec<Change> {
    let changed = operations(old, new).into_iter().filter(|operation| operation.tag() != DiffTag::Equal);
    changed.map(|operation| Change { old: operation.old_range(), new: operation.new_range() }).collect()
}

/// Returns the equal and the changed parts of two texts, in their order.
///
/// Myers' algorithm limits its search as Git does, so large texts with many changes may get more changed lines than necessary. A deadline
/// would make the result depend on the machine.
pub(super) fn operations(old: &[&str], new: &[&str]) -> Vec<DiffOp> {
    // `capture_diff_slices` does the same, but links all other algorithms into the page's engine.
    let mut hook = Compact::new(Replace::new(Capture::new()), old, new);
    let Ok(()) = myers::diff(&mut hook, old, 0..old.len(), new, 0..new.len());
    hook.into_inner().into_inner().into_ops()
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    /// Returns the old text with all changes made.
    fn patched<'a>(old: &[&'a str], new: &[&'a str]) -> Vec<&'a str> {
        let mut text = old.to_vec();
        for change in changes(old, new).into_iter().rev() {
            assert!(!(change.old.is_empty() && change.new.is_empty()));
            text.splice(change.old, new[change.new].iter().copied());
        }
        text
    }

    fn text() -> impl Strategy<Value = Vec<&'static str>> {
        vec(proptest::sample::select(vec!["a", "b", "c"]), 0..12)
    }

    proptest! {
        #[test]
        fn changes_turn_one_text_into_the_other(old in text(), new in text()) {
            prop_assert_eq!(patched(&old, &new), new);
        }
    }

    #[test]
    fn equal_lines_are_no_changes() {
        assert_eq!(changes(&["a", "b", "c"], &["a", "x", "y", "c"]), [Change { old: 1..2, new: 1..3 }]);
        assert_eq!(changes(&[], &["a"]), [Change { old: 0..0, new: 0..1 }]);
        assert_eq!(changes(&["a"], &["a"]), []);
    }

    /// A search for the fewest changes would take billions of steps here.
    #[test]
    fn a_long_text_is_compared_with_its_reverse() {
        let lines: Vec<_> = (0..50_000).map(|line| line.to_string()).collect();
        let old: Vec<_> = lines.iter().map(String::as_str).collect();
        let new: Vec<_> = old.iter().rev().copied().collect();
        assert_eq!(patched(&old, &new), new);
    }
}
