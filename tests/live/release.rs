//! The release `rqdb`, and shell commands whose kubeconfig has its namespace.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::{Status, unattended};
use rqchart_tests::drill::credentials::{AUTH_SECRET, CLIENT_SERVICE};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::checks::{common_rows, eventually, is_ready, require};
use rqchart_tests::workload::client::Client;
use rqchart_tests::workload::namespace::{Namespace, certificate};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

/// The limit for a state to appear.
const LIMIT: Duration = Duration::from_secs(240);
/// All passwords of the pods' users contain this.
const PART_OF_PASSWORDS: &str = "%41";

pub struct Release {
    pub namespace: Namespace,
    pub values: Value,
}

impl Release {
    /// Creates the namespace, the Secrets, `kubeconfig` and `values.yaml`.
    pub fn new(name: &str, values: &str, is_secured: bool) -> Outcome<Self> {
        let namespace = Namespace::empty(name.to_owned(), "restricted")?;
        let mut values: Value = serde_yaml::from_str(values).map_err(Failure::new)?;
        if is_secured {
            let side = json!({ "secretName": "tls", "mutual": true });
            (values["auth"], values["tls"]) =
                (json!({ "existingSecret": AUTH_SECRET }), json!({ "client": side, "node": side }));
            namespace.send("create", &namespace.credentials.secrets(&[certificate("tls")])?)?;
        }
        if values["auth"].is_null() {
            values["auth"] = json!({ "openTo": "namespace" });
        }
        namespace.write_values("values.yaml", values.clone())?;
        fs::write(namespace.path("kubeconfig"), namespace.kubectl(&["config", "view", "--raw", "--flatten"])?)?;
        let release = Self { namespace, values };
        release.ok("kubectl config set-context --current --namespace $NAMESPACE")?;
        Ok(release)
    }

    /// Replaces the certificate in the Secret.
    pub fn issue_certificate(&self, is_expired: bool) -> Outcome {
        self.namespace.send("replace", &[self.namespace.credentials.issue(&certificate("tls"), is_expired)?])
    }

    pub fn is_secured(&self) -> bool {
        self.values["tls"].is_object()
    }

    pub fn path(&self, file: &str) -> PathBuf {
        self.namespace.path(file)
    }

    pub fn apply(&self) -> Outcome {
        self.ok("rqchart template rqdb -n $NAMESPACE -f values.yaml | kubectl apply -f -").map(drop)
    }

    /// Installs it, and writes 1000 rows into the table `t`.
    pub fn install(&self) -> Outcome {
        self.apply()?;
        self.wait_until_healthy()?;
        self.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, content)")?;
        self.execute(
            "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000) INSERT INTO t SELECT i, i FROM n",
        )
    }

    pub fn wait_until_healthy(&self) -> Outcome {
        self.wait_for("rqchart status", 0, &["is healthy"])
    }

    /// Deletes the disks of some pods. A finalizer keeps each pod until all have stopped, or the first could be
    /// repaired while the last still votes.
    pub fn lose_disks(&self, ordinals: &[u32]) -> Outcome {
        let names = |prefix| ordinals.iter().map(|ordinal| format!(" {prefix}-{ordinal}")).collect::<Vec<_>>().concat();
        let (claims, pods) = (names("data-rqdb"), names("rqdb"));
        let finalizers =
            |list: &str| format!(r#"kubectl patch pod{pods} -p '{{"metadata": {{"finalizers": {list}}}}}'"#);
        self.ok(&finalizers(r#"["example.com/hold"]"#))?;
        self.ok(&format!("kubectl delete pvc{claims} --wait=false; kubectl delete pod{pods} --now --wait=false"))?;
        let is_stopped = "--for=jsonpath={.status.containerStatuses[0].state.terminated.reason}";
        let stopped = self.ok(&format!("kubectl wait pod{pods} '{is_stopped}' --timeout=2m"));
        self.ok(&finalizers("null")).and(stopped).map(drop)
    }

    /// Returns a patient client of the table `t`.
    pub fn client(&self) -> Outcome<Client<'_>> {
        let mut client = Client::plain(&self.namespace, CLIENT_SERVICE.to_owned()).with_access(&self.values)?;
        (client.table, client.timeout) = ("t".to_owned(), Duration::from_secs(60));
        Ok(client)
    }

    /// Returns the address of the Service, as soon as it leads to a pod that knows a leader.
    pub fn working_service(&self) -> Outcome<SocketAddr> {
        let client = self.client()?;
        let service = client.service()?;
        let ask = |_| client.send(service, "/db/query?level=strong", "SELECT 1").map(drop);
        eventually(LIMIT, || (0..5).try_for_each(ask))?;
        Ok(service)
    }

    /// Runs a statement once.
    pub fn execute(&self, statement: &str) -> Outcome {
        self.client()?.send(self.working_service()?, "/db/execute", statement).map(drop)
    }

    /// Checks that all Ready nodes have the same rows in `t`, and their number, without the program's help.
    pub fn expect_rows(&self, expected: &[u64]) -> Outcome {
        let client = self.client()?;
        let rows = eventually(LIMIT, || common_rows(&client, is_ready))?.len() as u64;
        require(expected.contains(&rows), || format!("t has {rows} rows, not {expected:?}"))
    }

    /// Copies a file into a pod. kubectl can cut an upload off without an error, so the sizes are compared.
    pub fn copy_into(&self, pod: &str, file: &str, path: &str) -> Outcome {
        let receive = format!("mkdir -p $(dirname {path}); cat >{path} && wc -c <{path}");
        self.ok(&format!("kubectl exec -i {pod} -- sh -c '{receive}' <'{file}' >size; wc -c <'{file}' | cmp - size"))
            .map(drop)
    }

    /// Runs shell commands that must succeed, and returns their output.
    pub fn ok(&self, lines: &str) -> Outcome<String> {
        self.expect(lines, 0, &[])
    }

    /// Runs shell commands, and checks their exit code and that their output has some texts, and no password.
    pub fn expect(&self, lines: &str, code: i32, texts: &[&str]) -> Outcome<String> {
        let (found, output) = self.run(lines);
        let missing = texts.iter().find(|text| !output.contains(*text));
        if found == code && missing.is_none() && !output.contains(PART_OF_PASSWORDS) {
            return Ok(output);
        }
        Err(Failure::new(format!("{lines}\nexit code {found}, expected {code}; missing: {missing:?}\n{output}")))
    }

    /// Runs `status` once.
    pub fn status(&self) -> Outcome<Status> {
        let (code, output) = self.run("rqchart status -o json");
        let status: Status = serde_json::from_str(&output).map_err(|_| Failure::new(&output))?;
        let is_right = code == i32::from(!status.is_healthy) && !output.contains(PART_OF_PASSWORDS);
        require(is_right, || format!("exit code {code}: {output}")).map(|()| status)
    }

    /// Waits until `status` reports a problem, and returns the advice for it.
    pub fn wait_for_advice(&self, id: &str, is_healthy: bool) -> Outcome<String> {
        eventually(LIMIT, || {
            let status = self.status()?;
            let problem = status.problems.iter().find(|it| it.id == id && status.is_healthy == is_healthy);
            problem.map(|it| it.next.clone()).ok_or_else(|| Failure::new(format!("no {id}: {status:#?}")))
        })
    }

    /// Runs a line that rqchart has advised. It must succeed.
    pub fn follow(&self, advice: &str) -> Outcome<String> {
        self.ok(&unattended(advice))
    }

    /// Runs shell commands that must succeed in a terminal, where somebody answers each question with yes.
    pub fn answer_yes(&self, lines: &str) -> Outcome<String> {
        fs::write(self.path("printed.sh"), lines)?;
        // script buffers all of its input, so `yes` would fill the memory.
        self.ok("while echo yes 2>/dev/null; do sleep 1; done | script -qec 'sh -e printed.sh' /dev/null")
    }

    pub fn wait_for(&self, lines: &str, code: i32, texts: &[&str]) -> Outcome {
        self.wait_for_output(lines, code, texts).map(drop)
    }

    /// For a state that comes and goes, such as the exit of a crash-looping container: the next output may not show it.
    pub fn wait_for_output(&self, lines: &str, code: i32, texts: &[&str]) -> Outcome<String> {
        eventually(LIMIT, || self.expect(lines, code, texts))
    }

    /// Returns the exit code and both outputs.
    pub fn run(&self, lines: &str) -> (i32, String) {
        let output =
            self.command("timeout").args(["1800", "sh", "-ec", &format!("exec 2>&1\n{lines}")]).output().unwrap();
        (output.status.code().unwrap_or(-1), String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Starts the program, and kills it shortly after it has begun a step.
    pub fn kill_at(&self, arguments: &str, step: &str) -> Outcome {
        self.signal_at(arguments, step, Signal::KILL)
    }

    /// The same with any signal. Waits until the program has exited.
    pub fn signal_at(&self, arguments: &str, step: &str, signal: Signal) -> Outcome {
        let mut child =
            self.command("rqchart").args(arguments.split(' ')).stdout(Stdio::null()).stderr(Stdio::piped()).spawn()?;
        let (mut lines, mut before) =
            (BufReader::new(child.stderr.take().unwrap()).lines().map_while(Result::ok), Vec::new());
        let has_begun = lines.by_ref().inspect(|line| before.push(line.clone())).any(|line| line.starts_with(step));
        sleep(Duration::from_millis(100));
        kill_process(Pid::from_child(&child), signal).map_err(Failure::new)?;
        lines.for_each(drop);
        child.wait()?;
        if has_begun {
            Ok(())
        } else {
            Err(Failure::new(format!("rqchart {arguments} has no step {step}: {before:#?}")))
        }
    }

    pub fn command(&self, program: &str) -> Command {
        let mut command = self.namespace.command(program);
        command.env("KUBECONFIG", self.path("kubeconfig"));
        command
    }
}

/// Returns the number in a variable, or a default.
pub fn setting(variable: &str, default: u64) -> u64 {
    std::env::var(variable).map_or(default, |text| text.parse().expect("it must be a number"))
}
