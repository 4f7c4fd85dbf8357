//! Closes the Services for clients while the data of a release is replaced, and opens them again.
//!
//! A closed Service has one more label in its selector, which no pod has. So it keeps its addresses, and leads nowhere.
//! Connections that are already open stay so.

use std::fmt::Display;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod, Service};
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, entries, items};
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::connect::commands::Commands;
use crate::connect::guard::{Guard, Owned};
use crate::connect::kubernetes::{Api, ordinal};
use crate::error::{Error, Result, permitted};
use crate::options::Options;

/// The label in the selector. Its value is the [`Reason`].
const LABEL: &str = "rqchart/closed";
/// The annotation with the name of the release.
const NOTE: &str = "rqchart/closed-by";
const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
/// How long the Services may take to open after a failure or Ctrl-C. The API server may be the cause of that failure.
const LAST_TRY: Duration = Duration::from_secs(15);

/// Why a Service is closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reason {
    /// The database is whole: it has its earlier data, or the backup.
    ReplacingData,
    /// The database may be empty, so the Service stays closed after a failure.
    AwaitingData,
}

/// The Services for the clients of one release.
#[derive(Clone, Copy)]
pub(crate) struct Gate<'a> {
    api: &'a Api,
    options: &'a Options,
    release: &'a str,
}

impl Reason {
    /// Returns `None` for an open Service, and for other objects.
    pub(crate) fn of(object: &Manifest) -> Option<Self> {
        let label = object.spec()["selector"][LABEL].as_str().filter(|_| object.annotation(NOTE).is_some())?;
        Some(if label == Self::ReplacingData.label() { Self::ReplacingData } else { Self::AwaitingData })
    }

    fn label(self) -> &'static str {
        match self {
            Self::ReplacingData => "replacing-data",
            Self::AwaitingData => "awaiting-data",
        }
    }
}

impl<'a> Gate<'a> {
    pub(crate) fn new(api: &'a Api, options: &'a Options, release: &'a str) -> Self {
        Self { api, options, release }
    }

    /// Closes the release's Services that lead to some StatefulSets. Returns `false` after a warning if that isn't possible.
    pub(crate) async fn close(self, guard: &Guard, sets: &[Manifest], reason: Reason) -> Result<bool> {
        let Some(services) = self.services_if_closable(sets).await? else { return Ok(false) };
        for service in services.iter().filter(|service| is_for_clients(service, sets)) {
            if let Some(sentence) = stays_open(service, guard) {
                self.options.warn(&sentence);
                continue;
            }
            self.options.step(&format!("Closing Service/{} to clients", service.name));
            let mut patch = json!({});
            self.close_in(&mut patch, Reason::of(service).map_or(reason, |before| before.max(reason)));
            match self.options.retry(|| guard.patch::<Service>(&service.name, &patch)).await {
                Err(error) if error.is_missing_permission() => {
                    self.options.warn(&not_kept_away(&error));
                    return Ok(false);
                }
                result => result?,
            }
        }
        if self.has_load_balancer(&services, sets).await {
            self.options.warn("a load balancer can need minutes to reach the pods after the Services are opened");
        }
        Ok(true)
    }

    /// Whether a load balancer leads to the pods. Its controller may add a readiness gate to them, which their template lacks.
    async fn has_load_balancer(self, services: &[Manifest], sets: &[Manifest]) -> bool {
        if services.iter().any(|service| is_for_clients(service, sets) && service.spec()["type"] == "LoadBalancer") {
            return true;
        }
        let pods =
            self.api.list::<Pod>(&format!("app.kubernetes.io/instance={}", self.release)).await.unwrap_or_default();
        let is_member =
            |pod: &Manifest| sets.iter().any(|set| pod.name.rsplit_once('-').is_some_and(|(name, _)| name == set.name));
        pods.iter().any(|pod| is_member(pod) && items(&pod.spec()["readinessGates"]).next().is_some())
    }

    /// Returns why [`close`](Self::close) would leave a Service open, in sentences.
    pub(crate) async fn gaps(self, guard: &Guard, sets: &[Manifest]) -> Result<Vec<String>> {
        let mut services = match self.services(sets).await? {
            Ok(services) => services,
            Err(gap) => return Ok(vec![gap]),
        };
        services.retain(|service| is_for_clients(service, sets));
        if !services.is_empty() && !self.options.retry(|| self.api.is_allowed("", "services", "patch")).await? {
            return Ok(vec![not_kept_away(&"you may not patch Services")]);
        }
        Ok(services.iter().filter_map(|service| stays_open(service, guard)).collect())
    }

    /// Returns the Services of the namespace, or `None` after a warning if none may be closed.
    pub(crate) async fn services_if_closable(self, sets: &[Manifest]) -> Result<Option<Vec<Manifest>>> {
        Ok(self.services(sets).await?.inspect_err(|gap| self.options.warn(gap)).ok())
    }

    /// The inner error says why none may be closed.
    async fn services(self, sets: &[Manifest]) -> Result<Result<Vec<Manifest>, String>> {
        if sets.iter().any(|set| items(&set.as_set().template().json()["spec"]["readinessGates"]).next().is_some()) {
            return Ok(Err(not_kept_away(&"the pods have readinessGates, which may need the Services")));
        }
        match self.options.retry(|| self.api.list::<Service>("")).await {
            Err(error) if error.is_missing_permission() => Ok(Err(not_kept_away(&error))),
            services => services.map(Ok),
        }
    }

    /// Adds what closes a Service to its manifest, or to a patch.
    pub(crate) fn close_in(self, service: &mut Value, reason: Reason) {
        service["metadata"]["annotations"][NOTE] = self.release.into();
        service["spec"]["selector"][LABEL] = reason.label().into();
    }

    /// Returns the Services that are closed.
    pub(crate) async fn closed(self) -> Result<Vec<Manifest>> {
        Ok(self.noted().await?.into_iter().map(|it| it.object).filter(|it| Reason::of(it).is_some()).collect())
    }

    /// Whether clients are kept away from a database that may be empty.
    pub(crate) async fn awaits_data(self) -> Result<bool> {
        Ok(self.closed().await?.iter().any(|service| Reason::of(service) == Some(Reason::AwaitingData)))
    }

    /// Gives the closed Services another reason.
    pub(crate) async fn set_reason(self, reason: Reason) -> Result<()> {
        let patch = json!({ "spec": { "selector": { LABEL: reason.label() } } });
        for service in self.noted().await? {
            if Reason::of(&service.object).is_some_and(|before| before != reason) {
                self.options.retry(|| service.patch(&patch)).await?;
            }
        }
        Ok(())
    }

    /// Whether it is certain that no Service needs to be opened.
    pub(crate) async fn is_unused(self) -> bool {
        Owned::annotated::<Service>(self.api, NOTE, self.release).await.is_ok_and(|noted| noted.is_empty())
    }

    /// Opens all Services.
    pub(crate) async fn open(self) -> Result<()> {
        self.open_up_to(Reason::AwaitingData).await.map(drop)
    }

    /// Opens the Services after work that has failed or was dropped, unless the database may be empty.
    /// Returns a sentence if clients still can't connect.
    pub(crate) async fn open_if_whole(self) -> Option<String> {
        let status = Commands::new(self.release, self.api.namespace().unwrap_or_default(), self.options).status();
        match timeout(LAST_TRY.min(self.options.timeout), self.open_up_to(Reason::ReplacingData)).await {
            Ok(Ok(true)) => None,
            Ok(Ok(false)) => Some("Clients stay locked out until a backup is loaded".to_owned()),
            _ => Some(format!("Clients may still be locked out. This shows it: {status}")),
        }
    }

    /// Opens the Services at the end of the work that has closed them, and passes its result on.
    pub(crate) async fn open_after<T>(self, result: Result<T>) -> Result<T> {
        match result {
            Ok(value) => {
                let explain = |error: Error| error.after("the work is done, but clients are still locked out");
                self.open().await.map(|()| value).map_err(explain)
            }
            Err(error) => Err(self.open_if_whole().await.iter().fold(error, |error, sentence| error.and(sentence))),
        }
    }

    /// Returns whether all are open now.
    async fn open_up_to(self, limit: Reason) -> Result<bool> {
        let (patch, mut are_open) = (opening_patch(), true);
        for service in self.noted().await? {
            if Reason::of(&service.object) > Some(limit) {
                are_open = false;
            } else {
                self.options.step(&format!("Opening Service/{} to clients", service.object.name));
                self.options.retry(|| service.patch(&patch)).await?;
            }
        }
        Ok(are_open)
    }

    /// Also returns the Services whose selector another tool has put back. A user who may not list them has closed none.
    async fn noted(self) -> Result<Vec<Owned>> {
        let noted = self.options.retry(|| Owned::annotated::<Service>(self.api, NOTE, self.release)).await;
        Ok(permitted(noted)?.unwrap_or_default())
    }
}

fn not_kept_away(cause: &impl Display) -> String {
    format!("clients aren't kept away, so their writes can be lost: {cause}")
}

/// Returns why a Service isn't closed, if it belongs to somebody else.
fn stays_open(service: &Manifest, guard: &Guard) -> Option<String> {
    let standing = guard.ownership.judge(service);
    (!standing.is_part()).then(|| format!("Service/{} stays open to clients, because {standing}", service.name))
}

/// Returns the JSON merge patch that opens a Service.
pub(crate) fn opening_patch() -> Value {
    json!({ "metadata": { "annotations": { NOTE: null } }, "spec": { "selector": { LABEL: null } } })
}

/// Makes a live object look open, and returns why it was closed.
pub(crate) fn hide(object: &mut Manifest) -> Option<Reason> {
    let reason = Reason::of(object)?;
    for (map, key) in [("/metadata/annotations", NOTE), ("/spec/selector", LABEL)] {
        object.object.pointer_mut(map)?.as_object_mut()?.shift_remove(key);
    }
    Some(reason)
}

/// Whether an object is a Service that leads to the pods of some StatefulSets, and not the one by which they find each other.
pub(crate) fn is_for_clients(service: &Manifest, sets: &[Manifest]) -> bool {
    let (spec, selector) = (service.spec(), entries(&service.spec()["selector"]));
    let selects = |set: &Manifest| {
        selector.iter().all(|(key, value)| match key.as_str() {
            LABEL => true,
            POD_NAME => value.as_str().is_some_and(|pod| ordinal(&set.name, pod).is_some()),
            _ => set.as_set().template().labels().get(key) == Some(value),
        })
    };
    // During a change of its name, the old or the new headless Service may belong to none of these StatefulSets.
    let is_for_members = spec["clusterIP"] == "None" && spec["publishNotReadyAddresses"] == true
        || sets.iter().any(|set| set.as_set().service_name() == Some(&service.name));
    service.is_kind("Service") && !selector.is_empty() && !is_for_members && sets.iter().any(selects)
}

#[cfg(test)]
mod tests {
    use rqchart::{Target, render};

    use super::*;
    use crate::connect::kubernetes::runs_rqlite;

    fn objects(release: &str) -> Vec<Manifest> {
        let values = "{replicas: 1, readers: {replicas: 1}, services: {perPod: {enabled: true}}}";
        render(values, &Target::new(release, "db")).unwrap().objects()
    }

    #[test]
    fn only_the_services_for_the_clients_of_this_release_are_closed() {
        let sets: Vec<_> = objects("a").into_iter().filter(runs_rqlite).collect();
        let mut all = [objects("a"), objects("b")].concat();
        all.retain(|object| is_for_clients(object, &sets));
        let mut names: Vec<_> = all.iter().map(|service| service.name.as_str()).collect();
        names.sort_unstable();
        assert_eq!(names, ["a-0", "a-client", "a-readers"]);
    }

    #[tokio::test]
    async fn a_hidden_closure_leaves_the_selector_as_it_was() {
        let cluster = crate::connect::kubernetes::tests::cluster(Options::default(), |_, _, _| None);
        let open = objects("a").into_iter().find(|it| it.name == "a-client").unwrap();
        for reason in [Reason::ReplacingData, Reason::AwaitingData] {
            let mut service = open.clone();
            cluster.gate("a").close_in(&mut service.object, reason);
            assert_ne!(service.spec(), open.spec());
            assert_eq!((hide(&mut service), Reason::of(&service)), (Some(reason), None));
            assert_eq!(service.spec(), open.spec());
        }
    }
}
