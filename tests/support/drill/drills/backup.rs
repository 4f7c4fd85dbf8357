//! Drills with backups and restores.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rqchart::internal::objects;
use rqchart::plan;
use rqchart_core::plan::Sources;
use serde_json::{Value, json};

use crate::bulk;
use crate::drill::checks;
use crate::drill::cluster::{Cluster, Failure, Outcome};
use crate::drill::credentials::Credentials;
use crate::drill::manifests::{manifests, manifests_with, topology};
use crate::drill::stage::Stage;
use crate::drill::store::{SECRET, Store};

/// The rendered job makes a backup while rows are written, and another one after the leader was killed. Then an operator restores a
/// backup into the running cluster.
///
/// Writes are paused for the restore: rows that were written after the backup would be lost, as they should be.
pub(super) fn backup_and_restore(stage: &mut Stage) -> Outcome {
    let objects = manifests(&stage.case)?;
    let job = objects.iter().find(|object| object["kind"] == "CronJob");
    let job = job.ok_or_else(|| Failure::new("the manifests have no CronJob for backups"))?;
    let names = topology(&stage.case)?.names;
    for run in ["rqdb-backup-first", "rqdb-backup-second"] {
        stage.cluster.apply(&[run_once(job, run)])?;
        wait_for_log(stage, run, ", and can be restored")?;
        let leader = stage.leader()?;
        stage.kill_and_wait(&leader, Duration::from_secs(60))?;
    }
    // Only `rqchart restore` loads a large backup, and the sequences run that.
    if bulk::megabytes() > 0 {
        return stage.finish(3);
    }
    stage.load.pause(true);
    stage.write_for(Duration::from_secs(2));
    let mut back = run_once(job, "rqdb-restore");
    let script = format!(
        "sh /etc/rqlite/backup.sh && {} && sleep 600",
        restore_command(&format!("/backups/{}-*.sqlite", names.fullname), &names.client)
    );
    back["spec"]["template"]["spec"]["containers"][0]["command"] = json!(["sh", "-c", script]);
    stage.cluster.apply(&[back])?;
    wait_for_log(stage, "rqdb-restore", "restored successfully")?;
    stage.load.pause(false);
    stage.finish(3)
}

/// All disks are lost, and the new cluster starts with a backup from S3. The store is slow, so the download takes longer than a liveness
/// probe would wait.
///
/// The backup is not restored again when pod 0 loses its disk or all pods restart: newer rows stay.
pub(super) fn begins_with_a_backup(stage: &mut Stage) -> Outcome {
    const SLOW: Duration = Duration::from_secs(45);
    const BACK: Duration = Duration::from_secs(120);
    stage.load.pause(true);
    stage.write_for(Duration::from_secs(2));
    let here = stage
        .cluster
        .test_address()
        .ok_or_else(|| Failure::new("pods cannot reach the S3 server of the test program"))?;
    let store = Store::start(here, SLOW)?;
    store.put(STANDARD.decode(make_backup(&*stage.cluster)?).map_err(Failure::new)?);

    stage.cluster.scale(0)?;
    stage.wait_all_ready("stopped after", 0, BACK)?;
    for ordinal in 0..3 {
        stage.cluster.lose_disk(ordinal)?;
    }
    // No new cluster starts while a reader still has the rows.
    for reader in stage.readers.pods() {
        stage.readers.lose_disk(reader.ordinal)?;
    }
    stage.bootstraps = 2;
    stage.observer.allow_one_voter(); // pod 0 has the backup first, and the others join it
    stage.cluster.apply(&[Store::secret()])?;
    let location = json!({
        "bucket": "drill", "path": "copy", "endpoint": format!("http://{}", store.address()), "forcePathStyle": true,
        "credentialsSecret": { "name": SECRET },
    });
    stage.cluster.apply(&manifests_with(&stage.case, &json!({ "restore": { "s3": location } }))?)?;
    stage.wait_all_ready("new cluster after", 3, BACK + SLOW)?;
    checks::no_restarts(&stage.cluster.pods(), &BTreeMap::new())?;

    stage.load.pause(false);
    stage.write_for(Duration::from_secs(2));
    let pod = stage.pod(0)?;
    stage.cluster.lose_disk(0)?;
    stage.wait_replaced("ordinal 0 back after", &pod, BACK)?;
    stage.write_for(Duration::from_secs(2));
    stage.cluster.power_off()?;
    stage.cluster.power_on()?;
    stage.wait_all_ready("back after", 3, BACK)?;
    stage.allow_restarts();
    stage.finish(3)
}

/// Runs the commands with which `rqchart plan` takes a backup as a precaution, in each pod.
pub(super) fn steps_of_a_plan(stage: &mut Stage) -> Outcome {
    stage.load.pause(true);
    stage.write_for(Duration::from_secs(2));
    let old = manifests(&stage.case)?;
    let mut new = old.clone();
    for set in new.iter_mut().filter(|object| object["kind"] == "StatefulSet") {
        set["spec"]["template"]["spec"]["priorityClassName"] = "other".into();
    }
    let read = |items| {
        let text = json!({ "apiVersion": "v1", "kind": "List", "items": items }).to_string();
        objects::parse_text("the manifests", &text).map_err(|findings| Failure::new(&findings[0].message))
    };
    let plan = plan::plan(&read(old)?, &read(new)?, &Sources::default());
    let command = |marker: &str| {
        let found = plan.steps.iter().flat_map(|step| &step.commands).find(|line| line.contains(marker));
        found.ok_or_else(|| Failure::new(format!("no command has {marker} in {plan:#?}")))
    };
    let (count, back_up) = (command(" >rqdb.sqlite.rows")?, command(" >rqdb.sqlite.part")?);
    // All of it runs in the pod, without the parts that need sqlite3.
    let kubectl = r#"kubectl() { while [ "$1" != -- ]; do shift; done; shift; "$@"; }"#;
    let script = format!(
        "{kubectl}; cd /tmp; rm -f rqdb.sqlite.*; RQLITE_LOGIN={}; {count} && {back_up} && cat rqdb.sqlite.rows && \
         head -c 15 rqdb.sqlite.part && rm rqdb.sqlite.*",
        Credentials::user()
    );
    for pod in stage.cluster.pods() {
        let output = stage.cluster.exec(pod.ordinal, &["sh", "-c", &script])?;
        if !(output.contains("rows:") && output.contains("SQLite format 3")) {
            return Err(Failure::new(format!("{script} prints {output}")));
        }
    }
    stage.load.pause(false);
    stage.finish(3)
}

/// Makes a backup from pod 0 and returns it as base64. Uses the chart's user for backups, if there are users.
pub(super) fn make_backup(cluster: &dyn Cluster) -> Outcome<String> {
    let script = "echo '.backup /tmp/copy' | shell 600 backup $here -t 10m >/dev/null && base64 /tmp/copy";
    Ok(run_script(cluster, 0, script)?.lines().collect())
}

/// Runs a script in a pod, with the variables and functions of the chart's scripts.
pub(super) fn run_script(cluster: &dyn Cluster, ordinal: u32, script: &str) -> Outcome<String> {
    cluster.exec(ordinal, &["sh", "-c", &format!(". /etc/rqlite/env.sh; {script}"), "/etc/rqlite/x"])
}

/// Returns the shell command that restores a file into the database. It uses the drills' user, because none of the chart's users may
/// do that.
pub(super) fn restore_command(file: &str, host: &str) -> String {
    let user = Credentials::user();
    format!(". /etc/rqlite/ask.sh && auth=/none && echo .restore {file} | shell 600 - {host} -t 10m -u {user}")
}

/// Waits until the log of a pod contains a text.
fn wait_for_log(stage: &mut Stage, pod: &str, expected: &str) -> Outcome {
    let cluster = Arc::clone(&stage.cluster);
    let holds = || {
        let logs = cluster.logs();
        let own: Vec<_> = logs.iter().filter(|log| log.name.starts_with(pod)).map(|log| log.text.trim()).collect();
        if own.iter().any(|text| text.contains(expected)) { Ok(()) } else { Err(Failure::new(own.join("; "))) }
    };
    stage.wait_for(&format!("{pod} done after"), Duration::from_secs(90), holds).map(drop)
}

/// Returns a Deployment that runs the job's pod once, because this cluster has no Jobs. Its volume for backups is an empty folder.
pub(crate) fn run_once(cron_job: &Value, name: &str) -> Value {
    let mut template = cron_job["spec"]["jobTemplate"]["spec"]["template"].clone();
    if let Some(volumes) = template["spec"]["volumes"].as_array_mut() {
        for volume in volumes.iter_mut().filter(|volume| volume.get("persistentVolumeClaim").is_some()) {
            *volume = json!({ "name": volume["name"], "emptyDir": {} });
        }
    }
    if let Some(spec) = template["spec"].as_object_mut() {
        spec.remove("restartPolicy"); // Jobs have one that Deployments must not have
    }
    template["metadata"]["labels"]["drill"] = name.into();
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": name },
        "spec": { "replicas": 1, "selector": { "matchLabels": { "drill": name } }, "template": template },
    })
}
