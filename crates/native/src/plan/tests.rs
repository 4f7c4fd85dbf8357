use rqchart_core::internal::plan::{
    ConsequenceKind, Fate, FieldChange, ObjectChange, PlanVerdict, SetRole, Source, Strategy,
};
use rqchart_core::release::KubeVersion;
use serde_json::{Value, json};

use super::read::normalize;
use super::*;
use crate::releases::roles;
use crate::{Target, objects, render};

fn read(text: &str) -> Vec<Manifest> {
    objects::parse_text("t.yaml", text).unwrap_or_else(|findings| panic!("{findings:?}"))
}

fn object(kind: &str, body: &str) -> Vec<Manifest> {
    let version = match kind {
        "StatefulSet" | "Deployment" => "apps/v1",
        "Job" => "batch/v1",
        "RoleBinding" => "rbac.authorization.k8s.io/v1",
        _ => "v1",
    };
    read(&format!("apiVersion: {version}\nkind: {kind}\nmetadata: {{name: a, namespace: b}}\n{body}\n"))
}

fn changed_objects(old: &[Manifest], new: &[Manifest]) -> Vec<ObjectChange> {
    let changes = compare::fields::changed_objects(&[old, new].map(roles::Roles::read), KubeVersion::DEFAULT);
    changes.into_iter().map(|changed| changed.change).collect()
}

/// Returns the changed fields between two versions of an object, as `path: from > to`, with `!` before refused changes.
fn changes(kind: &str, old: &str, new: &str) -> Vec<String> {
    let objects = changed_objects(&object(kind, old), &object(kind, new));
    let line = |field: &FieldChange| {
        let text = |text: &Option<String>| text.clone().unwrap_or_default();
        let refused = if field.refused { "!" } else { "" };
        format!("{refused}{}: {} > {}", field.path, text(&field.from), text(&field.to))
    };
    objects.iter().flat_map(|object| &object.fields).map(line).collect()
}

#[test]
fn list_entries_are_compared_by_name() {
    let spec = "spec: {template: {spec: {containers: [{name: x, image: i}, {name: w, args: [-a=1, -b=2, -c]}]}}}";
    let with = |from: &str, to: &str| changes("Deployment", spec, &spec.replace(from, to));
    assert_eq!(with("image: i", "image: j"), ["spec.template.spec.containers[x].image: i > j"]);
    assert_eq!(with("-b=2", "-b=3"), ["spec.template.spec.containers[w].args: -b=2 > -b=3"]);
    assert_eq!(with("-b=2, ", ""), ["spec.template.spec.containers[w].args: -b=2 > "]);
    assert_eq!(
        with("-a=1, -b=2", "-b=2, -a=1"),
        ["spec.template.spec.containers[w].args (order): -a=1, -b=2, -c > -b=2, -a=1, -c"]
    );
    let swapped = "spec: {template: {spec: {containers: [{name: w, args: [-a=1, -b=2, -c]}, {name: x, image: i}]}}}";
    assert_eq!(changes("Deployment", spec, swapped), ["spec.template.spec.containers (order): x, w > w, x"]);
}

#[test]
fn an_empty_variable_equals_one_without_a_value() {
    let spec = "spec: {template: {spec: {containers: [{name: x, env: [{name: A, value: ''}]}]}}}";
    assert_eq!(changes("Deployment", &spec.replace(", value: ''", ""), spec), [""; 0]);
    assert_eq!(changes("Deployment", &spec.replace("''", "b"), spec).len(), 1);
    assert_eq!(changes("ConfigMap", "data: {a: b}", "data: {a: b, env.value: ''}").len(), 1);
}

/// Comparing every pair of entries would take an hour here.
#[test]
fn long_lists_are_compared_quickly() {
    let length = crate::sample::sample_size(50_000) as usize;
    let container = |value: &str| {
        let env: Vec<_> = (0..length).map(|at| json!({ "name": at.to_string(), "value": value })).collect();
        let mut manifest = object("Deployment", "");
        manifest[0].object["spec"] = json!({ "template": { "spec": { "containers": [{ "name": "x", "env": env }] } } });
        manifest
    };
    let (mut old, new) = (container("a"), container("b"));
    assert_eq!(changed_objects(&old, &new)[0].fields.len(), length);
    old[0].object["metadata"]["uid"] = json!("1");
    assert_eq!(changed_objects(&normalize::normalize_old(&old, &new, None), &new)[0].fields.len(), length);
}

#[test]
fn values_that_mean_the_same_are_equal() {
    let resources = |cpu: &str| {
        format!("spec: {{template: {{spec: {{containers: [{{name: x, resources: {{requests: {{cpu: {cpu}}}}}}}]}}}}}}")
    };
    assert_eq!(changes("Deployment", &resources("1000m"), &resources("'1'")), [""; 0]);
    assert_eq!(changes("Deployment", &resources("1000m"), &resources("2")).len(), 1);
    assert_eq!(changes("Service", "spec: {externalIPs: [], a: null, b: {}}", "spec: {}"), [""; 0]);
    let pod = |spec: &str| format!("spec: {{template: {{spec: {{{spec}}}}}}}");
    let affinity = |rules: &str| pod(&format!("affinity: {{podAffinity: {{{rules}}}}}"));
    assert_eq!(
        changes("Deployment", &affinity(""), &affinity("requiredDuringSchedulingIgnoredDuringExecution: []")),
        [""; 0]
    );
    let mount = |rest: &str| pod(&format!("containers: [{{name: x, volumeMounts: [{{mountPath: /a{rest}}}]}}]"));
    assert_eq!(changes("Deployment", &mount(""), &mount(", readOnly: false")), [""; 0]);
    assert_eq!(changes("Deployment", &mount(""), &mount(", readOnly: true")).len(), 1);
    // The default is true.
    assert_eq!(changes("Deployment", &pod(""), &pod("enableServiceLinks: false")).len(), 1);
}

#[test]
fn secrets_are_hidden_and_long_texts_are_cut_to_the_changed_lines() {
    let secret = |word: &str| format!("stringData: {{password: {word}}}");
    assert_eq!(changes("Secret", &secret("one"), &secret("two")), ["stringData.password:  > "]);
    let map = |text: &str| format!("data: {{x.sh: {text:?}}}");
    assert_eq!(changes("ConfigMap", &map("a\nb\nc\n"), &map("a\nd\nc\n")), ["data[x.sh]: b > d"]);
    let long = "line of text\n".repeat(20);
    assert_eq!(changes("ConfigMap", &map("a\n"), &map(&long)), ["data[x.sh]: a > (20 lines)"]);
    let password = |word: &str| map(&format!("a=1\nb_password={word}\n"));
    assert_eq!(changes("ConfigMap", &password("one"), &password("two")), ["data[x.sh]:  > "]);
}

#[test]
fn secrets_in_other_objects_are_hidden_too() {
    let between = |old: &str, new: &str| {
        let pod = |container: &str| format!("spec: {{template: {{spec: {{containers: [{container}]}}}}}}");
        changes("Deployment", &pod(old), &pod(new))
    };
    let env = |word: &str| format!("{{name: x, env: [{{name: API_TOKEN, value: {word}}}, {{name: A, value: b}}]}}");
    let arguments = |word: &str| format!("{{name: x, args: [--password={word}, -a]}}");
    let (with_env, with_arguments) = (env("one"), arguments("one"));
    for (old, new, expected) in [
        (&*with_env, &*env("two"), "containers[x].env[API_TOKEN].value:  > "),
        (&with_arguments, &arguments("two"), "containers[x].args:  > "),
        (&with_arguments, "{name: x, args: [-a, --password=one]}", "containers[x].args (order):  > "),
        (
            "{name: x, args: [--password, one, -a, -b]}",
            "{name: x, args: [--password, two, -a, -b]}",
            "containers[x].args:  > ",
        ),
        (
            &with_env,
            "{name: x, env: [{name: A, value: b}]}",
            r#"containers[x].env[API_TOKEN]: {"name":"API_TOKEN"} > "#,
        ),
        ("{name: y}", &format!("{{name: y}}, {with_arguments}"), r#"containers[x]:  > {"name":"x","args":["-a"]}"#),
        // A password in a URL, although the other value has none.
        (
            "{name: x, env: [{name: A, value: 'https://ada:one@b'}]}",
            "{name: x, env: [{name: A, value: c}]}",
            "containers[x].env[A].value:  > ",
        ),
    ] {
        assert_eq!(between(old, new), [format!("spec.template.spec.{expected}")]);
    }
}

#[test]
fn long_values_are_compared_in_full() {
    let container = |body: &str| format!("spec: {{template: {{spec: {{containers: [{{name: x, {body}}}]}}}}}}");
    let between = |old: &str, new: &str| changes("Deployment", &container(old), &container(new));
    let script = |line: &str| format!(r#"command: [sh, -c, "echo one\n{line}\n"]"#);
    assert_eq!(
        between(&script("echo two"), &script("rm -rf /x")),
        ["spec.template.spec.containers[x].command: echo two > rm -rf /x"]
    );
    let long = "x".repeat(100);
    assert_eq!(
        between(&format!("args: [-a={long}1]"), &format!("args: [-a={long}2]")),
        ["spec.template.spec.containers[x].args: …xxxxxxxxxxxxxxxxxxxx1 > …xxxxxxxxxxxxxxxxxxxx2"]
    );
    let mounts = |sub: &str| {
        format!("volumeMounts: [{{mountPath: {long}1, subPath: a}}, {{mountPath: {long}2, subPath: {sub}}}]")
    };
    assert_eq!(between(&mounts("a"), &mounts("b")).len(), 1);
}

#[test]
fn changes_that_kubernetes_refuses_are_marked() {
    let refused = |kind: &str, old: &str, new: &str| {
        let changes = changes(kind, old, new);
        assert!(!changes.is_empty(), "{kind}: {old} and {new} are equal");
        changes.iter().any(|change| change.starts_with('!'))
    };
    for (kind, old, new, expected) in [
        ("StatefulSet", "spec: {replicas: 3}", "spec: {replicas: 5}", false),
        ("StatefulSet", "spec: {template: {a: 1}}", "spec: {template: {a: 2}}", false),
        ("StatefulSet", "spec: {updateStrategy: {type: a}}", "spec: {}", false),
        ("StatefulSet", "spec: {ordinals: {start: 1}}", "spec: {}", false),
        ("StatefulSet", "spec: {minReadySeconds: 1}", "spec: {}", false),
        ("StatefulSet", "spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}", "spec: {}", false),
        ("StatefulSet", "spec: {revisionHistoryLimit: 1}", "spec: {}", false),
        ("StatefulSet", "spec: {serviceName: a}", "spec: {serviceName: b}", true),
        ("StatefulSet", "spec: {podManagementPolicy: Parallel}", "spec: {}", true),
        ("StatefulSet", "spec: {selector: {matchLabels: {a: b}}}", "spec: {selector: {matchLabels: {a: c}}}", true),
        ("StatefulSet", "spec: {volumeClaimTemplates: [{metadata: {name: a}}]}", "spec: {}", true),
        ("StatefulSet", "metadata: {name: a, namespace: b, labels: {a: b}}", "", false),
        ("Deployment", "spec: {selector: {matchLabels: {a: b}}}", "spec: {selector: {matchLabels: {a: c}}}", true),
        ("Deployment", "spec: {template: {a: 1}}", "spec: {template: {a: 2}}", false),
        ("Job", "spec: {template: {a: 1}}", "spec: {template: {a: 2}}", true),
        ("Job", "spec: {backoffLimit: 1}", "spec: {backoffLimit: 2}", false),
        ("Service", "spec: {clusterIP: None}", "spec: {clusterIP: 10.0.0.1}", true),
        ("Service", "spec: {}", "spec: {clusterIP: 10.0.0.1}", true),
        ("Service", "spec: {clusterIP: 10.0.0.1}", "spec: {}", false),
        ("Service", "spec: {clusterIP: None}", "spec: {}", true),
        ("Service", "spec: {type: ExternalName}", "spec: {clusterIP: 10.0.0.1}", false),
        ("Service", "spec: {ipFamilies: [IPv4]}", "spec: {ipFamilies: [IPv4, IPv6]}", false),
        ("Service", "spec: {ipFamilies: [IPv4]}", "spec: {ipFamilies: [IPv6]}", true),
        ("Service", "spec: {type: LoadBalancer}", "spec: {type: LoadBalancer, loadBalancerClass: a}", true),
        ("Service", "spec: {type: ClusterIP}", "spec: {type: LoadBalancer, loadBalancerClass: a}", false),
        ("Service", "spec: {selector: {a: b}}", "spec: {selector: {a: c}}", false),
        (
            "PersistentVolumeClaim",
            "spec: {resources: {requests: {storage: 1Gi}}}",
            "spec: {resources: {requests: {storage: 2Gi}}}",
            false,
        ),
        (
            "PersistentVolumeClaim",
            "spec: {resources: {requests: {storage: 2Gi}}}",
            "spec: {resources: {requests: {storage: 1Gi}}}",
            true,
        ),
        ("PersistentVolumeClaim", "spec: {storageClassName: a}", "spec: {storageClassName: b}", true),
        (
            "PersistentVolumeClaim",
            "spec: {volumeAttributesClassName: a}",
            "spec: {volumeAttributesClassName: b}",
            false,
        ),
        ("PersistentVolume", "spec: {hostPath: {path: /a}}", "spec: {hostPath: {path: /b}}", true),
        ("PersistentVolume", "spec: {persistentVolumeReclaimPolicy: Retain}", "spec: {}", false),
        ("RoleBinding", "roleRef: {name: a}", "roleRef: {name: b}", true),
        ("RoleBinding", "subjects: [{name: a}]", "subjects: [{name: b}]", false),
        ("Secret", "type: a", "type: b", true),
        ("Secret", "immutable: true\ndata: {a: YQ==}", "immutable: true\ndata: {a: Yg==}", true),
        ("ConfigMap", "data: {a: b}", "data: {a: c}", false),
        ("ConfigMap", "immutable: true\ndata: {a: b}", "data: {a: b}", true),
    ] {
        let (old, new) = (old.replace("metadata: {name: a, namespace: b, ", "x: {"), new);
        assert_eq!(refused(kind, &old, new), expected, "{kind}: {old} → {new}");
    }
}

#[test]
fn what_kubernetes_refuses_depends_on_its_version() {
    let set = |limit: u32| object("StatefulSet", &format!("spec: {{revisionHistoryLimit: {limit}}}"));
    for (version, verdict) in [("1.32", PlanVerdict::NeedsSteps), ("1.33", PlanVerdict::Safe)] {
        let version = KubeVersion::parse(version).unwrap();
        let plan = plan_with(&set(1), &set(2), version, Options::default(), |_| Sources::default());
        assert_eq!(plan.verdict, verdict, "{version:?}");
    }
}

#[test]
fn objects_are_added_changed_and_removed() {
    let changes = |old: &[Manifest], new: &[Manifest]| -> Vec<_> {
        changed_objects(old, new).iter().map(|object| (object.name.clone(), object.change)).collect()
    };
    let service = |name: &str, port: u32| {
        read(&format!(
            "apiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {{ports: [{{port: {port}}}]}}\n"
        ))
    };
    let name = "a".to_owned();
    assert_eq!(changes(&[], &service("a", 1)), [(name.clone(), Fate::Added)]);
    assert_eq!(changes(&service("a", 1), &service("a", 2)), [(name.clone(), Fate::Changed)]);
    assert_eq!(changes(&service("a", 1), &service("a", 1)), []);
    assert_eq!(changes(&service("a", 1), &service("b", 1)), [("b".to_owned(), Fate::Added), (name, Fate::Removed)]);
}

#[test]
fn defaults_of_the_server_are_no_difference_but_fields_applied_before_are() {
    let new = object("StatefulSet", "spec: {replicas: 3, template: {spec: {containers: [{name: x, image: i}]}}}");
    let applied = r#"{"spec":{"replicas":3,"minReadySeconds":5,"template":{"spec":{"containers":[{"name":"x","image":"i","tty":true}]}}}}"#;
    let live = |replicas: u32, applied: &str| {
        read(&json!({
            "apiVersion": "apps/v1", "kind": "StatefulSet",
            "metadata": {
                "name": "a", "namespace": "b", "uid": "1", "resourceVersion": "2",
                "annotations": { "kubectl.kubernetes.io/last-applied-configuration": applied },
            },
            "spec": {
                "replicas": replicas, "minReadySeconds": 5, "revisionHistoryLimit": 10,
                "template": { "spec": {
                    "dnsPolicy": "ClusterFirst", "containers": [{ "name": "x", "image": "i", "tty": true, "imagePullPolicy": "Always" }],
                } },
            },
            "status": { "replicas": 3 },
        }).to_string())
    };
    assert_eq!(changed_paths(&live(3, "{}"), &new), [""; 0]);
    assert_eq!(changed_paths(&live(5, "{}"), &new), ["spec.replicas"]);
    assert_eq!(
        changed_paths(&live(3, applied), &new),
        ["spec.minReadySeconds", "spec.template.spec.containers[x].tty"]
    );
}

/// Returns the paths of the fields that differ.
fn changed_paths(old: &[Manifest], new: &[Manifest]) -> Vec<String> {
    let objects = plan(old, new, &Sources::default()).objects;
    objects.iter().flat_map(|object| &object.fields).map(|field| field.path.clone()).collect()
}

#[test]
fn live_objects_are_recognized_one_by_one() {
    let set = |name: &str, metadata: &str, rest: &str| {
        let metadata = format!("metadata: {{name: {name}{metadata}}}");
        format!("- {{apiVersion: apps/v1, kind: StatefulSet, {metadata}, spec: {{replicas: 1{rest}}}}}\n")
    };
    let list =
        |items: &str| read(&format!("apiVersion: v1\nkind: List\nmetadata: {{resourceVersion: ''}}\nitems:\n{items}"));
    let new = list(&(set("a", "", "") + &set("b", "", "")));
    let old =
        |metadata: &str| list(&(set("a", metadata, ", minReadySeconds: 5") + &set("b", "", ", minReadySeconds: 5")));
    assert_eq!(changed_paths(&old(""), &new), ["spec.minReadySeconds"; 2]);
    assert_eq!(changed_paths(&old(", uid: x"), &new), ["spec.minReadySeconds"]);
    assert_eq!(changed_paths(&old(", resourceVersion: '5'"), &new), ["spec.minReadySeconds"]);
}

/// Returns the objects of a release with these values.
fn rendered(values: &Value) -> Vec<Manifest> {
    rendered_in("default", values)
}

fn rendered_in(namespace: &str, values: &Value) -> Vec<Manifest> {
    render(values.clone(), &Target::new("rqdb", namespace)).unwrap().objects()
}

/// Returns objects as `kubectl get` shows them after they were applied.
fn applied(objects: &[Manifest]) -> Vec<Manifest> {
    let with_defaults = |manifest: &Manifest| {
        let mut manifest = manifest.clone();
        let last_applied = manifest.object.to_string();
        let object = &mut manifest.object;
        object["metadata"]["uid"] = json!("c0a80101");
        object["metadata"]["resourceVersion"] = json!("712");
        object["metadata"]["creationTimestamp"] = json!("2026-01-01T00:00:00Z");
        object["metadata"]["generation"] = json!(1);
        object["metadata"]["managedFields"] =
            json!([{ "manager": "kubectl-client-side-apply", "operation": "Update" }]);
        object["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"] = json!(last_applied);
        object["status"] = json!({ "observedGeneration": 1 });
        if manifest.kind == "Service" {
            object["spec"]["sessionAffinity"] = json!("None");
            object["spec"]["ipFamilies"] = json!(["IPv4"]);
            object["spec"]["ports"][0]["protocol"] = json!("TCP");
        }
        if manifest.kind == "StatefulSet" {
            object["spec"]["revisionHistoryLimit"] = json!(10);
            object["spec"]["updateStrategy"] = json!({ "type": "RollingUpdate", "rollingUpdate": { "partition": 0 } });
            let pod = &mut object["spec"]["template"]["spec"];
            pod["restartPolicy"] = json!("Always");
            pod["dnsPolicy"] = json!("ClusterFirst");
            pod["containers"][0]["ports"][0]["protocol"] = json!("TCP");
            let claim = &mut object["spec"]["volumeClaimTemplates"][0];
            claim["apiVersion"] = json!("v1");
            claim["kind"] = json!("PersistentVolumeClaim");
            claim["spec"]["volumeMode"] = json!("Filesystem");
            claim["status"] = json!({ "phase": "Pending" });
        }
        manifest
    };
    objects.iter().map(with_defaults).collect()
}

#[test]
fn a_live_release_is_equal_to_its_manifests() {
    let (same, other) = (rendered(&json!({})), rendered(&json!({ "storage": { "size": "20Gi" } })));
    let plan = |old: &[Manifest], new: &[Manifest]| super::plan(old, new, &Sources::default());
    assert_eq!(plan(&applied(&same), &same).objects, []);
    assert_eq!(plan(&applied(&same), &other), plan(&same, &other));
    // Both sides can be live, such as snapshots from before and after a change.
    assert_eq!(plan(&applied(&same), &applied(&same)).objects, []);
    assert_eq!(plan(&applied(&same), &applied(&other)), plan(&same, &other));
}

#[test]
fn a_release_of_helm_is_equal_to_its_manifests() {
    let release = rendered(&json!({}));
    let mut live = applied(&release);
    for manifest in &mut live {
        let metadata = &mut manifest.object["metadata"];
        metadata["labels"]["app.kubernetes.io/managed-by"] = json!("Helm");
        metadata["annotations"]["meta.helm.sh/release-name"] = json!("rqdb");
        metadata["annotations"]["meta.helm.sh/release-namespace"] = json!("default");
    }
    assert_eq!(changed_paths(&live, &release), [""; 0]);
}

#[test]
fn defaults_in_the_new_objects_are_changes() {
    let release = rendered(&json!({}));
    let added = changed_paths(&release, &applied(&release));
    assert!(added.contains(&"spec.revisionHistoryLimit".to_owned()), "{added:?}");
    assert_eq!(added.iter().find(|path| path.starts_with("metadata") || path.contains("status")), None);
}

/// Returns an object with the UID that a server has set.
fn live_object(kind: &str, body: &str) -> Vec<Manifest> {
    let mut live = object(kind, body);
    live[0].object["metadata"]["uid"] = json!("1");
    live
}

#[test]
fn data_of_a_live_secret_is_compared_with_string_data() {
    let live = live_object("Secret", "data: {a: b25lIHR3bw==, b: YQ==}\ntype: Opaque");
    let same = object("Secret", "stringData: {a: one two}\ndata: {b: YQ==}");
    assert_eq!(changed_paths(&live, &same), [""; 0]);
    let other = object("Secret", "stringData: {a: one}\ndata: {b: YQ==}");
    assert_eq!(changed_paths(&live, &other), ["stringData.a"]);
}

#[test]
fn objects_that_controllers_created_are_ignored() {
    let mut live = live_object("StatefulSet", "spec: {volumeClaimTemplates: [{metadata: {name: data}}]}");
    live[0].name = "db".to_owned();
    let claim = |name: &str, rest: &str| {
        read(&format!("apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {{name: {name}{rest}}}\n"))
    };
    for (name, owner) in
        [("data-db-0", ""), ("data-db-x", ""), ("backup", ""), ("owned", ", ownerReferences: [{name: x}]")]
    {
        live.extend(claim(name, &format!(", uid: x{owner}")));
    }
    live.extend(claim("data-db-1", ""));
    let kept = |objects: Vec<Manifest>| objects.into_iter().map(|object| object.name).collect::<Vec<_>>();
    assert_eq!(kept(normalize::normalize_old(&live, &[], None)), ["db", "data-db-x", "backup", "data-db-1"]);
    assert_eq!(kept(normalize::normalize_new(&live, None)), kept(normalize::normalize_old(&live, &[], None)));
}

#[test]
fn the_state_of_other_charts_is_read_too() {
    let foreign = object(
        "StatefulSet",
        "spec: {serviceName: h, updateStrategy: {type: OnDelete}, template: {spec: {containers: [{name: proxy}, {name: rqlite, \
         image: 'r:5000/rqlite:9.4.5@sha256:00', volumeMounts: [{name: data}], args: [-http-cert=a, -node-cert=b, -node-verify-client=true]}]}}}",
    );
    let state = state(&foreign);
    let set = &state.sets[0];
    assert_eq!((set.role, set.replicas, set.strategy), (SetRole::Other, Some(1), Strategy::OnDelete));
    assert_eq!((set.container.as_str(), set.version.unwrap().to_string().as_str()), ("rqlite", "9.4.5"));
    assert_eq!((set.clients.tls, set.clients.mutual, set.nodes.tls, set.nodes.mutual), (true, false, true, true));
    assert_eq!(set.grace, None);
}

#[test]
fn objects_without_a_namespace_are_in_that_of_the_other_side() {
    let text = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db, namespace: b}\nspec: {replicas: 3}\n---\n\
                apiVersion: v1\nkind: Service\nmetadata: {name: old, namespace: b}\n";
    let (there, nowhere) = (read(text), read(&text.replace(", namespace: b", "")));
    for (old, new) in [(&there, &nowhere), (&nowhere, &there), (&nowhere, &nowhere)] {
        let plan = plan(old, new, &Sources::default());
        assert!(plan.objects.is_empty() && plan.consequences.is_empty(), "{plan:?}");
    }
    let plan = plan(&nowhere, &there[..1], &Sources::default());
    assert_eq!(
        plan.steps.last().unwrap().commands,
        ["kubectl delete -n b service/old --ignore-not-found --timeout=10m"]
    );
}

#[test]
fn commands_quote_names_for_the_shell() {
    let old = read("apiVersion: v1\nkind: Service\nmetadata: {name: 'a; b', namespace: '$(c)'}\n");
    let plan = plan(&old, &[], &Sources::default());
    assert_eq!(plan.consequences[0].id, ConsequenceKind::ServiceGone);
    assert!(plan.steps.last().unwrap().commands[0].starts_with("kubectl delete -n '$(c)' 'service/a; b' --"));
}

#[test]
fn each_of_several_releases_gets_a_plan_of_its_own() {
    let releases = |others: &Value, last: &Value| {
        [rendered_in("a", others), rendered_in("b", others), rendered_in("c", last)].concat()
    };
    let (three, one) = (json!({}), json!({ "replicas": 1 }));
    let sources = |applied: &[&Manifest]| {
        let names = applied.iter().filter_map(|manifest| manifest.namespace.clone()).collect::<Vec<_>>();
        Sources { old: Source::Unknown, new: Source::Files(format!("-f {}", names[0])) }
    };
    let plan = plan_with(
        &releases(&three, &three),
        &releases(&three, &one),
        KubeVersion::DEFAULT,
        Options::default(),
        sources,
    );
    let single = plan_with(
        &rendered_in("c", &three),
        &rendered_in("c", &one),
        KubeVersion::DEFAULT,
        Options::default(),
        sources,
    );
    assert_eq!((plan.verdict, plan.verdict), (PlanVerdict::Dangerous, single.verdict));
    assert_eq!((&plan.objects, &plan.restarts), (&single.objects, &single.restarts));
    assert_eq!(plan.consequences[0].message, format!("rqdb in c: {}", single.consequences[0].message));
    let commands = |plan: &Plan| plan.steps.iter().flat_map(|step| step.commands.clone()).collect::<Vec<_>>();
    assert_eq!(commands(&plan), commands(&single));
    assert!(commands(&plan).contains(&"kubectl apply -f c".to_owned()));
    // One more release is no other cluster.
    let plan = plan_with(
        &rendered_in("a", &three),
        &releases(&three, &three),
        KubeVersion::DEFAULT,
        Options::default(),
        sources,
    );
    assert_eq!(plan.verdict, PlanVerdict::Safe, "{:?}", plan.consequences);
}

#[test]
fn a_release_that_kustomize_has_renamed_is_recognized() {
    let renamed = |replicas: u32| {
        let values = json!({ "replicas": replicas, "readers": { "replicas": 2 }, "membership": { "prune": true } });
        let mut objects = rendered_in("db", &values);
        for object in &mut objects {
            object.name = format!("eu-{}-2", object.name);
            object.object["metadata"]["name"] = object.name.as_str().into();
        }
        objects
    };
    let [three, one] = [3, 1].map(renamed);
    let roles: Vec<_> = state(&three).sets.into_iter().map(|set| (set.name, set.role, set.prunes)).collect();
    assert!(roles.contains(&("eu-rqdb-2".to_owned(), SetRole::Voters { max_voters: 5 }, true)), "{roles:?}");
    assert!(roles.contains(&("eu-rqdb-readers-2".to_owned(), SetRole::Readers, false)), "{roles:?}");
    assert_eq!(plan(&three, &one, &Sources::default()).verdict, PlanVerdict::Dangerous);
}

/// The official chart's pods have no scripts of ours, and their certificates are elsewhere.
#[test]
fn the_rows_of_the_official_chart_are_copied_into_another_release() {
    let old = |name: &str, argument: &str| {
        read(&format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: {name}, namespace: default}}\nspec:\n  selector: {{matchLabels: \
             {{app.kubernetes.io/name: old, app.kubernetes.io/component: voter}}}}\n  template: {{spec: {{containers: [{{name: rqlite, \
             image: 'rqlite/rqlite:9.1.3', args: [exec, {argument}]}}]}}}}\n"
        ))
    };
    let commands = |old: &[Manifest]| {
        let plan = plan(old, &rendered(&json!({})), &Sources::default());
        assert_eq!((plan.verdict, plan.consequences[0].id), (PlanVerdict::Dangerous, ConsequenceKind::UnknownCluster));
        plan.steps.iter().flat_map(|step| step.commands.clone()).collect::<Vec<_>>().join("\n")
    };
    let plain = commands(&old("old-rqlite", "-fk"));
    for expected in [
        "kubectl exec -n default old-rqlite-0 -c rqlite -- sh -c 'host=127.0.0.1 && wget ",
        "kubectl apply -f NEW\nkubectl rollout status -n default statefulset/rqdb",
        "rqchart restore rqdb -n default --from old-rqlite.sqlite --if-unchanged --yes",
    ] {
        assert!(plain.contains(expected), "{plain}");
    }
    assert!(commands(&old("old-rqlite", "-http-cert=/config/client-tls/tls.crt")).contains(" -s https -i "));
    // The new release would replace the old one.
    assert!(!commands(&old("rqdb", "-fk")).contains("kubectl apply -f"));
}

#[test]
fn objects_of_the_application_are_not_deleted_for_their_label() {
    let new = rendered_in("db", &json!({}));
    let map = |name: &str, manager: &str| {
        let labels = format!("{{app.kubernetes.io/instance: rqdb, app.kubernetes.io/managed-by: {manager}}}");
        read(&format!(
            "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}, namespace: db, labels: {labels}}}}}"
        ))
    };
    let mut old = [new.clone(), map("app", "kustomize"), map("copied", "rqchart"), map("left", "rqchart")].concat();
    old.last_mut().unwrap().object["metadata"]["managedFields"] =
        json!([{ "manager": "rqchart", "operation": "Apply" }]);
    for manifest in &mut old {
        manifest.object["metadata"]["uid"] = "1".into();
    }
    let removed: Vec<_> = plan(&old, &new, &Sources::default()).objects.into_iter().map(|it| it.name).collect();
    assert_eq!(removed, ["left"]);

    // In a release of Helm, all objects have the same manager.
    for manifest in &mut old {
        let name = if manifest.name == "app" { "shop" } else { "rqlite" };
        manifest.object["metadata"]["labels"]["app.kubernetes.io/name"] = name.into();
        manifest.object["metadata"]["labels"]["app.kubernetes.io/managed-by"] = "Helm".into();
    }
    let changes = plan(&old, &new, &Sources::default()).objects;
    let removed: Vec<_> = changes.iter().filter(|it| it.change == Fate::Removed).map(|it| &it.name).collect();
    assert_eq!(removed, ["left"]);
}
