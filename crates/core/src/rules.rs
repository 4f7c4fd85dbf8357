//! Rules that check settings together: each value is valid on its own, but the combination is not.
//!
//! [`check`] takes a resolved [`Topology`] and returns findings. If one of them is an error, nothing is rendered. Each rule
//! is a function in one of the modules below, and reports the JSON pointer of the setting to change.

mod access;
mod advertised;
mod backup;
mod bytes;
mod cdc;
mod cluster;
mod container;
mod disruption;
mod extensions;
mod go_regex;
mod health_checks;
mod images;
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
mod routes;
mod rqlited;
mod schedule;
mod scheduling;
mod security;
mod services;
mod storage;

pub use rqlited::{check_command_line, is_reserved_argument, is_tuning_argument};

use std::collections::BTreeSet;

use crate::diagnostic::Diagnostic;
use crate::topology::Topology;

type Rule = fn(&Topology, &mut Vec<Diagnostic>);

/// All rules, in the order in which their findings are shown.
const RULES: &[Rule] = &[
    names::lengths,
    names::same_service_names,
    names::like_a_url,
    names::reserved_labels,
    cluster::voters,
    cluster::grace,
    cluster::scale_in,
    cluster::recovery,
    cluster::recovery_with_foreign_keys,
    storage::ephemeral,
    storage::size,
    storage::access_modes,
    storage::network_file_system,
    storage::local_volumes,
    storage::data_source,
    storage::selector,
    disruption::both_limits,
    disruption::quorum,
    disruption::blocked_drains,
    readers::unused,
    readers::replicas,
    readers::autoscaling,
    storage::readers_on_local_volumes,
    services::node_ports,
    services::same_node_port,
    services::traffic_policy,
    services::load_balancer,
    services::health_check,
    services::session_affinity,
    services::ip_families,
    services::cluster_ip,
    services::same_address,
    services::source_ranges,
    services::external_ips,
    services::traffic_distribution,
    services::placeholders,
    advertised::addresses,
    routes::backend,
    routes::plain_passwords,
    routes::https_backend,
    routes::class,
    routes::hosts,
    routes::paths,
    routes::route_lists,
    routes::parents,
    routes::unrendered,
    routes::missing_apis,
    policy::peer_kinds,
    policy::label_conditions,
    policy::ip_blocks,
    policy::port_ranges,
    policy::blocked_ports,
    mesh::ports,
    policy::unused_egress_rules,
    policy::dns,
    network::dns,
    network::host_aliases,
    pod::termination,
    pod::pause,
    pod::lifecycle,
    pod::update_strategy,
    probes::handlers,
    probes::http_requests,
    probes::early_readiness,
    health_checks::ingress,
    health_checks::service,
    health_checks::readiness_gates,
    scheduling::anti_affinity,
    scheduling::tolerations,
    scheduling::topology_spread,
    scheduling::strict_spread,
    security::non_root_user,
    security::root_containers,
    security::user_namespace,
    security::profiles,
    security::privilege_escalation,
    security::volume_owner,
    security::sysctls,
    security::service_account,
    access::users,
    access::open_access,
    access::plain_passwords,
    access::certificates,
    backup::stores,
    backup::folder_support,
    backup::durations,
    backup::credentials,
    backup::path_style,
    backup::google_as_s3,
    backup::folders,
    backup::restored_upload,
    backup::scheduled_copies,
    backup::startup_probe,
    backup::egress,
    backup::room,
    schedule::job,
    backup::extensions,
    schedule::fields,
    schedule::days,
    schedule::time_zone,
    pod::resources,
    pod::memory,
    bytes::units,
    images::registries,
    images::digests,
    rqlited::version,
    rqlited::reserved_flags,
    rqlited::flags_of_settings,
    rqlited::repeated_flags,
    rqlited::known_flags,
    rqlited::flag_values,
    rqlited::raft_timeouts,
    rqlited::paths,
    extensions::files,
    kubernetes::fields,
    monitoring::exporter,
    monitoring::exposed_password,
    monitoring::scrape_durations,
    monitoring::backup_age,
    monitoring::otlp,
    monitoring::egress,
    cdc::endpoint,
    cdc::tls,
    cdc::table_filter,
    cdc::retries,
    cdc::durations,
    cdc::versions,
    cdc::user,
    cdc::egress,
    container::environment,
    container::entrypoint_variables,
    container::environment_sources,
    container::unique_names,
    container::ports,
    container::mounts,
    objects::names,
    objects::patches,
];

/// Checks a cluster by all rules.
///
/// # Example
///
/// ```
/// # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
/// # use rqchart_core::{rules, schema, topology::Topology};
/// # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
/// # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
/// let values = schema::parse(&serde_json::json!({ "replicas": 4 })).unwrap();
/// let findings = rules::check(&Topology::new(values, &release));
/// assert_eq!(
///     findings[0].to_string(),
///     "warning[even-voters]: replicas: with 4 voters, 1 may fail, the same as with 3 (use 3 or 5)"
/// );
/// ```
pub fn check(topology: &Topology) -> Vec<Diagnostic> {
    let mut findings: Vec<Diagnostic> = Vec::new();
    for rule in RULES {
        let mut found = Vec::new();
        rule(topology, &mut found);
        findings.append(&mut found);
    }
    // Both pod sets may have the same setting, which is reported once.
    let mut seen = BTreeSet::new();
    findings.retain(|finding| seen.insert(finding.to_string()));
    findings
}
