//! Objects whose names, labels or volumes could mislead, and the everyday changes of an application.

use std::fs;

use rqchart_tests::advice::line_from;
use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;
use serde_json::{Value, json};

use crate::release::Release;
use crate::shared_uploads::copy;

const APPLY: &str = "rqchart apply rqdb -f values.yaml -f extra.yaml --yes";
const PLAN: &str = "rqchart plan --from-cluster -r rqdb -n $NAMESPACE -f values.yaml -f extra.yaml";

fn set_objects(release: &Release, objects: &[Value]) -> Outcome {
    Ok(fs::write(release.path("extra.yaml"), json!({ "extraObjects": objects }).to_string())?)
}

fn config_map(name: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name }, "data": { "init.sh": "true" } })
}

fn deployment(command: &str, volume: &Value) -> Value {
    let security = json!({
        "runAsNonRoot": true, "runAsUser": 1000, "allowPrivilegeEscalation": false,
        "capabilities": { "drop": ["ALL"] }, "seccompProfile": { "type": "RuntimeDefault" },
    });
    let container = json!({
        "name": "web", "image": format!("rqlite/rqlite:{}", rqchart_tests::version::rqlite()), "command": ["sh", "-c", command],
        "securityContext": security, "volumeMounts": [{ "name": volume["name"], "mountPath": "/files" }],
    });
    let pod = json!({ "containers": [container], "volumes": [volume], "terminationGracePeriodSeconds": 0 });
    let labels = json!({ "app": "web" });
    let spec =
        json!({ "selector": { "matchLabels": labels }, "template": { "metadata": { "labels": labels }, "spec": pod } });
    json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" }, "spec": spec })
}

pub fn clone_with_a_renamed_service(release: &Release) -> Outcome {
    let apply =
        "rqchart apply rqdb -f values.yaml --set auth.existingSecret=users --yes --set services.client.name=sql";
    release.ok("rqchart delete rqdb --yes --delete-volumes")?;
    release.ok("rqchart users shop=all --secret users -n $NAMESPACE -o - | kubectl create -f -")?;
    release.ok(r#"kubectl patch secret users -p '{"stringData": {"address": "http://sql.'$NAMESPACE'.svc:4001"}}'"#)?;
    let output = release.expect(apply, 0, &["--user shop "])?;
    require(!output.contains("another release"), || output.clone())?;

    let clone = Release::new(&format!("{}-clone", release.namespace), &release.values.to_string(), false)?;
    copy(release, &clone, "secret users")?;
    let warning = format!("leads to sql.{}.svc, which is another release", release.namespace);
    clone.expect(&format!("{apply}-copy --dry-run"), 0, &[&warning])?;
    clone.expect(apply, 0, &[&warning])?;
    clone.follow(&clone.wait_for_advice("foreign-address", true)?)?;
    clone.ok("! rqchart status | grep foreign-address").map(drop)
}

pub fn secret_of_a_hook(release: &Release) -> Outcome {
    const DELETE: &str = "kubectl delete secret made -n ";
    set_objects(release, &[config_map("rendered")])?;
    release.ok(APPLY)?;
    let labels = json!({
        "app.kubernetes.io/name": "shop", "app.kubernetes.io/instance": "rqdb",
        "app.kubernetes.io/component": "application", "app.kubernetes.io/managed-by": "rqchart",
    });
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "made", "labels": labels } });
    release.namespace.send("apply", &[secret])?;
    release.expect(PLAN, 0, &["[only-labelled] Secret/made", DELETE])?;

    // Without a revision, only the field manager shows that the ConfigMap was rendered.
    set_objects(release, &[])?;
    release.ok("kubectl delete secret rqchart.rqdb.v1")?;
    release.expect(PLAN, 0, &["- ConfigMap/rendered", DELETE])?;
    release.expect(APPLY, 0, &["- ConfigMap/rendered", DELETE])?;
    release.expect("kubectl get configmap rendered", 1, &["NotFound"])?;
    release.expect("rqchart upgrade rqdb --yes", 0, &["has revision 1", DELETE])?;
    let output = release.ok("rqchart delete rqdb --yes --delete-volumes")?;
    release.expect(line_from(&output, DELETE)?, 0, &["deleted"]).map(drop)
}

pub fn application_with_scripts(release: &Release) -> Outcome {
    let version = |command, name| {
        [config_map(name), deployment(command, &json!({ "name": "scripts", "configMap": { "name": name } }))]
    };
    set_objects(release, &version("sleep 900", "first"))?;
    release.expect(&format!("{APPLY} --atomic"), 0, &["Wait for Deployment/web"])?;
    let first = "kubectl get configmap first -o jsonpath={.metadata.uid}";
    let uid = release.ok(first)?;

    set_objects(release, &version("exit 1", "second"))?;
    release.expect(&format!("{APPLY} --atomic --timeout 40"), 2, &["Deployment/web", "last working state"])?;
    release.expect(first, 0, &[&uid])?;
    release.expect("kubectl get configmap second", 1, &["NotFound"]).map(drop)
}

pub fn empty_values(release: &Release) -> Outcome {
    let group = format!("{}.example.com", release.namespace);
    let tls = json!({ "type": "object", "properties": { "secretName": { "type": "string" } } });
    let hosts = json!({ "type": "array", "items": { "type": "string" } });
    let spec = json!({ "type": "object", "properties": { "tls": tls, "hosts": hosts, "port": { "type": "integer" } } });
    let schema = json!({ "openAPIV3Schema": { "type": "object", "properties": { "spec": spec } } });
    let definition = json!({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": { "name": format!("doors.{group}") },
        "spec": {
            "group": group, "scope": "Namespaced", "names": { "kind": "Door", "plural": "doors" },
            "versions": [{ "name": "v1", "served": true, "storage": true, "schema": schema }],
        },
    });
    release.namespace.send("apply", &[definition])?;
    release.wait_for(&format!("kubectl get doors.{group}"), 0, &[])?;

    let specs = [
        json!({ "port": 1 }),
        json!({ "port": 1, "tls": {} }),
        json!({ "hosts": [], "port": 1 }),
        json!({ "port": 1 }),
    ];
    let result = (1..).zip(specs).try_for_each(|(number, spec)| {
        let door =
            json!({ "apiVersion": format!("{group}/v1"), "kind": "Door", "metadata": { "name": "web" }, "spec": spec });
        set_objects(release, &[door])?;
        release.ok(&format!("{PLAN} | grep Door/web"))?;
        release.expect(APPLY, 0, &["Door/web"])?;
        release.expect(&format!("kubectl get doors.{group} web -o jsonpath={{.spec}}"), 0, &[&spec.to_string()])?;
        release.expect(APPLY, 0, &["Nothing is different", &format!("has revision {number},")])?;
        release.expect(PLAN, 0, &["Nothing is different"]).map(drop)
    });
    release.ok(&format!("kubectl delete crd doors.{group}")).and(result)
}

pub fn autoscaler_and_claim(release: &Release) -> Outcome {
    let with_claim = |name: &str| {
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
        let claim =
            json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": name }, "spec": spec });
        vec![
            deployment("sleep 900", &json!({ "name": "files", "persistentVolumeClaim": { "claimName": name } })),
            claim,
        ]
    };
    let mut fixed = with_claim("uploads");
    fixed[0]["spec"]["replicas"] = 3.into();
    set_objects(release, &fixed)?;
    release.ok(&format!("{APPLY} --wait"))?;

    let target = json!({ "apiVersion": "apps/v1", "kind": "Deployment", "name": "web" });
    let autoscaler = vec![json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": { "name": "web" },
        "spec": { "scaleTargetRef": target, "minReplicas": 1, "maxReplicas": 5 },
    })];
    set_objects(release, &[with_claim("uploads"), autoscaler.clone()].concat())?;
    release.expect(PLAN, 0, &["[scales-to-one] Deployment/web"])?;
    release.ok(APPLY)?;
    release.expect("kubectl get deployment web -o jsonpath='replicas: {.spec.replicas}'", 0, &["replicas: 3"])?;
    release.expect(APPLY, 0, &["Nothing is different"])?;

    set_objects(release, &[with_claim("media"), autoscaler].concat())?;
    release.expect(PLAN, 4, &["[claim-abandoned] Deployment/web", "[volume-pruned] PersistentVolumeClaim/uploads"])?;
    for command in [APPLY, "rqchart rollback rqdb --yes"] {
        release.expect(command, 0, &["[claim-abandoned]"])?;
    }
    release.ok("kubectl get pvc uploads media").map(drop)
}
