//! The features of a release: the one list from which tests combine them.

use serde_json::{Value, json};

use crate::diagnostic::pointer_keys;
use crate::settings::RetentionPolicy;
use crate::topology::Topology;

/// Something that a release has or lacks, and that can interact with other features.
#[derive(Debug)]
#[non_exhaustive]
pub struct Feature {
    /// The id, such as `init-sql`.
    pub name: &'static str,
    /// The settings that turn it on: a JSON pointer, and a sample value as JSON.
    pub sample: &'static [(&'static str, &'static str)],
    /// Returns whether a release has it.
    pub is_on: fn(&Topology) -> bool,
}

const SCHEDULE: (&str, &str) = ("/backup/scheduled/schedule", r#""0 2 * * *""#);

/// All features.
pub static FEATURES: &[Feature] = &[
    Feature { name: "pause", sample: &[("/paused", "true")], is_on: |it| it.paused },
    Feature {
        name: "init-sql",
        sample: &[("/initSql/text", r#""CREATE TABLE colors (name); INSERT INTO colors VALUES ('red');""#)],
        is_on: |it| it.settings.init_sql.sources() > 0,
    },
    Feature { name: "ephemeral", sample: &[("/storage/ephemeral", "true")], is_on: |it| it.voters.storage.ephemeral },
    Feature { name: "one-voter", sample: &[("/replicas", "1")], is_on: |it| it.cluster.voters == 1 },
    Feature {
        name: "readers",
        sample: &[("/readers/replicas", "1")],
        is_on: |it| it.readers.is_some() && it.autoscaler.is_none(),
    },
    Feature {
        name: "autoscaling",
        sample: &[(
            "/readers/autoscaling",
            r#"{"minReplicas": 1, "maxReplicas": 2, "targetCPUUtilizationPercentage": 80}"#,
        )],
        is_on: |it| it.autoscaler.is_some(),
    },
    Feature {
        name: "users",
        sample: &[("/auth/existingSecret", r#""rqlite-users""#)],
        is_on: |it| it.access.authenticates,
    },
    Feature {
        name: "client-tls",
        sample: &[("/tls/client", r#"{"secretName": "rqlite-tls"}"#)],
        is_on: |it| it.access.https,
    },
    Feature {
        name: "node-tls",
        sample: &[("/tls/node", r#"{"secretName": "rqlite-tls"}"#)],
        is_on: |it| it.access.tls_values.node.is_some(),
    },
    Feature {
        name: "automatic-s3",
        sample: &[(
            "/backup/automatic/s3",
            r#"{"bucket": "backups", "path": "db.sqlite.gz", "credentialsSecret": {"name": "s3-keys"}}"#,
        )],
        is_on: |it| it.settings.backup_values.automatic.s3.is_some(),
    },
    Feature {
        name: "automatic-gcs",
        sample: &[(
            "/backup/automatic/gcs",
            r#"{"bucket": "backups", "name": "db.sqlite.gz", "credentialsSecret": {"name": "gcs-key"}}"#,
        )],
        is_on: |it| it.settings.backup_values.automatic.gcs.is_some(),
    },
    Feature {
        name: "automatic-file",
        sample: &[("/backup/automatic/file", r#"{"dir": "/rqlite/file/backups", "name": "db.sqlite.gz"}"#)],
        is_on: |it| it.settings.backup_values.automatic.file.is_some(),
    },
    Feature {
        name: "scheduled-volume",
        sample: &[SCHEDULE, ("/backup/scheduled/volume/size", r#""20Gi""#)],
        is_on: |it| it.backup.scheduled.as_ref().is_some_and(|job| job.uploader.is_none()),
    },
    Feature {
        name: "scheduled-s3",
        sample: &[
            SCHEDULE,
            (
                "/backup/scheduled/s3",
                r#"{"bucket": "backups", "folder": "daily", "credentialsSecret": {"name": "s3-keys"}}"#,
            ),
        ],
        is_on: |it| it.settings.backup_values.scheduled.s3.is_some(),
    },
    Feature {
        name: "scheduled-remote",
        sample: &[
            SCHEDULE,
            (
                "/backup/scheduled/remote",
                r#"{"type": "sftp", "path": "backups", "options": {"host": "sftp", "user": "rqlite"}, "secretName": "sftp"}"#,
            ),
        ],
        is_on: |it| it.settings.backup_values.scheduled.remote.is_some(),
    },
    Feature {
        name: "restore-s3",
        sample: &[(
            "/restore/s3",
            r#"{"bucket": "backups", "path": "first.sqlite", "credentialsSecret": {"name": "s3-keys"}}"#,
        )],
        is_on: |it| it.settings.restore.s3.is_some(),
    },
    Feature {
        name: "restore-gcs",
        sample: &[(
            "/restore/gcs",
            r#"{"bucket": "backups", "name": "first.sqlite", "credentialsSecret": {"name": "gcs-key"}}"#,
        )],
        is_on: |it| it.settings.restore.gcs.is_some(),
    },
    Feature {
        name: "delete-claims-with-set",
        sample: &[("/storage/retention/whenDeleted", r#""Delete""#)],
        is_on: |it| it.voters.storage.retention.when_deleted == RetentionPolicy::Delete,
    },
    Feature {
        name: "delete-claims-on-scale-in",
        sample: &[("/storage/retention/whenScaled", r#""Delete""#)],
        is_on: |it| it.voters.storage.retention.when_scaled == RetentionPolicy::Delete,
    },
    Feature { name: "pruning", sample: &[("/membership/prune", "true")], is_on: |it| it.prune },
    Feature {
        name: "foreign-keys",
        sample: &[("/rqlite/foreignKeys", "true")],
        is_on: |it| it.voters.arguments.iter().any(|argument| argument.flag() == "fk"),
    },
];

impl Feature {
    /// Writes the sample into values.
    ///
    /// # Panics
    ///
    /// If the values have something other than a mapping on the way to one of its settings.
    pub fn add_sample(&self, values: &mut Value) {
        for (setting, value) in self.sample {
            *pointer_keys(setting).fold(&mut *values, |place, key| &mut place[key]) =
                value.parse().expect("samples are JSON");
        }
    }
}

/// Returns values with the samples of some features.
pub fn sample_values<'a>(features: impl IntoIterator<Item = &'a Feature>) -> Value {
    let mut values = json!({});
    features.into_iter().for_each(|feature| feature.add_sample(&mut values));
    values
}

/// Returns each pair of features once.
pub fn pairs() -> impl Iterator<Item = [&'static Feature; 2]> {
    FEATURES
        .iter()
        .enumerate()
        .flat_map(|(index, first)| FEATURES[index + 1..].iter().map(move |second| [first, second]))
}
