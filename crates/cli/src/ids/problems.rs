//! The problems that `rqchart status` reports. A test of `explain` fails if a `ProblemKind` is missing here.

use super::Row;

const NEXT: &str = "Follow the advice that `status` prints after `next:`.";

pub(super) const ERRORS: &[Row] = &[
    (
        "object-missing",
        "An object of the release, or one that it refers to, doesn't exist. It is a warning unless clients are cut off or a pod couldn't start again.",
        "Apply the same values again. For a Secret of your own, `status` prints a command: docs/status.md#objects.",
    ),
    (
        "object-changed",
        "An object of the release can't do its job, as with a wrong selector or port, or a missing key. It is a warning unless clients are cut off or a pod couldn't start again.",
        NEXT,
    ),
    (
        "out-of-memory",
        "Pods were OOMKilled. A query with level=strong is in the Raft log, so it kills them again at each start. If they work again, this is a warning for ten minutes.",
        "Raise resources.limits.memory with the command that `status` prints. It needs no quorum.",
    ),
    (
        "stack-overflow",
        "rqlited has crashed in a deep SQL statement, such as a SELECT with 200 terms of UNION. In the official image, its threads have only 128 KiB of stack. A write is in the Raft log, so it can crash the pods again at each start. If they work again, this is a warning.",
        "Give the threads large stacks with the command that `status` prints. It needs no quorum: docs/rqlite-bugs.md#deep-sql-crashes-rqlited.",
    ),
    (
        "deadlock",
        "Requests for rqlited's status have waited for each other's connections to SQLite, until the liveness probe restarted it. If the pods work again, this is a warning for ten minutes.",
        "Raise rqlite.database.maxReadOnlyConnections with the command that `status` prints.",
    ),
    (
        "downloading",
        "A pod of a new cluster is downloading or loading the backup of restore, or is keeping an earlier upload. The cluster starts after that.",
        "Wait. If the download fails or exceeds restore.timeout, `status` says so.",
    ),
    (
        "start-failed",
        "A pod can't start. The message has the cause, from the pod's state, its events or the end of its log.",
        NEXT,
    ),
    (
        "restore-failed",
        "The backup of restore can't be downloaded or loaded, so the new cluster hasn't started.",
        "Correct the backup, its credentials or the setting, and apply the values again.",
    ),
    (
        "init-sql-failed",
        "The SQL of initSql fails, so the new cluster hasn't started. Nothing of the SQL was kept.",
        "Correct it, and apply the values again. Pod 0 tries the new SQL within two minutes.",
    ),
    (
        "node-down",
        "The node of a pod or of its local volume is NotReady or gone.",
        "Bring the node back. If it won't return, run `rqchart recover --lost-node NODE`: docs/nodes.md.",
    ),
    (
        "node-silent",
        "The API server can't reach a node that still counts as Ready.",
        "Ask again in a minute, when Kubernetes has noticed it: docs/nodes.md.",
    ),
    (
        "node-cordoned",
        "A pod's volume binds it to a cordoned node. While the pod still works there, this is a warning.",
        "Uncordon the node, or move the pod with `rqchart recover --move POD`.",
    ),
    (
        "node-pressure",
        "A pod's volume binds it to a node that is short of disk, memory or process ids. While the pod still works there, this is a warning.",
        "Make room on the node, or move the pod with `rqchart recover --move POD`.",
    ),
    (
        "volume-unreachable",
        "No node that could run a pod can use its volume, as when its zone has no node left.",
        "Add a node that can use the volume, or give the volume up: docs/nodes.md.",
    ),
    (
        "volume-not-attached",
        "A pod has the event FailedAttachVolume: its disk may still be attached to another node.",
        "Wait, or let an administrator mark the old node as out of service: docs/nodes.md.",
    ),
    (
        "data-damaged",
        "The database, the Raft log or the stored snapshot of a pod is corrupt. Clients may see the error \"database disk image is malformed\". Without --rows, `status` only finds damage that makes rqlited exit.",
        "Run `rqchart status --rows`, and follow its advice: docs/repairs.md#damaged-data.",
    ),
    (
        "cannot-catch-up",
        "A member can't store the snapshot that the leader sends, usually because that snapshot is damaged. It doesn't count as a voter that can stand in for another.",
        "Run `rqchart recover`, which lets a voter with an intact snapshot lead: docs/repairs.md#damaged-data.",
    ),
    (
        "login-refused",
        "Pods are Ready, but refuse rqchart's login, or their Secret with the users or certificates is gone. They aren't down, and clients may work.",
        "Don't restart these pods without their Secret, because they couldn't start again. Follow the advice that `status` prints after `next:`.",
    ),
    (
        "busy",
        "Pods have a leader, but don't tell their state. A long write does that, and so does a disk that hangs.",
        "Ask again when the write has ended. A restart doesn't end it: docs/repairs.md#a-write-never-ends.",
    ),
    (
        "snapshots-blocked",
        "A download of a backup has held a node's snapshot lock for more than a minute, plus a second for each MB of the database. Until it ends, the node takes no snapshot and no other backup, and its Raft log grows.",
        "Stop the client that downloads, or restart the pods. `status` prints the commands.",
    ),
    (
        "transaction-open",
        "A client has sent BEGIN, and that transaction stays open. The writes of all clients join it. They are acknowledged, but reads and backups lack them.",
        "End it with COMMIT or ROLLBACK: docs/repairs.md#a-transaction-stays-open.",
    ),
    (
        "clients-locked-out",
        "rqchart has closed the Services for clients, because it replaces the data. It is still running, or was killed, or has failed while the database may be empty.",
        "Run the same command again. A plain `rqchart apply` also lets clients in: docs/backups.md#clients-are-kept-away.",
    ),
    (
        "leader-silent",
        "Pods follow a leader that doesn't answer `status`, as when only its kubelet has failed.",
        "Check the leader's node. Writes may still work.",
    ),
    (
        "quorum-lost",
        "Too few voters answer to elect a leader, so writes fail. A majority may still have its data.",
        "Repair the pods first: the errors before this one name the causes. Then see docs/repairs.md#recover-a-quorum.",
    ),
    (
        "scaled-in-too-fast",
        "A scale-in has deleted so many voters at once that the others have no quorum.",
        "Scale out again, and then scale in with `rqchart apply`.",
    ),
    (
        "disks-lost",
        "The data of so many voters is lost that no majority has it.",
        "Run `rqchart recover`. It shows what may be lost, and asks first: docs/repairs.md#recover-a-quorum.",
    ),
    (
        "volumes-moved",
        "The volumes know the members by other addresses, because they come from another namespace or release. The pods don't call those addresses, and elect no leader.",
        "Run `rqchart recover`, which adopts the volumes: docs/repairs.md#adopt-copied-volumes.",
    ),
    (
        "no-leader",
        "A majority of the voters runs, but has no leader. That is normal for a few seconds, during a failover.",
        "If it lasts, see docs/operations.md#rqlitenoleader.",
    ),
    ("stopped", "The voters have 0 replicas.", "Scale the StatefulSet up again. The disks keep all data."),
    (
        "two-clusters",
        "Several pods lead. If they know the same members, one of them is cut off and accepts no writes. Otherwise they are separate clusters (split brain).",
        "Stop the clients that write, back up both, and decide which one is right: docs/operations.md#rqlitetwoleaders.",
    ),
    (
        "pod-pending",
        "A pod hasn't started, or waits behind another. This also shows while an update restarts a pod.",
        NEXT,
    ),
    (
        "pod-failing",
        "A pod is crash-looping (CrashLoopBackOff), as after OOMKilled. Or its container can't start, as with ImagePullBackOff.",
        "An earlier problem names the cause, if you may read logs. `rqchart logs --previous` shows more.",
    ),
    (
        "pod-not-ready",
        "A pod is no working member, or is stuck in Terminating. This also shows while an update restarts a pod.",
        NEXT,
    ),
    (
        "update-stopped",
        "An updated pod fails, and the others wait for it.",
        "Correct the values with `rqchart apply`, or go back with `rqchart rollback`.",
    ),
    (
        "member-without-pod",
        "The leader lists a member whose pod is gone. For a member without a vote, this is a warning.",
        "Wait until membership.grace is over, or remove the member: docs/repairs.md#remove-a-member-by-hand.",
    ),
    (
        "disk-nearly-full",
        "A pod has stopped on a full disk, or has no room for its next snapshot. That needs the size of the database and its WAL, and 16 MiB.",
        "Enlarge the volumes: docs/changes.md#enlarge-volumes.",
    ),
    (
        "certificate-expired",
        "A certificate in a Secret of the pods has expired. If no pod answers then, nothing is known about the quorum.",
        "Renew it: docs/certificates.md.",
    ),
    (
        "certificate-invalid",
        "A certificate lacks the pods' name or a usage, isn't valid yet, or doesn't fit its CA or its key. It is a warning if the pods have started with it and work.",
        "Replace it with the command that `status` prints: docs/certificates.md.",
    ),
    (
        "ca-replaced",
        "Pods have started without the CA of the certificate that is in their Secret now. Open connections still work, but they refuse new ones, so a pod that restarts alone can't return. It is a warning if the pods don't tell which CA they have started with.",
        "Restart the pods together, with the command that `status` prints. To change a CA without an outage: docs/certificates.md#replace-the-ca.",
    ),
    (
        "certificate-pending",
        "A Secret with certificates has changed, and some pods don't have the new files yet. It is a warning while these pods work. If they don't answer, nothing is known about the quorum.",
        "Wait. A kubelet updates the files within about two minutes, and rqlited reloads a certificate by itself.",
    ),
    (
        "unfinished-restore",
        "`rqchart restore` is running, or was interrupted. It notes that in annotations of the StatefulSet.",
        "If it was interrupted, run it again. If it has loaded nothing yet, you can give it up instead: `rqchart apply --reuse-values` brings all pods back, with the present data.",
    ),
    (
        "unfinished-recovery",
        "`rqchart recover` is running, or was interrupted. It notes that in annotations of the StatefulSet.",
        "If it was interrupted, run it again.",
    ),
    (
        "rows-differ",
        "With --rows: the tables of a node differ from those of the others.",
        "If a default or a trigger is named as the cause, let each write pass that value, and then back up and restore. Otherwise rebuild that node. If no majority of the voters agrees, only you can decide which rows are right: docs/repairs.md#damaged-data.",
    ),
    (
        "not-compared",
        "With --rows: a node's rows couldn't be compared.",
        "Correct the cause in the message, and compare again.",
    ),
    (
        "service-shared",
        "A Service of the release also selects the pods of another database, so some reads and writes go there. A twin that kustomize has renamed in the same namespace has the same labels.",
        "Back both databases up, because each may have rows of the other. Delete one of them. Install it again with a release name of its own, or in another namespace, and restore its backup: docs/ownership.md#twins-and-neighbours.",
    ),
    (
        "foreign-keys-differ",
        "A client has sent PRAGMA foreign_keys, and pods have differed from rqlite.foreignKeys for three seconds. A pod forgets the pragma when it restarts, so a delete can cascade only in some pods.",
        "Keep the client from sending it, and run the printed commands. If you want foreign keys, set rqlite.foreignKeys: docs/changes.md#foreign-keys-and-extensions.",
    ),
    (
        "statistics-differ",
        "With --rows: pods have run PRAGMA optimize at different times. They can choose different indexes, so a write such as INSERT … SELECT without ORDER BY can give them different rows.",
        "Remove the statistics with the printed command, after all pods have stopped optimizing: docs/sql.md#statistics-and-vacuum.",
    ),
    (
        "backup-failed",
        "The last job of backup.scheduled has failed, or its pod can't start.",
        "Correct the cause. `rqchart backup --job` runs it again.",
    ),
    (
        "backup-volume-full",
        "The volume for backups has no room for another one. The job deletes nothing before a new backup has passed its check, so a lower keep doesn't help.",
        "Raise backup.scheduled.volume.size, or enlarge the PVC of existingClaim. If its StorageClass can't expand volumes, free space on its disk, or use another PVC or a store.",
    ),
    (
        "backup-missed",
        "The CronJob of backup.scheduled hasn't started a job for longer than its schedule allows.",
        "Read the CronJob's events, and delete a job that hangs. `rqchart backup --job` makes a backup now.",
    ),
    (
        "backup-claim-lost",
        "The PersistentVolumeClaim (PVC) with the scheduled backups is gone, or is being deleted.",
        "Save the database with `rqchart backup -o FILE`. Then apply the release again, or create the PVC of existingClaim.",
    ),
    (
        "backup-secret-missing",
        "A Secret with the credentials of a store or with the encryption key is missing, or lacks a key.",
        "Create it again. Earlier backups open only with the encryption key that they were made with.",
    ),
    (
        "upload-failed",
        "The leader can't upload the backups of backup.automatic.",
        "Correct the bucket, its credentials or the network policy. Pods read new credentials only when they restart. If long reads prevent the uploads, set backup.automatic.vacuum.",
    ),
    (
        "ahead-of-leader",
        "A follower has a snapshot beyond the leader's Raft log. That happens when the volumes of a majority return to an earlier state. The follower keeps its own rows, and skips new writes.",
        "Run `rqchart status --rows`, and follow its advice. The repair saves the follower's rows first: docs/repairs.md#damaged-data.",
    ),
    (
        "data-set-aside",
        "A pod has started empty, and its earlier files are in another folder of its volume. They may have rows that the cluster lacks, so only a person deletes them.",
        "Save the folder if you may need it, and then delete it. `status` prints both commands.",
    ),
    (
        "uploads-held",
        "The cluster has started without a leader, so its disks may be older than the upload of backup.automatic. It uploads nothing until it has kept that upload under another name. This is a warning until an attempt has failed.",
        "Correct the store or its keys. If you don't need that upload, the printed command resumes the uploads: docs/backups.md#the-kept-upload.",
    ),
];

pub(super) const WARNINGS: &[Row] = &[
    (
        "random-in-schema",
        "A default or a trigger calls random() or randomblob(). Each node draws its own values, so their rows differ.",
        "Pass the value in each INSERT. Then make the nodes equal again: docs/sql.md#time-and-random-values.",
    ),
    (
        "restart-needed",
        "Users, a CA, credentials or extensions have changed since pods have started, and rqlited reads them only at its start. Removed users and old passwords still work.",
        NEXT,
    ),
    (
        "claims-too-small",
        "Volumes are smaller than the StatefulSet's template for PersistentVolumeClaims (PVCs).",
        NEXT,
    ),
    (
        "unfinished-revision",
        "The newest revision is unfinished: `apply` or `rollback` is still running, or was interrupted. Or a hook that it has created has no result yet.",
        "If it was interrupted, run the same command again. Its steps are idempotent: docs/apply.md#when-it-is-interrupted.",
    ),
    ("update-held", "A partition or OnDelete keeps pods on an older template.", NEXT),
    (
        "lagging",
        "A node is more than 1000 log entries behind, so its reads with `level=none` are old.",
        "`rqchart status --watch` shows whether the lag shrinks. If it doesn't, the node's disk or CPU is slower than the leader's: docs/operations.md#rqlitefollowerlagging.",
    ),
    (
        "one-node",
        "One Kubernetes node has so many voters that writes stop with it.",
        "Move a pod with `rqchart recover --move POD`, or add a node.",
    ),
    (
        "one-zone",
        "One zone has so many voters that writes stop with it, and a pod could move to a better one.",
        "Move it with `rqchart recover --move POD`.",
    ),
    (
        "claim-deleted",
        "The PersistentVolumeClaim (PVC) of a running pod is deleted, so its disk goes when the pod stops.",
        NEXT,
    ),
    (
        "known-bugs",
        "This version of rqlite has known bugs that can affect data, and that the chart can't prevent.",
        "Most of them need a certain feature or statement. See which concern you: docs/rqlite-bugs.md.",
    ),
    (
        "backup-held",
        "The database has started again from nothing, or has lost most of its data. The job holds the last backup from before, beyond backup.scheduled.keep.",
        "If rows are missing, restore that backup by its name. Then, or if the loss was intended, run `rqchart backup --let-go NAME`. The warning ends with the next job.",
    ),
    (
        "cpu-throttled",
        "The leader is at its CPU limit nearly all the time. It can miss heartbeats then, and writes fail in the elections that follow.",
        "Raise resources.limits.cpu, or remove it.",
    ),
    (
        "elections-repeated",
        "The cluster has lost its leader three times or more in ten minutes, and no restart of a voter explains that.",
        "Give the pods more CPU, or raise Raft's timeouts: docs/operations.md#rqliteleaderchanging.",
    ),
    (
        "upload-kept",
        "The cluster is new or has adopted copied disks, and didn't start from the upload of backup.automatic. A pod has stored that upload under another name, because the cluster overwrites it.",
        "If rows are missing, run the printed commands, which load it. Otherwise run the command in the message, which ends the warning: docs/backups.md#automatic-uploads.",
    ),
    (
        "upload-not-kept",
        "The cluster has started with the scripts of an older rqchart, and no pod could read the upload of backup.automatic, or store it under another name. The cluster overwrites it.",
        "If you need its rows, copy the object or its earlier version at once. For the next time, give the keys the permissions in docs/backups.md#automatic-uploads.",
    ),
    (
        "database-large",
        "The database has 80% of the size that the release can still recover, vacuum, back up and restore.",
        "Run the printed command, which makes room for twice the database: docs/sizing.md.",
    ),
    (
        "raft-log-large",
        "The Raft log takes more than its share of a volume. rqlited limits it by entries, and not by bytes.",
        "Lower rqlite.raft.snapshotThreshold, or enlarge the volumes: docs/sizing.md#the-raft-log.",
    ),
    (
        "backup-disk",
        "The backup job needs more local disk to check a backup than it requests. A node may evict it, and GKE Autopilot does.",
        "Raise backup.scheduled.resources.requests.ephemeral-storage, and its limit if that is lower.",
    ),
    (
        "foreign-address",
        "The key `address` in the users' Secret leads to another release, as in a Secret that was copied for a clone. Applications that read it use that other database.",
        "Run the printed command, and restart those applications. If a controller writes the Secret, correct its source.",
    ),
    (
        "backup-names-shared",
        "Two releases give their scheduled backups the same names in one store, as a twin that kustomize has renamed does. Each job deletes the other's backups, and a restore may load the wrong database.",
        "Give one of them another folder or volume in backup.scheduled, or a release name of its own. Then make a new backup of each with `rqchart backup --job`.",
    ),
    (
        "application-failing",
        "A workload of the application, or one of its hooks, can't start or has failed. The database may still be healthy.",
        "Run the printed command. Then correct the chart or its values, or run `rqchart rollback`: docs/shipping.md.",
    ),
    (
        "helm-record-left",
        "rqchart has taken objects over from Helm, but Helm still lists their release. `helm uninstall` would delete them.",
        "If Helm manages no other object with it, run the printed command. It deletes only the Secrets with Helm's record. Otherwise keep the record, and follow the printed advice.",
    ),
    (
        "unsafe-setting",
        "The release's values turn a safe default off, such as with `auth.openTo: all`. A revision of an older rqchart counts as having the values that keep its behaviour.",
        "Follow the printed advice. Then remove that value.",
    ),
    (
        "incomplete-user",
        "A user in the Secret's users.json lacks `username`, `password` or `perms`.",
        "Write all three fields, and restart the pods with `rqchart apply`.",
    ),
    ("backup-suspended", "The schedule of backup.scheduled is paused.", "Set backup.scheduled.suspend to false."),
    ("certificate-expires", "A certificate expires within a week.", "Renew it: docs/certificates.md."),
    (
        "not-checked",
        "Objects, disks, nodes, volumes, backups or certificates can't be read, for example because an RBAC permission is missing.",
        "Correct the cause in the message. Until then, `status` can miss problems.",
    ),
];
