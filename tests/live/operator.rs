//! The operator of `examples/`, which watches only the test's namespace.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Child;
use std::time::Duration;

use rqchart_tests::drill::Outcome;
use rqchart_tests::programs;
use rqchart_tests::workload::checks::{database_is_whole, nodes, require};
use rqchart_tests::workload::client::write_during;
use rqchart_tests::writer::Writer;
use serde_json::{Value, json};

use crate::apply::{PODS, check_same};
use crate::release::Release;

const MANIFESTS: &str = include_str!("../../examples/operator.yaml");
const CRD: &str = "crd/rqliteclusters.rqchart.github.io";

pub fn program() -> Result<PathBuf, String> {
    programs::find("RQCHART_OPERATOR", "rqchart-operator")
}

/// The running operator.
struct Operator<'a> {
    release: &'a Release,
    process: Child,
    /// Whether this test has created the CRD. Deleting another one would delete somebody's resources.
    owns_crd: bool,
}

impl<'a> Operator<'a> {
    fn start(release: &'a Release) -> Outcome<Self> {
        fs::write(release.path("crd.yaml"), MANIFESTS.split_once("\n---\n").unwrap().0)?;
        let owns_crd = release.run("kubectl create -f crd.yaml").0 == 0;
        release.wait_for("kubectl get rqliteclusters", 0, &[])?;
        let mut command = release.command(program().unwrap().to_str().unwrap());
        let process = command.arg(&release.namespace.name).stderr(File::create(release.path("log"))?).spawn()?;
        Ok(Self { release, process, owns_crd })
    }

    /// Sets the `spec` of a resource, and waits for a status of its new generation that has these texts.
    fn set(&self, name: &str, spec: &Value, texts: &[&str]) -> Outcome {
        let resource = json!({ "apiVersion": "rqchart.github.io/v1", "kind": "RqliteCluster", "metadata": { "name": name }, "spec": spec });
        self.release.namespace.send("apply", &[resource])?;
        let get = format!("kubectl get rqlitecluster {name} -o jsonpath=");
        let is_current = format!("test $({get}{{.metadata.generation}}) = $({get}{{.status.observedGeneration}})");
        self.release.wait_for(&format!("{is_current}; {get}{{.status.conditions}}"), 0, texts)
    }
}

impl Drop for Operator<'_> {
    fn drop(&mut self) {
        _ = self.process.kill();
        _ = self.process.wait();
        if self.owns_crd {
            self.release.run(&format!("kubectl delete {CRD}"));
        }
    }
}

pub fn five_to_one(release: &Release) -> Outcome {
    let operator = Operator::start(release)?;
    change_resources(release, &operator).map_err(|failure| failure.context(&release.run("cat log").1))
}

fn change_resources(release: &Release, operator: &Operator<'_>) -> Outcome {
    let healthy = &[r#""reason":"Healthy""#, r#""status":"True""#];
    let mut spec: Value = serde_json::from_slice(&fs::read(release.path("values.yaml"))?).unwrap();
    let with = |spec: &Value, key: &str, value: Value| {
        let mut spec = spec.clone();
        spec[key] = value;
        spec
    };

    // A resource without a spec doesn't stop the others. The release that kubectl has applied is taken over as it is.
    let pods = release.ok(PODS)?;
    operator.set("empty", &Value::Null, &["InvalidValues", "spec is missing"])?;
    operator.set("rqdb", &spec, healthy)?;
    operator.set("rqdb", &with(&spec, "replicas", json!(0)), &["InvalidValues", "out-of-range", "False"])?;
    operator.set("rqdb", &with(&spec, "storage", json!({ "ephemeral": true })), &["Blocked", "data can be lost"])?;
    operator.set("rqdb", &with(&spec, "storage", json!({ "size": "500Mi" })), &["Blocked", "needs a person"])?;
    check_same(release, PODS, &pods)?;

    let (mut client, writer) = (release.client()?, Writer::default());
    (client.table, client.timeout) = ("written".to_owned(), Duration::from_secs(5));
    client.create_table(&writer)?;
    spec["replicas"] = json!(1);
    write_during(&writer, &[&client], || operator.set("rqdb", &spec, healthy))?;
    require(writer.acknowledged().len() > 1, || "no row was written during the change".to_owned())?;

    release.ok("kubectl delete rqlitecluster rqdb --cascade=foreground")?;
    let count = nodes(&release.namespace)?.len();
    require(count == 1, || format!("it has {count} pods"))?;
    database_is_whole(&client, &writer)?;
    release.expect_rows(&[1000])
}
