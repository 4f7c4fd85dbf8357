//! A release with its old and new values, and the rows that it has acknowledged.

use std::fs;
use std::process::Output;

use libtest_mimic::Failed;
use rqchart::Manifest;
use rqchart::internal::{objects, plan};
use rqchart_core::internal::plan::{Set, quoted};
use rqchart_tests::programs;
use rqchart_tests::workload::checks::{self, SETTLING, eventually};
use rqchart_tests::workload::client::Client;
use rqchart_tests::workload::namespace::Namespace;
use rqchart_tests::writer::Writer;
use serde_json::Value;

pub(crate) struct Release {
    pub(crate) namespace: Namespace,
    writer: Writer,
}

impl Release {
    /// Creates the namespace, and writes `old.yaml` and `new.yaml`.
    pub(crate) fn new(name: String, old: &str, new: &str) -> Result<Self, Failed> {
        let namespace = Namespace::create(name)?;
        namespace.write_values("old.yaml", serde_yaml::from_str(old)?)?;
        namespace.write_values("new.yaml", serde_yaml::from_str(new)?)?;
        Ok(Self { namespace, writer: Writer::default() })
    }

    pub(crate) fn write(&self, file: &str, text: &str) -> Result<(), Failed> {
        Ok(fs::write(self.namespace.path(file), text)?)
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
        let client = self.client("old.yaml")?;
        eventually(SETTLING, || client.create_table(&self.writer))?;
        self.write_rows("old.yaml")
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
        self.write_rows(values)
    }

    /// Checks that the cluster has as many members as the values have pods.
    pub(crate) fn check_members(&self, values: &str) -> Result<(), Failed> {
        let Set { name, replicas, .. } = self.voters(values)?;
        let script = ". /etc/rqlite/env.sh; configuration $(leader)";
        let members = self.shell(&format!("kubectl exec -n $NAMESPACE {name}-0 -- sh -c '{script}' /etc/rqlite/x"))?;
        let count = u32::try_from(members.matches("ID:").count()).ok();
        if count == replicas { Ok(()) } else { Err(format!("the members are {members}").into()) }
    }

    /// Writes more rows, and checks that all nodes have them and the earlier ones.
    pub(crate) fn write_rows(&self, values: &str) -> Result<(), Failed> {
        Ok(checks::database_is_whole(&self.client(values)?, &self.writer)?)
    }

    pub(crate) fn check_rows(&self, values: &str) -> Result<(), Failed> {
        Ok(checks::rows_are_kept(&self.client(values)?, &self.writer)?)
    }

    fn client(&self, file: &str) -> Result<Client<'_>, Failed> {
        let values = serde_json::from_slice(&fs::read(self.namespace.path(file))?)?;
        Ok(Client::new(&self.namespace, &values, &self.manifests(file)?)?)
    }

    fn manifests(&self, values: &str) -> Result<Vec<Manifest>, Failed> {
        let text = self.shell(&format!("rqchart template rqdb -n $NAMESPACE -f {values}"))?;
        Ok(objects::parse_text(values, &text).map_err(|findings| findings[0].message.clone())?)
    }

    fn voters(&self, values: &str) -> Result<Set, Failed> {
        let sets = plan::state(&self.manifests(values)?).sets;
        Ok(sets.into_iter().find(|set| set.voting() > 0).ok_or("there are no voters")?)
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
        Ok(self.namespace.command("timeout").args(["900", "sh", "-c", &line]).output()?)
    }
}
