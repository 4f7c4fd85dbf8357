//! What users need besides the manifests: objects that must exist before, Secrets for them, and commands to connect.

use std::collections::BTreeMap;

use rqchart::Manifest;
use rqchart::internal::connect::{self, Application, Route, Snippet};
use rqchart::internal::parts::{Hook, take_hooks};
use rqchart::internal::requirements::{self, Requirement};
use rqchart::internal::users;
use rqchart_core::settings::{Auth, Password};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::logins::{Logins, read_password};
use super::plans;

/// The manifests of a release.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct InstallRequest {
    manifests: String,
    /// The name of the file with the manifests.
    file: String,
    /// The objects of the release, if it runs already. What they use exists, so it is no requirement.
    #[serde(default)]
    running: String,
    /// The user that an application logs in as.
    #[serde(default)]
    user: String,
}

/// What to do before and after the manifests are applied.
#[derive(Serialize, JsonSchema)]
pub(super) struct Installation {
    /// What must exist before.
    requirements: Vec<Requirement>,
    /// The command that reports missing objects. Null if there are none to check.
    check: Option<String>,
    /// The commands that apply the file and wait until the cluster is ready.
    apply: String,
    /// The commands that only wait.
    wait: String,
    /// How to connect afterwards.
    connect: Vec<Snippet>,
    /// The same for each way of access.
    routes: Vec<Route>,
    /// The commands that try the scheduled backup. Null if there is none.
    #[serde(rename = "backupTest")]
    backup_test: Option<String>,
    /// How an application in the cluster connects. Null if there is no Service for clients.
    application: Option<Application>,
    /// The hooks of an install, in the order in which they run. Those of other events follow.
    hooks: Vec<HookLine>,
}

#[derive(Serialize, JsonSchema)]
struct HookLine {
    event: &'static str,
    /// Such as `Job/migration`.
    object: String,
}

fn hooks(manifests: &[Manifest]) -> Vec<HookLine> {
    const EVENTS: &str =
        "pre-install post-install pre-upgrade post-upgrade pre-rollback post-rollback pre-delete post-delete";
    let hooks = take_hooks(&mut manifests.to_vec());
    let of_event = |event| {
        Hook::of_event(&hooks, event)
            .into_iter()
            .map(move |Hook(it)| HookLine { event, object: format!("{}/{}", it.kind, it.name) })
    };
    EVENTS.split(' ').flat_map(of_event).collect()
}

/// Returns the commands that wait for the pods of the database and of the application.
fn wait_commands(manifests: &[Manifest]) -> String {
    let mut objects = manifests.to_vec();
    // A hook may be deleted already.
    take_hooks(&mut objects);
    let of_kind = |kind| objects.iter().filter(move |it| it.is_kind(kind));
    ["StatefulSet", "Deployment", "DaemonSet"].into_iter().flat_map(of_kind).filter_map(wait_command).collect()
}

fn wait_command(workload: &Manifest) -> Option<String> {
    let (namespace, spec) = (workload.namespace.as_deref().unwrap_or("default"), &workload.object["spec"]);
    let target = format!("--namespace {namespace} {}/{}", workload.kind.to_ascii_lowercase(), workload.name);
    if spec["updateStrategy"]["type"] != "OnDelete" {
        return Some(format!("kubectl rollout status {target}\n"));
    }
    // `rollout status` refuses this strategy.
    let pods = spec["replicas"].as_u64().filter(|pods| *pods > 0)?;
    Some(format!("kubectl wait {target} --for=jsonpath='{{.status.readyReplicas}}'={pods} --timeout=10m\n"))
}

pub(super) fn installation(request: &InstallRequest) -> Result<Installation, String> {
    let manifests = plans::read("the manifests", &request.manifests)?;
    // The plan reports a text that can't be read.
    let running = plans::read("the cluster", &request.running).unwrap_or_default();
    let existing = requirements::find(&running);
    let mut requirements = requirements::find(&manifests);
    requirements.retain(|new| !existing.iter().any(|old| (&old.kind, &old.name) == (&new.kind, &new.name)));
    requirements.retain(|new| !running.iter().any(|old| (&old.kind, &old.name) == (&new.kind, &new.name)));
    let check = requirements::check_command(&manifests, &requirements);
    let wait = wait_commands(&manifests);
    let apply = format!("kubectl apply -f {}\n{wait}", request.file);
    let user = Some(request.user.as_str()).filter(|name| !name.is_empty());
    let (routes, backup_test) = (connect::routes_for(&manifests, user), connect::backup_test(&manifests));
    let (connect, application) =
        (connect::snippets_for(&manifests, user), connect::application(&manifests, &request.user));
    Ok(Installation {
        requirements,
        check,
        apply,
        wait,
        connect,
        routes,
        backup_test,
        application,
        hooks: hooks(&manifests),
    })
}

/// Secrets to write as manifests.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SecretsRequest {
    namespace: String,
    /// The texts of each Secret, by its name and their keys.
    secrets: BTreeMap<String, BTreeMap<String, String>>,
    /// The Secret with users.
    users: Option<UsersRequest>,
}

/// The application's user, an administrator, and the users of the pods.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct UsersRequest {
    /// The name of the Secret.
    secret: String,
    logins: Logins,
    /// Random passwords for the users of the pods.
    others: [String; 3],
    /// The address of the Service for clients, for applications.
    #[serde(default)]
    address: Option<String>,
}

/// Reads the passwords for probes, members and backups.
pub(super) fn pod_passwords([probe, member, backup]: &[String; 3]) -> Result<[Password; 3], &'static str> {
    Ok([read_password(probe)?, read_password(member)?, read_password(backup)?])
}

pub(super) fn secrets(request: &SecretsRequest) -> Result<String, String> {
    let SecretsRequest { namespace, secrets, users } = request;
    let mut all: Vec<_> =
        secrets.iter().map(|(name, texts)| users::opaque_secret(name, Some(namespace), &json!(texts))).collect();
    if let Some(UsersRequest { secret, logins, others, address }) = users {
        let [probe, member, backup] = pod_passwords(others)?;
        let mut auth = Auth::default();
        auth.probe_password = Some(probe);
        auth.member_password = Some(member);
        auth.backup_password = Some(backup);
        auth.users = logins.users()?;
        let mut secret = users::secret(secret, Some(namespace), &auth);
        users::add_client_keys(&mut secret, &auth, address.as_deref());
        all.push(secret);
    }
    Ok(all.iter().map(|secret| format!("---\n{}", rqchart::internal::yaml_document(secret))).collect())
}
