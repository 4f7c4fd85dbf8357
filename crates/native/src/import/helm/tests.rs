use rqchart_core::internal::topology::flag_name;
use rqchart_core::release::{KubeVersion, Release};
use serde_json::Value;

use super::draft::counterpart;
use super::keys::{KEYS, Rule};
use super::*;
use crate::import::{irrelevant, tests as fields};
use crate::{Chart, Input, Renderer, Target, values};

/// The keys in the `values.yaml` of version 2.0.0, one group a line.
const OFFICIAL: &[(&str, &str)] = &[
    ("", "nameOverride fullnameOverride replicaCount useStaticPeers resources updateStrategy nodeSelector tolerations"),
    (
        "",
        "terminationGracePeriodSeconds podSecurityContext securityContext affinity topologySpreadConstraints extraArgs",
    ),
    ("", "podDisruptionBudget podLabels podAnnotations extraEnv extraFiles readinessProbe startupProbe livenessProbe"),
    ("image.", "repository tag pullPolicy pullSecrets"),
    ("networkPolicy.", "enabled"),
    ("serviceAccount.", "create name annotations"),
    ("persistence.", "enabled labels storageClassName size accessModes"),
    ("service.", "type ipFamilyPolicy ipFamilies clusterIP nodePort port annotations"),
    ("ingress.", "enabled ingressClassName hosts path pathType annotations extraLabels tls"),
    ("readonly.", "replicaCount"),
    ("config.", "users"),
    ("config.tls.node.", "enabled secretName verifyServerName mutual insecureSkipVerify cert key ca caSecretName"),
    ("config.tls.client.", "enabled secretName mutual cert key ca caSecretName"),
    ("config.backup.storage.", "accessKeyId secretAccessKey endpoint bucket region path"),
    ("config.backup.autoBackup.", "enabled interval vacuum noCompress timestamp"),
    ("config.backup.autoRestore.", "enabled timeout continueOnFailure"),
];

#[test]
fn every_key_of_the_official_chart_is_known() {
    let official =
        OFFICIAL.iter().flat_map(|(group, names)| names.split(' ').map(move |name| format!("{group}{name}")));
    let mut official: Vec<_> =
        official.chain(["forcePathStyle", "type"].map(|name| format!("config.backup.storage.{name}"))).collect();
    let mut known: Vec<_> = KEYS.iter().map(|key| key.path.to_owned()).collect();
    official.sort();
    known.sort();
    assert_eq!(known, official);
    for key in KEYS {
        let _ = key.default(); // panics if it isn't JSON
        assert!(!matches!(key.rule, Rule::Same) || counterpart(key.path).is_some(), "{}", key.path);
    }
}

/// Converts values, and returns the result as text. Its own mistakes are errors.
fn converted(old: &str) -> String {
    let merged = values::file("old.yaml", old.as_bytes());
    convert(&merged, None).unwrap_or_else(|findings| panic!("{old}: {findings:?}")).values("COMMAND")
}

/// Returns the values in a text.
fn read(text: &str) -> Value {
    values::file("new.yaml", text.as_bytes()).into_values()
}

/// Returns what empty values are converted to.
fn official_defaults() -> Value {
    let limits = json!({ "memory": null, "ephemeral-storage": null });
    json!({ "replicas": 1, "formation": "parallel", "resources": { "limits": limits }, "rqlite": { "foreignKeys": true } })
}

#[test]
fn each_value_changes_the_output_or_is_in_the_table() {
    let all = read(include_str!("everything.yaml"));
    for key in KEYS {
        assert!(
            all.pointer(&format!("/{}", key.path.replace('.', "/"))).is_some(),
            "everything.yaml lacks {}",
            key.path
        );
    }
    let output = |old: &Value| {
        let text = old.to_string();
        let merged = values::file("old.yaml", text.as_bytes());
        convert(&merged, None).map(|it| it.values("") + &it.secrets(&passwords(["a", "b", "c"])))
    };
    let before = output(&all);
    assert!(before.is_ok(), "{before:?}");
    for (keys, changed) in fields::changes(&all, false) {
        let place = match &keys.iter().map(String::as_str).collect::<Vec<_>>()[..] {
            ["extraArgs", flag] => vec!["flag", flag_name(flag)],
            ["extraEnv", rest @ ..] => [&["variable"], rest].concat(),
            keys => [&["pod", "spec"], keys].concat(),
        };
        assert!(irrelevant::contains(&place) || output(&changed) != before, "{keys:?} is lost");
    }
}

#[test]
fn a_copy_of_the_defaults_is_the_same_as_no_values() {
    let mut all = json!({});
    for key in KEYS {
        let place = key.path.split('.').fold(&mut all, |place, name| &mut place[name]);
        place.clone_from(key.default());
    }
    assert_eq!(converted(&all.to_string()), converted("{}"));
    assert_eq!(read(&converted("{}")), official_defaults());
}

#[test]
fn keys_with_another_meaning_are_converted() {
    let s3 = "config: {backup: {autoBackup: {enabled: true, noCompress: true}, storage: {accessKeyId: a, secretAccessKey: b}}}";
    let tls = "config: {tls: {node: {enabled: true, secretName: a, verifyServerName: b.example, mutual: true}}}";
    for (old, pointer, expected) in [
        ("replicaCount: 3", "/replicas", json!(3)),
        ("replicaCount: null", "/replicas", json!(1)),
        (
            "image: {repository: a.example:5000/b/c}",
            "/image",
            json!({ "registry": "a.example:5000", "repository": "b/c" }),
        ),
        ("image: {repository: b/c}", "/image", json!({ "registry": "docker.io", "repository": "b/c" })),
        ("image: {pullSecrets: [{name: a}, b]}", "/image/pullSecrets", json!(["a", "b"])),
        ("resources: {requests: {memory: 4Gi}}", "/resources/limits/memory", json!(null)),
        ("resources: {limits: {memory: 4Gi}}", "/resources/limits/memory", json!("4Gi")),
        (
            "podAnnotations: {backup.velero.io/backup-volumes: storage}",
            "/podAnnotations/backup.velero.io~1backup-volumes",
            json!("data"),
        ),
        ("updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 2}}", "/updateStrategy/partition", json!(2)),
        ("terminationGracePeriodSeconds: 120", "/terminationGracePeriodSeconds", json!(120)),
        ("serviceAccount: {name: a}", "/serviceAccount", json!({ "create": false, "name": "a" })),
        ("persistence: {enabled: false}", "/storage/ephemeral", json!(true)),
        ("persistence: {size: 20Gi}", "/storage/size", json!("20Gi")),
        ("extraArgs: [-raft-log-level=INFO]", "/rqlite/raft/logLevel", json!("INFO")),
        ("extraArgs: [-fk=false]", "/rqlite", json!(null)),
        ("extraFiles: {a: b}", "/extraVolumeMounts/0/mountPath", json!("/config/extra")),
        ("service: {port: 80}", "/services/client/port", json!(80)),
        ("readonly: {replicaCount: 2, persistence: {size: 5Gi}}", "/readers/storage/size", json!("5Gi")),
        ("readonly: {replicaCount: 2, service: {type: NodePort}}", "/readers/service/type", json!("NodePort")),
        ("readonly: {replicaCount: 0, persistence: {size: 5Gi}}", "/readers", json!(null)),
        (
            "config: {users: [{username: a, password: b, perms: [all]}]}",
            "/auth",
            json!({ "existingSecret": "rqlite-users" }),
        ),
        (tls, "/tls/node", json!({ "secretName": "a", "serverName": "b.example", "mutual": true })),
        (s3, "/backup/automatic/compress", json!(false)),
        (s3, "/backup/automatic/s3/path", json!("rqchart/backups/rqlite.sqlite.gz")),
        (s3, "/backup/automatic/s3/credentialsSecret/name", json!("rqlite-backup")),
    ] {
        let new = read(&converted(old));
        assert_eq!(new.pointer(pointer).unwrap_or(&Value::Null), &expected, "{old}: {new}");
        let renderer = Renderer::new(Chart::embedded()).unwrap();
        let text = converted(old);
        let merged = renderer.merge(&[values::Layer::File { name: "new.yaml", text: text.as_bytes() }]);
        let rendering = Input { renderer: &renderer, target: &Target::default(), values: &merged }
            .run(crate::Operation::Lint)
            .unwrap();
        assert!(!rendering.documents.is_empty(), "{old}: {:?}", rendering.findings);
    }
}

#[test]
fn what_is_left_out_or_must_wait_is_a_comment() {
    let version = crate::Chart::embedded().info().app_version.clone();
    for (old, expected) in [
        (
            "image: {tag: 8.36.1}",
            format!("#   image.tag = 8.36.1: the new release runs rqlite {version}, a jump from major version 8 to 10")
                .as_str(),
        ),
        ("fullnameOverride: a", "#   fullnameOverride = a: "),
        ("useStaticPeers: true", "#   useStaticPeers = true: membership.recovery "),
        ("readinessProbe: {periodSeconds: 9}", r#"#   readinessProbe = {"periodSeconds":9}: "#),
        ("serviceAccount: {create: true, name: a}", "#   serviceAccount.name = a: "),
        ("extraArgs: [-fk=true, -raft-non-voter]", "#   -raft-non-voter: maxVoters "),
        ("ingress: {hosts: [a.example]}", "a feature that is off"),
        ("config: {tls: {node: {key: a}}}", "#   config.tls.node.key = (hidden): "),
        ("readonly: {replicaCount: 1, extraEnv: [{name: A, value: b}]}", "#   readonly.extraEnv = "),
        ("config: {backup: {autoRestore: {enabled: true}}}", "#   config.backup.autoRestore.enabled = true: "),
        ("service: {nodePort: 30001}", "# services:\n#   client:\n#     nodePort: 30001\n"),
        (
            "ingress: {enabled: true, hosts: [a.example], path: /b}",
            "#     - host: a.example\n#       paths:\n#         - path: \"/b\"\n",
        ),
        ("ingress: {enabled: true, hosts: [a.example], ingressClassName: b}", "#   className: b\n"),
        ("ingress: {enabled: true}", "#   ingress.enabled = true: "),
    ] {
        let text = converted(old);
        assert!(text.contains(expected), "{old}:\n{text}");
        assert_eq!(
            read(&text).as_object().unwrap().len(),
            4 + usize::from(old.starts_with("readonly") || text.contains("\n# ingress:")),
            "{old}:\n{text}"
        );
    }
}

#[test]
fn all_mistakes_are_found_in_the_old_values() {
    let secret = "hunter2";
    let old = format!(
        "replicaCuont: 3\nreplicaCount: many\npersistence: true\naffinity: {{a: '{{{{ .Release.Name }}}}'}}\n\
         readonly: {{replicaCount: 1, foo: 1}}\nconfig: {{backup: {{storage: {{secretAccessKey: [{secret}]}}}}}}\n"
    );
    let findings = convert(&values::file("old.yaml", old.as_bytes()), None).unwrap_err();
    let paths: Vec<_> = findings.iter().map(Finding::dotted_path).collect();
    let storage = "config.backup.storage.secretAccessKey";
    assert_eq!(paths, ["replicaCuont", "replicaCount", "persistence", "affinity.a", "readonly.foo", storage]);
    assert!(findings.iter().all(|finding| finding.location.is_some()), "{findings:?}");
    assert!(!format!("{findings:?}").contains(secret), "{findings:?}");
    // What only the schema of rqchart refuses is reported where the user wrote it.
    for (old, path) in [
        ("persistence: {size: big}", "persistence.size"),
        ("readonly: {replicaCount: 1, resources: {requests: {memory: lots}}}", "readonly.resources.requests.memory"),
        ("securityContext: {privileged: true}", "securityContext.privileged"),
        (
            "config: {users: [{username: '*', perms: []}, {username: a, password: b, perms: [fly]}]}",
            "config.users[1].permissions[0]",
        ),
        ("service: {nodePort: 99999999}", "service.nodePort"),
    ] {
        let findings = convert(&values::file("old.yaml", old.as_bytes()), None).unwrap_err();
        assert_eq!(findings.iter().map(Finding::dotted_path).collect::<Vec<_>>(), [path], "{old}");
        assert!(findings[0].location.is_some(), "{findings:?}");
    }
}

#[test]
fn a_key_that_was_carried_over_is_no_loss() {
    let all = converted(include_str!("everything.yaml"));
    for key in KEYS.iter().filter(|key| matches!(key.rule, Rule::With(_))) {
        assert!(!all.contains(&format!("#   {} = true: it belongs to", key.path)), "{all}");
    }
}

#[test]
fn keys_that_the_official_chart_ignores_are_listed_without_their_values() {
    let text = converted("replicaCount: 3\npersistence: {sise: 5Gi}\nconfig: {login: hunter2}");
    assert!(
        text.contains("#   persistence.sise: the official chart ignores this key; did you mean \"size\"?\n"),
        "{text}"
    );
    assert!(
        text.contains("#   config.login: the official chart ignores this key\n") && !text.contains("hunter2"),
        "{text}"
    );
    assert_eq!(read(&text)["replicas"], 3);
    for other in ["domain: a", "replicas: 3\nstorage: {}\npodLabels: {}"] {
        assert!(convert(&values::file("old.yaml", other.as_bytes()), None).is_err(), "{other}");
    }
}

#[test]
fn each_password_that_rqlite_accepts_is_carried_over() {
    let old = "config: {users: [{username: '*', perms: [status]}, {username: a, password: 'a:b'}, {username: b, password: schön}]}";
    let merged = values::file("old.yaml", old.as_bytes());
    let secret = read(&convert(&merged, None).unwrap().secrets(&passwords(["x", "y", "z"])));
    let users: Vec<Value> = serde_json::from_str(secret["stringData"]["users.json"].as_str().unwrap()).unwrap();
    let passwords: Vec<_> = users.iter().map(|user| user["password"].as_str().unwrap()).collect();
    assert_eq!(passwords, ["x", "y", "z", "a:b", "schön", ""]);
}

#[test]
fn a_chart_can_keep_its_image() {
    let merged = values::file("old.yaml", b"image: {repository: ghcr.io/acme/shop, tag: 1.0.0, pullPolicy: Always}");
    let imported = convert_with(&merged, Options { release: None, keeps_image: true }).unwrap();
    assert_eq!(read(&imported.values("COMMAND")), official_defaults());
    let losses = imported.differences();
    assert!(losses[0].starts_with("image = ") && !losses.iter().any(|it| it.starts_with("image.")), "{losses:?}");
}

fn passwords(texts: [&str; 3]) -> PodPasswords {
    let [probe, member, backup] = texts.map(|text| rqchart_core::settings::Password::new(text).unwrap());
    PodPasswords { probe, member, backup }
}

#[test]
fn secrets_are_in_the_manifests_and_not_in_the_values() {
    let old = "extraFiles: {a: one}\nconfig:\n  users: [{username: ada, password: two, perms: [all]}]\n  \
               tls: {client: {enabled: true, cert: three, key: four, ca: five}}\n  \
               backup: {autoBackup: {enabled: true}, storage: {accessKeyId: six, secretAccessKey: seven}}\n";
    let merged = values::file("old.yaml", old.as_bytes());
    let imported = convert(&merged, None).unwrap();
    let passwords = passwords(["eight", "nine", "ten"]);
    let (text, secrets) = (imported.values("COMMAND\nreplicas: 9\rreplicas: 8"), imported.secrets(&passwords));
    for secret in ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"] {
        assert!(secrets.contains(secret) && !read(&text).to_string().contains(secret), "{secret}");
    }
    assert_eq!(read(&text)["replicas"], 1, "a line break in the command doesn't end its comment");
    // The release finds the keys that it needs.
    let secrets = crate::objects::parse_text("secrets", &secrets).unwrap();
    let release = Release::new("rqdb", "default", Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap();
    let rendering =
        Renderer::new(Chart::embedded()).unwrap().run(crate::Operation::Render, &read(&text), &release).unwrap();
    for name in rendering.topology.unwrap().access.existing_secrets() {
        assert!(secrets.iter().any(|secret| secret.name == name), "{name}");
    }
}

/// Every key with values of every type gives findings or valid values.
#[test]
fn no_value_is_converted_to_an_invalid_one() {
    let user = json!([{ "username": "*", "perms": [] }]);
    let samples = json!([null, true, 1.5, "x", [1], { "a": 1 }, [{ "a": 1 }], user]);
    for key in KEYS {
        for sample in samples.as_array().unwrap() {
            let mut old = json!({});
            let place = key.path.split('.').fold(&mut old, |place, name| &mut place[name]);
            place.clone_from(sample);
            let switches =
                ["readonly/replicaCount", "ingress/enabled", "config/tls/client/enabled", "config/tls/node/enabled"];
            for switch in switches.iter().chain(&["config/backup/autoBackup/enabled"]) {
                let place = switch.split('/').fold(&mut old, |place, name| &mut place[name]);
                if place.is_null() && switch.replace('/', ".") != key.path {
                    *place = if switch.ends_with("Count") { json!(1) } else { json!(true) };
                }
            }
            old["readonly"]["persistence"] = json!({ "size": "5Gi" });
            let text = old.to_string();
            let merged = values::file("old.yaml", text.as_bytes());
            if let Ok(imported) = convert(&merged, None) {
                let new = imported.values("COMMAND");
                assert!(schema::read(&read(&new)).is_ok(), "{old}:\n{new}");
                imported.secrets(&passwords(["a", "b", "c"]));
            }
        }
    }
}

#[test]
fn real_files_lose_nothing() {
    let spread =
        "topologySpreadConstraints: [{topologyKey: a, labelSelector: {matchLabels: {b: '{{ .Release.Name }}'}}}]";
    let variables = "{extraArgs: [], extraEnv: [{name: SQLITE_EXTENSIONS, value: 'icu,own'}, {name: ENABLE_FK, value: x}, {name: TZ, value: a}]}";
    let flux = "{apiVersion: a, kind: HelmRelease, metadata: {name: shop}, spec: {values: {config: {users: [{username: a, password: b, perms: [all]}]}}}}";
    let k3s = "{apiVersion: a, metadata: {name: shop}, spec: {chart: rqlite, set: {persistence.size: 3Gi}, \
               valuesContent: '{replicaCount: 5, config: {users: [{username: a, password: b, perms: [all]}]}}'}}";
    let argo = "{apiVersion: a, spec: {source: {helm: {values: 'replicaCount: 3', parameters: [{name: replicaCount, value: '5'}]}}}}";
    for (old, pointer, expected) in [
        ("{domain: a, rqlite: {enabled: true, replicaCount: 3}}", "/replicas", json!(3)),
        (flux, "/auth/existingSecret", json!("shop-users")),
        ("{apiVersion: a, spec: {source: {helm: {valuesObject: {rqlite: {replicaCount: 3}}}}}}", "/replicas", json!(3)),
        (
            "{apiVersion: a, spec: {sources: [{}, {chart: rqlite, helm: {values: 'replicaCount: 3'}}]}}",
            "/replicas",
            json!(3),
        ),
        ("extraArgs: [-raft-snap, 1024, --fk]", "/rqlite/raft/snapshotThreshold", json!(1024)),
        (k3s, "/replicas", json!(5)),
        (k3s, "/auth/existingSecret", json!("shop-users")),
        (k3s, "/storage/size", json!("3Gi")),
        (argo, "/replicas", json!(5)),
        (spread, "/topologySpreadConstraints", json!([{ "topologyKey": "a" }])),
        (
            variables,
            "/rqlite",
            json!({ "extensions": [{ "builtin": "icu" }, { "path": "/opt/extensions/own.zip" }], "foreignKeys": true }),
        ),
        (variables, "/extraEnv", json!([{ "name": "TZ", "value": "a" }])),
        ("image: {tag: 10.99.0}", "/image/tag", json!("10.99.0")),
        ("image: {repository: a.example/rqlite, tag: 9.1.3}", "/image/tag", json!("9.1.3")),
        (
            "podSecurityContext: null",
            "/podSecurityContext",
            json!({ "runAsUser": null, "runAsGroup": null, "fsGroup": null }),
        ),
    ] {
        assert_eq!(read(&converted(old)).pointer(pointer), Some(&expected), "{old}");
    }
}

#[test]
fn the_new_release_takes_nothing_from_the_old_one() {
    for (old, expected) in [
        ("extraArgs: [-fk, -auto-backup, /config/extra/a.json]", "would overwrite"),
        ("extraArgs: [-fk, -auto-restore=/a.json, -cdc-config=/b.json]", "both clusters would send"),
        (
            "service: {type: LoadBalancer, annotations: {a.example/name: db}}",
            "#     type: LoadBalancer\n#     annotations:",
        ),
        (
            "{apiVersion: a, spec: {chart: {spec: {valuesFiles: [large.yaml]}}}}",
            r#"#   spec.valuesFiles = ["large.yaml"]: these values aren't in this file"#,
        ),
        (
            "{apiVersion: a, spec: {chart: {}, valuesFrom: [{name: a}]}}",
            r#"#   spec.valuesFrom = [{"name":"a"}]: these values aren't in this file"#,
        ),
        (
            "{apiVersion: a, spec: {chart: {}, postRenderers: [{kustomize: {images: [a]}}]}}",
            "#   spec.postRenderers = ",
        ),
        (
            "{apiVersion: a, metadata: {namespace: a}, spec: {chart: {}, targetNamespace: shop}}",
            "in the namespace shop",
        ),
    ] {
        let text = converted(old);
        assert!(text.contains(expected), "{old}:\n{text}");
        let mut expected = official_defaults();
        if old.contains("LoadBalancer") {
            expected["auth"] = json!({ "openTo": "all" });
        }
        assert_eq!(read(&text), expected, "{old}");
    }
}

#[test]
fn tls_between_nodes_stays_as_mutual_as_it_was() {
    for (mutual, flags, expected) in [(false, "", false), (true, "", true), (false, "-node-verify-client", true)] {
        let old = format!(
            "{{config: {{tls: {{node: {{enabled: true, secretName: a, mutual: {mutual}}}}}}}, extraArgs: [{flags}]}}"
        );
        assert_eq!(read(&converted(&old))["tls"]["node"]["mutual"], expected, "{old}");
    }
}

#[test]
fn mistakes_in_a_wrapper_have_their_place_and_show_no_password() {
    let users = "config: {users: [{username: a, password: hunter2, perms: 1}]}";
    for (old, path) in [
        (format!("rqlite: {{{users}}}"), "rqlite.config.users[0].permissions"),
        (format!("{{apiVersion: a, spec: {{source: {{helm: {{values: '{users}'}}}}}}}}"), "spec.source.helm.values"),
        (
            "{apiVersion: a, spec: {source: {helm: {values: 'password: hunter2: ['}}}}".to_owned(),
            "spec.source.helm.values",
        ),
        (
            "{apiVersion: a, spec: {chartRef: {name: a}}}\n---\n{spec: {chartRef: {name: b}}}".to_owned(),
            "spec.chartRef.name",
        ),
        ("{apiVersion: a, kind: Other}".to_owned(), "kind"),
        (
            "{apiVersion: a, spec: {chart: a, valuesContent: 'a: 1'}}\n---\n{spec: {valuesContent: 'b: 1'}}".to_owned(),
            "spec.valuesContent",
        ),
    ] {
        let findings = convert(&values::file("old.yaml", old.as_bytes()), None).unwrap_err();
        assert_eq!(findings.iter().map(Finding::dotted_path).collect::<Vec<_>>(), [path], "{old}");
        assert!(findings[0].location.is_some() && !format!("{findings:?}").contains("hunter2"), "{findings:?}");
    }
}
