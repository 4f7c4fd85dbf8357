//! Saves whole disks before a repair deletes, empties or overwrites them. A diagnosis can be wrong, and this makes that harmless.

use std::path::{Path, PathBuf};
use std::time::Duration;

use futures_util::FutureExt as _;

use crate::act::backup::{keep, new_part};
use crate::connect::release::Release;
use crate::error::Result;
use crate::judge::change::ids::DATA_NOT_SAVED;
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::{Observation, Phase, SeenPod};

/// How long a download is tried again. The files of a pod that crashes can change while they are read.
const RETRIES: Duration = Duration::from_secs(5);

impl Release {
    /// Saves the disks of some pods, each as a tar archive beside a file. Only its owner may read an archive.
    ///
    /// Refuses if one can't be saved, unless the options allow `data-not-saved`.
    pub(crate) async fn save_disks(&self, current: &LiveObservation, pods: &[String], beside: &Path) -> Result<()> {
        for pod in pods.iter().filter(|pod| has_disk(&current.seen, pod)) {
            let file = archive_name(beside, pod);
            self.options.step(&format!("Saving the whole disk of {pod} in {}", file.display()));
            match self.with_folder(current, pod, |folder| self.save_disk(folder, &file)).boxed().await {
                Err(error) if error.is_transport_error() => return Err(error),
                Err(error) => {
                    self.options.accept_risk(DATA_NOT_SAVED, &format!("the disk of {pod} wasn't saved: {error}"))?;
                }
                Ok(()) => {}
            }
        }
        Ok(())
    }

    /// Moves the files of a pod that can't open them into another folder of its volume, so that it starts empty.
    pub(crate) async fn set_data_aside(&self, current: &LiveObservation, pod: &str) -> Result<()> {
        let moved = self.with_folder(current, pod, |folder| async move { folder.run(&["set-aside"]).await }).await?;
        if !moved.is_empty() {
            self.options.step(&format!("The old files of {pod} are in {moved} on its volume: delete them later"));
        }
        Ok(())
    }

    async fn save_disk(&self, folder: Folder, file: &Path) -> Result<()> {
        let part = new_part(file)?;
        if self.options.retry_for(RETRIES, || folder.download_archive(part.path())).await? {
            return keep(part, file);
        }
        self.options.step("  It has no data, so there is no archive");
        Ok(())
    }
}

/// Returns the pods whose disks can be read now. A repair doesn't touch the others.
pub(crate) fn reachable_disks(seen: &Observation) -> Vec<String> {
    let is_reachable = |pod: &&SeenPod| {
        (pod.phase == Phase::Running || pod.cannot_open_data()) && !pod.has_lost_its_kubelet && !pod.is_unreachable
    };
    seen.pods.iter().filter(is_reachable).map(|pod| pod.name.clone()).collect()
}

/// A claim that is deleted can only be read while its pod exists.
fn has_disk(seen: &Observation, name: &str) -> bool {
    let is_gone = |pod: &SeenPod| pod.is_losing_disk() && (pod.node.is_none() || pod.is_terminating);
    seen.pod(name).is_none_or(|pod| pod.may_have_files() && !is_gone(pod))
}

/// Returns a name that no file has yet.
fn archive_name(beside: &Path, pod: &str) -> PathBuf {
    let name =
        |number| beside.with_extension(if number == 1 { format!("{pod}.tar") } else { format!("{pod}.{number}.tar") });
    (1..u32::MAX).map(name).find(|name| name.symlink_metadata().is_err()).expect("there are many names")
}
