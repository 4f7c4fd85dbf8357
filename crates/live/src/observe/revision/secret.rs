//! Packs a revision into a Secret, and unpacks it.

use std::io::{Read as _, Write as _};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::{Value, json};

use super::stored::StoredRevision;
use super::{LABEL, Revision};
use crate::error::{Error, Result};

const TYPE: &str = "rqchart.github.io/revision.v1";
const KEY: &str = "revision.json.gz";
/// Kubernetes' limit for a Secret.
const MAX_STORED: usize = 1 << 20;
/// A run adds UIDs, an error and the steps back.
pub(super) const MAX_AT_START: usize = MAX_STORED - (8 << 10);
const MAX_UNPACKED: usize = 32 << 20;

pub(crate) fn secret_name(release: &str, number: u32) -> String {
    format!("rqchart.{release}.v{number}")
}

/// Returns the number in the name of a revision's Secret.
pub(super) fn number(secret: &Manifest) -> Option<u32> {
    secret.name.rsplit_once(".v")?.1.parse().ok()
}

pub(super) fn write(release: &str, revision: &Revision) -> Result<Value> {
    write_within(release, revision, MAX_STORED)
}

pub(super) fn write_within(release: &str, revision: &Revision, limit: usize) -> Result<Value> {
    let text = serde_json::to_vec(&StoredRevision::new(revision))
        .map_err(|error| Error::refused(format!("cannot store the revision: {error}")))?;
    let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
    let packed = packer.write_all(&text).and_then(|()| packer.finish()).expect("it writes to memory");
    if packed.len() > limit || text.len() > MAX_UNPACKED {
        return Err(Error::refused(
            "the values and manifests don't fit into a Secret of 1 MiB: apply large objects, such as CRDs, by themselves",
        ));
    }
    Ok(json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": { "name": secret_name(release, revision.number), "labels": { LABEL: release } },
        "type": TYPE,
        "data": { KEY: STANDARD.encode(packed) },
    }))
}

pub(super) fn read(secret: &Manifest) -> Result<StoredRevision> {
    if secret.object["type"] != TYPE {
        return Err(Error::refused(format!("Secret/{} has a format that only a newer rqchart can read", secret.name)));
    }
    let unpack = || {
        let (packed, mut text) = (secret.data_entry(KEY)?, Vec::new());
        GzDecoder::new(packed.as_slice()).take(MAX_UNPACKED as u64).read_to_end(&mut text).ok()?;
        serde_json::from_slice(&text).ok() // the parser's error can quote a password
    };
    unpack().ok_or_else(|| {
        Error::refused(format!(
            "Secret/{} is damaged, or from a newer rqchart. Without it, you lose only that revision",
            secret.name
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::revision::{RevisionStatus, examples};

    #[test]
    fn other_formats_and_damage_are_named() {
        let secret = write("a", &examples(&[RevisionStatus::Succeeded])[0]).unwrap();
        for (pointer, value, expected) in [
            ("/type", "rqchart.github.io/revision.v2", "only a newer rqchart"),
            ("/data/revision.json.gz", "AAAA", "is damaged"),
        ] {
            let mut secret = secret.clone();
            *secret.pointer_mut(pointer).unwrap() = value.into();
            assert!(read(&manifest(secret)).err().unwrap().to_string().contains(expected));
        }
    }
}
