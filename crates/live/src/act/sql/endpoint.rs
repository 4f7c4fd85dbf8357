//! Carries SQL to an rqlited of a release.

use std::time::Duration;
use std::{fmt, io};

use rqchart_core::internal::topology::HTTP_PORT;
use serde_json::Value;

use super::statement::SqlInput;
use crate::connect::release::Release;
use crate::connect::rqlite::{IdleConnection, Node, NodeState, SqlBody};
use crate::error::{Error, Result};
use crate::judge::change::ids::RANDOM_VALUES;

/// What a dot command needs from the pod.
#[derive(Debug, Clone, Copy)]
pub enum PodTask<'a> {
    /// A command for rqlite's own shell.
    Command(&'a str),
    /// Returns the content of this file.
    Read(&'a str),
    /// Creates this file, or empties it.
    Create(&'a str),
    /// Appends to a file.
    Append {
        /// Its path.
        file: &'a str,
        /// The text to append.
        text: &'a str,
    },
}

/// The way to a cluster. Tests implement it for rqlited without Kubernetes.
pub trait SqlEndpoint {
    /// Returns whether the release enforces foreign keys.
    fn checks_foreign_keys(&self) -> bool;
    /// Returns the smallest memory limit of the nodes, in bytes.
    fn memory_limit(&self) -> Option<u64>;
    /// Returns whether all nodes have stacks for deep SQL.
    fn has_large_stacks(&self) -> bool;
    /// Returns whether SQL may give many rows one random value, or each node another one.
    fn allows_random_values(&self) -> bool;
    /// Returns whether a client has left a transaction open. False if that is unknown, as without the permission `status`.
    fn has_open_transaction(&mut self) -> impl Future<Output = bool> + Send;
    /// Returns the command that restores a backup, for advice.
    fn restore_command(&self) -> String;
    /// Sends statements to a path with a query string, and returns the whole answer.
    fn post(&mut self, url: &str, permission: &str, texts: &[String]) -> impl Future<Output = Result<Value>> + Send;
    /// Like [`post`](Self::post), for writes that are read while they are sent.
    fn post_stream(
        &mut self,
        url: &str,
        texts: impl Iterator<Item = io::Result<String>> + Send + 'static,
    ) -> impl Future<Output = Result<Value>> + Send;
    /// Fails if a disk has no room for `VACUUM`.
    fn check_room_for_vacuum(&self) -> impl Future<Output = Result<()>> + Send;
    /// Returns the output of a task.
    fn in_pod(&self, task: PodTask<'_>) -> impl Future<Output = Result<String>> + Send;
}

/// One pod of a release. If it doesn't lead, it passes requests on.
pub struct PodEndpoint {
    release: Release,
    node: Node,
    /// As it was at the start. `None` without the permission `status`.
    state: Option<NodeState>,
    /// The same node with the users of the release, who may read its state.
    observer: Node,
    checks_foreign_keys: bool,
    has_large_stacks: bool,
    /// Whether a person is asked about doubtful SQL.
    asks_person: bool,
    memory_limit: Option<u64>,
    idle: Option<IdleConnection>,
}

impl fmt::Debug for PodEndpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PodEndpoint").field("pod", &self.node.pod).finish_non_exhaustive()
    }
}

impl Release {
    /// Chooses the pod for SQL.
    ///
    /// # Errors
    /// If no pod answers. Input without dot commands also needs a leader.
    #[doc(hidden)]
    pub async fn sql_endpoint(&self, input: SqlInput) -> Result<PodEndpoint> {
        let (mut node, seen) = Box::pin(self.node_for_shell(!input.is_console())).await?;
        if input.is_console() {
            self.name_user(&node);
        }
        let observer = node.clone();
        node.access = node.access.for_person();
        let pod = seen.pod(&node.pod);
        let state = pod.and_then(|pod| pod.state.clone());
        let checks_foreign_keys = pod.is_some_and(|pod| pod.checks_foreign_keys);
        let memory_limit = seen.pods.iter().filter_map(|pod| pod.memory_limit).min();
        let has_large_stacks = seen.pods.iter().all(|pod| pod.has_large_stacks);
        let release = self.clone();
        Ok(PodEndpoint {
            release,
            node,
            state,
            observer,
            checks_foreign_keys,
            has_large_stacks,
            asks_person: input == SqlInput::Terminal,
            memory_limit,
            idle: None,
        })
    }
}

impl PodEndpoint {
    /// Returns the first lines and the prompt of rqlite's shell, for a terminal.
    pub fn greeting_and_prompt(&self) -> (String, String) {
        let (pod, state) = (self.node.pod.as_str(), self.state.as_ref());
        let name = state.and_then(|state| state.member(pod)?.address.split(':').next()).unwrap_or(pod);
        let (scheme, host) = if self.node.access.has_tls() { ("https", name) } else { ("http", "127.0.0.1") };
        let version = state.map_or_else(|| "unknown".to_owned(), |state| format!("v{}", state.version));
        let connected = format!("Connected to {scheme}://{host}:{HTTP_PORT} running version {version}");
        (
            format!("Welcome to the rqlite CLI.\nEnter \".help\" for usage hints.\n{connected}\n"),
            format!("{host}:{HTTP_PORT}> "),
        )
    }

    fn timeout(&self) -> Duration {
        self.release.options.timeout
    }

    async fn send(&mut self, url: &str, permission: &str, body: SqlBody) -> Result<Value> {
        let mut connection = match self.idle.take().and_then(|idle| idle.resume(&self.node)) {
            Some(connection) => connection,
            None => self.node.connect().await?,
        };
        // The parameter is how long a follower waits for the leader.
        let url = format!("{url}&timeout={}s", self.timeout().as_secs().clamp(1, u32::MAX.into()));
        let response = connection.post_sql(&url, permission, body, self.timeout()).await?;
        self.idle = Some(connection.pause());
        Ok(response)
    }
}

impl SqlEndpoint for PodEndpoint {
    fn checks_foreign_keys(&self) -> bool {
        self.checks_foreign_keys
    }

    fn memory_limit(&self) -> Option<u64> {
        self.memory_limit
    }

    fn allows_random_values(&self) -> bool {
        self.asks_person || self.release.options.allows(RANDOM_VALUES)
    }

    fn has_large_stacks(&self) -> bool {
        self.has_large_stacks
    }

    async fn has_open_transaction(&mut self) -> bool {
        // rqlited tells its state only between two writes, so a long request that is still running doesn't count.
        let ask = tokio::time::timeout(Duration::from_secs(3), Box::pin(self.observer.state()));
        self.state.is_some() && matches!(ask.await, Ok(Ok(state)) if state.open_transaction)
    }

    fn restore_command(&self) -> String {
        self.release.commands().rqchart("restore", "")
    }

    async fn post(&mut self, url: &str, permission: &str, texts: &[String]) -> Result<Value> {
        self.send(url, permission, SqlBody::new(texts)).await
    }

    async fn post_stream(
        &mut self,
        url: &str,
        texts: impl Iterator<Item = io::Result<String>> + Send + 'static,
    ) -> Result<Value> {
        self.send(url, "execute", SqlBody::stream(texts)).await
    }

    async fn check_room_for_vacuum(&self) -> Result<()> {
        self.release.check_room_for_vacuum().await
    }

    async fn in_pod(&self, task: PodTask<'_>) -> Result<String> {
        let (script, file, text) = match task {
            PodTask::Command(command) => return Box::pin(self.release.run_dot_command(&self.node, command)).await,
            PodTask::Read(file) => (r#"cat <"$1""#, file, ""),
            PodTask::Create(file) => (r#": >"$1""#, file, ""),
            PodTask::Append { file, text } => (r#"head -c "$2" >>"$1""#, file, text),
        };
        let (at, mut input, mut output) = (self.release.container_of(&self.node.pod), text.as_bytes(), Vec::new());
        let arguments = [file, &text.len().to_string()];
        if input.is_empty() {
            self.release.api.receive(at, script, &arguments, &mut output).await?;
        } else {
            self.release.api.pipe(at, script, &arguments, &mut input, &mut output).await?;
        }
        String::from_utf8(output).map_err(|error| Error::cannot(&format!("read {file}"), error))
    }
}
