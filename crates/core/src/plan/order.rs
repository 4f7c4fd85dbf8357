//! Adds the steps for the method that the rules require, and puts all steps in order.

pub(crate) mod added_restarts;
pub(crate) mod application;
mod apply;
mod backup;
pub(crate) mod dropped_chart;
mod gitops;
pub(crate) mod handover;
pub(crate) mod late_deletions;
mod preflight;

use super::draft::Draft;
use super::judge::stopped;
use super::{Consequence, KubeContext, Step};

pub(super) fn run(mut draft: Draft<'_>) -> (Vec<Consequence>, Vec<Step>) {
    // The rules have seen the release with its pods.
    if stopped::adapt(&mut draft) {
        apply::add_steps(&mut draft);
        gitops::add_steps(&mut draft);
    }
    let (consequences, mut steps) = draft.finish();
    for step in &mut steps {
        step.use_context(KubeContext::CURRENT);
    }
    (consequences, steps)
}
