//! What plans say about the everyday changes of an application.

use rqchart::internal::plan::{LAST_APPLIED, Plan, PlanVerdict, Sources};
use rqchart::{Manifest, Target, render};
use serde_json::{Value, json};

const APPLICATION: &str = "
extraObjects:
  - {apiVersion: v1, kind: Secret, metadata: {name: keys}, stringData: {used: first, other: unread}}
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: uploads}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 3
      strategy: {type: RollingUpdate}
      selector: {matchLabels: {app: shop}}
      template:
        metadata: {labels: {app: shop}}
        spec:
          containers: [{name: app, image: 'shop:1', env: [{name: KEY, valueFrom: {secretKeyRef: {name: keys, key: used}}}]}]
          volumes: [{name: files, persistentVolumeClaim: {claimName: uploads}}]
  # more
";
const AUTOSCALER: &str = "- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, \
    spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}";
const JOB: &str = "- {apiVersion: batch/v1, kind: Job, metadata: {name: seed}, \
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}";
const INGRESS: &str = "- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {rules: [{host: shop.example.com}]}}";

fn objects(values: &str) -> Vec<Manifest> {
    render(values, &Target::new("rqdb", "db")).unwrap().objects()
}

fn plan(old: &[Manifest], new: &[Manifest]) -> Plan {
    rqchart::plan::plan(old, new, &Sources::default())
}

/// Returns the objects as a server has them. `edit` gets the one with this name.
fn live(values: &str, name: &str, edit: impl Fn(&mut Value)) -> Vec<Manifest> {
    let mut objects = objects(values);
    for manifest in &mut objects {
        manifest.object["metadata"]["annotations"][LAST_APPLIED] = manifest.object.to_string().into();
        manifest.object["metadata"]["uid"] = "1".into();
    }
    edit(&mut objects.iter_mut().find(|it| it.name == name).unwrap().object);
    objects
}

fn ids(plan: &Plan) -> String {
    plan.consequences.iter().map(|it| it.id.name()).collect::<Vec<_>>().join(" ")
}

type Edits = &'static [(&'static str, &'static str)];

/// Edits of the values, the ids of their plan, and a text in it.
const CASES: &[(Edits, &str, &str)] = &[
    (&[("uploads", "media")], "volume-pruned claim-abandoned volume-left", "the PVC uploads"),
    (
        &[("uploads", "media"), ("web", "site")],
        "volume-pruned claim-abandoned volume-left objects-removed",
        "Deployment/web",
    ),
    (&[("web", "site")], "objects-removed", "Deployment/site"),
    (&[("first", "second")], "config-not-reloaded", "from Secret/keys"),
    (&[("unread", "second")], "", "Secret/keys"),
    (&[("first", "second"), ("shop:1", "shop:2")], "rollout-shares-claim", "ReadWriteOnce PVC uploads"),
    (&[("RollingUpdate", "Recreate"), ("shop:1", "shop:2")], "", "shop:2"),
    (&[("replicas: 3", ""), ("# more", AUTOSCALER)], "scales-to-one", "3 replicas"),
    (&[("replicas: 3", "")], "", "spec.replicas"),
    (&[("# more", JOB)], "job-runs", "Job/seed"),
    (&[("# more", INGRESS)], "new-route", "at shop.example.com"),
];

pub fn expected_ids() -> impl Iterator<Item = &'static str> {
    CASES.iter().map(|(_, ids, _)| *ids)
}

#[test]
fn each_change_has_its_line() {
    for (edits, expected, text) in CASES {
        let new = edits.iter().fold(APPLICATION.to_owned(), |values, (from, to)| values.replace(from, to));
        let plan = plan(&objects(APPLICATION), &objects(&new));
        let verdict = if expected.contains("abandoned") { PlanVerdict::Dangerous } else { PlanVerdict::Safe };
        assert_eq!((&*ids(&plan), plan.verdict), (*expected, verdict), "{plan}");
        assert!(plan.to_string().contains(text) && !plan.to_string().contains("rqdb-2"), "{plan}");
    }
}

fn route(spec: &str) -> String {
    format!(
        "extraObjects: [{{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {{name: web}}, spec: {spec}}}]"
    )
}

#[test]
fn an_empty_value_counts_in_a_custom_resource() {
    let plain = objects(&route("{routes: [{match: a}]}"));
    for (spec, path) in [
        ("{routes: [{match: a}], tls: {}}", "spec.tls"),
        ("{routes: [{match: a}], entryPoints: []}", "spec.entryPoints"),
        ("{routes: [{match: a, sticky: {}}]}", "spec.routes[0].sticky"),
    ] {
        let changed = objects(&route(spec));
        for plan in [plan(&plain, &changed), plan(&changed, &plain), plan(&live(&route(spec), "web", |_| {}), &plain)] {
            assert_eq!(plan.objects[0].fields[0].path, path, "{plan}");
            assert!(!plan.to_string().contains("Restart"), "{plan}");
        }
    }
}

#[test]
fn an_empty_value_that_the_server_drops_is_no_difference() {
    let values = route("{port: 1, tls: {}}");
    for (owned, differences) in [(json!({ "f:port": {}, "f:tls": {} }), 0), (json!({ "f:port": {} }), 1)] {
        let fields = json!({ "f:metadata": { "f:annotations": { format!("f:{LAST_APPLIED}"): {} } }, "f:spec": owned });
        let old = live(&values, "web", |object| {
            object["spec"] = json!({ "port": 1 });
            object["metadata"]["managedFields"] =
                json!([{ "manager": "rqchart", "operation": "Apply", "fieldsV1": fields }]);
        });
        assert_eq!(plan(&old, &objects(&values)).objects.len(), differences, "{owned}");
    }
}

#[test]
fn only_a_rendered_object_is_deleted() {
    let values = "extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: rqdb-backup}}]";
    assert_eq!(ids(&plan(&objects(values), &objects(""))), "objects-removed");
    for (manager, operation, expected) in [
        ("rqchart", "Apply", "objects-removed"),
        ("rqchart", "Update", "only-labelled"),
        ("cert-manager", "Apply", "only-labelled"),
    ] {
        let old = live(values, "rqdb-backup", |object| {
            object["metadata"]["managedFields"] = json!([{ "manager": manager, "operation": operation }]);
        });
        let plan = plan(&old, &objects(""));
        assert_eq!((&*ids(&plan), plan.steps.is_empty()), (expected, expected == "only-labelled"), "{plan}");
    }
}

#[test]
fn pods_below_a_partition_keep_their_files() {
    let old = objects("backup: {automatic: {s3: {bucket: abc, path: a}}}");
    for (values, is_deleted) in [("", true), ("updateStrategy: {partition: 2}", false)] {
        let plan = plan(&old, &objects(values));
        assert_eq!(plan.steps.iter().any(|step| step.text.starts_with("Delete")), is_deleted, "{plan}");
        assert_eq!(ids(&plan).contains("still-used"), !is_deleted, "{plan}");
    }
}
