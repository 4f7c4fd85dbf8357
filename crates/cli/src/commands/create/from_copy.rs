//! Turns a whole copy of the chart into one that extends the built-in chart.
//!
//! The copy is compared with the chart that it was made from. So what rqchart has changed since doesn't count as the user's edit.

use std::collections::BTreeSet;

use rqchart::internal::input;
use rqchart::internal::{chart::archive, yaml_document};
use rqchart::{Chart, values};
use rqchart_core::internal::diagnostic::{dotted, pointer};
use serde_json::{Map, Value};

use super::merge;
use crate::failure::Failure;

/// The charts of the released commits that have changed the chart, the newest first. CONTRIBUTING.md says how to add one.
const RELEASED: [(&str, &[u8]); 10] = [
    ("c5669ca", include_bytes!("../../../released_charts/c5669ca.tgz")),
    ("3d7f754", include_bytes!("../../../released_charts/3d7f754.tgz")),
    ("e726374", include_bytes!("../../../released_charts/e726374.tgz")),
    ("dab6869", include_bytes!("../../../released_charts/dab6869.tgz")),
    ("f7bfeea", include_bytes!("../../../released_charts/f7bfeea.tgz")),
    ("1810a04", include_bytes!("../../../released_charts/1810a04.tgz")),
    ("2432175", include_bytes!("../../../released_charts/2432175.tgz")),
    ("c343ead", include_bytes!("../../../released_charts/c343ead.tgz")),
    ("06189c1", include_bytes!("../../../released_charts/06189c1.tgz")),
    ("1b64549", include_bytes!("../../../released_charts/1b64549.tgz")),
];

/// The new chart.
#[derive(Default)]
pub(super) struct Extension {
    pub(super) files: Vec<(String, String)>,
    /// What the user has changed in the copy, and what has become of it.
    pub(super) report: String,
    /// The files whose edits aren't in the new chart. Each has a `.diff` there instead.
    pub(super) conflicts: Vec<String>,
}

pub(super) fn convert(copy: &Chart) -> Result<Extension, Failure> {
    let unpack = |(commit, bytes)| (format!("commit {commit}"), archive::unpack(bytes).expect("tests unpack them"));
    let known: Vec<_> =
        [("this rqchart".to_owned(), Chart::embedded())].into_iter().chain(RELEASED.map(unpack)).collect();
    let (origin, base) = known.iter().min_by_key(|(_, base)| distance(base, copy)).expect("there are some");
    let mut extension =
        Extension { report: format!("The copy is closest to the chart of {origin}.\n"), ..Extension::default() };
    let charts: Vec<_> = known.iter().map(|(_, chart)| chart).collect();
    for path in paths(base, copy) {
        extension.add_file(path, copy, base, &charts);
    }
    extension.add_values(copy, base)?;
    extension.add_description(copy, base)?;
    if extension.report.lines().count() == 1 {
        extension.report.push_str("It has no changes.\n");
    }
    Ok(extension)
}

/// Returns the paths of the files that are compared line by line.
fn paths<'c>(base: &'c Chart, copy: &'c Chart) -> BTreeSet<&'c str> {
    let is_compared = |path: &&str| {
        !["Chart.yaml", "values.yaml"].contains(path)
            && (!Chart::is_documentation(path) || path.starts_with("examples/"))
    };
    base.files().chain(copy.files()).map(|(path, _)| path).filter(is_compared).collect()
}

fn distance(base: &Chart, copy: &Chart) -> usize {
    let paths = paths(base, copy).into_iter().filter(|path| !Chart::is_documentation(path));
    paths.map(|path| merge::distance(base.file(path).unwrap_or_default(), copy.file(path).unwrap_or_default())).sum()
}

impl Extension {
    fn note(&mut self, change: &str, subject: &str) {
        self.report.push_str(&format!("  {change:<8} {subject}\n"));
    }

    fn keep(&mut self, path: &str, text: &str) {
        self.files.push((path.to_owned(), text.to_owned()));
    }

    /// `known` are the built-in chart and the released ones. A copy may have files of several.
    fn add_file(&mut self, path: &str, copy: &Chart, base: &Chart, known: &[&Chart]) {
        let built_in = known[0].file(path);
        let Some(text) = copy.file(path) else {
            if path.starts_with("templates/") && built_in.is_some() {
                self.keep(path, "");
                self.note("removed", &format!("{path}: an empty file replaces the built-in one"));
            } else if !Chart::is_documentation(path) && built_in.is_some() {
                self.note("removed", &format!("{path}: the new chart has the built-in one again"));
            }
            return;
        };
        if known.iter().any(|chart| chart.file(path) == Some(text)) {
            return;
        }
        let (Some(old), Some(new), false) = (base.file(path), built_in, Chart::is_documentation(path)) else {
            self.keep(path, text);
            let is_replacement = built_in.is_some() && !Chart::is_documentation(path);
            let remark = if is_replacement { ": it replaces a newer built-in file with this name" } else { "" };
            return self.note(if base.file(path).is_some() { "edited" } else { "added" }, &format!("{path}{remark}"));
        };
        match merge::merge(old, [text, new]) {
            Some(merged) if merged == new => {
                self.note("edited", &format!("{path}: the built-in file has this edit now"));
            }
            Some(merged) => {
                self.keep(path, &merged);
                let remark = if old == new { "" } else { ": your edit is merged into the current file" };
                self.note("edited", &format!("{path}{remark}"));
            }
            None => {
                self.keep(&format!("{path}.diff"), &merge::diff(old, text));
                self.conflicts.push(path.to_owned());
                self.note("conflict", &format!("{path}: your edit is only in {path}.diff"));
            }
        }
    }

    fn add_values(&mut self, copy: &Chart, base: &Chart) -> Result<(), Failure> {
        let read = |chart: &Chart| {
            let merged = values::file("values.yaml", chart.file("values.yaml").unwrap_or_default().as_bytes());
            if input::has_error(merged.findings()) {
                return Err(Failure::new("the copy's values.yaml can't be read: `rqchart lint --chart COPY` says why"));
            }
            Ok(merged.into_values())
        };
        let (own, old, new) = (read(copy)?, read(base)?, read(&Chart::embedded())?);
        let mut changed = changes(&own, Some(&old)).unwrap_or_else(|| Map::new().into());
        let edited = leaves(&changed, "");
        if !edited.is_empty() {
            self.note(
                "edited",
                &format!("values.yaml: {}", edited.iter().map(|path| dotted(path)).collect::<Vec<_>>().join(", ")),
            );
        }
        for path in changes(&own, Some(&new)).map_or_else(Vec::new, |differing| leaves(&differing, "")) {
            if let (Some(old), Some(new), None) = (own.pointer(&path), new.pointer(&path), changed.pointer(&path)) {
                self.note("default", &format!("{} was {old}, and is {new} now", dotted(&path)));
            }
        }
        // The name of a copy is in the selectors of its pods.
        let name = &copy.info().name;
        if *name != base.info().name && changed["nameOverride"].is_null() {
            changed["nameOverride"] = name.as_str().into();
            self.note("added", &format!("values.yaml: nameOverride, so that the pods keep the label {name}"));
        }
        if !leaves(&changed, "").is_empty() {
            self.keep("values.yaml", &yaml_document(&changed));
        }
        Ok(())
    }

    fn add_description(&mut self, copy: &Chart, base: &Chart) -> Result<(), Failure> {
        let edit = |text: &str, path, value: Option<Value>| {
            values::edit(text, path, value.as_ref())
                .map_err(|it| Failure::new(format!("Chart.yaml can't be changed: {it}")))
        };
        let mut text = edit(copy.file("Chart.yaml").unwrap_or_default(), "/extends", Some("rqlite".into()))?;
        if copy.info().app_version == base.info().app_version {
            text = edit(&text, "/appVersion", None)?;
        } else {
            self.note("edited", "Chart.yaml: appVersion");
        }
        self.keep("Chart.yaml", &text);
        Ok(())
    }
}

/// Returns the part of a value that differs from its default.
fn changes(value: &Value, default: Option<&Value>) -> Option<Value> {
    match (value, default) {
        (Value::Object(map), Some(Value::Object(defaults))) => {
            let changed = map.iter().filter_map(|(key, value)| Some((key.clone(), changes(value, defaults.get(key))?)));
            Some(changed.collect::<Map<_, _>>()).filter(|map| !map.is_empty()).map(Value::Object)
        }
        _ => (Some(value) != default).then(|| value.clone()),
    }
}

/// Returns the JSON pointers of all values below the top level that contain no others. A list counts as one value.
fn leaves(value: &Value, path: &str) -> Vec<String> {
    match value {
        Value::Object(map) if path.is_empty() || !map.is_empty() => {
            map.iter().flat_map(|(key, value)| leaves(value, &pointer(path, key))).collect()
        }
        _ => vec![path.to_owned()],
    }
}
