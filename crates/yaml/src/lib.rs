//! Scans and writes the text of YAML.
//!
//! This is a part of `rqchart`: use that crate. This code handles each byte of the manifests, and debug builds optimize it. Keep it
//! small, and keep its public functions free of type parameters: the caller's crate would compile those, without optimization.

pub mod manifest_parser;
pub mod scanner;
pub mod writer;
