//! Tests metrics, alerts and change data capture with real programs: `cargo test --workspace --test tools observe::`.
//!
//! Every metric has a value, each alert fires when it should and only then, and changes of rows are sent. Needs `rqlited`
//! (`$RQLITED`), `json_exporter` (`$JSON_EXPORTER`) and `promtool` (`$PROMTOOL`); each test names what it misses.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;

use rqchart_core::internal::metrics::{METRICS, Metric, Source};
use rqchart_core::internal::topology::ALERTS;
use rqchart_tests::drill::credentials::Credentials;
use rqchart_tests::drill::http::{Client, Request};
use rqchart_tests::programs;
use rqchart_tests::rendered::{object, render, secrets, secured_values};
use rqchart_tests::rqlited::{PATIENCE, Process, Rqlited, TIMEOUT, reserve_port, wait};
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};
use tempfile::TempDir;

/// A running `json_exporter`.
struct Exporter {
    _process: Process,
    address: SocketAddr,
}

impl Exporter {
    /// Starts the exporter with this configuration. Returns `None`, and skips the test, if there is no such program.
    fn start(config: &Path) -> Option<Self> {
        let program = or_skip(programs::find("JSON_EXPORTER", "json_exporter"))?;
        let address = reserve_port();
        let process = Command::new(program)
            .args([format!("--config.file={}", config.display()), format!("--web.listen-address={address}")])
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let exporter = Self { _process: Process(process), address };
        let answers = || Client::PLAIN.send(address, &Request::get("/", TIMEOUT)).is_ok();
        wait("started", answers, || "the exporter does not answer".to_owned());
        Some(exporter)
    }

    /// Returns the metrics that it makes of one of a node's answers.
    fn probe(&self, source: Source, scheme: &str, node: SocketAddr) -> String {
        let path = format!("/probe?module={}&target={scheme}://{node}{}", source.module(), source.path());
        let answer = Client::PLAIN.send(self.address, &Request::get(&path, TIMEOUT)).unwrap();
        assert_eq!(answer.status, 200, "{}", answer.body);
        answer.body
    }
}

/// Returns the labels and value of each sample of a metric.
fn samples<'a>(text: &'a str, metric: &str) -> Vec<(&'a str, f64)> {
    let parse = |line: &'a str| {
        let rest = line.strip_prefix(metric).filter(|rest| rest.starts_with(['{', ' ']))?;
        let (labels, value) = rest.rsplit_once(' ')?;
        Some((labels, value.parse().unwrap()))
    };
    text.lines().filter_map(parse).collect()
}

/// Returns the metrics that have no value, or lack a label.
fn missing_metrics(exporter: &Exporter, scheme: &str, node: &Rqlited) -> Vec<&'static str> {
    let answers: BTreeMap<_, _> =
        Source::ALL.map(|source| (source, exporter.probe(source, scheme, node.address))).into();
    let is_complete = |metric: &&Metric| {
        let text = &answers[&metric.source];
        let found = samples(text, metric.name);
        let kind = format!("# TYPE {} {}\n", metric.name, metric.kind.name());
        let has_all = |labels: &str| {
            metric
                .labels
                .iter()
                .all(|(name, _)| labels.contains(&format!("{name}=\"")) && !labels.contains(&format!("{name}=\"\"")))
        };
        text.contains(&kind)
            && !found.is_empty()
            && found.iter().all(|(labels, value)| !value.is_nan() && has_all(labels))
    };
    METRICS.iter().filter(|metric| !is_complete(metric)).map(|metric| metric.name).collect()
}

#[test]
fn every_metric_has_a_value() {
    let Some(node) = Rqlited::start(&[], &["-node-id=rqdb-0"]) else { return };
    let manifests = render(&json!({ "metrics": { "exporter": { "enabled": true } } }));
    let config = object(&manifests, "ConfigMap", "rqdb-metrics")["data"]["config.yml"].as_str().unwrap().to_owned();
    fs::write(node.folder().join("config.yml"), config).unwrap();
    let Some(exporter) = Exporter::start(&node.folder().join("config.yml")) else { return };
    node.wait_ready(&Client::PLAIN);
    assert_eq!(missing_metrics(&exporter, "http", &node), [""; 0]);
    let status = exporter.probe(Source::Status, "http", node.address);
    assert_eq!(samples(&status, "rqlite_raft_state"), [(r#"{state="Leader"}"#, 1.0)]);
    assert_eq!(samples(&status, "rqlite_raft_member"), [(r#"{id="rqdb-0",suffrage="voter"}"#, 1.0)]);
    let ready = |text: &str| samples(text, "rqlite_ready").first().map(|(_, value)| *value);
    assert_eq!(ready(&status), Some(1.0));
}

#[test]
fn every_metric_has_a_value_with_users_and_tls() {
    let credentials = Credentials::make("default").unwrap();
    let options = [
        "-auth=@/users.json",
        "-http-cert=@/tls.crt",
        "-http-key=@/tls.key",
        "-http-ca-cert=@/ca.crt",
        "-http-verify-client",
    ];
    let Some(node) = Rqlited::start(&secrets(&credentials), &options) else { return };
    let mut values = secured_values();
    values["metrics"] = json!({ "exporter": { "enabled": true, "allowAnyScraper": true } });
    let manifests = render(&values);
    let config = object(&manifests, "ConfigMap", "rqdb-metrics")["data"]["config.yml"].as_str().unwrap().to_owned();
    let folder = node.folder().to_str().unwrap();
    // Pods mount these files in several folders; here they are in one.
    let config = config
        .replace("/etc/rqlite-auth/", &format!("{folder}/"))
        .replace("/etc/rqlite-tls/client/", &format!("{folder}/"));
    fs::write(node.folder().join("config.yml"), &config).unwrap();
    let Some(exporter) = Exporter::start(&node.folder().join("config.yml")) else { return };
    node.wait_ready(credentials.client());
    assert_eq!(missing_metrics(&exporter, "https", &node), [""; 0]);

    // With another password, or without a certificate, the exporter is refused: so the test above needed both.
    let is_certificate = |line: &&str| line.contains("cert_file") || line.contains("key_file");
    let without_certificate = config.lines().filter(|line| !is_certificate(line)).collect::<Vec<_>>().join("\n");
    let others =
        [("password", config.replace("probe-password", "member-password")), ("certificate", without_certificate)];
    for (what, other) in others {
        assert_ne!(config, other);
        fs::write(node.folder().join("other.yml"), other).unwrap();
        let other = Exporter::start(&node.folder().join("other.yml")).unwrap();
        let path = format!("/probe?module=status&target=https://{}/status", node.address);
        let answer = Client::PLAIN.send(other.address, &Request::get(&path, TIMEOUT));
        assert!(answer.is_err() || answer.unwrap().status != 200, "without the right {what}");
    }
}

/// Starts an HTTP server that accepts every request. Returns its address, and a channel with the bodies.
fn start_receiver() -> (SocketAddr, Receiver<Value>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let (sender, bodies) = channel();
    thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            let mut reader = BufReader::new(stream);
            loop {
                let mut length = 0;
                let mut line = String::new();
                while reader.read_line(&mut line).is_ok_and(|read| read > 2) {
                    if let Some((_, value)) =
                        line.split_once(':').filter(|(name, _)| name.eq_ignore_ascii_case("content-length"))
                    {
                        length = value.trim().parse().unwrap();
                    }
                    line.clear();
                }
                let mut body = vec![0; length];
                if length == 0 || reader.read_exact(&mut body).is_err() {
                    break;
                }
                let _ = reader.get_mut().write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
                if sender.send(serde_json::from_slice(&body).unwrap()).is_err() {
                    return;
                }
            }
        }
    });
    (address, bodies)
}

#[test]
fn changes_are_sent_as_configured() {
    let (address, bodies) = start_receiver();
    let manifests = render(&json!({ "cdc": {
        "endpoint": format!("http://{address}/changes"), "serviceId": "shop", "rowIdsOnly": true,
        "tableFilter": "^orders$", "maxBatchSize": 1, "maxBatchDelay": "50ms", "highWatermarkInterval": "500ms",
        "transmitTimeout": "2s", "transmitMaxRetries": 3, "retryPolicy": "exponential", "minBackoff": "100ms", "maxBackoff": "1s",
    } }));
    let config = object(&manifests, "ConfigMap", "rqdb-cdc")["data"]["cdc.json"].as_str().unwrap().to_owned();
    let file = json!({ "stringData": { "cdc.json": config } });
    let Some(node) = Rqlited::start(&[file], &["-cdc-config=@/cdc.json"]) else { return };
    node.wait_ready(&Client::PLAIN);
    let write = |statements: &str| {
        assert_eq!(node.status(&Client::PLAIN, &Request::post("/db/execute", statements, TIMEOUT)), Some(200));
    };
    write(
        r#"["CREATE TABLE others (id INTEGER PRIMARY KEY)", "CREATE TABLE orders (id INTEGER PRIMARY KEY, what TEXT)"]"#,
    );
    write(r#"["INSERT INTO others VALUES (1)"]"#);
    write(r#"["INSERT INTO orders VALUES (7, 'secret')"]"#);
    let next = || bodies.recv_timeout(PATIENCE).expect("a change is sent");
    let body = next();
    let text = body.to_string();
    assert_eq!(body["service_id"], "shop", "{text}");
    assert_eq!(body.pointer("/payload/0/events/0/table"), Some(&json!("orders")), "{text}");
    assert_eq!(body.pointer("/payload/0/events/0/new_row_id"), Some(&json!(7)), "{text}");
    assert!(!text.contains("secret") && !text.contains("others"), "{text}");
    // Changes are sent in order, so nothing was sent between these two.
    write(r#"["INSERT INTO others VALUES (2)", "INSERT INTO orders VALUES (8, 'secret')"]"#);
    assert_eq!(next().pointer("/payload/0/events/0/new_row_id"), Some(&json!(8)));
}

/// Returns values with which all alerts are rendered.
fn values_with_all_alerts() -> Value {
    json!({
        "metrics": { "exporter": { "enabled": true }, "alerts": { "enabled": true } },
        "cdc": { "endpoint": "http://example.com/" },
        "tls": { "node": { "issuer": { "name": "ca" } } },
        "extraArgs": ["-auto-backup=/etc/backup.json"],
        "backup": { "scheduled": { "schedule": "@daily", "volume": { "size": "100Gi" } } },
    })
}

/// Runs `promtool`. Returns whether it succeeded, and its output.
fn promtool(folder: &Path, arguments: &[&str]) -> Option<(bool, String)> {
    let program = or_skip(programs::find("PROMTOOL", "promtool"))?;
    let output = Command::new(program).current_dir(folder).args(arguments).output().unwrap();
    let text = [output.stdout, output.stderr].concat();
    Some((output.status.success(), String::from_utf8_lossy(&text).into_owned()))
}

/// Writes the rendered rules to `rules.yaml` and returns them.
fn write_rules(folder: &Path) -> Value {
    let rule = object(&render(&values_with_all_alerts()), "PrometheusRule", "rqdb");
    fs::write(folder.join("rules.yaml"), rule["spec"].to_string()).unwrap();
    rule["spec"]["groups"][0]["rules"].clone()
}

#[test]
fn prometheus_accepts_the_rules() {
    let folder = TempDir::new().unwrap();
    write_rules(folder.path());
    let Some((passed, text)) = promtool(folder.path(), &["check", "rules", "--lint=all", "--lint-fatal", "rules.yaml"])
    else {
        return;
    };
    assert!(passed && text.contains(&format!("{} rules found", ALERTS.len())), "{text}");
}

#[test]
fn each_alert_fires_when_it_should_and_only_then() {
    let folder = TempDir::new().unwrap();
    let rules = write_rules(folder.path());
    let tests = include_str!("observe/alerts.yaml");
    // `alerts.yaml` has a case in which each alert fires, and one in which it does not.
    let cases: Value = serde_yaml::from_str(tests).unwrap();
    let all = cases["tests"].as_array().unwrap().iter().flat_map(|test| test["alert_rule_test"].as_array().unwrap());
    let mut seen = BTreeSet::new();
    for test in all {
        let fires = test["exp_alerts"].as_array().is_some_and(|alerts| !alerts.is_empty());
        seen.insert((test["alertname"].as_str().unwrap(), fires));
    }
    for rule in rules.as_array().unwrap() {
        let name = rule["alert"].as_str().unwrap();
        assert!(
            seen.contains(&(name, true)) && seen.contains(&(name, false)),
            "{name} needs a case in which it fires, and one in which it does not"
        );
    }
    // Some cases last for days. Evaluating the rules that they don't ask for would take most of the time.
    for case in cases["tests"].as_array().unwrap() {
        let is_asked = |rule: &&Value| {
            case["alert_rule_test"].as_array().unwrap().iter().any(|test| test["alertname"] == rule["alert"])
        };
        let asked: Vec<_> = rules.as_array().unwrap().iter().filter(is_asked).collect();
        let mut single = cases.clone();
        single["tests"] = json!([case]);
        let groups = json!({ "groups": [{ "name": "asked", "rules": asked }] });
        fs::write(folder.path().join("rules.yaml"), groups.to_string()).unwrap();
        fs::write(folder.path().join("tests.yaml"), single.to_string()).unwrap();
        let Some((passed, text)) = promtool(folder.path(), &["test", "rules", "tests.yaml"]) else { return };
        assert!(passed, "{text}");
    }
}
