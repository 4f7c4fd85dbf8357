//! What must be in a cluster before manifests are applied: Secrets, classes, issuers, buckets and other objects that they use
//! but don't contain.

use std::collections::BTreeSet;

use rqchart_core::plan::quoted;
use rqchart_core::topology::OPTIONAL_APIS;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::Manifest;
use crate::objects::{list, release_namespace, text};

/// An object or a bucket that must exist before the manifests are applied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Requirement {
    /// The kind of the object, such as `Secret`, or `Bucket`.
    pub kind: String,
    /// Its name.
    pub name: String,
    /// What it is for.
    pub purpose: String,
    /// The keys that a Secret or ConfigMap must have, as far as they are known.
    pub keys: Vec<String>,
    /// A command that creates it, where one can. For a Secret it reads files with the names of its keys, or asks for each value.
    pub command: Option<String>,
}

/// Returns what the manifests use but don't contain, each once, in the order of the manifests.
///
/// # Example
///
/// ```
/// use rqchart::{objects, requirements};
///
/// let manifests = "\
/// apiVersion: v1
/// kind: PersistentVolumeClaim
/// metadata: {name: data}
/// spec: {storageClassName: fast}
/// ";
/// let found = requirements::find(&objects::parse_text("claim.yaml", manifests).unwrap());
/// assert_eq!((&*found[0].kind, &*found[0].name), ("StorageClass", "fast"));
/// ```
pub fn find(manifests: &[Manifest]) -> Vec<Requirement> {
    let mut search = Search { manifests, issued: issued_secrets(manifests), found: Vec::new() };
    let namespace = release_namespace(manifests);
    search.add("Namespace", namespace.filter(|name| *name != "default"), "all objects of the release", &[]);
    for manifest in manifests {
        search.read(manifest);
    }
    for requirement in &mut search.found {
        requirement.command = requirement.create_command(namespace);
    }
    search.found
}

impl Requirement {
    fn create_command(&self, namespace: Option<&str>) -> Option<String> {
        // Names may come from a link of a stranger, and Kubernetes hasn't checked them yet.
        let name = quoted(&self.name);
        let flags = namespace.map_or_else(String::new, |namespace| format!(" --namespace {}", quoted(namespace)));
        let secret = |kind: &str, files: &str| format!("kubectl create secret {kind} {name}{flags} {files}");
        let keys: Vec<_> = self.keys.iter().map(String::as_str).collect();
        let list =
            |prefix: &str| keys.iter().map(|key| format!("{prefix}{}", quoted(key))).collect::<Vec<_>>().join(" ");
        Some(match (self.kind.as_str(), &*keys) {
            ("Namespace", _) => format!("kubectl create namespace {name}"),
            ("Secret", keys) if keys.is_empty() || keys.contains(&USERS_FILE) => return None,
            ("Secret", [".dockerconfigjson"]) => {
                secret("generic", "--type=kubernetes.io/dockerconfigjson --from-file=.dockerconfigjson=config.json")
            }
            ("Secret", ["tls.crt", "tls.key"]) => secret("tls", "--cert=tls.crt --key=tls.key"),
            ("Secret", keys) if keys.iter().any(|key| key.contains('.')) => secret("generic", &list("--from-file=")),
            // `read -s` is in bash and zsh. Their `printf` is built in, so no process has a value as its argument.
            ("Secret", _) => format!(
                "for key in {}; do\n  \
                   printf '%s: ' \"$key\" >&2; read -rs value; echo >&2; printf '%s=%s\\n' \"$key\" \"$value\"\n\
                 done | {}",
                list(""),
                secret("generic", "--from-env-file=/dev/stdin"),
            ),
            _ => return None,
        })
    }
}

/// Returns the command that lists those requirements that are missing in the cluster. `None` if no command can.
pub fn check_command(manifests: &[Manifest], requirements: &[Requirement]) -> Option<String> {
    let is_object = |one: &&Requirement| one.kind != BUCKET && one.kind != API;
    let names: Vec<_> = requirements
        .iter()
        .filter(is_object)
        .map(|one| quoted(&format!("{}/{}", one.kind.to_lowercase(), one.name)))
        .collect();
    let namespace = release_namespace(manifests).map_or_else(String::new, |name| format!(" --namespace {name}"));
    (!names.is_empty()).then(|| format!("kubectl get{namespace} {}", names.join(" ")))
}

const BUCKET: &str = "Bucket";
/// The kind of a requirement that is an extension of Kubernetes.
const API: &str = "API";

/// The key of a Secret with users. `rqchart users` creates such a Secret.
const USERS_FILE: &str = "users.json";
const BACKUPS: &str = "backups";
const RESTORE: &str = "the backup that the cluster starts with";

/// Returns what one of the chart's own volumes is for, and the files that it needs.
fn volume_use(volume: &str) -> Option<(&'static str, &'static [&'static str])> {
    const CERTIFICATE: &[&str] = &["tls.crt", "tls.key", "ca.crt"];
    Some(match volume {
        "auth" => ("users and passwords", &[USERS_FILE, "probe-password", "member-password"]),
        "client-tls" => ("certificate for clients (TLS)", CERTIFICATE),
        "node-tls" => ("certificate for the nodes (TLS)", CERTIFICATE),
        "backup-key" | "remote" => (BACKUPS, &[]),
        "restore-key" => (RESTORE, &[]),
        _ => return None,
    })
}

/// Returns what one of the chart's own environment variables is for.
fn variable_use(variable: &str) -> Option<&'static str> {
    if variable.starts_with("RQCHART_RESTORE_") {
        return Some(RESTORE);
    }
    ["RQCHART_BACKUP_", "RCLONE_S3_", "ENCRYPTION_KEY"]
        .iter()
        .any(|prefix| variable.starts_with(prefix))
        .then_some(BACKUPS)
}

struct Search<'a> {
    manifests: &'a [Manifest],
    /// The Secrets that cert-manager creates.
    issued: BTreeSet<&'a str>,
    found: Vec<Requirement>,
}

fn issued_secrets(manifests: &[Manifest]) -> BTreeSet<&str> {
    let certificates = manifests.iter().filter(|manifest| manifest.kind == "Certificate");
    certificates.filter_map(|certificate| certificate.text("/spec/secretName")).collect()
}

impl Search<'_> {
    fn read(&mut self, manifest: &Manifest) {
        if let Some(api) = OPTIONAL_APIS.iter().find(|api| api.kind == manifest.kind) {
            self.add(API, Some(api.api_version), api.from, &[]);
        }
        if let Some(pod) = manifest.pod_template() {
            self.read_pod(manifest, pod);
        }
        let spec = &manifest.object["spec"];
        for claim in list(spec, "/volumeClaimTemplates").map(|claim| &claim["spec"]).chain([spec]) {
            self.add("StorageClass", text(claim, "/storageClassName"), "volumes", &[]);
        }
        match manifest.kind.as_str() {
            "Certificate" => {
                let kind = text(spec, "/issuerRef/kind").unwrap_or("Issuer");
                // An external issuer is written as kubectl takes it. It may have a kind with cert-manager's name.
                let group = text(spec, "/issuerRef/group").filter(|group| *group != "cert-manager.io");
                let kind = group.map_or_else(|| kind.to_owned(), |group| format!("{kind}.{group}"));
                self.add(&kind, text(spec, "/issuerRef/name"), "certificates", &[]);
            }
            "Ingress" => {
                self.add("IngressClass", text(spec, "/ingressClassName"), "the Ingress", &[]);
                for tls in list(spec, "/tls") {
                    self.add("Secret", text(tls, "/secretName"), "certificate of the Ingress", &["tls.crt", "tls.key"]);
                }
            }
            "HTTPRoute" | "TLSRoute" => {
                for parent in list(spec, "/parentRefs") {
                    self.add(text(parent, "/kind").unwrap_or("Gateway"), text(parent, "/name"), "the route", &[]);
                }
            }
            "ConfigMap" => {
                let files = manifest.object["data"].as_object().into_iter().flatten();
                for (name, file) in files.filter(|(name, _)| ["backup.json", "restore.json"].contains(&name.as_str())) {
                    let config: Value = serde_json::from_str(file.as_str().unwrap_or_default()).unwrap_or_default();
                    let purpose = if name == "restore.json" { RESTORE } else { BACKUPS };
                    self.add(BUCKET, text(&config, "/sub/bucket"), purpose, &[]);
                }
            }
            _ => {}
        }
    }

    fn read_pod(&mut self, manifest: &Manifest, pod: &Value) {
        let user = format!("{}/{}", manifest.kind, manifest.name);
        let spec = &pod["spec"];
        self.add("PriorityClass", text(spec, "/priorityClassName"), &user, &[]);
        self.add("RuntimeClass", text(spec, "/runtimeClassName"), &user, &[]);
        self.add("ServiceAccount", text(spec, "/serviceAccountName").filter(|name| *name != "default"), &user, &[]);
        for secret in list(spec, "/imagePullSecrets") {
            self.add("Secret", text(secret, "/name"), "the image registry", &[".dockerconfigjson"]);
        }
        for volume in list(spec, "/volumes") {
            self.add("PersistentVolumeClaim", text(volume, "/persistentVolumeClaim/claimName"), &user, &[]);
            let (purpose, keys) = volume_use(text(volume, "/name").unwrap_or_default()).unwrap_or((&user, &[]));
            for source in list(volume, "/projected/sources").chain([volume]) {
                self.add_source(&source["secret"], "Secret", purpose, keys);
                self.add_source(&source["configMap"], "ConfigMap", purpose, keys);
            }
        }
        for container in list(spec, "/initContainers").chain(list(spec, "/containers")) {
            for variable in list(container, "/env") {
                let purpose = variable_use(text(variable, "/name").unwrap_or_default()).unwrap_or(&user);
                self.add_source(&variable["valueFrom"]["secretKeyRef"], "Secret", purpose, &[]);
                self.add_source(&variable["valueFrom"]["configMapKeyRef"], "ConfigMap", purpose, &[]);
                // The scheduled backup's place, as rclone writes it.
                let folder = text(variable, "/value").and_then(|value| value.strip_prefix(":s3:"));
                self.add(BUCKET, folder.and_then(|folder| folder.split('/').next()), BACKUPS, &[]);
            }
            for source in list(container, "/envFrom") {
                self.add_source(&source["secretRef"], "Secret", &user, &[]);
                self.add_source(&source["configMapRef"], "ConfigMap", &user, &[]);
            }
        }
    }

    /// Adds the object of a volume or variable, which names one key, some keys or none.
    fn add_source(&mut self, source: &Value, kind: &str, purpose: &str, usual_keys: &[&str]) {
        if source["optional"] == true {
            return;
        }
        let name = text(source, "/secretName").or(text(source, "/name"));
        let named: Vec<_> = list(source, "/items").chain([source]).filter_map(|item| text(item, "/key")).collect();
        self.add(kind, name, purpose, if named.is_empty() { usual_keys } else { &named });
    }

    /// Adds a requirement, unless the manifests contain it or it is already there.
    fn add(&mut self, kind: &str, name: Option<&str>, purpose: &str, keys: &[&str]) {
        let Some(name) = name.filter(|name| !name.is_empty()) else { return };
        let is_rendered = self.manifests.iter().any(|manifest| manifest.kind == kind && manifest.name == name);
        if is_rendered || (kind == "Secret" && self.issued.contains(name)) {
            return;
        }
        let position = self.found.iter().position(|one| one.kind == kind && one.name == name).unwrap_or_else(|| {
            let (kind, name, purpose) = (kind.to_owned(), name.to_owned(), purpose.to_owned());
            self.found.push(Requirement { kind, name, purpose, keys: Vec::new(), command: None });
            self.found.len() - 1
        });
        let known = &mut self.found[position].keys;
        for key in keys {
            if !known.iter().any(|other| other == key) {
                known.push((*key).to_owned());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use rqchart_core::release::{KubeVersion, Release};
    use serde_json::{Value, json};

    use super::*;
    use crate::{Chart, Renderer, objects};

    fn found(values: &Value) -> Vec<(String, String, String, Vec<String>)> {
        let release = Release::new("rqdb", "db", Chart::embedded().info().clone(), KubeVersion::DEFAULT).unwrap();
        let rendering = Renderer::new(Chart::embedded()).unwrap().render(values, &release).unwrap();
        let manifests = objects::parse(&rendering.documents).unwrap();
        assert!(!manifests.is_empty(), "{:?}", rendering.diagnostics);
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
            one("Secret", "people", "users and passwords", &["users.json", "probe-password", "member-password"]),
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
}
