//! Loads the chart that values name.

use std::path::{self, Path, PathBuf};

use super::files;
use crate::chart::{ChartReference, NamedChart};
use crate::values::Merged;
use crate::{Chart, Error};

impl Chart {
    /// Reads the folder or archive that the key `chart` of some values names. Without the key, returns the built-in chart.
    ///
    /// A path is relative to the file that has it, so the name of each layer must be its path. It needs the feature `load`.
    ///
    /// # Errors
    ///
    /// As for [`Chart::load`], and if the chart is in a registry: `Registries::load_for` of `rqchart-live` also pulls those.
    ///
    /// # Example
    ///
    /// ```no_run
    /// use rqchart::values::{Layer, merge};
    /// use rqchart::{Chart, Input, Operation, Renderer, Target};
    ///
    /// let name = "releases/prod/shop.yaml";
    /// let layers = [Layer::File { name, text: &std::fs::read(name)? }];
    /// let renderer = Renderer::new(Chart::load_for(&merge(&layers))?)?;
    /// let input = Input { renderer: &renderer, target: &Target::new("shop", "prod"), values: &renderer.merge(&layers) };
    /// print!("{}", input.run(Operation::Render)?.into_manifests()?);
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn load_for(values: &Merged<'_>) -> Result<Self, Error> {
        let named = NamedChart::find(values).map_err(|finding| files::error(finding.to_string()))?;
        let Some(named) = named else { return Ok(Self::embedded()) };
        let loaded = match &named.reference {
            ChartReference::Path(path) => Self::load(resolve(path, Path::new(&named.source))),
            ChartReference::Registry(address) => {
                Err(files::error(format!("{address} is in a registry: pull it with Registries of rqchart-live")))
            }
        };
        loaded.map_err(|error| files::error(format!("{named}: {error}")))
    }
}

/// Returns the absolute form of a path that is written in a file, without `.` and `..`.
///
/// If the file is a symbolic link, the folder of its target counts. For a flag or a pipe, the working directory counts.
pub fn resolve(path: &Path, file: &Path) -> PathBuf {
    let file = file.canonicalize().ok().filter(|file| file.is_file());
    let folder = file.as_deref().and_then(Path::parent).map(Path::to_owned);
    let joined = folder.or_else(|| Path::new(".").canonicalize().ok()).unwrap_or_default().join(path);
    files::normalized(&path::absolute(&joined).unwrap_or(joined))
}
