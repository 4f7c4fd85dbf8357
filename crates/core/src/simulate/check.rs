//! Reads scenarios from JSON and checks them against a cluster.

use serde_json::{Map, Value};

use super::pods::Pods;
use super::scenario::{Action, Ends, PARTS, Scenario, ScenarioStep};
use super::settings::Settings;
use super::simulator::Simulator;
use crate::diagnostic::{Code, Finding, Report, closest, pointer};
use crate::settings::Duration;

/// The maximum number of steps in a scenario.
pub const MAX_STEPS: usize = 1000;
/// The longest time in a scenario, in milliseconds: a week.
const MAX_TIME: u64 = 7 * 24 * 3_600_000;
const KEYS: [&str; 7] = ["name", "about", "fromNothing", "steps", "ends", "longestOutage", "keepsQuorum"];
const STEP_KEYS: [&str; 5] = ["at", "what", "which", "for", "replicas"];

/// Reads a scenario and checks it against a cluster.
///
/// # Errors
///
/// Returns all mistakes at once, each with the JSON pointer of its place.
///
/// # Example
///
/// ```
/// # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
/// # use rqchart_core::{topology::Topology, settings::Values};
/// # use rqchart_core::internal::simulate::{self, Simulator};
/// # use serde_json::json;
/// # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
/// # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
/// # let topology = Topology::from_values(Values::default(), &release);
/// let scenario = json!({ "name": "mine", "steps": [{ "at": "-5s", "what": "kill", "which": "leader" }] });
/// let findings = simulate::read(&scenario, &Simulator::of(&topology)).unwrap_err();
/// assert_eq!(findings[0].path, "/steps/0/at");
/// assert_eq!(findings[0].message, "a time can't be negative");
/// ```
pub fn read(json: &Value, simulator: &Simulator) -> Result<Scenario, Vec<Finding>> {
    let mut reader = Reader(Vec::new());
    let scenario = reader.scenario(json);
    let Reader(mut findings) = reader;
    let Some((scenario, steps)) = scenario else { return Err(findings) };
    findings.extend(check_steps(scenario.from_nothing, &steps, &simulator.settings));
    let steps: Option<Vec<_>> = steps.into_iter().collect();
    match steps {
        Some(steps) if findings.is_empty() => Ok(Scenario { steps, ..scenario }),
        _ => Err(findings),
    }
}

/// Reads JSON and collects what is wrong with it.
struct Reader(Vec<Finding>);

impl Reader {
    /// Reads everything but the steps, and each step; `None` stands for a step with a mistake.
    fn scenario(&mut self, json: &Value) -> Option<(Scenario, Vec<Option<ScenarioStep>>)> {
        let object = self.object(json, "", &KEYS)?;
        let ends = self.choice(object.get("ends"), "/ends", &["serving", "waiting", "either"]);
        let scenario = Scenario {
            name: self.text(object.get("name"), "/name").unwrap_or_default(),
            about: self.text(object.get("about"), "/about").unwrap_or_default(),
            from_nothing: self.boolean(object.get("fromNothing"), "/fromNothing"),
            keeps_quorum: self.boolean(object.get("keepsQuorum"), "/keepsQuorum"),
            ends: ends.map_or(Ends::Serving, |index| [Ends::Serving, Ends::Waiting, Ends::Either][index]),
            longest_outage: object.get("longestOutage").and_then(|time| self.time(time, "/longestOutage")),
            steps: Vec::new(),
        };
        for (path, text) in [("/name", &scenario.name), ("/about", &scenario.about)] {
            // A terminal would execute them.
            if text.contains(char::is_control) {
                let message = "control characters aren't allowed";
                self.0.error(Code::InvalidValue, path, message).hint("write it on one line");
            }
        }
        if scenario.name.is_empty() && object.get("name").is_none_or(Value::is_string) {
            self.0.error(Code::MissingKey, "/name", "a scenario needs a name");
        }
        let steps = self.steps(object.get("steps"))?;
        Some((scenario, steps))
    }

    fn steps(&mut self, json: Option<&Value>) -> Option<Vec<Option<ScenarioStep>>> {
        match json {
            Some(Value::Array(steps)) if steps.len() <= MAX_STEPS => {
                let steps = steps.iter().enumerate();
                return Some(steps.map(|(index, step)| self.step(step, &format!("/steps/{index}"))).collect());
            }
            Some(Value::Array(steps)) => {
                let message = format!("{} steps are too many (limit: {MAX_STEPS})", steps.len());
                self.0.error(Code::OutOfRange, "/steps", message);
            }
            Some(_) => _ = self.0.error(Code::WrongType, "/steps", "expected a list of steps"),
            None => {
                let hint = "write it like `- { at: 0s, what: kill, which: leader }`";
                self.0.error(Code::MissingKey, "/steps", "a scenario needs steps").hint(hint);
            }
        }
        None
    }

    fn step(&mut self, json: &Value, path: &str) -> Option<ScenarioStep> {
        let object = self.object(json, path, &STEP_KEYS)?;
        let at = |key: &str| format!("{path}/{key}");
        let names: Vec<_> = Action::ALL.iter().map(|action| action.name()).collect();
        let (time, action) = (object.get("at"), object.get("what"));
        if time.is_none() {
            let hint = "set `at` to the time since the beginning, such as 90s";
            self.0.error(Code::MissingKey, at("at"), "a step needs a time").hint(hint);
        }
        if action.is_none() {
            let hint = format!("set `what` to one of {}", names.join(", "));
            self.0.error(Code::MissingKey, at("what"), "a step needs an action").hint(hint);
        }
        let time = time.and_then(|time| self.time(time, &at("at")));
        let action = self.choice(action, &at("what"), &names).map(|index| Action::ALL[index]);
        let which = match object.get("which") {
            None | Some(Value::Null) => Some(Vec::new()),
            Some(Value::String(name)) => Some(vec![name.clone()]),
            Some(Value::Array(names)) => names.iter().map(|name| name.as_str().map(str::to_owned)).collect(),
            Some(_) => None,
        };
        if which.is_none() {
            self.0.error(Code::WrongType, at("which"), "expected the name of a pod, or a list of names");
        }
        let duration = object.get("for").map(|time| self.time(time, &at("for")));
        let replicas = object.get("replicas").map(|replicas| {
            let number = replicas.as_u64().and_then(|number| u32::try_from(number).ok());
            if number.is_none() {
                self.0.error(Code::WrongType, at("replicas"), "expected a number of pods");
            }
            number
        });
        if duration == Some(None) || replicas == Some(None) {
            return None;
        }
        Some(ScenarioStep {
            at: time?,
            what: action?,
            which: which?,
            time: duration.flatten(),
            replicas: replicas.flatten(),
        })
    }

    fn object<'a>(&mut self, json: &'a Value, path: &str, keys: &[&str]) -> Option<&'a Map<String, Value>> {
        let Some(object) = json.as_object() else {
            self.0.error(Code::WrongType, path, "expected a mapping");
            return None;
        };
        for key in object.keys().filter(|key| !keys.contains(&key.as_str())) {
            self.0.error(Code::UnknownKey, pointer(path, key), "unknown key").hint(suggestion(key, keys));
        }
        Some(object)
    }

    fn text(&mut self, json: Option<&Value>, path: &str) -> Option<String> {
        let text = json?.as_str().map(str::to_owned);
        if text.is_none() {
            self.0.error(Code::WrongType, path, "expected text");
        }
        text
    }

    fn boolean(&mut self, json: Option<&Value>, path: &str) -> bool {
        if json.is_some_and(|json| !json.is_null() && !json.is_boolean()) {
            self.0.error(Code::WrongType, path, "expected true or false");
        }
        json.and_then(Value::as_bool).unwrap_or_default()
    }

    fn time(&mut self, json: &Value, path: &str) -> Option<Duration> {
        let text = match json {
            Value::String(text) => text,
            Value::Number(number) => {
                let hint = format!("{}s for seconds", number.to_string().trim_start_matches('-'));
                self.0.error(Code::WrongType, path, format!("{number} has no unit")).hint(hint);
                return None;
            }
            _ => {
                self.0.error(Code::WrongType, path, "expected a time").hint("write it like 90s");
                return None;
            }
        };
        if text.starts_with('-') {
            let hint = "times are counted from the scenario's beginning, such as 90s";
            self.0.error(Code::OutOfRange, path, "a time can't be negative").hint(hint);
            return None;
        }
        let time = Duration::new(text.as_str()).filter(|time| time.as_millis() <= MAX_TIME);
        if time.is_none() {
            let message = format!("{text:?} is not a time of up to a week");
            self.0.error(Code::InvalidValue, path, message).hint("write it like 90s, 1m30s or 0.5s");
        }
        time
    }

    /// Reads one of these words and returns its index.
    fn choice(&mut self, json: Option<&Value>, path: &str, words: &[&str]) -> Option<usize> {
        let text = self.text(Some(json?), path)?;
        let index = words.iter().position(|word| *word == text);
        if index.is_none() {
            self.0.error(Code::InvalidValue, path, format!("unknown value {text:?}")).hint(suggestion(&text, words));
        }
        index
    }
}

/// Returns a hint with the most similar word, or with all of them.
fn suggestion(text: &str, words: &[&str]) -> String {
    match closest(text, words.iter().copied()) {
        Some(similar) => format!("did you mean {similar:?}?"),
        None => format!("use one of {}", words.join(", ")),
    }
}

/// Checks a scenario against a cluster.
pub fn check(scenario: &Scenario, simulator: &Simulator) -> Vec<Finding> {
    let steps: Vec<_> = scenario.steps.iter().cloned().map(Some).collect();
    check_steps(scenario.from_nothing, &steps, &simulator.settings)
}

fn check_steps(from_nothing: bool, steps: &[Option<ScenarioStep>], settings: &Settings) -> Vec<Finding> {
    let mut findings = Vec::new();
    let readable = || steps.iter().enumerate().filter_map(|(index, step)| Some((index, step.as_ref()?)));
    for (index, step) in readable() {
        check_step(from_nothing, step, &format!("/steps/{index}"), settings, &mut findings);
        let mut earlier = readable().take_while(|(earlier, _)| *earlier < index);
        if let Some((earlier, _)) = earlier.find(|(_, earlier)| contradict(earlier, step, settings)) {
            let message = format!("it contradicts step {earlier}, which affects the same pods at the same time");
            findings.error(Code::Contradiction, format!("/steps/{index}"), message);
        }
    }
    findings
}

fn check_step(from_nothing: bool, step: &ScenarioStep, path: &str, settings: &Settings, findings: &mut Vec<Finding>) {
    let action = step.what;
    let name = action.name();
    let at = |key: &str| format!("{path}/{key}");
    for pod in &step.which {
        let is_role = PARTS.contains(&pod.as_str());
        if is_role && from_nothing {
            let message = format!("nobody is the {pod} yet, because the scenario begins before the installation");
            findings.error(Code::Contradiction, at("which"), message).hint("name a pod");
        } else if !is_role && settings.pods_named(pod).is_none() {
            let pods = settings.installed_pods().map(|pod| settings.pods[pod].name.as_str());
            let hint = match closest(pod, pods.chain(PARTS)) {
                Some(similar) => format!("did you mean {similar:?}?"),
                None => format!("name a pod, or use one of {}", PARTS.join(", ")),
            };
            let message = format!("there is no pod, StatefulSet, node or zone {pod:?}");
            findings.error(Code::DanglingReference, at("which"), message).hint(hint);
        }
    }
    if step.which.is_empty() && !action.can_be_general() {
        let message = format!("{name} needs the name of a pod");
        findings.error(Code::MissingKey, at("which"), message).hint("write it like `which: leader`");
    } else if !step.which.is_empty() && matches!(action, Action::Upgrade | Action::SlowDns | Action::Quiet) {
        let message = format!("{name} always affects the whole cluster");
        findings.error(Code::UnusedValue, at("which"), message).hint("remove it");
    }
    if step.time.is_none() && action == Action::SlowDns {
        findings.error(Code::MissingKey, at("for"), "slowDns needs a time").hint("write it like `for: 30s`");
    } else if step.time.is_some() && !action.lasts() && action != Action::SlowDns {
        findings.error(Code::UnusedValue, at("for"), format!("{name} doesn't last for a time")).hint("remove it");
    }
    let set = &settings.sets[settings.set_to_scale(&step.which)];
    match step.replicas {
        None if action == Action::Scale => {
            let message = "scale needs the new number of pods";
            findings.error(Code::MissingKey, at("replicas"), message).hint("write it like `replicas: 5`");
        }
        Some(_) if action != Action::Scale => {
            let message = format!("{name} doesn't change the number of pods");
            findings.error(Code::UnusedValue, at("replicas"), message).hint("remove it");
        }
        Some(replicas) if replicas as usize > set.room => {
            let message = format!("at most {} pods of {} are simulated", set.room, set.name);
            findings.error(Code::OutOfRange, at("replicas"), message).hint("use a smaller number");
        }
        None | Some(_) => {}
    }
}

/// Whether the result of two steps depends on their order, although they have the same time.
fn contradict(one: &ScenarioStep, other: &ScenarioStep, settings: &Settings) -> bool {
    if one.at.as_millis() != other.at.as_millis() || (pods(one, settings) & pods(other, settings)).is_empty() {
        return false;
    }
    let restores = |step: &ScenarioStep, other: &ScenarioStep| {
        step.what == Action::Restore && (other.what.lasts() || other.what == Action::Restore)
    };
    match (one.what, other.what) {
        (Action::Scale, Action::Scale) => {
            one.replicas != other.replicas && settings.set_to_scale(&one.which) == settings.set_to_scale(&other.which)
        }
        (Action::Recover, Action::Recover) => true,
        _ => restores(one, other) || restores(other, one),
    }
}

fn pods(step: &ScenarioStep, settings: &Settings) -> Pods {
    if step.which.is_empty() || step.what == Action::Recover {
        return Pods::ALL;
    }
    let named = step.which.iter().filter_map(|name| settings.pods_named(name));
    named.fold(Pods::NONE, |all, pods| all | pods)
}
