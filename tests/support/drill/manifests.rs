//! The manifests that a drill applies: rendered by the chart, or from a folder of hand-written files.

use std::env;
use std::fmt;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rqchart::{Chart, Rendered, Renderer};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::topology::Topology;
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::cluster::{Failure, Outcome};
use super::variant::{Access, Variant};

/// Names a folder of manifests that are drilled instead of the chart: `ordered.yaml` and `parallel.yaml`, and for secured
/// releases `ordered-secured.yaml` and `parallel-secured.yaml`.
///
/// `@SEEDS@` and `@GRACE@` in them are replaced. A secured release gets a Secret for each Certificate in its file.
pub const FOLDER: &str = "RQCHART_DRILL_MANIFESTS";

/// Names a version of rqlite that is drilled instead of the chart's.
const IMAGE_TAG: &str = "RQCHART_IMAGE_TAG";

/// The order in which pods start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Formation {
    /// One after the other (`OrderedReady`).
    Ordered,
    /// All at once (`Parallel`).
    Parallel,
}

impl fmt::Display for Formation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Ordered => "ordered",
            Self::Parallel => "parallel",
        })
    }
}

/// The release that a drill needs.
#[derive(Debug, Clone, Copy)]
pub struct Case {
    /// The order in which pods start.
    pub formation: Formation,
    /// The kind of release. A secured one needs the cluster's credentials.
    pub variant: Variant,
    /// The number of voting pods at installation.
    pub replicas: u32,
    /// How long a member may be unreachable before the leader removes it.
    pub grace: Duration,
    /// Whether a Deployment removes the members of pods beyond `replicas`.
    pub prune: bool,
    /// The pod whose data is used for a recovery after a majority of disks was lost.
    pub survivor: Option<u32>,
    /// The number of readers at installation. In an autoscaled pool the autoscaler sets it.
    pub readers: u32,
    /// Where the leader uploads to. `None`: to a folder in the pod.
    pub store: Option<SocketAddr>,
    /// The image tag of rqlite, if it is not the chart's.
    pub rqlite: Option<&'static str>,
    /// Whether nodes take a snapshot every few seconds, so that a node that was away needs one.
    pub short_log: bool,
}

impl Case {
    /// Returns a release with three voters and the chart's default grace.
    pub fn new(formation: Formation, variant: Variant) -> Self {
        Self {
            formation,
            variant,
            replicas: 3,
            grace: Duration::from_secs(300),
            prune: false,
            survivor: None,
            readers: variant.readers(),
            store: None,
            rqlite: None,
            short_log: false,
        }
    }

    /// Returns how many pods form the cluster together.
    pub fn seeds(&self) -> u32 {
        self.replicas.min(3)
    }

    /// Whether the manifests are hand-written, so that no value can change them.
    pub fn is_hand_written(&self) -> bool {
        folder().is_some()
    }
}

/// Pods from this ordinal on don't vote (the chart's default).
pub const MAX_VOTERS: u32 = 5;

/// Returns the objects of the release, without Certificates.
///
/// # Errors
/// When the chart refuses the case, or there is no file for it.
pub fn manifests(case: &Case) -> Outcome<Vec<Value>> {
    Ok(split(all_objects(case)?).0)
}

/// Returns the Certificates of the release. The drills' clusters have no cert-manager for them.
///
/// # Errors
/// See [`manifests`].
pub fn certificates(case: &Case) -> Outcome<Vec<Value>> {
    Ok(split(all_objects(case)?).1)
}

fn all_objects(case: &Case) -> Outcome<Vec<Value>> {
    match folder() {
        Some(folder) => from_folder(&folder, case),
        None => from_chart(case, &Value::Null),
    }
}

/// Separates Certificates from the other objects.
fn split(objects: Vec<Value>) -> (Vec<Value>, Vec<Value>) {
    objects.into_iter().partition(|object| object["kind"] != "Certificate")
}

/// Returns the objects of a release with some values more. A value replaces that of the same name.
///
/// # Errors
/// When the chart refuses the values, or manifests are hand-written.
pub fn manifests_with(case: &Case, values: &Value) -> Outcome<Vec<Value>> {
    match folder() {
        Some(_) => Err(Failure::new("hand-written manifests have no values")),
        None => Ok(split(from_chart(case, values)?).0),
    }
}

/// Returns the folder of hand-written manifests, if one is set.
fn folder() -> Option<PathBuf> {
    env::var_os(FOLDER).map(PathBuf::from)
}

/// Returns why the folder of hand-written manifests has none for this drill.
pub fn missing(formation: Formation, variant: Variant, prune: bool) -> Option<String> {
    let folder = folder()?;
    if variant.has_pool() || matches!(variant, Variant::BackedUp | Variant::Hosted) {
        return Some(format!("manifests in ${FOLDER} have no readers, no uploads and no proxy"));
    }
    if prune {
        return Some(format!("manifests in ${FOLDER} have no pruning"));
    }
    let file = file(&folder, formation, variant.access());
    (!file.is_file()).then(|| format!("{} does not exist", file.display()))
}

/// Returns the resolved topology of the release.
///
/// # Errors
/// When the chart refuses it.
pub fn topology(case: &Case) -> Outcome<Topology> {
    let topology = render(case, &Value::Null)?.topology;
    topology.map(|topology| *topology).ok_or_else(|| Failure::new("the rendering has no topology"))
}

fn from_chart(case: &Case, more: &Value) -> Outcome<Vec<Value>> {
    let parsed = render(case, more)?.documents.into_iter().map(|document| parse(&document.text));
    let mut objects = parsed.collect::<Outcome<Vec<_>>>()?.concat();
    if case.variant == Variant::Hosted {
        for env in objects.iter_mut().filter_map(|object| object.pointer_mut("/data/cluster.env")) {
            // kustomize renames objects and references, but nothing inside of texts.
            *env = env.as_str().unwrap_or_default().replace(PREFIX, "").into();
        }
    }
    Ok(objects)
}

/// What kustomize has added to the names of [`Variant::Hosted`].
const PREFIX: &str = "eu-";

/// Returns the values of [`Variant::Hosted`]. Nobody answers at the proxy's address.
fn hosted() -> Value {
    let variable = |name: &str| json!({ "name": name, "value": "http://127.0.0.1:9" });
    let variables = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"].map(variable);
    json!({ "fullnameOverride": format!("{PREFIX}rqdb"), "extraEnv": variables })
}

fn render(case: &Case, more: &Value) -> Outcome<Rendered> {
    let mut values = json!({
        "replicas": case.replicas,
        "formation": case.formation.to_string(),
        "membership": { "grace": format!("{}s", case.grace.as_secs()), "prune": case.prune },
        // Never due during a drill: the drill about backups starts the job itself.
        "backup": { "scheduled": { "schedule": "0 0 29 2 *", "s3": null } },
    });
    values["readers"] = if case.variant.has_pool() {
        // The example requests half a CPU for each reader, too much for two drills on a node with two.
        json!({ "resources": { "requests": { "cpu": "10m" } } })
    } else {
        json!({ "replicas": case.readers })
    };
    if let Some(survivor) = case.survivor {
        values["membership"]["recovery"] = json!({ "survivor": survivor, "attempt": "drill" });
    }
    if let Some(tag) = case.rqlite.map(str::to_owned).or_else(|| env::var(IMAGE_TAG).ok()) {
        values["image"]["tag"] = tag.into();
    }
    if case.short_log {
        values["rqlite"]["raft"] = json!({ "snapshotThreshold": 256, "snapshotInterval": "1s" });
    }
    if case.variant == Variant::BackedUp {
        values["backup"]["automatic"] = uploads(case.store);
    }
    let hosted = if case.variant == Variant::Hosted { hosted() } else { Value::Null };
    for (name, value) in [&hosted, more].into_iter().filter_map(Value::as_object).flatten() {
        values[name] = value.clone();
    }
    let values = case.variant.values(&values)?;
    let chart = Chart::embedded();
    let release = Release::new("rqdb", "default", chart.info().clone(), KubeVersion::DEFAULT).map_err(debug_failure)?;
    let renderer = Renderer::new(chart).map_err(Failure::new)?;
    let rendering = renderer.run(rqchart::Operation::Render, &values, &release).map_err(Failure::new)?;
    if let Some(finding) = rendering.findings.first().filter(|_| rendering.documents.is_empty()) {
        return Err(debug_failure(finding).context(values));
    }
    Ok(rendering)
}

/// Returns the values for uploads: every second, and to a store that pods can reach.
fn uploads(store: Option<SocketAddr>) -> Value {
    let mut uploads = match store {
        Some(store) => json!({ "s3": { "endpoint": format!("http://{store}"), "forcePathStyle": true } }),
        None => json!({ "s3": null, "file": { "dir": "/rqlite/file/backups", "name": "db.sqlite.gz" } }),
    };
    uploads["interval"] = "1s".into();
    uploads
}

fn from_folder(folder: &Path, case: &Case) -> Outcome<Vec<Value>> {
    let file = file(folder, case.formation, case.variant.access());
    let text = fs::read_to_string(&file).map_err(|e| Failure::from(e).context(file.display()))?;
    let text =
        text.replace("@SEEDS@", &case.seeds().to_string()).replace("@GRACE@", &format!("{}s", case.grace.as_secs()));
    let mut objects = parse(&text).map_err(|e| e.context(file.display()))?;
    for set in objects.iter_mut().filter(|object| object["kind"] == "StatefulSet") {
        set["spec"]["replicas"] = case.replicas.into();
    }
    Ok(objects)
}

fn file(folder: &Path, formation: Formation, access: Access) -> PathBuf {
    folder.join(match access {
        Access::Open => format!("{formation}.yaml"),
        Access::Secured => format!("{formation}-secured.yaml"),
    })
}

fn debug_failure(problem: impl fmt::Debug) -> Failure {
    Failure::new(format!("{problem:?}"))
}

fn parse(text: &str) -> Outcome<Vec<Value>> {
    let documents = serde_yaml::Deserializer::from_str(text).map(Value::deserialize);
    documents.map(|document| document.map_err(Failure::new)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::credentials::AUTH_SECRET;
    use crate::drill::store;

    fn case(variant: Variant) -> Case {
        Case::new(Formation::Ordered, variant)
    }

    fn text(variant: Variant, store: Option<SocketAddr>) -> String {
        json!(from_chart(&Case { store, ..case(variant) }, &Value::Null).unwrap()).to_string()
    }

    #[test]
    fn drills_provide_the_secrets_that_the_examples_name() {
        for variant in Variant::ALL {
            let (text, secured) = (text(variant, None), variant.access() == Access::Secured);
            assert_eq!(text.contains(&format!(r#""secretName":"{AUTH_SECRET}""#)), secured, "{variant}");
            let (_, certificates) = split(from_chart(&case(variant), &Value::Null).unwrap());
            assert_eq!(certificates.len(), if secured { 2 } else { 0 }, "{variant}");
            assert_eq!(text.contains(r#""minReplicas":2"#), variant.has_pool(), "{variant}");
        }
    }

    #[test]
    fn uploads_go_to_a_folder_if_there_is_no_store() {
        let store = text(Variant::BackedUp, Some(([10, 91, 0, 2], 80).into()));
        let folder = text(Variant::BackedUp, None);
        assert!(store.contains("http://10.91.0.2:80") && store.contains(store::SECRET), "{store}");
        assert!(folder.contains("/rqlite/file/backups") && !folder.contains("eu-central-1"), "{folder}");
    }
}
