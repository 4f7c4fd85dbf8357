//! Merge patches and JSON patches on plain JSON first, then on a rendered release.

use rqchart_core::release::{KubeVersion, Release};
use serde_json::json;

use super::*;
use crate::{Chart, Rendered, Renderer};

/// The arguments that the default `membership.grace` renders.
const REAP: &str = "-raft-reap-node-timeout=5m";
const NO_OPTIMIZE: &str = "-auto-optimize-int=0s";
const REAP_READERS: &str = "-raft-reap-read-only-node-timeout=5m";

fn merged(target: &Value, patch: &Value) -> Result<Value, (String, String)> {
    let mut target = target.as_object().unwrap().clone();
    let merged = merge::merge(&mut target, patch.as_object().unwrap(), "");
    merged.map(|()| target.into()).map_err(|PatchError { path, message }| (path, message))
}

#[test]
fn merging_follows_kubernetes() {
    let pod = json!({
        "a": { "b": 1, "c": 2 },
        "containers": [
            { "name": "x", "env": [{ "name": "A", "value": "1" }], "args": ["p", "q"], "ports": [{ "name": "http", "containerPort": 1 }] },
            { "name": "y" },
        ],
        "tolerations": [{ "key": "t" }],
    });
    let one = |key: &str, value: Value| {
        let mut other = pod.clone();
        other[key] = value;
        other
    };
    let x = |change: Value| {
        let mut other = pod.clone();
        other["containers"][0].as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        other
    };
    let cases = [
        (json!({}), pod.clone()),
        (json!({ "a": { "b": null, "d": { "e": null, "f": 3 } } }), one("a", json!({ "c": 2, "d": { "f": 3 } }))),
        (json!({ "a": { "$patch": "replace", "d": 3 } }), one("a", json!({ "d": 3 }))),
        (json!({ "a": 1 }), one("a", json!(1))),
        (json!({ "n": null, "m": { "$patch": "delete" } }), pod.clone()),
        (json!({ "n": { "m": {} } }), one("n", json!({ "m": {} }))),
        // Lists: replaced, or merged by a key
        (json!({ "tolerations": [{ "key": "u" }] }), one("tolerations", json!([{ "key": "u" }]))),
        (json!({ "tolerations": [] }), one("tolerations", json!([]))),
        (json!({ "containers": [] }), pod.clone()),
        (json!({ "containers": [{ "name": "x", "args": ["r"] }] }), x(json!({ "args": ["r"] }))),
        (
            json!({ "containers": [{ "name": "x", "env": [{ "name": "B" }, { "name": "A", "value": null, "valueFrom": {} }] }] }),
            x(json!({ "env": [{ "name": "A", "valueFrom": {} }, { "name": "B" }] })),
        ),
        (
            json!({ "containers": [{ "name": "x", "ports": [{ "containerPort": 2 }, { "containerPort": 1, "name": "web" }] }] }),
            x(json!({ "ports": [{ "name": "web", "containerPort": 1 }, { "containerPort": 2 }] })),
        ),
        (json!({ "containers": [{ "name": "x", "$patch": "delete" }] }), one("containers", json!([{ "name": "y" }]))),
        (
            json!({ "containers": [{ "name": "y", "$patch": "replace", "image": "i" }, { "name": "x", "$patch": "delete" }] }),
            one("containers", json!([{ "image": "i", "name": "y" }])),
        ),
        (
            json!({ "containers": [{ "name": "z" }, { "$patch": "replace" }] }),
            one("containers", json!([{ "name": "z" }])),
        ),
        (
            json!({ "volumes": [{ "name": "v", "emptyDir": { "medium": null } }] }),
            one("volumes", json!([{ "name": "v", "emptyDir": {} }])),
        ),
    ];
    for (patch, expected) in cases {
        assert_eq!(merged(&pod, &patch), Ok(expected), "{patch}");
    }
}

#[test]
fn merge_errors_point_to_their_place() {
    let target = json!({ "containers": [{ "name": "x" }] });
    for (patch, path, message) in [
        (json!({ "$patch": "delete" }), "", "a patch can't delete the whole object"),
        (json!({ "a": { "$patch": "keep" } }), "/a/$patch", "$patch must be merge, replace or delete"),
        (
            json!({ "a": { "$retainKeys": [] } }),
            "/a/$retainKeys",
            "the directive \"$retainKeys\" is not supported, only $patch is",
        ),
        (
            json!({ "containers": [{ "name": "x" }, { "image": "i" }] }),
            "/containers/1",
            "this list is merged by name, which this entry lacks",
        ),
        (json!({ "containers": ["x"] }), "/containers/0", "this list is merged by name, which this entry lacks"),
        (
            json!({ "containers": [{ "name": "z", "$patch": "delete" }] }),
            "/containers/0",
            "there is no entry with name \"z\"",
        ),
        (
            json!({ "args": [{ "$patch": "delete", "a": 1 }] }),
            "/args/0",
            "this list is replaced as a whole: write all entries that it should have",
        ),
    ] {
        assert_eq!(merged(&target, &patch), Err((path.to_owned(), message.to_owned())), "{patch}");
    }
}

fn operated(object: &Value, operations: &Value) -> Result<Value, (String, String)> {
    let operations: Vec<_> = serde_json::from_value(operations.clone()).unwrap();
    let mut object = object.clone();
    operations::apply(&mut object, &operations).map_err(|PatchError { path, message }| (path, message))?;
    Ok(object)
}

/// The examples of RFC 6902, appendix A, except for those that replace the whole document.
#[test]
fn operations_follow_the_rfc() {
    for (object, operation, expected) in [
        (
            json!({ "foo": "bar" }),
            json!({ "op": "add", "path": "/baz", "value": "qux" }),
            json!({ "baz": "qux", "foo": "bar" }),
        ),
        (json!({ "foo": [1, 2] }), json!({ "op": "add", "path": "/foo/1", "value": 3 }), json!({ "foo": [1, 3, 2] })),
        (json!({ "foo": [1] }), json!({ "op": "add", "path": "/foo/1", "value": [2] }), json!({ "foo": [1, [2]] })),
        (json!({ "foo": [1] }), json!({ "op": "add", "path": "/foo/-", "value": null }), json!({ "foo": [1, null] })),
        (json!({ "foo": 1 }), json!({ "op": "add", "path": "/foo", "value": {} }), json!({ "foo": {} })),
        (json!({ "baz": 1, "foo": 2 }), json!({ "op": "remove", "path": "/baz" }), json!({ "foo": 2 })),
        (json!({ "foo": [1, 2, 3] }), json!({ "op": "remove", "path": "/foo/1" }), json!({ "foo": [1, 3] })),
        (json!({ "foo": 1 }), json!({ "op": "replace", "path": "/foo", "value": 2 }), json!({ "foo": 2 })),
        (
            json!({ "foo": { "bar": 1, "waldo": 2 }, "qux": {} }),
            json!({ "op": "move", "from": "/foo/waldo", "path": "/qux/thud" }),
            json!({ "foo": { "bar": 1 }, "qux": { "thud": 2 } }),
        ),
        (
            json!({ "foo": [1, 2, 3] }),
            json!({ "op": "move", "from": "/foo/0", "path": "/foo/2" }),
            json!({ "foo": [2, 3, 1] }),
        ),
        (json!({ "a": 1 }), json!({ "op": "copy", "from": "/a", "path": "/b" }), json!({ "a": 1, "b": 1 })),
        (
            json!({ "a/b": { "~1": 1 } }),
            json!({ "op": "test", "path": "/a~1b/~01", "value": 1 }),
            json!({ "a/b": { "~1": 1 } }),
        ),
        (json!({ "": 1 }), json!({ "op": "replace", "path": "/", "value": 2 }), json!({ "": 2 })),
    ] {
        assert_eq!(operated(&object, &json!([operation])), Ok(expected), "{operation}");
    }
}

/// RFC 6902, 4.6.
#[test]
fn a_test_compares_numbers_by_value() {
    let object = json!({ "n": 3, "deep": [{ "b": -0.5, "a": 4001.0 }] });
    let test =
        |path: &str, value: Value| operated(&object, &json!([{ "op": "test", "path": path, "value": value }])).is_ok();
    assert!(test("/n", json!(3.0)) && test("/n", json!(3)));
    assert!(test("/deep", json!([{ "a": 4001, "b": -0.5 }])));
    assert!(!test("/n", json!(3.5)) && !test("/n", json!("3")) && !test("/n", json!(true)));
    assert!(!test("/deep", json!([{ "a": 4001 }])) && !test("/deep", json!([{ "a": 4001, "b": 0.5 }])));
    assert!(!test("/deep", json!([])) && !test("/deep/0", json!({ "a": 4001, "c": -0.5 })));
}

#[test]
fn a_failed_operation_is_named_with_the_reason() {
    let object = json!({ "a": { "b": [1] }, "s": "x" });
    for (operation, message) in [
        (json!({ "op": "add", "path": "/x/y", "value": 1 }), "add: /x doesn't exist"),
        (json!({ "op": "add", "path": "/s/y", "value": 1 }), "add: /s is neither a mapping nor a list"),
        (
            json!({ "op": "add", "path": "/a/b/2", "value": 1 }),
            "add: /a/b/2 is no position in the list, whose length is 1",
        ),
        (
            json!({ "op": "add", "path": "/a/b/00", "value": 1 }),
            "add: /a/b/00 is no position in the list, whose length is 1",
        ),
        (json!({ "op": "remove", "path": "/a/c" }), "remove: /a/c doesn't exist"),
        (json!({ "op": "remove", "path": "/a/b/1" }), "remove: /a/b/1 doesn't exist"),
        (json!({ "op": "remove", "path": "/a/b/-" }), "remove: /a/b/- doesn't exist"),
        (json!({ "op": "replace", "path": "/a/c", "value": 1 }), "replace: /a/c doesn't exist"),
        (json!({ "op": "move", "from": "/a", "path": "/a/b/0" }), "move: /a/b/0 is inside /a"),
        (json!({ "op": "copy", "from": "/z", "path": "/a/z" }), "copy: /z doesn't exist"),
        (json!({ "op": "test", "path": "/s", "value": "y" }), "test: /s has another value"),
    ] {
        let first = json!({ "op": "test", "path": "/s", "value": "x" });
        assert_eq!(operated(&object, &json!([first, operation])), Err(("/json/1".to_owned(), message.to_owned())));
    }
}

fn rendered(values: &Value) -> Rendered {
    let chart = Chart::embedded();
    let release = Release::new("rqdb", "default", chart.info().clone(), KubeVersion::DEFAULT).unwrap();
    Renderer::new(chart).unwrap().run(crate::Operation::Render, values, &release).unwrap()
}

fn findings(patches: &Value) -> Vec<String> {
    let rendering = rendered(&json!({ "patches": patches }));
    let findings = rendering.findings;
    assert_eq!(rendering.documents.is_empty(), findings.iter().any(rqchart_core::diagnostic::Finding::is_error));
    findings.iter().map(|finding| format!("{} {} {}", finding.severity, finding.code, finding.path)).collect()
}

#[test]
fn only_patched_documents_are_written_anew() {
    let plain = rendered(&json!({})).documents;
    let patch =
        json!({ "kind": "Service", "name": "rqdb-client", "merge": { "metadata": { "labels": { "a": "no" } } } });
    let patched = rendered(&json!({ "patches": [patch] }));
    assert_eq!(patched.findings, []);
    for (before, after) in plain.iter().zip(&patched.documents) {
        if before.template == "templates/service-client.yaml" {
            assert_eq!(after.path, "/patches/0");
            assert_eq!(
                after.text,
                before
                    .text
                    .replace("    helm.sh/chart: rqlite-0.1.0\n", "    helm.sh/chart: rqlite-0.1.0\n    a: \"no\"\n")
            );
        } else {
            assert_eq!(before, after);
        }
    }
}

#[test]
fn a_patch_without_a_name_changes_all_objects_of_its_kind_and_later_patches_see_it() {
    let patches = json!([
        { "kind": "Service", "merge": { "metadata": { "labels": { "a": "b" } } } },
        { "kind": "Service", "json": [{ "op": "move", "from": "/metadata/labels/a", "path": "/metadata/labels/c" }] },
    ]);
    let documents = rendered(&json!({ "patches": patches })).documents;
    let with_label: Vec<_> = documents.iter().filter(|document| document.text.contains("    c: b\n")).collect();
    assert!(with_label.len() == 2 && with_label.iter().all(|document| document.text.contains("kind: Service")));
}

#[test]
fn a_patch_without_a_target_suggests_possible_ones() {
    let finding = |patch: Value| rendered(&json!({ "patches": [patch] })).findings.remove(0).to_string();
    assert_eq!(
        finding(json!({ "kind": "Statefulset", "merge": {} })),
        "error[patch-target]: patches[0].kind: no Statefulset is rendered (did you mean \"StatefulSet\"?)"
    );
    assert_eq!(
        finding(json!({ "kind": "Service", "name": "rqdb-clients", "json": [] })),
        "error[patch-target]: patches[0].name: no Service named \"rqdb-clients\" is rendered (did you mean \"rqdb-client\"?)"
    );
    assert_eq!(
        finding(json!({ "kind": "Ingress", "name": "x", "json": [] })),
        "error[patch-target]: patches[0].kind: no Ingress is rendered (use one of NetworkPolicy, PodDisruptionBudget, ServiceAccount, ConfigMap, Service, StatefulSet)"
    );
}

#[test]
fn fields_that_identify_the_members_cannot_change() {
    let set = |merge: Value| json!([{ "kind": "StatefulSet", "merge": merge }]);
    let container = |fields: Value| {
        let mut container = json!({ "name": "rqlite" });
        container.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        set(json!({ "spec": { "template": { "spec": { "containers": [container] } } } }))
    };
    let identity = |place: &str| vec![format!("error patch-identity /patches/0/{place}")];
    let in_container = identity("merge/spec/template/spec/containers");
    for (patches, expected) in [
        (set(json!({ "metadata": { "name": "other" } })), identity("merge/metadata/name")),
        (set(json!({ "spec": { "serviceName": "other" } })), identity("merge/spec/serviceName")),
        (set(json!({ "spec": { "ordinals": { "start": 1 } } })), identity("merge/spec/ordinals")),
        (set(json!({ "spec": { "replicas": null } })), identity("merge/spec/replicas")),
        (set(json!({ "spec": { "podManagementPolicy": "Parallel" } })), identity("merge/spec/podManagementPolicy")),
        (
            set(json!({ "spec": { "template": { "spec": { "hostNetwork": true } } } })),
            identity("merge/spec/template/spec/hostNetwork"),
        ),
        (
            json!([{ "kind": "StatefulSet", "json": [
                { "op": "add", "path": "/metadata/labels/a", "value": "b" },
                { "op": "add", "path": "/spec/selector/matchLabels/a", "value": "b" },
                { "op": "add", "path": "/spec/template/metadata/labels/a", "value": "b" },
            ] }]),
            identity("json/1"),
        ),
        (
            json!([{ "kind": "ConfigMap", "json": [{ "op": "remove", "path": "/data/cluster.env" }] }]),
            identity("json/0"),
        ),
        (
            json!([{ "kind": "Service", "name": "rqdb-headless", "merge": { "spec": { "publishNotReadyAddresses": false } } }]),
            identity("merge/spec/publishNotReadyAddresses"),
        ),
        (
            json!([{ "kind": "PodDisruptionBudget", "merge": { "spec": { "selector": { "matchLabels": { "app.kubernetes.io/component": null } } } } }]),
            identity("merge/spec/selector"),
        ),
        (
            json!([{ "kind": "PodDisruptionBudget", "merge": { "spec": { "maxUnavailable": "100%" } } }]),
            identity("merge/spec/maxUnavailable"),
        ),
        // The rqlite container
        (container(json!({ "command": ["rqlited"] })), in_container.clone()),
        (
            container(json!({ "args": [REAP, REAP_READERS, NO_OPTIMIZE, "-fk=true", "-join=elsewhere:4002"] })),
            in_container.clone(),
        ),
        (
            container(json!({ "command": ["sh", "-c", "exec sh /etc/rqlite/start.sh \"$@\"", "sh"] })),
            vec!["warning patch-identity /patches/0/merge/spec/template/spec/containers".to_owned()],
        ),
        (
            container(json!({ "volumeMounts": [{ "mountPath": "/rqlite/file", "$patch": "delete" }] })),
            in_container.clone(),
        ),
        (container(json!({ "ports": [{ "containerPort": 4002, "name": "r" }] })), in_container),
        // Allowed changes
        (
            container(json!({ "image": "other", "tty": true, "args": [REAP_READERS, REAP, NO_OPTIMIZE, "-fk=true"] })),
            vec![],
        ),
        (set(json!({ "spec": { "revisionHistoryLimit": 3, "template": { "spec": { "hostIPC": true } } } })), vec![]),
    ] {
        assert_eq!(findings(&patches), expected, "{patches}");
    }
}

#[test]
fn arguments_missing_in_a_replaced_list_are_reported() {
    let messages = |values: &Value, patch: Value| -> Vec<String> {
        let mut values = values.clone();
        values["patches"] = json!([patch]);
        let findings = rendered(&values).findings;
        findings.iter().filter(|finding| finding.code == Code::PatchIdentity).map(ToString::to_string).collect()
    };
    let args = |args: Value| {
        let container = json!({ "name": "rqlite", "args": args });
        json!({ "kind": "StatefulSet", "merge": { "spec": { "template": { "spec": { "containers": [container] } } } } })
    };
    let open = json!({ "rqlite": { "raft": { "logLevel": "WARN" } } });
    let closed = json!({
        "auth": {
            "users": [{ "username": "ada", "password": "a", "permissions": ["all"] }],
            "probePassword": "p", "memberPassword": "m",
        },
        "tls": { "node": { "secretName": "node", "mutual": true } },
    });
    let lost = |place: &str, flags: &str| {
        format!(
            "error[patch-identity]: patches[0].{place}: StatefulSet rqdb: the container \"rqlite\" loses {flags}: a patch \
             replaces the whole list of arguments (use extraArgs, or a JSON patch: `add` to /spec/template/spec/containers/0/args/-)"
        )
    };
    let merge = "merge.spec.template.spec.containers";
    let all = "-raft-reap-node-timeout, -raft-reap-read-only-node-timeout, -auth, -join-as, -node-cert, -node-key, \
               -node-ca-cert, -node-verify-client, -auto-optimize-int";
    let remove = json!({ "op": "remove", "path": "/spec/template/spec/containers/0/args" });
    for (values, patch, expected) in [
        (&closed, args(json!(["-raft-log-level=INFO"])), vec![lost(merge, all)]),
        (&closed, json!({ "kind": "StatefulSet", "json": [remove] }), vec![lost("json[0]", all)]),
        // Tuning arguments can be forgotten too, but they may have another value.
        (&open, args(json!([REAP, REAP_READERS, NO_OPTIMIZE])), vec![lost(merge, "-raft-log-level")]),
        (&open, args(json!([REAP, REAP_READERS, NO_OPTIMIZE, "-raft-log-level=INFO"])), vec![]),
        (&open, args(json!([REAP, REAP_READERS, NO_OPTIMIZE, "-raft-log-level=WARN", "-fk"])), vec![]),
    ] {
        assert_eq!(messages(values, patch.clone()), expected, "{patch}");
    }
    let add = |value: &str| {
        let operation = json!({ "op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": value });
        messages(&closed, json!({ "kind": "StatefulSet", "json": [operation] }))
    };
    assert_eq!(add("-fk=true"), [""; 0]);
    let [finding] = &add("-auth=/tmp/none.json")[..] else { panic!("the last of two flags wins") };
    assert!(
        finding.ends_with("has another value of -auth, on which other parts of the release depend (set auth.users)"),
        "{finding}"
    );
    // A command that does not pass the arguments on
    let command = json!({ "op": "replace", "path": "/spec/template/spec/containers/0/command",
        "value": ["sh", "-c", "exec sh /etc/rqlite/start.sh"] });
    let findings = messages(&closed, json!({ "kind": "StatefulSet", "json": [command] }));
    assert!(findings.contains(&lost("json[0]", all)), "{findings:?}");
}

#[test]
fn the_volumes_of_scripts_and_database_cannot_change() {
    let pod = |spec: Value| json!({ "spec": { "template": { "spec": spec } } });
    let mounts = |mounts: Value| pod(json!({ "containers": [{ "name": "rqlite", "volumeMounts": mounts }] }));
    let volume = |volume: Value| pod(json!({ "volumes": [volume] }));
    let mut unclaimed = volume(json!({ "name": "data", "emptyDir": {} }));
    unclaimed["spec"]["volumeClaimTemplates"] = Value::Null;
    let (containers, volumes) = ("template/spec/containers", "template/spec/volumes");
    let claimed = json!({});
    let ephemeral = json!({ "storage": { "ephemeral": true } });
    for (values, merge, expected) in [
        (&claimed, mounts(json!([{ "mountPath": "/etc/rqlite", "$patch": "delete" }])), Some(containers)),
        (&claimed, mounts(json!([{ "mountPath": "/etc/rqlite", "subPath": "x" }])), Some(containers)),
        (&claimed, mounts(json!([{ "mountPath": "/etc/rqlite/start.sh", "name": "tmp" }])), Some(containers)),
        (&claimed, mounts(json!([{ "mountPath": "/etc//rqlite/", "name": "tmp" }])), Some(containers)),
        (&claimed, mounts(json!([{ "mountPath": "/rqlite/file", "readOnly": true }])), Some(containers)),
        (&claimed, mounts(json!([{ "mountPath": "/rqlite/file", "subPath": "x" }])), Some(containers)),
        (&claimed, mounts(json!([{ "mountPath": "/rqlite/file/data", "name": "tmp" }])), Some(containers)),
        (&claimed, volume(json!({ "name": "scripts", "configMap": { "name": "other" } })), Some(volumes)),
        (&claimed, unclaimed, Some("volumeClaimTemplates")),
        (&ephemeral, volume(json!({ "name": "data", "emptyDir": null, "hostPath": { "path": "/x" } })), Some(volumes)),
        // Allowed changes
        (&ephemeral, volume(json!({ "name": "data", "emptyDir": { "medium": "Memory" } })), None),
        (&claimed, mounts(json!([{ "mountPath": "/etc/rqlite-more", "name": "tmp" }])), None),
        (&claimed, mounts(json!([{ "mountPath": "/tmp", "readOnly": false, "subPath": "x" }])), None),
        (&claimed, mounts(json!([{ "mountPath": "/rqlite/file", "readOnly": false }])), None),
    ] {
        let mut values = values.clone();
        values["patches"] = json!([{ "kind": "StatefulSet", "merge": merge }]);
        let findings = rendered(&values).findings;
        let identity = findings.iter().filter(|finding| finding.code == Code::PatchIdentity);
        let found: Vec<_> = identity.map(|finding| finding.path.clone()).collect();
        let expected: Vec<_> = expected.iter().map(|place| format!("/patches/0/merge/spec/{place}")).collect();
        assert_eq!(found, expected, "{merge}");
    }
}

#[test]
fn the_pruner_and_the_services_of_single_pods_cannot_change() {
    let values = json!({ "membership": { "prune": true }, "services": { "perPod": { "enabled": true } } });
    let of_pod = |fields: Value| json!({ "template": { "spec": fields } });
    let of_container = |key: &str, entry: Value| of_pod(json!({ "containers": [{ "name": "prune", key: entry }] }));
    for (kind, spec, expected) in [
        ("Deployment", json!({ "replicas": 2 }), Some("replicas")),
        ("Deployment", json!({ "strategy": { "type": "RollingUpdate" } }), Some("strategy")),
        (
            "Deployment",
            of_container("env", json!([{ "name": "REPLICAS", "value": "1" }])),
            Some("template/spec/containers"),
        ),
        ("Deployment", of_container("command", json!(["true"])), Some("template/spec/containers")),
        (
            "Deployment",
            of_pod(json!({ "volumes": [{ "name": "scripts", "configMap": { "name": "other" } }] })),
            Some("template/spec/volumes"),
        ),
        ("Deployment", of_container("env", json!([{ "name": "TZ", "value": "UTC" }])), None),
        ("Service", json!({ "selector": { "statefulset.kubernetes.io/pod-name": "rqdb-0" } }), Some("selector")),
    ] {
        let name = if kind == "Service" { "rqdb-1" } else { "rqdb-prune" };
        let mut values = values.clone();
        values["patches"] = json!([{ "kind": kind, "name": name, "merge": { "spec": spec } }]);
        let findings = rendered(&values).findings;
        let identity = findings.iter().filter(|finding| finding.code == Code::PatchIdentity);
        let found: Vec<_> = identity.map(|finding| finding.path.clone()).collect();
        let expected: Vec<_> = expected.iter().map(|place| format!("/patches/0/merge/spec/{place}")).collect();
        assert!(!findings.iter().any(|finding| finding.code == Code::PatchTarget), "{findings:?}");
        assert_eq!(found, expected, "{spec}");
    }
}

#[test]
fn fields_that_identify_the_readers_cannot_change() {
    for (kind, name, merge, place) in [
        ("StatefulSet", "rqdb-readers", json!({ "spec": { "serviceName": "other" } }), "spec/serviceName"),
        ("StatefulSet", "rqdb-readers", json!({ "spec": { "replicas": 9 } }), "spec/replicas"),
        ("Service", "rqdb-readers-headless", json!({ "spec": { "clusterIP": "192.0.2.1" } }), "spec/clusterIP"),
        (
            "StatefulSet",
            "rqdb-readers",
            json!({ "spec": { "template": { "spec": { "containers": [{ "name": "rqlite", "args": [NO_OPTIMIZE, "-join=elsewhere:4002"] }] } } } }),
            "spec/template/spec/containers",
        ),
    ] {
        let patches = json!([{ "kind": kind, "name": name, "merge": merge }]);
        let findings = rendered(&json!({ "readers": { "replicas": 2 }, "patches": patches })).findings;
        let found: Vec<_> = findings.iter().map(|f| format!("{} {}", f.code, f.path)).collect();
        assert_eq!(found, [format!("patch-identity /patches/0/merge/{place}")], "{patches}");
    }
}

#[test]
fn broken_references_are_reported_at_the_patch() {
    let patch = |spec: Value| json!([{ "kind": "Service", "name": "rqdb-client", "merge": { "spec": spec } }]);
    assert_eq!(findings(&patch(json!({ "selector": { "a": "b" } }))), ["error selector-mismatch /patches/0"]);
    assert_eq!(
        findings(&patch(json!({ "ports": [{ "port": 4001, "targetPort": "web" }] }))),
        ["error dangling-reference /patches/0"]
    );
    let wrong = json!([{ "kind": "Service", "name": "rqdb-client", "json": [{ "op": "remove", "path": "/spec/type" }, { "op": "remove", "path": "/spec/type" }] }]);
    assert_eq!(findings(&wrong), ["error patch-failed /patches/0/json/1"]);
}

#[test]
fn findings_do_not_show_the_content_of_secrets() {
    let auth = json!({
        "users": [{ "username": "ada", "password": "hidden-1", "permissions": ["all"] }],
        "probePassword": "hidden-2", "memberPassword": "hidden-3",
    });
    for path in ["/stringData", "/stringData/users.json", "/stringData/probe-password"] {
        let patch = json!({ "kind": "Secret", "json": [{ "op": "test", "path": path, "value": 1 }] });
        let findings = rendered(&json!({ "auth": auth, "patches": [patch] })).findings;
        assert_eq!(findings.iter().map(|finding| finding.code).collect::<Vec<_>>(), [Code::PatchFailed]);
        assert!(!format!("{findings:?}").contains("hidden"), "{findings:?}");
    }
}

#[test]
fn extra_objects_get_the_metadata_of_the_release_and_the_place_of_their_kind() {
    let object = |kind: &str, version: &str, name: &str| json!({ "apiVersion": version, "kind": kind, "metadata": { "name": name } });
    let mut elsewhere = object("Secret", "v1", "s");
    elsewhere["metadata"]["namespace"] = "monitoring".into();
    elsewhere["metadata"]["labels"] = json!({ "app.kubernetes.io/name": "mine", "team": "yes" });
    let mut nowhere = object("Widget", "example.com/v1", "w");
    nowhere["metadata"]["namespace"] = Value::Null;
    let values = json!({ "labels": { "team": "storage" }, "extraObjects": [
        object("Ingress", "networking.k8s.io/v1", "i"), elsewhere, object("ClusterRole", "rbac.authorization.k8s.io/v1", "a:b"), nowhere,
    ] });
    let rendering = rendered(&values);
    assert_eq!(rendering.findings, []);
    let order: Vec<_> = rendering.documents.iter().map(|document| document.template.as_str()).collect();
    assert_eq!(order[3..5], ["extraObjects/1.yaml", "templates/configmap-scripts.yaml"]);
    assert_eq!(order[5], "extraObjects/2.yaml");
    assert_eq!(order[order.len() - 2..], ["extraObjects/0.yaml", "extraObjects/3.yaml"]);
    let manifests = objects::parse(&rendering.documents).unwrap();
    let of = |name: &str| manifests.iter().find(|manifest| manifest.name == name).unwrap();
    let namespace = |name: &str| of(name).namespace.as_deref();
    assert_eq!(
        [namespace("i"), namespace("s"), namespace("a:b"), namespace("w")],
        [Some("default"), Some("monitoring"), None, None]
    );
    let labels = |name: &str| of(name).object["metadata"]["labels"].clone();
    assert_eq!(labels("i"), labels("rqdb-client"));
    assert_eq!((&labels("s")["app.kubernetes.io/name"], &labels("s")["team"]), (&json!("mine"), &json!("yes")));
    assert_eq!(labels("s")["app.kubernetes.io/instance"], "rqdb");
}

#[test]
fn extra_objects_are_checked_and_patches_do_not_change_them() {
    let found = |values: Value| -> Vec<String> {
        rendered(&values).findings.iter().map(|f| format!("{} {} {}", f.severity, f.code, f.path)).collect()
    };
    let service = |name: &str, selector: Value| {
        let spec = json!({ "selector": selector, "ports": [{ "port": 1, "targetPort": "http" }] });
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": name }, "spec": spec })
    };
    let ours = json!({ "app.kubernetes.io/instance": "rqdb", "app.kubernetes.io/component": "database" });
    assert_eq!(found(json!({ "extraObjects": [service("x", ours.clone())] })), [""; 0]);
    assert_eq!(
        found(json!({ "extraObjects": [service("rqdb-client", ours.clone())] })),
        ["error duplicate-object /extraObjects/0"]
    );
    assert_eq!(
        found(json!({ "extraObjects": [service("x", json!({ "app": "y" }))] })),
        ["warning selector-mismatch /extraObjects/0"]
    );
    assert_eq!(
        found(
            json!({ "extraObjects": [service("x", ours)], "patches": [{ "kind": "Service", "name": "x", "merge": {} }] })
        ),
        ["error patch-target /patches/0/name"]
    );
    let job = json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": "j" }, "spec": { "template": { "spec": {
        "serviceAccountName": "theirs", "containers": [{ "name": "c", "volumeMounts": [{ "name": "v", "mountPath": "/v" }] }],
        "volumes": [{ "name": "v", "secret": { "secretName": "theirs" } }],
    } } } });
    assert_eq!(found(json!({ "extraObjects": [job] })), [""; 0]);
    let mut job = job;
    job["spec"]["template"]["spec"]["volumes"] = json!([]);
    assert_eq!(found(json!({ "extraObjects": [job] })), ["error dangling-reference /extraObjects/0"]);
}
