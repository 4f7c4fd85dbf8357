//! A kind of another API group is another kind, whatever its name is.

use rqchart::plan::plan;
use rqchart::{Manifest, Target, render};
use rqchart_core::internal::plan::direct_text;
use rqchart_core::plan::{Fate, Plan, Sources};
use serde_json::{Value, json};

fn release(api_version: &str, kind: &str, name: &str, spec: &Value) -> Vec<Manifest> {
    let object = json!({ "apiVersion": api_version, "kind": kind, "metadata": { "name": name }, "spec": spec });
    render(json!({ "extraObjects": [object] }), &Target::new("rqdb", "db")).unwrap().objects()
}

fn commands(plan: &Plan) -> String {
    plan.steps.iter().flat_map(|step| step.commands.clone()).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_namesake_of_an_object_of_the_database_is_deleted_alone() {
    let new = render("", &Target::new("rqdb", "db")).unwrap().objects();
    for (group, kind, name) in [
        ("projectcalico.org", "NetworkPolicy", "rqdb"),
        ("serving.knative.dev", "Service", "rqdb-headless"),
        ("apps.kruise.io", "StatefulSet", "rqdb"),
    ] {
        let old = release(&format!("{group}/v1"), kind, name, &json!({ "selector": "all()" }));
        let plan = plan(&old, &new, &Sources::default());
        let changes: Vec<_> = plan.objects.iter().map(|it| (it.reference(), it.change)).collect();
        assert_eq!(changes, [(format!("{kind}.{group}/{name}"), Fate::Removed)]);
        let (commands, kind) = (commands(&plan), kind.to_lowercase());
        assert!(commands.contains(&format!(" {kind}.{group}/{name}")), "{commands}");
        assert!(!commands.contains(&format!("delete -n db {kind}/{name}")), "{commands}");
        assert!(plan.restarts.is_empty() && plan.consequences.iter().all(|it| !it.id.may_lose_data()), "{plan:#?}");
    }
}

#[test]
fn a_kind_that_moves_to_another_group_is_deleted_in_the_old_one() {
    let [old, new] = ["traefik.containo.us/v1alpha1", "traefik.io/v1alpha1"]
        .map(|version| release(version, "IngressRoute", "web", &json!({ "routes": [] })));
    let plan = plan(&old, &new, &Sources::default());
    assert!(commands(&plan).contains("delete -n db ingressroute.traefik.containo.us/web "), "{}", commands(&plan));
    assert!(direct_text(&plan).contains("+ IngressRoute.traefik.io/web"));
    assert_eq!(serde_json::to_value(&plan).unwrap()["objects"][0]["group"], "traefik.io");
}
