//! Damages disks at random, and then only runs the commands that `status --rows` prints.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write as _;
use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::{Status, unattended};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::version;
use rqchart_tests::workload::checks::require;

use crate::release::{Release, setting};

/// The number of tests that share the seeds.
const PARTS: u64 = 4;
const DATA: &str = "/rqlite/file/data";
const BACKUP_ROWS: u32 = 300;
const ALL_ROWS: u32 = 350;
/// The most commands that a repair may take.
const COMMANDS: usize = 12;

/// Each schema has the table `item`, in which only `code` has an index.
const SCHEMAS: [&str; 6] = [
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code TEXT UNIQUE, note)",
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code TEXT UNIQUE, note); CREATE TABLE person (mail COLLATE NOCASE)",
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code TEXT COLLATE NOCASE UNIQUE, note)",
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code, note); CREATE INDEX by_code ON item (lower(code))",
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code UNIQUE, note); CREATE VIRTUAL TABLE words USING fts5 (text)",
    "CREATE TABLE item (id INTEGER PRIMARY KEY, code UNIQUE, note); CREATE TABLE pair (a, b, PRIMARY KEY (a, b)) WITHOUT ROWID",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Damage {
    Page,
    IndexedValue,
    /// SQLite can't notice this.
    PlainValue,
    Snapshot,
    RaftLog,
}

#[derive(Debug)]
struct Case {
    values: String,
    schema: &'static str,
    /// For each voter.
    damage: Vec<Option<Damage>>,
    /// Whether the file keeps its time, as after a fault of the disk. Otherwise rqlited puts the damage into its next snapshot.
    is_silent: bool,
    /// Whether a new disk gets a snapshot, and not the whole log.
    has_short_log: bool,
    writes_afterwards: bool,
}

impl Case {
    fn new(seed: u64) -> Self {
        use Damage::{IndexedValue, Page, PlainValue, RaftLog, Snapshot};
        let mut random = Random(seed);
        let voters = *random.choose(&[1, 2, 3, 3, 3, 3, 5, 5]);
        let kinds = [Page, IndexedValue, PlainValue, Snapshot, RaftLog];
        let (usual, first) = (*random.choose(&kinds), random.below(voters));
        let mut damage = Vec::new();
        for ordinal in 0..voters {
            let other = *random.choose(&kinds);
            damage.push(if ordinal == first {
                Some(usual)
            } else {
                *random.choose(&[None, None, Some(usual), Some(other)])
            });
        }
        let values = format!("{{replicas: {voters}, formation: {}}}", random.choose(&["ordered", "parallel"]));
        let schema = *random.choose(&SCHEMAS);
        let [is_silent, has_short_log, writes_afterwards] = [(); 3].map(|()| *random.choose(&[false, true]));
        Self { values, schema, damage, is_silent, has_short_log, writes_afterwards }
    }

    fn count(&self, kinds: &[Damage]) -> usize {
        self.damage.iter().flatten().filter(|damage| kinds.contains(damage)).count()
    }

    /// Whether the cluster may end with some rows. `is_changed` says whether they have the changed plain value.
    fn allows(&self, rows: u32, is_changed: bool, was_decided: bool) -> bool {
        let (voters, changed) = (self.damage.len(), self.count(&[Damage::PlainValue]));
        let has_intact = self.count(&[Damage::Page, Damage::IndexedValue]) < voters;
        let has_untouched =
            self.count(&[Damage::Page, Damage::IndexedValue, Damage::PlainValue, Damage::RaftLog]) < voters;
        let may_win = changed * 2 > voters || changed > 0 && (was_decided || !has_untouched);
        (rows == ALL_ROWS || rows == BACKUP_ROWS && !has_intact) && (!is_changed || may_win)
    }
}

/// Returns a command that sends a request to a pod.
fn curl(ordinal: usize, path: &str) -> String {
    format!(r#"curl -fsS -m 60 "http://$(kubectl get pod rqdb-{ordinal} -o jsonpath={{.status.podIP}}):4001/{path}""#)
}

fn in_pod(ordinal: usize, script: &str) -> String {
    format!("kubectl exec rqdb-{ordinal} -c rqlite -- sh -ec 'cd {DATA}; {script}'")
}

fn add_items(release: &Release, from: u32, to: u32) -> Outcome {
    release.execute(&format!(
        "WITH n(i) AS (SELECT {from} UNION ALL SELECT i + 1 FROM n WHERE i < {to}) \
         INSERT INTO item (id, code, note) SELECT i, printf('CODE-%04d', i), printf('NOTE-%04d %300s', i, '') FROM n"
    ))
}

/// Leaves `good.sqlite` with older rows than the cluster has, and `all.sqlite` with the pages that each pod has.
fn fill(release: &Release, schema: &str, voters: usize, has_short_log: bool) -> Outcome {
    schema.split("; ").try_for_each(|statement| release.execute(statement))?;
    add_items(release, 1, BACKUP_ROWS)?;
    release.ok("rqchart backup -o good.sqlite")?;
    add_items(release, BACKUP_ROWS + 1, ALL_ROWS)?;
    release.wait_for("! rqchart status -o json | grep '\"lag\": [1-9]'", 0, &[])?;
    for ordinal in (0..voters).filter(|_| has_short_log) {
        release.ok(&format!("{} -X POST", curl(ordinal, "snapshot?trailing_logs=1")))?;
    }
    release.ok("rqchart status --rows; rqchart backup -o all.sqlite").map(drop)
}

fn damage_pod(release: &Release, ordinal: usize, damage: Damage, is_silent: bool) -> Outcome {
    let page = "SELECT pageno - 1 FROM dbstat WHERE name = 'item' AND pagetype = 'leaf' LIMIT 1 OFFSET 5";
    let page = release.ok(&format!("sqlite3 all.sqlite \"{page}\""))?;
    let zero = |file: &str| format!("dd if=/dev/zero of={file} bs=4096 seek={} count=1 conv=notrunc", page.trim());
    // In the table, the code is followed by the note.
    let (bytes, row) = (fs::read(release.path("all.sqlite"))?, b"CODE-0123NOTE-0123");
    let at = bytes.windows(row.len()).rposition(|window| window == row).ok_or_else(|| Failure::new("no such row"))?;
    let change = |at: usize| format!("printf X | dd of=db.sqlite bs=1 seek={at} conv=notrunc");
    let script = match damage {
        Damage::Page => zero("db.sqlite"),
        Damage::IndexedValue => change(at),
        Damage::PlainValue => change(at + 9),
        Damage::Snapshot => zero("$(ls -t wsnapshots/*/data.db | head -n 1)"),
        Damage::RaftLog => "dd if=/dev/zero of=raft.db bs=4096 count=2 conv=notrunc".to_owned(),
    };
    let hide = if is_silent { "touch -r /tmp/time db.sqlite" } else { ":" };
    release.ok(&in_pod(ordinal, &format!("touch -r db.sqlite /tmp/time; {script}; {hide}")))?;
    if damage == Damage::RaftLog {
        _ = release.run(&in_pod(ordinal, "kill -ABRT 1"));
    }
    Ok(())
}

/// A change that loads a backup mustn't give the leader's wrong value to the others.
pub fn change_keeps_the_right_rows(release: &Release) -> Outcome {
    fill(release, SCHEMAS[0], 3, false)?;
    let leader = release.status()?.leader.and_then(|pod| pod.strip_prefix("rqdb-")?.parse().ok());
    damage_pod(release, leader.ok_or_else(|| Failure::new("no leader"))?, Damage::PlainValue, true)?;
    let change = "rqchart apply rqdb -f values.yaml --set rqlite.foreignKeys=true --allow rows-diverge --yes";
    release.expect(change, 0, &["the leader is damaged or outvoted"])?;
    release
        .expect("rqchart status --rows; rqchart shell -c 'SELECT note FROM item WHERE id = 123'", 0, &["NOTE-0123"])
        .map(drop)
}

fn disks(release: &Release) -> Outcome<BTreeSet<String>> {
    let uids = release.ok("kubectl get pvc -o jsonpath='{.items[*].metadata.uid}'")?;
    Ok(uids.split_whitespace().map(str::to_owned).collect())
}

/// Returns the command and the message of the first error. `None` if the release is healthy.
fn advice(release: &Release) -> Outcome<Option<(String, String)>> {
    // A pod that restarts, or an election, has advice that only waits.
    let mut last = String::new();
    for _ in 0..60 {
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
        sleep(Duration::from_secs(3));
    }
    Err(Failure::new(format!("status names no repair:\n{last}\n{}", fs::read_to_string(release.path("status.log"))?)))
}

/// Follows the advice until the release is healthy. Returns the commands, in which "decision" stands for that of a person.
fn follow_advice(release: &Release) -> Outcome<Vec<String>> {
    let mut commands = Vec::new();
    while let Some((next, message)) = advice(release)? {
        require(commands.len() < COMMANDS, || "the advice never ends".to_owned())?;
        let before = disks(release)?;
        release.ok("rm -f rescued.sqlite")?;
        let code = run_and_log(release, &message, &next.replace("FILE", "good.sqlite"))?;
        commands.push(next.replace(&format!(" rqdb -n {}", release.namespace), "").replace("rqchart ", ""));
        if message.contains("you must decide") && next.starts_with("rqchart backup") {
            require(disks(release)? == before, || "a disk is gone before a decision".to_owned())?;
            // The way out of a decision must work, too.
            let file = if code == 0 { "rescued.sqlite" } else { "good.sqlite" };
            let flag = if message.contains("--start-over") { " --start-over" } else { "" };
            run_and_log(release, "A person decides", &format!("rqchart restore --from {file}{flag}"))?;
            commands.push(format!("decision: restore --from {file}{flag}"));
        }
    }
    Ok(commands)
}

/// Returns the exit code. A failure is no error, because `status` must then name the next step.
fn run_and_log(release: &Release, reason: &str, command: &str) -> Outcome<i32> {
    let (code, output) = release.run(&format!("{} --timeout 150", unattended(command)));
    let mut log = fs::File::options().create(true).append(true).open(release.path("repair.log"))?;
    writeln!(log, "{reason}\n$ {command}\n{output}exit code {code}")?;
    Ok(code)
}

/// Returns the number of items, and whether one was changed. Fails unless sqlite3 finds all pods intact and equal.
fn final_rows(release: &Release, voters: usize) -> Outcome<(u32, bool)> {
    let mut results = BTreeSet::new();
    for ordinal in 0..voters {
        let sql = "PRAGMA integrity_check; SELECT count(*), sum(note LIKE 'X%') FROM item; SELECT hex(sha3_query('SELECT * FROM item'))";
        let download = curl(ordinal, "db/backup?noleader");
        results.insert(release.wait_for_output(
            &format!("{download} -o pod.sqlite; sqlite3 pod.sqlite \"{sql}\""),
            0,
            &[],
        )?);
    }
    let counts = results
        .first()
        .filter(|_| results.len() == 1)
        .and_then(|it| it.strip_prefix("ok\n")?.lines().next()?.split_once('|'));
    let (rows, changed) = counts.ok_or_else(|| Failure::new(format!("the pods are damaged or differ: {results:?}")))?;
    Ok((rows.parse().map_err(Failure::new)?, changed != "0"))
}

fn run_case(release: &Release, case: &Case) -> Outcome<String> {
    release.install()?;
    fill(release, case.schema, case.damage.len(), case.has_short_log)?;
    // The Raft logs come last, because they can cost the quorum.
    for is_log in [false, true] {
        for (ordinal, damage) in case.damage.iter().enumerate() {
            let damage = damage.filter(|damage| (*damage == Damage::RaftLog) == is_log);
            damage.map(|damage| damage_pod(release, ordinal, damage, case.is_silent)).transpose()?;
        }
        if case.writes_afterwards && !is_log {
            release.execute("INSERT INTO t VALUES (NULL, 0)")?;
        }
    }
    let commands = follow_advice(release)?;
    let is_unnoticed = commands.is_empty() && case.count(&[Damage::PlainValue]) < case.damage.len();
    require(!is_unnoticed, || "status calls it healthy".to_owned())?;
    let (rows, is_changed) = final_rows(release, case.damage.len())?;
    let summary = format!("{rows} rows{}, after {commands:?}", if is_changed { " with the changed value" } else { "" });
    let was_decided = commands.iter().any(|command| command.starts_with("decision"));
    require(case.allows(rows, is_changed, was_decided), || format!("it has ended with {summary}")).map(|()| summary)
}

/// Runs a part of the seeds from `RQCHART_FIRST_DAMAGE` on. `RQCHART_DAMAGES` is the number of all seeds.
pub fn at_random(release: &Release, part: u64) -> Outcome {
    let first = setting("RQCHART_FIRST_DAMAGE", 1);
    let mut failures = Vec::new();
    for seed in (first..first + setting("RQCHART_DAMAGES", 20)).filter(|seed| seed % PARTS == part) {
        let case = Case::new(seed);
        let release =
            Release::new(&format!("{}-{seed}", release.namespace), &version::with_image(&case.values), false)?;
        let result = run_case(&release, &case);
        eprintln!("     seed {seed}: {} {:?}: {result:?}", case.values, case.damage);
        let log = fs::read_to_string(release.path("repair.log")).unwrap_or_default();
        failures.extend(result.err().map(|failure| format!("seed {seed}: {case:?}\n{failure}\n{log}")));
    }
    require(failures.is_empty(), || failures.join("\n"))
}

/// A leader checks its snapshot only before the first transfer. After that, it sends a damaged one again and again.
pub fn member_cannot_catch_up(release: &Release) -> Outcome {
    fill(release, SCHEMAS[0], 3, true)?;
    let leader = release.status()?.leader.unwrap_or_default();
    let leader: usize = leader["rqdb-".len()..].parse().map_err(Failure::new)?;
    let follower = u32::try_from((leader + 1) % 3).map_err(Failure::new)?;
    release.lose_disks(&[follower])?;
    release.wait_until_healthy()?;
    damage_pod(release, leader, Damage::Snapshot, true)?;
    release.lose_disks(&[follower])?;
    let advice = release.wait_for_advice("cannot-catch-up", false)?;
    require(release.status()?.may_fail == Some(0), || "a member without rows counts as a voter".to_owned())?;
    let next = format!("--rebuild rqdb-{leader}");
    let output =
        release.expect(&unattended(&advice), 1, &["Handing over the leadership", "are members again", &next])?;
    release.follow(rqchart_tests::advice::line_after(&output, "next: ")?)?;
    require(final_rows(release, 3)? == (ALL_ROWS, false), || "rows are missing".to_owned())
}

/// Two of three pods are damaged, clients write, and each repair is killed once.
pub fn majority_is_repaired(release: &Release) -> Outcome {
    fill(release, SCHEMAS[1], 3, false)?;
    [0, 1].into_iter().try_for_each(|ordinal| damage_pod(release, ordinal, Damage::Page, false))?;
    release.expect("rqchart backup -o refused.sqlite", 2, &["is damaged", "--without-leader"])?;
    release.expect("rqchart recover --rebuild rqdb-2 --yes", 2, &["rqdb-2 may be the one that is right"])?;
    crate::certificates::while_writing(release, || {
        for (pod, step) in [("rqdb-0", "Handing over"), ("rqdb-1", "Deleting")] {
            let rebuild = format!("recover rqdb -n {} --rebuild {pod}", release.namespace);
            release.expect(
                "rqchart status --rows",
                1,
                &["NOT healthy", "can't lose another of its 3 voters", &rebuild],
            )?;
            release.kill_at(&format!("{rebuild} --yes"), step)?;
            release.expect(&format!("rqchart {rebuild} --yes"), i32::from(pod == "rqdb-0"), &["are members again"])?;
        }
        Ok(())
    })?;
    release.expect("rqchart status --rows; test ! -e refused.sqlite", 0, &["Their databases are intact"]).map(drop)
}
