//! The parts of shipping an application that need Kubernetes' own controllers and admission.

use std::fs;

use rqchart_core::settings::UploaderImage;
use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;
use serde_json::{Value, json};

use crate::release::Release;
use crate::shipping::hook;

fn apply(release: &Release, objects: &[&Value], flags: &str, code: i32, texts: &[&str]) -> Outcome<String> {
    fs::write(release.path("app.yaml"), json!({ "extraObjects": objects }).to_string())?;
    release.expect(&format!("rqchart apply rqdb -f values.yaml -f app.yaml --yes {flags}"), code, texts)
}

/// Returns a Job, which is a hook if it has an event.
fn job(event: &str, script: &str) -> Value {
    let mut job = hook("task", event, "0");
    if event.is_empty() {
        job["metadata"] = json!({ "name": "task" });
    }
    job["spec"]["backoffLimit"] = 0.into();
    container(&mut job)["command"] = json!(["sh", "-c", script]);
    job
}

fn container(workload: &mut Value) -> &mut Value {
    &mut workload["spec"]["template"]["spec"]["containers"][0]
}

fn workload(kind: &str, program: &str) -> Value {
    let mut pod = job("", "")["spec"]["template"].clone();
    pod["metadata"] = json!({ "labels": { "app": "web" } });
    pod["spec"]["restartPolicy"] = "Always".into();
    pod["spec"]["terminationGracePeriodSeconds"] = 1.into();
    // A StatefulSet with the image of rqlite would count as a database.
    let image = UploaderImage::default();
    pod["spec"]["containers"][0]["image"] = format!("{}:{}", image.repository, image.tag).into();
    pod["spec"]["containers"][0]["command"] = json!([program, "9000"]);
    let spec = json!({ "replicas": 1, "selector": { "matchLabels": { "app": "web" } }, "template": pod });
    json!({ "apiVersion": "apps/v1", "kind": kind, "metadata": { "name": "web" }, "spec": spec })
}

pub fn stateful_set(release: &Release) -> Outcome {
    let [broken, good] = ["missing", "sleep"].map(|program| workload("StatefulSet", program));
    apply(release, &[&broken], "", 0, &["isn't ready yet"])?;
    // It is no outage of the database.
    apply(release, &[&broken], "--set annotations.a=b", 0, &["Done"])?;
    apply(release, &[&good], "", 0, &["Restarting web-0", "Wait for StatefulSet/web"])?;
    let texts = ["StatefulSet/web isn't ready", "last working state. What its hooks have done stays"];
    apply(release, &[&broken, &job("post-upgrade", "true")], "--timeout 30", 2, &texts)?;
    // The new StatefulSet must first adopt the broken pod.
    let mut replaced = broken;
    replaced["spec"]["podManagementPolicy"] = "Parallel".into();
    apply(release, &[&replaced], "--atomic --timeout 30", 2, &["Restarting web-0", "back in its last working state"])?;
    release.ok("kubectl wait --for=condition=Ready pod/web-0 --timeout=1s").map(drop)
}

pub fn deployment(release: &Release) -> Outcome {
    let mut web = workload("Deployment", "sleep");
    web["spec"]["progressDeadlineSeconds"] = 20.into();
    let mut invalid = web.clone();
    container(&mut invalid)["image"] = "localhost/Shop:1".into();
    apply(release, &[&invalid], "--wait", 2, &["InvalidImageName"])?;
    release.wait_for("kubectl get deployment web -o yaml", 0, &["ProgressDeadlineExceeded"])?;
    apply(release, &[&web], "--atomic", 0, &["Done"])?;
    let mut recreated = web.clone();
    recreated["spec"]["strategy"] = json!({ "type": "Recreate" });
    for (object, strategy) in [(&recreated, "Recreate"), (&web, "RollingUpdate")] {
        apply(release, &[object], "", 0, &["Done"])?;
        release.expect("kubectl get deployment web -o jsonpath={.spec.strategy.type}", 0, &[strategy])?;
    }
    Ok(())
}

pub fn new_selector_and_undo(release: &Release) -> Outcome {
    let version = |program: &str, label: &str, port: u16| {
        let mut web = workload("Deployment", program);
        web["spec"]["selector"]["matchLabels"]["app"] = label.into();
        web["spec"]["template"]["metadata"]["labels"]["app"] = label.into();
        container(&mut web)["ports"] = json!([{ "name": "http", "containerPort": port }]);
        web
    };
    let deployments = |expected: &str| {
        let found = release
            .ok("kubectl get deployments -o jsonpath='{..matchLabels.app} {..readyReplicas} {..containerPort}'")?;
        require(found == expected, || format!("the Deployments have {found}"))
    };
    apply(release, &[&version("sleep", "one", 80)], "--wait", 0, &["Done"])?;
    apply(release, &[&version("missing", "two", 80)], "--timeout 20", 2, &["the old pods of Deployment/web go on"])?;
    deployments("one 1 80")?;
    apply(release, &[&version("sleep", "two", 80)], "", 0, &["Delete the temporary Deployment/web-next-"])?;
    deployments("two 1 80")?;

    apply(release, &[&version("sleep", "two", 81)], "--wait", 0, &["Done"])?;
    release.ok("kubectl rollout undo deployment web")?;
    apply(release, &[&version("sleep", "two", 81)], "--wait", 0, &["Done"])?;
    deployments("two 1 81")
}

pub fn jobs(release: &Release) -> Outcome {
    for (script, code, text) in [("true", 0, "Done"), ("false", 2, "backoff limit")] {
        let mut expiring = job("", script);
        expiring["spec"]["ttlSecondsAfterFinished"] = 0.into();
        apply(release, &[&expiring], "--wait-for-jobs", code, &[text])?;
    }
    let mut refused = job("pre-upgrade", "true");
    container(&mut refused)["securityContext"] = json!({});
    apply(release, &[&refused], "--timeout 15", 2, &["violates PodSecurity", "can't start later"])?;

    release.ok("kubectl create secret generic token --from-literal TOKEN=hidden-text")?;
    let mut restarting = job("pre-upgrade", "sleep 3; mkdir /state/dirty && echo cause $((6 * 7)) $TOKEN; false");
    restarting["spec"]["backoffLimit"] = 2.into();
    restarting["spec"]["template"]["spec"]["restartPolicy"] = "OnFailure".into();
    restarting["spec"]["template"]["spec"]["volumes"] = json!([{ "name": "state", "emptyDir": {} }]);
    container(&mut restarting)["volumeMounts"] = json!([{ "name": "state", "mountPath": "/state" }]);
    container(&mut restarting)["envFrom"] = json!([{ "secretRef": { "name": "token" } }]);
    apply(release, &[&restarting], "", 2, &["cause 42 ***", "File exists"]).map(drop)
}

pub fn earlier_steps(release: &Release) -> Outcome {
    let group = format!("{}.example.com", release.ok("printf %s $NAMESPACE")?);
    let change = |field: &str| {
        let spec =
            json!({ "type": "object", "properties": { "old": { "type": "string" }, field: { "type": "string" } } });
        let schema = json!({ "openAPIV3Schema": { "type": "object", "properties": { "spec": spec } } });
        let versions = json!([{ "name": "v1", "served": true, "storage": true, "schema": schema }]);
        let spec = json!({ "group": group, "scope": "Namespaced", "names": { "kind": "Cart", "plural": "carts" }, "versions": versions });
        let metadata = json!({ "name": format!("carts.{group}") });
        let definition = json!({ "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": metadata, "spec": spec });
        let cart = json!({ "apiVersion": format!("{group}/v1"), "kind": "Cart", "metadata": { "name": "a" }, "spec": { field: "a" } });
        apply(release, &[&definition, &cart], "", 0, &["Done"])
    };
    let mut web = workload("Deployment", "sleep");
    container(&mut web)["envFrom"] = json!([{ "secretRef": { "name": "generated" } }]);
    let mut generator = job("pre-install", "true");
    apply(release, &[&web, &generator], "--dry-run", 1, &["missing-object"])?;
    release.ok("kubectl create serviceaccount ci")?;
    generator["spec"]["template"]["spec"]["serviceAccountName"] = "ci".into();
    apply(release, &[&web, &generator], "--dry-run", 0, &["unless the hook Job/task creates it"])?;

    release.ok("kubectl create rolebinding ci --clusterrole admin --serviceaccount $NAMESPACE:ci
                cp kubeconfig ci; export KUBECONFIG=ci
                kubectl config set-credentials ci --token $(kubectl create token ci); kubectl config set-context --current --user ci")?;
    let object = |kind: &str| json!({ "apiVersion": "rbac.authorization.k8s.io/v1", "kind": kind, "metadata": { "name": "web" } });
    let mut binding = object("RoleBinding");
    binding["roleRef"] = json!({ "apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "web" });
    apply(release, &[&binding], "--kubeconfig ci", 1, &["RoleBinding/web", "Role/web doesn't exist"])?;
    apply(release, &[&object("Role"), &binding], "--kubeconfig ci", 0, &["Done"])?;

    let result = change("old").and_then(|_| change("new"));
    release.ok(&format!("kubectl delete crd carts.{group} --ignore-not-found"))?;
    result.map(drop)
}

pub fn new_password(release: &Release) -> Outcome {
    release.ok("rqchart delete rqdb --yes --delete-volumes")?;
    let mut web = workload("Deployment", "sleep");
    container(&mut web)["envFrom"] = json!([{ "secretRef": { "name": "login" } }]);
    let change = |password: &str, code| {
        let users = json!([{ "username": "shop", "password": password, "permissions": ["all"] }]);
        let auth = json!({ "probePassword": "p".repeat(24), "memberPassword": "m".repeat(24), "users": users });
        fs::write(release.path("auth.yaml"), json!({ "auth": auth }).to_string())?;
        let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "login" }, "stringData": { "PASSWORD": password } });
        apply(release, &[&secret, &web, &job("pre-upgrade", "false")], "-f auth.yaml --atomic", code, &[])
    };
    change("the-first-password", 0)?;
    release.ok(line_after(&change("the-second-password", 2)?, "only at a restart: ")?)?;
    release.wait_for("kubectl exec deployment/web -- env", 0, &["the-second-password"])?;

    release.ok(
        "rqchart delete rqdb --yes --delete-volumes; rqchart users shop=all other=all -o - | kubectl create -f -",
    )?;
    container(&mut web)["envFrom"] = json!([]);
    let key = json!({ "secretKeyRef": { "name": "rqlite-users", "key": "user.shop.password" } });
    container(&mut web)["env"] = json!([{ "name": "PASSWORD", "valueFrom": key }]);
    apply(release, &[&web], "--set auth.existingSecret=rqlite-users --wait", 0, &["Done"])?;
    release.expect(
        "rqchart users edit --new-password shop --yes",
        0,
        &["kubectl rollout restart deployment/web -n"],
    )?;
    let output = release.ok("rqchart users edit --new-password other --yes")?;
    require(!output.contains("rollout restart"), || output.clone())
}
