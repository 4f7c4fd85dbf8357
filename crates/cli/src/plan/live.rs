//! Fetches the objects of a release with kubectl. [`inventory`] says which they are.
//!
//! Objects are looked for by the release's label, and by the names of the new objects: other tools overwrite labels. If nothing
//! is found, the release may have another name or namespace, so the other rqlite releases are looked for, too.

use rqchart::Manifest;
use rqchart::internal::objects as manifests;
use rqchart::internal::ownership::{Ownership, Standing, is_same};
use rqchart::internal::plan::{inventory, left_claims};
use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;

use super::kubectl::{self, Answer, FORBIDDEN, Kubectl};
use crate::failure::Failure;

/// Kinds that a plan can't do without: they say which pods and disks exist, and which pods vote.
const REQUIRED: &[&str] = &["StatefulSet", "ConfigMap"];

/// The release to look for.
pub(crate) struct ReleaseQuery<'a> {
    pub(crate) kubectl: Kubectl<'a>,
    pub(crate) name: String,
    pub(crate) namespace: String,
    /// Whether the user gave both. Otherwise the release may have another name, or be in another namespace.
    pub(crate) is_explicit: bool,
}

/// The objects of a release in the cluster.
#[derive(Default)]
pub(crate) struct LiveObjects {
    pub(crate) objects: Vec<Manifest>,
    pub(crate) forbidden: Vec<Forbidden>,
    /// Whether the objects include all StorageClasses.
    pub(crate) has_all_classes: bool,
    /// A sentence for each object of somebody else that the new manifests would overwrite.
    pub(crate) taken: Vec<String>,
    /// The kinds that were listed.
    listed: Vec<Resource>,
}

/// A kind that the user has no RBAC permission to read.
pub(crate) struct Forbidden {
    pub(crate) kind: String,
    /// The server's message.
    pub(crate) reason: String,
}

/// A kind, with the name that kubectl knows it by.
type Resource = (String, String);

/// Reads the objects of all kinds that the chart can render or that `new` contains.
///
/// `is_first_install`: the user has confirmed that there is no such release yet.
pub(crate) fn objects(
    release: &ReleaseQuery<'_>,
    new: &[Manifest],
    is_first_install: bool,
) -> Result<LiveObjects, Failure> {
    let resources =
        inventory::kinds(new).into_iter().map(|(version, kind)| (resource(&version, kind), kind.to_owned()));
    let (built_in, optional): (Vec<_>, Vec<_>) = resources.partition(|(_, kind)| in_chart(kind).is_some());
    let selector = inventory::selector(&release.name);
    let mut found = LiveObjects::default();
    for kinds in std::iter::once(built_in).chain(optional.into_iter().map(|kind| vec![kind])) {
        found.read(release.kubectl, kinds, &["-n", &release.namespace, "-l", &selector])?;
    }
    if new.iter().any(Manifest::is_prerendered) {
        let (mut application, selector) = (LiveObjects::default(), inventory::application_selector(&release.name));
        application.read(release.kubectl, found.listed.clone(), &["-n", &release.namespace, "-l", &selector])?;
        found.add(application.objects, application.forbidden);
    }
    if let Some(Forbidden { kind, reason }) = found.forbidden.iter().find(|it| REQUIRED.contains(&it.kind.as_str())) {
        return Err(Failure::new(format!("a plan needs the {kind} objects, but they can't be read: {reason}")));
    }
    found.forbidden.retain(|it| it.kind != "Job" || new.iter().any(|job| job.kind == it.kind && !job.is_binder()));
    found.read_by_name(new, release)?;
    found.leave_out_others(new, release);
    let is_set = |object: &Manifest| object.is_kind("StatefulSet");
    if new.iter().any(is_set) && !found.objects.iter().any(is_set) && !is_first_install {
        found.check_first_install(release)?;
    }
    Ok(found)
}

/// Reads all objects of a namespace that can belong to a hand-written cluster, whose labels aren't known.
pub(crate) fn namespace_objects(release: &ReleaseQuery<'_>) -> Result<LiveObjects, Failure> {
    const KINDS: &str = "StatefulSet Deployment Service ConfigMap PersistentVolumeClaim HorizontalPodAutoscaler \
                         PodDisruptionBudget NetworkPolicy Ingress";
    let kinds = kinds::all().filter(|kind| KINDS.split(' ').any(|name| name == kind.name));
    let mut found = LiveObjects::default();
    let kinds = kinds.map(|kind| (kind.resource(), kind.name.to_owned())).collect();
    found.read(release.kubectl, kinds, &["-n", &release.namespace])?;
    Ok(found)
}

impl LiveObjects {
    /// Adds those objects and refusals that it doesn't have yet.
    pub(crate) fn add(&mut self, mut objects: Vec<Manifest>, mut forbidden: Vec<Forbidden>) {
        objects
            .retain(|new| self.objects.iter().all(|it| it.name != new.name || !it.group_kind().is(new.group_kind())));
        forbidden.retain(|new| self.forbidden.iter().all(|it| it.kind != new.kind));
        self.objects.append(&mut objects);
        self.forbidden.append(&mut forbidden);
    }

    /// Reads several kinds with one call, and calls again without the kinds that are unknown or forbidden.
    fn read(&mut self, kubectl: Kubectl<'_>, mut kinds: Vec<Resource>, place: &[&str]) -> Result<(), Failure> {
        while !kinds.is_empty() {
            let names = kinds.iter().map(|(resource, _)| resource.as_str()).collect::<Vec<_>>().join(",");
            let arguments = [&[names.as_str()], place].concat();
            let errors = match kubectl.get(&arguments)? {
                Answer::Objects(text) => {
                    self.objects.extend(parse(&text)?);
                    self.listed.extend(kinds);
                    break;
                }
                Answer::UnknownKind(error) => {
                    // kubectl names the first unknown kind only, and returns no objects.
                    let is_single = kinds.len() == 1;
                    let (missing, others): (Vec<_>, Vec<_>) = kinds
                        .into_iter()
                        .partition(|(resource, _)| is_single || error.contains(&format!("{resource:?}")));
                    if missing.is_empty() || missing.iter().any(|(_, kind)| REQUIRED.contains(&kind.as_str())) {
                        return Err(kubectl::failed(&arguments, &error));
                    }
                    kinds = others;
                    continue;
                }
                Answer::Forbidden(errors) => errors,
            };
            let (count, known) = (kinds.len(), self.forbidden.len());
            let mut others = Vec::new();
            for (resource, kind) in kinds {
                match refusal(&errors, &resource, count) {
                    Some(reason) => self.forbidden.push(Forbidden { kind, reason: reason.to_owned() }),
                    None => others.push((resource, kind)),
                }
            }
            if self.forbidden.len() == known {
                return Err(kubectl::failed(&arguments, &errors));
            }
            kinds = others;
        }
        Ok(())
    }

    /// Reads those objects that have the name of a new one, but not the release's label.
    fn read_by_name(&mut self, new: &[Manifest], release: &ReleaseQuery<'_>) -> Result<(), Failure> {
        let is_known = |object: &Manifest| {
            self.objects.iter().any(|it| it.name == object.name && it.group_kind().is(object.group_kind()))
        };
        let mut names = Vec::new();
        for object in new.iter().filter(|object| !is_known(object)) {
            if let Some((resource, _)) = self.listed.iter().find(|(_, kind)| object.is_kind(kind)) {
                names.push(format!("{resource}/{}", object.name));
            }
            names.extend(inventory::claim_prefixes(object).iter().map(|it| format!("persistentvolumeclaims/{it}-0")));
        }
        if names.is_empty() {
            return Ok(());
        }
        let arguments: Vec<_> = names.iter().map(String::as_str).chain(["-n", &release.namespace]).collect();
        match release.kubectl.get(&arguments)? {
            Answer::Objects(text) => self.objects.extend(parse(&text)?),
            Answer::UnknownKind(errors) | Answer::Forbidden(errors) => {
                return Err(kubectl::failed(&arguments, &errors));
            }
        }
        Ok(())
    }

    /// Leaves out the objects of other databases with the release's label, so that the plan doesn't delete them.
    fn leave_out_others(&mut self, new: &[Manifest], release: &ReleaseQuery<'_>) {
        let ownership =
            Ownership::new((&release.namespace, &release.name), &[], new, self.objects.clone()).or_by_label();
        self.objects.retain(|object| {
            let Standing::Foreign(reason) = ownership.judge(object) else { return true };
            let is_overwritten = new.iter().any(|it| is_same(it, object));
            self.taken.extend(
                is_overwritten
                    .then(|| format!("the manifests overwrite {}, although {reason}", ownership.describe(object))),
            );
            // The planner knows the objects of other products.
            is_overwritten || !(object.is_from_chart() || object.has_rqlite_label())
        });
    }

    /// Returns an error unless a release without a StatefulSet is certainly new.
    fn check_first_install(&self, release: &ReleaseQuery<'_>) -> Result<(), Failure> {
        let ReleaseQuery { kubectl, name, namespace, is_explicit } = release;
        let confirm = "If this is a first install, confirm it with --first-install";
        if self.objects.iter().any(left_claims::has_note) {
            return Ok(()); // the plan compares the new manifests with the note
        }
        let is_rest = |object: &&Manifest| matches!(object.known_kind(), "PersistentVolumeClaim" | "ConfigMap");
        let rest: Vec<_> = self.objects.iter().filter(is_rest).map(|it| format!("{}/{}", it.kind, it.name)).collect();
        if !rest.is_empty() {
            let message = format!(
                "{namespace} has no StatefulSet of the release {name}, but {}. New pods would use them, and no note says which \
                 voters, addresses and version of rqlite they had. {confirm}",
                rest.join(", ")
            );
            return Err(Failure::new(message));
        }
        let others: Vec<_> = other_releases(*kubectl, namespace)?
            .into_iter()
            .filter(|other| !is_explicit || other.namespace.as_deref() == Some(namespace))
            .map(|other| {
                let place = other.namespace.as_deref().unwrap_or(namespace);
                let label = other.release().unwrap_or(&other.name);
                format!("-r {label} -n {place} (StatefulSet/{})", other.name)
            })
            .collect();
        if others.is_empty() {
            return Ok(());
        }
        let message = format!(
            "{namespace} has no release {name}. The cluster has these rqlite releases; did you mean one of them?\n       {}\n       \
             {confirm}",
            others.join("\n       ")
        );
        Err(Failure::new(message))
    }
}

/// Returns the StatefulSets of all rqlite releases: in all namespaces, or in this one if the user may not read the others.
fn other_releases(kubectl: Kubectl<'_>, namespace: &str) -> Result<Vec<Manifest>, Failure> {
    for place in [&["-A"][..], &["-n", namespace]] {
        if let Answer::Objects(text) = kubectl.get(&[&["statefulsets"], place].concat())? {
            return Ok(parse(&text)?.into_iter().filter(inventory::is_database).collect());
        }
    }
    Ok(Vec::new())
}

pub(super) fn parse(text: &str) -> Result<Vec<Manifest>, Failure> {
    manifests::parse_text("kubectl get", text).map_err(|findings| Failure::findings(&findings))
}

/// Returns why the user may not read a kind: `statefulsets.apps is forbidden: …`.
fn refusal<'a>(errors: &'a str, resource: &str, count: usize) -> Option<&'a str> {
    let mut reasons = errors.lines().filter_map(|line| line.strip_prefix(FORBIDDEN));
    reasons.find(|reason| count == 1 || reason.split(['.', ' ']).next() == Some(resource))
}

fn in_chart(kind: &str) -> Option<&'static kinds::ObjectKind> {
    kinds::find(kind).filter(|kind| kind.in_chart)
}

/// Returns the name of a kind for kubectl: `services`, or `HTTPRoute.v1.gateway.networking.k8s.io`.
fn resource(api_version: &str, kind: &str) -> String {
    match (in_chart(kind), api_version.split_once('/')) {
        (Some(kind), _) => kind.resource(),
        (None, Some((group, version))) => format!("{kind}.{version}.{group}"),
        (None, None) => kind.to_owned(),
    }
}
