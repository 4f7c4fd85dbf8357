//! Decides what a person does about a problem that `status` reports.

use rqchart_tests::advice::{Problem, repair};

use crate::deck::Fate;
use crate::nodes::Victim;

pub enum Action<'a> {
    Run(String),
    BringBack(&'a Victim),
}

impl<'a> Action<'a> {
    /// Returns `None` if the advice is only to look or to wait.
    pub fn choose(problem: &Problem, victims: &'a [Victim]) -> Option<Self> {
        let command = |advice: &str| repair(advice).map(Self::Run);
        let Some(if_lost) = &problem.if_lost else { return command(&problem.next) };
        let words: Vec<_> = if_lost.split([' ', '=']).collect();
        let flags = words.windows(2).filter(|pair| pair[0] == "--lost-node").map(|pair| pair[1]);
        // A node without a fault is never given up.
        let find = |node: &str| victims.iter().find(|victim| victim.node == node);
        let named: Vec<_> = flags.chain(problem.node.as_deref()).map(find).collect::<Option<_>>()?;
        match named.iter().find(|victim| victim.fate == Fate::Returns) {
            Some(victim) if victim.is_dead() => (!victim.is_restored()).then_some(Action::BringBack(victim)),
            Some(_) => command(&problem.next),
            None if named.is_empty() => None,
            None => command(if_lost),
        }
    }
}
