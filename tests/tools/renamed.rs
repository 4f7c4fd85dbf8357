//! `rqchart lint` finds what kustomize breaks, and nothing else. docs/gitops.md lists it.

use std::collections::BTreeSet;
use std::fs;

use rqchart::check::{Finished, check_files};
use rqchart::internal::{bundle, chart};
use rqchart::{Chart, Renderer, values};
use rqchart_core::diagnostic::Severity;
use rqchart_core::release::{ApiVersions, KubeVersion, Release};
use rqchart_tests::manual::yaml_with;
use rqchart_tests::skip::or_skip;

use crate::kustomize::builder;

/// Renders values as release `rqdb` in namespace `db`.
fn render(values: &str) -> String {
    let renderer = Renderer::new(Chart::embedded()).unwrap();
    let release = Release::new("rqdb", "db", renderer.chart().info().clone(), KubeVersion::DEFAULT).unwrap();
    let rendering = renderer
        .run(rqchart::Operation::Lint, values::file("values.yaml", values.as_bytes()).values(), &release)
        .unwrap();
    assert!(!rendering.documents.is_empty(), "{:?}", rendering.findings);
    bundle::stream(&rendering.documents.iter().collect::<Vec<_>>(), "rqlite")
}

/// Checks manifests after kustomize has changed them.
fn check(manifests: &str, kustomization: &str) -> Finished {
    check_files(&[("built.yaml", &build(manifests, kustomization))], &ApiVersions::default())
}

fn build(manifests: &str, kustomization: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
    write("rqdb.yaml", manifests);
    write("kustomization.yaml", &format!("resources: [rqdb.yaml]\n{kustomization}"));
    write("names.yaml", &yaml_with("gitops.md", "# deploy/names.yaml"));
    let output = builder().unwrap().arg(folder.path()).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn unchanged_names_have_no_findings() {
    let Some(_) = or_skip(builder()) else { return };
    for (name, text) in chart::examples() {
        let checked = check(&render(text), "");
        assert!(checked.findings.is_empty() && checked.has_release, "{name}: {:?}", checked.findings);
    }
}

#[test]
fn everything_that_kustomize_breaks_is_found() {
    let Some(_) = or_skip(builder()) else { return };
    let manifests = render(
        "tls: { client: { issuer: { name: internal } } }\nservices: { perPod: { enabled: true } }\n\
         membership: { prune: true }\nbackup: { scheduled: { schedule: \"@daily\" } }\n\
         metrics: { exporter: { enabled: true, allowAnyScraper: true }, alerts: { enabled: true }, dashboard: { enabled: true } }\n\
         gateway: { httpRoute: { parentRefs: [{ name: public }] } }\nauth: { existingSecret: users }\n",
    );
    let prefix = &["Certificate", "CronJob", "Deployment", "HTTPRoute", "PrometheusRule", "Service"][..];
    for (kustomization, broken) in [
        ("namePrefix: eu-\n", prefix),
        ("nameSuffix: -eu\n", prefix),
        ("namePrefix: eu-\nconfigurations: [names.yaml]\n", &["Certificate", "HTTPRoute", "PrometheusRule", "Service"]),
        ("namespace: other\n", &["Certificate", "PrometheusRule"]),
        ("replicas: [{ name: rqdb, count: 5 }]\n", &["StatefulSet"]),
        ("labels: [{ pairs: { team: data }, includeSelectors: true }]\n", &[]),
    ] {
        let checked = check(&manifests, kustomization);
        let kinds: BTreeSet<_> =
            checked.findings.iter().map(|finding| finding.message.split(' ').next().unwrap()).collect();
        assert!(kinds.iter().eq(broken), "{kustomization}{:#?}", checked.findings);
        assert!(checked.needed.iter().eq(["Secret/users"]), "{:?}", checked.needed);
    }
}

#[test]
fn a_twin_in_the_same_namespace_shares_the_services() {
    let Some(_) = or_skip(builder()) else { return };
    let original = render("readers: { replicas: 1 }");
    for (kustomization, is_shared) in [("nameSuffix: -twin\n", true), ("namespace: other\n", false)] {
        let both = format!("{original}---\n{}", build(&original, kustomization));
        let findings = check_files(&[("both.yaml", &both)], &ApiVersions::default()).findings;
        let message = "Service rqdb-client: selects the pods of two databases, the StatefulSets rqdb and rqdb-twin";
        let is_found = findings.iter().any(|it| it.severity == Severity::Error && it.message.starts_with(message));
        assert_eq!((is_found, findings.is_empty()), (is_shared, !is_shared), "{findings:#?}");
    }
}
