//! Prints actions for a POSIX shell: as single commands, and as one [`script()`].
//!
//! Each command is one line that works alone. It exits with another code than 0 if it failed, and never ends the shell.

mod context;
mod kubectl;
mod manifests;
pub(crate) mod planned_sets;
mod quote;
mod rqlite;
pub(crate) mod script;

pub use context::KubeContext;
pub use quote::quoted;
pub use script::{script, script_for};

pub(super) use rqlite::LOGIN;

use super::model::action::{Action, Condition};
use super::model::step::Step;
use super::model::target::Manifests;

impl Step {
    /// Writes the commands again, so that each of them names this cluster.
    #[doc(hidden)]
    pub fn use_context(&mut self, context: &KubeContext) {
        let shell = Shell { context, script: None };
        self.commands = self.actions.iter().flat_map(|action| shell.commands(action)).collect();
    }

    /// Replaces the commands of a backup by `rqchart backup`, for a person who has that program. It finds the user itself.
    #[doc(hidden)]
    pub fn use_rqchart_backup(&mut self, context: &KubeContext) {
        if let [Action::BackUp { cluster, closes_services: false, .. }] = &self.actions[..]
            && cluster.has_scripts
        {
            self.commands = vec![Shell { context, script: None }.back_up_with_rqchart(cluster, "")];
            "Back up the data, and verify the backup".clone_into(&mut self.text);
        }
    }
}

/// Where commands run.
#[derive(Clone, Copy)]
struct Shell<'a> {
    context: &'a KubeContext,
    /// The manifests that the script has as files. It also has a time limit and a start time. `None` for commands that run alone.
    script: Option<&'a [&'a Manifests]>,
}

impl Shell<'_> {
    /// Returns the commands of an action.
    fn commands(self, action: &Action) -> Vec<String> {
        let command = match action {
            Action::Confirm
            | Action::Stop
            | Action::RunHook { .. }
            | Action::CleanUpHooks { .. }
            | Action::StartTemporary { .. } => return Vec::new(),
            Action::Apply { except, .. } if !except.is_empty() => return Vec::new(),
            Action::Check { condition } => self.condition(condition, "--timeout=30s"),
            Action::Wait { condition } => self.condition(condition, self.timeout()),
            Action::Apply { manifests, helm: None, .. } => self.with_manifests("apply", manifests),
            Action::Apply { manifests, helm: Some(release), .. } => self.helm_upgrade(manifests, release),
            Action::Scale { set, replicas } => self.on_one("scale", set, &format!("--replicas={replicas}")),
            Action::SetImage { set, container, image } => {
                self.on_one("set image", set, &quoted(&format!("{container}={image}")))
            }
            Action::Patch { objects, patch } => self.on("patch", objects, &kubectl::merge_patch(patch)),
            Action::PatchClaims { pods, claim, patch } => self.patch_claims(pods, claim, patch),
            Action::ForgetReplicas { set } => self.forget_replicas(set),
            Action::Delete { objects } => self.delete(objects),
            Action::DeleteClaims { claims } => self.on("delete", claims, kubectl::NO_WAIT),
            Action::OrphanPods { set } => {
                self.on_one("delete", set, &format!("--cascade=orphan {}", self.delete_flags()))
            }
            Action::ReplacePod { pod } => self.replace_pod(&kubectl::names(std::slice::from_ref(pod))),
            Action::ReplacePods { pods, upwards, claim, except } => {
                self.replace_pods(pods, *upwards, claim.as_deref(), except)
            }
            Action::RemoveMembers { cluster, members } => self.remove_members(cluster, members),
            Action::BackUp { cluster, closes_services: true, .. } => {
                self.back_up_with_rqchart(cluster, " --for-restore")
            }
            Action::BackUp { cluster, allows_writes, .. } => return self.back_up(cluster, *allows_writes),
            Action::Load { cluster, backup, .. } => self.restore_if_unchanged(cluster, backup, "--yes"),
        };
        vec![command]
    }

    /// Returns the command that waits for a condition. `timeout` is kubectl's flag for the limit.
    fn condition(self, condition: &Condition, timeout: &str) -> String {
        match condition {
            Condition::Accepted { manifests, dry_run } => self.dry_run(manifests, *dry_run),
            Condition::Exported { release } => self.is_exported(release),
            Condition::StorageClass { name } => self.has_storage_class(name),
            Condition::Field { object, path, value } => self.wait_for_field(object, path, &quoted(value), timeout),
            Condition::PodsReady { pods } => self.on("wait", pods, &format!("{} {timeout}", kubectl::READY)),
            Condition::SetReady { pods } => self.wait_for_set(pods, timeout),
            Condition::RolledOut { set } => self.on_one("rollout status", set, timeout),
            Condition::Stable { pod } => self.stays_up(pod),
            Condition::Answers { cluster, service } => self.answers(cluster, service),
            Condition::DataFits { backup, bytes } => self.backup_fits(backup, *bytes),
            Condition::NoNewerRows { cluster, backup } => self.no_newer_rows(cluster, backup),
            Condition::WorkloadsReady { workloads } => self.wait_for_workloads(workloads, timeout),
        }
    }

    fn kubectl(self) -> String {
        format!("kubectl{}", self.context.flags())
    }

    /// kubectl's flag for the time limit of a wait.
    fn timeout(self) -> &'static str {
        if self.script.is_some() { r#"--timeout="${TIMEOUT}s""# } else { "--timeout=10m" }
    }

    fn delete_flags(self) -> String {
        format!("--ignore-not-found {}", self.timeout())
    }
}
