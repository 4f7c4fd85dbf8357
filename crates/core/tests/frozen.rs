//! The frozen types of the first release, with settings that they have no fields for.

#![expect(deprecated, reason = "these types are tested")]

use rqchart_core::schema;
use rqchart_core::values::{DnsName, Issuer};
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
    assert_eq!(error.to_string(), "these settings need the type `settings::Issuer`");
    assert!(Issuer::deserialize(json!({ "name": "ca", "duration": null })).is_ok());
}
