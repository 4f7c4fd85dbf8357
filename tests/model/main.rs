//! Tests the public items of `rqchart-core`: `cargo test --workspace --test model [FILTER]`.
//!
//! They are in this package because Cargo optimizes a package's tests like its library, and that takes minutes for `rqchart-core`.

mod from_schema;
mod frozen;
mod rules;
mod schema_and_serde;
mod simulate;
mod simulate_properties;
mod topology;
