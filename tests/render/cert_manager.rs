//! The type Certificate of cert-manager 1.19, with the fields that the chart renders.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use rqchart_tests::manual::all_yaml;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(crate) struct Certificate {
    api_version: String,
    kind: String,
    metadata: ObjectMeta,
    spec: CertificateSpec,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct CertificateSpec {
    secret_name: String,
    issuer_ref: IssuerRef,
    #[serde(skip_serializing_if = "Option::is_none")]
    common_name: Option<String>,
    dns_names: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ip_addresses: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    duration: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    renew_before: Option<String>,
    private_key: PrivateKey,
    usages: Vec<Usage>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct IssuerRef {
    group: String,
    kind: String,
    name: String,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct PrivateKey {
    algorithm: Algorithm,
    size: u32,
    rotation_policy: RotationPolicy,
}

#[derive(Serialize, Deserialize)]
enum Algorithm {
    #[serde(rename = "ECDSA")]
    Ecdsa,
}

#[derive(Serialize, Deserialize)]
enum RotationPolicy {
    Always,
}

#[derive(Serialize, Deserialize)]
enum Usage {
    #[serde(rename = "server auth")]
    ServerAuth,
    #[serde(rename = "client auth")]
    ClientAuth,
}

#[test]
fn the_values_in_the_docs_have_no_findings() {
    let examples = all_yaml("certificates.md");
    assert_eq!(examples.len(), 3);
    for values in &examples {
        let manifests = rqchart::render(values, &rqchart::Target::new("rqdb", "db")).unwrap();
        assert!(manifests.warnings.is_empty(), "{values}{:?}", manifests.warnings);
    }
}
