//! Decisions, as pure functions of an observation. They send no request, so their tests need no cluster.

pub(crate) mod certificates;
pub(crate) mod change;
pub(crate) mod comparison;
pub(crate) mod damage;
pub(crate) mod diagnosis;
mod helm_record;
pub(crate) mod outage;
pub(crate) mod placement;
pub(crate) mod problems;
pub(crate) mod quorum;
pub(crate) mod recovery;
pub(crate) mod room;
pub(crate) mod shared_upload;
pub(crate) mod spare;
pub(crate) mod status;
pub(crate) mod workloads;
