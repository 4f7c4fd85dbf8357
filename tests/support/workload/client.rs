//! A client of the database, configured for one state of a release.

use std::net::SocketAddr;
use std::time::Duration;

use rqchart::Manifest;
use serde_json::{Value, json};

use super::namespace::{Namespace, text};
use crate::drill::credentials::{CLIENT_SERVICE, Credentials};
use crate::drill::http::{self, KeptConnection, RQLITE_PORT, Request};
use crate::drill::tls::Tls;
use crate::drill::{Failure, Outcome, rqlite};
use crate::writer::{Writer, repeat_during};

/// The time between two writes of [`write_during`].
const INTERVAL: Duration = Duration::from_millis(500);
/// After so many writes, it looks up the Service again.
const WRITES_PER_LOOKUP: u64 = 10;
/// The time between two slow reads. Each takes a second of a core.
const READ_INTERVAL: Duration = Duration::from_secs(6);
/// The start of a statement with the table `n`, which has no last row.
pub const ENDLESS: &str = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)";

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

    /// Puts a statement into the queue of a node, and doesn't wait for its result.
    pub fn enqueue(&self, to: SocketAddr, statement: &str) -> Outcome {
        let body = json!([statement]).to_string();
        let request = Request::post("/db/execute?queue", &body, self.timeout);
        let answer = rqlite::body(self.http.send(to, &request)?)?;
        if answer.contains("sequence_number") { Ok(()) } else { Err(Failure::new(answer)) }
    }

    /// Runs a statement that must change one row.
    fn change_row(&self, connection: &mut KeptConnection, to: SocketAddr, statement: &str) -> Outcome {
        let body = json!([statement]).to_string();
        let response =
            self.http.send_over(connection, to, &Request::post("/db/execute?timeout=3s", &body, self.timeout))?;
        let result = rqlite::results(response)?[0].take();
        if result["rows_affected"] == 1 { Ok(()) } else { Err(Failure::new(result)) }
    }
}

/// What an application has for one [`Client`].
struct Session<'a> {
    client: &'a Client<'a>,
    service: Option<SocketAddr>,
    connection: KeptConnection,
    /// The rows that it has inserted, and may update or delete.
    own_rows: Vec<u64>,
}

impl Session<'_> {
    /// Of five writes, one is an update and one a deletion.
    fn write(&mut self, writer: &Writer, round: u64) -> Outcome {
        let Self { client, service, connection, own_rows } = self;
        if service.is_none() || round.is_multiple_of(WRITES_PER_LOOKUP) {
            *service = client.service().ok();
        }
        let (to, table) = (service.ok_or_else(|| Failure::new("there is no Service"))?, &client.table);
        let mut run = |statement: String| client.change_row(connection, to, &statement);
        match (round % 5, own_rows.pop_if(|_| round % 5 >= 3)) {
            (3, Some(old)) => writer.update(old, |id| run(format!("UPDATE {table} SET id = {id} WHERE id = {old}"))),
            (_, Some(old)) => writer.delete(old, || run(format!("DELETE FROM {table} WHERE id = {old}"))),
            (_, None) => writer.write(|id| {
                run(format!("INSERT INTO {table} VALUES ({id}, NULL, random())")).map(|()| own_rows.push(id))
            }),
        }
    }
}

pub fn pod_address(pod: &Value) -> Outcome<SocketAddr> {
    let address = text(pod, "/status/podIP").parse().map_err(|_| Failure::new("it has no address"))?;
    Ok(SocketAddr::new(address, RQLITE_PORT))
}

/// Behaves like an application while `work` runs: it connects to the Service as soon as it can, keeps that connection, and inserts,
/// updates and deletes rows. Each write is sent by the first of the clients that succeeds. A slow reader runs beside it.
pub fn write_during<T>(writer: &Writer, clients: &[&Client<'_>], work: impl FnOnce() -> T) -> T {
    let session =
        |client| Session { client, service: None, connection: KeptConnection::default(), own_rows: Vec::new() };
    let (mut sessions, mut round): (Vec<_>, _) = (clients.iter().copied().map(session).collect(), 0);
    let write = || {
        _ = sessions.iter_mut().any(|session| session.write(writer, round).is_ok());
        round += 1;
    };
    let read = || {
        let report = |client: &Client<'_>| {
            let query = format!("{ENDLESS} SELECT count(*) FROM n, {}", client.table);
            client.send(client.service()?, "/db/query?db_timeout=1s", &query)
        };
        _ = clients.first().map(|client| report(client));
    };
    repeat_during([read], READ_INTERVAL, || repeat_during([write], INTERVAL, work))
}
