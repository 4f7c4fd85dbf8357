//! Reads the output of `status -o json`, and decides what a person does next.

use serde::Deserialize;

use crate::deck::Fate;
use crate::nodes::Victim;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub is_healthy: bool,
    pub leader: Option<String>,
    pub problems: Vec<Problem>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Problem {
    pub id: String,
    pub is_error: bool,
    pub message: String,
    pub next: String,
    node: Option<String>,
    pub if_lost: Option<String>,
}

pub enum Action<'a> {
    Run(String),
    BringBack(&'a Victim),
}

impl Problem {
    /// Returns `None` if the advice is only to look or to wait.
    pub fn action<'a>(&self, victims: &'a [Victim]) -> Option<Action<'a>> {
        let Some(if_lost) = &self.if_lost else { return command(&self.next) };
        let words: Vec<_> = if_lost.split([' ', '=']).collect();
        let flags = words.windows(2).filter(|pair| pair[0] == "--lost-node").map(|pair| pair[1]);
        // A node without a fault is never given up.
        let find = |node: &str| victims.iter().find(|victim| victim.node == node);
        let named: Vec<_> = flags.chain(self.node.as_deref()).map(find).collect::<Option<_>>()?;
        match named.iter().find(|victim| victim.fate == Fate::Returns) {
            Some(victim) if victim.is_dead() => (!victim.is_restored()).then_some(Action::BringBack(victim)),
            Some(_) => command(&self.next),
            None if named.is_empty() => None,
            None => command(if_lost),
        }
    }
}

/// Returns the advice as a command, unless it is prose or only looks.
fn command(advice: &str) -> Option<Action<'static>> {
    let mut words = advice.split(' ');
    match (words.next()?, words.next()?) {
        ("kubectl", "get" | "describe" | "logs" | "wait") | ("rqchart", "status") => None,
        ("kubectl", _) | ("rqchart", "backup") => Some(Action::Run(advice.to_owned())),
        ("rqchart", _) => Some(Action::Run(format!("{advice} --yes"))),
        _ => None,
    }
}
