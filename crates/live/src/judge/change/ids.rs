//! The ids of the preflight checks. Their explanations are in `crates/cli/src/ids/obstacles.rs`.

/// Defines a constant for each id, and the list of all.
macro_rules! ids {
    ($($constant:ident $name:literal)*) => {
        $(pub(crate) const $constant: &str = $name;)*

        pub(crate) const ALL: &[&str] = &[$($name),*];
    };
}

ids! {
    NO_SAFE_STEPS "no-safe-steps"
    NAME_TAKEN "name-taken"
    MISSING_NAMESPACE "missing-namespace"
    FORBIDDEN "forbidden"
    REJECTED "rejected"
    MISSING_OBJECT "missing-object"
    CERTIFICATE_INVALID "certificate-invalid"
    QUOTA "quota"
    NO_NODE "no-node"
    NO_ROOM "no-room"
    UNHEALTHY "unhealthy"
    HOOKS_NEED_DATABASE "hooks-need-database"
    SHARED_UPLOAD "shared-upload"
    BACKUP_NOT_LOADED "backup-not-loaded"
    UPLOAD_LOST "upload-lost"
    DROPPED_CHART "dropped-chart"
    DROPPED_MANIFESTS "dropped-manifests"
    HELM_PENDING "helm-pending"
    NO_PASSWORD "no-password"
    INCOMPLETE_USER "incomplete-user"
    UNPINNED_VOLUMES "unpinned-volumes"
    RANDOM_VALUES "random-values"
    HELD_BACKUP "held-backup"
    CLIENTS_NOT_KEPT_AWAY "clients-not-kept-away"
    DATA_NOT_SAVED "data-not-saved"
    FOREIGN_KEYS_IGNORED "foreign-keys-ignored"
    LOG_NOT_CHECKED "log-not-checked"
    SNAPSHOT_NOT_CHECKED "snapshot-not-checked"
    DROPPED_VALUES "dropped-values"
    CHANGED_COLUMNS "changed-columns"
    REUSED_KEYS "reused-keys"
}
