//! Revisions whose Secrets were copied with their namespace, as Velero does. Their manifests name the objects of the original.

use rqchart::Manifest;
use serde_json::Value;

use super::{Revision, RevisionStatus};

/// Adapts a revision to the namespace of its Secret. A copied one keeps its values, names the copies of its objects instead, and has
/// no steps left to run.
///
/// Its manifests still have the original's names inside, such as in certificates. So they may be compared, but not applied.
pub(super) fn relocate(mut revision: Revision, secret: &Manifest) -> Revision {
    let Some(origin) = origin(&revision, secret) else { return revision };
    for objects in [&mut revision.objects, &mut revision.inert_hooks] {
        objects.retain(|object| namespace(object) == Some(&origin));
        for object in objects {
            object["metadata"]["namespace"] = secret.namespace.clone().into();
        }
    }
    if revision.status == RevisionStatus::Unfinished {
        revision.status = RevisionStatus::Failed;
    }
    // Its hooks have the address of the original's database.
    revision.application.hooks.clear();
    Revision { journal: None, hooks: Vec::new(), deletion: None, copied_from: Some(origin), ..revision }
}

/// Returns the namespace that a revision's Secret was copied from. `apply` stores a revision only in the namespace of its StatefulSets.
pub(super) fn origin(revision: &Revision, secret: &Manifest) -> Option<String> {
    let of_database = || revision.objects.iter().filter(|object| object["kind"] == "StatefulSet").find_map(namespace);
    let origin = revision.inherited.as_ref().map(|it| it.namespace.as_str()).or_else(of_database)?;
    (origin != secret.namespace.as_deref()?).then(|| origin.to_owned())
}

fn namespace(object: &Value) -> Option<&str> {
    object["metadata"]["namespace"].as_str()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::revision::{Journal, examples, newest, originals, secret};

    #[test]
    fn a_copied_revision_names_nothing_outside_of_its_namespace_and_cannot_be_resumed() {
        let values = "{storage: {storageClassName: local, localVolumes: {namePrefix: pv, pathPrefix: /pv}},
            extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: monitoring}}]}";
        let objects = rqchart::render(values, &rqchart::Target::new("a", "prod")).unwrap().objects();
        let mut revision = examples(&[RevisionStatus::Unfinished]).remove(0);
        (revision.objects, revision.journal) =
            (objects.iter().map(|it| it.object.clone()).collect(), Some(Journal::default()));
        let stored_in = |namespace: &str| {
            let mut secret = secret::write("a", &revision).unwrap().secret;
            secret["metadata"]["namespace"] = namespace.into();
            manifest(secret)
        };
        assert_eq!(newest([&stored_in("prod")]).as_ref(), Some(&revision));
        assert_eq!(originals(&[&stored_in("prod")]), []);

        let copy = newest([&stored_in("staging")]).unwrap();
        assert_eq!(
            (copy.status, &copy.journal, copy.copied_from.as_deref()),
            (RevisionStatus::Failed, &None, Some("prod"))
        );
        assert_eq!(copy.objects.len(), objects.len() - 4);
        assert!(copy.objects.iter().all(|object| namespace(object) == Some("staging")));
        assert_eq!(originals(&[&stored_in("staging")])[0].1.len(), objects.len());
    }
}
