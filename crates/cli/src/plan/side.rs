//! The two sides of a plan, OLD and NEW: values, a chart or manifests. Each becomes Kubernetes objects.

use std::path::{Path, PathBuf};

use rqchart::check::check_files;
use rqchart::internal::functions::is_cluster;
use rqchart::internal::plan::inventory::is_database;
use rqchart::internal::{SecretSearch, objects};
use rqchart::values::Layer;
use rqchart::{Chart, Manifest, Renderer};
use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::plan::{ChartChange, HelmRelease, Source, quoted};
use rqchart_core::release::ApiVersions;

use super::folder;
use crate::failure::Failure;
use crate::flags::{ChartArgs, PlaceArgs, ReleaseArgs, ValueArgs};
use crate::input::chart;
use crate::input::content::{Content, File, TextFile};
use crate::input::files::{self, display_name};
use crate::release::charts::Charts;
use crate::release::cluster_objects::ClusterObjects;
use crate::release::{Operation, Releases};
use crate::report;

/// One side of a plan as it was read. The type is detected from the content.
pub(crate) enum Side {
    /// Values files, and those with their application. There are none if all values come from flags.
    Values(Vec<File>),
    /// A chart with values of its own. One in a registry isn't read yet.
    Chart(PathBuf, Option<Box<Chart>>),
    /// Objects, or findings about their text; and how they are applied.
    Manifests(Result<Vec<Manifest>, Vec<Finding>>, Applied),
    /// Objects of which some are an `RqliteCluster`, and their files.
    Clusters(Vec<Manifest>, Vec<TextFile>),
}

/// How the objects of one side are applied.
#[derive(Clone)]
pub(crate) enum Applied {
    /// All of them together.
    Together(Source),
    /// From the files that contain them. The text gives all files to kubectl.
    FromFiles(String),
    /// From the files of a chart of `rqchart export helm`, unless Helm owns the release.
    FromExport { chart: PathBuf, all_files: String },
}

/// The release for the sides that are rendered.
pub(crate) struct ReleaseChoice {
    pub(crate) name: Option<String>,
    pub(crate) place: PlaceArgs,
    pub(crate) charts: Charts,
    /// Which flags become variables in printed commands.
    pub(crate) secrets: SecretSearch,
}

/// The objects of one side.
pub(crate) struct Objects {
    pub(crate) manifests: Vec<Manifest>,
    pub(crate) findings: Vec<Finding>,
    pub(crate) applied: Applied,
    pub(crate) release: ReleaseName,
    /// The chart that has rendered them, if that is known.
    renderer: Option<Renderer>,
}

impl Objects {
    /// Warns if the chart reads facts of the cluster that the flags don't give, so that `apply` may render something else.
    pub(crate) fn warn_of_missing_flags(&self, place: &PlaceArgs) {
        let Some(chart) = self.renderer.as_ref().map(Renderer::chart) else { return };
        let reads_version = ["kubernetes.version", "kubernetes.minor"].iter().any(|it| chart.templates_contain(it));
        if place.kube_version.is_none() && reads_version {
            report::warning(
                "the chart reads the version of Kubernetes, and this plan renders it for the default one. Add --kube-version",
            );
        }
        if place.api_versions.is_empty() && chart.reads_apis() {
            report::warning(
                "the chart reads the cluster's APIs, and this plan renders it with only the built-in ones. Add --api-versions, or run \
                 rqchart apply --dry-run",
            );
        }
    }

    /// Returns the charts of a change to these objects, if they differ.
    pub(crate) fn chart_change(&self, old: Option<&Self>) -> Option<ChartChange> {
        self.renderer.as_ref()?.chart().change_from(old.and_then(|old| old.renderer.as_ref()).map(Renderer::chart))
    }
}

/// A release's name and namespace.
pub(crate) type ReleaseName = (String, String);

impl Applied {
    /// Lets Helm apply an exported chart if it owns the release.
    pub(crate) fn with_owner(self, helm: Option<&HelmRelease>) -> Self {
        let (Self::FromExport { chart, .. }, Some(release)) = (&self, helm) else { return self };
        let words = [release.name.as_str(), &chart.display().to_string(), "-n", &release.namespace].map(quoted);
        Self::Together(Source::Helm(words.join(" ")))
    }

    /// Returns how some of the objects are applied.
    pub(crate) fn source(&self, objects: &[&Manifest]) -> Source {
        let all = match self {
            Self::Together(source) => return source.clone(),
            Self::FromFiles(all) | Self::FromExport { all_files: all, .. } => all,
        };
        let mut files: Vec<_> = objects.iter().map(|object| object.template.as_str()).collect();
        files.sort_unstable();
        files.dedup();
        if files.is_empty() { Source::Files(all.clone()) } else { Source::Files(file_flags(files.into_iter())) }
    }
}

impl ReleaseChoice {
    /// Takes name and namespace from a release that exists, where the arguments don't give them.
    pub(crate) fn complete(&mut self, existing: Option<ReleaseName>) {
        if let Some((name, namespace)) = existing {
            self.name.get_or_insert(name);
            self.place.namespace.get_or_insert(namespace);
        }
    }
}

impl Side {
    /// Reads what an argument names: see [`Content::read`].
    pub(crate) fn read(name: &str) -> Result<Self, Failure> {
        if name.starts_with("oci://") {
            chart::parse(Path::new(name))?;
            return Ok(Self::Chart(name.into(), None));
        }
        Ok(match Content::read(name)? {
            Content::Values(files) | Content::Release(files) => Self::Values(files),
            Content::Chart(path, chart) => Self::Chart(path, Some(chart)),
            Content::Manifests(files, folder) => {
                let applied = match folder {
                    Some(folder) => {
                        folder::check(&folder, &files.iter().map(|(name, _)| Path::new(name)).collect())?;
                        let all_files = format!("-R -f {}", quoted(&folder.display().to_string()));
                        // Only the manifests of an exported chart are in another folder than the one that was named.
                        if folder == Path::new(name) {
                            Applied::FromFiles(all_files)
                        } else {
                            Applied::FromExport { chart: name.into(), all_files }
                        }
                    }
                    None => kubectl_files(&files),
                };
                let texts: Vec<_> = files.iter().map(|(name, text)| (display_name(name), text.as_str())).collect();
                match objects::parse_files(texts.iter().copied()) {
                    Ok(objects) if objects.iter().any(|it| is_cluster(&it.object)) => Self::Clusters(objects, files),
                    Ok(objects) => Self::Manifests(Ok(objects), applied),
                    // `lint` has the same findings, and knows their free text.
                    Err(_) => Self::Manifests(Err(check_files(&texts, &ApiVersions::default()).findings), applied),
                }
            }
        })
    }

    /// Returns an error if this side has nothing but comments, although the other side is not values: then it is meant as
    /// manifests, and something went wrong when they were written.
    pub(crate) fn check_content(&self, name: &str, other: Option<&Self>) -> Result<(), Failure> {
        let is_comment = |line: &str| line.is_empty() || line.starts_with('#') || line == "---";
        let has_content =
            |(_, bytes): &File| String::from_utf8_lossy(bytes).lines().any(|line| !is_comment(line.trim()));
        match (self, other) {
            (Self::Values(files), None | Some(Self::Manifests(..) | Self::Clusters(..)))
                if !files.is_empty() && !files.iter().any(has_content) =>
            {
                Err(Failure::new(format!("{name} contains no object; for values with all defaults write `{{}}`")))
            }
            _ => Ok(()),
        }
    }

    /// Returns the release that manifests belong to, by their StatefulSet or `RqliteCluster`.
    pub(crate) fn release(&self) -> Option<ReleaseName> {
        let (name, object) = match self {
            Self::Manifests(Ok(manifests), _) => {
                let sets = manifests.iter().filter(|manifest| manifest.is_kind("StatefulSet"));
                let set = sets.min_by_key(|set| !is_database(set))?;
                (set.release()?, set)
            }
            Self::Clusters(manifests, _) => {
                let cluster = manifests.iter().find(|manifest| is_cluster(&manifest.object))?;
                (cluster.name.as_str(), cluster)
            }
            _ => return None,
        };
        Some((name.to_owned(), object.namespace.clone().unwrap_or_else(|| "default".to_owned())))
    }

    /// Renders the objects, with flags over the values. Manifests stay as they are.
    pub(crate) fn objects(self, release: &ReleaseChoice, flags: &ValueArgs) -> Result<Objects, Failure> {
        match self {
            Self::Manifests(..) | Self::Clusters(..) if !flags.is_empty() => {
                Err(Failure::new("NEW consists of manifests, so value flags can't change it"))
            }
            Self::Manifests(objects, applied) => {
                let name = release.name.clone().unwrap_or_default();
                let namespace = release.place.namespace.clone().unwrap_or_else(|| "default".to_owned());
                let (manifests, findings) = match objects {
                    Ok(manifests) => (manifests, Vec::new()),
                    Err(findings) => (Vec::new(), findings),
                };
                Ok(Objects { manifests, findings, applied, release: (name, namespace), renderer: None })
            }
            Self::Clusters(mut manifests, files) => {
                let clusters = ClusterObjects::render(&files, &release.charts, &release.place)?;
                let renderer = clusters.only_renderer();
                let findings = clusters.replace(&mut manifests)?;
                let rendered = Self::Manifests(Ok(manifests), Applied::Together(Source::Unknown));
                Ok(Objects { findings, renderer, ..rendered.objects(release, flags)? })
            }
            Self::Chart(path, chart) => {
                if let Some(chart) = chart {
                    release.charts.add(&path, *chart);
                }
                let place = PlaceArgs { chart: release.place.chart.with_path(Some(path)), ..release.place.clone() };
                render_objects(&[], release, place, flags)
            }
            Self::Values(files) => render_objects(&files, release, release.place.clone(), flags),
        }
    }
}

fn render_objects(
    files: &[File],
    choice: &ReleaseChoice,
    place: PlaceArgs,
    flags: &ValueArgs,
) -> Result<Objects, Failure> {
    let mut values = flags.clone();
    values.files.splice(..0, files.iter().map(|(name, _)| name.clone()));
    let mut read = |name: &str| match files.iter().find(|(known, _)| known == name) {
        Some((_, bytes)) => Ok(bytes.clone()),
        None => files::read(name),
    };
    let releases = Releases::read_with(&choice.charts, &place, &values, &mut read)?;
    let release = releases.single(choice.name.as_deref())?;
    let (name, namespace) = (release.target.name.clone(), release.target.namespace.clone());
    let arguments =
        ReleaseArgs { name: Some(name.clone()), place: PlaceArgs { namespace: Some(namespace.clone()), ..place } };
    let applied = Applied::Together(template_command(&arguments, &values, choice.secrets));
    let rendered = release.run(Operation::Lint)?;
    let manifests = objects::parse(&rendered.documents).expect("lint has parsed them before");
    Ok(Objects {
        manifests,
        findings: rendered.findings,
        applied,
        release: (name, namespace),
        renderer: Some(release.renderer),
    })
}

/// Returns the `rqchart template` command that renders the same, without secrets.
pub(crate) fn template_command(release: &ReleaseArgs, values: &ValueArgs, search: SecretSearch) -> Source {
    let PlaceArgs { namespace, kube_version, api_versions, chart } = &release.place;
    let ValueArgs { presets, from_link, files, set, set_string, set_json, set_file, set_literal } = values;
    if files.iter().any(|name| name == "-") {
        return Source::Unknown;
    }
    let mut words = Vec::from_iter(release.name.clone());
    let ChartArgs { path, plain_http, ca_file, registry_config, is_plugin: _ } = chart;
    let [chart, ca_file, registry_config] =
        [path, ca_file, registry_config].map(|path| path.as_ref().map(|path| path.display().to_string()));
    words.extend(plain_http.then(|| "--plain-http".to_owned()));
    let single = [
        ("-n", namespace),
        ("--kube-version", kube_version),
        ("--chart", &chart),
        ("--ca-file", &ca_file),
        ("--registry-config", &registry_config),
        ("--from-link", from_link),
    ];
    let repeated = [
        ("--api-versions", api_versions),
        ("--preset", presets),
        ("-f", files),
        ("--set-json", set_json),
        ("--set", set),
        ("--set-string", set_string),
        ("--set-file", set_file),
        ("--set-literal", set_literal),
    ];
    let single = single.iter().flat_map(|(flag, value)| value.iter().map(move |value| (*flag, value)));
    let repeated = repeated.iter().flat_map(|(flag, values)| values.iter().map(move |value| (*flag, value)));
    let mut printed = PrintedValues::new(search);
    for (flag, value) in single.chain(repeated) {
        words.extend([flag.to_owned(), printed.word(flag, value)]);
    }
    Source::Rqchart(words.join(" "))
}

/// Writes the values of a command's flags, with a variable for each secret.
pub(crate) struct PrintedValues {
    search: SecretSearch,
    secrets: u32,
}

impl PrintedValues {
    pub(crate) fn new(search: SecretSearch) -> Self {
        Self { search, secrets: 0 }
    }

    /// Returns the value of a flag as a shell word.
    pub(crate) fn word(&mut self, flag: &str, value: &str) -> String {
        if !contains_secret(self.search, flag, value) {
            return quoted(value);
        }
        self.secrets += 1;
        with_variable(value, self.secrets)
    }
}

fn contains_secret(search: SecretSearch, flag: &str, value: &str) -> bool {
    let layer = match flag {
        "--set-json" => Layer::SetJson(value),
        "--set" => Layer::Set(value),
        "--set-string" => Layer::SetString(value),
        "--set-literal" => Layer::SetLiteral(value),
        _ => return false, // file names, and links, which carry no secrets
    };
    search.finds_in(layer)
}

/// Replaces a flag's value by a shell variable, because plans are kept in pull requests. `:?` stops a shell that lacks it.
fn with_variable(value: &str, number: u32) -> String {
    // With a brace before the `=`, all of it is JSON.
    let path = value.split_once('=').filter(|(path, _)| !path.contains('{'));
    let path = path.map_or_else(String::new, |(path, _)| format!("{}=", quoted(path)));
    format!("{path}\"${{SECRET{number}:?}}\"")
}

fn kubectl_files(files: &[TextFile]) -> Applied {
    if files.iter().any(|(name, _)| name == "-") {
        return Applied::Together(Source::Unknown);
    }
    Applied::FromFiles(file_flags(files.iter().map(|(name, _)| name.as_str())))
}

/// Returns the `-f` flags that give files to kubectl.
fn file_flags<'n>(names: impl Iterator<Item = &'n str>) -> String {
    names.map(|name| format!("-f {}", quoted(name))).collect::<Vec<_>>().join(" ")
}
