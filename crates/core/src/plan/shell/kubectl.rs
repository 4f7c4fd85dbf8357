//! Commands for Kubernetes objects.

use serde_json::Value;

use super::{Shell, quoted};
use crate::plan::HasKind as _;
use crate::plan::model::target::{ObjectRef, Pods};

pub(super) const READY: &str = "--for=condition=Ready";
pub(super) const NO_WAIT: &str = "--ignore-not-found --wait=false";

/// The flag for an object's namespace, with a space after it.
pub(super) fn namespace_flag(object: &ObjectRef) -> String {
    object.namespace.as_ref().map_or_else(String::new, |namespace| format!("-n {} ", quoted(namespace)))
}

/// The arguments that name objects of one namespace: `-n db pod/a pod/b`.
pub(super) fn names(objects: &[ObjectRef]) -> String {
    let name = |object: &ObjectRef| {
        let kind =
            if object.is_kind("PersistentVolumeClaim") { "pvc".to_owned() } else { object.group_kind().resource() };
        quoted(&format!("{kind}/{}", object.name))
    };
    objects.first().map_or_default(namespace_flag) + &objects.iter().map(name).collect::<Vec<_>>().join(" ")
}

pub(super) fn merge_patch(patch: &Value) -> String {
    format!("--type=merge -p {}", quoted(&patch.to_string()))
}

/// The arguments that name the object of the pod `$i`.
fn object_i(pods: &Pods, kind: &str, prefix: &str) -> String {
    let name = format!("{prefix}{}-", pods.set.name);
    format!(r#"{}"$i""#, names(&[pods.set.neighbor(kind, name)]))
}

fn claim_i(pods: &Pods, claim: &str) -> String {
    object_i(pods, "PersistentVolumeClaim", &format!("{claim}-"))
}

impl Shell<'_> {
    /// A command for objects of one namespace.
    pub(super) fn on(self, verb: &str, objects: &[ObjectRef], arguments: &str) -> String {
        format!("{} {verb} {} {arguments}", self.kubectl(), names(objects))
    }

    pub(super) fn on_one(self, verb: &str, object: &ObjectRef, arguments: &str) -> String {
        self.on(verb, std::slice::from_ref(object), arguments)
    }

    /// Deletes objects, unless one is a Job whose pod runs.
    pub(super) fn delete(self, objects: &[ObjectRef]) -> String {
        let has_ended = |job: &ObjectRef| {
            let (kubectl, namespace, label) =
                (self.kubectl(), namespace_flag(job), quoted(&format!("job-name={}", job.name)));
            format!(
                "pods=$({kubectl} get pods {namespace}-l {label} --field-selector=status.phase=Running -o name) && \
                 {{ [ -z \"$pods\" ] || ! echo \"$pods still runs\" >&2; }} && "
            )
        };
        let checks: String = objects.iter().filter(|object| object.is_kind("Job")).map(has_ended).collect();
        checks + &self.on("delete", objects, &self.delete_flags())
    }

    pub(super) fn wait_for_workloads(self, workloads: &[ObjectRef], timeout: &str) -> String {
        let wait = |workload: &ObjectRef| match workload.known_kind() {
            "Job" => self.on_one("wait", workload, &format!("--for=condition=Complete {timeout}")),
            "Pod" => self.on_one("wait", workload, &format!("{READY} {timeout}")),
            _ => self.on_one("rollout status", workload, timeout),
        };
        workloads.iter().map(wait).collect::<Vec<_>>().join(" && ")
    }

    /// `value` is a shell word.
    pub(super) fn wait_for_field(self, object: &ObjectRef, path: &str, value: &str, timeout: &str) -> String {
        self.on_one("wait", object, &format!("--for=jsonpath={}={value} {timeout}", quoted(&format!("{{{path}}}"))))
    }

    pub(super) fn wait_for_set(self, pods: &Pods, timeout: &str) -> String {
        self.with_count(pods, |count| self.wait_for_field(&pods.set, ".status.readyReplicas", count, timeout))
    }

    pub(super) fn has_storage_class(self, name: &str) -> String {
        let classes = r#"'{range .items[*]}{.spec.storageClassName}{"\n"}{end}'"#;
        let (kubectl, class) = (self.kubectl(), quoted(&format!("storageclass/{name}")));
        format!("{kubectl} get {class} || {kubectl} get pv -o jsonpath={classes} | grep -Fx -e {}", quoted(name))
    }

    pub(super) fn forget_replicas(self, set: &ObjectRef) -> String {
        let editor = r#"KUBE_EDITOR="sed -i.old '/^  replicas:/d'""#;
        format!("{editor} {} apply edit-last-applied {}", self.kubectl(), names(std::slice::from_ref(set)))
    }

    pub(super) fn patch_claims(self, pods: &Pods, claim: &str, patch: &Value) -> String {
        self.for_each_pod(pods, true, |_| {
            format!("{} patch {} {}", self.kubectl(), claim_i(pods, claim), merge_patch(patch))
        })
    }

    /// A command that needs the number of pods, which it gets as a shell word. An autoscaler's number comes from the cluster.
    fn with_count(self, pods: &Pods, command: impl Fn(&str) -> String) -> String {
        if let Some(count) = pods.count {
            return command(&count.to_string());
        }
        let get_count = self.on_one("get", &pods.set, "-o jsonpath='{.spec.replicas}'");
        format!("n=$({get_count}) && {}", command(r#""$n""#))
    }

    /// Runs a command for each pod, until it fails. `$i` is the ordinal.
    fn for_each_pod(self, pods: &Pods, upwards: bool, command: impl Fn(&str) -> String) -> String {
        let last = pods.count.map_or_else(|| "$((n - 1))".to_owned(), |count| (i64::from(count) - 1).to_string());
        let ordinals = if upwards { format!("0 1 {last}") } else { format!("{last} -1 0") };
        self.with_count(pods, |count| format!("(for i in $(seq {ordinals}); do {} || exit; done)", command(count)))
    }

    /// `pod` are the arguments that name it.
    pub(super) fn replace_pod(self, pod: &str) -> String {
        let (kubectl, flags, timeout) = (self.kubectl(), self.delete_flags(), self.timeout());
        // Right after the deletion there is no such pod, which `kubectl wait` takes for an error.
        let exists = format!("for _ in $(seq 60); do {kubectl} get {pod} >/dev/null 2>&1 && break; sleep 1; done");
        format!("{kubectl} delete {pod} {flags} && {exists} && {kubectl} wait {pod} {READY} {timeout}")
    }

    pub(super) fn replace_pods(self, pods: &Pods, upwards: bool, claim: Option<&str>, except: &[u32]) -> String {
        let kept = except.iter().map(u32::to_string).collect::<Vec<_>>().join(" | ");
        let skip = if kept.is_empty() { kept } else { format!("case $i in {kept}) continue ;; esac; ") };
        let delete_claim =
            claim.map(|claim| format!("{} delete {} {NO_WAIT} && ", self.kubectl(), claim_i(pods, claim)));
        let (delete_claim, replace) = (delete_claim.unwrap_or_default(), self.replace_pod(&object_i(pods, "Pod", "")));
        self.for_each_pod(pods, upwards, |count| {
            let all_ready = self.wait_for_field(&pods.set, ".status.readyReplicas", count, self.timeout());
            format!("{skip}{all_ready} && {delete_claim}{replace}")
        })
    }

    /// A liveness probe needs half a minute to restart a container.
    pub(super) fn stays_up(self, pod: &ObjectRef) -> String {
        let seconds = if self.script.is_some() { "$((TIMEOUT < 600 ? TIMEOUT / 10 : 60))" } else { "60" };
        let restarts = self.on_one("get", pod, "-o jsonpath='{..restartCount}'");
        let is_ready = self.on_one("wait", pod, &format!("{READY} --timeout=5s"));
        // A container that crashes is Ready for a moment after each restart, so the counts are compared last.
        format!(r#"restarts=$({restarts}) && sleep {seconds} && {is_ready} && [ "$({restarts})" = "$restarts" ]"#)
    }
}
