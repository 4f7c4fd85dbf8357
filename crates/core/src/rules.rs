//! Rules that check settings together: each value is valid on its own, but the combination is not.
//!
//! [`findings`] takes a resolved [`Topology`] and returns findings. If one of them is an error, nothing is rendered. Each finding has the
//! JSON pointer of the setting to change.

mod access;
mod advertised;
mod backup;
mod bytes;
mod cdc;
mod cluster;
mod container;
mod disruption;
mod exposure;
mod extensions;
mod go_regex;
mod health_checks;
mod images;
mod init_sql;
mod ip_range;
mod kubernetes;
mod mesh;
mod monitoring;
mod names;
mod network;
mod objects;
mod pod;
mod policy;
mod probes;
mod proxy;
mod readers;
mod remote;
mod routes;
mod rqlited;
mod schedule;
mod scheduling;
mod security;
mod services;
mod storage;
mod table;

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::access::is_bcrypt_hash;
    pub use super::exposure::{exposes_database, open_entrance};
    pub use super::remote::is_secret_option;
    pub use super::rqlited::{check_command_line, is_reserved_argument, is_tuning_argument};
    pub use super::table::{all, elsewhere};
}
pub(crate) use internal::*;

use std::collections::BTreeSet;

use crate::diagnostic::Finding;
use crate::topology::Topology;

/// Checks a cluster by all rules.
///
/// # Example
///
/// ```
/// # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
/// # use rqchart_core::{rules, schema, topology::Topology};
/// # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
/// # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
/// let values = schema::read(&serde_json::json!({ "replicas": 4 })).unwrap();
/// let findings = rules::findings(&Topology::from_values(values, &release));
/// assert_eq!(
///     findings[0].to_string(),
///     "warning[even-voters]: replicas: 4 voters survive the loss of 1, the same as 3 (use 3 or 5)"
/// );
/// assert_eq!(findings[0].rule.unwrap().id, "voter-count");
/// ```
pub fn findings(topology: &Topology) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (rule, check) in table::RULES {
        let mut found = Vec::new();
        check(topology, &mut found);
        findings.extend(found.into_iter().map(|finding| finding.with_rule(rule)));
    }
    // Both pod sets may have the same setting, which is reported once.
    let mut seen = BTreeSet::new();
    findings.retain(|finding| seen.insert(finding.to_string()));
    findings
}
