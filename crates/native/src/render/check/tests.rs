//! Breaks one thing at a time in three correct manifests.

use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::schema;
use serde_json::json;

use super::*;
use crate::{Chart, Document, objects};

/// A template of the database, for which all rules hold. The expected findings call it `t`.
const TEMPLATE: &str = "templates/statefulset.yaml";

const CORRECT: &str = "
apiVersion: v1
kind: Service
metadata: {name: db-headless, namespace: default}
spec:
  clusterIP: None
  selector: {app: db}
  ports: [{name: http, port: 4001, targetPort: http}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db, namespace: default}
spec:
  selector: {matchLabels: {app: db}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: default}
spec:
  serviceName: db-headless
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db, team: storage}}
    spec:
      initContainers: [{name: first}]
      containers:
        - name: db
          ports: [{name: http, containerPort: 4001}]
          startupProbe: {tcpSocket: {port: http}}
          readinessProbe: {httpGet: {path: /, port: http}}
          volumeMounts: [{name: data, mountPath: /data}, {name: users, mountPath: /users}]
      volumes: [{name: users, secret: {secretName: users}}]
  volumeClaimTemplates: [{metadata: {name: data}}]
";

/// Returns the findings after `from` was replaced by `to` in the correct manifests. With an empty `from`, `to` is added.
fn findings(from: &str, to: &str) -> Vec<String> {
    assert!(from.is_empty() || CORRECT.matches(from).count() == 1, "{from:?} must occur once");
    let text = if from.is_empty() { format!("{CORRECT}---\n{to}") } else { CORRECT.replace(from, to) };
    let documents = text.split("---\n").map(|text| Document::from_template(TEMPLATE, text.to_owned()));
    let manifests = objects::parse(&documents.collect::<Vec<_>>()).unwrap();
    let release = Release::new("db", "default", Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap();
    let values = json!({ "extraVolumes": [{ "name": "users", "secret": { "secretName": "users" } }] });
    let topology = Topology::from_values(schema::read(&values).unwrap(), &release);
    super::findings(&manifests, &topology, &serde_json::Value::Null, crate::Operation::Lint)
        .iter()
        .map(|finding| finding.to_string().replace(TEMPLATE, "t"))
        .collect()
}

#[test]
fn correct_manifests_have_no_findings() {
    assert_eq!(findings("", "apiVersion: v1\nkind: PersistentVolume\nmetadata: {name: pv}\n"), [""; 0]);
    // A Service without a selector, one for a single pod, and a port by its number
    assert_eq!(findings("  selector: {app: db}\n", ""), [""; 0]);
    assert_eq!(findings("{app: db}\n  ports", "{app: db, statefulset.kubernetes.io/pod-name: db-0}\n  ports"), [""; 0]);
    assert_eq!(findings("targetPort: http", "targetPort: 4001"), [""; 0]);
}

#[test]
fn one_object_twice() {
    let twice = "apiVersion: v1\nkind: Service\nmetadata: {name: db-headless, namespace: default}\n";
    assert_eq!(findings("", twice), ["error[duplicate-object]: Service db-headless: is rendered twice (t)"]);
    assert_eq!(findings("", &twice.replace("Service", "ConfigMap")), [""; 0]);
}

#[test]
fn an_object_in_the_wrong_namespace() {
    let account = |metadata: &str| format!("apiVersion: v1\nkind: ServiceAccount\nmetadata: {metadata}\n");
    assert_eq!(
        findings("", &account("{name: a}")),
        ["error[invalid-manifest]: ServiceAccount a: metadata.namespace is missing (t)"]
    );
    assert_eq!(
        findings("", &account("{name: a, namespace: other}")),
        [
            r#"error[invalid-manifest]: ServiceAccount a: is in the namespace "other", not in that of the release, "default" (t)"#
        ]
    );
    assert_eq!(
        findings("", "apiVersion: v1\nkind: PersistentVolume\nmetadata: {name: pv, namespace: default}\n"),
        [""; 0]
    );
}

#[test]
fn an_autoscaler_without_a_target_or_with_one_that_sets_replicas() {
    let scaler = |name: &str| {
        format!(
            "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: a, namespace: default}}\n\
             spec: {{scaleTargetRef: {{kind: StatefulSet, name: {name}}}}}\n"
        )
    };
    assert_eq!(findings("", &scaler("db")), [""; 0]);
    let missing =
        r#"error[dangling-reference]: HorizontalPodAutoscaler a: scales a StatefulSet "x" that is not rendered (t)"#;
    assert_eq!(findings("", &scaler("x")), [missing]);
    let counting = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: b, namespace: default}\n\
        spec: {replicas: 3, serviceName: db-headless, selector: {matchLabels: {app: db}}, \
        template: {metadata: {labels: {app: db}}}}\n---\n";
    let contradiction = "error[contradiction]: HorizontalPodAutoscaler a: StatefulSet b sets spec.replicas, so each \
        apply undoes the number that the autoscaler chose (t)";
    assert_eq!(findings("", &format!("{counting}{}", scaler("b"))), [contradiction]);
}

#[test]
fn a_selector_that_misses_its_pods() {
    let own = "error[selector-mismatch]: StatefulSet db: its selector doesn't match its own pods (t)";
    let in_set = "serviceName: db-headless\n  selector: {matchLabels: {app: db}}";
    assert_eq!(findings(in_set, "serviceName: db-headless\n  selector: {matchLabels: {app: other}}"), [own]);
    assert_eq!(findings(in_set, "serviceName: db-headless\n  selector: {}"), [own]);
    let service = "error[selector-mismatch]: Service db-headless: its selector matches no pods (t)";
    assert_eq!(findings("{app: db}\n  ports", "{app: other}\n  ports"), [service]);
    let budget = "error[selector-mismatch]: PodDisruptionBudget db: its selector matches no pods (t)";
    let in_budget = "spec:\n  selector: {matchLabels: {app: db}}";
    assert_eq!(findings(in_budget, "spec:\n  selector: {matchLabels: {app: other}}"), [budget]);
    assert_eq!(findings(in_budget, "spec: {a: b}"), [budget]);
}

#[test]
fn duplicate_names_in_a_pod() {
    assert_eq!(
        findings(
            "volumeClaimTemplates: [{metadata: {name: data}}]",
            "volumeClaimTemplates: [{metadata: {name: data}}, {metadata: {name: users}}]"
        ),
        [
            r#"error[duplicate-object]: StatefulSet db: two volumes are named "users" (t) (change or remove one of them)"#
        ]
    );
    assert_eq!(
        findings("{name: first}", "{name: db}"),
        [
            r#"error[duplicate-object]: StatefulSet db: two containers are named "db" (t) (change or remove one of them)"#
        ]
    );
    assert_eq!(
        findings("mountPath: /users", "mountPath: /data"),
        [
            r#"error[duplicate-object]: StatefulSet db: the container db mounts two volumes at "/data" (t) (change or remove one of them)"#
        ]
    );
}

#[test]
fn references_of_a_pod_to_missing_things() {
    let set = "error[dangling-reference]: StatefulSet db:";
    assert_eq!(
        findings("{name: data, mountPath", "{name: date, mountPath"),
        [format!(r#"{set} the container db mounts a volume "date" that doesn't exist (t)"#)]
    );
    assert_eq!(
        findings("tcpSocket: {port: http}", "tcpSocket: {port: htpp}"),
        [format!(r#"{set} startupProbe uses a port "htpp" that the container doesn't have (t)"#)]
    );
    assert_eq!(
        findings("path: /, port: http", "path: /, port: htpp"),
        [format!(r#"{set} readinessProbe uses a port "htpp" that the container doesn't have (t)"#)]
    );
    assert_eq!(
        findings("secretName: users", "secretName: people"),
        [format!(r#"{set} mounts a Secret "people" that is not rendered (t)"#)]
    );
    assert_eq!(
        findings("secret: {secretName: users}", "configMap: {name: people}"),
        [format!(r#"{set} mounts a ConfigMap "people" that is not rendered (t)"#)]
    );
    assert_eq!(
        findings("targetPort: http", "targetPort: htpp"),
        [r#"error[dangling-reference]: Service db-headless: its pods have no port "htpp" (t)"#]
    );
    let headless = format!(r#"{set} there is no headless Service "db-headless" (t)"#);
    assert_eq!(findings("clusterIP: None", "type: ClusterIP"), [headless.as_str()]);
    assert_eq!(findings("metadata: {name: db-headless,", "metadata: {name: other,"), [headless.as_str()]);
}

#[test]
fn a_route_to_a_missing_service_or_port() {
    let ingress = |to: &str| {
        let head = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: a, namespace: default}\nspec:\n";
        findings("", &format!("{head}  rules: [{{http: {{paths: [{{path: /, backend: {{service: {to}}}}}]}}}}]\n"))
    };
    assert_eq!(ingress("{name: db-headless, port: {name: http}}"), [""; 0]);
    assert_eq!(ingress("{name: db-headless, port: {number: 4001}}"), [""; 0]);
    assert_eq!(
        ingress("{name: db, port: {name: http}}"),
        [r#"error[dangling-reference]: Ingress a: routes to a Service "db" that is not rendered (t)"#]
    );
    assert_eq!(
        ingress("{name: db-headless, port: {name: raft}}"),
        [
            r#"error[dangling-reference]: Ingress a: routes to the port "raft", which the Service "db-headless" doesn't have (t)"#
        ]
    );
    let route = "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: a, namespace: default}\n\
        spec: {rules: [{backendRefs: [{name: db-headless, port: 1}]}]}\n";
    assert_eq!(
        findings("", route),
        [
            r#"error[dangling-reference]: HTTPRoute a: routes to the port 1, which the Service "db-headless" doesn't have (t)"#
        ]
    );
}

#[test]
fn a_network_policy_without_pods() {
    let policy = |app: &str| {
        let head = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a, namespace: default}\n";
        findings("", &format!("{head}spec: {{podSelector: {{matchLabels: {{app: {app}}}}}}}\n"))
    };
    assert_eq!(policy("db"), [""; 0]);
    let for_all = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a, namespace: default}}\n";
    assert_eq!(findings("", for_all), [""; 0]);
    assert_eq!(policy("other"), ["error[selector-mismatch]: NetworkPolicy a: its selector matches no pods (t)"]);
}

#[test]
fn selectors_match_as_in_kubernetes() {
    let selector = |selector: &str| {
        let head = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a, namespace: default}\n";
        findings("", &format!("{head}spec: {{podSelector: {selector}}}\n")).is_empty()
    };
    let condition = |rest: &str| selector(&format!("{{matchExpressions: [{{{rest}}}]}}"));
    assert!(selector("{}") && selector("{matchLabels: {app: db, team: storage}}"));
    assert!(!selector("{matchLabels: {app: db, team: none}}"));
    assert!(condition("key: app, operator: In, values: [a, db]") && !condition("key: app, operator: In, values: [a]"));
    assert!(
        condition("key: app, operator: NotIn, values: [a]") && !condition("key: app, operator: NotIn, values: [db]")
    );
    assert!(condition("key: app, operator: Exists") && !condition("key: a, operator: Exists"));
    assert!(condition("key: a, operator: DoesNotExist") && !condition("key: app, operator: DoesNotExist"));
    let indexed = "{app: db, apps.kubernetes.io/pod-index: \"0\"}\n  ports";
    assert_eq!(findings("{app: db}\n  ports", indexed), [""; 0]);
}

#[test]
fn two_budgets_for_the_same_pods() {
    let budget = |selector: &str| {
        let head = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: a, namespace: default}\n";
        findings("", &format!("{head}spec: {{selector: {selector}}}\n"))
    };
    let both = |name: &str, other: &str| {
        format!(
            "error[drain-blocked]: PodDisruptionBudget {name}: selects the same pods as {other} (those of the StatefulSet db): \
             Kubernetes evicts no pod that has two budgets, so draining a node blocks forever (t)"
        )
    };
    assert_eq!(budget("{}"), [both("db", "a"), both("a", "db")]);
    for selector in ["{matchLabels: {app: x}}", "null"] {
        assert_eq!(
            budget(selector),
            ["error[selector-mismatch]: PodDisruptionBudget a: its selector matches no pods (t)"]
        );
    }
}

#[test]
fn a_script_that_is_missing_in_its_config_map() {
    let config = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: scripts, namespace: default}\n\
        data: {start.sh: a}\nbinaryData: {other.sh: YQ==}\n";
    let pod = |container: &str, volume: &str| {
        format!(
            "{config}---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: d, namespace: default}}\n\
             spec:\n  selector: {{matchLabels: {{app: d}}}}\n  template:\n    metadata: {{labels: {{app: d}}}}\n    \
             spec:\n      containers: [{{name: c, volumeMounts: [{{name: s, mountPath: /s}}], {container}}}]\n      \
             volumes: [{{name: s, configMap: {{name: scripts{volume}}}}}]\n"
        )
    };
    let missing = r#"error[dangling-reference]: Deployment d: the container c runs /s/x.sh, but the ConfigMap "scripts" has no "x.sh" (t)"#;
    for container in [
        "command: [sh, /s/x.sh]",
        "args: [/s/x.sh]",
        "command: [sh, -c, 'exec /s/x.sh; exit']",
        "readinessProbe: {exec: {command: [sh, /s/x.sh]}}",
        "lifecycle: {preStop: {exec: {command: [/s/x.sh]}}}",
    ] {
        assert_eq!(findings("", &pod(container, "")), [missing], "{container}");
    }
    for container in ["command: [sh, /s/start.sh, /s/other.sh]", "command: [/t/x.sh, /s/x]"] {
        assert_eq!(findings("", &pod(container, "")), [""; 0], "{container}");
    }
    let items = ", items: [{key: start.sh, path: x.sh}]";
    assert_eq!(findings("", &pod("command: [/s/x.sh]", items)), [""; 0]);
}

#[test]
fn kubernetes_limits_the_size_of_data_and_annotations() {
    let object = |kind: &str, field: &str, size: usize| {
        let text = "x".repeat(size);
        findings(
            "",
            &format!(
                "apiVersion: v1\nkind: {kind}\nmetadata: {{name: big, namespace: default}}\n{field}: {{a: {text}}}\n"
            ),
        )
    };
    assert_eq!(object("ConfigMap", "data", 1 << 20), [""; 0]);
    assert_eq!(
        object("ConfigMap", "data", (1 << 20) + 1),
        ["error[invalid-manifest]: ConfigMap big: has 1025 KiB of data, and Kubernetes allows 1024 (t)"]
    );
    assert_eq!(object("Secret", "data", (1 << 20) + 1), [""; 0], "this is base64");
    assert_eq!(object("Secret", "stringData", (1 << 20) + 1).len(), 1);
    let annotations =
        format!("metadata: {{name: big, namespace: default, annotations: {{a: {}}}}}", "x".repeat(1 << 18));
    assert_eq!(
        findings("", &format!("apiVersion: v1\nkind: Service\n{annotations}\n")),
        ["error[invalid-manifest]: Service big: has 257 KiB of annotations, and Kubernetes allows 256 (t)"]
    );
}

#[test]
fn objects_find_only_those_of_their_own_namespace() {
    let route = "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {name: db, namespace: default}\n\
                 spec: {rules: [{backendRefs: [{name: db-headless, port: 4001}]}]}\n";
    let moved = findings(
        "{name: db-headless, namespace: default}\nspec:\n",
        &format!(
            "{{name: other, namespace: default}}\n---\n{route}---\napiVersion: v1\nkind: Service\nmetadata: {{name: db-headless, namespace: edge}}\nspec:\n"
        ),
    );
    for expected in [
        "routes to a Service \"db-headless\" that is not",
        "no headless Service",
        "db-headless: its selector matches no pods",
    ] {
        assert!(moved.iter().any(|finding| finding.contains(expected)), "{expected}: {moved:#?}");
    }
}
