//! Sends a request, retries it after a transport error, and explains a refusal.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use super::Api;
use crate::connect::refusal::Refusal;
use crate::connect::request_log::RequestLog;
use crate::connect::retry_after::RetryAfter;
use crate::error::{Error, Result};

/// How long the first try may take. Later ones get three times as long.
const FIRST_TRY: Duration = Duration::from_secs(10);
/// How long a server is tried again that has worked, or that answers 429. That is enough for its restart.
const OUTAGE: Duration = Duration::from_mins(1);
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(2);

/// A request, unless one of its names is invalid.
pub(super) type Built = Result<Request, kube::core::request::Error>;
pub(super) type Request = hyper::Request<Vec<u8>>;

/// The RBAC permission that a request needs.
#[derive(Clone, Copy)]
pub(super) struct RbacRule<'a> {
    pub(super) group: &'a str,
    pub(super) resource: &'a str,
    pub(super) verbs: &'static str,
}

/// How often a request may be sent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tries {
    /// It is idempotent.
    Many,
    /// The same, but it is passed on to a kubelet, which may be down for good.
    Two,
    /// It runs a command.
    One,
}

/// Sends a request once, and logs it.
pub(super) async fn logged<T, F: Future<Output = kube::Result<T>>>(
    request: Request,
    send: impl FnOnce(Request) -> F,
) -> kube::Result<T> {
    let log = RequestLog::begin("API server", &request);
    let answer = send(request).await;
    match &answer {
        Ok(_) => log.end("ok"),
        Err(kube::Error::Api(status)) => log.end(status.code),
        Err(_) => log.end("failed"),
    }
    answer
}

impl Api {
    pub(super) async fn call<T, F: Future<Output = kube::Result<T>>>(
        &self,
        (rule, tries): (RbacRule<'_>, Tries),
        request: Built,
        send: impl Fn(kube::Client, Request) -> F,
    ) -> Result<T> {
        let request = request.map_err(|error| Error::cannot("build a request", error))?;
        let connection = &self.connection;
        let end = Instant::now() + OUTAGE.min(connection.timeout);
        let (mut failures, mut backoff, mut was_refused) = (0, FIRST_PAUSE, false);
        loop {
            let limit = FIRST_TRY.min(connection.timeout) * if failures == 0 && tries != Tries::One { 1 } else { 3 };
            let client = connection.client(was_refused).await?;
            let retry_after = RetryAfter::default();
            let mut request = request.clone();
            request.extensions_mut().insert(retry_after.clone());
            let start = Instant::now();
            let answer = timeout(limit, Box::pin(send(client, request))).await;
            let is_throttled = matches!(&answer, Ok(Err(kube::Error::Api(status))) if status.code == 429);
            let error = match answer {
                Ok(Ok(answer)) => {
                    connection.note_answer(start.elapsed());
                    return Ok(answer);
                }
                Ok(Err(kube::Error::Api(status))) if status.code == 401 && !was_refused => {
                    was_refused = true;
                    continue;
                }
                Ok(Err(error)) => self.explain(rule, error),
                Err(_) => Error::failed(format!("the API server gave no answer for {} s", limit.as_secs()))
                    .into_transport_error(),
            };
            was_refused = false;
            failures += u32::from(!is_throttled);
            let pause = backoff.max(retry_after.get().unwrap_or_default());
            let has_time = Instant::now() + pause < end;
            let is_retried = match tries {
                // The server is there, and hasn't run the request.
                _ if is_throttled => has_time,
                _ if !(error.is_transport_error() && error.is_retryable()) => false,
                Tries::Many if connection.has_worked() && has_time => true,
                Tries::Many | Tries::Two => failures == 1 && pause <= LONGEST_PAUSE,
                Tries::One => false,
            };
            if !is_retried {
                return Err(error);
            }
            sleep(pause).await;
            backoff = LONGEST_PAUSE.min(2 * backoff);
        }
    }

    fn explain(&self, RbacRule { group, resource, verbs }: RbacRule<'_>, error: kube::Error) -> Error {
        let kube::Error::Api(status) = &error else {
            let at = self.connection.server().map_or_else(String::new, |server| format!(" at {server}"));
            return Error::cannot(&format!("reach the API server{at}"), error).into_transport_error();
        };
        let message = status.message.trim();
        let explained = match status.code {
            403 if Refusal::MissingPermission.fits(status) => {
                let role = self.namespace.as_ref().map_or("a ClusterRole".to_owned(), |it| format!("a Role in {it}"));
                let rule = format!("{{apiGroups: [{group:?}], resources: [{resource}], verbs: [{verbs}]}}");
                Error::forbidden(message).and(&format!("Add this rule to {role}: {rule}"))
            }
            401 => Error::forbidden("the API server doesn't accept the credentials of this context: log in again")
                .into_transport_error(),
            409 => Error::conflict(message),
            400 | 413 | 422 => Error::refused(message),
            // The server has these codes for an invalid apply, and for a webhook or kubelet that it can't reach.
            500.. if Refusal::InvalidApply.fits(status) || Refusal::Webhook.fits(status) => Error::failed(message),
            500.. if resource.starts_with("pods/") && Refusal::NoKubelet.fits(status) => Error::failed(message),
            code @ (408 | 429 | 500..) => {
                Error::failed(format!("the API server answers {code}: {message}")).into_transport_error()
            }
            _ => Error::failed(message),
        };
        explained.with_source(error)
    }
}
