//! Tells the rqlite databases of a namespace apart. Several can have the same labels.

use crate::Manifest;
use crate::objects::views::ObjectExt as _;
use crate::plan::read::normalize::split_ordinal;
use crate::releases::rendered_release::RenderedRelease;
use crate::releases::running::{is_database, scripts_of};

/// The voters and the readers of one rqlite cluster. Its StatefulSets may be gone while its scripts are left.
#[derive(Debug, Clone)]
pub(super) struct Database {
    /// The name of the voters' StatefulSet.
    pub(super) voters: String,
    /// Its instance label.
    pub(super) label: Option<String>,
    /// The instance label in the selector of its pods, which tools that overwrite labels leave alone.
    pub(super) rendered_for: Option<String>,
    sets: Vec<String>,
    /// The ConfigMap of its scripts.
    pub(super) scripts: Option<Manifest>,
}

/// Returns the databases among StatefulSets and ConfigMaps.
pub(super) fn databases(live: &[Manifest]) -> Vec<Database> {
    let mut all: Vec<Database> = Vec::new();
    for database in live.iter().filter_map(|object| Database::of(object, live)) {
        if all.iter().all(|known| known.voters != database.voters) {
            all.push(database);
        }
    }
    all
}

/// Returns the instance label that a StatefulSet selects its pods by.
pub(super) fn selected_release(set: &Manifest) -> Option<&str> {
    set.as_set().selector().match_labels().get("app.kubernetes.io/instance")?.as_str()
}

impl Database {
    /// Returns the database of a StatefulSet, or of the ConfigMap with its scripts. `live` may have an older version of the object.
    pub(super) fn of(object: &Manifest, live: &[Manifest]) -> Option<Self> {
        let (scripts, name) = if is_database(object) {
            let name = scripts_of(object);
            (live.iter().find(|it| it.is_kind("ConfigMap") && Some(&*it.name) == name), name)
        } else if object.is_kind("ConfigMap") && RenderedRelease::find(object).is_some() {
            (Some(object), Some(&*object.name))
        } else {
            return None;
        };
        let is_sibling = |it: &&Manifest| it.is_kind("StatefulSet") && name.is_some() && scripts_of(it) == name;
        let sets: Vec<_> =
            [object].into_iter().filter(|it| is_database(it)).chain(live.iter().filter(is_sibling)).collect();
        let mut names: Vec<_> = sets.iter().map(|set| set.name.clone()).collect();
        let rendered = scripts.and_then(RenderedRelease::find).map(|release| release.voters());
        // The readers' name begins with that of the voters.
        let voters = rendered.or_else(|| names.iter().min_by_key(|name| name.len()).cloned())?;
        names.push(voters.clone());
        let label = sets.first().copied().unwrap_or(object).release().map(str::to_owned);
        let rendered_for = sets.first().and_then(|set| selected_release(set)).map(str::to_owned).or(label.clone());
        Some(Self { voters, label, rendered_for, sets: names, scripts: scripts.cloned() })
    }

    pub(super) fn is_same(&self, other: &Self) -> bool {
        (&self.voters, &self.rendered_for) == (&other.voters, &other.rendered_for)
    }

    pub(super) fn has_set(&self, name: &str) -> bool {
        self.sets.iter().any(|set| set == name)
    }

    pub(super) fn has_claim(&self, claim: &Manifest) -> bool {
        let prefix = split_ordinal(&claim.name).map_or("", |(prefix, _)| prefix);
        self.sets.iter().any(|set| prefix.strip_suffix(set).is_some_and(|template| template.ends_with('-')))
    }

    /// Whether kustomize has added a prefix or a suffix to its names.
    pub(super) fn is_renamed(&self) -> bool {
        self.rendered().is_some_and(|release| !release.affixes.is_empty())
    }

    /// Whether a tool has overwritten or removed its instance label.
    pub(super) fn is_relabelled(&self) -> bool {
        self.label.is_none() || self.label != self.rendered_for
    }

    /// Returns how many characters of an object's name come from this database. `None` if it can't be one of its names.
    pub(super) fn fit(&self, object: &Manifest) -> Option<usize> {
        let Some(release) = self.rendered() else {
            return Some(if object.name.starts_with(&self.voters) { self.voters.len() } else { 0 });
        };
        let affixes = object.name.len() - release.affixes.removed_from(&object.name)?.len();
        Some(affixes + if release.names(&object.name) { release.env.set.len() } else { 0 })
    }

    /// Returns how a message for the release `reader` calls it.
    pub(super) fn title(&self, reader: &str) -> String {
        format!(
            "the release {}",
            self.label.as_deref().filter(|it| *it != reader && !self.is_renamed()).unwrap_or(&self.voters)
        )
    }

    fn rendered(&self) -> Option<RenderedRelease<'_>> {
        RenderedRelease::find(self.scripts.as_ref()?)
    }
}
