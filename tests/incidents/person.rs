//! Plays a person who only runs `status` and the commands that it prints.

use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use rqchart_tests::advice::Status;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::{SETTLING, eventually, require};

use crate::action::Action;
use crate::incident::{Incident, leads};
use crate::log::Log;
use crate::nodes;
use crate::release::RELEASE;
use crate::report::Figure;
use crate::round::Run;

const MAX_COMMANDS: usize = 3;
/// The limit for advice that only looks.
const PATIENCE: Duration = Duration::from_secs(180);
/// The time between two runs of `status`.
const PAUSE: Duration = Duration::from_secs(4);
/// The words with which `recover` says that acknowledged rows may be lost.
const MAY_LOSE_ROWS: &str = "Rows that only the lost disks had are gone";

pub struct Person<'a> {
    pub incident: Incident<'a>,
    run: &'a Run,
    name: String,
    log: Log<'a>,
    commands: Vec<String>,
    /// When the last command began, if it was `recover`.
    last_recovery: Option<Instant>,
    may_lose_rows: bool,
    lost_rows: usize,
}

impl<'a> Person<'a> {
    pub fn new(run: &'a Run, round: usize, incident: Incident<'a>) -> Outcome<Self> {
        let name = format!("{round}.{}", incident.release.number);
        let log = Log::create(run, &name)?;
        log.note(&incident.to_string())?;
        Ok(Self {
            incident,
            run,
            name,
            log,
            commands: Vec::new(),
            last_recovery: None,
            may_lose_rows: false,
            lost_rows: 0,
        })
    }

    /// Follows the advice until Kubernetes has noticed all dead nodes, but doesn't decide about a node yet.
    pub fn wait_until_noticed(&mut self) -> Outcome {
        let (start, mut last) = (Instant::now(), None::<Instant>);
        for victim in self.incident.victims.iter().filter(|victim| victim.is_dead()) {
            while victim.is_ready(self.run.api)? {
                require(start.elapsed() < nodes::LIMIT, || format!("{} stays Ready", victim.node))?;
                if self.has_dead_node() && last.is_none_or(|last| last.elapsed() > 3 * PAUSE) {
                    let status =
                        self.status(Some(if last.is_none() { Figure::FirstStatus } else { Figure::Status }))?;
                    require(!status.is_healthy, || "status says healthy although a node is dead".to_owned())?;
                    let problem =
                        status.problems.first().filter(|problem| problem.is_error && problem.if_lost.is_none());
                    if let Some(action) = problem.and_then(|problem| Action::choose(problem, &[])) {
                        self.act(action, &status)?;
                    }
                    last = Some(Instant::now());
                }
                sleep(Duration::from_secs(1));
            }
        }
        Ok(())
    }

    /// Follows the advice until the release is healthy.
    pub fn follow_advice(&mut self) -> Outcome {
        self.log.note("all faults have happened")?;
        let mut last_action = Instant::now();
        loop {
            let status = self.status((self.commands.is_empty() && self.has_dead_node()).then_some(Figure::Status))?;
            let problem = status.problems.iter().find(|problem| problem.is_error || self.incident.has_caused(problem));
            if let Some(action) = problem.and_then(|problem| Action::choose(problem, self.incident.victims)) {
                self.act(action, &status)?;
                last_action = Instant::now();
                continue;
            }
            let state = match problem {
                Some(problem) => {
                    Err(Failure::new(format!("[{}] {}; next: {}", problem.id, problem.message, problem.next)))
                }
                None if status.is_healthy => self.incident.check_repaired(),
                None => Err(Failure::new("not healthy, and no error")),
            };
            match state {
                Ok(()) => break,
                Err(failure) if last_action.elapsed() > PATIENCE => {
                    return Err(failure.context("no command was offered"));
                }
                Err(_) => sleep(PAUSE),
            }
        }
        self.count_returned_nodes()?;
        if let Some(start) = self.last_recovery {
            self.run.report.measure(Figure::AllReplicas, start.elapsed());
        }
        Ok(())
    }

    /// Checks disks and rows. A warning of `recover` excuses lost rows only in the first check after it.
    pub fn check_data(&mut self) -> Outcome {
        self.incident.check_disks()?;
        if std::mem::take(&mut self.may_lose_rows) {
            self.lost_rows = self.incident.forget_lost_rows()?;
        }
        self.incident.release.wait_until_whole()
    }

    pub fn check_healthy(&self) -> Outcome {
        eventually(SETTLING, || require(self.status(None)?.is_healthy, || "it didn't stay healthy".to_owned()))
    }

    /// Prints the line of the incident. After a failure, it adds the cluster's state to the log.
    pub fn report(&self, result: &Outcome) {
        let namespace = &self.incident.release.namespace.name;
        let ending = match (result, self.lost_rows) {
            (Ok(()), 0) => "healthy".to_owned(),
            (Ok(()), rows) => format!("healthy, without {rows} rows as announced"),
            (Err(failure), _) => format!("FAILED: {failure}"),
        };
        let commands = if self.commands.is_empty() { "no command".to_owned() } else { self.commands.join("; ") };
        let line = format!("{} {} | {commands} | {ending}", self.name, self.incident);
        let line = line.replace(&format!(" {RELEASE} -n {namespace}"), "").replace(" --yes", "");
        self.run.report.add(
            &line,
            self.incident.hits().next().is_some(),
            result.is_ok().then_some(self.commands.len()),
        );
        // The result matters more than its log.
        let _ = self.log.note(&line);
        if result.is_err() {
            let logs = (0..3).map(|ordinal| format!("logs {RELEASE}-{ordinal} --tail=100"));
            for arguments in ["get nodes,pods,pvc -o wide", "events"].map(str::to_owned).into_iter().chain(logs) {
                let _ = self.log.run(&format!("kubectl -n {namespace} --request-timeout=5s {arguments}"));
            }
        }
    }

    fn has_dead_node(&self) -> bool {
        self.incident.hits().any(|victim| victim.is_dead() && !victim.is_restored())
    }

    fn status(&self, figure: Option<Figure>) -> Outcome<Status> {
        let output =
            self.log.run(&format!("rqchart status {RELEASE} -n {} -o json", self.incident.release.namespace.name))?;
        require(matches!(output.code, 0 | 1), || format!("status could not run: {}", output.stderr.trim()))?;
        if let Some(figure) = figure {
            self.run.report.measure(figure, output.time);
        }
        Ok(serde_json::from_str(&output.stdout)?)
    }

    fn count(&mut self, command: String) -> Outcome {
        require(self.commands.len() < MAX_COMMANDS, || format!("it needs one more command: {command}"))?;
        self.commands.push(command);
        self.last_recovery = None;
        Ok(())
    }

    /// Counts the return of a node as a command, also if the person of another release was faster.
    fn count_returned_nodes(&mut self) -> Outcome {
        let returned = self.incident.hits().filter(|victim| victim.is_dead() && victim.is_restored());
        let commands = returned.map(|victim| bring_back(&victim.node));
        let missing: Vec<_> = commands.filter(|command| !self.commands.contains(command)).collect();
        missing.into_iter().try_for_each(|command| self.count(command))
    }

    fn act(&mut self, action: Action<'_>, status: &Status) -> Outcome {
        match action {
            Action::BringBack(victim) => {
                self.count(bring_back(&victim.node))?;
                self.log.note(&bring_back(&victim.node))?;
                victim.restore()
            }
            Action::Run(line) => {
                self.count(line.clone())?;
                self.run_command(&line, status)
            }
        }
    }

    fn run_command(&mut self, line: &str, status: &Status) -> Outcome {
        let (is_recovery, start) = (line.starts_with("rqchart recover"), Instant::now());
        let output = thread::scope(|scope| {
            let command = scope.spawn(|| self.log.run(line));
            let mut is_measuring = is_recovery && status.leader.is_none();
            while is_measuring {
                sleep(Duration::from_secs(1));
                is_measuring = !command.is_finished();
                if self.has_leader() {
                    self.run.report.measure(Figure::Quorum, start.elapsed());
                    break;
                }
            }
            command.join().expect("it returns its errors")
        })?;
        let last_line = output.stderr.lines().last().unwrap_or_default();
        require(output.code == 0, || format!("exit code {}: {last_line}", output.code))?;
        self.may_lose_rows |= output.stdout.contains(MAY_LOSE_ROWS) || output.stderr.contains(MAY_LOSE_ROWS);
        self.last_recovery = is_recovery.then_some(start);
        Ok(())
    }

    fn has_leader(&self) -> bool {
        let dead = || self.incident.victims.iter().filter(|victim| victim.is_dead() && !victim.is_restored());
        let pods = self.incident.release.pods().unwrap_or_default();
        pods.iter().any(|pod| !pod.is_on(dead()) && leads(pod) == Some(true))
    }
}

fn bring_back(node: &str) -> String {
    format!("(bring {node} back)")
}
