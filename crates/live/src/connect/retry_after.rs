//! Passes the header `Retry-After` of an answer to the code that retries. kube's errors have no headers.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures_util::TryFutureExt as _;
use hyper::header::RETRY_AFTER;
use hyper::{Request, Response};
use tower::{Service, ServiceExt as _};

/// The pause that the server asks for. It is an extension of a request.
#[derive(Clone, Default)]
pub(super) struct RetryAfter(Arc<OnceLock<Duration>>);

impl RetryAfter {
    /// Returns `None` if the answer has no such header, or has a date in it.
    pub(super) fn get(&self) -> Option<Duration> {
        self.0.get().copied()
    }

    fn read<B>(&self, response: &Response<B>) {
        let header = response.headers().get(RETRY_AFTER);
        if let Some(seconds) = header.and_then(|value| value.to_str().ok()?.trim().parse::<u32>().ok()) {
            _ = self.0.set(Duration::from_secs(seconds.into()));
        }
    }
}

/// Returns a service that fills in the [`RetryAfter`] of each request.
pub(super) fn service<S, In, Out>(
    inner: S,
) -> impl Service<Request<In>, Response = Response<Out>, Error = S::Error, Future: Send> + Clone + Send
where
    S: Service<Request<In>, Response = Response<Out>, Future: Send> + Clone + Send,
    In: Send,
{
    tower::service_fn(move |request: Request<In>| {
        let pause = request.extensions().get::<RetryAfter>().cloned().unwrap_or_default();
        inner.clone().oneshot(request).inspect_ok(move |response| pause.read(response))
    })
}
