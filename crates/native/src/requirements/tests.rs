use rqchart_core::release::{KubeVersion, Release};
use serde_json::{Value, json};

use super::*;
use crate::{Chart, Renderer, objects};

fn found(values: &Value) -> Vec<(String, String, String, Vec<String>)> {
    let release = Release::new("rqdb", "db", Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap();
    let mut values = values.clone();
    values["auth"]["openTo"] = "all".into();
    let rendering = Renderer::new(Chart::embedded()).unwrap().run(crate::Operation::Render, &values, &release).unwrap();
    let manifests = objects::parse(&rendering.documents).unwrap();
    assert!(!manifests.is_empty(), "{:?}", rendering.findings);
    let found = find(&manifests).into_iter().filter(|one| one.kind != "Namespace");
    found.map(|one| (one.kind, one.name, one.purpose, one.keys)).collect()
}

fn one(kind: &str, name: &str, purpose: &str, keys: &[&str]) -> (String, String, String, Vec<String>) {
    let keys = keys.iter().map(|key| (*key).to_owned()).collect();
    (kind.to_owned(), name.to_owned(), purpose.to_owned(), keys)
}

#[test]
fn the_default_cluster_needs_nothing() {
    assert_eq!(found(&json!({})), []);
}

#[test]
fn secrets_are_listed_once_with_all_their_keys() {
    let s3 = json!({ "bucket": "copies", "path": "db", "credentialsSecret": { "name": "s3" } });
    let values = json!({
        "auth": { "existingSecret": "people" },
        "backup": { "automatic": { "s3": s3 }, "scheduled": { "schedule": "@daily" } },
    });
    let expected = [
        one("Bucket", "copies", "backups", &[]),
        one(
            "Secret",
            "people",
            "users and passwords",
            &["users.json", "probe-password", "member-password", "backup-password"],
        ),
        one("Secret", "s3", "backups", &["access-key-id", "secret-access-key"]),
    ];
    assert_eq!(found(&values), expected);
}

#[test]
fn the_bucket_of_scheduled_backups_needs_its_keys() {
    let s3 = json!({ "bucket": "copies", "folder": "a/b", "credentialsSecret": { "name": "s3" } });
    let values = json!({ "backup": { "scheduled": { "schedule": "@daily", "s3": s3 } } });
    let mut found = found(&values);
    found.sort();
    let keys = ["access-key-id", "secret-access-key"];
    assert_eq!(found, [one("Bucket", "copies", "backups", &[]), one("Secret", "s3", "backups", &keys)]);
}

#[test]
fn commands_take_secrets_from_files_or_the_terminal_and_never_as_arguments() {
    let requirement = |kind: &str, keys: &[&str]| Requirement {
        kind: kind.to_owned(),
        name: "a".to_owned(),
        purpose: String::new(),
        keys: keys.iter().map(|key| (*key).to_owned()).collect(),
        command: None,
        is_generated: false,
    };
    let command = |kind, keys: &[&str]| requirement(kind, keys).create_command(Some("db"));
    assert_eq!(command("Namespace", &[]).unwrap(), "kubectl create namespace a");
    assert_eq!(
        command("Secret", &["tls.crt", "tls.key", "ca.crt"]).unwrap(),
        "kubectl create secret generic a --namespace db --from-file=tls.crt --from-file=tls.key --from-file=ca.crt"
    );
    assert_eq!(
        command("Secret", &["tls.crt", "tls.key"]).unwrap(),
        "kubectl create secret tls a --namespace db --cert=tls.crt --key=tls.key"
    );
    assert_eq!(command("Secret", &["users.json", "probe-password"]), None);
    let asking = command("Secret", &["access-key-id", "a; b"]).unwrap();
    assert!(asking.starts_with("for key in access-key-id 'a; b'; do\n"), "{asking}");
    assert!(asking.ends_with("| kubectl create secret generic a --namespace db --from-env-file=/dev/stdin"));
}

#[test]
fn commands_name_the_namespace_default_too_because_the_context_may_have_another() {
    let rendered = crate::render("tls: { client: { secretName: cert } }", &crate::Target::new("rqdb", "default"));
    let found = find(&rendered.unwrap().objects());
    assert!(found[0].command.as_ref().unwrap().contains(" cert --namespace default "), "{found:?}");
}

#[test]
fn what_others_create_is_not_asked_of_the_user() {
    let issuer = json!({ "name": "internal", "kind": "ClusterIssuer" });
    let values = json!({
        "tls": { "client": { "issuer": issuer } },
        "storage": { "storageClassName": "fast" },
        "ingress": { "className": "nginx", "hosts": [{ "host": "db.example.com" }], "tls": [{ "secretName": "cert" }] },
    });
    let expected = [
        one("StorageClass", "fast", "volumes", &[]),
        one("API", "cert-manager.io/v1", "cert-manager", &[]),
        one("ClusterIssuer", "internal", "certificates", &[]),
        one("IngressClass", "nginx", "the Ingress", &[]),
        one("Secret", "cert", "certificate of the Ingress", &["tls.crt", "tls.key"]),
    ];
    let mut found = found(&values);
    found.sort();
    let mut expected = expected.to_vec();
    expected.sort();
    assert_eq!(found, expected);
}

fn needed(values: &str) -> Vec<Requirement> {
    let mut values = crate::values::file("", values.as_bytes()).into_values();
    rqchart_core::internal::opt_outs::add_all(&mut values, &[]);
    let mut found = find(&crate::render(values, &crate::Target::new("rqdb", "default")).unwrap().objects());
    found.sort_by(|one, other| one.name.cmp(&other.name));
    found
}

#[test]
fn the_first_sql_is_needed_although_its_volume_is_optional() {
    let [sql] = &needed("initSql: {configMapName: schema, key: tables}")[..] else { panic!() };
    assert_eq!(sql.command.as_deref(), Some("kubectl create configmap schema --namespace default --from-file=tables"));
    assert!(sql.purpose.contains("initSql"));
}

#[test]
fn a_store_needs_its_required_options_and_its_files_and_gets_its_usual_credentials() {
    for (remote, required, files) in [
        ("type: b2", "account key", "account key"),
        ("type: azureblob, options: {account: a}", "", "key"),
        (
            "type: sftp, options: {host: a, known_hosts_file: /etc/rqlite-remote/known_hosts}",
            "known_hosts",
            "known_hosts pass",
        ),
        ("type: sftp, options: {key_file: /etc/rqlite-remote/id.key}", "host id.key", "host id.key"),
        ("type: s3", "", "access_key_id secret_access_key"),
    ] {
        let found = needed(&format!(
            "backup: {{scheduled: {{schedule: '@daily', remote: {{path: a, secretName: b, {remote}}}}}}}"
        ));
        let command = found[0].command.as_deref().unwrap().split(" --from-file=").skip(1).collect::<Vec<_>>();
        assert_eq!([found[0].keys.join(" "), command.join(" ")], [required, files], "{remote}");
    }
}

#[test]
fn the_encryption_key_is_random_and_replaces_no_earlier_one() {
    let found = needed("backup: {scheduled: {schedule: '@daily', s3: {bucket: copies}, encryption: {secretName: a}}}");
    assert!(found[0].purpose.contains("outside of the cluster"));
    let expected = "test -s ./a.key || (umask 077; openssl rand -hex 32 > ./a.key)\n\
                        kubectl create secret generic a --namespace default --from-file=key=./a.key";
    assert_eq!(found[0].command.as_deref(), Some(expected));
}
