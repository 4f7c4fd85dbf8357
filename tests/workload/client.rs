//! A client of the database, configured for one state of a release.

use std::net::SocketAddr;
use std::time::Duration;

use rqchart::Manifest;
use serde_json::{Value, json};

use super::namespace::{Namespace, text};
use crate::drill::credentials::{CLIENT_SERVICE, Credentials};
use crate::drill::http::{self, RQLITE_PORT, Request};
use crate::drill::tls::Tls;
use crate::drill::{Failure, Outcome, rqlite};
use crate::writer::{Writer, repeat_during};

/// The time between two rows of [`write_during`].
const INTERVAL: Duration = Duration::from_millis(500);
/// After so many rows, it looks up the Service again.
const ROWS_PER_LOOKUP: u64 = 10;

pub struct Client<'a> {
    pub namespace: &'a Namespace,
    /// The table's name. Each release has another one, so a request fails if its address has passed to another release.
    pub table: String,
    /// The limit for one request.
    pub timeout: Duration,
    http: http::Client,
    service: String,
    port: u16,
}

impl<'a> Client<'a> {
    pub fn new(namespace: &'a Namespace, values: &Value, manifests: &[Manifest]) -> Outcome<Self> {
        let service = manifests.iter().find(|it| it.kind == "Service" && it.name.ends_with("-client"));
        let service = service.ok_or_else(|| Failure::new("there is no client Service"))?;
        let port = serde_json::from_value(service.object["spec"]["ports"][0]["port"].clone()).unwrap_or(RQLITE_PORT);
        Self { port, ..Self::plain(namespace, service.name.clone()) }.with_access(values)
    }

    /// Uses TLS and logs in, if the values ask for that.
    pub fn with_access(self, values: &Value) -> Outcome<Self> {
        let mut http = http::Client::PLAIN;
        if values["tls"]["client"]["secretName"].is_string() {
            http = http::Client::with_tls(Tls::mutual(self.namespace.credentials.identity(), CLIENT_SERVICE)?);
        }
        if values["auth"]["users"].is_array() || values["auth"]["existingSecret"].is_string() {
            let user = Credentials::user();
            let (name, password) = user.split_once(':').unwrap();
            http = http.as_user(name, password);
        }
        Ok(Self { http, ..self })
    }

    /// Makes a client of a Service with the default port, without TLS and users.
    pub fn plain(namespace: &'a Namespace, service: String) -> Self {
        Self {
            namespace,
            table: namespace.name.replace('-', "_"),
            timeout: Duration::from_secs(5),
            http: http::Client::PLAIN,
            service,
            port: RQLITE_PORT,
        }
    }

    /// Looks up the address of the client Service.
    pub fn service(&self) -> Outcome<SocketAddr> {
        let services = self.namespace.list("services")?;
        let service = services.iter().find(|service| text(service, "/metadata/name") == self.service);
        let address = service.and_then(|service| text(service, "/spec/clusterIP").parse().ok());
        Ok(SocketAddr::new(address.ok_or_else(|| Failure::new(format!("{} has no address", self.service)))?, self.port))
    }

    /// Returns whether a pod is one of its release. During a move, the namespace has two.
    pub fn is_own(&self, pod: &Value) -> bool {
        text(pod, "/metadata/name").starts_with(self.service.trim_end_matches("client"))
    }

    /// Runs a statement that writes. `Ok` means that it was acknowledged.
    pub fn execute(&self, to: SocketAddr, statement: &str) -> Outcome {
        self.send(to, "/db/execute?timeout=3s", statement).map(drop)
    }

    /// Creates the table. Its first row refers to a missing one, so it is lost if the log is replayed with foreign keys.
    pub fn create_table(&self, writer: &Writer) -> Outcome {
        self.create_empty_table()?;
        self.execute(self.service()?, &format!("REPLACE INTO {} VALUES (0, -1, 0)", self.table))?;
        writer.acknowledge([0]);
        Ok(())
    }

    pub fn create_empty_table(&self) -> Outcome {
        let table = &self.table;
        let columns = format!("id INTEGER PRIMARY KEY, parent REFERENCES {table}, content");
        self.execute(self.service()?, &format!("CREATE TABLE IF NOT EXISTS {table} ({columns})"))
    }

    /// Writes the next row.
    pub fn insert(&self, to: SocketAddr, writer: &Writer) -> Outcome {
        writer.write(|id| self.execute(to, &format!("INSERT INTO {} VALUES ({id}, NULL, random())", self.table)))
    }

    /// Returns all rows as the leader has them.
    pub fn rows(&self, to: SocketAddr) -> Outcome<Vec<Value>> {
        self.select(to, "strong")
    }

    /// Returns all rows of a pod's own database.
    pub fn own_rows(&self, pod: &Value) -> Outcome<Vec<Value>> {
        self.select(pod_address(pod)?, "none")
    }

    fn select(&self, to: SocketAddr, level: &str) -> Outcome<Vec<Value>> {
        // Large contents would take too long.
        let statement =
            format!("SELECT id, length(content), hex(substr(content, 1, 20)) FROM {} ORDER BY id", self.table);
        let result = self.send(to, &format!("/db/query?level={level}"), &statement)?;
        Ok(result["values"].as_array().cloned().unwrap_or_default())
    }

    /// Sends a statement, and returns its result.
    pub fn send(&self, to: SocketAddr, path: &str, statement: &str) -> Outcome<Value> {
        let response = self.http.send(to, &Request::post(path, &json!([statement]).to_string(), self.timeout))?;
        Ok(rqlite::results(response)?[0].take())
    }
}

pub fn pod_address(pod: &Value) -> Outcome<SocketAddr> {
    let address = text(pod, "/status/podIP").parse().map_err(|_| Failure::new("it has no address"))?;
    Ok(SocketAddr::new(address, RQLITE_PORT))
}

/// Writes through the Service while `work` runs. Each row is sent by the first of the clients that succeeds.
pub fn write_during<T>(writer: &Writer, clients: &[&Client<'_>], work: impl FnOnce() -> T) -> T {
    let (mut targets, mut round) = (Vec::new(), 0);
    let write = || {
        if round % ROWS_PER_LOOKUP == 0 {
            targets = clients.iter().filter_map(|client| Some((client, client.service().ok()?))).collect();
        }
        _ = targets.iter().any(|(client, to)| client.insert(*to, writer).is_ok());
        round += 1;
    };
    repeat_during([write], INTERVAL, work)
}
