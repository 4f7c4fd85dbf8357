//! Tests the rendered manifests: `cargo test --workspace --test render [FILTER]`.
//!
//! They are compared with golden files, Kubernetes' types, other YAML parsers, policy tools and an API server.

mod cert_manager;
#[path = "../changes/generator_tests.rs"]
mod change_generator;
mod chart_files;
mod conformance;
mod effects;
mod feature_pairs;
mod gateway_api;
mod generated;
mod golden;
mod groups;
mod hostile;
mod imported;
mod monitoring;
mod official_chart;
mod plan;
mod plan_accounted;
mod plan_application;
mod plan_edited;
mod plan_everyday;
mod plan_joining;
mod plan_played;
mod plan_steps;
mod plan_stopped;
mod policy;
mod prometheus_operator;
mod reach;
mod server;
mod systems;
mod templates;

use std::sync::LazyLock;

use rqchart::internal::objects;
use rqchart::{Chart, Manifest, Rendered, Renderer};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_tests::cache::Cache;
use serde_json::Value;

static RENDERER: LazyLock<Renderer> =
    LazyLock::new(|| Renderer::new(Chart::embedded()).expect("the embedded chart has no syntax errors"));

/// Returns a release of the embedded chart for the default version of Kubernetes.
fn release(name: &str, namespace: &str) -> Release {
    Release::new(name, namespace, Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap()
}

/// Renders values with the embedded chart and checks the result.
fn render(values: &Value, release: &Release) -> Rendered {
    RENDERER.run(rqchart::Operation::Lint, values, release).unwrap_or_else(|error| panic!("{error}\n{values}"))
}

/// Returns the manifests of the release `shop`, if the values are valid. Several tests need them for each setting.
fn objects(values: &Value) -> Option<Vec<Manifest>> {
    static KNOWN: Cache<Option<Vec<Manifest>>> = Cache::new();
    KNOWN.get(values, || {
        rqchart_core::schema::read(values).ok()?;
        let documents = render(values, &release("shop", "default")).documents;
        (!documents.is_empty()).then(|| objects::parse(&documents).unwrap())
    })
}
