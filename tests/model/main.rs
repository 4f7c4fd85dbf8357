//! Tests the public items of `rqchart-core`: `cargo test --workspace --test model [FILTER]`.

mod from_schema;
mod rules;
mod schema_and_serde;
mod simulate;
mod simulate_properties;
mod topology;
