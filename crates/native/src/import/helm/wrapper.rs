//! Finds the chart's values in a file that has more: a Flux HelmRelease, an Argo CD Application, a `HelmChart` of k3s,
//! or an umbrella chart's values.

use rqchart_core::internal::diagnostic::{Code, Finding, dotted};
use rqchart_core::settings::DnsLabel;
use serde_json::{Value, json};

use crate::findings::is_readable;
use crate::import::loss::{HIDDEN, Harm, Loss};
use crate::import::remainder::{Meanings, Part};
use crate::objects::{as_text, list, text};
use crate::values::{self, Layer, Merged};

const ELSEWHERE: &str = "these values aren't in this file. `helm get values` prints all of them";

const MEANINGS: &Meanings = &[
    ("wrapper spec valuesFrom|valuesSecrets|valuesFiles", Harm::Data, ELSEWHERE),
    ("wrapper spec source helm valueFiles|fileParameters", Harm::Data, ELSEWHERE),
    ("wrapper spec source helm values", Harm::Little, "Argo CD ignores it beside valuesObject"),
    (
        "wrapper spec postRenderers",
        Harm::Data,
        "they change the manifests. To see their effect, use rqchart import manifests --from-cluster",
    ),
];

/// The chart's own values.
#[derive(Default)]
pub(super) struct Unwrapped {
    pub(super) values: Value,
    /// Their JSON pointer in the file.
    pub(super) root: String,
    /// Whether they were merged from texts there, so that a value has no place of its own.
    pub(super) is_text: bool,
    /// The name of the old release, if the file has it.
    pub(super) release: Option<String>,
    /// Its namespace, if the file has it.
    pub(super) namespace: Option<String>,
    /// The fields around the values that can matter.
    pub(super) losses: Vec<Loss>,
}

pub(super) fn unwrap(merged: &Merged<'_>) -> Result<Unwrapped, Box<Finding>> {
    let all = merged.values();
    let mut found = if all["apiVersion"].is_string() {
        from_object(merged)?
    } else {
        Unwrapped { values: all.clone(), ..Unwrapped::default() }
    };
    // The official chart has no such key.
    if let Some(mut values) = found.values.get_mut("rqlite").filter(|values| values.is_object()).map(Value::take) {
        values.as_object_mut().and_then(|map| map.shift_remove("enabled"));
        found.values = values;
        found.root.push_str(if found.is_text { "" } else { "/rqlite" });
    }
    Ok(found)
}

/// The JSON pointers of the fields in one kind of wrapper.
struct Layout {
    /// Mappings or YAML texts with values. Later ones win.
    values: Vec<String>,
    /// Values as for `--set`: a mapping, or a list of names and values.
    parameters: String,
    release: String,
    namespace: &'static str,
}

fn layout(all: &Value) -> Option<Layout> {
    let is_chart = |source: &Value| source["chart"] == "rqlite";
    let source = list(all, "/spec/sources")
        .position(is_chart)
        .map_or_else(|| "/spec/source".to_owned(), |at| format!("/spec/sources/{at}"));
    let has = |path: &str| all.pointer(path).is_some();
    if has(&source) {
        // Argo CD reads `values` only without `valuesObject`.
        let helm = |key: &str| format!("{source}/helm/{key}");
        let values = helm(if has(&helm("valuesObject")) { "valuesObject" } else { "values" });
        let (parameters, release) = (helm("parameters"), helm("releaseName"));
        return Some(Layout { values: vec![values], parameters, release, namespace: "/spec/destination/namespace" });
    }
    // A HelmRelease of Flux, or a HelmChart of k3s.
    (has("/spec/chart") || has("/spec/chartRef") || has("/spec/chartContent") || has("/spec/values")).then(|| Layout {
        values: vec!["/spec/valuesContent".to_owned(), "/spec/values".to_owned()],
        parameters: "/spec/set".to_owned(),
        release: "/spec/releaseName".to_owned(),
        namespace: "/spec/targetNamespace",
    })
}

fn error(path: &str, message: &str, hint: &str) -> Box<Finding> {
    Box::new(Finding::error(Code::InvalidValue, path, message).with_hint(hint))
}

fn from_object(merged: &Merged<'_>) -> Result<Unwrapped, Box<Finding>> {
    let all = merged.values();
    let once =
        ["/spec/chart/spec/chart", "/spec/chartRef/name", "/spec/source/repoURL", "/spec/chart", "/spec/valuesContent"];
    let is_repeated = |path: &&&str| text(all, path).is_some() && !merged.overridden(path).is_empty();
    if let Some(path) = once.iter().find(is_repeated) {
        return Err(error(path, "there are several releases", "import a file with only one of them"));
    }
    let Some(layout) = layout(all) else {
        let message = "this is no values file, HelmRelease, HelmChart or Application with the chart rqlite";
        return Err(error("/kind", message, "for manifests, use rqchart import manifests"));
    };
    let used: Vec<_> =
        layout.values.iter().chain([&layout.parameters]).filter(|path| all.pointer(path).is_some()).collect();
    let root = used.first().map_or_else(|| "/spec".to_owned(), |root| (*root).clone());
    let (values, is_text) = match all.pointer(&root) {
        _ if used.is_empty() => (json!({}), false),
        Some(values) if used.len() == 1 && root != layout.parameters && !values.is_string() => (values.clone(), false),
        _ => {
            let hint = "put them into a file of their own to see the mistakes";
            (merge(all, &layout).ok_or_else(|| error(&root, "these values have mistakes in their syntax", hint))?, true)
        }
    };
    let namespace = text(all, layout.namespace).or(text(all, "/metadata/namespace"));
    Ok(Unwrapped {
        values,
        root,
        is_text,
        release: text(all, &layout.release).or(text(all, "/metadata/name")).map(str::to_owned),
        namespace: namespace.filter(|name| DnsLabel::new(*name).is_some()).map(str::to_owned),
        losses: other_fields(all.clone(), &used),
    })
}

/// Merges all values of a wrapper as Helm would. `None` if they have mistakes.
fn merge(all: &Value, layout: &Layout) -> Option<Value> {
    let files: Vec<_> = layout.values.iter().filter_map(|path| all.pointer(path)).map(as_text).collect();
    let flag = |name: &str, value: &Value| format!("{name}={}", as_text(value).replace(',', "\\,"));
    let flags: Vec<_> = match all.pointer(&layout.parameters) {
        Some(Value::Object(map)) => map.iter().map(|(name, value)| (flag(name, value), false)).collect(),
        _ => list(all, &layout.parameters)
            .map(|it| (flag(text(it, "/name").unwrap_or_default(), &it["value"]), it["forceString"] == true))
            .collect(),
    };
    let files = files.iter().map(|text| Layer::File { name: "values", text: text.as_bytes() });
    let flags = flags.iter().map(|(flag, is_text)| if *is_text { Layer::SetString(flag) } else { Layer::Set(flag) });
    let merged = values::merge(&files.chain(flags).collect::<Vec<_>>());
    (is_readable(&merged) && !merged.findings().iter().any(Finding::is_error)).then(|| merged.into_values())
}

/// Lists the fields of a wrapper besides the values that were read.
fn other_fields(mut all: Value, used: &[&String]) -> Vec<Loss> {
    for path in used {
        all.pointer_mut(path).map(Value::take);
    }
    // Flux merges these files of the chart before the values. All else in `spec.chart` only says where the chart is.
    let files = ["valuesFiles", "valuesFile"]
        .into_iter()
        .find_map(|key| all.pointer(&format!("/spec/chart/spec/{key}")).cloned());
    if let Some(files) = files {
        all["spec"]["valuesFiles"] = files;
    }
    // Other sources of an Application are other charts, or have files for `valueFiles`.
    if let Some(Value::Array(sources)) = all.pointer_mut("/spec/sources").map(Value::take) {
        all["spec"]["source"] = sources.into_iter().find(|source| source["chart"] == "rqlite").unwrap_or_default();
    }
    if let Some(unused) = all.pointer_mut("/spec/source/helm/values").filter(|values| !values.is_null()) {
        *unused = HIDDEN.into();
    }
    Part { root: "wrapper", prefix: "", old: &all }.losses(&Value::Null, MEANINGS)
}

impl Unwrapped {
    /// Returns the place of a value in the file.
    pub(super) fn place(&self, path: &str) -> String {
        if self.is_text { self.root.clone() } else { format!("{}{path}", self.root) }
    }

    /// Moves a finding about the chart's values to its place in the file.
    pub(super) fn locate(&self, mut finding: Finding) -> Finding {
        if self.is_text {
            finding.message = format!("{}: {}", dotted(&finding.path), finding.message);
        }
        let path = self.place(&finding.path);
        finding.with_path(path)
    }
}
