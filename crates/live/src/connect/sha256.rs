//! SHA-256 hashes as text.

use sha2::{Digest as _, Sha256};

/// Returns what `sha256sum` prints.
pub(crate) fn checksum(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
