//! The bystanders of a sequence. No command of its release may change their objects, rows or backups.

use std::collections::BTreeMap;
use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::manual::yaml_with;
use rqchart_tests::workload::checks::{BYSTANDER, SETTLING, eventually, require};
use rqchart_tests::workload::namespace::{Namespace, text};
use serde_json::{Value, json};

use super::session::Session;
use super::stores;
use crate::generator::RELEASE;
use crate::generator::sequences::Sequence;

const KINDS: &str = "statefulsets,deployments,cronjobs,services,configmaps,secrets,serviceaccounts,persistentvolumeclaims,networkpolicies,pods";

/// Another database, and another product with the release's instance label.
pub struct Neighbours {
    /// The namespace that the release's revisions were copied from.
    original: Option<Namespace>,
    /// The name and the namespace of the database.
    database: (String, String),
    has_store: bool,
    objects: BTreeMap<String, Value>,
    data: String,
}

impl Neighbours {
    /// The number of the sequence chooses the database.
    pub fn start(session: &Session<'_>, sequence: &Sequence) -> Outcome<Self> {
        let (namespace, has_store) = (&session.namespace.name, sequence.to_string().contains("-s3"));
        fs::write(session.folder.join("neighbour.json"), values(namespace, has_store).to_string())?;
        session.namespace.send("create", &product())?;
        let apply = |name: &str, namespace: &str, flags: &str| {
            session
                .ok(&format!("rqchart apply {name} -n {namespace} -f neighbour.json --yes --allow no-password {flags}"))
                .map(drop)
        };
        let original = sequence.number.is_multiple_of(4).then(|| stores::namespace(format!("{namespace}-original")));
        let original = original.transpose()?;
        let database = match (&original, sequence.number % 4) {
            (Some(original), _) => {
                apply(RELEASE, &original.name, "")?;
                session.namespace.send("create", &copies(original, "secrets", "rqchart/revision-of")?)?;
                RELEASE
            }
            (_, 1) => apply("rqdb-b", namespace, "").map(|()| "rqdb-b")?,
            (_, 2) => {
                // Without this file of the manual, the twin's backup job would call the release's pods.
                fs::create_dir(session.folder.join("twin"))?;
                fs::write(session.folder.join("twin/names.yaml"), yaml_with("gitops.md", "# deploy/names.yaml"))?;
                // With another name label, the release's Services don't select the twin's pods.
                session.ok(&format!(
                    "rqchart template {RELEASE} -n {namespace} -f neighbour.json --set nameOverride=twin,fullnameOverride={RELEASE} >twin/all.yaml
                     echo '{{resources: [all.yaml], nameSuffix: -staging, configurations: [names.yaml]}}' >twin/kustomization.yaml; kubectl apply -k twin
                     kubectl rollout status statefulset/rqdb-staging -n {namespace} --timeout=5m"
                ))?;
                "rqdb-staging"
            }
            _ => {
                apply(RELEASE, namespace, "--set fullnameOverride=successor")?;
                session.ok(&session.line("delete", "--yes"))?;
                apply("successor", namespace, "").map(|()| "successor")?
            }
        };
        let database = (database.to_owned(), original.as_ref().map_or(namespace, |it| &it.name).clone());
        let mut this = Self { original, database, has_store, objects: BTreeMap::new(), data: String::new() };
        eventually(SETTLING, || session.ok(&this.line("shell", "-c 'CREATE TABLE IF NOT EXISTS kept AS SELECT 42'")))?;
        if has_store {
            session.ok(&this.line("backup", "--job"))?;
        }
        (this.objects, this.data) = (this.read_objects(session)?, this.read_data(session)?);
        Ok(this)
    }

    /// Fails if something of theirs has changed.
    pub fn check(&self, session: &Session<'_>) -> Outcome {
        let now = self.read_objects(session)?;
        let changed: Vec<_> = self.objects.keys().filter(|name| now.get(*name) != self.objects.get(*name)).collect();
        require(changed.is_empty(), || format!("changed or gone: {changed:?}"))?;
        let data = eventually(SETTLING, || self.read_data(session))?;
        require(data == self.data, || format!("{} had {:?}, and has {data:?}", self.database.0, self.data))
    }

    fn line(&self, command: &str, flags: &str) -> String {
        format!("rqchart {command} {} -n {} {flags}", self.database.0, self.database.1)
    }

    fn read_objects(&self, session: &Session<'_>) -> Outcome<BTreeMap<String, Value>> {
        let mut objects = BTreeMap::new();
        for namespace in [session.namespace].into_iter().chain(&self.original) {
            for object in list(namespace, KINDS, "!batch.kubernetes.io/job-name")? {
                let metadata = &object["metadata"];
                let is_copied_revision = self.original.is_some()
                    && namespace.name == session.namespace.name
                    && metadata["labels"]["rqchart/revision-of"].is_string();
                let state = ["uid", "labels", "annotations", "deletionTimestamp"].map(|field| &metadata[field]);
                let name = format!("{}/{} in {namespace}", text(&object, "/kind"), text(metadata, "/name"));
                objects.extend((!is_copied_revision).then(|| (name, json!([state, object["spec"], object["data"]]))));
            }
        }
        Ok(objects)
    }

    /// Returns the database's rows, and the checksums of its backups.
    fn read_data(&self, session: &Session<'_>) -> Outcome<String> {
        let rows =
            session.ok(&self.line("shell", "-c 'SELECT name FROM sqlite_master UNION ALL SELECT * FROM kept'"))?;
        // The release's own backups are in a subfolder.
        let sums = "cd /store/copies; sha256sum *Z.sqlite.gz *.rqchart-record";
        let backups = self.has_store.then(|| session.namespace.kubectl(&["exec", "s3", "--", "sh", "-c", sums]));
        Ok(rows.text + &backups.transpose()?.unwrap_or_default())
    }
}

fn values(namespace: &str, has_store: bool) -> Value {
    let mut values = json!({
        "replicas": 1,
        "podLabels": { BYSTANDER: "true" },
        "resources": { "requests": { "cpu": "10m" } },
        "storage": { "retention": { "whenDeleted": "Delete" } },
    });
    if has_store {
        let endpoint = format!("http://s3.{namespace}:9000");
        let store = json!({ "bucket": "copies", "endpoint": endpoint, "forcePathStyle": true, "credentialsSecret": { "name": "s3-keys" } });
        values["backup"]["scheduled"] = json!({ "schedule": "0 0 29 2 *", "s3": store });
    }
    values
}

/// Returns the objects of an application that Helm has installed under the release's name.
fn product() -> [Value; 3] {
    let labels = json!({ "app.kubernetes.io/instance": RELEASE, "app.kubernetes.io/name": "web", "app.kubernetes.io/managed-by": "Helm" });
    let claim = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
    let service = json!({ "selector": labels, "ports": [{ "port": 80 }] });
    [
        ("Service", "rqdb-web", service),
        ("ConfigMap", "rqdb-settings", Value::Null),
        ("PersistentVolumeClaim", "data-rqdb-web-0", claim),
    ]
    .map(|(kind, name, spec)| {
        let metadata =
            json!({ "name": name, "labels": labels, "annotations": { "meta.helm.sh/release-name": RELEASE } });
        let mut object = json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata });
        if !spec.is_null() {
            object["spec"] = spec;
        }
        object
    })
}

fn list(namespace: &Namespace, kinds: &str, selector: &str) -> Outcome<Vec<Value>> {
    let mut list: Value = namespace.kubectl(&["get", kinds, "-l", selector, "-o", "json"])?.parse()?;
    Ok(serde_json::from_value(list["items"].take())?)
}

/// Returns objects as they are created in another namespace.
fn copies(namespace: &Namespace, kinds: &str, selector: &str) -> Outcome<Vec<Value>> {
    let mut objects = list(namespace, kinds, selector)?;
    for object in &mut objects {
        object["metadata"] = json!({ "name": object["metadata"]["name"], "labels": object["metadata"]["labels"] });
    }
    Ok(objects)
}
