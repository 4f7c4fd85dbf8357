//! The functions that the page calls: JSON in, JSON out, and bytes for archives.
//!
//! Each function returns its answer, or `{"error": …}` for an invalid request or a broken chart. Mistakes in values aren't
//! errors but findings in the answer. `cargo xtask codegen` makes the page's TypeScript types from the structs here. The
//! build calls [`about`], which needs no request.

mod about;
mod archives;
mod changes;
mod charts;
mod commands;
#[cfg(not(target_arch = "wasm32"))]
mod contract;
mod conversions;
mod hints;
mod install;
mod links;
mod logins;
mod manifests;
mod plans;
mod preview;
mod request;
mod settings;
mod simulations;
mod sizes;
mod written_value;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart::values;
use serde::Serialize;
use serde::de::DeserializeOwned;

#[cfg(not(target_arch = "wasm32"))]
pub use contract::{Call, contract};

/// Returns data that never changes: version, schema, defaults, examples, causes of findings.
///
/// The build writes it into a file, so that the page's form doesn't wait for the engine.
pub fn about() -> String {
    text(&about::about())
}

/// Loads the package of a chart, so that releases can name it.
pub fn load(request: &str) -> String {
    answer(request, |request| charts::load(&request))
}

/// Returns the defaults that differ between two versions of a chart, unless the user's values replace them.
pub fn defaults(request: &str) -> String {
    answer(request, |request| charts::changed_defaults(&request))
}

/// Returns the text of a file, whose bytes are given as base64. Null if they are no text.
///
/// # Example
///
/// ```
/// assert_eq!(rqchart_wasm::api::decode(r#""//5hAA==""#), r#""a""#); // UTF-16
/// assert_eq!(rqchart_wasm::api::decode(r#""/A==""#), "null"); // Latin-1
/// ```
pub fn decode(request: &str) -> String {
    answer(request, |file: String| {
        let bytes = BASE64_STANDARD.decode(file).map_err(|error| error.to_string())?;
        Ok(rqchart::internal::decode(&bytes).ok().map(String::from))
    })
}

/// Returns the values in a text, without rendering them. Null if it has syntax errors.
pub fn parse(request: &str) -> String {
    // The page takes an answer with the key `error` for a failure.
    answer(request, |text: String| Ok([changes::values(&text)]))
}

/// Renders values: findings, manifests and picture.
///
/// # Example
///
/// ```
/// let request = r#"{ "release": { "name": "rqdb", "namespace": "db" }, "text": "replicas: 4 # even\n" }"#;
/// let answer: serde_json::Value = rqchart_wasm::api::preview(request).parse().unwrap();
/// assert_eq!(answer["findings"][0]["code"], "even-voters");
/// assert_eq!((&answer["findings"][0]["line"], &answer["findings"][0]["column"]), (&1.into(), &11.into()));
/// assert_eq!(answer["values"]["replicas"], 4);
/// assert_eq!(answer["files"][0]["kind"], "NetworkPolicy");
/// assert!(answer["files"][0]["text"].as_str().unwrap().contains("\nkind: NetworkPolicy\n"));
/// ```
pub fn preview(request: &str) -> String {
    answer(request, |request::Input { release, text }| {
        preview::Preview::of(&release, &text, &values::file(preview::FILE, text.as_bytes()))
    })
}

/// Returns the sizes of volumes and local disks that a database needs.
pub fn sizes(request: &str) -> String {
    answer(request, |request| Ok(sizes::sizes(&request).unwrap_or_default()))
}

/// Returns the commands that install a release with rqchart, kubectl, Kustomize, Argo CD, Flux and Helm.
pub fn commands(request: &str) -> String {
    answer(request, |request| commands::commands(&request))
}

/// Changes one setting in a text and keeps everything else. With a release it also returns the [`preview`] of the new text.
pub fn edit(request: &str) -> String {
    answer(request, |request| changes::edit(&request))
}

/// Moves top-level keys below another one, with their comments and their spelling.
///
/// # Example
///
/// ```
/// let request = r#"{ "text": "umask: 0022 # ours\n", "keys": ["umask"], "below": "custom" }"#;
/// assert_eq!(rqchart_wasm::api::nest(request), r#""custom:\n  umask: 0022 # ours\n""#);
/// ```
pub fn nest(request: &str) -> String {
    answer(request, |request| changes::nest(&request))
}

/// Returns the line of a setting in a text, from 1. Null if it is not there.
///
/// # Example
///
/// ```
/// let request = r#"{ "text": "readers: { affinity: {} }\naffinity: {}\n", "path": "/affinity" }"#;
/// assert_eq!(rqchart_wasm::api::locate(request), "2");
/// ```
pub fn locate(request: &str) -> String {
    answer(request, |request| Ok(changes::locate(&request)))
}

/// Returns which settings write each line of the manifests. Takes about a hundred times as long as a preview.
pub fn origins(request: &str) -> String {
    answer(request, |request| changes::origins(&request))
}

/// Compares two texts of values: the changed manifests, and the effects on a running cluster.
pub fn diff(request: &str) -> String {
    answer(request, |request| changes::difference(&request))
}

/// Returns the simulator for the cluster, as opaque JSON for the functions below. Null if the values are invalid.
pub fn simulator(request: &str) -> String {
    answer(request, |request| simulations::simulator(&request))
}

/// Returns the built-in scenarios that a cluster has enough pods for.
pub fn scenarios(request: &str) -> String {
    answer(request, |request| Ok(simulations::scenarios(&request)))
}

/// Plays a scenario on a cluster.
///
/// # Example
///
/// ```
/// use rqchart_wasm::api;
/// use serde_json::{Value, json};
///
/// let simulator = api::simulator(r#"{ "release": { "name": "rqdb", "namespace": "db" }, "text": "" }"#);
/// let simulator: Value = simulator.parse().unwrap();
/// let text = "{ name: mine, steps: [{ at: 0s, what: kill, which: [leader] }] }";
/// let played = api::play(&json!({ "simulator": simulator, "text": text, "seed": 1 }).to_string());
/// let played: Value = played.parse().unwrap();
/// assert_eq!((&played["trace"]["verdict"], &played["trace"]["lost"]), (&"held".into(), &0.into()));
/// ```
pub fn play(request: &str) -> String {
    answer(request, |request| Ok(simulations::play(&request)))
}

/// Plays all built-in scenarios with some values, and with two other numbers of replicas.
///
/// # Example
///
/// ```
/// use serde_json::{Value, json};
///
/// let input = json!({ "release": { "name": "rqdb", "namespace": "db" }, "text": "replicas: 2" });
/// let request = json!({ "input": input, "replicas": [3, 5], "seed": 1 });
/// let rows: Value = rqchart_wasm::api::scorecard(&request.to_string()).parse().unwrap();
/// let row = rows.as_array().unwrap().iter().find(|row| row["name"] == "disk-lost").unwrap();
/// assert_eq!((&row["score"]["verdict"], &row["others"][0]["verdict"]), (&"stuck".into(), &"held".into()));
/// ```
pub fn scorecard(request: &str) -> String {
    answer(request, |request| simulations::scorecard(&request))
}

/// Returns the findings that `rqchart lint` adds to a preview, and the chart's notes.
///
/// # Example
///
/// ```
/// use serde_json::{Value, json};
///
/// let text = "antiAffinity: { host: none }\ntopologySpreadConstraints: []\n";
/// let request = json!({ "release": { "name": "rqdb", "namespace": "db" }, "text": text });
/// let found = &rqchart_wasm::api::lint(&request.to_string()).parse::<Value>().unwrap()["findings"];
/// assert_eq!((&found[0]["code"], &found[0]["line"]), (&"single-fault".into(), &1.into()));
/// ```
pub fn lint(request: &str) -> String {
    answer(request, |request| preview::lint(&request))
}

/// Renders values that the page only tries, to find out what one of them does.
pub fn trial(request: &str) -> String {
    answer(request, |request| Ok(preview::trial(&request)))
}

/// Adds a scenario to a link.
pub fn attach(request: &str) -> String {
    answer(request, |request| Ok(links::attach(&request)))
}

/// Returns the scenario of a link.
pub fn attached(request: &str) -> String {
    answer(request, |request| links::attached(&request))
}

/// Plans the change from old to new manifests.
pub fn plan(request: &str) -> String {
    answer(request, |request| plans::plan(&request))
}

/// Returns the running release that the output of `kubectl get` belongs to, and the command that prints all of its objects.
///
/// # Example
///
/// ```
/// use serde_json::{Value, json};
///
/// let request = json!({ "old": "", "new": "", "release": { "name": "rqdb", "namespace": "db" } });
/// let running: Value = rqchart_wasm::api::running(&request.to_string()).parse().unwrap();
/// assert!(running["command"].as_str().unwrap().starts_with("kubectl get --namespace db --selector"));
/// ```
pub fn running(request: &str) -> String {
    answer(request, |request| plans::running(&request))
}

/// Finds out what an imported text contains, and converts values of the official Helm chart.
pub fn convert(request: &str) -> String {
    answer(request, |request| conversions::convert(&request))
}

/// Returns what users do before and after they apply manifests.
///
/// # Example
///
/// ```
/// use serde_json::{Value, json};
///
/// let manifests = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec: {storageClassName: fast}\n";
/// let answer = rqchart_wasm::api::installation(&json!({ "manifests": manifests, "file": "rqdb.yaml" }).to_string());
/// let answer: Value = answer.parse().unwrap();
/// assert_eq!(answer["requirements"][0]["name"], "fast");
/// assert_eq!(answer["check"], "kubectl get storageclass/fast");
/// ```
pub fn installation(request: &str) -> String {
    answer(request, |request| install::installation(&request))
}

/// Returns what is wrong with the name and the passwords for a Secret with users.
pub fn logins(request: &str) -> String {
    answer(request, |request: logins::Logins| Ok(request.mistakes()))
}

/// Returns the manifests of Secrets.
///
/// # Example
///
/// ```
/// use serde_json::{Value, json};
///
/// let secrets = json!({ "s3": { "access-key-id": "A" } });
/// let logins = json!({ "username": "app", "password": "a", "adminPassword": "b" });
/// let users = json!({ "secret": "people", "logins": logins, "others": ["c", "d", "e"] });
/// let request = json!({ "namespace": "db", "secrets": secrets, "users": users });
/// let text: Value = rqchart_wasm::api::secrets(&request.to_string()).parse().unwrap();
/// assert!(text.as_str().unwrap().contains("\n  access-key-id: A\n"));
/// ```
pub fn secrets(request: &str) -> String {
    answer(request, |request| install::secrets(&request))
}

/// Returns a link that contains the release and its values, without secrets.
pub fn share(request: &str) -> String {
    answer(request, |request| Ok(links::offer(&request)?.shared))
}

/// Returns such a link, and the free texts that the user can choose for it.
pub fn offer(request: &str) -> String {
    answer(request, |request| links::offer(&request))
}

/// Returns a text without its passwords, for the browser's storage. Null if it has syntax errors.
pub fn conceal(request: &str) -> String {
    answer(request, |request| Ok(links::conceal(&request)))
}

/// Reads a link.
pub fn open(request: &str) -> String {
    answer(request, |request| links::open(&request))
}

/// Returns the manifests as files to download. An error if the values have errors.
///
/// # Example
///
/// ```
/// use serde_json::Value;
///
/// let request = r#"{ "release": { "name": "rqdb", "namespace": "db" }, "text": "" }"#;
/// let manifests: Value = rqchart_wasm::api::manifests(request).parse().unwrap();
/// assert!(manifests["stream"].as_str().unwrap().starts_with("---\n# Source: rqlite/templates/"));
/// assert_eq!(manifests["files"][0]["path"], "values.yaml");
/// ```
pub fn manifests(request: &str) -> String {
    answer(request, |request| manifests::manifests(&request))
}

/// Packs the chart with these values, as `rqchart package --values` does.
///
/// # Errors
///
/// When the request is invalid.
pub fn pack(request: &str) -> Result<Vec<u8>, String> {
    archives::pack(&read(request)?)
}

/// Packs files as a zip archive.
///
/// # Errors
///
/// When the request is invalid.
///
/// # Example
///
/// ```
/// let request = r#"{ "files": [{ "path": "values.yaml", "text": "replicas: 5\n" }] }"#;
/// assert!(rqchart_wasm::api::zip(request).unwrap().starts_with(b"PK"));
/// ```
pub fn zip(request: &str) -> Result<Vec<u8>, String> {
    Ok(archives::zip(&read(request)?))
}

fn answer<Q: DeserializeOwned, A: Serialize>(request: &str, work: impl FnOnce(Q) -> Result<A, String>) -> String {
    match read(request).and_then(work) {
        Ok(answer) => text(&answer),
        Err(error) => text(&serde_json::json!({ "error": error })),
    }
}

fn read<Q: DeserializeOwned>(request: &str) -> Result<Q, String> {
    serde_json::from_str(request).map_err(|error| format!("the request cannot be read: {error}"))
}

fn text(answer: &impl Serialize) -> String {
    serde_json::to_string(answer).expect("structs with string keys can be serialized")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn ask(call: fn(&str) -> String, release: &Value, values: &str) -> Value {
        call(&json!({ "release": release, "text": values }).to_string()).parse().unwrap()
    }

    fn rqdb() -> Value {
        json!({ "name": "rqdb", "namespace": "db" })
    }

    #[test]
    fn findings_and_errors_are_told_apart() {
        let invalid = ask(preview, &rqdb(), "replicas: 0\n");
        assert_eq!(invalid["files"], json!([]));
        assert_eq!(invalid["findings"][0]["path"], "/replicas");
        assert!(preview("{").starts_with(r#"{"error":"the request cannot be read"#));
        assert!(preview(r#"{"release":{"name":"a","namespace":"b"},"txt":""}"#).contains("unknown field `txt`"));
    }

    #[test]
    fn a_release_that_cannot_be_is_a_finding_beside_those_about_values() {
        let answer = ask(preview, &json!({ "name": "RQ", "namespace": "db", "kubeVersion": "x" }), "replicas: 0\n");
        let codes: Vec<_> = answer["findings"].as_array().unwrap().iter().map(|finding| &finding["code"]).collect();
        assert_eq!(codes, ["out-of-range", "invalid-value", "invalid-name"]);
        assert!(ask(commands, &json!({ "name": "RQ", "namespace": "db" }), "")["error"].is_string());
    }

    #[test]
    fn text_that_cannot_be_read_has_no_values() {
        let answer = ask(preview, &rqdb(), "replicas: [\n");
        assert_eq!(answer["values"], Value::Null);
        assert_eq!(answer["findings"][0]["code"], "yaml-syntax");
    }

    #[test]
    fn every_example_is_rendered_and_packed_without_an_error() {
        let about: Value = about().parse().unwrap();
        for example in about["examples"].as_array().unwrap() {
            let text = example["text"].as_str().unwrap();
            let files = ask(preview, &rqdb(), text)["files"].as_array().unwrap().len();
            assert!(files > 3, "{}", example["name"]);
            let taken = ask(manifests, &rqdb(), text);
            assert!(!taken["stream"].as_str().unwrap().is_empty(), "{}", example["name"]);
            let archives =
                || [pack(&json!({ "text": text }).to_string()), zip(&json!({ "files": taken["files"] }).to_string())];
            assert!(
                archives().iter().all(|bytes| bytes.as_ref().is_ok_and(|bytes| !bytes.is_empty())),
                "{}",
                example["name"]
            );
            assert_eq!(archives(), archives(), "{}", example["name"]);
        }
    }

    #[test]
    fn an_edit_comes_with_the_preview_of_the_new_text() {
        let request = json!({ "release": rqdb(), "text": "replicas: 3 # ours\n", "path": "/replicas", "value": 4 });
        let edited: Value = edit(&request.to_string()).parse().unwrap();
        assert_eq!(edited["text"], "replicas: 4 # ours\n");
        assert_eq!(edited["preview"], ask(preview, &rqdb(), "replicas: 4 # ours\n"));
    }

    #[test]
    fn a_link_opens_with_its_release_its_values_and_whether_it_runs() {
        for running in [false, true] {
            let request = json!({ "release": rqdb(), "text": "replicas: 5", "running": running });
            let link = share(&request.to_string()).parse::<Value>().unwrap()["link"].take();
            let opened: Value = open(&json!({ "link": link }).to_string()).parse().unwrap();
            assert_eq!((&opened["running"], &opened["values"]), (&json!(running), &json!({ "replicas": 5 })));
            assert_eq!((&opened["release"]["name"], &opened["text"]), (&json!("rqdb"), &json!("replicas: 5\n")));
        }
    }

    fn stream(release: &Value, values: &str) -> String {
        ask(manifests, release, values)["stream"].as_str().unwrap().to_owned()
    }

    #[test]
    fn apply_is_offered_only_for_the_same_release_without_another_manager() {
        let can_apply = |old: &str, release: &Value| {
            let request = json!({ "old": old, "new": stream(release, "replicas: 5"), "arguments": "rqdb" });
            plan(&request.to_string()).parse::<Value>().unwrap()["canApply"].take()
        };
        let old = stream(&rqdb(), "");
        assert_eq!(can_apply(&old, &rqdb()), true);
        assert_eq!(can_apply(&old, &json!({ "name": "other", "namespace": "db" })), false);
        assert_eq!(can_apply(&old, &json!({ "name": "rqdb", "namespace": "other" })), false);
        let of_flux = "\n  labels:\n    helm.toolkit.fluxcd.io/name: a\n    helm.toolkit.fluxcd.io/namespace: b\n";
        assert_eq!(can_apply(&old.replace("\n  labels:\n", of_flux), &rqdb()), false);
    }

    #[test]
    fn a_plan_has_only_the_warnings_that_the_change_brings() {
        let from = "replicas: 4\nbackup: { scheduled: { schedule: '@daily', volume: { size: 10Gi } } }\n";
        let to = format!("{from}storage: {{ size: 20Gi }}\n");
        let values = json!({ "release": rqdb(), "from": from, "to": to });
        let (old, new) = (stream(&rqdb(), from), stream(&rqdb(), &to));
        let planned = plan(&json!({ "old": old, "new": new, "arguments": "rqdb", "values": values }).to_string());
        let planned: Value = planned.parse().unwrap();
        let shown = format!("{}{}", planned["warnings"], planned["plan"]["consequences"]);
        assert_eq!(shown.matches("the database can grow to 2.8 GB").count(), 1, "{shown}");
        assert!(!shown.contains("even-voters"), "{shown}");
    }

    #[test]
    fn a_change_of_the_version_starts_from_that_of_the_chart() {
        let values = json!({ "release": rqdb(), "from": "", "to": "image: { tag: 8.0.0 }" });
        let old = stream(&rqdb(), "");
        let planned = plan(&json!({ "old": old, "new": old, "arguments": "rqdb", "values": values }).to_string());
        assert_eq!(planned.parse::<Value>().unwrap()["settings"][0]["from"], request::chart().app_version);
    }

    #[test]
    fn a_missing_chart_is_a_finding_beside_the_values() {
        let answer = ask(preview, &json!({ "name": "a", "namespace": "b", "chart": "shop@1.0.0" }), "replicas: 5");
        assert_eq!(answer["findings"][0]["message"], "the chart shop 1.0.0 is missing");
        assert_eq!((&answer["values"]["replicas"], &answer["files"]), (&json!(5), &json!([])));
    }

    #[test]
    fn a_secret_among_the_running_objects_is_no_requirement() {
        let manifests = stream(&rqdb(), "auth: { existingSecret: people }");
        let names = |running: &str| {
            let request = json!({ "manifests": manifests, "file": "rqdb.yaml", "running": running });
            installation(&request.to_string()).parse::<Value>().unwrap()["requirements"].to_string()
        };
        assert!(names("").contains("people"));
        assert!(!names("apiVersion: v1\nkind: Secret\nmetadata: { name: people }\n").contains("people"));
    }

    #[test]
    fn an_outage_that_the_scenario_ends_has_no_length_of_its_own() {
        let request = json!({ "input": { "release": rqdb(), "text": "replicas: 1" }, "replicas": [3, 5], "seed": 1 });
        let rows: Value = scorecard(&request.to_string()).parse().unwrap();
        let row = |name: &str| rows.as_array().unwrap().iter().find(|row| row["name"] == name).unwrap();
        assert_eq!(row("node-lost")["score"]["until"], "return");
        assert_eq!(row("node-lost")["others"][0]["until"], Value::Null);
        assert_eq!(row("whole-restart")["score"]["until"], "scaleUp");
        assert_eq!(row("leader-kill")["score"]["until"], Value::Null);
    }

    #[test]
    fn what_has_errors_is_not_taken_away() {
        assert!(ask(manifests, &rqdb(), "replicas: 0")["error"].as_str().unwrap().contains("replicas"));
    }

    #[test]
    fn commands_name_the_release_and_what_the_cluster_has() {
        let release = json!({ "name": "a", "namespace": "b", "kubeVersion": "v1.33.1", "apiVersions": ["batch/v1"] });
        let answer = ask(commands, &release, "");
        let commands = &answer["commands"];
        let tools: Vec<_> = commands.as_array().unwrap().iter().map(|command| command["tool"].as_str()).collect();
        assert_eq!(tools, ["rqchart", "kubectl", "kustomize", "argo", "flux", "helm"].map(Some));
        let line = "rqchart template a --namespace b --kube-version 1.33 --api-versions batch/v1 --values values.yaml";
        for (at, command) in commands.as_array().unwrap().iter().take(3).enumerate() {
            let text = command["text"].as_str().unwrap();
            assert!(text.contains(line), "{command}");
            assert!(at == 0 || text.contains("kubectl create namespace b --dry-run=client"), "{command}");
        }
    }
}
