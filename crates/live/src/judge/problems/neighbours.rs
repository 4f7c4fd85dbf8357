//! The problems that send a release's clients to another database: a Service that selects its pods, and an address that leads there.

use rqchart::Manifest;
use rqchart::internal::users::ADDRESS_KEY;
use rqchart::internal::views::ObjectExt as _;
use rqchart::internal::{OtherAddress, selected_databases};
use rqchart_core::internal::plan::quoted;
use serde_json::json;

use super::{Problem, ProblemKind};
use crate::connect::commands::Commands;
use crate::connect::kubernetes::{of_kind, runs_rqlite};
use crate::observe::inventory::is_same;
use crate::observe::release_objects::ForeignAddress;

/// `own` are the objects of the release, and `sets` all StatefulSets of its namespace.
pub(crate) fn shared_services(own: &[Manifest], sets: &[Manifest]) -> Option<Problem> {
    let others = sets.iter().filter(|set| set.as_set().replicas() > 0 && own.iter().all(|it| !is_same(it, set)));
    let sets = own.iter().filter(|it| runs_rqlite(it)).chain(others);
    let shared = |service: &'_ Manifest| {
        Some((service.name.clone(), selected_databases(service, sets.clone())?[1].name.clone()))
    };
    let (services, others): (Vec<_>, Vec<_>) = of_kind(own, "Service").into_iter().filter_map(shared).unzip();
    let message = format!(
        "the pods of another database, StatefulSet/{}, match the selector of Service/{}. So some reads and writes go to the wrong database",
        others.first()?,
        services.join(", Service/")
    );
    let next = "stop the clients that write, and see rqchart explain service-shared".to_owned();
    Some(Problem::error(ProblemKind::ServiceShared, message, next))
}

pub(crate) fn foreign_address(commands: &Commands, ForeignAddress { secret, address }: &ForeignAddress) -> Problem {
    let OtherAddress { host, own, .. } = address;
    let message = format!(
        "the key {ADDRESS_KEY} of Secret/{secret} leads to {host}, which is another release. Applications that read it use that database. \
         If that release has this Secret too, give this one its own"
    );
    let patch = quoted(&json!({ "stringData": { ADDRESS_KEY: own } }).to_string());
    let next = commands.kubectl(&format!("patch secret {secret} -p {patch}"));
    Problem::warning(ProblemKind::ForeignAddress, message, next)
}
