//! What `apply` and `delete` would touch beside another release. `tests/live/neighbours.rs` runs them with pods.

use rqchart::{Target, render};
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};

use crate::apply::{expect, run};

/// No pod can run, so this also works on a real cluster.
const NO_PODS: &str = "--allow no-node,no-password --set storage.ephemeral=true,nodeSelector.pool=none";

#[test]
fn a_copied_revision_gives_no_right_to_the_original_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let extra = r#"--set-json extraObjects=[{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"board","namespace":"own-boards"}}]"#;
    for namespace in ["own-original", "own-copy", "own-boards"] {
        server.kubectl(&format!("create namespace {namespace}"), "").unwrap();
    }
    expect(
        &server,
        &format!("apply a -n own-original --yes --timeout 1 {NO_PODS} {extra}"),
        2,
        &["it has no earlier state"],
    );
    let mut secret: Value =
        server.kubectl("get secret rqchart.a.v1 -n own-original -o json", "").unwrap().parse().unwrap();
    secret["metadata"] = json!({ "name": "rqchart.a.v1", "labels": secret["metadata"]["labels"] });
    server.kubectl("create -n own-copy -f -", &secret.to_string()).unwrap();

    expect(&server, "delete a -n own-original --dry-run", 0, &["  ConfigMap/board in own-boards\n"]);
    // The second time, the object has no mark, as after a released version.
    for _ in 0..2 {
        let refusal = "ConfigMap/board in own-boards exists, and it belongs to the release a in own-original";
        expect(&server, &format!("apply a -n own-copy --dry-run {NO_PODS} {extra}"), 1, &[refusal]);
        server.kubectl("annotate configmap board -n own-boards rqchart/owner-", "").unwrap();
    }
    expect(
        &server,
        &format!("apply a -n own-copy --dry-run --reset-values {NO_PODS}"),
        0,
        &["+ StatefulSet/a in own-copy"],
    );
    expect(&server, "get values a -n own-copy", 0, &["pool: none"]);
    expect(&server, "delete a -n own-copy --yes", 0, &["own-copy:\n  Secret/rqchart.a.v1\nNothing"]);
    server.kubectl("get statefulset/a service/a-client secret/rqchart.a.v1 -n own-original", "").unwrap();

    server.kubectl("annotate configmap board rqchart/owner=own-copy/a --overwrite -n own-boards", "").unwrap();
    expect(&server, &format!("apply a -n own-copy --dry-run {NO_PODS} {extra}"), 0, &[]);
    expect(
        &server,
        "delete a -n own-original --dry-run",
        0,
        &["board in own-boards stays, because it belongs to the release a in own-copy"],
    );
    server.kubectl("delete namespace own-original own-copy own-boards --wait=false", "").unwrap();
}

#[test]
fn local_volumes_are_not_shared_unnoticed_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    server.kubectl("create namespace own-volumes", "").unwrap();
    let values =
        "{replicas: 1, storage: {storageClassName: '', localVolumes: {namePrefix: own-a, pathPrefix: /tmp/own}}}";
    let objects = render(values, &Target::new("a", "own-volumes")).unwrap().objects();
    let volume = objects.iter().find(|it| it.kind == "PersistentVolume").unwrap();
    server.kubectl("create -f -", &volume.object.to_string()).unwrap();
    let apply = |prefix: &str| {
        let flags = format!(
            "replicas=1,storage.storageClassName=,storage.localVolumes.namePrefix={prefix},storage.localVolumes.pathPrefix=/tmp/own"
        );
        format!("apply b -n own-volumes --dry-run --allow no-node,no-password --set {flags}")
    };
    let results = [
        run(
            &server,
            &apply("own-a"),
            1,
            &["[name-taken]: PersistentVolume/own-a0 exists, and it belongs to the release a"],
        ),
        run(
            &server,
            &apply("own-b"),
            0,
            &["warning: PersistentVolume/own-b0 would use the folder /tmp/own0 of PersistentVolume/own-a0"],
        ),
    ];
    server.kubectl("delete persistentvolume/own-a0 namespace/own-volumes --wait=false", "").unwrap();
    assert_eq!(results, [Ok(()), Ok(())]);
}

#[test]
fn a_second_release_with_the_same_extra_object_can_still_change_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    server.kubectl("create namespace own-shared", "").unwrap();
    let extra = |text: &str| {
        format!(r#"[{{"apiVersion":"v1","kind":"ConfigMap","metadata":{{"name":"notes"}},"data":{{"a":"{text}"}}}}]"#)
    };
    for release in ["a", "b"] {
        let values = format!("{{storage: {{ephemeral: true}}, extraObjects: {}}}", extra("same"));
        let manifests = render(&values, &Target::new(release, "own-shared")).unwrap().to_string();
        server.kubectl("apply -f -", &manifests.replace("\n  replicas: 3\n", "\n  replicas: 0\n")).unwrap();
    }
    let apply = |text| {
        format!(
            "apply a -n own-shared --dry-run --allow no-node,no-password --set storage.ephemeral=true --set-json extraObjects={}",
            extra(text)
        )
    };
    expect(&server, &apply("same"), 0, &["ConfigMap/notes is left as it is, because it belongs to the release b"]);
    expect(&server, &apply("other"), 1, &["[name-taken]: ConfigMap/notes"]);
    server.kubectl("delete namespace own-shared --wait=false", "").unwrap();
}
