//! A new release that waits for its backup, because the install has failed.

use rqchart_tests::sample::sample;
use serde_json::json;

use crate::person::{BACKUP, Person, database, in_namespace};
use crate::server::Server;

const LATER_BACKUP: &str = "rqdb-20200102T000000Z.sqlite";

/// Lets the load fail. The job then backs up the empty database.
async fn fail_to_load(server: &Server, person: &Person) {
    server.pods.lock().unwrap().failing = Some("/db/load");
    person.fails("apply --from-copy latest", &format!("waits for the backup {BACKUP}")).await;
    let mut pods = server.pods.lock().unwrap();
    pods.failing = None;
    pods.store.insert(LATER_BACKUP.to_owned(), database("", 0));
}

fn has_table(server: &Server, table: &str) -> bool {
    server.database_of_clients() == Some(database(table, 1))
}

#[test]
fn other_values_inherit_the_backup() {
    for flags in sample(["replicas=5", "rqlite.foreignKeys=true --allow rows-diverge", "services.client.port=80"]) {
        in_namespace(async |server, person| {
            fail_to_load(server, person).await;
            let restore = format!("rqchart restore rqdb -n default --from-copy {BACKUP}");
            assert!(person.problems().await[0].next.ends_with(&restore));
            person.ok(&format!("apply --set {flags}")).await;
            assert!(has_table(server, "stored") && server.pods.lock().unwrap().loads.len() == 1, "{flags}");
        });
    }
}

#[test]
fn a_corrected_install_loads_it() {
    in_namespace(async |server, person| {
        person.fails("apply --from-copy latest --set image.tag=missing", "the next apply loads it").await;
        person.ok("apply").await;
        assert!(has_table(server, "stored"));
    });
}

#[test]
fn a_rollback_loads_it() {
    in_namespace(async |server, person| {
        fail_to_load(server, person).await;
        person.fails("apply --set image.tag=missing", "the next apply loads it").await;
        person.ok("rollback 1").await;
        assert!(has_table(server, "stored"));
    });
}

#[test]
fn values_that_cannot_load_it_are_refused() {
    in_namespace(async |server, person| {
        fail_to_load(server, person).await;
        person
            .fails(
                "apply --set backup.scheduled.schedule=null,backup.scheduled.volume.existingClaim=null",
                "don't name its store",
            )
            .await;
        person.fails("apply --set paused=true", "a paused release can't load it").await;
        assert_eq!(server.database_of_clients(), None);
    });
}

#[test]
fn a_restore_another_name_or_a_flag_ends_the_wait() {
    for (line, table) in sample([
        ("restore --from FILE", "file"),
        (&*format!("apply --from-copy {LATER_BACKUP}"), ""),
        ("apply --allow backup-not-loaded", ""),
        ("apply --allow backup-not-loaded --set revision=a", ""),
    ]) {
        in_namespace(async |server, person| {
            fail_to_load(server, person).await;
            person.ok(line).await;
            assert!(
                person.problems().await.iter().all(|it| !it.is_error && !it.message.contains("revision")),
                "{line}"
            );
            person.ok("apply").await;
            assert!(has_table(server, table), "{line}");
        });
    }
}

#[test]
fn writes_through_a_service_that_somebody_has_opened_stay() {
    in_namespace(async |server, person| {
        fail_to_load(server, person).await;
        server.patch("services/rqdb-client", json!({ "spec": { "selector": { "rqchart/closed": null } } }));
        server.pods.lock().unwrap().write(&database("written", 1));
        for line in ["apply", "apply --set revision=a", "apply --from-copy latest --allow backup-not-loaded"] {
            person.fails(line, "clients may have written").await;
        }
        person.ok("apply --allow backup-not-loaded").await;
        assert!(has_table(server, "written"));
    });
}

#[test]
fn a_deletion_names_it() {
    in_namespace(async |server, person| {
        fail_to_load(server, person).await;
        let deletion = Box::pin(person.cluster.prepare_delete("rqdb", true)).await.unwrap();
        assert_eq!(deletion.awaited_backup.as_deref(), Some(BACKUP));
    });
}

#[test]
fn an_upload_that_restore_loads_is_not_overwritten_unasked() {
    in_namespace(async |server, person| {
        let store = |key| format!("--set {key}.s3.bucket=copies,{key}.s3.path=db.gz");
        let line = format!("apply --from-copy latest {} {}", store("backup.automatic"), store("restore"));
        person.fails(&line, "add: --set restore.s3=null,restore.gcs=null").await;
        assert_eq!(server.list("statefulsets").len(), 0);
        person.ok(&format!("{line} --set restore.s3=null,restore.gcs=null")).await;
        assert!(has_table(server, "stored"));
    });
}
