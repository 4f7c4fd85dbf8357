//! Keeps manifests and archives under their digests. Tags can move, so they are never cached.

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::{env, fs};

use sha2::{Digest as _, Sha256};
use tempfile::NamedTempFile;

/// A folder that may be missing, read-only or damaged. None of that is an error.
pub(super) struct Cache(pub(super) Option<PathBuf>);

impl Cache {
    pub(super) fn of_user() -> Self {
        let variable = |name| env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
        let usual = || if cfg!(windows) { variable("LOCALAPPDATA") } else { Some(env::home_dir()?.join(".cache")) };
        Self(variable("XDG_CACHE_HOME").or_else(usual).map(|folder| folder.join("rqchart").join("charts")))
    }

    fn path(&self, digest: &str) -> Option<PathBuf> {
        Some(self.0.as_ref()?.join(digest.replace(':', "-")))
    }

    pub(super) fn read(&self, digest: &str) -> Option<Vec<u8>> {
        rqchart::internal::files::read(&self.path(digest)?).ok().filter(|bytes| digest_of(bytes) == digest)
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
    let hash: String = Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect();
    format!("sha256:{hash}")
}
