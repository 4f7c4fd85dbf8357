mod function;
mod parameters;
mod stream;

use super::*;
use crate::Chart;

const HEAD: &str = "apiVersion: rqchart.github.io/v1\nkind: RqliteCluster\n";

fn renderer() -> Renderer {
    Renderer::new(Chart::embedded()).unwrap()
}

/// Renders an object and returns its findings, each as its code and path.
fn findings(text: &str) -> Vec<String> {
    let rendered = Clusters::new(&renderer()).render("t.yaml", text).unwrap();
    let has_error = rendered.findings.iter().any(Finding::is_error);
    assert_eq!(rendered.documents.is_empty(), has_error, "{text}");
    rendered.findings.iter().map(|finding| format!("{} {}", finding.code, finding.path)).collect()
}

#[test]
fn an_object_can_be_written_in_every_form_of_yaml() {
    let place = "metadata: {name: rqdb, namespace: db}\n";
    for text in [
        format!("{HEAD}{place}spec: {{replicas: 5}}\n"),
        format!("{HEAD}{place}spec: # five\n  # of them\n\n  replicas: 5 # yes\n"),
        format!("{HEAD}spec:\n    replicas: 5\n{place}"),
        format!("spec: {{\n  replicas: 5}}\n{place}{HEAD}").replace('\n', "\r\n"),
        format!("# ä\n{HEAD}metadata:\n  name: rqdb\n  namespace: db\n  annotations: {{a: \"ä\"}}\nspec: {{replicas: 5}}"),
        r#"{"apiVersion":"rqchart.github.io/v1","spec":{"replicas":5},"kind":"RqliteCluster","metadata":{"name":"rqdb","namespace":"db"}}"#
            .to_owned(),
    ] {
        let renderer = renderer();
        let rendered = Clusters::new(&renderer).render("t.yaml", &text).unwrap();
        assert_eq!((&*rendered.name, &*rendered.namespace), ("rqdb", "db"), "{text}");
        assert_eq!(rendered.values, serde_json::json!({ "replicas": 5 }), "{text}");
        assert!(rendered.findings.is_empty() && rendered.documents.len() == 7, "{text}: {:?}", rendered.findings);
    }
}

#[test]
fn every_mistake_is_reported() {
    let place = "metadata: {name: rqdb, namespace: db}\n";
    for (text, expected) in [
        (format!("{HEAD}{place}"), &[][..]),
        (format!("{HEAD}{place}spec:\n"), &[]),
        (
            format!("{HEAD}spec: {{replicas: 0}}\n"),
            &["missing-key /metadata/name", "missing-key /metadata/namespace", "out-of-range /spec/replicas"],
        ),
        (
            format!("{HEAD}{place}spec: {{replica: 3, storage: {{size: 1}}}}\n"),
            &["unknown-key /spec/replica", "invalid-quantity /spec/storage/size"],
        ),
        (format!("{HEAD}{place}replicas: 3\n"), &["unknown-key /replicas"]),
        (format!("{HEAD}{place}spec: [1]\n"), &["not-a-mapping /spec"]),
        (format!("{HEAD}{place}spec: {{membership: {{prune: yes}}}}\n"), &["ambiguous-scalar /spec/membership/prune"]),
        (format!("{HEAD}{place}spec: {{replicas: 3, replicas: 5}}\n"), &["duplicate-key /spec/replicas"]),
        (
            format!("{HEAD}metadata: {{name: 5, namespace: db}}\n"),
            &["wrong-type /metadata/name", "missing-key /metadata/name"],
        ),
        (format!("{HEAD}{place}spec: [\n"), &["yaml-syntax "]),
        (format!("{HEAD}{place}").replace("/v1", "/v2"), &["invalid-value /apiVersion"]),
        (format!("{HEAD}{place}").replace("Cluster", ""), &["invalid-value /kind"]),
        (format!("{HEAD}metadata: {{name: Rqdb, namespace: db}}\n"), &["invalid-name "]),
    ] {
        assert_eq!(findings(&text), expected, "{text}");
    }
}

#[test]
fn findings_have_their_place_in_the_object() {
    let text = format!("{HEAD}metadata: {{name: rqdb}}\nspec:\n  storage: {{ size: 1 }}\n");
    let rendered = Clusters::new(&renderer()).render("t.yaml", &text).unwrap();
    let places: Vec<_> = rendered.findings.iter().filter_map(|finding| finding.location.as_ref()).collect();
    assert_eq!((places[0].line, places[0].column), (3, 1));
    assert_eq!((places[1].line, places[1].column, &*places[1].text), (5, 20, "  storage: { size: 1 }"));
}

#[test]
fn no_finding_shows_a_secret() {
    let object =
        |spec: &str| format!("{{apiVersion: rqchart.github.io/v1, kind: RqliteCluster, x: 1, spec: {spec}}}\n");
    for spec in [
        "{auth: {probePassword: hid:den}}",
        "{auth: {probePassword: hidden, memberPassword: hidden}, replicas: 0}",
        "{auth: {users: [{username: ada, pasword: hidden}]}}",
        "{auth: {probePassword: hidden}",
        "[auth, {probePassword: hidden}]",
    ] {
        let rendered = Clusters::new(&renderer()).render("t.yaml", &object(spec)).unwrap();
        let text = format!("{:?}", rendered.findings);
        assert!(rendered.findings.iter().any(|finding| finding.location.is_some()), "{spec}: {text}");
        assert!(!text.contains("hidden") && !text.contains("hid:den"), "{spec}: {text}");
    }
}

#[test]
fn the_namespace_must_be_that_of_the_release() {
    let renderer = renderer();
    let text = format!("{HEAD}metadata: {{name: rqdb, namespace: db}}\n");
    for (release, allows_other_namespaces, expected) in
        [(None, false, 0), (Some("db"), false, 0), (Some("other"), false, 1), (Some("other"), true, 0)]
    {
        let namespace = release.map(str::to_owned);
        let clusters = Clusters { namespace, allows_other_namespaces, ..Clusters::new(&renderer) };
        let rendered = clusters.render("t.yaml", &text).unwrap();
        assert_eq!(rendered.findings.len(), expected, "{release:?}");
        assert_eq!(rendered.namespace, "db");
    }
}
