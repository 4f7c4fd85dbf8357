//! Retries after retryable errors, within the caller's time limit, and reports progress.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::error::{Result, answered};
use crate::options::{Options, Progress, StepText};

/// The time between two attempts.
const PAUSE: Duration = Duration::from_millis(500);
/// The least time between two reports of why something takes long.
const REPORTS: Duration = Duration::from_secs(10);

impl Options {
    pub(crate) fn step(&self, text: &str) {
        self.report_step(StepText { text, is_warning: false });
    }

    pub(crate) fn warn(&self, text: &str) {
        self.report_step(StepText { text, is_warning: true });
    }

    fn report_step(&self, text: StepText<'_>) {
        super::activity::note_step(&text.to_string());
        self.report(Progress::Step(text));
    }

    /// Repeats something until it succeeds. After the time limit, returns its last error.
    pub(crate) async fn retry<T, F: Future<Output = Result<T>>>(&self, attempt: impl Fn() -> F) -> Result<T> {
        self.retry_for(self.timeout, attempt).await
    }

    /// Repeats something only after a transport error.
    pub(crate) async fn reconnect<T, F: Future<Output = Result<T>>>(&self, attempt: impl Fn() -> F) -> Result<T> {
        self.retry(|| async { answered(attempt().await) }).await?
    }

    /// Like [`retry_for`](Self::retry_for), but waits for a busy rqlited up to the whole time limit.
    pub(crate) async fn retry_while_busy<T, F>(&self, limit: Duration, attempt: impl Fn() -> F) -> Result<T>
    where
        F: Future<Output = Result<T>>,
    {
        let unless_busy = || async {
            match Box::pin(attempt()).await {
                Err(error) if error.is_busy() => Ok(Err(error)),
                result => result.map(Ok),
            }
        };
        // The outer loop gets only the errors of a busy rqlited, and the inner one all others.
        self.retry(|| async { self.retry_for(limit, unless_busy).await.map_or_else(|it| Ok(Err(it)), |it| it.map(Ok)) })
            .await?
    }

    /// Like [`retry`](Self::retry), with a shorter limit. A refusal ends it at once.
    ///
    /// Attempts with a transport error don't use up that limit. They end when such failures have lasted for the whole time limit.
    pub(crate) async fn retry_for<T, F>(&self, limit: Duration, attempt: impl Fn() -> F) -> Result<T>
    where
        F: Future<Output = Result<T>>,
    {
        let (start, limit) = (Instant::now(), limit.min(self.timeout));
        let (mut reported, mut lost, mut first_break) = ((start, String::new()), Duration::ZERO, None);
        loop {
            let begin = Instant::now();
            let error = match attempt().await {
                Err(error) if error.is_retryable() => error,
                result => return result,
            };
            let is_over = if error.is_transport_error() {
                lost += begin.elapsed() + PAUSE;
                first_break.get_or_insert_with(Instant::now).elapsed() >= self.timeout
            } else {
                first_break = None;
                start.elapsed().saturating_sub(lost) >= limit
            };
            if is_over {
                return Err(error.after_waiting(start.elapsed().as_secs()));
            }
            let reason = error.to_string();
            if reported.0.elapsed() >= REPORTS && reported.1 != reason {
                self.report(Progress::Waiting(&reason));
                reported = (Instant::now(), reason);
            }
            sleep(PAUSE).await;
        }
    }
}
