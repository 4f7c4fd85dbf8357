//! The life of an application beside its database: migrations, failures and hooks.

use std::fs;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::programs;
use rqchart_tests::workload::checks::{database_is_whole, require};
use serde_json::{Value, json};

use crate::application::{application, beside};
use crate::own_chart::{CHART, users_command};
use crate::release::Release;

const RESTARTS: &str = "kubectl get pods -l app.kubernetes.io/name=shop,pod-template-hash \
    -o jsonpath='restarts: [{..restartCount}]'";
const POD: &str = "kubectl get pods -l app.kubernetes.io/name=shop,pod-template-hash --field-selector status.phase=Running \
    -o jsonpath='{.items[*].metadata.name}'";
const MIGRATION: &str = "kubectl get job rqdb-migration -o jsonpath={.metadata.uid}";

/// Deletes the release of the test, and creates users that let its client in.
fn start_over(release: &Release) -> Outcome {
    let users = users_command().replace("users shop=", "users '*=execute,query,status' shop=");
    release.ok(&format!("rqchart delete rqdb --yes --delete-volumes; {users}")).map(drop)
}

pub fn life_of_the_example(release: &Release) -> Outcome {
    start_over(release)?;
    let install = format!("rqchart install rqdb {CHART} -f values.yaml --wait --yes");
    release.expect(&install, 0, &["Run the pre-install hook Job/rqdb-migration", "Wait for Deployment/rqdb-app"])?;
    release.expect(RESTARTS, 0, &["restarts: [0]"])?;

    let app = application(release)?;
    let upgrade = |flags: &str| format!("rqchart upgrade rqdb --reuse-values --yes {flags}");
    fs::write(release.path("price.sql"), "ALTER TABLE orders ADD COLUMN price")?;
    beside(&app, || {
        // It fails if it runs twice. The run is killed while it waits for it.
        let add_column = upgrade("--set-file custom.migration=price.sql --set custom.replicas=2");
        release.ok(&format!(
            "{add_column} >/dev/null 2>&1 &
            until kubectl get jobs -o yaml | grep -q 'ADD COLUMN'; do kill -0 $!; done; kill -9 $!"
        ))?;
        release.ok("kubectl delete lease rqchart.rqdb")?;
        release.expect(&format!("{add_column} --wait"), 0, &["was interrupted", "Wait for Deployment/rqdb-app"])?;
        release.ok("kubectl rollout status deployment rqdb-app; rqchart shell -c 'SELECT price FROM orders'")?;

        let pods = release.ok(POD)?;
        let fail = upgrade("--set 'custom.migration=DELETE FROM missing,custom.replicas=3' --backup-dir .");
        let output = release.expect(&fail, 2, &["no such table: missing", "The application goes on as it was"])?;
        release.ok(&format!("test -s {}", line_after(&output, " --from ")?))?;
        require(release.ok(POD)? == pods, || "the application has changed".to_owned())?;
        release.expect("rqchart status", 0, &["application-failing", "Job/rqdb-migration"])?;

        let broken = upgrade("--set custom.migration=null,custom.image=localhost/none:1 --timeout 30");
        release.expect(
            &format!("{broken} --atomic"),
            2,
            &["Deployment/rqdb-app", "rqdb-app-", "last working state"],
        )?;
        require(release.ok(POD)? == pods, || "the old pods are gone".to_owned())?;
        release.expect(&broken, 0, &["The application isn't ready yet"])?;
        release.wait_for("rqchart status", 0, &["application-failing", "Deployment/rqdb-app"])?;

        let migration = release.ok(MIGRATION)?;
        release.ok("rqchart rollback rqdb 1 --wait --yes")?;
        require(release.ok(MIGRATION)? == migration, || "the rollback has run a migration".to_owned())?;
        release.expect("rqchart history rqdb", 0, &["shop-1.0.0"])
    })?;
    database_is_whole(&app.0, &app.1)?;

    release.ok("rqchart backup --job; rqchart delete rqdb --yes; kubectl delete pvc data-rqdb-0")?;
    // Only the backup has this column.
    let from_copy = "--set backup.scheduled.volume.existingClaim=rqdb-backup --from-copy latest \
        --set-literal 'custom.migration=INSERT INTO orders (price) VALUES (1)'";
    release.expect(&format!("{install} {from_copy}"), 0, &["Restored", "Run the pre-install hook"])?;
    release.expect(RESTARTS, 0, &["restarts: [0]"])?;
    release.expect("rqchart shell -c \"SELECT 'orders: ' || count(*) FROM orders\"", 0, &["orders: 1"])?;
    database_is_whole(&app.0, &app.1)
}

/// Returns a Job that is a hook, and needs nothing.
pub fn hook(name: &str, events: &str, weight: &str) -> Value {
    let security = json!({ "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } });
    let image = format!("rqlite/rqlite:{}", rqchart_tests::version::rqlite());
    let pod = json!({
        "restartPolicy": "Never",
        "securityContext": { "runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": { "type": "RuntimeDefault" } },
        "containers": [{ "name": "hook", "image": image, "command": ["true"], "securityContext": security }],
    });
    let metadata = json!({ "name": name, "annotations": { "helm.sh/hook": events, "helm.sh/hook-weight": weight } });
    json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": { "template": { "spec": pod } } })
}

pub fn order_of_helm(release: &Release) -> Outcome {
    let helm = programs::find("HELM", "helm").map_err(Failure::new)?.display().to_string();
    for version in ["1", "2"] {
        let objects = [
            hook("b", "pre-install,post-upgrade", "0"),
            hook("a", "pre-install,pre-upgrade,post-delete", "0"),
            hook("heavy", "pre-install,pre-rollback", "10"),
            hook("light", "pre-install,post-install,pre-delete", "-5"),
            hook("nine", "pre-install,post-rollback", "9"),
            hook("never", "test", "0"),
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "web" }, "data": { "version": version } }),
        ];
        fs::write(release.path(&format!("{version}.yaml")), json!({ "extraObjects": objects }).to_string())?;
    }
    let order = |lines: &str| {
        let watch = r#"kubectl get jobs --watch-only --output-watch-events -o jsonpath='{.type} {.object.metadata.name}{"\n"}'"#;
        release.ok("rqchart delete rqdb --yes --delete-volumes --ignore-not-found; kubectl delete jobs --all")?;
        release.ok(&format!("timeout 600 {watch} >events & trap \"kill $!\" EXIT; sleep 2; {lines}; sleep 1"))?;
        release.ok("sed -n 's/^ADDED //p' events | xargs")
    };
    let own = order(
        "rqchart install rqdb -f values.yaml -f 1.yaml --yes; rqchart upgrade rqdb -f values.yaml -f 2.yaml --yes
        rqchart rollback rqdb --yes; rqchart delete rqdb --yes --delete-volumes",
    )?;
    let of_helm = order(&format!(
        "for n in 1 2; do
          rqchart export helm rqdb -n $NAMESPACE -f values.yaml -f $n.yaml -d chart-$n; {helm} upgrade --install rqdb chart-$n
        done
        {helm} rollback rqdb; {helm} uninstall rqdb"
    ))?;
    require(own == of_helm && own.split(' ').count() == 12, || format!("rqchart: {own}Helm: {of_helm}"))
}

pub fn test_of_a_chart(release: &Release) -> Outcome {
    start_over(release)?;
    let metadata = json!({ "name": "NAME", "namespace": "NAMESPACE", "labels": "LABELS" });
    let cron_job = json!({
        "apiVersion": "batch/v1", "kind": "CronJob", "metadata": metadata,
        "spec": { "schedule": "@hourly", "jobTemplate": { "spec": hook("", "", "")["spec"] } },
    });
    let backend = json!({ "service": { "name": "NAME", "port": { "number": 80 } } });
    let claim = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "10Mi" } } });
    let service = json!({ "selector": { "app.kubernetes.io/name": "shop" }, "ports": [{ "port": 80 }] });
    let objects = [
        cron_job,
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": service }),
        json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": metadata, "spec": { "defaultBackend": backend } }),
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": claim }),
    ];
    let template = objects.map(|object| serde_yaml::to_string(&object).unwrap()).join("---\n");
    let template = template
        .replace("NAMESPACE", "{{ namespace }}")
        .replace("NAME", "{{ release }}-web")
        .replace("LABELS", "{{ chart.labels }}");
    release.ok(&format!("cp -r {CHART} chart"))?;
    fs::write(release.path("chart/templates/app-more.yaml.tera"), template)?;
    let output =
        release.expect("rqchart test --chart chart", 0, &["CronJob/rqchart-test-", "Ingress/rqchart-test-"])?;
    let result = output.lines().rfind(|line| line.contains("the application starts")).unwrap_or_default();
    require(result.starts_with("passed"), || output.clone())?;
    release.wait_for("kubectl get cronjobs,ingresses,pvc,deployments,jobs", 0, &["No resources found"])
}
