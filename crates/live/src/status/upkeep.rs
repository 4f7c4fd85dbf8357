//! Reads what only `status` shows: scheduled backups and certificates. It can do without each of them.

use std::collections::BTreeSet;

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use serde_json::Value;

use crate::error::Result;
use crate::kubernetes::{items, named};
use crate::observation::{Backups, Certificate, JobDisk};
use crate::observe::objects::bytes;
use crate::pem::expiry;
use crate::release::Release;

const CERTIFICATE_FLAGS: [&str; 4] = ["http-cert", "http-ca-cert", "node-cert", "node-ca-cert"];

impl Release {
    pub(super) async fn scheduled_backups(&self) -> Result<Backups> {
        let Some(job) = self.cron_job().await? else { return Ok(Backups::default()) };
        let time = |pointer| job.text(pointer)?.parse::<Timestamp>().ok();
        let last_copy = time("/status/lastSuccessfulTime");
        let pod = job.pod_template().map_or(&Value::Null, |template| &template["spec"]);
        let disk = |key: &str| bytes(&pod["containers"][0]["resources"][key]["ephemeral-storage"]);
        // With an upload, the copy and its gzip file are on the local disk, too.
        let copies = if named(&pod["containers"], "upload").is_null() { 3 } else { 5 };
        Ok(Backups {
            disk: disk("requests").map(|request| JobDisk { request, limit: disk("limits"), copies }),
            cron_job: Some(job.name.clone()),
            last_copy,
            has_failed: time("/status/lastScheduleTime") > last_copy
                && items(&job.object["status"]["active"]).count() == 0,
            is_suspended: job.object["spec"]["suspend"] == true,
            ..Backups::default()
        })
    }

    pub(super) async fn certificates(&self, pods: &[Manifest]) -> Result<Vec<Certificate>> {
        let secrets = self.secrets(&Vec::from_iter(pods), CERTIFICATE_FLAGS).await?;
        let mut certificates = BTreeSet::new();
        for (files, flag) in pods.iter().flat_map(|pod| CERTIFICATE_FLAGS.map(|flag| (self.files(pod), flag))) {
            let (Some((secret, key)), Ok(Some(pem))) = (files.source(flag), files.read(flag, &secrets)) else {
                continue;
            };
            // A chain needs all of its certificates. A file of CAs has the old one beside the new one for a while.
            let expires = if flag.contains("-ca-") { expiry(&pem).max() } else { expiry(&pem).min() };
            certificates.extend(expires.map(|expires| Certificate {
                expires,
                secret: secret.to_owned(),
                key: key.to_owned(),
            }));
        }
        Ok(certificates.into_iter().collect())
    }
}
