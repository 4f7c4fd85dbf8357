//! Tests that this chart doesn't have the problems of the official Helm chart 2.0.0: one test for each.

use std::process::Command;

use rqchart::Manifest;
use rqchart::internal::objects;
use rqchart_core::internal::quorum::tolerated_losses;
use rqchart_core::internal::rqlited::Version;
use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};

use crate::{release, render};

/// Returns the objects of a release `shop`, whose name differs from the chart's.
fn objects(values: &Value) -> Vec<Manifest> {
    let mut values = values.clone();
    values["auth"]["openTo"] = "all".into();
    let rendering = render(&values, &release("shop", "databases"));
    let errors: Vec<_> = rendering.findings.iter().filter(|finding| finding.is_error()).collect();
    assert!(errors.is_empty(), "{values}: {errors:?}");
    objects::parse(&rendering.documents).unwrap()
}

fn object(values: &Value, kind: &str, name: &str) -> Value {
    let all = objects(values);
    let found = all.iter().find(|object| object.kind == kind && object.name == name);
    found.unwrap_or_else(|| panic!("{values}: there is no {kind} {name}")).object.clone()
}

/// Returns the pod template.
fn pod(values: &Value) -> Value {
    object(values, "StatefulSet", "shop")["spec"]["template"].clone()
}

fn arguments(values: &Value) -> Vec<String> {
    let list = pod(values)["spec"]["containers"][0]["args"].as_array().cloned().unwrap_or_default();
    list.iter().map(|argument| argument.as_str().unwrap().to_owned()).collect()
}

fn text(values: &Value) -> String {
    let documents = render(values, &release("shop", "databases")).documents;
    documents.iter().map(|document| document.text.as_str()).collect()
}

/// 1. `useStaticPeers` writes the ids `rqlite-0`, …, but a node's id is its pod's name.
#[test]
fn a_recovery_uses_the_nodes_real_id() {
    let text = text(&json!({ "membership": { "recovery": { "attempt": "2026-05-01", "survivor": 2 } } }));
    // The node id and the id in peers.json are the same variable.
    assert!(text.contains(r#"-node-id="$me""#) && text.contains(r#"\"id\":\"$me\""#));
    assert!(!text.contains("rqlite-2"));
}

/// 2. `cluster.local` is written into the peers' addresses.
#[test]
fn the_cluster_domain_is_a_setting() {
    let text =
        text(&json!({ "clusterDomain": "prod.example", "tls": { "node": { "issuer": { "name": "internal" } } } }));
    assert!(text.contains("prod.example") && !text.contains("cluster.local"));
}

/// 3. Readers' own `extraArgs` are ignored, so that they get the voters' flags; with some of these they do not start.
#[test]
fn readers_only_get_flags_for_readers() {
    let values = json!({
        "readers": { "replicas": 2 },
        "extraArgs": ["-raft-log-level=INFO"],
        "cdc": { "endpoint": "https://changes.example.com", "transmitMaxRetries": 9 },
        "restore": { "s3": { "bucket": "copies", "path": "db.sqlite" } },
    });
    let flags = |set: &str| {
        object(&values, "StatefulSet", set)["spec"]["template"]["spec"]["containers"][0]["args"].to_string()
    };
    let (voters, readers) = (flags("shop"), flags("shop-readers"));
    assert!(voters.contains("-raft-log-level=INFO") && readers.contains("-raft-log-level=INFO"));
    for refused in ["-cdc-config", "-auto-restore"] {
        assert!(voters.contains(refused) && !readers.contains(refused), "{refused}: {readers}");
    }
}

/// 4. The annotation that tells the ingress controller of HTTPS is lost when there are no other annotations.
#[test]
fn an_ingress_to_https_always_has_its_annotation() {
    let ingress = |annotations: Value| {
        let values = json!({ "tls": { "client": { "secretName": "tls" } }, "ingress": {
            "hosts": [{ "host": "db.example.com" }], "annotations": annotations,
        } });
        object(&values, "Ingress", "shop")
    };
    for annotations in [json!({}), json!({ "a": "b" })] {
        let annotations = ingress(annotations)["metadata"]["annotations"].clone();
        assert_eq!(annotations["nginx.ingress.kubernetes.io/backend-protocol"], "HTTPS", "{annotations}");
    }
}

/// 5. Passwords are made while rendering: tools such as Argo CD, which render again and again, restart the pods each time.
#[test]
fn rendering_generates_no_secret() {
    let values =
        json!({ "auth": { "existingSecret": "users" }, "tls": { "client": { "issuer": { "name": "internal" } } } });
    assert!(objects(&values).iter().chain(&objects(&json!({}))).all(|object| object.kind != "Secret"));
    assert_eq!(text(&values), text(&values));
}

/// 6. Changed users or certificates restart nothing, and there is no way to ask for it.
#[test]
fn changed_users_and_certificates_restart_pods() {
    let users = |password: &str| {
        json!({ "auth": {
            "users": [{ "username": "app", "password": password, "permissions": ["query"] }],
            "probePassword": "p", "memberPassword": "m",
        } })
    };
    assert_ne!(pod(&users("old")), pod(&users("new")));
    // An existing Secret is not in the values, so the user changes `revision`.
    let foreign = |revision: &str| json!({ "auth": { "existingSecret": "users" }, "revision": revision });
    assert_ne!(pod(&foreign("1")), pod(&foreign("2")));
    // Settings that pods read again by themselves restart nothing.
    let replicas = |replicas: u32| json!({ "replicas": replicas, "maxVoters": 5 });
    assert_eq!(pod(&replicas(3)), pod(&replicas(5)));
}

/// 7. The budget lets one of two voters go, and the only one.
#[test]
fn a_drain_keeps_the_quorum() {
    for replicas in 1..=9 {
        let objects = objects(&json!({ "replicas": replicas }));
        let budget = objects.iter().find(|object| object.kind == "PodDisruptionBudget");
        let Some(budget) = budget.map(|budget| &budget.object["spec"]) else {
            assert_eq!(replicas, 1, "a budget would only keep a node from being drained");
            continue;
        };
        let voters = replicas.min(5);
        let most = budget["maxUnavailable"].as_u64();
        let most = most.or_else(|| Some(u64::from(replicas) - budget["minAvailable"].as_u64()?)).unwrap();
        assert!(most <= u64::from(tolerated_losses(voters)), "{replicas} replicas: {budget}");
    }
}

/// 8. The client Service's annotations are copied to the headless one, so that both ask for a load balancer's address.
#[test]
fn each_service_has_its_own_annotations() {
    let values = json!({ "services": { "client": { "annotations": { "example.com/address": "internal" } } } });
    let annotations = |name: &str| object(&values, "Service", name)["metadata"]["annotations"].clone();
    assert_eq!(annotations("shop-client"), json!({ "example.com/address": "internal" }));
    assert_eq!(annotations("shop-headless"), Value::Null);
}

/// 9. Backups know S3 alone, and no Secret that exists: neither for keys nor for users.
#[test]
fn backups_support_three_stores_and_existing_secrets() {
    let stores = [
        ("s3", json!({ "bucket": "copies", "path": "db.sqlite", "credentialsSecret": { "name": "keys" } })),
        ("gcs", json!({ "bucket": "copies", "name": "db.sqlite", "credentialsSecret": { "name": "keys" } })),
        ("file", json!({ "dir": "/rqlite/file/copies", "name": "db.sqlite" })),
    ];
    for (kind, store) in stores {
        let values = json!({ "backup": { "automatic": { kind: store } }, "auth": { "existingSecret": "users" } });
        let file = object(&values, "ConfigMap", "shop-backup")["data"]["backup.json"].to_string();
        assert!(file.contains(&format!(r#"\"type\":\"{kind}\""#)), "{file}");
        let pod = pod(&values)["spec"].to_string();
        assert!(pod.contains(r#""secretName":"users""#));
        assert_eq!(pod.contains(r#""keys""#), kind != "file", "{kind}");
        assert!(!objects(&values).iter().any(|object| object.kind == "Secret"));
    }
}

/// 10. `tls.client.mutual` is ignored, as the probes could not show a certificate.
#[test]
fn probes_work_with_client_certificates() {
    let values = json!({ "auth": { "existingSecret": "users" }, "tls": { "client": {
        "secretName": "tls", "caSecretName": "ca", "mutual": true,
    } } });
    assert!(arguments(&values).contains(&"-http-verify-client=true".to_owned()));
    let container = &pod(&values)["spec"]["containers"][0];
    for probe in ["startupProbe", "livenessProbe", "readinessProbe"] {
        // The kubelet's own requests have no certificate.
        assert!(container[probe]["exec"].is_object(), "{probe}: {}", container[probe]);
    }
}

/// 11. Uploads with a time in their name, and a restore that looks for the name without one: it finds nothing, ever.
#[test]
fn a_restore_that_finds_no_upload_is_an_error() {
    let store = json!({ "bucket": "copies", "path": "db.sqlite" });
    let values = json!({ "backup": { "automatic": { "s3": store, "timestamp": true } }, "restore": { "s3": store } });
    let rendering = render(&values, &release("shop", "databases"));
    let found = rendering.findings.iter().find(|finding| finding.is_error()).expect("it is an error");
    assert_eq!((found.code.name(), found.path.as_str()), ("restore-own-backup", "/restore/s3"));
    assert_eq!(rendering.documents.len(), 0);
}

/// 12. 15 s to shut down, not restricted, and a dozen of Kubernetes' fields cannot be set.
#[test]
fn pods_are_restricted_and_configurable() {
    let default = pod(&json!({}));
    assert!(default["spec"]["terminationGracePeriodSeconds"].as_u64().unwrap() >= 60);
    let (all, rqlite) = (&default["spec"]["securityContext"], &default["spec"]["containers"][0]["securityContext"]);
    // What the Pod Security Standard `restricted` asks for.
    assert_eq!((&all["runAsNonRoot"], &all["seccompProfile"]["type"]), (&json!(true), &json!("RuntimeDefault")));
    assert_eq!(
        (&rqlite["allowPrivilegeEscalation"], &rqlite["capabilities"]["drop"]),
        (&json!(false), &json!(["ALL"]))
    );
    let settable = [
        (json!({ "extraInitContainers": [{ "name": "a", "image": "b" }] }), "/template/spec/initContainers/0/name"),
        (json!({ "extraContainers": [{ "name": "a", "image": "b" }] }), "/template/spec/containers/1/name"),
        (json!({ "extraVolumes": [{ "name": "a", "emptyDir": {} }] }), "/template/spec/volumes/2/name"),
        (json!({ "priorityClassName": "high" }), "/template/spec/priorityClassName"),
        (json!({ "minReadySeconds": 5 }), "/minReadySeconds"),
        (json!({ "storage": { "retention": { "whenScaled": "Delete" } } }), "/persistentVolumeClaimRetentionPolicy"),
        (json!({ "storage": { "annotations": { "a": "b" } } }), "/volumeClaimTemplates/0/metadata/annotations/a"),
        (json!({ "lifecycle": { "preStop": { "sleep": { "seconds": 5 } } } }), "/template/spec/containers/0/lifecycle"),
    ];
    for (values, pointer) in settable {
        let set = object(&values, "StatefulSet", "shop");
        assert!(set["spec"].pointer(pointer).is_some(), "{values}: {}", set["spec"]);
    }
    let balancer =
        json!({ "services": { "client": { "type": "LoadBalancer", "loadBalancerClass": "example.com/a" } } });
    assert_eq!(object(&balancer, "Service", "shop-client")["spec"]["loadBalancerClass"], "example.com/a");
    let digest = format!("sha256:{}", "0".repeat(64));
    let image = pod(&json!({ "image": { "digest": digest } }))["spec"]["containers"][0]["image"].clone();
    assert!(image.as_str().unwrap().ends_with(&digest), "{image}");
}

/// 13. The chart lags behind rqlite by a major version.
#[test]
fn the_version_is_current() {
    let chart = rqchart::Chart::embedded().info().app_version.clone();
    assert!(Version::from_tag(&chart).unwrap() >= Version { major: 10, minor: 2, patch: 7 });
    let Some(rqlited) = or_skip(programs::find("RQLITED", "rqlited")) else { return };
    let output = Command::new(rqlited).arg("-version").output().unwrap();
    let text = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(text.contains(&format!("v{chart} ")), "{text}");
}

/// What its users asked for, where values were ignored or rendered as invalid YAML.
#[test]
fn requests_of_its_users_are_supported() {
    let set = |values: Value, pointer: &str, expected: Value| {
        let set = object(&values, "StatefulSet", "shop");
        assert_eq!(set.pointer(pointer), Some(&expected), "{values}");
    };
    let spec = "/spec/template/spec";
    // helm-charts#7: extraArgs ignored.
    assert!(arguments(&json!({ "extraArgs": ["-fk=true"] })).contains(&"-fk=true".to_owned()));
    // helm-charts#7, #10: a custom CA from a Secret.
    let tls = json!({ "secretName": "tls", "caSecretName": "own-ca" });
    let mounted = pod(&json!({ "tls": { "client": tls, "node": tls } })).to_string();
    assert!(mounted.contains(r#""name":"own-ca""#), "{mounted}");
    // #12, #24: a list of architectures that ages.
    assert_eq!(pod(&json!({})).pointer("/spec/affinity/nodeAffinity"), None);
    // #6: workload identity.
    let account =
        json!({ "serviceAccount": { "annotations": { "eks.amazonaws.com/role-arn": "arn:aws:iam::1:role/a" } } });
    let account = object(&account, "ServiceAccount", "shop");
    assert_eq!(account["metadata"]["annotations"]["eks.amazonaws.com/role-arn"], "arn:aws:iam::1:role/a");
    // #33: nodeSelector as invalid YAML.
    set(json!({ "nodeSelector": { "disk": "yes" } }), &format!("{spec}/nodeSelector"), json!({ "disk": "yes" }));
    // #36: labels of the claims.
    set(json!({ "storage": { "labels": { "a": "b" } } }), "/spec/volumeClaimTemplates/0/metadata/labels/a", json!("b"));
    // #42: ingressClassName ignored.
    let ingress = json!({ "ingress": { "className": "nginx", "hosts": [{ "host": "a.example" }] } });
    assert_eq!(object(&ingress, "Ingress", "shop")["spec"]["ingressClassName"], "nginx");
    // #44: pull secrets ignored.
    set(json!({ "image": { "pullSecrets": ["a"] } }), &format!("{spec}/imagePullSecrets"), json!([{ "name": "a" }]));
    // rqlite#1507: one certificate for nodes whose addresses are unknown.
    let named = json!({ "tls": { "node": { "secretName": "tls", "serverName": "rqlite.example.com" } } });
    assert!(arguments(&named).contains(&"-node-verify-server-name=rqlite.example.com".to_owned()));
    // rqlite#935: joining with credentials of its own.
    let open = json!({ "auth": { "existingSecret": "users" } });
    assert!(arguments(&open).iter().any(|argument| argument == "-join-as=rqchart-member"));
    // "cert-manager may be supported in the future".
    let certificates = json!({ "tls": { "client": { "issuer": { "name": "internal" } } } });
    assert!(objects(&certificates).iter().any(|object| object.kind == "Certificate"));
}
