//! Reads StatefulSets with the ConfigMaps of their scripts. Other tools overwrite labels, so the scripts identify a database.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use rqchart::Manifest;
use rqchart::internal::plan::scripts_of;
use rqchart_core::settings::DnsLabel;

use crate::connect::kubernetes::Api;
use crate::error::Result;

/// The namespace and the name of a ConfigMap with scripts.
type ScriptsName = (String, String);

pub(super) struct Databases {
    /// All StatefulSets, also those of other products.
    pub(super) sets: Vec<Manifest>,
    /// The scripts that were requested, each with its ConfigMap unless that is gone.
    pub(super) scripts: Vec<(ScriptsName, Option<Manifest>)>,
}

impl Databases {
    pub(super) async fn read_all(api: &Api) -> Result<Self> {
        let sets = api.list::<StatefulSet>("").await?;
        let names = sets.iter().filter_map(scripts_name).collect();
        Self::with_scripts(api, sets, names).await
    }

    /// Reads only the scripts of the StatefulSets that have a name or instance label, or are among some manifests, and
    /// those of their twins.
    pub(super) async fn read_named(api: &Api, name: &str, manifests: &[&Manifest]) -> Result<Self> {
        let api = api.stage();
        // The stage keeps this answer. If the guess is right, that saves a round trip.
        let usual = format!("{name}-scripts");
        let guess = manifests.iter().find_map(|it| scripts_of(it)).unwrap_or(&usual);
        let read_ahead = async {
            if DnsLabel::new(name).is_some() {
                _ = api.get::<ConfigMap>(guess).await;
            }
        };
        let (sets, ()) = tokio::join!(api.list::<StatefulSet>(""), read_ahead);
        let sets = sets?;
        let is_named = |set: &&Manifest| {
            set.name == name || manifests.iter().any(|it| it.is_kind(&set.kind) && it.name == set.name)
        };
        let labels: Vec<_> = sets.iter().filter(is_named).map(Manifest::release).chain([Some(name)]).collect();
        let names = sets.iter().filter(|set| labels.contains(&set.release())).filter_map(scripts_name).collect();
        Self::with_scripts(&api, sets, names).await
    }

    async fn with_scripts(api: &Api, sets: Vec<Manifest>, names: BTreeSet<ScriptsName>) -> Result<Self> {
        let read = |(namespace, name): ScriptsName| async move {
            let object = api.in_namespace(Some(&namespace)).get::<ConfigMap>(&name).await;
            object.map(|object| ((namespace, name), object))
        };
        Ok(Self { sets, scripts: try_join_all(names.into_iter().map(read)).await? })
    }
}

pub(super) fn scripts_name(set: &Manifest) -> Option<ScriptsName> {
    Some((set.namespace.clone()?, scripts_of(set)?.to_owned()))
}
