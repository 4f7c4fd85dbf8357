//! Reads the certificates that the pods use.

use std::collections::BTreeSet;

use rqchart::Manifest;

use crate::connect::pem::expiry;
use crate::connect::release::Release;
use crate::error::Result;
use crate::observe::observation::Certificate;

const CERTIFICATE_FLAGS: [&str; 4] = ["http-cert", "http-ca-cert", "node-cert", "node-ca-cert"];

impl Release {
    pub(crate) async fn certificates(&self, pods: &[Manifest]) -> Result<Vec<Certificate>> {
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
