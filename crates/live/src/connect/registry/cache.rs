//! Keeps manifests and archives under their digests. Tags can move, so they are never cached.

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::{env, fs};

use rqchart::internal::files;
use tempfile::NamedTempFile;

use super::path_variable;
use crate::connect::sha256::checksum;

/// A folder that may be missing, read-only or damaged. None of that is an error.
pub(super) struct Cache(pub(super) Option<PathBuf>);

impl Cache {
    pub(super) fn of_user() -> Self {
        let usual =
            || if cfg!(windows) { path_variable("LOCALAPPDATA") } else { Some(env::home_dir()?.join(".cache")) };
        Self(path_variable("XDG_CACHE_HOME").or_else(usual).map(|folder| folder.join("rqchart").join("charts")))
    }

    fn path(&self, digest: &str) -> Option<PathBuf> {
        Some(self.0.as_ref()?.join(digest.replace(':', "-")))
    }

    pub(super) fn read(&self, digest: &str) -> Option<Vec<u8>> {
        files::read(&self.path(digest)?).ok().filter(|bytes| digest_of(bytes) == digest)
    }

    pub(super) fn write(&self, bytes: &[u8]) {
        let digest = digest_of(bytes);
        let Some((folder, path)) = self.0.as_ref().zip(self.path(&digest)) else { return };
        // Another process sees the whole file or none.
        let write = || -> io::Result<()> {
            fs::create_dir_all(folder)?;
            let mut file = NamedTempFile::new_in(folder)?;
            file.write_all(bytes)?;
            file.persist(path)?;
            Ok(())
        };
        if self.read(&digest).is_none() {
            _ = write();
        }
    }
}

pub(super) fn digest_of(bytes: &[u8]) -> String {
    format!("sha256:{}", checksum(bytes))
}
