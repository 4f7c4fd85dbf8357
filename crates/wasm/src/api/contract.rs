//! The schemas of all calls, for the page's TypeScript types. They aren't part of the wasm file.

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::Value;

use super::request::Input;
use super::{about, archives, changes, commands, conversions, install, links, manifests, plans, preview, simulations};

/// A function that the page can call.
pub struct Call {
    /// Its name.
    pub name: &'static str,
    /// What it does.
    pub about: &'static str,
    /// The type of its request.
    pub request: Schema,
    /// The type of its answer. `None` for bytes.
    pub answer: Option<Schema>,
}

/// Returns every call, and the definitions that the schemas refer to.
pub fn contract() -> (Vec<Call>, Vec<(String, Value)>) {
    let mut types = Types {
        requests: SchemaSettings::draft2020_12().into_generator(),
        answers: SchemaSettings::draft2020_12().for_serialize().into_generator(),
    };
    Types::answer::<about::About>(&mut types); // not a call, but a file that the build writes
    let mut calls = vec![
        types.call(
            "preview",
            "Renders values: findings, manifests, picture.",
            Types::request::<Input>,
            Some(Types::answer::<preview::Preview>),
        ),
        types.call(
            "commands",
            "Returns the commands that install a release.",
            Types::request::<Input>,
            Some(Types::answer::<commands::Commands>),
        ),
        types.call(
            "edit",
            "Changes one setting in a text, and renders the new text.",
            Types::request::<changes::EditRequest>,
            Some(Types::answer::<changes::Edited>),
        ),
        types.call(
            "locate",
            "Returns the line of a setting in a text. Null if it is not there.",
            Types::request::<changes::LocateRequest>,
            Some(Types::answer::<Option<usize>>),
        ),
        types.call(
            "origins",
            "Returns the settings that write each line of the manifests. Null if the values are invalid.",
            Types::request::<Input>,
            Some(Types::answer::<Option<rqchart::origins::Origins>>),
        ),
        types.call(
            "diff",
            "Compares two texts of values. Null if one of them is invalid.",
            Types::request::<changes::DiffRequest>,
            Some(Types::answer::<Option<rqchart::diff::Difference>>),
        ),
        types.call(
            "share",
            "Returns a link that contains the release and its values, without secrets.",
            Types::request::<links::ShareRequest>,
            Some(Types::answer::<rqchart::link::Shared>),
        ),
        types.call("open", "Reads a link.", Types::request::<links::OpenRequest>, Some(Types::answer::<links::Opened>)),
        types.call(
            "simulator",
            "Returns the simulator for a cluster. Null if the values are invalid.",
            Types::request::<Input>,
            Some(Types::answer::<Value>),
        ),
        types.call(
            "manifests",
            "Returns the manifests as files to download.",
            Types::request::<Input>,
            Some(Types::answer::<manifests::Manifests>),
        ),
    ];
    calls.extend(cluster_calls(&mut types));
    calls.extend(archive_calls(&mut types));
    (calls, types.definitions())
}

fn cluster_calls(types: &mut Types) -> Vec<Call> {
    vec![
        types.call(
            "scenarios",
            "Returns the built-in scenarios.",
            Types::request::<simulations::Cluster>,
            Some(Types::answer::<Vec<simulations::Offered>>),
        ),
        types.call(
            "play",
            "Plays a scenario.",
            Types::request::<simulations::PlayRequest>,
            Some(Types::answer::<simulations::Played>),
        ),
        types.call(
            "scorecard",
            "Plays all built-in scenarios, also with two other numbers of replicas.",
            Types::request::<simulations::ScorecardRequest>,
            Some(Types::answer::<Vec<simulations::ScoreRow>>),
        ),
        types.call(
            "faults",
            "Returns a finding for each single fault that harms the cluster.",
            Types::request::<simulations::FaultsRequest>,
            Some(Types::answer::<Vec<preview::Finding>>),
        ),
        types.call(
            "attach",
            "Adds a scenario to a link.",
            Types::request::<links::AttachRequest>,
            Some(Types::answer::<links::Link>),
        ),
        types.call(
            "attached",
            "Returns the scenario of a link, or null.",
            Types::request::<links::Link>,
            Some(Types::answer::<Option<String>>),
        ),
        types.call(
            "plan",
            "Plans the change from old to new manifests.",
            Types::request::<plans::PlanRequest>,
            Some(Types::answer::<plans::Planned>),
        ),
        types.call(
            "running",
            "Returns the running release that the output of `kubectl get` belongs to.",
            Types::request::<plans::RunningRequest>,
            Some(Types::answer::<plans::Running>),
        ),
        types.call(
            "convert",
            "Finds out what an imported text contains, and converts values of the official chart.",
            Types::request::<conversions::ConvertRequest>,
            Some(Types::answer::<conversions::Conversion>),
        ),
        types.call(
            "installation",
            "Returns what to do before and after manifests are applied.",
            Types::request::<install::InstallRequest>,
            Some(Types::answer::<install::Installation>),
        ),
        types.call(
            "secrets",
            "Returns the manifests of Secrets.",
            Types::request::<install::SecretsRequest>,
            Some(Types::answer::<String>),
        ),
    ]
}

fn archive_calls(types: &mut Types) -> Vec<Call> {
    vec![
        types.call("pack", "Packs the chart with these values.", Types::request::<archives::PackRequest>, None),
        types.call("zip", "Packs files as a zip archive.", Types::request::<archives::ZipRequest>, None),
    ]
}

/// Generators of schemas. Fields with a default are optional in requests and present in answers.
struct Types {
    requests: SchemaGenerator,
    answers: SchemaGenerator,
}

type SubSchema = fn(&mut Types) -> Schema;

impl Types {
    fn call(&mut self, name: &'static str, about: &'static str, request: SubSchema, answer: Option<SubSchema>) -> Call {
        Call { name, about, request: request(self), answer: answer.map(|answer| answer(self)) }
    }

    fn request<T: JsonSchema>(&mut self) -> Schema {
        self.requests.subschema_for::<T>()
    }

    fn answer<T: JsonSchema>(&mut self) -> Schema {
        self.answers.subschema_for::<T>()
    }

    /// Returns the definitions, sorted by name. A type of both directions has its form in requests.
    fn definitions(mut self) -> Vec<(String, Value)> {
        let mut all = self.answers.take_definitions(true);
        all.extend(self.requests.take_definitions(true));
        let mut all: Vec<_> = all.into_iter().collect();
        all.sort_by(|a, b| a.0.cmp(&b.0));
        all
    }
}
