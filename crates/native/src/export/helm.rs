//! A Helm chart for one release: its rendered manifests, and the files with which Helm installs them.
//!
//! Helm parses every file in `templates` as a Go template. So the manifests are in `manifests`, and each template only includes
//! one of them: text such as `{{` stays text.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::release::ChartInfo;
use rqchart_core::topology::Topology;
use rqchart_yaml::writer;

use crate::Document;
use crate::generated_secrets;
use crate::values;

/// The longest release name that Helm accepts.
const MAX_RELEASE_NAME: usize = 53;

/// Start of the first line of each exported `Chart.yaml`.
const WRITTEN_BY: &str = "# Written by `rqchart export helm` for the release ";

/// Returns an error if Helm refuses the name of a release that Kubernetes accepts.
pub fn check_release_name(name: &str) -> Option<Finding> {
    let message = || format!("Helm refuses the release name {name:?}: it is longer than {MAX_RELEASE_NAME} characters");
    let hint = "use a shorter one; fullnameOverride sets the names of the objects";
    (name.len() > MAX_RELEASE_NAME).then(|| Finding::error(Code::InvalidName, "", message()).with_hint(hint))
}

/// Returns the files of a Helm chart that installs these documents, with their paths.
pub fn chart_files(topology: &Topology, documents: &[Document], chart: &ChartInfo) -> Vec<(String, String)> {
    let mut files = vec![
        ("Chart.yaml".to_owned(), description(topology, chart)),
        (".helmignore".to_owned(), IGNORED.to_owned()),
        ("templates/NOTES.txt".to_owned(), notes(topology, documents)),
        ("templates/check-release.yaml".to_owned(), release_check(topology)),
    ];
    let mut manifests: Vec<(String, String)> = Vec::new();
    for document in documents {
        let name = document.template.strip_prefix("templates/").unwrap_or(&document.template).replace('/', "-");
        let text = protected(&document.text);
        match manifests.iter_mut().find(|(known, _)| *known == name) {
            Some((_, file)) => file.extend(["---\n", &text]),
            None => manifests.push((name, text)),
        }
    }
    for (name, text) in manifests {
        files.push((format!("templates/{name}"), include(&name)));
        files.push((format!("manifests/{name}"), text));
    }
    files
}

/// Whether a file of an exported chart is a template that only includes the manifest with the same name.
pub fn is_include(path: &str, text: &str) -> bool {
    path.strip_prefix("templates/").is_some_and(|name| text == include(name))
}

/// Returns the release of an exported chart: `rqdb in the namespace default`. `None` for the `Chart.yaml` of another chart.
pub fn exported_release(chart_yaml: &str) -> Option<&str> {
    chart_yaml.lines().next()?.strip_prefix(WRITTEN_BY)
}

/// Returns a template that includes a manifest. Helm ends each manifest with a line break of its own.
fn include(name: &str) -> String {
    format!("{{{{ .Files.Get \"manifests/{name}\" | trimSuffix \"\\n\" }}}}")
}

/// Lets users keep their values for rqchart in the chart's folder. Helm would take them for values of the chart.
const IGNORED: &str = "# These are values for rqchart. The chart itself has none.\n/values.yaml\n";

fn description(topology: &Topology, chart: &ChartInfo) -> String {
    let Topology { release, namespace, .. } = topology;
    let version = topology.rqlite_version.map_or_default(|version| format!("appVersion: \"{version}\"\n"));
    format!(
        "{WRITTEN_BY}{release} in the namespace {namespace}\n\
         # Your changes here will be lost, except for the version: change your values, and export the chart again.\n\
         apiVersion: v2\n\
         name: {}\n\
         description: The rqlite cluster {release} in the namespace {namespace}\n\
         type: application\n\
         version: {}\n\
         {version}",
        writer::string(&chart.name),
        writer::string(&chart.version),
    )
}

/// Returns a template that stops Helm with a message if it installs another release, or sets values. A subchart also gets `global`,
/// and the `enabled` of its `condition`.
///
/// `helm lint` always uses the release `test-release`, but neither installs nor upgrades.
fn release_check(topology: &Topology) -> String {
    let Topology { release, namespace, .. } = topology;
    format!(
        r#"{{{{- if or .Release.IsInstall .Release.IsUpgrade }}}}
{{{{- if or (ne .Release.Name "{release}") (ne .Release.Namespace "{namespace}") }}}}
{{{{- fail "this chart installs only the release {release} in the namespace {namespace}. For another one, export a chart with: rqchart export helm RELEASE -n NAMESPACE" }}}}
{{{{- end }}}}
{{{{- if eq (toString .Values.enabled) "false" }}}}
{{{{- fail "enabled is false, but only a parent chart can leave this chart out: give its dependency a condition" }}}}
{{{{- end }}}}
{{{{- with omit .Values "global" "enabled" }}}}
{{{{- fail (printf "this chart has no values, but %s is set. Change your values for rqchart, and export the chart again" (keys . | sortAlpha | join ", ")) }}}}
{{{{- end }}}}
{{{{- end }}}}
"#
    )
}

/// Returns what Helm prints after an installation.
fn notes(topology: &Topology, documents: &[Document]) -> String {
    let Topology { release, namespace, .. } = topology;
    let access = &topology.access;
    let scheme = if access.https { "https" } else { "http" };
    let mut text = format!("The rqlite cluster {release} is in the namespace {namespace}. Connect to it:\n\n");
    if let Some(service) = &topology.services.client {
        let (name, port) = (&service.name, service.port);
        text.push_str(&format!(
            "  from a pod           {scheme}://{name}.{namespace}:{port}\n  \
               from your machine    {scheme}://localhost:4001, while this runs:\n                       \
               kubectl port-forward -n {namespace} service/{name} 4001:{port}\n"
        ));
    }
    if let Some(pod) = topology.voters.members.first().filter(|_| !access.https) {
        let login = if access.authenticates { " -u NAME:PASSWORD" } else { "" };
        text.push_str(&format!(
            "  with a SQL shell     kubectl exec -it -n {namespace} {} -- rqlite{login}\n",
            pod.pod
        ));
    }
    text.push_str(if access.authenticates {
        "\nLog in as one of your users.\n"
    } else {
        "\nThere are no users: everyone who can reach the cluster can read and write everything.\n"
    });
    if let Some(command) = generated_secrets::create_command(&generated_secrets::in_documents(topology, documents)) {
        text.push_str(&format!(
            "\nThe pods wait for their generated Secrets. Unless those exist, run this once:\n\n  {command}\n"
        ));
    }
    text
}

/// Returns a manifest that Helm doesn't change.
fn protected(text: &str) -> String {
    /// Helm removes it from everything it renders, because Go writes it for missing values.
    const NO_VALUE: &str = "<no value>";
    // This parser keeps to the text, as Helm's does. The one in `objects` adds a missing line break at the end of a block.
    let read = |text: &str| serde_yaml::from_str::<serde_json::Value>(text).ok();
    if text.contains(NO_VALUE) {
        let object = values::document("", text).into_values();
        let json = format!("{object:#}").replace(NO_VALUE, r"\u003cno value>");
        format!("# This is JSON, because Helm would remove some of the text from YAML.\n{json}\n")
    } else if read(text) != read(text.trim_end()) {
        format!("{text}# Without this line, Helm 3 would remove the line break above, which is part of the text.\n")
    } else {
        text.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::protected;

    /// What Helm 3 makes of a manifest. Helm 4 only removes `<no value>`.
    fn through_helm(text: &str) -> Value {
        let text = text.replace("<no value>", "");
        serde_yaml::from_str(text.trim()).unwrap()
    }

    #[test]
    fn no_text_is_lost_in_helm() {
        for data in [
            json!({ "a": "x\ny\n" }),
            json!({ "a": "x\ny\n", "z": "1" }),
            json!({ "a": "<no value>" }),
            json!({ "a": "x\n<no value>\n\"\\u003c\n" }),
            json!({ "<no value>": "{{ .Values.a }} {{`" }),
        ] {
            let object = json!({ "kind": "ConfigMap", "data": data });
            let text = rqchart_yaml::writer::document(&object);
            assert_eq!(through_helm(&protected(&text)), object, "{text}");
        }
        let text = "kind: Service\nspec: {}\n";
        assert_eq!(protected(text), text);
        let with_mode = protected("a: <no value>\nsecret: { defaultMode: 0755 }\n");
        assert_eq!(through_helm(&with_mode)["secret"]["defaultMode"], 0o755);
    }
}
