//! Tests `owner.sh` with a real rqlited.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};

use serde_json::json;
use tempfile::TempDir;

use super::init::run_script;

const MARK: &str = "rqdb.rqdb-headless.shop\n";
/// With foreign keys, the last statement deletes the row of `child`.
const ROWS: &str =
    "CREATE TABLE parent (id INTEGER PRIMARY KEY); CREATE TABLE child (id REFERENCES parent ON DELETE CASCADE);
    INSERT INTO parent VALUES (1), (2); INSERT INTO child VALUES (1), (2); DELETE FROM parent WHERE id = 1";

/// A disk of `rqdb-0` whose members all have the address of `original`, and whose rows are only in the log.
struct Disk {
    folder: TempDir,
    original: TcpListener,
}

impl Disk {
    /// `others` has the name of each other member, and whether it votes.
    fn new(sql: &str, others: &[(&str, bool)]) -> Option<Self> {
        let disk =
            Self { folder: TempDir::new().unwrap(), original: TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap() };
        disk.original.set_nonblocking(true).unwrap();
        let mut script = format!(
            r#"fqdn=localhost; mkdir "$draft"; open_draft -fk; tell '' "{}"; kill -9 "$private"; wait; adopt_draft"#,
            sql.replace('\n', " ")
        );
        if !others.is_empty() {
            let address = disk.original.local_addr().unwrap().to_string();
            let mut peers = vec![json!({ "id": "rqdb-0", "address": "localhost:1" })];
            peers.extend(others.iter().map(|(id, votes)| json!({ "id": id, "address": address, "non_voter": !votes })));
            fs::write(disk.folder.path().join("peers.json"), json!(peers).to_string()).unwrap();
            script += "; mv peers.json data/raft; open_disk nobody; close_disk";
        }
        run_script(disk.folder.path(), &script)?;
        Some(disk)
    }

    /// Checks its owner. Returns the log, which ends with `waits` if the pod waits for a person, and else with the mark.
    fn start(&self, flags: &str) -> String {
        let script = format!(
            r#"wait_for_adoption() {{
                until grep -qE 'aborting election|not triggering a leader election|starting election' "$waiting/log"; do sleep 0.2; done
                close_disk; echo waits; exit
            }}
            check_owner {flags}; cat "$owner_file""#
        );
        run_script(self.folder.path(), &script).unwrap()
    }

    fn count_children(&self) -> String {
        let script = r#"mkdir "$draft"; mv data "$draft"; open_draft -fk
            until tell rows= "SELECT 'rows=' || count(*) FROM child"; do sleep 1; done; echo "$output" | grep -o 'rows=[0-9]'; close_draft"#;
        run_script(self.folder.path(), script).unwrap()
    }
}

#[test]
fn a_voter_among_others_calls_none_of_them() {
    let Some(disk) = Disk::new(ROWS, &[("rqdb-1", true)]) else { return };
    assert_eq!(disk.start(""), "waits\n");
    assert!(disk.original.accept().is_err());
}

#[test]
fn the_only_voter_adopts_its_disk_without_calling_its_readers() {
    let Some(disk) = Disk::new(ROWS, &[("rqdb-readers-0", false)]) else { return };
    assert_eq!(disk.start("-fk=true"), "waits\n", "its log would be applied without foreign keys");
    let log = disk.start("");
    assert!(log.contains("has adopted the disk") && log.ends_with(MARK), "{log}");
    assert!(disk.original.accept().is_err());
}

#[test]
fn a_single_node_keeps_the_effects_of_its_foreign_keys() {
    let Some(disk) = Disk::new(ROWS, &[]) else { return };
    let log = disk.start("-fk=true");
    assert!(log.contains("has adopted the disk") && log.ends_with(MARK), "{log}");
    assert_eq!(disk.count_children(), "rows=1\n");
}

#[test]
fn a_single_node_starts_even_if_it_cannot_get_its_new_address() {
    let Some(disk) = Disk::new(&format!("{ROWS}; BEGIN; INSERT INTO parent VALUES (3)"), &[]) else { return };
    let log = disk.start("");
    assert!(log.contains("cannot be adopted") && log.ends_with("with an old address\n"), "{log}");
    assert_eq!(disk.count_children(), "rows=1\n");
}

#[test]
fn an_adopted_disk_keeps_the_upload_once() {
    let Some(disk) = Disk::new(ROWS, &[]) else { return };
    let folder = disk.folder.path();
    let uploads = json!({ "type": "file", "sub": { "dir": folder, "name": "upload" } });
    fs::write(folder.join("backup.json"), uploads.to_string()).unwrap();
    fs::write(folder.join("upload"), "newer rows").unwrap();
    let is_kept = || run_script(folder, "uploads=backup.json; check_owner").unwrap().contains("was kept as");
    assert_eq!([is_kept(), is_kept()], [true, false]);
}
