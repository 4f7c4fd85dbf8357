//! Puts the settings of the readers on top of those of the voters.

use crate::settings::{AutomaticBackup, Cdc, Formation, InitSql, Readers, Restore, Values};

impl Readers {
    /// Returns the values that apply to the readers: those of the voters, overridden by the settings in `readers`.
    pub(crate) fn merge_into(&self, values: &Values) -> Values {
        fn replace<T: Clone>(target: &mut T, setting: Option<&T>) {
            if let Some(setting) = setting {
                target.clone_from(setting);
            }
        }
        let mut merged = values.clone();
        // Each reader gets its data from the leader, so none has to wait for another.
        merged.formation = Formation::Parallel;
        replace(&mut merged.resources, self.resources.as_ref());
        replace(&mut merged.anti_affinity, self.anti_affinity.as_ref());
        replace(&mut merged.topology_spread_constraints, self.topology_spread_constraints.as_ref());
        replace(&mut merged.node_selector, self.node_selector.as_ref());
        replace(&mut merged.tolerations, self.tolerations.as_ref());
        merged.affinity = self.affinity.clone().or(merged.affinity);
        merged.priority_class_name = self.priority_class_name.clone().or(merged.priority_class_name);
        merged.update_strategy = self.update_strategy.clone();
        merged.pod_labels.extend(self.pod_labels.clone());
        merged.pod_annotations.extend(self.pod_annotations.clone());
        let (own, storage) = (&self.storage, &mut merged.storage);
        replace(&mut storage.size, own.size.as_ref());
        replace(&mut storage.ephemeral, own.ephemeral.as_ref());
        replace(&mut storage.retention, own.retention.as_ref());
        storage.storage_class_name = own.storage_class_name.clone().or(storage.storage_class_name.take());
        let class = own.volume_attributes_class_name.clone();
        storage.volume_attributes_class_name = class.or(storage.volume_attributes_class_name.take());
        // Only the leader uploads backups and sends changes, and only the pod that starts a new cluster restores one.
        merged.cdc = Cdc::default();
        merged.backup.automatic = AutomaticBackup::default();
        merged.restore = Restore::default();
        merged.init_sql = InitSql::default();
        // These volumes are for the voters only: copies of a voter's data, and PersistentVolumes rendered for them.
        storage.data_source_ref = None;
        storage.local_volumes = None;
        merged
    }

    /// Returns the settings that `readers` overrides, as JSON pointers below `/readers`. The readers share all others with the
    /// voters, so findings about those must name the common setting.
    pub(crate) fn overrides(&self) -> Vec<&'static str> {
        let settings = [
            (self.storage.size.is_some(), "/storage/size"),
            (self.storage.ephemeral.is_some(), "/storage/ephemeral"),
            (self.storage.volume_attributes_class_name.is_some(), "/storage/volumeAttributesClassName"),
            (self.resources.is_some(), "/resources"),
            (self.anti_affinity.is_some(), "/antiAffinity"),
            (self.topology_spread_constraints.is_some(), "/topologySpreadConstraints"),
            (self.tolerations.is_some(), "/tolerations"),
            (true, "/updateStrategy"),
        ];
        settings.into_iter().filter(|(is_set, _)| *is_set).map(|(_, pointer)| pointer).collect()
    }
}
