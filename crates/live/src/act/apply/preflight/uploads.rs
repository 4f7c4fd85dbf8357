//! Checks that the release doesn't begin to overwrite the upload of another one, such as the original of a clone.

use rqchart::Manifest;
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::views::ObjectExt as _;
use rqchart::internal::{Uploader, restored_object, uploaders};
use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use super::Report;
use crate::connect::cluster::Cluster;
use crate::error::Result;
use crate::judge::change::Change;
use crate::judge::change::ids::SHARED_UPLOAD;
use crate::judge::shared_upload::{Origin, SUSPEND, SharedUpload, judge};

impl Cluster {
    pub(super) async fn check_uploads(&self, change: &Change) -> Result<Report> {
        let Some(own) = uploaders(&change.desired.objects).into_iter().next() else { return Ok(Report::default()) };
        let revision_from = change.history.last().and_then(|revision| revision.copied_from.as_deref());
        let state = State { live: &change.found.all(), revision_from, new: &change.desired.objects };
        let origin = state.origin(&own);
        let mut seen = self.api.uploaders(self.namespace(), origin.as_ref().and_then(Origin::namespace)).await?;
        // The plan judges a move to another name.
        seen.all.retain(|it| state.live_set(&it.namespace, &it.name).is_none() || it.namespace != own.namespace);
        Ok(state.report(&own, judge(&own, &seen, origin.as_ref())))
    }
}

/// The objects of a release.
struct State<'a> {
    live: &'a [Manifest],
    /// The namespace that the last revision was copied from.
    revision_from: Option<&'a str>,
    new: &'a [Manifest],
}

impl State<'_> {
    fn live_set(&self, namespace: &str, name: &str) -> Option<&Manifest> {
        self.live.iter().find(|it| is_set(it, name) && it.namespace.as_deref() == Some(namespace))
    }

    /// Returns the namespace that the release was copied from. Tools such as Velero change neither the last-applied annotation nor
    /// the content of a revision.
    fn copied_from(&self, own: &Uploader) -> Option<String> {
        let set = self.live_set(&own.namespace, &own.name);
        let applied: Option<Value> = set.and_then(|set| set.annotation(LAST_APPLIED)?.parse().ok());
        let namespace = applied.as_ref().and_then(|it| it["metadata"]["namespace"].as_str());
        let namespace = namespace.filter(|it| *it != own.namespace).or(self.revision_from)?;
        Some(namespace.to_owned())
    }

    fn origin(&self, own: &Uploader) -> Option<Origin> {
        if let Some(namespace) = self.copied_from(own) {
            return Some(Origin::Set { name: own.name.clone(), namespace: Some(namespace) });
        }
        // Only a new cluster loads the backup of `restore`.
        let has_begun = self.live.iter().any(|it| ["StatefulSet", "PersistentVolumeClaim"].contains(&it.known_kind()));
        restored_object(self.new).filter(|_| !has_begun).map(Origin::Object)
    }

    /// Whether the change lets pods upload to an object that isn't known to be theirs. An original must stay changeable while a
    /// clone harms it, and a clone can always be paused.
    fn begins_uploads(&self, own: &Uploader) -> bool {
        let has_pods = |set: &Manifest| set.as_set().replicas() > 0;
        let is_same = |it: &Uploader| (&it.namespace, &it.name, &it.object) == (&own.namespace, &own.name, &own.object);
        let uploads_now =
            self.live_set(&own.namespace, &own.name).is_some_and(has_pods) && uploaders(self.live).iter().any(is_same);
        self.new.iter().any(|it| is_set(it, &own.name) && has_pods(it))
            && (!uploads_now || self.copied_from(own).is_some())
    }

    fn report(&self, own: &Uploader, shared: Option<SharedUpload>) -> Report {
        let mut found = Report::default();
        let advice = format!("set another path in backup.automatic, or turn its uploads off: {SUSPEND}");
        match shared {
            Some(SharedUpload::Running(message)) if self.begins_uploads(own) => {
                found.add(SHARED_UPLOAD, format!("{message}. For this release, {advice}"));
            }
            Some(SharedUpload::Running(message) | SharedUpload::Stopped(message) | SharedUpload::Unseen(message)) => {
                found.warnings.push(format!("{message}. If this release is a clone, {advice}"));
            }
            None => {}
        }
        found
    }
}

fn is_set(object: &Manifest, name: &str) -> bool {
    object.is_kind("StatefulSet") && object.name == name
}

#[cfg(test)]
mod tests {
    use rqchart::Target;

    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::connect::sent_object::for_server;

    fn rendered(namespace: &str, path: &str, more: &str) -> Vec<Manifest> {
        let mut target = Target::default();
        namespace.clone_into(&mut target.namespace);
        let values = format!("{{backup: {{automatic: {{s3: {{bucket: copies, path: {path}}}}}}}, {more}}}");
        rqchart::render(&values, &target).unwrap().objects()
    }

    /// Returns the objects as they are in `staging`, after they were applied or copied there.
    fn in_staging(objects: &[Manifest]) -> Vec<Manifest> {
        let moved = |mut object: Value| {
            object["metadata"]["namespace"] = "staging".into();
            manifest(object)
        };
        objects.iter().map(for_server).map(moved).collect()
    }

    #[test]
    fn only_a_change_that_begins_the_uploads_is_refused() {
        let (same, paused) = (rendered("staging", "a", ""), rendered("staging", "a", "paused: true"));
        let copied = in_staging(&rendered("db", "a", ""));
        for (case, live, new, is_refused) in [
            ("install", Vec::new(), &same, true),
            ("other path", in_staging(&rendered("staging", "b", "")), &same, true),
            ("resume", in_staging(&paused), &same, true),
            ("copy", copied.clone(), &same, true),
            ("pause of a copy", copied, &paused, false),
            ("original", in_staging(&same), &same, false),
        ] {
            let (state, own) = (State { live: &live, revision_from: None, new }, &uploaders(new)[0]);
            let found = state.report(own, Some(SharedUpload::Running(String::new())));
            assert_eq!(
                (found.obstacles.len(), found.warnings.len()),
                (is_refused.into(), (!is_refused).into()),
                "{case}"
            );
            let found = state.report(own, Some(SharedUpload::Stopped(String::new())));
            assert!(found.obstacles.is_empty() && found.warnings[0].ends_with(SUSPEND), "{case}");
        }
    }

    #[test]
    fn copied_objects_a_copied_revision_and_restore_show_a_clone() {
        let origin = |live: &[Manifest], revision_from: Option<&str>, new: &[Manifest]| {
            State { live, revision_from, new }.origin(&uploaders(new)[0])
        };
        let (original, new) = (rendered("db", "a", ""), rendered("staging", "a", ""));
        let copied = Some(Origin::Set { name: "rqlite".to_owned(), namespace: Some("db".to_owned()) });
        assert_eq!(origin(&in_staging(&original), None, &new), copied);
        assert_eq!(origin(&[], Some("db"), &new), copied);
        assert_eq!([origin(&[], None, &new), origin(&in_staging(&new), None, &new)], [None, None]);
        let restoring = rendered("staging", "a", "restore: {s3: {bucket: copies, path: a}}");
        assert_eq!(origin(&[], None, &restoring), Some(Origin::Object(uploaders(&new).remove(0).object)));
        assert_eq!(origin(&in_staging(&restoring), None, &restoring), None);
    }
}
