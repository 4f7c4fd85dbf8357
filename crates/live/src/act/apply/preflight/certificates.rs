//! Checks the certificates of the pods that a change starts, and that the running pods would accept those.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::Action;

use super::Report;
use crate::act::apply::optional;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{is_readers, manifest, of_kind, runs_rqlite};
use crate::connect::rqlite::Mounted;
use crate::connect::sent_object::for_server;
use crate::error::{Result, permitted};
use crate::judge::certificates::{Flaw, FlawKind, Trust, flaws, trust};
use crate::judge::change::Change;
use crate::judge::change::ids::CERTIFICATE_INVALID;
use crate::judge::change::ids::UNHEALTHY;
use crate::judge::problems::{self, ProblemKind};
use crate::observe::certificates::{FLAGS, PodTls};
use crate::observe::gather::Depth;

impl Cluster {
    pub(super) async fn check_certificates(&self, change: &Change) -> Result<Report> {
        let mut found = Report::default();
        let starts = |set: &&Manifest| runs_rqlite(set) && set.as_set().replicas() > 0 && change.starts_pods(set);
        let sets: Vec<_> = change.desired.objects.iter().filter(starts).collect();
        let names: BTreeSet<_> = sets
            .iter()
            .flat_map(|set| FLAGS.map(|flag| files(set).source(flag)))
            .flatten()
            .map(|(name, _)| name)
            .collect();
        if names.is_empty() {
            return Ok(found);
        }
        let secrets = self.secrets_after(change, names).await;
        let secrets = optional("the certificates", secrets, &mut found.warnings)?.unwrap_or_default();
        let domain = change.desired.values["clusterDomain"].as_str().unwrap_or("cluster.local");
        let (commands, mut reported) = (self.commands(&change.desired.release), BTreeSet::new());
        for set in &sets {
            let service = format!("{}.{}.svc", set.as_set().service_name().unwrap_or_default(), self.namespace());
            let pods = (0..set.as_set().replicas()).map(|ordinal| format!("{}-{ordinal}", set.name));
            let uses = pods.flat_map(|pod| PodTls::read(&pod, &service, &files(set), &secrets));
            let all = uses.flat_map(|tls| flaws(&tls, Some(domain), Timestamp::now(), &commands));
            for Flaw { kind, message, next } in all.filter(|flaw| reported.insert(flaw.message.clone())) {
                match kind {
                    // A repair during an outage must not wait for another one.
                    FlawKind::Expired | FlawKind::Name | FlawKind::NotForClients
                        if !change.kind.works_during_outage() =>
                    {
                        found.add(CERTIFICATE_INVALID, format!("{message}.\n  next: {next}"));
                    }
                    FlawKind::Domain => found.warnings.push(format!(
                        "{message}. If the cluster's DNS domain isn't {domain}, set clusterDomain. Otherwise {next}"
                    )),
                    _ => {
                        found.warnings.push(format!("{message}. The pods will probably fail with it.\n  next: {next}"));
                    }
                }
            }
        }
        Box::pin(self.check_running_ca(change, &mut found)).await?;
        Ok(found)
    }

    /// Returns Secrets as they will be after a change. It leaves out those that cert-manager issues anew.
    async fn secrets_after(&self, change: &Change, names: BTreeSet<&str>) -> Result<BTreeMap<String, Manifest>> {
        let objects = &change.desired.objects;
        let read = |name| async move {
            let reissues = |it: &&Manifest| it.text("/spec/secretName") == Some(name) && change.change_of(it).is_some();
            if of_kind(objects, "Certificate").iter().any(reissues) {
                return Ok(None);
            }
            match of_kind(objects, "Secret").into_iter().find(|it| it.name == name) {
                Some(rendered) => Ok(Some(manifest(for_server(rendered)))),
                None => self.api.get::<Secret>(name).await,
            }
        };
        let secrets = try_join_all(names.into_iter().map(read)).await?;
        Ok(secrets.into_iter().flatten().map(|secret| (secret.name.clone(), secret)).collect())
    }

    /// A pod that starts with a new CA can't join pods that don't trust it. That is no matter if all pods stop first.
    async fn check_running_ca(&self, change: &Change, found: &mut Report) -> Result<()> {
        let Some(set) = change.found.objects.iter().find(|set| runs_rqlite(set) && !is_readers(set)) else {
            return Ok(());
        };
        if change
            .actions()
            .any(|action| matches!(action, Action::Scale { set: it, replicas: 0, .. } if it.name == set.name))
        {
            return Ok(());
        }
        let Some(release) = self.release_of(&set.name).await? else { return Ok(()) };
        let mut pods = change.found.pods.clone();
        pods.retain(|pod| pod.label("statefulset.kubernetes.io/pod-name").is_some());
        let uses = permitted(release.certificates(&pods, None).await)?.unwrap_or_default();
        let has_one_pod = |objects: &[Manifest]| {
            objects.iter().filter(|it| runs_rqlite(it)).map(|it| it.as_set().replicas()).sum::<u32>() <= 1
        };
        let is_alone = has_one_pod(&change.found.objects) && has_one_pod(&change.desired.objects);
        if is_alone || uses.iter().all(|tls| trust(tls, true, Timestamp::now()) == Trust::Yes) {
            return Ok(());
        }
        let seen = release.observe_at(Depth::Pods).await?.seen;
        for problem in problems::certificates::find(&seen, &uses)
            .problems
            .into_iter()
            .filter(|it| it.id == ProblemKind::CaReplaced)
        {
            let message = format!("{}.\n  next: {}", problem.message, problem.next);
            if problem.is_error && !change.kind.works_during_outage() {
                found.add(UNHEALTHY, message);
            } else {
                found.warnings.push(message);
            }
        }
        Ok(())
    }
}

fn files(set: &Manifest) -> Mounted<'_> {
    Mounted::new(set.as_set().template(), set.as_set().rqlite_container().name())
}
