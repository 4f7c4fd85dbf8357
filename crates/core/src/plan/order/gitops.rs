//! The steps for a release that Argo CD or Flux manages. They undo changes that aren't in their repository.

use crate::plan::draft::{Draft, Phase};
use crate::plan::model::concern::GitOps;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::shell::quoted;

impl GitOps {
    /// Returns how to pause it, and how to resume it.
    fn commands(&self) -> (String, String) {
        match self {
            Self::ArgoCd(name) => {
                // Marks have NAMESPACE_NAME for an Application outside of Argo CD's own namespace.
                let name = name.as_ref().map_or_else(|| "NAME".to_owned(), |name| quoted(&name.replacen('_', "/", 1)));
                let resume = format!(
                    "argocd app set {name} --sync-policy automated, with --auto-prune and --self-heal if it had them. If its sync \
                     wasn't automated, run argocd app sync {name} instead"
                );
                (format!("note its sync policy, and run argocd app set {name} --sync-policy none"), resume)
            }
            Self::Flux { kind, name, namespace } => {
                let object = format!("{kind} {} -n {}", quoted(name), quoted(namespace));
                (format!("flux suspend {object}"), format!("flux resume {object}"))
            }
        }
    }
}

/// Adds the steps for a controller that the objects show. All other consequences must be known.
pub(super) fn add_steps(draft: &mut Draft<'_>) {
    let Some(tool) = &draft.context.gitops else { return };
    if draft.is_safe() {
        let message =
            format!("{tool} manages the release. It is enough to commit this change, without the other steps");
        draft.add(ConsequenceKind::OtherManager, message);
        return draft.step(Phase::Reminder, format!("Commit the change, or {tool} undoes it"), Vec::new());
    }
    let (pause, resume) = tool.commands();
    draft.add(
        ConsequenceKind::OtherManager,
        format!("{tool} manages the release. Commit this change only after the steps"),
    );
    draft.confirm(pause_phase(draft), &format!("Pause {tool}, or it interferes: {pause}"));
    draft.step(Phase::Reminder, format!("Commit the change, and then resume {tool}: {resume}"), Vec::new());
}

/// Adds such steps for manifests, which don't show who applies them.
pub(super) fn pause_if_unknown(draft: &mut Draft<'_>) {
    if draft.context.is_direct || draft.context.gitops.is_some() {
        return;
    }
    let pause = "If Argo CD or Flux manages the release, pause it, or it interferes: argocd app set NAME --sync-policy none, or \
                 flux suspend kustomization NAME";
    draft.confirm(pause_phase(draft), pause);
    let resume = "If you paused Argo CD or Flux, commit the change, and then resume it: argocd app set NAME --sync-policy automated, \
                  or flux resume kustomization NAME";
    draft.step(Phase::Reminder, resume, Vec::new());
}

/// A backup that is loaded later closes the Services, and the tool would open them.
fn pause_phase(draft: &Draft<'_>) -> Phase {
    if draft.backup.target.is_some() { Phase::Check } else { Phase::Prepare }
}
