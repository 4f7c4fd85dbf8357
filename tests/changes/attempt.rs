//! Plans one change, makes it as the plan says, and judges the result.

use std::fs;
use std::path::Path;

use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::{self, ROLLOUT, SETTLING, eventually};
use rqchart_tests::workload::client::{Client, write_during};
use rqchart_tests::workload::namespace::{Namespace, text};
use rqchart_tests::workload::program::Program;
use rqchart_tests::writer::Writer;
use serde_json::Value;

use crate::generator::RELEASE;
use crate::rendered::Rendered;
use crate::report::Ending;

/// How changes are made.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Way {
    /// With `kubectl apply` if the plan says that this is safe, and otherwise with its script.
    Plan,
    /// Always with `kubectl apply`. That shows that the checks can fail.
    Unchanged,
    /// With `rqchart apply`.
    Apply,
    /// The same, killed once in each step.
    Kill,
}

impl Way {
    pub fn is_apply(self) -> bool {
        matches!(self, Self::Apply | Self::Kill)
    }
}

pub struct Attempt<'a> {
    pub program: &'a Program,
    pub namespace: &'a Namespace,
    /// An empty folder for the plan, the script and its backups.
    pub folder: &'a Path,
    pub old: &'a Rendered,
    pub new: &'a Rendered,
}

impl Attempt<'_> {
    /// Returns the plan, or null if there is none, and how the change ended. An error is one of this test, not of the plan.
    pub fn run(&self, writer: &Writer, way: Way) -> Outcome<(Value, Ending, String)> {
        match self.plan("json", "plan.json")? {
            0 => {}
            1 => return Ok((Value::Null, Ending::Invalid, self.last_line("plan.json.log"))),
            _ => return Ok((Value::Null, Ending::Crashed, self.last_line("plan.json.log"))),
        }
        let plan: Value = serde_json::from_slice(&fs::read(self.folder.join("plan.json"))?)?;
        let (old, new) = (self.old.client(self.namespace)?, self.new.client(self.namespace)?);
        let (ending, reason) = if way.is_apply() {
            self.run_apply(&plan, [&new, &old], writer, way == Way::Kill)?
        } else if way == Way::Unchanged || plan["verdict"] == "safe" {
            // Nobody tells clients about a safe change.
            judge(self.apply(&old, writer), Ending::Applied, Ending::FalseSafe)
        } else {
            self.run_script(&plan, [&new, &old], writer)?
        };
        Ok((plan, ending, reason))
    }

    pub fn plan(&self, format: &str, file: &str) -> Outcome<i32> {
        let (source, namespace) = (self.new.source.to_string_lossy(), &self.namespace.name);
        let plan = ["rqchart", "plan", "--from-cluster", &source, "-r", RELEASE, "-n", namespace];
        self.program.run(self.folder, &[&plan[..], &["--fail-on", "never", "-o", format]].concat(), file)
    }

    /// Applies the new manifests and deletes the objects that they no longer have, as Helm would. Claims stay.
    fn apply(&self, client: &Client<'_>, writer: &Writer) -> Outcome {
        write_during(writer, &[client], || {
            self.namespace.apply(&self.new.file)?;
            for old in self.old.manifests.iter().filter(|old| old.kind != "PersistentVolumeClaim") {
                if !self.new.manifests.iter().any(|new| (&new.kind, &new.name) == (&old.kind, &old.name)) {
                    self.namespace.kubectl(&["delete", &old.kind, &old.name, "--ignore-not-found", "--wait=false"])?;
                }
            }
            eventually(ROLLOUT, || checks::pods_are_ready(self.namespace))
        })?;
        checks::database_is_whole(client, writer)
    }

    /// `clients` are those for the new and the old state.
    fn run_script(&self, plan: &Value, clients: [&Client<'_>; 2], writer: &Writer) -> Outcome<(Ending, String)> {
        if self.plan("script", "steps.sh")? != 0 {
            return Ok((Ending::Crashed, self.last_line("steps.sh.log")));
        }
        let writing = if loads_backup(plan) { &[] } else { &clients[..] };
        let before = self.namespace.versions()?;
        let code =
            write_during(writer, writing, || self.program.run(self.folder, &["sh", "steps.sh", "--yes"], "output"))?;
        let reason = format!("exit code {code}: {}", self.last_line("output.log"));
        Ok(match code {
            0 => judge(self.has_arrived(self.new, clients[0], writer), Ending::Finished, Ending::FalseSuccess),
            1 | 3 => (self.after_stop(&clients, writer, &before)?, reason),
            _ => (Ending::Crashed, reason),
        })
    }

    /// Looks for the rows after a change that hasn't finished. `before` are the versions of the objects before it.
    pub fn after_stop(&self, clients: &[&Client<'_>], writer: &Writer, before: &str) -> Outcome<Ending> {
        let is_untouched = self.namespace.versions()? == before;
        Ok(match eventually(SETTLING / 3, || checks::rows_are_on_a_node(clients, writer)) {
            Ok(()) if is_untouched => Ending::Refused,
            Ok(()) => Ending::Stopped,
            Err(_) if checks::rows_are_in_a_backup(self.folder, &clients[0].table, writer) => Ending::StoppedDown,
            Err(_) if self.go_back(clients, writer).is_ok() => Ending::StoppedDown,
            Err(_) => Ending::LostRows,
        })
    }

    pub fn has_arrived(&self, state: &Rendered, client: &Client<'_>, writer: &Writer) -> Outcome {
        // `rqchart apply` leaves out the Job that binds a claim.
        let compared = self.program.run(
            self.folder,
            &["kubectl", "diff", "-l", "!rqchart/binds-claim", "-f", &state.file.to_string_lossy()],
            "diff",
        );
        if compared? != 0 {
            return Err(Failure::new("the objects in the cluster aren't the new ones"));
        }
        eventually(SETTLING, || checks::pods_are_ready(self.namespace))?;
        checks::database_is_whole(client, writer)
    }

    /// Starts the old manifests on the disks that are left, and looks for the rows there.
    fn go_back(&self, clients: &[&Client<'_>], writer: &Writer) -> Outcome {
        self.namespace.kubectl(&["delete", "statefulsets", "--all", "--cascade=orphan"])?;
        self.namespace.kubectl(&["delete", "pods", "--all"])?;
        self.namespace.apply(&self.old.file)?;
        eventually(ROLLOUT, || checks::rows_are_on_a_node(clients, writer))
    }

    fn last_line(&self, file: &str) -> String {
        let text = fs::read_to_string(self.folder.join(file)).unwrap_or_default();
        text.trim().lines().last().unwrap_or_default().to_owned()
    }
}

pub fn loads_backup(plan: &Value) -> bool {
    let steps = plan["steps"].as_array().into_iter().flatten();
    steps.flat_map(|step| step["actions"].as_array().into_iter().flatten()).any(|it| text(it, "/action") == "load")
}

pub fn judge(checked: Outcome, passed: Ending, failed: Ending) -> (Ending, String) {
    checked.map_or_else(|failure| (failed, failure.to_string()), |()| (passed, String::new()))
}
