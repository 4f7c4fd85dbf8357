//! Damages disks at random, and then only runs the commands that `status --rows` prints.
//!
//! The oracle doesn't use rqchart: a second container searches each volume for the texts of the acknowledged rows.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write as _;
use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::{Status, line_after, unattended};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::version;
use rqchart_tests::workload::checks::require;
use serde_json::json;

use crate::damage::{ALL_ROWS, Damage, ITEMS, crash, curl, damage_pod, fill, final_rows, in_pod, take_snapshot};
use crate::release::{Release, setting};

/// The number of tests that share the seeds.
const PARTS: u64 = 4;
/// The most commands that a repair may take.
const COMMANDS: usize = 12;
/// Prints the number of each row whose text is in the input.
const FIND_ROWS: &str = "grep -ao 'OTE-[0-9][0-9][0-9][0-9] ' | cut -c 5-8 | sort -u";

const ITEM_TABLES: [&str; 3] = [
    ITEMS,
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code TEXT COLLATE NOCASE UNIQUE, note)",
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code, note); CREATE INDEX by_code ON item (lower(code))",
];

/// Each kind of table that rqlited has built in, with a write. `$i` is a new number.
const OTHER_TABLES: [(&str, &str); 10] = [
    ("CREATE VIRTUAL TABLE a USING fts5 (text)", "INSERT INTO a VALUES ('word $i')"),
    (
        "CREATE VIRTUAL TABLE b USING fts5 (text, content='', tokenize=trigram)",
        "INSERT INTO b (rowid, text) VALUES ($i, 'word $i')",
    ),
    (
        "CREATE VIRTUAL TABLE c USING fts4 (text); CREATE VIRTUAL TABLE c2 USING fts4aux (c)",
        "INSERT INTO c VALUES ('word $i')",
    ),
    (
        "CREATE VIRTUAL TABLE d USING fts3 (text); CREATE VIRTUAL TABLE d2 USING fts3tokenize",
        "INSERT INTO d VALUES ('word $i')",
    ),
    ("CREATE VIRTUAL TABLE e USING rtree (id, x, y)", "INSERT INTO e VALUES ($i, $i, $i + 1)"),
    ("CREATE VIRTUAL TABLE f USING rtree_i32 (id, x, y)", "INSERT INTO f VALUES ($i, $i, $i + 1)"),
    ("CREATE VIRTUAL TABLE g USING geopoly ()", "INSERT INTO g (_shape) VALUES (geopoly_regular($i, 0, 1, 4))"),
    ("CREATE TABLE h (a, b COLLATE NOCASE, PRIMARY KEY (a, b)) WITHOUT ROWID", "INSERT INTO h VALUES ($i, 'b')"),
    (
        "CREATE TABLE i (a INT, b INT AS (a * 2) UNIQUE) STRICT; CREATE VIRTUAL TABLE i2 USING dbstat",
        "INSERT INTO i VALUES ($i)",
    ),
    (
        "CREATE VIRTUAL TABLE j USING fts5 (text); CREATE VIRTUAL TABLE j2 USING fts5vocab (j, row)",
        "INSERT INTO j VALUES ('w$i')",
    ),
];

const FILES: [&str; 5] = ["raft.db", "db.sqlite", "db.sqlite-wal", "wsnapshots/*/data.db", "wsnapshots/*/meta.json"];

#[derive(Debug)]
struct Case {
    formation: &'static str,
    items: &'static str,
    /// Positions in `OTHER_TABLES`.
    others: BTreeSet<usize>,
    pods: Vec<Fate>,
    /// Whether the database file keeps its time, as after a fault of the disk.
    is_silent: bool,
    /// Whether a new disk gets a snapshot, and not the whole log.
    has_short_log: bool,
    /// Whether the pods take a snapshot of their damage.
    stores_damage: bool,
}

#[derive(Debug, Clone, Copy)]
struct Fate {
    damage: Option<Damage>,
    crashes: bool,
}

fn any_damage(random: &mut Random) -> Damage {
    use Damage::{
        Cut, Deleted, Emptied, IndexPage, IndexedValue, LogHeader, LogPage, OlderFolder, Page, PlainValue, SnapshotPage,
    };
    let file = *random.choose(&FILES);
    let in_place = *random.choose(&[Page, IndexPage, IndexedValue, PlainValue, SnapshotPage, LogHeader, LogPage]);
    *random.choose(&[in_place, in_place, in_place, Cut(file), Emptied(file), Deleted(file), OlderFolder])
}

fn is_of_log(damage: Damage) -> bool {
    use Damage::{Cut, Deleted, Emptied, LogHeader, LogPage};
    matches!(damage, LogHeader | LogPage | Cut("raft.db") | Emptied("raft.db") | Deleted("raft.db"))
}

fn is_of_database(damage: Damage) -> bool {
    match damage {
        Damage::Cut(file) | Damage::Emptied(file) | Damage::Deleted(file) => file.starts_with("db."),
        _ => matches!(damage, Damage::Page | Damage::IndexPage | Damage::IndexedValue | Damage::PlainValue),
    }
}

impl Case {
    /// Each fourth seed has no damage.
    fn new(seed: u64) -> Self {
        let mut random = Random(seed);
        let voters = *random.choose(&[1, 1, 2, 3, 3, 3, 3, 5]);
        let (usual, first, is_healthy) = (any_damage(&mut random), random.below(voters), seed.is_multiple_of(4));
        let mut pods = Vec::new();
        for ordinal in 0..voters {
            let other = any_damage(&mut random);
            let damage =
                if ordinal == first { Some(usual) } else { *random.choose(&[None, None, Some(usual), Some(other)]) };
            let damage = damage.filter(|_| !is_healthy);
            // rqlited notices these only when it starts.
            let needs_start = damage.is_some_and(|damage| damage == Damage::OlderFolder || is_of_log(damage));
            pods.push(Fate { damage, crashes: random.below(3) == 0 || needs_start });
        }
        let others = (0..if is_healthy { 6 } else { 1 }).map(|_| random.below(10) as usize).collect();
        let [is_silent, has_short_log] = [(); 2].map(|()| *random.choose(&[false, true]));
        let (formation, items) = (*random.choose(&["ordered", "parallel"]), *random.choose(&ITEM_TABLES));
        Self { formation, items, others, pods, is_silent, has_short_log, stores_damage: random.below(4) == 0 }
    }

    fn values(&self) -> String {
        let sleep = ["sh", "-c", "trap exit TERM; sleep 86400 & wait"];
        let security = json!({ "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } });
        let mounts = json!([{ "name": "data", "mountPath": "/volume" }]);
        let reader = json!({
            "name": "oracle", "image": version::image(), "command": sleep, "securityContext": security, "volumeMounts": mounts,
        });
        json!({ "replicas": self.pods.len(), "formation": self.formation, "extraContainers": [reader] }).to_string()
    }

    fn count(&self, is_counted: impl Fn(Option<Damage>) -> bool) -> usize {
        self.pods.iter().filter(|pod| is_counted(pod.damage)).count()
    }

    /// Whether a disk certainly has all rows in a form that the cluster can use. A majority of older folders may outvote it.
    fn must_keep_all(&self) -> bool {
        let is_whole = |damage: Option<Damage>| match damage {
            Some(damage) if is_of_database(damage) => !self.stores_damage,
            Some(damage) => self.pods.len() == 1 && is_of_log(damage),
            None => true,
        };
        self.count(is_whole) > 0 && self.count(|damage| damage == Some(Damage::OlderFolder)) == 0
    }

    /// Whether the changed value may stay, because nothing proves it wrong.
    fn may_keep_changed_value(&self, was_decided: bool) -> bool {
        let changed = self.count(|damage| matches!(damage, Some(Damage::PlainValue | Damage::IndexedValue)));
        let is_outvoted = self.count(|damage| damage.is_none()) * 2 > self.pods.len();
        changed > 0 && !is_outvoted && (self.stores_damage || was_decided)
    }
}

/// Returns the command and the message of the first error. `None` if the release is healthy.
fn advice(release: &Release) -> Outcome<Option<(String, String)>> {
    // A pod that restarts, or an election, has advice that only waits.
    let mut last = String::new();
    for _ in 0..40 {
        let (code, output) = release.run("rqchart status --rows -o json 2>status.log");
        match serde_json::from_str::<Status>(&output) {
            Ok(status) if status.is_healthy && code == 0 => return Ok(None),
            Ok(status) => {
                let is_repair = |next: &str| next.starts_with("rqchart ") && !next.starts_with("rqchart status");
                let first =
                    status.problems.first().filter(|it| is_repair(&it.next) && !it.message.contains("is safe yet"));
                if let Some(problem) = first {
                    return Ok(Some((problem.next.clone(), problem.message.clone())));
                }
            }
            Err(_) => {}
        }
        last = output;
        sleep(Duration::from_secs(4));
    }
    Err(Failure::new(format!("status names no repair:\n{last}\n{}", fs::read_to_string(release.path("status.log"))?)))
}

fn disks(release: &Release) -> Outcome<String> {
    release.ok("kubectl get pvc -o jsonpath='{.items[*].metadata.uid}'")
}

fn numbers(output: &str) -> BTreeSet<u32> {
    output.lines().filter_map(|line| line.parse().ok()).collect()
}

fn rows_on_disks(release: &Release, voters: usize) -> Outcome<BTreeSet<u32>> {
    let search = |ordinal| {
        let files =
            "sh -c 'find /volume -type f -exec cat {} + 2>/dev/null | tr -c \"A-Z0-9 -\" \"\\n\" | grep OTE- || :'";
        release.ok(&format!("kubectl exec rqdb-{ordinal} -c oracle -- {files} | {FIND_ROWS}"))
    };
    Ok(numbers(&(0..voters).map(search).collect::<Outcome<String>>()?))
}

/// Returns the rows in the saved files that the commands have named.
fn saved_rows(release: &Release) -> Outcome<BTreeSet<u32>> {
    let named = "$(grep -o '[^ ]*-before-[^ ]*\\.\\(tar\\|sqlite\\)' repair.log)";
    Ok(numbers(&release.ok(&format!("touch repair.log; cat /dev/null {named} 2>/dev/null | {FIND_ROWS}"))?))
}

/// Follows the advice until the release is healthy. Returns the commands, in which "decision" stands for that of a person, and
/// the rows that the disks had before the first one.
fn follow_advice(release: &Release, voters: usize) -> Outcome<(Vec<String>, BTreeSet<u32>)> {
    let (mut commands, mut rows) = (Vec::new(), BTreeSet::new());
    while let Some((next, message)) = advice(release)? {
        require(commands.len() < COMMANDS, || "the advice never ends".to_owned())?;
        if commands.is_empty() {
            rows = rows_on_disks(release, voters)?;
            require(!rows.is_empty(), || "the oracle finds no row".to_owned())?;
        }
        let before = disks(release)?;
        release.ok("rm -f rescued.sqlite")?;
        let code = run_and_log(release, &message, &next.replace("FILE", "good.sqlite"))?;
        commands.push(next.replace(&format!(" rqdb -n {}", release.namespace), "").replace("rqchart ", ""));
        if message.contains("you must decide") && next.starts_with("rqchart backup") {
            require(disks(release)? == before, || "a disk is gone before a decision".to_owned())?;
            // The way out of a decision must work, too.
            let file = if code == 0 { "rescued.sqlite" } else { "good.sqlite" };
            let flag = if message.contains("--start-over") { " --start-over" } else { "" };
            let decision = match line_after(&message, "--rebuild for ") {
                Ok(rest) => format!("recover --rebuild {}", rest.split('.').next().unwrap_or_default()),
                Err(_) => format!("restore --from {file}{flag}"),
            };
            run_and_log(release, "A person decides", &format!("rqchart {decision}"))?;
            commands.push(format!("decision: {decision}"));
        }
    }
    Ok((commands, rows))
}

/// Returns the exit code. A failure is no error, because `status` must then name the next step.
fn run_and_log(release: &Release, reason: &str, command: &str) -> Outcome<i32> {
    let (code, output) = release.run(&format!("{} --timeout 150", unattended(command)));
    let mut log = fs::File::options().create(true).append(true).open(release.path("repair.log"))?;
    writeln!(log, "{reason}\n$ {command}\n{output}exit code {code}")?;
    Ok(code)
}

/// Examines and backs up a healthy release while a client writes to each of its tables.
fn examine_under_writes(release: &Release, case: &Case) -> Outcome {
    let writes: Vec<_> = case.others.iter().map(|at| format!(r#"\"{}\""#, OTHER_TABLES[*at].1)).collect();
    let write =
        format!(r#"{} -H 'Content-Type: application/json' -d "[{}]""#, curl(0, "db/execute"), writes.join(", "));
    let writer = format!("for i in $(seq 2000); do [ ! -e stop ] || break; {write}; done >writes.log 2>&1 &");
    let look = "rqchart status --rows && rqchart status --rows && rqchart backup -o busy.sqlite";
    release.ok(&format!("{writer}\ncode=0; {look} || code=$?; touch stop; wait; grep -c rows_affected writes.log; ! grep error writes.log && exit $code"))
        .map(drop)
}

fn run_case(release: &Release, case: &Case) -> Outcome<String> {
    let voters = case.pods.len();
    release.install()?;
    let schema: Vec<_> = [case.items].into_iter().chain(case.others.iter().map(|at| OTHER_TABLES[*at].0)).collect();
    fill(release, &schema.join("; "), voters, case.has_short_log)?;
    let is_healthy = case.count(|damage| damage.is_some()) == 0;
    if is_healthy {
        examine_under_writes(release, case)?;
    }
    for (ordinal, pod) in case.pods.iter().enumerate() {
        if pod.damage != Some(Damage::OlderFolder) {
            release.ok(&in_pod(ordinal, "rm -r ../older"))?;
        }
        // rqlited can crash at once.
        let result = pod.damage.map(|damage| damage_pod(release, ordinal, damage, case.is_silent));
        result
            .filter(|result| !result.as_ref().is_err_and(|it| it.to_string().contains("exit code 137")))
            .transpose()?;
        if case.stores_damage && pod.damage.is_some_and(is_of_database) {
            _ = take_snapshot(release, ordinal); // the damage can prevent it
        }
    }
    for (ordinal, _) in case.pods.iter().enumerate().filter(|(_, pod)| pod.crashes) {
        crash(release, ordinal);
    }
    let (commands, had) = follow_advice(release, voters)?;
    require(!is_healthy || commands.is_empty(), || format!("a healthy release got the advice {commands:?}"))?;

    let ((rows, is_changed), saved) = (final_rows(release, voters)?, saved_rows(release)?);
    let summary =
        format!("{} rows{}, after {commands:?}", rows.len(), if is_changed { " with the changed value" } else { "" });
    let lost: Vec<_> = had.iter().filter(|row| !rows.contains(row) && !saved.contains(row)).collect();
    require(lost.is_empty(), || format!("{summary}: these rows are in no named file: {lost:?}"))?;
    let was_decided = commands.iter().any(|command| command.starts_with("decision"));
    let has_enough = rows.len() == ALL_ROWS as usize || !case.must_keep_all();
    require(has_enough && (!is_changed || case.may_keep_changed_value(was_decided)), || {
        format!("it has ended with {summary}")
    })?;
    Ok(format!("{summary}; only in files: {}", had.difference(&rows).count()))
}

/// Runs a case that the seeds seldom reach. With `loses_rows`, some rows must end up only in saved files.
pub fn run_fixed(release: &Release, damage: &[Option<Damage>], loses_rows: bool) -> Outcome {
    let pods = damage.iter().map(|damage| Fate { damage: *damage, crashes: true }).collect();
    let case = Case {
        pods,
        formation: "parallel",
        has_short_log: true,
        stores_damage: true,
        is_silent: false,
        ..Case::new(1)
    };
    let release = Release::new(&format!("{}-case", release.namespace), &case.values(), false)?;
    let log = || fs::read_to_string(release.path("repair.log")).unwrap_or_default();
    let summary = run_case(&release, &case).map_err(|failure| Failure::new(format!("{failure}\n{}", log())))?;
    eprintln!("     {damage:?}: {summary}");
    require(summary.ends_with("only in files: 0") != loses_rows, || format!("{summary}\n{}", log()))
}

/// Runs a part of the seeds from `RQCHART_FIRST_DAMAGE` on. `RQCHART_DAMAGES` is the number of all seeds.
pub fn run(release: &Release, part: u64) -> Outcome {
    let first = setting("RQCHART_FIRST_DAMAGE", 1);
    let mut failures = Vec::new();
    // Each part gets some of the seeds without damage, which are quicker.
    for seed in (first..first + setting("RQCHART_DAMAGES", 20)).filter(|seed| (seed + seed / 4) % PARTS == part) {
        let case = Case::new(seed);
        let release = Release::new(&format!("{}-{seed}", release.namespace), &case.values(), false)?;
        let result = run_case(&release, &case);
        let log = fs::read_to_string(release.path("repair.log")).unwrap_or_default();
        match result {
            Ok(summary) => eprintln!("     seed {seed}: {case:?}: {summary}"),
            Err(failure) => {
                eprintln!("     seed {seed} FAILED: {case:?}\n{failure}\n{log}"); // at once, because a run takes long
                failures.push(seed);
            }
        }
    }
    require(failures.is_empty(), || format!("these seeds have failed: {failures:?}"))
}
