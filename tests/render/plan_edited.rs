//! Tests the plans between manifests that other tools have changed, or that have more than one release of this chart.

use rqchart::Target;
use rqchart::internal::objects;
use rqchart::plan::{Plan, Sources, plan};
use rqchart_core::plan::Source;
use rqchart_tests::version;

use crate::plan::summary;

const UNSUPPORTED: &str = "dangerous: unsupported-change";
const RESTARTS_UNSUPPORTED: &str = "dangerous: unsupported-change rolling-restart";
const RESTARTS_UNKNOWN: &str = "needs steps: unknown-effect rolling-restart";
const RESTARTS_UNKNOWN_TOO: &str = "dangerous: unsupported-change unknown-effect rolling-restart";
const MOUNT: &str = "mountPath: \"/rqlite/file\"";

/// A text in the default manifests, its replacement in which `&` stands for it, and the plan.
const EDITS: &[(&str, &str, &str)] = &[
    ("  replicas: 3", "&\n  ordinals: {start: 3}", UNSUPPORTED),
    ("  replicas: 3", "&\n  ordinals: {start: 0}", "safe: "),
    ("enableServiceLinks: false", "&\n      hostNetwork: true", RESTARTS_UNSUPPORTED),
    (MOUNT, "mountPath: /data", RESTARTS_UNKNOWN_TOO),
    (MOUNT, "&\n              subPath: db", RESTARTS_UNSUPPORTED),
    (MOUNT, "&\n              readOnly: true", RESTARTS_UNSUPPORTED),
    (MOUNT, "&\n            - {name: tmp, mountPath: /rqlite/file/data}", RESTARTS_UNKNOWN_TOO),
    (MOUNT, "&\n            - {name: tmp, mountPath: /rqlite/files}", RESTARTS_UNKNOWN),
    ("[sh, \"/etc/rqlite/start.sh\"]", "[rqlited]", RESTARTS_UNSUPPORTED),
    ("[sh, \"/etc/rqlite/start.sh\"]", "[tini, sh, /etc/rqlite/start.sh]", RESTARTS_UNKNOWN),
    ("          args:", "&\n            - -node-id=a", RESTARTS_UNSUPPORTED),
    ("publishNotReadyAddresses: true", "", UNSUPPORTED),
    ("readOnlyRootFilesystem: true", "&\n            runAsUser: 7", "needs steps: user-change rolling-restart"),
];

const HELM_RELEASE: &str =
    "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: b}, spec: {values: {replicas: 5}}}";
const FOREIGN: &str = "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: b}, spec: {replicas: 5, template: {spec: {containers: [{name: b, image: rqlite/rqlite}]}}}}";

/// An object beside the release, and the plan when it is removed.
const REMOVALS: &[(&str, &str)] = &[
    ("{apiVersion: v1, kind: Namespace, metadata: {name: db}}", "dangerous: contents-deleted"),
    ("{apiVersion: v1, kind: ConfigMap, metadata: {name: b}}", "safe: objects-removed"),
    (
        "{apiVersion: v1, kind: Secret, metadata: {name: b, annotations: {helm.sh/resource-policy: keep}}}",
        "safe: object-kept",
    ),
    (HELM_RELEASE, "dangerous: unrendered-change objects-removed"),
    (FOREIGN, "dangerous: unknown-cluster objects-removed"),
];

/// Returns the expected plans of the tables.
pub(crate) fn summaries() -> impl Iterator<Item = &'static str> {
    EDITS.iter().map(|case| case.2).chain(REMOVALS.iter().map(|case| case.1))
}

pub(crate) fn render(name: &str, values: &str) -> String {
    rqchart::render(values, &Target::new(name, "db")).unwrap().to_string()
}

pub(crate) fn between(old: &str, new: &str) -> Plan {
    let [old, new] = [old, new].map(|text| objects::parse_text("all.yaml", text).unwrap());
    plan(&old, &new, &Sources::default())
}

fn deletes(plan: &Plan) -> bool {
    plan.steps.iter().flat_map(|step| &step.commands).any(|command| command.starts_with("kubectl delete"))
}

#[test]
fn edits_that_break_the_pods_are_not_safe() {
    let old = render("a", "");
    for (from, to, expected) in EDITS {
        assert_eq!(old.matches(from).count(), 1, "{from}");
        let edited = old.replace(from, &to.replace('&', from));
        assert_eq!(summary(&between(&old, &edited)), *expected, "{to}");
        // A cluster that has had the edit from the start can be changed.
        assert_eq!(summary(&between(&edited, &edited.replace("100m", "200m"))), "safe: rolling-restart", "{to}");
    }
}

#[test]
fn several_voters_that_restart_at_once_are_reported() {
    for (values, expected) in [("", "safe: write-pause"), ("storage: {ephemeral: true}", "dangerous: data-lost")] {
        let old = render("a", values).replace("type: RollingUpdate", "rollingUpdate: {maxUnavailable: 3}");
        let found = summary(&between(&old, &old.replace("100m", "200m")));
        assert!(found.starts_with(expected), "{found}");
    }
}

#[test]
fn an_autoscaler_of_voters_is_dangerous() {
    let old = render("a", "");
    let scaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: {maxReplicas: 5, scaleTargetRef: {kind: StatefulSet, name: a}}}";
    assert_eq!(summary(&between(&old, &format!("{old}---\n{scaler}"))), format!("{UNSUPPORTED} new-warning"));
    assert_eq!(
        summary(&between(
            &old,
            &format!("{old}---\n{}", scaler.replace("StatefulSet, name: a", "Deployment, name: b"))
        )),
        "safe: "
    );
}

#[test]
fn removed_objects_can_take_clusters_with_them() {
    let new = render("a", "");
    for (object, expected) in REMOVALS {
        let plan = between(&format!("{new}---\n{object}"), &new);
        assert_eq!((summary(&plan).as_str(), deletes(&plan)), (*expected, expected.ends_with("objects-removed")));
    }
}

#[test]
fn the_steps_keep_objects_that_pods_use() {
    let old = objects::parse_text("all.yaml", &render("a", "")).unwrap();
    for removed in [("Service", "a-headless"), ("ServiceAccount", "a")] {
        let new: Vec<_> = old.iter().filter(|it| (&*it.kind, &*it.name) != removed).cloned().collect();
        let plan = plan(&old, &new, &Sources::default());
        assert_eq!((summary(&plan).as_str(), deletes(&plan)), ("needs steps: still-used", false), "{removed:?}");
    }
}

#[test]
fn a_move_to_another_namespace_keeps_the_old_one() {
    let old = format!("{}---\n{}", render("a", ""), REMOVALS[0].0);
    let new = rqchart::render("", &Target::new("a", "other")).unwrap().to_string();
    assert_eq!(between(&old, &new).steps[0].text, "Make sure that Helm, Argo CD or Flux doesn't delete Namespace/db");
}

#[test]
fn changes_that_the_plan_cannot_judge_are_not_safe() {
    for (old, expected) in [
        (HELM_RELEASE, "dangerous: unrendered-change"),
        (&HELM_RELEASE.replace("HelmRelease", "RqliteCluster"), "dangerous: unrendered-change"),
        (FOREIGN, "dangerous: unknown-cluster scale-in"),
        (&FOREIGN.replace("rqlite", "cache"), "safe: scale-in"),
    ] {
        assert_eq!(summary(&between(old, &old.replace('5', "1"))), expected);
        assert_eq!(summary(&between(old, &old.replace("{name: b}", "{name: b, labels: {c: d}}"))), "safe: ");
    }
}

#[test]
fn clusters_with_the_same_label_are_planned_separately() {
    let label = |name| format!("\n    app.kubernetes.io/instance: {name}\n");
    let (first, second) = (render("a", ""), render("a-b", "").replace(&label("a-b"), &label("a")));
    for changed in
        [second.replace(&version::image(), "rqlite/rqlite:8.0.0"), second.replace("100m", "200m"), String::new()]
    {
        let together = between(&format!("{first}{second}"), &format!("{first}{changed}"));
        assert_eq!(summary(&together), summary(&between(&second, &changed)));
        assert!(together.consequences[0].message.starts_with("a-b in db: "));
    }
}

#[test]
fn no_release_is_applied_before_its_own_steps() {
    for (file, values, stops) in
        [("a.yaml", "replicas: 1", true), ("b.yaml", "replicas: 1", false), ("a.yaml", "replicas: 5", false)]
    {
        let side = |a, b| objects::parse_files([("a.yaml", &*render("a", a)), (file, &*render("b", b))]).unwrap();
        let sources = Sources { new: Source::Files(String::new()), ..Sources::default() };
        let plan = plan(&side("", ""), &side("revision: a", values), &sources);
        assert_eq!(plan.steps[0].text.starts_with("Don't go on"), stops, "{file}, {values}");
    }
}
