//! A disk is deleted only if other pods are known to have its rows, and to be intact. Damage doesn't block a restore.

use rqchart_live::{Release, Source};
use serde_json::json;

use crate::person::{Person, database, in_namespace};
use crate::server::{CLAIMS, Server};

fn damaged(mut database: Vec<u8>) -> Vec<u8> {
    database[4096..8192].fill(0);
    database
}

async fn install(server: &Server, person: &Person) -> Release {
    person.ok("apply").await;
    for ordinal in 0..3 {
        let annotations = json!({ "volume.kubernetes.io/storage-provisioner": "example.com/disks" });
        server.patch(&format!("{CLAIMS}/data-rqdb-{ordinal}"), json!({ "metadata": { "annotations": annotations } }));
    }
    person.cluster.release(None).await.unwrap()
}

fn set_disks(server: &Server, disks: [&[u8]; 3]) {
    for (ordinal, disk) in disks.into_iter().enumerate() {
        server.pods.lock().unwrap().disks.insert(format!("rqdb-{ordinal}"), disk.to_vec());
    }
}

#[test]
fn equal_hashes_of_damaged_pods_are_no_reason_to_delete_the_intact_disk() {
    let intact = database("orders", 20_000);
    let broken = damaged(intact.clone());
    let other = database("orders", 1);
    // The pods check their own databases, or may not.
    for failing in [None, Some("/db/query")] {
        in_namespace(async |server, person| {
            let release = install(server, person).await;
            server.pods.lock().unwrap().failing = failing;
            // The mocks have no stored snapshots.
            set_disks(server, [&intact, &intact, &broken]);
            let refusal = Box::pin(release.prepare_rebuild("rqdb-2")).await.unwrap_err();
            assert_eq!(refusal.obstacles()[0].id, "snapshot-not-checked");
            let release = person.release_allowing("snapshot-not-checked").await;
            let propose = async |disks, pod| {
                set_disks(server, disks);
                Box::pin(release.prepare_rebuild(pod)).await.map(|it| it.summary).map_err(|error| error.to_string())
            };
            assert!(propose([&intact, &intact, &broken], "rqdb-2").await.unwrap().contains("all rows from rqdb-0"));
            assert!(propose([&other, &intact, &intact], "rqdb-0").await.unwrap().contains("all rows from rqdb-1"));
            let summary = propose([&broken, &broken, &intact], "rqdb-1").await.unwrap();
            assert!(summary.contains("rqdb-0 hands the leadership to rqdb-2"), "{summary}");

            let refusal = propose([&broken, &broken, &intact], "rqdb-2").await.unwrap_err();
            assert!(refusal.contains("The database of rqdb-0 is damaged"), "{refusal}");
            assert!(refusal.ends_with("next: rqchart recover rqdb -n default --rebuild rqdb-0"), "{refusal}");
            assert!(server.get(CLAIMS, "data-rqdb-2").is_some());

            let folder = tempfile::tempdir().unwrap();
            let file = folder.path().join("rescued.sqlite");
            let refusal = Box::pin(release.back_up(&file)).await.unwrap_err().to_string();
            assert!(refusal.contains("--without-leader") && !file.exists(), "{refusal}");
            assert_eq!(Box::pin(release.back_up_newest(&file)).await.unwrap().pod, "rqdb-2");
            assert_eq!(std::fs::read(file).unwrap(), intact);

            set_disks(server, [&other, &intact, &intact]);
            let outvoted = Box::pin(release.back_up_newest(&folder.path().join("majority.sqlite"))).await.unwrap();
            assert_eq!(outvoted.pod, "rqdb-1");
        });
    }
}

#[test]
fn a_restore_saves_an_intact_database_and_each_disk_whose_rows_no_intact_quorum_has() {
    let (intact, empty, backup) = (database("orders", 20_000), database("", 0), database("orders", 1));
    let broken = damaged(intact.clone());
    for (disks, database, archives) in [
        ([&intact, &intact, &intact], &intact, &[][..]),
        ([&intact, &backup, &intact], &intact, &[1]),
        ([&broken, &broken, &intact], &intact, &[0, 1, 2]),
        ([&broken, &broken, &broken], &broken, &[0, 1, 2]),
        ([&empty, &broken, &empty], &empty, &[1]),
    ] {
        let archives = archives.iter().map(|at: &usize| (format!("saved.rqdb-{at}.tar"), disks[*at]));
        let expected: Vec<_> = archives.chain([("saved.sqlite".to_owned(), database)]).collect();
        in_namespace(async |server, person| {
            let release = install(server, person).await;
            set_disks(server, disks.map(Vec::as_slice));
            let (file, folder) = (tempfile::NamedTempFile::new().unwrap(), tempfile::tempdir().unwrap());
            std::fs::write(&file, &backup).unwrap();
            let restore = Box::pin(release.prepare_restore(Source::File(file.path()))).await.unwrap();
            Box::pin(release.restore(&restore, &folder.path().join("saved.sqlite"))).await.unwrap();
            assert!(server.pods.lock().unwrap().disks.values().all(|disk| *disk == backup));
            assert_eq!(folder.path().read_dir().unwrap().count(), expected.len());
            for (name, content) in &expected {
                assert!(std::fs::read(folder.path().join(name)).unwrap() == **content, "{name}");
            }
        });
    }
}

#[test]
fn a_disk_that_cannot_be_saved_stays_unless_that_is_allowed() {
    let intact = database("orders", 20_000);
    in_namespace(async |server, person| {
        let release = install(server, person).await;
        set_disks(server, [&intact, &intact, &damaged(intact.clone())]);
        server.pods.lock().unwrap().failing = Some("data");
        let (file, folder) = (tempfile::NamedTempFile::new().unwrap(), tempfile::tempdir().unwrap());
        std::fs::write(&file, database("orders", 1)).unwrap();
        let save_as = folder.path().join("saved.sqlite");
        let restore = Box::pin(release.prepare_restore(Source::File(file.path()))).await.unwrap();
        let refusal = Box::pin(release.restore(&restore, &save_as)).await.unwrap_err();
        assert_eq!((refusal.obstacles()[0].id, server.pods.lock().unwrap().loads.len()), ("data-not-saved", 0));

        let careless = person.release_allowing("snapshot-not-checked").await;
        let rebuild = Box::pin(careless.prepare_rebuild("rqdb-2")).await.unwrap();
        let refusal = Box::pin(careless.recover(&rebuild, &save_as)).await.unwrap_err();
        assert!(refusal.obstacles()[0].id == "data-not-saved" && server.get(CLAIMS, "data-rqdb-2").is_some());

        Box::pin(person.release_allowing("data-not-saved").await.restore(&restore, &save_as)).await.unwrap();
    });
}

#[test]
fn a_change_loads_the_rows_of_the_majority_or_nothing() {
    let [right, wrong, third] = [100, 1, 2].map(|bytes| database("orders", bytes));
    let change = "apply --set rqlite.foreignKeys=true --allow rows-diverge";
    in_namespace(async |server, person| {
        install(server, person).await;
        set_disks(server, [&wrong, &right, &third]);
        person.fails(change, "no pod is known to have the right rows").await;
        assert_eq!(server.pods.lock().unwrap().disks["rqdb-1"], right);

        set_disks(server, [&wrong, &right, &right]);
        person.ok(change).await;
        assert!(server.pods.lock().unwrap().disks.values().all(|disk| *disk == right));
    });
}
