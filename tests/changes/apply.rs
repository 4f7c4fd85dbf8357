//! Makes one change with `rqchart apply`, and judges the result.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Write as _};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::client::{Client, write_during};
use rqchart_tests::workload::program::WAIT;
use rqchart_tests::writer::Writer;
use serde_json::Value;

use crate::attempt::{Attempt, judge, loads_backup};
use crate::generator::RELEASE;
use crate::report::Ending;

const RISKS: &str = "data-lost,becomes-ephemeral,rows-diverge,data-left-behind,addresses-change,cluster-removed,no-password,locked-out,users-removed,\
     client-tls-removed,node-tls-removed,network-policy-removed,scheduled-backups-removed,automatic-backups-removed,\
     backup-encryption-removed,open-to-outside,application-removed,random-values";
/// The times from the start of a step to the kill, in milliseconds. A step that ends sooner is killed at its end.
const DELAYS: [u64; 5] = [150, 2500, 40, 700, 8000];

impl Attempt<'_> {
    /// `clients` are those for the new and the old state.
    pub fn run_apply(
        &self,
        plan: &Value,
        clients: [&Client<'_>; 2],
        writer: &Writer,
        kills: bool,
    ) -> Outcome<(Ending, String)> {
        let before = self.namespace.versions()?;
        let (mut killed_in, mut writing) = (Vec::new(), &clients[..]);
        let is_move = plan["consequences"].to_string().contains("\"data-left-behind\"");
        if is_move && loads_backup(plan) {
            // The clients would go on with the old cluster, so this must be refused while they write.
            if write_during(writer, writing, || self.apply_once(None))? == Some(0) {
                return Ok((Ending::FalseSuccess, "the data was moved although clients were writing".to_owned()));
            }
            writing = &[];
        }
        let mut run = || loop {
            match self.apply_once(kills.then_some(&mut killed_in))? {
                Some(code) => return Outcome::Ok(code),
                // It would end by itself, but the tests would take much longer.
                None => {
                    _ = self.namespace.kubectl(&[
                        "delete",
                        "lease",
                        &format!("rqchart.{RELEASE}"),
                        "--ignore-not-found",
                    ])?;
                }
            }
        };
        let mut code = write_during(writer, writing, &mut run)?;
        // Pods with ephemeral storage can't restart to end a connection.
        if code == 2
            && self.old.values["storage"]["ephemeral"] == true
            && fs::read_to_string(self.folder.join("output.log"))?.contains("clients are writing")
        {
            code = run()?;
        }
        if code == 0 && is_move {
            code = run()?; // deletes the old cluster
        }
        let log = fs::read_to_string(self.folder.join("output.log"))?;
        let error = log.lines().rfind(|line| line.starts_with("error")).unwrap_or_default();
        let (ending, reason) = match code {
            0 => {
                let arrived = self.has_arrived(self.new, clients[0], writer).and_then(|()| self.check_no_difference());
                judge(arrived, Ending::Finished, Ending::FalseSuccess)
            }
            2 if log.contains("is back in its last working state") => {
                judge(self.has_arrived(self.old, clients[1], writer), Ending::Reverted, Ending::FalseSuccess)
            }
            1 | 2 => (self.after_stop(&clients, writer, &before)?, String::new()),
            _ => (Ending::Crashed, String::new()),
        };
        let kills = if kills { format!("{} kills ", killed_in.len()) } else { String::new() };
        Ok((ending, format!("{kills}{reason} {}", if code == 0 { "" } else { error })))
    }

    /// Returns the exit code. With a list, it is killed in the first step that isn't there yet, and the result is `None`.
    fn apply_once(&self, mut killed_in: Option<&mut Vec<String>>) -> Outcome<Option<i32>> {
        let (values, namespace) = (self.new.source.to_string_lossy(), &self.namespace.name);
        let arguments =
            ["apply", RELEASE, "-n", namespace, "-f", &values, "--yes", "--allow", RISKS, "--timeout", WAIT];
        let mut child = self.program.start(self.folder, &arguments, "output")?;
        let mut log = File::options().create(true).append(true).open(self.folder.join("output.log"))?;
        let (sender, steps) = mpsc::channel();
        let lines = BufReader::new(child.stderr.take().unwrap()).lines().map_while(Result::ok);
        let reader = thread::spawn(move || {
            for line in lines {
                writeln!(log, "{line}").unwrap();
                _ = line
                    .strip_prefix("Step ")
                    .and_then(|it| it.split_once(": "))
                    .map(|(_, text)| sender.send(text.to_owned()));
            }
        });
        for step in &steps {
            if let Some(killed_in) = killed_in.as_mut().filter(|killed_in| !killed_in.contains(&step)) {
                _ = steps.recv_timeout(Duration::from_millis(DELAYS[(killed_in.len() + step.len()) % DELAYS.len()]));
                killed_in.push(step);
                child.kill()?;
                break;
            }
        }
        reader.join().unwrap();
        Ok(child.wait()?.code())
    }

    fn check_no_difference(&self) -> Outcome {
        self.plan("json", "after.json")?;
        let plan: Value = serde_json::from_slice(&fs::read(self.folder.join("after.json"))?)?;
        // Claims stay.
        let mut objects = plan["objects"].as_array().into_iter().flatten();
        let different = objects.find(|it| it["change"] != "removed" || it["kind"] != "PersistentVolumeClaim");
        different.map_or(Ok(()), |object| Err(Failure::new(format!("plan sees a difference: {object}"))))
    }
}
