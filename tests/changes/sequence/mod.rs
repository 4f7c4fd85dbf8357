//! Runs a sequence of commands on a release of its own, and judges each.

mod neighbours;
mod player;
mod rows;
mod session;
mod stores;

use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::time::Instant;

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::program::Program;

use crate::generator::sequences::{Command, Sequence};
use crate::report::{Ending, Report};
use crate::worker::save_state;
use neighbours::Neighbours;
use player::Player;
use session::Session;

pub fn run(sequence: &Sequence, program: &Program, folder: &Path, report: &Report) {
    if let Err(failure) = play(sequence, program, &folder.join(sequence.number.to_string()), report) {
        report.add_error(sequence.number, sequence, &failure);
    }
}

fn play(sequence: &Sequence, program: &Program, folder: &Path, report: &Report) -> Outcome {
    fs::create_dir(folder)?;
    let start = Instant::now();
    let namespace = stores::namespace(format!("changes-{}-{}", std::process::id(), sequence.number))?;
    let session = Session { program, namespace: &namespace, folder: folder.to_owned() };
    stores::start(&session, sequence)?;
    let neighbours = Neighbours::start(&session, sequence)?;
    let mut player = Player::install(&session, &sequence.base.with_pause(false))
        .inspect_err(|_| _ = save_state(program, &namespace, folder))?;
    let (mut endings, mut text) = (Vec::new(), String::new());
    // `None` is the end, which counts only if it has a fault.
    for command in sequence.commands.iter().map(Some).chain([None]) {
        let judged = match command {
            Some(command) => player.run(command)?,
            None => player.finish()?,
        };
        let (ending, reason) =
            neighbours.check(&session).map_or_else(|harm| (Ending::Harmed, harm.to_string()), |()| judged);
        if command.is_some() || ending.is_fault() {
            let name = command.map_or("end".to_owned(), ToString::to_string);
            let reason = if reason.is_empty() { reason } else { format!(" ({reason})") };
            _ = write!(text, " | {name} {}{reason}", ending.in_words());
            endings.push((command.map_or("end", Command::kind), ending));
        }
        if ending.is_fault() {
            save_state(program, &namespace, folder)?;
            break;
        }
    }
    let fault = endings.iter().map(|(_, ending)| *ending).find(|ending| ending.is_fault());
    let (result, seconds) = (fault.map_or("passed", Ending::in_words), start.elapsed().as_secs());
    report.add_sequence(sequence.number, &endings, &format!("{result:13} {seconds:3} s  {}{text}", sequence.base));
    Ok(())
}
