//! Judges removed objects as Argo CD, Flux and Helm treat them: they delete what is no longer rendered.

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate, Remedy};

use crate::Manifest;
use crate::objects::pattern::matches;
use crate::objects::views::ObjectExt as _;
use crate::plan::compare::Changes;
use crate::releases::pruning::{PROTECTION, holds_data, pruning_tools};
use crate::releases::roles::ObjectRole;

/// The custom resources that only configure something, by their API groups and kinds.
const WITHOUT_DATA: &[(&str, &str)] = &[
    ("monitoring.coreos.com", "*Monitor|Probe|PrometheusRule|AlertmanagerConfig|ScrapeConfig"),
    ("operator.victoriametrics.com", "*Scrape|VMRule|VMProbe"),
    ("monitoring.googleapis.com", "PodMonitoring|Rules"),
    ("grafana.integreatly.org|integreatly.org", "GrafanaDashboard"),
    ("gateway.networking.k8s.io", "*Route|*Policy|ReferenceGrant"),
    ("route.openshift.io|traefik.io|traefik.containo.us|projectcontour.io|networking.istio.io", "*"),
    ("cilium.io|projectcalico.org|crd.projectcalico.org", "*NetworkPolicy"),
    ("cert-manager.io", "Certificate|Issuer"),
    ("autoscaling.k8s.io", "VerticalPodAutoscaler"),
    ("keda.sh", "ScaledObject|TriggerAuthentication"),
];

/// Returns the concerns, each with the object that it is about.
pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let removed = changes.objects.iter().filter(|it| it.change.change == Fate::Removed);
    // `rqchart apply` deletes no volume itself.
    let is_direct = changes.sides.options.is_direct;
    let mut concerns = Vec::new();
    for changed in removed {
        let (object, role) = (changed.manifest, changed.change.role());
        let mut concern = deleted_claims(object).filter(|_| role == Some(ObjectRole::Workload));
        if is_direct {
            concern = concern.map(without_question);
        } else if !role.is_some_and(ObjectRole::is_built_in) {
            concern = concern.or_else(|| pruned_resource(object));
        }
        let concern = concern.or_else(|| pruned_volume(object).filter(|_| !is_direct));
        concerns.extend(concern.map(|concern| (object, concern)));
    }
    concerns
}

fn pruned_volume(volume: &Manifest) -> Option<Concern> {
    if !holds_data(volume) {
        return None;
    }
    let tools = name_tools(volume)?;
    let message =
        format!("{tools} would delete it with its data. To keep it, first deploy it with the annotations {PROTECTION}");
    let remedy = Remedy::Confirm(format!("Make sure that {tools} doesn't delete {}", volume.reference()));
    Some(Concern::new(ConsequenceKind::VolumePruned, volume.reference().to_string(), message, remedy))
}

fn deleted_claims(set: &Manifest) -> Option<Concern> {
    if !set.is_kind("StatefulSet") || !set.as_set().deletes_claims("whenDeleted") || pruning_tools(set).is_empty() {
        return None;
    }
    set.as_set().claim_templates().next()?;
    let message = "Kubernetes deletes its PVCs with it. To keep them, first deploy it with \
                   persistentVolumeClaimRetentionPolicy.whenDeleted: Retain";
    Some(to_confirm(ConsequenceKind::VolumePruned, set, message.to_owned(), "its PVCs are deleted"))
}

fn pruned_resource(object: &Manifest) -> Option<Concern> {
    let has_no_data =
        |(groups, kinds): &(&str, &str)| matches(groups, object.api_group()) && matches(kinds, &object.kind);
    if !object.is_custom_resource() || WITHOUT_DATA.iter().any(has_no_data) {
        return None;
    }
    let message = format!("{} would delete it, and its controller may then delete data", name_tools(object)?);
    let concern = to_confirm(ConsequenceKind::ResourcePruned, object, message, "it is deleted");
    Some(concern.unless(&[ConsequenceKind::UnrenderedChange]))
}

/// `None` if each tool keeps the object.
fn name_tools(object: &Manifest) -> Option<String> {
    match &pruning_tools(object)[..] {
        [] => None,
        [tool] => Some((*tool).to_owned()),
        [others @ .., last] => Some(format!("{} or {last}", others.join(", "))),
    }
}

fn without_question(mut concern: Concern) -> Concern {
    concern.remedy = Remedy::None;
    concern
}

pub(super) fn to_confirm(kind: ConsequenceKind, object: &Manifest, message: String, effect: &str) -> Concern {
    let name = object.reference().to_string();
    let remedy = Remedy::confirm_intent(&name, effect);
    Concern::new(kind, name, message, remedy)
}
