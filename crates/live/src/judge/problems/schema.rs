//! Defaults and triggers that give each node other rows.

use rqchart_core::internal::sql::{Hazard, Volatile, summarize};

use super::{Problem, ProblemKind};

impl Problem {
    pub(crate) fn random_in_schema(hazards: &[Hazard]) -> Option<Self> {
        let next = format!("remove it from the schema, and {}", Volatile::Random.advice());
        Some(Self::warning(ProblemKind::RandomInSchema, summarize(hazards, Volatile::Random)?, next))
    }
}
