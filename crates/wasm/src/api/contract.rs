//! The schemas of all calls, for the page's TypeScript types. They aren't part of the wasm file.

use std::collections::BTreeMap;

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::Value;

use super::changes::{DiffRequest, EditRequest, Edited, LocateRequest, NestRequest};
use super::links::{AttachRequest, Link, Offer, OpenRequest, Opened, ShareRequest};
use super::preview::{Linted, Preview, Trial, TrialRequest};
use super::request::Input;
use super::simulations::{Offered, PlayRequest, Played, ScenariosRequest, ScoreRow, ScorecardRequest};
use super::{about, archives, charts, commands, conversions, install, manifests, plans, sizes};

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

/// Returns every call, and the definitions that the schemas refer to, sorted by name.
pub fn contract() -> (Vec<Call>, Vec<(String, Value)>) {
    let mut types = Types {
        requests: SchemaSettings::draft2020_12().into_generator(),
        answers: SchemaSettings::draft2020_12().for_serialize().into_generator(),
        calls: Vec::new(),
    };
    types.answers.subschema_for::<about::About>(); // not a call, but a file that the build writes
    types.add_value_calls();
    types.add_cluster_calls();
    types.bytes::<archives::PackRequest>("pack", "Packs the chart with these values.");
    types.bytes::<archives::ZipRequest>("zip", "Packs files as a zip archive.");
    // A type of both directions has its form in requests.
    let mut definitions: BTreeMap<_, _> = types.answers.take_definitions(true).into_iter().collect();
    definitions.extend(types.requests.take_definitions(true));
    (types.calls, definitions.into_iter().collect())
}

/// The calls, and generators of their schemas. Fields with a default are optional in requests and present in answers.
struct Types {
    requests: SchemaGenerator,
    answers: SchemaGenerator,
    calls: Vec<Call>,
}

impl Types {
    /// Adds a call that answers with JSON.
    fn json<Request: JsonSchema, Answer: JsonSchema>(&mut self, name: &'static str, about: &'static str) {
        let (request, answer) = (self.requests.subschema_for::<Request>(), self.answers.subschema_for::<Answer>());
        self.calls.push(Call { name, about, request, answer: Some(answer) });
    }

    /// Adds a call that answers with bytes.
    fn bytes<Request: JsonSchema>(&mut self, name: &'static str, about: &'static str) {
        self.calls.push(Call { name, about, request: self.requests.subschema_for::<Request>(), answer: None });
    }

    fn add_value_calls(&mut self) {
        self.json::<charts::LoadRequest, charts::OwnChart>("load", "Loads a chart, so that releases can name it.");
        let about = "Returns the defaults that differ between two versions of a chart.";
        self.json::<charts::DefaultsRequest, Vec<rqchart::internal::chart::ChangedDefault>>("defaults", about);
        self.json::<String, Option<String>>("decode", "Returns the text of a file in base64. Null if it is no text.");
        self.json::<String, Vec<Value>>(
            "parse",
            "Returns the values in a text, as the only entry. Null if it has syntax errors.",
        );
        self.json::<Input, Preview>("preview", "Renders values: findings, manifests, picture.");
        self.json::<sizes::SizesRequest, Vec<sizes::NeededSize>>("sizes", "Returns the sizes that a database needs.");
        self.json::<Input, commands::Commands>("commands", "Returns the commands that install a release.");
        self.json::<EditRequest, Edited>("edit", "Changes one setting in a text, and renders the new text.");
        self.json::<NestRequest, String>("nest", "Moves top-level keys below another one, as they are written.");
        let about = "Returns the line of a setting in a text. Null if it is not there.";
        self.json::<LocateRequest, Option<usize>>("locate", about);
        let about = "Returns the settings that write each line of the manifests. Null if the values are invalid.";
        self.json::<Input, Option<rqchart::internal::diff::origins::Origins>>("origins", about);
        let about = "Compares two texts of values. Null if one of them is invalid.";
        self.json::<DiffRequest, Option<rqchart::internal::diff::Difference>>("diff", about);
        let about = "Returns a link that contains the release and its values, without secrets.";
        self.json::<ShareRequest, rqchart::internal::link::Shared>("share", about);
        self.json::<ShareRequest, Offer>("offer", "Returns a link, and the texts that the user can choose for it.");
        self.json::<TrialRequest, Trial>("trial", "Renders values that the page only tries.");
        let about = "Returns a text without its passwords. Null if it has syntax errors.";
        self.json::<Input, Option<rqchart::internal::Concealed>>("conceal", about);
        self.json::<OpenRequest, Opened>("open", "Reads a link.");
        self.json::<Input, Value>("simulator", "Returns the simulator for a cluster. Null if the values are invalid.");
        self.json::<Input, manifests::Manifests>("manifests", "Returns the manifests as files to download.");
    }

    fn add_cluster_calls(&mut self) {
        self.json::<ScenariosRequest, Vec<Offered>>("scenarios", "Returns the built-in scenarios.");
        self.json::<PlayRequest, Played>("play", "Plays a scenario.");
        let about = "Plays all built-in scenarios, also with two other numbers of replicas.";
        self.json::<ScorecardRequest, Vec<ScoreRow>>("scorecard", about);
        self.json::<Input, Linted>(
            "lint",
            "Returns the findings that `rqchart lint` adds to a preview, and the notes.",
        );
        self.json::<AttachRequest, Link>("attach", "Adds a scenario to a link.");
        self.json::<Link, Option<String>>("attached", "Returns the scenario of a link, or null.");
        self.json::<plans::PlanRequest, plans::Planned>("plan", "Plans the change from old to new manifests.");
        let about = "Returns the running release that the output of `kubectl get` belongs to.";
        self.json::<plans::RunningRequest, plans::Running>("running", about);
        let about = "Finds out what an imported text contains, and converts values of the official chart.";
        self.json::<conversions::ConvertRequest, conversions::Conversion>("convert", about);
        let about = "Returns what to do before and after manifests are applied.";
        self.json::<install::InstallRequest, install::Installation>("installation", about);
        self.json::<super::logins::Logins, super::logins::LoginMistakes>("logins", "Checks a name and its passwords.");
        self.json::<install::SecretsRequest, String>("secrets", "Returns the manifests of Secrets.");
    }
}
