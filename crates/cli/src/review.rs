//! Compares all releases of a git commit with those of the work tree, for `rqchart review`.
//!
//! The stages: `commit` checks out the old files, `inputs` finds each side's chart and shared values, `releases` lists each side's
//! releases, `pairs` matches them, `change` renders and plans each pair, and `comment` writes the result.

pub(crate) mod change;
pub(crate) mod comment;
pub(crate) mod commit;
mod git;
pub(crate) mod inputs;
mod old_charts;
pub(crate) mod pairs;
mod patterns;
pub(crate) mod releases;
