//! Packs a revision into a Secret, and unpacks it.
//!
//! The journal of a change has the earlier manifests, too. If both don't fit, the earlier ones go into further Secrets, the *parts*.

use std::io::{Read as _, Write as _};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::topology::checksum;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::stored::StoredRevision;
use super::{LABEL, Revision};
use crate::error::{Error, Result};

const TYPE: &str = "rqchart.github.io/revision.v1";
const KEY: &str = "revision.json.gz";
const PART_TYPE: &str = "rqchart.github.io/revision-part.v1";
/// The key of a part with its piece of the earlier manifests.
const PIECE: &str = "piece";
/// The key of a revision's Secret with the names of its parts, one in each line.
const PARTS: &str = "parts";
/// Kubernetes allows 1 MiB for a Secret. The rest is for the names of the parts.
const MAX_STORED: usize = (1 << 20) - (2 << 10);
/// A run adds UIDs, an error and the steps back.
const MAX_AT_START: usize = MAX_STORED - (8 << 10);
/// A later change has more steps, and may add objects to the database. Helm's limit is 768 KiB, because it encodes its record twice.
const MAX_AT_INSTALL: usize = 896 << 10;
const MAX_UNPACKED: usize = 64 << 20;

/// The Secrets of one revision.
pub(super) struct Packed {
    pub(super) secret: Value,
    pub(super) parts: Vec<Value>,
}

pub(crate) fn secret_name(release: &str, number: u32) -> String {
    format!("rqchart.{release}.v{number}")
}

/// Returns the number in the name of a revision's Secret.
pub(super) fn number(secret: &Manifest) -> Option<u32> {
    secret.name.rsplit_once(".v")?.1.parse().ok()
}

pub(crate) fn is_part(secret: &Manifest) -> bool {
    secret.object["type"] == PART_TYPE
}

/// Returns the parts among some Secrets that none of the others needs.
pub(super) fn unused_parts(secrets: &[Manifest]) -> impl Iterator<Item = &Manifest> {
    let used: Vec<_> = secrets.iter().flat_map(part_names).collect();
    secrets.iter().filter(move |secret| is_part(secret) && !used.contains(&secret.name))
}

fn part_names(secret: &Manifest) -> Vec<String> {
    String::from_utf8_lossy(&secret.data_entry(PARTS).unwrap_or_default()).lines().map(str::to_owned).collect()
}

/// Returns the data of a revision's Secret as a JSON merge patch.
pub(super) fn data_patch(secret: &Value) -> Value {
    json!({ KEY: secret["data"][KEY], PARTS: secret["data"][PARTS] })
}

pub(super) fn write(release: &str, revision: &Revision) -> Result<Packed> {
    write_within(release, revision, MAX_STORED)
}

/// Like [`write`], but also fails if the revision leaves no room for the rest of its run, or for later changes.
pub(super) fn write_with_room(release: &str, revision: &Revision) -> Result<Packed> {
    let installs = revision.is_install || revision.application.applied.needs_install();
    write_within(release, revision, if installs { MAX_AT_INSTALL } else { MAX_AT_START })
}

fn write_within(release: &str, revision: &Revision, limit: usize) -> Result<Packed> {
    let name = secret_name(release, revision.number);
    let secret = |name: &str, secret_type: &str, data: Value| {
        let metadata = json!({ "name": name, "labels": { LABEL: release } });
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": secret_type, "data": data })
    };
    let mut stored = StoredRevision::new(revision);
    if let Some(whole) = pack(&stored)?.filter(|packed| packed.len() <= limit) {
        return Ok(Packed { secret: secret(&name, TYPE, json!({ KEY: STANDARD.encode(whole) })), parts: Vec::new() });
    }
    let previous = stored.journal.as_mut().map_or_default(|journal| std::mem::take(&mut journal.previous));
    let Some((rest, previous)) = pack(&stored)?.filter(|packed| packed.len() <= limit).zip(pack(&previous)?) else {
        return Err(Error::refused(format!(
            "the values and manifests take more than {} KiB when compressed, or {} MiB as text. Apply large objects, such as CRDs, \
             by themselves",
            limit >> 10,
            MAX_UNPACKED >> 20
        )));
    };
    let (mut names, mut parts) = (Vec::new(), Vec::new());
    for piece in previous.chunks(MAX_STORED).map(|piece| STANDARD.encode(piece)) {
        let name = format!("{name}.{:.16}", checksum([piece.as_str()]));
        parts.push(secret(&name, PART_TYPE, json!({ PIECE: piece })));
        names.push(name);
    }
    let data = json!({ KEY: STANDARD.encode(rest), PARTS: STANDARD.encode(names.join("\n")) });
    Ok(Packed { secret: secret(&name, TYPE, data), parts })
}

/// Returns `None` if the text is too long to be read again.
fn pack(value: &impl Serialize) -> Result<Option<Vec<u8>>> {
    let text =
        serde_json::to_vec(value).map_err(|error| Error::refused(format!("cannot store the revision: {error}")))?;
    if text.len() > MAX_UNPACKED {
        return Ok(None);
    }
    let mut packer = GzEncoder::new(Vec::new(), Compression::default());
    Ok(Some(packer.write_all(&text).and_then(|()| packer.finish()).expect("it writes to memory")))
}

/// Gives no reason for a failure, because the parser's error can quote a password.
fn unpack<T: DeserializeOwned>(packed: &[u8]) -> Option<T> {
    let mut text = Vec::new();
    GzDecoder::new(packed).take(MAX_UNPACKED as u64).read_to_end(&mut text).ok()?;
    serde_json::from_slice(&text).ok()
}

/// `parts` are all those of the release.
pub(super) fn read(secret: &Manifest, parts: &[&Manifest]) -> Result<StoredRevision> {
    if secret.object["type"] != TYPE {
        return Err(Error::refused(format!("Secret/{} has a format that only a newer rqchart can read", secret.name)));
    }
    read_with_parts(secret, parts).ok_or_else(|| {
        Error::refused(format!(
            "Secret/{} is damaged, or from a newer rqchart. Without it, you lose only that revision",
            secret.name
        ))
    })
}

fn read_with_parts(secret: &Manifest, parts: &[&Manifest]) -> Option<StoredRevision> {
    let mut stored: StoredRevision = unpack(&secret.data_entry(KEY)?)?;
    let piece = |name: String| parts.iter().find(|part| part.name == name)?.data_entry(PIECE);
    let pieces: Vec<_> = part_names(secret).into_iter().map(piece).collect::<Option<_>>()?;
    if !pieces.is_empty() {
        stored.journal.as_mut()?.previous = unpack(&pieces.concat())?;
    }
    Some(stored)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::revision::{RevisionStatus, examples};

    #[test]
    fn other_formats_and_damage_are_named() {
        let secret = write("a", &examples(&[RevisionStatus::Succeeded])[0]).unwrap().secret;
        for (key, value, expected) in [
            ("type", json!("rqchart.github.io/revision.v2"), "only a newer rqchart"),
            ("data", json!({ KEY: "AAAA" }), "is damaged"),
            ("data", json!({ KEY: secret["data"][KEY], PARTS: STANDARD.encode("gone") }), "is damaged"),
        ] {
            let mut secret = secret.clone();
            secret[key] = value;
            assert!(read(&manifest(secret), &[]).err().unwrap().to_string().contains(expected));
        }
    }
}
