//! Whether a release has pods before and after a change, and how many it returns with.

use std::collections::BTreeMap;

use super::state::{Set, SetRole, State};

/// The two states with the numbers of pods that their StatefulSets really ask for.
#[derive(Clone, Copy)]
pub(crate) struct Actual<'a> {
    pub(crate) old: &'a State,
    pub(crate) new: &'a State,
}

impl Actual<'_> {
    /// Whether the voters have pods before the change. A release that is new counts as running.
    pub(crate) fn runs_before(self) -> bool {
        !is_stopped(self.old)
    }

    /// Whether the voters have pods after the change. A release that is removed counts as running.
    pub(crate) fn runs_after(self) -> bool {
        !is_stopped(self.new)
    }

    /// Whether the voters have no pods before the change, or after it.
    pub(crate) fn is_ever_stopped(self) -> bool {
        !(self.runs_before() && self.runs_after())
    }

    /// Whether the data was stored in pods that are gone.
    pub(crate) fn has_lost_data(self) -> bool {
        !self.runs_before() && self.old.source().is_some_and(|voters| voters.is_rqlite() && !voters.has_claims())
    }

    /// Returns the old and the new state as if their pods ran. The maps have the numbers that StatefulSets return with.
    pub(crate) fn as_running(self, old: &BTreeMap<String, u32>, new: &BTreeMap<String, u32>) -> (State, State) {
        let mut new = with_pods(self.new, new, self.old);
        // Without disks, no member is left that the new pods must agree with.
        let old = with_pods(self.old, if self.has_lost_data() { const { &BTreeMap::new() } } else { old }, &new);
        // An autoscaler goes on from the readers that return.
        for set in new.sets.iter_mut().filter(|set| set.role == SetRole::Readers && !self.runs_before()) {
            set.replicas = set.replicas.or_else(|| old.find(set)?.replicas);
        }
        (old, new)
    }
}

fn is_stopped(state: &State) -> bool {
    state.source().is_some_and(|voters| voters.replicas == Some(0))
}

/// Gives the StatefulSets of a stopped release their pods back. If their number is unknown, it is that of the other state.
fn with_pods(state: &State, known: &BTreeMap<String, u32>, other: &State) -> State {
    let with_pods = |set: &Set| {
        if !(is_stopped(state) && set.is_rqlite() && set.replicas == Some(0)) {
            return set.clone();
        }
        let replicas = known.get(&set.name).copied().or_else(|| other.find(set)?.replicas);
        set.with_replicas(Some(replicas.unwrap_or(1).max(1)))
    };
    State { sets: state.sets.iter().map(with_pods).collect() }
}
