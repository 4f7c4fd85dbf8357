//! What must be in a cluster before manifests are applied: Secrets, StorageClasses, issuers, buckets and other objects that they use
//! but don't contain.

mod store;

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::quoted;
use rqchart_core::internal::topology::OPTIONAL_APIS;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::objects::release_namespace;
use crate::objects::views::{ObjectExt as _, PodView, list, map, text};
use crate::releases::database_workloads::{database_workload, is_backup_job};
use crate::{Manifest, generated_secrets};
use store::StoreSecret;

/// An object or a bucket that must exist before the manifests are applied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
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
    /// Whether it is a Secret that the values ask rqchart to generate. `rqchart apply` then creates it.
    #[serde(rename = "isGenerated")]
    pub is_generated: bool,
}

/// Returns what the manifests use but don't contain, each once, in the order of the manifests.
pub fn find(manifests: &[Manifest]) -> Vec<Requirement> {
    let mut search =
        Search { manifests, issued: issued_secrets(manifests), found: Vec::new(), extras: BTreeMap::new() };
    let namespace = release_namespace(manifests);
    search.add("Namespace", namespace.filter(|name| *name != "default"), "all objects of the release", &[]);
    for manifest in manifests {
        search.read(manifest);
    }
    let generated = generated_secrets::find(manifests);
    for requirement in &mut search.found {
        let is_secret = requirement.kind == "Secret";
        let secret = generated.iter().find(|it| is_secret && it.name == requirement.name);
        requirement.is_generated = secret.is_some();
        requirement.command = match (secret, search.extras.get(&requirement.name).filter(|_| is_secret)) {
            (Some(secret), _) => generated_secrets::create_command(std::slice::from_ref(secret)),
            (None, Some(extras)) => extras.create_command(requirement, namespace),
            (None, None) => requirement.create_command(namespace),
        };
    }
    search.found
}

/// What the command for a Secret of scheduled backups needs besides the required keys.
#[derive(Default)]
struct Extras {
    usual_keys: Vec<&'static str>,
    encryption_key: Option<String>,
}

impl Extras {
    /// Reads all values from files, because private keys and host keys have several lines.
    fn create_command(&self, secret: &Requirement, namespace: Option<&str>) -> Option<String> {
        let mut keys: BTreeSet<_> = secret.keys.iter().map(String::as_str).chain(self.usual_keys.clone()).collect();
        let random = self.encryption_key.as_deref().and_then(|key| keys.take(key));
        let (first, flag) = random.map(|key| store::random_key(&secret.name, key)).unzip();
        let flags: Vec<_> = keys.iter().map(|key| format!("--from-file={}", quoted(key))).chain(flag).collect();
        let create = secret.kubectl_create("secret generic", namespace, &flags.join(" "));
        (!flags.is_empty()).then(|| first.into_iter().chain([create]).collect::<Vec<_>>().join("\n"))
    }
}

impl Requirement {
    fn kubectl_create(&self, kind: &str, namespace: Option<&str>, flags: &str) -> String {
        // Names may come from a link of a stranger, and Kubernetes hasn't checked them yet.
        let namespace = namespace.map_or_else(String::new, |namespace| format!(" --namespace {}", quoted(namespace)));
        format!("kubectl create {kind} {}{namespace} {flags}", quoted(&self.name))
    }

    fn create_command(&self, namespace: Option<&str>) -> Option<String> {
        let secret = |kind: &str, files: &str| self.kubectl_create(&format!("secret {kind}"), namespace, files);
        let keys: Vec<_> = self.keys.iter().map(String::as_str).collect();
        let list =
            |prefix: &str| keys.iter().map(|key| format!("{prefix}{}", quoted(key))).collect::<Vec<_>>().join(" ");
        Some(match (self.kind.as_str(), &*keys) {
            ("Namespace", _) => format!("kubectl create namespace {}", quoted(&self.name)),
            ("ConfigMap", [_]) if self.purpose == FIRST_SQL => {
                self.kubectl_create("configmap", namespace, &list("--from-file="))
            }
            ("Secret", keys) if keys.is_empty() || keys.contains(&USERS_FILE) => return None,
            ("Secret", [".dockerconfigjson"]) => {
                secret("generic", "--type=kubernetes.io/dockerconfigjson --from-file=.dockerconfigjson=config.json")
            }
            ("Secret", ["tls.crt", "tls.key"]) => secret("tls", "--cert=tls.crt --key=tls.key"),
            ("Secret", keys) if self.purpose == FIRST_SQL || keys.iter().any(|key| key.contains('.')) => {
                secret("generic", &list("--from-file="))
            }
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
/// The purpose of a bucket for backups, and of its credentials.
pub const BACKUPS: &str = "backups";
/// The purpose of the Secret with the encryption key.
pub const ENCRYPTION: &str = "the key that encrypts backups. Keep its file outside of the cluster, too: nobody can read the \
                              backups without it. To read existing backups, use their key";
/// The volume with the SQL of `initSql`. It is optional, because only a new cluster needs it.
pub const FIRST_SQL_VOLUME: &str = "init-sql";
const FIRST_SQL: &str = "the SQL that a new cluster starts with (initSql)";
const RESTORE: &str = "the backup that the cluster starts with";

/// Returns what one of the chart's own volumes is for, and the files that it needs.
fn volume_use(volume: &str) -> Option<(&'static str, &'static [&'static str])> {
    const CERTIFICATE: &[&str] = &["tls.crt", "tls.key", "ca.crt"];
    Some(match volume {
        "auth" => ("users and passwords", &[USERS_FILE, "probe-password", "member-password"]),
        "client-tls" => ("certificate for clients (TLS)", CERTIFICATE),
        "node-tls" => ("certificate for the nodes (TLS)", CERTIFICATE),
        "backup-key" | "remote" => (BACKUPS, &[]),
        FIRST_SQL_VOLUME => (FIRST_SQL, &[]),
        "restore-key" => (RESTORE, &[]),
        _ => return None,
    })
}

/// Returns what one of the chart's own environment variables is for.
fn variable_use(variable: &str) -> Option<&'static str> {
    let uses = [("RQCHART_RESTORE_", RESTORE), ("RQCHART_BACKUP_", BACKUPS), ("RCLONE_S3_", BACKUPS)];
    uses.into_iter().find(|(prefix, _)| variable.starts_with(prefix)).map(|(_, purpose)| purpose)
}

struct Search<'a> {
    manifests: &'a [Manifest],
    /// The Secrets that cert-manager creates.
    issued: BTreeSet<&'a str>,
    found: Vec<Requirement>,
    /// By the name of a Secret.
    extras: BTreeMap<String, Extras>,
}

fn issued_secrets(manifests: &[Manifest]) -> BTreeSet<&str> {
    let certificates = manifests.iter().filter(|manifest| manifest.is_kind("Certificate"));
    certificates.filter_map(|certificate| certificate.text("/spec/secretName")).collect()
}

impl Search<'_> {
    fn read(&mut self, manifest: &Manifest) {
        if let Some(api) = OPTIONAL_APIS.iter().find(|api| manifest.is_kind(api.kind)) {
            self.add(API, Some(api.api_version), api.from, &[]);
        }
        if let Some(pod) = manifest.pod_template() {
            self.read_pod(manifest, PodView(pod));
        }
        let spec = manifest.spec();
        for claim in manifest.as_set().claim_templates().chain([manifest.as_claim()]) {
            self.add("StorageClass", claim.storage_class(), "volumes", &[]);
        }
        match manifest.known_kind() {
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
                let files = map(&manifest.object, "/data").iter();
                for (name, file) in files.filter(|(name, _)| ["backup.json", "restore.json"].contains(&name.as_str())) {
                    let config: Value = serde_json::from_str(file.as_str().unwrap_or_default()).unwrap_or_default();
                    let purpose = if name == "restore.json" { RESTORE } else { BACKUPS };
                    self.add(BUCKET, text(&config, "/sub/bucket"), purpose, &[]);
                }
            }
            _ => {}
        }
    }

    fn read_pod(&mut self, manifest: &Manifest, pod: PodView<'_>) {
        let user = format!("{}/{}", manifest.kind, manifest.name);
        let spec = pod.spec();
        self.add("PriorityClass", text(spec, "/priorityClassName"), &user, &[]);
        self.add("RuntimeClass", text(spec, "/runtimeClassName"), &user, &[]);
        self.add("ServiceAccount", pod.service_account(), &user, &[]);
        for secret in list(spec, "/imagePullSecrets") {
            self.add("Secret", text(secret, "/name"), "the image registry", &[".dockerconfigjson"]);
        }
        if is_backup_job(manifest) {
            self.read_backup_job(pod);
        }
        for volume in pod.volumes() {
            self.add("PersistentVolumeClaim", text(volume, "/persistentVolumeClaim/claimName"), &user, &[]);
            let known_use = database_workload(manifest).and_then(|_| volume_use(text(volume, "/name")?));
            let (purpose, keys) = known_use.unwrap_or((&user, &[]));
            for source in list(volume, "/projected/sources").chain([volume]) {
                self.add_source(&source["secret"], "Secret", purpose, keys);
                self.add_source(&source["configMap"], "ConfigMap", purpose, keys);
            }
        }
        for container in pod.init_containers().chain(pod.containers()) {
            for variable in container.env() {
                let purpose = variable_use(text(variable, "/name").unwrap_or_default()).unwrap_or(&user);
                self.add_source(&variable["valueFrom"]["secretKeyRef"], "Secret", purpose, &[]);
                self.add_source(&variable["valueFrom"]["configMapKeyRef"], "ConfigMap", purpose, &[]);
                // The scheduled backup's place, as rclone writes it.
                let folder = text(variable, "/value").and_then(|value| value.strip_prefix(":s3:"));
                self.add(BUCKET, folder.and_then(|folder| folder.split('/').next()), BACKUPS, &[]);
            }
            for source in list(container.json(), "/envFrom") {
                self.add_source(&source["secretRef"], "Secret", &user, &[]);
                self.add_source(&source["configMapRef"], "ConfigMap", &user, &[]);
            }
        }
    }

    /// Adds the encryption key and the Secret of the store. If they share a Secret, the warning about the key matters more.
    fn read_backup_job(&mut self, pod: PodView<'_>) {
        let uploader = pod.upload_container();
        if let Some((name, key)) = uploader.variable("ENCRYPTION_KEY").secret_key() {
            self.add("Secret", Some(name), ENCRYPTION, &[key]);
            self.extras.entry(name.to_owned()).or_default().encryption_key = Some(key.to_owned());
        }
        let name = pod.remote_volume().secret_name();
        if let Some((name, StoreSecret { purpose, required, usual })) = name.zip(StoreSecret::find(uploader)) {
            self.add("Secret", Some(name), &purpose, &required.iter().map(String::as_str).collect::<Vec<_>>());
            self.extras.entry(name.to_owned()).or_default().usual_keys = usual;
        }
    }

    /// Adds the object of a volume or variable, which names one key, some keys or none.
    fn add_source(&mut self, source: &Value, kind: &str, purpose: &str, usual_keys: &[&str]) {
        if source["optional"] == true && purpose != FIRST_SQL {
            return;
        }
        let name = text(source, "/secretName").or(text(source, "/name"));
        let named: Vec<_> = list(source, "/items").chain([source]).filter_map(|item| text(item, "/key")).collect();
        self.add(kind, name, purpose, if named.is_empty() { usual_keys } else { &named });
    }

    /// Adds a requirement, unless the manifests contain it or it is already there.
    fn add(&mut self, kind: &str, name: Option<&str>, purpose: &str, keys: &[&str]) {
        let Some(name) = name.filter(|name| !name.is_empty()) else { return };
        let is_rendered = self.manifests.iter().any(|manifest| manifest.is_kind(kind) && manifest.name == name);
        if is_rendered || (kind == "Secret" && self.issued.contains(name)) {
            return;
        }
        let position = self.found.iter().position(|one| one.kind == kind && one.name == name).unwrap_or_else(|| {
            let (kind, name, purpose) = (kind.to_owned(), name.to_owned(), purpose.to_owned());
            self.found.push(Requirement { kind, name, purpose, keys: Vec::new(), command: None, is_generated: false });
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
mod tests;
