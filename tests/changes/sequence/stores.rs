//! Provides the Secrets and stores that the samples of features name.

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::namespace::{Namespace, certificate};
use rqchart_tests::workload::store::{S3, serve};
use serde_json::{Value, json};

use super::session::Session;
use crate::generator::sequences::Sequence;

/// Creates a namespace with all Secrets.
pub fn namespace(name: String) -> Outcome<Namespace> {
    let namespace = Namespace::empty(name, "restricted")?;
    let secret = |name: &str, keys: Value| json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name }, "stringData": keys });
    let mut secrets = namespace.credentials.secrets(&[certificate("rqlite-tls")])?;
    secrets.push(secret("s3-keys", json!({ "access-key-id": "test-access", "secret-access-key": "test-secret" })));
    secrets.push(secret("sftp", json!({ "pass": "test-password" })));
    namespace.send("create", &secrets)?;
    Ok(namespace)
}

/// Starts the stores that a sequence uses at some time, with the backup that `restore` names.
pub fn start(session: &Session<'_>, sequence: &Sequence) -> Outcome {
    let uses = |feature: &str| sequence.to_string().contains(feature);
    if uses("-remote") {
        serve(session.namespace, "sftp", "sftp --user rqlite --pass test-password")?;
    }
    if uses("-s3") {
        serve(session.namespace, "s3", S3)?;
    }
    if uses("restore-s3") {
        session.ok("sqlite3 first.sqlite 'CREATE TABLE restored AS SELECT 1'")?;
        // As an argument, because the standard input of `kubectl exec` has arrived empty on a busy node.
        let write = r#"sh -c 'echo "$0" | base64 -d >/store/copies/first.sqlite' "$(base64 first.sqlite)""#;
        session.ok(&format!("kubectl exec -n {} s3 -- {write}", session.namespace))?;
    }
    Ok(())
}
