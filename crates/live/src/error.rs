//! Why an operation has failed.

mod obstacle;

use std::collections::BTreeSet;
use std::fmt;
use std::io;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::path::Path;
use std::sync::Arc;

use rqchart::Findings;
use rqchart_core::diagnostic::Severity;
use rqchart_core::internal::diagnostic::printable;

pub use obstacle::Obstacle;

/// Why an operation has failed. The message says what to do, and never contains a password.
///
/// The message includes the causes from Kubernetes and the system. Only invalid values have a [`source`](std::error::Error::source):
/// their [`findings`](Self::findings). So a printed chain has each cause once. `Debug` writes the message and the findings.
///
/// # Example
///
/// ```no_run
/// # async fn example(cluster: rqchart_live::Cluster, desired: rqchart_live::Desired) {
/// use rqchart_live::{ApplyOptions, ReleaseState};
///
/// match cluster.deploy(&desired, &ApplyOptions::default()).await {
///     Ok(revision) => println!("revision {}", revision.number),
///     Err(error) if error.can_retry() => println!("trying again later: {error}"),
///     Err(error) if error.release_state() == Some(ReleaseState::Reverted) => println!("undone: {error}"),
///     Err(error) => println!("{} checks have refused: {error}", error.obstacles().len()),
/// }
/// # }
/// ```
#[derive(Clone)]
pub struct Error {
    kind: ErrorKind,
    message: String,
    /// The sentences that follow the message, each on a line of its own.
    advice: Vec<String>,
    /// The error of a library, which the message already describes.
    cause: Option<Arc<dyn std::error::Error + Send + Sync>>,
    is_transport: bool,
    detail: Option<Detail>,
    state: Option<ReleaseState>,
    obstacles: Box<[Obstacle]>,
}

/// What a change that has failed has left of its release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReleaseState {
    /// The change hasn't begun.
    Unchanged,
    /// The change has stopped between its steps. The same call goes on there.
    Unfinished,
    /// The change was undone, and the release is in its last working state.
    Reverted,
    /// Some steps of the change stay. The message says which, and how to go back.
    HalfChanged,
}

/// What callers need to know about an error, apart from its kind.
#[derive(Clone, PartialEq)]
enum Detail {
    Busy,
    Damaged,
    /// The message says why this pod isn't Ready.
    Unready(Box<str>),
    InvalidValues(Box<Findings>),
}

/// The error of a library.
pub(crate) type Cause = Box<dyn std::error::Error + Send + Sync>;

/// The kind of an [`Error`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// Kubernetes or rqlited doesn't allow a request.
    Forbidden,
    /// Somebody else has changed an object, or is changing the release.
    Conflict,
    /// The operation doesn't fit its input or the state of the cluster, so it isn't retryable.
    Refused,
    /// A pod gives no answer.
    NoAnswer,
    /// Something else went wrong, or took too long.
    Failed,
}

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

impl Error {
    /// Returns its kind.
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// Returns what has become of the release, if the error comes from planning, applying or finishing a change.
    pub fn release_state(&self) -> Option<ReleaseState> {
        self.state
    }

    /// Returns the preflight checks that have refused a change, a restore, a recovery or SQL.
    pub fn obstacles(&self) -> &[Obstacle] {
        &self.obstacles
    }

    /// Returns what is wrong with the values, if they are invalid. The message only names the settings.
    pub fn findings(&self) -> Option<&Findings> {
        match &self.detail {
            Some(Detail::InvalidValues(findings)) => Some(findings),
            _ => None,
        }
    }

    /// Sets the state of the release, unless the code that knows more has done so.
    pub(crate) fn with_state(self, state: ReleaseState) -> Self {
        Self { state: self.state.or(Some(state)), ..self }
    }

    pub(crate) fn with_obstacles(self, obstacles: Vec<Obstacle>) -> Self {
        Self { obstacles: obstacles.into(), ..self }
    }

    fn new(kind: ErrorKind, message: String) -> Self {
        Self {
            kind,
            message,
            advice: Vec::new(),
            cause: None,
            is_transport: false,
            detail: None,
            state: None,
            obstacles: Box::default(),
        }
    }

    pub(crate) fn forbidden(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Forbidden, message.into())
    }

    pub(crate) fn conflict(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Conflict, message.into())
    }

    pub(crate) fn refused(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Refused, message.into())
    }

    pub(crate) fn failed(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Failed, message.into())
    }

    pub(crate) fn invalid_values(findings: Findings) -> Self {
        let errors = findings.iter().filter(|finding| finding.severity == Severity::Error && !finding.path.is_empty());
        let settings: BTreeSet<_> = errors.map(|finding| printable(&finding.dotted_path())).collect();
        let mut message = "the values are invalid".to_owned();
        if !settings.is_empty() {
            message.push_str(&format!(" at {}", Vec::from_iter(settings).join(", ")));
        }
        Self { detail: Some(Detail::InvalidValues(Box::new(findings))), ..Self::refused(message) }
    }

    pub(crate) fn no_answer(pod: &str) -> Self {
        Self::new(ErrorKind::NoAnswer, format!("{pod} doesn't answer"))
    }

    pub(crate) fn cluster_changed() -> Self {
        Self::refused("the cluster has changed meanwhile: start again")
    }

    pub(crate) fn is_retryable(&self) -> bool {
        matches!(self.kind, ErrorKind::NoAnswer | ErrorKind::Conflict | ErrorKind::Failed)
    }

    /// Whether RBAC forbids a request although the credentials are good.
    pub(crate) fn is_missing_permission(&self) -> bool {
        self.kind == ErrorKind::Forbidden && !self.is_transport
    }

    /// Whether the API server or the way to it has failed. That says nothing about the release.
    pub(crate) fn is_transport_error(&self) -> bool {
        self.is_transport
    }

    pub(crate) fn into_transport_error(self) -> Self {
        Self { is_transport: true, ..self }
    }

    /// Whether rqlited is in a write, a snapshot or a backup. Their time grows with the database.
    pub(crate) fn is_busy(&self) -> bool {
        self.detail == Some(Detail::Busy)
    }

    pub(crate) fn busy(message: String) -> Self {
        Self { detail: Some(Detail::Busy), ..Self::failed(message) }
    }

    /// Whether a database file has failed its integrity check, or is gone.
    pub(crate) fn is_damage(&self) -> bool {
        self.detail == Some(Detail::Damaged)
    }

    pub(crate) fn damaged(message: String) -> Self {
        Self { detail: Some(Detail::Damaged), ..Self::refused(message) }
    }

    pub(crate) fn unready(pod: &str, reason: &str) -> Self {
        Self { detail: Some(Detail::Unready(pod.into())), ..Self::failed(format!("{pod} isn't Ready: {reason}")) }
    }

    /// Whether both errors say why the same pod isn't Ready.
    pub(crate) fn has_same_pod(&self, other: &Self) -> bool {
        matches!(self.detail, Some(Detail::Unready(_))) && self.detail == other.detail
    }

    /// Returns what has gone wrong, without the sentences that were [added](Self::and).
    pub(crate) fn reason(&self) -> &str {
        &self.message
    }

    pub(crate) fn advice(&self) -> Option<String> {
        (!self.advice.is_empty()).then(|| self.advice.join("\n"))
    }

    /// Keeps the error of a library for [`causes`](Self::causes). The message must describe it.
    pub(crate) fn with_source(self, cause: impl Into<Cause>) -> Self {
        Self { cause: Some(cause.into().into()), ..self }
    }

    /// Returns the errors that have led to this one, the nearest first.
    pub(crate) fn causes(&self) -> impl Iterator<Item = &(dyn std::error::Error + 'static)> {
        let all =
            std::iter::successors(Some(self as &dyn std::error::Error), |error| match error.downcast_ref::<Self>() {
                Some(own) => Some(own.cause.as_deref()?),
                None => error.source(),
            });
        all.skip(1)
    }

    /// Says that waiting wouldn't help, whatever has ended the last attempt.
    pub(crate) fn given_up(self) -> Self {
        Self { kind: ErrorKind::Failed, is_transport: false, ..self }
    }

    /// Says that waiting hasn't helped.
    pub(crate) fn after_waiting(self, seconds: u64) -> Self {
        Self { kind: ErrorKind::Failed, ..self }.after(&format!("after {seconds} s"))
    }

    /// An error of a library, with its causes. `action` follows "cannot".
    pub(crate) fn cannot(action: &str, error: impl Into<Cause>) -> Self {
        let (mut message, error) = (format!("cannot {action}"), error.into());
        for cause in std::iter::successors(Some(&*error as &dyn std::error::Error), |error| error.source())
            .map(ToString::to_string)
        {
            if !message.contains(&cause) {
                message.push_str(&format!(": {cause}"));
            }
        }
        Self::failed(message).with_source(error)
    }

    pub(crate) fn file(verb: &str, path: &Path, error: io::Error) -> Self {
        Self::cannot(&format!("{verb} {}", path.display()), error)
    }

    /// Says what was being done.
    pub(crate) fn after(self, context: &str) -> Self {
        Self { message: format!("{context}: {}", self.message), ..self }
    }

    /// Adds a sentence.
    pub(crate) fn and(mut self, sentence: &str) -> Self {
        self.advice.push(sentence.to_owned());
        self
    }
}

/// Turns a missing RBAC permission into `None`.
pub(crate) fn permitted<T>(result: Result<T>) -> Result<Option<T>> {
    result.map(Some).or_else(|error| if error.is_missing_permission() { Ok(None) } else { Err(error) })
}

/// Tells a transport error, which becomes the outer error, from all answers.
pub(crate) fn answered<T>(result: Result<T>) -> Result<Result<T>> {
    match result {
        Err(error) if error.is_transport_error() => Err(error),
        answer => Ok(answer),
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)?;
        self.advice.iter().try_for_each(|sentence| write!(f, "\n{sentence}"))
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")?;
        self.findings().map_or(Ok(()), |findings| write!(f, "\n{findings}"))
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(self.findings()?)
    }
}

impl PartialEq for Error {
    fn eq(&self, other: &Self) -> bool {
        self.kind == other.kind && self.to_string() == other.to_string() && self.findings() == other.findings()
    }
}

impl Eq for Error {}

// The cause is only read.
impl UnwindSafe for Error {}
impl RefUnwindSafe for Error {}

#[cfg(test)]
mod tests {
    use rqchart::values::Layer;
    use rqchart::{Renderer, Target};

    use super::*;
    use crate::Desired;

    /// Prints an error and its sources, as `anyhow` does.
    fn chain(error: &(dyn std::error::Error + 'static)) -> String {
        let chain = std::iter::successors(Some(error), |error| error.source());
        chain.map(ToString::to_string).collect::<Vec<_>>().join(": ")
    }

    #[test]
    fn a_printed_chain_has_a_cause_from_the_system_once() {
        let error = Error::file("read", Path::new("a.sqlite"), io::Error::other("the disk is gone"));
        assert_eq!(chain(&error), "cannot read a.sqlite: the disk is gone");
        assert_eq!(format!("{error:?}"), chain(&error));
        assert!(Error::no_answer("a-0").with_source(error).causes().any(<dyn std::error::Error>::is::<io::Error>));
    }

    #[test]
    fn a_printed_chain_has_each_finding_once() {
        let layers = [Layer::Set("replicas=no,storage.size=large")];
        let error = Desired::render(&Renderer::built_in(), &Target::default(), &layers).unwrap_err();
        let findings = error.findings().unwrap();
        assert_eq!(findings.len(), 2);
        assert_eq!(chain(&error), format!("the values are invalid at replicas, storage.size: {findings}"));
        assert_eq!(format!("{error:?}"), format!("{error}\n{findings}"));
        assert!(std::error::Error::source(&error).unwrap().is::<Findings>());
    }
}
