//! Matches the releases of both sides: by path, and the rest by name and namespace.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::releases::ReviewedRelease;

/// A release before and after the change. At least one side has it.
pub(crate) struct Pair {
    pub(super) old: Option<ReviewedRelease>,
    pub(super) new: Option<ReviewedRelease>,
}

impl Pair {
    /// Returns the path of the new release, or else that of the old one.
    pub(super) fn path(&self) -> &Path {
        &self.new.as_ref().or(self.old.as_ref()).expect("a pair has a release").path
    }
}

/// Returns the pairs, ordered by path.
pub(crate) fn pair(old: Vec<ReviewedRelease>, new: Vec<ReviewedRelease>) -> Vec<Pair> {
    let mut old: BTreeMap<_, _> = old.into_iter().map(|release| (release.path.clone(), release)).collect();
    let mut pairs: Vec<_> = new.into_iter().map(|new| Pair { old: old.remove(&new.path), new: Some(new) }).collect();
    let added: Vec<_> = (0..pairs.len()).filter(|&index| pairs[index].old.is_none()).collect();
    let is_candidate =
        |old: &ReviewedRelease, pair: &Pair| pair.new.as_ref().is_some_and(|new| may_be_renamed(old, new));
    let mut renames = Vec::new();
    for release in old.values() {
        // With a choice, a wrong guess would hide that a release is removed.
        let Some(&index) = only(added.iter().filter(|&&index| is_candidate(release, &pairs[index]))) else { continue };
        if only(old.values().filter(|other| is_candidate(other, &pairs[index]))).is_some() {
            renames.push((index, release.path.clone()));
        }
    }
    for (index, path) in renames {
        pairs[index].old = old.remove(&path);
    }
    pairs.extend(old.into_values().map(|old| Pair { old: Some(old), new: None }));
    pairs.sort_by(|a, b| a.path().cmp(b.path()));
    pairs
}

fn only<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    items.next().filter(|_| items.next().is_none())
}

/// Returns whether two paths can describe the same release.
///
/// A fleet runs in one Kubernetes cluster, where name and namespace are unique. Other paths often name the Kubernetes cluster:
/// `staging/shop.yaml` and `prod/shop.yaml` are two releases. So a rename may add or drop such words, but not replace them.
fn may_be_renamed(old: &ReviewedRelease, new: &ReviewedRelease) -> bool {
    if old.id.is_none() || old.id != new.id {
        return false;
    }
    let (old_words, new_words) = (qualifiers(&old.path), qualifiers(&new.path));
    new.fleet.is_some() || old_words.is_subset(&new_words) || new_words.is_subset(&old_words)
}

/// Returns the folders of a path, and the words between the first and the last dot of its name.
fn qualifiers(path: &Path) -> BTreeSet<&str> {
    let folders = path.parent().into_iter().flatten().filter_map(|folder| folder.to_str());
    let stem = path.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default();
    folders.chain(stem.split('.').skip(1)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::files::release_name;

    fn releases(paths: &str) -> Vec<ReviewedRelease> {
        let release = |path: &str| {
            let id = release_name(path).map(|name| (name, "default".to_owned()));
            ReviewedRelease { path: path.into(), id, ..ReviewedRelease::default() }
        };
        paths.split_whitespace().map(release).collect()
    }

    #[test]
    fn releases_are_paired_by_path_and_then_by_name() {
        for (old, new, expected) in [
            ("a/x.yaml b/x.yaml", "b/x.yaml", "a/x.yaml> b/x.yaml>b/x.yaml"),
            ("x.yaml", "x.prod.yaml", "x.yaml>x.prod.yaml"),
            ("a/x.yaml", "x.a.yml", "a/x.yaml>x.a.yml"),
            ("a/x.yaml b/x.yaml", "a/x.yml b/x.yml", "a/x.yaml>a/x.yml b/x.yaml>b/x.yml"),
            ("x.yaml", "y.yaml", "x.yaml> >y.yaml"),
            ("a/x.yaml", "b/x.yaml", "a/x.yaml> >b/x.yaml"),
            ("x.a.yaml", "x.b.yaml", "x.a.yaml> >x.b.yaml"),
            ("x.yaml", "a/x.yaml b/x.yaml", ">a/x.yaml >b/x.yaml x.yaml>"),
            ("a/x.yaml b/x.yaml", "x.yaml", "a/x.yaml> b/x.yaml> >x.yaml"),
            ("A.yaml", "B.yaml", "A.yaml> >B.yaml"),
        ] {
            let path = |side: &Option<ReviewedRelease>| {
                side.iter().map(|it| it.path.display().to_string()).collect::<String>()
            };
            let pairs = pair(releases(old), releases(new));
            let pairs: Vec<_> = pairs.iter().map(|pair| format!("{}>{}", path(&pair.old), path(&pair.new))).collect();
            assert_eq!(pairs.join(" "), expected);
        }
    }
}
