//! What the holder of a [lock](super::lease) is doing, as its work notes it and as other runs read it from the Lease.

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

/// The annotation of the Lease that has a [`Holder`].
pub(super) const ANNOTATION: &str = "rqchart/holder";
const MAX_STEP: usize = 200;

tokio::task_local! {
    static CURRENT: Arc<Activity>;
}

/// A run that has a Lease.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Holder {
    pub(super) identity: String,
    step: Option<String>,
    /// Whether it only waits for the application, so that a rollback may stop it.
    pub(super) only_waits: bool,
}

impl Holder {
    /// An older rqchart writes no annotation, and leaves that of its predecessor.
    pub(super) fn read(lease: &Manifest) -> Self {
        let identity = lease.text("/spec/holderIdentity").unwrap_or("a process").to_owned();
        let noted = lease.annotation(ANNOTATION).and_then(|text| serde_json::from_str::<Self>(text).ok());
        noted.filter(|noted| noted.identity == identity).unwrap_or(Self { identity, ..Self::default() })
    }
}

/// Writes `process 12 on laptop since 2027-01-03T10:00:00.000Z, at "Step 2 of 3: Wait for Deployment/web"`.
impl fmt::Display for Holder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.step {
            Some(step) => write!(f, "{}, at {step:?}", self.identity),
            None => write!(f, "{}, which doesn't say its step", self.identity),
        }
    }
}

/// The state of this process as a holder.
pub(crate) struct Activity {
    holder: Mutex<Holder>,
    /// Tells that other runs should see a change at once.
    pub(super) changed: Notify,
}

impl Activity {
    pub(super) fn begin() -> Arc<Self> {
        let identity = format!("{} since {:.3}", this_process(), Timestamp::now());
        Arc::new(Self { holder: Mutex::new(Holder { identity, ..Holder::default() }), changed: Notify::new() })
    }

    pub(super) fn holder(&self) -> MutexGuard<'_, Holder> {
        self.holder.lock().expect("no holder panics")
    }

    /// Runs some work that notes its steps here.
    pub(super) fn around<F: Future>(self: &Arc<Self>, work: F) -> impl Future<Output = F::Output> + use<F> {
        CURRENT.scope(Arc::clone(self), work)
    }
}

/// Returns a text such as `process 12 on laptop`.
#[expect(clippy::disallowed_methods, reason = "only the machine knows its name")]
pub(super) fn this_process() -> String {
    let variable = ["HOSTNAME", "COMPUTERNAME"].iter().find_map(|name| std::env::var(name).ok());
    let host = variable.or_else(|| std::fs::read_to_string("/etc/hostname").ok()).unwrap_or_default();
    let place = host.split_whitespace().next().map_or_default(|name| format!(" on {name}"));
    format!("process {}{place}", std::process::id())
}

/// Notes a line of the progress, if it is that of work under a lock. An indented line only adds to the one before.
pub(super) fn note_step(text: &str) {
    let Some(line) = text.lines().next().filter(|line| !line.starts_with(' ')) else { return };
    _ = CURRENT.try_with(|activity| activity.holder().step = Some(line.chars().take(MAX_STEP).collect()));
}

/// Runs a wait for the application, which changes nothing. A rollback may drop it, with all work under the lock. If it is dropped,
/// the holder still says that it has only waited.
pub(crate) async fn only_waiting<T>(wait: impl Future<Output = T>) -> T {
    _ = CURRENT.try_with(|activity| {
        activity.holder().only_waits = true;
        activity.changed.notify_one();
    });
    let result = wait.await;
    _ = CURRENT.try_with(|activity| activity.holder().only_waits = false);
    result
}
