//! The chart in `examples/shop-chart`: an application together with its database.

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;

use crate::release::Release;

pub const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/shop-chart");
const DATABASE_PODS: &str = "kubectl get pods -l app.kubernetes.io/component=database \
    -o jsonpath='{.items[*].metadata.uid} {.items[*].status.containerStatuses[*].restartCount}'";
const APP_LOGS: &str = "kubectl logs deployment/rqdb-app --tail 1";

fn expect_replicas(release: &Release, count: u32) -> Outcome {
    let command = "kubectl get deployment rqdb-app -o jsonpath='ready: {.status.readyReplicas}/{.spec.replicas}'";
    release.wait_for(command, 0, &[&format!("ready: {count}/{count}")])
}

/// Returns the first line of the chart's values, which says how to create the Secret with the users.
pub fn users_command() -> String {
    let comment = include_str!("../../examples/shop-chart/values.yaml").lines().next().unwrap();
    comment.split_once(": ").unwrap().1.replace("NAMESPACE", "$NAMESPACE")
}

pub fn from_package_to_deletion(release: &Release) -> Outcome {
    release.ok(&format!("rqchart delete rqdb --yes --delete-volumes; {}", users_command()))?;
    release.ok(&format!("rqchart package --chart {CHART}"))?;
    release.expect(
        "rqchart install rqdb --chart shop-1.0.0.tgz -f values.yaml --yes",
        0,
        &["has revision 1", "kubectl logs deployment/rqdb-app"],
    )?;
    release.wait_for(APP_LOGS, 0, &[r#""values":[[0]]"#])?;
    release.ok("rqchart shell rqdb -c 'INSERT INTO orders VALUES (1)'")?;
    release.wait_for(APP_LOGS, 0, &[r#""values":[[1]]"#])?;
    let pods = release.ok(DATABASE_PODS)?;
    let plan = "rqchart plan --from-cluster -r rqdb -n $NAMESPACE shop-1.0.0.tgz -f values.yaml";
    release.expect(plan, 0, &["Nothing is different"])?;

    // From here on, only the revisions have the chart.
    release.ok("rm shop-1.0.0.tgz")?;
    let change = "rqchart apply rqdb --reuse-values --set custom.replicas=2 --yes";
    release.expect(change, 0, &["reusing the chart shop 1.0.0", "has revision 2"])?;
    expect_replicas(release, 2)?;
    let refusal = "replaces it by the built-in chart, and deletes ConfigMap/rqdb-app, Deployment/rqdb-app";
    release.expect(
        "rqchart apply rqdb -f values.yaml --set auth.existingSecret=shop-users --dry-run",
        1,
        &["[dropped-chart]", refusal],
    )?;

    release.ok("kubectl delete service rqdb-client")?;
    let advice = release.status()?.first("Service/rqdb-client")?.next.clone();
    require(advice.contains("--reuse-values"), || advice.clone())?;
    let output = release.follow(&advice)?;
    require(output.contains("reusing the chart shop") && output.contains("has revision 3"), || output.clone())?;
    release.wait_until_healthy()?;
    expect_replicas(release, 2)?;

    release.expect("rqchart rollback rqdb 1 --yes", 0, &["has revision 4"])?;
    expect_replicas(release, 1)?;
    release.expect(
        "rqchart apply rqdb --reuse-values --yes",
        0,
        &["reusing the chart shop", "Nothing is different"],
    )?;

    // A newer version of the chart changes a value that the user hasn't set.
    release.ok(&format!("cp -r {CHART} newer; sed -i 's/^  replicas: 1/  replicas: 2/' newer/values.yaml"))?;
    release.ok("rqchart package --chart newer --version 1.1.0; rqchart upgrade rqdb --chart shop-1.1.0.tgz --yes")?;
    expect_replicas(release, 2)?;
    release.wait_for(APP_LOGS, 0, &[r#""values":[[1]]"#])?;
    require(release.ok(DATABASE_PODS)? == pods, || "the database has restarted".to_owned())?;

    release.ok("rqchart delete rqdb --yes --delete-volumes")?;
    release.wait_for("kubectl get deployments,statefulsets,services,pods", 0, &["No resources found"])
}

/// `apply` tells the templates the cluster's version and APIs. `plan` knows only its flags, and says so.
pub fn facts_of_the_cluster(release: &Release) -> Outcome {
    let template = r#"apiVersion: v1
kind: ConfigMap
metadata: { name: facts, namespace: {{ namespace }}, labels: {{ chart.labels }} }
data:
  minor: "{{ kubernetes.minor }}"
  {%- for api in ["apps/v1", "apps/v1/Deployment", "apps/v1/Nothing", "nothing.example/v1"] %}
  {{ api | replace(from="/", to="_") }}: "{{ api in kubernetes.apis }}"
  {%- endfor %}
  {%- set group = "facts." ~ namespace ~ ".example/v1" %}
  own: "{{ group in kubernetes.apis }}"
"#;
    let definition = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, \
        metadata: {name: things.facts.$NAMESPACE.example}, \
        spec: {group: facts.$NAMESPACE.example, scope: Namespaced, names: {plural: things, kind: Thing}, \
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}";
    release
        .ok(&format!("rqchart create facts --extend; cat > facts/templates/facts.yaml.tera <<'END'\n{template}END"))?;
    let apply = "rqchart apply rqdb --chart facts -f values.yaml --yes";
    let read = "kubectl get configmap facts -o yaml";
    release.ok(apply)?;
    let version: serde_json::Value = release.ok("kubectl get --raw /version")?.parse().unwrap();
    let minor = format!("minor: {}", version["minor"]).replace('+', "");
    let built_in = [r#"apps_v1: "true""#, r#"apps_v1_Deployment: "true""#, r#"apps_v1_Nothing: "false""#];
    release.expect(read, 0, &built_in)?;
    release.expect(read, 0, &[&minor, r#"nothing.example_v1: "false""#, r#"own: "false""#])?;

    release.ok(&format!("echo \"{definition}\" > crd.yaml; kubectl create -f crd.yaml"))?;
    let applied = release.wait_for(&format!("{apply} && {read}"), 0, &[r#"own: "true""#]);
    release.ok("kubectl delete -f crd.yaml")?;
    applied?;
    let plan = "rqchart plan --from-cluster -r rqdb -n $NAMESPACE facts -f values.yaml";
    release.expect(plan, 0, &["Add --kube-version", "Add --api-versions"]).map(drop)
}
