//! Simulations of a cluster.
//!
//! The page passes the cluster as a [`Simulator`], not as values: it plays a scenario again only if the simulator has changed.

use rqchart::internal::input;
use rqchart::values;
use rqchart_core::internal::simulate::{self, Scenario, Score, Simulator, Trace};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::preview::PageFinding;
use super::request::Input;

/// Name of a scenario's text in findings.
pub(super) const FILE: &str = "scenario.yaml";

/// Returns the simulator for the cluster that values describe. Null if the values are invalid.
pub(super) fn simulator(input: &Input) -> Result<Option<Simulator>, String> {
    let rendering = super::preview::render(&input.release, &input.text)?;
    Ok(rendering.topology.as_deref().map(Simulator::of))
}

/// A cluster, as `simulator` returns it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ScenariosRequest {
    #[schemars(with = "Value")]
    simulator: Simulator,
}

/// A built-in scenario.
#[derive(Serialize, JsonSchema)]
pub(super) struct Offered {
    name: String,
    /// Its description, in one sentence.
    about: String,
    /// The scenario, as YAML.
    text: String,
}

fn offered(simulator: &Simulator) -> impl Iterator<Item = Scenario> {
    simulate::builtin(simulator).into_iter().chain(simulate::permanent_faults(simulator))
}

pub(super) fn scenarios(request: &ScenariosRequest) -> Vec<Offered> {
    let describe = |scenario: Scenario| Offered {
        text: rqchart::internal::yaml_document(&json!(scenario)),
        name: scenario.name,
        about: scenario.about,
    };
    offered(&request.simulator).map(describe).collect()
}

/// A scenario to play.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PlayRequest {
    #[schemars(with = "Value")]
    simulator: Simulator,
    /// The scenario, as JSON or YAML.
    text: String,
    seed: u64,
}

/// The result of a scenario.
#[derive(Serialize, JsonSchema)]
pub(super) struct Played {
    /// The mistakes in the scenario.
    findings: Vec<PageFinding>,
    /// The parsed scenario. Null if it has errors.
    scenario: Option<Scenario>,
    /// Null if the scenario has errors.
    trace: Option<Trace>,
    /// Null if the scenario has errors.
    score: Option<Score>,
}

pub(super) fn play(request: &PlayRequest) -> Played {
    let merged = values::file(FILE, request.text.as_bytes());
    let (scenario, found) = input::scenario(&merged, &request.simulator);
    let trace = scenario.as_ref().map(|scenario| request.simulator.play(scenario, request.seed));
    let score =
        scenario.as_ref().zip(trace.as_ref()).map(|(scenario, trace)| Score::of(&request.simulator, scenario, trace));
    Played { findings: found.into_iter().map(PageFinding::from).collect(), scenario, trace, score }
}

/// Values, and the numbers of replicas to compare them with.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ScorecardRequest {
    input: Input,
    replicas: [u32; 2],
    seed: u64,
}

/// The results of a built-in scenario.
#[derive(Serialize, JsonSchema)]
pub(super) struct ScoreRow {
    name: String,
    score: Score,
    /// With the other numbers of replicas. Null if these are invalid, or don't have the scenario.
    others: Vec<Option<Score>>,
}

pub(super) fn scorecard(request: &ScorecardRequest) -> Result<Vec<ScoreRow>, String> {
    let ScorecardRequest { input: Input { release, text }, replicas, seed } = request;
    let scores = |text: &str| -> Result<Vec<(String, Score)>, String> {
        let Some(topology) = super::preview::render(release, text)?.topology else { return Ok(Vec::new()) };
        let simulator = Simulator::of(&topology);
        let play = |scenario: Scenario| {
            (scenario.name.clone(), Score::of(&simulator, &scenario, &simulator.play(&scenario, *seed)))
        };
        Ok(offered(&simulator).map(play).collect())
    };
    let mut others = Vec::new();
    for count in replicas {
        others.push(values::edit(text, "/replicas", Some(&json!(count))).map_or(Ok(Vec::new()), |text| scores(&text))?);
    }
    let row = |(name, score): (String, Score)| {
        let find =
            |scores: &Vec<(String, Score)>| scores.iter().find(|(other, _)| *other == name).map(|(_, score)| *score);
        ScoreRow { others: others.iter().map(find).collect(), name, score }
    };
    Ok(scores(text)?.into_iter().map(row).collect())
}
