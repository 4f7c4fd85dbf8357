//! Finds the consequences of a change. Each rule adds them to a [`Draft`], with steps, and may require a more careful method.

mod access;
mod hazards;
mod identity;
pub(super) mod joining;
mod membership;
mod objects;
mod refused;
mod remedies;
pub(super) mod restarts;
pub(super) mod sqlite;
pub(super) mod stopped;
mod unknown;
pub(super) mod upgrade;
pub(super) mod versions;
mod volumes;

use super::draft::Draft;

/// Runs the rules and adds the caller's concerns. Returns the pods that restart.
pub(super) fn run(draft: &mut Draft<'_>) -> Vec<restarts::Restart> {
    for rule in RULES {
        rule(draft);
    }
    let restarts = restarts::restarts(draft);
    remedies::add(draft);
    restarts
}

/// All rules. Consequences with the same verdict are reported in this order. A rule may depend on the method that earlier ones
/// have required.
const RULES: &[fn(&mut Draft<'_>)] = &[
    identity::first_install,
    identity::unknown_cluster,
    identity::removed_cluster,
    identity::addresses,
    unknown::unrendered,
    unknown::foreign_clusters,
    hazards::hazards,
    versions::versions,
    stopped::stop_or_return,
    membership::scaling,
    membership::votes,
    volumes::refused_fields,
    volumes::retention,
    access::lost_protections,
    access::node_tls,
    access::ca,
    access::clients,
    access::own_passwords,
    volumes::ephemeral,
    membership::recovery,
    objects::refused,
    objects::services,
    objects::ports,
    objects::autoscaler,
    objects::scripts,
    objects::removed,
];
