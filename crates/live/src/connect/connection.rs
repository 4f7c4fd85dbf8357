//! The connection to an API server. It gets new credentials when the old ones expire.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use tokio::sync::Semaphore;

use super::cache::Cache;
use super::kubeconfig::{self, Context};
use super::{client, credentials};
use crate::error::{Error, Result};
use crate::options::Options;

/// Credentials are kept at least so long, because many requests are refused at the same time.
const MIN_AGE: Duration = Duration::from_secs(2);

/// Each request under way needs a connection of its own, and so a file descriptor.
const MAX_REQUESTS: usize = 128;

pub(crate) struct Connection {
    /// `None` if the caller has brought the client.
    context: Option<Context>,
    session: Mutex<Session>,
    /// Is held while credentials are renewed.
    renewal: Mutex<()>,
    /// The shortest time in which the server has answered.
    round_trip: Mutex<Option<Duration>>,
    /// The holder of each Lease that was taken through this connection, by release.
    locks: Mutex<BTreeMap<String, std::sync::Arc<super::activity::Activity>>>,
    /// The objects that operations have created for a moment, and haven't deleted yet.
    temporary: Mutex<Vec<Manifest>>,
    cache: Mutex<Cache>,
    /// Limits the requests for objects that are under way.
    pub(super) requests: Semaphore,
    /// The longest silence that the caller accepts.
    pub(crate) timeout: Duration,
}

/// A client with one set of credentials.
#[derive(Clone)]
struct Session {
    client: kube::Client,
    began: Timestamp,
    expires: Option<Timestamp>,
}

impl Connection {
    /// Reads the kubeconfig and runs its exec plugin. Sends no request.
    pub(crate) async fn open(options: &Options) -> Result<Self> {
        let options = options.clone();
        blocking(move || {
            let context = kubeconfig::choose(options.kubeconfig.as_deref(), options.context.as_deref())?;
            let session = Session::begin(&context)?;
            Ok(Self::new(Some(context), session, &options))
        })
        .await
    }

    #[cfg(any(test, feature = "unstable-kube"))]
    pub(crate) fn with_client(client: kube::Client, options: &Options) -> Self {
        Self::new(None, Session { client, began: Timestamp::now(), expires: None }, options)
    }

    fn new(context: Option<Context>, session: Session, options: &Options) -> Self {
        Self {
            context,
            session: session.into(),
            renewal: ().into(),
            round_trip: Mutex::default(),
            locks: Mutex::default(),
            temporary: Mutex::default(),
            cache: Mutex::default(),
            requests: Semaphore::new(MAX_REQUESTS),
            timeout: options.timeout,
        }
    }

    pub(crate) fn namespace(&self) -> String {
        self.session().client.default_namespace().to_owned()
    }

    pub(crate) fn context(&self) -> Option<&str> {
        self.context.as_ref()?.name.as_deref()
    }

    /// Returns the URL without a user and password.
    pub(crate) fn server(&self) -> Option<String> {
        let url = &self.context.as_ref()?.server;
        let address = url.authority()?.as_str().rsplit('@').next()?;
        Some(format!("{}://{address}{}", url.scheme()?, url.path().trim_end_matches('/')))
    }

    /// Whether the server has ever answered. Before that, a failure is more likely a wrong address than an outage.
    pub(crate) fn has_worked(&self) -> bool {
        self.round_trip().is_some()
    }

    pub(super) fn round_trip(&self) -> Option<Duration> {
        *self.round_trip.lock().expect("no holder panics")
    }

    pub(crate) fn note_answer(&self, time: Duration) {
        let mut shortest = self.round_trip.lock().expect("no holder panics");
        *shortest = Some(shortest.unwrap_or(time).min(time));
    }

    /// Returns a client whose credentials haven't expired. With `was_refused`, they count as expired.
    pub(crate) async fn client(self: &Arc<Self>, was_refused: bool) -> Result<kube::Client> {
        let (session, now) = (self.session().clone(), Timestamp::now());
        let has_expired = was_refused || session.expires.is_some_and(|end| end <= now);
        if !has_expired || self.has_worked() && now < session.began + MIN_AGE {
            return Ok(session.client);
        }
        // The renewal goes on if this request is dropped, so a plugin that waits for a login runs only once.
        let connection = Arc::clone(self);
        blocking(move || connection.renew(session.began)).await
    }

    /// Replaces the session that began at a time, unless another request has done so.
    fn renew(&self, began: Timestamp) -> Result<kube::Client> {
        let _alone = self.renewal.lock().expect("no holder panics");
        if let Some(context) = self.context.as_ref().filter(|_| self.session().began == began) {
            credentials::refresh_oidc(context)?;
            let session = Session::begin(&context.with_current_user()).map_err(Error::into_transport_error)?;
            *self.session() = session;
        }
        Ok(self.session().client.clone())
    }

    pub(crate) fn locks(
        &self,
    ) -> std::sync::MutexGuard<'_, BTreeMap<String, std::sync::Arc<super::activity::Activity>>> {
        self.locks.lock().expect("no holder panics")
    }

    pub(super) fn temporary(&self) -> std::sync::MutexGuard<'_, Vec<Manifest>> {
        self.temporary.lock().expect("no holder panics")
    }

    pub(super) fn cache(&self) -> std::sync::MutexGuard<'_, Cache> {
        self.cache.lock().expect("no holder panics")
    }

    fn session(&self) -> std::sync::MutexGuard<'_, Session> {
        self.session.lock().expect("no holder panics")
    }
}

impl Session {
    fn begin(context: &Context) -> Result<Self> {
        let credentials = credentials::get(context)?;
        Ok(Self {
            client: client::build(context, &credentials)?,
            began: Timestamp::now(),
            expires: credentials.expires,
        })
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    tokio::task::spawn_blocking(work).await.map_err(|error| Error::cannot("use the kubeconfig", error))?
}
