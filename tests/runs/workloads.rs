//! An application with a hook for each event, and the controllers for its Jobs and Deployments.

use rqchart::internal::views::{ObjectExt as _, ObjectView};
use rqchart_core::internal::topology::checksum;
use serde_json::{Value, json};

use crate::server::Server;

/// The images of the application begin with this, and go on with its version.
const IMAGES: &str = "shop:";
pub const LOG: &str = "no such table: orders";

#[derive(Clone, Default)]
pub struct Workloads {
    /// What has happened, such as `migrate 2` and `web 2`. A fault has an exclamation mark.
    pub events: Vec<String>,
    /// The name of a Job that fails.
    pub failing: Option<&'static str>,
    /// The name of a Job that doesn't end.
    pub endless: Option<&'static str>,
    /// The name of a Job whose container doesn't start, and the reason.
    pub late: Option<(&'static str, &'static str)>,
    /// The Jobs that have succeeded, such as `migrate 2`.
    pub successes: Vec<String>,
}

/// Returns the `extraObjects` for a version of the application. A Deployment can't start if its version ends in `broken`.
pub fn objects(version: &str) -> Vec<Value> {
    let pod = |restart: &str| {
        let container = json!({ "name": "app", "image": format!("{IMAGES}{version}"), "envFrom": [{ "configMapRef": { "name": "web" } }] });
        json!({ "metadata": { "labels": { "app": "shop" } }, "spec": { "restartPolicy": restart, "containers": [container] } })
    };
    let job = |name: &str, annotations: Value| {
        let metadata = json!({ "name": name, "annotations": annotations });
        json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": { "template": pod("Never") } })
    };
    let passing = |events| json!({ "helm.sh/hook": events, "helm.sh/hook-delete-policy": "hook-succeeded" });
    let spec = json!({ "replicas": 1, "selector": { "matchLabels": { "app": "shop" } }, "template": pod("Always") });
    let metadata = json!({ "name": "web", "labels": { "app.kubernetes.io/name": "shop" } });
    vec![
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": { "version": version } }),
        json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec }),
        job("migrate", json!({ "helm.sh/hook": "pre-install,pre-upgrade" })),
        job("notify", passing("post-install,post-upgrade")),
        job("undo", passing("pre-rollback")),
        job("export", passing("pre-delete")),
        job("forget", passing("post-delete")),
    ]
}

/// Gives the Deployment among some objects another selector.
pub fn change_selector(objects: &mut [Value]) {
    for deployment in objects.iter_mut().filter(|it| it["kind"] == "Deployment") {
        deployment["spec"]["selector"]["matchLabels"]["tier"] = "web".into();
        deployment["spec"]["template"]["metadata"]["labels"]["tier"] = "web".into();
    }
}

/// Returns the flag for a PVC with the name `uploads`.
pub fn uploads(size: &str) -> String {
    let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": size } } });
    let metadata = json!({ "name": "uploads" });
    format!(
        "--object {}",
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec })
    )
}

/// Returns the flag for a ConfigMap that takes more than half of a Secret when it is compressed.
pub fn large_object() -> String {
    // Each text is longer than gzip's window, so only a recording profits from the repetition.
    let text: String = (0..1000).map(|line: u32| checksum([line.to_string().as_str()])).collect();
    let data: Value = (0..15).map(|index| (format!("text-{index}"), text.as_str())).collect();
    let object = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "large" }, "data": data });
    format!("--object {object}")
}

/// Returns the flag for an ordinary Job with the name `seed`.
pub fn ordinary_job(version: &str) -> String {
    let mut job = objects(version).swap_remove(2);
    job["metadata"] = json!({ "name": "seed" });
    format!("--object {job}")
}

/// Returns the name and the version of a workload of the application.
pub fn title(workload: &Value) -> Option<String> {
    let version = workload["spec"]["template"]["spec"]["containers"][0]["image"].as_str()?.strip_prefix(IMAGES)?;
    let name = ObjectView(workload).name();
    Some(format!("{} {version}", if name.starts_with("web-next-") { "web-next" } else { name }))
}

/// Returns the version of the Deployment `web`, and `None` for other objects.
pub fn version_of(workload: &Value) -> Option<String> {
    Some(title(workload)?.strip_prefix("web ")?.to_owned())
}

impl Server {
    pub fn events(&self) -> String {
        self.workloads.lock().unwrap().events.join(", ")
    }

    /// Returns the version of the Deployment `web`.
    pub fn running(&self) -> Option<String> {
        version_of(&*self.get("deployments", "web")?)
    }

    /// Returns the events, and forgets them.
    pub fn take_events(&self) -> String {
        std::mem::take(&mut self.workloads.lock().unwrap().events).join(", ")
    }

    pub(super) fn run_workloads(&self) {
        for job in self.list("jobs") {
            let (mut pod, name) = (job["spec"]["template"].clone(), ObjectView(&job).name());
            pod["metadata"]["name"] = format!("{name}-of-job").into();
            pod["metadata"]["ownerReferences"] =
                json!([{ "kind": "Job", "name": name, "uid": job["metadata"]["uid"] }]);
            pod["metadata"]["labels"]["job-name"] = name.into();
            pod["status"] = json!({ "phase": "Running" });
            let Some(title) = title(&job) else {
                self.answer("POST", "/api/v1/pods", pod);
                continue;
            };
            if self.has_started(name) {
                continue;
            }
            let late = self.workloads.lock().unwrap().late.filter(|(late, _)| *late == name);
            let mut state = json!({ "running": {} });
            if let Some((_, reason)) = late {
                pod["status"]["phase"] = "Pending".into();
                state = json!({ "waiting": { "reason": reason } });
            } else {
                let lacks_database = name != "forget" && self.database_of_clients().is_none();
                self.record(title + if lacks_database { " without a database!" } else { "" });
            }
            pod["status"]["containerStatuses"] = json!([{ "name": "app", "state": state }]);
            self.answer("DELETE", &format!("/api/v1/pods/{name}-of-job?gracePeriodSeconds=0"), Value::Null);
            self.answer("POST", "/api/v1/pods", pod);
        }
        for deployment in self.list("deployments") {
            let generation = &deployment["metadata"]["generation"];
            let Some(title) = title(&deployment).filter(|_| deployment["status"]["observedGeneration"] != *generation)
            else {
                continue;
            };
            let (name, is_paused) = (ObjectView(&deployment).name(), deployment["spec"]["paused"] == true);
            let (all, ready) = if title.ends_with("broken") { (2, 0) } else { (1, 1) };
            let status = json!({
                "observedGeneration": generation, "replicas": all, "updatedReplicas": u32::from(!is_paused),
                "readyReplicas": ready, "availableReplicas": ready,
            });
            self.answer("PATCH", &format!("/api/v1/deployments/{name}"), json!({ "status": status }));
            if is_paused {
                continue;
            }
            self.answer("DELETE", &format!("/api/v1/pods/{name}-1-a?gracePeriodSeconds=0"), Value::Null);
            if ready == 0 {
                let owners = json!([{ "kind": "ReplicaSet", "name": format!("{name}-1") }]);
                let labels = &deployment["spec"]["selector"]["matchLabels"];
                let metadata = json!({ "name": format!("{name}-1-a"), "labels": labels, "ownerReferences": owners });
                let containers = json!([{ "name": "app", "state": { "waiting": { "reason": "ImagePullBackOff" } } }]);
                let status = json!({ "phase": "Pending", "containerStatuses": containers });
                self.answer("POST", "/api/v1/pods", json!({ "metadata": metadata, "status": status }));
            }
            self.record(title);
        }
    }

    fn has_started(&self, job: &str) -> bool {
        self.get("pods", &format!("{job}-of-job")).is_some_and(|pod| pod["status"]["phase"] != "Pending")
    }

    /// Lets all Jobs start, end and succeed from now on.
    pub fn remove_faults(&self) {
        let mut workloads = self.workloads.lock().unwrap();
        workloads.failing = None;
        workloads.endless = None;
        workloads.late = None;
        drop(workloads);
        self.run_workloads();
    }

    /// A Job of the application ends when somebody has seen it run.
    pub(super) fn end_job(&self, name: &str) {
        let Some(job) = self
            .get("jobs", name)
            .filter(|job| title(job).is_some() && job["status"].is_null() && self.has_started(name))
        else {
            return;
        };
        let Workloads { failing, endless, .. } = *self.workloads.lock().unwrap();
        let (condition, phase, code) = match Some(ObjectView(&job).name()) {
            name if name == endless => return,
            name if name == failing => ("Failed", "Failed", 1),
            _ => ("Complete", "Succeeded", 0),
        };
        if code == 0 {
            self.workloads.lock().unwrap().successes.extend(title(&job));
        }
        let conditions = json!([{ "type": condition, "status": "True", "reason": "BackoffLimitExceeded" }]);
        self.answer("PATCH", &format!("/api/v1/jobs/{name}"), json!({ "status": { "conditions": conditions } }));
        let containers = json!([{ "name": "app", "state": { "terminated": { "exitCode": code } } }]);
        let status = json!({ "phase": phase, "containerStatuses": containers });
        self.answer("PATCH", &format!("/api/v1/pods/{name}-of-job"), json!({ "status": status }));
    }

    pub(super) fn note_deletion(&self, object: &Value, pod: Option<&Value>) {
        if pod.is_some_and(|pod| pod["status"]["phase"] == "Running")
            && let Some(title) = title(object)
        {
            self.record(format!("{title} is stopped halfway!"));
        }
    }

    fn record(&self, event: String) {
        self.workloads.lock().unwrap().events.push(event);
    }
}
