//! Refuses a first install whose schema would give each pod other rows.

use rqchart_core::internal::sql::{self, Volatile};

use super::ids::RANDOM_VALUES;
use super::{Obstacle, Request};

pub(super) fn check_install(Request { desired, facts, starts_over, .. }: &Request<'_>) -> Option<Obstacle> {
    let has_data = !starts_over && facts.found.has_database();
    let text = desired.values["initSql"]["text"].as_str().filter(|_| !has_data)?;
    let hazards: Vec<_> = sql::statements(text).flat_map(|statement| sql::hazards(statement.text)).collect();
    let summary = sql::summarize(&hazards, Volatile::Random)?;
    Some(Obstacle::new(RANDOM_VALUES, format!("initSql.text has {summary}. Instead, {}", Volatile::Random.advice())))
}
