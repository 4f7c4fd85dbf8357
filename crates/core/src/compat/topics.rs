//! [`crate::search`] for settings, findings and consequences only.

use std::fmt;

use crate::diagnostic::Code;
use crate::ids::{self, IdKind};
use crate::plan::ConsequenceKind;
use crate::search;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Topic {
    Setting(String),
    Finding(Code),
    Consequence(ConsequenceKind),
}

impl fmt::Display for Topic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Setting(path) => f.write_str(path),
            Self::Finding(code) => code.fmt(f),
            Self::Consequence(kind) => kind.fmt(f),
        }
    }
}

pub fn search(query: &str) -> Vec<(Topic, &'static str)> {
    let convert = |topic| match topic {
        search::Topic::Setting(path) => Some(Topic::Setting(path)),
        search::Topic::Id(id) => match id.kind {
            IdKind::Finding => Code::from_name(id.name).map(Topic::Finding),
            IdKind::Consequence => {
                ConsequenceKind::ALL.iter().copied().find(|it| it.name() == id.name).map(Topic::Consequence)
            }
            IdKind::Rule | IdKind::Problem | IdKind::Obstacle => None,
        },
    };
    search::search(query, ids::all()).into_iter().filter_map(|(topic, text)| Some((convert(topic)?, text))).collect()
}
