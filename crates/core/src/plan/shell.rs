//! Prints actions for a POSIX shell: as single commands, and as one [`script()`].
//!
//! Each command is one line that works alone. It exits with another code than 0 if it failed, and never ends the shell.

mod kubectl;
mod manifests;
mod quote;
mod rqlite;
mod script;

pub use quote::quoted;
pub use script::script;

pub(super) use manifests::{accepts_settings, helm_can_apply};
pub(super) use rqlite::LOGIN;

use super::action::{Action, Condition};
use super::target::Manifests;

/// Where commands run.
#[derive(Clone, Copy)]
pub(super) enum Shell<'a> {
    /// In any shell, each by itself.
    Alone,
    /// In the script, which has a time limit, a start time, and these manifests as files.
    Script(&'a [&'a Manifests]),
}

impl Shell<'_> {
    /// Returns the commands of an action.
    pub(super) fn commands(self, action: &Action) -> Vec<String> {
        let command = match action {
            Action::Confirm | Action::Stop => return Vec::new(),
            Action::Check { condition } => self.condition(condition, "--timeout=30s"),
            Action::Wait { condition } => self.condition(condition, self.timeout()),
            Action::Apply { manifests, helm: None } => self.with_manifests("apply", manifests),
            Action::Apply { manifests, helm: Some(release) } => self.helm_upgrade(manifests, release),
            Action::Scale { set, replicas } => kubectl::on_one("scale", set, &format!("--replicas={replicas}")),
            Action::SetImage { set, container, image } => {
                kubectl::on_one("set image", set, &quoted(&format!("{container}={image}")))
            }
            Action::Patch { objects, patch } => kubectl::on("patch", objects, &kubectl::merge_patch(patch)),
            Action::PatchClaims { pods, claim, patch } => kubectl::patch_claims(pods, claim, patch),
            Action::ForgetReplicas { set } => kubectl::forget_replicas(set),
            Action::Delete { objects } => kubectl::on("delete", objects, &self.delete_flags()),
            Action::DeleteClaims { claims } => kubectl::on("delete", claims, kubectl::NO_WAIT),
            Action::OrphanPods { set } => {
                kubectl::on_one("delete", set, &format!("--cascade=orphan {}", self.delete_flags()))
            }
            Action::ReplacePod { pod } => self.replace_pod(&kubectl::names(std::slice::from_ref(pod))),
            Action::ReplacePods { pods, upwards, claim } => self.replace_pods(pods, *upwards, claim.as_deref()),
            Action::RemoveMembers { cluster, members } => rqlite::remove_members(cluster, members),
            Action::BackUp { cluster, allows_writes } => return self.back_up(cluster, *allows_writes),
            Action::Load { cluster, backup, is_single_node } => return self.load(cluster, backup, *is_single_node),
        };
        vec![command]
    }

    /// Returns the command that waits for a condition. `timeout` is kubectl's flag for the limit.
    fn condition(self, condition: &Condition, timeout: &str) -> String {
        match condition {
            Condition::Accepted { manifests, dry_run } => self.dry_run(manifests, *dry_run),
            Condition::Exported { release } => manifests::is_exported(release),
            Condition::StorageClass { name } => kubectl::has_storage_class(name),
            Condition::Field { object, path, value } => kubectl::wait_for_field(object, path, &quoted(value), timeout),
            Condition::PodsReady { pods } => kubectl::on("wait", pods, &format!("{} {timeout}", kubectl::READY)),
            Condition::SetReady { pods } => kubectl::wait_for_set(pods, timeout),
            Condition::RolledOut { set } => kubectl::on_one("rollout status", set, timeout),
            Condition::Stable { pod } => self.stays_up(pod),
            Condition::Answers { cluster, service } => rqlite::answers(cluster, service),
            Condition::BackupFits { backup, bytes } => self.backup_fits(backup, *bytes),
            Condition::NoNewerRows { cluster, backup } => self.no_newer_rows(cluster, backup),
        }
    }

    /// kubectl's flag for the time limit of a wait.
    fn timeout(self) -> &'static str {
        match self {
            Self::Alone => "--timeout=10m",
            Self::Script(_) => r#"--timeout="${TIMEOUT}s""#,
        }
    }

    fn delete_flags(self) -> String {
        format!("--ignore-not-found {}", self.timeout())
    }
}
