//! Clients that write and read through random Ready pods, as through a Service, and record the answers.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use rqchart_tests::drill::history::{Answer, Request, Table};
use rqchart_tests::drill::load::choose_pod;
use rqchart_tests::drill::{Cluster, Outcome, rqlite};
use rqchart_tests::writer::{Writer, repeat_during};
use serde_json::{Value, json};

/// Each of these is a thread.
pub const CLIENTS: [Request; 9] = {
    use Request::{Fresh, Linearizable, None, Strong, Weak, Write};
    [Write, Write, Write, Write, Strong, Linearizable, Weak, Fresh, None]
};
/// The time between two requests of a client.
const INTERVAL: Duration = Duration::from_millis(100);

/// Runs the clients during `work`. Returns its result and their answers.
pub fn record<T>(cluster: &dyn Cluster, work: impl FnOnce() -> T) -> (T, Vec<Answer>) {
    let (start, writer, reads, answers) =
        (Instant::now(), Writer::default(), AtomicU64::new(0), Mutex::new(Vec::new()));
    let ask = |request, number| -> Outcome {
        let (pod, begin) = (choose_pod(cluster, number)?, start.elapsed());
        let row = send(cluster, pod, request, number)?;
        let answer = Answer { request, pod, begin, end: start.elapsed(), row };
        answers.lock().expect("clients don't panic").push(answer);
        Ok(())
    };
    let next = &|request| match request {
        Request::Write => writer.write(|value| ask(request, value)),
        _ => ask(request, reads.fetch_add(1, Ordering::Relaxed)),
    };
    let result = repeat_during(CLIENTS.map(|request| move || _ = next(request)), INTERVAL, work);
    (result, answers.into_inner().expect("clients don't panic"))
}

fn send(cluster: &dyn Cluster, pod: u32, request: Request, value: u64) -> Outcome<Option<(u64, u64)>> {
    let options = match request {
        Request::Write => {
            let results = rqlite::write(cluster, pod, &json!([["INSERT INTO soak(value) VALUES(?)", value]]))?;
            return Ok(Some((results[0]["last_insert_id"].as_u64().unwrap_or_default(), value)));
        }
        Request::Strong => "level=strong",
        Request::Linearizable => "level=linearizable",
        Request::Weak => "level=weak",
        Request::Fresh => "level=none&freshness=1s&freshness_strict",
        Request::None => "level=none",
    };
    match rqlite::query(cluster, pod, options, "SELECT * FROM soak ORDER BY position DESC LIMIT 1") {
        Err(failure) if failure.to_string().contains("no such table") => Ok(None),
        rows => Ok(rows?.first().map(pair)),
    }
}

/// Returns the table in a pod's own database.
pub fn table(cluster: &dyn Cluster, pod: u32) -> Outcome<Table> {
    Ok(rqlite::query(cluster, pod, "level=none", "SELECT * FROM soak")?.iter().map(pair).collect())
}

/// Returns the last position that is committed.
pub fn last_position(cluster: &dyn Cluster) -> Outcome<u64> {
    Ok(send(cluster, 0, Request::Strong, 0)?.map_or(0, |(position, _)| position))
}

fn pair(row: &Value) -> (u64, u64) {
    (row[0].as_u64().unwrap_or_default(), row[1].as_u64().unwrap_or_default())
}
