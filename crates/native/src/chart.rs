//! The chart: its description, templates and scripts, in memory.
//!
//! A [`Chart`] is made of the files that are built into the program, or of those that the caller has read from a folder. Those are a whole
//! copy, or only the changes of a chart that [extends](Chart::extends_built_in) the built-in one.

#[cfg(feature = "package")]
pub mod archive;
pub(crate) mod condition;
mod custom;
mod defaults;
pub(crate) mod helm;
mod oci;
mod paths;
pub(crate) mod reference;
pub(crate) mod released;

use std::borrow::Cow;
use std::collections::BTreeMap;

use rqchart_core::internal::plan::{BUILT_IN_CHART, ChartChange};
use rqchart_core::release::ChartInfo;
use rqchart_core::settings::{LabelValue, Tag};
use serde::Deserialize;

use crate::encoding::without_mark;
use crate::{Error, values};

pub use defaults::{ChangedDefault, ChartDefaults};
pub use oci::OciReference;
pub(crate) use paths::FILES;
pub use paths::{Role, Unused};
pub use reference::{ChartReference, NamedChart};

macro_rules! files {
    ($(#[doc = $about:literal])* $name:ident: $($path:literal)*) => {
        $(#[doc = $about])*
        pub(crate) const $name: &[(&str, &str)] = &[$(($path, include_str!(concat!("../../../chart/", $path)))),*];
    };
}

files! {
    /// The files that rendering needs.
    SOURCES:
    "Chart.yaml"
    "dashboards/rqlite.json"
    "scripts/alive.sh"
    "scripts/ask.sh"
    "scripts/backup.sh"
    "scripts/catch-up.sh"
    "scripts/draft.sh"
    "scripts/env.sh"
    "scripts/fetch.sh"
    "scripts/hold-uploads.sh"
    "scripts/init.sh"
    "scripts/linger.sh"
    "scripts/old-upload.sh"
    "scripts/owner.sh"
    "scripts/prune.sh"
    "scripts/ready.sh"
    "scripts/restore.sh"
    "scripts/resume-uploads.sh"
    "scripts/rotate.sh"
    "scripts/snapshots.sh"
    "scripts/space.sh"
    "scripts/start.sh"
    "scripts/store.sh"
    "scripts/upload.sh"
    "scripts/users.sh"
    "templates/certificates.yaml.tera"
    "templates/configmap-backup.yaml.tera"
    "templates/configmap-cdc.yaml.tera"
    "templates/configmap-dashboard.yaml.tera"
    "templates/configmap-metrics.yaml.tera"
    "templates/configmap-scripts.yaml.tera"
    "templates/cronjob-backup.yaml.tera"
    "templates/deployment-prune.yaml.tera"
    "templates/horizontalpodautoscaler.yaml.tera"
    "templates/httproute.yaml.tera"
    "templates/ingress.yaml.tera"
    "templates/job-backup-bind.yaml.tera"
    "templates/networkpolicy.yaml.tera"
    "templates/persistentvolumeclaim-backup.yaml.tera"
    "templates/persistentvolumes.yaml.tera"
    "templates/poddisruptionbudget.yaml.tera"
    "templates/podmonitor.yaml.tera"
    "templates/prometheusrule.yaml.tera"
    "templates/secret-auth.yaml.tera"
    "templates/service-client.yaml.tera"
    "templates/service-headless.yaml.tera"
    "templates/serviceaccount.yaml.tera"
    "templates/services-per-pod.yaml.tera"
    "templates/statefulset.yaml.tera"
    "templates/tlsroute.yaml.tera"
}

files! {
    /// Values files for common cases.
    EXAMPLES:
    "examples/azure-backup.yaml"
    "examples/development.yaml"
    "examples/gitops.yaml"
    "examples/gke-autopilot.yaml"
    "examples/many-readers.yaml"
    "examples/monitoring.yaml"
    "examples/openshift.yaml"
    "examples/production.yaml"
    "examples/s3-backup.yaml"
    "examples/seed.yaml"
    "examples/seed-local-volumes.yaml"
    "examples/single-node.yaml"
    "examples/three-nodes.yaml"
    "examples/three-zones.yaml"
    "examples/users-and-tls.yaml"
}

files! {
    /// The documentation. Rendering doesn't need it.
    DOCUMENTS:
    "LICENSE"
    "README.md"
    "templates/zz-for-helm.txt"
    "values.schema.json"
    "values.yaml"
}

/// A file that tells users of Helm what the chart is for. It isn't a template.
const FOR_HELM: &str = "templates/zz-for-helm.txt";

/// The file with the JSON Schema of a chart's own values, which are below the key `custom`.
pub const CUSTOM_SCHEMA: &str = "custom.schema.json";

/// The folder in which Helm keeps the charts that a chart depends on.
pub const SUBCHARTS: &str = "charts/";

/// The most bytes that the files below `files/` can have together.
pub const MAX_FILES: usize = 4 << 20;

/// What `extends` in a `Chart.yaml` calls the built-in chart.
const BUILT_IN_NAME: &str = "rqlite";

/// A chart: its description, templates and scripts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chart {
    info: ChartInfo,
    files: BTreeMap<Text, Text>,
    is_built_in: bool,
    /// Set if it extends the built-in chart.
    base: Option<Base>,
    /// The files and folders that were left out. The name of a folder ends with `/`.
    unused: BTreeMap<String, Unused>,
}

/// What an extending chart gets from the built-in one.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Base {
    info: ChartInfo,
    /// The built-in files with those of the chart on top.
    files: BTreeMap<Text, Text>,
}

type Text = Cow<'static, str>;

/// The fields of `Chart.yaml` that are used.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Description {
    name: String,
    version: String,
    app_version: Option<String>,
    extends: Option<String>,
}

impl Chart {
    /// Returns the built-in chart.
    ///
    /// ```
    /// assert_eq!(rqchart::Chart::embedded().info().name, "rqlite");
    /// ```
    pub fn embedded() -> Self {
        Self::built_in(embedded_files())
    }

    pub(crate) fn built_in(files: impl Iterator<Item = (&'static str, &'static str)>) -> Self {
        let files: BTreeMap<Text, Text> = files.map(|(path, text)| (path.into(), text.into())).collect();
        Self { info: built_in_info(), files, is_built_in: true, base: None, unused: BTreeMap::new() }
    }

    /// Makes a chart of files, given as their paths in the chart's folder (with `/`) and their text.
    ///
    /// Files that don't belong to a chart get a warning from `lint`. Byte order marks are removed, and line ends become
    /// those of Unix, so that a checkout on Windows gives the same chart and its scripts run in a shell.
    ///
    /// # Errors
    ///
    /// If there are no templates, `Chart.yaml` is missing or invalid, or `files/` has more than 4 MiB.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart::values::Layer;
    /// use rqchart::{Chart, Input, Operation, Renderer, Target};
    ///
    /// let template = "
    /// apiVersion: v1
    /// kind: ConfigMap
    /// metadata: { name: shop, namespace: {{ namespace | yaml }} }
    /// data: { url: {{ database.url | yaml }}, theme: {{ custom.theme | yaml }} }
    /// ";
    /// let files = [
    ///     ("Chart.yaml", "{name: shop, version: 1.0.0, extends: rqlite}"),
    ///     ("custom.schema.json", r#"{"properties": {"theme": {"enum": ["dark", "light"]}}}"#),
    ///     ("templates/shop.yaml.tera", template),
    /// ];
    /// let renderer = Renderer::new(Chart::from_files(files.map(|(path, text)| (path.into(), text.into())))?)?;
    /// let values = renderer.merge(&[Layer::Set("custom.theme=dark")]);
    /// let input = Input { renderer: &renderer, target: &Target::default(), values: &values };
    /// let manifests = input.run(Operation::Render)?.into_manifests()?.to_string();
    /// assert!(manifests.contains("theme: dark") && manifests.contains("kind: StatefulSet"));
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn from_files(files: impl IntoIterator<Item = (String, String)>) -> Result<Self, Error> {
        let (all, mut files, mut unused) = (files, BTreeMap::<Text, Text>::new(), BTreeMap::new());
        for (path, text) in all {
            match Role::of(&path) {
                Role::Litter => {}
                Role::Unknown => _ = unused.insert(path, Unused::Unknown),
                _ => _ = files.insert(path.into(), normalized(&text).into()),
            }
        }
        let is_helm_chart = helm::is_helm_chart(&files);
        Self::from_known_files(files, unused).map_err(|error| match error {
            Error::Chart { file, reason } if is_helm_chart => {
                Error::Chart { file, reason: format!("{reason}\n{}", helm::advice()) }
            }
            error => error,
        })
    }

    fn from_known_files(mut files: BTreeMap<Text, Text>, mut unused: BTreeMap<String, Unused>) -> Result<Self, Error> {
        let error = |file: &str, reason: &str| Error::Chart { file: file.to_owned(), reason: reason.to_owned() };
        let is_data = |path: &Text| path.starts_with(FILES);
        // They would only enlarge its packages and revisions.
        if files.keys().any(is_data) && !files.iter().any(|(path, text)| Self::reads_files(path, text)) {
            files.retain(|path, _| !is_data(path));
            unused.insert(FILES.to_owned(), Unused::Unread);
        }
        if files.iter().filter(|(path, _)| is_data(path)).map(|(_, text)| text.len()).sum::<usize>() > MAX_FILES {
            return Err(error(FILES, &format!("the folder has more than {} MiB", MAX_FILES >> 20)));
        }
        let description = files.get("Chart.yaml").ok_or_else(|| error("Chart.yaml", "the file is missing"))?;
        let (info, extends) = read_description(description)?;
        let base = extends.then(|| {
            let built_in = SOURCES.iter().map(|(path, text)| (Text::from(*path), Text::from(*text)));
            let mut all: BTreeMap<_, _> = built_in.collect();
            all.extend(files.clone());
            Base { info: built_in_info(), files: all }
        });
        let chart = Self { info, files, is_built_in: false, base, unused };
        if chart.templates().next().is_none() {
            return Err(error("templates", "the folder has no templates"));
        }
        Ok(chart)
    }

    /// Returns the chart with another `values.yaml`.
    #[must_use]
    pub fn with_values(mut self, text: &str) -> Self {
        self.files.insert("values.yaml".into(), normalized(text).into());
        self
    }

    /// Returns the chart with another version, or another `appVersion`, which is the default tag of its image.
    ///
    /// # Errors
    ///
    /// If a version has characters that are not allowed.
    ///
    /// # Example
    ///
    /// ```
    /// let chart = rqchart::Chart::embedded().with_versions(Some("2.0.0"), None)?;
    /// assert_eq!(chart.info().version, "2.0.0");
    /// assert_eq!(chart.info().app_version, rqchart::Chart::embedded().info().app_version);
    /// # Ok::<(), rqchart::Error>(())
    /// ```
    pub fn with_versions(mut self, version: Option<&str>, app_version: Option<&str>) -> Result<Self, Error> {
        let mut text = self.files.get("Chart.yaml").map_or_else(String::new, ToString::to_string);
        for (field, version) in [("/version", version), ("/appVersion", app_version)] {
            if let Some(version) = version {
                let edited = values::edit(&text, field, Some(&version.into()));
                text = edited.map_err(|refusal| Error::Chart {
                    file: "Chart.yaml".to_owned(),
                    reason: format!("{} can't be changed: {refusal}", &field[1..]),
                })?;
            }
        }
        self.info = read_description(&text)?.0;
        self.files.insert("Chart.yaml".into(), text.into());
        Ok(self)
    }

    /// Whether this is the built-in chart. The tests have checked its documents already.
    pub(crate) fn is_built_in(&self) -> bool {
        self.is_built_in
    }

    /// Whether it is written for Helm.
    pub(crate) fn is_helm_chart(&self) -> bool {
        helm::is_helm_chart(&self.files)
    }

    /// Whether its `Chart.yaml` says `extends: rqlite`. Such a chart gets the templates and scripts that it lacks from the built-in one.
    pub fn extends_built_in(&self) -> bool {
        self.base.is_some()
    }

    /// Returns the name and versions of the chart that it extends.
    pub(crate) fn base_info(&self) -> Option<&ChartInfo> {
        self.base.as_ref().map(|base| &base.info)
    }

    /// Whether a file is a template that calls `file` or `files`.
    pub(crate) fn reads_files(path: &str, text: &str) -> bool {
        let is_call = |(at, word): (usize, &str)| {
            let rest = &text[at + word.len()..];
            rest.strip_prefix('s').unwrap_or(rest).trim_start().starts_with('(')
        };
        path.starts_with("templates/") && text.match_indices("file").any(is_call)
    }

    /// Returns the text of one of its [files](Self::files).
    pub fn file(&self, path: &str) -> Option<&str> {
        self.files.get(path).map(|text| &**text)
    }

    /// Whether this is one of the folders of the built-in chart. A chart of your own can also have `files`, and folders below `templates`.
    #[cfg(feature = "load")]
    pub(crate) fn has_folder(path: &str) -> bool {
        matches!(path, "templates" | "scripts" | "examples" | "dashboards")
    }

    /// Returns the chart's name and versions.
    pub fn info(&self) -> &ChartInfo {
        &self.info
    }

    fn rendered_files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.files().filter(|(path, _)| !Self::is_documentation(path))
    }

    /// Returns the paths and texts of all files, ordered by path. An extending chart has only its own.
    pub fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.files.iter().map(|(path, text)| (&**path, &**text))
    }

    /// Returns its files, with those of the chart that it extends.
    fn all_files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.base.as_ref().map_or(&self.files, |base| &base.files).iter().map(|(path, text)| (&**path, &**text))
    }

    /// Returns the names and texts of the templates. Those whose file name begins with `_` are only included by others.
    pub fn templates(&self) -> impl Iterator<Item = (&str, &str)> {
        let templates = self.all_files().filter(|(path, _)| *path != FOR_HELM && !paths::NOTES.contains(path));
        templates.filter_map(|(path, text)| Some((path.strip_prefix("templates/")?, text)))
    }

    /// Returns the templates that differ from the built-in ones.
    pub(crate) fn own_templates(&self) -> impl Iterator<Item = (&str, &str)> {
        self.templates().filter(|(name, _)| self.is_own_template(name))
    }

    pub(crate) fn is_own_template(&self, name: &str) -> bool {
        let path = || format!("templates/{name}");
        !self.is_built_in && self.file(&path()).is_some_and(|text| embedded_file(&path()) != Some(text))
    }

    /// Returns the name and the text of the template for the notes.
    pub(crate) fn notes(&self) -> Option<(&str, &str)> {
        paths::NOTES.into_iter().find_map(|path| path.strip_prefix("templates/").zip(self.file(path)))
    }

    /// Returns the Grafana dashboard, or an empty text if the chart has none.
    pub(crate) fn dashboard(&self) -> &str {
        self.all_files().find(|(path, _)| *path == "dashboards/rqlite.json").map_or("", |(_, text)| text)
    }

    /// Returns the names and texts of the scripts that run in the pods.
    pub fn scripts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.all_files().filter_map(|(path, text)| Some((path.strip_prefix("scripts/")?, text)))
    }

    /// Returns the values that the chart itself sets in its `values.yaml`.
    ///
    /// `None` if this file is that of the built-in chart, which only documents the defaults.
    #[doc(hidden)]
    pub fn own_values(&self) -> Option<&str> {
        let text = self.files.get("values.yaml")?;
        (Some(&**text) != embedded_file("values.yaml")).then_some(text)
    }

    /// Returns the `description` in its `Chart.yaml`, or empty text.
    #[doc(hidden)]
    pub fn description(&self) -> String {
        let fields = values::file("", self.file("Chart.yaml").unwrap_or_default().as_bytes());
        fields.values()["description"].as_str().unwrap_or_default().trim().to_owned()
    }

    /// Returns the files and folders that were left out, each with the reason.
    #[doc(hidden)]
    pub fn unused(&self) -> impl Iterator<Item = (&str, Unused)> {
        self.unused.iter().map(|(path, reason)| (&**path, *reason))
    }

    /// Replaces that list.
    #[must_use]
    #[doc(hidden)]
    pub fn with_unused(self, unused: impl IntoIterator<Item = (String, Unused)>) -> Self {
        Self { unused: unused.into_iter().collect(), ..self }
    }

    /// Whether one of its own templates, or its notes, has a text such as `kubernetes.apis`.
    #[doc(hidden)]
    pub fn templates_contain(&self, text: &str) -> bool {
        self.own_templates().chain(self.notes()).any(|(_, template)| template.contains(text))
    }

    /// Whether its templates may read `kubernetes.apis`, also through a variable.
    #[doc(hidden)]
    pub fn reads_apis(&self) -> bool {
        [".apis", r#"["apis"]"#, "['apis']"].into_iter().any(|field| self.templates_contain(field))
    }

    /// Whether a file with this path is only documentation, so that rendering doesn't read it.
    #[doc(hidden)]
    pub fn is_documentation(path: &str) -> bool {
        Role::of(path) == Role::Documentation
    }

    /// Returns what a plan says about the change to this chart. `None` if it renders as the old one does.
    #[doc(hidden)]
    pub fn change_from(&self, old: Option<&Self>) -> Option<ChartChange> {
        let label = |chart: &Self| match &chart.info {
            _ if chart.is_built_in => BUILT_IN_CHART.to_owned(),
            ChartInfo { name, version, .. } => format!("{name} {version}"),
        };
        let differs = old.map_or(!self.is_built_in, |old| old.rendered_files().ne(self.rendered_files()));
        differs.then(|| ChartChange::new(old.map(label), label(self)))
    }
}

/// Returns the paths and texts of all files of the built-in chart.
pub fn embedded_files() -> impl Iterator<Item = (&'static str, &'static str)> {
    SOURCES.iter().chain(EXAMPLES).chain(DOCUMENTS).copied()
}

/// Returns the text of a file of the built-in chart.
pub fn embedded_file(path: &str) -> Option<&'static str> {
    embedded_files().find(|(known, _)| *known == path).map(|(_, text)| text)
}

/// Returns the names and texts of the built-in chart's examples. They are values files.
pub fn examples() -> impl Iterator<Item = (&'static str, &'static str)> {
    let name = |path: &'static str| path.strip_prefix("examples/")?.strip_suffix(".yaml");
    EXAMPLES.iter().filter_map(move |(path, text)| Some((name(path)?, *text)))
}

/// Returns the examples that `--preset` takes: those without generated Secrets. A pipeline that only renders would lack these Secrets.
pub fn presets() -> impl Iterator<Item = (&'static str, &'static str)> {
    examples().filter(|(_, text)| !text.contains("generate: true"))
}

/// Returns text with the line ends of Unix and without a byte order mark.
fn normalized(text: &str) -> String {
    without_mark(text).replace("\r\n", "\n")
}

fn built_in_info() -> ChartInfo {
    let description = embedded_file("Chart.yaml").and_then(|text| read_description(text).ok());
    description.expect("tests read the built-in Chart.yaml").0
}

/// Reads `Chart.yaml`. Also returns whether the chart extends the built-in one.
fn read_description(text: &str) -> Result<(ChartInfo, bool), Error> {
    let error = |reason: String| Error::Chart { file: "Chart.yaml".to_owned(), reason };
    let description: Description = serde_yaml::from_str(text).map_err(|problem| error(problem.to_string()))?;
    let Description { name, version, app_version, extends } = description;
    let invalid =
        |field: &str, text: &str, rule: &str| Err(error(format!("the {field} {text:?} is invalid: use {rule}")));
    if let Some(other) = extends.as_ref().filter(|name| *name != BUILT_IN_NAME) {
        return Err(error(format!(
            "it can't extend {other:?}, only the built-in chart: write `extends: {BUILT_IN_NAME}`"
        )));
    }
    let app_version = app_version.or_else(|| extends.is_some().then(|| built_in_info().app_version));
    let app_version = app_version.ok_or_else(|| error("missing field `appVersion`".to_owned()))?;
    // The name becomes a label, the appVersion the tag of an image. Files are named after the name and the version, so
    // neither may lead to another folder.
    if name.is_empty() || LabelValue::new(name.as_str()).is_none() {
        return invalid(
            "name",
            &name,
            "1 to 63 letters, digits, `-`, `_` and `.`, with a letter or digit at both ends",
        );
    }
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_.+".contains(c);
    if !version.starts_with(|c: char| c.is_ascii_alphanumeric()) || !version.chars().all(is_allowed) {
        return invalid("version", &version, "letters, digits, `-`, `_`, `.` and `+`, with a letter or digit first");
    }
    if Tag::new(app_version.as_str()).is_none() {
        return invalid("appVersion", &app_version, "the tag of an image, such as \"10.2.7\"");
    }
    Ok((ChartInfo { name, version, app_version }, extends.is_some()))
}
