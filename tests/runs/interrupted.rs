//! Stops each kind of run at each of its steps and after each change of an object, and goes on with each command that a person might try.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, LazyLock, Mutex};

use rqchart_tests::sample::sample;
use tempfile::TempDir;
use tokio::sync::Notify;

use crate::person::{BACKUP, Failure, Person, SMALL_MEMORY, argument, block_on, database, folder, namespace};
use crate::server::{CLAIMS, Server};

/// The backup that the CronJob makes after the interruption.
const LATER_BACKUP: &str = "rqdb-20200102T000000Z.sqlite";
const FROM_COPY: &str = "apply --from-copy latest";

static WRITTEN: LazyLock<Vec<u8>> = LazyLock::new(|| database("written", 1));

/// A kind of run.
struct Run {
    /// The flags of each `apply`.
    flags: String,
    /// The commands that have installed the release, after which clients have written.
    before: &'static [&'static str],
    command: &'static str,
    backup_bytes: u32,
    /// What happens to the application if the same command goes on.
    events: &'static str,
}

impl Run {
    fn new(before: &'static [&'static str], command: &'static str) -> Self {
        Self { flags: String::new(), before, command, backup_bytes: 1, events: "" }
    }

    /// The backups are too large for the Raft log, so a load scales the cluster in.
    fn with_large_backups(self) -> Self {
        Self { flags: SMALL_MEMORY.to_owned(), backup_bytes: 600_000, ..self }
    }

    fn with_flags(self, flags: &str) -> Self {
        Self { flags: flags.to_owned(), ..self }
    }

    fn with_events(self, events: &'static str) -> Self {
        Self { events, ..self }
    }

    fn line(&self, command: &str) -> String {
        if command.starts_with("apply") { format!("{command} {}", self.flags) } else { command.to_owned() }
    }

    fn check(&self) {
        let (start, folder) = (namespace(self.backup_bytes), folder(&database("file", self.backup_bytes)));
        for command in self.before {
            block_on(async { Person::new(&start, &folder, |_| {}).ok(&self.line(command)).await });
            start.pods.lock().unwrap().write(&database("old", 1));
        }
        start.take_events();
        let (mut states, mut faults) = (Vec::<(String, Arc<Server>)>::new(), Vec::new());
        for (number, (step, killed)) in block_on(self.run_until(&start, &folder, None)).into_iter().enumerate() {
            let mut add = |stop: &str, state: Arc<Server>| {
                let is_new =
                    states.iter().all(|(_, it)| it.versions() != state.versions() || !it.has_same_pods(&state));
                states.extend(is_new.then(|| (format!("{stop} at step {number} ({step})"), state)));
                is_new
            };
            // Otherwise Ctrl-C only releases the lock.
            let needs_clean_up = has_helper_job(&killed) || killed.closure().as_deref() == Some("replacing-data");
            if add("kill", killed) && needs_clean_up {
                add("Ctrl-C", block_on(self.run_until(&start, &folder, Some(number))).pop().unwrap().1);
            }
        }
        assert!(states.len() > 2, "the run was hardly interrupted");
        let mut commands =
            vec![self.command, "apply", "rollback", "restore --from-copy latest", "delete --delete-volumes"];
        commands.dedup();
        let cases = states.iter().flat_map(|state| commands.iter().map(move |command| (state, command)));
        for ((stop, state), command) in sample(cases) {
            let fault = block_on(self.go_on(&state.fork(), &folder, command)).err();
            faults.extend(fault.map(|Failure(fault)| format!("{stop}, then `{command}`: {fault}")));
        }
        println!("{}: {} states", self.command, states.len());
        assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    }

    /// Returns each step and each change of an object, with the cluster at that moment.
    ///
    /// With `last`, the run gets Ctrl-C at the step with that number, and the last cluster is the one after that.
    async fn run_until(&self, start: &Server, folder: &TempDir, last: Option<usize>) -> Vec<(String, Arc<Server>)> {
        let (server, stop, states) = (start.fork(), Arc::new(Notify::new()), Arc::new(Mutex::new(Vec::new())));
        let (weak, signal, recorded) = (Arc::downgrade(&server), Arc::clone(&stop), Arc::clone(&states));
        let on_step = Arc::new(move |text: &str| {
            let mut states = recorded.lock().unwrap();
            if Some(states.len()) == last {
                signal.notify_one();
            }
            states.push((text.to_owned(), weak.upgrade().unwrap().fork()));
        });
        let on_change = Arc::clone(&on_step);
        *server.observer.lock().unwrap() = Some(Box::new(move |_| on_change("a change")));
        let (person, line) = (Person::new(&server, folder, move |text| on_step(text)), self.line(self.command));
        tokio::select! {
            biased;
            () = stop.notified() => drop(person.clean_up().await),
            () = person.ok(&line) => {}
        }
        assert!(!has_helper_job(&server), "a Job is left");
        let mut states = states.lock().unwrap();
        states.push(("the end".to_owned(), server.fork()));
        std::mem::take(&mut states)
    }

    /// Runs a command, and follows the advice if it is refused.
    async fn go_on(&self, server: &Arc<Server>, folder: &TempDir, command: &str) -> Result<(), Failure> {
        let was_open = server.database_of_clients().is_some();
        require(
            server.database_of_clients().is_none_or(|it| !is_empty(server, &it)),
            "clients have an empty database",
        )?;
        {
            let mut pods = server.pods.lock().unwrap();
            if was_open {
                pods.write(&WRITTEN);
            }
            let backup = pods.database().cloned();
            pods.store.extend(backup.map(|backup| (LATER_BACKUP.to_owned(), backup)));
            pods.loads.clear();
        }
        // Who installs a release that has no trace, or has deleted its database, asks for an empty one.
        let has_no_trace = server.list("secrets").is_empty() || self.command.starts_with("delete");
        let asks_for_empty = has_no_trace && server.list(CLAIMS).len() == 1;
        let opens_empty = Arc::new(AtomicBool::new(false));
        let flag = Arc::clone(&opens_empty);
        *server.observer.lock().unwrap() = Some(Box::new(move |server| {
            flag.fetch_or(server.database_of_clients().is_some_and(|it| is_empty(server, &it)), Relaxed);
        }));

        let (person, mut lines) = (Person::new(server, folder, |_| {}), vec![self.line(command)]);
        let mut output = String::new();
        while let Err(Failure(message)) = Box::pin(person.run(lines.last().unwrap())).await {
            output = format!("{output}\n$ {}\n{message}", lines.last().unwrap());
            // Nothing is there to roll back, restore or delete.
            if ["has no release rqdb", "has no earlier revision"].iter().any(|it| message.contains(it)) {
                return Ok(());
            }
            require(lines.len() == 1, &format!("the advice fails:{output}"))?;
            match self.advice(&person, &lines[0], &message).await {
                Some(advice) if advice.is_empty() => break,
                advice => lines.push(advice.ok_or_else(|| Failure(format!("no advice:{output}")))?),
            }
        }
        let check = |condition, fault: &str| require(condition, &format!("{fault}, after {lines:?}{output}"));
        let has_run = |verb| lines.iter().any(|line| line.starts_with(verb));
        check(asks_for_empty || !opens_empty.load(Relaxed), "clients have got an empty database")?;
        let (database, pods) = (server.database_of_clients(), server.pods.lock().unwrap().clone());
        check(!pods.loads.contains(&pods.first_database), "the backup of an empty database was loaded")?;
        let events = server.events();
        let once: BTreeSet<_> = events.split(", ").filter(|it| !it.starts_with("web")).collect();
        check(
            !events.contains('!') && once.iter().all(|it| it.is_empty() || events.matches(it).count() == 1),
            &events,
        )?;
        if command == self.command {
            check(events == self.events, &format!("the events are {events}"))?;
        }
        if has_run("delete") {
            let left = ["statefulsets", "deployments", "services", "cronjobs", "jobs", "pods", "secrets"]
                .map(|it| server.list(it).len());
            return check(left == [0; 7] && server.list(CLAIMS).len() == 1, &format!("objects are left: {left:?}"));
        }
        check(database.is_some(), "clients are locked out")?;
        check(!was_open || has_run("restore") || database.as_ref() == Some(&WRITTEN), "the clients' writes are lost")?;
        if self.command.starts_with(FROM_COPY) && !was_open && !asks_for_empty {
            check(database.as_ref() == Some(&pods.store[BACKUP]), "the database isn't the backup")?;
        }
        Ok(())
    }

    /// Returns the first command that a refusal names. If that is `status`, it is the advice for its first error, or empty if it has none.
    async fn advice(&self, person: &Person, line: &str, message: &str) -> Option<String> {
        let named = message.lines().find_map(|line| Some(line.split_once("rqchart ")?.1));
        match named.map(|command| command.replace(" rqdb -n default", "")) {
            Some(command) if command.starts_with("status") => {
                let Some(error) = person.problems().await.into_iter().find(|it| it.is_error) else {
                    return Some(String::new());
                };
                Some(error.next.split_once("rqchart ")?.1.replace(" rqdb -n default", ""))
            }
            Some(command) => Some(self.line(&command)),
            None if message.ends_with("add --no-hooks") => Some(format!("{line} --no-hooks")),
            None => Some(format!("{line} --allow {}", argument(&message.replace('\n', " "), "--allow")?)),
        }
    }
}

fn require(condition: bool, fault: &str) -> Result<(), Failure> {
    if condition { Ok(()) } else { Err(Failure(fault.to_owned())) }
}

fn has_helper_job(server: &Server) -> bool {
    server.list("jobs").iter().any(|job| job["metadata"]["annotations"]["helm.sh/hook"].is_null())
}

fn is_empty(server: &Server, database: &[u8]) -> bool {
    server.pods.lock().unwrap().first_database == database
}

#[test]
fn an_install_from_a_backup() {
    Run::new(&[], FROM_COPY).with_flags("--set replicas=1 --app 1").with_events("migrate 1, web 1, notify 1").check();
}

#[test]
fn an_install_from_a_large_backup() {
    Run::new(&[], FROM_COPY).with_large_backups().check();
}

#[test]
fn a_change() {
    Run::new(&["apply"], "apply --set revision=a").check();
}

#[test]
fn a_migration() {
    let run = Run::new(&["apply --app 1"], "apply --app 2 --atomic").with_flags("--set replicas=1");
    run.with_events("migrate 2, web 2, notify 2").check();
}

#[test]
fn a_change_that_loads_a_backup() {
    let flags = "--set replicas=1,storage.ephemeral=true --allow data-lost";
    Run::new(&["apply"], "apply --set revision=a").with_flags(flags).check();
}

#[test]
fn a_rollback() {
    Run::new(&["apply --set replicas=1", "apply"], "rollback").check();
}

#[test]
fn a_restore() {
    Run::new(&["apply"], "restore --from-copy latest").with_large_backups().check();
}

#[test]
fn a_deletion() {
    Run::new(&["apply"], "delete --delete-volumes")
        .with_flags("--set replicas=1 --app 1")
        .with_events("export 1, forget 1")
        .check();
}
