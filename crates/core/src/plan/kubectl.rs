//! The kubectl commands of the steps.

use super::change::ObjectChange;
use super::shell::quoted;
use super::state::{Set, Strategy};

/// The flag for a namespace, with a space before it.
pub(super) fn namespace_flag(namespace: Option<&str>) -> String {
    namespace.map_or_else(String::new, |namespace| format!(" -n {}", quoted(namespace)))
}

/// A command for a StatefulSet. `arguments` begin with a space, if there are any.
fn for_set(verb: &str, set: &Set, arguments: &str) -> String {
    let flag = namespace_flag(set.namespace.as_deref());
    format!("kubectl {verb}{flag} {}{arguments}", quoted(&format!("statefulset/{}", set.name)))
}

pub(super) fn get(set: &Set) -> String {
    for_set("get", set, "")
}

pub(super) fn scale(set: &Set, replicas: u32) -> String {
    for_set("scale", set, &format!(" --replicas={replicas}"))
}

pub(super) fn patch(set: &Set, patch: &str) -> String {
    for_set("patch", set, &format!(" -p {}", quoted(patch)))
}

/// Changes the lowest ordinal that is updated.
pub(super) fn set_partition(set: &Set, partition: u32) -> String {
    patch(set, &format!(r#"{{"spec":{{"updateStrategy":{{"rollingUpdate":{{"partition":{partition}}}}}}}}}"#))
}

/// Lets Kubernetes update all pods, if a partition prevents that.
pub(super) fn remove_partition(set: &Set) -> Option<String> {
    matches!(set.strategy, Strategy::Rolling { partition } if partition > 0).then(|| set_partition(set, 0))
}

pub(super) fn set_image(set: &Set, image: &str) -> String {
    for_set("set image", set, &format!(" {}", quoted(&format!("{}={image}", set.container))))
}

/// Changes the image of all pods, and waits until they are replaced.
pub(super) fn update_image(set: &Set, image: &str) -> Vec<String> {
    remove_partition(set).into_iter().chain([set_image(set, image), finish_update(set)]).collect()
}

/// Deletes the StatefulSet and keeps its pods.
pub(super) fn orphan_pods(set: &Set) -> String {
    for_set("delete", set, " --cascade=orphan")
}

/// Removes `spec.replicas` from the manifest that was applied last, in an editor.
pub(super) fn edit_last_applied(set: &Set) -> String {
    for_set("apply edit-last-applied", set, "")
}

/// Waits until all pods are stopped.
pub(super) fn wait_until_stopped(set: &Set) -> String {
    for_set("wait --timeout=10m", set, " --for=jsonpath='{.status.replicas}'=0")
}

/// Waits until so many pods are updated.
pub(super) fn wait_until_updated(set: &Set, pods: u32) -> String {
    for_set("wait --timeout=1h", set, &format!(" --for=jsonpath='{{.status.updatedReplicas}}'={pods}"))
}

/// Waits until all pods are Ready, and updated as far as Kubernetes updates them.
pub(super) fn wait_until_ready(set: &Set) -> String {
    match set.strategy {
        Strategy::Rolling { .. } => for_set("rollout status", set, ""),
        // `rollout status` doesn't support this strategy.
        Strategy::OnDelete => wait_for_ready_pods(set),
    }
}

fn wait_for_ready_pods(set: &Set) -> String {
    let pods = set.replicas.map_or_else(|| current_replicas(set), |pods| pods.to_string());
    for_set("wait --timeout=10m", set, &format!(" --for=jsonpath='{{.status.readyReplicas}}'={pods}"))
}

/// Waits until all pods are updated. Replaces them if Kubernetes doesn't.
pub(super) fn finish_update(set: &Set) -> String {
    match set.strategy {
        Strategy::Rolling { .. } => wait_until_ready(set),
        Strategy::OnDelete => replace_pods(set, set.replicas),
    }
}

/// Deletes so many pods, one after the other, and waits after each until all pods are Ready.
pub(super) fn replace_pods(set: &Set, pods: Option<u32>) -> String {
    let command = format!("{} && {}", delete_pod_i(set), wait_for_ready_pods(set));
    for_each_pod(&set.with_replicas(pods), &command)
}

/// Deletes the pods one after the other, the lowest ordinal first, and waits until each is back and Ready.
pub(super) fn replace_pods_upwards(set: &Set, pods: Option<u32>) -> String {
    let pod = quoted(&format!("pod/{}-", set.name));
    let flag = namespace_flag(set.namespace.as_deref());
    // Right after the deletion there is no such pod, which `kubectl wait` takes for an error.
    let wait = format!("until kubectl wait --timeout=10m{flag} {pod}$i --for=condition=Ready; do sleep 1; done");
    format!("for i in $(seq 0 {}); do {}; {wait}; done", last_ordinal(&set.with_replicas(pods)), delete_pod_i(set))
}

/// Runs a command for each pod, the highest ordinal first, until it fails. `$i` is the ordinal.
pub(super) fn for_each_pod(set: &Set, command: &str) -> String {
    format!("for i in $(seq {} -1 0); do {command} || break; done", last_ordinal(set))
}

/// Deletes the pod with the ordinal `$i`.
pub(super) fn delete_pod_i(set: &Set) -> String {
    format!("{}$i", delete_pod(set, &format!("{}-", set.name)))
}

pub(super) fn delete_pod(set: &Set, pod: &str) -> String {
    format!("kubectl delete{} {}", namespace_flag(set.namespace.as_deref()), quoted(&format!("pod/{pod}")))
}

/// The ordinal of the last pod, as a shell expression.
pub(super) fn last_ordinal(set: &Set) -> String {
    let current = || format!("$(({} - 1))", current_replicas(set));
    set.replicas.map_or_else(current, |pods| pods.saturating_sub(1).to_string())
}

/// A shell expression that asks the cluster for the number of pods, which an autoscaler changes.
fn current_replicas(set: &Set) -> String {
    format!("$({})", for_set("get", set, " -o jsonpath='{.spec.replicas}'"))
}

/// Gives a certificate its new issuer, and waits until cert-manager has issued it again.
pub(super) fn reissue(certificate: &ObjectChange) -> Vec<String> {
    let flag = namespace_flag(certificate.namespace.as_deref());
    let (mut issuer, mut wait) = (Vec::new(), Vec::new());
    for field in &certificate.fields {
        let (Some(key), Some(to)) = (field.path.strip_prefix("spec.issuerRef."), &field.to) else { continue };
        issuer.push(format!(r#""{key}":"{to}""#));
        // cert-manager notes the issuer on the Secret.
        let condition =
            format!(r"--for=jsonpath='{{.metadata.annotations.cert-manager\.io/issuer-{key}}}'={}", quoted(to));
        let secret = quoted(&format!("secret/{}", certificate.name));
        wait.push(format!("kubectl wait --timeout=10m{flag} {secret} {condition}"));
    }
    let patch = quoted(&format!(r#"{{"spec":{{"issuerRef":{{{}}}}}}}"#, issuer.join(",")));
    let certificate = quoted(&format!("certificate/{}", certificate.name));
    std::iter::once(format!("kubectl patch{flag} {certificate} --type=merge -p {patch}")).chain(wait).collect()
}

/// Writes a backup to a file, and checks it.
pub(super) fn back_up(set: &Set) -> Vec<String> {
    let file = quoted(&backup_file(set));
    // The leader has no time limit. Other members pass the request on, and stop after 30 seconds.
    let host = if set.is_rqlite() { "$(leader)" } else { own_host(set) };
    let read = if set.authenticates || set.clients.tls {
        format!("echo .backup /dev/fd/3 | {} -t 24h 3>&1 >&2", rqlite_shell(set, host))
    } else {
        format!(r#"wget -Y off -q -O - "http://{host}:4001/db/backup""#)
    };
    vec![format!("{} > {file}", run_script(set, "", &read)), format!("sqlite3 {file} 'pragma integrity_check'")]
}

/// Loads the backup of `old` into the cluster of `new`.
pub(super) fn restore(old: &Set, new: &Set) -> String {
    load(".restore", old, new)
}

/// Loads the backup of `old` into `new`, which must have one pod alone.
pub(super) fn boot(old: &Set, new: &Set) -> String {
    load(".boot", old, new)
}

fn load(command: &str, old: &Set, new: &Set) -> String {
    let shell = rqlite_shell(new, own_host(new));
    let line = format!("cat >/tmp/copy && echo {command} /tmp/copy | {shell} -t 24h; rm /tmp/copy");
    format!("{} < {}", run_script(new, " -i", &line), quoted(&backup_file(old)))
}

/// Runs a command that can use the functions of the chart's scripts, if the pod has them.
fn run_script(set: &Set, flag: &str, command: &str) -> String {
    if set.is_rqlite() {
        // env.sh finds the other scripts by the name of the running one.
        let line = quoted(&format!(". /etc/rqlite/env.sh; {command}"));
        exec(set, flag, &format!("sh -c {line} /etc/rqlite/x"))
    } else {
        exec(set, flag, &format!("sh -c {}", quoted(command)))
    }
}

/// The host at which a command of [`run_script`] reaches the rqlited of its own pod.
fn own_host(set: &Set) -> &'static str {
    if set.is_rqlite() { "$here" } else { "127.0.0.1" }
}

fn backup_file(set: &Set) -> String {
    format!("{}.sqlite", set.name)
}

/// Removes a pod from the members of the cluster.
pub(super) fn remove_member(set: &Set, pod: &str) -> String {
    run_in_rqlite_shell(set, &format!(".remove {pod}"))
}

pub(super) fn show_members(set: &Set) -> String {
    run_in_rqlite_shell(set, ".nodes")
}

fn run_in_rqlite_shell(set: &Set, line: &str) -> String {
    run_script(set, "", &format!("echo {} | {}", quoted(line), rqlite_shell(set, own_host(set))))
}

/// Runs a command in the first pod. `flag` begins with a space, if there is one.
fn exec(set: &Set, flag: &str, command: &str) -> String {
    let namespace = namespace_flag(set.namespace.as_deref());
    format!("kubectl exec{flag}{namespace} {} -c {} -- {command}", quoted(&set.pod(0)), quoted(&set.container))
}

/// The command that starts the rqlite shell in a pod. The name and password of a user must be filled in.
///
/// Pods can have a proxy for backups, which must not get this request. `wget` has an option for the same.
fn rqlite_shell(set: &Set, host: &str) -> String {
    let mut line = format!(r#"NO_PROXY=* rqlite -H "{host}""#);
    if set.clients.tls && !set.is_rqlite() {
        line.push_str(" -s https -i"); // the CA's place is unknown, and the pod talks to itself
    } else if set.clients.tls {
        let folder = "/etc/rqlite-tls/client";
        line.push_str(&format!(" -s https -c {folder}/ca.crt -d {folder}/tls.crt -k {folder}/tls.key"));
    }
    if set.authenticates {
        line.push_str(" -u NAME:PASSWORD");
    }
    line
}
