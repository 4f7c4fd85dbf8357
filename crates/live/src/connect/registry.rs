//! Pulls charts from OCI registries, where `helm push` has put them.
//!
//! `session` logs in and makes the requests, `http` sends them, and `cache` keeps what has been verified.

mod advice;
mod cache;
mod challenge;
mod http;
mod login;
mod reason;
mod session;
#[cfg(test)]
mod tests;

use std::path::PathBuf;
use std::time::Duration;

use rqchart::Chart;
use rqchart::internal::chart::archive;
use rqchart::internal::chart::{ChartReference, NamedChart, OciReference};
use rqchart::values::Merged;
use serde::Deserialize;

use crate::error::{Error, Result};
use cache::{Cache, digest_of};
use session::Session;

/// The types of the layer with a chart's archive. Old versions of Helm wrote the second one.
const CHART_LAYERS: [&str; 2] = ["application/vnd.cncf.helm.chart.content.v1.tar+gzip", "application/tar+gzip"];
/// An archive can't unpack to more than this either.
const MAX_ARCHIVE: usize = 8 << 20;
const MAX_TIME: Duration = Duration::from_mins(2);
/// How many versions an error lists.
const MAX_LISTED: usize = 10;

/// How to reach registries. The default uses the logins of Helm and Docker, the proxy variables, and the system's certificates.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Registries {
    /// Whether to use HTTP instead of HTTPS. A registry on loopback may use either.
    pub plain_http: bool,
    /// A PEM file with certificate authorities to trust beside those of the system.
    pub ca_file: Option<PathBuf>,
    /// The file with Helm's logins, if it isn't in the usual place.
    pub config_file: Option<PathBuf>,
    /// Whether advice is for the plugin of Argo CD, which has variables but no flags.
    is_plugin: bool,
}

/// A chart from a registry.
#[derive(Debug, Clone)]
pub struct PulledChart {
    /// The chart.
    pub chart: Chart,
    /// Its address, with the digest.
    pub reference: OciReference,
}

/// The part of a registry's manifest that leads to the archive.
#[derive(Deserialize)]
struct Manifest {
    #[serde(default)]
    layers: Vec<Layer>,
    /// An image index has these instead.
    #[serde(default)]
    manifests: Vec<Layer>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Layer {
    media_type: String,
    digest: String,
}

impl Registries {
    /// Loads the chart that the key `chart` of some values names: from a registry, or as [`Chart::load_for`] does.
    ///
    /// # Errors
    /// [`Refused`](crate::ErrorKind::Refused) if the chart is broken, or the address is wrong: there is no such version, or it isn't a
    /// chart. Other kinds if the registry can't be used.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example() -> Result<(), Box<dyn std::error::Error>> {
    /// use rqchart::values::{Layer, merge};
    /// use rqchart::{Renderer, Target};
    /// use rqchart_live::{Desired, Registries};
    ///
    /// let name = "releases/prod/shop.yaml";
    /// let layers = [Layer::File { name, text: &std::fs::read(name)? }];
    /// let chart = Registries::default().load_for(&merge(&layers)).await?;
    /// let desired = Desired::render(&Renderer::new(chart)?, &Target::new("shop", "prod"), &layers)?;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn load_for(&self, values: &Merged<'_>) -> Result<Chart> {
        if let Ok(Some(named)) = NamedChart::find(values)
            && let ChartReference::Registry(reference) = &named.reference
        {
            return self.pull(reference).await.map(|it| it.chart).map_err(|error| error.after(&named.to_string()));
        }
        Chart::load_for(values).map_err(|error| Error::refused(error.to_string()).with_source(error))
    }

    /// Words its advice for the plugin of Argo CD, or for the CLI.
    #[doc(hidden)]
    pub fn set_plugin(&mut self, is_plugin: bool) {
        self.is_plugin = is_plugin;
    }

    /// Pulls a chart, and verifies its digests and its version. With a digest, a chart in the user's cache needs no network.
    #[doc(hidden)]
    pub async fn pull(&self, reference: &OciReference) -> Result<PulledChart> {
        self.pull_into(&Cache::of_user(), reference).await
    }

    /// Does the same without the cache, which may have a digest from another address.
    #[doc(hidden)]
    pub async fn pull_without_cache(&self, reference: &OciReference) -> Result<PulledChart> {
        self.pull_into(&Cache(None), reference).await
    }

    async fn pull_into(&self, cache: &Cache, reference: &OciReference) -> Result<PulledChart> {
        let mut session = Session::new(self, reference);
        let result = tokio::time::timeout(MAX_TIME, Box::pin(pull(&mut session, cache, reference))).await;
        let too_slow = |_| Error::failed(format!("it takes more than {} s", MAX_TIME.as_secs()));
        result.map_err(too_slow).flatten().map_err(|error| error.after(&format!("cannot pull {reference}")))
    }
}

async fn pull(session: &mut Session<'_>, cache: &Cache, reference: &OciReference) -> Result<PulledChart> {
    let manifest = match reference.digest().and_then(|digest| cache.read(digest)) {
        Some(manifest) => manifest,
        None => download_manifest(session, reference).await?,
    };
    let layer = chart_layer(&manifest)?;
    let bytes = match cache.read(&layer) {
        Some(bytes) => bytes,
        None => verified(session.blob(&layer, MAX_ARCHIVE).await?, Some(&layer), "archive")?,
    };
    let chart = archive::unpack(&bytes).map_err(|error| Error::refused(error.to_string()))?;
    let version = &chart.info().version;
    let normalized = |version: &str| version.trim_start_matches('v').replace('_', "+");
    if let Some(wanted) = reference.version().filter(|wanted| normalized(wanted) != normalized(version)) {
        let problem = format!("its Chart.yaml has the version {version}, not {wanted}");
        let advice =
            if reference.digest().is_some() { "Change the version and the digest together" } else { "Push it again" };
        return Err(Error::refused(problem).and(advice));
    }
    cache.write(&bytes);
    cache.write(&manifest);
    Ok(PulledChart { chart, reference: reference.pinned(&digest_of(&manifest)) })
}

/// Asks for the digest if there is one, so that a pin still works after its tag has moved.
async fn download_manifest(session: &mut Session<'_>, reference: &OciReference) -> Result<Vec<u8>> {
    let tag = reference.version().unwrap_or_default().replace('+', "_");
    if let Some((bytes, announced)) = session.manifest(reference.digest().unwrap_or(&tag)).await? {
        let announced = announced.filter(|digest| OciReference::is_digest(digest));
        return verified(bytes, reference.digest().or(announced.as_deref()), "manifest");
    }
    let missing = if reference.digest().is_some() { "digest" } else { "version" };
    let mut versions = session.tags().await.unwrap_or_default();
    versions.retain(|tag| OciReference::is_exact_version(tag));
    if versions.is_empty() {
        let advice = "Check the path: `helm push` adds the chart's name to it";
        return Err(
            Error::refused(format!("the registry has no such {missing}, and lists no other versions")).and(advice)
        );
    }
    Err(Error::refused(format!("the registry has no such {missing}")).and(&list_versions(versions)))
}

fn list_versions(mut tags: Vec<String>) -> String {
    let numbers = |tag: &str| -> Vec<u64> { tag.split(|c: char| !c.is_ascii_digit()).flat_map(str::parse).collect() };
    tags.sort_by_cached_key(|tag| std::cmp::Reverse(numbers(tag)));
    let more = tags.len().saturating_sub(MAX_LISTED);
    let more = if more == 0 { String::new() } else { format!(", and {more} older ones") };
    tags.truncate(MAX_LISTED);
    format!("It has these versions: {}{more}", tags.join(", ").replace('_', "+"))
}

fn verified(bytes: Vec<u8>, digest: Option<&str>, subject: &str) -> Result<Vec<u8>> {
    let actual = digest_of(&bytes);
    match digest {
        Some(digest) if digest != actual => {
            Err(Error::failed(format!("the {subject} is damaged or was changed: its digest is {actual}, not {digest}")))
        }
        _ => Ok(bytes),
    }
}

/// Returns the digest of the chart's archive. Other layers, such as a signature, can come before it.
fn chart_layer(manifest: &[u8]) -> Result<String> {
    let manifest: Manifest =
        serde_json::from_slice(manifest).map_err(|_| Error::failed("the server's answer isn't that of a registry"))?;
    let digests = manifest.manifests.iter().map(|it| it.digest.as_str()).filter(|it| OciReference::is_digest(it));
    let digests: Vec<_> = digests.take(MAX_LISTED).collect();
    if !digests.is_empty() {
        let advice = format!(
            "Pin the chart in it, with @ and its digest after the version. The index has: {}",
            digests.join(", ")
        );
        return Err(Error::refused("it is an image index, not a chart of `helm push`").and(&advice));
    }
    let layer = manifest.layers.into_iter().find(|layer| CHART_LAYERS.contains(&layer.media_type.as_str()));
    let layer =
        layer.ok_or_else(|| Error::refused("it is an image or another artifact, not a chart of `helm push`"))?;
    Some(layer.digest)
        .filter(|digest| OciReference::is_digest(digest))
        .ok_or_else(|| Error::failed("its archive has no SHA-256 digest"))
}

/// Returns the path in an environment variable. An empty one counts as unset.
fn path_variable(name: &str) -> Option<PathBuf> {
    std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}
