//! Lists the releases of one side, and renders them.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};

use rqchart::Target;
use rqchart::internal::SecretSearch;
use rqchart::internal::objects;
use rqchart_core::diagnostic::Finding;

use super::commit::Checkout;
use super::inputs::Inputs;
use super::patterns;
use crate::failure::Failure;
use crate::flags::ValueArgs;
use crate::fleet::{self, Fleet};
use crate::input::content::Content;
use crate::input::files;
use crate::plan::side::{Objects, ReleaseChoice, ReleaseName, Side};
use crate::release::charts::Charts;

/// A values file, or finished manifests.
#[derive(Default)]
pub(crate) struct ReviewedRelease {
    /// Its file or folder, relative to the current folder.
    pub(super) path: PathBuf,
    /// Its name and namespace. `None` for manifests without a cluster, and for a file that can't be read.
    pub(super) id: Option<ReleaseName>,
    /// The name that its values are rendered with.
    pub(super) name: Option<String>,
    /// What a fleet knows about it.
    pub(super) fleet: Option<FleetPart>,
}

pub(super) struct FleetPart {
    /// The `values.yaml` of its folders, the outermost first.
    shared: Vec<String>,
    /// The error if another file has the same release.
    clash: Option<Finding>,
}

/// Lists the releases that patterns match. `name` replaces the names of their files.
pub(crate) fn match_patterns(
    checkout: &Checkout,
    inputs: &Inputs,
    patterns: &[PathBuf],
    name: Option<&str>,
) -> Result<Vec<ReviewedRelease>, Failure> {
    let mut paths = BTreeSet::new();
    for pattern in patterns {
        checkout.write(pattern)?;
        for path in patterns::expand(&inputs.folder, &relative(checkout, pattern)?)? {
            checkout.check_submodules(&path)?;
            paths.extend(values_in_folder(inputs, &path).unwrap_or_else(|| vec![path]));
        }
    }
    let shared: BTreeSet<_> = inputs.shared.iter().filter_map(|path| location(path)).collect();
    paths.retain(|path| location(&inputs.folder.join(path)).is_none_or(|path| !shared.contains(&path)));
    let release = |path: PathBuf| {
        let name = name.map(str::to_owned).or_else(|| files::release_name(&path.to_string_lossy()));
        let id = match Side::read(&inputs.full_name(&path)) {
            Ok(Side::Values(_) | Side::Chart(..)) => Some(id(name.as_deref(), inputs.place.namespace.as_deref())),
            side => side.ok().and_then(|side| side.release()),
        };
        ReviewedRelease { path, id, name, fleet: None }
    };
    Ok(paths.into_iter().map(release).collect())
}

/// Lists the releases of a fleet. A side without the folder has none.
pub(crate) fn read_fleet(checkout: &Checkout, inputs: &Inputs, folder: &Path) -> Result<Vec<ReviewedRelease>, Failure> {
    checkout.write(folder)?;
    let folder = inputs.folder.join(relative(checkout, folder)?);
    if !folder.exists() {
        return Ok(Vec::new());
    }
    let members = Fleet::find(&folder)?.members(inputs.place.namespace.as_deref());
    let releases = members.into_iter().map(|member| ReviewedRelease {
        path: inputs.relative_path(&member.file),
        id: Some(id(Some(&member.name), member.namespace.as_deref())),
        name: Some(member.name),
        fleet: Some(FleetPart { shared: member.shared, clash: member.clash }),
    });
    releases.map(|release| checkout.check_submodules(&release.path).map(|()| release)).collect()
}

fn relative(checkout: &Checkout, path: &Path) -> Result<PathBuf, Failure> {
    let outside = || Failure::new(format!("{} is outside of the repository, so it has no old version", path.display()));
    let path = checkout.relative(path).ok_or_else(outside)?;
    Ok(if path.as_os_str().is_empty() { ".".into() } else { path })
}

/// Returns the absolute path of a file. A link keeps its own name, because it is a release of its own.
fn location(path: &Path) -> Option<PathBuf> {
    Some(Path::new(".").join(path).parent()?.canonicalize().ok()?.join(path.file_name()?))
}

/// Returns the visible files of a folder that has only values. A folder with manifests is planned as a whole.
fn values_in_folder(inputs: &Inputs, path: &Path) -> Option<Vec<PathBuf>> {
    let Content::Manifests(files, Some(_)) = Content::read(&inputs.full_name(path)).ok()? else { return None };
    let has_manifests = files.iter().any(|(_, text)| objects::is_manifests(text));
    let paths = files.iter().map(|(name, _)| inputs.relative_path(name));
    (!has_manifests).then(|| paths.filter(|path| !fleet::is_hidden(path)).collect())
}

fn id(name: Option<&str>, namespace: Option<&str>) -> ReleaseName {
    let default = Target::default();
    (name.map_or(default.name, str::to_owned), namespace.map_or(default.namespace, str::to_owned))
}

impl Inputs {
    /// Returns the name under which this side's version of a path is read.
    fn full_name(&self, path: &Path) -> String {
        self.folder.join(path).display().to_string()
    }

    /// The reverse of [`Self::full_name`].
    fn relative_path(&self, name: &str) -> PathBuf {
        let path = Path::new(name);
        path.strip_prefix(&self.folder).unwrap_or(path).components().filter(|it| *it != Component::CurDir).collect()
    }
}

impl ReviewedRelease {
    pub(super) fn read(&self, inputs: &Inputs) -> Result<Side, Failure> {
        let name = inputs.full_name(&self.path);
        if self.fleet.is_none() {
            return Side::read(&name);
        }
        // A fleet has only values, and accepts an empty file.
        let bytes = files::read(&name)?;
        Ok(Side::Values(vec![(name, bytes)]))
    }

    /// Renders what [`Self::read`] has returned. `running` is the release of the side that consists of manifests, if one does.
    pub(super) fn render(
        &self,
        side: Side,
        (inputs, charts): (&Inputs, &Charts),
        running: Option<ReleaseName>,
    ) -> Result<Objects, Failure> {
        let secrets = SecretSearch::Wide;
        let (place, charts) = (inputs.place.clone(), charts.clone());
        let mut choice = ReleaseChoice { name: self.name.clone(), place, charts, secrets };
        choice.complete(if self.fleet.is_some() { self.id.clone() } else { running });
        let mut flags = inputs.values.clone();
        let mut below: Vec<_> = inputs.shared.iter().map(|path| path.display().to_string()).collect();
        if let Some(fleet) = &self.fleet {
            // `template --fleet` puts the files of `-f` below those of the fleet, and `plan` puts them above NEW.
            below.append(&mut flags.files);
            below.extend(fleet.shared.iter().cloned());
        }
        let mut objects = match side {
            Side::Values(own) => {
                let below = below.into_iter().map(|name| files::read(&name).map(|bytes| (name, bytes)));
                Side::Values(below.chain(own.into_iter().map(Ok)).collect::<Result<_, _>>()?).objects(&choice, &flags)
            }
            Side::Chart(..) => {
                flags.files.splice(..0, below);
                side.objects(&choice, &flags)
            }
            _ => side.objects(&choice, &ValueArgs::default()),
        }?;
        objects.findings.extend(self.fleet.as_ref().and_then(|fleet| fleet.clash.clone()));
        Ok(objects)
    }
}
