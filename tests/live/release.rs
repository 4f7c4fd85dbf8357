//! The release `rqdb` in a namespace of its own, and a folder whose kubeconfig has that namespace.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use rqchart_tests::drill::credentials::{AUTH_SECRET, CLIENT_SERVICE, Credentials};
use rqchart_tests::drill::http::{Client, RQLITE_PORT, Request};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::programs;
use serde_json::{Value, json};
use tempfile::TempDir;

/// The limit for a state to appear.
const LIMIT: Duration = Duration::from_secs(240);
/// All passwords of the pods' users contain this.
const PART_OF_PASSWORDS: &str = "%41";

pub struct Release {
    pub namespace: String,
    pub values: String,
    credentials: Option<Credentials>,
    folder: TempDir,
}

impl Release {
    /// Creates the namespace, the Secrets and `values.yaml`.
    pub fn new(namespace: &str, values: &str, is_secured: bool) -> Outcome<Self> {
        let credentials = is_secured.then(|| Credentials::make(namespace)).transpose()?;
        let release = Self {
            namespace: namespace.to_owned(),
            values: values.to_owned(),
            credentials,
            folder: tempfile::tempdir()?,
        };
        let mut values: Value = serde_yaml::from_str(values).map_err(Failure::new)?;
        values["resources"]["requests"]["cpu"] = json!("10m"); // many releases share one node
        release.ok("KUBECONFIG=$OUTER kubectl config view --raw --flatten >kubeconfig
             kubectl config set-context --current --namespace $NAMESPACE
             kubectl create namespace $NAMESPACE
             kubectl label namespace $NAMESPACE pod-security.kubernetes.io/enforce=restricted")?;
        if let Some(credentials) = &release.credentials {
            let side = json!({ "secretName": "tls", "mutual": true });
            (values["auth"], values["tls"]) =
                (json!({ "existingSecret": AUTH_SECRET }), json!({ "client": side, "node": side }));
            let secrets =
                json!({ "apiVersion": "v1", "kind": "List", "items": credentials.secrets(&[certificate()])? });
            fs::write(release.path("secrets.json"), secrets.to_string())?;
            release.ok("kubectl create -f secrets.json")?;
        }
        fs::write(release.path("values.yaml"), values.to_string())?;
        Ok(release)
    }

    /// Replaces the certificate in the Secret.
    pub fn issue_certificate(&self, is_expired: bool) -> Outcome {
        let secret = self.credentials.as_ref().expect("it is secured").issue(&certificate(), is_expired)?;
        fs::write(self.path("secret.json"), secret.to_string())?;
        self.ok("kubectl replace -f secret.json").map(drop)
    }

    pub fn is_secured(&self) -> bool {
        self.credentials.is_some()
    }

    pub fn path(&self, file: &str) -> PathBuf {
        self.folder.path().join(file)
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
        let claims: String = ordinals.iter().map(|ordinal| format!(" data-rqdb-{ordinal}")).collect();
        let pods: String = ordinals.iter().map(|ordinal| format!(" rqdb-{ordinal}")).collect();
        let finalizers =
            |list: &str| format!(r#"kubectl patch pod{pods} -p '{{"metadata": {{"finalizers": {list}}}}}'"#);
        self.ok(&finalizers(r#"["example.com/hold"]"#))?;
        self.ok(&format!("kubectl delete pvc{claims} --wait=false; kubectl delete pod{pods} --now --wait=false"))?;
        let is_stopped = "--for=jsonpath={.status.containerStatuses[0].state.terminated.reason}";
        let stopped = self.ok(&format!("kubectl wait pod{pods} '{is_stopped}' --timeout=2m"));
        self.ok(&finalizers("null")).and(stopped).map(drop)
    }

    /// Returns the address of the client Service.
    pub fn service(&self) -> Outcome<SocketAddr> {
        let address = self.ok("kubectl get service rqdb-client -o jsonpath={.spec.clusterIP}")?;
        Ok(SocketAddr::new(address.parse().map_err(Failure::new)?, RQLITE_PORT))
    }

    /// Sends a statement, and returns its result.
    pub fn send(&self, to: SocketAddr, path: &str, statement: &str) -> Outcome<Value> {
        let client = self.credentials.as_ref().map_or(&Client::PLAIN, Credentials::client);
        let response =
            client.send(to, &Request::post(path, &json!([statement]).to_string(), Duration::from_secs(60)))?;
        let result = serde_json::from_str::<Value>(&response.body).unwrap_or_default()["results"][0].clone();
        if result.is_object() && result["error"].is_null() { Ok(result) } else { Err(Failure::new(response.body)) }
    }

    /// Runs a statement once, as soon as the Service leads to a pod that knows a leader.
    pub fn execute(&self, statement: &str) -> Outcome {
        let service = self.service()?;
        eventually(|| (0..5).try_for_each(|_| self.send(service, "/db/query?level=strong", "SELECT 1").map(drop)))?;
        self.send(service, "/db/execute", statement).map(drop)
    }

    /// Returns the number of rows in `t`, without the program's help.
    pub fn rows(&self) -> Outcome<u64> {
        let service = self.service()?;
        let result = eventually(|| self.send(service, "/db/query?level=strong", "SELECT count(*) FROM t"))?;
        Ok(result["values"][0][0].as_u64().unwrap_or_default())
    }

    pub fn expect_rows(&self, expected: &[u64]) -> Outcome {
        let rows = self.rows()?;
        if expected.contains(&rows) {
            Ok(())
        } else {
            Err(Failure::new(format!("t has {rows} rows, not {expected:?}")))
        }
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

    pub fn wait_for(&self, lines: &str, code: i32, texts: &[&str]) -> Outcome {
        eventually(|| self.expect(lines, code, texts).map(drop))
    }

    /// Returns the exit code and both outputs.
    pub fn run(&self, lines: &str) -> (i32, String) {
        let output =
            self.command("timeout").args(["1800", "sh", "-ec", &format!("exec 2>&1\n{lines}")]).output().unwrap();
        (output.status.code().unwrap_or(-1), String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Starts the program, and kills it shortly after it has begun a step.
    pub fn kill_at(&self, arguments: &str, step: &str) -> Outcome {
        let mut child =
            self.command("rqchart").args(arguments.split(' ')).stdout(Stdio::null()).stderr(Stdio::piped()).spawn()?;
        let (mut lines, mut before) =
            (BufReader::new(child.stderr.take().unwrap()).lines().map_while(Result::ok), Vec::new());
        let has_begun = lines.by_ref().inspect(|line| before.push(line.clone())).any(|line| line.starts_with(step));
        sleep(Duration::from_millis(100));
        child.kill()?;
        child.wait()?;
        if has_begun {
            Ok(())
        } else {
            Err(Failure::new(format!("rqchart {arguments} has no step {step}: {before:#?}")))
        }
    }

    pub fn command(&self, program: &str) -> Command {
        let mut command = programs::command(program, self.folder.path());
        command
            .env("OUTER", std::env::var_os("KUBECONFIG").unwrap_or_default())
            .env("KUBECONFIG", self.path("kubeconfig"));
        command
            .env("NAMESPACE", &self.namespace)
            .env("RQLITE_LOGIN", Credentials::user())
            .env("TMPDIR", self.folder.path());
        command.stdin(Stdio::null());
        command
    }
}

impl Drop for Release {
    fn drop(&mut self) {
        self.run("kubectl delete namespace $NAMESPACE --wait=false"); // the test's own result matters more
    }
}

/// Returns the Certificate for all pods.
fn certificate() -> Value {
    let mut names = ["rqdb", "rqdb-readers"].map(|set| format!("*.{set}-headless.default.svc.cluster.local")).to_vec();
    names.push(CLIENT_SERVICE.to_owned());
    json!({ "spec": { "secretName": "tls", "dnsNames": names, "issuerRef": {}, "privateKey": {} } })
}

fn eventually<T>(attempt: impl Fn() -> Outcome<T>) -> Outcome<T> {
    let start = Instant::now();
    loop {
        match attempt() {
            Err(_) if start.elapsed() < LIMIT => sleep(Duration::from_secs(2)),
            result => return result,
        }
    }
}

/// Returns the number in a variable, or a default.
pub fn setting(variable: &str, default: u64) -> u64 {
    std::env::var(variable).map_or(default, |text| text.parse().expect("it must be a number"))
}

/// Returns the code blocks of a language below a heading of a page in `docs/`.
pub fn documented(page: &str, heading: &str, language: &str) -> Vec<String> {
    let page = fs::read_to_string(format!("{}/../docs/{page}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let section = page.split_once(heading).unwrap().1.split("\n## ").next().unwrap();
    section
        .split(&format!("```{language}\n"))
        .skip(1)
        .map(|block| block.split("```").next().unwrap().to_owned())
        .collect()
}
