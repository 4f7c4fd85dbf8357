//! Sends a request, retries it after a transport error, and explains a refusal.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use super::Api;
use crate::connect::refusal::Refusal;
use crate::connect::request_log::RequestLog;
use crate::error::{Error, Result};

/// How long the first try may take. Later ones get three times as long.
const FIRST_TRY: Duration = Duration::from_secs(10);
/// How long a server that has worked is tried again. That is enough for its restart.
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
        let (connection, start) = (&self.connection, Instant::now());
        let (mut failures, mut pause, mut was_refused) = (0, FIRST_PAUSE, false);
        loop {
            let limit = FIRST_TRY.min(connection.timeout) * if failures == 0 && tries != Tries::One { 1 } else { 3 };
            let client = connection.client(was_refused).await?;
            let error = match timeout(limit, Box::pin(send(client, request.clone()))).await {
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
            (failures, was_refused) = (failures + 1, false);
            let is_outage =
                tries == Tries::Many && connection.has_worked() && start.elapsed() < OUTAGE.min(connection.timeout);
            if !(error.is_transport_error()
                && error.is_retryable()
                && (is_outage || failures == 1 && tries != Tries::One))
            {
                return Err(error);
            }
            sleep(pause).await;
            pause = LONGEST_PAUSE.min(2 * pause);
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
