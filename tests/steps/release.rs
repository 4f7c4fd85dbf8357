//! A release in a namespace of its own, and a folder with its old and new values.

use std::fs;
use std::process::Output;

use libtest_mimic::Failed;
use rqchart::{objects, plan};
use rqchart_core::plan::{Set, quoted};
use rqchart_tests::programs;
use serde_json::{Value, json};
use tempfile::TempDir;

/// Makes two Secrets, each with a CA and a certificate for all pods.
const CERTIFICATES: &str = r#"
for ca in ca-one ca-two; do
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=$ca -keyout ca.key -out ca.crt
  openssl req -newkey rsa:2048 -nodes -subj /CN=rqdb -keyout tls.key -out tls.csr
  echo "subjectAltName=DNS:*.rqdb-headless.$NAMESPACE.svc.cluster.local" >names
  openssl x509 -req -days 2 -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile names -out tls.crt
  kubectl create secret generic -n $NAMESPACE $ca --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
done 2>&1
"#;

pub(crate) struct Release {
    pub(crate) namespace: String,
    folder: TempDir,
}

impl Release {
    /// Writes `old.yaml` and `new.yaml`, and creates the namespace.
    pub(crate) fn new(namespace: String, old: &str, new: &str) -> Result<Self, Failed> {
        let release = Self { namespace, folder: tempfile::tempdir()? };
        for (file, text) in [("old.yaml", old), ("new.yaml", new)] {
            let mut values: Value = serde_yaml::from_str(text)?;
            values["resources"]["requests"]["cpu"] = json!("10m"); // many releases share one node
            release.write(file, &values.to_string())?;
        }
        release.shell(&format!("kubectl create namespace $NAMESPACE\n{CERTIFICATES}"))?;
        Ok(release)
    }

    pub(crate) fn write(&self, file: &str, text: &str) -> Result<(), Failed> {
        Ok(fs::write(self.folder.path().join(file), text)?)
    }

    /// Installs the old values, and writes rows.
    pub(crate) fn install(&self, with_helm: bool) -> Result<(), Failed> {
        if with_helm {
            self.shell(
                "rqchart export helm rqdb -n $NAMESPACE -f old.yaml -d old && helm install rqdb old -n $NAMESPACE",
            )?;
        } else {
            self.apply("old.yaml")?;
        }
        self.shell(
            "for set in $(kubectl get -n $NAMESPACE sts -o name); do kubectl rollout status -n $NAMESPACE $set; done",
        )?;
        self.sql("old.yaml", "CREATE TABLE t (id INTEGER PRIMARY KEY, parent REFERENCES t)")?;
        // Foreign keys would refuse the last row.
        self.sql("old.yaml", "INSERT INTO t VALUES (1, NULL), (2, 1), (3, 9)")?;
        self.check_rows("old.yaml")
    }

    /// Starts an update that stops at its first pod.
    pub(crate) fn stop_update(&self) -> Result<(), Failed> {
        self.shell("kubectl set image -n $NAMESPACE sts/rqdb rqlite=localhost/none")?;
        self.shell("kubectl wait -n $NAMESPACE sts/rqdb --for=jsonpath='{.status.updatedReplicas}'=1 --timeout=2m")
            .map(drop)
    }

    pub(crate) fn apply(&self, values: &str) -> Result<(), Failed> {
        self.shell(&format!("rqchart template rqdb -n $NAMESPACE -f {values} | kubectl apply -f -")).map(drop)
    }

    /// Returns the plan from the cluster to the new values.
    pub(crate) fn plan(&self) -> Result<Value, Failed> {
        Ok(serde_json::from_str(&self.plan_as("--from-cluster new.yaml", "json")?)?)
    }

    pub(crate) fn plan_as(&self, sides: &str, format: &str) -> Result<String, Failed> {
        self.shell(&format!("rqchart plan {sides} -r rqdb -n $NAMESPACE --fail-on never -o {format}"))
    }

    /// Checks that the pods of these values are up to date, Ready and the only members, and that they have the rows and accept more.
    pub(crate) fn check(&self, values: &str, limit: &str) -> Result<(), Failed> {
        let Set { name, replicas, .. } = self.voters(values)?;
        let pods = replicas.unwrap_or_default();
        // Until the controller has seen the change, the status is about the old pods.
        let generation =
            self.shell(&format!("kubectl get -n $NAMESPACE sts/{name} -o jsonpath={{.metadata.generation}}"))?;
        let status = [("observedGeneration", generation.parse()?), ("updatedReplicas", pods), ("readyReplicas", pods)];
        for (field, value) in status {
            let condition = format!("--for=jsonpath='{{.status.{field}}}'={value}");
            self.shell(&format!("kubectl wait -n $NAMESPACE sts/{name} --timeout={limit} {condition}"))?;
        }
        self.shell("sleep 5")?; // a leader without a majority notices that after a moment
        let written = self.sql(values, "INSERT INTO t VALUES (NULL, NULL)")?;
        if !written.contains("1 row affected") {
            return Err(format!("rows can't be written: {written}").into());
        }
        self.check_rows(values)
    }

    /// Checks that the cluster has as many members as the values have pods.
    pub(crate) fn check_members(&self, values: &str) -> Result<(), Failed> {
        let Set { name, replicas, .. } = self.voters(values)?;
        let script = ". /etc/rqlite/env.sh; configuration $(leader)";
        let members = self.shell(&format!("kubectl exec -n $NAMESPACE {name}-0 -- sh -c '{script}' /etc/rqlite/x"))?;
        let count = u32::try_from(members.matches("ID:").count()).ok();
        if count == replicas { Ok(()) } else { Err(format!("the members are {members}").into()) }
    }

    pub(crate) fn check_rows(&self, values: &str) -> Result<(), Failed> {
        let rows = self.sql(values, "SELECT group_concat(id) FROM t")?;
        if rows.contains("1,2,3") { Ok(()) } else { Err(format!("rows are lost: {rows}").into()) }
    }

    fn voters(&self, values: &str) -> Result<Set, Failed> {
        let text = self.shell(&format!("rqchart template rqdb -n $NAMESPACE -f {values}"))?;
        let objects = objects::parse_text(values, &text).map_err(|findings| findings[0].message.clone())?;
        Ok(plan::state(&objects).sets.into_iter().find(|set| set.voting() > 0).ok_or("there are no voters")?)
    }

    /// Runs a statement in the first pod.
    pub(crate) fn sql(&self, values: &str, statement: &str) -> Result<String, Failed> {
        let line = quoted(&format!("echo '{statement}' | rqlite -u ada:secret"));
        self.shell(&format!("kubectl exec -n $NAMESPACE {}-0 -c rqlite -- sh -c {line}", self.voters(values)?.name))
    }

    /// Runs a command line that must succeed, and returns its output.
    pub(crate) fn shell(&self, line: &str) -> Result<String, Failed> {
        let output = self.run(line)?;
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        if output.status.success() {
            return Ok(text);
        }
        Err(format!("{line}\n{text}{}", String::from_utf8_lossy(&output.stderr)).into())
    }

    pub(crate) fn run(&self, line: &str) -> Result<Output, Failed> {
        let helm = programs::find("HELM", "helm").unwrap_or_default();
        let line = format!("PATH=$PATH:{}\n{line}", quoted(&helm.with_file_name("").display().to_string()));
        let mut command = programs::command("timeout", self.folder.path());
        Ok(command
            .args(["900", "sh", "-c", &line])
            .env("NAMESPACE", &self.namespace)
            .env("RQLITE_LOGIN", "ada:secret")
            .output()?)
    }
}

impl Drop for Release {
    fn drop(&mut self) {
        let _ = self.run("kubectl delete namespace $NAMESPACE --wait=false"); // the test's own result matters more
    }
}
