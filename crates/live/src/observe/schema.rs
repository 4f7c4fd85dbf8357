//! Reads the definitions of a database's tables, indexes, views and triggers.

use std::time::Duration;

use rqchart::internal::views::items;
use rqchart_core::internal::sql::{self, Hazard, Volatile};
use serde_json::Value;
use tokio::time::timeout;

use crate::observe::gather::LiveObservation;

pub(crate) const DEFINITIONS: &str = "SELECT sql FROM sqlite_master WHERE sql NOT NULL ORDER BY rowid";

/// Converts the rows of [`DEFINITIONS`].
pub(crate) fn definitions(rows: &Value) -> Vec<String> {
    items(rows).filter_map(|row| row[0].as_str().map(str::to_owned)).collect()
}

/// Returns the hazards in the leader's schema. Empty if it can't be read, as without the permission `query`.
pub(crate) async fn hazards(current: &LiveObservation) -> Vec<Hazard> {
    let rows = timeout(
        Duration::from_secs(5),
        Box::pin(async { current.leader()?.0.connect().await?.query(DEFINITIONS).await }),
    )
    .await;
    definitions(&rows.ok().and_then(Result::ok).unwrap_or_default()).iter().flat_map(|it| sql::hazards(it)).collect()
}

/// Returns one warning for chance, and one for the time.
pub(crate) fn warnings(hazards: &[Hazard]) -> Vec<String> {
    let warning = |source| Some(format!("{}. Instead, {}", sql::summarize(hazards, source)?, source.advice()));
    [Volatile::Random, Volatile::Time].into_iter().filter_map(warning).collect()
}
