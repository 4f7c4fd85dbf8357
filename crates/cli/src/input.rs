//! Reads from outside of the process: files, standard input, charts, sources of values, and random numbers.

pub(crate) mod boundary;
pub(crate) mod chart;
pub(crate) mod content;
pub(crate) mod files;
pub(crate) mod helmignore;
pub(crate) mod random;
pub(crate) mod sources;
