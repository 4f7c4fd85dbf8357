//! Imported text: which chart its values are for, and the conversion of those of the official Helm chart.

use rqchart::internal::import::helm::{self, Imported, Options, PodPasswords};
use rqchart::internal::{input, objects};
use rqchart::values;
use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::CHART_KEY;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::install::pod_passwords;
use super::preview::{FILE, PageFinding};

/// The kinds of objects that contain values of a Helm chart.
const WRAPPERS: [&str; 3] = ["HelmRelease", "Application", "HelmChart"];

/// Text that the user imports.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct ConvertRequest {
    text: String,
    /// The name of the new release.
    release: String,
    /// Random passwords for the users of the pods.
    passwords: [String; 3],
    /// Whether the database keeps the image of its chart. The notes then list `image` as not carried over.
    #[serde(default)]
    keeps_image: bool,
}

/// What an imported text contains.
#[derive(Serialize, JsonSchema)]
#[serde(tag = "content", rename_all = "camelCase")]
pub(super) enum Conversion {
    /// Kubernetes objects without values of a chart.
    Objects,
    /// Values for rqchart, which may have mistakes.
    Values {
        /// Null if the text can't be parsed.
        values: Value,
        /// Their conversion, if they are valid for the official chart, too.
        converted: Option<Converted>,
    },
    /// Values of the official chart.
    Official { converted: Converted },
    /// Values of the official chart that can't be converted.
    Invalid { errors: Vec<PageFinding> },
}

/// Values that were converted from those of the official chart.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct Converted {
    /// The text of values.yaml. It has no passwords.
    text: String,
    /// The same as JSON.
    values: Value,
    /// The namespace of the old release, if the text names it.
    namespace: Option<String>,
    /// The manifests of the Secrets that the values name, with the passwords and keys of the old values.
    secrets: String,
    secret_names: Vec<String>,
}

pub(super) fn convert(request: &ConvertRequest) -> Result<Conversion, String> {
    let ConvertRequest { text, release, passwords, keeps_image } = request;
    let objects = objects::parse_text(FILE, text);
    // kubectl prints an empty list if it finds nothing.
    let has_objects = objects.as_ref().is_ok_and(|objects| !objects.is_empty() || objects::is_manifests(text));
    let objects = objects.unwrap_or_default();
    let has_kind = |kinds: &[&str]| objects.iter().any(|object| kinds.contains(&object.known_kind()));
    let is_wrapped = has_kind(&WRAPPERS) && !has_kind(&["StatefulSet", "Deployment"]);
    if has_objects && !is_wrapped {
        return Ok(Conversion::Objects);
    }
    let merged = values::file(FILE, text.as_bytes());
    if !is_wrapped && !input::is_readable(&merged) {
        return Ok(Conversion::Values { values: Value::Null, converted: None });
    }
    if merged.values()[CHART_KEY].is_string() {
        return Ok(Conversion::Values { values: merged.values().clone(), converted: None });
    }
    let [probe, member, backup] = pod_passwords(passwords)?;
    let imported = helm::convert_with(&merged, Options { release: Some(release), keeps_image: *keeps_image });
    let converted = |imported| converted(&imported, release, &PodPasswords { probe, member, backup });
    let values = merged.values();
    let is_official = is_wrapped || fits_official_better(values, imported.as_ref().map_err(Vec::as_slice));
    Ok(match imported {
        Ok(imported) if is_official => Conversion::Official { converted: converted(imported) },
        Err(findings) if is_official => Conversion::Invalid {
            errors: findings.into_iter().filter(Finding::is_error).map(PageFinding::from).collect(),
        },
        imported => Conversion::Values {
            values: values.clone(),
            converted: imported.ok().filter(|imported| imported.ignored_keys() == 0).map(converted),
        },
    })
}

fn converted(imported: &Imported<'_>, release: &str, pods: &PodPasswords) -> Converted {
    let text = imported.values(&format!("rqchart import helm OLD-VALUES.yaml -r {release}"));
    let secrets = imported.secrets(pods);
    let secret_names = objects::parse_text(FILE, &secrets).unwrap_or_default().into_iter().map(|it| it.name).collect();
    let namespace = imported.namespace().map(str::to_owned);
    let values = values::file(FILE, text.as_bytes()).values().clone();
    Converted { text, values, namespace, secrets, secret_names }
}

/// Whether values are meant for the official chart. `official` is their conversion, or its findings.
fn fits_official_better(values: &Value, official: Result<&Imported<'_>, &[Finding]>) -> bool {
    let mut own_errors: Vec<Finding> = schema::read(values).err().into_iter().flatten().collect();
    // The conversion takes `rqlite` for the key of an umbrella chart, and reads nothing else.
    if values["rqlite"].is_object() {
        own_errors.retain(|error| error.path.starts_with("/rqlite/"));
    }
    let unknown_keys = |errors: &[Finding]| errors.iter().filter(|error| error.code == Code::UnknownKey).count();
    match official.map(Imported::ignored_keys) {
        Ok(0) => !own_errors.is_empty(),
        count => count.unwrap_or_else(unknown_keys) < unknown_keys(&own_errors),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const USERS: &str = "config: { users: [{ username: ada, password: hunter2, perms: [all] }] }";

    fn ask(text: &str) -> Value {
        let request = json!({ "text": text, "release": "rqdb", "passwords": ["a", "b", "c"] });
        crate::api::convert(&request.to_string()).parse().unwrap()
    }

    fn object(kind: &str, spec: &str) -> String {
        format!("apiVersion: example.com/v1\nkind: {kind}\nmetadata: {{ name: old, namespace: tools }}\nspec: {spec}\n")
    }

    #[test]
    fn values_of_both_charts_and_objects_are_told_apart() {
        for (text, content) in [
            ("replicaCount: 3", "official"),
            ("rqlite: { replicaCount: 3 }", "official"),
            ("ingress: { enabled: false }", "official"),
            ("replicaCount: 3\npersistence: { size: 1Gi, sise: 2Gi }", "official"),
            ("replicaCount: many\npersistence: { size: 1Gi, sise: 2Gi }", "invalid"),
            ("apiVersion: v1\nitems: []\nkind: List\nmetadata:\n  resourceVersion: \"\"\n", "objects"),
            (r#"{"apiVersion": "v1", "items": [], "kind": "List", "metadata": {"resourceVersion": ""}}"#, "objects"),
            ("replicas: 3", "values"),
            ("replcas: 3", "values"),
            ("chart: ../shop\ningress: { enabled: false }", "values"),
            ("replicas: 3\nreplicaCount: 3", "values"),
            ("rqlite: { foreignKeys: true }\nreplcas: 3\nstorag: {}", "values"),
            ("rqlite: {}\nreplicas: x", "values"),
            ("replicas: [", "values"),
            ("", "values"),
            (&object("Service", "{}"), "objects"),
        ] {
            assert_eq!(ask(text)["content"], content, "{text}");
        }
        let for_both = ask("nodeSelector: { disk: ssd }");
        assert_eq!((&for_both["content"], &for_both["converted"]["values"]["replicas"]), (&json!("values"), &json!(1)));
    }

    #[test]
    fn passwords_are_only_in_the_secrets() {
        let flux = format!("{{ chart: {{ spec: {{ chart: rqlite }} }}, values: {{ {USERS} }} }}");
        let source = format!("{{ chart: rqlite, helm: {{ valuesObject: {{ {USERS} }} }} }}");
        let argo = format!("{{ source: {source}, destination: {{ namespace: db }} }}");
        for (text, namespace) in [
            (USERS.to_owned(), None),
            (object("HelmRelease", &flux), Some("tools")),
            (object("Application", &argo), Some("db")),
        ] {
            let mut converted = ask(&text)["converted"].take();
            assert!(converted["secrets"].take().as_str().unwrap().contains("hunter2"), "{text}");
            assert!(!converted.to_string().contains("hunter2"), "{converted}");
            assert_eq!(converted["secretNames"], json!(["rqdb-users"]));
            assert_eq!(converted["namespace"].as_str(), namespace);
        }
    }
}
