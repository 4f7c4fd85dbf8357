//! Hashes a SQLite file, here or inside a pod, so that equal databases needn't be downloaded.
//!
//! A node's backup is its database file after a snapshot. So the pod reads that file, and needs neither a password nor a
//! certificate. A later snapshot can change the file meanwhile. Its hash then equals no other, and the rows are compared.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Seek as _, SeekFrom};
use std::path::Path;

use sha2::{Digest as _, Sha256};

use crate::connect::rqlite::{Node, NodeState};
use crate::connect::sha256::hex;
use crate::error::{Error, Result};
use crate::observe::content::HEADER_BYTES;

/// Its arguments are the size of the header, and the file. A pipe would hide a failed read.
const SCRIPT: &str = r#"{ dd bs="$1" count=1 >/dev/null && sha256sum; } <"$2""#;

/// The SHA-256 of a file without its header, where rqlited changes the journal mode.
///
/// Equal hashes mean equal rows. Other hashes prove nothing, because the same rows can be on other pages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PageHash(String);

impl PageHash {
    pub(crate) async fn read_file(path: &Path) -> Result<Self> {
        let owned = path.to_owned();
        let hash = tokio::task::spawn_blocking(move || hash_file(&owned)).await.expect("it returns its errors");
        hash.map_err(|error| Error::file("read", path, error))
    }

    /// Hashes the database of a node as it was at its last snapshot, so without its WAL.
    pub(crate) async fn read_in_pod(node: &Node, state: &NodeState) -> Result<Self> {
        let Node { api, pod, container, .. } = node;
        let file = state
            .database_file
            .as_ref()
            .ok_or_else(|| Error::failed(format!("{pod} doesn't name its database file")))?;
        let output =
            api.run((pod, container), SCRIPT, &[&HEADER_BYTES.to_string(), file], api.connection.timeout).await?;
        Self::parse(&output).ok_or_else(|| Error::failed(format!("{pod} has printed no hash of a database")))
    }

    fn parse(output: &str) -> Option<Self> {
        let digits = output.strip_suffix("  -\n")?;
        let empty = Self::finish(Sha256::new());
        let is_hash = digits.len() == empty.0.len() && digits.bytes().all(|byte| byte.is_ascii_hexdigit());
        (is_hash && digits != empty.0).then(|| Self(digits.to_owned()))
    }

    fn finish(hash: Sha256) -> Self {
        Self(hex(&hash.finalize()))
    }
}

fn hash_file(path: &Path) -> io::Result<PageHash> {
    let mut file = BufReader::with_capacity(1 << 18, File::open(path)?);
    let mut hash = Sha256::new();
    file.seek(SeekFrom::Start(HEADER_BYTES as u64))?;
    while let count @ 1.. = file.fill_buf()?.len() {
        hash.update(file.buffer());
        file.consume(count);
    }
    Ok(PageHash::finish(hash))
}

#[cfg(test)]
#[expect(clippy::disallowed_methods, reason = "these tests write files")]
mod tests {
    use super::*;

    fn file_with(bytes: &[u8]) -> tempfile::TempPath {
        let file = tempfile::NamedTempFile::new().unwrap().into_temp_path();
        std::fs::write(&file, bytes).unwrap();
        file
    }

    #[test]
    fn each_byte_after_the_header_counts() {
        let with_change = |at: usize| {
            let mut bytes = vec![0; 300_000];
            bytes[at] = 1;
            hash_file(&file_with(&bytes)).unwrap()
        };
        assert_eq!([99, 100, 299_999].map(|at| with_change(at) == with_change(18)), [true, false, false]);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn the_script_gives_the_same_hash_or_none() {
        let run = |file: &Path| {
            let output = std::process::Command::new("sh").args(["-c", SCRIPT, "", "100"]).arg(file).output();
            String::from_utf8(output.unwrap().stdout).unwrap()
        };
        let file = file_with(&b"rows".repeat(5000));
        let output = run(&file);
        assert_eq!(PageHash::parse(&output), Some(hash_file(&file).unwrap()));
        for cut in 1..output.len() {
            assert_eq!([&output[..cut], &output[cut..]].map(PageHash::parse), [None, None]);
        }
        for unusable in [&*file_with(b""), &file_with(&[1; 100]), &file.join("missing"), file.parent().unwrap()] {
            assert_eq!(PageHash::parse(&run(unusable)), None);
        }
    }
}
