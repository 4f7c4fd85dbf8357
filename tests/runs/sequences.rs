//! Plays random commands while hooks and workloads fail, hang or start late, pods of the database are down, volumes grow and people
//! step in. It checks the rules of docs/shipping.md after each.
//!
//! It sees only what a user sees. `RQCHART_SEQUENCES=500` plays more of them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use rqchart_live::RevisionStatus::Succeeded;
use rqchart_tests::sample::sample_size;
use rqchart_tests::simulated::acts::Random;
use serde_json::json;
use tempfile::TempDir;
use tokio::sync::Notify;

use crate::person::{Failure, Person, advised_rollback, argument, block_on, database, during_wait, folder, namespace};
use crate::server::Server;
use crate::workloads::{ordinary_job, uploads, version_of};

const SEQUENCES: u32 = 12;
const COMMANDS: usize = 10;
const STOP: &str = "kubectl delete job ";

/// A release, and what its user knows.
struct Game<'a> {
    server: Arc<Server>,
    folder: &'a TempDir,
    /// The version that a rollback has yet to reach.
    rollback: Option<String>,
    /// The last version that was ready. `None` if that is unknown, or if a rollback has left it.
    good: Option<String>,
    /// Whether the last change was interrupted, or has named a Job that goes on.
    may_have_hook: bool,
    voters: u32,
    /// The size of all volumes in the values, in GiB.
    size: u32,
    log: Vec<String>,
}

/// How a command is disturbed.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Disturbance {
    None,
    /// Ctrl-C after so many changes of objects.
    SignalAfter(u32),
    /// Ctrl-C while it waits for the application.
    SignalInWait,
    /// Another person runs `rollback` then.
    SecondRun,
}

/// A pipeline without a wait ships two versions that crash, and then somebody changes the database.
const BAD_DAY: [&str; 3] =
    ["apply --app broken", "apply --app also-broken", "apply --app also-broken --set revision=b"];

fn random_command(random: &mut Random) -> String {
    let version = random.choose(&["1", "2", "3", "4", "broken", "also-broken"]);
    let flags = [
        "",
        "",
        "--wait",
        "--atomic",
        "--atomic --wait-for-jobs",
        "--no-hooks",
        "--backup-dir",
        "--set revision=a",
        "--set paused=true",
        "--new-selector",
        "--new-selector --atomic",
    ];
    match random.below(12) {
        0..=1 => "rollback".to_owned(),
        2 => "restore --from FILE".to_owned(),
        3 => "delete".to_owned(),
        _ => format!("apply --app {version} {}", random.choose(&flags)),
    }
}

impl Game<'_> {
    #[track_caller]
    fn require(&self, holds: bool, rule: &str) {
        assert!(holds, "{rule}:\n{}", self.log.join("\n"));
    }

    /// Adds the flags that would only clutter the log.
    fn complete(&self, line: &str) -> String {
        let Some(version) = argument(line, "--app") else { return line.to_owned() };
        let job = if line.contains("--wait-for-jobs") { ordinary_job(version) } else { String::new() };
        let size = format!("{}Gi", self.size);
        format!("{line} --set replicas={},storage.size={size} {} {job}", self.voters, uploads(&size))
    }

    fn person(&self) -> Person {
        Person::new(&self.server, self.folder, |_| {})
    }

    fn fork(&self) -> Self {
        Self {
            server: self.server.fork(),
            rollback: self.rollback.clone(),
            good: self.good.clone(),
            log: self.log.clone(),
            ..*self
        }
    }

    fn running(&self) -> Option<String> {
        self.server.running()
    }

    fn settings(&self) -> Option<String> {
        self.server.get("configmaps", "web")?["data"]["version"].as_str().map(str::to_owned)
    }

    fn has_succeeded(&self, job: &str, version: &str) -> bool {
        self.server.workloads.lock().unwrap().successes.contains(&format!("{job} {version}"))
    }

    fn remove_faults(&mut self) {
        self.log.push("the faults end".to_owned());
        self.server.keep_down(&[]);
        self.server.remove_faults();
        let events = self.server.take_events();
        self.require(events.is_empty() || self.may_have_hook, "a hook that is reported as failed must not start");
    }

    fn add_fault(&mut self, random: &mut Random, line: &str) {
        if random.below(5) == 0 {
            let pods = *random.choose(&[&["rqdb-0"][..], &["rqdb-0", "rqdb-2"]]);
            self.log.push(format!("down: {pods:?}"));
            return self.server.keep_down(pods);
        }
        let job = match line {
            "rollback" => "undo",
            "delete" => "export",
            _ => *random.choose(&["migrate", "migrate", "notify"]),
        };
        let mut workloads = self.server.workloads.lock().unwrap();
        match random.below(9) {
            0 | 1 if line.contains("--wait-for-jobs") => workloads.failing = Some("seed"),
            0 | 1 => workloads.failing = Some(job),
            2 => workloads.endless = Some(job),
            3 => workloads.late = Some((job, "ContainerCreating")),
            4 => workloads.late = Some((job, "ImagePullBackOff")),
            _ => return,
        }
        self.log.push(format!(
            "failing: {:?}, endless: {:?}, late: {:?}",
            workloads.failing, workloads.endless, workloads.late
        ));
    }

    /// Returns the version that a command asks for.
    async fn requested(&self, line: &str) -> Option<String> {
        let Some(number) = line.strip_prefix("rollback") else { return argument(line, "--app").map(str::to_owned) };
        let mut history = self.person().cluster.history("rqdb").await.unwrap();
        history.pop();
        let target = match number.split(' ').find_map(|word| word.parse::<u32>().ok()) {
            Some(number) => history.iter().find(|it| it.number == number),
            None if self.rollback.is_some() => return self.rollback.clone(),
            None => history.iter().rfind(|it| it.status == Succeeded),
        };
        target?.objects().iter().find_map(|it| version_of(&it.object))
    }

    /// Runs a command. Returns `None` if Ctrl-C has ended it.
    async fn run(&self, line: &str, disturbance: Disturbance) -> Option<Result<(), String>> {
        let stop = Arc::new(Notify::new());
        let signal = Arc::clone(&stop);
        let count = AtomicU32::new(0);
        *self.server.observer.lock().unwrap() = Some(Box::new(move |_| {
            if Disturbance::SignalAfter(count.fetch_add(1, Relaxed)) == disturbance {
                signal.notify_one();
            }
        }));
        let person = self.person();
        let line = self.complete(line);
        let result = tokio::select! {
            biased;
            () = stop.notified() => None,
            () = during_wait(&self.server), if disturbance == Disturbance::SignalInWait => None,
            result = Box::pin(person.run(&line)) => Some(result.map_err(|Failure(message)| message)),
        };
        person.clean_up().await;
        result
    }

    /// Runs a command, and checks the rules. Returns its error.
    async fn play(&mut self, line: &str, disturbance: Disturbance) -> Option<String> {
        if disturbance == Disturbance::SecondRun {
            self.fork().step_in(line).await;
        }
        let requested = self.requested(line).await;
        let before = [self.running(), self.settings()];
        let is_repair = self.server.get("services", "rqdb-client").is_some_and(|it| it["spec"]["type"] == "NodePort");
        let result = self.run(line, disturbance).await;
        let events = self.server.take_events();
        self.log.push(format!("$ {line} ({disturbance:?})\n  {events}\n  {result:?}"));
        self.require(!events.contains('!'), "no hook may be stopped, or run without a database");

        for (job, version) in
            events.split(", ").filter_map(|it| it.split_once(' ')).filter(|(name, _)| !name.starts_with("web"))
        {
            let is_own = match job {
                "export" | "forget" => {
                    line.starts_with("delete")
                        && (self.may_have_hook || before[0].as_deref().is_none_or(|it| it == version))
                }
                "undo" => line.starts_with("rollback") && requested.as_deref() == Some(version),
                _ => requested.as_deref() == Some(version),
            };
            self.require(is_own, "a command must start only its own Jobs");
        }
        if let Some(version) = &requested {
            let has_hooks = line.starts_with("apply") && !line.contains("--no-hooks") && !line.contains("paused");
            let has_arrived = before
                .iter()
                .zip([self.running(), self.settings()])
                .any(|(old, new)| new.as_ref() == Some(version) && *old != new);
            if has_hooks && before[0].is_some() && has_arrived && events.contains("migrate") {
                self.require(
                    self.has_succeeded("migrate", version),
                    "the old application must keep its objects until the migration",
                );
            }
            if result == Some(Ok(())) {
                let is_mere_repair = is_repair && !events.contains("migrate");
                self.check_success(line, version, has_hooks && !is_mere_repair).await;
            }
        }
        self.note_result(line, requested, result.as_ref()).await;
        result?.err()
    }

    async fn check_success(&self, line: &str, version: &str, has_hooks: bool) {
        self.require(
            [self.running(), self.settings()].iter().all(|it| it.as_deref() == Some(version)),
            "success must mean that the application is applied",
        );
        if !has_hooks {
            return;
        }
        self.require(!must_fail(line), "a wait must see the broken workload");
        let mut jobs = ["migrate", "notify"].into_iter().chain(line.contains("--wait-for-jobs").then_some("seed"));
        self.require(jobs.all(|job| self.has_succeeded(job, version)), "a Job must stay due until it has succeeded");
        let again = self.fork();
        let result = again.run(line, Disturbance::None).await;
        // Without anything to do, it asks whether the database is healthy.
        let may_fail = !self.server.pods.lock().unwrap().down.is_empty();
        self.require(
            (result == Some(Ok(())) || may_fail) && again.server.events().is_empty(),
            "a run without changes must run no hook",
        );
    }

    async fn note_result(&mut self, line: &str, requested: Option<String>, result: Option<&Result<(), String>>) {
        match self.person().cluster.history("rqdb").await.unwrap().pop() {
            Some(last) if last.status != Succeeded => {
                if line.starts_with("rollback") && last.description.starts_with("rollback") {
                    self.rollback = requested;
                }
            }
            _ => self.rollback = None,
        }
        // Without a database, a run can't tell whether the version that it finds is to blame.
        let lacks_database = self.voters == 1 && !self.server.pods.lock().unwrap().down.is_empty();
        if line.starts_with("delete") || line.starts_with("rollback") || line.contains("paused") || lacks_database {
            self.good = None;
        }
        if let Some(running) = self.running().filter(|it| !it.ends_with("broken")) {
            self.good = (result == Some(&Ok(())) && !line.contains("paused")).then_some(running);
        }
        let names_hook = result.is_some_and(|it| it.as_ref().is_err_and(|error| error.contains(STOP)));
        if names_hook {
            let problems = self.person().problems().await;
            self.require(problems.iter().any(|it| it.next.contains(STOP)), "status must say how to stop the hook");
        }
        let is_refused = result.is_some_and(|it| it.as_ref().is_err_and(|error| !error.contains("step ")));
        if line.starts_with("restore") || is_refused {
            self.may_have_hook |= names_hook;
        } else {
            self.may_have_hook = names_hook || result.is_none();
        }
    }

    /// Lets a rollback interrupt the wait of a command, if that has one.
    async fn step_in(mut self, line: &str) {
        let (first, second, line) = (self.person(), self.person(), self.complete(line));
        let mut run = Box::pin(first.run(&line));
        tokio::select! {
            _ = &mut run => return,
            () = during_wait(&self.server) => {}
        }
        self.server.take_events();
        let (stopped, rollback) = tokio::join!(run, Box::pin(second.run("rollback")));
        let [stopped, rollback] = [stopped, rollback].map(|result| result.err().map(|Failure(message)| message));
        let events = self.server.take_events();
        self.log.push(format!("$ {line}\n  {stopped:?}\n$ rollback (beside it)\n  {events}\n  {rollback:?}"));
        if stopped.is_some_and(|error| error.contains("has stopped this run")) {
            self.require(!events.contains("notify"), "a stopped run must start no hook");
            let is_kept_out = rollback.is_some_and(|error| error.contains("Try again"));
            self.require(!is_kept_out, "a rollback that has stopped a run must go on");
        }
        self.check_way_back().await;
    }

    /// The command of the rule, and at most one that it prints, bring back a working application, and delete no volume.
    async fn check_way_back(&self) {
        let mut game = self.fork();
        game.server.remove_faults(); // a hook that runs is an exception
        let person = game.person();
        let version = |it: &rqchart_live::Revision| it.objects().iter().find_map(|it| version_of(&it.object));
        let works = |version: Option<String>| version.is_some_and(|it| !it.ends_with("broken"));
        let history = person.cluster.history("rqdb").await.unwrap();
        let has_worked = |it: &rqchart_live::Revision| it.status == Succeeded && works(version(it));
        if !history.iter().rev().skip(1).any(has_worked) {
            return;
        }
        let desired = Box::pin(person.cluster.earlier_application("rqdb", None)).await;
        let Ok(desired) = desired else { return game.require(false, "the rule must name a revision") };
        let has_steps = person.cluster.unfinished(&desired).await.unwrap().is_some_and(|it| !it.is_desired);
        if game.server.closure().is_some() || has_steps && !game.server.pods.lock().unwrap().down.is_empty() {
            return;
        }
        let volumes = game.server.volumes();
        let mut next = Some("rollback --application".to_owned());
        let expected = game.good.clone().filter(|_| !works(game.running()));
        for _ in 0..2 {
            let Some(line) = next.take() else { break };
            let error = Box::pin(person.run(&line)).await.err().map(|Failure(message)| message);
            game.log.push(format!("$ {line} (the way back)\n  {error:?}"));
            next = error.as_deref().and_then(advised_rollback);
        }
        let is_back = expected.is_none_or(|good| game.running() == Some(good));
        game.require(is_back, "two commands must bring back the last good application");
        game.require(game.server.volumes().is_superset(&volumes), "going back must delete no volume");
        let is_temporary = |it: &Arc<serde_json::Value>| it["metadata"]["name"] != "web";
        game.require(!game.server.list("deployments").iter().any(is_temporary), "no temporary Deployment may stay");
    }

    /// Runs each command that an error advises, on a copy of the release.
    async fn follow_advice(&self, line: &str, error: &str) {
        let named =
            error.lines().filter_map(|text| Some(text.split_once(": rqchart ")?.1.replace(" rqdb -n default", "")));
        let mut commands: Vec<_> =
            named.filter(|it| ["rollback", "restore", "history"].iter().any(|verb| it.starts_with(verb))).collect();
        if error.contains("same command") || error.contains("the command again") {
            commands.push(line.to_owned());
        }
        if error.contains("add --no-hooks") {
            commands.push(format!("{line} --no-hooks"));
        }
        for command in commands {
            let mut game = self.fork();
            game.remove_faults();
            let error = Box::pin(game.play(&command, Disturbance::None)).await;
            game.require(error.is_none_or(|error| may_fail(&command, &error)), "the advice must work");
        }
        if let Some((_, rest)) = error.split_once(STOP) {
            let mut game = self.fork();
            game.server.delete(&format!("jobs/{}", rest.split(' ').next().unwrap()));
            game.server.take_events();
            game.may_have_hook = false;
            game.remove_faults();
            let error = Box::pin(game.play("apply --app 5", Disturbance::None)).await;
            game.require(error.is_none(), "a stopped hook must not be in the way");
        }
    }
}

fn must_fail(line: &str) -> bool {
    line.contains("broken") && (line.contains("--wait") || line.contains("--atomic"))
}

/// A broken version also fails without a flag, if the selector changes.
fn may_fail(line: &str, error: &str) -> bool {
    must_fail(line) || error.contains("Deployment/web-next-") && error.contains("ImagePullBackOff")
}

async fn play_sequence(seed: u64, folder: &TempDir) {
    let mut random = Random(seed);
    let voters = if seed.is_multiple_of(3) { 3 } else { 1 };
    let log = vec![format!("seed {seed}, {voters} voters")];
    let mut game =
        Game { server: namespace(1), folder, rollback: None, good: None, may_have_hook: false, voters, size: 1, log };
    let mut line = "apply --app 1".to_owned();
    for _ in 0..COMMANDS {
        if random.below(4) > 0 {
            game.remove_faults();
            game.add_fault(&mut random, &line);
        }
        let is_ordinary = line.starts_with("apply") && !line.contains("--set");
        if random.below(10) == 0
            && is_ordinary
            && game.running().is_some()
            && game.server.database_of_clients().is_some()
        {
            game.log.push("somebody edits the Service".to_owned());
            game.server.patch("services/rqdb-client", json!({ "spec": { "type": "NodePort" } }));
        }
        if random.below(8) == 0 {
            game.size += 1;
            game.log.push("the volumes grow".to_owned());
        }
        // `interrupted` has restores and deletions.
        let disturbance = match random.below(12) {
            _ if !(line.starts_with("apply") || line == "rollback") => Disturbance::None,
            0..=2 => Disturbance::SignalAfter(random.below(24)),
            3 | 4 => Disturbance::SignalInWait,
            5 | 6 => Disturbance::SecondRun,
            _ => Disturbance::None,
        };
        if let Some(error) = Box::pin(game.play(&line, disturbance)).await {
            game.follow_advice(&line, &error).await;
        }
        Box::pin(game.check_way_back()).await;
        if random.below(5) > 0 {
            line = random_command(&mut random);
        }
    }
    game.remove_faults();
    for line in ["apply --app 6"].into_iter().chain(BAD_DAY) {
        Box::pin(game.play(line, Disturbance::None)).await;
    }
    Box::pin(game.check_way_back()).await;
}

/// Plays every second sequence, so that two threads share them.
fn play_half(first: u64) {
    let count =
        std::env::var("RQCHART_SEQUENCES").map_or(sample_size(SEQUENCES).into(), |count| count.parse().unwrap());
    let fails = |seed: &u64| {
        std::panic::catch_unwind(|| block_on(Box::pin(play_sequence(*seed, &folder(&database("file", 1)))))).is_err()
    };
    let failed: Vec<_> = (first..=count).step_by(2).filter(fails).collect();
    assert!(failed.is_empty(), "these seeds fail: {failed:?}");
}

#[test]
fn the_rules_hold_with_odd_seeds() {
    play_half(1);
}

#[test]
fn the_rules_hold_with_even_seeds() {
    play_half(2);
}
