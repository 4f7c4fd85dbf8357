//! Tests what a pod does with a disk that may come from another release. `../backup/owner.rs` has the tests that need a real rqlited.

use crate::pod::{CONFIGURATION, Pod, configuration, fqdn};
use crate::start::{Way, expected, start};
use crate::{Test, tests};

const THREE: &[&str] = &["rqdb-0", "rqdb-1", "rqdb-2"];
/// Never change the name or the text of the mark: disks have it.
const MARK: &str = "data/rqchart-owner";
const HOME: &str = "rqdb.rqdb-headless.shop\n";
const REMOVED: &str = "Connected to http://rqdb:4001\nbye~\n";

pub fn tests() -> Vec<Test> {
    tests![
        a_new_disk_is_marked,
        a_released_disk_is_marked_only_if_rqlited_lists_this_pod,
        a_marked_disk_is_not_opened_twice,
        a_foreign_disk_waits_without_raft,
        a_foreign_disk_never_starts_a_cluster,
        a_foreign_disk_joins_with_an_empty_folder,
        a_foreign_disk_stays_until_a_quorum_has_answered,
        a_disk_that_cannot_be_opened_is_not_called_empty,
        a_pod_on_a_foreign_disk_is_neither_empty_nor_a_cluster,
        all_pods_on_foreign_disks_start,
    ]
}

fn from_production() -> String {
    configuration(THREE).replace(".shop.", ".production.")
}

fn from_another_name() -> String {
    configuration(THREE).replace("rqdb", "old")
}

fn a_new_disk_is_marked() {
    let pod = Pod::new("rqdb-1").members("rqdb-0", &[]).members("rqdb-2", &[]).with_text(MARK, "another\n");
    start(&pod);
    assert_eq!(pod.read(MARK), HOME);
}

fn a_released_disk_is_marked_only_if_rqlited_lists_this_pod() {
    for (members, mark) in [
        (configuration(THREE), HOME),
        (configuration(THREE).replace("cluster.local", "example.org"), HOME),
        (configuration(THREE).replace(".shop.svc.cluster.local", ""), ""),
        (configuration(&["rqdb-0", "rqdb-2"]), ""),
        (configuration(&[]), ""),
    ] {
        let pod = Pod::new("rqdb-1").with_unmarked_data(&members);
        let (run, started) = start(&pod);
        assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Notifies, &[]), "{members}");
        assert_eq!((pod.read(MARK).as_str(), run.out, started.leftovers), (mark, vec![], vec![]), "{members}");
        assert!(pod.started("isolated").unwrap().has_ended());
    }
}

fn a_marked_disk_is_not_opened_twice() {
    let pod = Pod::new("rqdb-1").with_data();
    start(&pod);
    assert!(pod.started("isolated").is_none());
}

fn a_foreign_disk_waits_without_raft() {
    let similar = |from, to| configuration(THREE).replace(from, to);
    for members in [from_production(), from_another_name(), similar(".shop.", ".shop-2."), similar("headless", "peers")]
    {
        for mark in ["", "rqdb.rqdb-headless.production\n"] {
            let pod = Pod::new("rqdb-1").with_unmarked_data(&members).with_text(MARK, mark).rounds(2);
            let run = pod.run("start.sh", &["-http-cert=a", "-auto-backup=b", "-cdc-config=c"]);
            assert!(pod.started("rqlited").is_none() && run.out[0].contains("Raft stays off"), "{run:?}");
            let isolated = pod.started("isolated").unwrap();
            let flags = isolated.arguments.join(" ");
            assert!(flags.starts_with("-http-cert=a -node-id=rqdb-1-isolated "), "{flags}");
            assert!(
                flags.contains(" -raft-addr=127.0.0.1:4002 ") && flags.contains(" -join=127.0.0.1:4002 "),
                "{flags}"
            );
            assert!(isolated.has_ended() && pod.has("data/raft.db") && pod.read(MARK) != HOME);
        }
    }
}

fn a_foreign_disk_never_starts_a_cluster() {
    let pod = Pod::new("rqdb-0").with_unmarked_data(&from_production()).members("rqdb-1", &[]).members("rqdb-2", &[]);
    let pod = pod.rounds(3);
    let run = pod.run("start.sh", &["-auto-restore=a"]);
    assert!(pod.started("rqlited").is_none() && pod.has("data/raft.db"), "{run:?}");
}

fn a_foreign_disk_joins_with_an_empty_folder() {
    let pod = Pod::new("rqdb-1").with_unmarked_data(&from_production()).members_after(1, "rqdb-2", &["rqdb-2"]);
    let pod = pod.answers(&fqdn("rqdb-2"), ".remove rqdb-1", REMOVED).rounds(1);
    assert_eq!(start(&pod).1.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[2, 0]), &[]));
    assert!(!pod.has("data/raft.db") && pod.has_set_aside("data/raft.db"));
    assert_eq!(pod.read(MARK), HOME);
}

fn a_foreign_disk_stays_until_a_quorum_has_answered() {
    let pod = Pod::new("rqdb-1").with_unmarked_data(&from_production()).members("rqdb-2", &["rqdb-0", "rqdb-2"]);
    let pod = pod.answers(&fqdn("rqdb-2"), ".remove rqdb-1", "Connected to a\nERR! leader not found\n").rounds(2);
    pod.run("start.sh", &[]);
    assert!(pod.started("rqlited").is_none() && pod.has("data/raft.db"));
}

/// `rqchart apply` starts an install over if the log says that a pod has no data.
fn a_disk_that_cannot_be_opened_is_not_called_empty() {
    let pod = Pod::new("rqdb-1").with_unmarked_data("").with_text("isolated.complaint", "log not found\n");
    let run = pod.run_with_errors("start.sh", &[]);
    assert_eq!((run.status.code(), run.out), (Some(1), vec![]));
    assert_eq!(pod.read("err"), "start.sh: rqlited cannot open this disk:\nlog not found\n");
}

fn a_pod_on_a_foreign_disk_is_neither_empty_nor_a_cluster() {
    for members in [from_production(), from_another_name()] {
        let beside = |pod: Pod| pod.members("rqdb-1", &[]).answers(&fqdn("rqdb-2"), CONFIGURATION, &members);
        let empty = beside(Pod::new("rqdb-0")).rounds(2);
        empty.run("start.sh", &[]);
        assert!(empty.started("rqlited").is_none());
        // After a recovery, the only member couldn't start with -join alone.
        let survivor = beside(Pod::new("rqdb-0")).with_data();
        assert_eq!(start(&survivor).1.arguments, expected(&survivor, "rqdb-0", 3, &Way::Bootstraps(3), &[]));
    }
}

/// In an ordered formation, the last pod can have the newest log.
fn all_pods_on_foreign_disks_start() {
    for members in [from_production(), from_another_name()] {
        for (pods, is_ready) in [(2, true), (3, false)] {
            let pod = Pod::new("rqdb-1").answers("127.0.0.1", "readyz?noleader", "[+]node ok");
            let pod = THREE[..pods].iter().fold(pod, |pod, name| pod.answers(&fqdn(name), CONFIGURATION, &members));
            assert_eq!(pod.run("ready.sh", &[]).status.success(), is_ready, "{pods} pods with {members}");
        }
    }
}
