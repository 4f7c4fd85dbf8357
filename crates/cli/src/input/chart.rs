//! Loads a chart: from a folder, an archive or a registry, or the built-in one.

use std::path::Path;

use rqchart::Chart;
use rqchart::internal::chart::archive;
use rqchart::internal::chart::{ChartReference, OciReference};
use rqchart::internal::files;

use super::boundary;
use crate::failure::Failure;
use crate::flags::ChartArgs;

/// Why a chart can't be loaded.
#[derive(Clone)]
pub(crate) enum LoadError {
    /// Its path or address is wrong. Further lines of the message are advice.
    Mistake(String),
    /// Its registry can't be used, or its templates are broken.
    Failure(Failure),
}

impl From<LoadError> for Failure {
    fn from(error: LoadError) -> Self {
        match error {
            LoadError::Mistake(message) => Self::new(message),
            LoadError::Failure(failure) => failure,
        }
    }
}

/// Loads the chart of `--chart`. Without that flag: the built-in chart.
pub(crate) fn load(args: &ChartArgs) -> Result<Chart, Failure> {
    let Some(path) = &args.path else { return Ok(Chart::embedded()) };
    Ok(read(&parse(path)?, args)?.0)
}

/// Whether an argument is a URL, and not a path. One with a login counts also without its scheme, so that no error repeats it.
pub(crate) fn is_address(argument: &Path) -> bool {
    let text = argument.to_string_lossy();
    (text.contains("://") || text.contains('@') && text.parse::<ChartReference>().is_err()) && !argument.exists()
}

/// Parses an argument that names a chart.
pub(crate) fn parse(argument: &Path) -> Result<ChartReference, Failure> {
    if !is_address(argument) {
        return Ok(ChartReference::Path(argument.to_owned()));
    }
    argument.to_string_lossy().parse().map_err(|findings: rqchart::Findings| Failure::findings(&findings))
}

/// Returns a chart, and its reference with the digest if it was pulled.
pub(crate) fn read(reference: &ChartReference, args: &ChartArgs) -> Result<(Chart, ChartReference), LoadError> {
    match reference {
        ChartReference::Path(path) => {
            Ok((load_path(path).map_err(|error| LoadError::Mistake(error.to_string()))?, reference.clone()))
        }
        ChartReference::Registry(address) => pull(address, args),
    }
}

#[cfg(feature = "live")]
fn pull(address: &OciReference, args: &ChartArgs) -> Result<(Chart, ChartReference), LoadError> {
    let pulled = ask_registry(registries(args)?.pull(address))?;
    Ok((pulled.chart, ChartReference::Registry(pulled.reference)))
}

/// Fails unless the registry itself has the chart of an address.
#[cfg(feature = "live")]
pub(crate) fn check_pin(address: &OciReference, args: &ChartArgs) -> Result<(), LoadError> {
    ask_registry(registries(args)?.pull_without_cache(address)).map(drop)
}

#[cfg(feature = "live")]
fn registries(args: &ChartArgs) -> Result<rqchart_live::Registries, LoadError> {
    args.ca_file
        .iter()
        .chain(&args.registry_config)
        .try_for_each(|file| boundary::check(file))
        .map_err(LoadError::Failure)?;
    let mut registries = rqchart_live::Registries::default();
    registries.plain_http = args.plain_http;
    registries.ca_file.clone_from(&args.ca_file);
    registries.config_file.clone_from(&args.registry_config);
    registries.set_plugin(args.is_plugin);
    Ok(registries)
}

#[cfg(feature = "live")]
fn ask_registry<T>(request: impl Future<Output = Result<T, rqchart_live::Error>>) -> Result<T, LoadError> {
    crate::runtime::block_on(request).map_err(LoadError::Failure)?.map_err(|error| match error.kind() {
        rqchart_live::ErrorKind::Refused => LoadError::Mistake(error.to_string()),
        _ => LoadError::Failure(Failure::new(error.to_string())),
    })
}

#[cfg(not(feature = "live"))]
pub(crate) fn check_pin(address: &OciReference, args: &ChartArgs) -> Result<(), LoadError> {
    pull(address, args).map(drop)
}

#[cfg(not(feature = "live"))]
fn pull(address: &OciReference, _: &ChartArgs) -> Result<(Chart, ChartReference), LoadError> {
    Err(LoadError::Failure(Failure::new(format!(
        "this rqchart was built without its default features, so it can't pull {address}. Install the whole program, or name the \
         archive that `helm pull` downloads"
    ))))
}

/// Reads a folder or an archive within the [`boundary`].
pub(crate) fn load_path(path: &Path) -> Result<Chart, rqchart::Error> {
    let check = |path: &Path| boundary::check(path).map_err(|failure| files::error(failure.to_string()));
    rqchart::internal::load_checked(path, &check)
}

pub(crate) fn unpack(path: &Path, bytes: &[u8]) -> Result<Chart, Failure> {
    archive::unpack(bytes).map_err(|error| Failure::chart(path, &error))
}

/// Helm and Flux need a semantic version.
pub(crate) fn parse_version(text: &str) -> Result<String, &'static str> {
    semver::Version::parse(text)
        .map(|_| text.to_owned())
        .map_err(|_| "write a semantic version, such as 1.4.0 or 1.4.0-rc.1")
}
