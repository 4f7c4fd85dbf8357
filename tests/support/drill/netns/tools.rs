//! Finds the programs that run pods as processes.

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};

use crate::drill::cluster::{Failure, Outcome};
use crate::programs;

/// The major version of rqlite that drills run.
const CURRENT: &str = "10";
/// Older major versions that the drill `upgrade` starts with, and the variables that name them.
const OLDER: [(&str, &str); 2] = [("8", "RQLITED_8"), ("9", "RQLITED_9")];

#[derive(Debug, Clone)]
pub(super) struct Tools {
    /// `rqlited` by its major version. rqlite's shell is beside each, because the pods' scripts use it.
    rqlited: BTreeMap<&'static str, PathBuf>,
    pub(super) busybox: PathBuf,
    pub(super) chroot: PathBuf,
    pub(super) mount: PathBuf,
    pub(super) nsenter: PathBuf,
    pub(super) unshare: PathBuf,
}

impl Tools {
    /// Finds all programs.
    ///
    /// # Errors
    /// When one is missing, with the reason for skipping the drills.
    pub(super) fn find() -> Result<Self, String> {
        if !rustix::process::geteuid().is_root() {
            return Err("drills need root, for network, mount and pid namespaces".to_owned());
        }
        let mut rqlited = BTreeMap::from([(CURRENT, programs::rqlited()?)]);
        for (major, variable) in OLDER.into_iter().filter(|(_, variable)| env::var_os(variable).is_some()) {
            rqlited.insert(major, programs::find(variable, "rqlited")?);
        }
        let find = |name: &str| programs::on_path(name).ok_or_else(|| format!("{name} is not on PATH"));
        for name in ["ip", "setpriv"] {
            find(name)?;
        }
        Ok(Self {
            rqlited,
            busybox: programs::busybox()?,
            chroot: find("chroot")?,
            mount: find("mount")?,
            nsenter: find("nsenter")?,
            unshare: find("unshare")?,
        })
    }

    /// Returns why older versions of rqlite cannot run here.
    pub(super) fn missing_older_rqlited(&self) -> Option<String> {
        let missing = OLDER.iter().find(|(major, _)| !self.rqlited.contains_key(major));
        missing.map(|(major, variable)| format!("rqlited {major} is missing; set ${variable}"))
    }

    /// Returns the major version of an image's tag, and its `rqlited`.
    pub(super) fn rqlited(&self, image: &str) -> Outcome<(&'static str, &Path)> {
        let tag = image.rsplit(':').next().unwrap_or_default();
        let found = self.rqlited.iter().find(|(major, _)| tag.split('.').next() == Some(major));
        let (major, rqlited) = found.ok_or_else(|| Failure::new(format!("there is no rqlited for {image}")))?;
        Ok((major, rqlited))
    }
}
