//! SQLite is the oracle: after a mistake, newer writes and a restore, the rows are those that the newer writes alone leave.
//!
//! `$RQCHART_MISTAKES` is the number of scenarios. Their seeds count up from `$RQCHART_SEED`.

use std::collections::BTreeMap;
use std::ops::Range;

use rqchart_live::internal::{SqlInput, SqlSession};
use rqchart_tests::sample::{is_quick, sample};
use rusqlite::Connection;

use super::database::{Database, LITTLE_MEMORY, block_on, download, dump};
use super::scenario::{Scenario, differences, rows_by_tag};
use crate::sql::cluster::Cluster;

fn seeds(default: u32) -> Range<u32> {
    let setting = |name, default| std::env::var(name).map_or(default, |number| number.parse().unwrap());
    let start = setting("RQCHART_SEED", 0);
    start..start + setting("RQCHART_MISTAKES", default)
}

fn play(database: &Database, scenario: &Scenario, writes: &str) {
    database.run(&format!("BEGIN; {} COMMIT", scenario.setup));
    database.back_up();
    database.run(&format!("{}; {writes}", scenario.mistake));
}

/// Loses one transaction after each few, and starts again. Returns the number of runs.
fn restore_with_interruptions(database: &mut Database, flags: &str, seed: u32) -> u32 {
    database.memory = LITTLE_MEMORY;
    let has_finished = |_: &u32| {
        database.fails_after = Some(1 + seed as usize % 3);
        let restore = database.plan(flags).unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        let result = database.send(&restore);
        result
            .inspect_err(|error| assert!(error.to_string().contains("leadership lost"), "seed {seed}: {error}"))
            .is_ok()
    };
    (1..100).find(has_finished).expect("each run makes progress")
}

#[test]
fn the_rows_are_those_of_the_newer_writes_alone() {
    let mut tally = BTreeMap::<_, u32>::new();
    for seed in sample(seeds(200)) {
        let (mut database, mut scenario) = (Database::local(true), Scenario::new(seed, "t"));
        let may_change_parents = seed % 4 == 0;
        if may_change_parents {
            database.allow("reused-keys");
        }
        let (writes, right) = scenario.separate_writes(may_change_parents);
        play(&database, &scenario, &writes);
        let Scenario { flags, setup, mistake, .. } = &scenario;
        let restore =
            database.plan(flags).unwrap_or_else(|error| panic!("seed {seed}: {error}\n{setup}{mistake};\n{writes}"));
        let runs = if seed % 2 == 0 {
            database.send(&restore).map(|_| 1).unwrap()
        } else {
            restore_with_interruptions(&mut database, flags, seed)
        };
        assert_eq!(dump(&database.present()), dump(&right), "seed {seed}: {restore:#?}\n{setup}{mistake};\n{writes}");
        assert_eq!(database.plan(flags).unwrap().transactions, 0, "seed {seed}");
        for (name, has_happened) in [
            ("interrupted", runs > 1),
            ("created", restore.tables.iter().any(|it| it.is_created)),
            ("reset", restore.tables.iter().any(|it| it.is_selected && it.updated > 0)),
            ("cascaded", restore.tables.iter().any(|it| !it.is_selected && it.inserted > 0)),
            ("relinked", restore.tables.iter().any(|it| !it.is_selected && it.updated > 0)),
            ("with triggers", !restore.triggers.is_empty()),
        ] {
            *tally.entry(name).or_default() += u32::from(has_happened);
        }
    }
    eprintln!("{tally:?}");
    assert!(is_quick() || seeds(200).len() < 200 || tally.values().all(|count| *count >= 5), "{tally:?}");
}

#[test]
fn no_newer_write_is_lost() {
    let mut restored = 0;
    for seed in sample(seeds(200)) {
        let (mut database, mut scenario) = (Database::local(true), Scenario::new(seed, "t"));
        let writes = scenario.any_writes();
        play(&database, &scenario, &writes);
        let (old, before) =
            (rows_by_tag(&Connection::open(database.backup()).unwrap()), rows_by_tag(&database.present()));
        let Scenario { flags, setup, mistake, .. } = &scenario;
        let context = format!("seed {seed}\n{setup}{mistake};\n{writes}");
        // Only a table without a primary key can have a unique value that a changed row still has.
        match database.plan(flags) {
            Ok(restore) => restored += database.send(&restore).expect(&context).inserted,
            Err(error) => assert!(error.to_string().contains("UNIQUE"), "{error}: {context}"),
        }
        let present = database.present();
        let after = rows_by_tag(&present);
        for tag in differences(&before, &after).into_iter().filter(|tag| before.contains_key(tag)) {
            assert!(old.contains_key(&tag) && after.contains_key(&tag), "the row {tag} is harmed: {context}");
        }
        for write in writes.lines().filter(|write| write.starts_with("UPDATE")).rev().take(1) {
            present.execute_batch(write).unwrap();
            let tag = write.trim_end_matches(';').rsplit(' ').next().unwrap().parse().unwrap();
            assert!(!before.contains_key(&tag) || rows_by_tag(&present) == after, "{write} is undone: {context}");
        }
        assert!(!present.prepare("PRAGMA foreign_key_check").unwrap().exists([]).unwrap(), "{context}");
    }
    assert!(restored > 0);
}

/// Each third scenario is interrupted, and each third runs as a script of `shell`.
#[test]
fn three_nodes_end_with_the_same_rows() {
    let Some(mut cluster) = Cluster::start(3) else { return };
    // Versions of SQLite differ in what they store, so the oracle is another rqlited.
    let Some(other) = Cluster::start(1) else { return };
    let right = Database::on(other.node(0));
    for seed in sample(seeds(24)) {
        let (mut database, mut scenario) = (Database::on(cluster.node(0)), Scenario::new(seed, &format!("s{seed}t")));
        let (writes, _) = scenario.separate_writes(false);
        play(&database, &scenario, &writes);
        match seed % 3 {
            0 => drop(database.restore(&scenario.flags)),
            1 => drop(restore_with_interruptions(&mut database, &scenario.flags, seed)),
            _ => {
                let script: String = database.plan(&scenario.flags).unwrap().sql().map(Result::unwrap).collect();
                let (mut session, script) = (SqlSession::new(cluster.node(0)), format!("SELECT 1; {script}"));
                let answer = block_on(async {
                    let plan = session.plan(&script, SqlInput::Script).await.unwrap();
                    session.answer(&plan).await.unwrap()
                });
                assert_eq!((answer.error, answer.warnings), (None, Vec::new()), "{script}");
            }
        }
        right.run(&format!("BEGIN; {}{writes} COMMIT", scenario.setup));
    }
    // A restart runs each statement again.
    cluster.restart();
    cluster.catch_up();
    let folder = tempfile::tempdir().unwrap();
    for node in 0..3 {
        let file = folder.path().join(node.to_string());
        download(cluster.node(node), &file);
        let connection = Connection::open(file).unwrap();
        connection.execute_batch("DROP TABLE mark").unwrap();
        let (actual, expected) = (dump(&connection), dump(&right.present()));
        assert!(actual.keys().eq(expected.keys()), "node {node}");
        for (table, rows) in &expected {
            assert_eq!(&actual[table], rows, "{table} on node {node}");
        }
    }
}
