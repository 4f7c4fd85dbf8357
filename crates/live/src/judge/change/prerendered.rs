//! The rules for an application that another tool has rendered. That tool can fail, and it can render other objects each time.

use rqchart::Manifest;
use rqchart::internal::parts::Hook;
use rqchart::internal::plan::has_regenerated_value;

use super::desired::Desired;
use super::facts::Facts;
use super::ids::DROPPED_MANIFESTS;
use crate::error::Obstacle;
use crate::observe::inventory::is_same;
use crate::observe::revision::application::{Event, applied_application};
use crate::observe::revision::{Revision, applied_revisions};

/// The events that can come after a release is installed.
const LATER_EVENTS: [&str; 6] =
    ["pre-upgrade", "post-upgrade", "pre-rollback", "post-rollback", "pre-delete", "post-delete"];

/// Refuses a run without manifests after one with them. A shell doesn't stop a pipe whose first command has failed.
pub(super) fn check_dropped(Facts { history, found, .. }: &Facts, desired: &Desired) -> Option<Obstacle> {
    let has_left = !found.returned.is_empty() && !found.objects.iter().any(Manifest::is_prerendered);
    if has_left || desired.objects.iter().chain(&desired.hooks).any(Manifest::is_prerendered) {
        return None;
    }
    let mut revisions = history.last().into_iter().chain(applied_revisions(history).next_back());
    let Revision { number, .. } = revisions.find(|revision| !revision.prerendered().is_empty())?;
    let mut message = format!(
        "revision {number} has got the application as manifests, and this run has none, so it would delete the application"
    );
    if !desired.intent.is_rollback() {
        message.push_str(
            ". Check that helm template or your other renderer has succeeded, and give its output with -f. To change only the \
             database, use --reuse-application without an empty -f",
        );
    }
    Some(Obstacle::new(DROPPED_MANIFESTS, message))
}

/// Whether no run has an event of a hook. Tests often have random names, and only Helm runs them.
pub(super) fn is_only_test(hook: &Manifest) -> bool {
    !Event::INSTALL.map(Event::name).iter().chain(&LATER_EVENTS).any(|event| Hook(hook).has_event(event))
}

impl Desired {
    /// Returns the same without the differences in hooks that won't run. Otherwise each rendering would be a new version.
    pub(crate) fn without_idle_changes(mut self, history: &[Revision]) -> Self {
        if self.intent.is_rollback() {
            return self;
        }
        let is_idle =
            |hook: &Manifest| hook.is_prerendered() && !LATER_EVENTS.iter().any(|it| Hook(hook).has_event(it));
        self.hooks.retain(|hook| !(hook.is_prerendered() && is_only_test(hook)));
        let stored = applied_application(history).map_or_default(Revision::hooks);
        for hook in self.hooks.iter_mut().filter(|hook| is_idle(hook)) {
            let is_earlier = |old: &&Manifest| is_idle(old) && is_same(old, hook);
            if let Some(old) = stored.iter().filter(is_earlier).find(|old| has_regenerated_value(old, hook)) {
                hook.object.clone_from(&old.object);
            }
        }
        self
    }
}
