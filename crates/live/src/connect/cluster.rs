//! Connects to Kubernetes as kubectl does, and finds the releases there.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use rqchart::{Chart, Target};
use rqchart_core::internal::plan::KubeContext;
use rqchart_core::release::KubeVersion;
use rqchart_core::settings::{ApiVersion, DnsLabel};

use crate::connect::commands::Commands;
use crate::connect::connection::Connection;
use crate::connect::databases::{Databases, scripts_name};
use crate::connect::gate::Gate;
use crate::connect::guard::Owned;
use crate::connect::kubernetes::Api;
use crate::connect::lease::Lock;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::options::Options;

/// A Kubernetes cluster. Clones share the connection.
#[derive(Clone)]
pub struct Cluster {
    /// For the namespace.
    pub(crate) api: Api,
    namespace: String,
    pub(crate) options: Options,
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cluster").field("namespace", &self.namespace).finish_non_exhaustive()
    }
}

impl Cluster {
    /// Reads the kubeconfig, or in a pod that names none its service account. Sends no request yet.
    ///
    /// # Errors
    /// If there is no usable configuration.
    pub async fn connect(options: Options) -> Result<Self> {
        Self::new(Connection::open(&options).await?, options)
    }

    /// Uses a client of the caller, which also renews its credentials. The kubeconfig and the context of the options only appear in
    /// proposed commands.
    ///
    /// This needs the feature `unstable-kube`, because any release may move to another major version of kube.
    ///
    /// # Errors
    /// If the namespace has an invalid name.
    #[cfg(any(test, feature = "unstable-kube"))]
    pub fn from_client(client: kube::Client, options: Options) -> Result<Self> {
        Self::new(Connection::with_client(client, &options), options)
    }

    fn new(connection: Connection, options: Options) -> Result<Self> {
        let namespace =
            options.namespace.clone().filter(|name| !name.is_empty()).unwrap_or_else(|| connection.namespace());
        if DnsLabel::new(namespace.as_str()).is_none() {
            return Err(Error::refused(format!("{namespace:?} can't be the name of a namespace")));
        }
        Ok(Self { api: Api::new(Arc::new(connection), Some(&namespace)), namespace, options })
    }

    /// Returns the name of the kubeconfig's context, if it uses one.
    #[doc(hidden)]
    pub fn context(&self) -> Option<&str> {
        self.api.connection.context()
    }

    /// Returns the flags with which printed commands reach the same cluster.
    #[doc(hidden)]
    pub fn printed_context(&self) -> KubeContext {
        KubeContext::new(self.options.context.as_deref(), self.options.kubeconfig.as_deref())
    }

    /// Returns the URL of the API server, unless the caller has brought the client.
    #[doc(hidden)]
    pub fn server(&self) -> Option<String> {
        self.api.connection.server()
    }

    /// Returns the namespace that it works in.
    pub fn namespace(&self) -> &str {
        &self.namespace
    }

    /// Returns what to render a release for: this namespace, and the server's version of Kubernetes.
    ///
    /// # Errors
    /// If the API server doesn't answer.
    pub async fn target(&self, release: &str) -> Result<Target> {
        Ok(Target { kube_version: Some(self.version().await?.to_string()), ..Target::new(release, &self.namespace) })
    }

    /// Does the same for a chart of your own. If its templates read `kubernetes.apis`, the target also has the cluster's APIs.
    ///
    /// # Errors
    /// If the API server doesn't answer.
    pub async fn target_for(&self, release: &str, chart: &Chart) -> Result<Target> {
        let mut target = self.target(release).await?;
        if chart.reads_apis() {
            // The kinds of each version need a request.
            target.api_versions =
                self.api.api_versions(|version| chart.templates_contain(&format!("{version}/"))).await?;
            target.api_versions.retain(|version| ApiVersion::new(version.as_str()).is_some());
        }
        Ok(target)
    }

    pub(crate) async fn version(&self) -> Result<KubeVersion> {
        Ok(KubeVersion::parse(&self.api.version().await?).unwrap_or(KubeVersion::DEFAULT))
    }

    /// Returns a handle that reads each object once: see [`Api::stage`]. Its releases and locks still ask each time.
    pub(crate) fn stage(&self) -> Self {
        Self { api: self.api.stage(), ..self.clone() }
    }

    #[must_use]
    #[doc(hidden)]
    pub fn without_stage(&self) -> Self {
        Self { api: self.api.without_stage(), ..self.clone() }
    }

    pub(crate) fn lock<'a>(&'a self, release: &'a str) -> Lock<'a> {
        Lock::new(&self.api, &self.options, release)
    }

    pub(crate) fn gate<'a>(&'a self, release: &'a str) -> Gate<'a> {
        Gate::new(&self.api, &self.options, release)
    }

    /// Returns the releases that operations of this cluster have locked, also if those were dropped.
    #[doc(hidden)]
    pub fn locked_releases(&self) -> Vec<String> {
        self.api.connection.locks().keys().cloned().collect()
    }

    /// Releases the lock of an operation in this namespace, so that the next run needn't wait for the Lease to expire.
    /// Drop the operation first.
    ///
    /// This also lets in the clients that the operation has kept away, unless the database may be empty. A step of the progress warns then.
    ///
    /// # Errors
    /// If the API server doesn't answer soon.
    #[doc(hidden)]
    pub async fn unlock(&self, release: &str) -> Result<()> {
        // Without the lock, another run may have closed the Services.
        if self.locked_releases().iter().any(|locked| locked == release)
            && let Some(sentence) = Box::pin(self.gate(release).open_if_whole()).await
        {
            self.options.warn(&sentence);
        }
        self.lock(release).release_dropped().await
    }

    /// Deletes the objects that operations have created for a moment, such as the Job that reads backups. Drop all operations first.
    ///
    /// # Errors
    /// If the API server doesn't answer soon.
    #[doc(hidden)]
    pub async fn delete_temporary_objects(&self) -> Result<()> {
        let deletion = tokio::time::timeout(Duration::from_secs(10), Owned::delete_temporary(&self.api, |_| true));
        deletion.await.unwrap_or_else(|_| Err(Error::failed("the API server doesn't answer")))
    }

    pub(crate) fn commands(&self, release: &str) -> Commands {
        Commands::new(release, &self.namespace, &self.options)
    }

    /// Returns the release that a StatefulSet belongs to.
    pub(crate) async fn release_of(&self, set: &str) -> Result<Option<Release>> {
        let all = self.find_named(set).await?;
        Ok(all.into_iter().find(|release| release.sets.iter().any(|other| other.name == set)))
    }

    /// Returns a release of the namespace by its name or that of its voters. Without a name, there must be only one.
    ///
    /// # Errors
    /// If there is no such release, or several. The message lists those that exist.
    pub async fn release(&self, name: Option<&str>) -> Result<Release> {
        let is_meant =
            |release: &&Release| name.is_none_or(|name| name == release.name() || name == release.voters().name);
        let stage = self.stage();
        if let Some(name) = name
            && let [release] = stage.find_named(name).await?.iter().filter(is_meant).collect::<Vec<_>>()[..]
        {
            return Ok(release.clone());
        }
        let all = stage.find(Some(&self.namespace)).await?;
        let namespace = &self.namespace;
        let problem = match (all.iter().filter(is_meant).collect::<Vec<_>>().as_slice(), name) {
            ([release], _) => return Ok((*release).clone()),
            ([], None) => format!("the namespace {namespace} has no release of rqchart"),
            ([], Some(name)) => format!("the namespace {namespace} has no release {name}"),
            _ => format!("the namespace {namespace} has several releases"),
        };
        // The user may not be allowed to look into other namespaces.
        let others = if all.is_empty() { self.releases().await.unwrap_or_default() } else { all };
        let choices = others.iter().map(|release| format!("\n  {} -n {}", release.name(), release.namespace()));
        let hint = if others.is_empty() { "" } else { ". Name one of these:" };
        Err(Error::refused(format!("{problem}{hint}{}", choices.collect::<String>())))
    }

    /// Returns the releases of all namespaces.
    ///
    /// # Errors
    /// If StatefulSets and ConfigMaps can't be read.
    pub async fn releases(&self) -> Result<Vec<Release>> {
        self.find(None).await
    }

    pub(crate) async fn find(&self, namespace: Option<&str>) -> Result<Vec<Release>> {
        Ok(self.recognize(Databases::read_all(&self.api.in_namespace(namespace)).await?))
    }

    /// Returns the releases of the namespace that a name can mean, and their twins.
    async fn find_named(&self, name: &str) -> Result<Vec<Release>> {
        Ok(self.recognize(Databases::read_named(&self.api, name, &[]).await?))
    }

    fn recognize(&self, Databases { sets, scripts }: Databases) -> Vec<Release> {
        let mut releases = Vec::new();
        for (name, config_map) in scripts {
            let own_sets = sets.iter().filter(|set| scripts_name(set).as_ref() == Some(&name));
            let objects = own_sets.cloned().chain(config_map).collect();
            let (namespace, scripts) = name;
            releases.extend(Release::new(&self.api.in_namespace(Some(&namespace)), objects, scripts, &self.options));
        }
        let labels: Vec<_> = releases.iter().map(|it| (it.namespace().to_owned(), it.name().to_owned())).collect();
        for (release, label) in releases.iter_mut().zip(&labels) {
            if labels.iter().filter(|other| *other == label).count() > 1 {
                release.use_name_of_voters();
            }
        }
        releases
    }
}
