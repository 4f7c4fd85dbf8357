//! Finds out whether the key `address` in the users' Secret leads to another release, as it does in a clone.

use rqchart_core::internal::UrlParts;
use rqchart_core::internal::topology::HTTP_PORT;
use rqchart_core::settings::DnsLabel;

use super::Client;
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, entries, has_labels};
use crate::releases::roles::{ObjectRole, Roles};
use crate::uploads::file_text;
use crate::users::ADDRESS_KEY;

/// An address that may name a Service, but none of the release's own.
#[derive(Debug, Clone)]
pub struct OtherAddress {
    /// Its host, without a password.
    pub host: String,
    /// The name of that Service.
    pub service: String,
    /// The namespace of that Service.
    pub namespace: String,
    /// The address of the release itself.
    pub own: String,
    /// Whether it has the port of a database, or the form that `rqchart users` writes.
    is_like_database: bool,
}

impl OtherAddress {
    /// Reads the address in the Secret `users`. `objects` are those of the release.
    pub fn find(users: &Manifest, objects: &[Manifest]) -> Option<Self> {
        let own = Client::find(objects)?;
        let url = file_text(users, ADDRESS_KEY)?;
        let UrlParts { host, port, .. } = UrlParts::split(url.trim());
        let (service, namespace) = match host.split('.').collect::<Vec<_>>()[..] {
            [service] => (service, own.namespace),
            [service, namespace] | [service, namespace, "svc", ..] | [_, service, namespace, "svc", ..] => {
                (service, namespace)
            }
            _ => return None,
        };
        let is_valid = [service, namespace].into_iter().all(|name| DnsLabel::new(name).is_some());
        if !is_valid || namespace == own.namespace && has_service(objects, service) {
            return None;
        }
        let is_like_database = port
            .and_then(|port| port.parse().ok())
            .is_some_and(|port| [own.port, HTTP_PORT.into()].contains(&port) || host.ends_with(".svc"));
        Some(Self {
            host: host.to_owned(),
            service: service.to_owned(),
            namespace: namespace.to_owned(),
            own: own.address(),
            is_like_database,
        })
    }

    /// Whether it leads to another release, and not to a proxy in front of this one. `service` is `None` if it is missing or can't be read.
    pub fn is_other_release(&self, service: Option<&Manifest>, objects: &[Manifest]) -> bool {
        // A Service that this release has too, but in another namespace, is that of its original.
        if has_service(objects, &self.service) {
            return true;
        }
        let Some(service) = service else { return self.is_like_database };
        let selects_own_pods = Client::find(objects).is_some_and(|own| {
            own.namespace == self.namespace && has_labels(own.pod.labels(), entries(&service.spec()["selector"]))
        });
        !selects_own_pods
            && Roles::read(std::slice::from_ref(service)).get(service).is_some_and(ObjectRole::is_database)
    }
}

fn has_service(objects: &[Manifest], name: &str) -> bool {
    objects.iter().any(|object| object.is_kind("Service") && object.name == name)
}
