//! Logs each request as an event of `tracing`. Queries, headers, bodies and error texts can have secrets, so they are left out.

use std::fmt::Display;

use hyper::Request;
use tokio::time::Instant;

/// A request that is under way. It is logged when this is dropped, so also if it was given up.
pub(crate) struct RequestLog {
    server: String,
    method: hyper::Method,
    path: String,
    start: Instant,
    result: String,
}

impl RequestLog {
    /// `server` is the API server or a pod.
    pub(crate) fn begin<B>(server: &str, request: &Request<B>) -> Self {
        let (method, path) = (request.method().clone(), request.uri().path().to_owned());
        Self { server: server.to_owned(), method, path, start: Instant::now(), result: "no answer".to_owned() }
    }

    pub(crate) fn end(mut self, result: impl Display) {
        self.result = result.to_string();
    }
}

impl Drop for RequestLog {
    fn drop(&mut self) {
        let Self { server, method, path, start, result } = self;
        let millis = start.elapsed().as_millis();
        tracing::debug!(target: "rqchart_live::request_log", "{server}: {method} {path}: {result} after {millis} ms");
    }
}
