//! Some rqlited on loopback that check foreign keys.

use std::io;
use std::net::SocketAddr;

use rqchart::internal::views::items;
use rqchart_live::Error;
use rqchart_live::internal::{PodTask, SqlEndpoint};
use rqchart_tests::drill::http::{Client, Request};
use rqchart_tests::rqlited::{PATIENCE, Rqlited, wait};
use serde_json::{Value, json};

pub struct Cluster(Vec<Rqlited>);

#[derive(Clone, Copy)]
pub struct Endpoint(SocketAddr);

impl Cluster {
    pub fn start(count: usize) -> Option<Self> {
        let mut nodes = Vec::<Rqlited>::new();
        for _ in 0..count {
            let join = nodes.first().map(|first| format!("-join={}", first.raft));
            // Without snapshots, a restart runs each statement again. Only the first node votes, so a busy machine causes no election.
            let options =
                ["-fk", "-raft-snap-int=1h", "-raft-heartbeat-timeout=200ms", "-raft-leader-lease-timeout=200ms"]
                    .into_iter()
                    .chain(join.iter().flat_map(|join| [join, "-raft-non-voter"]));
            let node = Rqlited::start(&[], &options.collect::<Vec<_>>())?;
            node.wait_ready(&Client::PLAIN);
            nodes.push(node);
        }
        Some(Self(nodes))
    }

    pub fn node(&self, index: usize) -> Endpoint {
        Endpoint(self.0[index].address)
    }

    pub fn restart(&mut self) {
        for node in &mut self.0 {
            node.restart();
            node.wait_ready(&Client::PLAIN);
        }
    }

    /// Waits until each node has applied all writes.
    pub fn catch_up(&self) {
        let mark = ["CREATE TABLE IF NOT EXISTS mark (a); INSERT INTO mark VALUES (1)".to_owned()];
        let count = self.node(0).send("/db/execute", &mark)["results"][0]["last_insert_id"].as_u64().unwrap();
        for node in &self.0 {
            let ask = || Endpoint(node.address).send("/db/query?level=none", &["SELECT count(*) FROM mark".to_owned()]);
            wait("caught up", || ask()["results"][0]["values"][0][0] == count, || node.log());
        }
    }
}

impl Endpoint {
    pub fn address(self) -> SocketAddr {
        self.0
    }

    pub fn send(self, url: &str, texts: &[String]) -> Value {
        let answer = Client::PLAIN.send(self.0, &Request::post(url, &json!(texts).to_string(), PATIENCE)).unwrap();
        serde_json::from_str(&answer.body).unwrap_or_else(|_| panic!("{}", answer.body))
    }

    /// Returns the first column of each query.
    pub fn texts(self, queries: &[String], level: &str) -> Vec<Vec<String>> {
        if queries.is_empty() {
            return Vec::new();
        }
        let column = |result: &Value| {
            assert!(result["error"].is_null(), "{result}");
            items(&result["values"]).map(|row| row[0].as_str().unwrap().to_owned()).collect()
        };
        items(&self.send(&format!("/db/query?level={level}"), queries)["results"]).map(column).collect()
    }
}

#[expect(clippy::unused_async_trait_impl, reason = "the test's client blocks")]
impl SqlEndpoint for Endpoint {
    fn checks_foreign_keys(&self) -> bool {
        true
    }

    fn memory_limit(&self) -> Option<u64> {
        Some(1 << 30)
    }

    fn allows_random_values(&self) -> bool {
        true
    }

    fn has_large_stacks(&self) -> bool {
        false
    }

    async fn has_open_transaction(&mut self) -> bool {
        let answer = Client::PLAIN.send(self.0, &Request::get("/status?key=store.sqlite3.transaction.rw", PATIENCE));
        answer.unwrap().body.trim() == "true"
    }

    fn restore_command(&self) -> String {
        String::new()
    }

    async fn post(&mut self, url: &str, _: &str, texts: &[String]) -> Result<Value, Error> {
        Ok(self.send(url, texts))
    }

    async fn post_stream(
        &mut self,
        url: &str,
        texts: impl Iterator<Item = io::Result<String>> + Send + 'static,
    ) -> Result<Value, Error> {
        Ok(self.send(url, &Vec::from_iter(texts.map(Result::unwrap))))
    }

    async fn check_room_for_vacuum(&self) -> Result<(), Error> {
        Ok(())
    }

    async fn in_pod(&self, task: PodTask<'_>) -> Result<String, Error> {
        panic!("there is no pod for {task:?}")
    }
}
