//! The names that the built-in templates give to the objects of a database.

use super::super::rendered_release::{Affixes, RenderedRelease};
use super::super::running::scripts_of;
use crate::Manifest;
use crate::objects::views::ObjectExt as _;

/// The names that no setting changes: a kind, and what can follow the name of the voters.
pub(super) const FIXED_NAMES: &[(&str, &[&str])] = &[
    ("Certificate", &["-client-tls", "-node-tls"]),
    ("ConfigMap", &["-backup", "-cdc", "-dashboard", "-metrics"]),
    ("HTTPRoute", &[""]),
    ("HorizontalPodAutoscaler", &["-readers"]),
    ("Ingress", &[""]),
    ("NetworkPolicy", &[""]),
    ("PersistentVolumeClaim", &["-backup"]),
    ("PodDisruptionBudget", &["", "-readers"]),
    ("PodMonitor", &[""]),
    ("PrometheusRule", &[""]),
    ("Secret", &["-auth"]),
    ("TLSRoute", &[""]),
];

/// The same for the objects that are recognized by their content. A setting can change some of these names.
const OTHER_NAMES: &[(&str, &[&str])] = &[
    ("CronJob", &["-backup"]),
    ("Deployment", &["-prune"]),
    ("Service", &["-client", "-headless", "-readers", "-readers-headless"]),
    ("ServiceAccount", &[""]),
];

/// The names of some databases.
pub(crate) struct RenderedNames<'a>(Vec<Database<'a>>);

struct Database<'a> {
    /// An object that is in its namespace.
    home: &'a Manifest,
    /// The name of the voters, as it was rendered.
    voters: &'a str,
    affixes: Affixes<'a>,
    /// The Services that the scripts or a StatefulSet name, whatever their names are.
    services: Vec<String>,
    /// The ServiceAccount of a StatefulSet's pods.
    account: Option<&'a str>,
}

impl<'a> RenderedNames<'a> {
    pub(crate) fn read(objects: &'a [Manifest]) -> Self {
        Self(objects.iter().filter_map(Database::read).collect())
    }

    /// Whether the chart renders an object of this kind with this name for one of the databases.
    pub(crate) fn contains(&self, object: &'a Manifest) -> bool {
        // If only other objects are left, their label has the default name.
        let by_label = object.release().filter(|_| self.0.is_empty()).map(|name| Database::named(object, name));
        self.0.iter().chain(&by_label).any(|database| database.names(object))
    }
}

impl<'a> Database<'a> {
    fn named(home: &'a Manifest, voters: &'a str) -> Self {
        Self { home, voters, affixes: Affixes::default(), services: Vec::new(), account: None }
    }

    /// Reads the scripts or a StatefulSet.
    fn read(object: &'a Manifest) -> Option<Self> {
        if let Some(RenderedRelease { env, affixes }) = RenderedRelease::find(object) {
            let services = [env.headless].into_iter().chain(env.client).map(|name| affixes.added_to(name)).collect();
            return Some(Self { home: object, voters: env.set, affixes, services, account: None });
        }
        scripts_of(object)?;
        let services = object.as_set().service_name().map(str::to_owned).into_iter().collect();
        Some(Self {
            services,
            account: object.as_set().template().service_account(),
            ..Self::named(object, &object.name)
        })
    }

    fn names(&self, object: &Manifest) -> bool {
        if object.namespace.as_ref().zip(self.home.namespace.as_ref()).is_some_and(|(own, home)| own != home) {
            return false;
        }
        let is_service = object.is_kind("Service");
        let is_account = object.is_kind("ServiceAccount") && self.account == Some(&object.name);
        if is_account || is_service && self.services.contains(&object.name) {
            return true;
        }
        let Some(suffix) = self.affixes.removed_from(&object.name).and_then(|name| name.strip_prefix(self.voters))
        else {
            return false;
        };
        let is_of_pod = suffix
            .rsplit_once('-')
            .is_some_and(|(set, ordinal)| ["", "-readers"].contains(&set) && ordinal.parse::<u32>().is_ok());
        let mut known = FIXED_NAMES.iter().chain(OTHER_NAMES);
        is_service && is_of_pod || known.any(|(kind, suffixes)| object.is_kind(kind) && suffixes.contains(&suffix))
    }
}
