//! The volumes and containers that the chart gives to the pods of a database. Their names are the same in all released charts.

use super::{ClaimView, ContainerView, ObjectExt as _, PodView, StatefulSetView, VolumeView};

/// The volume with the database, and the claim template for it.
pub const DATA_VOLUME: &str = "data";

/// Returns the name of the PVC with the database of a pod.
pub fn data_claim_name(pod: &str) -> String {
    format!("{DATA_VOLUME}-{pod}")
}

impl<'a> StatefulSetView<'a> {
    /// Returns whether the database is stored in the pods, so that it is deleted with them.
    pub fn is_ephemeral(self) -> bool {
        self.ephemeral_volume().exists()
    }

    /// Returns the volume with the database. It is empty if the pods have PVCs for that.
    pub fn ephemeral_volume(self) -> VolumeView<'a> {
        self.template().volume(DATA_VOLUME)
    }

    /// Returns the template of the PVCs with the database.
    pub fn data_claim_template(self) -> Option<ClaimView<'a>> {
        self.claim_templates().find(|template| template.name() == DATA_VOLUME)
    }
}

impl<'a> PodView<'a> {
    pub fn scripts_volume(self) -> VolumeView<'a> {
        self.volume("scripts")
    }

    /// Returns the volume with the Secret of the users.
    pub fn users_volume(self) -> VolumeView<'a> {
        self.volume("auth")
    }

    /// Returns whether rqlited asks for a password.
    pub fn has_users(self) -> bool {
        self.rqlite_container().flag("auth").is_some()
    }

    pub fn client_tls_volume(self) -> VolumeView<'a> {
        self.volume("client-tls")
    }

    /// Returns the volume to which the backup job writes.
    pub fn backups_volume(self) -> VolumeView<'a> {
        self.volume("backups")
    }

    /// Returns the volume with the Secret of `backup.scheduled.remote`.
    pub fn remote_volume(self) -> VolumeView<'a> {
        self.volume("remote")
    }

    /// Returns the volume with the key file for the store of the backup job.
    pub fn store_key_volume(self) -> VolumeView<'a> {
        self.volume("backup-key")
    }

    /// Returns the container of the backup job that downloads the database, unless it is an init container.
    pub fn backup_container(self) -> ContainerView<'a> {
        self.container("backup")
    }

    /// Returns the container of the backup job that sends the backup to a store.
    pub fn upload_container(self) -> ContainerView<'a> {
        self.container("upload")
    }
}
