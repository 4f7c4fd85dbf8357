//! Clients that write and read through random Ready pods, as through a Service, and record the answers.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use rqchart_tests::drill::history::{Answer, Request, Table};
use rqchart_tests::drill::writer::choose_pod;
use rqchart_tests::drill::{Cluster, Outcome, rqlite};
use serde_json::{Value, json};

/// Each of these is a thread.
pub const CLIENTS: [Request; 9] = {
    use Request::{Fresh, Linearizable, None, Strong, Weak, Write};
    [Write, Write, Write, Write, Strong, Linearizable, Weak, Fresh, None]
};
/// The time between an answer and the next request of a client.
const PAUSE: Duration = Duration::from_millis(100);

/// Runs the clients during `work`. Returns its result and their answers.
pub fn record<T>(cluster: &dyn Cluster, work: impl FnOnce() -> T) -> (T, Vec<Answer>) {
    let (start, stop, next) = (Instant::now(), AtomicBool::new(false), AtomicU64::new(1));
    let run_client = &|request| {
        let mut answers = Vec::new();
        while !stop.load(Ordering::Relaxed) {
            sleep(PAUSE);
            let number = next.fetch_add(1, Ordering::Relaxed);
            let Some(pod) = choose_pod(cluster, number) else { continue };
            let begin = start.elapsed();
            if let Ok(row) = send(cluster, pod, request, number) {
                answers.push(Answer { request, pod, begin, end: start.elapsed(), row });
            }
        }
        answers
    };
    thread::scope(|scope| {
        let threads = CLIENTS.map(|request| scope.spawn(move || run_client(request)));
        let result = work();
        stop.store(true, Ordering::Relaxed);
        (result, threads.into_iter().flat_map(|thread| thread.join().expect("clients don't panic")).collect())
    })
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
