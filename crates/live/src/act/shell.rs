//! Chooses the pod for SQL, and runs dot commands with rqlite's shell there.

use std::time::Duration;

use crate::connect::release::Release;
use crate::connect::rqlite::Node;
use crate::error::{Error, Result};
use crate::observe::gather::Depth;
use crate::observe::observation::Observation;
use crate::options::Login;

/// Keeps a login from the input in a file, and prints its name. An argument would be in the audit log.
const KEEP_LOGIN: &str = r#"file=$(mktemp) && head -n 1 >"$file" && echo "$file""#;
/// Its argument is the file with the login, if there is one. It keeps its standard error open, because closing that also ends its input.
const SHELL: &str = r#". /etc/rqlite/env.sh
if [ -n "$1" ]; then file=$1; set -- -u "$(cat "$file")"; rm "$file"; else shift; fi
[ ! -d "$tls" ] || set -- "$@" -s https -c "$tls/ca.crt" -d "$tls/tls.crt" -k "$tls/tls.key"
HOME=/tmp NO_PROXY='*' exec rqlite -H "$here" "$@" 3>&2 2>&1"#;

impl Release {
    pub(super) fn name_user(&self, node: &Node) {
        if let Some(login) = node.access.personal_login() {
            self.options.step(&format!("Logging in as {}", login.name));
        }
    }

    /// Runs one dot command, and returns its output without the greeting and the prompts.
    pub(super) async fn run_dot_command(&self, node: &Node, command: &str) -> Result<String> {
        let at = self.container_of(&node.pod);
        let login_file = match node.access.personal_login() {
            Some(login) => self.keep_login(at, login).await?,
            None => String::new(),
        };
        // Older API servers can't pass on the end of the input.
        let input = format!("{command}\n.exit\n");
        let mut output = Vec::new();
        self.api.attach(at, SHELL, &[login_file.trim()], input.as_bytes(), &mut output).await?;
        let output = String::from_utf8_lossy(&output);
        let Some(rest) = output.splitn(4, '\n').nth(3) else { return Ok(output.into_owned()) };
        let prompt = rest.split_inclusive(' ').next().filter(|word| word.ends_with("> ")).unwrap_or_default();
        Ok(rest[prompt.len()..].trim_end_matches("bye~\n").trim_end_matches(prompt).to_owned())
    }

    /// Returns the leader, or else any node that answers, unless a leader is needed.
    pub(super) async fn node_for_shell(&self, needs_leader: bool) -> Result<(Node, Observation)> {
        // A leader doesn't tell its state during a long write or a snapshot. Only the outer error is retried.
        let unless_busy = || async {
            let current = self.observe_at(Depth::Pods).await;
            if let Ok(current) = &current
                && current.seen.pods.iter().any(|pod| pod.leader_while_busy.is_some())
                && (needs_leader || current.seen.states().next().is_none())
            {
                current.leader()?;
            }
            Ok(current)
        };
        let current = self.options.retry(unless_busy).await??;
        if let Some(node) = current.node_without_status() {
            // A shell would start with a wrong password, too.
            if !needs_leader {
                node.connect().await?.query("SELECT 1").await?;
            }
            return Ok((node.clone(), current.seen));
        }
        let current = current.reached()?;
        if needs_leader {
            current.leader()?;
        }
        let Some((pod, _)) = current.seen.leader().or(current.seen.states().next()) else {
            current.seen.check_not_stopped()?;
            return Err(Error::failed("no pod answers"));
        };
        Ok((current.node(&pod.name)?.clone(), current.seen))
    }

    async fn keep_login(&self, at: (&str, &str), login: &Login) -> Result<String> {
        let (line, mut file) = (format!("{}:{}\n", login.name, login.password), Vec::new());
        let mut input = line.as_bytes();
        let keep = self.api.pipe(at, KEEP_LOGIN, &[], &mut input, &mut file);
        tokio::time::timeout(Duration::from_secs(30), keep).await.map_err(|_| Error::no_answer(at.0))??;
        Ok(String::from_utf8_lossy(&file).into_owned())
    }
}
