//! Finds objects that are there twice. Hooks of different events may share a name, because they never exist at the same time.

use std::collections::HashMap;

use super::Manifest;
use super::hook::Hook;

/// An object that repeats an earlier one, as the indexes of both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Duplicate {
    pub(crate) earlier: usize,
    pub(crate) later: usize,
}

/// Returns the duplicates in the order of their later objects.
///
/// `namespace` is that of objects without one. `is_hook` is only asked about objects that share a name.
pub(crate) fn find(
    objects: &[Manifest],
    namespace: Option<&str>,
    is_hook: impl Fn(&Manifest) -> bool,
) -> Vec<Duplicate> {
    let mut first_by_name = HashMap::new();
    let mut first_by_event = HashMap::new();
    let mut duplicates = Vec::new();
    for (later, object) in objects.iter().enumerate() {
        let identity = object.identity(namespace);
        let first = *first_by_name.entry(identity).or_insert(later);
        if first == later {
            continue;
        }
        if !(is_hook(&objects[first]) && is_hook(object)) {
            duplicates.push(Duplicate { earlier: first, later });
            continue;
        }
        first_by_event.extend(Hook(&objects[first]).events().map(|event| ((identity, event), first)));
        let earliest =
            Hook(object).events().map(|event| *first_by_event.entry((identity, event)).or_insert(later)).min();
        duplicates.extend(earliest.filter(|earlier| *earlier != later).map(|earlier| Duplicate { earlier, later }));
    }
    duplicates
}
