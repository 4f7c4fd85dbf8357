//! Generates sequences of commands from a seed and the list of features.

use std::collections::BTreeSet;
use std::fmt;

use rqchart::Target;
use rqchart_core::internal::features::{FEATURES, Feature, pairs};
use rqchart_tests::cache::Cache;
use rqchart_tests::simulated::acts::Random;
use serde_json::{Value, json};

use super::{COMMON, render, yaml};

pub const PAUSE: &str = "pause";
pub const ONE_VOTER: &str = "one-voter";
/// Changes that aren't features. Like those, they are on or off.
const OTHERS: [&str; 2] = ["revision", "older-image"];
/// An image that no node has. Pods with it never start.
pub const MISSING_IMAGE: &str = "missing-image";

/// The most features of a base. With more, those that delete data would hide what the others do.
const MAX_FEATURES: usize = 7;

/// The names of the features and other changes that a release has.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Setup(pub BTreeSet<&'static str>);

impl Setup {
    pub fn has(&self, name: &str) -> bool {
        self.0.contains(name)
    }

    /// Turns on those that are off, and the other way round.
    pub fn toggled(&self, names: &[&'static str]) -> Self {
        Self(&self.0 ^ &names.iter().copied().collect())
    }

    pub fn with_pause(&self, is_paused: bool) -> Self {
        if self.has(PAUSE) == is_paused { self.clone() } else { self.toggled(&[PAUSE]) }
    }

    /// Returns the values. All stores are those of `sequence/stores.rs`, in the release's namespace.
    pub fn values(&self) -> Value {
        let mut values = yaml(COMMON);
        self.features().for_each(|feature| feature.add_sample(&mut values));
        for pointer in ["/backup/automatic/s3", "/backup/scheduled/s3", "/restore/s3"] {
            if let Some(store) = values.pointer_mut(pointer) {
                (store["endpoint"], store["forcePathStyle"]) = (json!("http://s3:9000"), json!(true));
                store["bucket"] = json!("copies");
            }
        }
        if let Some(options) = values.pointer_mut("/backup/scheduled/remote/options") {
            (options["host"], options["port"]) = (json!("sftp"), json!("9000"));
        }
        if let Some(uploads) = values.pointer_mut("/backup/automatic") {
            uploads["interval"] = json!("10s");
        }
        for (name, key, value) in [
            (OTHERS[0], "revision", json!("second")),
            (OTHERS[1], "image", json!({ "tag": "10.2.6" })),
            (MISSING_IMAGE, "image", json!({ "tag": "10.2.99", "pullPolicy": "Never" })),
        ] {
            if self.has(name) {
                values[key] = value;
            }
        }
        values
    }

    fn features(&self) -> impl Iterator<Item = &'static Feature> {
        FEATURES.iter().filter(|feature| self.has(feature.name))
    }

    /// Whether `lint` passes, and no feature turns another one off.
    fn is_valid(&self) -> bool {
        static KNOWN: Cache<bool> = Cache::new();
        let has_all = |it: rqchart::Manifests| self.features().all(|feature| (feature.is_on)(&it.topology));
        KNOWN.get(&json!(self.0), || {
            let values = self.values();
            render(&values).is_some() && rqchart::render(values, &Target::default()).is_ok_and(has_all)
        })
    }
}

impl fmt::Display for Setup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}]", self.0.iter().copied().collect::<Vec<_>>().join(" "))
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Command {
    /// `apply`, with these turned on or off.
    Apply(Vec<&'static str>),
    Pause,
    Resume,
    /// `apply` with [`MISSING_IMAGE`]. It must fail, and leave a way out.
    Break,
    Rollback,
    /// `delete`, and then as `Apply`.
    Reinstall(Vec<&'static str>),
    Backup,
    Restore,
}

impl Command {
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Apply(_) => "apply",
            Self::Pause => "pause",
            Self::Resume => "resume",
            Self::Break => "break",
            Self::Rollback => "rollback",
            Self::Reinstall(_) => "reinstall",
            Self::Backup => "backup",
            Self::Restore => "restore",
        }
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Apply(names) | Self::Reinstall(names) => write!(f, "{}({})", self.kind(), names.join(" ")),
            _ => f.write_str(self.kind()),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sequence {
    pub number: u32,
    /// The release that it starts from. A paused one is installed running, and the first command pauses it.
    pub base: Setup,
    pub commands: Vec<Command>,
}

impl fmt::Display for Sequence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let commands: Vec<_> = self.commands.iter().map(Command::to_string).collect();
        write!(f, "{} {}", self.base, commands.join(", "))
    }
}

/// The features that need what sequences lack: a store of Google, a controller, a receiver, a key, or ports of the nodes.
const UNUSABLE: [&str; 8] =
    ["automatic-gcs", "restore-gcs", "ingress", "gateway", "external-service", "monitoring", "cdc", "encryption"];

fn usable() -> Vec<&'static str> {
    FEATURES.iter().map(|feature| feature.name).filter(|name| !UNUSABLE.contains(name)).collect()
}

/// Returns the pairs of features that can run together.
pub fn valid_pairs() -> Vec<Setup> {
    let usable = usable();
    let pairs = pairs().map(|pair| Setup(pair.map(|feature| feature.name).into()));
    pairs.filter(|pair| pair.0.iter().all(|name| usable.contains(name)) && pair.is_valid()).collect()
}

/// Returns the sequences of a seed, without an end. The bases of the first ones together have all valid pairs.
pub fn generate(seed: u32) -> impl Iterator<Item = Sequence> {
    let (mut random, mut open) = (Random(u64::from(seed) << 32), valid_pairs());
    (1..).map(move |number| {
        let base = if open.is_empty() { small_base(&mut random) } else { covering_base(&mut random, &mut open) };
        Sequence { number, commands: commands(&mut random, &base), base }
    })
}

/// Returns a base with some of the open pairs, and removes those.
fn covering_base(random: &mut Random, open: &mut Vec<Setup>) -> Setup {
    let (mut base, mut rest) = (Setup::default(), open.clone());
    while !rest.is_empty() {
        let pair = rest.swap_remove(random.below(rest.len().try_into().unwrap()) as usize);
        let larger = Setup(&base.0 | &pair.0);
        if larger != base && larger.0.len() <= MAX_FEATURES && larger.is_valid() {
            base = larger;
        }
    }
    open.retain(|pair| !pair.0.is_subset(&base.0));
    base
}

/// Returns a base with up to three features, and with one voter in every second case, which takes less time.
fn small_base(random: &mut Random) -> Setup {
    let mut base = Setup((random.below(2) == 0).then_some(ONE_VOTER).into_iter().collect());
    for _ in 0..3 {
        let larger = Setup(&base.0 | &[*random.choose(&usable())].into());
        if larger.is_valid() {
            base = larger;
        }
    }
    base
}

/// Returns three to six commands, after which the release runs. It assumes that none is refused.
fn commands(random: &mut Random, base: &Setup) -> Vec<Command> {
    let length = 3 + random.below(4) as usize;
    let mut commands = Vec::from_iter(base.has(PAUSE).then_some(Command::Pause));
    let mut earlier = base.has(PAUSE).then(|| base.with_pause(false));
    let (mut now, mut has_backup) = (base.clone(), false);
    while commands.len() < length {
        let (is_paused, is_last) = (now.has(PAUSE), commands.len() + 1 == length);
        let command = match random.below(24) {
            _ if is_paused && is_last => Command::Resume,
            0..=8 => Command::Apply(changes(random, &now)),
            9..=12 if is_paused => Command::Resume,
            9..=12 => Command::Pause,
            13..=15 if earlier.is_some() => Command::Rollback,
            16 => Command::Reinstall(Vec::new()),
            17 | 18 => Command::Reinstall(changes(random, &now)),
            19..=22 if has_backup => Command::Restore,
            19..=22 if !is_last => Command::Backup,
            23 if !is_paused && random.below(2) == 0 => Command::Break,
            _ => continue,
        };
        let next = match &command {
            Command::Apply(names) | Command::Reinstall(names) => now.toggled(names),
            Command::Pause | Command::Resume => now.toggled(&[PAUSE]),
            Command::Rollback => earlier.clone().expect("it was checked"),
            Command::Backup | Command::Restore | Command::Break => now.clone(),
        };
        if !next.is_valid() || is_last && next.has(PAUSE) {
            continue;
        }
        has_backup |= command == Command::Backup && !is_paused;
        match command {
            Command::Reinstall(_) => earlier = None,
            _ if next != now => earlier = Some(now),
            _ => {}
        }
        now = next;
        commands.push(command);
    }
    commands
}

/// Returns one or two things to turn on or off. Those that the release has are chosen more often, and so are those about disks.
fn changes(random: &mut Random, now: &Setup) -> Vec<&'static str> {
    let about_disks = vec![PAUSE, ONE_VOTER, "ephemeral"];
    let all = [usable(), OTHERS.to_vec(), about_disks, now.0.iter().copied().collect()].concat();
    let names: BTreeSet<_> = (0..=random.below(2)).map(|_| *random.choose(&all)).collect();
    names.into_iter().collect()
}
