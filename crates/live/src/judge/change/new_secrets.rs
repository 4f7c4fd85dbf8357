//! Decides which of the missing generated Secrets a run creates. A new one in place of a lost one would lock clients or pods out.

use rqchart::Manifest;
use rqchart::internal::generated_secrets::{GeneratedSecret, print_command};
use rqchart::internal::parts::used_objects;
use rqchart::internal::plan::left_claims::have_used;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::Generated;

use super::Obstacle;
use super::facts::Facts;
use super::ids::MISSING_OBJECT;
use crate::connect::kubernetes::runs_rqlite;
use crate::judge::problems::objects::copy_from_pod;
use crate::observe::release_objects::stub;
use crate::observe::revision::{Revision, RevisionStatus};

/// Returns the Secrets to create, and a refusal for each that was lost.
pub(super) fn decide(facts: &Facts) -> (Vec<GeneratedSecret>, Vec<Obstacle>) {
    let (mut new, mut refusals) = (Vec::new(), Vec::new());
    for secret in &facts.secrets.missing {
        match earlier_use(facts, &secret.name) {
            Some(reason) => refusals.push(refusal(facts, secret, reason)),
            None => new.push(secret.clone()),
        }
    }
    (new, refusals)
}

/// Says who has used a Secret.
fn earlier_use(Facts { found, history, .. }: &Facts, name: &str) -> Option<&'static str> {
    let is_user =
        |set: &Manifest| runs_rqlite(set) && used_objects(&set.spec()["template"]).contains(&("Secret", name));
    let applied = history.iter().filter(|it| it.status != RevisionStatus::Reverted).flat_map(Revision::objects);
    if found.objects.iter().cloned().chain(applied).any(|set| is_user(&set)) {
        return Some("the pods have used it");
    }
    if found.objects.iter().any(runs_rqlite) || found.claims.is_empty() {
        return None;
    }
    match have_used(&found.claims, name) {
        Some(true) => Some("the release on the kept PVCs has used it"),
        Some(false) => None,
        None => Some("the release on the kept PVCs may have used it"),
    }
}

fn refusal(facts: &Facts, secret: &GeneratedSecret, reason: &str) -> Obstacle {
    let print = print_command(std::slice::from_ref(secret)).unwrap_or_default();
    let effect = match secret.content {
        Generated::Users => "All clients then need the new passwords",
        Generated::NodeCertificate => "Clients don't notice that",
    };
    let make = format!("{effect}:\n    {print} | {}", facts.commands.kubectl("create -f -"));
    let advice = match copy_from_pod(&facts.commands, &facts.found.pods, &stub("Secret", &secret.name), true) {
        Some(copy) => format!(
            "A running pod still has it. This puts it back:\n    {copy}\n  Make a new one only while no pod runs, because running \
             pods don't accept it. {make}"
        ),
        None => format!("Create it from your copy, or make a new one. {make}"),
    };
    Obstacle::new(MISSING_OBJECT, format!("Secret/{} doesn't exist, but {reason}.\n  {advice}", secret.name))
}
