//! Damages the disk of a pod in a known way, and checks the repair. `random_damage` has the generated cases.

use std::collections::BTreeSet;
use std::fs;

use rqchart_tests::advice::{line_after, unattended};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::require;

use crate::release::Release;

pub const DATA: &str = "/rqlite/file/data";
/// The rows up to these numbers are in the backup, in the stored snapshots, and in the WALs and the Raft logs.
pub const BACKUP_ROWS: u32 = 300;
const SNAPSHOT_ROWS: u32 = 350;
pub const ALL_ROWS: u32 = 400;

/// The table `item`, in which `note` has no index.
pub const ITEMS: &str = "CREATE TABLE item (id INTEGER PRIMARY KEY, code TEXT UNIQUE, note)";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Damage {
    Page,
    IndexPage,
    IndexedValue,
    /// SQLite can't notice this.
    PlainValue,
    SnapshotPage,
    LogHeader,
    LogPage,
    Cut(&'static str),
    Emptied(&'static str),
    Deleted(&'static str),
    /// The folder from the time of the backup returns, as with a snapshot of the volume.
    OlderFolder,
}

/// Returns a command that sends a request to a pod.
pub fn curl(ordinal: usize, path: &str) -> String {
    format!(r#"curl -fsS -m 60 "http://$(kubectl get pod rqdb-{ordinal} -o jsonpath={{.status.podIP}}):4001/{path}""#)
}

pub fn in_pod(ordinal: usize, script: &str) -> String {
    format!("kubectl exec rqdb-{ordinal} -c rqlite -- sh -ec 'cd {DATA}; {script}'")
}

pub fn crash(release: &Release, ordinal: usize) {
    _ = release.run(&format!("kubectl exec rqdb-{ordinal} -c rqlite -- sh -c 'kill -ABRT 1'"));
}

/// Makes a pod take a snapshot, which stores any damage.
pub fn take_snapshot(release: &Release, ordinal: usize) -> Outcome {
    let download = r#". /etc/rqlite/env.sh; echo .backup /dev/null | shell 60 backup $here -P "/db/backup?noleader&" | grep written"#;
    release.ok(&format!("kubectl exec rqdb-{ordinal} -c rqlite -- sh -c '{download}' /etc/rqlite/x")).map(drop)
}

/// Each row has its number as a text, so that it can be found in any file.
fn add_items(release: &Release, from: u32, to: u32) -> Outcome {
    let rows: Vec<_> = (from..=to).map(|id| format!("({id}, 'CODE-{id:04}', 'NOTE-{id:04} {:300}')", "")).collect();
    release.execute(&format!("INSERT INTO item (id, code, note) VALUES {}", rows.join(", ")))?;
    release.wait_for("! rqchart status -o json | grep '\"lag\": [1-9]'", 0, &[])
}

/// Leaves the backup `good.sqlite` and each pod's folder `older`, and `all.sqlite` with the pages of each pod's database file.
pub fn fill(release: &Release, schema: &str, voters: usize, has_short_log: bool) -> Outcome {
    schema.split("; ").try_for_each(|statement| release.execute(statement))?;
    release.execute("CREATE INDEX by_id ON item (printf('%0100d', id))")?; // it has many pages
    add_items(release, 1, BACKUP_ROWS)?;
    release.ok("rqchart backup -o good.sqlite")?;
    (0..voters).try_for_each(|ordinal| release.ok(&in_pod(ordinal, "cp -a . ../older")).map(drop))?;
    add_items(release, BACKUP_ROWS + 1, SNAPSHOT_ROWS)?;
    for ordinal in 0..voters {
        if has_short_log {
            release.ok(&format!("{} -X POST", curl(ordinal, "snapshot?trailing_logs=1")))?;
        } else {
            take_snapshot(release, ordinal)?;
        }
    }
    release.ok("rqchart backup -o all.sqlite")?;
    add_items(release, SNAPSHOT_ROWS + 1, ALL_ROWS)
}

/// With `is_silent`, the database file keeps its time, as after a fault of the disk.
pub fn damage_pod(release: &Release, ordinal: usize, damage: Damage, is_silent: bool) -> Outcome {
    let zero_page = |file: &str, pages: &str| -> Outcome<String> {
        let page =
            release.ok(&format!("sqlite3 all.sqlite \"SELECT pageno - 1 FROM dbstat WHERE {pages} LIMIT 1\""))?;
        Ok(format!("dd if=/dev/zero of={file} bs=4096 seek={} count=1 conv=notrunc", page.trim()))
    };
    let of_rows = "name = 'item' AND path = '/005/'";
    // In the table, the code is followed by the note.
    let (bytes, row) = (fs::read(release.path("all.sqlite"))?, b"CODE-0123NOTE-0123");
    let at = bytes.windows(row.len()).rposition(|window| window == row).ok_or_else(|| Failure::new("no such row"))?;
    let change = |at: usize| format!("printf X | dd of=db.sqlite bs=1 seek={at} conv=notrunc");
    let newest = |file: &str| format!("$(ls -t {file} | head -n 1)");
    let script = match damage {
        Damage::Page => zero_page("db.sqlite", of_rows)?,
        Damage::IndexPage => zero_page("db.sqlite", "name = 'by_id' AND path = '/001/'")?,
        Damage::IndexedValue => change(at),
        Damage::PlainValue => change(at + 9),
        Damage::SnapshotPage => zero_page(&newest("wsnapshots/*/data.db"), of_rows)?,
        Damage::LogHeader => "dd if=/dev/zero of=raft.db bs=4096 count=2 conv=notrunc".to_owned(),
        Damage::LogPage => "dd if=/dev/zero of=raft.db bs=4096 seek=2 count=8 conv=notrunc".to_owned(),
        Damage::Cut(file) => format!("f={}; dd if=/dev/null of=$f bs=1 seek=$(($(wc -c <$f) / 3))", newest(file)),
        Damage::Emptied(file) => format!(": >{}", newest(file)),
        Damage::Deleted(file) => format!("rm {}", newest(file)),
        Damage::OlderFolder => "cd ..; rm -r data; mv older data; cd data".to_owned(),
    };
    let hide = if is_silent { "touch -c -r /tmp/time db.sqlite" } else { ":" };
    release.ok(&in_pod(ordinal, &format!("touch -r db.sqlite /tmp/time; {script}; {hide}"))).map(drop)
}

/// A change that loads a backup mustn't give the leader's wrong value to the others.
pub fn change_keeps_the_right_rows(release: &Release) -> Outcome {
    fill(release, ITEMS, 3, false)?;
    let leader = release.status()?.leader.and_then(|pod| pod.strip_prefix("rqdb-")?.parse().ok());
    damage_pod(release, leader.ok_or_else(|| Failure::new("no leader"))?, Damage::PlainValue, true)?;
    let change = "rqchart apply rqdb -f values.yaml --set rqlite.foreignKeys=true --allow rows-diverge --yes";
    release.expect(change, 0, &["the leader is damaged or outvoted"])?;
    release
        .expect("rqchart status --rows; rqchart shell -c 'SELECT note FROM item WHERE id = 123'", 0, &["NOTE-0123"])
        .map(drop)
}

/// Returns the numbers of the items, and whether one was changed. Fails unless sqlite3 finds all pods intact and equal.
pub fn final_rows(release: &Release, voters: usize) -> Outcome<(BTreeSet<u32>, bool)> {
    let mut results = BTreeSet::new();
    for ordinal in 0..voters {
        let sql = "PRAGMA integrity_check; SELECT sum(note LIKE 'X%' OR code LIKE 'X%'), group_concat(id) FROM item; \
            SELECT hex(sha3_query('SELECT * FROM item'))";
        let download = curl(ordinal, "db/backup?noleader");
        results.insert(release.wait_for_output(
            &format!("{download} -o pod.sqlite; sqlite3 pod.sqlite \"{sql}\""),
            0,
            &[],
        )?);
    }
    let result = results.first().filter(|_| results.len() == 1);
    let columns = result.and_then(|it| it.strip_prefix("ok\n")?.lines().next()?.split_once('|'));
    let (changed, ids) = columns.ok_or_else(|| Failure::new(format!("the pods are damaged or differ: {results:?}")))?;
    Ok((ids.split(',').filter_map(|id| id.parse().ok()).collect(), changed != "0"))
}

fn expect_all_rows(release: &Release, voters: usize) -> Outcome {
    release.wait_for("rqchart status --rows", 0, &[])?;
    let (rows, is_changed) = final_rows(release, voters)?;
    require(rows.len() == ALL_ROWS as usize && !is_changed, || format!("{} rows, changed: {is_changed}", rows.len()))
}

/// Waits for a diagnosis with some texts, and returns its command.
fn diagnosis(release: &Release, texts: &[&str]) -> Outcome<String> {
    let output = release.wait_for_output("rqchart status --rows", 1, texts)?;
    Ok(unattended(line_after(&output, "next: ")?))
}

/// A leader checks its snapshot only before the first transfer. After that, it sends a damaged one again and again.
pub fn member_cannot_catch_up(release: &Release) -> Outcome {
    fill(release, ITEMS, 3, true)?;
    let leader = release.status()?.leader.unwrap_or_default();
    let leader: usize = leader["rqdb-".len()..].parse().map_err(Failure::new)?;
    let follower = u32::try_from((leader + 1) % 3).map_err(Failure::new)?;
    release.lose_disks(&[follower])?;
    release.wait_until_healthy()?;
    damage_pod(release, leader, Damage::SnapshotPage, true)?;
    release.lose_disks(&[follower])?;
    let advice = release.wait_for_advice("cannot-catch-up", false)?;
    require(release.status()?.may_fail == Some(0), || "a member without rows counts as a voter".to_owned())?;
    let next = format!("--rebuild rqdb-{leader}");
    let output =
        release.expect(&unattended(&advice), 1, &["Handing over the leadership", "are members again", &next])?;
    release.follow(line_after(&output, "next: ")?)?;
    expect_all_rows(release, 3)
}

/// Two of three pods are damaged, clients write, and each repair is killed once.
pub fn majority_is_repaired(release: &Release) -> Outcome {
    fill(release, &format!("{ITEMS}; CREATE TABLE person (mail COLLATE NOCASE)"), 3, false)?;
    for ordinal in [0, 1] {
        damage_pod(release, ordinal, Damage::Page, false)?;
        take_snapshot(release, ordinal)?;
    }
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

/// Neither the commands that only read nor the nightly job store the damage, so a start from the snapshot keeps all rows.
pub fn looking_changes_nothing(release: &Release) -> Outcome {
    fill(release, ITEMS, 1, true)?;
    damage_pod(release, 0, Damage::Page, false)?;
    let list = in_pod(0, "cat clean_snapshot; ls wsnapshots");
    let before = release.ok(&list)?;
    let next = diagnosis(release, &["The database of rqdb-0 is damaged", "starts it from them"])?;
    release.expect("rqchart backup -o refused.sqlite", 2, &["is damaged"])?;
    release.expect("rqchart backup --without-leader -o old.sqlite", 0, &["lacks the later writes"])?;
    release.expect("rqchart backup --job", 2, &["is damaged"])?;
    require(release.ok(&list)? == before, || "a snapshot was taken".to_owned())?;
    // Nobody can create a file in that folder.
    release.expect(&format!("cd /proc; {next}"), 2, &["[data-not-saved]"])?;
    release.kill_at("recover --yes", "Saving the whole disk")?;
    release.expect(&format!("{next}; stat -c 'mode %a' *.rqdb-0.tar"), 0, &["mode 600"])?;
    release.ok("rqchart backup --job")?;
    expect_all_rows(release, 1)
}

/// Only the third pod has the last rows. Its archive is then put back into another release, as the manual says.
pub fn survivor_and_its_archive(release: &Release) -> Outcome {
    fill(release, ITEMS, 3, false)?;
    for ordinal in 0..3 {
        damage_pod(release, ordinal, Damage::Emptied("db.sqlite-wal"), false)?;
    }
    // This comes last, because rqlited can crash of it at once.
    for ordinal in 0..2 {
        damage_pod(release, ordinal, Damage::LogHeader, false)?;
    }
    (0..3).for_each(|ordinal| crash(release, ordinal));
    let next = diagnosis(release, &["The Raft log of rqdb-0", "The Raft log of rqdb-1", "rqdb-2 is intact"])?;
    release.kill_at("recover --yes", "The old files of")?;
    release.wait_for(&next, 0, &["Saving the whole disk of rqdb-2"])?;
    expect_all_rows(release, 3)?;
    let status = release.expect("rqchart status", 0, &["[data-set-aside]"])?;
    release.ok(line_after(&status, "save them: ")?)?;
    release.ok(&format!("tar -tf rqdb-0.tar | grep data/raft.db; {}", line_after(&status, "free their room: ")?))?;

    let steps = &documented("repairs.md", "### Use a saved disk", "sh")[1];
    let steps = steps.replace("ARCHIVE", "$(ls *.rqdb-2.tar | head -n 1)");
    release.answer_yes(&steps)?;
    release.expect("sqlite3 old.sqlite \"SELECT 'rows=' || count(*) FROM item\"", 0, &["rows=400"]).map(drop)
}

/// The stored snapshot has the damage, too.
pub fn only_an_index(release: &Release, damage: Damage) -> Outcome {
    fill(release, ITEMS, 1, true)?;
    damage_pod(release, 0, damage, false)?;
    take_snapshot(release, 0)?;
    let text = match damage {
        Damage::IndexPage => "the tables of rqdb-0 with new indexes (rows: 1400)",
        _ => "row 123 of item has 'XODE-0123' in the table, and 'CODE-0123' in the index",
    };
    release.expect(&diagnosis(release, &[text])?, 0, &["Saving the whole disk of rqdb-0"])?;
    release.execute("UPDATE item SET code = 'CODE-0123' WHERE id = 123")?;
    expect_all_rows(release, 1)
}

/// A restore has scaled to one pod, and is interrupted. Then that pod loses its files.
pub fn disks_that_are_scaled_away(release: &Release) -> Outcome {
    fill(release, ITEMS, 3, false)?;
    release.ok("sqlite3 large.sqlite 'CREATE TABLE t AS SELECT randomblob(20000000)'")?;
    release.signal_at("restore --from large.sqlite --yes", "Loading", rustix::process::Signal::INT)?;
    release.ok(&in_pod(0, "rm -r wsnapshots/* db.sqlite*; dd if=/dev/zero of=raft.db bs=4096 count=2 conv=notrunc"))?;
    crash(release, 0);
    let next = diagnosis(release, &["gives that restore up"])?;
    let output = release.expect(&next, 1, &["Saving the whole disk of rqdb-2"])?;
    release.follow(line_after(&output, "next: ")?)?;
    expect_all_rows(release, 3)?;
    release.ok("test $(kubectl get pods -o name | wc -l) = 3").map(drop)
}
