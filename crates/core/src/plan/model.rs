//! The types that a plan is made from, and those that it consists of.

pub(super) mod action;
pub(super) mod actual;
pub(super) mod change;
pub(super) mod chart_change;
pub(super) mod concern;
pub(super) mod consequence;
pub(crate) mod field;
pub(crate) mod identity;
pub(crate) mod role;
mod sets;
pub(super) mod source;
pub(super) mod state;
pub(super) mod step;
pub(super) mod target;
