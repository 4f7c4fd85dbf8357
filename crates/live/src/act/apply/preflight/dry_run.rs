//! Sends server-side dry runs of the manifests, the patches of PVCs, and the revision.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{Namespace, PersistentVolumeClaim};
use rqchart::Manifest;
use rqchart::internal::parts::uses;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::{Action, Fate};

use super::Report;
use crate::act::apply::actions::{defines, missing_kind, preparing_patch};
use crate::act::apply::removed_fields;
use crate::act::apply::takeover::has_other_appliers;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{MANAGER, of_kind, ordinal, reference};
use crate::connect::refusal::Refusal;
use crate::connect::sent_object::for_server;
use crate::error::{Error, ErrorKind, Result, answered};
use crate::judge::change::Change;
use crate::judge::change::ids::{MISSING_NAMESPACE, REJECTED};
use crate::judge::change::volume_sizes::needs_patch;
use crate::observe::inventory::is_same;
use crate::observe::revision::application_chart::helm_template;

impl Cluster {
    pub(super) async fn check_dry_run(&self, change: &Change) -> Result<Report> {
        let (mut found, name, objects) = (Report::default(), self.namespace(), &change.desired.objects);
        let has_namespace = !matches!(self.api.get::<Namespace>(name).await, Ok(None));
        if !has_namespace && !change.options.create_namespace {
            let message = format!("the namespace {name} doesn't exist: create it, or add --create-namespace");
            found.add(MISSING_NAMESPACE, message);
        }
        let changed = objects.iter().filter(|object| change.change_of(object).is_some()).collect::<Vec<_>>();
        let refusals = try_join_all(changed.iter().map(|it| self.try_object(change, it, has_namespace)));
        let (refusals, unstored) = tokio::try_join!(refusals, Box::pin(self.try_revisions(change, has_namespace)))?;
        for (object, refusal) in changed.iter().zip(refusals) {
            let Some(reason) = refusal else { continue };
            if change.desired.intent.is_rollback() && self.api.like(object).await?.is_none() {
                found.warnings.push(format!("{} can't go back, because {reason}", reference(object)));
            } else {
                found.add(REJECTED, format!("{}: {reason}", reference(object)));
            }
        }
        let claims = self.api.all::<PersistentVolumeClaim>().dry_run();
        for action in change.actions().collect::<Vec<_>>() {
            let Action::PatchClaims { pods, claim: template, patch, .. } = action else { continue };
            let prefix = format!("{template}-{}", pods.set.name);
            let is_patched = |claim: &&Manifest| ordinal(&prefix, &claim.name).is_some() && needs_patch(claim, patch);
            let Some(claim) = change.found.claims.iter().find(is_patched) else { continue };
            if let Err(error) = answered(claims.patch(&claim.name, patch).await)? {
                found.add(REJECTED, error.to_string());
            }
        }
        if let Some(error) = unstored.filter(|error| !error.is_missing_permission()) {
            found.add(REJECTED, format!("the revision can't be stored: {error}"));
        }
        Ok(found)
    }

    /// Returns why a revision of the change can't be stored.
    async fn try_revisions(&self, change: &Change, has_namespace: bool) -> Result<Option<Error>> {
        if change.plan.steps.is_empty() && !change.history.is_empty() {
            return Ok(None);
        }
        let revision = change.revision();
        let revisions = change.inherited.iter().chain([&revision]);
        let work: Vec<_> = revisions.map(|it| self.try_revision(&change.desired.release, it, has_namespace)).collect();
        Ok(answered(try_join_all(work).await)?.err())
    }

    /// Returns why the server refuses an object.
    async fn try_object(&self, change: &Change, object: &Manifest, has_namespace: bool) -> Result<Option<String>> {
        let all = &change.desired.objects;
        let Some(kind) = self.api.like(object).await? else {
            let is_defined = all.iter().any(|it| defines(it, object));
            return Ok((!is_defined).then(|| missing_kind(object)));
        };
        let is_in_new_namespace =
            of_kind(all, "Namespace").iter().any(|it| object.namespace.as_ref() == Some(&it.name));
        if is_in_new_namespace || !has_namespace && !object.is_cluster_scoped() {
            return Ok(None);
        }
        let (kind, sent) = (kind.dry_run(), for_server(object));
        let mut result = kind.apply(MANAGER, &object.name, &sent).await.map(drop);
        let is_patched_first = |live: &Manifest| {
            has_other_appliers(live)
                || removed_fields::may_need_patch(live, object)
                || preparing_patch(live, object).is_some()
        };
        // The real apply comes after a deletion, a takeover or the removal of a partition. So only the object by itself must be valid.
        let is_prepared = change.change_of(object) == Some(Fate::Replaced)
            || change.leftovers.iter().any(|old| is_same(old, object))
            || change.found.find(object).is_some_and(is_patched_first)
            || object.is_kind("StatefulSet") && change.actions().any(|action| matches!(action, Action::Patch { .. }));
        if is_prepared && result.as_ref().is_err_and(|error| error.kind() == ErrorKind::Refused) {
            let created = kind.create(&sent).await.map(drop);
            result = created.or_else(|error| if Refusal::Taken.has_caused(&error) { Ok(()) } else { Err(error) });
        }
        Ok(answered(result)?
            .err()
            .filter(|error| !is_too_early(change, object, error))
            .map(|error| describe(object, &error)))
    }
}

/// Says why the server refuses an object, and which template of a Helm chart has rendered it.
pub(super) fn describe(object: &Manifest, error: &Error) -> String {
    let reason = explain(object, error);
    match helm_template(object) {
        Some(template) => format!("{reason} ({template})"),
        None => reason,
    }
}

fn explain(object: &Manifest, error: &Error) -> String {
    // The server has the same code for the missing Role of a binding as for a missing namespace.
    match object.text("/roleRef/kind").zip(object.text("/roleRef/name")) {
        Some((kind, name)) if Refusal::NoPlace.has_caused(error) => {
            format!("{kind}/{name} doesn't exist. Create it, or correct roleRef")
        }
        _ if Refusal::InvalidApply.has_caused(error) => {
            format!(
                "{error}. Server-side apply refuses unknown fields, wrong types and repeated entries, so correct or remove that"
            )
        }
        _ => error.to_string(),
    }
}

/// Whether an earlier step removes the cause for which the server refuses an object now.
pub(super) fn is_too_early(change: &Change, object: &Manifest, error: &Error) -> bool {
    let changed = change.desired.objects.iter().filter(|it| change.change_of(it).is_some());
    changed.chain(change.hooks()).any(|other| match other.known_kind() {
        "Role" | "ClusterRole" => {
            let role = &object.object["roleRef"];
            let is_bound = role["kind"] == other.kind && role["name"] == other.name;
            is_bound && (Refusal::NoPlace.has_caused(error) || Refusal::Escalation.has_caused(error))
        }
        "ServiceAccount" => uses(object, other) && Refusal::MissingAccount.has_caused(error),
        _ => defines(other, object) && !error.is_missing_permission(),
    })
}

#[cfg(test)]
mod tests {
    use rqchart::{Application, Renderer, Target};

    use super::*;
    use crate::Desired;

    #[test]
    fn a_refusal_of_server_side_apply_has_the_template_and_a_hint() {
        let text =
            "---\n# Source: shop/templates/queue.yaml\napiVersion: example.com/v1\nkind: Queue\nmetadata: {name: a}\n";
        let application = Application::new("helm", text);
        let desired = Desired::render_with(&Renderer::built_in(), &Target::default(), &[], &application).unwrap();
        let queue = desired.objects().iter().find(|it| it.kind == "Queue").unwrap();
        let message = "failed to create typed patch object: .spec.size: field not declared in schema";
        let status = kube::core::Status { code: 500, message: message.to_owned(), ..Default::default() };
        let text = describe(queue, &Error::failed(message).with_source(kube::Error::Api(status.boxed())));
        assert!(text.starts_with(message) && text.ends_with("remove that (shop/templates/queue.yaml)"), "{text}");
    }
}
