//! The results of the preflight checks for which a command refuses its work.

use super::Row;

pub(super) const ALL: &[Row] = &[
    (
        "no-safe-steps",
        "The plan has no safe way, such as with a StorageClass that doesn't exist or can't expand.",
        "Correct what the message names. `--allow` doesn't accept this.",
    ),
    (
        "name-taken",
        "An object with one of the new names exists, and isn't a part of this release. Or the release would share the folder of a local volume, or the labels of its pods, with another one.",
        "Choose another name. If the owner is gone, run the command in the message: docs/ownership.md. `--allow` doesn't accept this.",
    ),
    ("missing-namespace", "The namespace doesn't exist.", "Create it, or add `--create-namespace`."),
    (
        "forbidden",
        "You lack an RBAC permission in Kubernetes. Or the change needs a backup, and no user of rqlite may take or load one.",
        "Ask for the RBAC permissions in docs/rbac.md. `--allow` doesn't accept this.",
    ),
    (
        "rejected",
        "The API server's dry run refuses an object, a change of a PersistentVolumeClaim (PVC), or the revision, which may be too large. Or the cluster lacks a CustomResourceDefinition. Or Pod Security, a LimitRange, a quota or another policy refuses a sample of the pods and PVCs that the StatefulSet would create.",
        "Correct what the message names. `--allow rejected` accepts only refused samples: use it if the policy judges you, and not the controller.",
    ),
    (
        "missing-object",
        "Pods need something that doesn't exist: a Secret or one of its keys, a ConfigMap, PersistentVolumeClaim (PVC), ServiceAccount, issuer, or a class such as a PriorityClass. A generated Secret is created only once, so one that was lost counts, too.",
        "Create it. If a controller creates it, add `--allow missing-object`.",
    ),
    (
        "certificate-invalid",
        "Pods would start with a certificate that has expired, that lacks their DNS name, or that lacks the usage clientAuth for mutual TLS. Other flaws of a certificate are warnings.",
        "Correct the Secret as the message says: docs/certificates.md. If something replaces it before the pods start, add `--allow certificate-invalid`.",
    ),
    (
        "quota",
        "All pods and PersistentVolumeClaims (PVCs) together exceed a ResourceQuota. Quotas with scopes, or for the default StorageClass, are tried with one sample.",
        "Request less, or raise the quota. If the room is about to be free, add `--allow quota`.",
    ),
    (
        "no-node",
        "No node has the labels, tolerated taints, CPU and memory for a pod, or too few have for a hard antiAffinity. A pod with a volume needs a node that can reach it. The resources that other pods use aren't counted.",
        "Change the settings, or add nodes. If an autoscaler adds them, add `--allow no-node`.",
    ),
    (
        "no-room",
        "The volume of a new pod is too small for the database and its snapshot, so that pod could never join.",
        "Set the size that the message names: docs/sizing.md. If the StorageClass gives more than a claim asks for, add `--allow no-room`.",
    ),
    (
        "unhealthy",
        "The running cluster is broken, so a restart could make it worse.",
        "Follow the advice of `rqchart status`. If this change is the repair, add `--allow unhealthy`. Some changes need no flag: docs/apply.md#during-an-outage.",
    ),
    (
        "hooks-need-database",
        "The change has hooks, but the database has no leader with a quorum, or a client has left a transaction open.",
        "Follow `rqchart status`. Or add `--no-hooks`: a new version then runs before its migration, and the next `apply` runs the hooks.",
    ),
    (
        "shared-upload",
        "The release would upload its backups to the same object as another one that is running, such as the original of a clone. Each would overwrite the other's only backup.",
        "Add `--set backup.suspendAutomatic=true`, or set another path in `backup.automatic`. If the other release is the one that must stop uploading, change that one first, or add `--allow shared-upload`.",
    ),
    (
        "backup-not-loaded",
        "An earlier run has stopped before it loaded its backup. The database may be empty, and this run can't load that backup safely.",
        "Follow the commands in the message. To go on without the backup, as when you have loaded it, add `--allow backup-not-loaded`.",
    ),
    (
        "upload-lost",
        "The new cluster would start from its own upload with `restore`, and then load the backup of `--from-copy`. That overwrites the upload, which may be newer.",
        "Add `--set restore.s3=null,restore.gcs=null`: the cluster then keeps the upload under another name. Or leave out `--from-copy`. If you don't need the upload, add `--allow upload-lost`.",
    ),
    (
        "dropped-chart",
        "The release has a chart of its own, and this run would replace it by the built-in one, or by one with another name. That deletes the application.",
        "Add the line in the message to the values file: docs/packages.md. `--reuse-application` keeps the stored chart. If the change is intended, add `--allow dropped-chart`.",
    ),
    (
        "dropped-manifests",
        "The last run has got the application as manifests with `-f`, and this one has none, as after a failed `helm template`. That would delete the application.",
        "Correct the command that renders them: docs/shipping.md. `--reuse-application` keeps the stored manifests. To keep only the database, add `--allow dropped-manifests`.",
    ),
    (
        "helm-pending",
        "`--take-over` would take objects from a Helm release while Helm installs, changes or uninstalls it.",
        "Wait until Helm has ended. If Helm was killed, add `--allow helm-pending`. The way back then leads to the last revision that Helm has deployed.",
    ),
    (
        "no-password",
        "A first install has no users, or lets everybody read or change the data, and its values don't say that it is open.",
        "Set `auth.generate` to true: docs/users.md. If it may be open, set `auth.openTo` to `namespace` or `all`, or add `--allow no-password`.",
    ),
    (
        "incomplete-user",
        "A user in the Secret's users.json lacks `username`, `password` or `perms`, so the pods lock that user out.",
        "Write all three fields: docs/users.md. If that user needs no access, add `--allow incomplete-user`.",
    ),
    (
        "unpinned-volumes",
        "A first install has `storage.localVolumes`, and its pods could run on several nodes. A pod that moves to another node would find an empty folder there.",
        "Name a node for each volume in `storage.localVolumes.nodes`. If all nodes share these folders, add `--allow unpinned-volumes`.",
    ),
    (
        "random-values",
        "SQL of `shell` would give many rows one random value. Or that SQL, or `initSql.text` at a first install, has a default or a trigger that gives each pod another random value.",
        "Put the value into a write for each row: docs/sql.md#time-and-random-values. If the result is intended, add `--allow random-values`.",
    ),
    (
        "held-backup",
        "`--from-copy` would load the newest backup, but an earlier one is held, because the database has lost data after it.",
        "Name the backup that you want: docs/backups.md#after-a-loss-of-data. To take the newest one, add `--allow held-backup`.",
    ),
    (
        "clients-not-kept-away",
        "`restore` can't close all Services, or clients go on writing. A write just before the load would be in no saved file.",
        "Stop the clients: docs/backups.md#clients-are-kept-away. Then, or if such writes don't matter, add `--allow clients-not-kept-away`.",
    ),
    (
        "data-not-saved",
        "`recover` or `restore` can't save a disk that it would delete, empty or overwrite.",
        "Correct what the message names. To repair without that archive, add `--allow data-not-saved`.",
    ),
    (
        "foreign-keys-ignored",
        "The release enforces foreign keys, and the survivor's Raft log has entries that no snapshot covers. rqlite before 10.3.3 recovers them without foreign keys, so deletes don't cascade, and refused rows appear.",
        "If you can bring a lost disk back, do that. Otherwise add `--allow foreign-keys-ignored`. `recover` then lists the rows that lack a parent.",
    ),
    (
        "log-not-checked",
        "`recover` has no room to try the survivor's Raft log on a copy. If that log ends inside a transaction, the recovery fails, and can lose rows.",
        "Enlarge the volume: docs/changes.md#enlarge-volumes. To recover without the trial, add `--allow log-not-checked`.",
    ),
    (
        "snapshot-not-checked",
        "`recover` would delete a disk, but can't check the stored snapshot that the new disk gets. That snapshot may be damaged.",
        "Correct what the message names, such as the RBAC permission `pods/exec`. Or take a backup, and add `--allow snapshot-not-checked`.",
    ),
    (
        "dropped-values",
        "The run has no values file, so stored values would fall back to their defaults.",
        "Add `-f` with the values file, or `--reuse-values`. To drop these values, add `--reset-values`.",
    ),
    (
        "changed-columns",
        "`restore-rows` would write to a table whose columns differ from those in the backup.",
        "Run your migrations on a copy of the backup: docs/backups.md#edit-the-backup. Or add `--allow changed-columns`: new columns then get their defaults, and the values of removed columns are left out.",
    ),
    (
        "reused-keys",
        "`restore-rows` leaves a row out, because its parent or the row itself has changed since the backup. A newer row may have taken that key.",
        "Look at the rows that it names: docs/backups.md#changed-rows. If clients have only edited them, add `--allow reused-keys`.",
    ),
];
