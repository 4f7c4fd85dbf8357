//! Rules about the identity of the cluster: name, namespace and addresses.

use crate::plan::draft::{Draft, Method};
use crate::plan::model::concern::Concern;
use crate::plan::model::consequence::ConsequenceKind::{self, DataLeftBehind, UnknownClaims};
use crate::plan::model::state::Set;

pub(super) fn first_install(draft: &mut Draft<'_>) {
    let is_about_claims = |concern: &Concern| [UnknownClaims, DataLeftBehind].contains(&concern.kind);
    let is_new = draft.old.sets.is_empty() && !draft.context.concerns.iter().any(is_about_claims);
    let Some(new) = draft.new.voters().filter(|_| is_new) else { return };
    let place = new.namespace.as_ref().map_or_else(String::new, |namespace| format!(" in {namespace}"));
    let voters = match new.voting() {
        1 => "one voter creates the cluster".to_owned(),
        voters => format!("{voters} voters create the cluster when all of them are up"),
    };
    let message = format!("there is no StatefulSet, claim or ConfigMap of this release{place} yet; {voters}");
    draft.add_for_set(ConsequenceKind::FirstInstall, new, message);
}

/// An unknown StatefulSet that the voters would replace.
pub(super) fn unknown_cluster(draft: &mut Draft<'_>) {
    let Some(new) = draft.new.voters() else { return };
    let in_their_place = draft.old.find(new).filter(|old| !old.is_rqlite());
    let is_removed = |set: &&Set| !set.is_rqlite() && draft.old.voters().is_none() && draft.new.find(set).is_none();
    let removed = draft.old.source().filter(is_removed).or_else(|| draft.old.sets.iter().find(is_removed));
    if let Some(old) = in_their_place.or(removed) {
        let message = if old.is_official() {
            "this is a release of the official Helm chart, whose pods form clusters in another way. The new release starts \
             without data, and the steps copy the rows"
        } else if old.is_foreign_rqlite() && old.name != new.name {
            "this rqlite cluster was not made by this chart, and its pods form clusters in another way. The new release starts \
             without data, and the steps copy the rows"
        } else {
            "this StatefulSet was not made by this chart, or the ConfigMap with its scripts is missing in the old manifests. So \
             it is unknown which pods vote and where the data is"
        };
        draft.add_for_set(ConsequenceKind::UnknownCluster, old, message.to_owned());
        draft.require(Method::NewCluster);
    }
}

/// Voters that are removed, or that get another name or namespace.
pub(super) fn removed_cluster(draft: &mut Draft<'_>) {
    let Some(old) = draft.old.voters() else { return };
    match draft.new.voters() {
        None => {
            let volumes = if old.deletes_with_set { "deleted, too" } else { "kept" };
            let message =
                format!("the new manifests have no voters: the cluster is deleted, and its volumes are {volumes}");
            draft.add_for_set(ConsequenceKind::ClusterRemoved, old, message);
            draft.back_up(old);
        }
        Some(new) if !old.is_same(new) => {
            let name = |set: &Set| match &set.namespace {
                Some(namespace) => format!("{} in {namespace}", set.name),
                None => set.name.clone(),
            };
            let message = format!("{} is another cluster than {}. It starts without data", name(new), name(old));
            draft.add_for_set(DataLeftBehind, old, message);
            draft.require(Method::NewCluster);
        }
        Some(_) => {}
    }
}

/// Another headless Service, which changes the addresses of all pods.
pub(super) fn addresses(draft: &mut Draft<'_>) {
    for (old, new) in draft.common_sets() {
        if old.service == new.service || !old.is_rqlite() {
            continue;
        }
        let change = format!("the headless Service changes from {} to {}", old.service, new.service);
        if old.voting() == 0 {
            let message = format!("{change}, so these readers get new addresses and join again");
            draft.add_for_set(ConsequenceKind::ImmutableField, old, message);
            draft.require(Method::ReplaceSets);
        } else {
            let message = format!(
                "{change}, and its name is a part of every member's address. Members know each other by their old addresses, so \
                 no leader is ever elected again"
            );
            draft.add_for_set(ConsequenceKind::AddressesChange, old, message);
            draft.require(Method::NewCluster);
        }
    }
}
