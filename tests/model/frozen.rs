//! The frozen types of released versions, with settings that they have no fields for.

#![expect(deprecated, reason = "these types are tested")]

use rqchart_core::values::{DnsName, Issuer};
use rqchart_core::{schema, settings};
use serde::Deserialize as _;
use serde_json::json;

#[test]
fn changes_of_old_fields_keep_the_newer_ones() {
    let json = |name| json!({ "tls": { "node": { "issuer": { "name": name, "duration": "48h" } } } });
    let mut values = schema::validate(&json("old")).unwrap();
    values.tls.node.as_mut().unwrap().issuer.as_mut().unwrap().name = DnsName::new("new").unwrap();
    assert_eq!(Ok(values.into()), schema::parse(&json("new")));
}

#[test]
fn a_part_refuses_fields_that_it_would_lose() {
    let error = Issuer::deserialize(json!({ "name": "ca", "duration": "48h" })).unwrap_err();
    assert_eq!(error.to_string(), "these settings need the type `settings::latest::Issuer`");
    assert!(Issuer::deserialize(json!({ "name": "ca", "duration": null })).is_ok());
}

#[test]
fn released_functions_refuse_settings_that_they_would_drop() {
    let issuer = |issuer| json!({ "tls": { "node": { "issuer": issuer } } });
    let external = issuer(json!({ "name": "ca", "group": "example.com", "kind": "OwnIssuer" }));
    let paths = ["/tls/node/issuer/kind", "/tls/node/issuer/group"];
    for findings in [schema::parse(&external).unwrap_err(), schema::validate(&external).unwrap_err()] {
        assert_eq!(findings.iter().map(|finding| &finding.path).collect::<Vec<_>>(), paths);
    }
    assert!(schema::parse_if_valid(&external).is_none() && schema::ValidPart::of(&external).is_none());
    assert!(serde_json::from_value::<settings::Values>(external.clone()).is_err());
    assert!(schema::read(&external).is_ok());

    let own = issuer(json!({ "name": "ca", "group": "cert-manager.io", "kind": "ClusterIssuer" }));
    assert_eq!(
        schema::parse(&own).unwrap().tls.node.unwrap().issuer.unwrap().kind,
        settings::IssuerKind::ClusterIssuer
    );
}
