//! Warnings about `backup.automatic` for a release that starts from a scheduled backup.

use rqchart::internal::uploaders;
use rqchart_core::internal::plan::quoted;
use serde_json::Value;

use crate::connect::cluster::Cluster;
use crate::error::Result;
use crate::judge::change::Desired;
use crate::judge::shared_upload::{Origin, SUSPEND, SharedUpload, judge};

impl Cluster {
    /// `backup` is the name of the scheduled backup.
    pub(super) async fn warn_of_uploads(&self, desired: &Desired, backup: &str) -> Result<Vec<String>> {
        let mut warnings = Vec::from_iter(newer_upload(&desired.values["backup"]["automatic"], backup));
        if let Some(own) = uploaders(&desired.objects).first() {
            let origin = Origin::from_backup(backup);
            // The preflight checks report a release that they see, but don't know where this one comes from.
            match judge(own, &self.api.uploaders(self.namespace(), origin.namespace()).await?, Some(&origin)) {
                Some(SharedUpload::Unseen(message)) => warnings.push(format!(
                    "{message}. If this release is a clone, set another path in backup.automatic, or turn its uploads off: {SUSPEND}"
                )),
                Some(SharedUpload::Running(_) | SharedUpload::Stopped(_)) | None => {}
            }
        }
        Ok(warnings)
    }
}

/// Returns how to start from the upload that `backup.automatic` names. It counts also if uploads are suspended.
fn newer_upload(automatic: &Value, backup: &str) -> Option<String> {
    let (kind, key) = [("s3", "path"), ("gcs", "name")].into_iter().find(|(kind, _)| automatic[kind].is_object())?;
    let store = &automatic[kind];
    let object = format!("{}/{}", store["bucket"].as_str()?, store[key].as_str()?);
    // `restore` has the same fields.
    let flag = format!("--set-json {}", quoted(&format!("restore.{kind}={store}")));
    Some(if automatic["timestamp"] == true {
        format!(
            "backup.automatic names uploads of {object} with their time, which may be newer than {backup}. To start from one, \
             replace --from-copy by this flag, with the whole name of that upload as its {key}: {flag}"
        )
    } else {
        format!(
            "backup.automatic names the upload {object}, which may be newer than {backup}. To start from the upload, replace \
             --from-copy by: {flag}"
        )
    })
}

#[cfg(test)]
mod tests {
    use rqchart::internal::restored_object;
    use rqchart::values::{Layer, merge};
    use serde_json::json;

    use super::*;

    #[test]
    fn the_printed_flag_restores_the_upload() {
        let s3 = json!({ "bucket": "copies", "path": "a, b/db.gz", "endpoint": "http://minio:9000", "forcePathStyle": true });
        let gcs = json!({ "bucket": "copies", "name": "db.gz", "credentialsSecret": { "name": "key" } });
        for automatic in [json!({ "s3": s3 }), json!({ "s3": null, "gcs": gcs })] {
            let warning = newer_upload(&automatic, "rqdb.db-2026.sqlite.gz").unwrap();
            let flag = warning.split_once("--set-json ").unwrap().1.trim_matches('\'');
            let values = format!("backup.automatic={automatic}");
            let layers = [Layer::SetJson(&values), Layer::SetJson(flag)];
            let objects = rqchart::render(merge(&layers), &rqchart::Target::default()).unwrap().objects();
            assert_eq!(restored_object(&objects), Some(uploaders(&objects).remove(0).object));
        }
        assert!(newer_upload(&json!({ "s3": s3, "timestamp": true }), "").unwrap().contains("the whole name"));
        assert_eq!(newer_upload(&json!({ "file": { "dir": "/a", "name": "b" } }), ""), None);
    }
}
