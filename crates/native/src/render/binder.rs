//! Completes the Job that binds the PersistentVolumeClaim (PVC) of scheduled backups.
//!
//! Most StorageClasses bind a PVC only when a pod uses it, and Helm and Argo CD wait for that. The pod decides the volume's zone,
//! and must pass the same policies as a backup. So it is made from the CronJob's pod, after the patches.

use rqchart_core::internal::topology::checksum;
use rqchart_yaml::writer;
use serde_json::{Value, json};

use super::patch;
use crate::objects::BINDER_LABEL;
use crate::objects::views::{ObjectExt as _, PodView};
use crate::{Document, objects};

const TEMPLATE: &str = "templates/job-backup-bind.yaml";
const CRON_JOB: &str = "templates/cronjob-backup.yaml";
const VOLUME: &str = "backups";
/// A Job's name is the value of a label, so it has at most 63 characters with its suffix.
const MAX_PREFIX: usize = 49;

/// Removes the Job if an edited chart or a patch has left no CronJob that mounts a claim.
pub(super) fn complete(documents: &mut Vec<Document>) {
    let Some(at) = documents.iter().position(|document| document.template == TEMPLATE) else { return };
    let parse = |template: &str| {
        let document = documents.iter().find(|document| document.template == template)?;
        objects::parse(std::slice::from_ref(document)).ok()?.pop()
    };
    let pod = parse(CRON_JOB).and_then(|cron_job| idle_pod(PodView::template_of(&cron_job)));
    match parse(TEMPLATE).zip(pod).and_then(|(job, pod)| with_pod(job.object, &job.name, pod)) {
        Some(job) => documents[at].text = writer::document(&job),
        None => _ = documents.remove(at),
    }
}

/// Returns a pod that only mounts the volume, and exits.
fn idle_pod(backup: PodView<'_>) -> Option<Value> {
    let volume = Some(backup.volume(VOLUME).json()).filter(|it| it["persistentVolumeClaim"].is_object())?;
    let original = backup.backup_container();
    let mount = original.mounts().find(|mount| mount["name"] == VOLUME)?;
    let mut container = json!({ "name": "backup", "command": ["sh", "-c", "exit"], "volumeMounts": [mount] });
    for field in ["image", "imagePullPolicy", "resources", "securityContext"] {
        if let Some(value) = original.json().get(field) {
            container[field] = value.clone();
        }
    }
    let mut pod = backup.json().clone();
    pod["spec"].as_object_mut()?.retain(|field, _| field != "initContainers" && field != "subdomain");
    (pod["spec"]["containers"], pod["spec"]["volumes"]) = (json!([container]), json!([volume]));
    Some(pod)
}

/// Kubernetes refuses to change a Job's pod, so another pod gives another name.
fn with_pod(mut job: Value, name: &str, mut pod: Value) -> Option<Value> {
    if let Some(patched) = job.pointer("/spec/template") {
        patch::overlay(&mut pod, patched)?;
    }
    job.get_mut("spec")?.as_object_mut()?.insert("template".to_owned(), pod);
    let (prefix, sum) = (name.chars().take(MAX_PREFIX).collect::<String>(), checksum([name, &job["spec"].to_string()]));
    let metadata = json!({
        "name": format!("{prefix}-bind-{}", &sum[..8]),
        "labels": { BINDER_LABEL: "true" },
        // These tools can change the pod after rendering, and must then replace the Job.
        "annotations": { "argocd.argoproj.io/sync-options": "Force=true,Replace=true", "kustomize.toolkit.fluxcd.io/force": "enabled" },
    });
    patch::overlay(&mut job["metadata"], &metadata).map(|()| job)
}

#[cfg(test)]
mod tests {
    use crate::plan::{PlanVerdict, Sources, plan};
    use crate::{Manifest, Target, render};

    const BACKUPS: &str = "backup: {scheduled: {schedule: '@daily'}}\n";

    fn objects(values: &str) -> Vec<Manifest> {
        render(&format!("{BACKUPS}{values}"), &Target::default()).unwrap().objects()
    }

    fn job(values: &str) -> Manifest {
        objects(values).into_iter().find(Manifest::is_binder).unwrap()
    }

    #[test]
    fn the_job_runs_where_backups_run_and_another_pod_gives_another_name() {
        let patch = "patches: [{kind: CronJob, merge: {spec: {jobTemplate: {spec: {template: {spec: {nodeSelector: {pool: a}}}}}}}}]";
        assert_eq!(job(patch).text("/spec/template/spec/nodeSelector/pool"), Some("a"));
        assert_eq!(
            job("").text("/spec/template/spec/volumes/0/persistentVolumeClaim/claimName"),
            Some("rqlite-backup")
        );
        let own_patch = "patches: [{kind: Job, merge: {spec: {template: {metadata: {labels: {a: b}}}}}}]";
        for values in [patch, own_patch, "image: {tag: 10.2.6}"] {
            assert_ne!(job(values).name, job("").name, "{values}");
        }
        assert_eq!(job("replicas: 5").name, job("").name);
    }

    #[test]
    fn a_plan_shows_the_job_only_if_kubernetes_would_refuse_it() {
        let (old, mut new) = (objects(""), objects(""));
        new.retain(|object| !object.is_binder());
        assert_eq!(plan(&new, &old, &Sources::default()).objects, []);
        new.push(job(""));
        new.last_mut().unwrap().object["spec"]["template"]["spec"]["containers"][0]["image"] = "other".into();
        let plan = plan(&old, &new, &Sources::default());
        assert_eq!(plan.verdict, PlanVerdict::NeedsSteps);
        assert!(plan.steps.iter().any(|step| step.text.starts_with("Delete Job/")), "{:?}", plan.steps);
    }
}
