//! Writes rows through the client Service, and remembers which were acknowledged.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use super::client::Client;
use crate::drill::Outcome;

/// The time between two rows.
const PAUSE: Duration = Duration::from_millis(500);
/// After so many rows, the writer looks up the Service again.
const ROWS_PER_LOOKUP: u64 = 10;

#[derive(Default)]
pub struct Writer {
    /// The last id that was sent. Each is sent once, whatever the answer.
    last: u64,
    pub acknowledged: BTreeSet<u64>,
}

impl Writer {
    /// Creates the table. Its first row refers to a missing one, so it is lost if the log is replayed with foreign keys.
    pub fn create_table(&mut self, client: &Client<'_>) -> Outcome {
        Self::create_empty_table(client)?;
        client.execute(client.service()?, &format!("REPLACE INTO {} VALUES (0, -1, 0)", client.table))?;
        self.acknowledged.insert(0);
        Ok(())
    }

    pub fn create_empty_table(client: &Client<'_>) -> Outcome {
        let table = &client.table;
        let columns = format!("id INTEGER PRIMARY KEY, parent REFERENCES {table}, content");
        client.execute(client.service()?, &format!("CREATE TABLE IF NOT EXISTS {table} ({columns})"))
    }

    pub fn write(&mut self, client: &Client<'_>, to: SocketAddr) -> Outcome {
        self.last += 1;
        client.execute(to, &format!("INSERT INTO {} VALUES ({}, NULL, random())", client.table, self.last))?;
        self.acknowledged.insert(self.last);
        Ok(())
    }

    /// Writes while `work` runs. Each row is sent by the first of the clients that succeeds.
    pub fn during<T>(&mut self, clients: &[&Client<'_>], work: impl FnOnce() -> T) -> T {
        let (running, ended) = mpsc::channel::<()>();
        thread::scope(|scope| {
            scope.spawn(move || {
                let (mut targets, mut round) = (Vec::new(), 0);
                while ended.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
                    if round % ROWS_PER_LOOKUP == 0 {
                        targets = clients.iter().filter_map(|client| Some((client, client.service().ok()?))).collect();
                    }
                    _ = targets.iter().any(|(client, to)| self.write(client, *to).is_ok());
                    round += 1;
                }
            });
            let _running = running; // dropped when `work` ends
            work()
        })
    }
}
