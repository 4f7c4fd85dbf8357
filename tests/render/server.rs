//! Applies golden and generated cases to a real API server with `--dry-run=server`. It must accept them, and `rqchart plan` must find no difference
//! between a manifest and the server's result.
//!
//! Manifests are rendered for the server's version, or for the oldest supported one if the server is older. Kinds that the server lacks
//! are left out and printed.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write as _;

use rqchart::internal::plan::{Options, plan, plan_with};
use rqchart::internal::{chart, objects};
use rqchart::{Chart, Manifest};
use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::plan::{Fate, Sources};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::settings::ApiVersion;
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};

use crate::golden::{self, Case};
use crate::plan::CONSEQUENCES;
use crate::{generated, render};

/// Errors that depend on the cluster's network and not on the manifests.
const NETWORK: &[&str] =
    &["is not in the valid range", "not configured on this cluster", "not configured for dual-stack"];

/// The version, kinds and namespaces of a server.
struct Server {
    api: ApiServer,
    version: KubeVersion,
    kinds: Vec<ApiVersion>,
    namespaces: BTreeSet<String>,
}

impl Server {
    /// Starts a server, or skips the test.
    fn start() -> Option<Self> {
        let api = or_skip(ApiServer::start())?;
        let resources = api.kubectl("api-resources --no-headers", "").unwrap();
        let kinds = resources.lines().map(|line| {
            let words: Vec<&str> = line.split_whitespace().rev().take(3).collect();
            ApiVersion::new(format!("{}/{}", words[2], words[0])).unwrap()
        });
        let namespaces = api.kubectl("get namespaces -o name", "").unwrap();
        Some(Self {
            version: api.version().max(KubeVersion::OLDEST),
            kinds: kinds.collect(),
            namespaces: namespaces
                .lines()
                .filter_map(|line| line.strip_prefix("namespace/"))
                .map(str::to_owned)
                .collect(),
            api,
        })
    }

    /// Returns the release of a case for this server.
    fn release(&self, case: &Case) -> Release {
        Release::new(&case.release_name(), "default", Chart::embedded().info().clone(), self.version).unwrap()
    }

    /// Applies a case. Adds to `skipped` what the server lacks.
    ///
    /// # Errors
    /// When the server refuses an object, or changes it.
    fn apply(&self, case: &Case, skipped: &mut BTreeSet<String>) -> Result<(), String> {
        let known = render(&case.values, &self.release(case).with_api_versions(self.kinds.iter().cloned().collect()));
        let (missing, other): (Vec<Finding>, Vec<Finding>) =
            known.findings.into_iter().filter(Finding::is_error).partition(|found| found.code == Code::ApiMissing);
        if other.iter().any(|found| found.code == Code::KubernetesTooOld) {
            skipped.extend(other.iter().map(|found| format!("{}: {found}", case.name)));
            return Ok(());
        }
        skipped.extend(missing.iter().map(|found| format!("{}: {found}", case.name)));
        // Kinds that the server lacks are left out. The other objects are still applied.
        let rendering = render(&case.values, &self.release(case));
        let has = |object: &Manifest| {
            let kind = format!("{}/{}", object.text("/apiVersion").unwrap_or_default(), object.kind);
            self.kinds.iter().any(|known| known.as_str() == kind)
        };
        let objects = objects::parse(&rendering.documents).unwrap();
        let (asked, left): (Vec<_>, Vec<_>) =
            objects.iter().zip(&rendering.documents).partition(|(object, _)| has(object));
        assert!(left.is_empty() || !missing.is_empty(), "{}: kinds that the server lacks were not reported", case.name);
        let (mut text, mut given) = (String::new(), Vec::new());
        for (object, document) in asked {
            let namespace = object.namespace.as_deref().unwrap_or("default");
            if self.namespaces.contains(namespace) {
                let _ = write!(text, "---\n{}", document.text);
                given.push(object.clone());
            } else {
                skipped.insert(format!("{}: the namespace {namespace} of {} {}", case.name, object.kind, object.name));
            }
        }
        let errors = match self.api.kubectl("apply --dry-run=server -o json -f -", &text) {
            Ok(made) => return self.compare(made, &given).map_err(|error| format!("{}: {error}", case.name)),
            Err(errors) => errors,
        };
        // kubectl prints a line for each refused object, and warns of objects that were accepted.
        let (network, refused): (Vec<&str>, Vec<&str>) = errors
            .lines()
            .filter(|line| !line.starts_with("Warning: "))
            .partition(|line| NETWORK.iter().any(|own| line.contains(own)));
        skipped.extend(network.iter().map(|line| format!("{}: {line}", case.name)));
        if refused.is_empty() { Ok(()) } else { Err(format!("{}: {}", case.name, refused.join("\n"))) }
    }

    /// Plans from the result of `kubectl apply` to the same objects, and from the results of the two ways in which Helm installs.
    ///
    /// # Errors
    /// When a plan finds a difference.
    fn compare(&self, applied: String, given: &[Manifest]) -> Result<(), String> {
        let mut marked = given.to_vec();
        for manifest in &mut marked {
            manifest.object["metadata"]["annotations"]["meta.helm.sh/release-name"] = "a".into();
        }
        let flags = "--dry-run=server --validate=false --show-managed-fields -o json -f -";
        let install = |verb: &str| self.api.kubectl(&format!("{verb} {flags}"), &list(&marked));
        // A server-side apply refuses some objects that other ways accept, such as two `hostAliases` with one address.
        let is_stricter =
            |line: &str| ["duplicate entries for key", "control characters"].iter().any(|it| line.contains(it));
        let server_side = match install("apply --server-side") {
            Err(errors)
                if errors.lines().filter(|line| line.starts_with("Error")).all(is_stricter) && is_stricter(&errors) =>
            {
                None
            }
            // It also reads kubectl's JSON as YAML, where the line break U+0085 becomes a space.
            Ok(_) if list(given).contains('\u{85}') => None,
            made => Some(("Helm 4", made?)),
        };
        for (tool, made) in [("kubectl", applied), ("Helm 3", install("create")?)].into_iter().chain(server_side) {
            let made = objects::parse_text(tool, &made).unwrap();
            let different = plan(&made, given, &Sources::default()).objects;
            if !different.is_empty() {
                return Err(format!("with {tool}: {different:?}"));
            }
        }
        Ok(())
    }
}

#[test]
fn an_api_server_accepts_all_golden_cases() {
    let Some(server) = Server::start() else { return };
    let cases = golden::cases().into_iter().filter(|case| !case.render().documents.is_empty());
    assert_accepted(&server, cases);
}

#[test]
fn an_api_server_accepts_generated_values() {
    let Some(server) = Server::start() else { return };
    let values = generated::values(&server.release(&Case::example("", "{}"))).into_iter().enumerate();
    assert_accepted(
        &server,
        values.map(|(number, values)| Case { values, ..Case::example(&format!("generated {number}"), "{}") }),
    );
}

fn assert_accepted(server: &Server, cases: impl Iterator<Item = Case>) {
    let mut skipped = BTreeSet::new();
    let results: Vec<_> = cases.map(|case| server.apply(&case, &mut skipped)).collect();
    let _ = writeln!(std::io::stderr(), "Kubernetes {}: applied {} cases", server.api.version(), results.len());
    for reason in skipped {
        let _ = writeln!(std::io::stderr(), "not applied: {reason}");
    }
    let refused: Vec<_> = results.into_iter().filter_map(Result::err).collect();
    assert!(refused.is_empty(), "refused or changed:\n{}", refused.join("\n"));
}

/// Returns the objects of some values in a namespace, without pods, and without those that the server doesn't know.
fn without_pods(server: &Server, text: &str, namespace: &str) -> Vec<Manifest> {
    let values: Value = serde_yaml::from_str(text).unwrap();
    let info = Chart::embedded().info().clone();
    let release = Release::new("shop", namespace, info, server.version).unwrap();
    let mut objects = objects::parse(&render(&values, &release).documents).unwrap();
    objects.retain(|object| {
        let kind = format!("{}/{}", object.text("/apiVersion").unwrap_or_default(), object.kind);
        server.kinds.iter().any(|known| known.as_str() == kind)
    });
    for object in objects.iter_mut().filter(|object| object.kind == "StatefulSet") {
        object.object["spec"]["replicas"] = 0.into();
    }
    objects
}

/// Tools for GitOps apply the same manifests again and again.
#[test]
fn applying_the_defaults_or_an_example_again_changes_nothing() {
    let Some(server) = Server::start() else { return };
    for (name, text) in chart::examples().chain([("defaults", "{}")]) {
        let namespace = format!("rqchart-again-{name}");
        server.api.kubectl(&format!("create namespace {namespace}"), "").unwrap();
        let objects = without_pods(&server, text, &namespace);
        server.api.kubectl("apply --server-side -f -", &list(&objects)).unwrap();
        // This fails if there is a difference.
        let difference = server.api.kubectl("diff --server-side -f -", &list(&objects));
        server.api.kubectl(&format!("delete namespace {namespace} --wait=false"), "").unwrap();
        delete_volumes(&server, &objects);
        assert_eq!(difference, Ok(String::new()), "{name}");
    }
}

fn list(objects: &[Manifest]) -> String {
    let items: Vec<_> = objects.iter().map(|manifest| &manifest.object).collect();
    json!({ "apiVersion": "v1", "kind": "List", "items": items }).to_string()
}

/// Deletes PersistentVolumes, which don't go with their namespace.
fn delete_volumes(server: &Server, objects: &[Manifest]) {
    let volumes: Vec<_> = objects.iter().filter(|object| object.kind == "PersistentVolume").cloned().collect();
    if !volumes.is_empty() {
        server.api.kubectl("delete --wait=false -f -", &list(&volumes)).unwrap();
    }
}

/// Makes every change of the tests of plans, and compares what the server refuses with what the plan says.
#[test]
fn a_server_refuses_the_changes_that_plans_say_it_refuses() {
    let Some(server) = Server::start() else { return };
    let mut wrong = Vec::new();
    let namespaces: Vec<_> = (0..CONSEQUENCES.len()).map(|number| format!("rqchart-plan-{number}")).collect();
    // All at once, because most of this test's time goes into starting kubectl.
    let object =
        |name| format!("---\n{}\n", json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } }));
    let namespace_objects = namespaces.iter().map(object).collect::<Vec<_>>().concat();
    server.api.kubectl("create -f -", &namespace_objects).unwrap();
    for (namespace, (old, new, _)) in namespaces.iter().zip(CONSEQUENCES) {
        let (before, after) = (without_pods(&server, old, namespace), without_pods(&server, new, namespace));
        server.api.kubectl("apply --validate=false -f -", &list(&before)).unwrap();
        // With these flags, kubectl doesn't parse the server's OpenAPI documents each time.
        let apply = "apply --dry-run=server --validate=false --openapi-patch=false -f -";
        let errors = server.api.kubectl(apply, &list(&after)).err().unwrap_or_default();
        let plan = plan_with(&before, &after, server.version, Options::default(), |_| Sources::default());
        let expected = plan.objects.iter().filter(|object| object.change == Fate::Replaced);
        let expected: BTreeSet<_> = expected.map(|object| format!("{} {:?}", object.kind, object.name)).collect();
        let refused =
            errors.lines().filter_map(|line| Some(line.split_once("The ")?.1.split_once(" is invalid")?.0.to_owned()));
        let refused: BTreeSet<_> = refused.collect();
        if refused != expected {
            wrong.push(format!("{old:?} to {new:?}: refused {refused:?}, planned {expected:?}\n{errors}"));
        }
        delete_volumes(&server, &before);
    }
    server.api.kubectl("delete --wait=false -f -", &namespace_objects).unwrap();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
