//! What a caller chooses: the Kubernetes cluster, the user of rqlite, time limits, and where progress goes.

use std::fmt;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

/// How to reach a cluster. The defaults are those of kubectl.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Options {
    /// The file to read instead of `$KUBECONFIG` or `~/.kube/config`.
    pub kubeconfig: Option<PathBuf>,
    /// The context to use instead of the current one.
    pub context: Option<String>,
    /// The namespace to use instead of the context's.
    pub namespace: Option<String>,
    /// The user of rqlite for all requests. Without it, each request is sent as a user of the release's Secret who may do that.
    pub login: Option<Login>,
    /// The limit for each wait, such as for pods to join, and for silence during a transfer. The default is 10 minutes.
    pub timeout: Duration,
    /// The ids of the [risks](crate::Obstacle) that a restore, a recovery or SQL may take, such as `held-backup`. A change has
    /// [its own](crate::ApplyOptions::allow).
    pub allow: Vec<String>,
    listener: Callback<Listener>,
}

type Listener = dyn Fn(Progress<'_>) + Send + Sync;

impl Options {
    /// Sets a closure that is told what long operations are doing.
    #[must_use]
    pub fn with_progress(self, listener: impl Fn(Progress<'_>) + Send + Sync + 'static) -> Self {
        Self { listener: Callback(Arc::new(listener)), ..self }
    }

    /// Returns how long a container lives that serves downloads. A download may take longer than any wait.
    pub(crate) fn helper_seconds(&self) -> u64 {
        self.timeout.as_secs().saturating_mul(3).clamp(3 * 3600, 1 << 30)
    }

    pub(crate) fn allows(&self, id: &str) -> bool {
        self.allow.iter().any(|allowed| allowed == id)
    }

    pub(crate) fn report(&self, progress: Progress<'_>) {
        (self.listener.0)(progress);
    }
}

/// A closure of the caller, with the traits of a function pointer.
pub(crate) struct Callback<F: ?Sized>(pub(crate) Arc<F>);

impl<F: ?Sized> Clone for Callback<F> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<F: ?Sized> fmt::Debug for Callback<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("closure")
    }
}

impl<F: ?Sized> UnwindSafe for Callback<F> {}
impl<F: ?Sized> RefUnwindSafe for Callback<F> {}

impl Default for Options {
    fn default() -> Self {
        Self {
            kubeconfig: None,
            context: None,
            namespace: None,
            login: None,
            timeout: Duration::from_mins(10),
            allow: Vec::new(),
            listener: Callback(Arc::new(|_| {})),
        }
    }
}

/// What a long operation is doing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Progress<'a> {
    /// A step begins, or an operation [warns](Self::is_warning) of something.
    Step(StepText<'a>),
    /// Something takes a while, for this reason.
    Waiting(&'a str),
    /// A part of a file has been copied.
    #[non_exhaustive]
    Copied {
        /// The bytes so far.
        bytes: u64,
        /// The expected size.
        total: u64,
    },
}

impl Progress<'_> {
    /// Returns whether it is a warning.
    pub fn is_warning(&self) -> bool {
        matches!(self, Self::Step(text) if text.is_warning)
    }
}

/// The text of [`Progress::Step`]. `Display` writes `warning: ` before that of a warning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StepText<'a> {
    pub(crate) text: &'a str,
    pub(crate) is_warning: bool,
}

impl<'a> StepText<'a> {
    /// Returns the text without `warning: `, for a log that has levels.
    pub fn as_str(self) -> &'a str {
        self.text
    }
}

impl fmt::Display for StepText<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_warning {
            f.write_str("warning: ")?;
        }
        f.write_str(self.text)
    }
}

/// A user of rqlite. `Debug` doesn't show the password.
#[derive(Clone, PartialEq, Eq)]
pub struct Login {
    pub(crate) name: String,
    pub(crate) password: String,
}

impl Login {
    /// Creates a login.
    pub fn new(name: &str, password: &str) -> Self {
        Self { name: name.to_owned(), password: password.to_owned() }
    }
}

impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Login").field("name", &self.name).finish_non_exhaustive()
    }
}
