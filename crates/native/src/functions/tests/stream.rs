use super::super::stream::replace;
use super::*;

const OBJECT: &str = "metadata: {name: rqdb, namespace: db}\nspec: {replicas: 5}\n";

/// Returns what `rqchart template` prints for the same release and values as [`OBJECT`].
fn manifests(renderer: &Renderer) -> String {
    let target = Target { name: "rqdb".to_owned(), namespace: "db".to_owned(), ..Target::default() };
    let values = renderer.merge(&[Layer::Set("replicas=5")]);
    let rendering = Input { renderer, target: &target, values: &values }.run(crate::Operation::Render).unwrap();
    crate::render::bundle::stream(&rendering.documents.iter().collect::<Vec<_>>(), "rqlite")
}

#[test]
fn other_documents_stay_byte_for_byte() {
    let renderer = renderer();
    let manifests = manifests(&renderer);
    assert!(manifests.starts_with("---\n# Source: rqlite/templates/"));
    for (before, after) in [
        ("", ""),
        ("---\n# Source: a/b.yaml\n{kind:   Odd}  # comment\n\n\n", "---\n\n--- # nothing\na: |+\n  x\n\n\n"),
        ("a: rqchart.github.io/v1\n", "---\nbroken: [!\n"),
        ("\u{feff}a: 1\r\n", "---\r\nkind: ConfigMap\r\ndata: {a: 'apiVersion: rqchart.github.io/v1'}"),
        ("---\nkind: A\n", "---\nkind: B"),
    ] {
        let text = format!("{before}---\n{HEAD}{OBJECT}{after}");
        let replaced = replace(&Clusters::new(&renderer), "t.yaml", &text).unwrap();
        assert!(replaced.findings.is_empty(), "{:?}", replaced.findings);
        assert_eq!(replaced.text, format!("{before}{manifests}{after}"));
    }
    let text = "a: 1\n---\nb: 2";
    assert_eq!(replace(&Clusters::new(&renderer), "t.yaml", text).unwrap().text, text);
}

#[test]
fn findings_name_the_template_or_the_line_of_the_stream() {
    let renderer = renderer();
    let object = format!("{HEAD}metadata: {{name: rqdb, namespace: db}}\nspec: {{replicas: 0}}\n");
    for (before, expected) in [
        ("", ("t.yaml", 4)),
        ("a: 1\n---\n# Comment\n", ("t.yaml", 7)),
        ("a: 1\n---\n# Source: app/templates/rqlite.yaml\n", ("app/templates/rqlite.yaml", 4)),
    ] {
        let replaced = replace(&Clusters::new(&renderer), "t.yaml", &format!("{before}{object}")).unwrap();
        let location = replaced.findings[0].location.as_ref().unwrap();
        assert_eq!((location.source.as_str(), location.line), expected);
    }
}

#[test]
fn objects_that_cannot_be_replaced_are_errors() {
    let renderer = renderer();
    let object = format!("{HEAD}{OBJECT}");
    let json = r#"{"apiVersion":"rqchart.github.io/v1","kind":"RqliteCluster"}"#;
    for (text, code) in [
        (format!("{object}---\n{object}"), Code::DuplicateObject),
        (format!("kind: List\napiVersion: v1\nitems: [{json}]\n"), Code::InvalidManifest),
        (format!("kind: List\nitems: [{{kind: List, items: [{json}]}}]\n"), Code::InvalidManifest),
        (format!("{json}\n{json}\n"), Code::InvalidManifest),
        (format!("{object}x: [\n"), Code::YamlSyntax),
    ] {
        let replaced = replace(&Clusters::new(&renderer), "t.yaml", &text).unwrap();
        let codes: Vec<_> = replaced.findings.iter().map(|finding| finding.code).collect();
        assert_eq!(codes, [code], "{text}");
    }
}

#[test]
fn helm_finds_the_template_of_each_manifest() {
    let renderer = renderer();
    let text = format!("{HEAD}{OBJECT}")
        .replace("{name", "{annotations: {postrenderer.helm.sh/postrender-filename: a.yaml, b: c}, name");
    let replaced = replace(&Clusters::new(&renderer), "t.yaml", &text).unwrap();
    let annotation = "    postrenderer.helm.sh/postrender-filename: a.yaml\n";
    assert_eq!(replaced.text.matches(annotation).count(), 7);
    // ConfigMaps have annotations already.
    let without = replaced.text.replace(annotation, "").replace("  annotations:\nspec:", "spec:");
    assert!(
        without
            .lines()
            .filter(|line| *line != "  annotations:")
            .eq(manifests(&renderer).lines().filter(|line| *line != "  annotations:"))
    );
}
