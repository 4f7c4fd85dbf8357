//! Helps to render: within limits, on all processors, and with or without hooks.

pub(crate) mod hooks;
pub(crate) mod notes;
pub(crate) mod parallel;
pub(crate) mod watchdog;
