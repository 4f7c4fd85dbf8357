//! Renders values with the embedded chart.

use rqchart::internal::objects;
use rqchart::{Chart, Manifest, Renderer};
use rqchart_core::release::{KubeVersion, Release};
use serde_json::{Value, json};

use crate::drill::credentials::Credentials;
use crate::drill::variant::Variant;

/// Renders values as release `rqdb` in namespace `default` and returns its objects.
pub fn render(values: &Value) -> Vec<Manifest> {
    let chart = Chart::embedded();
    let release = Release::new("rqdb", "default", chart.info().clone(), KubeVersion::DEFAULT).unwrap();
    let rendering = Renderer::new(chart).unwrap().run(rqchart::Operation::Lint, values, &release).unwrap();
    assert!(!rendering.documents.is_empty(), "{:?}", rendering.findings);
    objects::parse(&rendering.documents).unwrap()
}

/// Returns one of the objects. Panics if it is missing.
pub fn object(manifests: &[Manifest], kind: &str, name: &str) -> Value {
    let found = manifests.iter().find(|manifest| manifest.kind == kind && manifest.name == name);
    found.unwrap_or_else(|| panic!("no {kind} {name}")).object.clone()
}

/// Returns the values of `chart/examples/users-and-tls.yaml`.
pub fn secured_values() -> Value {
    Variant::Secured.values(&json!({})).unwrap()
}

/// Returns the Secrets that these values need for users and HTTPS.
pub fn secrets(credentials: &Credentials) -> Vec<Value> {
    credentials.secrets(&[object(&render(&secured_values()), "Certificate", "rqdb-client-tls")]).unwrap()
}
