//! Generates changes of a release from a seed and a number.
//!
//! Changes come in pairs. An odd number goes from a base to a generated state, and the next number goes back.

pub mod edits;
pub mod excluded;
pub mod sequences;
pub mod settings;

use std::fmt;
use std::sync::LazyLock;

use rqchart::internal::objects;
use rqchart::{Chart, Manifest, Renderer};
use rqchart_core::internal::diagnostic;
use rqchart_core::release::{KubeVersion, Release};
use rqchart_tests::listed::CHANGES;
use rqchart_tests::simulated::acts::Random;
use serde_json::{Value, json};

use edits::Edit;

/// The name of every release.
pub const RELEASE: &str = "rqdb";

/// Values of all bases. They let several releases run on a small node, where probes take most of the CPU.
const COMMON: &str =
    "{resources: {requests: {cpu: 10m}}, readinessProbe: {periodSeconds: 5}, livenessProbe: {periodSeconds: 60},
    lifecycle: {preStop: {sleep: {seconds: 1}}}, terminationGracePeriodSeconds: 20}";

/// The releases that changes start from: a name and values.
const BASES: [(&str, &str); 7] = [
    ("default", "{}"),
    ("parallel", "{formation: parallel, image: {tag: 10.2.6}, services: {perPod: {enabled: true}}}"),
    ("ephemeral", "{storage: {ephemeral: true}}"),
    ("single", "{replicas: 1, backup: {automatic: {file: {dir: /rqlite/file/backups, name: db.gz}}}}"),
    ("readers", "{readers: {replicas: 1, resources: {requests: {cpu: 10m}}}}"),
    (
        "scheduled",
        "{replicas: 1, backup: {scheduled: {schedule: '0 0 29 2 *'}}, networkPolicy: {egress: {allowAll: false}}}",
    ),
    (
        "secured",
        "{auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: a, memberPassword: b},
          tls: {node: {secretName: tls-one}}}",
    ),
];

/// A state of a release.
#[derive(Debug, Clone, PartialEq)]
pub struct State {
    pub values: Value,
    /// An edit of the manifests that the values render.
    pub edit: Option<Edit>,
}

impl State {
    fn new(text: &str) -> Self {
        let mut values = yaml(COMMON);
        values.as_object_mut().unwrap().extend(yaml(text).as_object().unwrap().clone());
        Self { values, edit: None }
    }

    /// Returns the edited manifests, for the namespace `default`.
    pub fn manifests(&self) -> Vec<Manifest> {
        let mut manifests = render(&self.values).unwrap_or_else(|| panic!("{} has errors", self.values));
        self.edit.iter().for_each(|edit| edit.apply(&mut manifests));
        manifests
    }
}

/// Two changes: from `base` to `changed`, and back.
#[derive(Debug, Clone, PartialEq)]
pub struct Pair {
    /// The number of the first change. It is odd.
    pub number: u32,
    pub base_name: &'static str,
    pub base: State,
    pub changed: State,
    /// The JSON pointers of the settings that differ, each with its new value.
    pub settings: Vec<(String, Value)>,
    /// Whether it is one of [`CHANGES`]. Those aren't undone.
    pub is_listed: bool,
}

impl Pair {
    /// Returns the pair that contains the change with this number. Numbers start at 1.
    pub fn generate(seed: u32, number: u32) -> Self {
        let index = (number - 1) / 2;
        let mut random = Random(u64::from(seed) << 32 | u64::from(index));
        let (base_name, text) = BASES[index as usize % BASES.len()];
        let base = State::new(text);
        let manifests = base.manifests();
        let mut pair = Self {
            number: index * 2 + 1,
            base_name,
            changed: base.clone(),
            base,
            settings: Vec::new(),
            is_listed: false,
        };
        match random.below(10) {
            0 => pair.add_edit(&manifests, || edits::random(&mut random, &manifests)),
            1 | 2 => pair.add_edit(&manifests, || edits::listed(&mut random)),
            _ => pair.add_settings(manifests, &mut random),
        }
        pair
    }

    /// Returns the listed change with this number.
    pub fn listed(number: u32) -> Option<Self> {
        let (base_name, old, new) = *CHANGES.get((number as usize - 1) / 2)?;
        Some(Self {
            number,
            base_name,
            base: State::new(old),
            changed: State::new(new),
            settings: Vec::new(),
            is_listed: true,
        })
    }

    /// Takes the first edit that changes the manifests and isn't excluded.
    fn add_edit(&mut self, manifests: &[Manifest], mut next: impl FnMut() -> Edit) {
        let old = objects_of(manifests);
        while self.changed.edit.is_none() {
            let (edit, mut new) = (next(), manifests.to_vec());
            edit.apply(&mut new);
            if objects_of(&new) != old && excluded::object(&new).is_none() {
                self.changed.edit = Some(edit);
            }
        }
    }

    /// Changes one to three settings. Each of them changes the manifests.
    fn add_settings(&mut self, mut manifests: Vec<Manifest>, random: &mut Random) {
        let count = *random.choose(&[1, 1, 2, 2, 3]);
        while self.settings.len() < count {
            let (pointer, value) = settings::random(random);
            if self.settings.iter().any(|(other, _)| other.starts_with(&pointer) || pointer.starts_with(other)) {
                continue;
            }
            let mut values = self.changed.values.clone();
            // The base may have a list where the pointer has a key.
            let mut keys = pointer.split('/').skip(1);
            let Some(place) = keys.try_fold(&mut values, |place, key| (!place.is_array()).then(|| &mut place[key]))
            else {
                continue;
            };
            *place = value.clone();
            let Some(new) = render(&values) else { continue };
            if objects_of(&new) != objects_of(&manifests) && excluded::object(&new).is_none() {
                (self.changed.values, manifests) = (values, new);
                self.settings.push((pointer, value));
            }
        }
    }
}

impl fmt::Display for Pair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:", self.base_name)?;
        for (pointer, value) in &self.settings {
            write!(f, " {}={value}", pointer[1..].replace('/', "."))?;
        }
        self.changed.edit.iter().try_for_each(|edit| write!(f, " {edit}"))
    }
}

/// Renders values. Returns `None` if `lint` finds errors.
pub fn render(values: &Value) -> Option<Vec<Manifest>> {
    static RENDERER: LazyLock<Renderer> = LazyLock::new(|| Renderer::new(Chart::embedded()).unwrap());
    let release = Release::new(RELEASE, "default", Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap();
    let rendering = RENDERER.run(rqchart::Operation::Lint, values, &release).unwrap();
    let is_valid = !rendering.findings.iter().any(rqchart::Finding::is_error);
    is_valid.then(|| objects::parse(&rendering.documents).unwrap())
}

/// Returns the objects as a Kubernetes `List`.
pub fn objects_of(manifests: &[Manifest]) -> Value {
    let items: Vec<_> = manifests.iter().map(|manifest| &manifest.object).collect();
    json!({ "apiVersion": "v1", "kind": "List", "items": items })
}

/// Returns all values in a document, each with its JSON pointer.
fn fields(document: &Value) -> Vec<(String, &Value)> {
    let (mut found, mut next) = (vec![(String::new(), document)], 0);
    while let Some((at, value)) = found.get(next).cloned() {
        let entries = value.as_object().into_iter().flatten();
        found.extend(entries.map(|(key, value)| (diagnostic::pointer(&at, key), value)));
        let items = value.as_array().into_iter().flatten().enumerate();
        found.extend(items.map(|(index, value)| (format!("{at}/{index}"), value)));
        next += 1;
    }
    found
}

fn yaml(text: &str) -> Value {
    serde_yaml::from_str(text).unwrap_or_else(|error| panic!("{text}: {error}"))
}
