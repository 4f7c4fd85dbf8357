//! Reaches the files of a pod whose rqlited doesn't start, through an ephemeral container.

use std::path::Path;

use k8s_openapi::api::core::v1::Pod;
use rqchart::Manifest;
use rqchart::internal::views::{ContainerStatus, DATA_VOLUME, ObjectExt as _, items, named};
use serde_json::json;

use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::backup_file::temporary_wal;

const SCRIPT: &str = include_str!("volume.sh");

/// The volume of a pod's database.
pub(crate) struct Volume<'a> {
    release: &'a Release,
    pod: &'a str,
    container: String,
}

impl Release {
    pub(crate) fn volume_of_running<'a>(&'a self, pod: &'a str) -> Volume<'a> {
        Volume { release: self, pod, container: self.voters().container.clone() }
    }

    /// Another pod couldn't mount an `emptyDir`, or a claim with `ReadWriteOncePod`.
    pub(crate) async fn open_volume<'a>(&'a self, pod: &'a Manifest) -> Result<Volume<'a>> {
        let rqlite = pod.as_pod().container(&self.voters().container).json();
        let name = format!("rqchart-{}", items(&pod.spec()["ephemeralContainers"]).len());
        // It can't be removed, so it must end by itself.
        let seconds = self.options.helper_seconds().to_string();
        let container = json!({
            "name": name,
            "image": rqlite["image"],
            "command": ["sh", "-c", "trap exit TERM; sleep $0 & wait", seconds],
            "securityContext": rqlite["securityContext"],
            "volumeMounts": [named(&rqlite["volumeMounts"], DATA_VOLUME)],
        });
        self.options.step(&format!("Adding a container to {}, which reads its volume", pod.name));
        self.guard().await?.require::<Pod>(&pod.name).await?.add_container(container).await?;
        let check = || async {
            let is_running =
                |pod: Manifest| ContainerStatus(named(&pod.status()["ephemeralContainerStatuses"], &name)).is_running();
            let runs = self.api.get::<Pod>(&pod.name).await?.is_some_and(is_running);
            if runs { Ok(()) } else { Err(Error::failed(format!("the container {name} hasn't started"))) }
        };
        self.options.retry(check).await?;
        Ok(Volume { release: self, pod: &pod.name, container: name })
    }
}

impl Volume<'_> {
    /// Returns the names of the pod and of the container.
    pub(crate) fn container(&self) -> (&str, &str) {
        (self.pod, &self.container)
    }

    /// Downloads the database with its WAL as one file. Returns when it was last written.
    pub(crate) async fn download_database(&self, file: &Path) -> Result<String> {
        let folder = self.run(&["folder"]).await?;
        if folder.is_empty() {
            return Err(Error::damaged(format!("the volume of {} has no database file", self.pod)));
        }
        let time = self.run(&["time", &folder]).await?;
        self.download_folder(&folder, file).await.map(|()| time)
    }

    /// Downloads the database in a folder of the volume, with its WAL, as one file.
    pub(crate) async fn download_folder(&self, folder: &str, file: &Path) -> Result<()> {
        let wal = temporary_wal(file)?;
        self.download(&format!("{folder}/db.sqlite"), file).await?;
        self.download(&format!("{folder}/db.sqlite-wal"), &wal).await?;
        let path = file.to_owned();
        let merge = move || rusqlite::Connection::open(path)?.pragma_update(None, "journal_mode", "DELETE");
        let merged = tokio::task::spawn_blocking(merge).await.expect("it returns its errors");
        merged.map_err(|error| Error::damaged(format!("the database file of {} is damaged: {error}", self.pod)))
    }

    /// Moves all files of rqlited into another folder of the volume, and returns that.
    pub(crate) async fn set_data_aside(&self) -> Result<String> {
        self.run(&["set-aside"]).await
    }

    async fn download(&self, from: &str, to: &Path) -> Result<()> {
        let (Release { api, options, .. }, arguments) = (self.release, ["read", from]);
        options.reconnect(|| api.download(self.container(), SCRIPT, &arguments, to)).await
    }

    async fn run(&self, arguments: &[&str]) -> Result<String> {
        Ok(self
            .release
            .api
            .run(self.container(), SCRIPT, arguments, self.release.options.timeout)
            .await?
            .trim()
            .to_owned())
    }
}
