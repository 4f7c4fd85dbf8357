//! The list of all features.

use super::{Feature, lines};
use crate::settings::RetentionPolicy;

/// The top-level settings that belong to no feature. They place, tune, name and extend the pods. `*` stands for any end.
pub const WITHOUT_FEATURE: &str = "affinity annotations antiAffinity clusterDomain dns* extra* fullnameOverride global host* image \
    labels lifecycle livenessProbe minReadySeconds nameOverride networkPolicy nodeSelector patches pod* priorityClassName readiness* \
    resources revision* runtimeClassName schedulerName securityContext serviceAccount shareProcessNamespace startupProbe \
    termination* tolerations topologySpreadConstraints updateStrategy";

const SCHEDULE: (&str, &str) = ("/backup/scheduled/schedule", r#""0 2 * * *""#);
const OPEN: (&str, &str) = ("/auth/openTo", r#""all""#);
const CERTIFICATE: &str = "a Secret with a certificate, or an issuer of cert-manager";
const BUCKET: &str = "a bucket, and its keys in a Secret";

/// The fields that most features leave as they are.
const USUAL: Feature = Feature {
    name: "",
    settings: &[],
    signs: &[],
    unless: &[],
    needs: "",
    label: "",
    builds_on: None,
    sample: &[],
    is_on: |_| false,
    describe: |_| lines::fact(""),
    describe_absence: |_| None,
};

/// All features, in the order in which people read about them.
pub static FEATURES: &[Feature] = &[
    Feature {
        name: "pause",
        settings: &["/paused"],
        signs: &["/paused"],
        sample: &[("/paused", "true")],
        is_on: |it| it.paused,
        describe: lines::pause,
        ..USUAL
    },
    Feature {
        name: "one-voter",
        settings: &["/replicas", "/maxVoters", "/formation"],
        signs: &["/replicas=1", "/maxVoters=1"],
        sample: &[("/replicas", "1")],
        is_on: |it| it.cluster.voters == 1,
        describe: lines::voters,
        describe_absence: |it| Some(lines::voters(it)),
        ..USUAL
    },
    Feature {
        name: "ephemeral",
        settings: &["/storage"],
        signs: &["/storage/ephemeral"],
        sample: &[("/storage/ephemeral", "true")],
        is_on: |it| it.voters.storage.ephemeral,
        describe: |_| lines::risk("No lasting disks: a deleted pod loses its copy."),
        describe_absence: |it| Some(lines::disks(it)),
        ..USUAL
    },
    Feature {
        name: "delete-claims-with-set",
        settings: &["/storage/retention/whenDeleted"],
        signs: &["/storage/retention/whenDeleted=Delete"],
        sample: &[("/storage/retention/whenDeleted", r#""Delete""#)],
        is_on: |it| it.voters.storage.retention.when_deleted == RetentionPolicy::Delete,
        describe: |_| lines::risk("Deleting the StatefulSet also deletes the disks."),
        ..USUAL
    },
    Feature {
        name: "delete-claims-on-scale-in",
        settings: &["/storage/retention/whenScaled"],
        signs: &["/storage/retention/whenScaled=Delete"],
        sample: &[("/storage/retention/whenScaled", r#""Delete""#)],
        is_on: |it| it.voters.storage.retention.when_scaled == RetentionPolicy::Delete,
        describe: |_| lines::risk("A scale-in deletes the disks of the removed pods."),
        ..USUAL
    },
    Feature {
        name: "readers",
        settings: &["/readers/replicas", "/readers"],
        signs: &["/readers/replicas"],
        unless: &["/readers/autoscaling"],
        sample: &[("/readers/replicas", "1")],
        is_on: |it| it.readers.is_some() && it.autoscaler.is_none(),
        describe: lines::readers,
        ..USUAL
    },
    Feature {
        name: "autoscaling",
        label: "Autoscaling",
        settings: &["/readers/autoscaling"],
        signs: &["/readers/autoscaling"],
        needs: "the metrics server",
        sample: &[(
            "/readers/autoscaling",
            r#"{"minReplicas": 1, "maxReplicas": 2, "targetCPUUtilizationPercentage": 80}"#,
        )],
        is_on: |it| it.autoscaler.is_some(),
        describe: lines::readers,
        ..USUAL
    },
    Feature {
        name: "users",
        settings: &["/auth"],
        signs: &["/auth/generate", "/auth/existingSecret", "/auth/users", "/auth/anonymous"],
        needs: "a Secret with the users, unless it is generated or the values have them",
        sample: &[("/auth/existingSecret", r#""rqlite-users""#)],
        is_on: |it| it.access.authenticates,
        describe: lines::users,
        describe_absence: |it| Some(lines::no_password(it)),
        ..USUAL
    },
    Feature {
        name: "client-tls",
        settings: &["/tls/client"],
        signs: &["/tls/client"],
        needs: CERTIFICATE,
        sample: &[("/tls/client", r#"{"secretName": "rqlite-tls"}"#)],
        is_on: |it| it.access.https,
        describe: lines::client_tls,
        describe_absence: lines::plain_passwords,
        ..USUAL
    },
    Feature {
        name: "node-tls",
        label: "TLS between pods",
        settings: &["/tls/node"],
        signs: &["/tls/node"],
        needs: "a certificate, unless it is generated",
        sample: &[("/tls/node", r#"{"secretName": "rqlite-tls"}"#)],
        is_on: |it| it.access.tls.node.is_some(),
        describe: lines::node_tls,
        ..USUAL
    },
    Feature {
        name: "ingress",
        label: "Ingress",
        settings: &["/ingress"],
        signs: &["/ingress/hosts"],
        needs: "an Ingress controller",
        sample: &[("/ingress/hosts", r#"[{"host": "db.example.com"}]"#), OPEN],
        is_on: |it| it.ingress.is_some(),
        describe: lines::ingress,
        ..USUAL
    },
    Feature {
        name: "gateway",
        label: "Gateway",
        settings: &["/gateway"],
        signs: &["/gateway/httpRoute/parentRefs", "/gateway/tlsRoute/parentRefs"],
        needs: "a Gateway",
        sample: &[
            ("/gateway/httpRoute", r#"{"parentRefs": [{"name": "public"}], "hostnames": ["db.example.com"]}"#),
            OPEN,
        ],
        is_on: |it| it.gateway.http_route.is_some() || it.gateway.tls_route.is_some(),
        describe: |_| lines::fact("Clients elsewhere connect through a Gateway."),
        ..USUAL
    },
    Feature {
        name: "external-service",
        settings: &["/services"],
        signs: &[
            "/services/client/type=LoadBalancer",
            "/services/client/type=NodePort",
            "/services/client/externalIPs",
            "/services/perPod/type=LoadBalancer",
            "/services/perPod/type=NodePort",
            "/readers/service/type=LoadBalancer",
            "/readers/service/type=NodePort",
            "/readers/service/externalIPs",
        ],
        sample: &[("/services/client/type", r#""NodePort""#), OPEN],
        is_on: |it| lines::exposed_services(it).next().is_some(),
        describe: lines::external_services,
        ..USUAL
    },
    Feature {
        name: "automatic-s3",
        settings: &["/backup/automatic/s3", "/backup/automatic"],
        signs: &["/backup/automatic/s3"],
        unless: &["/backup/suspendAutomatic"],
        needs: BUCKET,
        sample: &[(
            "/backup/automatic/s3",
            r#"{"bucket": "backups", "path": "db.sqlite.gz", "credentialsSecret": {"name": "s3-keys"}}"#,
        )],
        is_on: |it| it.settings.backup.automatic.s3.is_some(),
        describe: lines::uploads,
        ..USUAL
    },
    Feature {
        name: "automatic-gcs",
        settings: &["/backup/automatic/gcs", "/backup/automatic"],
        signs: &["/backup/automatic/gcs"],
        unless: &["/backup/suspendAutomatic"],
        needs: BUCKET,
        sample: &[(
            "/backup/automatic/gcs",
            r#"{"bucket": "backups", "name": "db.sqlite.gz", "credentialsSecret": {"name": "gcs-key"}}"#,
        )],
        is_on: |it| it.settings.backup.automatic.gcs.is_some(),
        describe: lines::uploads,
        ..USUAL
    },
    Feature {
        name: "automatic-file",
        settings: &["/backup/automatic/file", "/backup/automatic"],
        signs: &["/backup/automatic/file"],
        unless: &["/backup/suspendAutomatic"],
        sample: &[("/backup/automatic/file", r#"{"dir": "/rqlite/file/backups", "name": "db.sqlite.gz"}"#)],
        is_on: |it| it.settings.backup.automatic.file.is_some(),
        describe: lines::uploads,
        ..USUAL
    },
    Feature {
        name: "scheduled-volume",
        settings: &["/backup/scheduled"],
        signs: &[SCHEDULE.0],
        unless: &["/backup/scheduled/s3", "/backup/scheduled/remote"],
        sample: &[SCHEDULE, ("/backup/scheduled/volume/size", r#""20Gi""#)],
        is_on: |it| it.backup.scheduled.as_ref().is_some_and(|job| job.uploader.is_none()),
        describe: lines::scheduled,
        describe_absence: lines::no_backups,
        ..USUAL
    },
    Feature {
        name: "scheduled-s3",
        settings: &["/backup/scheduled/s3", "/backup/scheduled"],
        signs: &["/backup/scheduled/s3"],
        needs: BUCKET,
        sample: &[
            SCHEDULE,
            (
                "/backup/scheduled/s3",
                r#"{"bucket": "backups", "folder": "daily", "credentialsSecret": {"name": "s3-keys"}}"#,
            ),
        ],
        is_on: |it| it.settings.backup.scheduled.s3.is_some(),
        describe: lines::scheduled,
        ..USUAL
    },
    Feature {
        name: "scheduled-remote",
        settings: &["/backup/scheduled/remote", "/backup/scheduled"],
        signs: &["/backup/scheduled/remote"],
        needs: "a folder in the store, and its keys in a Secret",
        sample: &[
            SCHEDULE,
            (
                "/backup/scheduled/remote",
                r#"{"type": "sftp", "path": "backups", "options": {"host": "sftp", "user": "rqlite"}, "secretName": "sftp", "allowAnyHost": true}"#,
            ),
        ],
        is_on: |it| it.settings.backup.scheduled.remote.is_some(),
        describe: lines::scheduled,
        ..USUAL
    },
    Feature {
        name: "encryption",
        settings: &["/backup/scheduled/encryption"],
        signs: &["/backup/scheduled/encryption"],
        needs: "a Secret with a key, and a copy of that key outside of the cluster",
        builds_on: Some("scheduled-remote"),
        sample: &[("/backup/scheduled/encryption", r#"{"secretName": "backup-key", "allowPlainUploads": true}"#)],
        is_on: |it| it.settings.backup.scheduled.encryption.is_some(),
        describe: lines::encryption,
        ..USUAL
    },
    Feature {
        name: "restore-s3",
        label: "Starts from a backup",
        settings: &["/restore/s3", "/restore"],
        signs: &["/restore/s3"],
        needs: "a backup in a bucket, and its keys in a Secret",
        sample: &[(
            "/restore/s3",
            r#"{"bucket": "backups", "path": "first.sqlite", "credentialsSecret": {"name": "s3-keys"}}"#,
        )],
        is_on: |it| it.settings.restore.s3.is_some(),
        describe: lines::restore,
        ..USUAL
    },
    Feature {
        name: "restore-gcs",
        label: "Starts from a backup",
        settings: &["/restore/gcs", "/restore"],
        signs: &["/restore/gcs"],
        needs: "a backup in a bucket, and its keys in a Secret",
        sample: &[(
            "/restore/gcs",
            r#"{"bucket": "backups", "name": "first.sqlite", "credentialsSecret": {"name": "gcs-key"}}"#,
        )],
        is_on: |it| it.settings.restore.gcs.is_some(),
        describe: lines::restore,
        ..USUAL
    },
    Feature {
        name: "init-sql",
        label: "First SQL",
        settings: &["/initSql"],
        signs: &["/initSql/text", "/initSql/configMapName", "/initSql/secretName"],
        sample: &[("/initSql/text", r#""CREATE TABLE colors (name); INSERT INTO colors VALUES ('red');""#)],
        is_on: |it| it.settings.init_sql.sources() > 0,
        describe: |_| lines::fact("A new cluster runs your SQL once, before clients can connect."),
        ..USUAL
    },
    Feature {
        name: "foreign-keys",
        settings: &["/rqlite/foreignKeys", "/rqlite"],
        signs: &["/rqlite/foreignKeys"],
        sample: &[("/rqlite/foreignKeys", "true")],
        is_on: |it| it.voters.arguments.iter().any(|argument| argument.flag() == "fk"),
        describe: |_| lines::fact("SQLite enforces foreign keys."),
        ..USUAL
    },
    Feature {
        name: "pruning",
        settings: &["/membership/prune", "/membership"],
        signs: &["/membership/prune"],
        sample: &[("/membership/prune", "true")],
        is_on: |it| it.prune,
        describe: |_| lines::fact("After a scale-in, the removed pods leave the cluster within seconds."),
        ..USUAL
    },
    Feature {
        name: "monitoring",
        label: "Monitoring",
        settings: &["/metrics"],
        signs: &["/metrics/exporter/enabled"],
        needs: "Prometheus, and its operator for a PodMonitor and alerts",
        sample: &[
            ("/metrics/exporter/enabled", "true"),
            ("/metrics/exporter/scrapers", r#"[{"podSelector": {"matchLabels": {"app": "prometheus"}}}]"#),
            ("/metrics/podMonitor/enabled", "true"),
            ("/metrics/alerts/enabled", "true"),
        ],
        is_on: |it| it.monitoring.exporter.is_some(),
        describe: lines::monitoring,
        ..USUAL
    },
    Feature {
        name: "cdc",
        label: "Change data capture",
        settings: &["/cdc"],
        signs: &["/cdc/endpoint", "/cdc/endpointSecret"],
        needs: "an HTTP endpoint",
        sample: &[("/cdc/endpoint", r#""https://example.com/changes""#)],
        is_on: |it| it.cdc.is_some(),
        describe: |_| lines::fact("Changed rows are sent to your endpoint (change data capture)."),
        ..USUAL
    },
];
