//! A disk is deleted only if other pods are known to have its rows, and to be intact.

use serde_json::json;

use crate::person::{Person, database, in_namespace};
use crate::server::{CLAIMS, Server};

fn damaged(mut database: Vec<u8>) -> Vec<u8> {
    database[4096..8192].fill(0);
    database
}

/// Gives each pod a database, and proposes to rebuild one of them.
async fn propose_rebuild(server: &Server, person: &Person, disks: [&[u8]; 3], pod: &str) -> Result<(), String> {
    for (ordinal, disk) in disks.into_iter().enumerate() {
        server.pods.lock().unwrap().disks.insert(format!("rqdb-{ordinal}"), disk.to_vec());
    }
    let release = person.cluster.release(None).await.unwrap();
    Box::pin(release.prepare_rebuild(pod)).await.map(drop).map_err(|error| error.to_string())
}

#[test]
fn equal_hashes_of_damaged_pods_are_no_reason_to_delete_the_intact_disk() {
    let intact = database("orders", 20_000);
    let broken = damaged(intact.clone());
    let other = database("orders", 1);
    in_namespace(async |server, person| {
        person.ok("apply").await;
        for ordinal in 0..3 {
            let annotations = json!({ "volume.kubernetes.io/storage-provisioner": "example.com/disks" });
            server
                .patch(&format!("{CLAIMS}/data-rqdb-{ordinal}"), json!({ "metadata": { "annotations": annotations } }));
        }
        assert_eq!(propose_rebuild(server, person, [&intact, &intact, &broken], "rqdb-2").await, Ok(()));
        assert_eq!(propose_rebuild(server, person, [&other, &intact, &intact], "rqdb-0").await, Ok(()));

        let refusal = propose_rebuild(server, person, [&broken, &broken, &intact], "rqdb-2").await.unwrap_err();
        assert!(refusal.contains("the database of rqdb-0 is damaged"), "{refusal}");
        assert!(refusal.contains("rqchart backup rqdb -n default --without-leader"), "{refusal}");
        assert!(server.get(CLAIMS, "data-rqdb-2").is_some());

        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("rescued.sqlite");
        let release = person.cluster.release(None).await.unwrap();
        assert_eq!(Box::pin(release.back_up_newest(&file)).await.unwrap().pod, "rqdb-2");
        assert_eq!(std::fs::read(file).unwrap(), intact);
    });
}
