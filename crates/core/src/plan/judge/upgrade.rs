//! The steps of an upgrade to another major version of rqlite.

use super::joining::pods_before_apply;
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::action::Action;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::{Set, SetRole, Strategy};
use crate::rqlited::Version;
use crate::settings::Duration;

const GRACE: &str = "membership.grace=1h";

/// Adds a step that upgrades all pods to a version between the old and the new one.
pub(super) fn through(draft: &mut Draft<'_>, version: Version) {
    let sets = draft.common_sets().into_iter().filter(|(old, _)| old.is_rqlite());
    let sets: Vec<_> = sets.map(|(old, new)| existing(draft, old, new)).collect();
    let actions = sets.iter().flat_map(|set| set.update_image(&set.image_with(version))).collect();
    draft.step(Phase::Upgrade, format!("Upgrade to {version} first"), actions);
}

pub(crate) fn add_steps(draft: &mut Draft<'_>) {
    if !draft.is_major_upgrade() {
        return;
    }
    let Some((old, new)) = draft.voters() else { return };
    let raises_grace = raise_grace(draft, old, new);
    if draft.method == Method::Apply && draft.apply_with(false, Vec::new()).is_some() {
        with_new_manifests(draft, new, raises_grace);
    } else {
        only_the_image(draft, old, new);
    }
}

/// The old StatefulSet with the pods that it has during the upgrade.
fn existing(draft: &Draft<'_>, old: &Set, new: &Set) -> Set {
    old.with_replicas(pods_before_apply(draft, old, new))
}

/// Raises `membership.grace` for an upgrade after which removed members can't join again. Returns whether it is needed.
fn raise_grace(draft: &mut Draft<'_>, old: &Set, new: &Set) -> bool {
    if !draft.has(ConsequenceKind::NoWayBack) {
        return false;
    }
    if draft.context.is_direct {
        // The pods keep their flags until all of them have the new image.
        let is_short = |grace: &str| Duration::new(grace).is_none_or(|it| it.as_millis() < 3_600_000);
        if old.grace.as_deref().is_some_and(is_short) {
            draft.stop(&format!("a member that is removed during this upgrade can't join again. Apply {GRACE} first"));
        }
        return false;
    }
    let mut settings = vec![GRACE.to_owned()];
    // The old values have the old number of replicas.
    settings.extend(new.replicas.filter(|_| old.replicas != new.replicas).map(|to| format!("replicas={to}")));
    let update = existing(draft, old, new).finish_update();
    let actions =
        draft.apply_with(true, settings).map_or(vec![Action::Confirm], |apply| [vec![apply], update].concat());
    let text =
        "Set membership.grace to 1h until the upgrade is complete: a member that is removed meanwhile can't join again";
    draft.step(Phase::ScaleOut, text, actions);
    true
}

/// An upgrade that only needs the new manifests: a canary gets them before the other pods.
fn with_new_manifests(draft: &mut Draft<'_>, set: &Set, raises_grace: bool) {
    let last = set.replicas.unwrap_or(1).saturating_sub(1);
    let by_hand = set.strategy == Strategy::OnDelete;
    let grace = Vec::from_iter(raises_grace.then(|| GRACE.to_owned()));
    let mut settings = grace.clone();
    if !by_hand {
        settings.push(format!("updateStrategy.partition={last}"));
        // Existing readers are upgraded after the voters.
        let readers = draft.new.sets.iter().filter(|set| set.role == SetRole::Readers && draft.old.find(set).is_some());
        settings.extend(readers.filter_map(|set| Some(format!("readers.updateStrategy.partition={}", set.replicas?))));
    }
    if let Some(apply) = draft.apply_with(false, settings).filter(|_| last > 1) {
        let wait = if by_hand { set.replace_pod(set.pod(last)) } else { set.wait_until_ready() };
        upgrade_canary(draft, set, last, vec![apply, wait]);
    }
    if let Some(apply) = draft.apply_with(false, grace).filter(|_| raises_grace) {
        let finish = if by_hand { set.replace_pods() } else { set.wait_until_ready() };
        upgrade_others(draft, vec![apply, finish]);
    }
}

/// An upgrade that needs more than that, or whose manifests can't be changed: only the version changes first.
fn only_the_image(draft: &mut Draft<'_>, old: &Set, new: &Set) {
    let set = existing(draft, old, new);
    let last = set.replicas.unwrap_or(1).saturating_sub(1);
    let set_image = set.set_image(&new.image);
    let mut actions = match set.strategy {
        _ if last < 2 => set.update_image(&new.image),
        Strategy::OnDelete => {
            upgrade_canary(draft, &set, last, vec![set_image, set.replace_pod(set.pod(last))]);
            vec![set.replace_pods()]
        }
        Strategy::Rolling { .. } => {
            upgrade_canary(draft, &set, last, vec![set.set_partition(last), set_image, set.wait_until_ready()]);
            vec![set.remove_partition(), set.wait_until_ready()]
        }
    };
    let readers = draft.common_sets().into_iter().filter(|(old, _)| old.role == SetRole::Readers);
    actions.extend(readers.flat_map(|(old, new)| existing(draft, old, new).update_image(&new.image)));
    upgrade_others(draft, actions);
}

fn upgrade_canary(draft: &mut Draft<'_>, set: &Set, ordinal: u32, actions: Vec<Action>) {
    let pod = set.pod(ordinal);
    draft.step(Phase::Upgrade, format!("Upgrade {pod} alone"), actions);
    draft.confirm(Phase::Upgrade, &format!("Check the log of {pod}, the members and your clients"));
}

fn upgrade_others(draft: &mut Draft<'_>, actions: Vec<Action>) {
    draft.step(Phase::Upgrade, "Upgrade the other pods", actions);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::model::field::{ChangedField, PodField};
    use crate::plan::{Context, Fate, FieldChange, ObjectChange, ObjectRef, Source, Sources, State, plan};

    #[test]
    fn a_major_upgrade_raises_the_grace_as_the_old_update_strategy_needs() {
        let set = Set::voters("rqdb", "default", 3);
        let (held, all) = (Strategy::Rolling { partition: 3 }, Strategy::Rolling { partition: 0 });
        for (old, new, expected) in [
            (Strategy::OnDelete, all, vec![set.replace_pods()]),
            (all, Strategy::OnDelete, vec![set.wait_until_ready()]),
            (held, all, vec![set.remove_partition(), set.wait_until_ready()]),
        ] {
            let state = |strategy, tag| {
                let version = Version::from_tag(tag);
                State { sets: vec![Set { strategy, version, image: tag.to_owned(), ..set.clone() }] }
            };
            let field = FieldChange::new(ChangedField::Pod(PodField::Other), "spec.template.x", None, None);
            let mut set =
                ObjectChange::new(ObjectRef::new("StatefulSet", Some("default"), "rqdb"), None, Fate::Changed);
            set.fields.push(field);
            let source = Source::Rendered("render".to_owned());
            let sources = Sources { old: source.clone(), new: source };
            let plan = plan(&state(old, "9.4.5"), &state(new, "10.2.7"), vec![set], &sources, &Context::default());
            let step = plan.steps.iter().find(|step| step.text.starts_with("Set membership.grace")).unwrap();
            assert_eq!(step.commands[0], "render --set membership.grace=1h | kubectl apply -f -");
            assert_eq!(step.actions[1..], expected, "{old:?} to {new:?}");
        }
    }
}
