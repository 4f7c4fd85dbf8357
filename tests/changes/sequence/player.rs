//! Acts as the owner of a release: runs a command, answers a refusal, and follows the advice after a failure.

use std::collections::BTreeSet;
use std::fs;

use rqchart::plan::ConsequenceKind;
use rqchart_tests::advice::repairs;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::{SETTLING, eventually, rows_are_in_a_backup};
use rqchart_tests::workload::client::write_during;

use super::rows::{Rows, client};
use super::session::{Answer, Session};
use crate::generator::sequences::{Command, MISSING_IMAGE, PAUSE, Setup};
use crate::report::Ending;

/// The ids of `--allow` that a sequence accepts. Others stand for a cluster that doesn't work afterwards.
const RISKS: [&str; 5] = ["data-lost", "becomes-ephemeral", "rows-diverge", "no-password", "locked-out"];

/// Whether an id stands for a protection or an application that the change takes away.
fn is_loss(id: &str) -> bool {
    ConsequenceKind::ALL.iter().any(|kind| kind.is_loss() && kind.name() == id)
}

/// How a command has ended, and why.
type Judged = Outcome<(Ending, String)>;

pub struct Player<'a> {
    session: &'a Session<'a>,
    rows: Rows,
    now: Setup,
    /// The last setup with pods.
    running: Setup,
    /// The successful revisions since the last install.
    revisions: Vec<(u32, Setup)>,
    backup: Option<Backup>,
    /// The number of files that it has named.
    files: u32,
}

struct Backup {
    file: String,
    rows: BTreeSet<u64>,
    /// The kind of scheduled backups that has a copy of it.
    store: Option<&'static str>,
}

impl<'a> Player<'a> {
    pub fn install(session: &'a Session<'a>, base: &Setup) -> Outcome<Self> {
        let rows = Rows::default();
        let mut player = Self {
            session,
            rows,
            now: base.clone(),
            running: base.clone(),
            revisions: Vec::new(),
            backup: None,
            files: 0,
        };
        match player.apply(base, "")? {
            (Ending::Finished, _) => Ok(player),
            (ending, reason) => {
                Err(Failure::new(format!("the install has ended with {}: {reason}", ending.in_words())))
            }
        }
    }

    /// Runs a command. An earlier refusal can leave it nothing to do: then it is invalid.
    pub fn run(&mut self, command: &Command) -> Judged {
        match command {
            Command::Apply(names) => self.apply(&self.now.toggled(names), ""),
            Command::Pause => self.apply(&self.now.with_pause(true), ""),
            Command::Resume => self.apply(&self.now.with_pause(false), ""),
            Command::Break if !self.now.has(PAUSE) => self.apply(&self.now.toggled(&[MISSING_IMAGE]), "--timeout 45"),
            Command::Rollback if self.revisions.len() > 1 => {
                let (number, setup) = self.revisions[self.revisions.len() - 2].clone();
                self.change(&self.session.line("rollback", &format!("{number} --yes")), &setup)
            }
            Command::Reinstall(names) => self.reinstall(&self.now.toggled(names)),
            Command::Backup => self.back_up(),
            Command::Restore if self.backup.is_some() => self.restore(),
            Command::Break | Command::Rollback | Command::Restore => Ok((Ending::Invalid, String::new())),
        }
    }

    /// Resumes a paused release, with its last running values if it must. Then `status` must find it healthy, and
    /// it is deleted with its volumes.
    pub fn finish(&mut self) -> Judged {
        for setup in [self.now.with_pause(false), self.running.clone()] {
            if self.now.has(PAUSE) {
                let judged = self.apply(&setup, "")?;
                if judged.0.is_fault() {
                    return Ok(judged);
                }
            }
        }
        if self.now.has(PAUSE) {
            return Ok((Ending::Stuck, "it can't be resumed".to_owned()));
        }
        let status = eventually(SETTLING, || self.session.ok(&self.session.line("status", "")));
        let delete = |_| self.session.ok(&self.session.line("delete", "--delete-volumes --yes"));
        Ok(status
            .and_then(delete)
            .map_or_else(|failure| (Ending::FalseSuccess, failure.to_string()), |_| (Ending::Finished, String::new())))
    }

    fn apply(&mut self, setup: &Setup, flags: &str) -> Judged {
        let line = self.apply_line(setup, flags)?;
        self.change(&line, setup)
    }

    fn apply_line(&mut self, setup: &Setup, flags: &str) -> Outcome<String> {
        self.files += 1;
        let file = format!("values-{}.json", self.files);
        fs::write(self.session.folder.join(&file), setup.values().to_string())?;
        Ok(self.session.line("apply", &format!("-f {file} --yes {flags}")))
    }

    /// Runs `apply` or `rollback`, which is to lead to `setup`.
    fn change(&mut self, line: &str, setup: &Setup) -> Judged {
        let (session, mut line, mut allowed) = (self.session, line.to_owned(), String::new());
        let clients = [client(session.namespace, setup)?, client(session.namespace, &self.now)?];
        let run_beside_client =
            |line: &str| write_during(&self.rows.writer, &[&clients[0], &clients[1]], || session.run(line));
        let mut answer = run_beside_client(&line)?;
        if answer.code == 1 && answer.refusal().split(' ').all(|id| RISKS.contains(&id) || is_loss(id)) {
            allowed = format!("--allow {}", answer.refusal().replace(' ', ","));
            line = format!("{line} {allowed}");
            answer = run_beside_client(&line)?;
        }
        if answer.text.contains("clients are writing") {
            answer = session.run(&line)?;
        }
        let has_begun = answer.code == 0 || answer.has_passed_checks();
        self.rows.may_be_lost |= has_begun && allowed.contains("data-lost") && !answer.has_loaded_backup();
        match answer.code {
            0 => {
                self.arrive(setup, &answer);
                Ok(self.checked(Ending::Finished, allowed))
            }
            1 | 2 if !has_begun => Ok((Ending::Refused, answer.refusal())),
            2 => Ok(self.follow_advice(&answer, setup)),
            _ => Ok((Ending::Crashed, answer.error().to_owned())),
        }
    }

    fn arrive(&mut self, setup: &Setup, answer: &Answer) {
        let is_new = |number: &u32| self.revisions.last().is_none_or(|(last, _)| last != number);
        self.revisions.extend(answer.revision().filter(is_new).map(|number| (number, setup.clone())));
        if let Some(backup) = self.backup.as_mut().filter(|backup| backup.store != scheduled(setup)) {
            backup.store = None;
        }
        self.now = setup.clone();
        if !setup.has(PAUSE) {
            self.running = setup.clone();
        }
    }

    fn checked(&mut self, ending: Ending, reason: String) -> (Ending, String) {
        self.rows.check(self.session.namespace, &self.now).err().unwrap_or((ending, reason))
    }

    /// Judges a failure by where its advice leads.
    fn follow_advice(&mut self, failure: &Answer, wanted: &Setup) -> (Ending, String) {
        let (is_back, reason) =
            (failure.text.contains("is back in its last working state"), failure.error().to_owned());
        if !is_back && let Err(obstacle) = self.repair(failure) {
            return (Ending::Stuck, format!("{reason}; {obstacle}"));
        }
        match (wanted.has(MISSING_IMAGE), is_back) {
            (false, _) => self.checked(Ending::Failed, reason),
            (true, true) => self.checked(Ending::Reverted, String::new()),
            (true, false) => self.checked(Ending::Repaired, String::new()),
        }
    }

    /// Runs the commands that a failure and `status` name, and applies the last working values. A restore needs pods, so it is last.
    fn repair(&mut self, failure: &Answer) -> Outcome {
        let (session, setup) = (self.session, self.now.clone());
        let (restores, others): (Vec<_>, Vec<_>) =
            repairs(&failure.text).into_iter().partition(|it| it.starts_with("rqchart restore"));
        if others.iter().any(|command| command.starts_with("rqchart delete")) {
            self.revisions.clear();
        }
        others.iter().try_for_each(|command| session.ok(command).map(drop))?;
        let line = self.apply_line(&setup, "")?;
        let mut answer = session.run(&line)?;
        if answer.code != 0 {
            for command in [repairs(&answer.text), repairs(&session.run(&session.line("status", ""))?.text)].concat() {
                session.run(&command)?;
            }
            answer = session.ok(&line)?;
        }
        self.arrive(&setup, &answer);
        restores.iter().try_for_each(|command| session.ok(command).map(drop))
    }

    fn reinstall(&mut self, setup: &Setup) -> Judged {
        let deleted = self.session.run(&self.session.line("delete", "--yes"))?;
        if deleted.code != 0 {
            return Ok((Ending::Failed, deleted.error().to_owned()));
        }
        self.rows.may_be_lost |= self.now.has("ephemeral") && !deleted.text.contains("bring the data back");
        self.revisions.clear();
        let (ending, reason) = self.apply(setup, "")?;
        if ending != Ending::Refused {
            return Ok((ending, reason));
        }
        Ok(match self.apply(&self.now.clone(), "")? {
            (Ending::Finished, _) => (ending, reason),
            (Ending::Refused, reason) => (Ending::Stuck, format!("the old values are refused, too: {reason}")),
            fault => fault,
        })
    }

    fn back_up(&mut self) -> Judged {
        self.files += 1;
        let (session, folder, store) = (self.session, format!("backup-{}", self.files), scheduled(&self.now));
        fs::create_dir(session.folder.join(&folder))?;
        let file = format!("{folder}/db.sqlite");
        for flags in [format!("-o {file}")].into_iter().chain(store.map(|_| "--job".to_owned())) {
            if let Some(judged) = self.unless_done(&session.run(&session.line("backup", &flags))?) {
                return Ok(judged);
            }
        }
        let table = client(session.namespace, &self.now)?.table;
        if !rows_are_in_a_backup(&session.folder.join(folder), &table, &self.rows.writer) {
            return Ok((Ending::FalseSuccess, format!("{file} lacks rows")));
        }
        self.backup = Some(Backup { file, rows: self.rows.writer.acknowledged(), store });
        Ok(self.checked(Ending::Finished, String::new()))
    }

    fn restore(&mut self) -> Judged {
        let (session, backup) = (self.session, self.backup.as_ref().expect("it was checked"));
        let source =
            backup.store.map_or_else(|| format!("--from {}", backup.file), |_| "--from-copy latest".to_owned());
        self.files += 1;
        let folder = format!("replaced-{}", self.files);
        fs::create_dir(session.folder.join(&folder))?;
        let answer = session.run(&session.line("restore", &format!("{source} --save-as {folder}/db.sqlite --yes")))?;
        if let Some(judged) = self.unless_done(&answer) {
            return Ok(judged);
        }
        let table = client(session.namespace, &self.now)?.table;
        if !rows_are_in_a_backup(&session.folder.join(&folder), &table, &self.rows.writer) {
            return Ok((Ending::LostRows, format!("{folder}/db.sqlite lacks rows")));
        }
        self.rows.writer.forget(|_| true);
        self.rows.writer.acknowledge(backup.rows.iter().copied());
        Ok(self.checked(Ending::Finished, String::new()))
    }

    /// Judges a command that needs pods. Returns `None` if it has succeeded.
    fn unless_done(&self, answer: &Answer) -> Option<(Ending, String)> {
        match (answer.code, self.now.has(PAUSE)) {
            (0, false) => None,
            (0, true) => Some((Ending::FalseSuccess, "it has worked without pods".to_owned())),
            (_, true) if answer.text.contains("is paused") => Some((Ending::Refused, "paused".to_owned())),
            _ => Some((Ending::Failed, answer.error().to_owned())),
        }
    }
}

/// Returns the kind of a release's scheduled backups.
fn scheduled(setup: &Setup) -> Option<&'static str> {
    setup.0.iter().copied().find(|name| name.starts_with("scheduled-"))
}
