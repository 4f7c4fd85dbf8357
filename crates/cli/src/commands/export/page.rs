//! `rqchart export page`: the web configurator for one chart, as a static site.

mod required;
mod site;

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use rqchart::Chart;
use rqchart::internal::chart::ChartReference;
use rqchart::internal::{chart::archive, link};

use crate::commands::package;
use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::{chart, helmignore};
use crate::output::{self, Changes};
use crate::page::{self, HOSTED_CHART};
use crate::report;
use crate::verdict::Verdict;
use site::{SITE_FILE, Site};

#[derive(Debug, Args)]
#[command(mut_arg("chart", |arg| arg.required(true).help("Folder, archive or oci://HOST/PATH:VERSION of your chart")))]
pub(crate) struct PageArgs {
    /// Folder for the site. An earlier site of the same chart in it is replaced; your own files stay
    #[arg(short, long, value_name = "DIR")]
    destination: PathBuf,
    /// Address of the chart in a registry, or its path. Each visitor's values.yaml names it. '' means none [default: the address
    /// in --chart, or that of the earlier site]
    #[arg(long, value_name = "ADDRESS")]
    package: Option<String>,
    #[command(flatten)]
    chart: ChartArgs,
}

pub(super) fn run(args: &PageArgs) -> Result<Verdict, Failure> {
    let page = page::files()?;
    let path = args.chart.path.as_deref().expect("the flag is required");
    let (mut chart, source) = chart::read(&chart::parse(path)?, &args.chart)?;
    if path.is_dir() {
        chart = helmignore::apply(&chart, path)?;
    }
    let address = match &args.package {
        Some(address) if address.is_empty() => None,
        Some(address) => Some(check_package(address, &chart)?),
        None => matches!(source, ChartReference::Registry(_)).then(|| source.to_string()),
    };
    rqchart::Renderer::new(chart.clone()).map_err(|error| Failure::chart(path, &error))?;
    package::check::warn(&chart);
    required::advise(&chart);
    let archive = archive::pack(&chart);
    chart::unpack(path, &archive)?; // it may be too large
    let dir = &args.destination;
    let mut site = Site::new(&chart, address);
    if let Some(earlier) = earlier_chart(dir, &chart, &page)? {
        warn_of_reused_version(&earlier, &chart, &archive);
        let replaced = Site::parse(&fs::read_to_string(dir.join(SITE_FILE)).unwrap_or_default());
        if let (None, None, Some(address)) = (&args.package, &site.package, &replaced.package) {
            site.package = Some(keep_package(address, &earlier, &chart)?);
        }
        site.keep_earlier(&earlier, replaced);
    }
    let files = site.files(&page, &chart, archive);
    output::change_files(dir, |dir| Changes { obsolete: obsolete(dir, &files), files, notes: Vec::new() })?;
    output::print(&format!("{}\n", dir.join("index.html").display()))?;
    Ok(Verdict::Fine)
}

/// Visitors would preview one chart, and install another.
fn check_package(address: &str, chart: &Chart) -> Result<String, Failure> {
    let reference = address.parse().map_err(|findings: rqchart::Findings| Failure::findings(&findings))?;
    let version = &chart.info().version;
    if let Some(other) = named_version(&reference, chart).filter(|other| other != version) {
        return Err(Failure::new(format!(
            "--package names the version {other}, but the chart has the version {version}"
        )));
    }
    Ok(reference.to_string())
}

/// Returns the version in an address, or in the name of an archive such as `shop-1.0.0.tgz`.
fn named_version(reference: &ChartReference, chart: &Chart) -> Option<String> {
    let name = match reference {
        ChartReference::Registry(address) => return address.version().map(str::to_owned),
        ChartReference::Path(path) => path.file_name()?.to_str()?.strip_suffix(".tgz")?,
    };
    let is_version = |text: &&str| {
        let numbers: Vec<_> = text.trim_start_matches('v').splitn(3, '.').collect();
        matches!(numbers[..], [major, minor, patch] if [major, minor].iter().all(|it| it.parse::<u64>().is_ok())
            && patch.starts_with(|first: char| first.is_ascii_digit()))
    };
    // The chart's name can look like a version, too.
    let rest = name.strip_prefix(&chart.info().name).unwrap_or(name);
    rest.match_indices('-').map(|(at, _)| &rest[at + 1..]).find(is_version).map(str::to_owned)
}

/// Returns the package of the earlier site, unless it is that of another version.
fn keep_package(address: &str, earlier: &Chart, chart: &Chart) -> Result<String, Failure> {
    let (old, new) = (&earlier.info().version, &chart.info().version);
    let has_no_version =
        matches!(address.parse(), Ok(ChartReference::Path(_))) && check_package(address, chart).is_ok();
    if old == new || has_no_version {
        return check_package(address, chart);
    }
    Err(Failure::new(format!(
        "the site names the package {address}, which has the version {old}. Add --package with the address of {new}, or \
         --package '' for none"
    )))
}

/// Returns the chart of an earlier site in a folder. It is an error if the new site would overwrite other files.
fn earlier_chart(dir: &Path, chart: &Chart, page: &[(&str, &[u8])]) -> Result<Option<Chart>, Failure> {
    let in_use = |reason: String| Err(Failure::new(format!("{} {reason}: use another folder", dir.display())));
    let earlier = fs::read(dir.join(HOSTED_CHART)).ok().and_then(|bytes| archive::unpack(&bytes).ok());
    match earlier.filter(|_| dir.join("sw.js").is_file()) {
        Some(earlier) if earlier.info().name == chart.info().name => Ok(Some(earlier)),
        Some(other) => in_use(format!("has the site of the chart {}", other.info().name)),
        None => match page.iter().find(|(name, _)| dir.join(name).exists()) {
            Some((name, _)) => in_use(format!("has no exported site, but already a file {name}")),
            None => Ok(None),
        },
    }
}

/// The page tells charts apart by name and version, so it would take the replaced chart for the new one.
fn warn_of_reused_version(earlier: &Chart, chart: &Chart, packed: &[u8]) {
    if link::chart_id(earlier) == link::chart_id(chart) && archive::pack(earlier) != packed {
        let version = &chart.info().version;
        report::warning(&format!(
            "the chart has changed, but its version is still {version}, so the page's plans will miss this \
             change. If the earlier site was published, raise the version in Chart.yaml, and export again"
        ));
    }
}

/// Returns the files of an earlier version of the page that the new one doesn't have. Its service worker lists them.
fn obsolete(dir: &Path, files: &[(String, Vec<u8>)]) -> Vec<String> {
    let worker = fs::read_to_string(dir.join("sw.js")).unwrap_or_default();
    let entries = fs::read_dir(dir.join("assets")).into_iter().flatten().flatten();
    let paths = entries.filter_map(|entry| Some(format!("assets/{}", entry.file_name().into_string().ok()?)));
    let is_listed = |path: &str| worker.split(['"', '`', '\'']).any(|name| name == path);
    paths.filter(|path| is_listed(path) && !files.iter().any(|(kept, _)| kept == path)).collect()
}
