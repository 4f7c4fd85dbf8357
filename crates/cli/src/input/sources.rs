//! The sources that the value flags name: presets, a link, files and `--set` flags. Files with manifests are the application.

use rqchart::internal::chart::{examples, presets};
use rqchart::internal::input::CHART_VALUES;
use rqchart::internal::link::{self, State};
use rqchart::internal::values::{self, Layer};
use rqchart::values::Merged;
use rqchart::{Application, Chart, Target};
use rqchart_core::diagnostic::{Code, Finding, Severity};
use rqchart_core::internal::rules::elsewhere::EMPTY_INPUT;

use super::files::{check_pipe, display_name, is_pipe};
use crate::failure::Failure;
use crate::flags::ValueArgs;
use crate::report;

/// The name of a link's values in findings.
const LINK: &str = "--from-link";

/// Everything that the value flags name, read into memory.
pub(crate) struct Sources<'a> {
    args: &'a ValueArgs,
    /// The values that the release has, as YAML.
    reused: Option<String>,
    presets: Vec<(String, &'static str)>,
    /// The link's state, and its values as text.
    link: Option<Result<(State, String), Box<Finding>>>,
    /// The names and the contents of the values files.
    files: Vec<(&'a str, Vec<u8>)>,
    pub(crate) application: Application,
    /// For each `--set-file` the files that it names.
    set_files: Vec<Vec<Vec<u8>>>,
    /// The names of the pipes that had only white space, or nothing for `--set-file`.
    empty_pipes: Vec<String>,
}

impl<'a> Sources<'a> {
    /// Reads every file with `read_file`, and reports all files that can't be read.
    pub(crate) fn read(
        args: &'a ValueArgs,
        read_file: &mut dyn FnMut(&str) -> Result<Vec<u8>, Failure>,
    ) -> Result<Self, Failure> {
        let (mut failures, mut empty_pipes) = (Vec::new(), Vec::new());
        let mut read = |name: &str, is_values: bool| {
            let content = read_file(name).and_then(|bytes| if is_values { check_pipe(name, bytes) } else { Ok(bytes) });
            match &content {
                Err(failure) => failures.push(failure.to_string()),
                Ok(bytes) if bytes.trim_ascii().is_empty() && is_pipe(name) => empty_pipes.push(name.to_owned()),
                Ok(bytes) if bytes.is_empty() => report::note(&format!("{name} is empty")),
                Ok(_) => {}
            }
            content.unwrap_or_default()
        };
        let (mut files, mut application) = (Vec::new(), Application::default());
        for name in &args.files {
            let bytes = read(name, true);
            match str::from_utf8(&bytes) {
                Ok(text) if Application::accepts(text) => application.add(display_name(name), text),
                _ => files.push((display_name(name), bytes)),
            }
        }
        let layer = |name: &String| Ok((format!("--preset {name}"), preset(name)?));
        let presets = args.presets.iter().map(layer).collect::<Result<_, Failure>>()?;
        let set_file_paths = args.set_file.iter().map(|argument| values::set_file_paths(argument));
        let set_files = set_file_paths.map(|paths| paths.iter().map(|path| read(path, false)).collect()).collect();
        let open = |link: &String| {
            let state = link::open(link)?;
            let text = state.text();
            Ok((state, text))
        };
        let link = args.from_link.as_ref().map(open);
        if failures.is_empty() {
            return Ok(Self { args, reused: None, presets, link, files, application, set_files, empty_pipes });
        }
        Err(Failure::list(&failures))
    }

    /// Returns a warning for each empty pipe. A shell doesn't notice if the command in `<(…)` fails.
    pub(crate) fn pipe_findings(&self) -> impl Iterator<Item = Finding> {
        self.empty_pipes.iter().map(|name| {
            let message = format!("{} is empty, so the command that writes it has probably failed", display_name(name));
            let hint = "check that command, and add --strict to stop here. For no values, write `{}`";
            Finding::warning(Code::MissingKey, "", message).with_hint(hint).with_rule(&EMPTY_INPUT)
        })
    }

    /// Returns the release that the link names, or the default one.
    pub(crate) fn target(&self) -> Target {
        self.link.iter().flatten().next().map_or_else(Target::default, |(state, _)| state.release.clone())
    }

    /// Returns what is wrong with the link: an error if it is invalid or for another chart, a warning if it has left out values.
    pub(crate) fn link_findings(&self, values: &Merged<'_>, chart: &Chart) -> Vec<Finding> {
        let (Some(text), Some(opened)) = (&self.args.from_link, &self.link) else { return Vec::new() };
        let (state, wanted) = match (opened, link::chart(text)) {
            (Ok((state, _)), Ok(wanted)) => (state, wanted),
            (Err(finding), _) => return vec![(**finding).clone()],
            (_, Err(finding)) => return vec![*finding],
        };
        let other_chart = wanted.filter(|id| *id != link::chart_id(chart)).map(|id| {
            let (name, version) = id.split_once('@').unwrap_or_default();
            let finding = if name == chart.info().name { Finding::warning } else { Finding::error };
            finding(Code::InvalidLink, "", format!("the link is for the chart {name} {version}"))
                .with_hint(format!("add --chart {name}-{version}.tgz"))
        });
        // Neither the chart's default nor a preset replaces a value that the link has left out.
        let is_own = |source: &str| source != CHART_VALUES && source != LINK && !source.starts_with("--preset");
        let is_given = |path: &str| {
            values.values().pointer(path).is_some() && values.locate(path).is_some_and(|at| is_own(&at.source))
        };
        other_chart.into_iter().chain(state.finding(is_given)).collect()
    }

    /// Returns the layers of values, from the lowest to the highest.
    pub(crate) fn layers(&self) -> Vec<Layer<'_>> {
        let Self { args, reused, presets, link, files, set_files, .. } = self;
        let mut layers: Vec<Layer<'_>> = Vec::new();
        layers.extend(reused.iter().map(|text| Layer::File { name: "--reuse-values", text: text.as_bytes() }));
        layers.extend(presets.iter().map(|(name, text)| Layer::File { name, text: text.as_bytes() }));
        let link = link.iter().flatten();
        layers.extend(link.map(|(_, text)| Layer::File { name: LINK, text: text.as_bytes() }));
        layers.extend(files.iter().map(|(name, text)| Layer::File { name, text }));
        layers.extend(args.set_json.iter().map(|set| Layer::SetJson(set)));
        layers.extend(args.set.iter().map(|set| Layer::Set(set)));
        layers.extend(args.set_string.iter().map(|set| Layer::SetString(set)));
        let set_files = args.set_file.iter().zip(set_files);
        layers.extend(set_files.map(|(argument, contents)| Layer::SetFile { argument, contents }));
        layers.extend(args.set_literal.iter().map(|set| Layer::SetLiteral(set)));
        layers
    }
}

#[cfg(feature = "live")]
impl Sources<'_> {
    /// Puts values below all others.
    pub(crate) fn reuse(&mut self, values: &serde_json::Value) {
        self.reused = Some(rqchart::internal::yaml_document(values));
    }

    /// Takes the manifests that the release has, unless `-f` has others, or an empty file in their place.
    pub(crate) fn reuse_application(&mut self, stored: Application) {
        let has_empty_file = self.files.iter().any(|(_, text)| text.trim_ascii().is_empty());
        if self.application.is_empty() && !has_empty_file && !stored.is_empty() {
            report::note("reusing the application's manifests");
            self.application = stored;
        }
    }

    /// Returns the name of the last values file.
    pub(crate) fn last_file(&self) -> Option<&str> {
        self.files.last().map(|(name, _)| *name)
    }

    pub(crate) fn reuses(&self) -> bool {
        self.reused.is_some()
    }

    /// Returns the layers without `--set` and its relatives, which change single values.
    pub(crate) fn file_layers(&self) -> Vec<Layer<'_>> {
        self.layers().into_iter().filter(|layer| matches!(layer, Layer::File { .. })).collect()
    }

    /// Returns whether there is a values file or a link, which stand for all values.
    pub(crate) fn has_file(&self) -> bool {
        !self.files.is_empty() || self.link.is_some()
    }

    /// Returns whether a file of `-f` sets a value, or tries to.
    pub(crate) fn has_file_with_content(&self) -> bool {
        self.files.iter().any(|(_, text)| Self::has_content(&[Layer::File { name: "", text }]))
    }

    /// Returns whether any source sets a value, or tries to.
    pub(crate) fn has_values(&self) -> bool {
        Self::has_content(&self.layers()) || self.link.iter().flatten().any(|(state, _)| !state.omitted.is_empty())
    }

    fn has_content(layers: &[Layer<'_>]) -> bool {
        let merged = values::merge(layers);
        merged.values().as_object().is_some_and(|map| !map.is_empty())
            || merged.findings().iter().any(Finding::is_error)
    }
}

/// Makes it an error that a link has left out values. For commands that change a cluster, which would lose these values.
pub(crate) fn require_whole_link(mut findings: Vec<Finding>) -> Vec<Finding> {
    for finding in findings.iter_mut().filter(|finding| finding.code == Code::LeftOut) {
        finding.severity = Severity::Error;
    }
    findings
}

/// Returns the text of an example that `--preset` takes.
fn preset(name: &str) -> Result<&'static str, Failure> {
    match find(name, presets()) {
        Err(_) if example(name).is_ok() => Err(Failure::new(format!(
            "the example {name} is no preset, because it needs generated Secrets that manifests don't contain. For three voters on three \
             nodes without them, write --preset three-nodes. To use the example, start a values file from it: rqchart show examples {name}"
        ))),
        found => found,
    }
}

/// Returns the text of an example.
pub(crate) fn example(name: &str) -> Result<&'static str, Failure> {
    find(name, examples())
}

fn find(name: &str, all: impl Iterator<Item = (&'static str, &'static str)>) -> Result<&'static str, Failure> {
    let (names, texts): (Vec<_>, Vec<_>) = all.unzip();
    let index = names.iter().position(|known| *known == name.trim_end_matches(".yaml"));
    let failure = || Failure::new(format!("there is no example {name:?}; there are {}", names.join(", ")));
    index.map(|index| texts[index]).ok_or_else(failure)
}
