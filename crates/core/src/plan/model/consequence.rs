//! The kinds of consequences: the id, verdict and meaning of each.

use std::fmt;

use schemars::JsonSchema;
use serde::{Serialize, Serializer};

/// What happens when the new manifests are applied unchanged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum PlanVerdict {
    /// The change works, and no data is lost. Writes may stop for moments.
    Safe,
    /// Kubernetes refuses the change, or it doesn't have the intended result. No data is lost. The steps get there.
    NeedsSteps,
    /// Data is lost or left behind, or the cluster doesn't recover by itself.
    Dangerous,
}

impl PlanVerdict {
    /// Returns the verdict as text.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Safe => "safe",
            Self::NeedsSteps => "needs steps",
            Self::Dangerous => "dangerous",
        }
    }
}

/// Writes the verdict [in words](PlanVerdict::in_words).
impl fmt::Display for PlanVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.in_words())
    }
}

/// One consequence of a change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "PlanConsequence")]
#[non_exhaustive]
pub struct Consequence {
    /// The stable id of its kind.
    pub id: ConsequenceKind,
    /// How severe it is.
    pub verdict: PlanVerdict,
    /// The object that it concerns, such as `StatefulSet/rqdb`; absent if it concerns the whole release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub object: Option<String>,
    /// What happens, and why.
    pub message: String,
}

macro_rules! kinds {
    ($($variant:ident $name:literal $verdict:ident $meaning:literal)*) => {
        /// The kind of a consequence. Its name is stable.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, JsonSchema)]
        #[non_exhaustive]
        #[expect(clippy::doc_markdown, reason = "the texts are also printed, where backticks would be noise")]
        pub enum ConsequenceKind {
            $(#[doc = $meaning] #[schemars(rename = $name)] $variant,)*
        }

        impl ConsequenceKind {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            /// Returns the stable id.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),* }
            }

            /// Returns how severe the consequence is.
            pub const fn verdict(self) -> PlanVerdict {
                match self { $(Self::$variant => PlanVerdict::$verdict),* }
            }

            /// Returns what the consequence means.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$variant => $meaning),* }
            }
        }
    };
}

kinds! {
    FirstInstall "first-install" Safe "The release is installed for the first time."
    RollingRestart "rolling-restart" Safe "Pods restart one after the other. A majority of the voters stays up."
    WritePause "write-pause" Safe "Writes stop while pods restart, because too few voters stay up."
    PartitionHolds "partition-holds" Safe "Pods below updateStrategy.partition aren't updated until it is lowered."
    ScaleOut "scale-out" Safe "New pods join the cluster. They become Ready when they have all data."
    ScaleIn "scale-in" Safe "The pods with the highest ordinals are deleted. The leader removes them from the members."
    ReadersGone "readers-gone" Safe "The reader pool is deleted. No data is lost, because the voters have all of it."
    VersionChange "version-change" Safe "A newer version of rqlite with the same major version."
    ScriptsChange "scripts-change" Safe "The pods' scripts change. They are in a ConfigMap, not in the pod template, so no pod restarts."
    RetentionKeeps "retention-keeps" Safe "Volumes are no longer deleted automatically."
    VolumeLeft "volume-left" Safe "A PVC or PersistentVolume is no longer rendered. The steps don't delete it, because it may hold data."
    ObjectsRemoved "objects-removed" Safe "Objects are no longer rendered. kubectl apply keeps them; the last step deletes them."
    RestartByHand "restart-by-hand" NeedsSteps "updateStrategy.type is OnDelete: pods are updated only when somebody deletes them."
    UpdateStopped "update-stopped" NeedsSteps "An earlier update has stopped at a pod that never became Ready. Kubernetes doesn't replace that pod, so somebody must delete it."
    ImmutableField "immutable-field" NeedsSteps "Kubernetes refuses to change a field of a StatefulSet. The StatefulSet is replaced while its pods keep running."
    SelectorChange "selector-change" NeedsSteps "The new StatefulSet doesn't select the running pods, so it is replaced while no pod runs."
    VolumeExpansion "volume-expansion" NeedsSteps "Volumes grow. Each PVC is enlarged, and the StatefulSet is replaced while its pods keep running."
    VolumeAttributes "volume-attributes" NeedsSteps "Volumes get another VolumeAttributesClass. Each PVC is changed, and the StatefulSet is replaced while its pods keep running."
    VolumeChange "volume-change" NeedsSteps "Volumes get another StorageClass, another access mode or a smaller size. Existing PVCs can't be changed like that, so the steps delete the disks one after the other."
    DisksStartEmpty "disks-start-empty" NeedsSteps "Pods get new volumes and start with empty disks, one after the other."
    ClaimsDeleted "claims-deleted" NeedsSteps "A scale-in deletes the volumes of the deleted pods."
    RetentionDeletes "retention-deletes" NeedsSteps "From now on, volumes are deleted with their pods or with the StatefulSet."
    ScaleInWithRestart "scale-in-with-restart" NeedsSteps "The remaining pods restart while the deleted ones still count as members, so the quorum is lost for a while."
    MembersStay "members-stay" NeedsSteps "membership.grace is null, so the leader doesn't remove deleted pods from the members."
    RoleChange "role-change" NeedsSteps "Pods get or lose their vote. That takes effect only when they join again."
    Recovery "recovery" NeedsSteps "membership.recovery names a survivor. It becomes the only member if it starts while there is no leader."
    MajorUpgrade "major-upgrade" NeedsSteps "The next major version of rqlite: back up first, and upgrade one pod before the others."
    NoWayBack "no-way-back" NeedsSteps "The old version can't read the data of the new one."
    Downgrade "downgrade" NeedsSteps "An older version of rqlite that can read the data."
    UnknownVersion "unknown-version" NeedsSteps "The image changes, and its tag doesn't name a published version of rqlite."
    ScaleWithUpgrade "scale-with-upgrade" NeedsSteps "A pod with the new major version can't join a cluster of the old one."
    JoinWithChange "join-with-change" NeedsSteps "Pods with the new configuration can't join nodes that still have the old one."
    NodeTlsChange "node-tls-change" NeedsSteps "TLS between nodes changes. Nodes with the new setting can't talk to nodes with the old one."
    CaChange "ca-change" NeedsSteps "Pods get certificates of another CA. rqlited reads its CA only when it starts, so pods with the old and the new one don't trust each other."
    ClientTlsChange "client-tls-change" NeedsSteps "Clients must switch between HTTP and HTTPS, or show certificates, while pods restart."
    AuthChange "auth-change" NeedsSteps "Clients must log in from now on."
    ObjectReplaced "object-replaced" NeedsSteps "Kubernetes refuses to change an object, so it is deleted and created again."
    ServiceGone "service-gone" NeedsSteps "A Service is deleted, and its DNS name stops working."
    PortChange "port-change" NeedsSteps "The port of a Service changes, and clients must use the new one."
    AutoscalerTakesOver "autoscaler-takes-over" NeedsSteps "The manifest no longer has a number of replicas. kubectl apply would set it to 1 until the autoscaler changes it."
    UnknownCluster "unknown-cluster" Dangerous "The existing StatefulSet is not a known cluster of this chart."
    ScaleInLosesQuorum "scale-in-loses-quorum" Dangerous "More voters are deleted at once than the quorum can lose. There is no leader any more."
    UpgradeSkips "upgrade-skips" Dangerous "The upgrade skips a version that is needed in between."
    UnsupportedVersion "unsupported-version" Dangerous "There is no upgrade in place between these versions: nodes join differently, or the data can't be read."
    DowngradeImpossible "downgrade-impossible" Dangerous "The old version can't read the data of the new one. Every pod would crash at its start."
    BecomesEphemeral "becomes-ephemeral" Dangerous "From now on, data is stored in the pods. If most of them are deleted at once, it is lost."
    DataLost "data-lost" Dangerous "All voters lose their data, because they start with empty disks or store data in their pods."
    RecoveryWhileStopped "recovery-while-stopped" Dangerous "All voters stop while membership.recovery names a survivor. It removes the other members, and data that only they have is lost."
    AddressesChange "addresses-change" Dangerous "All members get new addresses, and never find a leader again."
    DataLeftBehind "data-left-behind" Dangerous "Another name or namespace is another cluster. It starts without data."
    ClusterRemoved "cluster-removed" Dangerous "The voters are deleted, and no others replace them."
    VolumeReplaced "volume-replaced" Dangerous "Kubernetes refuses to change a PVC or PersistentVolume. Deleting it may delete its data."
    // New kinds come last, because programs can convert a kind to its number.
    StillUsed "still-used" NeedsSteps "An object is no longer rendered, but pods still use it."
    UserChange "user-change" NeedsSteps "rqlited runs as another user, who can't write to the existing files."
    UnsupportedChange "unsupported-change" Dangerous "A field that the pods' scripts rely on was changed after rendering."
    UnrenderedChange "unrendered-change" Dangerous "An object that stands for manifests changes, such as a HelmRelease. The plan can't see those manifests."
    ContentsDeleted "contents-deleted" Dangerous "A Namespace or CustomResourceDefinition is no longer rendered. Deleting it deletes all of its objects."
    RowsDiverge "rows-diverge" Dangerous "SQLite gives other results for the same statements, so nodes end up with different rows."
    ExtensionAdded "extension-added" NeedsSteps "Clients must not use a new SQLite extension before all pods have it."
    BackupOverwritten "backup-overwritten" Dangerous "Two clusters upload to the same object, so each overwrites the other's only backup."
    CdcPermission "cdc-permission" NeedsSteps "From rqlite 10.3.7 on, change data capture needs a permission in your Secret of users."
    UnknownEffect "unknown-effect" NeedsSteps "No rule explains a changed field or object, and it isn't known to be harmless. The steps change one pod first, as a canary."
    NewWarning "new-warning" NeedsSteps "lint has a warning about the new manifests that the old ones don't have."
    NewError "new-error" Dangerous "lint finds an error in the new manifests that the old ones don't have."
    FewerBackups "fewer-backups" NeedsSteps "Scheduled backups are suspended, or fewer backups are made or kept."
    ProtectionRemoved "protection-removed" NeedsSteps "A protection is weakened or replaced: a user, a certificate, a rule of the NetworkPolicy, or the disruption budget."
    Exposed "exposed" NeedsSteps "The database becomes reachable from outside the cluster, or from more addresses."
    RestartNeeded "restart-needed" NeedsSteps "Only pods that start after the change get it, and no pod restarts by itself."
    DigestUnchanged "digest-unchanged" NeedsSteps "The image gets another tag but keeps its digest, so the pods run the same version as before."
    PodsNotReady "pods-not-ready" NeedsSteps "Some pods in the cluster aren't Ready, or are missing."
    NoQuorum "no-quorum" Dangerous "Too few voters in the cluster are Ready for a quorum."
    ClaimsDiffer "claims-differ" NeedsSteps "PersistentVolumeClaims (PVCs) in the cluster differ from the template of their StatefulSet."
    StorageClassUnfit "storage-class-unfit" Dangerous "A StorageClass that the change needs doesn't exist, or can't expand volumes."
    PartitionLeft "partition-left" NeedsSteps "The StatefulSet in the cluster has a partition that the new manifests don't remove. It holds back updates."
    OtherManager "other-manager" Safe "Another tool or controller manages an object that changes. It may undo the change."
    BackupStore "backup-store" NeedsSteps "Scheduled backups go to another bucket or volume, or use other keys. Only a job shows whether that works."
    AccessChange "access-change" NeedsSteps "Clients outside the cluster lose a way to the database, or must meet other conditions."
    ResizedWhilePaused "resized-while-paused" Dangerous "The pods or voters change while the release has no pods. The members stay the same, so the new pods may be no quorum."
    BackupKey "backup-key" NeedsSteps "Scheduled backups are encrypted with another key. Earlier backups need the earlier key."
    InitSqlIgnored "init-sql-ignored" NeedsSteps "initSql changes. It only runs in a new cluster, so a database that exists stays as it is."
    PasswordChange "password-change" NeedsSteps "The password of rqchart-probe or rqchart-member changes. Pods refuse the new one until they have restarted."
    ChangedWhilePaused "changed-while-paused" Safe "The pod template changes while no pod runs. The pods get it when they start again."
    NeedsRunningPods "needs-running-pods" Dangerous "The steps need running pods, but the release is paused, scaled to zero or deleted. Resume first."
    NoBackup "no-backup" Dangerous "The change calls for a backup, but no pod runs that could give one. Resume first."
    ClaimsReused "claims-reused" Safe "The release starts on the PVCs that rqchart delete has left. The plan compares it with the note on them."
    UnknownClaims "unknown-claims" NeedsSteps "A new release starts on PVCs that exist, and nothing says which cluster their data belongs to."
    StricterPlacement "stricter-placement" NeedsSteps "Each pod needs a node or a zone of its own. If there are too few, or volumes bind pods to the same one, the update stops at a Pending pod."
    OlderScripts "older-scripts" NeedsSteps "The pods get the scripts of an older rqchart, without the corrections that were made since."
    HookRuns "hook-runs" Safe "A Helm hook runs, such as a migration. rqchart can't tell what it does to the data."
    JobRuns "job-runs" Safe "A Job that isn't a hook is created, so it runs, even if it has run before."
    ObjectKept "object-kept" Safe "An object is no longer rendered, but stays, because it has the annotation helm.sh/resource-policy: keep."
    UnknownStrategy "unknown-strategy" NeedsSteps "A StatefulSet changes whose updateStrategy is neither RollingUpdate nor OnDelete. All of its pods may stop at once."
    OnlyLabelled "only-labelled" Safe "An object has the release's labels, but nothing shows that it was rendered. A hook or a controller may have created it, so it stays."
    ClaimAbandoned "claim-abandoned" NeedsSteps "A workload of the application no longer mounts its PVC, so its pods lack those files. This doesn't stop rqchart apply."
    ConfigNotReloaded "config-not-reloaded" Safe "A Secret or ConfigMap changes, but the application's pods that use it don't restart."
    RolloutSharesClaim "rollout-shares-claim" Safe "A rolling update starts a new pod while the old one still has a ReadWriteOnce PVC. The new pod may not get the volume."
    ScalesToOne "scales-to-one" Safe "An autoscaler takes over a workload of the application. kubectl and Helm first scale it to 1; rqchart apply doesn't."
    NewRoute "new-route" Safe "A new Ingress or route publishes the application."
    VolumePruned "volume-pruned" Dangerous "A volume is no longer rendered, and nothing keeps Argo CD, Flux or Helm from deleting it. Or a StatefulSet is removed that deletes its PVCs."
    ApplicationRemoved "application-removed" Dangerous "The release loses its chart, or all workloads of its application."
    ResourcePruned "resource-pruned" NeedsSteps "A custom resource is no longer rendered. Its controller may delete data with it."
    GeneratedSecret "generated-secret" Dangerous "The application's manifests replace a key or password that looks generated. The application may lose access to its data."
    SecretLooksGenerated "secret-looks-generated" Safe "A Secret of extraObjects or of Helm gets another value that looks generated. That is a mistake if a chart generates it at each rendering."
    LockedOut "locked-out" NeedsSteps "The NetworkPolicy admits only the release's namespace, as is the default without a password. Other clients can no longer connect."
    MutualNodeTls "mutual-node-tls" NeedsSteps "The Raft port begins to ask for a certificate. That is a rolling restart, if the nodes' certificate has the usage clientAuth."
    SecretsNeeded "secrets-needed" NeedsSteps "The pods need generated Secrets, which the manifests don't contain. rqchart apply creates them, and rqchart secrets writes them for other tools."
    UsersRemoved "users-removed" NeedsSteps "Clients can read or change the data without a password, although they have needed one so far."
    ClientTlsRemoved "client-tls-removed" NeedsSteps "Connections of clients lose TLS, or the check of their certificates."
    NodeTlsRemoved "node-tls-removed" NeedsSteps "Connections between nodes lose TLS, or the check of their certificates."
    NetworkPolicyRemoved "network-policy-removed" NeedsSteps "The NetworkPolicy is removed, or one of its limits gives way to a rule for everybody."
    ScheduledBackupsRemoved "scheduled-backups-removed" NeedsSteps "The CronJob of backup.scheduled is removed."
    AutomaticBackupsRemoved "automatic-backups-removed" NeedsSteps "The uploads of backup.automatic end. With backup.suspendAutomatic, rqchart apply needs no flag for that."
    BackupEncryptionRemoved "backup-encryption-removed" NeedsSteps "Scheduled backups are no longer encrypted."
    OpenToOutside "open-to-outside" NeedsSteps "A database without a password gets a new way in from outside the cluster."
    ApplicationReplaced "application-replaced" NeedsSteps "The new manifests of the application keep none of its present workloads, as those of another Helm chart would."
}

impl ConsequenceKind {
    /// Returns whether the data is protected less afterwards. Plans show these consequences first.
    pub const fn is_lost_protection(self) -> bool {
        matches!(self, Self::FewerBackups | Self::ProtectionRemoved | Self::Exposed) || self.ends_protection()
    }

    /// Returns whether a protection or the application goes as a whole. `rqchart apply` needs `--allow` for that.
    pub const fn is_loss(self) -> bool {
        self.ends_protection() || matches!(self, Self::ApplicationRemoved | Self::ApplicationReplaced)
    }

    const fn ends_protection(self) -> bool {
        matches!(
            self,
            Self::UsersRemoved
                | Self::ClientTlsRemoved
                | Self::NodeTlsRemoved
                | Self::NetworkPolicyRemoved
                | Self::ScheduledBackupsRemoved
                | Self::AutomaticBackupsRemoved
                | Self::BackupEncryptionRemoved
                | Self::OpenToOutside
        )
    }

    /// Returns whether rows can be lost or left behind although the steps are followed.
    pub const fn may_lose_data(self) -> bool {
        matches!(
            self,
            Self::DataLost
                | Self::BecomesEphemeral
                | Self::RowsDiverge
                | Self::Recovery
                | Self::ClusterRemoved
                | Self::DataLeftBehind
                | Self::AddressesChange
                | Self::UnknownCluster
        )
    }
}

impl fmt::Display for ConsequenceKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Serialize for ConsequenceKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}
