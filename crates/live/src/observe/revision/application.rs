//! The state of a release's application. Each revision begins with that of the one before it, and only these methods change it.
//!
//! ```text
//! begin ── first hooks ── switch ── wait, last hooks ── end
//!                            └───── revert
//! ```
//!
//! A run can stop anywhere. The next one reads from [`Applied`] which version runs, and which of its hooks are due.

use std::collections::BTreeSet;
use std::path::PathBuf;

use rqchart::Manifest;
use rqchart::internal::parts::{Hook, Parts};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::topology;
use rqchart_core::plan::{Action, ObjectRef};
use serde_json::Value;

use super::Revision;
use super::versions::Versions;

/// What a revision knows about the application.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct ApplicationRecord {
    pub(crate) applied: Applied,
    /// The version of this run, until it is applied.
    pub(crate) next: Option<Applied>,
    /// The hooks of this run, in their order.
    pub(crate) hooks: Vec<HookRecord>,
    /// Whether the user has asked for the hooks of an upgrade.
    pub(crate) forces_hooks: bool,
    /// Whether the run changes no object of the database.
    pub(crate) leaves_database: bool,
    /// The checksum of the version that was given up because a person has interrupted the wait for it.
    pub(crate) interrupted: Option<String>,
    /// An interrupted revision with the same application. This run repeats none of the Jobs that succeed in it.
    pub(crate) continues: Option<u32>,
    /// The backup from before the hooks of the first of the failed runs that precede this one.
    pub(crate) earlier_backup: Option<PathBuf>,
    pub(crate) versions: Versions,
    /// The volumes of the application that are larger than its templates say.
    pub(crate) kept_sizes: Vec<KeptSize>,
    /// See [`main_chart`](super::application_chart::main_chart).
    pub(crate) main_chart: Option<String>,
}

/// A volume that stays larger than an earlier manifest says.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct KeptSize {
    /// A PVC, a PersistentVolume or a StatefulSet.
    pub(crate) object: ObjectRef,
    pub(crate) earlier: Value,
    pub(crate) present: Value,
}

/// A version of the application.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Applied {
    /// The revision with its manifests. `None` before the install, and if another tool has applied it.
    pub(crate) revision: Option<u32>,
    /// See [`checksum`]. A pause keeps the one from before it, because templates may scale the application for it.
    pub(crate) checksum: String,
    /// The events whose hooks it still needs.
    pub(crate) due: BTreeSet<Event>,
}

/// An event of Helm's hooks in `apply` or `rollback`. They are in the order in which a run can have them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Event {
    PreInstall,
    PreUpgrade,
    PreRollback,
    PostInstall,
    PostUpgrade,
    PostRollback,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct HookRecord {
    pub(crate) event: Event,
    pub(crate) hook: ObjectRef,
    pub(crate) state: HookState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum HookState {
    /// The run hasn't reached it.
    Due,
    /// Its object may exist.
    Starting,
    /// Its Job or pod was created, and has no result yet. If that is missing later, somebody has deleted it.
    Started,
    Succeeded,
    Failed,
    /// It was deleted without a result.
    Removed,
    Skipped,
}

impl HookState {
    /// Whether it may run, or may still start.
    pub(crate) fn is_open(self) -> bool {
        matches!(self, Self::Starting | Self::Started)
    }
}

impl Event {
    pub(crate) const INSTALL: [Self; 2] = [Self::PreInstall, Self::PostInstall];
    pub(crate) const UPGRADE: [Self; 2] = [Self::PreUpgrade, Self::PostUpgrade];
    pub(crate) const ROLLBACK: [Self; 2] = [Self::PreRollback, Self::PostRollback];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::PreInstall => "pre-install",
            Self::PreUpgrade => "pre-upgrade",
            Self::PreRollback => "pre-rollback",
            Self::PostInstall => "post-install",
            Self::PostUpgrade => "post-upgrade",
            Self::PostRollback => "post-rollback",
        }
    }

    pub(crate) fn parse(name: &str) -> Option<Self> {
        [Self::INSTALL, Self::UPGRADE, Self::ROLLBACK].into_iter().flatten().find(|event| event.name() == name)
    }

    pub(crate) fn is_before_application(self) -> bool {
        self < Self::PostInstall
    }

    /// Returns the event that is due after `--no-hooks` has skipped this one. As in Helm, an install or a rollback is over then.
    pub(crate) fn after_skipping(self) -> Option<Self> {
        match self {
            Self::PreInstall | Self::PreUpgrade => Some(Self::PreUpgrade),
            Self::PostInstall | Self::PostUpgrade => Some(Self::PostUpgrade),
            Self::PreRollback | Self::PostRollback => None,
        }
    }
}

impl Applied {
    /// Returns a version that no revision describes. It differs from each rendered one, and no hook is due for it.
    pub(crate) fn unknown() -> Self {
        Self::default()
    }

    pub(crate) fn before_install() -> Self {
        Self { due: Event::INSTALL.into(), ..Self::default() }
    }

    /// Whether the next run would have the same hooks after either.
    pub(crate) fn has_same_hooks(&self, other: &Self) -> bool {
        self.checksum == other.checksum && self.due == other.due
    }

    pub(crate) fn needs_install(&self) -> bool {
        self.due.contains(&Event::PreInstall)
    }
}

impl HookRecord {
    fn runs(&self) -> bool {
        matches!(self.hook.known_kind(), "Job" | "Pod")
    }

    /// Returns its manifest. Hooks of different events can have the same name.
    pub(crate) fn find<'a>(&self, hooks: &'a [Manifest]) -> Option<&'a Manifest> {
        hooks.iter().find(|hook| hook.is_named_by(&self.hook) && Hook(hook).has_event(self.event.name()))
    }

    /// Returns the record for an action that runs a hook.
    pub(crate) fn new(action: &Action) -> Option<Self> {
        let Action::RunHook { event, hook, .. } = action else { return None };
        Some(Self { event: Event::parse(event)?, hook: hook.clone(), state: HookState::Due })
    }
}

impl ApplicationRecord {
    /// Begins a run with some hooks. They are due until they have succeeded.
    pub(crate) fn begin(mut applied: Applied, mut next: Applied, hooks: Vec<HookRecord>) -> Self {
        let events = hooks.iter().map(|hook| hook.event);
        if applied.checksum == next.checksum {
            applied.due.extend(events.clone().filter(|event| Event::UPGRADE.contains(event)));
        }
        next.due.extend(events);
        Self { applied, next: Some(next), hooks, ..Self::default() }
    }

    /// Records what has become of the hook with an index.
    pub(crate) fn set_hook(&mut self, index: usize, state: HookState) {
        self.hooks[index].state = state;
        let event = self.hooks[index].event;
        let states: Vec<_> = self.hooks.iter().filter(|hook| hook.event == event).map(|hook| hook.state).collect();
        if states.iter().all(|state| matches!(state, HookState::Succeeded | HookState::Skipped)) {
            let due = &mut self.next.as_mut().unwrap_or(&mut self.applied).due;
            due.remove(&event);
            if states.contains(&HookState::Skipped) {
                due.extend(event.after_skipping());
            }
        }
    }

    /// Makes the version of this run the applied one. That happens before its first manifest is sent.
    pub(crate) fn switch(&mut self) {
        if let Some(next) = self.next.take() {
            if next.checksum != self.applied.checksum {
                self.versions.take_up(&next.checksum);
            }
            self.applied = next;
        }
    }

    /// Gives the version of this run up for an earlier one.
    pub(crate) fn revert(&mut self, earlier: Applied) {
        if earlier.checksum != self.applied.checksum {
            self.versions.give_up(&self.applied.checksum);
        }
        self.applied = earlier;
        self.next = None;
    }

    /// Records the result of a wait for all workloads.
    pub(crate) fn note_readiness(&mut self, is_ready: bool) {
        self.versions.note_readiness(&self.applied.checksum, is_ready);
    }

    /// Notes that the version of this run hasn't failed, although it will be reverted.
    pub(crate) fn interrupt(&mut self) {
        self.interrupted = Some(self.wanted_checksum().to_owned());
    }

    /// Returns the checksum of the version of this run, unless it was reverted.
    pub(crate) fn wanted_checksum(&self) -> &str {
        &self.next.as_ref().unwrap_or(&self.applied).checksum
    }

    /// Whether the run has yet to bring another version, or the hooks that the user has asked for.
    pub(crate) fn is_upgrade(&self) -> bool {
        self.forces_hooks || self.wanted_checksum() != self.applied.checksum
    }

    pub(crate) fn position(&self, event: &str, hook: &ObjectRef) -> Option<usize> {
        self.hooks.iter().position(|it| it.event.name() == event && it.hook == *hook)
    }

    /// Returns the index of the hook that may run, or may still start.
    pub(crate) fn open_hook(&self) -> Option<usize> {
        self.hooks.iter().position(|hook| hook.state.is_open())
    }

    /// Whether the run has yet to start a Job or a pod.
    pub(crate) fn has_due_jobs(&self) -> bool {
        self.hooks.iter().any(|it| it.state == HookState::Due && it.runs())
    }

    /// Whether a hook of this run may have changed the data.
    pub(crate) fn has_run_hooks(&self) -> bool {
        let mut reached = self.hooks.iter().filter(|it| !matches!(it.state, HookState::Due | HookState::Skipped));
        reached.any(HookRecord::runs)
    }
}

/// Returns the checksum of an application with its hooks. The order of objects and of their keys doesn't count.
pub(crate) fn checksum(objects: &[Manifest], hooks: &[Manifest]) -> String {
    let text = |manifest: &Manifest| {
        let mut object = manifest.object.clone();
        object.sort_all_objects();
        object.to_string()
    };
    let mut texts: Vec<_> = Parts::read(objects).application.into_iter().chain(hooks).map(text).collect();
    texts.sort();
    topology::checksum(texts.iter().map(String::as_str))
}

/// Returns the revision whose application is applied.
pub(crate) fn applied_application(history: &[Revision]) -> Option<&Revision> {
    let number = history.last()?.application.applied.revision?;
    history.iter().find(|revision| revision.number == number)
}
