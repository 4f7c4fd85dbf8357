//! Tests the plans for releases without pods: paused, scaled to zero, or deleted with their claims left.

use std::collections::BTreeSet;
use std::sync::Arc;

use rqchart::Manifest;
use rqchart::internal::plan::left_claims::{NOTE, notes};
use rqchart::plan::{Plan, PlanVerdict, Sources, plan};
use rqchart_core::plan::{Action, Condition};
use rqchart_tests::cache::Cache;
use rqchart_tests::sample::sample;
use rqchart_tests::threads::in_parallel;
use serde_json::{Value, json};

use crate::effects::{self, Setting};
use crate::objects;
use crate::plan::examples;
use crate::plan_accounted::warnings;

fn between(old: &[Manifest], new: &[Manifest]) -> Plan {
    plan(old, new, &Sources::default())
}

fn actions(plan: &Plan) -> impl Iterator<Item = &Action> {
    plan.steps.iter().flat_map(|step| &step.actions)
}

fn is_dangerous(plan: &Plan) -> bool {
    plan.verdict == PlanVerdict::Dangerous
}

fn backs_up(plan: &Plan) -> bool {
    actions(plan).any(|action| matches!(action, Action::BackUp { .. }))
}

/// The manifests of some values in each state.
struct Release {
    running: Vec<Manifest>,
    /// `None` if `lint` refuses to pause it.
    paused: Option<Vec<Manifest>>,
    at_zero: Vec<Manifest>,
}

impl Release {
    fn new(values: &Value) -> Option<Self> {
        let (running, mut paused) = (objects(values)?, values.clone());
        paused["paused"] = true.into();
        let mut at_zero = running.clone();
        for set in at_zero.iter_mut().filter(|object| object.kind == "StatefulSet") {
            set.object["spec"]["replicas"] = 0.into();
        }
        Some(Self { running, paused: objects(&paused), at_zero })
    }
}

/// A way to make a change that leads through a time without pods.
struct Detour {
    name: &'static str,
    plan: Plan,
    /// Whether pods run before the change, and after it.
    runs: [bool; 2],
}

fn detours(old: &Release, new: &Release) -> Vec<Detour> {
    let (old_paused, new_paused) = (old.paused.as_ref(), new.paused.as_ref());
    let ways = [
        ("during a pause", old_paused, new_paused, [false, false]),
        ("with the pause", Some(&old.running), new_paused, [true, false]),
        ("with the return", old_paused, Some(&new.running), [false, true]),
        ("at zero replicas", Some(&old.at_zero), Some(&new.at_zero), [false, false]),
        ("from zero replicas", Some(&old.at_zero), Some(&new.running), [false, true]),
    ];
    ways.into_iter()
        .filter_map(|(name, old, new, runs)| Some(Detour { name, plan: between(old?, new?), runs }))
        .collect()
}

impl Detour {
    /// Returns an action that needs a pod at a time when there is none.
    fn action_without_pods(&self) -> Option<&Action> {
        let mut has_pods = self.runs[0];
        actions(&self.plan).find(|action| match action {
            Action::Apply { .. } => {
                has_pods = self.runs[1];
                false
            }
            Action::Check { condition, .. } | Action::Wait { condition, .. } => {
                !has_pods && !matches!(condition, Condition::Accepted { .. } | Condition::Field { .. })
            }
            Action::PatchClaims { pods, .. } => pods.count == Some(0) || pods.count.is_none() && !has_pods,
            Action::BackUp { .. }
            | Action::Load { .. }
            | Action::RemoveMembers { .. }
            | Action::ReplacePod { .. }
            | Action::ReplacePods { .. }
            | Action::SetImage { .. } => !has_pods,
            _ => false,
        })
    }
}

/// Whether a setting leaves the disks alone, so that it needs no backup while no pod runs. Only certificates have the
/// cluster's domain.
fn is_allowed_without_pods(pointer: &str) -> bool {
    ["/auth/", "/tls/", "/clusterDomain", "/formation", "/labels", "/podLabels"]
        .iter()
        .any(|start| pointer.starts_with(start))
}

/// Returns what is wrong with the detours of a change of one setting.
fn faults(pointer: &str, (old, new): (&Release, &Release), direct: &Plan) -> Vec<String> {
    let is_allowed = is_allowed_without_pods(pointer);
    let is_unknown = |plan: &Plan| warnings([plan]).contains("unknown-effect");
    // Then the detour is dangerous before its change.
    let pause_loses_data = || old.paused.as_ref().is_none_or(|paused| is_dangerous(&between(&old.running, paused)));
    let fault = |detour: Detour| {
        let (name, plan) = (detour.name, &detour.plan);
        if let Some(action) = detour.action_without_pods() {
            return Some(format!("{pointer} {name} has no pod for {action:?}"));
        }
        let lacks_backup = backs_up(direct) && !backs_up(plan) && !is_allowed;
        let is_lenient = !is_dangerous(plan) && (is_dangerous(direct) || lacks_backup) && !pause_loses_data();
        let is_strict =
            is_allowed && is_dangerous(plan) && !is_dangerous(direct) || is_unknown(plan) && !is_unknown(direct);
        (is_lenient || is_strict)
            .then(|| format!("{pointer} {name} is {}, but directly {}", warnings([plan]), warnings([direct])))
    };
    detours(old, new).into_iter().filter_map(fault).collect()
}

/// Returns what is wrong with the detours of all examples of a setting.
fn setting_faults(setting: &Setting) -> Vec<String> {
    // Most settings have the same base, and many the same golden cases.
    static RELEASES: Cache<Option<Arc<Release>>> = Cache::new();
    let release = |values: &Value| RELEASES.get(values, || Release::new(values).map(Arc::new));
    let (mut wrong, mut verdicts) = (Vec::new(), BTreeSet::new());
    for (one, other) in examples(setting).iter().filter_map(|(old, new)| release(old).zip(release(new))) {
        for change in [(&*one, &*other), (&*other, &*one)].into_iter().filter(|_| one.running != other.running) {
            let direct = between(&change.0.running, &change.1.running);
            // One example is enough for each kind of result.
            if verdicts.insert((warnings([&direct]), backs_up(&direct))) {
                wrong.extend(faults(&setting.pointer, change, &direct));
            }
        }
    }
    assert!(!verdicts.is_empty(), "{} has no example", setting.pointer);
    wrong
}

#[test]
fn no_detour_is_more_lenient_than_the_direct_way() {
    let settings: Vec<_> = sample(effects::settings()).filter(|setting| setting.pointer != "/paused").collect();
    // In one thread, this test would end long after all others.
    let parts = settings.chunks(settings.len().div_ceil(4));
    let wrong = in_parallel(parts, |part| part.iter().flat_map(setting_faults).collect::<Vec<_>>());
    let wrong: BTreeSet<_> = wrong.into_iter().flatten().collect();
    assert!(wrong.is_empty(), "{}", Vec::from_iter(wrong).join("\n"));
}

fn read(values: &str) -> Vec<Manifest> {
    objects(&serde_yaml::from_str(values).unwrap()).expect(values)
}

const DELETES: &str = "storage: {retention: {whenDeleted: Delete}}";

/// Old values, new values, the consequences that aren't safe, and a text of the plan's steps.
const PAUSES: &[(&str, &str, &str, &str)] = &[
    ("{}", "paused: true", "safe", "Wait until all pods have stopped"),
    ("paused: true", "{}", "safe", "Wait until all pods are Ready"),
    ("paused: true", "paused: true\nrevision: a", "safe", "Apply the new manifests"),
    ("paused: true", "paused: true\nstorage: {size: 20Gi}", "volume-expansion", "seq 0 1 2"),
    ("paused: true", "paused: true\nformation: parallel", "immutable-field", "--cascade=orphan"),
    ("paused: true\nDELETES", "paused: true", "needs-running-pods", "resume first"),
    ("paused: true\nDELETES", "{}", "safe", "Wait until all pods are Ready"),
    ("DELETES", "paused: true", "safe", "Wait until all pods have stopped"),
    (
        "paused: true\nimage: {tag: 9.4.5}",
        "paused: true",
        "major-upgrade needs-running-pods no-way-back",
        "resume first",
    ),
    ("image: {tag: 9.4.5}", "paused: true", "major-upgrade no-way-back", "Upgrade shop-2 alone"),
    ("paused: true", "paused: true\nimage: {tag: 10.2.6}", "downgrade no-backup", "you have a backup"),
    (
        "paused: true",
        "paused: true\nstorage: {ephemeral: true}",
        "becomes-ephemeral data-lost needs-running-pods",
        "resume first",
    ),
    ("storage: {ephemeral: true}", "paused: true\nstorage: {ephemeral: true}", "data-lost", "Back up the data"),
    ("paused: true\nstorage: {ephemeral: true}", "replicas: 1", "disks-start-empty", "Wait until all pods are Ready"),
    ("{}", "paused: true\nrqlite: {foreignKeys: true}", "needs-running-pods rows-diverge", "without the pause first"),
    ("paused: true", "replicas: 5", "safe", "Wait until all pods are Ready"),
    ("paused: true\nreplicas: 5", "{}", "safe", "Remove the deleted pods from the members"),
    ("paused: true", "replicas: 1", "resized-while-paused scale-in-loses-quorum", "resume first"),
    ("paused: true", "paused: true\nreplicas: 5", "resized-while-paused", "resume first"),
    // All pods stop for this, so none is left to copy the data from.
    (
        "storage: {ephemeral: true}",
        "tls: {node: {secretName: a, serverName: b}}",
        "data-lost node-tls-change",
        "Load the backup",
    ),
];

fn steps(plan: &Plan) -> String {
    plan.steps.iter().map(|step| format!("{}\n{}\n", step.text, step.commands.join("\n"))).collect::<Vec<_>>().concat()
}

#[test]
fn a_change_around_a_pause_has_its_consequences_and_steps() {
    let mut wrong = Vec::new();
    for (old, new, expected, text) in PAUSES {
        let plan = between(&read(&old.replace("DELETES", DELETES)), &read(new));
        if warnings([&plan]) != *expected || !steps(&plan).contains(text) {
            wrong.push(format!("{old} to {new} is {}:\n{}", warnings([&plan]), steps(&plan)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

const DELETED_AT: &str = "2026-05-01T10:00:00Z";

fn claim(name: &str, note: Option<&str>, created: &str) -> Manifest {
    let labels = json!({ "app.kubernetes.io/name": "rqlite", "app.kubernetes.io/instance": "shop" });
    let mut metadata =
        json!({ "name": name, "namespace": "default", "uid": name, "labels": labels, "creationTimestamp": created });
    if let Some(note) = note {
        metadata["annotations"][NOTE] = note.into();
    }
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "status": { "phase": "Bound" } });
    rqchart::internal::objects::parse_text("claims.json", &claim.to_string()).unwrap().remove(0)
}

/// Returns the claims that `rqchart delete` leaves of a release.
fn left_by(values: &str) -> Vec<Manifest> {
    notes(&read(values), DELETED_AT)
        .iter()
        .map(|(name, note)| claim(name, Some(note), "2026-01-01T00:00:00Z"))
        .collect()
}

/// The values of the deleted release, those of the install, and the consequences that aren't safe.
const INSTALLS: &[(&str, &str, &str)] = &[
    ("{}", "{}", "safe"),
    ("paused: true\nreplicas: 5", "replicas: 5", "safe"),
    ("{}", "paused: true", "safe"),
    ("{}", "replicas: 5\nformation: parallel\ntls: {client: {secretName: a}}\nreaders: {replicas: 2}", "safe"),
    ("image: {tag: 10.2.6}", "{}", "safe"),
    ("{}", "replicas: 1", "resized-while-paused scale-in-loses-quorum"),
    ("{}", "services: {headless: {name: other}}", "addresses-change needs-running-pods"),
    ("{}", "fullnameOverride: other", "data-left-behind"),
    ("{}", "storage: {ephemeral: true}", "data-lost needs-running-pods"),
    ("{}", "rqlite: {foreignKeys: true}", "needs-running-pods rows-diverge"),
    ("{}", "image: {tag: 9.4.5}", "downgrade-impossible needs-running-pods"),
    ("image: {tag: 9.4.5}", "{}", "major-upgrade needs-running-pods no-way-back"),
];

#[test]
fn an_install_on_claims_with_a_note_is_a_change() {
    for (old, new, expected) in INSTALLS {
        let plan = between(&left_by(old), &read(new));
        assert_eq!(warnings([&plan]), *expected, "{old} to {new}");
        assert!(plan.consequences.iter().all(|it| it.id.name() != "first-install"), "{plan:#?}");
        assert_eq!(steps(&plan).contains(&format!("{NOTE}\":null")), *expected == "safe", "{}", steps(&plan));
    }
    let refused = steps(&between(&left_by("{}"), &read("replicas: 1")));
    assert!(refused.contains("first install the release as it was (3 replicas"), "{refused}");
    assert_eq!(warnings([&between(&left_by("{}")[2..], &read("{}"))]), "no-quorum");
}

#[test]
fn the_format_of_a_note_stays_readable() {
    let note = r#"{"time":"2026-05-01T10:00:00Z","replicas":1,"maxVoters":5,"headlessService":"shop-headless",
        "image":"docker.io/rqlite/rqlite:10.2.7","foreignKeys":true,"extensions":[]}"#;
    let claims = [claim("data-shop-0", Some(note), DELETED_AT)];
    let plan = between(&claims, &read("replicas: 1\nimage: {tag: 10.2.7}\nrqlite: {foreignKeys: true}"));
    assert_eq!((plan.verdict, plan.consequences.last().unwrap().id.name()), (PlanVerdict::Safe, "claims-reused"));
}

#[test]
fn claims_without_a_current_note_are_not_called_safe() {
    let outdated = [left_by("replicas: 1"), vec![claim("data-shop-1", None, "2026-06-01T00:00:00Z")]].concat();
    for claims in
        [vec![claim("data-shop-0", None, DELETED_AT)], vec![claim("data-shop-0", Some("{"), DELETED_AT)], outdated]
    {
        assert_eq!(warnings([&between(&claims, &read("replicas: 1"))]), "unknown-claims");
        assert_eq!(warnings([&between(&claims, &read("storage: {ephemeral: true}"))]), "data-left-behind");
    }
    let mut empty = claim("data-shop-0", None, DELETED_AT);
    empty.object["status"]["phase"] = "Pending".into();
    assert_eq!(warnings([&between(&[empty], &read("{}"))]), "safe");
}

/// Returns the ids that these tests expect.
pub(crate) fn ids() -> impl Iterator<Item = &'static str> {
    let others = ["claims-reused", "unknown-claims"];
    PAUSES.iter().map(|case| case.2).chain(INSTALLS.iter().map(|case| case.2)).chain(others)
}
