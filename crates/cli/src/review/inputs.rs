//! What all releases of one side are rendered with: shared values, value flags and the chart.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rqchart::internal::values::set_file_paths;

use super::commit::{Checkout, OldVersion};
use super::old_charts::OldCharts;
use super::patterns;
use crate::failure::Failure;
use crate::flags::{PlaceArgs, ValueArgs};
use crate::input::{chart, files};
use crate::release::charts::Charts;

/// The arguments for one side, with the paths of that side's files.
pub(crate) struct Inputs {
    /// The folder that paths of releases are relative to. Empty for the work tree.
    pub(super) folder: PathBuf,
    /// The files below the values of each release.
    pub(super) shared: Vec<PathBuf>,
    pub(super) values: ValueArgs,
    pub(super) place: PlaceArgs,
    pub(crate) charts: Charts,
}

/// An input for which the old side rests on an assumption. The comment states it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Assumption {
    /// Git doesn't track it, so both sides use the one in the work tree.
    Untracked(PathBuf),
    /// The old side uses the file or chart that git sees as renamed to this one.
    Renamed(PathBuf),
    /// The old side is rendered without this values file.
    NewValues(PathBuf),
    /// The old side is rendered with the chart that its values name, or the built-in one.
    NewChart(PathBuf),
    /// It is outside of the sparse checkout and hasn't changed, so neither side has it.
    Skipped(PathBuf),
}

/// The inputs of both sides.
pub(crate) struct BothInputs {
    pub(crate) old: Inputs,
    pub(crate) new: Inputs,
    assumptions: BTreeSet<Assumption>,
    old_charts: Arc<OldCharts>,
}

impl BothInputs {
    /// Call it after the releases are rendered, because their values name charts.
    pub(crate) fn into_assumptions(self) -> impl Iterator<Item = Assumption> {
        self.assumptions.into_iter().chain(self.old_charts.untracked().into_iter().map(Assumption::Untracked))
    }
}

/// Finds the files that the arguments name, on both sides. `shared` are patterns.
pub(crate) fn find(
    checkout: &Arc<Checkout>,
    shared: &[PathBuf],
    values: &ValueArgs,
    place: &PlaceArgs,
) -> Result<BothInputs, Failure> {
    let mut finder = Finder { checkout, assumptions: BTreeSet::new() };
    let charts = Charts::default();
    let side = |folder| Inputs {
        folder,
        shared: Vec::new(),
        values: values.clone(),
        place: place.clone(),
        charts: charts.clone(),
    };
    let (mut old, mut new) = (side(checkout.folder()), side(PathBuf::new()));
    for pattern in shared {
        let [old_files, new_files] = finder.shared_values(pattern)?;
        old.shared.extend(old_files);
        new.shared.extend(new_files);
    }
    old.values.files.clear();
    for file in &values.files {
        let old_file = finder.old_path(Path::new(file), Assumption::NewValues)?;
        old.values.files.extend(old_file.map(|path| path.display().to_string()));
    }
    old.values.set_file.clear();
    for argument in &values.set_file {
        old.values.set_file.extend(finder.set_file(argument)?);
    }
    if let Some(path) = place.chart.path.as_deref().filter(|path| !chart::is_address(path)) {
        old.place.chart.path = finder.old_path(path, Assumption::NewChart)?;
    }
    let old_charts = Arc::new(OldCharts::new(Arc::clone(checkout)));
    let locator = Arc::clone(&old_charts);
    old.charts.redirect = Some(Arc::new(move |path| locator.locate(path)));
    Ok(BothInputs { old, new, assumptions: finder.assumptions, old_charts })
}

struct Finder<'a> {
    checkout: &'a Checkout,
    assumptions: BTreeSet<Assumption>,
}

impl Finder<'_> {
    /// Returns what the old side reads in place of a path. `None` if the path is new.
    fn old_path(&mut self, path: &Path, if_new: fn(PathBuf) -> Assumption) -> Result<Option<PathBuf>, Failure> {
        if files::is_pipe(&path.to_string_lossy()) {
            let name = path.display();
            return Err(Failure::new(format!("{name} can be read only once, but each release needs it: use a file")));
        }
        let (old, assumption) = match self.checkout.old_version(path)? {
            OldVersion::At(old) => (Some(old), None),
            OldVersion::Renamed(old) => (Some(old), Some(Assumption::Renamed(path.to_owned()))),
            OldVersion::Absent => (None, Some(if_new(path.to_owned()))),
            OldVersion::Untracked => (Some(path.to_owned()), Some(Assumption::Untracked(path.to_owned()))),
        };
        self.assumptions.extend(assumption);
        Ok(old)
    }

    /// Returns the old and the new files of a pattern.
    fn shared_values(&mut self, pattern: &Path) -> Result<[Vec<PathBuf>; 2], Failure> {
        self.checkout.write(pattern)?;
        let (folder, relative) = (self.checkout.folder(), self.checkout.relative(pattern));
        let path = relative.as_deref().unwrap_or(pattern);
        let new = patterns::expand(Path::new(""), path)?;
        let matched =
            relative.as_ref().map(|pattern| patterns::expand(&folder, pattern)).transpose()?.unwrap_or_default();
        if new.is_empty() && matched.is_empty() {
            let pattern = pattern.display();
            return Err(Failure::new(format!("neither side has the shared values {pattern}: correct the path")));
        }
        if let [name] = &new[..]
            && name == path
        {
            return Ok([Vec::from_iter(self.old_path(name, Assumption::NewValues)?), new]);
        }
        // A real pattern means what it matches on each side. A file that is renamed to match it didn't count before.
        let mut old: BTreeMap<_, _> = matched.into_iter().map(|name| (name.clone(), folder.join(name))).collect();
        for name in &new {
            if !old.contains_key(name) && matches!(self.checkout.old_version(name)?, OldVersion::Untracked) {
                self.assumptions.insert(Assumption::Untracked(name.clone()));
                old.insert(name.clone(), name.clone());
            }
        }
        Ok([old.into_values().collect(), new])
    }

    /// Returns a `--set-file` with the old side's paths. `None` if all of its files are new.
    fn set_file(&mut self, argument: &str) -> Result<Option<String>, Failure> {
        let mut parts: Vec<_> = argument.split(',').map(|part| Some(part.to_owned())).collect();
        for path in set_file_paths(argument) {
            let suffix = format!("={path}");
            let Some(part) = parts.iter_mut().find(|part| part.as_ref().is_some_and(|it| it.ends_with(&suffix))) else {
                return Err(Failure::new(format!("cannot find the old version of {path}: write --set-file KEY=FILE")));
            };
            let old = self.old_path(Path::new(&path), Assumption::NewValues)?;
            let key = part.as_ref().and_then(|it| it.strip_suffix(&suffix));
            *part = key.zip(old).map(|(key, old)| format!("{key}={}", old.display()));
        }
        let parts: Vec<_> = parts.into_iter().flatten().collect();
        Ok((!parts.is_empty()).then(|| parts.join(",")))
    }
}
